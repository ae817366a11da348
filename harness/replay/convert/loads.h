// Turns the loads of plain dumps into commands that a person can read and the shrinker can cut.
#pragma once

#include <list>

#include "harness/replay/convert/transcript.h"

namespace wt::harness::convert {

// Replaces a load with `create_topic` and `write_records` where these have the same effect.
void expand_loads(std::list<Action>& actions, std::int64_t brokers);

}  // namespace wt::harness::convert
