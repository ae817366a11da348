"""Copies the samples of the manual from the tests that run them.

A test marks a sample with the comments `sample: NAME` and `end of sample`. A page marks its place with the same words
in HTML comments, and gets the sample in every language that has it. The site shows the folded languages as tabs."""
from __future__ import annotations

import pathlib
import re
import textwrap
from collections import defaultdict

# The title, the name of the code block and the sources of each language, in the order of the tabs.
LANGUAGES = (
    ("C++", "cpp", ("examples/cpp-*/*.cc", "examples/tutorial/*.cc", "examples/tutorial/*.h", "tests/readme/*.cc",
                    "tests/search/process/sample_test.cc")),
    ("Python", "python", ("examples/python/*.py", "examples/tutorial-python/*.py",
                          "packages/python/tests/test_samples.py")),
    ("Java", "java", ("examples/java-spring/src/test/java/shop/*.java",
                      "packages/java/tests/src/test/java/orders/SamplesTest.java",
                      "tests/interop/pulsar_schemas/java/External.java")),
    ("Node", "js", ("examples/node/*.js", "packages/node/test/samples.test.js")),
    ("Go", "go", ("examples/go/*.go", "packages/go/tests/samples_test.go")),
    ("CMake", "cmake", ("examples/tutorial/CMakeLists.txt",)),
)
IN_TEST = re.compile(r"(?://|#) sample: (\w+)\n(.*?)^[ \t]*(?://|#) end of sample$", re.DOTALL | re.MULTILINE)
IN_PAGE = re.compile(r"^<!-- sample: (\w+) -->\n.*?^<!-- end of sample -->$", re.DOTALL | re.MULTILINE)


def _read_samples(root: pathlib.Path) -> dict[str, list[tuple[str, str]]]:
    """Returns the title and the code block of each language, by the name of the sample."""
    samples = defaultdict(list)
    for title, fence, patterns in LANGUAGES:
        for path in sorted(path for pattern in patterns for path in root.glob(pattern)):
            for name, code in IN_TEST.findall(path.read_text(encoding="utf-8")):
                samples[name].append((title, f"```{fence}\n{textwrap.dedent(code).rstrip()}\n```"))
    return dict(samples)


def filled_pages(root: pathlib.Path) -> dict[str, str]:
    """Returns the text of each page that has samples. Raises ValueError for a sample that only one side has."""
    samples = _read_samples(root)
    unused = set(samples)

    def fill(place: re.Match[str]) -> str:
        name = place[1]
        if name not in samples:
            raise ValueError(f"no test has the sample '{name}'")
        unused.discard(name)
        (_, first), *others = samples[name]
        folded = [f"<details><summary>{title}</summary>\n\n{code}\n\n</details>" for title, code in others]
        return "\n".join([f"<!-- sample: {name} -->", first, *folded, "<!-- end of sample -->"])

    pages = {}
    for page in sorted(root.glob("docs/**/*.md")):
        text, count = IN_PAGE.subn(fill, page.read_text(encoding="utf-8"))
        if count:
            pages[str(page.relative_to(root))] = text
    if unused:
        raise ValueError(f"no page shows these samples: {', '.join(sorted(unused))}")
    return pages
