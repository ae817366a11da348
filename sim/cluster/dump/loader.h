// Puts the contents of a file into a cluster. Everything is checked before the first change is made.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/parser.h"

namespace wt::cluster::dump {

struct LoadOptions {
  bool shifts_timestamps = false;  // The newest record gets the present time, and the others move with it.
  bool replaces = false;           // Topics of the file that exist are deleted first.
};

struct LoadCounts {
  std::int64_t topics = 0;
  std::int64_t records = 0;
  std::int64_t committed_offsets = 0;
  std::int64_t subscriptions = 0;
  std::int64_t schemas = 0;
  std::int64_t acls = 0;
  std::int64_t shifted_ms = 0;
};

// Calls `done` at once, or later if the cluster needs time. An error says whether something was loaded.
// That of a restart is then Aborted, because no other way to start may follow it.
void load(Cluster& cluster, Contents contents, const LoadOptions& options,
          std::function<void(const StatusOr<LoadCounts>&)> done);

}  // namespace wt::cluster::dump
