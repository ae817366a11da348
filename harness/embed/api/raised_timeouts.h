// The timeouts that the options of a cluster's simulated clients have raised above their defaults. Any client
// may have to outwait them.
#pragma once

#include <algorithm>
#include <map>
#include <mutex>
#include <string>

#include "wavetank/cluster.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

class RaisedTimeouts {
 public:
  void add_client(const std::string& name, Duration timeout) {
    const std::lock_guard lock(mutex_);
    if (timeout > Duration::zero()) of_clients_[name] = timeout;
  }
  // Its session or its transaction outlives the client.
  void end_client(const std::string& name) {
    const std::lock_guard lock(mutex_);
    if (const auto ended = of_clients_.extract(name)) of_ended_ = std::max(of_ended_, ended.mapped());
  }
  // A reset ends those sessions and transactions.
  void forget_ended_clients() {
    const std::lock_guard lock(mutex_);
    of_ended_ = Duration::zero();
  }
  Duration longest() const {
    const std::lock_guard lock(mutex_);
    Duration longest = of_ended_;
    for (const auto& [name, timeout] : of_clients_) longest = std::max(longest, timeout);
    return longest;
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::string, Duration> of_clients_;
  Duration of_ended_{0};
};

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
