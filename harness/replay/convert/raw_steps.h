// The fallback of a conversion: the requests of real clients become raw steps that expect their responses.
#pragma once

#include "harness/replay/convert/kept_exchanges.h"

namespace wt::harness::convert {

// Returns the transcript with raw steps in place of its translated actions. Both arguments must stem from one
// replay.
Transcript with_raw_steps(const Transcript& transcript, const Wire& wire, Fidelity fidelity);

}  // namespace wt::harness::convert
