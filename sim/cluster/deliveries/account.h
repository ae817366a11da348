// The account of deliveries: what each reader has received of each partition, and how that stands now
// (docs/reference/reports.md). It leaves no mark in a run.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/deliveries/tracks.h"

namespace wt::cluster::deliveries {

std::string_view name_of(ReaderKind kind);

struct Holder {
  std::string name;
  TimeNs last_fetch_ns = -1;
};

// commands/deliveries.cc describes each member.
struct Reading {
  TrackKey key;
  std::int64_t start = -1;
  Ranges delivered{};
  std::vector<RangeCounts::Run> repeated{};
  std::int64_t repeated_messages = 0;
  Ranges skipped{};
  Ranges unacknowledged{};
  Ranges waiting{};
  std::vector<Holder> holders{};
  bool is_complete = true;
  bool may_list_aborted = false;  // The log no longer tells which records its consumer has dropped.
};

// A key that one reader has received at several consumers, or else from several partitions.
struct SplitKey {
  ReaderKind kind = ReaderKind::group;
  std::string reader{};
  std::string topic{};
  std::string key{};
  std::vector<std::string> consumers{};
  std::vector<std::int32_t> partitions{};
};

struct Account {
  std::vector<Reading> readings;  // by topic, partition and reader
  std::vector<SplitKey> split_keys;
  std::int64_t dropped = 0;
};

// An empty text matches everything.
struct Filter {
  std::string reader{};
  std::string topic{};

  bool matches(const TrackKey& key) const {
    return (reader.empty() || key.name == reader) && (topic.empty() || key.topic == topic);
  }
};

Account account_of(Cluster& cluster, const Filter& filter = {});

}  // namespace wt::cluster::deliveries
