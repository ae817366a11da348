// The one loop of every search: it runs the plan, groups, shrinks and confirms the failures, and ends.
#pragma once

#include "harness/search/summary.h"

namespace wt::harness::search {

// The faults that the baseline has shown, and the report so far.
struct SearchState {
  Catalogue catalogue;
  Summary summary;           // It has the lines of the introduction, and the doubts so far.
  std::size_t last_run = 0;  // The numbers for WAVETANK_RUN go on from here.
  std::size_t most_jobs = SIZE_MAX;
  bool compares_nothing = false;  // The doubts say why.
  std::string usual_recording;    // The bytes of a run without faults, if findings get files.
};

// One way to perform runs.
class Runner {
 public:
  virtual ~Runner() = default;

  // Whether a run takes place in the caller's process when there is one job.
  enum class Isolation : std::uint8_t { none, process_for_each_job };
  virtual Isolation isolation() const = 0;
  virtual Outcome perform(const Job& job) = 0;
  // Returns further trials once all runs have ended. It is asked again until it has none.
  virtual std::vector<Trial> draw_trials(const std::vector<Outcome>& /*so_far*/) { return {}; }
  // It is called in a process that performs no more runs.
  virtual void release() {}
};

// Adds the outcomes, the findings and the doubts to the state's summary. Returns false if it was
// interrupted.
bool run_search(const Plan& plan, Runner& runner, const Settings& settings, SearchState& state);

}  // namespace wt::harness::search
