#include "sim/cluster/leader_memory.h"

#include <algorithm>

#include "sim/broker/isolation.h"

namespace wt::cluster {
namespace {

constexpr int kMostEntries = 1000;

}  // namespace

const broker::Partition* leader_log(Cluster& cluster, const controller::TopicState& topic,
                                    std::int32_t number) {
  const controller::PartitionState* const state = topic.partition(number);
  const broker::Broker* const leader = state == nullptr ? nullptr : cluster.broker(state->leader);
  if (leader == nullptr) return nullptr;
  const auto found = leader->partitions().find({topic.topic_id, number});
  return found != leader->partitions().end() && found->second->role() == broker::Role::leader
             ? found->second.get()
             : nullptr;
}

const broker::Partition* leader_log(Cluster& cluster, std::string_view topic, std::int32_t number) {
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* const state = image == nullptr ? nullptr : image->topic(topic);
  return state == nullptr ? nullptr : leader_log(cluster, *state, number);
}

std::optional<formats::Entry> cached_entry(const broker::Partition& log, std::int64_t at, bool by_ordinal) {
  broker::LogRead read;
  if (!log.read_cached(at, {log.log_end_offset(), 1, true, by_ordinal}, read) || read.entries.empty())
    return std::nullopt;
  return std::move(read.entries.front());
}

std::optional<formats::EntryHeader> cached_header(const broker::Partition& log, std::int64_t at,
                                                  bool by_ordinal) {
  const std::optional<formats::Entry> entry = cached_entry(log, at, by_ordinal);
  if (!entry || entry->header.base_offset >= log.high_watermark()) return std::nullopt;
  return entry->header;
}

bool may_hold_record(const broker::Partition& log, std::int64_t from, std::int64_t to, Isolation isolation) {
  from = std::max(from, log.log_start_offset());
  for (int entries = 0; from < to; ++entries) {
    const auto header = cached_header(log, from, false);
    if (!header || entries == kMostEntries) return true;
    if (header->base_offset >= to) break;
    const bool is_hidden = isolation == Isolation::read_committed &&
                           broker::is_hidden(log, *header, broker::TransactionKind::kafka);
    if (!header->control && !is_hidden) return true;
    from = header->next_offset();
  }
  return false;
}

bool may_hold_message(const broker::Partition& log, std::int64_t from, std::int64_t to) {
  for (int entries = 0; from < to; ++entries) {
    const auto header = from < log.ordinals().start ? std::nullopt : cached_header(log, from, true);
    if (!header || entries == kMostEntries) return true;
    if (!header->control && !broker::is_hidden(log, *header, broker::TransactionKind::pulsar)) return true;
    from = header->next_ordinal();
  }
  return false;
}

}  // namespace wt::cluster
