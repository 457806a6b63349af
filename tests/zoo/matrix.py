#!/usr/bin/env python3
"""Checks that each bug of the zoo loses points in a default grade.

Usage: tests/zoo/matrix.py [--publish] [DESIGN:BUG...]

Each argument is a pattern, such as 'drip:*'; the default is the whole matrix.
It makes the runs of the built-in rubric, the directed tests first, and stops at
the first that fails with the bug and not without it. A bug that needs a random
test or the search must lose points at three seed bases. Results are kept until
the program or the plug-in changes. --publish writes the table of README.md.
"""
import re
import sys
from fnmatch import fnmatch
from pathlib import Path

sys.dont_write_bytecode = True
from plant import BUGS, DESIGNS, plant  # noqa: E402; it also puts judge.py on the path
from judge import Refusal, ask, digest_of_files, kept, pool, raftlab, run_in_root  # noqa: E402

BASES = (1, 1001, 2001)
DIRECTED = ("strict", "contract")
REMARKS = {"random": "Only random tests or the search find it, at each of three seed bases.", "survives": "**It survives.**"}


def rubric_rows():
    """Returns the part, names and number of seeds of each row of tests."""
    rubric = ask("rubric", "--lab", "raft")
    rows = []
    for part in rubric["parts"]:
        for row in part["tests"]:
            names = row.get("test", [])
            seeds = row.get("seeds", part.get("seeds", rubric["seeds"]))
            if names:
                rows.append((part["name"], [names] if isinstance(names, str) else names, seeds))
    return sorted(rows, key=lambda row: row[0] != "strict")


def first_failure(plug_in, names, base, seeds):
    done = raftlab("test", *names, "--impl", plug_in, "--seed", base, "--seeds", seeds,
                   "--policy", "mixed", "--lab-state", "warn", "--fail-fast").finished()
    for run in done.runs():
        if run["verdict"] in ("internal", "not judged"):
            raise Refusal(f"{plug_in}: {run['test']}, seed {run['seed']}: {run['verdict']}")
    return next(({key: run[key] for key in ("test", "seed", "cause")} for run in done.failures()), None)


def search_failure(plug_in, base):
    search, = raftlab("grade", "search", "--impl", plug_in, "--seed", base, "--no-judge").finished().report["tests"]
    return {"test": "search", "seed": base, "cause": "found"} if search["found"] else None


def catch(mutant, correct, rows, base):
    """A run that the correct design fails as well says nothing about the bug."""
    for _, names, seeds in rows:
        found = first_failure(mutant, names, base, seeds)
        if found and not first_failure(correct, [found["test"]], found["seed"], 1):
            return found
        if found:
            print(f"{correct} itself fails {found}", file=sys.stderr)
    return None


def measure(mutant, correct, bug):
    directed = [row for row in rubric_rows() if row[0] in DIRECTED]
    aimed = [(part, [bug.test], seeds) for part, names, seeds in directed if bug.test in names]
    found = catch(mutant, correct, aimed + directed, BASES[0])
    if found:
        return {"by": "directed", **found}
    others = [row for row in rubric_rows() if row not in directed]
    for base in BASES:
        found = catch(mutant, correct, others + (directed if base != BASES[0] else []), base)
        if not found:
            found = search_failure(mutant, base)
            if not found or search_failure(correct, base):
                return {"by": "survives", "test": "", "seed": base, "cause": ""}
    return {"by": "random", **found}


def cell(design, bug):
    mutant, correct = plant(design, bug), f"build/plain/zoo/{design.name}.so"
    result = kept(lambda: measure(mutant, correct, bug), mutant, bug.test, digest_of_files(correct, "tests/zoo/matrix.py"))
    print(f"{design.name}:{bug.name}: {result['by']} {result['test']} "
          f"seed {result['seed']} {result['cause']}", flush=True)
    return result


def exception(design, bug, results):
    """Returns why a pair is not simply caught by a directed test, or an empty text."""
    if design in bug.harmless:
        return f"It is harmless. {bug.harmless[design]}"

    result = results[design, bug.name]
    remarks = [REMARKS[result["by"]]] if result["by"] in REMARKS else []
    if result["cause"].startswith("crash"):
        remarks.append("The server stops itself before the tester sees a broken rule.")
    return " ".join(remarks)


def table(results):
    designs_of = {}
    for bug in BUGS.values():
        for design in DESIGNS:
            if why := exception(design, bug, results):
                designs_of.setdefault((bug.name, why), []).append(f"`{design}`")

    return "\n".join([
        f"A test of the parts `strict` or `contract` catches each of the {len(BUGS)} bugs in each of the {len(DESIGNS)} designs, "
        "with these exceptions.",
        "",
        "| bug | designs | why |",
        "|---|---|---|",
        *(f"| `{name}`: {BUGS[name].text} | {', '.join(designs)} | {why} |" for (name, why), designs in designs_of.items()),
    ])


def publish(results):
    page = Path("tests/zoo/README.md")
    page.write_text(re.sub(r"(?s)(<!-- matrix -->\n).*(<!-- matrix: end -->)",
                           lambda old: f"{old[1]}{table(results)}\n{old[2]}", page.read_text()))


def main(arguments):
    patterns = [each for each in arguments if each != "--publish"]
    cells = [(design, bug) for bug in BUGS for design in DESIGNS
             if design not in BUGS[bug].harmless]
    chosen = [each for each in cells
              if any(fnmatch(":".join(each), pattern) for pattern in patterns or ["*"])]
    if any(not any(fnmatch(":".join(each), pattern) for each in cells) for pattern in patterns) \
            or ("--publish" in arguments and patterns):
        sys.exit(__doc__)
    with pool() as workers:
        results = dict(zip(chosen, workers.map(lambda at: cell(DESIGNS[at[0]], BUGS[at[1]]), chosen)))
    if "--publish" in arguments:
        publish(results)
    survivors = sum(result["by"] == "survives" for result in results.values())
    print(f"{len(results) - survivors} passed, {survivors} failed")
    return 1 if survivors else 0


if __name__ == "__main__":
    run_in_root(main, refused=1)
