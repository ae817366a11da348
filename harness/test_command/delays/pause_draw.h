// Draws the pauses of a seed from the sites that a run without pauses has passed.
#pragma once

#include <span>

#include "harness/process/supervisor/pause_ledger.h"
#include "sim/kernel/random.h"

namespace wt::harness::launch {

// A broker's work stays late after the test that has drawn the pause has ended.
bool outlasts_its_test(const faults::Fault& pause);

class PauseDraw {
 public:
  void add(const process::PauseLog& log);
  // Returns one to three pauses for each section. They depend on no other section, so a test keeps its pauses
  // when a filter leaves out the others.
  std::vector<faults::Fault> pauses(std::uint64_t seed, std::int64_t max_delay_ms) const;
  bool knows(const std::string& section) const { return known_.contains(section); }
  bool has_requests() const { return has_requests_; }

 private:
  using Sites = std::map<std::string, process::PauseLog::Site>;  // by their stems
  static faults::Fault draw(RandomStream& random, std::span<const Sites> kinds, std::size_t first_kind,
                            std::int64_t max_delay_ms);

  std::map<std::string, std::array<Sites, kPauseSites>> sections_;
  std::set<std::string> known_;  // Those without a site are among them.
  bool has_requests_ = false;
};

}  // namespace wt::harness::launch
