"""For tests/e2e/stories.sh: plays all lectures in Chromium with a remote, recorded and live.

Usage: story_pages.py RAFTLAB AXE.js, in an empty folder. With SHOTS=FOLDER, it keeps a screenshot of each stop.

The law is that each fact on the screen holds in the run at that step. The page draws from its own digest
of the tape, so this test reads the run from the trace of `raftlab run` instead.
"""
import json
import os
import re
import subprocess
import sys
from pathlib import Path

from selenium.webdriver.common.keys import Keys

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
from playground import Browser, Server
from stories import LECTURES, read_story, scenario_of
from story_trace import Trace

LAB, AXE = sys.argv[1:]
NAMES = [name for lecture in LECTURES for name in lecture["stories"]]
problems, passed = [], 0


def check(holds, *detail):
    global passed
    passed += bool(holds)
    if not holds:
        problems.append(detail)
        print("FAILED:", *detail)


def stops_of(name):
    """The links of a story's stops, in their order."""
    story = read_story(name)
    steps = dict(enumerate(story["steps"], 1))
    yield f"#{name}/{story['first']}"
    for number in range(story["first"] + 1, len(steps) + 1):
        if "ask" in steps[number]:
            yield f"#{name}/{number}/question"
        yield f"#{name}/{number}"
    broken = [number for number in steps if "without" in steps[number]]
    if broken:
        yield from (f"#{name}/{number}/without-rule" for number in range(broken[0] - 1, broken[-1] + 1))


SCREEN = """const all = (selector, of = document) => [...of.querySelectorAll(selector)], text = element => element?.textContent;
    return {
        link: location.hash, small: text(document.querySelector('#caption .faint')), large: text(document.querySelector('#caption .large')),
        ring: byId('ring').checkVisibility() ? all('#nodes .server').map(server =>
            [text(server.querySelector('.badge text')), text(server.querySelector('.term'))]) : null,
        arcs: all('#timers > g').map(arc => text(arc) ? parseInt(text(arc)) : null),
        rows: all('#servers th[data-server]').map(row => ({server: +row.dataset.server, state: text(row.querySelector('b')),
            details: text(row.querySelector('small')),
            entries: all('.entry', row.parentNode).map(entry => [+text(row.closest('table').rows[0].cells[entry.cellIndex]),
                text(entry.querySelector('span')), text(entry.querySelector('small')), entry.matches('.committed')])})),
        clients: all('#ring .clerk').map(client => all('text', client).map(text)),
        network: text(byId('network')), sides: all('#ring .side').length,
    }"""

# Each text that a caption can talk about, if it is too small or not wholly in sight.
UNREADABLE = """const found = [], walker = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
    for (let node; node = walker.nextNode();) {
        const element = node.parentElement, range = document.createRange();
        if (!node.data.trim() || element.closest('title, [role=tablist], #caption .faint') || !element.checkVisibility()) continue;
        const size = parseFloat(getComputedStyle(element).fontSize) * (element.getScreenCTM?.().a ?? 1);
        range.selectNode(node);
        const box = range.getBoundingClientRect(), room = element.closest('td, th, svg, [role=tabpanel], .card, #caption').getBoundingClientRect();
        if (size < 18) found.push(`${node.data}: ${size.toFixed(1)} px`);
        if (box.left < room.left - 1 || box.right > room.right + 1 || box.top < room.top - 3 || box.bottom > room.bottom + 3) found.push(`${node.data}: cut off`);
    }
    for (const element of [document.documentElement, ...document.querySelectorAll('#logs, #servers, #sent')]) {
        if (element.scrollHeight > element.clientHeight + 1 || element.scrollWidth > element.clientWidth + 1) found.push(`${element.id} scrolls`);
    }
    return found"""


def check_caption(screen, story, number, kind):
    """A note is shown only if all its facts hold, so each must appear."""
    step = story["steps"][number - 1]
    if kind == "question":
        told = step["ask"][0]
    elif kind == "without-rule":
        is_first = not any("without" in other for other in story["steps"][:number])
        told = story["rule"] if is_first else step.get("without", [step["note"]])[0]
    elif number == story["first"]:
        told = story["intro"]
    else:
        told = f"{step['ask'][1]}. {step['note']}" if "ask" in step else step["note"]
    check(told in screen["large"], screen["link"], "says", screen["large"])


def check_servers(screen, trace, step):
    link, servers = screen["link"], trace.after(step)
    for drawn, server in zip(screen["ring"] or [], servers):
        check(drawn == [server.role, "" if server.role == "down" else f"term {server.term}"], link, drawn, server)

    for row in screen["rows"]:
        server = servers[row["server"]]
        check(row["state"] == ("down" if server.role == "down" else f"{server.role}, term {server.term}"), link, row, server)
        commit = re.search(r"commit (\d+)", row["details"])
        check(not commit or int(commit[1]) == server.commit, link, row, server)
        if screen["ring"]:
            check(not row["entries"] or row["entries"][-1][0] == server.last, link, row, server)
            for index, name, term, is_committed in row["entries"]:
                entry = (index, int(term.removeprefix("term ")))
                check(trace.names.get(entry, name) == name and entry in trace.taken, link, row)
                check(is_committed == trace.is_committed(entry, step), link, "committed?", row)


def check_clients(screen, trace, step):
    for name, text in screen["clients"]:
        if name.startswith("client"):
            outcome = trace.outcome(text[0], step)
            check(outcome in text and (name == "client waits") == (outcome == "…"), screen["link"], name, text, outcome)


def check_arcs(screen, story, trace, step):
    """An arc ends when its server stands for election, unless a message reaches it first."""
    kinds = [other["do"] for other in story["steps"][max(step - 1, 0):step + 1]]
    for server, (ms, state) in enumerate(zip(screen["arcs"], trace.after(step))):
        check((ms is not None) == ("run" in kinds and state.role in ("follower", "candidate")), screen["link"], "arc", server, ms)
        if ms is not None:
            until, runs_out = trace.next_for_timer(server, step)
            check(abs(until - ms) <= 2 if runs_out else until <= ms, screen["link"], "arc", server, ms, until)


def check_network(screen, story, step):
    last = [other for other in story["steps"][:step] if other["do"] in ("partition", "heal")][-1:]
    is_split = bool(last) and last[0]["do"] == "partition"
    if screen["ring"]:
        check((screen["sides"] == 2) == is_split == screen["network"].startswith("The network is split"), screen["link"], screen["network"])


def check_stop(screen):
    name, number, kind, *_ = screen["link"][1:].split("/") + [""]
    story, number = read_story(name), int(number)
    step = number - (kind == "question")
    mutant = list(ROOT.glob(f"build/plain/mutants/raft/{story['mutant']}-*.so")) if kind == "without-rule" else []
    trace = Trace.of(LAB, json.dumps(scenario_of(story)), *mutant)

    check_caption(screen, story, number, kind)
    check_servers(screen, trace, step)
    check_clients(screen, trace, step)
    check_network(screen, story, step)
    if screen["ring"]:
        check_arcs(screen, story, trace, step)
    unreadable = page.script(UNREADABLE)
    check(not unreadable, screen["link"], unreadable)


def press(key):
    page.press(key)
    page.until(lambda: not page.script("return timers.asking"))


def play_lectures(url, form):
    stops = [stop for name in NAMES for stop in stops_of(name)]
    page.open(url)
    page.until(lambda: not page.script("return timers.asking"))
    for i, stop in enumerate(stops):
        screen = page.script(SCREEN)
        assert screen["link"] == stop, (form, stop, screen, page.script(
            "const {expect = [], usually = []} = storyStep(session.position) ?? {};"
            "return judge([...expect, ...usually], session.position).filter(fact => !fact.holds).map(fact => fact.claim)"))
        check_stop(screen)
        if "SHOTS" in os.environ:
            page.driver.save_screenshot(f"{os.environ['SHOTS']}/{form}-{i:03}.png")
        press(Keys.PAGE_DOWN)

    for stop in reversed(stops):
        check(page.script("return location.hash") == stop, form, "going back", stop)
        page.press(Keys.PAGE_UP)


def accessible():
    page.driver.execute_cdp_cmd("Runtime.evaluate", {"expression": Path(AXE).read_text()})
    for _ in "light", "dark":
        found = page.driver.execute_async_script("""axe.run().then(({violations}) => arguments[0](
            violations.map(({id, nodes}) => [id, nodes.map(node => node.html)])))""")
        check(not found, page.script("return location.hash"), found)
        page.script("actions.theme()")


def links_and_controls(url):
    for link in "#minority-leader/6", "#figure-8/16/without-rule", "#shard-move/7", "#figure-8/12/question":
        page.open("about:blank")
        page.open(url + link)
        check(page.script("return location.hash") == link, link)
        accessible()
        page.resize(390, 800)
        page.settle()
        check(page.script("return document.documentElement.scrollWidth") <= 390, link, "on a phone")
        page.resize(1280, 720)

    page.click('[data-guess="2"]')
    check(page.text("#caption .large").startswith("Not quite. No. "), page.text("#caption"))
    page.click("#removed")
    check("commits and applies x" in page.text("#caption"), page.text("#caption"))
    page.press(Keys.END)
    check("no committed command is lost" in page.text("#caption"), page.text("#caption"))
    page.find("#stories").send_keys(Keys.DOWN)
    page.settle()
    page.press(Keys.DOWN, Keys.PAGE_DOWN)
    check(page.script("return location.hash") == "#snapshot/1", "the menu has the keyboard", page.script("return location.hash"))


def leave_story(url):
    page.open("about:blank")
    page.open(url + "#minority-leader/6")
    page.click("#takeOver")
    page.do("crash 4")
    check(page.text("#caption").startswith("Step 7 of 7: server 4 crashes") and not page.script("return location.hash"), page.text("#caption"))
    page.choose("Minority leader")
    check(page.script("return location.hash") == "#minority-leader/0", "the menu restores the story")


def saved_stories():
    """What 0.8 saved has the title of today's story, and other steps."""
    saved = ROOT / "tests/data/scenarios/stories/0.8-figure-8.json"
    with Server(LAB, saved) as server:
        page.open(server.url)
        page.press(Keys.HOME)
        for step in json.loads(saved.read_text())["steps"]:
            page.press(Keys.PAGE_DOWN)
            check(page.text("#caption .large") == step["note"], page.text("#caption"))


with Browser(Path.cwd()) as page:
    subprocess.run([LAB, "play", "--story", "election"], check=True, stdout=subprocess.DEVNULL)
    recorded = Path("election.html").resolve().as_uri()
    play_lectures(recorded, "recorded")
    links_and_controls(recorded)
    with Server(LAB) as live:
        play_lectures(live.url + "#election", "live")
        links_and_controls(live.url)
        leave_story(live.url)
    saved_stories()
    errors = page.errors()
    check(not errors, errors)
print(f"{passed} passed, {len(problems)} failed")
sys.exit(bool(problems))
