#!/usr/bin/python3
"""make site: builds the manual as a site that needs neither a server nor a network.

Usage: tools/site/build.py PROGRAM FOLDER

docs/README.md gives the navigation. A link to a public header leads to its
reference page, and one to an example to a copy. Links to other sources become
plain text, so the site holds no solution. Run it in the root.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Iterator

import mkdocs.contrib.search
from mkdocs.commands.build import build
from mkdocs.config import load_config

sys.dont_write_bytecode = True
import api  # noqa: E402
import links  # noqa: E402

HERE = Path(__file__).parent
LUNR = Path(mkdocs.contrib.search.__file__).parent / "templates/search/lunr.js"
STORY = re.compile(r"(?m)^\*\*Story\.\*\* `make play STORY=([\w-]+)`.*$")
FRAME = '<iframe class="story" loading="lazy" src="{}" title="A story of the playground" allowfullscreen></iframe>'
STORIES = Path("election.html")
LABS = Path("course/labs")
LAB_LIST = LABS / "path.md"
LAB_OF_TEXT = {path.with_name("README.md"): json.loads(path.read_text()) for path in sorted(LABS.glob("*/lab.json"))}
LAB_TEXTS = sorted(LAB_OF_TEXT, key=lambda text: int(LAB_OF_TEXT[text]["place"]))
# The learner's path. The elective labs follow it, without numbers.
PATH = ("docs/install.md", "docs/getting-started.md",
        *(str(text) for text in LAB_TEXTS if not LAB_OF_TEXT[text].get("elective")))
# Each section of docs/README.md is a tab. These are the weights of its pages in a search.
TAB_WEIGHTS = {"Grade a lab": 2, "Teach Raft": 3, "Reproduce a partition bug": 2,
               "More topics": 2, "Reference": 1, "Maintain": 0.5}
CONTENTS = Path("docs/README.md")
PATH_WEIGHT, REFERENCE_WEIGHT, OTHER_WEIGHT = 5, 1, 0.3
LIBRARY_HEADERS = ("lib/hostkit/hostkit.h", "raftcore/raftcore.h", "lib/hosts/node.h", "traft/traft.h",
                   "lib/embed/cluster.h", "raftapi/peer.h", "raftapi/channel.h",
                   "lib/lincheck/lincheck.h", "labrpc/network.h", "persister/store.h", "sim/sim.h")


def title_of(document: Path) -> str:
    return document.read_text().split("\n", 1)[0].lstrip("# ")


class Pages:
    """The Markdown files from which MkDocs builds, in the layout of the checkout."""

    def __init__(self, folder: Path, program: Path) -> None:
        self.folder = folder
        self.program = program
        self.weights: dict[Path, float] = {}
        listed = subprocess.check_output("tools/manifest.sh handed-out | tools/manifest.sh paths", shell=True, text=True)
        self.lab_headers = [Path(name) for name in listed.split() if not re.search("/cxx/|/race[._]", name)]
        self.headers = self.lab_headers + [Path(name) for name in LIBRARY_HEADERS]
        self.begun: set[Path] = set()

    def write(self, page: Path, text: str) -> None:
        (self.folder / page).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / page).write_text(text)

    def add(self, source: Path) -> Path | None:
        """Adds the page for a file, and all that it links to. None: it gets no page."""
        if source == LABS:
            return LAB_LIST
        is_example = (source.parts[0] == "examples" or source.name == "rubric.json") and source.is_file()
        if source.suffix not in (".md", ".png", ".svg") and source not in self.headers and not is_example:
            return None
        page = source if source.suffix in (".md", ".png", ".svg") else Path(f"{source}.md")
        if page in self.begun:
            return page
        self.begun.add(page)
        if source.suffix == ".md":
            self.write(page, self.linked(source))
        elif source in self.headers:
            self.write(page, api.page_of(source))
        elif page == source:
            self.write(page, "")
            shutil.copyfile(source, self.folder / page)
        else:
            self.write(page, f"# {source}\n\n```{source.suffix[1:]}\n{source.read_text()}```\n")
        return page

    def linked(self, document: Path) -> str:
        def change(link: re.Match[str]) -> str:
            target = Path(os.path.normpath(document.parent / link["path"])) if link["path"] else document
            page = self.add(target)
            if not page:
                return link["text"]
            anchor = f"#{link['anchor']}" if link["anchor"] and target == page else ""
            return f"{link['image']}[{link['text']}]({os.path.relpath(page, document.parent)}{anchor})"

        problems = list(links.broken(document))
        if problems:
            sys.exit("\n".join(problems))
        text = STORY.sub(lambda line: f"{line[0]}\n\n{self.frame(line[1], document)}", document.read_text())
        return links.rewrite(re.sub(r"(?m)^<!-- .* -->$", "", text).replace("<details>", "<details markdown>"), change)

    def frame(self, stop: str, document: Path) -> str:
        """Shows the page with all stories at a stop, such as figure-8/12."""
        if not (self.folder / STORIES).exists():
            subprocess.run([self.program, "play", "--story", STORIES.stem, "-o", self.folder], check=True, stdout=subprocess.DEVNULL)
        return FRAME.format(f"{os.path.relpath(STORIES, document.parent)}#{stop}")

    def entry(self, title: str, source: Path, weight: float = OTHER_WEIGHT) -> dict[str, Any]:
        page = self.add(source)
        assert page
        self.weights[page] = weight
        return {title: str(page)}

    def path(self) -> list[dict[str, Any]]:
        """The numbered pages, the other labs, and a page that lists both."""
        steps = [Path(name) for name in PATH]
        others = [lab for lab in LAB_TEXTS if lab not in steps]

        def items(mark: str, pages: list[Path]) -> str:
            return "".join(f"{mark} [{title_of(page)}]({os.path.relpath(page, LABS)})\n" for page in pages)

        self.write(LAB_LIST, f"# The labs\n\nStudents take these in order.\n\n{items('1.', steps)}\n"
                                      f"## Other labs\n\n{items('-', others)}")
        return [{"The path": str(LAB_LIST)},
                *(self.entry(f"{number}. {title_of(page)}", page, PATH_WEIGHT) for number, page in enumerate(steps, 1)),
                {"Other labs": [self.entry(title_of(lab), lab, REFERENCE_WEIGHT) for lab in others]}]

    def listed(self, table: str, weight: float) -> list[dict[str, Any]]:
        """The pages in a table of the contents, except those on the learner's path."""
        rows = [(title, Path(os.path.normpath(CONTENTS.parent / path)))
                for title, path in re.findall(r"^\| \[(.*?)\]\((.*?)\)", table, re.M)]
        return [self.entry(title, page, weight) for title, page in rows if page != LABS and str(page) not in PATH]

    def tab(self, name: str, section: str) -> list[dict[str, Any]]:
        """The entries for a section of the contents. Each of its subsections becomes a group."""
        opening, *subsections = section.split("\n### ")
        weight = TAB_WEIGHTS[name]
        return self.listed(opening, weight) + [{text.split("\n")[0]: self.listed(text, weight)} for text in subsections]

    def navigation(self) -> list[dict[str, Any]]:
        tabs = {"Home": [self.entry("raftlab", Path("README.md"), REFERENCE_WEIGHT), self.entry("All pages", CONTENTS)]}
        for section in CONTENTS.read_text().split("\n## ")[1:]:
            name, text = section.split("\n", 1)
            tabs[name] = self.tab(name, text)

        *path, other_labs = self.path()
        tabs["Teach Raft"] = [*path, *tabs["Teach Raft"], other_labs]
        for title, headers in ("Headers for labs", self.lab_headers), ("Headers of libraries", self.headers[len(self.lab_headers):]):
            tabs["Reference"].append({title: [self.entry(api.name_of(header), header) for header in headers]})
        return [{name: entries} for name, entries in tabs.items()]

    def sections(self) -> Iterator[dict[str, Any]]:
        """What search.js looks through: the text below each heading."""
        for file in sorted(self.folder.rglob("*.md")):
            page = file.relative_to(self.folder)
            address = str(page.with_suffix(".html")).replace("README.html", "index.html")
            text = re.sub(links.CODE_BLOCK, lambda code: code[0].replace("\n#", "\n"), file.read_text(), flags=re.M | re.S)
            parts = re.split(r"(?m)^#+ +(.*)", re.sub(r"\]\([^)]*\)|</?(iframe|details|summary)[^>]*>|[`*[|]", "", text))
            for number, (heading, body) in enumerate(zip(parts[1::2], parts[2::2])):
                yield {"page": parts[1], "heading": heading, "text": " ".join(body.split()),
                       "address": address + (f"#{links.slug(heading)}" if number else ""),
                       "weight": self.weights.get(page, OTHER_WEIGHT)}


def add_story(pages: Pages) -> None:
    front = pages.folder / "README.md"
    text, count = re.subn(r"(?m)^!\[.*playground\.png\)$", pages.frame("minority-leader/6", Path("README.md")), front.read_text())
    assert count == 1
    front.write_text("---\nhide: [navigation, toc]\n---\n" + text)


def main(program: Path, site: Path) -> int:
    with tempfile.TemporaryDirectory() as folder:
        pages = Pages(Path(folder), program)
        navigation = pages.navigation()
        add_story(pages)
        for asset in HERE / "site.css", HERE / "search.js", LUNR:
            shutil.copy(asset, folder)
        # A page that is opened as a file may load scripts, but neither data nor a worker.
        pages.write(Path("sections.js"), f"window.SECTIONS = {json.dumps(list(pages.sections()))};\n")
        if links.check([Path(folder)]) != 0:
            return 1
        config = load_config(str(HERE / "mkdocs.yml"), docs_dir=folder, site_dir=str(site), nav=navigation)
        config["mdx_configs"]["toc"]["slugify"] = links.slug
        build(config)
    shutil.rmtree(site / "search")
    (site / "404.html").unlink()  # only a server would show it
    print(f"open {site / 'index.html'}")
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()))
