// Follows Kafka consumers, to say why one has received nothing or has missed records.
// Where a Fetch fits several groups, the sentence names only the client.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/diagnosis/group_flows.h"
#include "harness/core/diagnosis/idle_members.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/diagnosis/mismatches.h"
#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/diagnosis/waiting_members.h"
#include "sim/cluster/deliveries/offset_lookups.h"

namespace wt::harness::diagnosis {

class Readers final : public Observer {
 public:
  Readers(cluster::Cluster& cluster, TroubleHistory& history, GroupFlows& flows, const DefectTraces& defects)
      : cluster_(cluster),
        history_(history),
        flows_(flows),
        members_(cluster, history),
        waiting_(cluster, defects, std::bind_front(&Readers::fetched_offset, this)) {}

  void examine(const Patience& patience, Findings& found);
  void add_to(Audience& audience) const;
  void forget();

  // Whether a consumer of the group still has a connection over which it has fetched.
  bool is_connected(const std::string& group) const;
  std::set<std::pair<std::string, std::int32_t>> received_partitions(const std::string& group) const;
  bool has_fetched_all(const std::string& group, const broker::Partition& log) const;

  void on_group_change(const events::GroupChange& change) override;
  void on_assignment(const events::Assignment& assignment) override;
  void on_offset_lookup(const events::OffsetLookup& lookup) override;
  void on_fetched_range(const events::FetchedRange& range) override;

 private:
  // The group, or else the client id.
  struct Name {
    std::string group;
    std::string client;
    auto operator<=>(const Name&) const = default;
  };
  // Where a consumer that has received nothing began in one partition.
  struct Start {
    std::int64_t offset = 0;
    std::int64_t log_start = 0;
    std::optional<std::int64_t> commit;  // It is -1 if the group had none, and absent if nobody asked.
    bool skips_records = false;
    bool follows_expiry = false;
    bool follows_deletion = false;
  };
  // All consumers of one name, since the last time that none was connected.
  struct Consumer {
    std::string client;
    Isolation isolation = Isolation::read_uncommitted;
    bool has_received = false;
    TimeNs first_ns = 0;
    TimeNs last_ns = 0;
    std::set<std::uint64_t> connections;
    std::set<std::pair<std::string, std::int32_t>> received_partitions;
    std::map<std::pair<std::string, std::int32_t>, Start> starts;
  };
  // One partition on one connection.
  struct Reader {
    Name name;
    std::string client;
    std::int64_t next = -1;
    std::int64_t first = -1;  // It has read from there without a jump.
  };

  std::int64_t furthest(std::uint64_t partition, absl::FunctionRef<bool(const Reader&)> counts) const;
  std::int64_t fetched_offset(const std::string& group, const broker::Partition& log) const;
  void examine_schemas(const Name& name, const Consumer& consumer, const Patience& patience,
                       Findings& found) const;
  // Returns null if there are too many. `commit` is set if the reader has just asked for its offset.
  Reader* reader_of(const events::FetchedRange& range, const std::string& client,
                    std::optional<std::int64_t>& commit);
  Name predecessor(std::uint64_t partition, const std::string& client, std::int64_t offset);
  void add_read(const FetchedPart& read, Reader& reader, std::optional<std::int64_t> commit);
  void add_outside(const FetchedPart& read, const Reader& reader);
  std::string cause_of_silence(const Consumer& consumer, const broker::Partition& log,
                               const Start& start) const;
  bool is_connected(const Consumer& consumer) const;

  cluster::Cluster& cluster_;
  TroubleHistory& history_;
  GroupFlows& flows_;
  IdleMembers members_;
  WaitingMembers waiting_;
  cluster::deliveries::OffsetLookups lookups_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, Reader> readers_;  // by subject_key() and connection
  std::map<Name, Consumer> consumers_;
  std::map<std::uint64_t, std::int64_t> ends_at_reset_;  // by subject_key()
  bool has_lost_track_ = false;
};

}  // namespace wt::harness::diagnosis
