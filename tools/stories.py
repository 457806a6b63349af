#!/usr/bin/env python3
"""Records the playground's stories, and writes the plans of its lectures.

Usage, in the root:
    tools/stories.py record RAFTLAB    print recordings.json, as "make stories" does
    tools/stories.py plan NUMBER       print the questions of that lecture, for docs/lectures.md

The program includes the recordings, because a student may have no reference to run the stories on.
tester/debug/README.md describes the files.
"""
import json
import signal
import subprocess
import sys
import urllib.request
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Callable, Iterator

Json = dict[str, Any]
Ask = Callable[[str, Json], Json]

FOLDER = Path(__file__).resolve().parents[1] / "tester/debug/playground"
LECTURES: list[Json] = json.loads((FOLDER / "lectures.json").read_text())
# Only the page reads these members of a story, and of a step.
TELLING = ("intro", "progress", "rule")
LESSON = ("expect", "usually", "differs", "ask", "without")
# The site is published, so its runs name neither paths nor functions. The name of a mutant would give its bug away.
PRIVATE = ("places", "where", "threads", "notes", "advice", "again", "program", "impl", "impl_path", "file", "code_ran")
LOOK_MS = 20  # between two readings of the election timers


def read_story(name: str) -> Json:
    """A story that comes "after" some steps of another one begins with those, and opens at the last of them."""
    story: Json = json.loads((FOLDER / f"stories/{name}.json").read_text())
    other, first = story.pop("after", (None, 0))
    before = read_story(other)["steps"][:first] if other else []
    shared = [{key: step[key] for key in step if key not in ("ask", "without")} for step in before]
    return story | {"first": first, "steps": shared + story["steps"]}


def scenario_of(story: Json) -> Json:
    """A Raft of another design may refuse a step."""
    steps = [{key: step[key] for key in step if key not in LESSON} | {"may_refuse": True} for step in story["steps"]]
    return {key: story[key] for key in story if key not in (*TELLING, "mutant", "first")} | {"steps": steps}


def title_of(story: Json) -> str:
    return str(story["title"].split(":")[0])


@contextmanager
def playground(*command: str | Path) -> Iterator[Ask]:
    """Yields a function that posts a scenario to a route of the playground's server."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            assert server.stdout
            url = next(line.strip() for line in server.stdout if line.startswith("http://"))
            yield lambda route, scenario: dict(json.load(opener.open(url + route, json.dumps(scenario).encode())))
        finally:
            server.send_signal(signal.SIGINT)


def looks_of(ask: Ask, scenario: Json) -> Iterator[Json]:
    """The election timers before and during each step "run", as timers.js would ask for them."""
    steps = scenario["steps"]
    for before, step in enumerate(steps):
        if step["do"] != "run":
            continue
        if before == 0 or steps[before - 1]["do"] != "run":
            # A scenario needs a step, and this one changes nothing.
            answer = ask("timers", scenario | {"steps": steps[:before] or [{"do": "heal"}]})
            yield {"number": before, "ms": 0, "left": answer["timers"]}
        for ms in [*range(LOOK_MS, step["ms"], LOOK_MS), step["ms"]]:
            answer = ask("timers", scenario | {"steps": [*steps[:before], step | {"ms": ms}]})
            yield {"number": before + 1, "ms": ms, "left": answer["timers"]}


def recording(ask: Ask, scenario: Json) -> Json:
    result = ask("run", scenario)
    run = result["runs"][0] | dict.fromkeys(PRIVATE, "")
    return {"result": {"messages": "", "rule_says": result["rule_says"], "runs": [run]}, "looks": list(looks_of(ask, scenario))}


def recorded(program: Path, reference: Ask, name: str) -> Json:
    story = read_story(name)
    scenario = scenario_of(story)
    told = {"name": name, "title": title_of(story), "first": story["first"], "scenario": scenario,
            "lessons": [{key: step[key] for key in LESSON if key in step} for step in story["steps"]],
            **{key: story[key] for key in TELLING if key in story}, "recording": recording(reference, scenario)}
    if "mutant" in story:
        mutant, = Path("build/plain/mutants/raft").glob(f"{story['mutant']}-*.so")
        with playground(program, "play", "--impl", mutant) as faulty:
            told["without"] = recording(faulty, scenario)
    return told


def record(program: Path) -> str:
    """Each story gets a line, so that a change of one is a change of that line. The text goes into a <script>."""
    with playground(program, "play") as reference:
        lectures = [{"title": lecture["title"], "stories": [recorded(program, reference, name) for name in lecture["stories"]]}
                    for lecture in LECTURES]
    return json.dumps(lectures, separators=(",", ":")).replace('{"name":', '\n{"name":').replace("<", "\\u003c")


def plan(lecture: Json) -> Iterator[str]:
    for name in lecture["stories"]:
        story = read_story(name)
        yield f"\n**{title_of(story)}** (`{name}`) shows that {story['title'].split(': ', 1)[1]}.\n"
        for number, step in enumerate(story["steps"], 1):
            if "ask" in step:
                yield f"- Before step {number}: *{step['ask'][0]}* {step['ask'][1]}. {step['note']}"
        if "rule" in story:
            *_, damage = (step["without"][0] for step in story["steps"] if "without" in step)
            yield f"- The story then repeats without the rule that {story['rule']}. {damage}"


if __name__ == "__main__":
    if sys.argv[1] == "record":
        print(record(Path(sys.argv[2]).resolve()))
    else:
        print("\n".join(plan(LECTURES[int(sys.argv[2]) - 1])).strip())
