"""A Go program that uses every released name of the package with its released type still compiles."""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from released import ROOT, SKIPPED, gone, promised

IMPORTS = ("context", "crypto/tls", "encoding/json", "io", "testing", "time", "wavetank/api")


def go_names(package):
    """The public names of the package in that folder, as the lines of its list in surface/."""
    names, owner = set(), ""
    for line in subprocess.check_output(["go", "doc", "-all", "."], cwd=package, text=True).splitlines():
        text = " ".join(re.sub(r"`.*|//.*| \{$|(?<=struct)\{.*", "", line).split())
        if re.match(r"(func|type) ", line):
            names.add(text)
            owner = text.split()[1] if line.endswith("struct {") else ""
        elif owner and (field := re.match(r"\t\*?([A-Z]\w*)", line)):
            names.add(f"field {owner}.{text}" if " " in text else f"field {owner}.{field[1]} {text}")
    return names


def use_of(line):
    """A declaration that compiles only if the package has what a line of surface/go.txt says."""
    if match := re.fullmatch(r"field (\w+)\.(\w+) (.*)", line):
        owner, name, kind = match.groups()
        return f"var _ = len(new({owner}).{name})" if kind == "[]struct" else f"var _ {kind} = new({owner}).{name}"
    if match := re.fullmatch(r"func \(\w+ (\S+)\) (\w+)(\(.*)", line):
        return f"var _ func{match[3]} = (*new({match[1]})).{match[2]}"
    if match := re.fullmatch(r"func (\w+)(\(.*)", line):
        return f"var _ func{match[2]} = {match[1]}"
    if match := re.fullmatch(r"func (\w+)\[T any\](.*)", line):
        return f"func _[T any]() {{ var _ func{match[2]} = {match[1]}[T] }}"
    name, kind = re.fullmatch(r"type (\w+) (.*)", line).groups()
    return f"var _ = {name}{{}}" if kind == "struct" else f"var _ {kind} = *new({name})"


class Go(unittest.TestCase):
    def test_every_name_keeps_its_type(self):
        with tempfile.TemporaryDirectory() as scratch:
            folder = pathlib.Path(scratch)
            shutil.copytree(ROOT / "packages" / "go", folder / "package")
            (folder / "package" / "program.gz").touch()  # Packaging puts the program there.
            (folder / "go.mod").write_text("module user\n\ngo 1.21\n\nrequire wavetank v0.0.0\n\n"
                                           "replace wavetank => ./package\n", encoding="utf-8")
            for name, path in (("go", ""), ("go_api", "/api")):
                gone(name, go_names(f"{folder}/package{path}"))  # It extends the list, which the compiler then judges.
                uses = "\n".join(map(use_of, promised(name)))
                imports = "; ".join(f'"{one}"' for one in IMPORTS if re.search(rf"\b{one.split('/')[-1]}\.", uses))
                (folder / f"{name}.go").write_text(f'package user\nimport (. "wavetank{path}"; {imports})\n{uses}\n',
                                                   encoding="utf-8")
            built = subprocess.run(["go", "build", "-gcflags=-e", "."], cwd=folder, capture_output=True, text=True,
                                   env={**os.environ, "GOPROXY": "off", "GOTOOLCHAIN": "local"})
        self.assertEqual(built.returncode, 0, built.stderr)


if __name__ == "__main__":
    if shutil.which("go") is None:
        print("skipped: go is not installed")
        sys.exit(SKIPPED)
    unittest.main()
