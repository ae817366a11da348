"""Plays a campaign of `wavetank fuzz --seeds` on all machines of a Ray cluster.

  python -m wavetank.on_ray --seeds 1000000
  python -m wavetank.on_ray --seeds 1000000 --chunk 5000 --address ray://head:10001 --out found

What a chunk of seeds finds depends on nothing but the program and the numbers. So Ray plays the chunk of a worker that is lost again on
another one, and no seed is missing at the end."""
import argparse
import json
import os
import subprocess
import sys
import tempfile

from .tank import program

FOUND_ONLY = 8  # exit codes up to here tell what was found; others, that the program did not run


def play(first, count):
    """The answers of one chunk, and the scenarios and recordings that they name."""
    with tempfile.TemporaryDirectory() as folder:
        for _ in range(10):
            run = subprocess.run([program(), "fuzz", "--seeds", str(count), "--first", str(first), "--jobs", "1", "--json",
                                  "--out", folder], capture_output=True, text=True, check=False)
            if 0 <= run.returncode <= FOUND_ONLY:
                break  # else somebody has ended it, and Ray does not know
        if not 0 <= run.returncode <= FOUND_ONLY or not run.stdout:
            raise RuntimeError(f"seeds {first} to {first + count - 1}: exit code {run.returncode}: {run.stderr[-500:]}")
        files = {}
        for name in os.listdir(folder):
            with open(os.path.join(folder, name), "rb") as file:
                files[name] = file.read()
    return run.stdout, files


def main():
    parser = argparse.ArgumentParser(prog="python -m wavetank.on_ray", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int, required=True)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--chunk", type=int, default=20_000, help="seeds for one worker at a time")
    parser.add_argument("--address", help="of the Ray cluster; without one it is started here")
    parser.add_argument("--out", default="found", help="folder for answers and scenarios")
    arguments = parser.parse_args()
    try:
        import ray
    except ImportError:
        sys.exit("there is no Ray here: pip install ray")
    os.makedirs(arguments.out, exist_ok=True)
    # Without an address, Ray would join RAY_ADDRESS or the cluster that was started last.
    ray.init(address=arguments.address or "local", log_to_driver=False, logging_level="ERROR")
    task = ray.remote(max_retries=-1)(play)
    end = arguments.first + arguments.seeds
    waiting = {task.remote(first, min(arguments.chunk, end - first)): first
               for first in range(arguments.first, end, arguments.chunk)}
    answers, done, failed = [], 0, False
    while waiting:
        (ready,), _ = ray.wait(list(waiting), num_returns=1)
        try:
            text, files = ray.get(ready)
        except ray.exceptions.RayError as error:
            print(f"The chunk from seed {waiting.pop(ready)} failed: {error}", file=sys.stderr, flush=True)
            failed = True
            continue
        path = os.path.join(arguments.out, f"{waiting.pop(ready)}.jsonl")
        answers.append(path)
        for name, content in files.items():
            with open(os.path.join(arguments.out, name), "wb") as file:
                file.write(content)
        with open(path, "w") as file:
            file.write(text)
        done += json.loads(text.splitlines()[-1])["runs"]
        print(f"{done} of {arguments.seeds} seeds", file=sys.stderr, flush=True)
    code = subprocess.run([program(), "fuzz", "--merge", *answers], check=False).returncode if answers else 0
    return code or (4 if failed else 0)


if __name__ == "__main__":
    sys.exit(main())
