"""For tests/e2e/pages.sh: the picture of `why` opens at a marked line, and has all that --verbose says.

Usage: one_explanation.py RAFTLAB SEED COUNT, in an empty folder. It draws COUNT of the students' mutants, and adds
an uninitialized variable in a run that passes. With SHOTS=FOLDER, it keeps a screenshot of each picture.
"""
import os
import random
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
from playground import Browser

LAB, SEED, COUNT = sys.argv[1:]
# The text that can be read without scrolling or clicking.
OPENING = """return [...document.querySelectorAll('#head p, #caption p, #explanation :is(p, span, i)')].filter(element => {
    const box = element.getBoundingClientRect();
    return box.height && [box.top + 3, box.bottom - 3].every(y => element.contains(document.elementFromPoint(box.left + 3, y)));
}).map(element => element.textContent).join(' ')"""
results = []


def bare(text):
    return re.sub(r"\s+", " ", text).strip().lower()


def faults_of(page, screen, verbose):
    """The title and the last lines belong to the terminal, and a note on the variables to their pane."""
    lines = re.split(r"^picture: ", screen, flags=re.M)[0].splitlines()[1:]
    opening = bare(page.script(OPENING))
    whole = bare(page.script("return [...document.querySelectorAll('#head p, #caption p, #output :is(p, pre)')].map(e => e.textContent).join(' ')"))
    for line in re.split(r"^picture: ", verbose, flags=re.M)[0].splitlines()[1:]:
        if bare(line).removeprefix("mistake: ") not in whole and not re.match("(your variables|the history of variables|(the )?lines) ", line):
            yield f"it lacks {line!r}"

    if re.search(r"^[> ] +[.\d]+ \| ", screen.split("a hint from")[0], re.M) and "▸" not in opening:
        yield "it opens without a marked line"

    if "in your code:" in opening and re.search(r"^[> ] +[.\d]+ \| ", screen, re.M):
        yield "it names a line of its own choice"

    if re.search(r"in your code:? (report|save) \(", bare(page.text("#head, #caption, #report"))):
        yield "a place begins with a helper"

    is_whole = "this shorter run" not in screen
    names = page.text("#servers .entry span").split()
    if is_whole and not all(re.fullmatch(r"c\d+|no-op", name) for name in names):
        yield f"its logs call the commands {names}"

    # If the first moment is that of the mistake, the other panes show its message and its changes.
    mistake = re.search(r"^  mistake: at (\S+) s ", screen, re.M)
    moment = next((line for line in lines if mistake and line.startswith(f"  at {mistake[1]} s ")), "")
    if re.search(r", handling \w+ from server|got \{.*\} from server", moment):
        page.click("[role=tab][data-pane=held]")
        if "(being handled)" not in page.text("#held"):
            yield "Messages lacks the message in hand"

    changed = re.search(r"changed ([\w.]+)\S* from", moment)
    if changed:
        page.click("[role=tab][data-pane=variables]")
        marked = page.script("return [...document.querySelectorAll('#variables td .changed')].map(cell => cell.title)")
        if not any(title.startswith(changed[1]) for title in marked):
            yield f"Variables does not mark {changed[1]}"


def check(page, name, *arguments):
    Path("why.html").unlink(missing_ok=True)
    screen, verbose = (subprocess.run([LAB, "why", *arguments, "--seed", "1", "--impl", "raft.c", "--seconds=3600", *more],
                                      capture_output=True, text=True, env={**os.environ, "COLUMNS": "0"}).stdout
                       for more in ([], ["--verbose", "-o", "verbose.html"]))
    faults = ["there is no picture"]
    if Path("why.html").exists():
        page.open(Path("why.html").resolve().as_uri())
        if os.environ.get("SHOTS"):
            page.driver.save_screenshot(f"{os.environ['SHOTS']}/{name}.png")
        faults = [*faults_of(page, screen, verbose), *page.errors()]

    results.append(not faults)
    print("not ok" if faults else "ok", name, *faults[:3], flush=True)


# A warning is no failure, and a run that never yields cannot be recorded.
patches = [patch for patch in sorted((ROOT / "tests/mutants/student").glob("*.patch"))
           if re.search(r"^Verdict: (?!pass|livelock)", patch.read_text(), re.M)]
with Browser(Path.cwd()) as browser:
    for patch in random.Random(SEED).sample(patches, min(int(COUNT), len(patches))):
        subprocess.run(["patch", "-so", "raft.c", ROOT / "tests/plugins/compact/raft.c", patch], check=True)
        check(browser, patch.stem, *re.search(r"^Test: (.*)", patch.read_text(), re.M)[1].split())

    source, count = re.subn(r"^(    timer_reset\(.*election, 400) \+ rand", r"    int jitter;\n\1 + (jitter & 63) + rand",
                            (ROOT / "tests/data/grown/raft.c").read_text(), flags=re.M)
    assert count == 1
    Path("raft.c").write_text(source)
    check(browser, "uninitialized", "TestInitialElection2A")
print(f"{results.count(True)} passed, {results.count(False)} failed")
