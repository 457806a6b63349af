#!/usr/bin/python3
"""Opens the pages of a batch with several mistakes in Chromium. Usage: staff_page.py FOLDER"""
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))
from playground import Browser  # noqa: E402

folder = Path(sys.argv[1]).resolve()
results = []


def check(holds, what):
    results.append(bool(holds))
    print("ok" if holds else "not ok", what)


with Browser(folder) as page:
    for name in "index.html", "lecture.html":
        for width in 320, 375, 768, 1280:
            page.resize(width, 700)
            page.open((folder / name).as_uri())
            page.script("document.querySelectorAll('details').forEach(row => row.open = true)")
            check(page.script("return document.documentElement.scrollWidth") <= width, f"{name} fits {width} pixels")

    page.open((folder / "index.html").as_uri())
    row = "document.querySelectorAll('main > details')[1]"
    check(not page.script(f"return {row}.open"), "the second mistake is closed at first")
    page.click('.overview a[href="#rank-2"]')
    check(page.script(f"return {row}.open"), "its link opens it")
    check(0 <= page.script(f"return {row}.getBoundingClientRect().top") < 600, "and its heading is in sight")

print(f"{results.count(True)} passed, {results.count(False)} failed")
