"""Turns a page of the manual into a shell script that does what a reader would do.

An `sh` block is run as printed, and a line that ends in "# This fails." must fail. A `diff` block changes the file in
its first line. A block in another language starts with a comment that names a file, and is saved under that name,
unless it is an excerpt of a tested source. A `text` block shows output. Any other block is an error, so no sample
goes untested by accident.
"""
import pathlib
import re
import shlex

BLOCK = re.compile(r"^(<!-- sample: \w+ -->\n)?```(\w*)\n(.*?)^```$", re.DOTALL | re.MULTILINE)
FILE_NAME = re.compile(r"(?:#|//|<!--) ([\w./-]+\.\w+)(?: -->)?\n")


def _edit(diff: str) -> str:
    """Returns the commands that apply a diff without line numbers."""
    head, *lines = diff.splitlines()
    path = shlex.quote(head.removeprefix("--- "))
    old, new = (shlex.quote("\n".join(line[1:] for line in lines if line[:1] != other)) for other in "+-")
    return (f'old={old} new={new} text=$(cat {path}); [[ $text == *"$old"* ]]; '
            f'printf "%s\\n" "${{text/"$old"/"$new"}}" > {path}')


def script_of(page: pathlib.Path, section: str = "") -> str:
    """Returns the bash script of a page, or of its section with that heading.

    Raises ValueError for a block that is neither a command nor a file."""
    whole = page.read_text()
    part = whole.partition(f"\n## {section}\n")[2].partition("\n## ")[0] if section else whole
    steps = []
    for is_excerpt, language, text in BLOCK.findall(part):
        if language == "sh":
            # ./dev works on the checkout, and it is what runs this script.
            steps += [f"if {line}\nthen false; fi" if line.endswith("# This fails.") else line
                      for line in text.splitlines() if not line.startswith("./dev ")]
        elif language == "diff":
            steps.append(_edit(text))
        elif named := FILE_NAME.match(text):
            path = pathlib.PurePosixPath(named.group(1))
            steps += [f"mkdir -p {path.parent}", f"printf %s {shlex.quote(text)} > {path}"]
        elif language != "text" and not is_excerpt:
            raise ValueError(f"{page.name}: a '{language}' block does not start with a comment that names its file")
    if not steps:
        raise ValueError(f"{page.name} has no samples")
    report = f"echo {shlex.quote(page.name)}: this command failed: \"$BASH_COMMAND\""
    return "\n".join(["set -eo pipefail", f"trap {shlex.quote(report)} ERR", *steps, ""])
