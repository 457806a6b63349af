"""raftlab mutants --lab: lists the mechanical mutants of a lab's solution that earn full points.

tester/cli/cmd_mutants.c starts it with a job in JSON, the program that has the lab's tests,
the lab's folder, a strict copy of its harmless.json, and the course, if there is one.
See docs/own-labs.md.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import time
import unicodedata
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Iterator, NamedTuple, Optional

import margin
from judge import CC, Json, Refusal, Run, output_of, raftlab

HERE = Path(__file__).resolve().parent
KILLED, SURVIVED, UNBUILT, UNJUDGED, SAME = "killed", "survived", "did not compile", "could not be judged", "changed no code"
TEXTS = ("file", "function", "line", "change", "why")
CPU_S_MIN = 20  # some mutants send without end


class Key(NamedTuple):
    """Names a mutant without its line's number. `nth` counts equal lines within the function."""
    file: str
    function: str
    line: str
    change: str
    nth: int


@dataclass
class Mutant:
    key: Key
    number: int
    old: str
    new: str
    fate: str = ""
    margin: Json = field(default_factory=dict)  # if it is killed


def squeezed(line: str) -> str:
    """Layout does not count."""
    return "".join(unicodedata.normalize("NFKC", line).split())


def readable(line: str) -> str:
    """Sources are handled as Latin-1, which keeps every byte."""
    try:
        return line.encode("latin-1").decode().strip()
    except UnicodeDecodeError:
        return line.encode("latin-1").decode("cp1252", "replace").strip()


def lines_of(source: Path) -> list[str]:
    return source.read_text("latin-1").split("\n")


def mutants_of(source: Path) -> Iterator[Mutant]:
    lines = [re.sub(r"^[ \t]+", lambda indent: indent[0].expandtabs(4), line).rstrip(" \t") for line in lines_of(source)]
    function, places = "", []
    seen: Counter[tuple[str, str]] = Counter()
    for line in lines:
        if head := re.match(r"(?:[A-Za-z_][\w *]*[ *])?(\w+) ?\(", line):
            function = head[1]
        seen[function, squeezed(readable(line))] += 1
        places.append((function, seen[function, squeezed(readable(line))]))
    changes = subprocess.run(["awk", "-v", "drops=1", "-f", HERE / "operators.awk"], input="\n".join(lines), check=True,
                             stdout=subprocess.PIPE, encoding="latin-1", env={**os.environ, "LC_ALL": "C"}).stdout
    for change in changes.split("\n")[:-1]:
        number, operator, new = change.split(" ", 2)
        (function, nth), old = places[int(number) - 1], lines[int(number) - 1]
        yield Mutant(Key(source.name, function, squeezed(readable(old)), operator, nth), int(number), old, new)


def choose(mutants: list[Mutant], places: list[str]) -> list[Mutant]:
    chosen: set[Key] = set()
    for place in places:
        parts = re.fullmatch(r"(?:.*/)?([^:]*)(?::([0-9]{1,9})(?:-([0-9]{1,9}))?)?", place)
        found = [each.key for each in mutants if parts and each.key.file == parts[1] and
                 int(parts[2] or 0) <= each.number <= int(parts[3] or parts[2] or each.number)]
        if not found:
            first = mutants[0]
            raise Refusal(f"there is no mutant in '{place}'; not every line has one, so name a file of the solution, or more lines as in "
                          f"{first.key.file}:{first.number}-{first.number + 20}")
        chosen.update(found)
    return [each for each in mutants if each.key in chosen or not places]


def read_harmless(entries: Any, path: str) -> dict[Key, Json]:
    if not isinstance(entries, list):
        raise Refusal(f"{path}: must be a list, with an object for each harmless mutant")
    harmless: dict[Key, Json] = {}
    for index, entry in enumerate(entries):
        where = f"{path}: .[{index}]"
        if not isinstance(entry, dict):
            raise Refusal(f"{where}: must be an object with {', '.join(TEXTS)}")
        for name in entry.keys() - {*TEXTS, "nth"}:
            raise Refusal(f"{where}.{name}: is unknown; the members are {', '.join(TEXTS)} and nth")
        for name in TEXTS:
            if not isinstance(entry.get(name), str) or not (entry[name].strip() or name == "function"):
                raise Refusal(f"{where}.{name}: must be a text that is not empty")
        nth = entry.get("nth", 1)
        if isinstance(nth, bool) or not isinstance(nth, int) or nth < 1:
            raise Refusal(f"{where}.nth: must be a whole number from 1")
        key = Key(re.split(r"[/\\]", entry["file"].strip())[-1], entry["function"].strip(), squeezed(entry["line"]),
                  entry["change"].strip(), nth)
        if key in harmless:
            raise Refusal(f"{where}: repeats entry {harmless[key]['index']}; remove one, or add nth")
        harmless[key] = {**entry, "index": index}
    return harmless


class Builder:
    """Builds plug-ins without assertions, for the reason in no_assertions.h. Only the changed file is compiled again."""

    def __init__(self, job: Json, sources: list[Path], scratch: Path) -> None:
        self.sources, self.scratch = sources, scratch
        self.flags = {False: job["flags"].split(), True: job["race_flags"].split()}
        self.common = ["-w", "-g0", "-DNDEBUG", "-include", HERE / "no_assertions.h", "-iquote", job["sources"],
                       "-iquote", Path(job["sources"]).parents[2], "-isystem", job["root"], "-idirafter", Path(job["root"], "course"),
                       *([] if "clang" in output_of(*CC, "--version") else [job["gcc_flag"]])]
        for race in False, True:
            for source in sources:
                self.compile(source.name, lines_of(source), scratch, race)

    def compile(self, name: str, lines: list[str], folder: Path, race: bool) -> Path:
        out = folder / f"{name}.{race}.o"
        done = subprocess.run([*CC, *self.flags[race], *self.common, "-c", "-o", out, "-xc", "-"],
                              input="\n".join([f'#line 1 "{name}"', *lines]), encoding="latin-1", capture_output=True)
        if done.returncode != 0:
            raise Refusal("the solution does not compile: " + readable("\n".join(done.stderr.splitlines()[:5])))
        return out

    def build(self, mutant: Optional[Mutant], folder: Path, race: bool) -> Optional[Path]:
        """Returns None if the change has no effect on the code, as in a comment."""
        objects = []
        for source in self.sources:
            made = original = self.scratch / f"{source.name}.{race}.o"
            if mutant and mutant.key.file == source.name:
                lines = lines_of(source)
                lines[mutant.number - 1] = mutant.new
                made = self.compile(source.name, lines, folder, race)
                if not race and made.read_bytes() == original.read_bytes():
                    return None
            objects.append(made)
        output_of(*CC, *self.flags[race], "-o", folder / f"{race}.so", *objects, failure="the solution cannot be linked")
        return folder / f"{race}.so"


def has_doubts(report: Json) -> bool:
    return bool(report.get("status") != "graded" or report["not_judged"] or report.get("test_faults") or report.get("provisional"))


def margin_in(report: Json) -> Json:
    """Counts the failures that have cost points in a whole grade."""
    runs = sum(item["failed"] for item in report["tests"] if item["points_earned"] < item["points"])
    return {"runs": runs, "exact": runs > 0 and not has_doubts(report) and not report["not_run"]}


class Grader:
    """A grade decides. To save time, runs whose failure is sure to cost points come first."""

    def __init__(self, program: str, options: list[str], builder: Builder) -> None:
        self.program, self.options, self.builder = program, options, builder
        self.kills: list[tuple[Mutant, str, int]] = []  # with test and seed
        self.cpu_s, self.has_races = 0, True
        self.demand_full_points(self.run("grade", "--no-judge", "--no-diagnosis"), "the solution")
        before = sum(os.times()[2:4])
        report = self.demand_full_points(self.grade(None, builder.scratch), "without its assertions, the solution")
        self.cpu_s = CPU_S_MIN + int(4 * (sum(os.times()[2:4]) - before))
        self.has_races = any(item["kind"] == "races" for item in report["tests"])
        rubric = json.loads(output_of(program, "rubric", "--expand", *options))
        lenient = {row.get("test") for part in rubric["parts"] for row in part["tests"] if row["required"] < 1 or not row["points"]}
        items = [item for item in report["tests"] if item["kind"] == "test" and item["name"] not in lenient]
        self.seeds = {item["name"]: [int(run["seed"]) for run in item["runs"]] for item in items}

    def run(self, *arguments: object) -> Run:
        return raftlab(*arguments, *self.options, cpu_s=self.cpu_s, program=self.program)

    def grade(self, mutant: Optional[Mutant], folder: Path, plain: Optional[Path] = None) -> Run:
        race = ["--race-impl", self.builder.build(mutant, folder, True)] if self.has_races else []
        return self.run("grade", "--no-judge", "--no-diagnosis", "--impl", plain or self.builder.build(mutant, folder, False), *race)

    def demand_full_points(self, done: Run, what: str) -> Json:
        report = done.report
        if "score" not in report:
            raise Refusal(f"{what} cannot be graded: {done.output.strip().removeprefix('raftlab: ')}")
        if has_doubts(report) or report["score"] < report["max_score"]:
            names = ", ".join([item["name"] for item in report["tests"] if item["verdict"] != "pass"][:3])
            raise Refusal(f"{what} does not pass {names or 'its rubric'}, so a mutant's failure would prove nothing; "
                          f"see: raftlab selftest {' '.join(self.options)}")
        return report

    def rounds(self, mutant: Mutant) -> Iterator[tuple[list[str], int, int]]:
        """Yields tests with a first seed and a count: the runs that killed nearby, then ever more seeds of all tests."""
        nearest = sorted(self.kills, key=lambda kill: (kill[0].key.file != mutant.key.file, abs(kill[0].number - mutant.number)))
        for test, seed in list(dict.fromkeys(kill[1:] for kill in nearest))[:2]:
            yield [test], seed, 1
        for start, end in (0, 1), (1, 4):
            groups: dict[tuple[int, int], list[str]] = {}
            for test, seeds in self.seeds.items():
                if seeds[start:end]:
                    groups.setdefault((seeds[start], len(seeds[start:end])), []).append(test)
            yield from ((tests, first, count) for (first, count), tests in groups.items())

    def is_killed(self, mutant: Mutant, done: Run) -> bool:
        """Remembers the killer. A name may also select the tests that begin with it, so this checks the seed."""
        for item in done.report["tests"]:
            for run in item.get("runs", []):
                if margin.fails(run) and int(run["seed"]) in self.seeds.get(item["name"], []):
                    self.kills.append((mutant, item["name"], int(run["seed"])))
                    return True
        return False

    def fate(self, mutant: Mutant) -> str:
        with TemporaryDirectory(dir=self.builder.scratch) as folder:
            try:
                plain = self.builder.build(mutant, Path(folder), False)
            except Refusal:
                return UNBUILT
            if not plain:
                return SAME
            for tests, first, count in self.rounds(mutant):
                done = self.run("test", *tests, "--impl", plain, "--seed", first, "--seeds", count, "--fail-fast", *margin.AS_GRADED)
                if self.is_killed(mutant, done):
                    mutant.margin = margin.count(self.seeds, lambda *arguments: self.run(*arguments, "--impl", plain),
                                                 (run["test"] for run in done.failures()))
                    return KILLED
                if done.report.get("not_judged"):  # a grade would spend that time again and again
                    return UNJUDGED
            done = self.grade(mutant, Path(folder), plain)
        mutant.margin = margin_in(done.report)
        return KILLED if self.is_killed(mutant, done) else UNJUDGED if has_doubts(done.report) else \
            KILLED if done.report["score"] < done.report["max_score"] else SURVIVED


def judge_all(grader: Grader, mutants: list[Mutant], jobs: int) -> None:
    """Shows progress in one line of a terminal, or in a pipe every half minute."""
    on_terminal, shown = sys.stderr.isatty() and os.environ.get("TERM") != "dumb", time.monotonic()
    workers = ThreadPoolExecutor(jobs)
    try:
        for count, (mutant, fate) in enumerate(zip(mutants, workers.map(grader.fate, mutants)), 1):
            mutant.fate = fate
            line = f"{count} of {len(mutants)} mutants tried, {sum(each.fate == SURVIVED for each in mutants)} survived"
            if on_terminal:
                print(f"\r{line}", end="", file=sys.stderr, flush=True)
            elif time.monotonic() - shown >= 30:
                print(line, file=sys.stderr, flush=True)
                shown = time.monotonic()
    finally:
        workers.shutdown(cancel_futures=True)
        if on_terminal:
            print("\r\033[K", end="", file=sys.stderr, flush=True)


def likely_typo(key: Key, fates: dict[Key, str]) -> str:
    """Names the member in which alone an entry differs from a survivor."""
    for other in (each for each, fate in fates.items() if fate == SURVIVED):
        if len(names := [name for name, ours, theirs in zip(Key._fields, key, other) if ours != theirs]) == 1:
            return f" (a survivor differs only in .{names[0]})"
    return ""


def tell_change(mutant: Mutant, what: str, folder: str) -> None:
    nth = f", nth {mutant.key.nth}" if mutant.key.nth > 1 else ""
    print(f"{folder}/solution/{mutant.key.file}:{mutant.number}: {what}: {mutant.key.change} in {mutant.key.function}{nth}\n"
          f"  - {readable(mutant.old)}\n  + {readable(mutant.new)}")


def tell(mutants: list[Mutant], chosen: list[Mutant], harmless: dict[Key, Json], folder: str) -> int:
    narrow = [each for each in chosen if each.fate == KILLED and each.margin["runs"] < margin.ENOUGH]
    for each in narrow:
        tell_change(each, f"killed, failing runs {margin.in_words(each.margin)}", folder)
    for fate in UNJUDGED, SURVIVED:
        for each in chosen:
            if each.fate == fate and (fate == UNJUDGED or each.key not in harmless):
                tell_change(each, fate, folder)
    fates = {each.key: each.fate for each in mutants}
    stale = [key for key in harmless if fates.get(key) not in (SURVIVED, UNJUDGED, "")]
    for key in stale:
        why = f"the solution has no such mutant{likely_typo(key, fates)}" if key not in fates else \
            "a test kills it" if fates[key] == KILLED else f"it {fates[key]}"
        print(f"{folder}/harmless.json: .[{harmless[key]['index']}] is stale, because {why}: {key.change} in {key.function}\n"
              f"  - {harmless[key]['line'].strip()}")
    counts = Counter("recorded as harmless" if each.fate == SURVIVED and each.key in harmless else each.fate for each in chosen)
    if counts[KILLED]:
        lucky = sum(each.margin["exact"] for each in narrow)
        print(f"kills: {counts[KILLED] - len(narrow)} in {margin.ENOUGH} or more runs of a grade, {lucky} by luck" +
              f", {len(narrow) - lucky} not measured" * (lucky < len(narrow)))
    print(f"{len(chosen)} mutant{'s' * (len(chosen) != 1)}: " + ", ".join(
        f"{counts[fate]} {fate}" for fate in (KILLED, SURVIVED, "recorded as harmless", UNJUDGED, UNBUILT, SAME)
        if counts[fate] or fate in (KILLED, SURVIVED)))
    return 1 if stale or counts[SURVIVED] else 0


def main(job_text: str, program: str, folder: str, harmless_copy: str, course: str = "") -> int:
    job = json.loads(job_text)
    folder = os.path.normpath(folder).removeprefix(os.getcwd() + "/")
    for name in CC[0], "awk", "prlimit":
        if not shutil.which(name):
            raise Refusal(f"this command needs the program {name}; install it")
    harmless = read_harmless(json.loads(Path(harmless_copy).read_bytes()), f"{folder}/harmless.json")
    sources = sorted(Path(job["sources"]).glob("*.c"))
    mutants = [mutant for source in sources for mutant in mutants_of(source)]
    if not mutants:
        raise Refusal(f"no operator fits a line in {folder}/solution; docs/own-labs.md says which layout they expect")
    chosen = choose(mutants, job["places"])
    print(f"raftlab: trying {len(chosen)} mutant{'s' * (len(chosen) != 1)} of {folder}/solution", file=sys.stderr)
    with TemporaryDirectory() as scratch:
        options = [*(["--course", course] if course else []), "--lab", job["lab"]]
        judge_all(Grader(program, options, Builder(job, sources, Path(scratch))), chosen, job["jobs"])
    return tell(mutants, chosen, harmless, folder)


if __name__ == "__main__":
    sys.stdout.reconfigure(errors="replace")  # type: ignore[attr-defined]
    try:
        status = main(*sys.argv[1:])
        sys.stdout.flush()
    except BrokenPipeError:
        os._exit(1)
    except (Refusal, OSError) as why:
        print(f"raftlab: {why}", file=sys.stderr)
        status = 2
    except KeyboardInterrupt:
        status = 130
    sys.exit(status)
