#!/usr/bin/python3
"""For tests/e2e/history.sh: gives a batch folder a past, and compares it with a new one.

Usage: history.py steps PROGRAM FOLDER SEED, or history.py killed PROGRAM FOLDER
"""
import contextlib
import difflib
import json
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import time
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RIGHT = (ROOT / "tests/plugins/compact/raft.c").read_text()
CRASHES = RIGHT.replace("raft_start(", "unused_start(") + """
struct raft_start raft_start(struct raft *rf, struct bytes command) { abort(); }
"""
# A run with seven servers takes minutes, and all others take milliseconds. So the
# budget ends in the same test on any machine.
SLOW = RIGHT.replace("        tick(rf);\n", "        tick(rf);\nfor (volatile int i = 0; "
                     "rf->config.count == 7 && i < 90000000; i++) {}\n")
assert SLOW != RIGHT
UPLOADS = [{"raft.c": RIGHT}, {"raft.c": CRASHES}, {"raft.c": "no C"}, {"design.pdf": ""},
           {"raft.c": CRASHES, "notes.c": "no C"}, {}]
TESTS = {"A": ["TestInitialElection2A", "TestReElection2A", "TestManyElections2A"],
         "B": ["TestBasicAgree2B", "TestFailAgree2B"]}
# CPU time decides where a run is stopped (docs/grading.md, "The budget").
STOPPED_AT = re.compile(r"^ +at .*\n(?= +next: .*\n.*E916$)", re.MULTILINE)
NAMES = ["ada", "bo", "slow"]


def start(program, out, options=()):
    return subprocess.Popen([program, "batch", "class", "--out", out, "-j2", "--rubric", "rubric.json", *options],
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def finish(batch):
    said = batch.communicate()[0]
    assert " not graded; see " in said, said
    return said


def compilers(pid):
    """The descendants of a process that compile raft.c, and not a probe of the compiler."""
    with contextlib.suppress(OSError):
        if Path(f"/proc/{pid}/comm").read_text() == "cc1\n" and b"raft.c" in Path(f"/proc/{pid}/cmdline").read_bytes():
            yield pid
        for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            yield from compilers(int(child))


def upload(name, files):
    shutil.rmtree(f"class/{name}", ignore_errors=True)
    for file, text in files.items():
        os.makedirs(f"class/{name}", exist_ok=True)
        Path("class", name, file).write_text(text)


def killed(program):
    """As when memory runs out. The compiler of this source works for many seconds."""
    Path("rubric.json").write_text(json.dumps(
        {"seeds": 1, "parts": [{"name": "A", "tests": [{"test": TESTS["A"][0], "points": 7}]}]}))
    upload("ada", {"raft.c": RIGHT + "#define T(x) x x x x x x x x\n"
                   "int busy(volatile int i) { T(T(T(T(T(T(i++;)))))) return i; }\n"})
    batch, hits = start(program, "out"), 0
    while batch.poll() is None and not hits:
        for pid in compilers(batch.pid):
            os.kill(pid, signal.SIGKILL)
            hits += 1
        time.sleep(0.005)
    said = finish(batch)
    assert hits and "ada,not graded,,7," in Path("out/grades.csv").read_text(), said


class Course:
    """Each method whose name begins with "step" changes one thing at random."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.top = {"seeds": 1, "budget_s": 2, "late_penalty": 0.1, "late_days": 1, "cap_unfinished": True,
                    "safety_cap": 0.9, "deadline": "2027-02-01T23:59:00Z"}
        self.rows = {part: [{"test": test, "points": 2} for test in tests[:2]] for part, tests in TESTS.items()}
        self.times = dict.fromkeys(NAMES, 1)
        self.corrections = {}
        self.days = {}
        self.tags = {}
        for name, code in zip(NAMES, [RIGHT, CRASHES, SLOW]):
            upload(name, {"raft.c": code})

    def pick(self, *choices):
        return self.random.choice(choices)

    def step_upload(self):
        upload(self.pick("ada", "bo"), self.pick(*UPLOADS))

    def step_correction(self):
        self.corrections[self.pick(*NAMES)] = self.pick("-1,,", ",5,", ",,budget@")

    def step_time(self):
        self.pick(self.times, self.days)[self.pick(*NAMES)] = self.pick(1, 2, 4)

    def step_setting(self):
        self.top.update(self.pick({"budget_s": 3}, {"safety_cap": 0.2}, {"late_days": 0}, {"seeds": 2}))

    def step_row(self):
        self.pick(*self.rows["A"], *self.rows["B"]).update(
            self.pick({"points": 5}, {"required": 0.5, "seeds": 2}, {"feedback": "rule"}, {"gate": "*"}))

    def step_tests(self):
        for part, names in TESTS.items():
            rows = {row["test"]: row for row in self.rows[part]}
            tests = self.random.sample(names, len(names) - self.pick(0, 0, 1))
            self.rows[part] = [rows.get(test, {"test": test, "points": 2}) for test in tests]

    def confirm_uploads(self, program):
        """New code gets its time and its acceptance only by its tag, which a preview names."""
        Path("early.csv").write_text("".join(f"{name},2027-01-01T12:00Z\n" for name in NAMES))
        preview = start(program, "old", ["--check", "--submitted=early.csv"])
        self.tags.update(re.findall(r"^    (\w+),.*( for \w+)$", preview.communicate()[0], re.MULTILINE))

    def write(self):
        """Returns the options for the records. In a row, @ stands for the tag of the upload, if it needs one."""
        Path("rubric.json").write_text(json.dumps({**self.top, "parts": [
            {"name": "A", "tests": self.rows["A"]}, {"name": "B", "needs": "A", "tests": self.rows["B"]}]}))
        tables = {"submitted": ("name,time", "{},2027-02-0{}T12:00Z@", self.times),
                  "extensions": ("name,days", "{},{}", self.days),
                  "corrections": ("name,points,score,accept,reason", "{},{},as agreed", self.corrections)}
        for option, (headings, form, cells) in tables.items():
            rows = [form.format(name, cell).replace("@", self.tags.get(name, ""))
                    for name, cell in cells.items() if Path("class", name).exists()]
            Path(f"{option}.csv").write_text("\n".join([headings, *rows]))
        return [f"--{option}={option}.csv" for option in tables]


def results(out):
    lines = Path(out, "grades.csv").read_text().splitlines()
    with zipfile.ZipFile(f"{out}/feedback.zip") as feedback:
        for name in feedback.namelist():
            if name.endswith(".txt"):
                lines += [name, *STOPPED_AT.sub("", feedback.read(name).decode()).splitlines()]
    return lines


def compare(program, course):
    shutil.rmtree("new", ignore_errors=True)
    for out in "old", "new":
        finish(start(program, out, course.write()))
    difference = list(difflib.unified_diff(results("old"), results("new"), "old", "new", lineterm="", n=0))
    assert not difference, "\n".join(difference)


def steps(program, seed):
    course = Course(int(seed))
    kinds = sorted(name for name in dir(course) if name.startswith("step"))
    finish(start(program, "old", course.write()))
    for kind in course.random.sample(kinds, len(kinds)):
        getattr(course, kind)()
        if kind == "step_upload":
            course.confirm_uploads(program)
        batch = start(program, "old", course.write())
        if course.pick(False, False, True):
            time.sleep(course.random.uniform(0, 0.3))
            batch.send_signal(course.pick(signal.SIGKILL, signal.SIGINT))
            batch.communicate()
            print(kind, "and an interruption")
        else:
            finish(batch)
            print(kind)
        if kind == "step_tests":  # a later step could hide what this one has caused
            compare(program, course)
    compare(program, course)


os.makedirs(sys.argv[3])
os.chdir(sys.argv[3])
globals()[sys.argv[1]](sys.argv[2], *sys.argv[4:])
