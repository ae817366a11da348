// Finds the retries that a broker of the replicated log could not recognise after its restart, as in Kafka.
// It excuses those sends and no others.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "harness/check/witness/append_log.h"

namespace wt::harness::check {

class RestartWatch {
 public:
  RestartWatch(clients::History& history, const AppendLog& appends) : history_(history), appends_(appends) {}

  void see_restart(const broker::Partition& replica, const broker::ProducerStates& forgotten);
  void see_out_of_order(const broker::Partition& leader, const formats::EntryHeader& batch);
  // Returns whether the batch repeats one that was deleted before the restart, with all else of its producer.
  bool see_append(const broker::Partition& leader, const formats::EntryHeader& batch);

  // The refusal of such a retry does not prove that its first attempt was not stored.
  void doubt_refusals();
  void report(clients::Findings& findings) const;

 private:
  struct Restart {
    clients::History::Moment at = 0;
    std::int64_t log_end = 0;
    std::map<std::int64_t, std::int64_t> forgotten;  // The log start at which each producer id was forgotten.
  };
  using ReplicaKey = std::tuple<Uuid, std::int32_t, std::int32_t>;

  static ReplicaKey key_of(const broker::Partition& replica);
  // Returns the batches of the same producer and epoch that may have been in the log at the restart.
  std::vector<const Append*> batches_before(const Restart& restart, const broker::Partition& leader,
                                            const formats::EntryHeader& batch) const;

  clients::History& history_;
  const AppendLog& appends_;
  std::map<ReplicaKey, Restart> restarts_;
  std::set<std::uint32_t> refused_sends_;
  std::set<clients::AnomalyKind> excused_;
};

}  // namespace wt::harness::check
