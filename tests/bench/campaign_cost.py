"""Measures a campaign in which a Kafka producer is fenced across every fault, with each of some libraries.

  campaign_cost.py PREFIX [PREFIX…]

A prefix is the unpacked library of a package. Each further one is compared with the first.
"""
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROUNDS = 3
PROGRAM = """
#include <wavetank/campaign.h>
#include <cstdio>
namespace sim = wavetank::sim;
int main() {
  sim::Campaign campaign;
  campaign.print_progress = false;
  const sim::Result result = campaign.run([](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::Producer zombie(run, "shop");
    const bool wrote = zombie.begin() && zombie.send("orders", "stale");
    sim::Producer successor(run, "shop");
    if (wrote && successor.begin()) run.expect(!zombie.commit(), "zombie.committed");
    run.heal();
    sim::Consumer audit(run, "audit", {"orders"});
    run.expect(audit.poll().empty(), "zombie.visible");
  });
  std::printf("%llu", static_cast<unsigned long long>(result.runs));
  return result.ok() ? 0 : 1;
}
"""


def compile_program(prefix, output):
    subprocess.run(["c++", "-O1", "-std=c++17", f"-I{prefix}/include", "-xc++", "-", f"-L{prefix}/lib",
                    f"-Wl,-rpath,{prefix}/lib", "-lwavetank", "-pthread", "-o", output],
                   input=PROGRAM, text=True, check=True)
    return output


def measure(program):
    """Returns the CPU seconds of the campaign and of one of its runs, and the peak memory in MiB."""
    with subprocess.Popen([program], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as campaign:
        runs = int(campaign.stdout.read())
        _, status, usage = os.wait4(campaign.pid, 0)
        campaign.returncode = os.waitstatus_to_exitcode(status)
    assert campaign.returncode == 0, f"the campaign of {program} has failed"
    cpu_s = usage.ru_utime + usage.ru_stime
    return cpu_s, cpu_s / runs, usage.ru_maxrss / 1024


def main():
    prefixes = [Path(one).resolve() for one in sys.argv[1:] if not one.startswith("-")]
    if not prefixes or len(prefixes) < len(sys.argv) - 1:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as folder:
        programs = [compile_program(prefix, f"{folder}/{number}") for number, prefix in enumerate(prefixes)]
        rounds = [[measure(program) for program in programs] for _ in range(ROUNDS)]
    medians = [[statistics.median(column) for column in zip(*rows, strict=True)] for rows in zip(*rounds, strict=True)]
    for prefix, figures in zip(prefixes, medians, strict=True):
        whole_s, run_s, peak_mib = figures
        ratios = ", ".join(f"{one / first:.2f}" for one, first in zip(figures, medians[0], strict=True))
        print(f"{prefix}: {whole_s:.2f} s for {round(whole_s / run_s)} runs, {1000 * run_s:.1f} ms for each, "
              f"{peak_mib:.0f} MiB ({ratios} times the first)")


if __name__ == "__main__":
    main()
