#!/usr/bin/python3
"""Adds drawn steps to timed scenarios, and checks a law about them.

Usage: drawn_steps.py PROGRAM fair FIRST COUNT LAB[:PLUG-IN]...    a correct solution gets no failure or warning
       drawn_steps.py PROGRAM hunted FIRST COUNT LAB[:PLUG-IN]...  nor a finding in ten variations of such a scenario
       drawn_steps.py PROGRAM clicked FIRST COUNT LAB[:PLUG-IN]... nor in steps without times, as the playground's
       drawn_steps.py PROGRAM needed FIRST COUNT PLUG-IN           shrink leaves only steps that are needed

The plug-in of "needed" votes without comparing logs. Cases are numbered from FIRST.
"""
import json
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

sys.dont_write_bytecode = True
from drawn_options import draw_options  # noqa: E402

PROGRAM, LAW, FIRST, COUNT, *SOLUTIONS = sys.argv[1:]
MS = 10**6
POINTS = ["before save", "after save", "before send", "after send", "before reply", "after reply"]
SHRINK_SEEDS = 20
FAIR_SEEDS = 4
counts = Counter()


def run(*words):
    return subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, check=False)


def saved(*options):
    result = run("run", *options, "-o", "drawn.json", "--no-diagnosis")
    assert result.returncode != 2, result.stderr
    return json.loads(Path("drawn.json").read_text())


def write(scenario, steps):
    Path("drawn.json").write_text(json.dumps(scenario | {"steps": sorted(steps, key=lambda step: step["at_ns"])}))
    return "drawn.json"


def draw_step(draw, lab, servers, number):
    who, other = (draw.choice(["leader", "leader", "follower", "follower2", *range(servers)]) for _ in range(2))
    steps = [{"do": "crash_at", "server": who, "point": draw.choice(POINTS), "nth": draw.choice([1, 2, 7])},
             {"do": "crash", "server": who}, {"do": "restart", "server": who}]
    if not lab.startswith("kv"):
        steps += [{"do": "snapshot", "server": who}] * 2
    if lab == "fullraft":
        gone = draw.randrange(servers)
        steps += [{"do": "add", "servers": [gone]}, {"do": "remove", "servers": [who, *([gone] * (who != gone and draw.random() < 0.3))]}] * 2
        steps += [{"do": "transfer", "to": draw.choice(["follower", other])}, {"do": "read_index", "server": who},
                  {"do": "change", "server": "leader", "command": f"c{number}", "learners": draw.choice([[], [gone]]),
                   "voters": [server for server in range(servers) if server != gone]}] * 2
    elif lab.startswith("kv"):
        call = {"clerk": number % 4, "key": "k", "with": draw.choice([[], [who]])}
        steps += [{"do": "begin_get", **call}, {"do": "begin_put", "command": f"c{number}", **call}] * 2
    else:
        steps += [{"do": "offer", "command": f"c{number}", "count": draw.choice([1, 50])}]
    return draw.choice(steps) | {"at_ns": draw.choice([2500, 2501, 4000, 6000, 9999]) * MS}


def is_blameless(file, impl, *options):
    result = run("run", file, "--seeds", FAIR_SEEDS, "--no-diagnosis", "--json", "report.json", *options,
                 *(["--impl", impl] if impl else []))
    if result.returncode not in (0, 3):
        return False, result.stderr + result.stdout

    runs = json.loads(Path("report.json").read_text())["tests"][0]["runs"]
    counts.update(runs=len(runs), passed=sum(one["verdict"] == "pass" for one in runs))
    return not any("notes" in one for one in runs), result.stdout


def draw_story(draw, lab):
    options = ["--lab", lab, *draw_options(draw, lab), *draw.choice([[], ["--unreachable", "hang"]])]
    scenario = saved(*options, *(draw.choice([[], ["--clerks", draw.choice([1, 8])]]) if lab.startswith("kv") else []))
    servers = scenario["servers"]
    steps = scenario["steps"] + [draw_step(draw, lab, servers, number) for number in range(draw.randint(1, 4))]

    if draw.random() < 0.3:
        steps = [step for step in steps if step["do"] != "demand"]
    if not lab.startswith("kv") and draw.random() < (0.5 if lab == "fullraft" else 0.1):
        scenario["voters"] = sorted(draw.sample(range(servers), draw.randint(2, servers)))
    return write(scenario, steps)


def is_fair(draw, solution):
    lab, _, impl = solution.partition(":")
    return is_blameless(draw_story(draw, lab), impl, "--policy", "mixed")


def is_fair_when_hunted(draw, solution):
    lab, _, impl = solution.partition(":")
    with tempfile.TemporaryDirectory() as folder:
        result = run("hunt", draw_story(draw, lab), "--seed", draw.randrange(10**6), "--seeds", 1, "--shrink-seconds", 0,
                     "-o", folder, *(["--impl", impl] if impl else []))
    if result.returncode not in (0, 3):
        return False, result.stderr + result.stdout

    runs, passed = map(int, re.search(r"in (\d+) runs?, of which (\d+) passed", result.stdout).groups())
    counts.update(runs=runs, passed=passed)
    return True, result.stdout


def draw_click(draw, lab, servers, number):
    one, other = draw.sample(range(servers), 2)
    message = {"from": one, "to": other}
    command = {"command": f"c{number}"}
    call = {"do": "begin_put", "clerk": number % 2, "key": "k"} if lab.startswith("kv") else {"do": "offer"}
    return draw.choice([
        *({"do": "wait", "ms": ms} for ms in (50, 1000, 1000, 3000)), {"do": "run", "ms": 700},
        call | command, call | command, {"do": "time_out", "server": one},
        {"do": "partition", "with": [one]}, {"do": "heal"},
        {"do": "link", **message, "state": draw.choice(["cut", "held", "open"])},
        {"do": draw.choice(["deliver", "deliver", "lose", "copy"]), **message},
        {"do": "crash", "server": one}, {"do": "restart", "server": one},
        {"do": "crash_at", "server": one, "point": draw.choice(POINTS), "nth": 2},
        {"do": "slow", "server": one, "part": draw.choice(["disk", "service", "network"]), "ms": 300},
        {"do": "disturb", "servers": [one, other], "faults": ["lost"], "per_1000": 500},
    ]) | {"may_refuse": True}


def is_fair_when_clicked(draw, solution):
    lab, _, impl = solution.partition(":")
    servers = draw.choice([3, 3, 5])
    scenario = {"format": "raftlab-scenario/1", "title": "drawn", "servers": servers}
    scenario |= {"raft": {}, "fullraft": {"voters": [*range(servers)]}}.get(lab, {"service": lab, "clerks": 2})

    steps = [draw_click(draw, lab, servers, number) for number in range(draw.randint(5, 25))]
    steps += draw.choice([[], [{"do": "demand", "what": "progress"}]])
    Path("drawn.json").write_text(json.dumps(scenario | {"steps": steps}))
    return is_blameless("drawn.json", impl)


def draw_irrelevant(draw):
    at_ms = draw.choice([1500, 3000, 9000])
    name, value = draw.choice([("--slow", "follower:5ms"), ("--slow-disk", "0:2ms"), ("--slow-apply", "1:3ms"),
                               ("--pause", "2"), ("--delay", "1-3ms"), ("--drop", "1%")])
    return [name, f"{value}@{at_ms}ms-{at_ms + draw.choice([50, 400])}ms"]


def fails(file, impl, *seeds):
    return run("run", file, "--impl", impl, "--no-diagnosis", "--json", "report.json", *seeds).returncode == 1


def has_only_needed_steps(draw, impl):
    noise = [word for _ in range(draw.randint(2, 4)) for word in draw_irrelevant(draw)]
    scenario = saved("--servers", 3, "--partition", "follower@2s-5s", "--crash", "leader@4900ms-8s", *noise)
    if not fails(write(scenario, scenario["steps"]), impl, "--seeds", 50, "--fail-fast"):
        return False, "no seed shows the bug"
    said = run("shrink", "--seconds", 3600).stdout
    result = json.loads(Path("shrunk.json").read_text())
    steps, rule = result["steps"], result["breaks"]["rule"]
    if "each is needed" not in said or any(step["do"] in ("slow", "stall", "delay", "disturb") for step in steps):
        return False, said

    for i in range(len(steps) if len(steps) > 1 else 0):
        Path("less.json").write_text(json.dumps(result | {"steps": steps[:i] + steps[i + 1:]}))
        for seeds in [("--seed", result["seed"])] + [("--seed", 1, "--seeds", SHRINK_SEEDS)] * ("at_ns" in steps[0]):
            if fails("less.json", impl, *seeds) and f'"{rule}"' in Path("report.json").read_text():
                return False, f"{said}\nstep {i + 1} is not needed"
    return fails("shrunk.json", impl), said


LAWS = {"fair": is_fair, "hunted": is_fair_when_hunted, "clicked": is_fair_when_clicked, "needed": has_only_needed_steps}
results = []
for place, solution in enumerate(SOLUTIONS):
    for number in range(int(FIRST), int(FIRST) + int(COUNT)):
        holds, detail = LAWS[LAW](random.Random(f"{place} {number}"), solution)
        results.append(holds)
        if not holds:
            print(solution, Path("drawn.json").read_text(), detail, sep="\n", flush=True)
if LAW != "needed":
    print(f"{counts['passed']} of {counts['runs']} runs were applicable")
    assert counts["passed"], "nothing was tested"
print(f"{sum(results)} passed, {results.count(False)} failed")
sys.exit(not all(results))
