#!/usr/bin/env python3
"""Measures what the mutants cost that break only rules of form (docs/grading.md).

Usage: tools/mutants/form.py [--each COUNT] [--seed SEED] [LAB | PATCH]...

It grades each mutant in its lab, and prints a table with the most expensive first. The tests that
the patch names get the seeds of the rubric, and the others one. It fails if a mutant loses nothing,
more than a quarter of the lab, or any point by another rule, a gate or the cap.
--each draws so many mutants for each lab, by --seed. JOBS is the number that run at once.
"""
import argparse
import json
import random
import re
from collections import Counter
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Iterator

import judge
from judge import Json, Patch

SHARE_MOST = 0.25


@cache
def rules_of_form() -> dict[str, str]:
    """Returns the code of each by its name, as the sources declare them."""
    def found(pattern: str, files: str) -> list[tuple[str, str]]:
        return [each for path in Path().glob(files) for each in re.findall(pattern, path.read_text())]

    built_in = found(r'RULE\("(\w+)",\s+"([^"]+)",\s+FORM\b', "tester/run/report/rules_*.def")
    own = found(r'LAB_FORM_RULE\(\s*(\w+),\s+"(\w+)"', "course/labs/*/tests/*.[ch]")
    return {name: code for code, name in built_in} | {name.replace("_", " "): code for name, code in own}


def breaks_only_form(patch: Patch) -> bool:
    rules = [rule for case in patch.cases for rule in case.all("Rule")]
    if not patch.cases or patch.get("Also") or patch.get("Why"):
        return False
    return all(rule in rules_of_form() for rule in rules) if rules else patch.get("Harm") == "cost"


def rubric_of(patch: Patch, named: list[str]) -> Json:
    """Returns the rubric of its lab, without the search and the check for races."""
    whole = judge.ask("rubric", "--lab", patch.lab, "--expand")
    parts = [{**part, "tests": [row if row["test"] in named else {**row, "seeds": 1}
                                for row in part["tests"] if "test" in row]} for part in whole["parts"]]
    return {**whole, "parts": [part for part in parts if part["tests"]]}


def grade(patch: Patch, named: list[str]) -> Json:
    with TemporaryDirectory() as folder:
        rubric = Path(folder, "rubric.json")
        rubric.write_text(json.dumps(rubric_of(patch, named)))
        report = judge.raftlab("grade", "--rubric", rubric, *judge.planted(patch, folder),
                               "--no-judge", "--no-diagnosis").finished().report
    if report.get("status") != "graded":
        raise judge.Refusal(f"{patch.path} was not graded: {report.get('problem')}")
    return report


def price_of(patch: Patch) -> Json:
    named = " ".join(case.get("Test") for case in patch.cases).split()
    report = grade(patch, named)
    # A test may apply although its first run does not.
    if doubtful := [row["name"] for row in report["tests"] if row["verdict"] == "not applicable"]:
        report = grade(patch, named + doubtful)

    return {"lost": report["max_score"] - report["score"], "points": report["max_score"],
            "cap": (report.get("safety_cap") or {}).get("reason"),
            "failures": {row["name"]: "a gate" if "blocked_by" in row else row.get("failure", {}).get("code", row["verdict"])
                         for row in report["tests"] if row["points_earned"] < row["points"]}}


def measure(patch: Patch) -> Json:
    inputs = judge.digest_of_files("tools/mutants/form.py", f"course/labs/{patch.lab}/tests/*",
                                   f"course/labs/{patch.lab}/rubric.json", f"{patch.design}/*.[ch]")
    return judge.kept(lambda: price_of(patch), inputs, patch.text)


def breaches(price: Json) -> Iterator[str]:
    yield from (f"it loses {test} by {code}, which is no rule of form"
                for test, code in price["failures"].items() if code not in rules_of_form().values())
    if price["cap"]:
        yield f"the cap applies: {price['cap']}"
    if not 0 < price["lost"] <= SHARE_MOST * price["points"]:
        yield f"its price must be above 0, and at most {SHARE_MOST:.0%} of the lab"


def chosen(names: list[str], each: int, seed: int) -> Iterator[Patch]:
    for name in names:
        if name not in judge.LABS and not Path(name).is_file():
            raise judge.Refusal(f"{name} is neither a patch nor a lab")

    yield from (judge.read(Path(name)) for name in names if name not in judge.LABS)
    for lab in [name for name in names or judge.LABS if name in judge.LABS]:
        own = [patch for patch in judge.mutants() if patch.lab == lab and breaks_only_form(patch)]
        yield from random.Random(f"{lab} {seed}").sample(own, each) if 0 < each < len(own) else own


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--each", type=int, default=0)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("names", nargs="*")
    options = parser.parse_args(arguments)
    patches = list(chosen(options.names, options.each, options.seed))
    if not patches:
        raise judge.Refusal("no mutant of these labs breaks only rules of form")

    with judge.pool() as workers:
        prices = list(zip(patches, workers.map(measure, patches)))

    print("| lab | mutant | points lost | rules (tests) |\n" + "|---" * 4 + "|")
    failed = 0
    for patch, price in sorted(prices, key=lambda each: (each[0].lab, -each[1]["lost"])):
        codes = ", ".join(f"{code} ({count})" for code, count in Counter(price["failures"].values()).most_common())
        wrong = [f"not ok: {each}" for each in breaches(price)]
        print(f"| {patch.lab} | {patch.name} | {price['lost']:.4g} of {price['points']:g} | {codes} |", *wrong, sep="\n")
        failed += bool(wrong)
    print(f"{len(prices) - failed} passed, {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    judge.run_in_root(main, refused=2)
