#!/usr/bin/env python3
"""Lists the pages and anchors of the manual that a release names and that are gone, and exits 1 if there is one.

Usage: tools/site/released_links.py COMMIT...    in the root

Users keep a release's messages, headers and texts, so what these name in docs/ must stay. When a
section moves or is renamed, leave <a id="its-old-anchor"></a> beside its new heading, or beside a
link to it. A page that is merged into another stays as a list of such links.
"""
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Iterator

sys.dont_write_bytecode = True
import links  # noqa: E402

PAGE = r"[a-z0-9-]+\.md(#[a-z0-9_-]+)?"


def search(commit: str, pattern: str, *paths: str) -> Iterator[tuple[str, str]]:
    """Yields each match in the files of a commit, after the name of its file."""
    found = subprocess.check_output(["git", "grep", "-IoE", pattern, commit, "--", *paths], text=True)
    for line in found.splitlines():
        _, file, match = line.split(":", 2)
        yield file, match


def names(commit: str) -> dict[str, str]:
    """Maps each page or anchor that a commit names to a file that does so. No user keeps our tests."""
    named = {name: file for file, name in search(commit, f"docs/{PAGE}", ".", ":!tests")}
    for file, link in search(commit, rf"\]\({PAGE}\)", "docs"):
        named[os.path.join("docs", link[2:-1])] = file
    return named


def is_there(name: str) -> bool:
    path, _, anchor = name.partition("#")
    page = Path(path)
    if not page.exists():
        return False
    return not anchor or anchor in links.anchors(page) or anchor in re.findall(r'<a id="(.*?)"></a>', page.read_text())


def check(commits: list[str]) -> int:
    gone = [f"{name} is gone, but {file} of {commit} names it"
            for commit in commits for name, file in sorted(names(commit).items()) if not is_there(name)]
    for line in gone if commits else ["released_links.py: name a commit"]:
        print(line, file=sys.stderr)
    return 1 if gone or not commits else 0


if __name__ == "__main__":
    sys.exit(check(sys.argv[1:]))
