#!/usr/bin/env python3
"""If a failure has a diagnosed mistake, each of its views leads with it.

Usage, in the root: tests/support/mistake_views.py SEED STUDENTS PAIRS
It draws so many of the student mutants, or takes all for 0, and so many pairs of bugs.
"""
import json
import os
import random
import re
import subprocess
import sys
import xml.etree.ElementTree as ElementTree
from pathlib import Path
from tempfile import TemporaryDirectory

from bug_pairs import COMPACT, patched, test_of
from judge import LAB, mutants, output_of

PROGRAM = os.path.abspath(LAB)
# From the program's own list: the name of each kind, and its sentence.
SAYS = dict(re.findall(r"- ([a-z-]+): (.*?) \((?:section|Figure)", " ".join(output_of(LAB, "explain", "mistakes").split())))
results = []


def check(holds, case, what, *details):
    results.append(bool(holds))
    print("ok" if holds else "not ok", f"{case}: {what}", *([] if holds else details), flush=True)


def raftlab(folder, *words):
    return subprocess.run([PROGRAM, *map(str, words)], cwd=folder, stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, env={**os.environ, "XDG_STATE_HOME": str(folder), "COLUMNS": "0"}).stdout


def leads(text, failure):
    """The step comes before the symptom. Only a bad access, which may have caused it, can precede it."""
    # An assertion begins with a path, which a grade leaves out.
    step, what = failure["diagnosis"]["step"], failure["what"].split("\n")[0][-40:]
    return 0 <= text.find(f"mistake: {step}") < text.find(what)


def page_data(path):
    return json.loads(re.search(r'<script id="data"[^>]*>(.*?)</script>', path.read_text(), re.S)[1])


def grade(folder, tests, feedback):
    (folder / "rubric.json").write_text(json.dumps(
        {"seeds": 1, "feedback": feedback, "parts": [{"name": "all", "tests": [{"test": test, "points": 1} for test in tests]}]}))
    output = raftlab(folder, "grade", "--rubric", "rubric.json", "--impl", "raft.c", "--no-judge", "-j1", "--out", feedback)
    return output, json.loads((folder / feedback / "report.json").read_text())


def files_of_student(folder):
    return {path.name: path.read_text(errors="replace") for path in (folder / "student").iterdir()}


def views_of_grade(case, folder, output, failure, row):
    step, kind = failure["diagnosis"]["step"], failure["diagnosis"]["kind"]
    shown = files_of_student(folder / "picture")
    report = json.loads(shown["report.json"])

    check(leads(failure["message"], failure), case, "the report's message", failure["message"])
    check(re.search(rf"^ +-[\d.]+  {re.escape(SAYS[kind])}, in .*{row['name']}", output, re.M), case, "the losses", output)
    check(any(loss["cause"] == SAYS[kind] for loss in report["losses"]), case, "the student's losses")
    check(leads(shown["feedback.txt"].partition(f" {row['name']}: fail")[2], failure), case, "the feedback")

    platform = json.loads((folder / "picture/results.json").read_text())
    check(leads(next(test["output"] for test in platform["tests"] if test["name"] == row["name"]), failure)
          and SAYS[kind] in platform["output"], case, "the autograder's results")
    junit = ElementTree.fromstring(shown["junit.xml"]).find(f".//testcase[@name='{row['name']}']/failure")
    check(leads(junit.text, failure), case, "JUnit")

    run = page_data(folder / "picture/student" / failure["picture"])["runs"][0]
    named = [int(index) for index in re.findall(r"index (\d+)", step)]
    check((run["mark"], run["mistake"]["kind"], run["mistake"]["indexes"]) == (step, kind, named), case, "the picture")


def views_of_run(case, folder, failure):
    run = failure["test"], "--seed", failure["seed"], "--policy", failure["policy"], "--lab-state=warn", "--impl", "raft.c"
    for command in ["test"], ["test", "--brief"], ["replay"], ["why", "--seconds=3600"]:
        output = raftlab(folder, *command, *run)
        check(leads(output, failure), case, " ".join(command), output)


def closed_views(case, folder, tests, failures):
    for feedback in "rule", "nothing":
        grade(folder, tests, feedback)
        shown = "".join(files_of_student(folder / feedback).values())
        secrets = [text for failure in failures for text in
                   (failure["diagnosis"]["step"], failure["diagnosis"]["kind"], SAYS[failure["diagnosis"]["kind"]])]
        check(not any(text in shown for text in secrets), case, f"the feedback '{feedback}' tells no mistake")


def has_mistake(case, source, tests, is_closed_too):
    with TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "raft.c").write_text(source)
        output, report = grade(folder, tests, "picture")

        rows = [row for row in report["tests"] if "step" in row.get("failure", {}).get("diagnosis", {})]
        for row in rows:
            views_of_grade(case, folder, output, row["failure"], row)
            views_of_run(case, folder, row["failure"])
        if rows and is_closed_too:
            closed_views(case, folder, tests, [row["failure"] for row in rows])
    return bool(rows)


def main():
    draw, students, pairs = random.Random(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3])
    pool = [patch for patch in mutants() if patch.design == str(COMPACT.parent) and not patch.base and patch.cases
            and patch.get("Harm") in ("safety", "progress")]
    singles = [patch for patch in pool if patch.path.parent.name == "student"]
    early = [patch for patch in pool if re.search("2[AB]$", test_of(patch))]
    draw.shuffle(singles)

    with TemporaryDirectory() as name:
        folder, found = Path(name), 0
        for patch in singles:
            if students == 0 or found < students:
                found += has_mistake(patch.name, patched(COMPACT.read_text(), patch, folder), [test_of(patch)], found == 0)
        check(found >= (students or 6), "student mutants", f"{found} have a mistake")

        found = 0
        for one, other in (draw.sample(early, 2) for _ in range(20 * pairs)):
            source = found < pairs and patched(patched(COMPACT.read_text(), one, folder), other, folder)
            if source:
                found += has_mistake(f"{one.name} with {other.name}", source, sorted({test_of(one), test_of(other)}), False)
        check(found == pairs, "pairs", f"{found} have a mistake")

    print(f"{results.count(True)} passed, {results.count(False)} failed")


main()
