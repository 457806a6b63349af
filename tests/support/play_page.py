"""For tests/e2e/play.sh: clicks through the playground in Chromium.

Usage: play_page.py RAFTLAB WRONG.so, in an empty folder; WRONG commits by counting replicas
"""
import json
import re
import subprocess
import sys
from pathlib import Path

from selenium.webdriver.common.keys import Keys

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
from playground import Browser, Server

LAB, WRONG = sys.argv[1:]
passed = 0


def check(holds, detail=""):
    global passed
    assert holds, detail
    passed += 1


def shows(selector, pattern):
    text = page.text(selector)
    check(re.search(pattern, text, re.DOTALL), f"{selector} lacks {pattern!r}: {text!r}")


def roles(expected):
    found = page.text("#ring .small").split()
    check(found == expected.split(), found)


def download(button, name):
    Path(name).unlink(missing_ok=True)
    page.click(button)
    page.until(lambda: Path(name).exists() and Path(name).stat().st_size)
    return Path(name)


def same_hash(steps, status, *options):
    """Save the scenario; `raftlab run` must repeat the run that the page has shown."""
    saved = download("#saveScenario", "playground.json")
    check(len(json.loads(saved.read_text())["steps"]) == steps, saved.read_text())
    run = subprocess.run([LAB, "run", saved, *options], capture_output=True, text=True)
    found = re.search(r"hash ([0-9a-f]{16})", page.text("#notice"))[1]
    check(run.returncode == status and found in run.stdout, run)
    return found


def current_hash():
    return page.script("return session.result.hash")


def figure_8_story():
    page.choose("Figure 8")
    for _ in range(14):
        check(page.text("#head") == "", "no failure before its step")
        page.click("#stepForward")
    shows("#head", "state machine safety.*applied x.*The cause: .*counting replicas")
    shows("#caption", "Step 14 of 15")
    check(current_hash() == same_hash(14, 1, "--impl", WRONG))
    page.press(Keys.LEFT, Keys.PAGE_UP, Keys.RIGHT)
    shows("#caption", "Step 13 of 15.*Server 4 restarts")
    roles("down F3 F3 F2 F2")
    page.script("byId('story').scrollIntoView()")
    page.until(lambda: "13. server 4 restarts" in page.text("#story"))
    check(page.text("#head") == "" and "applies y" not in page.text("#story"))
    same_hash(13, 0, "--impl", WRONG)


def figure_8_by_hand():
    """With three servers. A restarted server needs two elections to reach a new term."""
    page.choose("New cluster of 3 servers")
    page.do("time_out 0", "wait 100", "split 0", "submit 0")
    page.do("time_out 1", "deliver all", "deliver all", "submit 1")
    roles("L1 L2 F2")
    page.do("crash 1", "link 1 2", "deliver all", "heal", "crash 0", "crash 0")
    page.do("time_out 0", "deliver all", "time_out 0", "wait 1000")
    shows("#servers tr:nth-child(2) .applied", "^a t1$")
    page.do("crash 0", "crash 1", "time_out 1", "deliver all", "time_out 1", "wait 1000")
    shows("#head", "is broken")
    shows("#cluster", "The run has ended here")


def chain_partition():
    page.choose("New cluster of 3 servers")
    page.do("submit 0")
    shows("#notice", "cannot be played: .*only a leader")
    page.do("time_out 0")
    shows("#caption .large", "Server 0 stands for election in term 1")
    page.do("lose 0 2 1")
    shows("#held li", r"^Deliver ?Lose ?0 → 1: RequestVote, term 1$")
    page.click("#ring .letter")
    shows("#held li", "^[^\n]*1 → 0: reply “yes” to RequestVote[^\n]*$")
    page.do("deliver 1 0 1", "wait 100", "link 0 2")
    shows("#caption .large", "The link 0↔2 is cut")
    page.press("2", "t", "w", "w")
    roles("F2 F2 L2")
    before = current_hash()
    page.press("0", "t", "w", "w")
    roles("L3 F3 F3")
    page.press(*[Keys.LEFT] * 3)
    roles("F2 F2 L2")
    check(before == same_hash(9, 0), "stepping back gives the run that it was")
    page.driver.refresh()
    page.settle()
    shows("#caption", "Step 9 of 12")
    page.do("link 0 2", "wait 1000")
    shows("#caption", "Step 11 of 11")
    roles("F2 F2 L2")
    page.choose("Election")
    page.driver.back()
    page.until(lambda: "Step 11 of 11" in page.text("#caption"))


def fast_clicks():
    """Each is made before the one before it has an answer."""
    page.choose("New cluster of 5 servers")
    burst = "for (const key of arguments[0]) document.body.dispatchEvent(new KeyboardEvent('keydown', {key, bubbles: true}))"
    page.script(burst, "0tdd")
    page.settle()
    shows("#caption .large", "^Server 0 becomes leader of term 1.$")
    page.script(burst, "sssssssW3x4x")
    page.settle()
    shows("#servers tr:nth-child(2) .cell", "^b t1.c t1.d t1.e t1.f t1.g t1$")
    shows("#caption .large", "between servers 3 and 4 and the rest")
    check(page.text("#steps .refused") == "")
    check(page.script("return byId('servers').scrollWidth <= byId('servers').clientWidth"), "the table fits")


def stories():
    """The captions name these states."""
    for name, states in {
        "Election": {3: "L1 F1 F0", 7: "down F2 L2", 9: "F2 F2 L2"},
        "Split vote": {6: "C1 F1 C1 F1", 8: "F2 F2 L2 F2"},
        "Minority leader": {6: "L1 F1 F2 L2 F2", 8: "F2 F2 F2 L2 F2"},
        "Figure 8": {11: "L3 F3 F3 F2 down", 15: "down F4 F4 F4 L4"},
        "Chain partition": {4: "F2 F2 L2", 6: "L3 F3 F3"},
        "Snapshot": {9: "L1 F1 F1", 11: "L1 F1 F1"},
    }.items():
        page.choose(name)
        for step, expected in states.items():
            page.click(f'[data-step="{step}"]')
            roles(expected)
            check(page.script("return byId('cluster').getBoundingClientRect().bottom < 720"), name)
        check(page.text("#steps .refused, #steps .wrong") == "")
    page.click('[data-step="9"]')
    shows("#held", "0 → 2: InstallSnapshot")
    page.press(Keys.END)
    shows("#servers tr:nth-child(4)", "snap snap snap d t1")
    return download("#savePage", "playground.html")


def saved_page(path):
    page.open(path.resolve().as_uri())
    page.until(lambda: "Step " in page.text("#caption"))
    page.press(Keys.END)
    shows("#caption", "Step 11 of 11.*replication resumes")
    check(page.text("[data-do], #stories, #savePage") == "")


def edits():
    example = (ROOT / "examples/raft/raft.c").read_text()
    source = Path("raft.c")
    source.write_text(example + "#error <img src=x>\n")
    with Server(LAB, "--impl", source) as server:
        page.open(server.url)
        shows("#notice pre", r"raft.c:\d+.*<img src=x>")
        source.write_text("#include <stdio.h>\n" + example.replace(
            "rf->term++;", r'rf->term++; puts("</script><img src=x>"); lab_log("<img>", "<img>");'))
        page.until(lambda: page.text("#cluster"))
        page.do("time_out 0", "deliver 0 1 1")
        roles("C1 F1 F0 F0 F0")
        page.click("#printed summary")
        page.click("#dull")
        page.script("byId('story').scrollIntoView()")
        page.until(lambda: "<img>: <img>" in page.text("#story"))
        shows("#printed", "</script><img src=x>")
        saved = download("#savePage", "playground.html")
        check(page.script("return document.images.length") == 0)
        source.write_text(example.replace("rf->term++;", "abort();"))
        page.until(lambda: page.text("#head"))
        shows("#stage", r"Step 1 of 2.*In your code: .*start_election \(raft.c:")
        source.write_text(example.replace("rf->term++;", "rf->term += 7;").replace(
            "request_all(rf, ask_for_vote);", "(void)ask_for_vote;"))
        page.until(lambda: page.text("#steps .refused"))
        shows("#caption", "could not be played: no such message")
        shows("#ring .small", "^C[0-9]{2}")
    page.do("wait 100")
    shows("#notice", "The server does not answer")
    check(len(json.loads(download("#saveScenario", "playground.json").read_text())["steps"]) == 2)
    page.open(saved.resolve().as_uri())
    page.press(Keys.END)
    roles("C1 F1 F0 F0 F0")
    check(page.script("return document.images.length") == 0)


with Browser(Path.cwd()) as page:
    with Server(LAB, "--impl", WRONG) as server:
        page.open(server.url)
        figure_8_story()
        figure_8_by_hand()
    with Server(LAB, "TestStrictFigure8Small", "--impl", WRONG) as server:
        page.open(server.url)
        shows("#head", "state machine safety")
    with Server(LAB) as server:
        page.open(server.url)
        chain_partition()
        fast_clicks()
        lecture = stories()
    saved_page(lecture)
    edits()
    errors = page.errors()
    check(not errors, errors)
print(f"{passed} passed, 0 failed")
