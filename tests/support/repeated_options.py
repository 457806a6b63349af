#!/usr/bin/python3
"""Gives each option that names a file twice, in every command that the help lists.

Usage: repeated_options.py PROGRAM

The help is printed from the table of options. --help ends each command line, so nothing runs.
"""
import os
import re
import subprocess
import sys

# Any other value counts as a file, so a new kind of value cannot escape the check.
NO_FILES = {"N", "K", "S", "TEXT", "A,B,...", "DEADLINE", "FORMAT", "HEX", "HOW", "KINDS", "LAB", "LIST", "MIB", "NAME",
            "NAMES", "ORDER", "PARTS", "POLICY", "STD", "STEPS", "TIME", "TOPICS", "VALUE", "WHICH", "ZONE",
            "LINKS@WHEN", "RATE@WHEN", "TIME@WHEN", "TIMES@WHEN", "WHAT@WHEN", "WHO:TIME@WHEN", "WHO@TIME", "WHO@WHEN"}
# The stages deadlines, decisions and hunt check that both files take effect.
BOTH_APPLY = {"--submitted", "--extensions", "--corrections", "--known"}
OUTSIDE_MAKE = {name: value for name, value in os.environ.items() if name != "MAKELEVEL"}


def run(*words, **variables):
    return subprocess.run([sys.argv[1], *words], capture_output=True, text=True, check=False,
                          env={**OUTSIDE_MAKE, **variables})


def file_options(command):
    rows = re.findall(r"^  (-[-\w]+)(?:, (-[-\w]+))? ([A-Z\[]\S*)", run(command, "--help").stdout, re.M)
    return [(name, alias or name) for name, alias, value in rows if value not in NO_FILES and name != "--branch"]


def outcome(result):
    return result.returncode, bool(re.fullmatch(r"(?=.*'first')(?=.*'second').*\n", result.stderr))


def main():
    results = []
    for command in re.findall(r"^  ([a-z]+)  ", run("help").stdout, re.M):
        for name, alias in file_options(command):
            twice = command, name, "first", alias, "second", "--help"
            noted = 0, name not in BOTH_APPLY
            wanted = [noted, noted, (0, False)]
            got = [outcome(run(*twice)), outcome(run(*twice, MAKELEVEL="1")),
                   outcome(run(command, name, "same", alias, "same", "--help"))]
            results.append(got == wanted)
            if got != wanted:
                print(f"{command} {name}: wanted {wanted}, got {got}")

    assert len(results) > 100, "the help has another form"
    print(f"{results.count(True)} passed, {results.count(False)} failed")


main()
