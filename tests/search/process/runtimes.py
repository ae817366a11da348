"""Checks that the services of a runtime repeat, that campaigns find their bugs, and that their twins pass."""
import argparse
import os
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "..", "interop"))

import clients  # noqa: E402 (It needs the path above.)


class StaticGo(clients.Go):
    def install(self, folder):
        super().install(folder)
        clients.run(["go", "build", "-tags", "netgo", "-o", "client", "."], folder, 900, "go build", fetch=False)


# A design has a faulty twin, unless it is in WITHOUT_TWIN.
RUNTIMES = {
    "native": (clients.Built(f"{HERE}/native", "process_billing"), ["relay", "pool", "buffer", "transact"]),
    "python": (clients.Python(f"{HERE}/python", "confluent-kafka==2.16.2", "pulsar-client==3.13.0"),
               ["pool", "deduplicate", "bridge"]),
    "rust": (clients.Rust(f"{HERE}/rust"), ["relay"]),
    "go": (clients.Go(f"{HERE}/go"), ["pool"]),
    "static_go": (StaticGo(f"{HERE}/go"), ["buffer"]),
    "java": (clients.Java(f"{HERE}/java", "4.1.1", "Billing"), ["relay", "spring", "streams", "pulsar"]),
    "node": (clients.Node(f"{HERE}/node", "kafkajs@2.2.4"), ["relay"]),
}
WITHOUT_TWIN = {"spring", "streams", "pulsar"}
EXACTLY_ONCE = {"transact", "streams"}


def check(mode, runs, command, design):
    if runs == 0 or (mode != "repeat" and design in WITHOUT_TWIN):
        return True
    print(f"{design}, {mode}: ", end="", flush=True)
    promise = "exactly-once" if design in EXACTLY_ONCE else "at-least-once"
    return subprocess.call([os.path.join(clients.BUILD, "bin", "check_service"), mode, str(runs), promise, *command,
                            design, "faulty" if mode == "find" else "correct"]) == 0


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("runtime", choices=RUNTIMES)
    parser.add_argument("designs", nargs="*", help="only these services")
    parser.add_argument("--repeat", type=int, default=200, help="runs of one seed that must have one trace")
    parser.add_argument("--find", type=int, default=500, help="runs within which each bug must be found")
    parser.add_argument("--pass", type=int, default=2000, help="runs that each corrected twin must pass")
    parser.add_argument("--busy", type=int, default=0, help="busy processes beside the repetitions")
    options = parser.parse_args()
    client, designs = RUNTIMES[options.runtime]
    designs = options.designs or designs
    try:
        command = client.prepare("process_" + options.runtime)
    except clients.CannotBeHad as reason:
        print("skipped:", reason)
        return 77
    spin = f"import os\nwhile os.getppid() == {os.getpid()}: pass"
    busy = [subprocess.Popen([sys.executable, "-c", spin]) for _ in range(options.busy)]
    verdicts = [check("repeat", options.repeat, command, design) for design in designs]
    for process in busy:
        process.kill()
        process.wait()
    verdicts += [check(mode, vars(options)[mode], command, design) for mode in ("find", "pass") for design in designs]
    return 0 if all(verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
