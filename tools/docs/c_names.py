#!/usr/bin/env python3
"""Lists the C names that a page offers but no user could compile, and exits 1 if there is one.

Usage: tools/docs/c_names.py [DOCUMENT...]    in the root; by default, the manual and the lab texts

A page offers each function or macro that it writes as a call in a code span, such as
`raft_start()`. That name must compile after including one public header, or the C library's.
A lab's text may also name what its skeleton has. Names that belong to other programs, or
that a reader is to choose, are listed in NOT_OFFERED.
"""
import os
import re
import shlex
import subprocess
import sys
from glob import glob
from pathlib import Path
from typing import Iterator

NOT_OFFERED = {
    "docs/cluster.md": "execAsPipeline multi pipeline",  # clients of Redis
    "docs/cpp.md": "call_X get sync_with_stdio wait_for",
    "docs/determinism.md": "f hash",
    "docs/gallery.md": "electionVote membershipRollback replicationQuorum",  # libraft
    "docs/helpers.md": "ask worker",
    "docs/install.md": "f",
    "docs/labs.md": "U Make MakeClerk MakePersister StartKVServer nrand call_RequestVote",  # mostly Go
    "docs/memory.md": "f",
    "docs/own-labs.md": "KIND_make begin",
    "docs/protocol.md": "call_Grant call_Hold holds settle",  # its example
    "docs/raft-contract.md": "report",  # in the skeleton
    "docs/submissions.md": "main strlcat strlcpy",  # the last two need glibc 2.38
    "docs/variables.md": "append",
}
LIBC = "math pthread setjmp stdio stdlib string sys/resource sys/time time unistd".split()
CALL = re.compile(r"`(\w+)\([^`]*\)`")


def compile_c(source: str, *options: str) -> subprocess.CompletedProcess[str]:
    compiler = shlex.split(os.environ.get("CC") or "cc")
    return subprocess.run([*compiler, "-Ibuild/include", "-D_GNU_SOURCE", "-w", *options, "-xc", "-"],
                          input=source, capture_output=True, text=True)


def preludes() -> Iterator[str]:
    """The ways in which a user's file may begin. Not all headers can be included together."""
    yield "".join(f"#include <{name}.h>\n" for name in LIBC)
    for header in subprocess.check_output(["tools/release.sh", "headers"], text=True).split():
        yield f'#include "{header}"\n'


def compiles(prelude: str, names: set[str]) -> bool:
    uses = "".join(f"#ifndef {name}\n(void){name};\n#endif\n" for name in sorted(names))
    return compile_c(f"{prelude}void use_names(void) {{\n{uses}}}\n", "-fsyntax-only").returncode == 0


def undeclared(names: set[str]) -> set[str]:
    left = set(names)
    for prelude in preludes():
        # A word of the header may be only a member or a parameter, so the compiler decides.
        likely = left & set(re.findall(r"\w+", compile_c(prelude, "-E", "-dD", "-P").stdout))
        if likely and not compiles(prelude, likely):
            likely = {name for name in likely if compiles(prelude, {name})}
        left -= likely
    return left


def offers(page: Path) -> Iterator[tuple[int, str]]:
    exempt = set(NOT_OFFERED.get(str(page), "").split())
    if page.parent.parent == Path("course/labs"):
        for source in page.parent.glob("*.[ch]"):
            exempt.update(re.findall(r"\w+", source.read_text()))

    for number, line in enumerate(page.read_text().splitlines(), 1):
        yield from ((number, name) for name in CALL.findall(line) if name not in exempt)


def main(pages: list[str]) -> int:
    pages = pages or ["README.md", "course/DEBUGGING.md", *sorted(glob("docs/*.md") + glob("course/labs/*/README.md"))]
    offered = [(page, number, name) for page in pages for number, name in offers(Path(page))]
    missing = undeclared({name for _, _, name in offered})

    for page, number, name in offered:
        if name in missing:
            print(f"{page}:{number}: no public header declares {name}")
    return 1 if missing else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
