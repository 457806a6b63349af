#!/usr/bin/env python3
"""`why` says no less than the failure, and quotes the statement behind each change that it names.

Usage, in the root: tests/support/why_keeps.py SEED COUNT
It tries the mutants in KNOWN and COUNT others of the Raft. PROGRAM names another raftlab.
"""
import os
import re
import shlex
import subprocess
import sys
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory

sys.path.insert(0, "tools/mutants")
from judge import CC, build, digest, mutants, output_of, raftlab  # noqa: E402
from marks import PROGRAM, ROWS, failing_case, quotes_of  # noqa: E402

# Whatever is drawn, these give each law a case.
KNOWN = ("student/01-", "student/02-", "causes/166-", "fullraft/p6-pinned")
STATEMENT_LINES = 8
cases = Counter()


def why(arguments, *more, columns=80):
    return subprocess.run([PROGRAM, "why", *arguments, *more], capture_output=True, text=True,
                          env={**os.environ, "COLUMNS": str(columns)}).stdout


def joined(text):
    return " ".join(text.split())


def items_of(screen):
    return re.split(r"\n(?=(?:  at [\d.]+ s | {6})(?:server|clerk) \d)", screen)[1:]


def lost_findings(failure, screen):
    """A proven mistake names the cause better than any warning."""
    found = re.search(r"^ +also found: (.*?)(?: \([EW]\d+\))?$", failure, re.M)
    if found and "mistake: " not in screen:
        cases["finding"] += 1
        # Only `why` has the callers of a place.
        if re.split(r", in \w+ \(", found[1])[0] not in joined(screen):
            yield f"it has lost '{found[1]}'"


def lost_observations(failure, screen):
    """On a full screen, only the steps and the first item may displace one."""
    named = re.search(r"^  [^:\n]+: (server \d+) ", failure, re.M)
    if not named or "mistake: " in screen:
        return

    # An item may tell a repeated exchange itself.
    told = re.search(r"server (\d+), handling \w+ from server (\d+), .* times so far", joined(screen))
    exchange = rf"server {told[1]} answered server {told[2]}'s|from server {told[2]} to server {told[1]}:" if told else "$^"

    is_full = screen.count("\n") > ROWS - 4 and len(items_of(screen)) <= 1 and "a hint" not in screen
    for line in re.findall(r"^  observed: (.*)", failure, re.M):
        if re.search(rf"{named[1]}\b", line) and not re.search("closed that link|out of reach", line):
            cases["observation"] += 1
            brief = re.sub(r"\{[^}]*\}(?=.*\{)", "{...}", line, count=1)
            if line not in joined(screen) and brief not in joined(screen) and not re.search(exchange, line) and not is_full:
                yield f"it has lost '{line}'"


def lost_holders(failure, screen):
    waits = re.search(r"waits for a mutex (?:held by (\S+?),|that (\S+) holds)", failure)
    if waits:
        cases["holder"] += 1
        if (waits[1] or waits[2]) not in screen:
            yield f"it does not name the holder in '{waits[0]}'"


def lost_statements(arguments, screen):
    """The history of a variable is recorded separately, and tells which lines have written it."""
    quoted = [quote.line for quote in quotes_of(screen)]
    for item in items_of(screen):
        sentence = joined(re.split(r"\n +(?:in \w+\(\)|(?:\.\.)?\d+ \|)", item)[0])
        changes = re.search(r"server (\d+),.* changed (.*)", sentence)
        if not changes or "while starting" in sentence:
            continue

        for name in re.findall(r"(?:^|, )([\w.\[\]]+) (?:from \S+ )?to ", changes[2]):
            history = why(arguments, "--var", name, "--server", changes[1], "--verbose", columns=0)
            written = {int(line) for line in re.findall(r"\.c:(\d+)", history)}
            cases["change"] += bool(written)
            if written and not any(0 <= line - first < STATEMENT_LINES for line in written for first in quoted):
                yield f"it does not quote what changed {name}"


def faults_of(patch, folder):
    plain, lined = (build(patch.path, patch.text, folder / name, [*CC, *output_of(PROGRAM, "flags", *flags).split()])
                    for name, flags in (("plain.so", []), ("lined.so", ["--lines"])))
    given = shlex.split(failing_case(patch).get("Test"))
    run = raftlab("test", *given, "--impl", plain, "--fail-fast", "--no-diagnosis", program=PROGRAM).failures()[0]

    kept = [word for pair in zip(given, given[1:]) if pair[0] in ("--policy", "--time-limit") for word in pair]
    same = [run["test"], "--seed", str(run["seed"]), *kept, "--impl", str(plain)]
    arguments = [*same, "--lines-impl", str(lined), "--seconds", "3600", "-j1", "-o", str(folder / "why.html")]
    failure, screen = raftlab("test", *same, program=PROGRAM).output, why(arguments)

    # A shorter run has its own observations, and no history.
    faults = [*lost_findings(failure, screen), *lost_holders(failure, screen)]
    if "shorter run" in screen:
        faults += lost_observations(why(arguments, "--verbose", columns=0), screen)
    else:
        faults += [*lost_observations(failure, screen), *lost_statements(arguments, screen)]
    if not 0 < screen.count("\n") <= ROWS:
        faults.append("it does not fit the screen")
    return faults, screen


def main(seed, count):
    patches = [patch for patch in sorted(mutants(), key=lambda each: digest(seed, each.name))
               if patch.lab in ("raft", "fullraft") and failing_case(patch)]
    known = [patch for patch in patches if patch.name.startswith(KNOWN)]
    results = []

    for patch in known + [patch for patch in patches if patch not in known][:count]:
        with TemporaryDirectory(dir="build") as folder:
            faults, screen = faults_of(patch, Path(folder))
        results.append(not faults)
        print(f"not ok {patch.name}: {'; '.join(faults)}\n{screen}" if faults else f"ok {patch.name}", flush=True)

    for law in ("finding", "observation", "holder", "change"):
        results.append(cases[law] > 0)
        print(f"{'ok' if cases[law] else 'not ok'} {cases[law]} cases of the kind '{law}'")

    print(f"{sum(results)} passed, {results.count(False)} failed")
    return not all(results)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], int(sys.argv[2])))
