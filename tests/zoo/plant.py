#!/usr/bin/env python3
"""Builds a design of the zoo with a planted bug, and prints the plug-in's path.

Usage: tests/zoo/plant.py DESIGN BUG|none [WRAPPER]
       tests/zoo/plant.py --check      only applies every patch

Like every mutant, it is compiled without assertions. A wrapper is a file in
tests/zoo/wrappers/. It reaches the Raft's own X as inner_X, and its outer_X
takes the Raft's calls to X.
"""
import fcntl
import os
import re
import shlex
import sys
from pathlib import Path
from typing import NamedTuple, Optional

os.chdir(Path(__file__).resolve().parents[2])
sys.dont_write_bytecode = True
sys.path.insert(0, os.path.abspath("tools/mutants"))
from judge import (BUILDER, CC, LAB, Patch, build, digest, digest_of_files, mutants,  # noqa: E402
                   output_of, read, run_in_root, unapplied)

ZOO = Path("tests/zoo")
CXX = shlex.split(os.environ.get("CXX", "c++"))
FLAGS = ("-O1 -g1 -std=c11 -ffp-contract=off -fsigned-char -I. -Ilib -Ibuild/gen "
         "-D_POSIX_C_SOURCE=200809L -fPIC -pthread").split()
SOURCES = {
    "actor": ["tests/zoo/actor/*.[ch]"],
    "compact": ["tests/plugins/compact/raft.c"],
    "objects": ["tests/zoo/objects/raft.cpp"],
    "raftcore": ["raftcore/*.c", "lib/hosts/crew.c", "lib/hosts/link.c",
                 "lib/hosts/saved_log.c", "lib/hosts/lab_*.c",
                 "build/gen/raftcore/*.c"],
}
HEADERS = ["base", "labrpc", "persister", "raftapi", "raftapi/cxx", "raftapi/cxx/bits", "raftcore",
           "hosts", "tests/mutants"]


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


def wrap(raft: Path, wrapper: Path, folder: Path) -> list[Path]:
    names = sorted(set(re.findall(r"\b(inner|outer)_(\w+)", wrapper.read_text())))
    output_of("objcopy", *(f"--redefine-sym={name}={side}_{name}" for side, name in names),
              raft, folder / "inner.o")
    output_of(*CC, *FLAGS, "-Wall", "-Wextra", "-c", "-o", folder / "outer.o", wrapper)
    return [folder / "inner.o", folder / "outer.o"]


def plant(design: Design, bug: Optional[Bug], wrapper: str = "") -> Path:
    """The plug-in's folder is named after all that the plug-in depends on."""
    compiler = [*CC, *FLAGS, *(f"-D{option}" for option in design.options if "/" not in option)]
    if design.source == "objects":
        compiler = [*CXX, *output_of(LAB, "flags", "--c++").split(), "-g1"]
    sources = [path for pattern in SOURCES[design.source] for path in sorted(Path().glob(pattern))]
    diff = own_diff(design) + (patch_of(design, bug).diff if bug else "")
    folder = Path("build/zoo/plug-ins", digest(compiler, diff, digest_of_files(
        *SOURCES[design.source], *(f"{each}/*.h*" for each in HEADERS), "tests/zoo/wrappers/*", BUILDER)))
    raft = folder / "raft.o"
    plug_in = folder / ("-".join(filter(None, [design.name, bug and bug.name, wrapper])) + ".so")
    folder.mkdir(parents=True, exist_ok=True)
    with open(folder / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not raft.exists():
            build(plug_in.stem, diff, folder / "source.o", compiler, sources).rename(raft)
        if not plug_in.exists():
            objects = wrap(raft, ZOO / "wrappers" / f"{wrapper}.c", folder) if wrapper else [raft]
            output_of(*compiler, "-shared", *objects, "-o", folder / "linked")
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


def main(arguments: list[str]) -> int:
    if arguments == ["--check"]:
        check()
    elif len(arguments) in (2, 3) and arguments[0] in DESIGNS and arguments[1] in [*BUGS, "none"]:
        print(plant(DESIGNS[arguments[0]], BUGS.get(arguments[1]), *arguments[2:]))
    else:
        sys.exit(__doc__)
    return 0


if __name__ == "__main__":
    run_in_root(main, refused=1)
