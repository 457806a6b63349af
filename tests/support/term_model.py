#!/usr/bin/python3
"""Plays seeded terms of four deadlines with "raftlab term", and checks the laws of docs/deadlines.md.

Usage: term_model.py PROGRAM FIRST_SEED COUNT

A class consists of one drawn student and of copies that differ from her in one way.
"""
import copy
import csv
import json
import math
import os
import random
import re
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = os.path.abspath(sys.argv[1])
DAY, START = 86400, 1801526340
PARTS = ["2A", "2B", "2C", "2D"]
STRICT = "TestStrictRefusedVote"
# The number of each test's deadline. The last test lies in a part that inherits it.
TESTS = {"TestInitialElection2A": 0, "TestBasicAgree2B": 1, "TestPersist12C": 2, "TestSnapshotInit2D": 3, STRICT: 0}
STAGES = [subprocess.check_output([ROOT / "tests/stages/cut.sh", "raft", part], text=True) for part in PARTS]
EMPTY, MISSING = -1, -2
results = []


@dataclass
class Upload:
    stage: int
    has_bug: bool
    time: int
    extensions: dict = field(default_factory=dict)  # days by deadline, granted at this upload's deadline

    def passes(self, test):
        return self.stage >= TESTS[test] and not (test == STRICT and self.has_bug)

    def source(self):
        line = "    reply->vote_granted = grant;"
        text = STAGES[self.stage] if self.stage >= 0 else ""
        return text.replace(line, "    reset_election_timer(rf);\n" + line) if self.has_bug else text


def stamp(when):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(when))


def write_table(path, *rows):
    with open(path, "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows(rows)


def read_table(path):
    with open(path, newline="", encoding="utf-8") as file:
        return {row["name"]: row for row in csv.DictReader(file)}


def term(course, *words, status=0):
    """Returns what the command has printed."""
    run = subprocess.run([PROGRAM, "term", course, *words], capture_output=True, text=True, check=False)
    assert run.returncode == status, (course, words, run.returncode, run.stdout, run.stderr)
    return run.stdout + run.stderr


def write_course(folder, labs, **members):
    Path(folder).mkdir(exist_ok=True)
    Path(folder, "course.json").write_text(json.dumps(
        {"format": "raftlab-course/1", "secret": "the same seeds in every term", "labs": labs, **members}))


def book_of(k):
    """Each person's score in the grade book, and their free days."""
    book = read_table(f"grades/{PARTS[k]}/gradebook.csv")
    return {name: (float(book[name][f"Lab {PARTS[k]}"]) if name in book else 0, int(row["late_days_left"] or 0))
            for name, row in read_table(f"grades/{PARTS[k]}/grades.csv").items()}


def earned(name, k):
    path = Path(f"grades/{PARTS[k]}/reports/{name}/report.json")
    tests = json.loads(path.read_text())["tests"] if path.exists() else []
    return {test["name"]: test["points_earned"] for test in tests if test["verdict"] == "pass"}


class Term:
    def __init__(self, seed):
        self.seed, self.rng = seed, random.Random(seed)
        gap = self.rng.choice([3, 7, 7, 14])
        self.due = [START + k * gap * DAY for k in range(4)]
        self.penalty = self.rng.choice([.05, .1, .1, .2])
        self.free = self.rng.choice([0, 3, 3, 5])
        self.grace = self.rng.choice([0, 15])
        self.points = {test: self.rng.randint(1, 30) for test in TESTS}
        self.students = self.draw_class()

    def draw_upload(self, k):
        choice = self.rng.choice
        late = choice([-2 * DAY, 0, 600, DAY, DAY + 3600, 3 * DAY - 60, 5 * DAY, 15 * DAY])
        return Upload(choice([k, k, k, k, k - 1, EMPTY, MISSING]), self.rng.random() < .7 - .2 * k, self.due[k] + late,
                      choice([{}, {}, {self.rng.randrange(4): choice([1, 2, 5])}]))

    def draw_class(self):
        drawn = [self.draw_upload(k) for k in range(4)]
        k = self.rng.randrange(3)
        drawn[k].stage = max(drawn[k].stage, EMPTY)
        copies = {name: copy.deepcopy(drawn) for name in ["better", "earlier", "extended", "punctual", "empty", "absent"]}

        copies["better"][k].stage, copies["better"][k].has_bug = k, False
        copies["earlier"][k].time -= self.rng.randint(1, 4) * DAY
        granted = copies["extended"][self.rng.randrange(4)].extensions
        granted[k] = granted.get(k, 0) + 2
        for upload, due in zip(copies["punctual"], self.due, strict=True):
            upload.stage, upload.time = max(upload.stage, EMPTY), min(upload.time, due)
        copies["empty"][k] = Upload(EMPTY, False, self.due[k])
        copies["absent"][k] = Upload(MISSING, False, self.due[k])
        return {"drawn": drawn, **copies}

    def model(self, name, k):
        uploads = self.students[name][:k + 1]

        def days_late(upload, part):
            due = self.due[part] + DAY * max(other.extensions.get(part, 0) for other in uploads)
            return max(0, math.ceil((upload.time - 60 * self.grace - due) / DAY))

        spent = []
        for part, upload in enumerate(uploads):
            spent.append(0 if upload.stage == MISSING else min(days_late(upload, part), self.free - sum(spent)))

        # The last score stands, but an extension that takes effect now gives back the free days that it covers.
        if k > 0 and uploads[k].stage == MISSING:
            return self.model(name, k - 1)[0], self.free - sum(spent)

        total = 0
        for test, part in TESTS.items():
            if uploads[k].passes(test):
                days = min(days_late(uploads[n], part) - (spent[n] if n == part else 0)
                           for n in range(part, k + 1) if uploads[n].passes(test))
                total += self.points[test] * max(0, 1 - days * self.penalty)
        return round(total, 2), self.free - sum(spent)

    def write_course(self):
        rows = [[{"test": test, "points": points}] for test, points in self.points.items()]
        parts = [{"name": part, "deadline": stamp(self.due[k]), "tests": rows[k]} for k, part in enumerate(PARTS)]
        Path("rubric.json").write_text(json.dumps({
            "seeds": 1, "feedback": "rule", "late_penalty": self.penalty, "late_days": self.free,
            "grace_minutes": self.grace, "parts": [*parts, {"name": "more", "needs": "2A", "tests": rows[4]}]}))
        write_course(".", {"raft": "rubric.json"})

    def write_deadline(self, k):
        folder = Path("uploads", PARTS[k])
        present = {name: own[k] for name, own in self.students.items() if own[k].stage != MISSING}
        folder.mkdir(parents=True, exist_ok=True)
        for name, upload in present.items():
            (folder / f"{name}.c").write_text(upload.source())

        write_table(folder / "times.csv", ("name", "submitted"), *((name, stamp(u.time)) for name, u in present.items()))
        write_table(folder / "book.csv", ("name", *(f"Lab {part}" for part in PARTS)), *((name,) for name in self.students))

    def write_decisions(self):
        """The rows of later deadlines have to wait."""
        write_table("decisions.csv", ("name", "deadline", "part", "days"),
                    *((name, PARTS[k], PARTS[part] * (part != k), days) for name, uploads in self.students.items()
                      for k, upload in enumerate(uploads) for part, days in upload.extensions.items()))

    def check(self, law, holds, *facts):
        results.append(holds)
        if not holds:
            print(f"seed {self.seed}: {law}:", *facts)

    def check_laws(self, k, book):
        for name, got in book.items():
            self.check("the model", got == self.model(name, k), PARTS[k], name, got, self.model(name, k))
            if k:
                old, new = earned(name, k - 1), earned(name, k)
                self.check("points are kept", all(new[t] >= old[t] for t in old if t in new), PARTS[k], name, old, new)

        for name in ["better", "earlier", "extended"]:
            self.check(f"{name} is no worse", book[name][0] >= book["drawn"][0], PARTS[k], book)
        self.check("free days are kept", book["punctual"][1] == self.free, PARTS[k], book)
        self.check("an empty upload earns no more than none", book["empty"][0] <= book["absent"][0], PARTS[k], book)
        self.check("nothing is reserved", book["empty"] == book["absent"] or self.students["absent"][k].stage == MISSING, PARTS[k], book)

    def play_deadline(self, k):
        self.write_deadline(k)
        term(".")

        book = book_of(k)
        self.check_laws(k, book)
        return book

    def correct_first_deadline(self, before):
        """One command brings the change to all deadlines, and lists what it has changed."""
        for uploads in self.students.values():
            other = self.draw_upload(0)
            uploads[0].time, uploads[0].extensions = other.time, other.extensions
        self.write_deadline(0)
        self.write_decisions()
        sections = term(".").split("\n\n")

        for k, old in enumerate(before):
            book = book_of(k)
            changed = {name for name in book if book[name][0] != old[name][0]}
            listed = set(re.findall(r"^the score of (\w+) has changed", sections[k], re.MULTILINE))
            self.check("the model after a regrade", book == {name: self.model(name, k) for name in book}, PARTS[k], book)
            self.check("changes are listed", listed == changed, PARTS[k], old, book, listed)
            self.check("their books are named", (f"import ./grades/{PARTS[k]}/" in sections[-1]) == bool(changed), sections[-1])


def main():
    first, count = map(int, sys.argv[2:])
    for seed in range(first, first + count):
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            drawn = Term(seed)
            drawn.write_course()
            drawn.write_decisions()
            drawn.correct_first_deadline([drawn.play_deadline(k) for k in range(4)])
            os.chdir(ROOT)
    print(f"{results.count(True)} passed, {results.count(False)} failed")


if __name__ == "__main__":
    main()
