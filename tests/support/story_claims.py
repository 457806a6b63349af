"""For tests/e2e/stories.sh: the stories are whole, and their captions claim nothing beyond their facts.

Usage: story_claims.py RAFTLAB

The page shows a note only if the facts of its step hold in the run. So each term and index that a note
names, and each word such as "elected", must be backed by a fact.
"""
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))
from stories import FOLDER, LECTURES, LESSON, read_story, scenario_of

BACKED_BY = {
    r"\b(is elected|elects? server|becomes leader|wins|leads)\b": {"leads"},
    r"\bcrashes\b": {"down"},
    r"\brestarts\b": {"up"},
    r"\bsteps down\b": {"follows"},
    r"\b(votes for (it|server)|second time)\b": {"voted"},
    r"\b(asks( the others)? for( their)? votes|times out)\b": {"stands"},
    r"\brefuses?\b": {"answers", "votes"},
    r"\b(is committed|commits?|appl(y|ies|ied))\b": {"applied", "unapplied", "committed"},
    r"\b(not|never) committed\b": {"unapplied"},
    r"\b(stores?|copies|replaces? x|overwrites?)\b": {"has", "entry", "lacks"},
    r"\bsends\b(?! (heartbeats|the append))": {"sends", "sends_snapshot"},
    r"\bsnapshot\b": {"snapshot", "no_snapshot", "sends_snapshot"},
    r"\bwaits\b": {"waits", "unapplied"},
    r"\b(splits|breaks|is cut off)\b": {"apart"},
    r"\b(heals|is repaired)\b": {"reaches"},
    "nextIndex": {"next"},
    "matchIndex": {"match"},
}
results = []


def check(holds, *detail):
    results.append(bool(holds))
    if not holds:
        print("FAILED:", *detail)


def check_note(name, note, facts):
    values = [(kind, *value) for kind, _, *value in facts]
    entries = [fact[1] for fact in values if fact[0] == "entry"]
    known = {
        "term": {fact[1] for fact in values if fact[0] == "term"} | {term for _, _, term in entries},
        "index": {fact[1] for fact in values if fact[0] in ("sends_after", "match", "snapshot") and fact[1:]} |
                 {index for _, index, _ in entries}}
    for word, number in re.findall(r"\b(term|index) (\d+)", note.lower()):
        check(int(number) in known[word], name, f"no fact has {word} {number}:", note)
    for words, kinds in BACKED_BY.items():
        if re.search(words, note):
            check(kinds & {fact[0] for fact in values}, name, f"none of the facts {kinds}:", note)


names = [name for lecture in LECTURES for name in lecture["stories"]]
check(sorted(names) == sorted(path.stem for path in FOLDER.glob("stories/*")), "each story is in one lecture")
recordings = {story["name"]: story for lecture in json.loads((FOLDER / "recordings.json").read_text()) for story in lecture["stories"]}

for name in names:
    story, recorded = read_story(name), recordings[name]
    steps = story["steps"]
    for step in steps:
        check_note(name, step["note"], step.get("expect", []) + step.get("usually", []))
        if "without" in step:
            check_note(name, step["without"][0], step["without"][1:])
    check(any("ask" in step for step in steps), name, "asks nothing")
    check(("rule" in story) == ("without" in recorded) == any("without" in step for step in steps), name, "has half a rule")
    check(recorded["scenario"] == scenario_of(story) and recorded["intro"] == story["intro"] and
          recorded["lessons"] == [{key: step[key] for key in LESSON if key in step} for step in steps], name, "run: make stories")

    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(scenario_of(story), file)
        file.flush()
        played = subprocess.run([sys.argv[1], "run", file.name], stdout=subprocess.PIPE, text=True)
    check(played.returncode == 0 and re.search(r"^[1-9]\d* passed, 0 failed$", played.stdout, re.M), name, "has not passed")

print(f"{sum(results)} passed, {results.count(False)} failed")
sys.exit(not all(results))
