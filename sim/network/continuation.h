// How a cluster that continues an earlier run differs from a new one, in what its brokers tell clients.
#pragma once

#include <cstdint>
#include <map>

namespace wt {

struct Continuation {
  std::int64_t restarts = 0;  // So many times `serve --data` has started from a file.
  // A resumed run keeps the recorded ports in its metadata. These are the ones that now listen elsewhere.
  std::map<std::int32_t, std::int32_t> moved_ports;

  std::int32_t port_for(std::int32_t recorded) const {
    const auto moved = moved_ports.find(recorded);
    return moved == moved_ports.end() ? recorded : moved->second;
  }
};

}  // namespace wt
