#!/usr/bin/python3
"""Opens the site as files in Chromium. Usage: tests/e2e/site.py FOLDER"""
import re
import sys
from pathlib import Path

from selenium.webdriver.common.keys import Keys

sys.dont_write_bytecode = True
ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
from playground import Browser  # noqa: E402

FIRST_HITS = {"heartbeat": "labs/raft/index.html", "key/value lab": "labs/kvraft/index.html", "macOS": "install.html",
              "election restriction": "labs/raft/index.html", "install": "install.html", "playground": "playground.html",
              "gdb": "memory.html", "late days": "instructor.html", "C++": "cpp.html", "persister_begin": "persister.h.html",
              "what does E807 mean": "failures.html", "asymmetric partition": "scenarios.html",
              "how do I give a student an extension?": "deadlines.html", "playgr": "playground.html",
              "segfault": "memory.html", "plagiarism": "instructor.html"}
DAMAGE = {"split-vote": "no leader without a majority", "stale-candidate": "leader completeness",
          "figure-8": "no committed command is lost", "saved-vote": "two leaders", "snapshot": "snapshot content"}
TABS = ["Home", "Grade a lab", "Teach Raft", "Reproduce a partition bug", "More topics", "Reference", "Maintain"]


def titles_found(page, query):
    page.find("#search input").clear()
    page.find("#search input").send_keys(query)
    return page.script("return [...document.querySelectorAll('#search a')].map(link => link.textContent)")


site = Path(sys.argv[1]).resolve()
with Browser(site) as page:
    page.driver.get((site / "index.html").as_uri())
    page.script("document.querySelector('iframe.story').scrollIntoView()")  # it loads once it is seen
    page.driver.switch_to.frame(page.find("iframe.story"))
    page.until(lambda: "The network is split" in page.text("#network"))
    page.click("#stepForward")
    assert "The network heals" in page.text("#caption")
    page.driver.switch_to.default_content()
    print("the story plays")

    page.driver.get((site / "docs/grading.html").as_uri())
    for query, first in FIRST_HITS.items():
        page.find("#search input").clear()
        page.find("#search input").send_keys(query)
        page.until(lambda: page.text("#search li"))
        found = page.script("return document.querySelector('#search a')?.pathname")
        assert found and found.endswith(first), (query, found)
    assert page.text(".md-tabs__item").split("\n") == TABS
    print(f"{len(FIRST_HITS)} searches find their pages")

    commands = re.findall(r"(?m)^## ([a-z]+)$", (ROOT / "docs/commands.md").read_text())
    assert "why" in commands
    for command in commands:
        assert any(re.search(rf"\b{command}", title, re.I) for title in titles_found(page, command)), command
    for query in "why", "raftlab why", "make why":
        assert any(re.search(r"\bwhy\b", title, re.I) for title in titles_found(page, query)[:3]), query
    print("a search finds each command")

    page.click(".md-header .md-logo")
    page.until(lambda: "grading" not in page.driver.current_url)
    assert page.driver.current_url == (site / "index.html").as_uri(), page.driver.current_url
    print("the logo opens the first page")

    for name, damage in DAMAGE.items():
        page.open("about:blank")
        page.open(f"{(site / 'election.html').as_uri()}#{name}")
        page.until(lambda: page.text(".question") or page.click("#stepForward"))
        page.click('[data-guess="1"]')
        assert page.text("#caption .large").startswith("Right."), name
        page.press(Keys.END)
        assert page.text("#head") == "", name
        page.click("#removed")
        page.press(Keys.HOME)
        assert page.script("return session.position") == 0, name
        page.press(Keys.END)
        assert damage in page.text("#head, #caption"), (name, page.text("#head, #caption"))
    page.driver.get((site / "course/labs/raft/index.html").as_uri())
    assert page.script("return document.querySelectorAll('iframe.story').length") == len(DAMAGE)
    print("each story asks, and breaks without its rule")

    page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": "dark"}]})
    page.until(lambda: page.script("return document.body.dataset.mdColorScheme") == "slate")

    page.resize(375, 700)
    for name in ("index.html", "course/labs/raft/README.html", "docs/instructor.html"):
        page.driver.get((site / name.replace("README", "index")).as_uri())
        assert page.script("return document.documentElement.scrollWidth") <= 375, name
    print("the pages fit a phone")
    assert not (errors := page.errors()), errors
