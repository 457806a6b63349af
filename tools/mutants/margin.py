"""Counts the runs of a default grade in which a mutant fails (tests/mutants/README.md).

raftlab mutants --patch starts it with PATCH FIRST_SEED SEEDS COPY, where COPY has the decoded text of PATCH.
"""
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Callable, Iterable

from judge import LABS, NO_FAILURE, Json, Patch, Refusal, Run, ask, hunt, planted, raftlab, read, run_in_root

ENOUGH = 3  # a bug that fails fewer runs is caught by luck
DEFAULT_SEEDS = 20  # docs/rubrics.md
AS_GRADED = ("--policy", "mixed", "--lab-state=warn", "--no-diagnosis")
Plan = dict[str, list[int]]  # the seeds of each test


def fails(run: Json) -> bool:
    return run["verdict"] not in (*NO_FAILURE, "unknown")


def next_batch(plan: Plan, left: Plan, likely: list[str]) -> tuple[list[str], int, int]:
    """Returns tests, their first seed and a count: the rest of a likely test, or else a quarter of those that lag most."""
    def span(test: str, most: int) -> tuple[int, int]:
        first = left[test][0]
        return first, sum(seed == first + place for place, seed in enumerate(left[test][:most]))
    for test in likely:
        if left.get(test):
            return [test], *span(test, len(left[test]))
    spans = {test: span(test, (len(plan[test]) + 3) // 4) for test in left if left[test]}
    lagging = max(spans, key=lambda test: (len(left[test]) / len(plan[test]), -len(plan[test])))
    return [test for test in spans if spans[test] == spans[lagging]], *spans[lagging]


def count(plan: Plan, play: Callable[..., Run], likely: Iterable[str], most: int = ENOUGH,
          costs: Callable[[Json], bool] = fails) -> Json:
    """Plays the plan with `raftlab test` until `most` runs have failed. The order only saves time.
    The count is "exact" if every run was played and decided, and otherwise a lower bound."""
    left = {test: sorted(set(seeds)) for test, seeds in plan.items()}
    failed: list[Json] = []
    first_tests, decided = list(likely), True
    while len(failed) < most and any(left.values()):
        tests, first, seeds = next_batch(plan, left, [*(run["test"] for run in failed), *first_tests])
        done = play("test", *tests, "--seed", first, "--seeds", seeds, "--fail-fast", *AS_GRADED)
        # A name may also select the tests that begin with it.
        runs = [run for run in done.runs() if run["verdict"] != "not run" and int(run["seed"]) in left.get(run["test"], [])]
        for run in runs:
            left[run["test"]].remove(int(run["seed"]))
            decided &= run["verdict"] not in ("unknown", "not judged", "internal")
        failed += [{"test": run["test"], "seed": int(run["seed"])} for run in runs if costs(run)]
        if not runs or done.report.get("not_judged"):  # each further run could take minutes
            break
    return {"runs": len(failed), "exact": decided and not any(left.values()), "failed": failed}


def in_words(margin: Json) -> str:
    runs = margin["runs"]
    if not margin["exact"]:
        return f"{runs} or more" if runs >= ENOUGH else f"not measured (at least {runs})"
    return f"{runs} (by luck)" if 0 < runs < ENOUGH else str(runs)


def should_fail_runs(patch: Patch) -> bool:
    """It should not if it is harmless, only earns a warning, or is refused before any run."""
    verdicts = {case.get("Verdict") for case in patch.cases}
    return patch.get("Harm") not in ("none", "warning") and not (verdicts and verdicts <= {"pass", "refused"})


def plan_of(patch: Patch, first: int) -> Plan:
    """Only rows in which one failure costs points count. A grade looks for races in rows of their own."""
    labs = [case.get("Lab") for case in patch.cases if case.get("Lab") in LABS]
    rubric = ask("rubric", "--lab", labs[0] if labs and patch.lab not in labs else patch.lab, "--expand")
    return {test: list(range(first, first + row.get("seeds", rubric.get("seeds", DEFAULT_SEEDS))))
            for part in rubric["parts"] for row in part["tests"] if row["points"] and row["required"] >= 1
            for test in (row.get("races", []) if patch.get("Harm") == "race" else [row.get("test")]) if test}


def margin_of(patch: Patch, options: list[str], first: int, most: int = ENOUGH, kills: Iterable[Json] = ()) -> Json:
    """`options` are those of planted(), and `kills` those of hunt()."""
    likely = [*(word for case in patch.cases for word in case.get("Test").split()), *(kill["test"] for kill in kills)]
    return count(plan_of(patch, first), lambda *arguments: raftlab(*arguments, *options), likely, most,
                 (lambda run: bool(run["verdict"] == "data race")) if patch.get("Harm") == "race" else fails)


def show(arguments: list[str]) -> int:
    path, first, seeds, copy = arguments
    if len(first) > 15:
        raise Refusal(f"--seed {first}: must have 15 digits at most")
    patch = replace(read(Path(copy)), path=Path(path))
    kill_in_words = "{test} --seed {seed}: {rule} ({code})".format_map
    with TemporaryDirectory() as folder:
        options = planted(patch, folder)
        result = hunt(patch, "show", int(first), int(seeds), options)
        for suite in result["suites"]:
            print(f"{suite}:", next((kill_in_words(kill) for kill in result["kills"] if kill["suite"] == suite), "survives"), flush=True)
        margin = margin_of(patch, options, int(first), max(ENOUGH, int(seeds)), result["kills"])
    print("failing runs in a default grade:", in_words(margin))
    print(f"{Path(path).name.removesuffix('.patch')}:",
          f"killed with seed number {result['killed_at']} of {seeds}" if result["kills"] else
          f"breaks no rule of {result['harm']}, but fails {kill_in_words(result['otherwise'])}" if result["otherwise"] else
          f"survives {seeds} seeds")
    return 0 if result["kills"] else 1


if __name__ == "__main__":
    run_in_root(show, refused=2)
