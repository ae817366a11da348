"""Wavetank beside other Pulsar brokers: messages a second, processor time of the server for each, start and memory.

  bench_pulsar [--beside NAME=COMMAND …] [--rounds N] [--seconds S]

pulsar-lite, a small broker on PyPI, is always asked. COMMAND starts another one, such as a real broker: it ends when the broker
serves, and prints its pulsar:// address and "pid N", which is ended afterwards."""
import argparse
import os
import re
import shlex
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "sockets"))
from targets import Server, _die_with_parent  # noqa: E402

LOADS = ["single", "unbatched", "batched", "consumed", "shared"]
TICKS = os.sysconf("SC_CLK_TCK")


def cpu_s(pid):
    with open(f"/proc/{pid}/stat", encoding="ascii", errors="replace") as file:
        fields = file.read().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def client(cache):
    """A Python with the client, and pulsar-lite."""
    python = os.path.join(cache, "venv", "bin", "python")
    if not os.path.exists(os.path.join(cache, "ready")):
        subprocess.run([sys.executable, "-m", "venv", os.path.join(cache, "venv")], check=True)
        subprocess.run([python, "-m", "pip", "install", "--quiet", "pulsar-client==3.13.0", "pulsar-lite==0.2.0"], check=True)
        with open(os.path.join(cache, "ready"), "w", encoding="ascii"):
            pass
    return python


def spawned(command, folder, url):
    process = subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
                               preexec_fn=_die_with_parent)
    return Server(url, [process.pid], process, folder)


def wavetank(program):
    def start():
        server = spawned([program, "serve", "--no-record"], tempfile.mkdtemp(), "")
        server.bootstrap = re.search(r"pulsar://[^\"]+", server.process.stdout.readline())[0]
        return server
    return start


def pulsar_lite(cache):
    def start():
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            address = "127.0.0.1:%d" % free.getsockname()[1]
        folder = tempfile.mkdtemp()
        packages = os.path.join(cache, "venv", "lib", "python%d.%d" % sys.version_info[:2], "site-packages")
        program = os.path.join(packages, "pulsar_lite", "bin", "pulsar-lite")
        os.chmod(program, 0o755)
        server = spawned([program, "--addr", address, "--db-path", folder + "/db", "--log-level", "error"], folder,
                         "pulsar://" + address)
        while True:  # the client would wait a while before it tries again
            try:
                socket.create_connection(tuple(address.split(":"))).close()
                return server
            except OSError:
                time.sleep(0.001)
    return start


class Command(Server):
    """Started by a command of the user's."""

    def __init__(self, command):
        ran = subprocess.run(shlex.split(command), stdout=subprocess.PIPE, text=True, timeout=300, check=True)
        pid = int(re.search(r"pid (\d+)", ran.stdout)[1])
        super().__init__(re.search(r"pulsar://\S+", ran.stdout)[0], [pid])

    def stop(self):
        os.kill(self.pids[0], signal.SIGTERM)
        while os.path.exists(f"/proc/{self.pids[0]}"):
            time.sleep(0.1)


def run_load(python, server, name, seconds):
    return run_loader([python, "-B", os.path.join(HERE, "load.py")], server, [name], seconds)


def run_loader(command, server, words, seconds):
    """Returns the messages a second and the server's CPU µs for each, or None if the load fails."""
    before = cpu_s(server.pids[0])
    ran = subprocess.run([*command, server.bootstrap, *words, str(seconds)],
                         capture_output=True, text=True, timeout=60 + 10 * seconds, check=False)
    if ran.returncode != 0 or not ran.stdout.split():
        print(f"{words[0]}: {(ran.stderr.strip().splitlines() or ['failed'])[-1]}", file=sys.stderr)
        return None
    messages, took = map(float, ran.stdout.split()[-2:])
    return messages / took, (cpu_s(server.pids[0]) - before) / max(messages, 1) * 1e6


def measure(start, python, seconds):
    """Of one new server."""
    began = time.monotonic()
    server = start()
    started_s = time.monotonic() - began

    def load(name):
        return run_load(python, server, name, seconds)

    try:
        first = load("first")
        found = {"first message, ms": (started_s + 1 / first[0]) * 1e3} if first else {}
        found["MiB, then"] = server.memory_kib() / 1024
        load("kept")
        found["MiB, 30,000 messages"] = server.memory_kib() / 1024
        for name in LOADS:
            result = load(name)
            if result:
                found[name + "/s"], found[name + ", CPU µs"] = result
        return found
    finally:
        server.stop()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--beside", action="append", default=[], metavar="NAME=COMMAND")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=2, help="of each load")
    options = parser.parse_args()
    binaries = os.path.abspath(options.bin)
    cache = os.path.join(binaries, "..", "bench-pulsar")
    os.makedirs(cache, exist_ok=True)
    if shutil.which("pip") is None and shutil.which("pip3") is None:
        sys.exit("bench pulsar: there is no pip, which fetches its client")
    python = client(cache)
    program = os.path.join(binaries, "wavetank_portable")  # as packages have it
    if not os.path.exists(program):
        program = os.path.join(binaries, "wavetank")
    sides = {"wavetank": wavetank(program), "pulsar-lite": pulsar_lite(cache)}
    for beside in options.beside:
        name, _, command = beside.partition("=")
        sides[name] = lambda command=command: Command(command)
    rounds = {name: [] for name in sides}
    for _ in range(options.rounds):
        for name, start in sides.items():
            rounds[name].append(measure(start, python, options.seconds))
    print(f"{'':24}" + "".join(f"{name:>14}" for name in sides))
    for row in dict.fromkeys(row for found in rounds.values() for one in found for row in one):
        values = [[one[row] for one in found if row in one] for found in rounds.values()]
        print(f"{row:24}" + "".join(f"{statistics.median(value):14.1f}" if value else f"{'–':>14}" for value in values))


if __name__ == "__main__":
    main()
