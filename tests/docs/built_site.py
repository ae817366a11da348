"""Opens the built site from its files in a headless Chromium: built_site.py FOLDER. `./dev docs --check` runs this."""
import json
import pathlib
import re
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "browser"))
import chromium  # noqa: E402

RESULTS = "[...document.querySelectorAll('.md-search-result__link')].map(link => link.pathname.split('/').pop())"


class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.page = chromium.Page("about:blank")
        cls.addClassCleanup(cls.page.__exit__)

    def open(self, name):
        self.page.open((SITE / name).as_uri(), seconds=120)
        self.page.eventually(f"location.pathname.endsWith({json.dumps(name)}) && document.readyState === 'complete'")

    def search(self, word):
        self.page.click(".md-search__input")
        self.page.run("document.querySelector('.md-search__input').value = ''")
        self.page.press(*word)

    def test_the_search_finds_the_pages_of_a_word(self):
        self.open("index.html")
        for word, name in (("zombie", "fencing.html"), ("LSO", "transactions.html"), ("unclean", "replication.html"),
                           ("tls_ca_file", "cluster.html"), ("waiting_report", "cluster.html")):
            with self.subTest(word):
                self.search(word)
                marked = f"/^{word}/i.test(document.querySelector('.md-search-result mark')?.textContent)"
                self.page.eventually(f"{marked} && {RESULTS}.includes('{name}')", 60)
        self.search("xyzzy")
        self.page.eventually(f"{RESULTS}.length === 0")
        self.assertEqual([], self.page.complaints)

    def test_a_sample_has_a_tab_for_each_language(self):
        self.open("embed/faults.html")
        labels = self.page.run("[...document.querySelector('.tabbed-labels').children].map(tab => tab.textContent)")
        self.assertEqual(["C++", "Python", "Java", "Node", "Go"], labels)
        self.assertIn("tank.on(", self.page.text(".tabbed-content"))
        self.page.click(".tabbed-labels label", "Go")
        self.page.eventually("document.querySelector('.tabbed-content').innerText.includes('tank.On(')")

    def test_the_site_has_nine_parts_and_the_playground_if_that_is_built(self):
        self.open("reference/limits.html")
        tabs = self.page.run("[...document.querySelectorAll('.md-tabs a')].map(tab => tab.text.trim())")
        playground = ["Playground"] if (SITE / "playground.html").exists() else []
        self.assertEqual(["Start", "Embed in a unit test", "Replay", "Fault campaigns", "More ways to test",
                          "What is simulated", "Reference", "Development", *playground], tabs)

    def test_no_sample_is_cut_off(self):
        for width in (420, 1366):
            self.page.look(width, 800)
            for name in ("index.html", "start/tutorial.html", "embed/fencing.html", "search/systems.html",
                         "search/promises.html", "source/examples/real-bugs/programs/index.html"):
                self.open(name)
                hidden = "[...document.querySelectorAll('pre > code')].map(c => c.scrollWidth - c.clientWidth)"
                self.assertEqual({0}, set(self.page.run(hidden)), (name, width))

    def test_a_diagram_fits_a_phone_without_wrapping(self):
        self.page.look(420, 800)
        for name in ("simulated/storage.html", "development/architecture.html"):
            self.open(name)
            diagram = "document.querySelector('.diagram pre > code')"
            self.assertEqual("pre", self.page.run(f"getComputedStyle({diagram}).whiteSpace"), name)
            self.assertEqual(0, self.page.run(f"{diagram}.scrollWidth - {diagram}.clientWidth"), name)

    def test_no_page_loads_anything_from_the_network(self):
        pages = [page for page in SITE.rglob("*.html") if page.name != "playground.html"]
        self.assertGreater(len(pages), 50)
        for page in pages:
            remote = re.findall(r'<(?:script|link|img|source)\b[^>]*="(?:https?:)?//[^>]*>', page.read_text())
            self.assertEqual([], remote, page)


if __name__ == "__main__":
    SITE = pathlib.Path(sys.argv.pop(1)).resolve()
    if not chromium.find():
        sys.exit("there is no Chromium; './dev setup' installs it")
    unittest.main()
