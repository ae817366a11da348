// What the tests of processes share.
#pragma once

#include <filesystem>

#include "tests/catch.h"
#include "tests/search/process/billing_check.h"

namespace wt::process_test {

namespace fs = std::filesystem;
namespace sim = wavetank::sim;
using namespace std::chrono_literals;
using billing_check::Billing;
using billing_check::small_campaign;
using Catch::Contains;
using Command = std::vector<std::string>;

inline constexpr const char* kProbe = WT_SERVICES "/process_probe";
inline constexpr const char* kBilling = WT_SERVICES "/process_billing";

inline Command python(const std::string& code) {
  return {WT_PYTHON, "-I", "-S", "-c", code};
}

// Runs a command to its end, which must be exit code 0.
struct Once {
  explicit Once(const Command& command, sim::ProcessOptions options = {},
                const sim::Campaign& campaign = small_campaign()) {
    options.restarts = false;
    const auto program = [&](sim::Run& run) {
      sim::Process process(run, "probe", command, options);
      const std::optional<int> code = process.wait();
      output = process.output();
      run.expect(code == 0, "exit", output);
    };
    result = campaign.run_with(program, {});
  }
  std::string output;
  sim::Result result;
};

inline void require_ok(const sim::Result& result) {
  INFO(result.report());
  REQUIRE(result.ok());
  REQUIRE(result.unreached.empty());
}

inline std::string output_of(const Once& once) {
  require_ok(once.result);
  return once.output;
}

inline void check_failure(const sim::Result& result, const std::string& check, const std::string& part) {
  INFO(result.report());
  REQUIRE(result.failures.size() == 1);
  CHECK(result.failures[0].check == check);
  CHECK_THAT(result.failures[0].what, Contains(part));
}

inline void play(const std::function<void(sim::Run&)>& program, const std::vector<sim::Fault>& faults = {}) {
  require_ok(small_campaign().run_with(program, faults));
}

// Returns the real processes that work in a folder.
inline std::vector<pid_t> pids_in(const std::string& folder) {
  std::vector<pid_t> pids;
  for (const fs::directory_entry& process : fs::directory_iterator("/proc")) {
    std::error_code ignored;
    if (fs::read_symlink(process.path() / "cwd", ignored).string().starts_with(folder))
      pids.push_back(std::stoi(process.path().filename()));
  }
  return pids;
}

inline std::size_t processes_in(const std::string& folder) {
  return pids_in(folder).size();
}

}  // namespace wt::process_test
