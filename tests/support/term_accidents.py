#!/usr/bin/env python3
"""Draws accidents for the files and folders of a term.

The law: after any accident with files, `raftlab term` gives the scores of an
undisturbed term, or stops before it names a file to import, and it loses
nothing that a person wrote. An input that is still well formed counts as an
edit, and each score that it changes is listed.

Usage: term_accidents.py RAFTLAB COURSE OLDER_COPY COUNT [SEED]

It works in the current folder. Root must have given up its right to ignore
modes. A count of 0 tries every accident on every file.
"""

import csv
import itertools
import json
import os
import random
import shutil
import subprocess
import sys
from pathlib import Path

WRITING = b"\nA person wrote this.\n"
WORK = Path("drawn")
CLOSING_LINES = ("import ", "enter the scores of ", "upload ", "there is nothing new")


def remove(path):
    if path.is_dir():
        shutil.rmtree(path)
    else:
        path.unlink()


def copy(source, target):
    subprocess.run(["cp", "-a", source, target], check=True)


# ---- The accidents. Each gets the path, and the same one in the older copy. ----


def removed(path, _):
    remove(path)


def emptied(path, _):
    if path.is_dir():
        for entry in path.iterdir():
            remove(entry)
    else:
        os.truncate(path, 0)


def cut_short(path, _):
    if path.is_dir():
        entries = sorted(path.iterdir())
        for entry in entries[len(entries) // 2 :]:
            remove(entry)
    else:
        os.truncate(path, path.stat().st_size // 2)


def older(path, then):
    remove(path)
    if then.exists():
        copy(then, path)


def renamed(path, _):
    path.rename(path.with_name(f"old {path.name}"))


def duplicated(path, _):
    twin = path.with_name(f"{path.stem} (2){path.suffix}")
    copy(path, twin)
    edited(twin, None)


def edited(path, _):
    with (path / "note.txt" if path.is_dir() else path).open("ab") as file:
        file.write(WRITING)


def read_only(path, _):
    subprocess.run(["chmod", "-R", "a-w", path], check=True)


ACCIDENTS = [removed, emptied, cut_short, older, renamed, duplicated, edited, read_only]


# ---- The states in which an accident may find the term ----


def settled(_):
    pass


def with_a_new_decision(course):
    with (course / "decisions.csv").open("a") as file:
        file.write("bob,2A,,,1,,,neat\n")


def after_an_upgrade(course):
    """No test can run again, and the downloads are gone."""
    with_a_new_decision(course)
    emptied(course / "uploads", None)
    for path in course.glob("record/*/deadline.json"):
        deadline = json.loads(path.read_text())
        deadline["grader"]["build"] = "0" * 32
        path.write_text(json.dumps(deadline))


STATES = [settled, with_a_new_decision, after_an_upgrade]


# ---- The law ----


def scores(course):
    return {
        (path.parent.name, row["name"]): row["score"]
        for path in course.glob("grades/2?/grades.csv")
        for row in csv.DictReader(path.open())
    }


def handed_out(course):
    """What the staff pass on, without the names of pictures, which another build cannot draw again."""
    patterns = ["2?/gradebook.csv", "term.csv", "2?/reports/???/student/feedback.txt"]
    return {
        str(path.relative_to(course)): [line for line in path.read_text().splitlines() if "case-" not in line]
        for pattern in patterns
        for path in course.glob(f"grades/{pattern}")
    }


def has_writing(course):
    return subprocess.run(["grep", "-rqF", WRITING.strip(), course], check=False).returncode == 0


def is_edit(place, accident):
    is_input = place.parts[0] in ("uploads", "decisions.csv", "course.json")
    return is_input and place.suffix != "" and accident in (cut_short, older, duplicated, edited)


def term(raftlab):
    command = [raftlab, "term", WORK, "-j", "1"]
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


def begin(course, state):
    if WORK.exists():
        subprocess.run(["chmod", "-R", "u+w", WORK], check=True)
        remove(WORK)
    copy(course, WORK)
    state(WORK)


def flaw_of(run, place, accident, expected):
    lines = run.stdout.splitlines()
    if not any(line.startswith(CLOSING_LINES) for line in lines):
        is_stop = run.returncode == 2 and any(line.startswith("raftlab: ") for line in lines)
        return None if is_stop else "it neither ends nor stops"

    if not is_edit(place, accident):
        files = handed_out(WORK)
        wrong = [name for name in files | expected["files"] if files.get(name) != expected["files"].get(name)]
        return f"status {run.returncode}, and these differ: {wrong}" if wrong or run.returncode != 0 else None

    for (deadline, name), score in scores(WORK).items():
        section = run.stdout.split(f"{deadline}:\n")[1].split(" kept from before")[0]
        is_known = score in (known.get((deadline, name), "") for known in expected["scores"])
        if not is_known and f"the score of {name} has changed" not in section:
            return f"the change of {name} at {deadline} is not listed"
    return None


def places_of(course):
    """Of the kept program's hundred files, two stand for all."""
    paths = (path.relative_to(course) for path in sorted(course.rglob("*")))
    return [
        path
        for path in paths
        if path.parts[:2] != ("record", "programs") or len(path.parts) < 4 or path.name in ("raftlab", "raft.so")
    ]


def draw(course, count, seed):
    """Every input and every folder near the top is drawn as often as all files of the reports together."""
    trials = []
    for state in STATES:
        begin(course, state)
        trials += itertools.product([state], places_of(WORK), ACCIDENTS)
    if count == 0:
        return trials

    near = [trial for trial in trials if len(trial[1].parts) <= 3]
    far = [trial for trial in trials if len(trial[1].parts) > 3]
    draws = random.Random(seed)
    return draws.sample(near, count // 2) + draws.sample(far, count - count // 2)


def main():
    raftlab, course, older_copy = sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3])
    undisturbed = {}
    for state in STATES:
        begin(course, state)
        run = term(raftlab)
        assert run.returncode == 0, run.stdout
        undisturbed[state] = {"files": handed_out(WORK), "scores": [scores(course), scores(WORK)]}

    trials = draw(course, int(sys.argv[4]), int(sys.argv[5]) if len(sys.argv) > 5 else 1)
    failed = 0
    for state, place, accident in trials:
        begin(course, state)
        accident(WORK / place, older_copy / place)
        must_keep = has_writing(WORK) and not place.name.startswith(".")

        run = term(raftlab)
        flaw = flaw_of(run, place, accident, undisturbed[state])
        if must_keep and not has_writing(WORK):
            flaw = "what a person wrote is lost"
        if flaw:
            failed += 1
            print(f"{place} {accident.__name__}, {state.__name__}: {flaw}\n{run.stdout}", flush=True)

    begin(course, settled)
    print(f"{len(trials) - failed} passed, {failed} failed")
    return failed > 0


if __name__ == "__main__":
    sys.exit(main())
