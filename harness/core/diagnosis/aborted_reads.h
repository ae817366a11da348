// Finds the Kafka consumers that have received records of a transaction which was aborted, earlier or later.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "harness/core/diagnosis/flow_notes.h"
#include "sim/cluster/cluster.h"

namespace wt::harness::diagnosis {

class AbortedReads {
 public:
  AbortedReads(cluster::Cluster& cluster, FlowNotes& notes) : cluster_(cluster), notes_(notes) {}

  // A read_uncommitted consumer has received the offsets in [from, end).
  void add_read(const std::string& group, const std::string& client, const broker::Partition& log,
                std::int64_t from, std::int64_t end);
  // A transaction may have ended in this log, or in any.
  void look_at(const broker::Partition& log);
  void look_at_all();
  void forget() { logs_.clear(); }

 private:
  struct Range {
    std::int64_t from = 0;
    std::int64_t end = 0;
  };
  // What each reader has received of transactions that were still open.
  struct Undecided {
    std::size_t aborts = 0;  // how many the log had at the last look
    std::map<std::string, Range> readers;
  };

  void note_aborted(const std::string& who, const broker::Partition& log, Range range);

  cluster::Cluster& cluster_;
  FlowNotes& notes_;
  std::map<std::pair<Uuid, std::int32_t>, Undecided> logs_;
};

}  // namespace wt::harness::diagnosis
