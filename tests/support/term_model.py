#!/usr/bin/python3
"""Plays seeded terms of four deadlines with real batches, and checks the laws of docs/deadlines.md.

Usage: term_model.py PROGRAM FIRST_SEED COUNT

A class consists of one drawn student and of copies that differ from her in one way.
"""
import copy
import csv
import json
import math
import os
import random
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
    extensions: dict = field(default_factory=dict)  # days by deadline, granted in this upload's batch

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


def batch(out, *words):
    """Returns each person's score in the grade book, and their free days."""
    run = subprocess.run([PROGRAM, "batch", "--out", out, *words], capture_output=True, text=True, check=False)
    assert run.returncode == 0, (words, run.stdout, run.stderr)
    book = read_table(f"{out}/gradebook.csv")
    return {name: (float(book[name]["Lab"]) if name in book else 0, int(row["late_days_left"] or 0))
            for name, row in read_table(f"{out}/grades.csv").items()}


def earned(name, k):
    path = Path(f"{PARTS[k]}/reports/{name}/report.json")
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
        write_table("book.csv", ("name", "Lab"), *((name, "") for name in self.students))

    def write_deadline(self, k):
        """Returns the words that grade it, without those that name earlier batches."""
        uploads = {name: own[k] for name, own in self.students.items()}
        present = {name: upload for name, upload in uploads.items() if upload.stage != MISSING}
        os.makedirs(f"in{k}", exist_ok=True)
        for name, upload in present.items():
            Path(f"in{k}/{name}.c").write_text(upload.source())

        write_table(f"times{k}.csv", ("name", "submitted"), *((name, stamp(u.time)) for name, u in present.items()))
        write_table(f"days{k}.csv", ("name", "part", "days"),
                    *((name, PARTS[part], days) for name, u in uploads.items() for part, days in u.extensions.items()))
        return [f"in{k}", *PARTS[:k + 1], f"--submitted=times{k}.csv", f"--extensions=days{k}.csv",
                "--rubric=rubric.json", "--gradebook=book.csv", "--column=Lab"]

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
        self.check("nothing is reserved", book["empty"] == book["absent"], PARTS[k], book)

    def play_deadline(self, k):
        """The three ways of naming the earlier batches agree. The next batch follows any of them."""
        words = self.write_deadline(k)
        ways = [[f"--previous={PARTS[k - 1]}"],
                [f"--submitted={part}={part}/grades.csv" for part in self.rng.sample(PARTS[:k], k)],
                [f"--submitted={part}={PARTS[k - 1]}/grades.csv" for part in PARTS[:k]]] if k else [[]]
        self.rng.shuffle(ways)

        book, *others = (batch(PARTS[k], *words, *way) for way in ways)
        for other in others:
            self.check("the options agree", other == book, PARTS[k], book, other)
        self.check_laws(k, book)
        return book

    def correct_first_deadline(self, before):
        """The change reaches the last batch although those between are not regraded."""
        for uploads in self.students.values():
            other = self.draw_upload(0)
            uploads[0].time, uploads[0].extensions = other.time, other.extensions
        self.write_deadline(0)
        batch("2A")

        book = batch("2D")
        self.check("the model after a regrade", book == {name: self.model(name, 3) for name in book}, book)
        remarks = json.loads(Path("2D/.batch.json").read_text())["finished"]["remarks"]
        listed = {name for remark in remarks if remark["code"] == "changed" for name in remark["submissions"]}
        self.check("changes are listed", listed == {n for n in book if book[n][0] != before[n][0]}, before, book, listed)


def main():
    first, count = map(int, sys.argv[2:])
    for seed in range(first, first + count):
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            term = Term(seed)
            term.write_course()
            books = [term.play_deadline(k) for k in range(4)]
            term.correct_first_deadline(books[-1])
            os.chdir(ROOT)
    print(f"{results.count(True)} passed, {results.count(False)} failed")


if __name__ == "__main__":
    main()
