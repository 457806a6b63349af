#!/usr/bin/env python3
"""Prints the numbers of the built-in rubrics as Markdown tables, for docs.sh.

Usage, in the root of a built checkout:

    tools/docs/rubric_tables.py parts LAB        the seeds and points of each part
    tools/docs/rubric_tables.py random LAB...    each lab's runs of the swarm and of episodes
"""
import json
import subprocess
import sys
from typing import NamedTuple

SEEDS_USUAL = 20  # of a rubric that names no number


class Row(NamedTuple):
    part: str
    test: str  # empty for a search or a check for races
    seeds: int  # 0 for a search
    points: float


def rows_of(lab: str) -> list[Row]:
    rubric = json.loads(subprocess.check_output(["./raftlab", "rubric", "--lab", lab, "--expand"]))
    usual = rubric.get("seeds", SEEDS_USUAL)
    return [Row(part["name"], row.get("test", ""), 0 if "search" in row else row.get("seeds", usual), row["points"])
            for part in rubric["parts"] for row in part["tests"]]


def range_of_seeds(rows: list[Row]) -> str:
    seeds = sorted({row.seeds for row in rows if row.seeds})
    if not seeds:
        return ""
    return str(seeds[0]) if len(seeds) == 1 else f"{seeds[0]} to {seeds[-1]}"


def print_parts(lab: str) -> None:
    rows = rows_of(lab)

    print("| Part | Seeds of each test | Points |\n|---|---|---|")
    for part in dict.fromkeys(row.part for row in rows):
        its_rows = [row for row in rows if row.part == part]
        print(f"| `{part}` | {range_of_seeds(its_rows)} | {sum(row.points for row in its_rows):g} |")
    print(f"| total | | {sum(row.points for row in rows):g} |")


def print_random(labs: list[str]) -> None:
    print("| Rubric | Runs of the swarm | Episodes |\n|---|---|---|")
    for lab in labs:
        rows = rows_of(lab)
        swarm, episodes = (sum(row.seeds for row in rows if word in row.test) for word in ("Swarm", "Episode"))
        print(f"| `{lab}` | {swarm:,} | {episodes:,} |")


def main(arguments: list[str]) -> int:
    if len(arguments) == 2 and arguments[0] == "parts":
        print_parts(arguments[1])
    elif len(arguments) >= 2 and arguments[0] == "random":
        print_random(arguments[1:])
    else:
        print(__doc__, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
