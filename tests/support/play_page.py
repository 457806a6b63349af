"""For tests/e2e/play.sh: clicks through the playground in Chromium.

Usage: play_page.py RAFTLAB WRONG.so STALE.so AXE.js [CORRECT.so...], in an empty folder. WRONG commits by counting
replicas, and STALE is a key/value service whose leader answers a get alone.
"""
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

from selenium.webdriver.common.keys import Keys

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
from playground import Browser, Server

LAB, WRONG, STALE, AXE, *DESIGNS = sys.argv[1:]
passed = 0


def check(holds, detail=""):
    global passed
    assert holds, detail
    passed += 1


def choose_story(name):
    """With the controls and the messages, instead of the layout for a room."""
    page.choose(name)
    page.click("[data-pane=held]")


def shows(selector, pattern):
    text = page.text(selector)
    check(re.search(pattern, text, re.DOTALL), f"{selector} lacks {pattern!r}: {text!r}")


def ring():
    """What the servers in the ring say, as in "L1 F1 down"."""
    return " ".join(role if role == "down" else role[0].upper() + term.removeprefix("term ")
                    for role, term in zip(page.text("#ring .badge text").split("\n"),
                                          page.text("#ring .term").split("\n")))


def roles(expected):
    check(ring() == expected, ring())


def links(state):
    return re.findall(r"\d . \d", page.script(
        "return [...document.querySelectorAll(arguments[0])].map(title => title.textContent).join()",
        f"#ring .link.{state} title"))


def download(button, name):
    Path(name).unlink(missing_ok=True)
    page.click("#save summary")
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
    """Steps that an earlier release has saved are no story, so they go on to the damage."""
    page.script("openChoice(JSON.parse(arguments[0]), 13)", (ROOT / "tests/data/scenarios/stories/0.8-figure-8.json").read_text())
    page.settle()
    check(page.text("#head") == "", "no failure before its step")
    page.click("#stepForward")
    shows("#head", "no committed command is lost.*mistake: .*an entry of its own term.*x was applied")
    shows("#caption", "Step 14 of 15")
    check(current_hash() == same_hash(14, 1, "--impl", WRONG))
    page.press(Keys.LEFT, Keys.PAGE_UP, Keys.RIGHT)
    shows("#caption", "Step 13 of 15.*Server 4 restarts")
    roles("down F3 F3 F2 F2")
    check(page.text("#head, #servers .wrong") == "")
    same_hash(13, 0, "--impl", WRONG)
    page.click("[data-pane=events]")
    page.until(lambda: "4. server 0 crashes" in page.text("#story"))
    page.script("[...byId('story').children].find(line => line.textContent.includes('adds x')).click()")
    shows("#caption", "Step 3 of 15")
    check(links("cut") == ["0 ↔ 2", "0 ↔ 3", "0 ↔ 4"] and links("open") == ["0 ↔ 1"], links("cut"))
    page.click("[data-pane=held]")


def figure_8_by_hand():
    """With three servers. A restarted server needs two elections to reach a new term."""
    page.choose("Cluster of 3 servers")
    page.press("0", "t", "w")
    page.do("split 0", "submit 0")
    page.do("time_out 1", "deliver all", "deliver all", "submit 1")
    roles("L1 L2 F2")
    page.do("crash 1", "link 1 2", "deliver all", "heal", "crash 0", "crash 0")
    page.do("time_out 0", "deliver all", "time_out 0", "wait 1000")
    shows("#servers tr:nth-child(2) .committed", "^a t1$")
    page.do("crash 0", "crash 1", "time_out 1", "deliver all", "time_out 1", "wait 1000")
    shows("#head", "is broken")
    shows("#actions", "The run has ended here")


def chain_partition():
    page.choose("Cluster of 3 servers")
    page.do("submit 0")
    shows("#notice", "cannot be played: .*only a leader")
    page.do("time_out 0")
    shows("#caption .large", "Server 0 stands for election in term 1")
    page.do("lose 0 2 1")
    shows("#held li", r"^0 → 1 RequestVote term 1 candidate_id 0 last_log_index 0 [^\n]*Deliver ?Lose$")
    page.click("#ring .letter")
    page.click("#held .picked [data-do^=deliver]")
    shows("#held li", "^1 → 0 reply to RequestVote term 1 vote_granted true[^\n]*$")
    shows("#servers tr:nth-child(3)", "voted for 0")
    page.do("deliver 1 0 1")
    page.press("w")
    page.do("link 0 2")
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


def burst(keys):
    """Each is pressed before the one before it has an answer, so no time passes between them."""
    page.script("for (const key of arguments[0]) document.body.dispatchEvent(new KeyboardEvent('keydown', {key, bubbles: true}))", keys)
    page.settle()


def fast_clicks():
    page.choose("Cluster of 5 servers")
    burst("0tdd")
    shows("#caption .large", "^Server 0 becomes leader of term 1.$")
    burst("sssssssW3x4x")
    shows("#servers tr:nth-child(2) .entry", "^a t1.b t1.c t1.d t1.e t1.f t1.g t1$")
    shows("#caption .large", "separates servers 3 and 4 from the others")
    check(page.text("#steps .refused") == "")


def stories():
    """The captions name these states."""
    for name, states in {
        "Election": {2: "C1 F0 F0", 9: "down L2 F2", 11: "F2 L2 F2"},
        "Split vote": {6: "C1 F1 C1 F1", 8: "F2 F2 L2 F2"},
        "Minority leader": {6: "L1 F1 F2 F2 L2", 8: "F2 F2 F2 F2 L2"},
        "Log repair": {9: "F3 down L3", 16: "F3 down L3"},
        "Figure 8": {13: "L4 F4 F4 F3 down", 16: "down F5 F5 F5 L5"},
        "Chain partition": {4: "F2 F2 L2", 6: "L3 F3 F3"},
        "Snapshot": {9: "L1 F1 F1", 11: "L1 F1 F1"},
    }.items():
        choose_story(name)
        for step, expected in states.items():
            page.click(f'[data-step="{step}"]')
            roles(expected)
        check(page.text("#steps .refused, #steps .wrong") == "")
    page.click('[data-step="9"]')
    shows("#held", "0 → 2 InstallSnapshot")
    page.press(Keys.END)
    shows("#servers tr:nth-child(4)", "snap snap snap d t1")
    return download("#savePage", "playground.html")


def story_details():
    """Votes, the consistency check, and messages that move in a step that is not made of them."""
    page.choose("Split vote")
    page.click('[data-step="6"]')
    votes = page.script("""return [...document.querySelectorAll('#nodes .candidate')].map(server =>
        [...server.querySelectorAll('.pip')].map(pip => pip.classList[1]).join(' '))""")
    check(votes == ["yes yes no no", "no no yes yes"], votes)
    choose_story("Log repair")
    for step, fields in {10: "index 3 prev_log_term 2", 11: "success false", 12: "index 2 prev_log_term 2 entries c",
                         13: "success false", 14: "index 1 prev_log_term 1 entries b", 15: "success true"}.items():
        page.click(f'[data-step="{step}"]')
        shows("#held", fields)
        shows("#servers tr:nth-child(2) .entry", "^a t1.x t1$" if step < 15 else "^a t1.b t2.c t2$")
    page.choose("Minority leader")
    page.click('[data-step="5"]')
    places = page.script("""moveToStep(6);
        return scenesOf(session.film, 6).filter(scene => scene.ms > 50).map(scene => {
            moveToStep(6, (scene.from + scene.to) / 2);
            drawMoment(true);
            return [...document.querySelectorAll('#ring .letter.entries')].map(letter => letter.getAttribute('transform'));
        }).flat()""")
    check(len(set(places)) >= 4, f"b and its replies are seen on their way: {places}")


def timers():
    return [int(text.split()[0]) for text in page.text("#ring .timer:not(.unknown) text").split("\n") if text]


def running():
    """An arc foretells the election; a pause, a step back and a crash all keep the run."""
    page.choose("Cluster of 5 servers")
    page.until(lambda: len(timers()) == 5)
    first, due = timers().index(min(timers())), min(timers())
    page.choose("Real time")
    page.click("#primary")
    page.until(lambda: "L" in ring())
    page.click("#primary")
    stood = page.script("""const {lane, at} = session.film.run.events.find(event => event.role === 'candidate');
        return [lane, (at - session.film.steps[1].begin) / 1000]""")
    check(stood[0] == first and due - 1 <= stood[1] <= due, (stood, first, due))
    page.until(lambda: len(timers()) == 4)
    leader = ring().split().index("L1")
    check(min(timers()) > 200, f"the leader has no arc, and heartbeats hide no timeout: {timers()}")
    told = "return session.film.told.filter(event => event.kind === 'state').map(event => event.at)"
    before = page.script(told)
    page.click("#primary")
    page.do(f"crash {leader}")
    page.until(lambda: "L" in ring())
    page.click("#primary")
    check(page.script(told)[:len(before)] == before)
    check(current_hash() == same_hash(3, 0))
    page.press(Keys.LEFT, Keys.LEFT)
    check(ring().split()[leader] == "L1", ring())


OVERLAPS = """const found = [], boxes = [...document.querySelectorAll(arguments[0])]
        .filter(element => element.checkVisibility()).map(element => [element, element.getBoundingClientRect()]);
    for (const [a, p] of boxes) {
        if (p.left < 0 || p.right > innerWidth || a.matches('button, #clock') && a.scrollWidth > a.clientWidth) found.push(a.outerHTML);
        for (const [b, q] of boxes) {
            if (!a.contains(b) && !b.contains(a) && Math.min(p.right, q.right) - Math.max(p.left, q.left) > 1.5 &&
                Math.min(p.bottom, q.bottom) - Math.max(p.top, q.top) > 1.5) found.push(a.outerHTML + b.outerHTML);
        }
    }
    return document.documentElement.scrollWidth > innerWidth ? ['the page scrolls sideways'] : found"""


def layouts():
    for width, height in (390, 800), (768, 1024), (1024, 768), (1920, 1080), (1280, 720):
        page.resize(width, height)
        page.settle()
        for parts in ("#bar > *, #caption p, #ring, #actions :is(b, button), #servers :is(.who, .state, td), [role=tab]",
                      "#transport > *"):
            check(not page.script(OVERLAPS, parts), (width, page.script(OVERLAPS, parts)))
        check(width < 1000 or not page.script(OVERLAPS, "#transport, .card"), width)
        check(width < 1000 or page.script("return byId('app').offsetHeight <= innerHeight"), width)
        shows("#servers .entry", "^[aw] t")


def clerks():
    """The page opens with clerks, one of which keeps asking a deposed leader."""
    page.do("time_out 0", "wait 1000", "put 0", "wait 1000", "get 1", "wait 1000", "split 0", "put 0")
    shows("#history", 'Clerk 0.*x: put "a" key x: put b ….*Clerk 1.*x: get -> "a"')
    while not page.script("return document.querySelector('[data-do=\"put 0\"]:enabled')"):
        page.do("wait 1000")
    check(page.text("#head") == "")
    page.do("get 1")
    shows("#head", "linearizability")
    shows("#history", '#1 put "a" #3 put "b".*#2 get -> "a" ✕ get -> "a".*key x.*not linearizable')
    check(current_hash() == same_hash(page.script("return session.position"), 1, "--impl", STALE))


def abbreviated_2b():
    """The compact Raft with short names, which saves nothing, and counts its leader twice."""
    source = (ROOT / "tests/plugins/compact/raft.c").read_text()
    for old, new in {"int stored = 1;": "int stored = 2;", "persister_save_state(rf->config.persister, state);": "",
                     "commit_index": "ci", "match_index": "mat", "next_index": "nxt", "leader_commit": "lc",
                     "prev_log_index": "pli", "prev_log_term": "plt", "entries": "ents",
                     "int votes;": "int votes; char *motto;",
                     "    restore(rf);": '    restore(rf); rf->motto = "<img src=x>"; rf->motto = lab_xstrdup(rf->motto);'}.items():
        check(old in source, old)
        source = source.replace(old, new)
    Path("short.c").write_text(source)
    return source[:source.index("rf->ci = n;")].count("\n") + 1


def open_writes(name, server):
    page.click(f'#variables td [data-cell^="{server},"][title^="{name} = "]')


def wrong_commit_index():
    """Partition a running cluster, find the line that commits too early, and repeat the run."""
    line = abbreviated_2b()
    with Server(LAB, "--impl", "short.c") as server:
        page.open(server.url)
        page.choose("Real time")
        page.click("#primary")
        page.until(lambda: "L" in ring())
        leader = [role[0] for role in ring().split()].index("L")
        burst(f"{(leader + 1) % 5}x{leader}xs")
        check(page.text("#logsTitle") == "Logs" and len(links("cut")) == 6, "nothing is saved")
        page.until(lambda: page.text("#head"))
        page.settle()
        check(page.text("#primary") == "Play", "the failure has stopped it")
        check(len(page.text("#servers .entry").split("\n")) == 2, "two copies are no majority of five")
        page.click("[data-pane=variables]")
        shows("#variables", "mat.*<img src=x>|<img src=x>.*mat")
        open_writes("ci", leader)
        shows("#variables li:last-child", rf"0 → 1 short.c:{line} in advance_ci")
        steps = page.script("return session.position")
        check(current_hash() == same_hash(steps, 1, "--impl", "short.c"))
        page.click("#variables li:first-child")
        check(page.text("#servers .entry") == "" and page.text('#variables td [aria-pressed=true]') == "0")
        page.click("#variables li:last-child")
        shows("#variables .changes", f"ci on {leader}")
        shows("#servers .selected .committed", "^a t")
        check(page.text("#variables td .changed[aria-pressed=true]") == "1")
        check(page.script("return document.images.length") == 0)
        page.press(Keys.LEFT)
        layouts()
    subprocess.run([LAB, "shrink", "TestFailNoAgree2B", "--seed", "1", "--seconds", "600", "--impl", "short.c"],
                   capture_output=True)
    page.open(Path("shrunk.html").resolve().as_uri())
    page.press(Keys.END)
    page.click("[data-pane=variables]")
    shows("#logs", "^Logs.* t1")
    accessible()
    wrote = page.script("return [...document.querySelectorAll('#variables td [title^=\"ci = \"]')]"
                        ".findLast(value => value.textContent !== '0').dataset.cell[0]")
    open_writes("ci", wrote)
    page.click("#variables li:last-child")
    shows("#variables li.now", rf"short.c:{line} in advance_ci")
    shows("#variables .changes", f"ci on {wrote}")


def marks_of_a_run():
    """A long step marks all that it has changed, and a fixed array shows the part in use."""
    source = (ROOT / "tests/plugins/compact/raft.c").read_text()
    Path("fixed.c").write_text(source.replace("int votes;", "int votes, fixed[16];").replace(
        "    restore(rf);", "    restore(rf); rf->fixed[1] = 4;"))
    Path("long.json").write_text(json.dumps({"format": "raftlab-scenario/1", "title": "t", "servers": 3, "steps": [
        {"do": "run", "ms": 3000}, {"do": "elect", "server": 0, "with": [1, 2]},
        {"do": "submit", "server": 0, "command": "a"}]}))
    with Server(LAB, "long.json", "--impl", "fixed.c") as server:
        page.open(server.url)
        page.click("[data-pane=variables]")
        shows("#variables", r"fixed\[\]\s*0\s*4\s*0\*14")
        check(page.text('#variables td [title$=".command = a"]').startswith("a"), "a tooltip has the letter too")
        page.click('[data-step="1"]')
        shows("#variables .changes", "current_term on all.*role on .*election_at_ms")
        shows("#variables td .changed", "LAB_LEADER")
        shows("#variables tbody tr:nth-last-child(2)", r"^election_at_ms.* in \d+ ms")
        page.choose("Figure 8")
        shows("#caption", "needs part 2C")


def accessible():
    page.driver.execute_cdp_cmd("Runtime.evaluate", {"expression": Path(AXE).read_text()})
    for _ in "light", "dark":
        found = page.driver.execute_async_script("""axe.run().then(({violations}) => arguments[0](
            violations.map(({id, nodes}) => [id, nodes.map(node => node.html)])))""")
        check(not found, found)
        page.script("actions.theme()")


def story_stops():
    """The Figure 8 bug, at its step and its line; and a skeleton, at once."""
    source = (ROOT / "tests/plugins/compact/raft.c").read_text().replace(" && term_at(rf, n) == rf->saved.current_term", "")
    line = source[:source.index("rf->commit_index = n;")].count("\n") + 1
    Path("eight.c").write_text(source)
    with Server(LAB, "--impl", "eight.c") as server:
        page.open(server.url)
        page.choose("Figure 8")
        page.press(Keys.END)
        shows("#head", rf"Expected: .*x is of term 2.*Your code: .*committed index 2.*eight.c:{line} in advance_commit")
        shows("#caption", "^Figure 8, step 12 of 18")
        check("x is of term 2" not in page.text("#caption"))
        accessible()
        shutil.copy(ROOT / "course/labs/raft/raft.c", "eight.c")
        page.until(lambda: "step 1 " in page.text("#caption"))
        page.choose("Split vote")
        page.press(Keys.END)
        shows("#head", "does not do what the story expects")
        shows("#caption", "^Split vote, step 1 of 8")


def vote_stories() -> None:
    """A wrong vote stops its story at that step, and a right one is confirmed there."""
    source = (ROOT / "tests/plugins/compact/raft.c").read_text()
    later = "return args->last_log_term > last_term"
    Path("length.c").write_text(source.replace(later, later + " && args->last_log_index >= last_index(rf)"))
    Path("forgets.c").write_text(source.replace("    restore(rf);", "    restore(rf); rf->saved.voted_for = NOBODY;"))
    for name, story, step in ("forgets.c", "Saved vote", 7), ("length.c", "Shorter log", 10):
        with Server(LAB, "--impl", name) as server:
            page.open(server.url)
            if story != "Saved vote":
                page.choose("Saved vote")
                page.click('[data-step="7"]')
                shows("#caption", "Your code does what is expected")
            page.choose(story)
            page.press(Keys.END)
            shows("#head", "does not do what the story expects")
            shows("#caption", f"^{story}, step {step} of")


def differences():
    """The stories that the Raft leaves, and whether its design excuses that."""
    return page.driver.execute_async_script("""(async () => {
        const found = [];
        for (const story of STORIES.filter(({scenario: {clerks, groups}}) => !(clerks || groups) || !data.impl)) {
            await openStop({story});
            const isTold = data.impl || story.lessons.every((_, i) => noteOf(i + 1).note);
            if (session.difference || session.film.run.failed || !isTold) found.push([story.title, !!session.difference?.isLegal]);
        }
        return found;
    })().then(arguments[0])""")


def lessons():
    check(differences() == [], "every note is true of the reference")
    choose_story("Log repair")
    for step, column in {10: 4, 12: 3, 14: 2}.items():
        page.click(f'[data-step="{step}"]')
        check(page.script("return document.querySelector('#servers .next').cellIndex") == column, step)
    page.click('[data-step="16"]')
    shows("#servers .match", "^c t2$")
    page.find('[data-do="link 0 1"]').send_keys(Keys.ENTER)
    page.settle()
    check(links("cut") == ["0 ↔ 1"], links("cut"))
    choose_story("Lost reply")
    page.click("[data-pane=clerks]")
    page.press(Keys.END)
    shows("#servers .leader .entry", r"^append\(x, a\) t1.append\(x, a\) t2.get\(x\) t2$")
    page.do("append 0", "wait 1000", "get 1", "wait 1000")
    shows("#history", 'get -> "a".*get -> "ab"')
    accessible()
    page.choose("Shard move")
    page.click("[data-pane=diagram]")
    page.click('[data-step="7"]')
    shows("#servers .group", "group 2 shards.* 7")
    shows("#chart .owner", "group 2.*shard 7")
    page.press(Keys.END)
    shows("#caption", "answers the get with a")
    shows("#chart .op", 'get -> "a "')
    accessible()
    page.click("[data-pane=held]")


def saved_page(path):
    page.open(path.resolve().as_uri())
    page.until(lambda: ", step " in page.text("#caption"))
    page.press(Keys.END)
    shows("#caption", "step 13 of 13.*restarts from its saved snapshot")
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
        page.until(lambda: page.text("#actions"))
        page.do("time_out 0", "deliver 0 1 1")
        roles("C1 F1 F0 F0 F0")
        page.click("[data-pane=events]")
        page.click("#dull")
        page.until(lambda: "<img>: <img>" in page.text("#story"))
        page.click("[data-pane=output]")
        page.click("#printed summary")
        shows("#printed", "</script><img src=x>")
        saved = download("#savePage", "playground.html")
        check(page.script("return document.images.length") == 0)
        source.write_text(example.replace("rf->term++;", "abort();"))
        page.until(lambda: page.text("#head"))
        shows("#app", r"In your code: .*start_election \(raft.c:.*Step 1 of 2")
        source.write_text(example.replace("rf->term++;", "rf->term += 7;").replace(
            "request_all(rf, ask_for_vote);", "(void)ask_for_vote;"))
        page.until(lambda: page.text("#steps .refused"))
        shows("#caption", "could not be played: no such message")
        check(re.match("C[0-9]{2}", ring()), ring())
    page.press("w")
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
        check(page.script("return !session.film.run.variables"), "saved logs need no recording")
        page.click("[data-pane=variables]")
        shows("#variables", "commit_index.*Lines are not shown for a compiled plug-in")
    with Server(LAB, "TestStrictFigure8Small", "--impl", WRONG) as server:
        page.open(server.url)
        shows("#head", "no committed command is lost")
    with Server(LAB) as server:
        page.open(server.url)
        chain_partition()
        fast_clicks()
        story_details()
        running()
        choose_story("Figure 8")
        page.click('[data-step="11"]')
        layouts()
        lecture = stories()
        lessons()
    for design in DESIGNS:
        with Server(LAB, "--impl", design) as server:
            page.open(server.url)
            check(all(name.startswith("Figure 8") and is_legal for name, is_legal in differences()), design)
    story_stops()
    vote_stories()
    with Server(LAB, "--impl", STALE) as server:
        page.open(server.url)
        clerks()
    saved_page(lecture)
    edits()
    wrong_commit_index()
    marks_of_a_run()
    errors = page.errors()
    check(not errors, errors)
print(f"{passed} passed, 0 failed")
