"""Turns a public header into a page: comments become prose, and the rest code."""
import re
from pathlib import Path

# Only those that begin a line. The others stay with their code.
COMMENT = re.compile(r"^/\*(.*?)\*/\n", re.M | re.S)
NOISE = re.compile(r"^#ifdef __cplusplus\n.*\n#endif\n|"
                   r"^#(include .*|ifndef \w+_H(PP)?|define \w+_H(PP)?)\n|^#endif\s*\Z", re.M)
DECLARED = re.compile(r"^((?:struct|enum) \w+)(?= {|;)|(?<!\w)(?!__)(\w+)\(", re.M)
NAME = re.compile(r"(?<![\w`])(\w[\w:]*\(\)|\*?\w*_[\w*]+(?:\(\)|\.h)?|[\w/]+\.h)")


def code(text: str) -> str:
    return f"```c\n{text.strip(chr(10)).rstrip()}\n```\n\n" if text.strip() else ""


def sentences(lines: list[str]) -> str:
    parts = " ".join(lines).split("`")
    parts[::2] = [NAME.sub(r"`\1`", part).replace("<", "&lt;") for part in parts[::2]]
    return "`".join(parts) + "\n\n"


def prose(comment: str) -> str:
    """An indented line of a comment is an example or a table, so it keeps its form."""
    title = re.fullmatch(r" -{3,} (.*?) *-*", comment.strip("\n").rstrip())
    if title:
        return f"## {title[1]}\n\n"
    if comment.strip().startswith(("clang-format", "NOLINT")):
        return ""
    lines = [re.sub(r"^ \*? ?", "", line).rstrip() for line in comment.split("\n")]
    page = ""
    for indented, plain in re.findall(r"(  .*\n(?:\n*  .*\n)*)|((?:\S.*\n)+)", "\n".join(lines) + "\n"):
        page += code(indented) if indented else sentences(plain.splitlines())
    return page


def section(comment: str, below: str) -> str:
    """A comment describes the declarations up to the next empty line."""
    declared, _, rest = below.partition("\n\n")
    name = DECLARED.search(declared)
    if below.startswith("\n") or not name:
        return prose(comment) + code(below)
    return f"### `{name[1] or name[2]}`\n\n" + code(declared) + prose(comment) + code(rest)


def name_of(header: Path) -> str:
    """The name by which an #include finds it."""
    return re.sub(r"^(lib|course/labs)/", "", str(header))


def page_of(header: Path) -> str:
    """The first two lines of a header give its purpose and its layer."""
    parts = COMMENT.split(NOISE.sub("", header.read_text()))
    opening = re.sub(r"Layer: [^.]*\.", "", parts[1].partition(" - ")[2], count=1)
    parts[1] = " " + opening[:1].upper() + re.sub(r"(?m)^ \*  (?=\S)", " * ", opening[1:])
    page = f"# {name_of(header)}\n\n" + "".join(map(section, parts[1::2], parts[2::2]))
    # A heading may not skip a level, so declarations before the first title are sections themselves.
    untitled, mark, titled = page.partition("\n## ")
    page = untitled.replace("\n### ", "\n## ") + mark + titled
    root = "../" * (len(header.parts) - 1)
    return re.sub(r"(?<![\w/])docs/[\w-]+\.md", lambda manual: f"[{manual[0]}]({root}{manual[0]})", page)
