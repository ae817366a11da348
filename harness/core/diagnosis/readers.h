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

namespace wt::harness::diagnosis {

class Readers final : public Observer, Context {
 public:
  Readers(const Context& context, GroupFlows& flows, const DefectTraces& defects)
      : Context(context),
        flows_(flows),
        members_(context),
        waiting_(cluster_, defects, std::bind_front(&Readers::fetched_offset, this)) {}

  void examine(const Patience& patience, Findings& found);
  void add_to(Audience& audience) const;
  void forget();

  // Whether a consumer of the group still has a connection over which it has fetched.
  bool is_connected(const std::string& group) const;
  std::set<std::pair<std::string, std::int32_t>> received_partitions(const std::string& group) const;
  bool has_fetched_all(const std::string& group, const broker::Partition& log) const;

  void on_group_change(const events::GroupChange& change) override;
  void on_assignment(const events::Assignment& assignment) override;
  void on_fetched(const events::Fetched& fetch) override;
  void on_delivered(const events::Delivered& delivered) override;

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
  // Offsets that were read without a jump.
  struct Run {
    std::int64_t first = -1;
    std::int64_t end = -1;
  };
  // All consumers of one name, since the last time that none was connected.
  struct Consumer {
    std::string client;
    Isolation isolation = Isolation::read_uncommitted;
    bool has_received = false;
    TimeNs first_ns = 0;
    TimeNs last_ns = 0;
    std::set<std::uint64_t> connections;
    std::map<std::pair<std::string, std::int32_t>, Run> received;
    std::map<std::pair<std::string, std::int32_t>, Start> starts;
  };
  // How far the foremost reader of a partition has come.
  struct Front {
    std::int64_t offset = -1;
    std::uint64_t connection = 0;
  };

  Front front_of(std::uint64_t partition, std::uint64_t name) const;
  void follow_topic(const events::FetchedRange& range);
  bool has_former_fronts(const broker::Partition& log) const;
  void note_front(const events::Fetched& fetch, std::int64_t offset);
  std::int64_t fetched_offset(const std::string& group, const broker::Partition& log) const;
  void examine_schemas(const Name& name, const Consumer& consumer, const Patience& patience,
                       Findings& found) const;
  void take(const events::Fetched& fetch);
  void add_read(const FetchedPart& read, const Name& name, const events::Fetched& fetch);
  void add_outside(const FetchedPart& read, bool has_read);
  std::string cause_of_silence(const Consumer& consumer, const broker::Partition& log,
                               const Start& start) const;
  bool is_connected(const Consumer& consumer) const;

  GroupFlows& flows_;
  IdleMembers members_;
  WaitingMembers waiting_;
  // By subject_key() and the hash of the group. Readers of no known group count for the empty one, and for
  // the inverted hash of their client id.
  std::map<std::pair<std::uint64_t, std::uint64_t>, Front> fronts_;
  std::map<std::uint64_t, Uuid> topic_ids_;  // those of the fronts, by subject_key()
  std::map<Name, Consumer> consumers_;
  std::map<std::uint64_t, std::int64_t> ends_at_reset_;  // by subject_key()
  bool has_lost_track_ = false;
};

}  // namespace wt::harness::diagnosis
