// Messages and bytes that have gone through something, counted since it began.
#pragma once

#include <cstdint>

namespace wt::pulsar {

struct Traffic {
  std::int64_t messages = 0;
  std::int64_t bytes = 0;
  std::int64_t chunks = 0;  // They are counted for producers only.

  void count(std::int64_t message_count, std::size_t size_bytes) {
    messages += message_count;
    bytes += static_cast<std::int64_t>(size_bytes);
  }
};

}  // namespace wt::pulsar
