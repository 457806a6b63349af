#!/usr/bin/env python3
"""make bench PART=grade and PART=rubrics: what students and graders wait for.

Usage: tools/bench_grade.py grade|rubrics FIGURES.json [ROW or LAB...]

Programs that are compared run at the same time on one core, so both see the
same load. OLD names a built tree of the version that the rows compare with; by
default one is built from git. See docs/benchmarks.md.
"""
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Iterator, Union

Word = Union[str, Path]
Figures = dict[str, float]

ROOT = Path(__file__).resolve().parent.parent
NEW = ROOT / "build/optimized/raftlab"
COMPACT = ROOT / "tests/plugins/compact/raft.c"
OBJECTS = ROOT / "tests/zoo/objects/raft.cpp"
RELEASES = {"0.1": "a869873", "0.2": "153b48f", "0.9": "7d8e9b0"}
CORE = max(os.sched_getaffinity(0))


def submissions() -> Iterator[tuple[str, tuple[list[str], list[str]]]]:
    """For each grade by a built-in rubric: its name, the labs that are handed in, and its parts, if not all."""
    labs = {path.parent.name: json.loads(path.read_text()) for path in sorted(ROOT.glob("course/labs/*/lab.json"))}
    rubrics = {name: lab["built_in"]["rubric"] for name, lab in labs.items() if "built_in" in lab}
    for rubric in dict.fromkeys(rubrics.values()):
        needs = {name: labs[name].get("needs", []) for name in rubrics if rubrics[name] == rubric}
        tops = [name for name in needs if not any(name in needed for needed in needs.values())]
        for name in tops:  # labs that share only their rubric are graded apart
            parts = labs[name]["parts"] if len(tops) > 1 and name == rubric else []
            yield name if len(tops) > 1 else rubric, ([*needs[name], name], parts)


LAYERS = dict(submissions())


def output(*command: Word) -> str:
    return subprocess.check_output(command, text=True)


class Run:
    """A raftlab that runs on CORE. Its CPU time includes its descendants'."""

    def __init__(self, *command: Word) -> None:
        self.folder = Path(tempfile.mkdtemp(dir="."))
        self.cpu_s, self.peak_mib, self.status = 0.0, 0.0, 0
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen(
                ["taskset", "-c", str(CORE), *command, "-j", "1"],
                cwd=self.folder, stdout=log, stderr=log)

    def log(self) -> str:
        return (self.folder / "log").read_text(errors="replace")

    def has_ended(self, options: int = os.WNOHANG) -> bool:
        pid, status, usage = os.wait4(self.process.pid, options)
        if pid:
            self.process.returncode = self.status = os.waitstatus_to_exitcode(status)
            self.cpu_s = usage.ru_utime + usage.ru_stime
            self.peak_mib = usage.ru_maxrss / 1024
        return pid != 0

    def passed(self) -> int:
        """The number of runs. A figure of a run that failed would be wrong."""
        found = re.search(r"^(\d+) passed, 0 failed(, \d+ not applicable)?$",
                          self.log(), re.MULTILINE)
        if not found:
            sys.exit(f"{self.log()}\nbench: {self.process.args!r} did not pass")
        return int(found[1])

    def finish(self) -> float:
        self.has_ended(0)
        self.passed()
        return self.cpu_s


def old_program(version: str = "0.1") -> Path:
    tree = Path(os.environ.get("OLD") or ROOT / "build/benches" / RELEASES[version])
    program = ROOT / tree / "build/plain/raftlab"
    if not program.exists() and not os.environ.get("OLD"):
        tree.mkdir(parents=True, exist_ok=True)
        archive = subprocess.run(["git", "-C", ROOT, "archive", RELEASES[version]],
                                 stdout=subprocess.PIPE, check=False)
        if archive.returncode == 0:
            subprocess.run(["tar", "-xC", tree], input=archive.stdout, check=True)
            subprocess.run(["env", "-u", "MAKEFLAGS", "make", "-sC", tree], check=True)
    if not program.exists():
        print(f"bench: there is no {program}; set OLD to a built tree of version {version}",
              file=sys.stderr)
        sys.exit(2)
    return program


def compare(old: Run, new: Run) -> Figures:
    old_s, new_s = old.finish(), new.finish()
    return {"old_cpu_s": old_s, "cpu_s": new_s, "speedup": old_s / new_s}


def classic() -> Figures:
    return compare(*(Run(program, "grade", "--points", "classic", "--impl", COMPACT)
                     for program in (old_program(), NEW)))


def default() -> Figures:
    return compare(*(Run(program, "grade", "--impl", COMPACT)
                     for program in (old_program(), NEW)))


def service() -> Figures:
    plugins = {old_program(): Path("old.so").resolve(), NEW: Path("new.so").resolve()}
    for program, plugin in plugins.items():
        output("cc", *output(program, "flags").split(), "-o", plugin, COMPACT)
    return compare(*(Run(program, "test", "3A", "3B", "--impl", plugin)
                     for program, plugin in plugins.items()))


def polling() -> Figures:
    source = Path("polling.c").resolve()
    output("patch", "-so", source, COMPACT, ROOT / "tests/mutants/student/17-busy-wait.patch")
    polls, waits = (Run(NEW, "grade", "--impl", path) for path in (source, COMPACT))
    polls_s, waits_s = polls.finish(), waits.finish()
    if "busy wait" not in polls.log():
        sys.exit("bench: the grade does not warn about the busy wait")
    return {"cpu_s": polls_s, "over_normal": polls_s / waits_s}


def home_command(program: Path, name: str) -> list[Word]:
    plain, race = Path(f"{name}.so").resolve(), Path(f"{name}-race.so").resolve()
    output("cc", *output(program, "flags").split(), "-o", plain, COMPACT)
    output("cc", *output(program, "flags", "--race").split(), "-o", race, COMPACT)
    return [program, "grade", "--impl", plain, "--race-impl", race]


def home() -> Figures:
    """What the student's Makefile runs, in 0.2 and now."""
    old, new = home_command(old_program("0.2"), "old"), home_command(NEW, "new")
    return compare(Run(*old), Run(*new, "--no-judge"))


def cpu_of(*command: Word) -> float:
    before = os.times()
    output(*command)
    return sum(os.times()[2:4]) - sum(before[2:4])


def cxx() -> Figures:
    """Both grades include their two builds, whose time the cage would hide."""
    spent, plugins = [], []
    builds: list[tuple[str, list[str], Path]] = [("cc", [], COMPACT), ("c++", ["--c++"], OBJECTS)]
    for compiler, language, source in builds:
        plain, race = (Path(compiler + end).resolve() for end in (".so", "-race.so"))
        flags = [output(NEW, "flags", *language), output(NEW, "flags", *language, "--race")]
        spent.append(cpu_of(compiler, *flags[0].split(), "-o", plain, source) +
                     cpu_of(compiler, *flags[1].split(), "-o", race, source))
        plugins.append((plain, race))
    runs = [Run(NEW, "grade", "--impl", plain, "--race-impl", race) for plain, race in plugins]
    c_s, cxx_s = (run.finish() + build_s for run, build_s in zip(runs, spent))
    output(NEW, "new", "--c++", "mine")
    for edit in range(2):  # the first build also precompiles the headers
        # The folder compiles a file again only if its content has changed.
        Path("mine/raft.cpp").write_text(f"{OBJECTS.read_text()}// Edit {edit}.\n")
        edit_s = cpu_of("env", "-u", "MAKEFLAGS", "make", "-sC", "mine", "2A")
    return {"cpu_s": cxx_s, "over_compact": cxx_s / c_s, "edit_cpu_s": edit_s}


def correct_designs() -> dict[str, Path]:
    """The plug-ins of the zoo, and the sources of the compact Raft's variants."""
    patches = sorted(ROOT.glob("tests/mutants/right/*.patch"))
    built = [Path("build/plain/mutants", name) for name in
             ["student/17-busy-wait", *(f"right/{patch.stem}" for patch in patches)]]
    output("make", "-sC", ROOT, "zoo", *(f"{folder}.so" for folder in built))
    return {**{folder.name: ROOT / folder / COMPACT.relative_to(ROOT) for folder in built},
            **{path.stem: path for path in sorted(ROOT.glob("build/plain/zoo/*.so"))}}


def budget() -> Figures:
    """The share of the budget that each design uses. It should stay below 70 %."""
    budget_s = json.loads(output(NEW, "rubric", "--lab", "raft"))["budget_s"]
    shares = {}
    for name, design in correct_designs().items():
        share = 100 * Run(NEW, "grade", "--impl", design).finish() / budget_s
        print(f"bench: {name} uses {share:.0f} % of the budget", file=sys.stderr)
        shares[f"{name}_percent"] = share
    return {**shares, "most_percent": max(shares.values())}


def seeds() -> Figures:
    """The long command is interrupted while it is still in its first test."""
    many = Run(NEW, "test", "2", "strict", "--seeds", "100000")
    few_s = sum(Run(NEW, "test", "TestInitialElection2A", "--seeds", "1000").finish()
                for _ in range(10))
    # Run.peak_mib is never below this script's own peak, which is the larger one here.
    status = Path(f"/proc/{many.process.pid}/status").read_text()
    (peak_kib,) = re.findall(r"^VmHWM:\s*(\d+)", status, re.MULTILINE)
    os.kill(many.process.pid, signal.SIGINT)
    run_s = many.finish() / many.passed()
    return {"run_ms": run_s * 1e3, "over_1000": run_s / (few_s / 10000),
            "peak_mib": int(peak_kib) / 1024}


def cost_of_variables(test: str, patch: str) -> Figures:
    """A stripped plug-in is not recorded, so the difference is an upper bound."""
    source, plain, bare = (Path(name).resolve() for name in ("bug.c", "bug.so", "bare.so"))
    output("patch", "-so", source, COMPACT, next(ROOT.glob(f"tests/mutants/student/{patch}-*")))
    output("cc", *output(NEW, "flags").split(), "-w", "-o", plain, source)
    output("strip", "-o", bare, plain)
    # The time of a compiler in the cage is not added to that of raftlab.
    lined = Path("lines.so").resolve()
    compiler_s = cpu_of("cc", *output(NEW, "flags", "--lines").split(), "-o", lined, source)
    commands: dict[str, list[Word]] = {
        "test": ["test", test],
        "history": ["why", test, "--seed", "1", "--var", "role", "--lines-impl", lined]}
    figures = {}
    for name, command in commands.items():
        without = Run(NEW, *command[:6], "--impl", bare)
        recorded = Run(NEW, *command, "--impl", plain)
        without.has_ended(0)
        recorded.has_ended(0)
        if recorded.status != 1 or "LAB_FOLLOWER" not in recorded.log() or \
                "not shown" in recorded.log():
            sys.exit(f"{recorded.log()}\nbench: no variables of a failure were shown")
        figures[f"{name}_more_cpu_s"] = recorded.cpu_s - without.cpu_s
    figures["history_more_cpu_s"] += compiler_s
    return figures


def failure() -> Figures:
    return cost_of_variables("TestBackup2B", "14")


def long_failure() -> Figures:
    return cost_of_variables("TestFigure8Unreliable2C", "15")


def tree_kib(pid: str) -> int:
    """The memory of a process and its descendants; a shared page counts once."""
    folder = Path(f"/proc/{pid}")
    try:
        text = (folder / "smaps_rollup").read_text() + (folder / "status").read_text()
        children = (folder / f"task/{pid}/children").read_text().split()
    except OSError:
        return 0  # it has just ended
    own = re.findall(r"^(?:Pss|VmPTE):\s*(\d+)", text, re.MULTILINE)
    return sum(map(int, own)) + sum(map(tree_kib, children))


def rubric(lab: str) -> Figures:
    folder = Path(lab).resolve()
    folder.mkdir()
    cut = ROOT / "tests/stages/cut.sh"
    layers, parts = LAYERS[lab]
    for layer in layers:
        if layer == "raft":
            shutil.copy(COMPACT, folder)
        else:
            last = output(cut, layer).split()[-1]
            (folder / f"{layer}.c").write_text(output(cut, layer, last))
    impl = [] if lab == "fullraft" else ["--impl", str(folder)]  # its published figure is the reference's
    run, kib = Run(NEW, "grade", *parts, "--lab", lab, *impl, "--out", "out"), 0
    while not run.has_ended():
        kib = max(kib, tree_kib(str(run.process.pid)))
        time.sleep(0.05)
    run.passed()
    # A sample can miss the peak of a short process.
    return {"cpu_s": run.cpu_s, "peak_mib": max(kib / 1024, run.peak_mib)}


def main() -> None:
    rows = {row.__name__: row for row in
            (classic, default, service, polling, home, cxx, budget, seeds, failure,
             long_failure)}
    known = {"grade": list(rows), "rubrics": list(LAYERS)}
    if len(sys.argv) < 3 or sys.argv[1] not in known or \
            not set(sys.argv[3:]) <= set(known[sys.argv[1]]):
        print(__doc__, file=sys.stderr)
        sys.exit(2)
    part, path, figures = sys.argv[1], Path(sys.argv[2]).resolve(), {}
    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        os.environ["XDG_STATE_HOME"] = scratch
        for name in sys.argv[3:] or known[part]:
            for key, value in (rows[name]() if part == "grade" else rubric(name)).items():
                figures[f"{part}.{name}_{key}"] = round(value, 3)
                print(f"  {f'{part}.{name}_{key}':42} {value:12.2f}", flush=True)
    path.write_text(json.dumps(figures, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
