#!/usr/bin/env python3
"""Print the public C interface of the source tree in the current directory.

Each line is an entry for tests/releases/public.txt: a header, a macro, or a
static assertion that a later version's headers must still satisfy. The
assertions cover the type of every function and struct member, and the value of
every enumerator. For the headers that compiled plug-ins and programs depend on,
they also cover struct layouts.

Usage: tools/interface.py BINARY_HEADER... -- SOURCE_HEADER...
"""
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Node = dict[str, Any]


def clang(source: str, *options: str) -> str:
    command = [os.environ.get("CLANG", "clang"), "-I.", "-w", "-xc", "-", *options]
    return subprocess.check_output(command, input=source, text=True)


def declarations(includes: str) -> Iterator[tuple[str, Node]]:
    """Yield each top-level declaration with the header that contains it."""
    text = clang(includes, "-E")
    markers = list(re.finditer(r'^# \d+ "(?:\./)?(.*)"', text, re.M))
    tree = json.loads(clang(text, "-fsyntax-only", "-Xclang", "-ast-dump=json"))
    for node in tree["inner"]:
        if "offset" in node["loc"] and not node.get("isImplicit"):
            yield [m[1] for m in markers if m.start() < node["loc"]["offset"]][-1], node


def children(node: Node, kind: str) -> list[Node]:
    return [c for c in node.get("inner", []) if c["kind"] == kind and "name" in c]


def type_of(node: Node) -> str:
    """Spell a declaration's type in a way that gcc accepts on any processor."""
    text: str = node["type"]["qualType"]
    return text.replace("struct __va_list_tag *", "va_list").split(" __attribute__")[0]


def facts(node: Node, binary: bool) -> Iterator[tuple[str, str]]:
    """Yield printf formats, each with the C expression whose value it needs."""
    name = node.get("name")
    if node["kind"] in ("FunctionDecl", "VarDecl", "TypedefDecl"):
        yield f"TYPE({name}, {type_of(node)})", "0"
    for constant in children(node, "EnumConstantDecl"):
        word = constant["name"]
        # Limits and counts may grow.
        grows = not name or word.endswith(("_COUNT", "_POINTS", "_FUNCTIONS"))
        yield f"{'AT_LEAST' if grows else 'VALUE'}({word}, %lld)", word
    fields = children(node, "FieldDecl") if name else []
    tag = f"{node.get('tagUsed')} {name}"
    if fields and binary:
        yield f"VALUE(sizeof({tag}), %lld)", f"sizeof({tag})"
    for field in fields:
        member, kind = f"{tag}, {field['name']}", type_of(field)
        if binary:
            yield f"OFFSET({member}, %lld)", f"__builtin_offsetof({member})"
        if "unnamed" not in kind:
            kind = kind if binary else re.sub(r"\[\d+\]", "[]", kind, count=1)
            yield f"MEMBER({member}, {kind})", "0"


def main() -> None:
    if "--" not in sys.argv:
        sys.exit(__doc__)
    binary = sys.argv[1:sys.argv.index("--")]
    headers = [word for word in sys.argv[1:] if word != "--"]
    includes = "".join(f'#include "{header}"\n' for header in headers)
    body = "".join(
        f'__builtin_printf("{text}\\n", (long long)({value}));\n'
        for header, node in declarations(includes) if header in headers
        for text, value in facts(node, header in binary))
    with tempfile.TemporaryDirectory() as folder:
        clang(f"{includes}int main(void) {{ {body} }}", "-o", f"{folder}/facts",
              "-Wl,--unresolved-symbols=ignore-all")
        lines = subprocess.check_output([f"{folder}/facts"], text=True)
    pattern = re.compile(r"^#define (\w+)", re.M)
    written = {m for h in headers for m in pattern.findall(Path(h).read_text())}
    macros = written & set(pattern.findall(clang(includes, "-E", "-dM")))
    for header in headers:
        print("header", header)
    for line in lines.splitlines():
        print("assert", line)
    for macro in sorted(m for m in macros if not m.endswith(("_H", "_"))):
        print("macro", macro)


if __name__ == "__main__":
    main()
