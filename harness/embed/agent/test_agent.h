// The part of `wavetank test --faults` that runs beside each cluster. search/test_folder.h lists its files.
#pragma once

#include "harness/host/session/agent.h"

namespace wt::harness::search {

// Outside such a search it returns `agent` itself.
std::unique_ptr<Agent> join_test_search(SessionOptions& options, std::unique_ptr<Agent> agent);

}  // namespace wt::harness::search
