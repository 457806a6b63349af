#!/usr/bin/python3
"""For tests/e2e/: makes archives, and reads reports as their consumers do.

Usage: grades.py FUNCTION ARGUMENT...
"""
import csv
import io
import json
import os
import subprocess
import sys
import tarfile
import time
import zipfile
from pathlib import Path

import jsonschema
import junitparser


def record(optional=(), **members):
    return {"type": "object", "properties": members,
            "required": [name for name in members if name not in optional],
            "additionalProperties": False}


def list_of(item):
    return {"type": "array", "items": item, "minItems": 1}


TEXT, NUMBER, WHOLE = {"type": "string"}, {"type": "number"}, {"type": "integer"}
VISIBILITY = {"enum": ["hidden", "after_due_date", "after_published", "visible"]}
PLAIN = {"const": "text"}  # any other would let a submission write markup
ROW = {"name": TEXT, "output": TEXT, "visibility": VISIBILITY, "tags": list_of(TEXT)}
SCORED = {"score": NUMBER, "max_score": NUMBER, "status": {"enum": ["passed", "failed"]}}
# docs/specs.md in gradescope/autograder_samples: with a score at the top, rows need none.
GRADESCOPE = record(
    optional=["tests"],
    score=NUMBER, output=TEXT, output_format=PLAIN, test_output_format=PLAIN,
    stdout_visibility={"const": "hidden"}, extra_data={"type": "object"},
    tests=list_of({"oneOf": [record(**ROW, **SCORED), record(optional=["tags"], **ROW)]}))
POINTS = {"score": WHOLE, "max-score": WHOLE}
CLASSROOM = record(
    schema={"const": "classroom50/result/v1"}, **POINTS,
    **dict.fromkeys("classroom assignment assignment_type owner submission commit "
                    "release review datetime graded_at".split(), TEXT),
    tests=list_of(record(passed={"type": "boolean"}, **POINTS, **{"test-name": TEXT})))


def load(path, schema=True):
    content = json.loads(path.read_bytes())
    jsonschema.Draft7Validator(schema).validate(content)
    return content


def conforms(*paths):
    for path in paths:
        load(Path(path), GRADESCOPE)


def archives(folder, source):
    """Each has a right solution; all but the first also something hostile or broken."""
    code = Path(source).read_bytes()
    with zipfile.ZipFile(f"{folder}/zipped.zip", "w", zipfile.ZIP_DEFLATED) as packed:
        packed.writestr("M\u00fcller/raft.c", code)
        packed.writestr("M\u00fcller/Makefile", "$(error never run)")
        packed.writestr("__MACOSX/M\u00fcller/._raft.c", "junk")
    Path(folder, "cut.zip").write_bytes(Path(folder, "zipped.zip").read_bytes()[:2000])
    with zipfile.ZipFile(f"{folder}/bomb.zip", "w", zipfile.ZIP_DEFLATED, True, 1) as packed:
        packed.writestr("raft.c", code)
        packed.writestr("zeros", bytes(129 << 20))
    for name, entry, kind in [
            ("dots", "a/../../escaped.c", tarfile.REGTYPE),
            ("absolute", f"{folder}/escaped.c", tarfile.REGTYPE),
            ("symlink", "a/x", tarfile.SYMTYPE), ("hardlink", "a/x.h", tarfile.LNKTYPE),
            ("device", "a/x", tarfile.CHRTYPE), ("control", "a/\033[2J", tarfile.REGTYPE),
            ("foreign", "a/$(id).c", tarfile.REGTYPE), ("twice", "a/raft.c", tarfile.REGTYPE),
            ("below", "a/raft.c/x.h", tarfile.REGTYPE), ("beside", "b/raft.c", tarfile.REGTYPE)]:
        with tarfile.open(f"{folder}/{name}.tar.gz", "w:gz") as packed:
            right, bad = tarfile.TarInfo("a/raft.c"), tarfile.TarInfo(entry)
            right.size, bad.type = len(code), kind
            bad.linkname = "/etc/passwd" if "link" in name else ""
            packed.addfile(right, io.BytesIO(code))
            rival = b"void *raft_make(void) { return 0; }" if name == "beside" else b""
            bad.size = len(rival)
            packed.addfile(bad, io.BytesIO(rival))


def consume(out, *with_tap):
    """All formats of a batch agree on the score, and on which tests have failed."""
    with open(f"{out}/grades.csv", newline="", encoding="utf-8") as file:
        lines = list(csv.DictReader(file, strict=True))
    assert len(lines) == len(os.listdir(f"{out}/reports"))
    conforms(*Path(out).glob("reports/*/results.json"))  # also those of refused uploads
    for line in (line for line in lines if line["score"]):
        folder = Path(out, "reports", line["submission"].lstrip("'"))
        report = load(folder / "report.json")
        gradescope = load(folder / "results.json", GRADESCOPE)
        classroom = load(folder / "student/result.json", CLASSROOM)
        suite, = junitparser.JUnitXml.fromfile(str(folder / "student/junit.xml"))
        lost = [t["label"] for t in report["tests"] if t["points_earned"] < t["points"]]
        assert float(line["score"]) == gradescope["score"] == report["score"]
        assert abs(classroom["score"] - report["score"]) < 1
        assert lost == [t["name"] for t in gradescope["tests"] if t.get("status") == "failed"]
        assert lost == [t["test-name"] for t in classroom["tests"] if not t["passed"]]
        assert lost == [t.name for t in suite if t.result] and suite.failures == len(lost)
        if folder.name in with_tap:
            tap = subprocess.run(["tap-parser", "--strict", "-j"], stdout=subprocess.PIPE,
                                 input=(folder / "student/results.tap").read_bytes(),
                                 env=dict(os.environ, NODE_PATH="/usr/share/nodejs"))
            failures = dict(event[:2] for event in json.loads(tap.stdout)
                            if event[0] == "complete")["complete"]["failures"]
            assert lost == [t["name"] for t in failures if t["diag"]["max_score"] > 0]


def found_in(pid, words):
    found = set()
    with open(f"/proc/{pid}/mem", "rb", 0) as memory:
        for line in Path(f"/proc/{pid}/maps").read_text().splitlines():
            start, end = (int(n, 16) for n in line.split()[0].split("-"))
            if line.split()[1] == "rw-p":
                block = os.pread(memory.fileno(), min(end - start, 64 << 20), start)
                found |= {word for word in words if word.encode() in block}
    return found


def halfway(out, test, secrets, *command):
    """While a long test runs: look into the memory that its runs inherit, then kill."""
    words, worker = set(secrets.split(",")), b""
    with subprocess.Popen(command) as grader:
        try:
            while not worker:
                assert grader.poll() is None
                time.sleep(0.05)
                worker = subprocess.run(["pgrep", "-P", str(grader.pid), "-f", test],
                                        stdout=subprocess.PIPE).stdout
            subprocess.run(["kill", "-STOP", worker.strip()], check=True)
            assert found_in(grader.pid, words) == words
            assert found_in(int(worker), words | {test}) == {test}
        finally:
            grader.kill()
    assert load(Path(out, "results.json"), GRADESCOPE)["score"] > 0
    assert load(Path(out, "student/result.json"), CLASSROOM)["score"] > 0
    assert not Path(out, "report.json").exists()


globals()[sys.argv[1]](*sys.argv[2:])
