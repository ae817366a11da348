"""Checks the links and anchors of all Markdown files, and that docs/contents.md lists every page."""
import pathlib
import re
import tempfile
import unittest
import urllib.parse

ROOT = pathlib.Path(__file__).resolve().parents[2]
CODE = ("cmake", "examples", "harness", "packages", "sim", "tests", "tools")
FENCED = re.compile(r"^```.*?^```$", re.DOTALL | re.MULTILINE)
LINK = re.compile(r"\]\(([^)\s]+)\)|\b(?:src|srcset|href)=\"([^\"]+)\"")


def prose_of(page):
    return FENCED.sub("", page.read_text())


def anchors_of(page):
    """Returns the anchors that GitHub makes of a page's headings."""
    anchors = set()
    for heading in re.findall(r"^#+ (.+)$", prose_of(page), re.MULTILINE):
        text = re.sub(r"\]\([^)]*\)", "", heading).strip().lower()
        anchor = base = re.sub(r"[^\w\- ]", "", text).replace(" ", "-")
        repeats = 0
        while anchor in anchors:
            repeats += 1
            anchor = f"{base}-{repeats}"
        anchors.add(anchor)
    return anchors


def links_of(page):
    """Yields each local link as it is written, with the file and the anchor that it points to."""
    for markdown, html in LINK.findall(re.sub(r"`[^`\n]*`", "", prose_of(page))):
        link = urllib.parse.urlsplit(markdown or html)
        if not link.scheme:
            target = (page.parent / urllib.parse.unquote(link.path)) if link.path else page
            yield markdown or html, target.resolve(), link.fragment


def problems_in(root):
    manual = sorted(root.glob("docs/**/*.md"))
    beside_code = [page for folder in CODE for page in root.glob(f"{folder}/**/README.md")]
    pages = [*root.glob("*.md"), *manual, *beside_code, *root.glob("tests/*/differences.md")]
    for page in pages:
        for link, target, anchor in links_of(page):
            if not target.exists():
                yield f"{page.relative_to(root)}: {link}: no such file"
            elif anchor and target.suffix == ".md" and anchor not in anchors_of(target):
                yield f"{page.relative_to(root)}: {link}: no such heading"
            elif page in (*manual, root / "README.md") and target.is_relative_to(root / "tests"):
                yield f"{page.relative_to(root)}: {link}: the manual does not link into tests/"
    contents = root / "docs/contents.md"
    listed = {contents, *(target for _, target, _ in links_of(contents))}
    for page in manual:
        if page not in listed:
            yield f"add {page.relative_to(root)} to tools/site/mkdocs.yml, and run ./dev generate"


class Links(unittest.TestCase):
    maxDiff = None

    def test_the_repository_has_no_broken_link(self):
        self.assertEqual([], list(problems_in(ROOT)))

    def test_each_kind_of_problem_is_found(self):
        with tempfile.TemporaryDirectory() as folder:
            root = pathlib.Path(folder).resolve()
            (root / "docs").mkdir()
            (root / "README.md").write_text(
                "[`a`](docs/a.md#kafkas-set_x) [b](docs/a.md#kafkas-set_x-1) [c](docs/a.md#comment) [d](gone.md)\n"
                '<img src="gone.png"> `[e](code.md)` [f](https://example.com/gone)\n')
            (root / "docs/a.md").write_text("# Kafka's `set_x`\n## Kafka's `set_x`\n```sh\n# comment\n```\n")
            (root / "docs/b.md").write_text("# B\n[self](#b) [tests](../tests)\n")
            (root / "tests").mkdir()
            (root / "docs/contents.md").write_text("[a](a.md)\n")
            self.assertEqual(["README.md: docs/a.md#comment: no such heading", "README.md: gone.md: no such file",
                              "README.md: gone.png: no such file",
                              "docs/b.md: ../tests: the manual does not link into tests/",
                              "add docs/b.md to tools/site/mkdocs.yml, and run ./dev generate"],
                             list(problems_in(root)))


if __name__ == "__main__":
    unittest.main()
