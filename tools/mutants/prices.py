#!/usr/bin/env python3
"""Measures what the mutants of a lower lab cost in the labs that run on it (docs/grading.md).

Usage: tools/mutants/prices.py [--each COUNT] [--seed SEED] [STACK | PATCH]...

It grades each mutant below the reference of an upper lab, with one seed of each test, and prints
a row of a table. It fails if a point is lost by a rule that only the lower lab has, or if the
mutant loses nothing in its own lab. --each draws so many mutants for each stack, by --seed.
A stack is named as in shardctrler/shardkv. JOBS is the number of mutants that run at once.
"""
import argparse
import json
import random
import re
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Iterator, NamedTuple

import judge
from judge import Json, Patch


class Layer(NamedTuple):
    rubric: str  # the argument of --lab
    parts: tuple[str, ...]  # its items are in one of these parts, or need one
    folder: str  # of its reference
    files: str = ""  # a pattern for the files of its mutants, if a layer runs on it
    rules: str = ""  # a pattern for the codes that no layer above may fail by
    also_tested_in: tuple[str, ...] = ()  # other parts of its own lab


LAYERS = {
    "raft": Layer("raft", ("2A", "2B", "2C", "2D"), "raft", "raft/.*|tests/plugins/compact/.*",
                  "E20[3489]|E21[1-4]|E30[3-9]|E31.|E40[125]|E805"),
    "rsm": Layer("kvraft", ("RSM",), "kvraft", "kvraft/rsm.*", "E60.", ("3A", "3B")),
    "kvraft": Layer("kvraft", ("3A", "3B"), "kvraft"),
    "kvraft1": Layer("kvraft1", ("kvraft1",), "course/labs/kvraft1/solution"),
    "shardctrler": Layer("shard", ("shardctrler",), "course/labs/shardctrler/solution", "course/labs/shardctrler/solution/.*", "E505|E53[1-4]|E805"),
    "shardkv": Layer("shard", ("shardkv",), "course/labs/shardkv/solution"),
    "kvsrv1": Layer("kvsrv1", ("kvsrv1",), "course/labs/kvsrv1/solution", r"course/labs/kvsrv1/solution/(clerk|server|table)\.c", "E50[13]|E51[23]|E805"),
    "lock": Layer("kvsrv1", ("lock",), "course/labs/kvsrv1/solution"),
    "shardkv1": Layer("shardkv1", ("5A", "5B", "5C"), "course/labs/shardkv1/solution"),
    "views": Layer("pb", ("views",), "course/labs/pb/solution", r".*/solution/viewservice\.c", "PB[1-4]"),
    "replicas": Layer("pb", ("replicas",), "course/labs/pb/solution"),
    "peers": Layer("paxos", ("peers",), "course/labs/paxos/solution", r".*/solution/paxos\.c", "PX[1-8]"),
    "store": Layer("paxos", ("store",), "course/labs/paxos/solution"),
}
STACKS = ("raft/rsm", "raft/kvraft", "raft/kvraft1", "raft/shardctrler", "raft/shardkv", "raft/shardkv1",
          "rsm/kvraft1", "rsm/shardkv1", "shardctrler/shardkv", "kvsrv1/lock", "kvsrv1/shardkv1",
          "views/replicas", "peers/store")
BUDGET_S = 20


def patched_files(patch: Patch) -> list[str]:
    return re.findall(r"^\+\+\+ [^/]*/(\S+)", patch.diff, re.M)


def belongs_to(patch: Patch, stack: str) -> bool:
    """A breach of Raft's safety, or a memory error, may cost points anywhere. The groups of
    shardkv1's reference share the table of kvsrv1, so a bug there is in both layers."""
    lower = stack.split("/")[0]
    files = patched_files(patch)
    if not patch.cases or patch.get("Why") or patch.get("Harm") in ("none", "warning"):
        return False
    if lower == "raft" and patch.get("Harm") not in ("progress", "cost", "race"):
        return False
    if stack == "kvsrv1/shardkv1" and "course/labs/kvsrv1/solution/table.c" in files:
        return False
    return all(re.fullmatch(LAYERS[lower].files, name) for name in files)


def rubric_of(layer: Layer, with_races: bool) -> Json:
    """Returns the layer's share of its built-in rubric, without the search and the cap."""
    whole = judge.ask("rubric", "--lab", layer.rubric, "--expand")
    parts = [{**part, "tests": [row for row in part["tests"]
                                if ("test" in row or (with_races and "races" in row)) and
                                row.get("needs", part["name"]) in layer.parts]} for part in whole["parts"]]
    return {"seeds": whole["seeds"], "budget_s": BUDGET_S, "excused_tests": 0,
            "parts": [part for part in parts if part["tests"]]}


def plant_below(patch: Patch, upper: Layer, out: Path, *flags: str) -> Path:
    sources: set[Path] = set()
    if not patch.lab_option:  # on labapi/, one folder holds both layers
        sources.update(map(Path, judge.output_of("tools/manifest.sh", "sources", upper.folder).split()))
        sources.update(Path(upper.folder).glob("*.c"), map(Path, patched_files(patch)))
    if patch.lab == "raft":
        sources.update(Path(patch.design).glob("*.[ch]"))
    compiler = [*judge.CC, *judge.output_of(judge.LAB, "flags", *flags).split()]
    return judge.build(patch.path, patch.text, out, compiler, sorted(sources))


def grade_above(patch: Patch, upper: Layer, folder: Path) -> Json:
    has_race = patch.get("Harm") == "race"
    rubric = rubric_of(upper, has_race)
    for part in rubric["parts"]:
        part["tests"] = [{**row, "seeds": 1} for row in part["tests"]]
    (folder / "rubric.json").write_text(json.dumps(rubric))

    options: list[object] = ["--impl", plant_below(patch, upper, folder / "stack.so"), *patch.lab_option]
    if has_race:
        options += ["--race-impl", plant_below(patch, upper, folder / "race.so", "--race")]
    return judge.raftlab("grade", "--rubric", folder / "rubric.json", *options,
                         "--no-judge", "--no-diagnosis").finished().report


def own_loss(patch: Patch, lower: Layer) -> Json:
    """Finds a test of the lower layer's grade that the mutant fails. Its patch's tests go first."""
    has_race = patch.get("Harm") == "race"
    rubric = rubric_of(lower._replace(parts=lower.parts + lower.also_tested_in), has_race)
    plan = [(test, row.get("seeds", rubric["seeds"])) for part in rubric["parts"] for row in part["tests"]
            for test in (row.get("races", []) if has_race else [row["test"]])]
    named = " ".join(case.get("Test") for case in patch.cases).split()

    with TemporaryDirectory() as folder:
        options = [*judge.planted(patch, folder), "--policy=mixed", "--lab-state=warn", "--no-diagnosis"]
        for test, seeds in sorted(plan, key=lambda each: each[0] not in named):
            if judge.raftlab("test", test, "--seeds", seeds, "--fail-fast", *options).finished().failures():
                return {"test": test}
    return {"test": ""}


def price_above(patch: Patch, upper: Layer) -> Json:
    with TemporaryDirectory() as folder:
        report = grade_above(patch, upper, Path(folder))
    if report.get("status") != "graded":
        raise judge.Refusal(f"{patch.path} was not graded: {report.get('problem')}")

    rows = report["tests"]
    return {"lost": report["points"] - report["points_earned"], "points": report["points"],
            "failures": {row["name"]: row.get("failure", {}).get("code", row["verdict"])
                         for row in rows if row["points_earned"] < row["points"] and "blocked_by" not in row},
            "warned": sum(each.get("rule") == "a flaw in a lower layer" for row in rows
                          for result in row.get("tests", [row]) for each in result.get("warnings", []))}


def measure(stack: str, patch: Patch) -> tuple[str, list[str]]:
    """Returns a row of the table, and the breaches of the law."""
    lower, upper = (LAYERS[name] for name in stack.split("/"))
    inputs = judge.digest_of_files("tools/mutants/prices.py", "course/labs/*/tests/*", "course/labs/*/rubric.json",
                                   f"{upper.folder}/*.[ch]", f"{patch.design}/*.[ch]"), patch.text
    own = judge.kept(lambda: own_loss(patch, lower), inputs, lower)["test"]
    price = judge.kept(lambda: price_above(patch, upper), inputs, stack)

    wrong = [f"{test} fails by {code}, a rule of the lower layer"
             for test, code in price["failures"].items() if re.fullmatch(lower.rules, code)]
    wrong += [] if own else ["it loses nothing in its own layer"]
    codes = ", ".join(f"{code} ({count})" for code, count in Counter(price["failures"].values()).most_common())
    return f"| {stack} | {patch.name} | {own} | {price['lost']:g} of {price['points']:g} | {codes} | {price['warned']} |", wrong


def chosen(names: list[str], each: int, seed: int) -> Iterator[tuple[str, Patch]]:
    paths = [Path(name) for name in names if name not in STACKS]
    for path in paths:
        if not path.is_file():
            raise judge.Refusal(f"{path} is neither a patch nor one of {', '.join(STACKS)}")

    patches = [judge.read(path) for path in paths] or judge.mutants()
    for stack in [name for name in names if name in STACKS] or STACKS:
        own = [patch for patch in patches if belongs_to(patch, stack)]
        drawn = random.Random(f"{stack} {seed}").sample(own, each) if 0 < each < len(own) else own
        yield from ((stack, patch) for patch in drawn)


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--each", type=int, default=0)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("names", nargs="*")
    options = parser.parse_args(arguments)
    pairs = list(chosen(options.names, options.each, options.seed))
    if not pairs:
        raise judge.Refusal("none of these patches is in the lower layer of such a stack")

    print("| stack | mutant | fails below | points lost above | rules (tests) | tests that warn |\n" + "|---" * 6 + "|")
    failed = 0
    with judge.pool() as workers:
        for row, wrong in workers.map(lambda pair: measure(*pair), pairs):
            print(row, *(f"not ok: {each}" for each in wrong), sep="\n", flush=True)
            failed += bool(wrong)
    print(f"{len(pairs) - failed} passed, {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    judge.run_in_root(main, refused=2)
