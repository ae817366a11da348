// One run of the user's command beside a new cluster, and one of the check.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/launch/run_clock.h"
#include "harness/search/real_time_runner.h"

namespace wt::harness::launch {

struct CommandSetup {
  std::vector<std::string> command;
  std::vector<std::string> serve_options;
  std::string check;                        // a shell command
  std::optional<skip::Exemptions> skips{};  // With these, each run has a shared clock that skips idle time.
  std::string clock_log{};                  // It is the file of a ClockLog.
  DurationNs grace_ns = 2 * kSecond_ns;     // for the user's processes to clean up after SIGTERM
};

// It takes over the calling process, whose parent must have a SignalScope. When it returns, every process
// that the run has started is gone, even one that has left its process group or lost its parent.
search::RunEnd perform_run(const CommandSetup& setup, const search::RealRun& run);

// Runs --check beside `wavetank serve` with these options. It may make files in the folder.
search::CheckOutput run_check(const std::string& command, const std::string& folder,
                              const std::vector<std::string>& serve_options,
                              const std::vector<std::string>& variables);

// While it exists, SIGINT, SIGTERM and SIGHUP only mark this process as interrupted, and it adopts orphans.
// It kills the descendants that are left when it ends. The process must have no other thread.
class SignalScope {
 public:
  // With `ends_with_parent`, the end of the parent process counts as an interrupt too.
  explicit SignalScope(bool ends_with_parent);
  SignalScope(const SignalScope&) = delete;
  SignalScope& operator=(const SignalScope&) = delete;
  ~SignalScope();

  bool is_interrupted() const;

 private:
  const int owner_;
  const int parent_;  // 0: it is not watched
};

}  // namespace wt::harness::launch
