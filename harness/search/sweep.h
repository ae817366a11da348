// Decides which run comes next, groups failures by their cause, shrinks them and confirms them.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/search/outcome.h"
#include "harness/search/plan.h"

namespace wt::harness::search {

// The failures that have one cause.
struct Finding {
  Outcome example{};
  std::vector<std::string> faults{};
  std::int64_t repeats = 0;      // of the example's trial
  std::int64_t recurrences = 0;  // how many of them failed in the same way
  bool confirmed = false;
  std::string page{};                 // its path
  std::vector<std::string> others{};  // One trial of each further kind of fault that causes it.
  // A stored result lacks these two.
  Trial trial{};
  std::size_t number = 0;  // of the planned run that has shown it
};

inline constexpr const char* kLeftOutPairs =
    "Pairs of faults were left out where one of the two fails alone or ends the service.";

struct Job {
  enum class Purpose : std::uint8_t { trial, shrink, repeat };
  Trial trial{};
  std::size_t number = 0;  // in the plan
  Purpose purpose = Purpose::trial;
  std::size_t finding = 0;  // that it shrinks or repeats
  // The first repeat of a finding takes no shortcut: it starts the services anew.
  bool is_thorough = false;
  std::size_t run = 0;  // This number and the next are its own, for WAVETANK_RUN.
};

class Sweep {
 public:
  // Failures are shrunk, and count only if they recur from a new start.
  Sweep(const Plan& plan, std::int64_t repeats);

  // The runs for a finding come first, so it is reported early. Returns nothing when no run can start now.
  std::optional<Job> next();
  // Returns whether the outcome is the first with its cause among those that make a search fail. It removes
  // the outcome's files unless a finding needs them.
  bool finish(const Job& job, Outcome outcome);
  // These follow the plan. Returns whether there are any.
  bool add_trials(const std::vector<Trial>& trials);
  // Only the runs for findings are started from now on.
  void stop_trying() noexcept { stopped_ = true; }

  const std::vector<Outcome>& outcomes() const noexcept { return outcomes_; }  // of the planned runs
  const std::vector<Finding>& findings() const noexcept { return findings_; }
  // The required runs of this shard, and those of them that have no outcome yet.
  std::size_t required() const noexcept { return required_; }
  const std::set<std::size_t>& untried() const noexcept { return untried_; }

 private:
  struct Confirmation {
    std::deque<std::pair<Job, Outcome>> candidates;  // The failures that have not been repeated yet.
    std::size_t accepted = 0;                        // So many have been candidates.
    std::deque<Trial> simpler;
    std::int64_t unfinished = 0;  // The runs that are queued or going.
    bool is_cut_short = false;
    std::set<std::pair<Kind, Kind>> kinds;
  };
  bool add_failure(const Job& job, Outcome& outcome);
  void take_shrinking(const Job& job, Outcome& outcome);
  void take_repeat(const Job& job, const Outcome& outcome);
  void confirm_next(std::size_t index);
  void queue_runs(std::size_t index);

  const Plan& plan_;
  const std::int64_t repeats_;
  std::size_t next_ = 0;
  std::size_t required_ = 0;
  std::set<std::size_t> untried_;
  bool stopped_ = false;
  std::deque<Job> queued_;
  std::deque<Trial> added_;
  std::vector<Outcome> outcomes_;
  std::vector<Finding> findings_;
  std::vector<Confirmation> confirmations_;  // by finding
  std::set<std::string> failed_;
  std::set<std::string> running_;  // The planned trials that have no outcome yet.
};

}  // namespace wt::harness::search
