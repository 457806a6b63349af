"""For tests/e2e/page_facts.sh: what a picture shows of the servers holds in its run, at any event.

Usage: page_facts.py RAFTLAB SEEDS STOPS, in an empty folder.

A page has to infer the indexes of saved entries. This test knows how each Raft saves its state, so it decodes the
saves of the tape instead. It reads the page only through what is drawn.
"""
import json
import random
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
from playground import Browser

LAB, SEEDS, STOPS = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])

# The fields of a saved state: its vote, the index before its log, and its log; and the command of an entry.
PAPER, CORE = {"vote": 2, "base": 3, "log": 5, "command": 2}, {"base": 7, "log": 1, "command": 3}

# Each has the test to run, and either a plug-in or edits of the compact Raft. One that is `readable` gets no "?".
SILENT = {"    lab_state(rf,": "    if (0) lab_state(rf,"}
KEEPS_ONE = {"index - s->base_index : s->log_count": "index - s->base_index - 1 : s->log_count"}
CASES = [
    {"test": "TestSnapshotBasic2D", "plugin": "mutants/student/09-*", "readable": True},
    {"test": "TestSnapshotInit2D", "plugin": "mutants/student/10-*", "readable": True},
    {"test": "TestPersist12C", "plugin": "mutants/student/08-*", "readable": True},
    {"test": "TestStrictVoteInKnownTerm", "plugin": "mutants/student/07-*", "readable": True},
    {"test": "TestStrictLateAppend", "plugin": "mutants/student/11-*", "readable": True},
    {"test": "TestStrictFigure8", "plugin": "mutants/student/12-*", "readable": True},
    {"test": "TestRejoin2B", "plugin": "mutants/student/14-*", "readable": True},
    {"test": "TestBasicAgree2B", "plugin": "mutants/student/24-*"},
    {"test": "TestSnapshotInstall2D", "plugin": "mutants/raft/05-*", "readable": True},
    {"test": "TestStrictTermNotDurable", "plugin": "mutants/raft/09-*", "readable": True},
    {"test": "TestStrictVoteNotDurable", "plugin": "mutants/raft/10-*", "readable": True},
    {"test": "TestOnePartition3A", "plugin": "mutants/kv/09-*", "readable": True},
    {"test": "TestOnePartition3A", "plugin": "kvraft", "readable": True},
    {"test": "TestSnapshotRPC3B", "plugin": "kvraft", "readable": True},
    {"test": "TestSnapshotInstallCrash2D", "plugin": "raftcore", "format": CORE, "readable": True},
    {"test": "TestSnapshotBasic2D", "edits": SILENT, "readable": True},
    {"test": "TestSnapshotBasic2D", "edits": SILENT | KEEPS_ONE},
    {"test": "TestSnapshotBasic2D", "edits": {"    s->base_index = index;": "    s->base_index = index + 1;"}},
    {"test": "TestFailAgree2B", "edits": {"        if (index <= last_index(rf)) {": "        if (0) {",
                                          "peer->next_index = last_index(rf) + 1;\n        thread": "thread"}, "readable": True},
    {"test": "TestFailAgree2B", "edits": {" && matches(rf, args, reply)": " && (args->prev_log_index || matches(rf, args, reply))"},
     "readable": True},
]

# Goes to drawn events, each the last one of its microsecond, and returns what the page shows there.
SCREENS = """const [shares] = arguments, {run} = session.film, all = (selector, of = document) => [...of.querySelectorAll(selector)];
    const stops = run.events.filter((event, i) => !(run.events[i + 1]?.at <= event.at) && event.kind !== 'end');
    const changes = stops.filter(event => event.old), last = changes.slice(-shares.length / 4);
    const starts = stops.filter(event => event.name === 'start').slice(-3);
    const chosen = [...new Set([...shares.map(share => changes[Math.floor(share * changes.length)]), ...last, ...starts, run.events.at(-1)])];
    display.pane = 'held';
    return {names: Object.fromEntries(run.names), screens: chosen.map(event => {
        moveToEvent(event);
        drawMoment(true);
        return {at: event.at, caption: sentence(run, event), title: byId('logsTitle').textContent, rows: all('#servers th[data-server]').map(row => ({
            server: +row.dataset.server, heading: row.querySelector('.state').textContent,
            cells: all('td', row.parentNode).map(cell => ({index: +row.closest('table').rows[0].cells[cell.cellIndex].dataset.index,
                text: cell.textContent, classes: [...cell.classList]}))}))};
    })}"""

results = []
seen = Counter()


def check(kind, holds, *detail):
    results.append(bool(holds))
    seen[kind] += 1
    if not holds and results.count(False) <= 30:
        print("FAILED:", kind, *detail)


def bytes_of(text):
    return bytes.fromhex(text[2:]) if text.startswith("0x") else text.encode()


def fields_of(data):
    """The wire form of a record, as (number, value)."""
    stream = iter(data)

    def number(byte):
        return byte if byte < 128 else byte - 128 + 128 * number(next(stream))

    for byte in stream:
        tag = number(byte)
        value = number(next(stream))
        yield tag >> 3, bytes(next(stream) for _ in range(value)) if tag & 7 else value


class Truth:
    """The servers after the events of a tape that have been read so far."""

    def __init__(self, tape, form, names):
        lines = subprocess.run([LAB, "view", tape, "--format", "json"], stdout=subprocess.PIPE, check=True).stdout.splitlines()
        self.head, *self.events = map(json.loads, lines)
        self.form, self.next, self.names = form, 0, {}
        servers = range(self.head["servers"])
        self.saved, self.reports, self.votes = [b"" for _ in servers], [None for _ in servers], [set() for _ in servers]
        self.first_reports = {}

        offered, self.taken = {}, []
        for event in (event for event in self.events if event.get("function") == "raft_start"):
            if event["kind"] == "call":
                number = len(self.names) + 1
                offered[event["number"]] = self.names.setdefault(bytes_of(event["value"]), names.get(str(number), f"c{number}"))
            elif event["yes"]:
                self.taken.append((event["server"], event["index"], f"{offered[event['number']]} t{event['term']}"))
        self.applies = [event for event in self.events if event["kind"] == "apply" and event["what"] != "put"]

    def read_until(self, us):
        while self.next < len(self.events) and self.events[self.next]["t"] // 1000 <= us:
            event = self.events[self.next]
            kind, server = event["kind"], event.get("server")
            self.next += 1
            if kind == "save":
                self.saved[server] = self.saved[server][:event["same"]] + bytes_of(event["new"])
            elif kind == "state":
                self.reports[server] = event
            elif kind == "step" and event["name"] == "start":
                self.votes[server], self.reports[server] = set(), None
                self.first_reports[server] = next((later for later in self.events[self.next:]
                                                   if later["kind"] == "state" and later["server"] == server), None)
            elif kind == "rpc" and event["what"] == "answered" and event.get("message", {}).get("vote_granted"):
                self.votes[event["to"]].add((event["message"]["term"], event["from"]))

    def log(self, server):
        """By their indexes, the saved entries as the table writes them."""
        fields = list(fields_of(self.saved[server]))
        entries = [dict(fields_of(value)) for number, value in fields if number == self.form["log"]]
        commands = [(entry[self.form["command"]], entry[1]) for entry in entries if self.form["command"] in entry]
        return {index: f"{self.names.get(command)} t{term}"
                for index, (command, term) in enumerate(commands, dict(fields).get(self.form["base"], 0) + 1)}

    def applied(self, index, us=float("inf")):
        """Who has applied what at an index."""
        return {(event["server"], "snap" if event["is_snapshot"] else f"{self.names.get(bytes_of(event['bytes']))} t{event['term']}")
                for event in self.applies if event["index"] == index and event["t"] // 1000 <= us}

    def is_committed(self, index, text, us):
        return any(other == text for _, other in self.applied(index, us)) or any(
            report and report["commit_index"] >= index and self.log(server).get(index) == text
            for server, report in enumerate(self.reports))


def check_cell(where, case, truth, at, server, log, cell):
    index, text, classes = cell["index"], cell["text"], cell["classes"]
    if text == "?":
        check("unknown", not case.get("readable"), *where, cell)
    elif text != "snap":
        check("entry" if text else "no entry", text == log.get(index, ""), *where, cell, log.get(index))

    if "committed" in classes:
        check("committed", truth.is_committed(index, text, at), *where, cell)
    elif "entry" in classes:
        check("not committed", all(other != text for _, other in truth.applied(index, at)), *where, cell)

    if "wrong" in classes:
        own = {other for applier, other in truth.applied(index) if applier == server}
        is_named = re.search(rf"\bserver {server}\b", truth.head["what"]) and ("entry" not in classes or own & {text, "snap"})
        is_overruled = any(taker == server and entry not in own for taker, place, entry in truth.taken if place == index)
        check("frame", own and (is_named or is_overruled), *where, cell)


def check_heading(where, truth, server, heading):
    report = truth.reports[server]
    if report and (commit := re.search(r"(\w+), term (\d+) commit (\d+)", heading)):
        check("commit", commit.groups() == (report["role"], str(report["term"]), str(report["commit_index"])), *where, heading)
    if not report and (first := truth.first_reports.get(server)) and (term := re.search(r"term (\d+)", heading)):
        check("restored term", int(term[1]) == first["term"], *where, heading)
    if "vote" in truth.form and (vote := re.search(r"term (\d+).*voted for (\d+)", heading)):
        term, candidate = map(int, vote.groups())
        is_saved = dict(fields_of(truth.saved[server])).get(truth.form["vote"], 0) == 2 * candidate
        check("vote", is_saved or (term, candidate) in truth.votes[server], *where, heading)


def check_caption(where, truth, caption):
    if said := re.fullmatch(r"server (\d+) (?:saves|replaces .* by) (\w+)(?:, \w+)* at index (\d+)", caption):
        check("caption", truth.log(int(said[1])).get(int(said[3]), "").startswith(f"{said[2]} t"), *where, caption)
    if said := re.fullmatch(r"server (\d+) removes .* at index (\d+)", caption):
        check("caption", int(said[2]) not in truth.log(int(said[1])), *where, caption)
    if said := re.fullmatch(r"server \d+ commits index (\d+) in term \d+: (.*), of term (\d+), saved on (\d+) of (\d+) servers", caption):
        index, text = int(said[1]), f"{said[2]} t{said[3]}"
        logs = [truth.log(server) for server in range(int(said[5]))]
        copies = sum(log.get(index) == text for log in logs)
        check("caption", copies <= int(said[4]) <= copies + sum(index < min(log, default=index + 1) for log in logs), *where, caption)


def implementation(case):
    if "plugin" in case:
        return next(ROOT.glob(f"build/plain/{case['plugin']}.so"))
    source = (ROOT / "tests/plugins/compact/raft.c").read_text()
    for old, new in case["edits"].items():
        assert old in source, old
        source = source.replace(old, new)
    Path("edited.c").write_text(source)
    return "edited.c"


def check_run(number, case, seed):
    Path("run.tape").unlink(missing_ok=True)
    subprocess.run([LAB, "test", case["test"], "--seed", str(seed), "--impl", implementation(case), "--tape", "run.tape", "--no-diagnosis"],
                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    picture = Path(f"{number}-{seed}.html").resolve()
    subprocess.run([LAB, "view", "run.tape", "-o", picture], stdout=subprocess.DEVNULL, check=True)
    page.open(picture.as_uri())

    draw = random.Random(f"{number} {seed}")
    shown = page.script(SCREENS, [draw.random() for _ in range(STOPS)])
    truth = Truth("run.tape", case.get("format", PAPER), shown["names"])
    for screen in sorted(shown["screens"], key=lambda screen: screen["at"]):
        where = f"case {number} ({case['test']}), seed {seed}, {screen['at']} us",
        truth.read_until(screen["at"])
        check_caption(where, truth, screen["caption"])
        for row in screen["rows"]:
            server, log = row["server"], truth.log(row["server"])
            check_heading(where, truth, server, row["heading"])
            for cell in row["cells"] if screen["title"] == "Saved logs" else []:
                check_cell((*where, f"server {server}"), case, truth, screen["at"], server, log, cell)


with Browser(Path.cwd()) as page:
    for number, case in enumerate(CASES):
        for seed in range(1, SEEDS + 1):
            check_run(number, case, seed)
    errors = page.errors()
    check("no script complains", not errors, errors)

for kind in "entry", "no entry", "unknown", "committed", "not committed", "frame", "commit", "restored term", "vote", "caption":
    check("each kind of fact was met", seen[kind], kind)
print(f"{sum(results)} passed, {results.count(False)} failed")
sys.exit(not all(results))
