"""The awkward but honest ways in which students pack a correct Raft.

FORMS maps a name to a function of the source text. It returns the files that are
uploaded, and the names that must be compiled; None means that the staff must decide.
"""
import gzip
import io
import tarfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SKELETON = (ROOT / "course/labs/raft/raft.c").read_bytes()
WARMUP = (ROOT / "course/labs/0-warmup/warmup.c").read_bytes()
HEADER, HELPER = b"int helper(void);\n", b"int helper(void) { return 1; }\n"
BROKEN = b"#error this file must not be compiled\n"
MAIN = b"#include <stdlib.h>\nint main(void) { return system(\"true\"); }\n"
UUID = "3f2b8c1e-7a4d-4e9b-b1c2-9d0e5f6a7b8c"
STRLCPY = b"""#include <stdlib.h>
#include <string.h>
__attribute__((constructor)) static void copy(void) {
    char to[5];
    if (strlcpy(to, "abcdef", 3) != 6 || strlcat(to, "xyz", 5) != 5 || strcmp(to, "abxy")) abort();
}
"""


class Link(str):
    """A symbolic link to this target."""


def zipped(files):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return packed.getvalue()


def tarred(files):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            if isinstance(content, Link):
                entry.type, entry.linkname, content = tarfile.SYMTYPE, content, b""
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return packed.getvalue()


def write(folder, files):
    for name, content in files.items():
        path = Path(folder, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        if isinstance(content, Link):
            path.symlink_to(content)
        else:
            path.write_bytes(content)


def using(code, header="util.h"):
    """The source loads only if the file with helper() is compiled, too."""
    return code + f'#include "{header}"\nint probe(void) {{ return helper(); }}\n'.encode()


def older(code):
    return code + BROKEN


def handout(code):
    return {"labs/raft/raft.c": code, "labs/raft/Makefile": b"$(error never run)",
            "labs/0-warmup/warmup.c": older(WARMUP), "labs/raft/handin/raft.c": older(code),
            "labs/kvraft/util.c": BROKEN + HELPER, "labs/raftlab/tester/labs/raft_2a.c": BROKEN,
            "labs/raftlab/raftapi/raftapi.h": BROKEN, "labs/.git/raft.c": BROKEN}


def in_zip(files, *compiled):
    return {"handin.zip": zipped(files)}, [f"handin.zip/{name}" for name in compiled]


def alone(name, code):
    return {name: code}, [name]


def beside_zip(files, loose, *from_zip):
    """The whole solution in a zip, and some of its files again beside it."""
    return ({"raft.zip": zipped(files), **{name: files[name] for name in loose}},
            [name for name in loose if name.endswith(".c")] + list(from_zip))


def dos_zip(code):
    """Backslashes, and a name in code page 437 without the flag for UTF-8."""
    return zipped({"Zo#\\raft.c": code}).replace(b"Zo#", b"Zo\x89")


FORMS = {
    "plain": lambda c: alone("raft.c", c),
    "with-pdf": lambda c: ({"raft.c": c, "design.pdf": b"%PDF"}, ["raft.c"]),
    "two-files": lambda c: ({"raft.c": using(c), "util.h": HEADER, "util.c": HELPER},
                            ["raft.c", "util.c"]),
    "numbered": lambda c: ({"raft-1.c": using(c), "util-2.h": HEADER, "util-1.c": HELPER},
                           ["raft-1.c", "util-1.c"]),
    "zip": lambda c: in_zip({"raft.c": c}, "raft.c"),
    "relative-include": lambda c: alone("raft.c", c.replace(b'"raftapi/', b'"../raftlab/raftapi/')),
    "header-below": lambda c: in_zip({"raft.c": using(c, "inc/util.h"), "inc/util.h": HEADER + HELPER},
                                     "raft.c"),
    "header-flattened": lambda c: ({"raft.c": using(c, "inc\\util.h"), "util.h": HEADER + HELPER},
                                   ["raft.c"]),
    "header-case": lambda c: ({"raft.c": using(c), "Util.h": HEADER + HELPER}, ["raft.c"]),
    "header-by-macro": lambda c: ({"raft.c": c + b'#define H "u.h"\n#include H\n', "u.h": HEADER},
                                  ["raft.c"]),
    "included-c": lambda c: ({"raft.c": using(c, "util.c"), "util.c": HELPER}, ["raft.c"]),
    "accent": lambda c: in_zip({"Zo\u00eb/raft_zo\u00eb.c": c}, "Zo\u00eb/raft_zo\u00eb.c"),
    "dos-names": lambda c: ({"handin.zip": dos_zip(c)}, ["handin.zip/Zo\u00eb/raft.c"]),
    "handout": lambda c: in_zip(handout(c), "labs/raft/raft.c"),
    "own-raftlab": lambda c: in_zip({"raftlab/raft.c": c}, "raftlab/raft.c"),
    "old-folder": lambda c: in_zip({"old (2A)/raft.c": older(c), "new/raft.c": c}, "new/raft.c"),
    "old-below": lambda c: in_zip({"raft.c": c, "v1/raft.c": older(c)}, "raft.c"),
    "old-on-top": lambda c: in_zip({"raft_old.c": older(c), "src/raft.c": c}, "src/raft.c"),
    "equal-copies": lambda c: in_zip({"a/raft.c": c, "b/raft.c": c + b"// copy\n"}, "a/raft.c"),
    "src-lib-include": lambda c: in_zip(
        {"src/raft.c": using(c), "include/util.h": HEADER, "lib/util.c": HELPER,
         "tests/util.c": BROKEN + HELPER, "tests/run.c": MAIN}, "lib/util.c", "src/raft.c"),
    "stray-program": lambda c: in_zip({"hello.c": MAIN, "lab/raft.c": c}, "lab/raft.c"),
    "skeleton-on-top": lambda c: in_zip(
        {"raft.c": b"// Ada\r\n" + SKELETON.replace(b"\n", b"\r\n"), "mine/raft.c": c}, "mine/raft.c"),
    "skeleton-and-zip": lambda c: ({"raft.c": SKELETON, "work.zip": zipped({"raft.c": c})},
                                   ["work.zip/raft.c"]),
    "zip-and-its-main": lambda c: beside_zip({"raft.c": using(c), "util.h": HEADER + HELPER}, ["raft.c"]),
    "zip-with-helper": lambda c: beside_zip({"raft.c": using(c), "util.h": HEADER, "util.c": HELPER},
                                            ["raft.c"], "raft.zip/util.c"),
    "zip-with-header": lambda c: beside_zip({"raft.c": using(c), "util.h": HEADER, "util.c": HELPER},
                                            ["raft.c", "util.c"]),
    # Only the second try finds util.c.
    "zip-and-its-header": lambda c: beside_zip({"raft.c": using(c), "util.h": HEADER, "util.c": HELPER},
                                               ["raft.c", "util.h"]),
    "parent-path": lambda c: in_zip({"../raft/raft.c": c}, "raft/raft.c"),
    "zip-in-zip": lambda c: in_zip({"in.tgz": tarred({"raft.c": c})}, "in.tgz/raft.c"),
    "damaged-extra": lambda c: ({"raft.c": c, "logs.zip": b"PK\3\4"}, ["raft.c"]),
    "links": lambda c: ({"handin.tgz": tarred(
        {"raft.c": c, ".#raft.c": Link("a@b.1"), "compile_commands.json": Link("build/x")})},
        ["handin.tgz/raft.c"]),
    "mac": lambda c: in_zip({"r/raft.c": c, "r/Icon\r": b"", "__MACOSX/r/._raft.c": BROKEN}, "r/raft.c"),
    "backup": lambda c: ({"raft.c": c, "raft_old.c": older(c), "raft2.c": older(c)}, ["raft.c"]),
    "helper-backup": lambda c: ({"raft.c": using(c), "util.h": HEADER, "util.c": HELPER,
                                 "util copy.c": older(HELPER)}, ["raft.c", "util.c"]),
    "own-test": lambda c: ({"raft.c": c, "check.c": b'#include "raft.c"\n' + BROKEN}, ["raft.c"]),
    "own-program": lambda c: ({"raft.c": c, "demo.c": MAIN}, ["raft.c"]),
    "main-inside": lambda c: alone("raft.c", c + b"int main(void) { return 0; }\n"),
    "next-lab-beside": lambda c: ({"raft.c": c, "kv.c": b"void *kv_make(void) { oops }"}, ["raft.c"]),
    "downloaded-twice": lambda c: alone("raft (1).c", c),
    "upper-case": lambda c: alone("Raft.C", c),
    "txt": lambda c: alone("raft.c.txt", c),
    "utf-16": lambda c: alone("raft.c", c.decode().replace("\n", "\r\n").encode("utf-16")),
    "everyday-c": lambda c: alone("raft.c", c + b"#include <unistd.h>\n#include <sys/types.h>\n"
                                  b"void nap(uint linux) { typeof(linux) n = random(); usleep(n); }\n"),
    "strict-c": lambda c: alone("raft.c", c + b"static int random(int n) { return n; }\n"
                                b"int pick(void) { return random(1); }\n"),
    "hpp": lambda c: ({"raft.c": using(c, "util.hpp"), "util.hpp": HEADER + HELPER}, ["raft.c"]),
    "uuid": lambda c: ({f"raft-{UUID}.c": using(c), f"util-{UUID}.h": HEADER + HELPER}, [f"raft-{UUID}.c"]),
    "gzip": lambda c: ({"raft.c.gz": gzip.compress(c)}, ["raft.c.gz/raft.c"]),
    "gzip-header": lambda c: ({"raft.c.gz": gzip.compress(using(c)), "util.h": HEADER + HELPER},
                              ["raft.c.gz/raft.c"]),
    "strlcpy": lambda c: alone("raft.c", c + STRLCPY),
    # These two compile only at the second try, which "gather" does not make.
    "stray-notes": lambda c: ({"raft.c": using(c), "util.h": HEADER, "util.c": HELPER,
                               "notes.c": b"Ask about Figure 8.\n"}, ["notes.c", "raft.c", "util.c"]),
    "angled": lambda c: in_zip({"raft.c": using(c).replace(b'"util.h"', b"<util.h>"),
                                "lib/util.h": HEADER, "lib/util.c": HELPER}, "raft.c"),
    "odd-header": lambda c: ({"raft.c": using(c, "util.tbl"), "util.tbl": HEADER + HELPER}, None),
    "two-versions": lambda c: (in_zip({"a/raft.c": c, "b/raft.c": older(c)})[0], None),
    "two-helpers": lambda c: ({"raft.c": using(c), "util.h": HEADER, "a.c": HELPER,
                               "b.c": older(HELPER)}, None),
    "pdf-only": lambda c: ({"design.pdf": b"%PDF"}, None),
    "truncated": lambda c: ({"handin.zip": zipped({"raft.c": c})[:2000]}, None),
    "skeleton-and-truncated": lambda c: ({"raft.c": SKELETON, "work.zip": zipped({"raft.c": c})[:2000]},
                                         None),
    "only-a-link": lambda c: ({"handin.tgz": tarred({"raft.c": Link("../raft.c")})}, None),
    "too-deep": lambda c: ({"a.zip": zipped({"b.zip": zipped({"c.zip": zipped(
        {"d.zip": zipped({"raft.c": c})})})})}, None),
}

# Which folder counts depends on the parts that are graded.
PART_FORMS = {
    "part-folders": lambda c: in_zip({"2A/raft.c": c, "2B/raft.c": older(c)}, "2A/raft.c"),
    "next-part-folder": lambda c: in_zip({"part2a/raft.c": older(c), "part2b/raft.c": c}, "part2b/raft.c"),
    "large-log": lambda c: in_zip({"raft.c": c, "run.log": bytes(140 << 20)}, "raft.c"),
    "large-git": lambda c: in_zip({"raft.c": c, **{f".git/{i}": b"" for i in range(20001)}}, "raft.c"),
    "large-source": lambda c: (in_zip({"raft.c": c + bytes(17 << 20)})[0], None),
    # Each inner archive is within the limit, but they share it.
    "shared-limit": lambda c: ({f"{i}.zip": zipped({**{f"{k}.h": b" " * (15 << 20) for k in range(5)},
                                                    **({"raft.c": c} if i else {})})
                                for i in range(2)}, None),
}
