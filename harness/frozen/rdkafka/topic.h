// A topic as one client knows it. Messages share it, so that their topic has a name for as long as they live.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/frozen/rdkafka/config.h"

struct rd_kafka_topic_s final : std::enable_shared_from_this<rd_kafka_topic_s> {
  enum class State : std::uint8_t { unknown, exists, missing, failed };

  rd_kafka_t* client = nullptr;  // It is null once the client is destroyed.
  std::string name;
  wt::rdkafka::TopicSettings settings{};
  void* opaque = nullptr;

  State state = State::unknown;
  wt::rdkafka::Code error =
      wt::rdkafka::kOk;               // It is that of the latest metadata, also in the state `unknown`.
  std::vector<std::int32_t> leaders;  // The index is the partition, and -1 means none.
  wt::TimeNs created_ns = 0;
  wt::TimeNs described_ns = -1;  // The latest request that has described the topic was sent then.

  std::int32_t sticky_partition = -1;
  wt::TimeNs sticky_until_ns = 0;

  std::int32_t partition_count() const noexcept { return static_cast<std::int32_t>(leaders.size()); }
  std::int32_t leader_of(std::int32_t partition) const noexcept {
    return partition >= 0 && partition < partition_count() ? leaders[static_cast<std::size_t>(partition)]
                                                           : -1;
  }
};

namespace wt::rdkafka {
using Topic = rd_kafka_topic_s;
}  // namespace wt::rdkafka
