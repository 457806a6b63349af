#!/usr/bin/env python3
"""Builds a design of the zoo with a planted bug, and prints the plug-in's path.

Usage: tests/zoo/plant.py DESIGN BUG|none [WRAPPER]
       tests/zoo/plant.py --check      only applies every patch

Like every mutant, it is compiled without assertions. A wrapper is a file in
tests/zoo/wrappers/. It reaches the Raft's own X as inner_X, and its outer_X
takes the Raft's calls to X.
"""
import fcntl
import hashlib
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple, Optional

os.chdir(Path(__file__).resolve().parents[2])
sys.dont_write_bytecode = True
sys.path.insert(0, os.path.abspath("tools/mutants"))
from patches import Patch, mutants, read, unapplied  # noqa: E402

ZOO = Path("tests/zoo")
BUILD = Path("build/zoo")
BUILDER = "tools/mutants/mutant_build.sh"
CC = shlex.split(os.environ.get("CC", "cc"))
CXX = shlex.split(os.environ.get("CXX", "c++"))
FLAGS = ("-O1 -g1 -std=c11 -ffp-contract=off -fsigned-char -I. -Ibuild/gen "
         "-D_POSIX_C_SOURCE=200809L -fPIC -pthread").split()
SOURCES = {
    "actor": ["tests/zoo/actor/*.[ch]"],
    "compact": ["tests/plugins/compact/raft.c"],
    "objects": ["tests/zoo/objects/raft.cpp"],
    "raftcore": ["raftcore/*.c", "hosts/crew.c", "hosts/link.c",
                 "hosts/saved_log.c", "hosts/lab_*.c",
                 "build/gen/raftcore/*.c"],
}
HEADERS = ["base", "labrpc", "persister", "raftapi", "raftapi/cxx", "raftcore", "hosts",
           "tests/mutants"]


class Design(NamedTuple):
    name: str
    source: str
    options: list[str]


class Bug(NamedTuple):
    name: str
    test: str
    text: str
    harmless: dict[str, str]  # the reason, by design


def read_bug(patch: Patch) -> Bug:
    if patch.problems or not patch.get("Bug") or len(patch.cases) != 1:
        sys.exit(f"{patch.path} needs Bug:, Harmless: if any, and one Test:")
    reasons = [line.split(" ", 1) for line in patch.all("Harmless")]
    return Bug(patch.path.stem, patch.cases[0].get("Test"), patch.get("Bug"),
               {design: why for designs, why in reasons for design in designs.split(",")})


DESIGNS = {words[0]: Design(words[0], words[1], words[2:])
           for words in map(str.split, (ZOO / "designs.txt").read_text().splitlines())
           if words and words[0][0] != "#"}
BUGS = {path.stem: read_bug(read(path)) for path in sorted(ZOO.glob("bugs/actor/*.patch"))}


def patch_of(design: Design, bug: Bug) -> Patch:
    for folder in (design.name, design.source):
        if (path := ZOO / "bugs" / folder / f"{bug.name}.patch").exists():
            return read(path)
    for patch in mutants() if design.source == "compact" else []:
        if patch.get("Zoo") == bug.name:
            return patch
    sys.exit(f"no patch plants {bug.name} in {design.name}")


def own_diff(design: Design) -> str:
    return "".join(read(Path(f"tests/mutants/{option}.patch")).diff
                   for option in design.options if "/" in option)


def digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:16]


def run(*command: object) -> None:
    subprocess.run([str(word) for word in command], check=True)


def wrap(raft: Path, wrapper: Path, folder: Path) -> list[Path]:
    names = sorted(set(re.findall(r"\b(inner|outer)_(\w+)", wrapper.read_text())))
    run("objcopy", *(f"--redefine-sym={name}={side}_{name}" for side, name in names),
        raft, folder / "inner.o")
    run(*CC, *FLAGS, "-Wall", "-Wextra", "-c", "-o", folder / "outer.o", wrapper)
    return [folder / "inner.o", folder / "outer.o"]


def plant(design: Design, bug: Optional[Bug], wrapper: str = "") -> Path:
    """The plug-in's folder is named after all that the plug-in depends on."""
    compiler = [*CC, *FLAGS, *(f"-D{option}" for option in design.options if "/" not in option)]
    if design.source == "objects":
        flags = subprocess.check_output(["build/plain/raftlab", "flags", "--c++"], text=True)
        compiler = [*CXX, *flags.split(), "-g1"]
    sources = [path for pattern in SOURCES[design.source] for path in sorted(Path().glob(pattern))]
    headers = [path for folder in HEADERS for path in sorted(Path(folder).glob("*.h*"))]
    diff = own_diff(design) + (patch_of(design, bug).diff if bug else "")
    folder = BUILD / "plug-ins" / digest(compiler, diff, [path.read_bytes() for path in (
        *sources, *headers, *sorted(ZOO.glob("wrappers/*")), Path(BUILDER))])
    raft = folder / "raft.o"
    plug_in = folder / ("-".join(filter(None, [design.name, bug and bug.name, wrapper])) + ".so")
    folder.mkdir(parents=True, exist_ok=True)
    with open(folder / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not raft.exists():
            (folder / "bug.patch").write_text(diff)
            run(BUILDER, *(f"-s{path}" for path in sources), folder / "bug.patch",
                folder / "source.o", *compiler)
            (folder / "source.o").rename(raft)
        if not plug_in.exists():
            objects = wrap(raft, ZOO / "wrappers" / f"{wrapper}.c", folder) if wrapper else [raft]
            run(*compiler, "-shared", *objects, "-o", folder / "linked")
            (folder / "linked").rename(plug_in)
    return plug_in


def check() -> None:
    unused = set(ZOO.glob("bugs/*/*.patch"))
    for design in DESIGNS.values():
        patches = [patch_of(design, bug) for bug in BUGS.values() if design.name not in bug.harmless]
        unused -= {patch.path for patch in patches}
        for patch in unapplied(patches, own_diff(design)):
            sys.exit(f"{patch.path} does not apply to {design.name}")
    if unused:
        sys.exit(f"no design uses {min(unused)}")


if sys.argv[1:] == ["--check"] and __name__ == "__main__":
    check()
elif __name__ == "__main__":
    if len(sys.argv) not in (3, 4) or sys.argv[1] not in DESIGNS or \
            sys.argv[2] not in [*BUGS, "none"]:
        sys.exit(__doc__)
    print(plant(DESIGNS[sys.argv[1]], BUGS.get(sys.argv[2]), *sys.argv[3:]))
