#!/usr/bin/env python3
"""make bench PART=waits: the commands that a student types most, against release 0.9.

Usage: tools/bench_waits.py FIGURES.json [ROW...]

Each row gives the CPU time of two commands that ran at the same time on one core, and
their ratio. OLD names a built tree of 0.9; by default one is built from git.
"""
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Callable, NamedTuple

from bench_grade import COMPACT, CORE, NEW, ROOT, old_program, output

RAFTS = {"compact": COMPACT, "grown": ROOT / "tests/data/grown/raft.c"}


class Command(NamedTuple):
    folder: Path
    words: list[str]
    shows: str = " passed, 0 failed"  # the time of a command that ended early would be wrong


Pair = tuple[Command, Command]


def cpu_of_pair(pair: Pair) -> list[float]:
    """One core would make raftlab run one test at a time, so a row that cares passes -j."""
    running = []
    for command in pair:
        with open(command.folder / "log", "wb") as log:
            running.append(subprocess.Popen(["taskset", "-c", str(CORE), "make", "-s", *command.words],
                                            cwd=command.folder, stdout=log, stderr=log))

    spent = []
    for command, process in zip(pair, running):
        _, process.returncode, usage = os.wait4(process.pid, 0)
        shown = (command.folder / "log").read_text(errors="replace")
        if command.shows not in shown:
            sys.exit(f"{shown}\nbench: make {' '.join(command.words)} did not show '{command.shows}'")
        spent.append(usage.ru_utime + usage.ru_stime)
    return spent


def new_folder(program: Path, sources: dict[str, str], lab: str = "raft") -> Path:
    """The sources replace the skeleton, and are compiled."""
    folder = Path(tempfile.mkdtemp(dir=".")).resolve() / "mine"
    output(program, "new", "--lab", lab, folder)
    (folder / f"{lab}.c").unlink()
    for name, text in sources.items():
        (folder / name).write_text(text)

    plugins = ["raft.so", "raft-race.so"] if lab == "raft" else ["build/lab.so"]
    output("make", "-sC", folder, *plugins, "build/lines.so")
    return folder


def patched(patch: str) -> dict[str, str]:
    return {"raft.c": output("patch", "-so", "-", COMPACT, ROOT / patch)}


def against_old(sources: dict[str, str], words: list[str], lab: str = "raft", **shows: str) -> Pair:
    old, new = (new_folder(program, sources, lab) for program in (old_program("0.9"), NEW))
    return Command(old, words, **shows), Command(new, words, **shows)


def raft_target(raft: Path, target: str) -> Callable[[], Pair]:
    return lambda: against_old({"raft.c": raft.read_text()}, [target])


def kvsrv() -> Pair:
    cut = ROOT / "tests/stages/cut.sh"
    source = output(cut, "kvsrv", output(cut, "kvsrv").split()[-1])
    return against_old({"kvsrv.c": source}, ["test", "SEEDS=10"], "kvsrv")


def endless_loop() -> Pair:
    sources = patched("tests/mutants/student/18-endless-loop.patch")
    return against_old(sources, ["next", "ARGS=-j2"], shows="endless loop")


def printing() -> Pair:
    """A silent Raft against one that prints."""
    silent = new_folder(NEW, {"raft.c": COMPACT.read_text()})
    talks = new_folder(NEW, patched("tests/data/prints.patch"))
    return Command(silent, ["grade"]), Command(talks, ["grade"])


def edit() -> Pair:
    """The compact Raft's single file against one of the reference's 16."""
    one = new_folder(NEW, {"raft.c": COMPACT.read_text()})
    many = new_folder(NEW, {path.name: path.read_text().replace('#include "raft/', '#include "')
                            for path in sorted(ROOT.glob("raft/*.[ch]"))})
    for path in (one / "raft.c", many / "vote.c"):
        path.write_text(path.read_text() + "/* An edit. */\n")
    return Command(one, ["2A"]), Command(many, ["2A"])


def main() -> None:
    rows = {f"{target}_{name}": raft_target(raft, target)
            for target in ("race", "contract") for name, raft in RAFTS.items()}
    rows |= {row.__name__: row for row in (kvsrv, printing, edit, endless_loop)}
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(rows):
        print(f"{__doc__}The rows: {' '.join(rows)}", file=sys.stderr)
        sys.exit(2)

    path = Path(sys.argv[1]).resolve()
    figures: dict[str, object] = {}
    for variable in ("MAKEFLAGS", "MAKELEVEL", "SEEDS"):
        os.environ.pop(variable, None)

    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        os.environ["XDG_STATE_HOME"] = scratch
        for name in sys.argv[2:] or rows:
            base_s, cpu_s = cpu_of_pair(rows[name]())
            print(f"  {name:18} {base_s:6.2f} s {cpu_s:6.2f} s   ratio {cpu_s / base_s:.2f}", flush=True)
            figures |= {f"waits.{name}_base_cpu_s": round(base_s, 3), f"waits.{name}_cpu_s": round(cpu_s, 3)}
    path.write_text(json.dumps(figures, indent=1, sort_keys=True) + "\n")


main()
