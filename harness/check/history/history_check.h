// What clients must never see, whatever happened to the cluster. Judges histories alone, so those of real
// clients as well.
//
//   inconsistent   two records at one offset or message id; the two protocols see another order
//   duplicate      a record of an idempotent producer, or a deduplicated message, is there twice
//   lost           what was acknowledged, or read, is not there
//   refused-read   somebody saw a record whose producer was told that it was refused
//   aborted-read   a reader of committed records saw one of an aborted transaction …
//   early-read     … or one whose commit nobody had asked for yet
//   torn           of a committed transaction some records are there and some are not
//   order          a record lies before one that was acknowledged before it was sent, or that
//                  its idempotent producer has sent earlier
//   backwards      a reader that reads on went back
//   skipped        … or left out a record
//   unseen         no member of a group ever got a record that its group has read past
//   rewound        a group has read further than somebody else says later: a member that is none any more
//   unsent         there is a record that nobody has sent
//   undelivered    no consumer of a subscription without backlog ever got a message
//   undone         a message came again after its acknowledgement was confirmed
//   overtaken      a subscription got a message before an earlier one (Key_Shared: of its key; Shared: never)
//   redelivered    a share group got a record again after it had been accepted or rejected
//   abandoned      a share group has passed a record that nobody accepted or rejected, below the delivery
//   limit
//   aborted-ack    a message left the backlog although only aborted transactions had acknowledged it
//   uncompacted    a compacted read got a message that a finished compaction should have removed
//   stale          a subscription ends with another value of a key than Kafka's consumers
//   uncleared      a record that was acknowledged before a reset is still there after it
//
// A record that is skipped or missing is excused only as history_removals.h describes.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/clients/history.h"

namespace wt::clients {

struct Anomaly {
  std::string kind;
  std::string what;  // a sentence
};

// Offsets that a replicated log has lost in a way that Kafka permits. Those before `committed_end` had been
// below the high watermark, so only an unclean election or a lost disk can have taken them.
struct LostRange {
  std::int64_t begin = 0;
  std::int64_t committed_end = 0;
  std::int64_t end = 0;
};

// What else is known of the run.
struct Audit {
  // Readers that have read every partition from its first to its last record after all was over: one of all
  // records, one of committed ones. Empty: nobody did. Without either only what was seen can be wrong;
  // without that of committed records nobody knows of torn transactions and of what groups have left out.
  std::string all;
  std::string committed;
  std::set<std::string> compacted;  // topics that keep the last record of a key only, or did for a while
  std::set<std::string> deleted;    // topics that were: what was seen of them says nothing
  // For some of the deleted topics, the moment from which every broker knew the present one of that name.
  std::map<std::string, History::Moment> present_since;
  std::map<History::Place, std::int64_t> log_starts;  // what lies before is let go; without: 0
  std::map<std::string, std::map<History::Place, std::int64_t>> drained;  // groups that have read all before
  std::set<std::string> deduplicated;  // topics that keep once what a Pulsar producer sends again
  // Subscriptions, by name and partition, whose consumers have acknowledged all before this offset.
  std::map<std::pair<std::string, History::Place>, std::int64_t> acknowledged;
  // … by name and topic, where there are no offsets: all that had its receipt before this moment.
  std::map<std::pair<std::string, std::string>, History::Moment> emptied;
  std::map<History::Place, std::vector<LostRange>> losses;     // including those of internal topics
  std::map<std::string, std::int32_t> coordinator_partitions;  // The partition counts of internal topics.
  struct ShareGroup {
    std::int32_t delivery_limit = 0;
    std::map<History::Place, std::int64_t> start_offsets;
    // The moment at which each earlier start offset was first seen.
    std::map<History::Place, std::map<std::int64_t, History::Moment>> earlier_starts = {};
  };
  std::map<std::string, ShareGroup> share_groups;  // as they are at the end
  bool errors_hide_results = false;                // A rule may have put an error in the place of a response.
  bool commands_lost = false;  // a rule may have dropped what Pulsar's clients say once only, such as permits
  bool offsets_expire = false;  // the run took longer than groups without members keep what was committed
  bool strangers = false;       // others have written too, and members of groups may be others

  // A group had moved past all records before this offset at this moment.
  struct Progress {
    std::string group;
    History::Place place;
    std::int64_t offset = 0;
    History::Moment at = 0;
  };
  std::vector<Progress> progress;

  // A history of real clients may come from any cluster, so its log kind is unknown.
  enum class LogKind : std::uint8_t { unknown, shared, replicated };
  LogKind log_kind = LogKind::unknown;
  // What the configs of a topic have permitted its cleaner. Without an entry, that is everything.
  struct Cleaner {
    History::Moment idle_until = 0;  // The topic was not compacted before this moment.
    std::optional<std::int64_t> delete_retention_ms = std::nullopt;  // The lowest value of the run.
  };
  std::map<std::string, Cleaner> cleaners;
  std::int64_t duration_ms = 0;  // of the run
  // The history lacks some records of these partitions, because excuse_losses() has taken them out.
  std::set<History::Place> incomplete;

  // Pulsar's compaction of the topic may have replaced its copy up to this moment.
  std::map<std::string, History::Moment> copies_change_until;
  struct Reset {
    History::Moment begun = 0;
    History::Moment ended = 0;
  };
  std::vector<Reset> resets;  // It lists those that have succeeded.

  std::set<std::string> append_times;    // These topics have had LogAppendTime.
  std::set<std::string> may_be_trimmed;  // A step or a config lets some replica of these topics drop records.
  std::map<std::string, std::string> entry_formats;  // It has the topics whose format has never changed.
  bool may_be_cleared = false;                       // A `reset` may have moved groups to the start of a log.
  // Pulsar's compatibility strategy. It is absent if any other setting may concern schemas.
  std::optional<std::string> schema_strategy;
  struct RegistryCall {
    std::string method;
    std::string path;
    std::string body;
    std::int64_t status = 0;  // It is 0 without a response.
    std::string response;
    History::Moment begun = 0;
    History::Moment ended = 0;
  };
  std::vector<RegistryCall> registry_calls;
  std::vector<RegistryCall> pulsar_admin_calls;
};

// At most one anomaly of each kind, in a fixed order.
std::vector<Anomaly> check_history(const History& history, const Audit& audit);

}  // namespace wt::clients
