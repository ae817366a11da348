// Decides which run comes next, groups failures by their cause, and confirms them by repeating a fault.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/explore/outcome.h"

namespace wt::harness::explore {

// The failures that have the same verdict about the same topic.
struct Finding {
  Outcome example;
  std::vector<std::string> faults;
  std::int64_t repeats = 0;      // of the example's fault
  std::int64_t recurrences = 0;  // how many of them failed in the same way
  bool confirmed = false;
  std::string page;  // its path
};

bool have_same_cause(const Verdict& one, const Verdict& other);

struct Job {
  std::size_t trial = 0;
  std::optional<std::size_t> finding;  // that this run repeats
  // One repeat of each finding runs to the end, so that the report can tell what the test says.
  bool may_stop_early = true;
};

class Sweep {
 public:
  Sweep(std::vector<Trial> trials, std::int64_t repeats) : trials_(std::move(trials)), repeats_(repeats) {}

  // Repeats come first, so a finding is reported early. Returns nothing when no run can start now.
  std::optional<Job> next();
  void finish(const Job& job, const Outcome& outcome);
  // Only repeats are started from now on.
  void stop_trying() noexcept { stopped_ = true; }

  const Trial& trial(const Job& job) const { return trials_[job.trial]; }
  const std::vector<Outcome>& outcomes() const noexcept { return outcomes_; }  // without the repeats
  const std::vector<Finding>& findings() const noexcept { return findings_; }
  std::size_t planned() const noexcept { return trials_.size() - skipped_; }
  std::size_t runs_left() const noexcept { return (stopped_ ? 0 : trials_.size() - next_) + queued_.size(); }

 private:
  struct Confirmation {
    std::deque<std::pair<std::size_t, Outcome>> candidates;  // faults that have not been repeated yet
    std::int64_t unfinished = 0;                             // repeats of the current example
    int attempts = 0;
  };
  void add_failure(const Job& job, const Outcome& outcome);
  void confirm_next(std::size_t index);

  const std::vector<Trial> trials_;
  const std::int64_t repeats_;
  std::size_t next_ = 0;
  std::size_t skipped_ = 0;
  bool stopped_ = false;
  std::deque<Job> queued_;
  std::vector<Outcome> outcomes_;
  std::vector<Finding> findings_;
  std::vector<Confirmation> confirmations_;  // by finding
  std::set<std::string> failed_;
};

}  // namespace wt::harness::explore
