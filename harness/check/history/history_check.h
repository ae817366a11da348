// What clients must never see, whatever happened to the cluster. Judges histories alone, so those of real
// clients as well.
//
// A record that is skipped or missing is excused only as history_removals.h describes.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "harness/check/history/findings.h"
#include "harness/check/history/moment_times.h"
#include "sim/clients/history.h"

namespace wt::clients {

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
  std::set<std::string> deleted;    // topics that were: their final logs say little
  // The deletions that were observed, in their order.
  std::map<std::string, std::vector<History::Moment>> deletions;
  // By `Write::send`: the first deletion of a topic to which the record was appended.
  std::map<std::uint32_t, History::Moment> deleted_sends;
  // No broker has served a deleted topic of this name since then, so later clients know only its successor.
  struct Successor {
    History::Moment since = 0;
    std::uint32_t first_client = 0;
  };
  std::map<std::string, Successor> successors;
  // The log start that a leader had from each of these moments on. A history file has none.
  std::map<History::Place, std::map<History::Moment, std::int64_t>> trims;
  std::map<History::Place, std::int64_t> log_starts;  // what lies before is let go; without: 0
  std::map<std::string, std::map<History::Place, std::int64_t>> drained;  // groups that have read all before
  std::set<std::string> deduplicated;  // topics that keep once what a Pulsar producer sends again
  // Subscriptions, by name and partition, whose consumers have acknowledged all before this offset.
  std::map<std::pair<std::string, History::Place>, std::int64_t> acknowledged;
  // A subscription counted these sends as acknowledged just before the first seek or trim, which hides that.
  struct Passed {
    History::Moment at = 0;
    std::set<std::uint32_t> sends{};
  };
  std::map<std::pair<std::string, History::Place>, Passed> passed;
  // Subscriptions by name and topic, where there are no offsets: all that had its receipt before this moment.
  std::map<std::pair<std::string, std::string>, History::Moment> emptied;
  std::map<History::Place, std::vector<LostRange>> losses;     // including those of internal topics
  std::map<std::string, std::int32_t> coordinator_partitions;  // The partition counts of internal topics.
  // These partitions have lost committed records, but none up to this moment.
  std::map<History::Place, History::Moment> intact_until;
  struct ShareGroup {
    std::int32_t delivery_limit = 0;
    std::map<History::Place, std::int64_t> start_offsets;
    // The moment at which each earlier start offset was first seen.
    std::map<History::Place, std::map<std::int64_t, History::Moment>> earlier_starts = {};
    std::map<History::Moment, std::int32_t> limits = {};  // It has each value if the limit has changed.
  };
  std::map<std::string, ShareGroup> share_groups;  // as they are at the end
  // The final start offsets of the share groups that a request has moved.
  std::map<std::string, std::map<History::Place, std::int64_t>> moved_share_groups;
  std::set<History::Moment>
      hidden_share_fetches;    // A fault put an error in the place of a ShareFetch's result.
  bool commands_lost = false;  // A fault has dropped what Pulsar's clients say once only, such as permits.
  // A request that was not refused, or the end of their retention, may have taken a group's offsets.
  struct OffsetDeletion {
    History::Moment at = 0;
    History::Moment spares_from = kEndOfRun;  // It cannot take a commit that began at this moment or later.
    bool is_expiry = false;
    bool is_in_doubt = false;  // No response has said whether the request was carried out.
  };
  // An empty topic stands for the whole group.
  std::map<std::pair<std::string, History::Place>, std::vector<OffsetDeletion>> offset_deletions;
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
    std::map<History::Moment, std::int64_t> earlier_ms =
        {};  // The lowest value before each of these moments.
  };
  std::map<std::string, Cleaner> cleaners;
  MomentTimes times;
  // Each client has done nothing up to this moment.
  std::vector<History::Moment> client_starts;
  // The controller has committed these leader epochs of partitions that already had one.
  std::map<History::Place, std::map<History::Moment, std::int32_t>> leader_epochs;
  // By `Write::send` and offset: no marker of its Kafka producer had followed the record before this moment.
  std::map<std::pair<std::uint32_t, std::int64_t>, History::Moment> open_until;
  // The history lacks some records of these partitions, because excuse_losses() has taken them out.
  std::set<History::Place> incomplete;

  // Pulsar's compaction of the topic may have replaced its copy up to this moment.
  std::map<std::string, History::Moment> copies_change_until;
  struct Reset {
    History::Moment begun = 0;
    History::Moment ended = 0;
  };
  std::vector<Reset> resets;  // It lists those that have succeeded.

  std::map<std::string, History::Moment> append_times;  // These topics have had LogAppendTime since then.
  // From then on, a request or a config lets some replica of the topic drop records.
  std::map<std::string, History::Moment> trimmed_from;
  struct EntryFormat {
    std::string name;
    History::Moment changed = kEndOfRun;
  };
  std::map<std::string, EntryFormat> entry_formats;  // The first one of each topic.
  History::Moment first_reset = kEndOfRun;           // A `reset` moves groups to the start of a log.
  std::string schema_strategy;                       // Pulsar's compatibility strategy at the start.
  // From then on, a topic's schemas had other rules or a writer that the history lacks.
  std::map<std::string, History::Moment> schemas_unknown_from;
  // A topic's schemas were deleted or replaced, other than by one of `schema_deletions`.
  std::map<std::string, History::Moment> schemas_replaced_from;
  std::map<std::string, History::Moment> registry_loads;  // By subject, which is empty for a loaded setting.
  // No leader had tried to append beyond this offset before the next of these moments.
  std::map<History::Place, std::vector<std::pair<History::Moment, std::int64_t>>> appended_ends;
  // The values that the metadata log has committed, by subject and detail. An empty value is an absent one.
  enum class Fact : std::uint8_t { partitions, replicas, config, feature, broker };
  using FactKey = std::tuple<Fact, std::string, std::string>;
  std::map<FactKey, std::map<History::Moment, std::string>> metadata;
  struct RegistryCall {
    std::string method;
    std::string path;
    std::string body;
    std::int64_t status = 0;  // It is 0 without a response.
    std::string response;
    History::Moment begun = 0;
    History::Moment ended = 0;
    std::string subject{};  // The registry's subject or Pulsar's topic.
  };
  std::vector<RegistryCall> registry_calls;
  std::vector<RegistryCall> schema_deletions;

  // With interop=kop, the readers of each protocol ignore the other's transactions. Kafka's readers then do
  // not show which Pulsar transactions have committed, so their markers do. The set has each `Write::send`.
  bool follows_kop = false;
  std::set<std::uint32_t> committed_by_pulsar;

  // Returns the offset below which a reader may have found nothing before that moment.
  std::int64_t log_start_at(const History::Place& place, History::Moment at) const;
  // Leaves what is known without the readers and the drained clients of the end.
  void forget_final_logs();
  bool is_deleted_at(const std::string& topic, History::Moment at) const;
  bool may_be_compacted_at(const std::string& topic, History::Moment at) const;
  // Returns the first moment at which something may have taken a commit that began at `begun`, or kEndOfRun.
  History::Moment offset_deletion_after(const std::string& group, const History::Place& place,
                                        History::Moment begun, bool must_be_sure = false) const;
  History::Moment start_of(std::uint32_t client) const {
    return client < client_starts.size() ? client_starts[client] : 0;
  }
  bool knows_only_successor(std::uint32_t client, const std::string& topic) const;
};

void check_history(const History& history, const Audit& audit, Findings& findings);
// The same without excuses. It returns at most one anomaly of each kind, in a fixed order.
std::vector<Anomaly> check_history(const History& history, const Audit& audit);

}  // namespace wt::clients
