"""Writes the reference pages that are read from the program's help, the packages' sources and the site's navigation."""
from __future__ import annotations

import ast
import pathlib
import re
import subprocess
import textwrap

from model import SOURCES_NOTICE

PYTHON = "packages/python/wavetank/tank.py"
JAVA = "packages/java/src/main/java/wavetank/WavetankCluster.java"
NODE = "packages/node/index.d.ts"


def _page(title: str, introduction: str, parts: list[str]) -> str:
    return "\n\n".join([f"<!-- {SOURCES_NOTICE} -->\n# {title}", introduction, *parts]) + "\n"


def _section(title: str, language: str, code: str) -> str:
    if not code.strip():
        raise ValueError(f"nothing was found for the section '{title}'; correct {__file__}")
    return f"## {title}\n\n```{language}\n{textwrap.dedent(code).strip()}\n```"


def _matches(pattern: str, *paths: pathlib.Path) -> list[str]:
    return [found for path in paths for found in re.findall(pattern, path.read_text(encoding="utf-8"), re.MULTILINE)]


def _block(path: pathlib.Path, head: str) -> str:
    """Returns the lines between `head` and the next brace in the first column."""
    return "".join(_matches(rf"^{head} {{\n((?s:.*?))^}}", path))


def _python_fixture(root: pathlib.Path) -> ast.ClassDef:
    module = ast.parse((root / PYTHON).read_text(encoding="utf-8"))
    return next(node for node in module.body if isinstance(node, ast.ClassDef) and node.name == "Wavetank")


def _python_signature(method: ast.FunctionDef) -> str:
    is_property = any(ast.unparse(decorator).endswith("property") for decorator in method.decorator_list)
    arguments = "" if is_property else f"({re.sub(r'^self(, )?', '', ast.unparse(method.args))})"
    return method.name + arguments + (f" -> {ast.unparse(method.returns)}" if method.returns else "")


def render_command_line(program: str) -> str:
    def help_of(*command: str) -> str:
        return subprocess.run([program, *command, "--help"], check=True, text=True, stdout=subprocess.PIPE).stdout

    overview = help_of()
    commands = re.findall(r"^  (\w+)  ", overview, re.MULTILINE)
    return _page("Command line",
                 "This is the output of `--help`. [The program](../start/any-language.md) explains how to install it.",
                 [_section("wavetank", "text", overview),
                  *(_section(f"wavetank {command}", "text", help_of(command)) for command in commands)])


def render_options(root: pathlib.Path) -> str:
    java = _matches(r"^(?:  /\*\*.*\*/\n)?  public (?:static )?WavetankCluster \w+\(.*\)", root / JAVA)
    go = _matches(r"^(?://.*\n)*func [A-Z]\w*\(.*?\) Option\b", *sorted(root.glob("packages/go/*.go")))
    python = (ast.get_docstring(_python_fixture(root)) or "").partition("\n\n")[2]
    cpp = _block(root / "include/wavetank/types.h", "struct Options")
    return _page("Options", "These are the options of a cluster in each language. Their defaults are those of "
                 "[`wavetank serve`](cli.md#wavetank-serve), whose other flags the fixtures take as `arguments`.",
                 [_section("C++", "cpp", cpp),
                  _section("Python", "text", python), _section("Java", "java", "\n".join(java)),
                  _section("Node", "ts", _block(root / NODE, "export interface Options")),
                  _section("Go", "go", "\n".join(go))])


def render_methods(root: pathlib.Path) -> str:
    python = [_python_signature(node) for node in _python_fixture(root).body
              if isinstance(node, ast.FunctionDef) and not node.name.startswith("_")]
    java = _matches(r"^  public (?:synchronized )?(?!static|interface|WavetankCluster)(.*\)) {", root / JAVA)
    node = re.sub(r"(?s) */\*\*.*?\*/\n", "", _block(root / NODE, "export class Wavetank"))
    go = _matches(r"^func \(\w+ \*Tank\) ([A-Z].*?) {", *sorted(root.glob("packages/go/*.go")))
    return _page("Methods", "These are the signatures of the methods that [Fixtures](control-api.md#methods) explains. "
                 "Those of C++ are in [cluster.h](../../include/wavetank/cluster.h).",
                 [_section("Python", "python", "\n".join(python)), _section("Java", "java", "\n".join(java)),
                  _section("Node", "ts", node), _section("Go", "go", "\n".join(go))])


def render_pulsar_settings(root: pathlib.Path) -> str:
    table = (root / "sim/pulsar/policies/setting_table.inc").read_text(encoding="utf-8")
    settings = re.findall(r'{"(\w+)",\s+"(.*?)",\s+"(.*?)",\s+"(\w*)",\s+\w+}', table)
    rows = [f"| `{name}` | {kind.replace('|', ', ')} | {default} | {'Yes' if 'd' in marks else ''} |"
            for name, kind, default, marks in sorted(settings) if "e" in marks]
    return _page("Pulsar's settings",
                 "These [broker settings](../simulated/pulsar.md#broker-settings) have an effect. The admin API can "
                 "change the dynamic ones.\n\nThe default of `schemaCompatibilityStrategy` applies only to AVRO and "
                 "JSON. If you set it, even to `FULL`, it applies to "
                 "[every type](../simulated/pulsar-schemas.md#compatibility-strategies).",
                 ["\n".join(["| Setting | Type | Default | Dynamic |", "|---|---|---|---|", *rows])])


def render_contents(root: pathlib.Path) -> str:
    navigation = (root / "tools/site/mkdocs.yml").read_text(encoding="utf-8").partition("\nnav:\n")[2]
    outside = {"index.md": "../README.md", "changelog.md": "../CHANGELOG.md"}
    parts = []
    for part, entries in re.findall(r"^  - (.+):\n((?: {6,}- .+\n)+)", navigation, re.MULTILINE):
        pages = re.findall(r"^ {6}( *)- (.+): ?(\S*)$", entries, re.MULTILINE)
        parts += [f"## {part}", "\n".join(f"{indent}- [{title}]({outside.get(page, page)})" if page else f"- {title}"
                                          for indent, title, page in pages)]
    return _page("All pages", "`./dev docs` builds these pages into a site with a search.", parts)
