// How far the service has come in the topics that it reads.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/check/oracle/roles.h"

namespace wt::harness::oracle {

// Offsets that a consumer has passed over by starting at the end of their partition.
struct Skip {
  traffic::RecordPosition first;
  std::int64_t last_offset = 0;
  bool has_unreceived = false;  // No earlier instance has received one of the records either.
};

// When a group has received a record first, and when again.
struct Redelivery {
  TimeNs first_ns = 0;
  TimeNs again_ns = 0;
};

// How the deliveries count that may have gone to any of several groups. The truth lies between these two, so
// a verdict holds only if both give it.
enum class Credit : std::uint8_t {
  spread,   // The groups have received and committed as much as they can have, and repeated as little.
  bunched,  // the opposite
};

// A record counts once for each group that has received it, and an aborted one not at all.
struct InputProgress {
  std::size_t received = 0;
  std::size_t open = 0;                // those of them that are not committed or acknowledged
  bool is_open_since_restart = false;  // A later instance has not merely started behind all of those.
  bool has_failed_commit = false;      // The last commit of its open records has had no effect.
  bool is_drained = false;             // It has received and committed all that the topic holds.
  bool is_pulsar = false;
  bool commits = false;
  bool has_uncertain_reader = false;  // The other members depend on the Credit.
  std::set<std::string> groups;
  std::optional<TimeNs> redelivery_ns;  // when it first received a record again
  TimeNs last_new_ns = 0;               // when it last received a record for the first time
  std::vector<Skip> skips;
  std::map<traffic::RecordPosition, Redelivery> redeliveries;
};
// With `usual`, a run without faults, it looks for skips, and counts their records as received and committed.
std::map<std::string, InputProgress> read_inputs(const History& history, const Roles& roles,
                                                 const History* usual = nullptr,
                                                 Credit credit = Credit::spread);

bool is_of_replacement(const History& history, const ClientRequest& request);

}  // namespace wt::harness::oracle
