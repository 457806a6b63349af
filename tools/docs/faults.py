#!/usr/bin/env python3
"""Prints the table of tester/cluster/rounds/README.md: which lab meets which fault in its default grade.

Usage, in the root of a built checkout: tools/docs/faults.py [--seeds N] [--reasons FILE] [LAB...]

It plays runs of each lab's grade on the reference until every fault has taken effect or has
a reason in tests/data/fault_reasons.json. --seeds also plays the first N runs of every test,
to find a reason that has become untrue. Problems go to stderr, and make the exit status 1.
"""
import argparse
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Iterator, NamedTuple

LABS = Path("course/labs")
CONTRACT = Path("docs/raft-contract.md")
FAULTS = re.findall(r'X\(MET_\w+, "(.*)"\)', Path("tester/cluster/harness/faults_met.h").read_text())

SEEDS_USUAL = 20  # of a rubric that names no number

# Words in the names of tests, and the seed up to which each step plays them. Rounds meet
# most faults for their cost, but only swarms and some episodes change clocks.
PLAN = [("Rounds", 2), ("Swarm", 1), ("Rounds", 6), ("Episode", 2), ("Absences", 1),
        ("Rounds", 16), ("Swarm", 4), ("Episode", 8), ("Absences", 4), ("Rounds", 64)]


class Reason(NamedTuple):
    labs: list[str]
    faults: list[str]
    why: str
    words: str  # of the text of each of these labs, or of the contract


class Runs(NamedTuple):
    test: str
    first_seed: int
    seeds: int


def raftlab(*arguments: str) -> str:
    done = subprocess.run(["./raftlab", *arguments], capture_output=True, text=True)
    if done.returncode not in (0, 3):  # 3: no run was applicable
        sys.exit(f"raftlab {' '.join(arguments)} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def graded_tests(lab: str) -> list[Runs]:
    """The grade's runs that can cost points, apart from searches and checks for races."""
    rubric = json.loads(raftlab("rubric", "--lab", lab, "--expand"))
    return [Runs(row["test"], rubric.get("seed", 1), row.get("seeds", rubric.get("seeds", SEEDS_USUAL)))
            for part in rubric["parts"] for row in part["tests"]
            if "test" in row and row["points"] > 0]


def cheapest_first(tests: list[Runs]) -> Iterator[Runs]:
    """Follows PLAN, and then plays one seed of every other test."""
    played = dict.fromkeys(tests, 0)
    for word, seeds in PLAN + [("", 1)]:
        for runs in tests:
            more = min(seeds, runs.seeds) - played[runs]
            if word in runs.test and more > 0:
                yield Runs(runs.test, runs.first_seed + played[runs], more)
                played[runs] += more


def faults_in(report: Any) -> set[str]:
    return {fault for test in report["tests"] for run in test["runs"] for fault in run.get("faults", [])}


def play(lab: str, runs: Runs) -> set[str]:
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.json")
        raftlab("test", runs.test, "--lab", lab, "--seed", str(runs.first_seed), "--seeds", str(runs.seeds),
                "--policy", "mixed", "--coverage", "-j", "1", "--json", str(report))
        return faults_in(json.loads(report.read_text()))


def faults_met(lab: str, excused: set[str], seeds: int) -> set[str]:
    tests = graded_tests(lab)
    met: set[str] = set()
    for runs in cheapest_first(tests):
        met |= play(lab, runs)
        if met | excused >= set(FAULTS):
            break

    for runs in tests if seeds > 0 else []:
        met |= play(lab, runs._replace(seeds=min(seeds, runs.seeds)))
    return met


def check_reason(reason: Reason) -> Iterator[str]:
    for fault in set(reason.faults) - set(FAULTS):
        yield f"no fault is named '{fault}'"

    for lab in reason.labs:
        text = LABS / lab / "README.md"
        if not text.exists():
            yield f"no lab is named '{lab}'"
        elif not any(reason.words in " ".join(page.read_text().split()) for page in (text, CONTRACT)):
            yield f"{lab}: neither its text nor the contract says '{reason.words}'"


def print_page(rows: dict[str, list[str]], reasons: list[Reason]) -> None:
    print("```text")
    for number, fault in enumerate(FAULTS):
        print(" " * 14 + "|  " * number + fault)
    for lab, cells in rows.items():
        print(f"{lab:14}" + "  ".join(cells))
    print("```\n\n| | Why the fault is absent | What the text says |\n|---|---|---|")
    for number, reason in enumerate(reasons):
        print(f'| {letter(number)} | {reason.why} | "{reason.words}" |')


def letter(number: int) -> str:
    return chr(ord("a") + number)


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--seeds", type=int, default=0)
    parser.add_argument("--reasons", type=Path, default=Path("tests/data/fault_reasons.json"))
    parser.add_argument("labs", nargs="*", default=sorted(path.parent.name for path in LABS.glob("*/lab.json")))
    options = parser.parse_args()

    reasons = [Reason(**row) for row in json.loads(options.reasons.read_text())]
    problems = [problem for reason in reasons for problem in check_reason(reason)]

    rows = {}
    for lab in options.labs:
        excused = {fault: letter(number) for number, reason in enumerate(reasons)
                   if lab in reason.labs for fault in reason.faults}
        met = faults_met(lab, set(excused), options.seeds)
        rows[lab] = ["#" if fault in met else excused.get(fault, "?") for fault in FAULTS]

        for fault in FAULTS:
            if fault in met and fault in excused:
                problems.append(f"{lab}: '{fault}' has a reason, but took effect")
            elif fault not in met and fault not in excused:
                problems.append(f"{lab}: '{fault}' took no effect, and has no reason")

    print_page(rows, reasons)
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
