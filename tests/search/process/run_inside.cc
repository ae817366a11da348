// `run_inside FIRST_SEED SEEDS COMMAND…` runs a command to its end under each seed, without faults. It prints
// the output and a last line for each run: "=== exit CODE" or "=== CHECK: WHAT".
#include <algorithm>
#include <iostream>

#include "tests/search/process/billing_check.h"

namespace {

namespace sim = wavetank::sim;

void run_once(const sim::Campaign& campaign, const std::vector<std::string>& command) {
  sim::ProcessOptions options;
  options.restarts = false;
  options.faults = sim::ProcessFaults::none();
  std::optional<int> code;
  bool has_played = false;
  const auto program = [&](sim::Run& run) {
    // A campaign plays some runs twice to see that they repeat, which is not the question here.
    if (std::exchange(has_played, true)) return;
    sim::Process process(run, "inside", command, options);
    try {
      code = process.wait(std::chrono::minutes(30));
    } catch (...) {
      std::cout << process.output();
      throw;
    }
    std::cout << process.output();
  };
  const sim::Result result = campaign.run_with(program, {});
  for (const std::string& note : result.notes) std::cout << "\n=== note: " << note;
  const auto failure = std::ranges::find_if(
      result.failures, [](const sim::Failure& one) { return one.check != "repeatable"; });
  if (failure != result.failures.end()) {
    std::cout << "\n=== " << failure->check << ": " << failure->what.substr(0, failure->what.find('\n'))
              << "\n";
  } else {
    std::cout << "\n=== exit " << code.value_or(-1) << "\n";
  }
}

}  // namespace

int main(int count, char** arguments) {
  if (count < 4) return 2;
  sim::Campaign campaign = billing_check::small_campaign();
  for (std::uint64_t run = 0; run < std::stoull(arguments[2]); ++run) {
    campaign.cluster.seed = std::stoull(arguments[1]) + run;
    run_once(campaign, {arguments + 3, arguments + count});
  }
  return 0;
}
