"""Plays a campaign of `wavetank fuzz --seeds` on all machines of a Ray cluster.

  python -m wavetank.on_ray --seeds 1000000
  python -m wavetank.on_ray --seeds 1000000 --chunk 5000 --address ray://head:10001 --out found
  python -m wavetank.on_ray --explore 8 --address auto -- --service 'python billing.py' --load orders.jsonl

With --explore it runs the shards of `wavetank explore`. Every machine needs the service in a folder of the same path.

What a chunk of seeds finds depends on nothing but the program and the numbers. So Ray plays the chunk of a worker that is lost again on
another one, and no seed is missing at the end."""
import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from .tank import program

FOUND_ONLY = 8  # exit codes up to here tell what was found; others, that the program did not run


def play(first, count, out="found"):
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
    # The caller stores the files in `out`, so the results must name them there.
    return run.stdout.replace(json.dumps(folder)[1:-1], json.dumps(out)[1:-1]), files


def explore_shard(shard: int, shards: int, words: list[str], folder: str, out: str) -> tuple[str, dict[str, bytes]]:
    """Returns the JSON result of one shard, and the recordings and pages that it names, which are to go to `out`."""
    with tempfile.TemporaryDirectory() as found:
        run = subprocess.run([program(), "explore", "--shard", f"{shard}/{shards}", "--json", "--out", found, *words],
                             cwd=folder, capture_output=True, text=True, check=False)
        if not run.stdout:
            raise RuntimeError(f"shard {shard} ended with exit code {run.returncode}: {run.stderr[-4000:]}")
        result = json.loads(run.stdout)
        for finding in result["findings"]:
            for name in ("recording", "page"):
                finding[name] = finding[name].replace(found, out, 1)
        return json.dumps(result), {file.name: file.read_bytes() for file in Path(found).iterdir()}


def merge_shards(results: list[tuple[str, dict[str, bytes]]], out: str) -> int:
    """Stores what the shards have returned, prints the report and returns its exit code."""
    paths = [Path(out, f"shard{shard}.json") for shard in range(len(results))]
    for path, (text, files) in zip(paths, results):
        path.write_text(text, encoding="utf-8")
        for name, content in files.items():
            Path(out, name).write_bytes(content)
    return subprocess.run([program(), "explore", "--merge", *map(str, paths)], check=False).returncode


def main():
    parser = argparse.ArgumentParser(prog="python -m wavetank.on_ray", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    work = parser.add_mutually_exclusive_group(required=True)
    work.add_argument("--seeds", type=int)
    work.add_argument("--explore", type=int, metavar="SHARDS", help="explore a service in so many shards")
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--chunk", type=int, default=20_000, help="seeds for one worker at a time")
    parser.add_argument("--address", help="of the Ray cluster; without one it is started here")
    parser.add_argument("--out", default="found", help="folder for answers and scenarios")
    dashes = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    arguments, words = parser.parse_args(sys.argv[1:dashes]), sys.argv[dashes + 1:]
    if (arguments.explore is None) != (not words) or (words and arguments.explore < 1):
        parser.error("--explore needs at least one shard, and only it takes '-- OPTIONS'")
    try:
        import ray
    except ImportError:
        sys.exit("there is no Ray here: pip install ray")
    os.makedirs(arguments.out, exist_ok=True)
    # Without an address, Ray would join RAY_ADDRESS or the cluster that was started last.
    ray.init(address=arguments.address or "local", log_to_driver=False, logging_level="ERROR")
    if words:
        words = words if words[0].startswith("-") else ["--", *words]
        shard = ray.remote(max_retries=-1)(explore_shard)
        shards = [shard.remote(number, arguments.explore, words, os.getcwd(), arguments.out)
                  for number in range(arguments.explore)]
        for done in range(1, len(shards) + 1):
            ray.wait(shards, num_returns=done)
            print(f"{done} of {len(shards)} shards", file=sys.stderr, flush=True)
        try:
            return merge_shards(ray.get(shards), arguments.out)
        except RuntimeError as error:
            sys.exit(str(getattr(error, "cause", error)))
    task = ray.remote(max_retries=-1)(play)
    end = arguments.first + arguments.seeds
    waiting = {task.remote(first, min(arguments.chunk, end - first), arguments.out): first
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
