"""Copies the code of "For your test" in each language, and runs it as it is against new clusters."""
import contextlib
import dataclasses
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap

import clients

SOURCE = pathlib.Path(clients.SOURCE).resolve()
SMALL_TOPICS = {"offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1"}
READ_ORDERS = {"topic": "orders", "uncommitted": True}


@dataclasses.dataclass
class Cluster:
    """A cluster after its commands of `setup`, as a process or inside a C++ program."""

    setup: list
    log_kind: str = "shared"
    controllers: int = 1
    bookies: int = 0
    clock: str = "flow"

    @property
    def settings(self):
        """The code leaves out the time in which nothing was wrong, so it meets a periodic check at another step."""
        return SMALL_TOPICS | ({"auto.leader.rebalance.enable": "false"} if self.clock == "flow" else {})

    @contextlib.contextmanager
    def start(self):
        more = ["--bookies", str(self.bookies)] if self.bookies else []
        with clients.Wavetank(settings=self.settings, log_kind=self.log_kind, controllers=self.controllers, seed=1,
                              clock=self.clock, arguments=more) as tank:
            for command in self.setup:
                fields = {key: value for key, value in command.items() if key != "do"}
                tank.call("POST", f"/v1/commands/{command['do']}", fields)
            yield tank

    def in_cpp(self):
        return ["wavetank::Options options;", "options.seed = 1;", f"options.clock = wavetank::Clock::{self.clock};",
                f"options.log_kind = wavetank::LogKind::{self.log_kind};", f"options.controllers = {self.controllers};",
                f"options.bookies = {self.bookies};",
                *(f'options.broker_configs["{key}"] = "{value}";' for key, value in self.settings.items()),
                "wavetank::Cluster tank(options);",
                *(f'tank.execute(R"json({json.dumps(command)})json");' for command in self.setup)]


@dataclasses.dataclass
class Outcome:
    story: str
    incidents: list
    records: list


def outcome_of(tank, with_data=True):
    """Without data it asks for nothing that needs leaders."""
    if not with_data:
        return Outcome(tank.story(), [], [])
    return Outcome(tank.story(), tank.api.get_incidents().incidents, tank.api.read_records(**READ_ORDERS).records)


def copy(page):
    """Returns what the button "Copy" puts on the clipboard."""
    page.run("window.copied = null; navigator.clipboard.writeText = async text => { window.copied = text; }")
    page.click("#copy")
    return page.eventually("window.copied")


def copy_all(page):
    copies = {}
    for label in page.run("[...document.querySelectorAll('#languages button')].map(one => one.innerText)"):
        page.click("#languages button", label)
        copies[label] = copy(page)
    return copies


def run(*command, **options):
    done = subprocess.run(command, text=True, capture_output=True, timeout=280, check=False, **options)
    assert done.returncode == 0, f"{command[0]} failed:\n{done.stdout}{done.stderr}"
    return done.stdout


def save(path, *lines):
    path.write_text("\n".join([*lines, ""]), encoding="utf-8")


def run_python(folder, imports, parts):
    tests = [f"def test_{kind}(wavetank):\n{textwrap.indent(code, '    ')}\ntest_{kind}(wavetank.attach({address!r}))\n"
             for kind, address, code in parts]
    save(folder / "lines.py", "import wavetank", *imports, *tests)
    run(sys.executable, "-B", folder / "lines.py", env={**os.environ, "PYTHONPATH": str(SOURCE / "packages/python")})


def run_node(folder, imports, parts):
    tests = [f"test('{kind}', async () => {{\nconst tank = await attach('{address}');\n{code}\n}});"
             for kind, address, code in parts]
    save(folder / "lines.js", "const test = require('node:test');",
         f"const {{attach}} = require({json.dumps(str(SOURCE / 'packages/node'))});", *imports, *tests)
    run("node", folder / "lines.js")


def run_go(folder, imports, parts):
    tests = [f'func Test{kind.title()}(t *testing.T) {{\ntank := wavetank.Attach(t, "{address}")\n{code}\n}}'
             for kind, address, code in parts]
    save(folder / "lines_test.go", "package lines", 'import "testing"', 'import "wavetank"', *imports, *tests)
    save(folder / "go.mod", "module lines", "go 1.27", "require wavetank v0.0.0", "replace wavetank => ./package")
    shutil.copytree(SOURCE / "packages/go", folder / "package")
    (folder / "package/program.gz").touch()  # Packaging puts the program there, and attaching does not need it.
    run("go", "test", "-vet=off", "-count=1", cwd=folder, env={**os.environ, "GOPROXY": "off", "GOTOOLCHAIN": "local"})


def run_java(folder, imports, parts):
    """The fixture's sources need JUnit to compile, although this program does not use its extension."""
    package = SOURCE / "packages/java"
    jars = sorted(pathlib.Path.home().glob(".m2/repository/org/junit/jupiter/junit-jupiter-api/5.*/*.jar"))
    if not jars:
        run("mvn", "--batch-mode", "--quiet", "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy",
            "-Dartifact=org.junit.jupiter:junit-jupiter-api:5.10.2", f"-DoutputDirectory={folder}", cwd=folder)
        jars = sorted(folder.glob("*.jar"))
    blocks = [f'try (var tank = wavetank.WavetankCluster.attach("{address}").start()) {{\n{code}\n}}'
              for _, address, code in parts]
    save(folder / "Lines.java", *imports, "class Lines { public static void main(String[] words) {", *blocks, "}}")
    quick = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
    run("javac", *(f"-J{flag}" for flag in quick), "-encoding", "UTF-8", "-nowarn", "-cp", jars[-1], "-sourcepath",
        package / "src/main/java", "-d", folder, folder / "Lines.java")
    run("java", *quick, "-cp", f"{folder}:{jars[-1]}", "Lines")


def run_curl(_, __, parts):
    for _, address, code in parts:
        script = re.sub(r"http://[\d.:]+", address, code)
        responses = run("bash", "-euo", "pipefail", "-c", script, env={**os.environ, "no_proxy": "*"})
        assert '{"error"' not in responses, responses


def run_cpp(folder, imports, codes, clusters, with_data):
    data = ['R"({"incidents":[]})"', 'R"({"records":[]})"']
    if with_data:
        data = ['tank.query(R"({"get":"incidents"})").c_str()',
                f'tank.execute(R"({json.dumps({"do": "read_records", **READ_ORDERS})})").c_str()']
    printed = [f'std::printf("%s\\f", {text});' for text in ("tank.timeline().c_str()", *data)]
    blocks = ["\n".join(["{", *clusters[name].in_cpp(), code, *printed, "}"]) for name, code in codes.items()]
    save(folder / "lines.cc", "#include <cstdio>", *imports, "int main() {", *blocks, "}")
    library = pathlib.Path(os.environ["WT_LIBRARY"])
    run(os.environ["CXX"], "-std=c++20", "-Wall", "-Werror", f"-I{SOURCE}/include", folder / "lines.cc", library,
        f"-Wl,-rpath,{library.parent}", "-pthread", "-o", folder / "lines")
    texts = iter(run(folder / "lines").split("\f"))
    return {name: Outcome(next(texts), json.loads(next(texts))["incidents"], json.loads(next(texts))["records"])
            for name in codes}


RUNNERS = {"Python": (sys.executable, run_python), "Node": ("node", run_node), "Go": ("go", run_go),
           "Java": ("javac", run_java), "curl": ("curl", run_curl), "C++": (os.environ.get("CXX", ""), None)}


def run_copies(label, clusters, texts, with_data=True):
    """Pastes the text for each cluster into one program, and returns the outcomes by the clusters' names."""
    parts = {name: text.rpartition("\n\n") for name, text in texts.items()}
    imports = sorted({line for head, _, _ in parts.values() for line in head.splitlines()})
    codes = {name: code for name, (_, _, code) in parts.items()}
    with tempfile.TemporaryDirectory(prefix="wavetank-pasted-") as path, contextlib.ExitStack() as stack:
        folder, runner = pathlib.Path(path), RUNNERS[label][1]
        if runner is None:
            return run_cpp(folder, imports, codes, clusters, with_data)
        tanks = {name: stack.enter_context(clusters[name].start()) for name in codes}
        runner(folder, imports, [(name, tanks[name].control, code) for name, code in codes.items()])
        return {name: outcome_of(tank, with_data) for name, tank in tanks.items()}


def run_all(clusters, copies, with_data=True):
    """Yields each language that can run here with its outcomes. `copies` has copy_all() for each cluster."""
    assert all(texts.keys() == RUNNERS.keys() for texts in copies.values())
    for label, (program, runner) in RUNNERS.items():
        if not shutil.which(program) or (runner is None and "WT_LIBRARY" not in os.environ):
            print(f"{label}: NOT RUN, because its compiler or library is missing")
            continue
        yield label, run_copies(label, clusters, {name: texts[label] for name, texts in copies.items()}, with_data)
