// The folder through which a search of `wavetank test` talks to the clusters and the test frameworks of one
// run. It has the same path in every run, because a path's length can change a program's course.
//
//   clusters.json       the cluster and the window with faults; it is empty in a survey
//   faults.json         It is read late, because the runs share all that comes before.
//   requests            In a survey, it grows whenever a cluster has got requests.
//   cluster-N/run.wtj   the recording
//   cluster-N/events    JSON lines: why the cluster cannot have faults, or each that has fired
//   report-N            what the framework of a test program has reported
#pragma once

#include <cstddef>
#include <string>

#include "harness/host/system/kept_recordings.h"

namespace wt::harness::search {

inline const std::string kTestFolder = kTestSearchFolder;

// A stretch of a cluster's life in which a rule counts its passes. A reset removes all rules, so it begins
// the next one.
struct FaultWindow {
  std::size_t number = 0;
  bool is_open = true;
  bool is_marked = false;  // The test has called any_faults().

  // Returns whether the control command begins another window.
  bool follow(const std::string& command) {
    if (command == "any_faults" && !(is_marked && is_open)) {
      is_marked = is_open = true;
    } else if (command == "end_faults") {
      is_open = false;
    } else if (command != "reset" && command != "remove_rules") {
      return false;
    }
    ++number;
    return true;
  }
};

}  // namespace wt::harness::search
