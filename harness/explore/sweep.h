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
  // The test gets time to reach a deadline of its own, even when the service is idle and has done all its
  // work.
  bool patient = false;
};

class Sweep {
 public:
  Sweep(std::vector<Trial> trials, std::int64_t repeats) : trials_(std::move(trials)), repeats_(repeats) {}

  // Repeats come first, so a finding is reported early. Returns nothing when no run can start now.
  std::optional<Job> next();
  // Returns whether the outcome is the first with its cause among those that make an exploration fail.
  bool finish(const Job& job, const Outcome& outcome);
  // Only repeats are started from now on.
  void stop_trying() noexcept { stopped_ = true; }
  // No run will finish any more. A failure counts unless its repeats so far speak against it.
  void abandon();

  const std::vector<Trial>& trials() const noexcept { return trials_; }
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
  bool add_failure(const Job& job, const Outcome& outcome);
  void follow_timeouts(const Job& job, const Outcome& outcome);
  void confirm_next(std::size_t index);

  const std::vector<Trial> trials_;
  const std::int64_t repeats_;
  std::size_t next_ = 0;
  std::size_t skipped_ = 0;
  bool stopped_ = false;
  // After a timeout, one patient run shows whether the test hangs or only has a long deadline.
  enum class Deadline : std::uint8_t { unknown, probing, absent, present };
  Deadline deadline_ = Deadline::unknown;
  std::vector<std::size_t> timed_out_;  // the trials to run again if the test has a deadline
  std::deque<Job> queued_;
  std::vector<Outcome> outcomes_;
  std::vector<Finding> findings_;
  std::vector<Confirmation> confirmations_;  // by finding
  std::set<std::string> failed_;
};

}  // namespace wt::harness::explore
