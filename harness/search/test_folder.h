// The folder through which a search of `wavetank test` talks to the clusters and the test frameworks of one
// run. It has the same path in every run, because a path's length can change a program's course.
//
//   clusters.json       the cluster and the window with faults; it is empty in a survey
//   faults.json         It is read late, because the runs share all that comes before.
//   requests            In a survey, it grows whenever a cluster has got requests.
//   cluster-N/run.wtj   the recording
//   cluster-N/events    JSON lines: why the cluster cannot have faults, or each that has fired
//   moments             What has happened since the first fault, in its order. See note_moment().
//   report-N            what the framework of a test program has reported
#pragma once

#include <cstddef>
#include <exception>
#include <fstream>
#include <string>

#include "harness/host/system/kept_recordings.h"
#include "harness/host/system/test_run.h"

namespace wt::harness::search {

inline const std::string kTestFolder = kTestSearchFolder;

// A framework may write to the same file, and tells how long that was when its test's exception arose.
inline constexpr const char* kMomentsFile = "/moments";
inline constexpr const char* kFaultMoment = "\nwavetank: a fault fires\n";
inline constexpr const char* kEndOfFaultsMoment = "\nwavetank: the faults end\n";
inline constexpr const char* kRecordsMoment = "\nwavetank: the test reads records\n";
inline constexpr const char* kUnwindingMoment = "\nwavetank: an exception unwinds the stack\n";

// Outside a search the folder is missing, so nothing is written.
inline void note_moment(const char* moment) {
  std::ofstream(kTestFolder + kMomentsFile, std::ios::app) << moment;
}

// A test of C++ may read in a destructor, which is its form of `finally`.
inline void note_any_unwinding() {
  if (std::uncaught_exceptions() > 0 && is_in_test_run()) note_moment(kUnwindingMoment);
}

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
