// What a diagnosis needs to know of the past. The writers of the timeline keep it up to date.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "harness/timeline/trouble.h"

namespace wt::harness {

// Returns the value of a key, and adds it if necessary. A full map starts again empty.
template <class Key, class Value>
Value& remembered(std::map<Key, Value>& values, const Key& key) {
  constexpr std::size_t kMostKeys = 10'000;
  if (values.size() >= kMostKeys && !values.contains(key)) values.clear();
  return values[key];
}

struct TroubleHistory {
  // A trouble that has left no mark in the cluster's state.
  struct Incident {
    TimeNs time_ns = 0;
    Trouble trouble;
    std::int64_t records = 0;
  };
  struct Group {
    // So many departures within the window mean that a group does not settle.
    static constexpr std::size_t kDepartures = 4;
    static constexpr DurationNs kWindow_ns = 60 * kSecond_ns;

    TimeNs rebalance_ns = 0;  // the start of the latest rebalance
    TimeNs assigned_ns = 0;   // the latest new assignment
    bool is_rebalancing = false;
    std::deque<TimeNs> departures_ns;
  };
  // A value that earlier diagnoses have seen unchanged since that time.
  struct Standstill {
    std::int64_t value = 0;
    TimeNs since_ns = 0;
  };

  std::map<std::string, Incident> incidents;  // the latest of each subject
  std::map<std::string, Group> groups;
  std::map<std::string, TimeNs> leaderless_since_ns;  // by partition
  std::map<std::string, Standstill> standstills;      // only those that the latest diagnosis has seen
  TimeNs metadata_changed_ns = 0;                     // No leader was elected later.
  std::int64_t first_loss = 0;                        // The oracle's losses before this one precede a reset.
};

}  // namespace wt::harness
