// The client of the judge that the diagnosis must tell from the user's.
#pragma once

namespace wt::harness {

// It reads aborted records on purpose.
inline constexpr const char* kAllReader = "audit of all records";

}  // namespace wt::harness
