// How a run proves that its services still work. The last records of the input are held back until the faults
// are over and the services are idle. What follows is compared and recorded like the rest of the run.
#pragma once

#include "harness/search/player.h"
#include "harness/search/settings.h"

namespace wt::harness::search {

// How often each topic and each step has taken effect, on either side of the release.
struct WorkDone {
  WorkDone(const Baseline& baseline, const History& history);

  std::map<std::string, std::int64_t> before;
  std::map<std::string, std::int64_t> after;
};

// The input of a trial's runs. Fewer records give a fault less to strike, so some trials need both.
enum class InputChoice : std::uint8_t { held, both, whole };

struct HeldInput {
  HeldOffsets offsets;
  std::size_t records = 0;
  std::size_t earlier_records = 0;
  bool needs_copies = false;  // A partition has no held record, or a front must respond too.
  // These two are of a run without faults.
  Catalogue catalogue;
  WorkDone work;

  InputChoice choice_for(const Trial& trial, const Catalogue& whole) const;
  // Whether work was left when the held input came, which may then have woken a stalled service.
  bool was_behind(const WorkDone& run) const;
  // Whether the held input has led to every kind of effect that it has without faults.
  bool has_recovered(const WorkDone& run) const;
};

// Chooses the records, with runs without faults, and tells the summary how the runs prove their recovery.
void plan_held_input(Player& player, const Settings& settings, VirtualBaseline& baseline);

}  // namespace wt::harness::search
