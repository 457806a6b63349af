#!/usr/bin/env python3
"""Checks that a batch shows the remarks about one submission in all three places.

Usage: remarks.py OUT TERMINAL SUBMISSION CODE...
TERMINAL is a file with what the batch printed.
"""
import csv
import html
import re
import sys
from pathlib import Path
from urllib.parse import unquote


def on_page(out: Path, submission: str) -> list[tuple[str, str]]:
    """Returns the code and the text of each remark that links to the submission."""
    page = (out / "index.html").read_text()
    rows = re.findall(r"<tr data-code=([a-z-]+)><td>(.*?)<td>([^<\n]*)", page)
    return [(code, html.unescape(text)) for code, links, text in rows
            if f'"reports/{submission}/log.txt"' in unquote(links)]


def in_table(out: Path, submission: str) -> str:
    with open(out / "grades.csv", newline="") as file:
        return next(row["remarks"] for row in csv.DictReader(file)
                    if row["submission"].removeprefix("'") == submission)


def main(out: Path, terminal: str, submission: str, codes: list[str]) -> None:
    remarks = on_page(out, submission)
    assert [code for code, _ in remarks] == codes, remarks

    texts = [text for _, text in remarks]
    assert in_table(out, submission) == "; ".join(texts), in_table(out, submission)
    for text in texts:
        assert text in terminal, text
        for file in out.glob("reports/*/student/*"):
            assert text.encode() not in file.read_bytes(), file


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]).read_text(), sys.argv[3], sys.argv[4:])
