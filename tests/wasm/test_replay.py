"""The recording of every scenario file replays in the module with the native hash: test_replay.py FOLDER PROGRAM."""
import json
import pathlib
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
# One process replays them all, so that the module is compiled once.
REPLAY = """
const {Run} = require(process.argv[1]);
(async () => {
  for (const file of process.argv.slice(2)) {
    let text = '';
    const code = await new Run(['replay', '--json', file], event => { text += Buffer.from(event.bytes); }).ended;
    console.log(JSON.stringify({code, text}));
  }
})();
"""


def record(program, scenario, path):
    command = [program, "run", "--json", "--record", path, scenario]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{scenario} does not pass natively:\n{done.stdout}{done.stderr}")
    return json.loads(done.stdout)["hash"]


def main(folder, program):
    scenarios = sorted((ROOT / "scenarios").rglob("*.textproto"))
    assert scenarios
    with tempfile.TemporaryDirectory() as scratch:
        paths = [f"{scratch}/{number}.wtj" for number in range(len(scenarios))]
        hashes = [record(program, scenario, path) for scenario, path in zip(scenarios, paths, strict=True)]
        lines = subprocess.run(["node", "-e", REPLAY, pathlib.Path(folder).resolve() / "host.js", *paths], check=True,
                               stdout=subprocess.PIPE, text=True).stdout.splitlines()
    failures = 0
    for scenario, expected, replayed in zip(scenarios, hashes, map(json.loads, lines), strict=True):
        result = json.loads(replayed["text"]) if replayed["code"] == 0 else {}
        if not result.get("exact") or result["hash"] != expected:
            failures += 1
            print(f"{scenario.relative_to(ROOT)}: the native hash is {expected}, and the module says {replayed}")
    print(f"{len(scenarios) - failures} passed, {failures} failed")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 3 else __doc__)
