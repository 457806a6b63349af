#!/usr/bin/env python3
"""make mutants: writes build/mutants.json and the tables of tests/mutants/RESULTS.md.

Usage: tools/mutants/kill_matrix.py [CORPUS, FOLDER or FOLDER/MUTANT...]
       tools/mutants/kill_matrix.py --margins [CORPUS, FOLDER or FOLDER/MUTANT...]
           This measures only the margins, and writes build/margins.json and their tables.
           The exit status is 1 if a margin is below three and its patch does not say why.
"""
import json
import os
import re
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Callable, Iterator

sys.dont_write_bytecode = True
from judge import (LABS, Json, Patch, Refusal, digest_of_files, hunt, kept, mutants,  # noqa: E402
                   output_of, planted, pool, read, run_in_root)
from margin import ENOUGH, in_words, margin_of, should_fail_runs  # noqa: E402

MODES = {"labs": "suites", "catalogue": "suites", "blind": "suites", "mechanical": "first"}  # all others: "grade"
GENERATED = {"mechanical": 3, "references": 1, "seconds": 1, "slips": 6}  # the corpora of mutate.sh, and their numbers of seeds
COLUMNS = {"Not killed within 20 seeds, or in a default grade": "patch | harm | killed at | by a rule of another class | why | version",
           "Failing runs in a default grade": "corpus | should fail | 3 or more | 1 or 2: by luck | none | not measured | version",
           "Fewer than three failing runs in a default grade": "patch | failing runs | why | version"}
SURVIVORS, MARGINS, NARROW = COLUMNS
Rows = Iterator[list[object]]


def corpus_of(name: str) -> str:
    folder = name.split("/")[0]
    return "labs" if re.match("raft/(0|1[0-4])", name) else "catalogue" if folder in ("raft", "student", "race") else folder


def choose(names: list[str], wanted: list[str]) -> tuple[set[str], list[str]]:
    """Returns the mutants of the wanted corpora or folders, and the corpora that they cover completely."""
    found = {word: {name for name in names if word in (name, corpus_of(name), name.split("/")[0])} for word in wanted}
    if unknown := [word for word in wanted if not found[word]]:
        raise Refusal(f"there is no corpus '{unknown[0]}'; tests/mutants/README.md lists them")
    chosen = {name for each in found.values() for name in each} or set(names)
    return chosen, sorted(set(map(corpus_of, chosen)) - set(map(corpus_of, set(names) - chosen)))


def measure(patch: Patch, mode: str, first: int, seeds: int, most: int) -> Json:
    """Counts up to `most` failing runs. The mode "margin" does nothing else."""
    with TemporaryDirectory() as folder:
        options = planted(patch, folder)
        result = {} if mode == "margin" else hunt(patch, mode, first, seeds, options)
        return {**result, "margin": margin_of(patch, options, first, most, result.get("kills", [])) if most else None}


def result_of(patch: Patch, only_margin: bool = False) -> Json:
    """Returns an empty result after a complaint, so that the other mutants are still judged and kept."""
    corpus = corpus_of(patch.name)
    mode = "margin" if only_margin else MODES.get(corpus, "grade")
    most = max(ENOUGH, int(os.environ.get("UP_TO") or 0)) if corpus not in GENERATED and should_fail_runs(patch) else 0
    first = int(os.environ.get("SEED") or 500001)  # the tests were developed with seeds from 1
    # A rubric gives each test its own number of seeds; episodes have hundreds.
    seeds = GENERATED.get(corpus) or int(os.environ.get("SEEDS") or (1000000 if mode == "grade" else 400))
    seeds = min(seeds, 20) if patch.get("Harm") == "none" else seeds
    sources = ["raft/*.[ch]", "kvraft/*.[ch]", *(f"course/labs/{name}/**/*.[ch]" for name, lab in LABS.items() if "built_in" in lab)]
    try:
        result = kept(lambda: measure(patch, mode, first, seeds, most), mode, first, seeds, most,
                      re.sub(r"(?m)^Why: .*\n", "", patch.text), digest_of_files("tools/mutants/margin.py"),
                      digest_of_files(*sources, "tests/plugins/*/*.[ch]", "course/stages/*.h", "tests/designs/**/*.c",
                                      "tests/mutants/*right/*", "course/labs/*/mutants/right/*", "build/plain/raftlab-*"),
                      digest_of_files(f"course/labs/{patch.lab}/**/*.[ch]", f"course/labs/{patch.lab}/**/*.json", "labapi/*.[ch]"))
    except Refusal as why:
        sys.stderr.write(f"{patch.name}: {why}\n")
        return {}
    if not only_margin:
        sys.stderr.write(f"{patch.name}: {result['killed_at'] or 'survives'}\n")
    if most:
        sys.stderr.write(f"{patch.name}: failing runs: {in_words(result['margin'])}\n")
    return {"name": patch.name, **result, "corpus": corpus, "why": patch.get("Why")}


def killed(results: list[Json], seeds: int) -> int:
    return sum(any(kill["seeds"] <= seeds for kill in each["kills"]) for each in results if each["harm"] != "none")


def counts(results: list[Json]) -> Json:
    return {"total": len(results), "harmful": sum(each["harm"] != "none" for each in results),
            **{f"killed_at_{seeds}": killed(results, seeds) for seeds in (1, 20, 400)}}


def survivors(corpus: str, results: list[Json]) -> Rows:
    """A grade runs all the seeds of its rubric, so a late kill there is no survival."""
    for each in results:
        if corpus not in GENERATED and (not each["killed_at"] or corpus in MODES and each["killed_at"] > 20):
            otherwise = "{seeds}: {rule}".format_map(each["otherwise"]) if each["otherwise"] else "-"
            yield [each["name"], each["harm"], each["killed_at"] or "-", otherwise, each["why"]]


def narrow(results: list[Json]) -> list[Json]:
    return [each for each in results if each["margin"] and each["margin"]["runs"] < ENOUGH]


def margin_totals(corpus: str, results: list[Json]) -> Rows:
    if total := sum(bool(each["margin"]) for each in results):
        few = [each["margin"] for each in narrow(results)]
        exact = [margin["runs"] for margin in few if margin["exact"]]
        yield [corpus, total, total - len(few), len(exact) - exact.count(0), exact.count(0), len(few) - len(exact)]


def narrow_margins(_corpus: str, results: list[Json]) -> Rows:
    yield from ([each["name"], in_words(each["margin"]), each["why"] or "**no reason given**"] for each in narrow(results))


def complain_of_luck(results: list[Json]) -> bool:
    unexplained = [each for each in narrow(results) if not each["why"]]
    for each in unexplained:
        print(f"raftlab: {each['name']} should fail {ENOUGH} runs of a default grade, but the count is {in_words(each['margin'])}; "
              "add a test or seeds, or give its patch a line Why:", file=sys.stderr)
    return bool(unexplained)


def write_table(page: Path, changed: str, rows_of: Callable[[str, list[Json]], Rows], corpora: dict[str, list[Json]]) -> None:
    """Replaces the rows of these corpora in the table with that title, and keeps all others."""
    text, mark, old = re.split(r"(?m)^(<!-- make mutants.*\n)", page.read_text())
    tables = {title: rows for title, _, _, _, *rows in map(str.splitlines, old.split("\n### ")[1:])}

    version = re.findall(r'#define RAFTLAB_VERSION "(.*)"', Path("base/version.h").read_text())[0]
    tables[changed] = [row for row in tables.get(changed, []) if corpus_of(row.split()[1]) not in corpora]
    for corpus, results in corpora.items():
        tables[changed] += [f"| {' | '.join(map(str, cells))} | {version} |" for cells in rows_of(corpus, results)]

    page.write_text(text + mark + "".join(
        "\n".join([f"\n### {title}\n", f"| {columns} |", "| --- " * len(columns.split("|")) + "|", *sorted(tables[title]), ""])
        for title, columns in COLUMNS.items() if tables.get(title)))


def main(arguments: list[str]) -> int:
    only_margins, wanted = "--margins" in arguments, [word for word in arguments if word != "--margins"]
    for name in "SEED", "SEEDS", "JOBS", "UP_TO":
        if not re.fullmatch("[0-9]{1,15}" if name == "SEED" else "[1-9][0-9]*", os.environ.get(name) or "1"):
            raise Refusal(f"{name}={os.environ[name]}: must be a positive number of 15 digits at most")
    if only_margins and GENERATED.keys() & wanted:
        raise Refusal("the mechanical corpora have no margins, because it is not known which of their mutants are harmful")
    generated = [read(Path(path)) for corpus in GENERATED if corpus in wanted or not arguments
                 for path in output_of("tools/mutants/mutate.sh", f"build/mutants/{corpus}").split()]
    patches = {patch.name: patch for patch in mutants() + generated
               if not re.match(".*right/" if only_margins else "(.*right|causes|named)/", patch.name)}
    chosen, complete = choose(list(patches), wanted)
    with pool(len(os.sched_getaffinity(0))) as workers:
        results = list(workers.map(lambda name: result_of(patches[name], only_margins), sorted(chosen)))
    if not all(results):
        raise Refusal(f"{results.count({})} of {len(results)} mutants could not be judged")
    corpora = {corpus: [each for each in results if each["corpus"] == corpus] for corpus in sorted(set(map(corpus_of, chosen)))}
    if only_margins:
        Path("build/margins.json").write_text(json.dumps({"mutants": results}, indent=2) + "\n")
    else:
        summary = {**counts(results), "corpora": {corpus: counts(corpora[corpus]) for corpus in corpora}, "mutants": results}
        Path("build/mutants.json").write_text(json.dumps(summary, indent=2) + "\n")
        for corpus in corpora:
            print(f"{corpus}:", json.dumps(counts(corpora[corpus]), separators=(",", ":")))
    for cells in (row for each in corpora.items() for row in margin_totals(*each)):
        print("margins of {}: {} should fail; {} in 3 or more runs, {} by luck, {} in none, {} not measured".format(*cells))
    if not os.environ.get("SEED") and not os.environ.get("SEEDS"):
        whole = {corpus: corpora[corpus] for corpus in complete}
        page = Path("tests/mutants/RESULTS.md")
        if not only_margins:
            write_table(page, SURVIVORS, survivors, whole)
        write_table(page, MARGINS, margin_totals, whole)
        write_table(page, NARROW, narrow_margins, whole)
        print("tables updated for:", ", ".join(complete) or "no corpus")
    return int(complain_of_luck(results) and only_margins)


if __name__ == "__main__":
    run_in_root(main, refused=2)
