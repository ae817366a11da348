// The lines of a dump for Pulsar's schemas and subscriptions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/parser.h"
#include "sim/pulsar/cursors/cursor_record.h"

namespace wt::cluster::dump {

// The schema versions of one topic, as the metadata store keeps them.
struct PulsarSchemas {
  std::string topic;
  std::int64_t next_version = 0;
  std::map<std::int64_t, Slice> versions;
};

// Checks the schemas and changes nothing. A topic that is not in `created` must have none or the same ones.
StatusOr<std::vector<PulsarSchemas>> plan_pulsar_schemas(Cluster& cluster, const Contents& contents,
                                                         const std::set<std::string>& created);
// Call it when the topics exist.
void store_pulsar_schemas(Cluster& cluster, const PulsarSchemas& schemas);
// An empty set of topics means all.
void append_pulsar_schema_lines(std::string& text, Cluster& cluster, const std::set<std::string>& topics);
void append_pulsar_schema_lines(std::string& text, Cluster& cluster, const std::string& topic);

// Acknowledges in `acks` what the line says of these entries, whose ordinals must be set.
void acknowledge_entries(const SubscriptionLine& line, std::span<const formats::Entry> entries,
                         pulsar::AckState& acks);

// Translates a cursor into offsets, while the messages of its partition pass in ascending order.
class CursorTranslation {
 public:
  CursorTranslation(const std::string& topic, std::int32_t partition, std::string name,
                    pulsar::CursorRecord record);

  void see(const formats::EntryHeader& entry, std::int64_t offset);
  SubscriptionLine finish(std::int64_t end_offset);

 private:
  pulsar::AckState acks_;
  SubscriptionLine line_;
  bool has_unacknowledged_ = false;
  bool is_in_range_ = false;
};

// Returns the durable subscriptions of a partition. `has_compacted_copy` is set if Pulsar has compacted it.
std::vector<CursorTranslation> stored_cursors(Cluster& cluster, const controller::TopicState& topic,
                                              std::int32_t partition, bool& has_compacted_copy);

}  // namespace wt::cluster::dump
