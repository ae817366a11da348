// Prints the runs per second and the memory of a campaign on the service that bench_real.cc explores.
#include <sys/resource.h>

#include <chrono>
#include <cstdio>

#include "tests/rdkafka/twins.h"

int main() {
  constexpr std::uint64_t kRuns = 300;
  const wavetank::sim::Campaign campaign = twins::campaign();
  const auto program = twins::program(twins::kTwins.front(), false);
  const std::vector<wavetank::sim::Fault> faults = campaign.faults(program);
  const auto began = std::chrono::steady_clock::now();
  const std::clock_t began_cpu = std::clock();
  for (std::uint64_t seed = 0; seed < kRuns; ++seed) {
    const wavetank::sim::Result result =
        campaign.run_with(program, wavetank::sim::draw_faults(faults, seed, 8));
    if (result.ok()) continue;
    std::fputs(result.report().c_str(), stderr);
    return 1;
  }
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  const double cpu_seconds = static_cast<double>(std::clock() - began_cpu) / CLOCKS_PER_SEC;
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  std::printf("wavetank::rdkafka: %.1f runs per second, %.1f per CPU second, at most %ld MiB\n",
              kRuns / seconds, kRuns / cpu_seconds, usage.ru_maxrss / 1024);
  return 0;
}
