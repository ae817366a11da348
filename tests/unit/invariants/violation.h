// Lets a test see which invariant a call violates.
#pragma once

#include <string>

#include "sim/kernel/finding.h"

namespace wt::test {

// Returns the name of the violated invariant, or an empty string if the call violates none.
template <class Call>
std::string violation_of(const Call& call) {
  try {
    call();
  } catch (const InvariantViolation& violation) {
    return violation.check;
  }
  return "";
}

}  // namespace wt::test
