// The names that a cluster has met since its start, by which a query tells a misspelt filter from an empty
// result.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace wt::cluster {

class SeenNames {
 public:
  // Beyond this many, every name counts as seen.
  static constexpr std::size_t kMaxNames = 100'000;
  static constexpr std::size_t kMaxName_bytes = 1000;

  void add(std::string_view name) {
    if (name == latest_ || name.empty() || names_.size() == kMaxNames) return;
    latest_ = name.substr(0, kMaxName_bytes);
    names_.insert(latest_);
  }
  bool has(std::string_view name) const {
    return names_.size() == kMaxNames || names_.contains(name.substr(0, kMaxName_bytes));
  }

 private:
  std::set<std::string, std::less<>> names_;
  std::string latest_;  // Most requests come from the client of the one before.
};

struct ClusterNames {
  SeenNames topics;   // those that have existed, or for which a client was refused
  SeenNames clients;  // client ids, and the names of Pulsar's producers and consumers
  SeenNames groups;
};

}  // namespace wt::cluster
