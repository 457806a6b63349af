#!/usr/bin/env python3
"""Classroom 50 runs this in the checkout of a student.

It writes result.json, the text of the release, and the two release assets that
classroom50.json names. Students control the place where it runs, so its score
is a preview. The exit status is 0 unless the set-up is at fault.
"""
import json
import shutil
import subprocess
import sys
import tempfile
import textwrap
import zipfile
from pathlib import Path

BUNDLE = Path(__file__).resolve().parent
RESULT = Path("result.json")
BODY = Path("release-body.md")
FEEDBACK = Path("raftlab-feedback.txt")
FAILURES = Path("raftlab-failures.zip")
SPARE_MINUTES = 3  # the job's limit also covers set-up and the release
BODY_CHARACTERS = 20_000
GRADED = (0, 1, 3, 124, -9)  # passed, failed, nothing applied, and twice: timeout


def remove(path):
    """Students can commit anything under these names, also links."""
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    path.unlink(missing_ok=True)


def grade(scratch):
    """Return the folder with all that the student may see."""
    settings = json.loads((BUNDLE / "settings.json").read_text())
    labs = settings["labs"]
    out = scratch / "out"
    program = BUNDLE / "raftlab/raftlab"
    program.chmod(0o755)  # an upload by browser loses the mode
    # Not into the log of the job, where lines can be workflow commands.
    run = subprocess.run(
        ["timeout", "-k", "10", f"{settings['minutes'] - SPARE_MINUTES}m",
         program, "grade", "--impl", ".", "--out", out,
         "--rubric", BUNDLE / f"raftlab/rubrics/{labs[0]}.json"],
        stdout=subprocess.DEVNULL,
    )
    if run.returncode not in GRADED:
        if (out / "student/feedback.txt").exists():  # it says why there is no score
            shutil.copy(out / "student/feedback.txt", FEEDBACK)
        sys.exit(f"not graded: raftlab grade ended with status {run.returncode}")
    return out / "student"


def publish(reports):
    shutil.copy(reports / "result.json", RESULT)
    shutil.copy(reports / "feedback.txt", FEEDBACK)
    # The platform wants the names of assets in advance: hence one archive.
    with zipfile.ZipFile(FAILURES, "w", zipfile.ZIP_DEFLATED) as archive:
        for pattern in ("report.json", "*.html", "case-*.tar"):
            for path in sorted(reports.glob(pattern)):
                archive.write(path, path.name)
    result = json.loads(RESULT.read_bytes())
    feedback = FEEDBACK.read_text("utf-8", "replace")[:BODY_CHARACTERS]
    BODY.write_text(
        f"## Preview: {result['score']} of {result['max-score']} points\n\n"
        "The staff grade your sources again, with other seeds and perhaps more "
        f"tests. `{FEEDBACK}` has the whole report, `{FAILURES}` the pictures "
        "of failures.\n\n" + textwrap.indent(feedback, "    "),
        "utf-8",
    )


def main():
    for path in (RESULT, BODY, FEEDBACK, FAILURES):
        remove(path)
    with tempfile.TemporaryDirectory() as scratch:
        publish(grade(Path(scratch)))


if __name__ == "__main__":
    main()
