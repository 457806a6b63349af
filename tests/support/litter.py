#!/usr/bin/env python3
"""Works in a lab's folder as a student does, while other programs litter it.

Each version of a source has its own mark, which also ends up in the plug-in. So the marks
tell which versions "make" has tested, and which ones a grade would compile.

Usage: litter.py RAFTLAB FOLDER LAB SEEDS
FOLDER is a learner's folder or a handout with the labs raft and kvraft; it is not changed.
"""
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
STEPS = 10
MARK = re.compile(rb"mark:(\w+):(\d+);")

# What programs call a copy of STEM.ENDING.
COPIES = [
    "{} - Copy{}", "{} - Copy (2){}", "{} - Kopie{}", "{} - \u526f\u672c{}",  # Explorer
    "{} copy{}", "{} copy 2{}", "._{}{}",  # Finder
    "{} (1){}", "{}(2){}", "{}-1{}", "{}{}.txt", "{}{}:Zone.Identifier",  # browsers
    "{}{}~", "#{}{}#", ".{}{}.swp", "{}{}.bak", "{}{}.orig", "{}_BACKUP_4711{}",  # editors
    "{} (Ada's conflicted copy 2027-01-02){}", "{} 2{}", "Copy of {}{}",  # synchronization
    "{}-DESKTOP-4F2K9QX{}", "{}.sync-conflict-20270102-101500-ABCDEFG{}",
    "old/{}{}", "New folder/{}{}", "{} [works]{}", "{}_v2{}",  # by hand
]
HELPERS = ["log", "my log", "log[1]", "\u0436\u0443\u0440\u043d\u0430\u043b", "-log", "l$g#'s", "a:b%20;c"]


class Mismatch(Exception):
    pass


def run(*command, cwd):
    """The keyboard stays open and silent, so a command that reads it hangs."""
    keyboard, typist = os.pipe()
    try:
        done = subprocess.run(command, cwd=cwd, stdin=keyboard, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=600, check=False)
    finally:
        os.close(keyboard)
        os.close(typist)
    return done.returncode, done.stdout.decode(errors="replace")


def marks_in(contents):
    return sorted({(name.decode(), int(version)) for text in contents for name, version in MARK.findall(text)})


class Student:
    def __init__(self, raftlab, top, lab, seed):
        self.raftlab, self.top, self.lab = raftlab, top, lab
        self.random = random.Random(seed)
        self.is_handout = (top / "raftlab").is_dir()
        raft = top / "raft" if self.is_handout else top
        self.home = raft if lab == "raft" else top / lab
        self.plugin = self.home / ("raft.so" if self.home == top else "build/lab.so")

        self.sources = {
            "raft": (raft / "raft.c", (ROOT / "examples/raft/raft.c").read_text() + '#include "sizes.h"\n'),
            "sizes": (raft / "sizes.h", ""),
            "log": (raft / f"{self.random.choice(HELPERS)}.c", "int helper(void) { return 1; }\n"),
        }
        if lab != "raft":
            self.sources[lab] = (self.home / f"{lab}.c", (ROOT / f"course/labs/{lab}/{lab}.c").read_text())
        self.versions = dict.fromkeys(self.sources, 0)
        self.litter, self.story = [], []
        for name in self.sources:
            self.write(name)

    def write(self, name):
        path, code = self.sources[name]
        self.versions[name] += 1
        path.write_text(f'{code}const char mark_{name}[] = "mark:{name}:{self.versions[name]};";\n')

    # ---- Steps ----

    def edit(self):
        name = self.random.choice(sorted(self.sources))
        self.write(name)
        # A file from a zip or from another computer may be older than the last build.
        if self.random.random() < 0.5:
            os.utime(self.sources[name][0], (10**9, 10**9))
        return name

    def copy(self):
        path, _ = self.sources[self.random.choice(sorted(self.sources))]
        to = path.parent / self.random.choice(COPIES).format(path.stem, path.suffix)
        to.parent.mkdir(exist_ok=True)
        shutil.copy(path, to)
        self.litter.append(to)
        return to.relative_to(self.top)

    def unpack_handin(self):
        packed = self.home / "handin" / f"{self.lab}.zip"
        to = self.home / self.random.choice([f"handin/{self.lab}", self.lab, f"build/handin/{self.lab}",
                                             f"build 2/handin/{self.lab}"])
        if not packed.exists():
            return "nothing"
        with zipfile.ZipFile(packed) as archive:
            archive.extractall(to)
        return to.relative_to(self.top)

    def keep_handin(self):
        name = self.random.choice(["handin - Copy", "handin (1)"])
        if (self.home / "handin").exists():
            shutil.copytree(self.home / "handin", self.home / name, dirs_exist_ok=True)
        return name

    def hand_in(self):
        self.check_make()
        self.expect_success("make", "-s", "handin")
        self.check_grade(self.home / "handin" / f"{self.lab}.zip")
        return ""

    # ---- What must hold ----

    def expect_success(self, *command):
        status, output = run(*command, cwd=self.home)
        if status != 0:
            raise Mismatch(f"{command} has status {status}:\n{output}")

    def expect_latest(self, who, contents):
        if marks_in(contents) != sorted(self.versions.items()):
            raise Mismatch(f"{who} has {marks_in(contents)} instead of {sorted(self.versions.items())}")

    def check_make(self):
        """If the message names two versions, the student removes the one that is a copy."""
        while True:
            status, output = run("make", "-s", cwd=self.home)
            if status == 0:
                break
            named = [path for path in self.litter if path.exists() and f"{path.name}'" in output]
            if not named:
                raise Mismatch(f"make fails without naming a copy:\n{output}")
            if run(*self.gather(self.top), cwd=self.home)[0] != 2:
                raise Mismatch(f"a grade accepts what make refuses:\n{output}")
            named[0].unlink()
        self.expect_latest("make", [self.plugin.read_bytes()])

    def gather(self, upload):
        return self.raftlab, "gather", upload, "--lab", self.lab, "-o", self.top.parent / "gathered.zip"

    def check_grade(self, upload):
        self.expect_success(*self.gather(upload))
        with zipfile.ZipFile(self.top.parent / "gathered.zip") as archive:
            self.expect_latest(f"a grade of {upload.name}", [archive.read(name) for name in archive.namelist()])

    def work(self):
        steps = [self.edit, self.edit, self.copy, self.copy, self.unpack_handin, self.keep_handin, self.hand_in]
        for step in [self.hand_in] + self.random.choices(steps, k=STEPS) + [self.edit]:
            self.story.append(step.__name__)
            self.story[-1] += f" {step()}"
        self.check_make()

        self.check_grade(self.top)
        if self.lab == "raft":
            self.check_grade(self.home)
            self.check_grade(Path(shutil.make_archive(self.top.parent / "upload", "zip", self.home)))


def main():
    raftlab, template, lab, seeds = sys.argv[1:]
    failed = 0
    for seed in range(int(seeds)):
        with tempfile.TemporaryDirectory() as scratch:
            top = Path(scratch, "my labs")
            shutil.copytree(template, top, symlinks=True)
            student = Student(raftlab, top, lab, f"{Path(template).name} {lab} {seed}")
            try:
                student.work()
            except Mismatch as mismatch:
                failed += 1
                print(f"seed {seed}: {'; '.join(student.story)}\n{mismatch}")
    print(f"{int(seeds) - failed} passed, {failed} failed")
    return failed != 0


if __name__ == "__main__":
    sys.exit(main())
