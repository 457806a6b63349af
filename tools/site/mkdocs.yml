# tools/site/build.py adds the pages and the navigation.
site_name: raftlab
use_directory_urls: false
strict: true
theme:
  name: material
  custom_dir: theme
  font: false
  features: [navigation.tabs, navigation.top, navigation.indexes, search.highlight]
  palette:
    primary: blue grey
extra:
  generator: false
extra_css: [site.css]
markdown_extensions:
  - tables
  - toc: {permalink: true}
  - pymdownx.highlight
  - pymdownx.superfences
