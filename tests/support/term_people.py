#!/usr/bin/python3
"""Plays seeded terms of two labs with "raftlab term", in which people come, go, team up and change their names.

Usage: term_people.py PROGRAM FIRST_SEED COUNT

Each term is played twice. First the staff know everything in advance, and everybody has one name of their own.
Then there are namesakes and new names and numbers, the staff learn of their decisions late and in any order,
and they rename, copy and remove folders in between.
"""
import csv
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.dont_write_bytecode = True
from term_model import DAY, LABS, PARTS, PEOPLE, ROOT, STRICT, TESTS, Decision, Term, lab_of

PROGRAM = os.path.abspath(sys.argv[1])
PLATFORMS = ["moodle", "canvas", "folders"]
results = []


def check(law, holds, *facts):
    results.append(holds)
    if not holds:
        print(f"{law}:", *facts)


def stamp(when):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(when))


def write_table(path, *rows):
    with open(path, "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows(rows)


def read_rows(path):
    with open(path, newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def number_in(cell):
    return float(cell) if cell else None


def run_term(course, *words, status=0):
    """Returns what the command has printed."""
    run = subprocess.run([PROGRAM, "term", course, *words], capture_output=True, text=True, check=False)
    assert run.returncode == status, (course, words, run.returncode, run.stdout, run.stderr)
    return run.stdout + run.stderr


class Staff:
    """Writes a term's files as one platform has them, and grades it."""

    def __init__(self, term, platform, scores, is_confusing):
        self.term, self.platform, self.scores, self.course = term, platform, scores, Path("staff")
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
        self.course.mkdir(exist_ok=True)
        Path(self.course, "course.json").write_text(json.dumps(
            {"format": "raftlab-course/1", "secret": "the same seeds in every term", "carry_late_days": True,
             "scores": self.scores, "labs": {name: f"{name}.json" for name in LABS}}))
        for name, lab in LABS.items():
            rows = {test: {"test": test, "points": points[test]} for test in TESTS}
            parts = [{"name": PARTS[k], "deadline": stamp(due[k]), "tests": [rows[t] for t in TESTS if TESTS[t][0] == k and t != STRICT]} for k in lab]
            parts += [{"name": "more", "needs": "2A", "tests": [rows[STRICT]]}] if 0 in lab else []
            Path(self.course, f"{name}.json").write_text(json.dumps(
                {"seeds": 1, "feedback": "rule", "late_penalty": self.term.penalty, "grace_minutes": self.term.grace,
                 "late_days": self.term.free[lab], "parts": parts}))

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
        first = lab_of(k).start if self.scores == "sum" else k
        points = sum(self.term.points[test] for test, (part, _) in TESTS.items() if first <= part <= k)
        return [("Points Possible", "", "", "", points)] if self.platform == "canvas" else []

    def heading(self):
        return "user id" if self.platform == "canvas" else "email"

    def write_times(self, k):
        """Until the staff know better, everybody is two days late."""
        write_table(self.uploads(k) / "times.csv", (self.heading(), "submitted"),
                    *((self.key(members[0]), stamp(self.term.due[k] + 2 * DAY if (k, "times") in self.unknown else upload.time))
                      for members, upload in self.term.deadlines[k].teams if upload))

    def reason_of(self, k, row):
        return f"{self.reason} at {PARTS[k]} for {row.people}"

    def write_decisions(self):
        columns, rows = ["days", "points", "score"], []
        for k, deadline in enumerate(self.term.deadlines):
            for row in (row for row in deadline.decisions if (k, row.column) not in self.unknown):
                who = ("", f"Team {row.people[0]}") if len(row.people) > 1 else (self.key(row.people[0]), "")
                rows.append((*who, PARTS[k], row.part, *(row.number if column == row.column else "" for column in columns),
                             self.reason_of(k, row)))

        self.term.rng.shuffle(rows)
        write_table(self.course / "decisions.csv", (self.heading(), "name", "deadline", "part", *columns, "reason"), *rows)

    # ---- What the command has written ----

    def grades(self, k):
        return self.course / "grades" / PARTS[k]

    def row(self, person, k):
        [row] = [row for row in read_rows(self.grades(k) / "grades.csv") if row["id"].removeprefix("upload") == str(self.numbers[k][person])]
        return row

    def imported(self, person, k):
        heading = {"moodle": "Identifier", "canvas": "ID", "folders": "email"}[self.platform]
        key = f"Participant {self.numbers[k][person]}" if self.platform == "moodle" else str(self.key(person))
        return next((float(row[f"Lab {PARTS[k]} (7)"]) for row in read_rows(self.grades(k) / "gradebook.csv") if row[heading] == key), None)

    def term_row(self, person):
        heading = "id" if self.platform == "canvas" else "email"
        [row] = [row for row in read_rows(self.course / "grades/term.csv") if row[heading] == str(self.key(person))]
        return row

    def feedback(self, person, k):
        row = self.row(person, k)
        own = self.grades(k) / "people" / f"{row['name']}_{row['id']}"
        return ((own if own.exists() else self.grades(k) / "reports" / row["submission"] / "student") / "feedback.txt").read_text()

    def books(self):
        """The score and the free days of each person at each deadline."""
        return {(person, k): (number_in(row["score"]), int(row["late_days_left"] or 0))
                for k, deadline in enumerate(self.term.deadlines) for person in deadline.people() for row in [self.row(person, k)]}


DECISIONS = [(k, kind) for k in range(len(PARTS)) for kind in ["times", "days", "points", "score"]]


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
    staff.unknown = set(late := rng.sample(DECISIONS, 8))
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


# ---- The laws ----

def check_feedback(staff, person, k, label):
    score, text = staff.term.score(person, k), staff.feedback(person, k)
    shown = re.match(r"raftlab: ([\d.]+) of", text)
    check(f"{label}: the feedback has the score", (shown and float(shown[1])) == score, PARTS[k], person, score, text)

    for n, deadline in enumerate(staff.term.deadlines):
        for row in (row for row in deadline.decisions if row.column != "days"):
            check(f"{label}: the feedback has the person's own corrections",
                  (staff.reason_of(n, row) in " ".join(text.split())) == (n == k and person in row.people), PARTS[k], person, row, text)


def check_outputs(staff, label):
    """Each file has what the model gives."""
    term = staff.term
    for (person, k), got in staff.books().items():
        score, facts = term.score(person, k), (PARTS[k], person)
        check(f"{label}: the model", got == (score, term.days_after(person, k)), *facts, got, score, term.days_after(person, k))
        check(f"{label}: the file to import", staff.imported(person, k) == (term.sum(person, k) if staff.scores == "sum" else score), *facts)
        check_feedback(staff, person, k, label)

        row = staff.row(person, k)
        terms = [float(row[column] or 0) for column in row if column.split()[0] in [*PARTS, "more", "adjustment", "corrections"]]
        check(f"{label}: the columns add up", round(sum(terms), 2) == (score or 0), *facts, row)

    for person in PEOPLE:
        row = staff.term_row(person)
        for name, lab in LABS.items():
            last = max((k for k in lab if person in term.deadlines[k].people()), default=None)
            got = [number_in(row[column]) for column in [*(PARTS[k] for k in lab), f"{name} sum"]], int(row.get(f"{name} free days") or 0)
            wanted = [*(term.score(person, k) for k in lab), term.sum(person, lab[-1])], 0 if last is None else term.days_after(person, last)
            check(f"{label}: term.csv", got == wanted, person, got, wanted)


def pass_all(deadline, members, upload):
    """New code needs a later time."""
    upload.stage, upload.has_bug, upload.time = 2, False, upload.time + 1


def upload_earlier(deadline, members, upload):
    upload.time -= 2 * DAY


def extend(deadline, members, upload):
    deadline.decisions = [row for row in deadline.decisions if (row.people, row.column, row.part) != (members[-1:], "days", "")]
    deadline.decisions.append(Decision(members[-1:], "days", 6))


def award(deadline, members, upload):
    deadline.decisions = [row for row in deadline.decisions if (row.people, row.column) != (members[:1], "points")]
    deadline.decisions.append(Decision(members[:1], "points", 1))


def listed_changes(output, verb):
    sections = re.split(r"^(\w+):$", output, flags=re.MULTILINE)
    return sorted((name, *change) for name, text in zip(sections[1::2], sections[2::2], strict=True)
                  for change in re.findall(rf"^the score of .* {verb} from (\S+) to ([\w.]*\w)", text, re.MULTILINE))


def check_improvement(staff, improve, label):
    """It helps the latest upload of one deadline."""
    term, k = staff.term, staff.term.rng.choice([0, 0, 1, 3])
    before, sums = staff.books(), [staff.term_row(person) for person in PEOPLE]
    days = {key: term.days_before(*key) for key in before}
    improve(term.deadlines[k], *max((team for team in term.deadlines[k].teams if team[1]), key=lambda team: team[1].time))
    staff.write_class(k)
    staff.write_decisions()

    preview = listed_changes(run_term(staff.course, "--check"), "would change")
    check(f"{label}: a preview changes nothing", staff.books() == before)
    listed = listed_changes(run_term(staff.course), "has changed")
    after = staff.books()
    check_outputs(staff, label)

    changed = [key for key in before if before[key][0] != after[key][0]]
    changes = sorted((PARTS[key[1]], f"{before[key][0]:g}", f"{after[key][0]:g}") for key in changed)
    check(f"{label}: each change has one line, also in the preview", preview == listed == changes, preview, listed, changes)
    check(f"{label}: only free days reach another deadline", all(key[1] == k or term.days_before(*key) != days[key] for key in changed), changed)
    check(f"{label}: no sum falls", all(float(staff.term_row(person)[f"{name} sum"] or 0) >= float(sums[person][f"{name} sum"] or 0)
                                        for person in PEOPLE for name in LABS), before, after)


def main():
    first, count = map(int, sys.argv[2:])
    for seed in range(first, first + count):
        term, label = Term(seed), f"seed {seed}"
        platform, scores = PLATFORMS[seed % len(PLATFORMS)], ["deadline", "sum"][seed % 2]
        with tempfile.TemporaryDirectory() as plain, tempfile.TemporaryDirectory() as confusing:
            os.chdir(plain)
            staff = Staff(term, platform, scores, is_confusing=False)
            books = play_in_order(staff)
            check_outputs(staff, label)

            os.chdir(confusing)
            staff = Staff(term, platform, scores, is_confusing=True)
            others = play_in_disorder(staff)
            check(f"{label}: names, numbers, accidents and the order of the news change nothing", others == books, books, others)
            for improve in [pass_all, upload_earlier, extend, award]:
                check_improvement(staff, improve, f"{label}, {improve.__name__}")
            last = staff.books()
            check(f"{label}: any history gives the scores of a fresh start", start_afresh(staff) == last, last)
            os.chdir(ROOT)
    print(f"{results.count(True)} passed, {results.count(False)} failed")


main()
