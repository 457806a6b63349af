#!/usr/bin/env python3
"""Chooses the mutants and correct solutions that a change may affect.

Usage, in the root of a built checkout: tools/affected.py OLD_RECORD NEW_RECORD <PATHS

A test is affected if its rows differ between the records (tools/platforms/hashes.sh).
A weakened check changes no hash, so it is also affected if one of the changed paths
defines it. Code that many tests share selects every mutant. It prints these lines:

    mutant PATCH
    correct PLUG-IN TEST...
    stage NAME
"""
import subprocess
import sys
from glob import glob
from pathlib import Path
from typing import Iterator

sys.dont_write_bytecode = True
from mutants.judge import ask, mutants  # noqa: E402

SHARED_CHECKS = ("tester/cluster/oracle/", "tester/cluster/harness/")
# The correct variants in tests/mutants/ of each built-in rubric that has some.
VARIANTS = {"raft": "right/*", "fullraft": "fullraft-right/*", "kvraft": "services-right/kvraft-*",
            "kvraft1": "services-right/kvraft1-*", "shard": "services-right/shardkv-*",
            "shardkv1": "services-right/shardkv1-*"}


def rows(record: Path) -> set[tuple[str, ...]]:
    return {tuple(line.split()) for line in record.read_text().splitlines() if line and line[0] != "#"}


def is_shared(path: str, test_files: set[str]) -> bool:
    """Whether tests in other files may rely on a check in this one."""
    if path.endswith(".md"):
        return False
    if not path.startswith("tester/labs/"):
        return path.startswith(SHARED_CHECKS)
    if path not in test_files:
        return True
    compiled = Path("build/plain", path).with_suffix(".o")
    return path.endswith(".c") and bool(subprocess.check_output(["nm", "-g", "--defined-only", compiled]))


def correct_solutions(rubric: str) -> Iterator[str]:
    patches = sorted(map(Path, glob(f"tests/mutants/{VARIANTS[rubric]}.patch")))
    assert patches, rubric
    yield from (f"build/plain/mutants/{patch.parent.name}/{patch.stem}.so" for patch in patches)
    if rubric == "raft":
        yield from (f"build/plain/zoo/{design[0]}.so" for design in sorted(rows(Path("tests/zoo/designs.txt"))))


def choose(differing: set[tuple[str, ...]], paths: list[str]) -> Iterator[str]:
    files = {test["name"]: test["file"] for test in ask("list", "--json")}
    labels = {row[0] for row in differing}
    tests = {row[1] for row in differing} | {name for name, file in files.items() if file in paths}
    shared = any(is_shared(path, set(files.values())) for path in paths)
    for patch in (each for each in mutants() if not each.lab_option):  # optional_labs judges the others
        named = [case.get("Test").split()[0] for case in patch.cases]
        # As on a command line, a word that is not a test's name is a prefix.
        if any(shared or word in tests or (word not in files and any(test.startswith(word) for test in tests))
               for word in named):
            yield f"mutant {patch.path}"
    for rubric in VARIANTS:
        parts = ask("rubric", "--expand", f"build/gen/rubrics/{rubric}.json")["parts"]
        if chosen := sorted(tests & {row.get("test") for part in parts for row in part["tests"]}):
            yield from (f"correct {solution} {' '.join(chosen)}" for solution in correct_solutions(rubric))
    if shared or "optional" in labels:
        yield "stage optional_labs"
    if "search" in labels:
        yield "stage search"


if __name__ == "__main__":
    if len(sys.argv) != 3:
        print(__doc__, file=sys.stderr)
        sys.exit(2)
    for choice in choose(rows(Path(sys.argv[1])) ^ rows(Path(sys.argv[2])), sys.stdin.read().splitlines()):
        print(choice)
