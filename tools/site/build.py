#!/usr/bin/env python3
"""Builds the manual into a site that works without a network. `./dev docs` runs this.

The Markdown is written to be read in the repository, so a copy of it is adapted first: the README becomes the home
page, folded samples become tabs, a public header becomes its page of the C++ reference, and any other linked file
outside docs/ becomes a page below source/."""
from __future__ import annotations

import argparse
import os
import pathlib
import re
import shutil
import subprocess
import sys
import textwrap

import cpp_reference
from cpp_entries import HEADERS

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
DOCS = ROOT / "docs"
PLAYGROUND = ROOT / "dist/playground.html"
RENAMED = {ROOT / "README.md": "index.md", ROOT / "CHANGELOG.md": "changelog.md"}
LEXERS = {".h": "cpp", ".cc": "cpp", ".c": "c", ".java": "java", ".proto": "protobuf", ".py": "python",
          ".go": "go", ".js": "js", ".mjs": "js", ".xml": "xml", ".yml": "yaml"}
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"

# Code is matched first, so that nothing in it is taken for a link.
LINK = re.compile(r'^```(?s:.*?)^```$|`[^`\n]*`|\[(?P<text>[^\[\]]*)\]\((?P<link>[^):\s]+)\)|'
                  r'\b(?P<attribute>src|srcset)="(?P<picture>[^":]+)"', re.MULTILINE)
SAMPLE = re.compile(r"^<!-- sample: \w+ -->\n(.*?)^<!-- end of sample -->$", re.DOTALL | re.MULTILINE)
DIAGRAM = re.compile(r"^```text$(?=[^`]*┌)", re.MULTILINE)
FOLDED = re.compile(r"<details><summary>(.+?)</summary>\n\n(.*?)\n\n</details>\n", re.DOTALL)


def place_of(path: pathlib.Path) -> str:
    """Returns the path in the site's sources for a file of the repository."""
    if DOCS in path.parents:
        return str(path.relative_to(DOCS))
    if HEADERS in path.parents:
        return cpp_reference.page_of(path.relative_to(HEADERS).as_posix())
    return RENAMED.get(path) or f"source/{path.relative_to(ROOT)}{'' if path.suffix == '.md' else '.md'}"


def with_tabs(sample: re.Match[str]) -> str:
    others = FOLDED.findall(sample[1])
    if not others:
        return sample[1]
    tabs = [("C++", FOLDED.sub("", sample[1]).rstrip()), *others]
    return "\n".join(f'=== "{title}"\n\n{textwrap.indent(code, "    ")}\n' for title, code in tabs)


def adapted(page: pathlib.Path, linked: list[pathlib.Path]) -> str:
    """Returns a file as a page of the site, and appends the files that it links to."""
    text = page.read_text(encoding="utf-8")
    if page.suffix != ".md":
        return f"{NOT_SEARCHED}# {page.relative_to(ROOT)}\n\n````{LEXERS.get(page.suffix, 'text')}\n{text}````\n"

    def relink(found: re.Match[str]) -> str:
        name, mark, anchor = (found["link"] or found["picture"] or "").partition("#")
        if not name:
            return found[0]
        target = (page.parent / name).resolve()
        if target.is_dir():
            return f"`{target.relative_to(ROOT)}/`"
        address = os.path.relpath(place_of(target), os.path.dirname(place_of(page)) or ".")
        if found["picture"]:
            return f'{found["attribute"]}="{address}"'
        linked.append(target)
        return f"[{found['text']}]({address}{mark}{anchor})"

    head = NOT_SEARCHED if place_of(page).startswith(("source/", "changelog", "contents")) else ""
    # MkDocs takes a page's title from its first line.
    text = SAMPLE.sub(with_tabs, LINK.sub(relink, re.sub(r"\A<!--.*-->\n", "", text)))
    return head + DIAGRAM.sub("```{ .text .diagram }", text)


def prepare(folder: pathlib.Path) -> None:
    """Writes mkdocs.yml and the pages into an empty folder."""
    pages = folder / "docs"
    shutil.copytree(DOCS / "pictures", pages / "pictures")
    shutil.copy(HERE / "iframe-worker.js", pages)
    shutil.copy(HERE / "manual.css", pages)
    reference, navigation = cpp_reference.render()
    (pages / cpp_reference.FOLDER).mkdir(parents=True)
    for place, text in reference.items():
        (pages / place).write_text(text, encoding="utf-8")
    waiting = [*RENAMED, *DOCS.rglob("*.md")]
    while waiting:
        page = waiting.pop()
        copy = pages / place_of(page)
        # MkDocs reports a link to a missing file.
        if page.is_file() and not copy.exists():
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(adapted(page, waiting), encoding="utf-8")
    config = (HERE / "mkdocs.yml").read_text(encoding="utf-8")
    config = re.sub(r"(?m)^( *)- .*: reference/systems\.md\n",
                    lambda line: line[0] + textwrap.indent(navigation, line[1]), config)
    if PLAYGROUND.exists():
        (pages / "playground.md").write_text(NOT_SEARCHED, encoding="utf-8")  # main() replaces its page.
        config += "  - Playground: playground.md\n"
    (folder / "mkdocs.yml").write_text(config, encoding="utf-8")


def installed_mkdocs(tools: pathlib.Path) -> pathlib.Path:
    """Returns MkDocs in a virtual environment, which is made anew when it moves or the requirements change."""
    wanted = f"{tools}\n{(HERE / 'requirements.txt').read_text(encoding='utf-8')}"
    marker = tools / ".installed"
    if not marker.exists() or marker.read_text(encoding="utf-8") != wanted:
        print(f"installing the tools of tools/site/requirements.txt into {tools}", flush=True)
        subprocess.run([sys.executable, "-m", "venv", "--clear", tools], check=True)
        subprocess.run([tools / "bin/pip", "install", "--quiet", "--no-compile", "--only-binary=:all:", "-r",
                        HERE / "requirements.txt"], check=True)
        marker.write_text(wanted, encoding="utf-8")
    return tools / "bin/mkdocs"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path, help="the folder that gets site/, site-sources/ and site-tools/")
    build = parser.parse_args().build.resolve()
    sources = build / "site-sources"
    shutil.rmtree(sources, ignore_errors=True)
    try:
        prepare(sources)
        subprocess.run([installed_mkdocs(build / "site-tools"), "build", "--strict", "--config-file",
                        sources / "mkdocs.yml", "--site-dir", build / "site"], check=True,
                       env={**os.environ, "NO_MKDOCS_2_WARNING": "1"})
    except subprocess.CalledProcessError as failure:
        sys.exit(f"docs: {pathlib.Path(failure.cmd[0]).name} failed; its output is above")
    if PLAYGROUND.exists():
        # The link to the manual leads somewhere only inside the site.
        page = PLAYGROUND.read_bytes().replace(b'href="index.html" hidden', b'href="index.html"')
        (build / "site" / PLAYGROUND.name).write_bytes(page)
    print(f"open {build / 'site/index.html'}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
