#!/usr/bin/python3 -B
"""make bench PART=play: the CPU time of a click in the playground, at 100 steps, and
whether the cluster keeps up with real time for five minutes.

Usage: tools/bench_play.py FIGURES.json
"""
import json
import os
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

from playground import Browser, Server

ROOT = Path(__file__).resolve().parent.parent
STEPS, CLICKS = 100, 20
RUN_S, CLICK_EVERY_S = 300, 15


def scenario() -> str:
    """Rounds of commands, crashes and partitions, with 10 s of virtual time."""
    steps: list[dict[str, object]] = [{"do": "time_out", "server": 0}, {"do": "wait", "ms": 100}]
    for turn in range(STEPS):
        victim = turn % 5
        steps += [{"do": "offer", "command": f"a{turn}"}, {"do": "wait", "ms": 100},
                  {"do": "crash", "server": victim}, {"do": "time_out", "server": (victim + 1) % 5},
                  {"do": "wait", "ms": 100}, {"do": "restart", "server": victim},
                  {"do": "partition", "with": [victim]}, {"do": "offer", "command": f"b{turn}"},
                  {"do": "wait", "ms": 100}, {"do": "heal"}]
    return json.dumps({"format": "raftlab-scenario/1", "title": "benchmark", "servers": 5,
                       "steps": [{**step, "may_refuse": True} for step in steps[:STEPS]]})


def server_s(server: Server) -> float:
    """Its own CPU time, and that of the processes that it has waited for: proc(5)."""
    fields = Path(f"/proc/{server.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def page_s(page: Browser) -> float:
    metrics = page.driver.execute_cdp_cmd("Performance.getMetrics", {})["metrics"]
    return float(next(row["value"] for row in metrics if row["name"] == "ThreadTime"))


def await_timers(page: Browser) -> None:
    """They come after the click has been drawn, but are part of its cost."""
    while page.script("return timers.asking"):
        time.sleep(0.05)


def clicks_ms(server: Server, page: Browser, click: Callable[[], None]) -> tuple[float, float]:
    page.click(f'[data-step="{STEPS}"]')
    before = server_s(server), page_s(page)
    for _ in range(CLICKS):
        click()
        await_timers(page)
    spent = server_s(server) - before[0], page_s(page) - before[1]
    if not page.text("#caption").startswith(f"Step {STEPS + CLICKS} "):
        sys.exit(f"bench: the clicks were not played: {page.text('#app')}")
    return spent[0] / CLICKS * 1000, spent[1] / CLICKS * 1000


def cluster_s(page: Browser) -> float:
    """For how long the clocks have run, which leaves out the stops at clicks."""
    steps = page.script("return stepsSoFar()")
    return float(sum(step["ms"] for step in steps if step["do"] == "run") / 1000)


def continuous(server: Server, page: Browser) -> dict[str, float]:
    """Submit, crash and restart by turns, while five servers run in real time."""
    page.script("scrollTo(0, 0)")
    page.choose("Cluster of 5 servers")
    page.choose("Real time")
    page.animate(True)
    began, before = time.monotonic(), server_s(server) + page_s(page)
    page.click("#primary")
    for turn in range(1, RUN_S // CLICK_EVERY_S + 1):
        time.sleep(max(began + turn * CLICK_EVERY_S - time.monotonic(), 0))
        leader = page.find("#nodes .leader").get_attribute("data-server")
        down = page.script("return document.querySelector('#nodes .down')?.dataset.server")
        page.press(*((down, "c") if down else (leader, "s" if turn % 2 else "c")))
    wall_s, ran_s = time.monotonic() - began, cluster_s(page)
    cpu_s = server_s(server) + page_s(page) - before
    page.click("#primary")
    page.animate(False)
    await_timers(page)
    before = server_s(server) + page_s(page)
    for _ in range(CLICKS):
        page.press("w")
        await_timers(page)
    click_s = (server_s(server) + page_s(page) - before) / CLICKS
    if page.text("#notice, #head"):
        sys.exit(f"bench: the cluster did not run: {page.text('#notice, #head')}")
    return {"play.real_time_percent": round(100 * ran_s / wall_s, 1),
            "play.real_time_cpu_percent": round(100 * cpu_s / wall_s),
            "play.click_after_5_minutes_ms": round(click_s * 1000)}


def main(figures_path: str) -> None:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "steps.json")
        path.write_text(scenario())
        with Server(ROOT / "build/optimized/raftlab", path, "--impl",
                    ROOT / "tests/plugins/compact/raft.c") as server, Browser(path.parent) as page:
            page.open(server.url)
            page.driver.execute_cdp_cmd("Performance.enable", {})
            stage = clicks_ms(server, page, lambda: page.press("w"))
            page.click("[data-pane=variables]")
            variables = clicks_ms(server, page, lambda: page.press("w"))
            page.click("[data-pane=diagram]")
            below = clicks_ms(server, page, lambda: page.press("w"))
            page.click("[data-pane=held]")
            running = continuous(server, page)
    figures: dict[str, float] = {"play.server_ms": round(stage[0]),
                                 "play.click_ms": round(sum(stage)),
                                 "play.click_with_variables_ms": round(sum(variables)),
                                 "play.click_with_chart_ms": round(sum(below)), **running}
    for name, value in figures.items():
        print(f"  {name:42} {value:12.2f}")
    Path(figures_path).write_text(json.dumps(figures, indent=1, sort_keys=True) + "\n")


if len(sys.argv) != 2:
    print(__doc__, file=sys.stderr)
    sys.exit(2)
main(sys.argv[1])
