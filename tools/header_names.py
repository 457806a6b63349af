#!/usr/bin/env python3
"""Keep released headers from taking names that a user's code may have.

tests/releases/header_names.txt has a line for each header, with the files that
it includes and its names outside the reserved prefixes of docs/compatibility.md.
"check" prints what a header has gained since, also through an include, and then
fails. "record" adds the headers that have no line, and never changes a line.

The names are macros, namespaces of C++, and whatever C declares at file scope.

Usage: tools/header_names.py check|record LAB_HEADER... -- LIBRARY_HEADER...
"""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

sys.dont_write_bytecode = True
from interface import Node, declarations  # noqa: E402

RECORD = Path("tests/releases/header_names.txt")
PREFIXES = ("lab_", "raftlab_", "labrpc_", "persister_")
TEST_PREFIXES = ("test_",)
LIBRARY_PREFIXES = ("host_", "lin_", "node_", "rc_", "sim_", "tb_", "tr_")

# For each header: its names, and what it includes, as "base/x.h" or <stdio.h>.
Table = dict[str, set[str]]


def declared(node: Node) -> Iterator[str]:
    """Yield the names at file scope. In C, a struct does not hide its enums."""
    if "name" in node and node["kind"].endswith("Decl") and "Field" not in node["kind"]:
        yield node["name"]
    if node["kind"] in ("RecordDecl", "EnumDecl"):
        for inner in node.get("inner", []):
            yield from declared(inner)


def read_headers(headers: list[str]) -> Table:
    table: Table = {}
    waiting = list(headers)
    while waiting:
        header = waiting.pop()
        if header not in table:
            text = Path(header).read_text()
            guard = re.sub(r"\W", "_", header).upper()
            names = re.findall(r"^(?:# *define|namespace) (\w+)", text, re.M)
            # Standard headers of C++, such as <string>, may include each other anyway.
            includes = re.findall(r'^# *include ("\S+"|<\S+\.h>)', text, re.M)
            table[header] = set(names + includes) - {guard}
            waiting += [name.strip('"') for name in includes if name[0] == '"']
    source = "#define RAFTLAB_EMBEDDED\n#define RAFTLAB_HANDOUT\n" + "".join(
        f'#include "{header}"\n' for header in headers if header.endswith(".h"))
    for header, node in declarations(source):
        table.get(header, set()).update(declared(node))
    return table


def drop_reserved(table: Table, lab_headers: list[str]) -> None:
    """A prefix counts only if users have been told about it."""
    promise = Path("docs/compatibility.md").read_text()
    for header, names in table.items():
        prefixes = (PREFIXES + TEST_PREFIXES * header.startswith("labapi/test")
                    + LIBRARY_PREFIXES * (header not in lab_headers))
        reserved = tuple(form for prefix in prefixes if f"`{prefix}`" in promise
                         for form in (prefix, prefix.upper()))
        names -= {name for name in names if name.startswith(reserved)}


def visible(table: Table, header: str) -> set[str]:
    """Return the names and system headers that including this header brings."""
    found = {f'"{header}"'}
    waiting = [header]
    while waiting:
        more = table.get(waiting.pop(), set()) - found
        found |= more
        waiting += [name.strip('"') for name in more if name[0] == '"']
    return {name for name in found if name[0] != '"'}


def main() -> None:
    if "--" not in sys.argv or sys.argv[1] not in ("check", "record"):
        sys.exit(__doc__)
    headers = [word for word in sys.argv[2:] if word != "--"]
    today = read_headers(headers)
    drop_reserved(today, sys.argv[2:sys.argv.index("--")])
    lines = [line.split() for line in RECORD.read_text().splitlines()]
    released = {words[0]: set(words[1:]) for words in lines}
    if sys.argv[1] == "record":
        RECORD.write_text("".join(" ".join([header, *sorted(names)]) + "\n"
                                  for header, names in sorted((today | released).items())))
        return
    gains = {header: visible(today, header) - visible(released, header)
             for header in sorted(today.keys() & released.keys())}
    for header, names in gains.items():
        if names:
            print(f"{header}: it has gained", *sorted(names))
    if any(gains.values()):
        sys.exit("Use a reserved prefix or a new header; see docs/compatibility.md.")


if __name__ == "__main__":
    main()
