#!/usr/bin/env python3
"""The WebAssembly module beside the native program: the start, the rate of `raw 8`, memory and size.

  python3 tests/bench/wasm.py --loader build/release/bin/raw_loader build/release/bin/wavetank dist/wavetank-*-wasm
"""
import argparse
import gzip
import json
import pathlib
import re
import statistics
import subprocess
import time

STARTS = 9


def empty_node_ms():
    begun = time.monotonic()
    subprocess.run(["node", "-e", ""], check=True)
    return (time.monotonic() - begun) * 1000


def first_record_ms(loader, program):
    command = [loader, "--start-up", "--topic", "t", "--", *program, "serve", "--topic", "t"]
    return json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)["acknowledged_ms"]


def peak_mb(process):
    return int(re.search(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text())[1]) / 1000


def under_load(loader, program, seconds):
    """Returns the loader's result, and the peak memory when the cluster is ready and after the load."""
    # Without a limit, memory would show how many records the engine has taken in that time.
    serve = [*program, "serve", "--exit-with-parent", "--topic", "t", "--keep-bytes", "1000000"]
    with subprocess.Popen(serve, stdout=subprocess.PIPE) as server:
        try:
            bootstrap = json.loads(server.stdout.readline())["kafka"].split(",")[0]
            ready_mb = peak_mb(server)
            load = [loader, bootstrap, "--topic", "t", "--connections", "8", "--warmup", "20000",
                    "--seconds", str(seconds), "--pid", str(server.pid)]
            result = json.loads(subprocess.run(load, check=True, stdout=subprocess.PIPE).stdout)
            return result, ready_mb, peak_mb(server)
        finally:
            server.terminate()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--loader", required=True)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("native")
    parser.add_argument("wasm", type=pathlib.Path, help="the folder of the module")
    options = parser.parse_args()
    programs = {"native": [options.native], "wasm": ["node", str(options.wasm / "main.js")]}
    # The three take turns, so that a change of the machine's load hits them alike.
    starts = [[empty_node_ms(), *(first_record_ms(options.loader, one) for one in programs.values())]
              for _ in range(STARTS)]
    node_ms, *first_ms = map(statistics.median, zip(*starts, strict=True))
    print(f"empty Node process: {node_ms:.0f} ms")
    print(f"module with gzip: {len(gzip.compress((options.wasm / 'wavetank.wasm').read_bytes(), 9)) / 1e6:.2f} MB")
    print("engine  first record ms  raw 8 records/s  server CPU us/record  ready MB  peak MB")
    for (name, program), start_ms in zip(programs.items(), first_ms, strict=True):
        result, ready_mb, loaded_mb = under_load(options.loader, program, options.seconds)
        print(f"{name:6}  {start_ms:15.0f}  {result['rate']:15.0f}  {result['server_cpu_us']:20.1f}  "
              f"{ready_mb:8.0f}  {loaded_mb:7.0f}")


if __name__ == "__main__":
    main()
