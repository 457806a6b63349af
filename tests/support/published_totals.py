#!/usr/bin/python3
"""Checks that a converted term has the totals that raftlab 0.10 has published.

Usage: published_totals.py OLD_GRADES NEW_GRADES
"""
import csv
import sys
from pathlib import Path


def totals(book):
    """The score of each row of a file to import, by its other cells."""
    with open(book, newline="", encoding="utf-8") as file:
        headings, *rows = csv.reader(file)
    [column] = [i for i, heading in enumerate(headings) if heading.startswith("Lab ")]
    return {(*row[:column], *row[column + 1:]): row[column] for row in rows}


def main():
    old, new = map(Path, sys.argv[1:])
    passed = failed = 0
    for book in sorted(old.glob("*/gradebook.csv")):
        now = totals(new / book.relative_to(old))
        for person, total in totals(book).items():
            if now.get(person) == total:
                passed += 1
            else:
                failed += 1
                print(f"{book.parent.name}: {person} had {total}, and has {now.get(person)}")
    print(f"{passed} passed, {failed} failed")


main()
