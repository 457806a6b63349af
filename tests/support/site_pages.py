#!/usr/bin/python3
"""Opens the site as files in Chromium. Usage: tests/e2e/site.py FOLDER"""
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))
from playground import Browser  # noqa: E402

site = Path(sys.argv[1]).resolve()
with Browser(site) as page:
    page.driver.get((site / "index.html").as_uri())
    page.driver.switch_to.frame(page.find("iframe.story"))
    page.until(lambda: page.script("return session.position > 1"))
    page.driver.switch_to.default_content()
    print("the story plays")

    page.driver.get((site / "docs/grading.html").as_uri())
    page.find(".md-search__input").send_keys("persister_begin")
    page.until(lambda: page.script("return document.querySelector('.md-search-result__link')"))
    print("the search finds:", page.script("""return [...document.querySelectorAll('.md-search-result__link')]
        .map(link => link.pathname.split('/').pop()).join(' ')"""))

    page.resize(375, 700)
    for name in ("index.html", "course/labs/raft/README.html", "docs/instructor.html"):
        page.driver.get((site / name.replace("README", "index")).as_uri())
        assert page.script("return document.documentElement.scrollWidth") <= 375, name
    print("the pages fit a phone")
    assert not (errors := page.errors()), errors
