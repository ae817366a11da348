#include "sim/cluster/deliveries/split_keys.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "sim/formats/records/visit_records.h"

namespace wt::cluster::deliveries {
namespace {

// The partitions of a topic that one reader has received records of.
using Parts = std::vector<const Tracks::Map::value_type*>;

// The work that one partition of one reader may cause.
struct Budget {
  std::int64_t records = 0;
  std::int64_t bytes = 0;
};

struct Destinations {
  std::set<std::string> consumers;
  std::set<std::int32_t> partitions;
};
using Keys = std::map<std::string, Destinations>;

// It goes backwards, so that the budget covers the latest records.
void add_keys(const broker::Partition& log, Range offsets, const std::string& consumer, Budget& budget,
              Keys& keys) {
  constexpr std::size_t kLargestBatch_bytes = std::size_t{4} << 20U;
  constexpr std::size_t kLongestKey_bytes = 1024;
  const std::int64_t first = std::max(offsets.first, log.log_start_offset());
  for (std::int64_t end = offsets.end; end > first && budget.records > 0 && budget.bytes > 0;) {
    const std::optional<formats::Entry> entry = cached_entry(log, end - 1, false);
    if (!entry) return;
    end = std::min(end - 1, entry->header.base_offset);
    budget.records -= entry->header.record_count;
    if (entry->header.control || log.transactions().is_aborted(entry->header)) continue;
    formats::visit_batch(flatten(formats::project_kafka(*entry)), kLargestBatch_bytes,
                         [&](const formats::BatchHeader& header, const formats::RecordView& record) {
                           const std::int64_t offset = header.base_offset + record.offset_delta;
                           budget.bytes -= static_cast<std::int64_t>(record.size_bytes);
                           if (offset < first || offset >= offsets.end || !record.key ||
                               record.key->size() > kLongestKey_bytes)
                             return;
                           Destinations& known = keys[std::string(record.key->begin(), record.key->end())];
                           known.consumers.insert(consumer);
                           known.partitions.insert(log.identity().index);
                         });
  }
}

Keys keys_of(Cluster& cluster, const Parts& parts, const Budget& of_each) {
  Keys keys;
  for (const auto* const part : parts) {
    const auto& [key, track] = *part;
    const broker::Partition* const log = leader_log(cluster, key.topic, key.partition);
    if (log == nullptr || log->identity().topic_id != track.topic_id) continue;
    // Each consumer gets a share, because the last one may have had the partition for long.
    const auto consumers = std::ssize(track.consumers);
    std::vector<Budget> budgets(track.consumers.size(),
                                {of_each.records / consumers + 1, of_each.bytes / consumers + 1});
    for (auto one = track.handouts.rbegin(); one != track.handouts.rend(); ++one)
      add_keys(*log, one->offsets, track.consumers[one->consumer].name, budgets[one->consumer], keys);
  }
  return keys;
}

}  // namespace

std::vector<SplitKey> find_split_keys(Cluster& cluster, const Tracks& tracks, const Filter& filter) {
  constexpr Budget kWhole{.records = 20'000, .bytes = std::int64_t{16} << 20U};
  std::map<std::tuple<std::string, ReaderKind, std::string>, Parts> readers;
  for (const auto& one : tracks.all()) {
    const auto& [key, track] = one;
    if (filter.matches(key) && !track.handouts.empty())
      readers[{key.topic, key.kind, key.name}].push_back(&one);
  }
  std::erase_if(readers, [](const auto& reader) {
    const Parts& parts = reader.second;
    return parts.front()->first.partition == parts.back()->first.partition &&
           parts.front()->second.consumers.size() < 2;
  });
  std::int64_t part_count = 0;
  for (const auto& [reader, parts] : readers) part_count += std::ssize(parts);
  std::vector<SplitKey> found;
  for (const auto& [reader, parts] : readers) {
    const Keys keys = keys_of(cluster, parts, {kWhole.records / part_count, kWhole.bytes / part_count});
    const auto split = std::ranges::find_if(keys, [](const auto& one) {
      return one.second.consumers.size() > 1 || one.second.partitions.size() > 1;
    });
    if (split == keys.end()) continue;
    const auto& [topic, kind, name] = reader;
    const auto& [consumers, partitions] = split->second;
    found.push_back({kind,
                     name,
                     topic,
                     split->first,
                     {consumers.begin(), consumers.end()},
                     {partitions.begin(), partitions.end()}});
  }
  return found;
}

}  // namespace wt::cluster::deliveries
