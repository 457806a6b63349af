"""For tests/e2e/pages.sh: on no page does anything cover or hide anything else (in_sight.js).

Usage: layouts.py RAFTLAB SEED COUNT [PART...], in an empty folder. It draws COUNT cases for each part; there are
at most as many stops of the stories as they have. With SHOTS=FOLDER, it keeps a screenshot of each faulty state.
"""
import json
import os
import random
import re
import subprocess
import sys
from pathlib import Path

from selenium.webdriver.common.keys import Keys

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
from playground import Browser, Server
from stories import LECTURES, read_story

LAB, SEED, COUNT, *PARTS = sys.argv[1:]
COMPACT = ROOT / "tests/plugins/compact/raft.c"
PROBLEMS = (ROOT / "tests/support/in_sight.js").read_text() + "return [...problems];"
SIZES = [(1280, 720), (1920, 1080)]
results = []


def check(page, case):
    for size in SIZES:
        page.resize(*size)
        page.settle()
        problems = page.script(PROBLEMS) + page.errors()
        results.append(not problems)
        if problems:
            print(f"not ok {len(results)}: {case} at {size}: {'; '.join(problems[:4])}", flush=True)
        if problems and os.environ.get("SHOTS"):
            page.driver.save_screenshot(f"{os.environ['SHOTS']}/{len(results)}.png")
    page.resize(*SIZES[0])
    page.settle()


def check_panes(page, case):
    """Each pane, and the variables also with a list of writes."""
    for pane in page.script("return [...document.querySelectorAll('[role=tab]:not([hidden])')].map(tab => tab.dataset.pane)"):
        page.click(f"[role=tab][data-pane={pane}]")
        page.settle()
        if pane == "variables" and page.text("#variables td [data-cell]") and not page.text("#variables .writes"):
            page.click("#variables td [data-cell]")
        check(page, f"{case}, {pane}")


def stories(page, draw):
    stops = []
    for name in (name for lecture in LECTURES for name in lecture["stories"]):
        story = read_story(name)
        for number, step in list(enumerate(story["steps"], 1))[max(story["first"] - 1, 0):]:
            stops += [f"{name}/{number}{end}" for key, end in (("do", ""), ("ask", "/question"), ("without", "/without-rule"))
                      if key in step]

    first = LECTURES[0]["stories"][0]
    subprocess.run([LAB, "play", "--story", first, "-o", "."], check=True, stdout=subprocess.DEVNULL)
    for stop in sorted(draw.sample(stops, min(10 * int(COUNT), len(stops)))):
        page.open(f"{Path(first + '.html').resolve().as_uri()}#{stop}")
        check(page, stop)


def pictures(page, draw):
    patches = [patch for number in ("08", "09", "11", "14", "22", "29") for patch in (ROOT / "tests/mutants/student").glob(f"{number}-*")]
    drawn = 0
    for _ in range(20 * int(COUNT)):
        patch, servers, cut = draw.choice(patches), (7, 3, 5, 6, 4)[drawn % 5], draw.randrange(2, 6)
        subprocess.run(["patch", "-so", "raft.c", COMPACT, patch], check=True)
        faults = f"--servers {servers} --load 50ms --snapshots 10 --partition leader@{cut}s-{cut + 2}s --crash leader@{cut + 1}s-{cut + 3}s"
        run = subprocess.run([LAB, "run", *faults.split(), "--impl", "raft.c", "--seeds", "4", "--fail-fast", "-j1"], stdout=subprocess.DEVNULL)
        if run.returncode != 1:
            continue

        subprocess.run([LAB, "why", "--seconds=3600"], stdout=subprocess.DEVNULL)
        page.open(Path("why.html").resolve().as_uri())
        check_panes(page, f"why.html of {patch.stem} with {faults}")
        drawn += 1
        if drawn == int(COUNT):
            return
    raise AssertionError("too few faults have led to a failure")


def playground(head, *options):
    Path("start.json").write_text(json.dumps({"format": "raftlab-scenario/1", "title": "A cluster", **head,
                                              "steps": [{"do": "wait", "ms": 1000}]}))
    return Server(LAB, "start.json", *options)


def click_any(page, draw, pattern):
    names = page.script("return [...document.querySelectorAll('button[data-do]:enabled')].filter(b => b.checkVisibility()).map(b => b.dataset.do)")
    name = draw.choice([name for name in names if re.match(pattern, name)])
    page.click(f'[data-do="{name}"]')
    return name


def clusters(page, draw):
    """A leader that commits with one copy too few, so that the run ends with a banner."""
    Path("early.c").write_text(COMPACT.read_text().replace("stored >", "stored >="))
    for turn in range(int(COUNT)):
        servers = (7, 5, 3, 6, 4)[turn % 5]
        with playground({"servers": servers}, "--impl", "early.c") as server:
            page.open(server.url)
            page.press(Keys.END)
            page.do(f"split {draw.randrange(servers)}")
            page.click("#primary")
            page.until(lambda: page.text("#timers text"))
            page.click("#primary")
            check_panes(page, f"{servers} servers with their timers")

            page.click("[role=tab][data-pane=held]")
            for _ in range(3):
                page.click(f'#servers [data-server="{draw.randrange(servers)}"]')
                check(page, f"{servers} servers after {click_any(page, draw, 'time_out|deliver all')}")

            page.script("controls.chosen = -1")
            page.press("h", "W")
            page.press("x", "s", "w") if servers == 3 else page.press("s", "w")
            # By luck, a majority may have the entry before the leader counts too few copies.
            for _ in range(20):
                if not page.text("#head"):
                    page.press("s", "w")
            assert page.text("#head"), "the run has not failed"
            check_panes(page, f"{servers} servers with a banner")


def clerks(page, draw):
    for turn in range(int(COUNT)):
        servers, count = (7, 3, 5)[turn % 3], (4, 2, 3)[turn % 3]
        with playground({"servers": servers, "clerks": count}) as server:
            page.open(server.url)
            page.press(Keys.END)
            page.click("[role=tab][data-pane=clerks]")
            for call in range(8):
                click_any(page, draw, "(put|append|get) " if call % 2 else "(append|get) 0")
                page.press("W")
            check_panes(page, f"{servers} servers and {count} clerks")


with Browser(Path.cwd()) as browser:
    for part in (stories, pictures, clusters, clerks):
        if not PARTS or part.__name__ in PARTS:
            part(browser, random.Random(SEED))
print(f"{results.count(True)} passed, {results.count(False)} failed")
