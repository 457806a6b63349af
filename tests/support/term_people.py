#!/usr/bin/python3
"""Plays seeded terms of two labs with "raftlab term", in which people come, go, team up and change their names.

Usage: term_people.py PROGRAM FIRST_SEED COUNT

Each term is played twice. First the staff know everything in advance, and everybody has one name of their own.
Then there are namesakes and new names and numbers, the staff learn of their decisions late and in any order,
and they rename, copy and remove folders in between.
term_model.py has the laws about one student.
"""
import csv
import json
import math
import os
import random
import re
import shutil
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

sys.dont_write_bytecode = True
from term_model import DAY, EMPTY, ROOT, START, STRICT, Upload, stamp, write_course, write_table
from term_model import term as run_term

PARTS = ["2A", "2B", "2C", "3A", "3B"]
LABS = [range(0, 3), range(3, 5)]
# For each test, the number of its deadline, and a test of term_model.py that the same code passes.
TESTS = {"TestInitialElection2A": (0, "TestInitialElection2A"), STRICT: (0, STRICT), "TestBasicAgree2B": (1, "TestBasicAgree2B"),
         "TestPersist12C": (2, "TestPersist12C"), "TestReElection2A": (3, "TestInitialElection2A"), "TestRPCBytes2B": (4, "TestBasicAgree2B")}
PLATFORMS = ["moodle", "canvas", "folders"]
PEOPLE = range(6)
results = []


def lab_of(k):
    return LABS[k >= LABS[1].start]


def read_rows(path):
    with open(path, newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file))


@dataclass
class Deadline:
    teams: list  # of all who are in the class, each with its upload or None
    extensions: list = field(default_factory=list)  # person, deadline, days
    corrections: list = field(default_factory=list)  # person, deadline, "points" or "score", number

    def team_of(self, person):
        return next(((members, upload) for members, upload in self.teams if person in members), ([], None))


class Term:
    """What really happened, and the scores that docs/deadlines.md gives for it."""

    def __init__(self, seed):
        self.rng = rng = random.Random(seed)
        gap = rng.choice([3, 7])
        self.due = [START + k * gap * DAY for k in range(len(PARTS))]
        self.penalty = rng.choice([.05, .1])
        self.free = [rng.choice([0, 3, 3, 5]), rng.choice([0, 0, 2])]
        self.points = {test: rng.randint(5, 30) for test in TESTS}

        stays = [range(len(PARTS))] * 4 + [range(rng.randint(1, 3), len(PARTS)), range(rng.randint(1, 4))]
        self.deadlines = [self.draw_deadline(k, [p for p in PEOPLE if k in stays[p]]) for k in range(len(PARTS))]
        for person in rng.sample(PEOPLE, 3):
            k = rng.choice(stays[person])
            part = rng.randint(lab_of(k).start, k) if self.deadlines[k].team_of(person)[1] else k
            self.deadlines[k].corrections.append((person, part, *rng.choice([("points", -2), ("score", 5)])))

    def draw_deadline(self, k, people):
        """Person 0 is always punctual, and so is her team."""
        rng, teams = self.rng, []
        rng.shuffle(people)
        while people:
            members = sorted(people.pop() for _ in range(min(len(people), rng.choice([1, 1, 2, 3]))))
            stage = k - lab_of(k).start
            late = 0 if 0 in members else rng.choice([-DAY, 0, 600, DAY + 3600, 3 * DAY, 5 * DAY])
            upload = Upload(rng.choice([stage, stage, stage, stage - 1, EMPTY]), rng.random() < .5, self.due[k] + late)
            teams.append((members, None if teams and len(members) == 1 and rng.random() < .25 else upload))

        granted = rng.sample([members[-1] for members, _ in teams], min(len(teams), rng.choice([0, 1, 2])))
        return Deadline(teams, [(person, rng.choice(lab_of(k)), rng.choice([1, 2, 5])) for person in granted])

    def days_at_start(self, people, k):
        if k in LABS[0]:
            return self.free[0]
        known = [(person, max(listed)) for person in people
                 if self.free[0] and (listed := [n for n in LABS[0] if self.deadlines[n].team_of(person)[0]])]
        days = [self.prices(person, last, [person], last)[1] for person, last in known]
        if len(known) < len(people) and not self.free[1]:
            days.append(self.free[0])
        return max(days, default=self.free[1])

    def prices(self, person, k, team, joined):
        """The days that each passing test is charged at deadline k, and the free days left.

        Before the deadline `joined`, the uploads of the whole team count, at the latest of their times.
        """
        steps = range(lab_of(k).start, k + 1)
        mine = {n: [self.deadlines[n].team_of(p) for p in (team if n < joined else [person])] for n in steps}
        uploads = {n: [upload for _, upload in mine[n] if upload] for n in steps}

        def days_late(n, part):
            extra = max((days for m in steps for who, what, days in self.deadlines[m].extensions
                         if what == part and any(who in members for members, _ in mine[m])), default=0)
            return max(0, math.ceil((max(upload.time for upload in uploads[n]) - self.due[part]) / DAY) - extra)

        left, spent = self.days_at_start(team, k), {}
        for n in steps:
            spent[n] = min(days_late(n, n), left) if uploads[n] else 0
            left -= spent[n]

        return {test: min(days_late(n, part) - (spent[n] if n == part else 0)
                          for n in range(part, k + 1) if any(upload.passes(like) for upload in uploads[n]))
                for test, (part, like) in TESTS.items() if part in steps and uploads[k] and uploads[k][0].passes(like)}, left

    def earned(self, person, k):
        """A test keeps the lowest price that it had for the person alone, or for any team since it was due."""
        charged, _ = self.prices(person, k, [person], k)
        for joined in range(lab_of(k).start, k + 1):
            shared, _ = self.prices(person, k, self.deadlines[joined].team_of(person)[0] or [person], joined)
            charged = {test: min(days, shared[test]) if TESTS[test][0] <= joined else days for test, days in charged.items()}
        return {test: self.points[test] * max(0, 1 - days * self.penalty) for test, days in charged.items()}

    def grade(self, person, k):
        earned, left = self.earned(person, k), self.prices(person, k, [person], k)[1]
        has_score, extra = self.deadlines[k].team_of(person)[1] is not None, 0
        kept = self.grade(person, k - 1)[0] if not has_score and k > lab_of(k).start else None
        if kept is not None:
            return round(max(0, kept + sum(row[3] for row in self.deadlines[k].corrections if row[0] == person)), 2), left

        for n in range(lab_of(k).start, k + 1):
            for _, part, kind, number in (row for row in self.deadlines[n].corrections if row[0] == person):
                extra += number
                if kind == "score":
                    earned = {test: points for test, points in earned.items() if TESTS[test][0] != part}
                    has_score |= n == k
        return round(max(0, sum(earned.values()) + extra), 2) if has_score else None, left

    def book(self, k):
        return {person: self.grade(person, k) for members, _ in self.deadlines[k].teams for person in members}


class Staff:
    """Writes a term's files as one platform has them, and grades it."""

    def __init__(self, term, platform, is_confusing):
        self.term, self.platform, self.course = term, platform, Path("staff")
        self.unknown = set()  # the deadlines and kinds of news that have not reached the staff
        self.reason = "decided"
        self.names = [[f"Person {chr(ord('A') + person)}" for person in PEOPLE] for _ in PARTS]
        self.numbers = [[100 + person for person in PEOPLE] for _ in PARTS]
        if is_confusing:
            self.confuse(term.rng)

    def confuse(self, rng):
        """Only Canvas's numbers last. The others know addresses, and may give a number to somebody else."""
        names = [rng.choice(["Same Name", "Same Name", "Other Name", own]) for own in self.names[0]]
        for k in range(len(PARTS)):
            names[rng.choice(PEOPLE)] = rng.choice([*names, f"Married {PARTS[k]}"])
            self.names[k] = list(names)
            if self.platform != "canvas":
                rng.shuffle(self.numbers[k])

    def key(self, person):
        return 100 + person if self.platform == "canvas" else f"p{person}@example.edu"

    def write_rubrics(self, points, due):
        write_course(self.course, {"raft": "first.json", "kvraft": "second.json"}, carry_late_days=True)
        for lab, free, name in zip(LABS, self.term.free, ["first", "second"], strict=True):
            rows = {test: {"test": test, "points": points[test]} for test in TESTS}
            parts = [{"name": PARTS[k], "deadline": stamp(due[k]), "tests": [rows[t] for t in TESTS if TESTS[t][0] == k and t != STRICT]} for k in lab]
            parts += [{"name": "more", "needs": "2A", "tests": [rows[STRICT]]}] if 0 in lab else []
            Path(self.course, f"{name}.json").write_text(json.dumps(
                {"seeds": 1, "feedback": "rule", "late_penalty": self.term.penalty, "late_days": free, "parts": parts}))

    def uploads(self, k):
        return self.course / "uploads" / PARTS[k]

    def write_class(self, k):
        rows = []
        for members, upload in self.term.deadlines[k].teams:
            team = f"Team {members[0]}" if len(members) > 1 else ""
            for person in members:
                name, number = self.names[k][person], self.numbers[k][person]
                rows.append({"moodle": (f"Participant {number}", name, self.key(person), team, ""),
                             "canvas": (name, number, "One", team, ""),
                             "folders": (f"upload{number}", name, self.key(person), team, "")}[self.platform])

                # Moodle gives each member a copy.
                path = Path(self.uploads(k), "submissions", {"moodle": f"{name}_{number}_assignsubmission_file/raft.c",
                                       "canvas": f"{name.replace(' ', '').lower()}_{number}_9{k}{number}_raft.c",
                                       "folders": f"upload{number}/raft.c"}[self.platform])
                if upload and (person == members[0] or self.platform == "moodle"):
                    path.parent.mkdir(parents=True, exist_ok=True)
                    path.write_text(upload.source() + f"\nint for_deadline_{k};\n")

        headings = {"moodle": ("Identifier", "Full name", "Email address", "Group"), "canvas": ("Student", "ID", "Section", "Group"),
                    "folders": ("submission", "name", "email", "team")}[self.platform]
        write_table(self.uploads(k) / "book.csv", (*headings, f"Lab {PARTS[k]} (7)"), *self.maximum(k), *rows)
        self.write_times(k)

    def maximum(self, k):
        """Canvas has a row for it."""
        points = sum(self.term.points[test] for test, (part, _) in TESTS.items() if lab_of(k).start <= part <= k)
        return [("Points Possible", "", "", "", points)] if self.platform == "canvas" else []

    def heading(self):
        return "user id" if self.platform == "canvas" else "email"

    def write_times(self, k):
        """Until the staff know better, everybody is two days late."""
        write_table(self.uploads(k) / "times.csv", (self.heading(), "submitted"),
                    *((self.key(members[0]), stamp(self.term.due[k] + 2 * DAY if (k, "times") in self.unknown else upload.time))
                      for members, upload in self.term.deadlines[k].teams if upload))

    def write_decisions(self):
        rows = []
        for k, deadline in enumerate(self.term.deadlines):
            rows += [(self.key(who), PARTS[k], PARTS[part] * (part != k), days)
                     for who, part, days in deadline.extensions if (k, "days") not in self.unknown]
            rows += [(self.key(who), PARTS[k], PARTS[part] * (part != k), "", *((number, "") if what == "points" else ("", number)), self.reason)
                     for who, part, what, number in deadline.corrections if (k, "fixes") not in self.unknown]

        self.term.rng.shuffle(rows)
        write_table(self.course / "decisions.csv", (self.heading(), "deadline", "part", "days", "points", "score", "reason"), *rows)

    def book(self, k):
        """Each person's score in the grade book, and their free days."""
        folder = self.course / "grades" / PARTS[k]
        days = {number.removeprefix("upload"): int(row["late_days_left"] or 0)
                for row in read_rows(folder / "grades.csv") for number in row["id"].split("; ")}
        heading = {"moodle": "Identifier", "canvas": "ID", "folders": "email"}[self.platform]
        scores = {row[heading]: float(row[f"Lab {PARTS[k]} (7)"]) for row in read_rows(folder / "gradebook.csv")}

        def score(person):
            return scores.get(f"Participant {self.numbers[k][person]}" if self.platform == "moodle" else str(self.key(person)))

        return {person: (score(person), days[str(self.numbers[k][person])])
                for members, _ in self.term.deadlines[k].teams for person in members}

    def books(self):
        return [self.book(k) for k in range(len(PARTS))]


DECISIONS = [(k, kind) for k in range(len(PARTS)) for kind in ["times", "days", "fixes"]]


def check(law, holds, *facts):
    results.append(holds)
    if not holds:
        print(f"{law}:", *facts)


def play_in_order(staff):
    staff.write_rubrics(staff.term.points, staff.term.due)
    staff.write_decisions()
    for k in range(len(PARTS)):
        staff.write_class(k)
    run_term(staff.course)
    return staff.books()


# ---- What happens to folders. Each takes the staff, and a deadline that has been graded. ----

def rename_course(staff, _):
    staff.course = staff.course.rename(f"{staff.course}-moved")


def copy_course(staff, _):
    """The original goes its own way, and is gone in the end."""
    original, staff.course = staff.course, shutil.copytree(staff.course, Path(f"{staff.course}-copy"))
    write_table(original / "decisions.csv", (staff.heading(), "deadline", "part", "days"), (staff.key(1), "2A", "all", 30))
    run_term(original)
    shutil.rmtree(original)


def remove_grades(staff, k):
    shutil.rmtree(staff.course / "grades" / staff.term.rng.choice(["", PARTS[k], f"{PARTS[k]}/reports"]), ignore_errors=True)


def rename_grades(staff, k):
    folder = staff.course / "grades" / PARTS[k]
    if folder.exists():
        folder.rename(tempfile.mkdtemp(dir=folder.parent))


def remove_uploads(staff, k):
    shutil.rmtree(staff.uploads(k), ignore_errors=True)


def rename_for_a_while(staff, k):
    """The command refuses a folder that has lost its name."""
    folder = staff.course / staff.term.rng.choice(["uploads", "record"]) / PARTS[k]
    if folder.exists():
        aside = folder.rename(f"{folder}-spring")
        check("a renamed folder is named", str(aside) in run_term(staff.course, status=2))
        aside.rename(folder)


def replace_download_for_a_while(staff, k):
    """Other code arrives under the times of the old."""
    remove_uploads(staff, k)
    staff.write_class(k)
    for source in staff.uploads(k).rglob("*.c"):
        source.write_text(source.read_text() + "int newer;\n")
    check("new code needs a time", "other code than was graded" in run_term(staff.course, status=2))
    staff.write_class(k)


def reword_decisions(staff, _):
    staff.reason += ", and reworded"
    staff.write_decisions()


ACCIDENTS = [rename_course, copy_course, remove_grades, rename_grades, remove_uploads, rename_for_a_while,
             replace_download_for_a_while, reword_decisions]


def play_in_disorder(staff):
    """After a piece of news or an accident, the staff may or may not run the command."""
    term, rng = staff.term, staff.term.rng
    staff.unknown = set(late := rng.sample(DECISIONS, 6))
    staff.write_rubrics({**term.points, STRICT: 1}, [term.due[0] - DAY, *term.due[1:]])
    staff.write_decisions()

    graded, events = 0, [*late, (0, "rubric"), *((0, accident) for accident in ACCIDENTS)]
    rng.shuffle(events)
    while events or graded < len(PARTS):
        if graded < len(PARTS) and (graded == 0 or not events or rng.random() < .4):
            staff.write_class(graded)
            run_term(staff.course)
            graded += 1
            continue

        k, event = events.pop()
        staff.unknown.discard((k, event))
        if event in ACCIDENTS:
            event(staff, rng.randrange(graded))
        elif event == "rubric":
            staff.write_rubrics(term.points, term.due)
        elif event != "times":
            staff.write_decisions()
        elif k < graded:
            staff.write_class(k)

        # The record knows of new times only once the command has read them.
        if event == "times" or rng.random() < .5:
            run_term(staff.course)

    run_term(staff.course)
    return staff.books()


def start_afresh(staff):
    """Only the course, the decisions and the record come along, without what the record has derived."""
    derived = shutil.ignore_patterns("uploads", "grades", "scores.json", "reports", "earlier", "removed", "programs", "rubrics")
    staff.course = shutil.copytree(staff.course, Path("afresh"), ignore=derived)
    run_term(staff.course)
    return staff.books()


def check_laws(term, books, label):
    for k, book in enumerate(books):
        check(f"{label}: the model", book == term.book(k), PARTS[k], book, term.book(k))
        check(f"{label}: free days are kept", book[0][1] == term.days_at_start([0], k) >= term.free[0], PARTS[k], book)

        # The scores agree with the model, so its points for single tests are theirs.
        for person in book if k not in (lab.start for lab in LABS) else []:
            old, new = term.earned(person, k - 1), term.earned(person, k)
            check(f"{label}: points are kept", all(new[test] >= old[test] for test in old if test in new), PARTS[k], person, old, new)


def check_extension(staff, before, label):
    """It lowers no score, and the preview lists the changes that the command then makes."""
    deadline = staff.term.deadlines[0]
    person = max(members[0] for members, upload in deadline.teams if upload and upload.time == max(u.time for _, u in deadline.teams if u))
    deadline.extensions = [row for row in deadline.extensions if row[:2] != (person, 0)] + [(person, 0, 6)]
    staff.write_decisions()

    preview = re.findall(r"of (.*) would change (from \S+ to [\w.]+)", run_term(staff.course, "--check"))
    check(f"{label}: a preview changes nothing", staff.books() == before)
    changes = re.findall(r"of (.*) has changed (from \S+ to [\w.]+)", run_term(staff.course))
    after = staff.books()
    check(f"{label}: the preview is right", preview == changes, preview, changes)
    check(f"{label}: the model after an extension", after == [staff.term.book(k) for k in range(len(PARTS))], after)
    check(f"{label}: an extension lowers no score",
          all((new[p][0] or 0) >= (old[p][0] or 0) for old, new in zip(before, after, strict=True) for p in old), before, after)


def main():
    first, count = map(int, sys.argv[2:])
    for seed in range(first, first + count):
        term, platform, label = Term(seed), PLATFORMS[seed % len(PLATFORMS)], f"seed {seed}"
        with tempfile.TemporaryDirectory() as plain, tempfile.TemporaryDirectory() as confusing:
            os.chdir(plain)
            books = play_in_order(Staff(term, platform, is_confusing=False))
            check_laws(term, books, label)

            os.chdir(confusing)
            staff = Staff(term, platform, is_confusing=True)
            others = play_in_disorder(staff)
            check(f"{label}: names, numbers, accidents and the order of the news change nothing", others == books, books, others)
            check_extension(staff, others, label)
            last = staff.books()
            check(f"{label}: any history gives the scores of a fresh start", start_afresh(staff) == last, last)
            os.chdir(ROOT)
    print(f"{results.count(True)} passed, {results.count(False)} failed")


main()
