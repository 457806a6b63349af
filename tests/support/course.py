#!/usr/bin/python3
"""Makes the downloads and exports of an invented course, and checks its grades.

Usage: course.py FUNCTION ARGUMENT...
"""
import csv
import datetime
import io
import json
import subprocess
import sys
import zipfile
from pathlib import Path

from packings import FORMS, PART_FORMS, ROOT, SKELETON, write, zipped


def stage(name):
    if name == "skeleton":
        return SKELETON
    if name == "empty":
        return b""
    code = subprocess.run([ROOT / "tests/stages/cut.sh", "raft", name[:2]], check=True,
                          stdout=subprocess.PIPE).stdout
    if name.endswith("once"):  # a server that has heard from a leader waits for ever
        at = code.index(b"reset_election_timer(rf);", code.index(b"bool hear_leader("))
        return code[:at] + b"rf->election_at_ms = UINT64_MAX;" + code[at + len(b"reset_election_timer(rf);"):]
    return code + b"int broken = ;\n" if name.endswith("typo") else code


def read_csv(path):
    with open(path, newline="", encoding="utf-8-sig") as file:
        return list(csv.reader(file, strict=True))


def write_csv(path, rows, encoding="utf-8", **dialect):
    with open(path, "w", newline="", encoding=encoding) as file:
        csv.writer(file, **dialect).writerows(rows)


# ---- Every form of packing ----

def pack(folder):
    code = stage("2A")
    for name, form in FORMS.items():
        write(Path(folder, name), form(code)[0])


def check_choices(program, folder):
    """Prints one line for each form, as a script of tests/e2e does."""
    code, wrong = stage("2A"), 0
    for name, form in FORMS.items():
        run = subprocess.run([program, "gather", Path(folder, name), "--lab", "raft", "--json",
                              "-o", f"{folder}.gathered/{name}"], capture_output=True)
        chosen = json.loads(run.stdout)["compiled"] if run.returncode == 0 else None
        if chosen != form(code)[1] or run.returncode not in (0, 2):
            print(f"{name}: {chosen}", run.stderr.decode())
            wrong += 1
    print(f"{len(FORMS) - wrong} passed, {wrong} failed")


def check_points(out):
    scores = {row[0]: row[1:3] for row in read_csv(f"{out}/grades.csv")[1:]}
    for name, form in FORMS.items():
        assert scores[name] == (["graded", "5"] if form(b"")[1] else ["refused", ""]), (name, scores[name])


# ---- A term ----

def students(table="term.txt", count=39):
    rows = [[cell.strip() for cell in line.split("|")]
            for line in (ROOT / "tests/data" / table).read_text("utf-8").splitlines()
            if not line.startswith("#")]
    assert len(rows) == count
    return rows


def uploads(cell):
    name, form, late = cell.split()
    return {**FORMS, **PART_FORMS}[form](stage(name))[0], datetime.timedelta(minutes=int(late))


def canvas(folder):
    """Canvas gives no times, so the staff type those of the late students.

    They have also moved a column of the grade book.
    """
    due, files = datetime.datetime(2027, 2, 1, 23, 59), {}
    book = [["Student", "ID", "SIS User ID", "Section", "Quiz (7)", "Lab 2A (8)", "Current Score"],
            ["    Points Possible", "", "", "", "5.00", "1.00E+02", "(read only)"]]
    times = [["Name", "Submitted"]]
    for number, (name, first, _, score, *_) in enumerate(students(), 101):
        given, family = name.rsplit(" ", 1)
        book.append([f"{family}, {given}", number, 231 - number, "A", "4.50", "EX" * (score == "EX"), "90.00"])
        if first != "-":
            own, late = uploads(first)
            prefix = "".join(filter(str.isalnum, family + given)).lower()
            prefix += f"_{'LATE_' if late.days >= 0 and late else ''}{number}"
            files.update({f"{prefix}_{9000 + len(files) + i}_{file}": own[file] for i, file in enumerate(own)})
            if "LATE" in prefix:
                times.append([name, f"{due + late:%d.%m.%Y %H:%M}"])
    Path(folder, "canvas.zip").write_bytes(zipped(files))
    write_csv(f"{folder}/canvas.csv", [[row[2], *row[:2], *row[3:]] for row in book])
    write_csv(f"{folder}/late.csv", times, "cp1252", delimiter=";")


def moodle(folder):
    """Its numbers are also numbers in Canvas, but of other people."""
    due, files = datetime.datetime(2027, 2, 15, 23, 59), {}
    book = [["Identifier", "Full name", "Status", "Grade", "Maximum Grade", "Last modified (submission)",
             "Last modified (grade)", "Feedback comments", "Online text"]]
    for number, (name, _, second, *_) in zip(range(130, 0, -1), students()):
        time = "-"
        if second != "-":
            own, late = uploads(second)
            time = f"{due + late:%A, %-d %B %Y, %-I:%M %p}"
            files.update({f"{name}_{number}_assignsubmission_file/{file}": own[file] for file in own})
            files[f"{name}_{number}_assignsubmission_onlinetext/onlinetext.html"] = b"<p>Done"
        book.append([f"Participant {number}", name, "-", "", "30.00", time, "-", '- see "notes",\nplease',
                     "int pasted;\n" * 500 if number == 130 else ""])
    # Python always writes UTF-8, so two names get placeholders first.
    dos = {"M\u00fcller": "M#1ler", "M\u00f6ller": "M#2ler"}
    for name, mark in dos.items():
        files = {path.replace(name, mark): content for path, content in files.items()}
    packed = zipped(files)
    for name, mark in dos.items():
        packed = packed.replace(mark.encode(), name.encode("cp437"))
    Path(folder, "moodle.zip").write_bytes(packed)
    write_csv(f"{folder}/moodle.csv", book, "utf-8-sig")


def check_book(exported, filled, column, table_column, scale):
    """The file has the table's scores, and besides them only what the platform needs."""
    headings, *rows = read_csv(exported)
    needed = (["Student", "ID", "SIS User ID", "Section", column] if "Section" in headings
              else ["Identifier", "Full name", column, "Last modified (grade)"])

    wanted = [needed]
    for row, student in zip(rows[-len(students()):], students()):
        score = student[int(table_column)]
        if score not in ("-", "EX"):
            cells = {**dict(zip(headings, row)), column: f"{round(float(score) * float(scale), 2):g}"}
            wanted.append(["'" * cells[name].startswith("=") + cells[name] for name in needed])

    wrong = [(a, b) for a, b in zip(wanted, read_csv(filled), strict=True) if a != b]
    assert not wrong, "\n".join(f"wanted {a}\n   got {b}" for a, b in wrong)


def classroom50(folder):
    """As "gh teacher download" writes it, with a row in scores.csv for each upload."""
    scores = [["username", "first_name", "last_name", "email", "section", "score", "max_score", "datetime",
               "submission_tag", "submitted_by", "review_url", "late", "override"]]
    people = students("term_next.txt", 7)
    for name, login, _, times, *_ in people:
        for time in times.split():
            upload = [""] * 5 if time == "-" else ["10", "10", f"{time}:00Z", f"submit/{time}-{login}", login]
            scores.append([login, *name.split(), "", "", *upload, "", "", ""])
            write(Path(folder, f"ds-lab3-{login}"), {} if time == "-" else {"raft/raft.c": stage("2C")})
    write_csv(f"{folder}/scores.csv", scores)
    write_csv("teams.csv", [["Name", "GitHub username", "Team"], *(row[:3] for row in people)])


def check_next(grades):
    headings, *rows = read_csv(grades)
    rows = [dict(zip(headings, row)) for row in rows]
    got = {name: [row["score"] or "-", row["late_days_left"]] for row in rows for name in row["name"].split("; ")}
    wanted = {row[0]: row[4:] for row in students("term_next.txt", 7)}
    assert got == wanted, f"wanted {wanted}\n   got {got}"


def show(path, *names):
    """Prints a file from within zip files."""
    content = Path(path).read_bytes()
    for pattern in names:
        archive = zipfile.ZipFile(io.BytesIO(content))
        name, = (name for name in archive.namelist() if Path(name).match(pattern))
        content = archive.read(name)
    sys.stdout.buffer.write(content)


globals()[sys.argv[1]](*sys.argv[2:])
