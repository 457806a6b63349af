"""For tests/e2e/why_deciding.sh: compares the page of `why` with the source and the screen.

Usage: listed_code.py PAGE SCREEN SOURCE TEXT. It succeeds if the page lists whole functions truly, marks the
lines of the screen and no others, and has a line with the TEXT that has run.
"""
import json
import re
import sys
from pathlib import Path

page, screen, source = (Path(name).read_text() for name in sys.argv[1:4])
data = json.loads(re.search(r'<script id="data"[^>]*>(.*?)</script>', page, re.S)[1])
functions = next(run["code"] for run in data["runs"] if "code" in run)["functions"]
source = source.splitlines()

marked, ran = set(), set()
for function in functions:
    first, lines = function["first"], function["lines"]
    texts = [text.encode("latin-1").decode() for _, _, text, _ in lines]
    assert texts == source[first - 1:first - 1 + len(lines)], function
    assert function["name"] in texts[0] and texts[-1] == "}", function

    for number, (has_run, is_on_screen, _, values) in enumerate(lines, first):
        assert has_run or not (is_on_screen or values), (function["name"], number)
        marked |= {number} if is_on_screen else set()
        ran |= {number} if has_run else set()

# An unlock is shown only for the lines around it, and a statement may have several lines.
rows = re.findall(r"^[> ] +(?:\.\.)?(\d+) \| (.*)", screen.split("a hint from")[0], re.M)
quoted = {int(number) for number, text in rows if "unlock" not in text}
assert quoted <= marked and all(number in quoted or number - 1 in marked for number in marked), (quoted, marked)

assert any(sys.argv[4] in source[number - 1] for number in ran), "the faulty line is missing"
assert any(not has_run and text.endswith(";") for function in functions for has_run, _, text, _ in function["lines"])
