"""Reads the lines before the diff of a patch, as tests/mutants/README.md defines them."""
import os
import re
import subprocess
import tempfile
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

OF_PATCH = ("Bug", "Correct", "Harm", "Base", "Why", "Note", "Zoo", "Harmless")
OF_CASE = ("Level", "Lab", "Verdict", "Rule", "Says", "Begins", "Mistake", "Clause")
REPEATABLE = ("Harmless", "Says", "Mistake", "Clause")


@dataclass
class Lines:
    """The values of "Key: value" lines, by key."""
    values: dict[str, list[str]] = field(default_factory=dict)

    def all(self, key: str) -> list[str]:
        return self.values.get(key, [])

    def get(self, key: str) -> str:
        return "".join(self.all(key)[:1])


@dataclass
class Patch(Lines):
    path: Path = Path()
    cases: list[Lines] = field(default_factory=list)  # each begins with a line "Test:"
    diff: str = ""
    problems: list[str] = field(default_factory=list)

    @property
    def name(self) -> str:
        return f"{self.path.parent.name}/{self.path.stem}"


def read(path: Path) -> Patch:
    patch = Patch(path=path)
    lines = path.read_text().splitlines(keepends=True)
    for number, line in enumerate(lines):
        if line.startswith(("--- ", "diff ")):
            patch.diff = "".join(lines[number:])
            break
        key, _, value = line.strip().partition(": ")
        if key == "Test":
            patch.cases.append(Lines({key: [value]}))
        elif key:
            owner = patch if key in OF_PATCH else \
                patch.cases[-1] if key in OF_CASE and patch.cases else None
            if owner is None or not value or (owner.get(key) and key not in REPEATABLE):
                patch.problems.append(f"line {number + 1} is unknown, repeated, or before its Test:")
            else:
                owner.values.setdefault(key, []).append(value)
    return patch


@cache
def mutants() -> list[Patch]:
    """Returns all patches of tests/mutants/. Call it in the root."""
    return [read(path) for path in sorted(Path("tests/mutants").glob("*/*.patch"))]


def unapplied(patches: list[Patch], base: str) -> list[Patch]:
    """Returns those that are empty, or do not apply after the diff `base`."""
    diffs = "".join(patch.diff for patch in patches)
    files = set(filter(os.path.exists, re.findall(r"^--- [^/\s]+/(\S+)", base + diffs, re.M)))
    with tempfile.TemporaryDirectory() as copy:
        def applies(diff: str, *options: str) -> bool:
            return subprocess.run(["patch", "-sf", "-p1", "-d", copy, *options], input=diff,
                                  text=True, capture_output=True).returncode == 0
        if files:
            subprocess.run(["cp", "--parents", *files, copy], check=True)
        if not applies(base):
            return patches
        all_apply = applies(diffs, "--dry-run")
        return [patch for patch in patches
                if not patch.diff or not (all_apply or applies(patch.diff, "--dry-run"))]
