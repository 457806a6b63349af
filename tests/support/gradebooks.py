#!/usr/bin/python3
"""Crosses each platform's download with each platform's grade book, for drawn classes.

Usage: gradebooks.py PROGRAM FIRST_SEED SEEDS

Each book is saved in a drawn way, and then changes on the platform. A model of the platform's importer
reads the batch's file. The law: that import sets the score of each person who got one and is not
excused, and changes nothing else.
"""
import copy
import csv
import dataclasses
import io
import itertools
import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv[1])
POINTS = 20
RUBRIC = {"seeds": 1, "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": POINTS}]}]}
NAMES = {
    "windows-1250": ("Łukasz Zoë Ada Bo Cy Žofie", "Wójcik Dvořák Ash Birch Cedar Şahin"),
    "windows-1251": ("Юлия Пётр Ada Bo Cy Яна", "Ёлкин Жуков Ash Birch Cedar Ильин"),
    "windows-1252": ("José Zoë Ada Bo Cy Søren", "Núñez Müller Ash Birch Cedar Œuvray"),
}
results = []


def check(law, holds, *facts):
    results.append(holds)
    if not holds:
        print(f"{law}:", *facts)


@dataclasses.dataclass
class Person:
    first: str
    last: str
    number: int  # the registrar's
    canvas: int
    moodle: int
    score: int | None = None  # None: nothing was handed in
    listed_first: str = ""  # in the grade book

    @property
    def login(self):
        return f"u{self.number}x"


def draw_class(rng, code_page, shares_id):
    """Small ids collide between the platforms. Names may mislead only if an id decides."""
    count = rng.randint(8, 11)
    firsts, lasts = (names.split() for names in NAMES[code_page])
    names = [(firsts[0], lasts[0]), *rng.sample(list(itertools.product(firsts[1:], lasts)), count - 1)]
    numbers = rng.sample(range(100, 100 + count + 2) if rng.random() < 0.5 else range(10**6, 10**7), count)
    ids = (rng.sample(range(100, 100 + count + 2), count) for _ in range(2))
    people = [Person(*name, *own, listed_first=name[0]) for name, *own in zip(names, numbers, *ids)]

    for person, score in zip(people[:-1], rng.sample(range(POINTS), count - 1)):
        person.score = score
    if shares_id:
        people[1].listed_first += " Quinn"
        people[2].first = people[2].listed_first = people[3].first
        people[2].last = people[3].last
    rng.shuffle(people)
    return people


# ---- Downloads: each returns the name of the submission and the path of its file ----

def canvas_upload(person):
    name = f"{(person.last + person.first).lower()}_{person.canvas}"
    return name, f"{name}_9{person.canvas}_essay.pdf"


def moodle_upload(person):
    name = f"{person.first} {person.last}_{person.moodle}"
    return name, f"{name}_assignsubmission_file/essay.pdf"


def blackboard_upload(person):
    prefix = f"Lab 2_{person.login}_attempt_2027-02-01-09-00-00"
    Path(f"in/{prefix}.txt").write_text(f"Name: {person.first} {person.last} ({person.login})\r\n", "utf-8")
    return person.login, f"{prefix}_essay.pdf"


def gradescope_upload(person):
    name = f"submission_{person.canvas + 500}"
    with open("in/submission_metadata.yml", "a", encoding="utf-8") as file:
        file.write(f"{name}:\n  :submitters:\n  - :name: {person.first} {person.last}\n    :sid: '{person.number}'\n")
    return name, f"{name}/essay.pdf"


DOWNLOADS = {"canvas": canvas_upload, "moodle": moodle_upload, "blackboard": blackboard_upload,
             "gradescope": gradescope_upload}


def write_download(people, upload):
    """Nobody hands in code, which is quick, and a correction gives each their own score."""
    os.mkdir("in")
    rows = [("submission", "score", "reason")]
    for person in people:
        if person.score is not None:
            name, path = upload(person)
            Path("in", path).parent.mkdir(exist_ok=True)
            Path("in", path).write_text("no code")
            rows.append((name, person.score, "drawn"))
    Path("scores.csv").write_text(as_csv(rows, ","), "utf-8")


def as_csv(rows, delimiter):
    text = io.StringIO()
    csv.writer(text, delimiter=delimiter).writerows(rows)
    return text.getvalue()


# ---- Platforms: the cells that each stores, its export, and its importer ----

class Platform:
    column = "Lab 2"  # for --column
    shares_id_with = ()

    def __init__(self, rng, people):
        self.rng, self.people = rng, people
        self.maximum = rng.choice([POINTS, 12.5, 100, 1000])
        self.lab, *self.others = self.headings()
        self.cells = {(p.number, heading): rng.choice(["", "3", "7"]) for p in people for heading in self.headings()}
        self.excused = rng.choice(people)
        self.cells[self.excused.number, self.lab] = "EX"

    def stored(self, person):
        return [self.cells[person.number, heading] for heading in self.headings()]

    def change(self):
        """The staff go on working after the export."""
        for person in self.people:
            for heading in self.others if person.score is not None else self.headings():
                self.cells[person.number, heading] = str(self.rng.randrange(50, 60))

    def take(self, text, headings, rows):
        """Every cell of a column that the platform stores is imported, even an empty one."""
        self.check_form(text, headings)
        for row in rows:
            cells = dict(zip(headings, row, strict=True))
            person, = (p for p in self.people if self.is_row_of(p, cells))
            self.cells.update({(person.number, h): cells[h].replace(",", ".") for h in self.headings() if h in cells})


class Canvas(Platform):
    shares_id_with = ("canvas", "blackboard", "gradescope")

    def headings(self):
        return ["Lab 2 (8)", "Midterm (9)", "Notes", "Override Score"]

    def export(self):
        rows = [["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *self.headings()],
                ["    Points Possible", "", "", "", "", f"{self.maximum:.2f}", "100.00", "", ""],
                *([f"{p.last}, {p.listed_first}", p.canvas, p.number, p.login, "Main", *self.stored(p)]
                  for p in self.people)]
        order = self.rng.sample(range(9), 9) if self.rng.random() < 0.5 else range(9)
        return [[row[k] for k in order] for row in rows]

    def check_form(self, _, headings):
        assert headings[:5] == ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"], headings

    def is_row_of(self, person, cells):
        return cells["ID"] == str(person.canvas) and cells["Student"] == f"{person.last}, {person.listed_first}"


class Moodle(Platform):
    column = "Grade"
    shares_id_with = ("moodle", "gradescope")
    words = ("Identifier", "Participant ", "Maximum Grade", "Last modified (grade)", "Feedback comments")

    def headings(self):
        return [self.column, self.words[4]]

    def export(self):
        identifier, participant, maximum, modified, comments = self.words
        return [[identifier, "Full name", "ID number", self.column, maximum, modified, comments],
                *([f"{participant}{p.moodle}", f"{p.listed_first} {p.last}", p.number, self.stored(p)[0],
                   f"{self.maximum:.2f}", "-", self.stored(p)[1]] for p in self.people)]

    def check_form(self, _, headings):
        assert self.words[3] in headings, headings

    def is_row_of(self, person, cells):
        return cells[self.words[0]] == f"{self.words[1]}{person.moodle}"


class GermanMoodle(Moodle):
    column = "Bewertung"
    words = ("ID", "Teilnehmer/in", "Bestwertung", "Zuletzt bearbeitet (Bewertung)", "Feedback als Kommentar")


class Blackboard(Platform):
    shares_id_with = ("blackboard", "gradescope")

    def headings(self):
        return [f"Lab 2 [Total Pts: {self.maximum:,} Score] |12", "Midterm [Total Pts: 100 Score] |13",
                "Feedback to Learner"]

    def export(self):
        return [["Last Name", "First Name", "Username", "Student ID", *self.headings()],
                *([p.last, p.listed_first, p.login, p.number, *self.stored(p)] for p in self.people)]

    def check_form(self, text, headings):
        assert "\t" in text or all(f'"{heading}"' in text for heading in headings), text

    def is_row_of(self, person, cells):
        return cells["Username"] == person.login


class Registrar(Platform):
    """Its heading of the student number is one that raftlab has never seen."""
    shares_id_with = ("gradescope",)

    def __init__(self, rng, people):
        super().__init__(rng, people)
        self.maximum = POINTS

    def headings(self):
        return ["Lab 2", "Exam"]

    def export(self):
        return [["No.", "Name", "Nr albumu", *self.headings()],
                *([100 + i, f"{p.listed_first} {p.last}", p.number, *self.stored(p)] for i, p in enumerate(self.people))]

    def check_form(self, *_):
        pass

    def is_row_of(self, person, cells):
        if "Nr albumu" in cells:
            return cells["Nr albumu"] == str(person.number)
        return cells["Name"] == f"{person.listed_first} {person.last}"


# ---- One batch ----

def batch(*words):
    return subprocess.run([PROGRAM, "batch", *words, "-j1"], capture_output=True, text=True, check=False)


def check_import(case, platform, delimiter, run):
    check("the batch succeeds", run.returncode == 0, case, run.stderr)
    if run.returncode != 0:
        return

    platform = copy.deepcopy(platform)
    wanted = dict(platform.cells)
    for person in platform.people:
        if person.score is not None and person != platform.excused:
            wanted[person.number, platform.lab] = f"{round(person.score * platform.maximum / POINTS + 1e-9, 2):g}"

    text = Path("out/gradebook.csv").read_text("utf-8-sig")
    headings, *rows = csv.reader(io.StringIO(text), delimiter=delimiter)
    platform.take(text, headings, rows)
    check("the import changes the scores and nothing else", platform.cells == wanted, case,
          {cell: (value, wanted[cell]) for cell, value in platform.cells.items() if value != wanted[cell]}, run.stderr)


def check_refusal(case, run, path, export):
    line = next(n for n, row in enumerate(export.splitlines(), 1) if not row.isascii())
    check("a code page is never guessed",
          run.returncode == 2 and all(part in run.stderr for part in (f"{path}:{line}:", "CSV UTF-8", "--encoding")),
          case, run.stderr)


def play(seed, download, kind):
    case = f"seed {seed}, {download} with {kind.__name__}"
    rng = random.Random(case)
    code_page = rng.choice(list(NAMES))
    people = draw_class(rng, code_page, download in kind.shares_id_with)
    platform = kind(rng, people)
    Path("rubric.json").write_text(json.dumps(RUBRIC))
    write_download(people, DOWNLOADS[download])

    delimiter, encoding = rng.choice(",;\t"), rng.choice(["utf-8", "utf-8-sig", "utf-16", code_page])
    export = as_csv(platform.export(), delimiter)
    path = rng.choice(["book.csv", "out/gradebook.csv"])
    os.mkdir("out")
    Path(path).write_bytes(export.encode(encoding))
    platform.change()

    words = ["in", "--rubric=rubric.json", "--zone=UTC", "--out=out", "--corrections=scores.csv", "--gradebook", path,
             "--column", kind.column]
    if encoding == code_page:
        check_refusal(case, batch(*words), path, export)
    if encoding == code_page or rng.random() < 0.5:
        words.append(f"--encoding={code_page}")

    for command in [words, rng.choice([words, ["--again=out"]])]:
        check_import(case, platform, delimiter, batch(*command))
    kept = "book.csv" if path == "book.csv" else "out/gradebook-export.csv"
    check("the export is kept", Path(kept).exists() and Path(kept).read_bytes() == export.encode(encoding), case)


def main():
    first, count = map(int, sys.argv[2:])
    kinds = [Canvas, Moodle, GermanMoodle, Blackboard, Registrar]
    for seed, download, kind in itertools.product(range(first, first + count), DOWNLOADS, kinds):
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            play(seed, download, kind)
            os.chdir("/")
    print(f"{results.count(True)} passed, {results.count(False)} failed")


main()
