#!/usr/bin/env python3
"""Reads, builds, runs and judges mutants. The scripts beside it and those of tests/zoo/ import it.

Usage: tools/mutants/judge.py [PATCH...]
           Checks that each mutant fails as its patch says (tests/mutants/README.md), after
           make has built the plug-ins. It prints one line for each check: "ok", "not ok"
           with the reasons below it, or "case ok" for a line "Test:". The mutants of a lab on
           labapi/ run only if they are named.

Paths are relative to the root. JOBS is the number of mutants that run at once.
"""
import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from functools import cache
from pathlib import Path
from tempfile import NamedTemporaryFile, TemporaryDirectory
from typing import Any, Callable, Iterable, Iterator, NamedTuple

Json = dict[str, Any]
ROOT = Path(__file__).resolve().parents[2]
LAB, BUILDER = "build/plain/raftlab", "tools/mutants/mutant_build.sh"
CC = shlex.split(os.environ.get("CC") or "cc")
LABS = {path.parent.name: json.loads(path.read_text()) for path in sorted(ROOT.glob("course/labs/*/lab.json"))}
IN_TWO_DESIGNS = ("raft", "kvraft", "pb", "paxos", "txn")
# A mistake in these words has a number, which each student chooses differently.
HAS_CONSTANT = re.compile(r"a (fixed )?timeout|for a while|too (short|long|small|frequent)|\bten\b|waits for a timer")
WORDS_MAX, LINES_MAX, COLUMNS = 25, 14, 80
NO_FAILURE = ("pass", "not applicable", "not run", "not judged", "internal")
OF_CASE = ("Lab", "Verdict", "Rule", "Says", "Begins", "Mistake", "Clause", "Constants")
OF_PATCH = ("Bug", "Correct", "Harm", "Base", "Why", "Note", "Zoo", "Harmless", "Warning", "Alone", "Also")
REPEATABLE = ("Harmless", "Warning", "Says", "Mistake", "Clause")


# ---- Reading patches ----

@dataclass
class Lines:
    """The values of "Key: value" lines, by key."""
    values: dict[str, list[str]] = field(default_factory=dict)

    def all(self, key: str) -> list[str]:
        return self.values.get(key, [])

    def get(self, key: str) -> str:
        return "".join(self.all(key)[:1])


@dataclass
class Patch(Lines):
    path: Path = Path()
    text: str = ""
    cases: list[Lines] = field(default_factory=list)  # each begins with a line "Test:"
    diff: str = ""
    problems: list[str] = field(default_factory=list)

    @property
    def name(self) -> str:
        return f"{self.lab if self.lab_option else self.path.parent.name}/{self.path.stem}"

    @property
    def lab(self) -> str:
        """The lab after which the patched folder is named. All other solutions are Rafts."""
        folder = re.search(r"^\+\+\+ [^/]*/(?:tests/designs/|course/labs/)?([^/]*)/", self.diff, re.M)
        return folder[1] if folder and folder[1] in LABS else "raft"

    @property
    def lab_option(self) -> list[str]:
        """Only the tests of a lab on labapi/ have to be asked for."""
        return [] if "built_in" in LABS[self.lab] else ["--lab", self.lab]

    @property
    def base(self) -> str:
        """The path of the patch to apply first, if there is one."""
        folder = f"course/labs/{self.lab}" if self.lab_option else "tests"
        return self.get("Base") and f"{folder}/mutants/{self.get('Base')}.patch"

    @property
    def design(self) -> str:
        """The solution that has the bug. A variant in tests/mutants/ changes too little to count as another."""
        folders = re.findall(r"^\+\+\+ [^/]*/(\S*)/", self.diff, re.M)
        return self.base if self.base and self.lab_option else min(folders, default="")


def read(path: Path) -> Patch:
    patch = Patch(path=path, text=path.read_text(errors="replace"))
    lines = patch.text.splitlines(keepends=True)
    for number, line in enumerate(lines):
        if line.startswith(("--- ", "diff ")):
            patch.diff = "".join(lines[number:])
            break
        key, _, value = map(str.strip, line.partition(":"))
        if key == "Test":
            patch.cases.append(Lines({key: [value]}))
        elif key:
            owner = patch if key in OF_PATCH else \
                patch.cases[-1] if key in OF_CASE and patch.cases else None
            if owner is None or not value or (owner.get(key) and key not in REPEATABLE):
                patch.problems.append(f"line {number + 1} is unknown, repeated, or before its Test:")
            else:
                owner.values.setdefault(key, []).append(value)
    for case in patch.cases if patch.lab_option else []:
        rules = promises(patch.lab, f"{patch.get('Bug')} |")
        if not rules and not patch.get("Warning"):
            patch.problems.append("its Bug: must be a common mistake of the lab text, or it needs a Warning:")
        if case.get("Lab") or (rules and case.get("Rule") and not patch.base):
            patch.problems.append("it may have no Lab:, and in the reference the row of its mistake replaces Rule:")
        case.values.setdefault("Rule", rules)
    return patch


def with_constant(patch: Patch, own: str, other: str) -> Patch:
    """Returns the patch with another number in the lines that it adds."""
    diff = re.sub(r"^\+(?!\+\+ ).*", lambda line: re.sub(rf"\b{re.escape(own)}\b", other, line[0]), patch.diff, flags=re.M)
    return replace(patch, diff=diff, text=patch.text.removesuffix(patch.diff) + diff)


@cache
def mutants() -> list[Patch]:
    """Returns the patches of tests/mutants/ and of the labs' folders. Call it in the root."""
    return [read(path) for folder in ("tests/mutants/*", "course/labs/*/mutants") for path in sorted(Path().glob(f"{folder}/*.patch"))]


def unapplied(patches: list[Patch], base: str, fuzz: int = 2) -> list[Patch]:
    """Returns those that are empty, or do not apply after the diff `base`."""
    diffs = "".join(patch.diff for patch in patches)
    files = set(filter(os.path.exists, re.findall(r"^--- [^/\s]+/(\S+)", base + diffs, re.M)))
    with TemporaryDirectory() as copy:
        def applies(diff: str, *options: str) -> bool:
            return subprocess.run(["patch", "-sf", "-p1", f"-F{fuzz}", "-d", copy, *options], input=diff,
                                  text=True, capture_output=True).returncode == 0
        if files:
            subprocess.run(["cp", "--parents", *files, copy], check=True)
        if not applies(base):
            return patches
        all_apply = applies(diffs, "--dry-run")
        return [patch for patch in patches
                if not patch.diff or not (all_apply or applies(patch.diff, "--dry-run"))]


# ---- Building and running ----

class Refusal(Exception):
    """A mutant cannot be judged, so it is neither killed nor a survivor."""


class Run(NamedTuple):
    status: int
    output: str
    report: Json

    def runs(self) -> list[Json]:
        return [{**run, "test": test["name"]} for test in self.report["tests"] for run in test["runs"]]

    def failures(self) -> list[Json]:
        return [run for run in self.runs() if run["verdict"] not in NO_FAILURE]

    def finished(self) -> "Run":
        if self.status not in (0, 1, 3):  # 3: no run applied
            raise Refusal(f"the tests ended with status {self.status}: {self.output.strip()}")
        return self


def raftlab(*arguments: object, parallel: bool = False, cpu_s: int = 0, program: str = LAB, columns: int = 0) -> Run:
    """With `columns`, the output is wrapped as on a terminal, and lacks standard error."""
    with TemporaryDirectory() as folder:
        report = Path(folder, "report.json")
        command = [program, *map(str, arguments), "--json", str(report), *([] if parallel else ["-j1"])]
        done = subprocess.run(["prlimit", f"--cpu={cpu_s}", *command] if cpu_s else command,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL if columns else subprocess.STDOUT, encoding="utf-8", errors="replace",
                              env={**os.environ, "XDG_STATE_HOME": folder, "NO_COLOR": "1", "COLUMNS": str(columns)})
        text = report.read_bytes() if report.exists() else b""
    return Run(done.returncode, done.stdout, json.loads(text or '{"tests": []}'))


def output_of(*command: object, failure: str = "") -> str:
    done = subprocess.run(list(map(str, command)), capture_output=True, encoding="utf-8", errors="replace")
    if done.returncode != 0:
        raise Refusal(f"{failure or command[0]}: " + "\n".join(done.stderr.splitlines()[:5]))
    return done.stdout


@cache
def ask(*arguments: str) -> Any:
    return json.loads(output_of(LAB, *arguments))


def build(name: object, text: str, out: Path, compiler: list[str], sources: Iterable[Path] = ()) -> Path:
    """Builds the patch `text`. The builder is a shell script, because make gallery must not need Python."""
    out.with_suffix(".patch").write_text(text)
    output_of(BUILDER, *(f"-s{path}" for path in sources), out.with_suffix(".patch"), out, *compiler,
              failure=f"{name} cannot be built")
    return out


def planted(patch: Patch, folder: str) -> list[str]:
    """Builds a mutant as a student would, and returns the options that test it."""
    race = ["--race"] if patch.get("Harm") == "race" else []
    compiler = [*CC, *output_of(LAB, "flags", *race).split()]
    return ["--impl", str(build(patch.path, patch.text, Path(folder, "mutant.so"), compiler)), *race, *patch.lab_option]


def digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:16]


@cache
def digest_of_files(*patterns: str) -> str:
    return digest(*(hashlib.sha256(path.read_bytes()).digest() for each in patterns for path in sorted(ROOT.glob(each))))


def kept(measure: Callable[[], Json], *inputs: object) -> Json:
    """Measures once for the same program and inputs, so that an interrupted run resumes."""
    path = Path("build/mutants/results", digest_of_files(LAB, BUILDER, "tools/mutants/judge.py"), digest(*inputs))
    if not path.exists():
        result = measure()
        path.parent.mkdir(parents=True, exist_ok=True)
        with NamedTemporaryFile("w", dir=path.parent, delete=False) as draft:
            json.dump(result, draft)
        os.rename(draft.name, path)
    return dict(json.loads(path.read_text()))


def pool(jobs: int = 1) -> ThreadPoolExecutor:
    return ThreadPoolExecutor(int(os.environ.get("JOBS") or jobs))


def run_in_root(main: Callable[[list[str]], int], refused: int) -> None:
    os.chdir(ROOT)
    try:
        sys.exit(main(sys.argv[1:]))
    except Refusal as why:
        print(f"raftlab: {why}", file=sys.stderr)
        sys.exit(refused)
    except KeyboardInterrupt:
        sys.exit(130)


# ---- A case of `raftlab test` ----

def plug_in(patch: Patch) -> str:
    folder = "" if patch.name.startswith("race/") else "mutants/"
    return f"build/plain/{folder}{patch.name}.so"


def pattern(text: str) -> str:
    """In Says: and Begins:, N stands for any number, and ... for anything."""
    parts = (re.sub(r"\bN\b", r"[0-9]+(\\.[0-9]+)?", re.escape(part)) for part in text.split("..."))
    return ".*".join(parts)


def message_of(output: str) -> list[str]:
    """Returns the first block of indented lines, without the facts of its diagnosis.

    A patch's header describes the symptom first, so the mistake moves behind it."""
    output = re.sub(r"^(  mistake: .*\n)    in Raft, .*\n(  \S.*\n(?:    .*\n)*)", r"\2\1", output, flags=re.M)
    block = re.search(r"^\S.*\n((?:  (?! ).*\n)(?:  .*\n)*)", output, re.M)
    return [line[2:] for line in block[1].splitlines()
            if not re.match("  (fix this first|observed|not checked|also found): ", line)] if block else []


def judge_wording(case: Lines, output: str, fails: bool) -> Iterator[str]:
    lines = message_of(output) or [""]
    if fails and len(re.sub(r'"[^"]*"', "q", lines[0]).split()) > WORDS_MAX:
        yield f"the first line has more than {WORDS_MAX} words"
    if not case.get("Begins"):
        return
    beginning = lines[0]
    for line in lines[1:]:
        if not line.startswith(("  ", "mistake: ")):
            break
        beginning += "; " + line.removeprefix("  ")
    if not re.fullmatch(pattern(case.get("Begins")), beginning):
        yield f"the message does not begin with: {case.get('Begins')}"
    if sum(not line.startswith("mistake: ") for line in lines) > LINES_MAX:
        yield f"the message has more than {LINES_MAX} lines"


def judge_test(case: Lines, run: Run) -> Iterator[str]:
    runs, failures = run.runs(), run.failures()
    fails = case.get("Verdict") != "pass"
    if run.status != int(fails) or not runs or (fails and not failures):
        yield f"it should {'fail' if fails else 'pass'}, but the exit status is {run.status}"
        return
    if fails and len(failures) < len(runs) and "--fail-fast" not in case.get("Test"):
        yield f"only {len(failures)} of {len(runs)} runs fail"
    first = (failures or runs)[0]
    for key, found in (("Verdict", first["verdict"]), ("Rule", first.get("rule") or first["verdict"])):
        if case.get(key) and found not in case.all(key):  # a row of mistakes may quote several rules
            yield f"its {key.lower()} is '{found}', not '{case.get(key)}'"
    if case.get("Says") or case.get("Begins"):
        yield from judge_wording(case, run.output, fails)


def judge_unpatched(patch: Patch, case: Lines) -> Iterator[str]:
    """A message for students must be due to the bug alone."""
    if case.get("Begins") and "/compact/raft.c" in patch.diff:
        run = raftlab("test", case.get("Test").split()[0], "--impl", "build/plain/compact.so")
        if run.status != 0 or message_of(run.output):
            yield "the compact Raft itself does not pass without a word"


# ---- A case of `raftlab grade`, and the lab texts ----

def lab_text(lab: str) -> str:
    path = Path("course/labs", lab, "README.md")
    return path.read_text() if path.exists() else ""


def common_mistakes(lab: str) -> list[str]:
    """Returns the rows of the lab's table, without its heading."""
    section = lab_text(lab).partition("\n## Common mistakes")[2].partition("\n## ")[0]
    return re.findall(r"^\| .*", section, re.M)[1:]


def promises(lab: str, words: str) -> list[str]:
    """Returns what the table quotes for the mistake that begins with these words."""
    return [quotation for row in common_mistakes(lab) if f"| {words}" in row
            for quotation in re.findall("`([^`]*)`", row.split("|")[-2])]


def judge_grade(case: Lines, run: Run) -> Iterator[str]:
    if case.get("Verdict") == "refused":
        if run.status != 2:
            yield f"it should be refused, but the exit status is {run.status}"
        return
    if not any(test.get("failure") for test in run.report["tests"]) or \
            run.report["score"] >= run.report["max_score"]:
        yield "it loses no points"
    for words in case.all("Mistake"):
        if words not in lab_text(case.get("Lab")):
            yield f"the lab text lacks: {words}"
        promised = promises(case.get("Lab"), words)
        if promised and not any(quotation in run.output for quotation in promised):
            yield f"the report has none of the words that the lab text promises: {promised}"


def judge_row(lab: str, row: str, makers: list[Patch]) -> Iterator[str]:
    if HAS_CONSTANT.search(row.split("|")[-3]) and not any(case.get("Constants") for patch in makers for case in patch.cases):
        yield f"{lab} needs a mutant with a line Constants: for: {row}"
    designs = {patch.design for patch in makers}
    excused = any(patch.get("Alone") for patch in makers)
    if not designs:
        yield f"{lab} names a mistake that no mutant makes: {row}"
    elif len(designs) == 1 and lab in IN_TWO_DESIGNS and not excused:
        yield f"{lab} needs a mutant in a second design, or a line Alone: in {makers[0].path}, for: {row}"
    elif len(designs) > 1 and excused:
        yield f"{lab} has mutants in two designs, so remove the line Alone: for: {row}"


def judge_coverage(patches: list[Patch]) -> Iterator[str]:
    cases = [case for patch in patches for case in patch.cases]
    for lab in LABS:
        named = [(words, patch) for patch in patches for case in patch.cases if case.get("Lab") == lab for words in case.all("Mistake")]
        named += [(f"{patch.get('Bug')} |", patch) for patch in patches if lab in patch.lab_option and patch.cases]
        if not common_mistakes(lab):
            yield f"the text of {lab} has no table under 'Common mistakes'"
        for row in common_mistakes(lab):
            yield from judge_row(lab, row, [patch for words, patch in named if f"| {words}" in row])
    clauses = re.findall(r"^\| ([A-Z][0-9]+) \|", Path("docs/raft-contract.md").read_text(), re.M)
    broken = {clause for case in cases for clause in case.all("Clause")}
    yield from (f"no mutant breaks clause {each}" for each in clauses if each not in broken)
    yield from (f"the contract has no clause {each}" for each in sorted(broken - set(clauses)))


# ---- What patches say ----

def judge_width(output: str) -> Iterator[str]:
    """Only a word that cannot be broken, such as a long path, may stick out."""
    for row in output.splitlines():
        if len(row.rstrip()) > COLUMNS and max(map(len, row.split())) <= COLUMNS // 2:
            yield f"this row is wider than {COLUMNS} columns: {row}"


def unwrapped(output: str) -> str:
    """Joins each row to the one before it, if its first word did not fit there."""
    text, before = "", ""
    for row in output.splitlines():
        continues = before and row.strip() and len(before) + 1 + len(row.split()[0]) > COLUMNS
        text += " " + row.lstrip() if continues else "\n" + row
        before = row
    return text + "\n"


def try_case(patch: Patch, case: Lines, command: list[str], columns: int) -> tuple[list[str], str]:
    if case.get("Lab"):
        attempts = [["grade", *command, "--lab", case.get("Lab"), "--no-judge", *seeds.split()]
                    for seeds in ("--seeds 1", "")]  # the first seed is mostly enough
    else:
        attempts = [["test", *command]]
    for attempt in attempts:
        shown = raftlab(*attempt, columns=columns)
        run = shown._replace(output=unwrapped(shown.output)) if columns else shown
        if not (wrong := list((judge_grade if case.get("Lab") else judge_test)(case, run))):
            break
    wrong += [f"the report lacks: {text}" for text in case.all("Says")
              if not re.search(pattern(text), run.output)]
    return wrong, shown.output


def judge_plant(patch: Patch, case: Lines, is_built: bool) -> tuple[list[str], str]:
    with TemporaryDirectory() as folder:
        command = [*case.get("Test").split(), *(["--impl", plug_in(patch)] if is_built else planted(patch, folder))]
        if not any(map(case.get, ("Says", "Begins", "Mistake"))):  # it tests no wording
            command.append("--no-diagnosis")
        wrong, output = try_case(patch, case, command, COLUMNS)
        too_wide = list(judge_width(output))
        if wrong or case.get("Begins"):  # unwrapped() can join too much, so the real lines decide
            wrong, output = try_case(patch, case, command, 0)
    return [*wrong, *too_wide, *([] if case.get("Lab") else judge_unpatched(patch, case))], output


def judge_case(patch: Patch, case: Lines) -> tuple[list[str], str]:
    """Returns what is wrong, and the output that shows it."""
    wrong, output = judge_plant(patch, case, is_built=not patch.lab_option)  # make builds only those of tests/mutants/
    constants = case.get("Constants").split()
    for other in constants[1:]:
        faults, shown = judge_plant(with_constant(patch, constants[0], other), case, is_built=False)
        if faults and not wrong:
            output = shown
        wrong += [f"with the constant {other}, {fault}" for fault in faults]
    return wrong, output


def judge_constants(patch: Patch, case: Lines) -> Iterator[str]:
    own, *others = case.get("Constants").split()
    if not others or not all(each.isdigit() for each in (own, *others)):
        yield "Constants: needs the patch's own number, and then the others"
    elif len(re.findall(rf"\b{own}\b", "".join(re.findall(r"^\+(?!\+\+ ).*\n", patch.diff, re.M)))) != 1:
        yield f"the lines that it adds must have the constant {own} exactly once"


def judge_lines(patch: Patch) -> Iterator[str]:
    yield from patch.problems
    if patch.path.parent.name.endswith("right"):
        if patch.cases or not patch.get("Correct"):
            yield "a correct variant needs a line Correct:, and no Test:"
        return
    if not patch.get("Bug"):
        yield "it has no line Bug:"
    if not patch.cases and not patch.get("Why"):
        yield "it has neither Test: nor Why:"
    yield from (f"the text of {patch.lab} lacks: {words}" for words in patch.all("Warning")
                if words not in " ".join(lab_text(patch.lab).split()))
    for case in patch.cases:
        if not any(map(case.get, ("Rule", "Says", "Begins", "Lab"))):
            yield f"{case.get('Test')} needs one of Rule:, Says:, Begins: and Lab:"
        if case.get("Constants"):
            yield from judge_constants(patch, case)
        unused = ("Rule", "Begins") if case.get("Lab") else ("Mistake",)
        if any(map(case.get, unused)) or (case.get("Lab") and case.get("Verdict") not in ("", "refused")):
            yield "Mistake: needs a Lab:, and Rule:, Begins: and the verdict of a run allow none"


def judge_diffs(patches: list[Patch]) -> Iterator[str]:
    for base, exact in sorted({(patch.base, bool(patch.lab_option)) for patch in patches}):
        group = [patch for patch in patches if (patch.base, bool(patch.lab_option)) == (base, exact)]
        if base and not Path(base).is_file():
            raise Refusal(f"{group[0].path}: its base {base} does not exist")
        first = read(Path(base)).diff if base else ""
        yield from (f"{patch.path} does not apply" for patch in unapplied(group, first, 0 if exact else 2))


def tell(what: str, wrong: list[str], output: str = "", kind: str = "") -> bool:
    print(f"not ok {what}" if wrong else f"{kind}ok {what}", flush=True)
    for line in [*wrong, *output.splitlines()[:8]] if wrong else []:
        print(f"#   {line[:400]}", flush=True)
    return not wrong


def check(arguments: list[str]) -> int:
    paths = [Path(each) for each in arguments]
    if not all(path.is_file() for path in paths):
        sys.exit(__doc__)
    patches = [read(path) for path in paths] or mutants()
    good = [tell("every patch says what it expects",
                 [f"{patch.path}: {each}" for patch in patches for each in judge_lines(patch)]),
            tell("every patch applies", list(judge_diffs(patches)))]
    if not paths:
        good.append(tell("every common mistake and clause has a mutant", list(judge_coverage(patches))))
    chosen = [(patch, case) for patch in patches for case in patch.cases
              if paths or not patch.lab_option]
    with pool() as workers:
        for (patch, case), result in zip(chosen, workers.map(lambda each: judge_case(*each), chosen)):
            where = f" in lab {case.get('Lab')}" if case.get("Lab") else ""
            good.append(tell(f"{patch.path}: {case.get('Test')}{where}", *result, kind="case "))
    return 0 if all(good) else 1


# ---- Which tests kill a mutant (tests/mutants/README.md) ----

SUITES = ("standard", "directed", "swarm")
SUITE_OF_PART = {"S": "directed", "C": "directed", "W": "swarm", "E": "swarm"}
# The classes of harm, by the codes of docs/failures.md.
HARMS = {"safety": "E(1..|2..|50[1-6]|51[24678]|53[0-2]|54[02]|60[24])",
         "progress": "E(3..|507|515|541|60[135]|80[1-47-9]|90[67])",
         "cost": "E(4..|50[89]|53[34]|543|51[0379])",
         "memory": "E7..|E90[235]|E912|W103", "race": "E805", "warning": "warning", "none": "", "any": ""}
# The suites whose kill makes a round needless, its first and last seed, counted from 1, and its tests.
Round = tuple[tuple[str, ...], int, int, list[str]]


def rounds_by_suite(tests: list[Json], seeds: int, mode: str) -> Iterator[Round]:
    """Beyond the 20 seeds of a grade, only survivors go on. The totals of the matrix are
    cumulative, so there a suite stops at 4 seeds if an earlier one kills. The long random tests
    go on, although a grade gives them fewer seeds."""
    ends = [end for end in (0, 1, 4, 20, 100, 400) if end < seeds] + [seeds]
    for done, end in zip(ends, ends[1:]):
        for number, suite in enumerate(SUITES, 1):
            enough = SUITES if mode == "first" or end > 20 else SUITES[:number] if mode == "suites" and end > 4 else (suite,)
            yield enough, done + 1, end, [test["name"] for test in tests if test["suite"] == suite and
                                          (test["part"] in ("2C", "W") or not 0 < test["seeds"] < end)]


def rounds_as_graded(patch: Patch, seeds: int) -> Iterator[Round]:
    rubric = ask("rubric", "--lab", patch.lab, "--expand")
    plan = [(row["test"], min(seeds, row.get("seeds", rubric.get("seeds", seeds))))
            for part in rubric["parts"] for row in part["tests"] if "test" in row]
    assert plan, patch.lab
    named = patch.cases[0].get("Test").split()[:1] if patch.cases else []
    yield from ((SUITES, 1, most, [test]) for test, most in plan if test in named)
    ends = sorted({0, 1, *(most for _, most in plan)})
    for done, end in zip(ends, ends[1:]):
        yield SUITES, done + 1, end, [test for test, most in plan if most >= end]


def charges(done: Run, harm: str) -> Iterator[Json]:
    """Yields the runs that count against the mutant."""
    for run in done.runs():
        verdict, where = run["verdict"], {"test": run["test"], "seed": int(run["seed"])}
        if verdict == "pass" and harm == "warning" and run.get("notes"):
            yield {**where, "code": "warning", "rule": run["notes"].split(":")[0]}
        elif verdict not in (*NO_FAILURE, "unknown") or (verdict == "not judged" and harm == "any"):
            yield {**where, "code": run["code"], "rule": run.get("rule") or verdict}


def hunt(patch: Patch, mode: str, first: int, seeds: int, built: Iterable[str] = ()) -> Json:
    """Finds each suite's first kill, and the first failure of another class. The modes "first" and
    "grade" stop at one kill, "suites" serves the matrix, and "show" gives each suite 20 seeds.
    `built` is the result of planted(), if the caller has it."""
    harm = patch.get("Harm") or "any"
    if harm not in HARMS:
        raise Refusal(f"{patch.path}: 'Harm: {harm}' must be {', '.join(list(HARMS)[:-1])} or any")
    tests = {test["name"]: {**test, "suite": SUITE_OF_PART.get(test["part"], "standard")}
             for test in ask("list", "--json", *patch.lab_option)}
    parts = [part for name, lab in LABS.items() for part in lab["parts"]
             if patch.lab in (name, lab.get("built_in", {}).get("reference"))]
    own = [test for test in tests.values() if test.get("belongs_to", test["part"]) in parts]
    earliest: dict[str, Json] = {}  # by suite, or "otherwise"
    cpu_s = 20 if seeds == 1 and mode != "show" else 0  # some mechanical mutants send without end
    with TemporaryDirectory() as folder:
        options = [*(built or planted(patch, folder)), "--policy", "mixed"]
        for enough, start, end, names in rounds_as_graded(patch, seeds) if mode == "grade" else rounds_by_suite(own, seeds, mode):
            for haste in "--fail-fast", "":  # the first failure is mostly of the right class
                if not names or earliest.keys() & enough:
                    break
                done = raftlab("test", *names, *options, *haste.split(), "--seed", first + start - 1, "--seeds", end - start + 1,
                               parallel=mode == "show", cpu_s=cpu_s).finished()
                for run in charges(done, harm):
                    run = {"suite": tests[run["test"]]["suite"], **run, "seeds": run["seed"] - first + 1}
                    key = run["suite"] if re.match(HARMS[harm], run["code"]) else "otherwise"
                    earliest[key] = min(earliest.get(key, run), run, key=lambda each: int(each["seed"]))
                if done.status == 0:
                    break
    kills = [earliest[suite] for suite in sorted(SUITES) if suite in earliest]
    return {"harm": harm, "seeds": seeds, "suites": [suite for suite in SUITES if any(test["suite"] == suite for test in own)],
            "kills": kills, "killed_at": min((kill["seeds"] for kill in kills), default=None), "otherwise": earliest.get("otherwise")}


if __name__ == "__main__":
    run_in_root(check, refused=2)
