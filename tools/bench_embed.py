#!/usr/bin/env python3
"""make bench PART=embed: the runs per CPU second of examples/embed/partition.c, and of
"raftlab run" on a scenario with the same steps.

Usage: tools/bench_embed.py FIGURES.json

Both run at the same time on one core, so they see the same load.
"""
import json
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
CORE = max(os.sched_getaffinity(0))
RUNS = 2000

COMMANDS = {
    "example": ["build/demo/many_seeds", str(RUNS)],
    "scenario": ["build/optimized/raftlab", "run", "tests/bench/embed/partition.json", "--seeds", str(RUNS), "-j", "1"],
}


def start(command: list[str]) -> "subprocess.Popen[bytes]":
    return subprocess.Popen(["taskset", "-c", str(CORE), *command], cwd=ROOT, stdout=subprocess.DEVNULL)


def runs_per_cpu_s(process: "subprocess.Popen[bytes]") -> float:
    """The time includes that of its descendants. A figure of runs that failed would be wrong."""
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        sys.exit(f"bench: {process.args!r} did not pass")
    return RUNS / float(usage.ru_utime + usage.ru_stime)


def main() -> None:
    processes = {name: start(command) for name, command in COMMANDS.items()}
    figures = {f"embed.{name}_runs_per_cpu_s": runs_per_cpu_s(process) for name, process in processes.items()}

    for name, value in figures.items():
        print(f"  {name:42} {value:12.0f}")
    Path(sys.argv[1]).write_text(json.dumps(figures, indent=2) + "\n")


if __name__ == "__main__":
    main()
