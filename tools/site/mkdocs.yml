# tools/site/build.py adds the pages and the navigation.
site_name: raftlab
use_directory_urls: false
strict: true
theme:
  name: material
  custom_dir: theme
  font: false
  features: [navigation.tabs, navigation.top, navigation.sections]
  palette:
    scheme: default
    primary: blue grey
extra:
  generator: false
  homepage: index.html # without a server, the logo must name a file
extra_javascript: [search.js]
extra_css: [site.css]
markdown_extensions:
  - tables
  - md_in_html
  - toc: {permalink: true}
  - pymdownx.highlight
  - pymdownx.superfences
