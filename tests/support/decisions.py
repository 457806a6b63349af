#!/usr/bin/python3
"""Gives a batch drawn files of corrections and extensions, in drawn commands, and compares it with a model.

Usage: decisions.py PROGRAM FIRST_SEED SEEDS

The law: the grades are those of all files that the folder has been given, each as it was last named. A
command that would make them contradict each other, or that has a wrong row, is refused and changes nothing.
"""
import collections
import csv
import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv[1])
POINTS = {"2A": 10, "2B": 20, "": 30}
RUBRIC = {"seeds": 1, "deadline": "2027-02-01T12:00:00Z", "late_penalty": 0.1, "parts": [
    {"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": POINTS["2A"]}]},
    {"name": "2B", "tests": [{"test": "TestBasicAgree2B", "points": POINTS["2B"]}]}]}
PEOPLE, LATE_DAYS = ["ada", "bo"], 5
WHOLE = ["../in", "--rubric=../rubric.json", "--submitted=2027-02-06T11:00Z", "--out=out"]

Correction = collections.namedtuple("Correction", "name part points score reason")
Extension = collections.namedtuple("Extension", "name part days")
results = []


def check(law, holds, *facts):
    results.append(holds)
    if not holds:
        print(f"{law}:", *facts)


def draw_name(rng):
    return "adda" if rng.random() < 0.04 else rng.choice(PEOPLE)


def draw_correction(rng):
    name, part, reason = draw_name(rng), rng.choice(list(POINTS)), rng.choice(["style", "copied", "by mail"])
    if rng.random() < 0.25:
        return Correction(name, part, "", rng.choice([4, 8, POINTS[part], POINTS[part] + 1]), reason)
    return Correction(name, part, rng.choice([-2, -1, 3]), "", reason)


def draw_file(rng, kind, files):
    """Staff often copy rows from another file."""
    if kind == "extensions":
        subjects = {(draw_name(rng), rng.choice(["2A", "2B"])) for _ in range(rng.randint(0, 2))}
        return [Extension(*subject, rng.randint(1, 6)) for subject in sorted(subjects)]
    known = [row for rows in files.values() for row in rows]
    return [rng.choice(known) if known and rng.random() < 0.3 else draw_correction(rng) for _ in range(rng.randint(0, 3))]


def merged(files):
    """The corrections that count; None if they cannot all be meant."""
    subjects = {}
    for rows in files.values():
        own = collections.defaultdict(list)
        for row in rows:
            own[row.name, row.part, row.reason].append(row)
        for subject, group in own.items():
            if amounts(subjects.setdefault(subject, group)) != amounts(group):
                return None

    rows = [row for group in subjects.values() for row in group]
    scores = [(row.name, row.part) for row in rows if row.score]
    is_right = len(scores) == len(set(scores)) and all(row.score <= POINTS[row.part] for row in rows if row.score)
    return rows if is_right else None


def amounts(rows):
    return sum(row.points or 0 for row in rows), [row.score for row in rows if row.score]


def model(files):
    """Each person's score; None if the batch must refuse."""
    corrections = merged(files["corrections"])
    extensions = [row for rows in files["extensions"].values() for row in rows]
    if corrections is None or any(row.name not in PEOPLE for row in corrections + extensions):
        return None

    grades = {}
    for name in PEOPLE:
        scores = {row.part: row.score for row in corrections if row.name == name and row.score}
        total = 0
        for part in ["2A", "2B"]:
            days = max((row.days for row in extensions if (row.name, row.part) == (name, part)), default=0)
            total += scores.get(part, POINTS[part] * (10 - max(0, LATE_DAYS - days)) // 10)
        grades[name] = max(0, scores.get("", total) + sum(row.points or 0 for row in corrections if row.name == name))
    return grades


def write_file(path, kind, rows):
    with open(path, "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows([(Extension if kind == "extensions" else Correction)._fields, *rows])


def batch(*words):
    run = subprocess.run([PROGRAM, "batch", *words, "-j1"], capture_output=True, text=True, check=False)
    with open("out/grades.csv", encoding="utf-8") as file:
        return run, {row["submission"]: float(row["score"]) for row in csv.DictReader(file)}


def play_step(rng, case, files):
    """Returns the files that apply afterwards."""
    new = {kind: dict(own) for kind, own in files.items()}
    words = []
    for kind in rng.choices(list(files), k=rng.randint(0, 3)):
        path = f"{kind}{rng.randrange(4)}.csv"
        new[kind][path] = draw_file(rng, kind, new[kind])
        write_file(path, kind, new[kind][path])
        words.append(f"--{kind}={path}")

    # A whole command keeps the corrections too, but must name its extensions.
    whole = [*WHOLE, *(f"--extensions={path}" for path in new["extensions"])]
    run, got = batch(*(whole if rng.random() < 0.25 else ["--again=out"]), *words)

    wanted = model(new)
    check("every decision counts once, or the batch refuses",
          (run.returncode, got) == ((0, wanted) if wanted else (2, model(files))), case, new, wanted, got, run.stderr)
    if wanted:
        return new

    for kind, own in files.items():
        for path, rows in own.items():
            write_file(path, kind, rows)
    return files


def main():
    first, count = map(int, sys.argv[2:])
    root = Path(__file__).resolve().parents[2]
    source = subprocess.run([root / "tests/stages/cut.sh", "raft", "2B"], check=True, stdout=subprocess.PIPE).stdout

    with tempfile.TemporaryDirectory() as top:
        os.chdir(top)
        os.mkdir("in")
        for name in PEOPLE:
            Path(f"in/{name}.c").write_bytes(source)
        Path("rubric.json").write_text(json.dumps(RUBRIC))

        for seed in range(first, first + count):
            os.chdir(tempfile.mkdtemp(dir=top))
            rng, files = random.Random(seed), {"corrections": {}, "extensions": {}}
            check("the first batch", batch(*WHOLE)[1] == model(files), seed)
            for step in range(20):
                files = play_step(rng, f"seed {seed}, step {step}", files)
        os.chdir("/")
    print(f"{results.count(True)} passed, {results.count(False)} failed")


main()
