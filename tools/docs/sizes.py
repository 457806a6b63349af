#!/usr/bin/env python3
"""Prints the sizes of the core and of the optional folders, for ARCHITECTURE.md.

Usage, in the root of a built checkout: tools/docs/sizes.py CORE_FOLDER...

The core also has the files of tester/ that parts 2A to 2D link. Every other folder of the
product is optional. A size counts the lines of .c files, rounded to two digits.
"""
import subprocess
import sys
from pathlib import Path
from typing import Iterable

BUILD = Path("build/plain")
TESTER = Path("tester")
NOT_PRODUCT = {"build", "docs", "tests", "tools"}

# The tests of parts 2A to 2D, and lab_test_run(), which runs one of them.
ROOTS = [*(TESTER / f"labs/raft_2{part}.c" for part in "abcd"), TESTER / "cluster/harness/test.c"]


def tracked_sources() -> set[Path]:
    """Asks git, because a checkout may also hold the folders that a reader of the manual has made."""
    names = subprocess.check_output(["git", "ls-files", "*/*.c"], text=True, cwd=Path(__file__).resolve().parents[2])
    return {path for path in map(Path, names.splitlines()) if path.parts[0] not in NOT_PRODUCT}


def folder_of(source: Path) -> str:
    return "/".join(source.parts[:2 if source.parts[0] == "lib" else 1])


def object_of(source: Path) -> Path:
    return BUILD / source.with_suffix(".o")


def symbols(sources: Iterable[Path], which: str) -> list[tuple[Path, str]]:
    """Lists the global symbols that nm's option `which` selects, each with its source."""
    source_of = {f"{object_of(source)}:": source for source in sources}
    listing = subprocess.check_output(["nm", "-APg", which, *(name[:-1] for name in source_of)], text=True)
    return [(source_of[name], symbol) for name, symbol, *_ in map(str.split, listing.splitlines())]


def linked_files(sources: set[Path]) -> set[Path]:
    """Returns the files that a linker would take from an archive of `sources` to complete ROOTS."""
    home_of = {symbol: source for source, symbol in symbols(sources, "--defined-only")}
    linked: set[Path] = set()
    added = set(ROOTS)

    while added:
        linked |= added
        added = {home_of[symbol] for _, symbol in symbols(added, "--undefined-only") if symbol in home_of} - linked
    return linked


def size(sources: Iterable[Path]) -> str:
    lines = sum(source.read_bytes().count(b"\n") for source in sources)
    assert lines > 0
    return f"{round(lines, 2 - len(str(lines))):,}"


def main(core_folders: list[str]) -> None:
    sources = tracked_sources()
    folders = {name: {source for source in sources if folder_of(source) == name}
               for name in sorted(set(map(folder_of, sources)))}

    tester = folders.pop(TESTER.name)
    linked = linked_files({source for source in tester if object_of(source).exists()})
    core = {f"`{name}/`": folders.pop(name) for name in core_folders}
    core[f"the {len(linked)} files of `tester/` that parts 2A to 2D link"] = linked
    optional = {"the rest of `tester/`": tester - linked} | {f"`{name}/`": files for name, files in folders.items()}

    print("| Needed | Lines | Folders, with their lines |\n|---|---|---|")
    for title, group in ("core", core), ("optional", optional):
        parts = ", ".join(f"{name} ({size(files)})" for name, files in group.items())
        print(f"| {title} | {size(set().union(*group.values()))} | {parts} |")


if __name__ == "__main__":
    main(sys.argv[1:])
