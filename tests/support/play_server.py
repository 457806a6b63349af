"""For tests/e2e/play.sh: the guards and answers of a server that the test starts itself.

Usage: play_server.py RAFTLAB [container], in an empty folder
With "container", it must have a network of its own, and may write in /sys/class/net.
"""
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path
from urllib.parse import urlsplit

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
from stories import read_story, scenario_of

EXAMPLE = (ROOT / "examples/raft/raft.c").read_text()
ELECTION = [{"do": "time_out", "server": 0}, {"do": "wait", "ms": 100}]
STEP, STATE, MESSAGE, STEP_END = 0, 2, 6, 14  # enum row_kind
passed = 0


def check(holds, detail=""):
    global passed
    assert holds, str(detail)[:2000]
    passed += 1


def scenario(steps):
    return json.dumps({"format": "raftlab-scenario/1", "title": "t", "servers": 3, "steps": steps})


class Server:
    def __init__(self, *arguments, program=sys.argv[1], address="127.0.0.1"):
        self.address = address
        Path("tmp").mkdir(exist_ok=True)
        self.process = subprocess.Popen([program, "play", *arguments], text=True, stdout=subprocess.PIPE,
                                        env={**os.environ, "TMPDIR": str(Path("tmp").resolve())})
        self.url = urlsplit(next(line.strip() for line in self.process.stdout if "://" in line))

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        self.process.send_signal(signal.SIGINT)
        status = self.process.wait()
        if not kind:
            check(status == 0 and not os.listdir("tmp"), (status, os.listdir("tmp")))

    def send(self, target, body=None, method=None, **headers):
        connection = http.client.HTTPConnection(self.address, self.url.port)
        headers = {"Host": self.url.netloc, **headers}
        connection.request(method or ("GET" if body is None else "POST"), target, body, headers)
        return connection

    def status(self, *arguments, **headers):
        return self.send(*arguments, **headers).getresponse().status

    def ask(self, route, body=None):
        return json.load(self.send(self.url.path + route, body).getresponse())

    def run(self, steps):
        return self.ask("run", scenario(steps))


def descendants(pid):
    parents = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            parents[stat.parent.name] = stat.read_text().rsplit(")", 1)[1].split()[1]
        except OSError:
            pass  # it has just ended
    found = [str(pid)]
    for parent in found:
        found += [child for child in parents if parents[child] == parent]
    return found[1:]


def opened(pid):
    """Only root can look at a process in the cage, but anyone at its worker."""
    try:
        return {os.readlink(fd) for fd in Path(f"/proc/{pid}/fd").iterdir()}
    except OSError:
        return set()


def listens_on(server):
    listeners = [line.split() for name in ("tcp", "tcp6") if Path("/proc/net", name).exists()
                 for line in Path("/proc/net", name).read_text().splitlines()]
    return [row[1] for row in listeners if f"socket:[{row[9]}]" in opened(server.process.pid)]


def guards(server):
    page, port = server.url.path, server.url.port
    run, body = page + "run", scenario(ELECTION)
    response = server.send(page).getresponse()
    check("frame-ancestors 'none'" in response.headers["Content-Security-Policy"])
    check(response.status == 200 and page.strip("/").encode() not in response.read())
    other = page[:-2] + ("1" if page[-2] == "0" else "0") + "/"
    for target in "/", "/run", other, other + "run", page[:-2] + "/", page[:-1], page[:-1] + "0/":
        check(server.status(target) == server.status(target, body) == 403, target)
    for host in "example.test", "127.0.0.1.example.test", f"localhost:{port}.example.test", "":
        check(server.status(page, Host=host) == server.status(run, body, Host=host) == 403, host)
    for origin in "http://example.test", "null", "http://127.0.0.1:1", "https://127.0.0.1:1", \
            "https://example.test", f"ftp://127.0.0.1:{port}", f"https://127.0.0.1:{port}.example.test":
        check(server.status(run, body, Origin=origin) == 403, origin)
    check(server.status(run, body, Host="localhost:9", Origin="http://localhost:9") == 200)
    # As the port forwarding of an editor sends them.
    check(server.status(run, body, Host="localhost:9", Origin="https://localhost:9") == 200)
    check(server.status(run, body, Host="example.test", Origin="https://example.test") == 403)
    check(server.status(page + "?id=1&vscodeBrowserReqId=2") == 200)
    check(server.status("/?" + page) == server.status("/?" + run, body) == 403)
    check(server.status(run + "?impl=secret", body) == 200)
    with socket.create_connection(("127.0.0.1", port)) as raw:
        raw.sendall(f"GET {page} HTTP/1.0\r\n\r\n".encode())
        check(b" 403 " in raw.makefile("rb").readline(), "no Host")
    Path("secret").write_text("x")
    for route in "secret", "../secret", "%2e%2e/secret", "secret?run", "run/":
        check(server.status(page + route) == server.status(page + route, body) == 404, route)
    check(server.status(run) == 404 and server.status(run, body, "PUT") == 501)
    check(server.ask("run", body.ljust(1 << 18))["runs"][0]["verdict"] == "pass")
    check(server.status(run, "", **{"Content-Length": str((1 << 18) + 1)}) == 413)
    check(server.status(page, Cookie="x" * 33000) in (400, 413))
    for text in "", "{", "secret", scenario([{"do": "crash", "server": 3}]):
        answer = server.ask("run", text)
        check("runs" not in answer and answer["messages"].count("\n") == 1, answer)


def same_hashes(server):
    for story in sorted((ROOT / "tester/debug/playground/stories").iterdir()):
        text = json.dumps(scenario_of(read_story(story.stem)))
        Path("story.json").write_text(text)
        said = subprocess.check_output([sys.argv[1], "run", "story.json"], text=True)
        check(server.ask("run", text)["hash"] in said, said)


def rows_until(run, end):
    """When which server has changed or sent something, before that time."""
    at, found = 0, []
    for kind, _, since, lane, *_ in run["rows"]:
        at += since
        found += [(at, kind, lane)] if at < end else []
    return found


def slow_runs(server):
    """The page cuts a run short at a click, and counts on the same past."""
    start = [{"do": "time_out", "server": 0}]
    whole = server.run(start + [{"do": "run", "ms": 3000}])["runs"][0]
    at, messages = 0, []
    for kind, _, since, _, _, *numbers in whole["rows"]:
        at += since
        if kind == STEP:
            begin = at
        elif kind == MESSAGE:
            messages.append((at, numbers))
    flights = [numbers[1] for sent, numbers in messages if begin < sent < begin + 2900000]
    check(len(flights) > 40 and 20000 <= min(flights) and max(flights) <= 29000, flights)
    for ms in 1, 15, 29, 45, 229, 1234:
        part = server.run(start + [{"do": "run", "ms": ms}])["runs"][0]
        check(rows_until(part, begin + ms * 1000) == rows_until(whole, begin + ms * 1000), ms)
    # The votes set out after 14 ms, and a stop must not shorten their flight.
    for spans, leads in ([15, 16], False), ([15, 30], True):
        steps = start + [{"do": "run", "ms": ms} for ms in spans]
        rows = server.run(steps)["runs"][0]["rows"]
        last_end = max(i for i, row in enumerate(rows) if row[0] == STEP_END)
        check(any(row[0] == STATE and row[5:6] == [2] for row in rows[:last_end]) == leads, spans)
        left = server.ask("timers", scenario(steps))["timers"]
        check((left[0] == -1 if leads else left[0] > 100) and min(left[1:]) > 100, ("only election timers count", left))
    down = server.ask("timers", scenario([{"do": "crash", "server": 1}]))
    check(down["timers"][1] == -1 < down["timers"][0] and "runs" not in down, down)


def edit(server, statement):
    """Return the answer for an example whose candidates execute this statement."""
    Path("raft.c").write_text("#include <stdio.h>\n" + EXAMPLE.replace("rf->term++;", "rf->term++;" + statement))
    return server.run(ELECTION)


def edits(server):
    broken = server.run(ELECTION)
    check("runs" not in broken and "raft.c:" in broken["messages"] and "oops" in broken["messages"], broken)
    printing = edit(server, 'puts("</script><img src=x>"); fflush(stdout);')
    check(printing["runs"][0]["verdict"] == "pass" and "</script><img src=x>" in printing["output"], printing)
    check(broken["stamp"] != printing["stamp"] == server.ask("stamp")["stamp"])
    check(b"<" not in server.send(server.url.path + "run", scenario(ELECTION)).getresponse().read())
    run = edit(server, "*(volatile int *)8 = 0;")["runs"][0]
    check(run["verdict"] == "crash" and "start_election (raft.c:" in run["where"], run)
    Path("raft.c").unlink()
    check("raft.c" in server.run(ELECTION)["messages"])


def loops(server):
    Path("raft.c").write_text(EXAMPLE.replace("rf->term++;", "for (;;) {}"))
    check(server.run([{"do": "heal"}])["runs"][0]["verdict"] == "pass")
    first = server.send(server.url.path + "run", scenario(ELECTION))
    while len(family := descendants(server.process.pid)) < 2:
        time.sleep(0.01)
    sockets = {name for name in opened(server.process.pid) - opened(os.getpid()) if "socket" in name}
    check(sockets and not any(sockets & opened(pid) for pid in family), "no socket is inherited")
    check(server.run([{"do": "heal"}])["runs"][0]["verdict"] == "pass")
    # On a busy machine, the first run may have reached its limit already.
    check(first.getresponse().status in (409, 200))
    while descendants(server.process.pid):
        time.sleep(0.01)
    run = server.run(ELECTION)["runs"][0]
    check(run["verdict"] in ("livelock", "not judged") and "start_election" in json.dumps(run), run)
    run = edit(server, 'for (int i = 0; i < 100000; i++) lab_log("x", "%d' + "x" * 900 + '", i);')["runs"][0]
    check(run["left_out"][3] > 90000 or run["verdict"] == "livelock", "a flood of log lines is left out")


def refuses(message):
    said = subprocess.run([sys.argv[1], "play"], capture_output=True, text=True, timeout=600)
    check(said.returncode == 2 and message in said.stderr and said.stderr.count("\n") == 1, said)


def in_container():
    """A published port arrives at another address than 127.0.0.1, with the browser's headers."""
    os.environ["RAFTLAB_PUBLISHED_PORT"] = "8000"
    Path("/sys/class/net/lo").mkdir()
    with Server(address="127.0.0.2") as published:
        check(published.url.netloc == "127.0.0.1:8000", published.url)
        guards(published)
        check(published.status(published.url.path, Host="127.0.0.2:8000") == 403)
    with Server("--port", "8001") as other:
        check(listens_on(other) == [f"0100007F:{8001:04X}"], "a port that is not published stays local")
    Path("/sys/class/net/eth0/device").mkdir(parents=True)
    refuses("would be open to the network")
    shutil.rmtree("/sys/class/net/eth0")
    Path("/sys/class/net/lo").rmdir()  # without /sys, nothing is known
    refuses("would be open to the network")
    for text in "yes", "0", "65536":
        os.environ["RAFTLAB_PUBLISHED_PORT"] = text
        refuses(f"RAFTLAB_PUBLISHED_PORT '{text}': must be")


if sys.argv[2:] == ["container"]:
    in_container()
    print(f"{passed} passed, 0 failed")
    sys.exit()
with Server() as reference:
    check(listens_on(reference) == [f"0100007F:{reference.url.port:04X}"], "it listens on 127.0.0.1 alone")
    guards(reference)
    same_hashes(reference)
    slow_runs(reference)
    busy = subprocess.run([sys.argv[1], "play", "--port", str(reference.url.port)], capture_output=True, text=True)
    check(busy.returncode == 2 and "choose another --port" in busy.stderr, busy)
Path("raft.c").write_text(EXAMPLE + "oops")
with Server("--impl", "raft.c") as own:
    check(own.url.path != reference.url.path and len(own.url.path) == 34)
    edits(own)
    loops(own)
# As in a handout, no reference service lies beside this copy.
with Server("--impl", Path(sys.argv[1]).with_name("raft.so"), program=shutil.copy(sys.argv[1], "./alone")) as alone:
    answer = alone.ask("run", json.dumps({**json.loads(scenario(ELECTION)), "clerks": 2}))
    check('run "make play" in kvraft/' in answer["messages"], answer)
print(f"{passed} passed, 0 failed")
