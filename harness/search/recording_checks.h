// The checks that need no fault, for any recording.
#pragma once

#include <string>

#include "harness/check/oracle/roles.h"
#include "sim/kernel/status.h"

namespace wt::harness::search {

struct RecordingCheck {
  std::string text;  // the roles, warnings and anomalies, one in each line
  bool has_anomaly = false;
  std::string problem;  // why only a part of the recording was checked
};
StatusOr<RecordingCheck> check_recording(const std::string& path, const oracle::RoleOverrides& overrides);

}  // namespace wt::harness::search
