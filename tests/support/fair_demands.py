#!/usr/bin/python3
"""Checks that a correct solution passes any faults that are followed by a demand.

Usage: fair_demands.py PROGRAM TABLE FOLDER [--thirds N] [--mixtures N] [--seed N]

TABLE is the output of tests/e2e/step_table.c. Any row that is not listed below counts as a fault, so a new step is tested
without a change here. Each fault is played alone, on all servers and at its limits, in --thirds of every three frames that can have it.
Every frame gets N mixtures. A failure prints its scenario, for "raftlab run".
"""
import argparse
import itertools
import json
import random
import subprocess
import sys
from pathlib import Path

from demand_frames import FRAMES

DEMANDS = {False: {"agree", "catch_up", "settle", "demand"},
           True: {"settle", "demand", "demand_shard", "demand_keys", "demand_move"}}
# By whether the table is like_steps.def. "expect" ends no fault, and no reference tolerates "erase_disk".
NO_FAULTS = {
    False: {"elect", "stand", "lead", "submit", "release", "snapshot", "append", "get", "change", "wait", "time_out",
            "deliver", "lose", "copy", "offer", "expect", "transfer", "read_index", "begin_put", "begin_get",
            "begin_append", "put", "increment", "load", "join", "leave", "move", "write", "read", "add", "remove"},
    True: {"test", "episode", "work", "start_order", "erase_disk", "wait", "configuration", "keep_writing", "keep_reading"},
}
OF_GROUPS = {"crash", "restart", "isolate", "heal"}
UNDRAWN_KEYS = {"do", "note", "may_refuse", "after_ms", "at_ns"}
# A run that meets its demand is still "not applicable" unless some fault has had an effect.
HARMLESS = {"do": "jump", "server": 0, "ms": 1}
REFUSED, TRIES = 2, 50


def is_fault_of(frame, row):
    word, keys, is_like = row["word"], row["keys"], frame.kind == "like"
    if row["like"] != is_like or word in DEMANDS[is_like] | NO_FAULTS[is_like] | frame.without:
        return False
    if frame.kind == "like":
        return "await" not in keys  # which every call has
    if frame.kind == "groups":
        return word in OF_GROUPS
    if frame.kind == "timed":
        return "at_ns" in keys
    return word != "isolate" and not keys.get("at_ns", {}).get("needed")


# ---- Values ----

def limits_of(frame, name, key):
    """The least and the greatest number for a key."""
    if name == "clerk":
        return 1, 1  # the one that works
    if name == "nth":
        return 1, 5
    if name == "s":
        return 1, 20  # an hour of "pass_time" would only cost CPU time
    if name == "for_ms":
        return 1, 1000000
    if key["type"] == "number":
        return key["least"], key["most"]
    return 1, 20000 if frame.kind == "like" else 2000


def worst_values(frame, name, key):
    servers = list(frame.servers)
    if key["type"] == "faults":
        return [["lost"], key["words"][2:10]] if frame.kind == "like" else [["lost"]]
    if key["words"]:
        return [word for word in key["words"] if (frame.kind, word) != ("timed", "held")]  # the reader refuses that
    if key["type"] in ("number", "count", "ms"):
        least, most = limits_of(frame, name, key)
        return [least, most] if least < 0 or name == "nth" else [most]
    return {"side": [servers[:1]], "set": [servers, servers[:1]], "group": [1], "groups": [[1, 2]], "flag": [True],
            "method": ["message"]}[key["type"]]


def draw_value(rng, frame, name, key):
    if key["type"] == "server":
        return rng.choice(frame.servers)
    if key["type"] in ("set", "side"):
        return sorted(rng.sample(frame.servers, rng.randint(1, len(frame.servers))))
    if key["type"] == "faults":
        return rng.sample(key["words"][:10 if frame.kind == "like" else 2], 2)
    if key["type"] in ("number", "count", "ms") and rng.random() < 0.6:
        least, most = limits_of(frame, name, key)
        return max(least, rng.randint(least, most) >> rng.randrange(8))
    return rng.choice(worst_values(frame, name, key))


# ---- Faults ----

def worst_faults(frame, row):
    """Yields lists of steps, each of which has one fault strike every server or link."""
    keys = {name: key for name, key in row["keys"].items() if name not in UNDRAWN_KEYS and
            (key["needed"] or name in ("server", "most_ms") or ("every" in row["keys"] and name in ("every", "for_ms")))}
    places = [name for name, key in keys.items() if key["type"] == "server"]
    others = [name for name in keys if name not in places]

    for values in itertools.product(*(worst_values(frame, name, keys[name]) for name in others)):
        yield [{"do": row["word"], **dict(zip(places, servers)), **dict(zip(others, values))}
               for servers in itertools.permutations(frame.servers, len(places))]


def draw_fault(rng, frame, row):
    names = [name for name, key in row["keys"].items()
             if name not in UNDRAWN_KEYS and (key["needed"] or name == "server" or rng.random() < 0.4)]
    # Perhaps nobody leads, and the reader refuses the other keys in these kinds of scenario.
    unfit = {"leader"} | {"steered": {"for_ms"}, "timed": {"only"}}.get(frame.kind, set())
    if "every" in row["keys"]:
        names += ["every", "for_ms", "next"]
        unfit = rng.choice([{"next", "nth"}, {"every", "for_ms"}])
    return {"do": row["word"], **{name: draw_value(rng, frame, name, row["keys"][name]) for name in names if name not in unfit}}


def scenario_of(frame, parts):
    """`parts` has pairs of a wait in ms and a list of steps."""
    steps, now_ms = [], 1
    for wait_ms, part in [(0, frame.begin + [HARMLESS] * (frame.kind == "like")), *parts]:
        now_ms += wait_ms
        for i, step in enumerate(part):
            steps.append(dict(step))
            if frame.kind == "timed":
                steps[-1]["at_ns"] = now_ms * 1000000
            elif frame.kind == "like" and i == 0 and wait_ms:
                steps[-1]["after_ms"] = wait_ms
            elif frame.kind == "steered" and part is not frame.end:
                steps[-1]["may_refuse"] = True
    return {"format": "raftlab-scenario/1", "title": frame.name, **frame.head, "steps": steps}


def draw_mixture(rng, frame, rows):
    parts = [[draw_fault(rng, frame, row)] for row in rows]
    if rng.random() < 0.5:  # the faults meet at one server
        victim = rng.choice(frame.servers)
        parts = [[{**step, "server": victim} if "server" in step else step] for step, in parts]
    parts.insert(rng.randint(0, len(parts)), frame.work)
    return scenario_of(frame, [(rng.choice([0, 0, 10, 300, 2000]), part) for part in [*parts, frame.end]])


# ---- Runs ----

class Player:
    def __init__(self, program, folder):
        self.program, self.file = program, folder / "fair.json"
        self.passed = self.failed = 0

    def play(self, frame, scenario, seed):
        self.file.write_text(json.dumps({**scenario, "seed": str(seed)}))
        return subprocess.run([self.program, "run", self.file, "--no-diagnosis", "-j", "1", *frame.options],
                              capture_output=True, text=True, check=False)

    def count(self, holds, *details):
        self.passed += holds
        self.failed += not holds
        if not holds:
            print("not ok:", *details, flush=True)

    def judge(self, result):
        """Status 0 is a pass, because a single run that is not applicable has status 3."""
        self.count(result.returncode == 0, self.file.read_text(), "\n" + result.stdout + result.stderr)


def check_frames(player, table):
    for row in table:
        frames = [frame for frame in FRAMES if (frame.kind == "like") == row["like"]]
        ends = [step for frame in frames for step in frame.end if step["do"] == row["word"]]
        if row["word"] in DEMANDS[row["like"]]:
            goals = row["keys"]["what"]["words"] if row["like"] and "what" in row["keys"] else []
            player.count(bool(ends) and set(goals) <= {step.get("what") for step in ends}, "no frame demands", row["word"])
        elif row["word"] not in NO_FAULTS[row["like"]] and "await" not in row["keys"]:
            player.count(any(is_fault_of(frame, row) for frame in frames), "no frame has", row["word"])


def play_worst(player, frame, row, seed):
    for steps in worst_faults(frame, row):
        scenario = scenario_of(frame, [(1500, steps), (10, frame.work), (1500, frame.end)])
        player.judge(player.play(frame, scenario, seed))


def play_mixture(player, frame, rows, seed):
    """Few kinds make up a mixture, so that they meet. One that the reader refuses is drawn again."""
    rng = random.Random(f"{frame.name} {seed}")
    for _ in range(TRIES):
        chosen = rng.choices(rng.choices(rows, k=5), k=rng.randint(3, 12))
        result = player.play(frame, draw_mixture(rng, frame, chosen), seed)
        if result.returncode != REFUSED:
            break
    player.judge(result)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("program")
    parser.add_argument("table", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--thirds", type=int, default=3)
    parser.add_argument("--mixtures", type=int, default=0)
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_args()
    table = [json.loads(line) for line in args.table.read_text().splitlines()]
    player = Player(args.program, args.folder)

    check_frames(player, table)
    for row in table:
        frames = [frame for frame in FRAMES if is_fault_of(frame, row)]
        random.Random(f"{row['word']} {args.seed}").shuffle(frames)
        for turn, frame in enumerate(frames):
            if turn % 3 < args.thirds:
                play_worst(player, frame, row, args.seed)

    for frame in FRAMES:
        rows = [row for row in table if is_fault_of(frame, row)]
        for seed in range(args.seed, args.seed + args.mixtures):
            play_mixture(player, frame, rows, seed)

    print(f"{player.passed} passed, {player.failed} failed")
    return player.failed > 0


if __name__ == "__main__":
    sys.exit(main())
