#!/usr/bin/env python3
"""Lets gdb confirm the screens of `why` for drawn mutants (tester/debug/README.md).

Usage: tools/mutants/truth.py FOLDER COUNT [SEED]

It draws mutants as marks.py does, builds them in FOLDER, and prints each false claim and the totals. A screen about
a shorter run, or without code, is counted as not compared, because gdb repeats only the whole run.
"""
import os
import re
import subprocess
from collections import Counter
from pathlib import Path

from judge import LAB, Refusal, run_in_root
from marks import draw, explain, quotes_of

WITNESS = "tests/support/gdb_witness.py"


def witness(screen: Path, run: tuple[str, ...]) -> list[str]:
    """Returns the witness's line for each claim."""
    text = " ".join(screen.read_text().split())
    fence = {} if "the bad access was" not in text else {"FENCE": "1" if "before the start" in text else "0"}
    done = subprocess.run(["gdb", "-batch", "-nx", "-x", WITNESS, "--args", LAB, "debug", "--no-gdb", *run],
                          capture_output=True, text=True, env={**os.environ, "SCREEN": str(screen), **fence})
    return re.findall(r"^(?:holds|FALSE|unchecked) .*", done.stdout, re.M) or ["FALSE the witness has said nothing"]


def main(arguments: list[str]) -> int:
    if len(arguments) not in (2, 3) or not arguments[1].isdecimal():
        raise Refusal("usage: tools/mutants/truth.py FOLDER COUNT [SEED]")
    totals: Counter[str] = Counter()

    for number, patch in enumerate(draw(int(arguments[1]), "".join(arguments[2:]) or "1")):
        folder = Path(arguments[0], str(number))
        folder.mkdir(parents=True, exist_ok=True)
        explained = explain(patch, folder)
        (folder / "screen.txt").write_text(explained.screen)
        if "shorter run" in explained.screen or not quotes_of(explained.screen):
            totals["screens not compared"] += 1
            continue

        claims = witness(folder / "screen.txt", explained.run)
        totals.update(["screens compared", *(f"claims: {claim.split()[0]}" for claim in claims)])
        for claim in (claim for claim in claims if claim.startswith("FALSE")):
            print(f"{number} {patch.name}: {claim}", flush=True)

    for outcome, count in sorted(totals.items()):
        print(f"{count:4} {outcome}")
    return 1 if totals["claims: FALSE"] or not totals["claims: holds"] else 0


if __name__ == "__main__":
    run_in_root(main, refused=2)
