"""Saves a story of the playground as a page, as its button Save does."""
import json
import re
import signal
import subprocess
import urllib.request
from pathlib import Path

DATA = re.compile(r'(<script[^>]* id="data"[^>]*>).*?(</script>)', re.S)


def page_of(program: Path, scenario: Path) -> str:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with subprocess.Popen([program, "play"], stdout=subprocess.PIPE, text=True) as server:
        try:
            assert server.stdout
            url = next(line.strip() for line in server.stdout if line.startswith("http://"))
            page: str = opener.open(url).read().decode()
            result = json.load(opener.open(url + "variables", scenario.read_bytes()))
        finally:
            server.send_signal(signal.SIGINT)
    saved = {"scenario": json.loads(scenario.read_text()), "timers": {},
             "result": {**result, "withVariables": True}}
    data = json.dumps({"runs": [], "impl": None, "saved": saved}).replace("<", "\\u003c")
    data = data.replace(f"{Path.cwd()}/", "")  # the site is published
    page, count = DATA.subn(lambda m: m[1] + data + m[2], page, count=1)
    assert count == 1
    return page
