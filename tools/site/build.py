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
from typing import Any

from mkdocs.commands.build import build
from mkdocs.config import load_config

sys.dont_write_bytecode = True
import api  # noqa: E402
import links  # noqa: E402
import story  # noqa: E402

HERE = Path(__file__).parent
STORY = Path("tester/debug/playground/stories/minority-leader.json")
FRAME = '<iframe class="story" src="story.html" title="A story of the playground"></iframe>'
LIBRARY_HEADERS = ("hostkit/hostkit.h", "raftcore/raftcore.h", "hosts/node.h", "traft/traft.h",
                   "lincheck/lincheck.h", "labrpc/network.h", "persister/store.h", "sim/sim.h")
LABS = Path("course/labs")


def title_of(document: Path) -> str:
    return document.read_text().split("\n", 1)[0].lstrip("# ")


class Pages:
    """The Markdown files from which MkDocs builds, in the layout of the checkout."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        listed = subprocess.check_output(["tools/manifest.sh", "handed-out"], text=True)
        self.lab_headers = [Path(name) for name in listed.split() if "/cxx/" not in name]
        self.headers = self.lab_headers + [Path(name) for name in LIBRARY_HEADERS]
        self.begun: set[Path] = set()
        # In the order of the instructor's table.
        names = re.findall(r"\.\./(course/labs/[\w-]+/README\.md)", Path("docs/instructor.md").read_text())
        self.labs = [Path(name) for name in dict.fromkeys(names)]

    def write(self, page: Path, text: str) -> None:
        (self.folder / page).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / page).write_text(text)

    def add(self, source: Path) -> Path | None:
        """Adds the page for a file, and all that it links to. None: it gets no page."""
        if source == LABS:
            return LABS / "index.md"
        is_example = source.parts[0] in ("examples", "rubrics") and source.is_file()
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
        return links.rewrite(re.sub(r"(?m)^<!-- .* -->$", "", document.read_text()), change)

    def entry(self, title: str, source: Path) -> dict[str, Any]:
        if source != LABS:
            return {title: str(self.add(source))}
        items = "".join(f"- [{title_of(lab)}]({lab.relative_to(LABS)})\n" for lab in self.labs)
        self.write(LABS / "index.md", f"# {title}\n\n{items}")
        return {title: [str(LABS / "index.md"), *(self.entry(title_of(lab), lab) for lab in self.labs)]}

    def navigation(self) -> list[dict[str, Any]]:
        contents = Path("docs/README.md")
        tabs: list[dict[str, Any]] = [{"Home": [self.entry("raftlab", Path("README.md")),
                                                self.entry("All pages", contents)]}]
        for section in contents.read_text().split("\n## ")[1:]:
            rows = re.findall(r"^\| \[(.*?)\]\((.*?)\)", section, re.M)
            tabs.append({section.split("\n")[0]: [
                self.entry(title, Path(os.path.normpath(contents.parent / path))) for title, path in rows]})
        groups = {"For the labs": self.lab_headers, "Libraries": self.headers[len(self.lab_headers):]}
        return tabs + [{"API": [{name: [self.entry(str(header), header) for header in group]}
                                for name, group in groups.items()]}]


def add_story(pages: Pages, program: Path) -> None:
    front = pages.folder / "README.md"
    text, count = re.subn(r"(?m)^!\[.*playground\.png\)$", FRAME, front.read_text())
    assert count == 1
    front.write_text("---\nhide: [navigation, toc]\n---\n" + text)
    pages.write(Path("story.html"), story.page_of(program, STORY))


def make_search_offline(site: Path) -> None:
    """A page that is opened as a file may load scripts, but neither data nor a worker."""
    index = (site / "search/search_index.json").read_text()
    worker, = site.glob("assets/javascripts/workers/search.*.js")
    (site / "search/offline.js").write_text(
        f"var __search = {{index: Promise.resolve({index}),\n"
        f"worker: URL.createObjectURL(new Blob([{json.dumps(worker.read_text())}]))}};\n")


def main(program: Path, site: Path) -> int:
    with tempfile.TemporaryDirectory() as folder:
        pages = Pages(Path(folder))
        navigation = pages.navigation()
        add_story(pages, program)
        shutil.copy(HERE / "site.css", folder)
        if links.check([Path(folder)]) != 0:
            return 1
        config = load_config(str(HERE / "mkdocs.yml"), docs_dir=folder, site_dir=str(site), nav=navigation)
        config["mdx_configs"]["toc"]["slugify"] = links.slug
        build(config)
    make_search_offline(site)
    print(f"open {site / 'index.html'}")
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()))
