#!/usr/bin/env python3
"""Compares the screens of `why` with the patches of mutants (docs/variables.md).

Usage: tools/mutants/marks.py COUNT [SEED]

It draws COUNT mutants, from each lab in turn, and prints a row for each and the totals. A function is
faulty if the patch changes it. A mark elsewhere is listed with its statement, because only a reader can tell
whether that is the place of the damage. The screens stay in build/marks/. PROGRAM names another raftlab.

The baseline names the three functions that took the most different branches in the failing run. It understands
nothing, so only hits beyond its count say anything about `why`.
"""
import difflib
import os
import re
import resource
import shlex
import statistics
import subprocess
from collections import Counter, defaultdict
from itertools import zip_longest
from pathlib import Path
from shutil import copytree
from tempfile import TemporaryDirectory
from typing import NamedTuple, Optional

from judge import CC, LAB, Lines, Patch, Refusal, build, digest, mutants, output_of, raftlab, run_in_root

PROGRAM = os.environ.get("PROGRAM") or LAB
ROWS, COLUMNS = 23, 80


class Quote(NamedTuple):
    file: str
    function: str
    line: int
    text: str
    is_marked: bool
    is_contrast: bool


class Explained(NamedTuple):
    screen: str = ""
    cpu_s: float = 0
    branches: str = ""  # the output of why --branches
    run: tuple[str, ...] = ()  # the arguments that choose the run


class Function(NamedTuple):
    file: str
    head: str
    lines: range

    def is_named(self, file: str, name: str) -> bool:
        return file == self.file and bool(re.search(rf"\b{re.escape(name)}\(", self.head))

    def has(self, quote: Quote) -> bool:
        return self.is_named(quote.file, quote.function) and quote.line in self.lines


# ---- The sample ----

def failing_case(patch: Patch) -> Optional[Lines]:
    """A case of a grade, or one that only earns a warning, names no failing run."""
    return next((case for case in patch.cases if not case.get("Lab") and case.get("Verdict") != "pass"
                 and "--race" not in case.get("Test")), None)


def draw(count: int, seed: str) -> list[Patch]:
    by_lab = defaultdict(list)
    for patch in sorted(mutants(), key=lambda each: digest(seed, each.name)):
        if failing_case(patch):
            by_lab[patch.lab].append(patch)

    return [patch for row in zip_longest(*by_lab.values()) for patch in row if patch][:count]


# ---- The fault ----

def functions_of(path: Path) -> list[Function]:
    """In our style, a function follows a blank line, and its braces stand in the first column."""
    text = path.read_text()
    return [Function(path.name, found[1], range(text.count("\n", 0, found.start(1)) + 1, text.count("\n", 0, found.end()) + 2))
            for found in re.finditer(r"\n\n((?:.+\n)+?)\{\n(?:.*\n)*?\}", text)]


def faulty_functions(patch: Patch, sources: Path) -> list[Function]:
    found = []
    with TemporaryDirectory() as correct:
        copytree(sources, correct, dirs_exist_ok=True)
        subprocess.run(["patch", "-sfR", "-p1", "-d", correct], input=patch.diff, text=True, check=True)

        for name in re.findall(r"^\+\+\+ [^/]*/(\S+)", patch.diff, re.M):
            old, new = (path.read_text().splitlines() if path.exists() else [] for path in (Path(correct, name), sources / name))
            changed = [line + 1 for kind, _, _, first, end in difflib.SequenceMatcher(None, old, new, False).get_opcodes()
                       if kind != "equal" for line in range(first, max(end, first + 1))]
            found += [function for function in functions_of(sources / name) if any(line in function.lines for line in changed)]
    return found


# ---- The screen ----

def quotes_of(screen: str) -> list[Quote]:
    quotes, function, file, counts = [], "", "", ""
    for row in screen.splitlines()[:ROWS]:
        if heading := re.fullmatch(r" +in (.*)\(\), (\S+):(?:  // .*|( \d.*))?", row):
            function, file, counts = heading.groups()
        elif quote := re.fullmatch(r"([> ]) *(?:\.\.)?(\d+) \| +(.*)", row):
            quotes.append(Quote(file, function, int(quote[2]), quote[3], quote[1] == ">", bool(counts)))
    return quotes


def baseline_hits(branches: str, faulty: list[Function]) -> bool:
    rows = sorted(re.findall(r"^ *(\d+) in (.*)\(\), (\S+)$", branches, re.M), key=lambda row: -int(row[0]))
    return any(function.is_named(file, name) for _, name, file in rows[:3] for function in faulty)


def cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def explain(patch: Patch, folder: Path) -> Explained:
    """Explains the first failure of the patch's case."""
    plain, lined = (build(patch.path, patch.text, folder / name, [*CC, *output_of(LAB, "flags", *flags.split()).split()])
                    for name, flags in (("plain.so", ""), ("lined.so", "--lines")))
    case = failing_case(patch)
    assert case
    arguments = shlex.split(case.get("Test"))
    solution = ["--impl", str(plain), *patch.lab_option]

    failures = raftlab("test", *arguments, *solution, "--fail-fast", "--no-diagnosis", program=PROGRAM).finished().failures()
    if not failures:
        return Explained()

    kept = [word for pair in zip(arguments, arguments[1:]) if pair[0] in ("--policy", "--time-limit") for word in pair]
    run = (failures[0]["test"], "--seed", str(failures[0]["seed"]), *kept, *solution)
    command = ["why", *run, "--lines-impl", str(lined), "--seconds", "3600", "-j1", "-o", str(folder / "why.html")]
    branches = subprocess.run([LAB, *command, "--branches"], capture_output=True, text=True)

    began = cpu_s()
    done = subprocess.run([PROGRAM, *command], capture_output=True, text=True, env={**os.environ, "COLUMNS": str(COLUMNS)})
    return Explained(done.stdout if done.returncode == 1 else "", cpu_s() - began, branches.stdout, run)


def main(arguments: list[str]) -> int:
    if len(arguments) not in (1, 2) or not arguments[0].isdecimal() or int(arguments[0]) == 0:
        raise Refusal("usage: tools/mutants/marks.py COUNT [SEED]")
    totals: Counter[str] = Counter()
    times = []

    for number, patch in enumerate(draw(int(arguments[0]), "".join(arguments[1:]) or "1")):
        folder = Path("build/marks", str(number))
        folder.mkdir(parents=True, exist_ok=True)
        screen, seconds, branches, _ = explain(patch, folder)
        (folder / "screen.txt").write_text(screen)

        faulty, quotes = faulty_functions(patch, folder / "lined"), quotes_of(screen)
        inside = [quote for quote in quotes if any(function.has(quote) for function in faulty)]
        marks = [quote for quote in quotes if quote.is_marked]
        outcomes = ["not measured"] if not screen else [
            "quotes the fault" if inside else "quotes other code" if quotes else "quotes nothing",
            "marks the fault" if set(marks) & set(inside) else "marks other code" if marks else "marks nothing",
            "no baseline" if not branches else "the baseline hits" if baseline_hits(branches, faulty) else "the baseline misses",
            *(["only the contrast hits"] if inside and all(quote.is_contrast for quote in inside) else []),
            *(["too long"] if screen.count("\n") > ROWS else [])]

        totals.update(outcomes)
        times += [seconds] if screen else []
        print(f"{number} {patch.name}: {', '.join(outcomes)}, {seconds:.1f} s", flush=True)
        for quote in marks if "marks other code" in outcomes else []:
            print(f"    {quote.function}(): {quote.text}")

    for outcome, count in sorted(totals.items()):
        print(f"{count:4} {outcome}")
    if times:
        print(f"CPU time: median {statistics.median(times):.1f} s, at most {max(times):.1f} s")
    return 1 if totals["not measured"] or totals["too long"] else 0


if __name__ == "__main__":
    run_in_root(main, refused=2)
