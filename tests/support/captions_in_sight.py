#!/usr/bin/python3
"""Whatever the caption of a mistake names is in sight. Usage, in the root: captions_in_sight.py PROGRAM SEED COUNT

It draws faults for planted bugs, with up to seven servers, long logs and snapshots, and opens the picture
that `why` draws of each failure, and the one that `view` draws of its tape."""
import os
import random
import re
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

sys.path.insert(0, "tools")
from playground import Browser  # noqa: E402

BUGS = ["student/14", "student/11", "student/08", "student/09", "student/10"]
# Is the middle of each corner's surroundings this element's, rather than clipped, covered or outside the window?
IN_SIGHT = """const element = document.querySelector(arguments[0]), box = element?.getBoundingClientRect();
    return !!box && [[box.left + 4, box.top + 4], [box.right - 4, box.bottom - 4]]
        .every(([x, y]) => element.contains(document.elementFromPoint(x, y)))"""
results = []


def raftlab(folder, *words):
    return subprocess.run([os.path.abspath(sys.argv[1]), *map(str, words)], cwd=folder, capture_output=True, text=True,
                          env={**os.environ, "XDG_STATE_HOME": str(folder), "COLUMNS": "0"}).stdout


def drawn_faults(draw, turn):
    cut = draw.randrange(2, 9)
    return ["--servers", (7, 3, 5)[turn % 3], "--load", "20ms", "--snapshots", ("none", 10, 40)[turn // 2 % 3],
            "--partition", f"leader@{cut}s-{cut + 3}s", "--crash", f"leader@{cut + 2}s-{cut + 4}s", "--drop", "10%"]


def check_picture(page, path, case, has_quote):
    page.open(path.as_uri())
    caption = page.text("#caption .large")
    wanted = ["#caption .large", *(["#explanation .quoted"] if has_quote else []),
              *(f'#servers th[data-index="{index}"]' for index in re.findall(r"index ([1-9]\d*)", caption)),
              *(f'#servers th[data-server="{server}"]' for server in re.findall(r"server (\d)", caption))]
    missing = [selector for selector in wanted if not page.script(IN_SIGHT, selector)]

    # Quoted code takes the place of the one line that the caption would name.
    place = page.text("#explanation pre") if has_quote else caption
    results.append(not missing and caption.startswith("At ") and bool(re.search(r"raft\.c:", place)) and not page.errors())
    print("ok" if results[-1] else "not ok", path.name, case, *([] if results[-1] else [caption, missing]), flush=True)
    if os.environ.get("SHOTS"):
        page.driver.save_screenshot(f"{os.environ['SHOTS']}/{len(results)}.png")


def main():
    draw, count, turn = random.Random(sys.argv[2]), int(sys.argv[3]), 0
    with TemporaryDirectory() as name, Browser(Path(name)) as page:
        folder = Path(name)
        for _ in range(10 * count):
            bug = next(Path("tests/mutants").glob(f"{draw.choice(BUGS)}-*"))
            subprocess.run(["patch", "-so", folder / "raft.c", "tests/plugins/compact/raft.c", bug], check=True)
            faults = [*drawn_faults(draw, turn), "--impl", "raft.c"]
            failed = re.search(r"seed (\d+): \w+\n  mistake: ", raftlab(folder, "run", *faults, "--seeds", 8, "--fail-fast", "-j1"))
            if not failed:
                continue

            raftlab(folder, "run", *faults, "--seed", failed[1], "--tape", "run.tape")
            raftlab(folder, "view", "run.tape")
            has_quote = bool(re.search(r"^ +\.*\d+ \| ", raftlab(folder, "why", "--seconds=3600"), re.M))
            case = f"{bug.stem} with {' '.join(map(str, faults))} --seed {failed[1]}"
            check_picture(page, folder / "run.html", case, False)
            check_picture(page, folder / "why.html", case, has_quote)
            turn += 1
            if turn == count:
                break

    assert turn == count, "too few faults have led to a mistake"
    print(f"{results.count(True)} passed, {results.count(False)} failed")


main()
