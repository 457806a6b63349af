#!/usr/bin/env python3
"""Lists the examples that a reader could not use, and exits 1 if there is one.

Usage: tools/docs/examples.py [DOCUMENT...]    in the root; by default, all documents

- A "docs:" block (see docs.sh) that includes a file other than Markdown needs a fence.
- If a command names a program, plug-in or library under build/, then plain `make` must
  build that file, or a `make` command that the page has shown before. Other files
  there, such as reports or those of a lab's folder, are not checked.
"""
import os
import re
import subprocess
import sys
from fnmatch import fnmatch
from functools import cache
from glob import glob
from pathlib import Path
from typing import Iterator

# What these targets build changes with the tests, so a page may not rely on it.
TEST_TARGETS = re.compile(r"check(-.*)?|test|docs")


def dry_make(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["make", "--dry-run", *arguments], env=os.environ | {"MAKEFLAGS": ""},
                          capture_output=True, text=True)


@cache
def prerequisites() -> dict[str, list[str]]:
    rules = dry_make("--print-data-base", "FORCE")
    rules.check_returncode()
    return {target: needed.split() for target, needed in re.findall(r"^([\w./-]+):([^=\n]*)$", rules.stdout, re.M)}


@cache
def built_by(target: str) -> frozenset[str]:
    return frozenset([target]).union(*map(built_by, prerequisites().get(target, [])))


def has_rule(file: str) -> bool:
    """Asks make, which is slow, only about files that no rule names."""
    return file in prerequisites() or ("*" not in file and dry_make(file).returncode == 0)


def unfenced(lines: list[str]) -> Iterator[tuple[int, str]]:
    included: list[str] = []
    for number, line in enumerate(lines, 1):
        if block := re.fullmatch(r"<!-- docs: \S+ (.*) -->", line):
            arguments = re.findall(r"[\w./*-]+", block[1].split(" => ")[0])
            included += [name for word in arguments for name in glob(word)
                         if os.path.isfile(name) and not name.endswith(".md")]
            continue
        if included and not line.startswith("```"):
            yield number, f"{included[0]} is included without a fence"
        included = []


def commands(lines: list[str]) -> Iterator[tuple[int, list[str]]]:
    """Yields the line and the words of each command that a reader sees."""
    fence = ""
    for number, line in enumerate(lines, 1):
        text = line.strip()
        if text.startswith("```"):
            fence = "" if fence else text
            continue
        if fence == "```console":
            shown = [text] if text.startswith("$ ") else []
        elif fence:
            shown = [text] if fence in ("```", "```sh", "```bash") else []
        elif line.startswith("    ") and "`" not in line:
            shown = [text]
        else:  # a single word in backquotes is a name, and not a command
            shown = [code for code in re.findall(r"`([^`]*)`", line) if " " in code]
        for code in shown:
            for command in re.split(r"[;&|]", code.removeprefix("$ ").split(" #")[0]):
                if words := command.split():
                    yield number, words


def unbuilt(lines: list[str]) -> Iterator[tuple[int, str]]:
    built = set(built_by("all"))
    for number, words in commands(lines):
        for word in words:
            file = word.split("=")[-1].strip("'\"").removeprefix("./")
            if words[0] == "make" and "=" not in word:
                if file.startswith("build/") and not has_rule(file):
                    yield number, f"make has no rule for {file}"
                elif not TEST_TARGETS.fullmatch(file):
                    built |= built_by(file)
            elif file.startswith("build/") and (file.endswith((".so", ".a")) or file in prerequisites()):
                if not any(fnmatch(name, file) for name in built):
                    yield number, f"no step before this builds {file}; show 'make FILE' first"


def main(documents: list[Path]) -> int:
    assert documents
    problems = [f"{document}:{number}: {problem}" for document in documents for check in (unfenced, unbuilt)
                for number, problem in check(document.read_text().split("\n"))]
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


def all_documents() -> list[Path]:
    folders = [Path(name) for name in glob("*/") if name != "build/"]
    return sorted([*Path().glob("*.md"), *(page for folder in folders for page in folder.rglob("*.md"))])


if __name__ == "__main__":
    sys.exit(main([Path(name) for name in sys.argv[1:]] or all_documents()))
