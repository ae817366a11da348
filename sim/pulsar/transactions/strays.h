// A stray transaction is open in a topic although its coordinator has ended it.
#pragma once

#include "sim/kernel/time.h"

namespace wt::pulsar {

// A broker asks the coordinator about each transaction that it finds open at two checks in a row.
inline constexpr DurationNs kStrayCheck_ns = 30 * kSecond_ns;

}  // namespace wt::pulsar
