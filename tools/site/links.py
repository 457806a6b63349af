#!/usr/bin/env python3
"""Lists the links of Markdown documents that lead nowhere, and exits 1 if any does.

Usage: tools/site/links.py FILE|FOLDER...
"""
import re
import sys
from functools import cache
from pathlib import Path
from typing import Callable, Iterator

CODE_BLOCK = r"^ *```.*?^ *```"
# Code comes first, so that a link inside it is left alone.
CODE_OR_LINK = re.compile(
    CODE_BLOCK + r"|`[^`\n]*`|(?P<image>!?)\[(?P<text>(?:`[^`\n]*`|[^]`])*)\]"
    r"\((?![a-z]+:)(?P<path>[^)#\s]*)(?:#(?P<anchor>[^)\s]*))?\)", re.M | re.S)


def slug(heading: str, separator: str = "-") -> str:
    """Returns the anchor that GitHub gives to a heading."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


@cache
def anchors(document: Path) -> set[str]:
    prose = re.sub(CODE_BLOCK, "", document.read_text(), flags=re.M | re.S)
    headings = re.findall(r"^#+ +(.*)", prose, re.M)
    return {slug(re.sub(r"\]\([^)]*\)", "", heading)) for heading in headings}


def rewrite(text: str, change: Callable[[re.Match[str]], str]) -> str:
    """Replaces each link to a file or an anchor by what `change` makes of it."""
    return CODE_OR_LINK.sub(lambda m: m[0] if m["path"] is None else change(m), text)


def broken(document: Path) -> Iterator[str]:
    text = document.read_text()
    for link in CODE_OR_LINK.finditer(text):
        if link["path"] is None:
            continue
        target = document.parent / link["path"] if link["path"] else document
        place = f"{document}:{text.count(chr(10), 0, link.start()) + 1}"
        if not target.exists():
            yield f"{place}: there is no {link['path']}"
        elif link["anchor"] and target.suffix == ".md" and link["anchor"] not in anchors(target):
            yield f"{place}: {target.name} has no heading #{link['anchor']}"


def check(paths: list[Path]) -> int:
    documents = [each for path in paths
                 for each in (sorted(path.rglob("*.md")) if path.is_dir() else [path])]
    problems = [line for document in documents for line in broken(document)]
    for line in problems if documents else ["links.py: there is no document to check"]:
        print(line, file=sys.stderr)
    return 1 if problems or not documents else 0


if __name__ == "__main__":
    sys.exit(check([Path(argument) for argument in sys.argv[1:]]))
