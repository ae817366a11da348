// Whether a scenario would notice that its problem is gone.
#pragma once

#include "harness/replay/convert/conversion.h"

namespace wt::harness::convert {

// Whether the command breaks something, as `crash_broker` does.
bool is_fault_command(std::string_view word);

// Whether a trouble with records goes away with the faults that cause it, while every step that looks at
// those records still passes. A trouble that stays has another cause.
bool passes_without_cause(const Conversion& conversion, const Transcript& transcript);

}  // namespace wt::harness::convert
