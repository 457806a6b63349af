#!/usr/bin/python3
"""Points each output of each command at drawn files of the user's, for tests/e2e/outputs.sh.

Usage: drawn_outputs.py PROGRAM SCRATCH LAW SEED DRAWS

Run it in the root of a built checkout. The law "repeats" comes first, because it collects a file of each kind.
"""
import os
import random
import re
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

PROGRAM, ROOT, SCRATCH = sys.argv[1], Path.cwd(), Path(sys.argv[2])
STOCK, WORK = SCRATCH / "stock", SCRATCH / "work"
DRAW, DRAWS = random.Random(int(sys.argv[4])), int(sys.argv[5])

TEST = "TestInitialElection2A"
BUGGY = ["--impl", next(ROOT.glob("build/plain/mutants/raft/01-*.so"))]
FAILING = [STOCK / "found.json", "--seed", "1", *BUGGY]
HISTORY = ROOT / "tests/data/histories/json-kv-bad.jsonl"
SOURCE = ROOT / "tests/plugins/compact/raft.c"
SUITE = {"--json": "report", "--tape": "tape", "--trace": "trace"}

# The command, the option, the kind that it writes, and the ending that it needs.
OUTPUTS = [
    *[(["test", TEST], option, kind, "") for option, kind in SUITE.items()],
    (["search", *BUGGY], "-o", "scenario", ".json"),
    *[(["run", "--drop", "1%"], option, kind, "") for option, kind in SUITE.items()],
    (["run", "--drop", "1%"], "-o", "scenario", ".json"),
    *[(["replay", TEST, "--seed", "1"], option, SUITE[option], "") for option in ("--tape", "--trace")],
    (["shrink", *FAILING], "-o", "scenario", ".json"),
    (["why", *FAILING], "-o", "page", ".html"),
    (["view", STOCK / "tape"], "-o", "page", ""),
    (["view", STOCK / "tape", "--format", "json"], "-o", "trace", ""),
    *[(["view", STOCK / "tape", "--format", name], "-o", name, "") for name in ("perfetto", "shiviz", "edn", "etcd")],
    (["grade", TEST, "--seeds", "1"], "--json", "report", ""),
    (["build", SOURCE], "-o", "plug-in", ""),
    (["gather", SOURCE], "-o", "zip", ".zip"),
    (["hunt", *BUGGY, "--seeds", "1", "--shrink-seconds", "0"], "--junit", "junit", ""),
    (["sweep", TEST, "-o", SCRATCH / "sweep"], "--json", "report", ""),
    (["merge", SCRATCH / "sweep"], "--json", "report", ""),
    (["lincheck", HISTORY], "--html", "page", ""),
    (["cluster", "--dir", "data"], "--history", "history", ""),
]

# The command, a file that it writes without being told its name, and that file's kind.
UNNAMED = [
    (["grade", TEST, "--seeds", "1"], "report.json", "report"),
    (["why", *FAILING], "why.html", "page"),
    *[(["shrink", *FAILING, *words], stem + ending, kind)
      for words, stem in (([], "shrunk"), (["-o", "mine.json"], "mine"))
      for ending, kind in ((".json", "scenario"), (".tape", "tape"), (".html", "page"))],
    (["search", *BUGGY], "found.json", "scenario"),
    (["search", *BUGGY], "found.html", "page"),
    (["search", *BUGGY, "-o", "mine.json"], "mine.html", "page"),
    (["view", "run.tape"], "run.html", "page"),
    (["play", "--story", "election"], "election.html", "page"),
    (["play", "--story", "election", "-o", "out"], "out/election.html", "page"),
    (["merge", "swept"], "swept/report.json", "report"),
    (["sweep", "-o", "swept"], "swept/report.json", "report"),
    *[(["sweep", TEST, "-o", "out"], f"out/{name}", None) for name in ("plan.json", "shards/0.json", "run-shard")],
    (["hunt", *BUGGY, "-o", "out"], "out/findings.json", None),
    (["gather", SOURCE, "-o", "out"], "out/raft.c", None),
    (["new", "out"], "out/raft.c", None),
]

# Any other option whose value is a file counts as an output, and needs a row above.
READ = {"--impl", "--lines-impl", "--race-impl", "--course", "--rubric", "--rubrics", "--branch",
        "--extensions", "--corrections", "--seal", "--other", "--again", "--class", "--gradebook", "--batch",
        "--base", "--known", "--patch", "--submitted", "--spare"}
NO_FILES = re.compile(r"[NKS]|A,B,\.\.\.|DEADLINE|FORMAT|HEX|HOW|KINDS|LAB|LIST|MIB|NAMES?|ORDER|PARTS|POLICY|STD|STEPS|TEXT|TIME"
                      r"|TOPICS|VALUE|WHICH|ZONE|.*@(WHEN|TIME)")
# The stages on grading and the stage cluster test these folders.
OTHER_FOLDERS = {("grade", "-o"), ("batch", "-o"), ("cluster", "--dir")}
EXPLAINS = [["test", *FAILING], ["run", *FAILING]]

results = []


def check(holds, *about):
    results.append(bool(holds))
    if not holds:
        print("wrong:", *about)


def run(*words):
    return subprocess.run([PROGRAM, *words], cwd=WORK, capture_output=True, stdin=subprocess.DEVNULL, timeout=600,
                          errors="replace", check=False)


def begin():
    shutil.rmtree(WORK, ignore_errors=True)
    (WORK / "sub").mkdir(parents=True)


def contents():
    return {path: path.read_bytes() for path in WORK.rglob("*") if path.is_file()}


def place(sample, name):
    (WORK / name).parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(STOCK / sample, WORK / name)


def spelled(name):
    """Another way to name that file, with the same ending."""
    how, link = DRAW.choice(["plain", "dots", "absolute", "symbolic", "hard", "folder"]), "link" + Path(name).suffix
    if how == "symbolic":
        (WORK / link).symlink_to(name)
    elif how == "hard":
        os.link(WORK / name, WORK / link)
    elif how == "folder":
        (WORK / "here").symlink_to(".")
    return {"plain": name, "dots": f"./sub/../{name}", "absolute": str(WORK / name), "folder": f"here/{name}"}.get(how, link)


def is_refused(*words):
    before = contents()
    result = run(*words)
    check(result.returncode == 2 and result.stderr.count("\n") == 1 and contents() == before,
          *words, result.returncode, result.stderr)


def others_than(kind):
    """Samples are named KIND, or KIND.SOMETHING."""
    names = sorted(path.name for path in STOCK.iterdir() if path.name.split(".")[0] not in (kind, "found"))
    return DRAW.sample(names, min(DRAWS, len(names)))


def stock_users_files():
    for name, path in {"source": SOURCE, "scenario.by-hand": ROOT / "examples/what-if.json", "operations": HISTORY,
                       "rubric": ROOT / "course/labs/raft/rubric.json", "program": "/bin/true",
                       "jepsen": ROOT / "tests/data/histories/edn-kv-ok.edn"}.items():
        shutil.copyfile(path, STOCK / name)
    for name, text in {"course": '{"format": "raftlab-course/1", "labs": {"raft": {}}}\n',
                       "notes": "<!doctype html>\n<title>My notes</title>\n", "class": "name,id\nAda,1\n",
                       "tests": '<?xml version="1.0"?>\n<testsuites><testsuite name="mine"/></testsuites>\n',
                       "history": '{"process": 0, "type": "invoke", "f": "get", "key": "k"}\n'}.items():
        (STOCK / name).write_text(text)
    with zipfile.ZipFile(STOCK / "upload", "w") as archive:
        archive.write(SOURCE, "raft.c")


# ---- The laws ----------------------------------------------------------------------


def repeats():
    """An output may be new, an empty file, or the command's own output."""
    STOCK.mkdir()
    stock_users_files()
    for words, option, kind, ending in OUTPUTS:
        if kind == "history":  # the stage cluster continues one
            continue
        begin()
        path = WORK / f"out{ending}"
        if DRAW.random() < 0.5:
            path.touch()
        first = run(*words, option, path.name)
        os.utime(path, (0, 0))
        second = run(*words, option, path.name)
        check(first.returncode == second.returncode != 2 and path.stat().st_size > 0 < path.stat().st_mtime,
              *words, option, first.stderr, second.stderr)
        shutil.copyfile(path, STOCK / (f"{kind}.{words[0]}" if (STOCK / kind).exists() else kind))
        if words[0] == "search":
            shutil.copyfile(path, FAILING[0])

    for words, name, kind in UNNAMED:
        if kind and words[0] not in ("merge", "sweep"):
            begin()
            place("tape", "run.tape")
            check(run(*words).returncode == run(*words).returncode != 2, *words, "twice")


def complete():
    """No output option of the help lacks a row."""
    offered = set()
    begin()
    for command in re.findall(r"^  ([a-z]+)  ", run("help").stdout, re.M):
        rows = re.findall(r"^  (-[-\w]+)(?:, -[-\w]+)? ([A-Z\[]\S*)", run(command, "--help").stdout, re.M)
        offered |= {(command, name) for name, value in rows if name not in READ and not NO_FILES.fullmatch(value)}

    tested = {(words[0], option) for words, option, _, _ in OUTPUTS} | OTHER_FOLDERS
    tested |= {(words[0], "-o") for words, _, _ in UNNAMED if "-o" in words}
    tested |= {(command, "--explain") for command in ("test", "run", "grade")}
    check(offered == tested, sorted(offered ^ tested))


def kinds():
    for words, option, kind, ending in OUTPUTS:
        for sample in others_than(kind):
            begin()
            place(sample, f"mine{ending}")
            is_refused(*words, option, spelled(f"mine{ending}"))


def unnamed():
    for words, name, kind in UNNAMED:
        for sample in others_than(kind)[:6]:
            begin()
            place("tape", "run.tape")
            if "swept" in words:
                shutil.copytree(SCRATCH / "sweep", WORK / "swept", copy_function=os.link)
            if (name, sample) != ("out/raft.c", "source"):  # gather may write the same bytes again
                place(sample, name)
                is_refused(*words)

    for words in EXPLAINS:
        begin()
        name = "out/found.json-1" + DRAW.choice([".json", ".tape", ".html"])
        place("source", name)
        result = run(*words, "--explain", "out")
        check(name in result.stderr and (WORK / name).read_bytes() == SOURCE.read_bytes(), *words, result.stderr)


def inputs():
    """Each input here is of the kind that its command writes."""
    for sample, name, words in [
            ("tape", "in.tape", ["replay", "in.tape", "--tape"]),
            ("found.json", "in.json", ["shrink", "in.json", "--seed", "1", *BUGGY, "-o"]),
            ("plug-in", "in.so", ["build", "in.so", "-o"]),
            ("zip", "in.zip", ["gather", "in.zip", "-o"]),
            ("zip", "lab/handin/raft.zip", ["gather", "lab", "--lab", "raft", "-o"]),
            ("report", "in.json", ["grade", TEST, "--rubric", "in.json", "--report"])]:
        for _ in range(min(DRAWS, 6)):
            begin()
            place(sample, name)
            is_refused(*words, spelled(name))

    begin()
    place("source", "lab/raft.c")
    place("tape", "in.tape")
    is_refused("gather", "lab", "-o", "lab/.")
    is_refused("test", TEST, "--impl", "lab", "--json", spelled("lab/raft.c"))
    is_refused("shrink", "in.tape", "-o", "in.json")
    for one, other in DRAW.sample([(a, b) for a in SUITE for b in SUITE if a != b], 3):
        is_refused("test", TEST, one, "new", other, "./sub/../new")


def streams():
    for words, option, kind, ending in DRAW.sample(OUTPUTS, min(DRAWS * 2, len(OUTPUTS))):
        if not ending and kind not in ("history", "tape"):
            begin()
            result = run(*words, option, "/dev/stdout")
            start = (STOCK / kind).read_bytes()[:2].decode(errors="replace")
            check(result.returncode != 2 and start in result.stdout, *words, option, result.stderr)
            check(run(*words, option, "/dev/null").returncode != 2, *words, option, "/dev/null")


def stories():
    """Whatever has been in shrunk.json or found.json stays, and a repetition adds no file."""
    for words, name in ((["shrink", *FAILING], "shrunk.json"), (["search", *BUGGY], "found.json")):
        begin()
        seen = set()
        for _ in range(min(DRAWS, 5)):
            edited = (STOCK / "scenario.by-hand").read_bytes() + b"\n" * DRAW.randrange(1000)
            (WORK / name).unlink(missing_ok=True)
            if DRAW.random() < 0.5:
                (WORK / name).symlink_to(f"sub/{len(seen)}.json")
            (WORK / name).write_bytes(edited)
            seen.add(edited)

            result = run(*words)
            kept = re.search(rf"^the earlier {name} is now (\S+)$", result.stdout, re.M)
            check(kept and (WORK / kept[1]).read_bytes() == edited != (WORK / name).read_bytes(), *words, result.stdout)
            check(seen <= set(contents().values()), *words, "has lost a scenario")

        before = set(contents())
        check(run(*words).returncode == 1 and set(contents()) == before, *words, "has kept an equal scenario")


globals()[sys.argv[3]]()
print(f"{results.count(True)} passed, {results.count(False)} failed")
