#!/usr/bin/env python3
"""make mutants: writes build/mutants.json and the tables of docs/kill-matrix.md and tests/mutants/RESULTS.md.

Usage: tools/mutants/kill_matrix.py [CORPUS or FOLDER...]
"""
import json
import math
import os
import re
import sys
from pathlib import Path
from typing import Callable, Iterator

sys.dont_write_bytecode = True
from judge import (LABS, SUITES, Json, Patch, Refusal, digest_of_files, hunt, kept, mutants,  # noqa: E402
                   output_of, pool, read, run_in_root)

MODES = {"labs": "suites", "catalogue": "suites", "blind": "suites", "mechanical": "first"}  # all others: "grade"
GENERATED = {"mechanical": 3, "references": 1, "seconds": 1}  # the corpora of mutate.sh, and their numbers of seeds
COLUMNS = {"By suite": "corpus | patches | harmful | killed at 1 seed | at 20: standard | and directed | and swarm | by any rule | at 400",
           "In a default grade": "corpus | patches | harmful | killed | by any rule",
           "Not killed within 20 seeds, or in a default grade": "patch | harm | killed at | by a rule of another class | why",
           "With one seed of a default grade": "corpus | patches | killed"}
BY_SUITE, AS_GRADED, SURVIVORS, AT_ONE_SEED = COLUMNS
Rows = Iterator[tuple[str, list[object]]]  # each with the title of its table


def corpus_of(name: str) -> str:
    folder = name.split("/")[0]
    return "labs" if re.match("raft/(0|1[0-4])", name) else "catalogue" if folder in ("raft", "student", "race") else folder


def choose(names: list[str], wanted: list[str]) -> tuple[set[str], list[str]]:
    """Returns the mutants of the wanted corpora or folders, and the corpora that they cover completely."""
    found = {word: {name for name in names if word in (corpus_of(name), name.split("/")[0])} for word in wanted}
    if unknown := [word for word in wanted if not found[word]]:
        raise Refusal(f"there is no corpus '{unknown[0]}'; docs/kill-matrix.md lists them")
    chosen = {name for each in found.values() for name in each} or set(names)
    return chosen, sorted(set(map(corpus_of, chosen)) - set(map(corpus_of, set(names) - chosen)))


def result_of(patch: Patch) -> Json:
    """Returns an empty result after a complaint, so that the other mutants are still judged and kept."""
    corpus = corpus_of(patch.name)
    mode = MODES.get(corpus, "grade")
    first = int(os.environ.get("SEED") or 500001)  # the tests were developed with seeds from 1
    # A rubric gives each test its own number of seeds; episodes have hundreds.
    seeds = GENERATED.get(corpus) or int(os.environ.get("SEEDS") or (1000000 if mode == "grade" else 400))
    seeds = min(seeds, 20) if patch.get("Harm") == "none" else seeds
    sources = [f"{lab['built_in']['reference']}/*.[ch]" for lab in LABS.values() if "reference" in lab.get("built_in", {})]
    try:
        result = kept(lambda: hunt(patch, mode, first, seeds), mode, first, seeds, re.sub(r"(?m)^Why: .*\n", "", patch.text),
                      digest_of_files(*sources, "tests/plugins/*/*.[ch]", "tests/stages/**/*.[ch]", "tests/mutants/*right/*"),
                      digest_of_files(f"course/labs/{patch.lab}/**/*.[ch]", f"course/labs/{patch.lab}/**/*.json", "labapi/*.[ch]"))
    except Refusal as why:
        sys.stderr.write(f"{patch.name}: {why}\n")
        return {}
    sys.stderr.write(f"{patch.name}: {result['killed_at'] or 'survives'}\n")
    return {"name": patch.name, **result, "corpus": corpus, "why": patch.get("Why")}


def killed(results: list[Json], seeds: float, suites: tuple[str, ...] = SUITES, any_rule: bool = False) -> int:
    return sum(any(kill and kill["suite"] in suites and kill["seeds"] <= seeds
                   for kill in [*each["kills"], any_rule and each["otherwise"]]) for each in results if each["harm"] != "none")


def counts(results: list[Json]) -> Json:
    return {"total": len(results), "harmful": sum(each["harm"] != "none" for each in results),
            **{f"killed_at_{seeds}": killed(results, seeds) for seeds in (1, 20, 400)}}


def totals(corpus: str, results: list[Json]) -> Rows:
    total, harmful, at_1, at_20, at_400 = counts(results).values()
    if corpus == "mechanical":
        yield BY_SUITE, [corpus, total, "not known", at_1, "", "", f"{at_20} at {GENERATED[corpus]} seeds", "", ""]
    elif corpus in GENERATED:
        yield AT_ONE_SEED, [corpus, total, at_1]
    elif corpus in MODES:
        yield BY_SUITE, [corpus, total, harmful, at_1, killed(results, 20, SUITES[:1]), killed(results, 20, SUITES[:2]),
                         at_20, killed(results, 20, any_rule=True), at_400]
    else:
        yield AS_GRADED, [corpus, total, harmful, killed(results, math.inf), killed(results, math.inf, any_rule=True)]


def survivors(corpus: str, results: list[Json]) -> Rows:
    """A grade runs all the seeds of its rubric, so a late kill there is no survival."""
    for each in results:
        if corpus not in GENERATED and (not each["killed_at"] or corpus in MODES and each["killed_at"] > 20):
            otherwise = "{seeds}: {rule}".format_map(each["otherwise"]) if each["otherwise"] else "-"
            yield SURVIVORS, [each["name"], each["harm"], each["killed_at"] or "-", otherwise, each["why"]]


def write_tables(page: Path, rows_of: Callable[[str, list[Json]], Rows], corpora: dict[str, list[Json]]) -> None:
    """Replaces the rows of these corpora, and keeps all others."""
    text, mark, old = re.split(r"(?m)^(<!-- make mutants.*\n)", page.read_text())
    tables = {title: [row for row in rows if corpus_of(row.split()[1]) not in corpora]
              for title, _, _, _, *rows in map(str.splitlines, old.split("\n### ")[1:])}
    for title, cells in (row for each in corpora.items() for row in rows_of(*each)):
        tables.setdefault(title, []).append(f"| {' | '.join(map(str, cells))} |")
    page.write_text(text + mark + "".join(
        "\n".join([f"\n### {title}\n", f"| {columns} |", "| --- " * len(columns.split("|")) + "|", *sorted(tables[title]), ""])
        for title, columns in COLUMNS.items() if tables.get(title)))


def main(wanted: list[str]) -> int:
    for name in "SEED", "SEEDS", "JOBS":
        if not re.fullmatch("[0-9]{1,15}" if name == "SEED" else "[1-9][0-9]*", os.environ.get(name) or "1"):
            raise Refusal(f"{name}={os.environ[name]}: must be a positive number of 15 digits at most")
    generated = [read(Path(path)) for corpus in GENERATED if corpus in wanted or not wanted
                 for path in output_of("tools/mutants/mutate.sh", f"build/mutants/{corpus}").split()]
    patches = {patch.name: patch for patch in mutants() + generated if not re.match("(.*right|causes|named)/", patch.name)}
    chosen, complete = choose(list(patches), wanted)
    with pool(len(os.sched_getaffinity(0))) as workers:
        results = list(workers.map(result_of, (patches[name] for name in sorted(chosen))))
    if not all(results):
        raise Refusal(f"{results.count({})} of {len(results)} mutants could not be judged")
    corpora = {corpus: [each for each in results if each["corpus"] == corpus] for corpus in sorted(set(map(corpus_of, chosen)))}
    summary = {**counts(results), "corpora": {corpus: counts(corpora[corpus]) for corpus in corpora}, "mutants": results}
    Path("build/mutants.json").write_text(json.dumps(summary, indent=2) + "\n")
    for corpus in corpora:
        print(f"{corpus}:", json.dumps(counts(corpora[corpus]), separators=(",", ":")))
    if not os.environ.get("SEED") and not os.environ.get("SEEDS"):
        for page, rows_of in ("docs/kill-matrix.md", totals), ("tests/mutants/RESULTS.md", survivors):
            write_tables(Path(page), rows_of, {corpus: corpora[corpus] for corpus in complete})
        print("tables updated for:", ", ".join(complete) or "no corpus")
    return 0


if __name__ == "__main__":
    run_in_root(main, refused=2)
