// A run that shows the planning what the services do with other input or after a fault.
#pragma once

#include "harness/search/player.h"
#include "harness/search/settings.h"

namespace wt::harness::search {

struct Survey {
  oracle::Observation run;
  Catalogue catalogue;
  bool has_usual_result = false;
};

// Returns the script of a survey, which the caller may change.
Script survey_script(Trial trial, const Settings& settings, const VirtualBaseline& baseline, std::size_t run);
// Returns nothing if the run fails.
std::optional<Survey> play_survey(Player& player, const Script& script, const Settings& settings);

}  // namespace wt::harness::search
