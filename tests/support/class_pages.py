#!/usr/bin/python3
"""Grades a planted class, and reads its two pages. Usage, in the root: class_pages.py PROGRAM [AXE]

With the script of axe-core, it also looks at them in Chromium."""
import json
import re
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

COMPACT = Path("tests/plugins/compact/raft.c")
KINDS = {"14": "vote-for-older-log", "12": "old-term-committed", "11": "entry-removed"}
# Bug 22 frees a block twice, which is a mistake but no forbidden step. Quoll aborts, which is only a symptom.
CLASS = {"quokka": ["14"], "wombat": ["14"], "numbat": ["14", "11"], "dunnart": ["12"], "bilby": ["12"], "potoroo": ["22"],
         "quoll": [], "bettong": []}
HIDDEN, SEED = "TestStrictLateAppend", "987654"
RUBRIC = {"seeds": 1, "parts": [
    {"name": "basic", "points": 2, "tests": [{"test": "TestFailAgree2B"}, {"test": "TestStrictFigure8Small"}]},
    {"name": "secrets", "points": 1, "tests": [{"test": HIDDEN, "visibility": "hidden"}]}]}
results = []


def check(holds, what, *details):
    results.append(bool(holds))
    print("ok" if holds else "not ok", what, *([] if holds else details), flush=True)


def plant(folder):
    for name, bugs in CLASS.items():
        source = folder / "in" / name / "raft.c"
        source.parent.mkdir(parents=True)
        source.write_text(COMPACT.read_text())
        for bug in bugs:
            subprocess.run(["patch", "-s", "--no-backup-if-mismatch", source,
                            next(Path("tests/mutants/student").glob(f"{bug}-*"))], check=True)

        # A student's own name for an RPC appears in the sentence of a step.
        text = source.read_text().replace("AppendEntries", f"Push{name}")
        if name == "quoll":
            text = re.sub(r"(raft_start\([^{;]*\{)", r"\1 abort();", text)
        source.write_text(f'{text}\nRAFT_NAMES("Push{name}=AppendEntries");\n')
    (folder / "rubric.json").write_text(json.dumps(RUBRIC))


def ranked(page, what):
    return [(key, int(count)) for key, count in
            re.findall(rf'<details class={what} [^>]*data-key="([^"]*)"[^>]*><summary><b>(\d+)', page)]


def read_pages(out):
    lecture, staff = (out / "lecture.html").read_text(), (out / "index.html").read_text()
    planted = [(kind, sum(bug in bugs for bugs in CLASS.values())) for bug, kind in KINDS.items()]
    planted.insert(2, ("E701", 1))  # it costs more than the other mistake of a single submission

    for name, page in ("lecture", lecture), ("staff", staff):
        check(ranked(page, "mistake") == planted, f"{name}: the planted mistakes, in order", ranked(page, "mistake"))
        check([count for _, count in ranked(page, "symptom")] == [1], f"{name}: one symptom", ranked(page, "symptom"))
        check(re.search(r"<td>basic<td>.*?</div><td class=n>1<td class=n>[0-9]+<td class=n>[0-9]+", page), f"{name}: the chart")

    check(all(name in staff for name in [*CLASS, HIDDEN]), "the staff see names and hidden tests")
    leaks = [text for text in [*CLASS, HIDDEN, "secrets", SEED, "raft.c"] if text in lecture]
    check(not leaks, "the class sees none of these", leaks)
    check(lecture.count("<p>In one submission") == len(KINDS), "each mistake has an example")
    check(re.findall(r'<iframe[^>]* src="([^"]*)"', lecture) == ["stories.html#stale-candidate", "stories.html#figure-8"],
          "the stories")


def look_at_pages(out, axe):
    sys.path.insert(0, "tools")
    from playground import Browser

    with Browser(out) as page:
        for name in "lecture.html", "index.html":
            for scheme in "light", "dark":
                page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia",
                                            {"features": [{"name": "prefers-color-scheme", "value": scheme}]})
                page.open((out / name).as_uri())
                page.script(axe)
                found = page.driver.execute_async_script("""axe.run({iframes: false, preload: false}).then(({violations}) =>
                    arguments[0](violations.map(({id, nodes}) => [id, nodes.map(node => node.html)])))""")
                check(not found, f"axe-core on {name}, {scheme}", found)
            check(page.script("return document.documentElement.scrollWidth") <= 1280, f"{name} is as wide as a projector")

        page.open((out / "lecture.html").as_uri())
        check(page.script("return document.querySelector('.overview').getBoundingClientRect().bottom") <= 720,
              "the first screen has the ranking and the chart")

        frame = page.find("iframe.story")
        page.script("arguments[0].scrollIntoView()", frame)
        page.driver.switch_to.frame(frame)
        check("Stale candidate" in page.until(lambda: page.text("#caption")), "the story plays in its frame")


def main():
    with TemporaryDirectory() as name:
        folder = Path(name)
        plant(folder)
        done = subprocess.run([sys.argv[1], "batch", folder / "in", "--rubric", folder / "rubric.json", "--seed", SEED,
                               "--out", folder / "out"], capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr

        read_pages(folder / "out")
        if sys.argv[2:]:
            look_at_pages(folder / "out", Path(sys.argv[2]).read_text())
    print(f"{results.count(True)} passed, {results.count(False)} failed")


main()
