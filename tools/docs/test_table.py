#!/usr/bin/env python3
"""Prints a Markdown table of the tests that `raftlab list` selects, for docs/labs.md.

Usage, in the root of a built checkout: tools/docs/test_table.py TEST_OR_PART...
"""
import json
import subprocess
import sys


def main(selection: list[str]) -> None:
    tests = json.loads(subprocess.check_output(["./raftlab", "list", "--json", *selection]))
    assert tests

    print("| Test | Servers | Subject |\n|---|---|---|")
    for test in tests:
        print(f"| [{test['name']}](../{test['file']}) | {test['servers']} | {test['title']} |")


if __name__ == "__main__":
    main(sys.argv[1:])
