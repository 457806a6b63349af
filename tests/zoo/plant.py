#!/usr/bin/env python3
"""Builds a design of the zoo with a planted bug, and prints the plug-in's path.

Usage: tests/zoo/plant.py DESIGN BUG|none [WRAPPER]
       tests/zoo/plant.py --check      only applies every patch

Like every mutant, it is compiled without assertions. A wrapper is a file in
tests/zoo/wrappers/. It reaches the Raft's own X as inner_X, and its outer_X
takes the Raft's calls to X.
"""
import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

os.chdir(Path(__file__).resolve().parents[2])
ZOO = Path("tests/zoo")
BUILD = Path("build/zoo")
CC = shlex.split(os.environ.get("CC", "cc"))
CXX = shlex.split(os.environ.get("CXX", "c++"))
FLAGS = ("-O1 -g1 -std=c11 -ffp-contract=off -fsigned-char -I. -Ibuild/gen "
         "-D_POSIX_C_SOURCE=200809L -fPIC -pthread").split()
SOURCES = {
    "actor": ["tests/zoo/actor/*.c"],
    "compact": ["tests/plugins/compact/raft.c"],
    "objects": ["tests/zoo/objects/raft.cpp"],
    "raftcore": ["raftcore/*.c", "hosts/crew.c", "hosts/link.c",
                 "hosts/saved_log.c", "hosts/lab_*.c",
                 "build/gen/raftcore/*.c"],
}
HEADERS = ["base", "labrpc", "persister", "raftapi", "raftapi/cxx", "raftcore", "hosts",
           "tests/mutants", "tests/zoo/actor"]


@dataclass
class Design:
    name: str
    source: str
    options: list


@dataclass
class Bug:
    name: str
    test: str
    text: str
    patches: dict = field(default_factory=dict)  # by source
    harmless: dict = field(default_factory=dict)  # the reason, by design


def lines_of(table):
    lines = (ZOO / table).read_text().splitlines()
    return [line.split() for line in lines if line and line[0] != "#"]


def read_bugs():
    bugs = []
    for word, name, *rest in lines_of("bugs.txt"):
        if word == "bug":
            bugs.append(Bug(name, rest[0], " ".join(rest[1:])))
        elif word == "patch":
            bugs[-1].patches[name] = mutant(rest[0])
        elif word == "harmless":
            bugs[-1].harmless.update(dict.fromkeys(name.split(","), " ".join(rest)))
        else:
            sys.exit(f"bugs.txt: unknown word '{word}'")
    return {bug.name: bug for bug in bugs}


def mutant(name):
    return Path(f"tests/mutants/{name}.patch")


DESIGNS = {name: Design(name, source, options)
           for name, source, *options in lines_of("designs.txt")}
BUGS = read_bugs()


def patch_of(design, bug):
    own = ZOO / "bugs" / design.name / f"{bug.name}.patch"
    shared = ZOO / "bugs" / design.source / f"{bug.name}.patch"
    return own if own.exists() else bug.patches.get(design.source, shared)


def patched_sources(design, bug):
    """Returns the text of each source file, by its path."""
    paths = [path for pattern in SOURCES[design.source]
             for path in sorted(Path().glob(pattern))]
    patches = [mutant(option) for option in design.options if "/" in option]
    patches += [patch_of(design, bug)] if bug else []
    with tempfile.TemporaryDirectory() as copy:
        for path in paths:
            (copy / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, copy / path)
        for patch in patches:
            subprocess.run(["patch", "-sf", "-p1", "-d", copy, "-i", patch.resolve()],
                           check=True, stdout=sys.stderr)
        return {path: (copy / path).read_text() for path in paths}


def digest(*parts):
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:16]


def make(target, command, text=None):
    """Runs the command, which ends where the name of its output belongs."""
    if not target.exists():
        target.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=target.parent) as folder:
            subprocess.run([*command, f"{folder}/out"], input=text, text=True, check=True)
            os.replace(f"{folder}/out", target)
    return target


def cxx() -> list[str]:
    flags = subprocess.check_output(["build/plain/raftlab", "flags", "--c++"], text=True)
    return [*CXX, *flags.split(), "-g1"]


def compile_all(sources, flags):
    """Objects are named after all they depend on, so mutants share most."""
    headers = digest([path.read_bytes() for folder in HEADERS
                      for path in sorted(Path(folder).glob("*.h*"))])
    command = [*CC, *FLAGS, *flags, "-c", "-xc", "-", "-o"]
    if any(path.suffix == ".cpp" for path in sources):
        command = [*cxx(), "-w", "-c", "-xc++", "-", "-o"]
    return [make(BUILD / "objects" / f"{digest(command, headers, text)}.o",
                 command, f'#line 1 "{path}"\n{text}')
            for path, text in sources.items()]


def wrap(objects, wrapper):
    path = ZOO / "wrappers" / f"{wrapper}.c"
    text = path.read_text()
    names = sorted(set(re.findall(r"\b(inner|outer)_(\w+)", text)))
    renames = [f"--redefine-sym={name}={side}_{name}" for side, name in names]
    renamed = [make(BUILD / "objects" / f"{digest(each, renames)}.o",
                    ["objcopy", *renames, each]) for each in objects]
    return renamed + compile_all({path: text}, ["-Wall", "-Wextra"])


def plant(design, bug, wrapper=None):
    flags = [f"-D{option}" for option in design.options if "/" not in option]
    flags += ["-w", "-include", "tests/mutants/no_assertions.h"]
    objects = compile_all(patched_sources(design, bug), flags)
    if wrapper:
        objects = wrap(objects, wrapper)
    name = "-".join(filter(None, [design.name, bug and bug.name, wrapper]))
    linker = cxx() if design.source == "objects" else [*CC, "-shared", "-pthread"]
    return make(BUILD / "plug-ins" / digest(objects) / f"{name}.so",
                [*linker, *objects, "-o"])


def check():
    """Patching does not depend on macros, so designs that differ in those count once."""
    cases = {(patch_of(design, bug), *(each for each in design.options if "/" in each)):
             (design, bug) for bug in BUGS.values() for design in DESIGNS.values()
             if design.name not in bug.harmless}
    for design, bug in cases.values():
        if patched_sources(design, bug) == patched_sources(design, None):
            sys.exit(f"{patch_of(design, bug)} does not change {design.name}")


if sys.argv[1:] == ["--check"] and __name__ == "__main__":
    check()
elif __name__ == "__main__":
    if len(sys.argv) not in (3, 4) or sys.argv[1] not in DESIGNS or \
            sys.argv[2] not in [*BUGS, "none"]:
        sys.exit(__doc__)
    print(plant(DESIGNS[sys.argv[1]], BUGS.get(sys.argv[2]), *sys.argv[3:]))
