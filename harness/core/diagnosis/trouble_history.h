// What a diagnosis needs to know of the past. The HistoryKeeper and the other observers keep it up to date.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <type_traits>
#include <utility>

#include "harness/core/diagnosis/trouble.h"
#include "sim/cluster/cluster.h"

namespace wt::harness::diagnosis {

// Returns the value of a key, and adds it if necessary. A full map starts again empty.
template <class Key, class Value>
Value& remembered(std::map<Key, Value>& values, const std::type_identity_t<Key>& key) {
  constexpr std::size_t kMostKeys = 10'000;
  if (values.size() >= kMostKeys && !values.contains(key)) values.clear();
  return values[key];
}

struct TroubleHistory {
  // A trouble that has left no mark in the cluster's state.
  struct Mishap {
    TimeNs time_ns = 0;
    Trouble trouble;
    std::int64_t records = 0;
    const char* cause = "";  // It is set where one subject can have several.
  };
  struct Group {
    // So many departures within the window mean that a group does not settle.
    static constexpr std::size_t kDepartures = 4;
    static constexpr DurationNs kWindow_ns = 60 * kSecond_ns;

    TimeNs rebalance_ns = 0;  // the start of the latest rebalance
    TimeNs assigned_ns = 0;   // the latest new assignment
    bool is_rebalancing = false;
    std::deque<TimeNs> departures_ns;  // Those for good and in order do not count.
    TimeNs timed_out_ns = 0;           // It is 0 if a member has joined or left in order since.
    TimeNs left_ns = 0;                // the latest departure
    bool left_by_choice = false;       // That member had been there for less than its max.poll.interval.ms.

    // Members that go together count once.
    void count_departure(TimeNs time_ns) {
      if (!departures_ns.empty() && time_ns - departures_ns.back() < kSecond_ns) return;
      if (departures_ns.size() == kDepartures) departures_ns.pop_front();
      departures_ns.push_back(time_ns);
    }
  };
  // A value that earlier diagnoses have seen unchanged since that time.
  struct Standstill {
    std::int64_t value = 0;
    TimeNs since_ns = 0;
  };

  struct Deletion {
    std::string topic;
    TimeNs time_ns = 0;
  };

  // A client that has looked for a group's coordinator, and has neither turned to it nor read anything since.
  struct Newcomer {
    std::string client;
    TimeNs since_ns = 0;
  };

  std::map<std::string, Newcomer> newcomers;  // by group
  std::map<std::string, Deletion> deletions;  // by the topic's id, and by its name until that is used again
  std::map<std::string, Mishap> mishaps;      // the latest of each subject
  std::map<std::string, Group> groups;
  std::map<std::uint64_t, TimeNs> heard_ns;           // the latest Kafka request of each connection
  std::map<std::string, TimeNs> leaderless_since_ns;  // by partition
  std::map<std::string, Standstill> standstills;      // only those that the latest diagnosis has seen
  // A test has waited in vain for these, so they are examined at once, even without consumers.
  std::set<std::string> awaited_groups;
  std::set<std::pair<std::string, std::string>> awaited_subscriptions;  // by topic and name
  // The refusals that the sentence about a fenced producer explains, by client and error.
  std::map<std::pair<std::string, std::string>, bool> fenced_clients;
  std::map<std::uint64_t, std::int64_t>
      expired_before;  // where retention has moved a log's start, by subject_key()
  TimeNs reset_ns = 0;
  TimeNs broker_down_ns = 0;       // when a broker last crashed or stopped
  bool links_hold_back = false;    // A response that has left its broker may never have arrived.
  TimeNs metadata_changed_ns = 0;  // No leader was elected later.
  std::int64_t first_loss = 0;     // The oracle's losses before this one precede a reset.
};

// What the parts of a diagnosis share. Each derives from it.
class Context {
 public:
  Context(cluster::Cluster& cluster, TroubleHistory& history) : cluster_(cluster), history_(history) {}

 protected:
  TimeNs now() const { return cluster_.kernel().now(); }
  std::string moment(TimeNs time_ns) const { return moment_text(time_ns, cluster_.kernel().epoch()); }
  std::string at(TimeNs time_ns) const { return " at " + moment(time_ns); }
  // Returns the subject's mishap, which happens now.
  TroubleHistory::Mishap& mishap_of(const std::string& subject) {
    TroubleHistory::Mishap& mishap = remembered(history_.mishaps, subject);
    mishap.time_ns = now();
    return mishap;
  }

  cluster::Cluster& cluster_;
  TroubleHistory& history_;
};

}  // namespace wt::harness::diagnosis
