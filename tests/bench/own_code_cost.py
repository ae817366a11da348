"""Measures a property of the processor in tests/search/own_code, in the test's process and as a sim::Process.

  own_code_cost.py PREFIX WAVETANK

The prefix is the unpacked library of a package, and WAVETANK its program.
"""
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ROUNDS = 3
PROGRAM = r"""
#include <unistd.h>
#include <wavetank/process.h>
#include <cstdio>
#include "tests/search/own_code/processor.h"
namespace sim = wavetank::sim;
using namespace std::chrono_literals;
using wt::test::Processor;
int main(int, char** arguments) {
  const std::string way = arguments[1];
  if (way == "service") {
    const Processor processor({{"bootstrap.servers", std::getenv("KAFKA_BOOTSTRAP_SERVERS")}}, {});
    return ::pause();
  }
  const auto bills_once = [&](sim::Run& run) {
    wavetank::Cluster& tank = run.cluster();
    tank.create_topic("orders");
    tank.create_topic("invoices");
    tank.write("orders", {"a", "b", "c"});
    std::optional<sim::Process> process;
    std::optional<Processor> processor;
    if (way == "process") process.emplace(run, "billing", std::vector<std::string>{arguments[0], "service"});
    if (way == "class") processor.emplace(tank.client_config(), Processor::Mistake::none);
    (void)tank.wait_drained("billing", {"orders"}, 3min);
    run.heal();
    run.expect(tank.wait_drained("billing", {"orders"}, 15min) && run.records("invoices").size() == 3, "once");
  };
  const sim::Campaign campaign{.explain = false};
  const std::vector<sim::Fault> faults = campaign.faults(bills_once);
  int failures = 0;
  for (int seed = 0; seed < std::atoi(arguments[2]); ++seed)
    failures += campaign.run_with(bills_once, sim::draw_faults(faults, seed, 8)).ok() ? 0 : 1;
  std::printf("%d", failures);
}
"""


def measure(*command):
    """Returns the CPU seconds of all processes, the peak memory of the largest in MiB, and the failed cases."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as campaign:
        failures = int(campaign.stdout.read())
        _, status, usage = os.wait4(campaign.pid, 0)
        campaign.returncode = os.waitstatus_to_exitcode(status)
    assert campaign.returncode == 0, command
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, failures


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    prefix, wavetank = (Path(one).resolve() for one in sys.argv[1:])
    with tempfile.TemporaryDirectory() as folder:
        program = f"{folder}/cost"
        subprocess.run(["c++", "-O1", "-std=c++23", f"-I{prefix}/include", f"-I{ROOT}", "-xc++", "-", f"-L{prefix}/lib",
                        f"-Wl,-rpath,{prefix}/lib", "-lwavetank", "-lrdkafka++", "-pthread", "-o", program],
                       input=PROGRAM, text=True, check=True)
        own_class = (wavetank, "test", "--", program, "class")
        rounds = [(measure(*own_class, "100"), measure(program, "process", "100")) for _ in range(ROUNDS)]
        inside_s, apart_s = (statistics.median(one[0] for one in column) for column in zip(*rounds, strict=True))
        print(f"100 cases: {inside_s:.1f} s as a class and {apart_s:.1f} s as a process ({inside_s / apart_s:.2f}), "
              f"of which {rounds[0][0][2]} and {rounds[0][1][2]} have failed")
        first_mib, second_mib = (measure(*own_class, cases)[1] for cases in ("1000", "2000"))
        print(f"{first_mib:.0f} MiB after 1,000 cases, and {second_mib:.0f} after 2,000 ({second_mib / first_mib:.2f})")


if __name__ == "__main__":
    main()
