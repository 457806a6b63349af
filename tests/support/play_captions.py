"""For tests/e2e/page_facts.sh: the playground's captions and tables describe the moment that it shows.

Usage: play_captions.py RAFTLAB, in an empty folder.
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

LAB = sys.argv[1]
COMPACT = (ROOT / "tests/plugins/compact/raft.c").read_text()
UNSAVED = {"persister_save_state(rf->config.persister, state);": ""}
NUMBERED = r"[Ss]ervers? \d|\b\d [→↔] \d|\b\d↔\d"
results = []


def check(holds, *detail):
    results.append(bool(holds))
    if not holds:
        print("FAILED:", *detail)


def shows(selector, pattern):
    text = page.text(selector)
    check(re.search(pattern, text, re.DOTALL), f"{selector} lacks {pattern!r}: {text!r}")


def open_afresh(url):
    page.open("about:blank")
    page.open(url)


def write_raft(edits):
    source = COMPACT
    for old, new in edits.items():
        assert old in source, old
        source = source.replace(old, new)
    Path("raft.c").write_text(source)


def download(button, name):
    page.click("#save summary")
    page.click(button)
    page.until(lambda: Path(name).exists() and Path(name).stat().st_size)
    return Path(name).resolve()


def has_names(where):
    shows("#nodes .name", "^S1.S2.S3.S4.S5$")
    shows("#servers .who", "^S1.S2.S3.S4.S5$")
    # What the code itself has logged is quoted as it is.
    numbered = re.search(NUMBERED, re.sub("“.*?”", "", page.text("#caption, #actions, #network, #held li b, #story, #chart")))
    check(not numbered, where, numbered)


def take_over(url):
    open_afresh(url + "#figure-8/13")
    page.click("#takeOver")
    has_names("after Take over")
    page.choose("Real time")
    page.click("#primary")
    page.until(lambda: "Step 13 " not in page.text("#caption"))
    page.click("#primary")
    shows("#steps [aria-pressed=true]", "^14. run$")

    page.driver.back()
    page.settle()
    shows("#caption", "^Figure 8, step 13 of 18")


def keep_names(url):
    open_afresh(url + "#figure-8/13")
    page.click("#takeOver")
    page.do("time_out 0")
    shows("#caption .large", r"^S1 sends only to S4 and S5 \(down\)\. .*its clock stops")
    page.do("time_out 0")
    shows("#caption .large", "^S1 sends only to S[23]")
    page.press("2")
    shows("#actions b", "^S2")
    for steps in ["link 0 2"], ["split 1"], ["crash 3"], ["heal", "wait 1000"]:
        page.do(*steps)
        has_names(steps)

    scenario, saved = download("#saveScenario", "playground.json"), download("#savePage", "playground.html")
    page.open(saved.as_uri())
    page.press(Keys.END)
    has_names("the saved page")
    with Server(LAB, scenario) as server:
        page.open(server.url)
        has_names("the saved scenario")
    subprocess.run([LAB, "run", scenario, "--tape", "named.tape"], stdout=subprocess.DEVNULL, check=True)
    subprocess.run([LAB, "view", "named.tape"], stdout=subprocess.DEVNULL, check=True)
    page.open(Path("named.html").resolve().as_uri())
    has_names("the picture of the saved scenario")


def votes_and_frames(url):
    open_afresh(url + "#saved-vote/4/without-rule")
    page.press(Keys.RIGHT, Keys.RIGHT)
    check("voted for" not in page.text('#servers [data-server="1"]'), page.text("#servers"))
    open_afresh(url + "#snapshot/10/without-rule")
    shows("#servers tr:has(td.wrong) .who", "^2$")


def retried_entry(url):
    open_afresh(url)
    page.choose("Key/value service")
    page.do("time_out 0", "wait 1000", "split 0", "put 0", "wait 1000", "wait 1000", "wait 1000")
    shows("#servers .entry:not(.committed)", r"^put\(x, a\) t1$")
    page.do("heal", "wait 1000")
    shows("#caption .large", r"Server 0 replaces put\(x, a\) of term 1 by put\(x, a\) of term \d at index 1")


def confined_clerk(url):
    open_afresh(url)
    page.choose("Key/value service")
    page.do("time_out 1", "wait 1000")
    page.choose("only server 0")
    page.do("put 0", "wait 1000")
    shows("#history", "Clerk 0 reaches only server 0, until you click Heal all links")
    page.do("heal", "wait 1000", "wait 1000")
    shows('[data-do="put 0"]:enabled', "Put")
    check("reaches only" not in page.text("#history"), page.text("#history"))


def replaced_after_heal():
    """The caption says the same of a Raft that saves nothing."""
    for edits in {}, UNSAVED:
        write_raft(edits)
        with Server(LAB, "--impl", "raft.c") as server:
            page.open(server.url)
            page.choose("Cluster of 3 servers")
            page.do("time_out 0", "wait 1000", "submit 0", "wait 1000", "split 0", "submit 0", "time_out 1", "wait 1000")
            leader = page.script("return newestLeader(session.film.run.states.map(states => states.at(-1)))")
            page.do(f"submit {leader}", "wait 1000", "heal", "wait 1000")
            shows("#caption .large", "^Server 0 steps down in term .. Server 0 replaces b by c at index 2.$")


def doubled_in_memory():
    """A follower appends what it already has, so its entries are not where raft_start() has put them."""
    write_raft(UNSAVED | {"        if (index <= last_index(rf)) {": "        if (0) {",
                          "peer->next_index = last_index(rf) + 1;\n        thread": "thread"})
    with Server(LAB, "--impl", "raft.c") as server:
        page.open(server.url)
        page.choose("Cluster of 3 servers")
        page.do("time_out 0", "wait 1000", "submit 0", "submit 0", "deliver all")
        shows("#servers tr:nth-child(3) .entry", "^a t1.a t1.b t1$")


def write_and_edit():
    write_raft({})
    with Server(LAB, "--impl", "raft.c") as server:
        page.open(server.url)
        page.choose("Cluster of 3 servers")
        page.do("wait 1000")
        leader = page.find("#nodes .leader").get_attribute("data-server")
        page.click("[data-pane=variables]")
        page.click(f'#variables td [data-cell^="{leader},"][title^="saved.current_term = "]')
        page.click("#variables li:last-child")
        shows("#caption .large", f"^Server {leader} stands for election in term 1.$")

        stamp = page.script("return session.stamp")
        write_raft({"    struct saved saved;": "    int first, second;\n    struct saved saved;"})
        page.until(lambda: page.script("return session.stamp") != stamp)
        page.settle()
        shows("#variables .writes h2", f"^The writes of saved.current_term on server {leader}$")
        shows("#caption .large", f"Server {leader} becomes leader")
        shows("#nodes .leader .name", f"^{leader}$")


def is_in_sight(selector):
    """Whether the middle of each such element's last line is neither covered nor clipped."""
    return page.script("""const elements = [...document.querySelectorAll(arguments[0])];
        return elements.length > 0 && elements.every(element => {
            const {left, right, bottom} = element.getBoundingClientRect();
            return element.contains(document.elementFromPoint((left + right) / 2, bottom - 4));
        })""", selector)


def open_steps(*steps):
    page.script("openChoice(arguments[0], arguments[0].steps.length)",
                {"format": "raftlab-scenario/1", "title": "t", "servers": 3, "steps": steps})
    page.settle()


def scrolled_logs(url):
    """The table follows the longest log, and scrolls back to one that lags."""
    open_afresh(url)
    elect = {"do": "elect", "server": 0, "with": [1, 2]}
    offers = [{"do": "offer", "server": 0, "command": name} for name in "abcdefghijklm"]
    open_steps(elect, offers[0], {"do": "wait", "ms": 100}, *offers[1:])
    check(is_in_sight('#servers [data-index="13"]'), "the end of the leader's log")
    page.script("byId('servers').scrollLeft = 0")
    page.press("1")
    check(is_in_sight("#servers .follower .entry"), "the followers' entries, even after a redraw")
    page.press("0", "s")
    check(is_in_sight('#servers [data-index="14"], #servers .who'), "a new entry, and the servers' names")

    open_steps(elect, *offers[:4])
    page.click("[data-pane=events]")
    check(is_in_sight('#servers [data-index="1"]') and is_in_sight("#servers .leader .entry"), "four entries beside a tab")


def split_after_healing(url):
    open_afresh(url)
    page.choose("Cluster of 3 servers")
    page.do("split 0", "link 0 1", "link 0 2", "split 1")
    shows("#network", "0 and 2 cannot reach 1")


def names_in_refusal_and_filter(url):
    open_afresh(url + "#figure-8/1")
    page.click("#takeOver")
    page.do("snapshot 4")
    shows("#notice", "S5 has applied nothing")
    page.do("crash 0", "crash 1")
    page.click("[data-pane=events]")
    for word in "server:1", "server:S1":
        page.find("#filter").clear()
        page.find("#filter").send_keys(word)
        events = page.text("#story li:not(.step)")
        check("S1 crashes" in events and "S2 crashes" not in events, word, events)


def reload_while_playing(url):
    open_afresh(url)
    page.choose("Real time")
    page.click("#primary")
    page.until(lambda: page.text("#nodes .leader"))
    page.driver.refresh()
    page.settle()
    shows("#nodes .leader", "leader")


def keys_in_a_story(url):
    open_afresh(url + "#figure-8/11")
    page.click("[data-pane=held]")
    page.press(Keys.PAGE_DOWN)
    shows("#caption", "^Figure 8: a question")
    page.click("#keys summary")
    page.press(Keys.ESCAPE)
    check(not page.text("#keys .menu"), "Escape closes the help")


def banners():
    """They name the code, and leave room for all logs."""
    write_raft({" && term_at(rf, n) == rf->saved.current_term": ""})
    with Server(LAB, "--impl", "raft.c") as server:
        page.open(server.url + "#split-vote/5")
        shows("#caption", "only the rules of Raft are checked")
        page.choose("Figure 8")
        page.press(Keys.END)
        shows("#head", "Your lines: .* S1/send_append wrote")
        check(is_in_sight("#head p, #servers th[data-server]"), "the banner of a story")

        page.script("openChoice(JSON.parse(arguments[0]), 14)", (ROOT / "tests/data/scenarios/stories/0.8-figure-8.json").read_text())
        page.settle()
        page.click("[data-pane=variables]")
        shows("#head", "In your code")
        check(is_in_sight("#head p, #servers th[data-server]"), "the banner beside a tab")


def variables_after_loop():
    write_raft({"    s->current_term++;": "    for (volatile int spin = 1; spin;) {}\n    s->current_term++;"})
    with Server(LAB, "--impl", "raft.c") as server:
        page.open(server.url)
        page.click("[data-pane=variables]")
        page.do("time_out 0")
        shows("#variables", "^This run takes too long")
        page.press(Keys.LEFT)
        page.do("crash 0")
        shows("#variables", "commit_index")


def unfinished_rafts():
    with Server(LAB, "--impl", ROOT / "examples/raft/raft.c") as server:
        page.open(server.url)
        page.do("time_out 0", "deliver all", "deliver all", "submit 0")
        shows("#notice", r"the server leads, but its raft_start\(\) refused")
    with Server(LAB, "--impl", ROOT / "course/labs/raft/raft.c") as server:
        page.open(server.url)
        page.do("crash 1")
        page.click("#primary")
        page.until(lambda: "Step 2" in page.text("#caption"))
        shows("#caption .large", "no role or log has changed")
        page.do("crash 2")
        shows("#caption .large", "^Server 2 crashes.$")


def crash_at_start():
    write_raft({"    restore(rf);": "    abort();\n    restore(rf);"})
    with Server(LAB, "--impl", "raft.c") as server:
        page.open(server.url)
        shows("#head", "raft_make")
        shows("#caption", "The run fails while the servers start.$")


def line_of_partition():
    """With up to five servers, all timers' numbers stand outside the ring, where the line has ended."""
    for servers in range(3, 6):
        for first in range(servers):
            for size in 1, 2:
                steps = [{"do": "partition", "with": sorted((first + i) % servers for i in range(size))}, {"do": "run", "ms": 20}]
                page.script("openChoice(arguments[0], 2)", {"format": "raftlab-scenario/1", "title": "t", "servers": servers, "steps": steps})
                page.settle()
                page.until(lambda: len(page.text("#timers text").split("\n")) == servers)
                struck = page.script("""const line = document.querySelector('#ring .divide'), length = line.getTotalLength();
                    const points = Array.from({length}, (_, i) => line.getPointAtLength(i).matrixTransform(line.getScreenCTM()));
                    return [...document.querySelectorAll('#timers text')].map(text => text.getBoundingClientRect()).filter(box =>
                        points.some(({x, y}) => x > box.left && x < box.right && y > box.top && y < box.bottom)).length""")
                check(not struck, "the line strikes through a number:", servers, json.dumps(steps[0]))


with Browser(Path.cwd()) as page:
    with Server(LAB) as reference:
        for case in (take_over, votes_and_frames, retried_entry, confined_clerk, scrolled_logs, split_after_healing,
                     names_in_refusal_and_filter, reload_while_playing, keys_in_a_story):
            case(reference.url)
        line_of_partition()
        keep_names(reference.url)
    replaced_after_heal()
    doubled_in_memory()
    write_and_edit()
    crash_at_start()
    banners()
    variables_after_loop()
    unfinished_rafts()
    errors = page.errors()
    check(not errors, errors)
print(f"{sum(results)} passed, {results.count(False)} failed")
sys.exit(not all(results))
