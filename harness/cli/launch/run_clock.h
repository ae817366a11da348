// The clock of one explored run: the machine's, or with --skip-idle a shared clock of its own.
//
// Explore's timeouts and its patience with a service follow this clock, so that its verdicts do not depend on
// the option.
#pragma once

#include <signal.h>

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/frozen/skip/peers.h"
#include "harness/frozen/skip/supervisor.h"

namespace wt::harness::launch {

class RunClock {
 public:
  // With exemptions it skips idle time, and warnings and the time skipped are appended to the file `log`. The
  // error is a sentence.
  static StatusOr<std::unique_ptr<RunClock>> create(const std::optional<skip::Exemptions>& skips,
                                                    const std::string& log);
  RunClock() = default;
  RunClock(const RunClock&) = delete;
  RunClock& operator=(const RunClock&) = delete;
  ~RunClock();

  // Every process of the run must be started with these.
  std::vector<std::string> variables() const;
  TimeNs now_ns() const;
  // Returns the number of the signal that has ended the pause early, or 0.
  int pause_for(DurationNs duration_ns, const sigset_t& signals);
  // The same until `is_needed` holds. A shared clock asks before each jump, so that no jump is cut short for
  // a poll. The machine's clock returns after one interval.
  int pause_until(DurationNs most_ns, const std::function<bool()>& is_needed, const sigset_t& signals);
  bool skips() const noexcept { return supervisor_ != nullptr; }
  // Call it before work that takes more than a moment.
  void before_work();

 private:
  std::string log_;
  std::unique_ptr<skip::Supervisor> supervisor_;
};

// Reads the log that the clocks of all runs append to.
class ClockLog {
 public:
  explicit ClockLog(std::string path) : path_(std::move(path)) {}

  const std::string& path() const noexcept { return path_; }
  // Returns the warnings that no earlier run has had.
  std::vector<std::string> read_news();
  DurationNs skipped_ns() const noexcept { return skipped_ns_; }
  // The main delay of the last run that gained little.
  const std::string& culprit() const noexcept { return culprit_; }

 private:
  std::string path_;
  std::int64_t read_bytes_ = 0;
  std::set<std::string> warned_;
  DurationNs skipped_ns_ = 0;
  std::string culprit_;
};

}  // namespace wt::harness::launch
