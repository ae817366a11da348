// Why a run without faults in virtual time cannot be the baseline of a search.
#pragma once

#include <optional>

#include "harness/search/player.h"
#include "harness/search/settings.h"

namespace wt::harness::search {

std::optional<SearchError> object_to_run(const Played& played, const Settings& settings);
std::optional<SearchError> object_to_test(const Played& played, const Settings& settings);
// The run must have a history.
SearchError idle_service_error(const Played& played, const Settings& settings);

}  // namespace wt::harness::search
