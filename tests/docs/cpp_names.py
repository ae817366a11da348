"""The built site has an entry for every public C++ name: cpp_names.py FOLDER. `./dev docs --check` runs this.

The names come from clang, so that a declaration which Doxygen misreads or the site drops is noticed."""
import html
import json
import pathlib
import re
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
HEADERS = sorted((ROOT / "include/wavetank").glob("*.h"))
PAGES = pathlib.Path(sys.argv.pop(1), "reference/cpp")
SCOPES = ("NamespaceDecl", "CXXRecordDecl", "EnumDecl")
NAMED = (*SCOPES[1:], "FunctionDecl", "CXXMethodDecl", "FieldDecl", "VarDecl", "EnumConstantDecl", "TypeAliasDecl",
         "TypedefDecl", "FunctionTemplateDecl", "ClassTemplateDecl", "TypeAliasTemplateDecl", "VarTemplateDecl")
# These serve the compiler and the library. The pages mention `for_each_field` once for all structs.
WITHOUT_ENTRY = re.compile(r".*::operator=|api::.*::for_each_field|WAVETANK_(API|DETAIL_\w+)")


def declarations(prefix, headers):
    """Yields the declarations at the top of these headers whose names contain the prefix."""
    dump = ["-fsyntax-only", "-Xclang", "-ast-dump=json", "-Xclang", f"-ast-dump-filter={prefix}"]
    text = subprocess.run(["clang++-22", "-std=c++23", f"-I{ROOT}/include", *dump, "-xc++", "-"],
                          stdout=subprocess.PIPE, text=True,
                          input="".join(f'#include "{header}"\n' for header in headers), check=True).stdout
    yield from map(json.loads, re.findall(r"(?ms)^\{$.*?^\}$", text))


def public_names(node, scope=""):
    name, kind = node.get("name", ""), node.get("kind")
    is_forward = kind == "CXXRecordDecl" and not node.get("completeDefinition")
    # A member that is defined outside its class is listed inside it too.
    if name in ("", "detail") or node.get("isImplicit") or is_forward or "parentDeclContextId" in node:
        return
    if kind in NAMED and not node.get("explicitlyDeleted"):
        yield scope + name
    if kind in SCOPES:
        is_public = node.get("tagUsed") != "class"
        for child in node.get("inner", []):
            if child.get("kind") == "AccessSpecDecl":
                is_public = child["access"] == "public"
            elif is_public:
                yield from public_names(child, scope if name in ("wavetank", "v1") else f"{scope}{name}::")


def entries(pattern):
    return {html.unescape(name) for page in PAGES.glob(pattern)
            for name in re.findall(r'<span id="([^"]+)"></span>', page.read_text(encoding="utf-8"))}


class Reference(unittest.TestCase):
    maxDiff = None

    def test_every_public_name_has_an_entry(self):
        # The macros of the two frameworks exclude each other.
        nodes = [*declarations("wavetank", [header for header in HEADERS if header.name != "gtest.h"]),
                 *declarations("wavetank", ["wavetank/gtest.h"]), *declarations("wt_", ["wavetank/wavetank.h"])]
        names = {name for node in nodes if node["name"] == "wavetank" or node["name"].startswith("wt_")
                 for name in public_names(node)}
        names.update(name for header in HEADERS
                     for name in re.findall(r"(?m)^#define (WAVETANK_\w+)", header.read_text(encoding="utf-8")))
        self.assertLess({"Cluster::tls_ca_file", "Clock::frozen", "sim::Campaign::explain", "api::Client::reset",
                         "GoogleTestTimeline", "wt_free", "WAVETANK_SCENARIOS"}, names)
        self.assertEqual([], sorted(name for name in names - entries("*.html") if not WITHOUT_ENTRY.fullmatch(name)))

    def test_pages_read_as_the_headers_do(self):
        text = {name: html.unescape(re.sub(r"<[^>]+>", "", (PAGES / f"{name}.html").read_text(encoding="utf-8")))
                for name in ("catch2", "cluster", "types")}
        self.assertFalse("layers-ok" in text["catch2"])
        self.assertTrue("limit = 10'000" in text["cluster"])
        self.assertTrue("limit = 64ULL * 1024 * 1024" in text["types"])
        self.assertEqual(1, text["cluster"].count("What happened¶"))


if __name__ == "__main__":
    unittest.main()
