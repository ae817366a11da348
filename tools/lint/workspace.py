"""What all checks share: the tree, a scratch folder, and the pinned tools from PyPI and npm."""
from __future__ import annotations

import dataclasses
import fcntl
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from source_tree import HERE


class ToolError(Exception):
    """A check could not run. That fails the check, because nothing was verified."""


@dataclasses.dataclass(frozen=True)
class Output:
    code: int
    text: str

    def findings(self) -> list[str]:
        """Returns the output of a tool that failed, and nothing for one that passed."""
        return [self.text.strip() or f"exit code {self.code}"] if self.code else []


@dataclasses.dataclass(frozen=True)
class Workspace:
    root: Path
    tools: Path
    scratch: Path
    build: Path | None
    jobs: int

    def run(self, *command: str | Path, cwd: Path | None = None, env: Mapping[str, str] | None = None) -> Output:
        try:
            done = subprocess.run(command, cwd=cwd or self.root, env={**os.environ, **(env or {})}, check=False,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                  encoding="utf-8", errors="replace")
        except FileNotFoundError as error:
            raise ToolError(f"{command[0]} is not installed; './dev setup' installs it") from error
        return Output(done.returncode, done.stdout)

    def require(self, *command: str | Path, cwd: Path | None = None) -> None:
        """Runs a command that prepares a check."""
        output = self.run(*command, cwd=cwd)
        if output.code:
            raise ToolError(f"{' '.join(map(str, command))} failed:\n{output.text[-3000:]}")

    def new_folder(self) -> Path:
        return Path(tempfile.mkdtemp(dir=self.scratch))

    def python_tools(self) -> Path:
        """Returns a virtual environment with the packages of requirements.txt."""
        folder = self.tools / "python"
        pip: list[str | Path] = [folder / "bin/pip", "install", "--quiet", "--only-binary=:all:"]
        self._install(folder, "requirements.txt",
                      [[sys.executable, "-m", "venv", folder], [*pip, "-r", "requirements.txt"]])
        return folder

    def node_tools(self) -> Path:
        """Returns a folder whose node_modules has the packages of package.json."""
        folder = self.tools / "node"
        self._install(folder, "package.json",
                      [["npm", "install", "--ignore-scripts", "--no-package-lock", "--no-audit", "--no-fund"]])
        return folder

    def client_headers(self) -> Path:
        """Returns a folder with the headers of the clients in conda.txt, which Debian lacks or has too old."""
        folder = self.tools / "clients"
        self._install(folder, "conda.txt", [["micromamba", "create", "--yes", "--quiet", "--no-deps", "--channel",
                                             "conda-forge", "--prefix", folder / "env", "--file", "conda.txt"]])
        return folder / "env/include"

    def _install(self, folder: Path, manifest: str, commands: Sequence[Sequence[str | Path]]) -> None:
        """Runs the commands in an empty folder, unless they have already succeeded for this manifest."""
        self.tools.mkdir(parents=True, exist_ok=True)
        wanted = f"{folder}\n{(HERE / manifest).read_text(encoding='utf-8')}"
        marker = folder / ".installed"
        with (self.tools / ".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if marker.exists() and marker.read_text(encoding="utf-8") == wanted:
                return
            print(f"installing the tools of tools/lint/{manifest} into {folder}", flush=True)
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            shutil.copy(HERE / manifest, folder)
            for command in commands:
                self.require(*command, cwd=folder)
            marker.write_text(wanted, encoding="utf-8")
