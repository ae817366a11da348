// The clients of the judge that the diagnosis and the account of deliveries must tell from the user's.
#pragma once

namespace wt::harness {

// It reads aborted records on purpose.
inline constexpr const char* kAllReader = "audit of all records";
inline constexpr const char* kCommittedReader = "audit of committed records";

}  // namespace wt::harness
