// A Kafka consumer inside the simulation: of partitions that it names, or as a member of a group.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/clients/group_member.h"
#include "sim/clients/history.h"
#include "sim/clients/kafka_producer.h"
#include "sim/clients/record_headers.h"
#include "sim/kafka/wire/messages/fetch.h"

namespace wt::clients {

struct ConsumerOptions {
  // The group, if any, and the topics that it subscribes to; without topics it names its partitions.
  MemberOptions member;
  bool read_committed = false;
  // Only a replicated log can be truncated or read at a follower, so only there the consumer sends the epoch
  // of its last record and its rack.
  bool detects_truncation = false;
  std::string rack;
  enum class Reset : std::uint8_t { earliest, latest, none };
  Reset reset = Reset::earliest;  // where to begin without a committed offset
  DurationNs request_timeout_ns = kDefaultRequestTimeout_ns;
};

struct Received {
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::optional<std::string> key;
  std::optional<std::string> value;
  // Pulsar's clients get these instead of an offset.
  std::int64_t entry = -1;
  std::int32_t batch_index = -1;
  std::uint32_t redelivery_count = 0;
  std::int32_t delivery_count = 0;  // Only a share consumer gets one.
  RecordHeaders headers{};
  bool key_is_base64 = false;  // Pulsar's keys are text, so a broker encodes those of Kafka's records.
  std::int64_t timestamp_ms = -1;
  std::int64_t fetch_offset = -1;  // Only the first record of a Fetch response has it.
  std::int32_t leader_epoch = -1;
  History::Packing packing = History::Packing::single;

  History::Contents contents() const { return {key, !value, headers, timestamp_ms}; }
};

struct Polled {
  Result result;
  std::vector<Received> records;
};

class KafkaConsumer {
 public:
  KafkaConsumer(Process& process, const Surroundings& surroundings, const ConsumerOptions& options,
                History* history = nullptr);

  // Reads this partition too from now on.
  void assign(const TopicPartition& partition) { positions_.try_emplace(partition, kUnknown); }
  void seek(const TopicPartition& partition, std::int64_t offset) {
    positions_[partition] = offset;
    witnesses_.erase(partition);
  }
  // Waits for `count` records and takes no more; 0: takes all that can be read now.
  Task<Polled> poll(std::size_t count, DurationNs wait_ns);
  // How far it has read; -1: nowhere yet.
  const std::map<TopicPartition, std::int64_t>& positions() const noexcept { return positions_; }
  // Commits that.
  Task<Result> commit();
  Task<void> leave();
  // Returns the position for a transaction, or nothing if the partition may have gone to another member.
  std::optional<GroupOffset> offset_to_send(const TopicPartition& partition);
  // The next poll begins at the committed offsets.
  void rewind() {
    for (auto& [partition, position] : positions_) position = kUnknown;
  }

  // Where it went on at the end of a partition since this was last asked: it leaves out what is before.
  std::vector<std::pair<TopicPartition, std::int64_t>> take_leaps() { return std::exchange(leaps_, {}); }

  // Grows when it begins to read other partitions, or from other places.
  std::uint64_t round() const noexcept { return round_; }
  // Null without a subscription.
  const GroupMember* member() const noexcept { return member_.get(); }

 private:
  static constexpr std::int64_t kUnknown = -1;
  struct Fetched {
    Result result;
    bool moved = false;  // there may be more
  };

  // A leader epoch whose log reached the position, which commits pass on to the next member (KIP-320).
  struct Witness {
    std::int32_t leader_epoch = -1;
    // How often an earlier leader is not believed. The epoch may be that of a deleted topic of the same name.
    std::int64_t doubts_left = 0;
  };

  void take_partitions();
  Task<Fetched> fetch(const TopicPartition& partition, std::size_t most, std::int32_t wait_ms,
                      std::vector<Received>& out);
  Task<Result> find_position(const TopicPartition& partition);
  Task<Result> reset_position(const TopicPartition& partition);
  // The new position.
  std::int64_t take(const TopicPartition& partition, const kafka::FetchResponse::PartitionData& data,
                    std::size_t most, std::vector<Received>& out);

  Process& process_;
  KafkaClient client_;
  ConsumerOptions options_;
  History* history_;
  std::unique_ptr<GroupMember> member_;
  std::uint64_t round_ = 0;  // of the member, when its partitions were taken
  std::map<TopicPartition, std::int64_t> positions_;
  // The position at which the consumer last stopped reading, and the leader epoch of the record before it.
  std::map<TopicPartition, std::pair<std::int64_t, std::int32_t>> last_epochs_;
  std::map<TopicPartition, Witness> witnesses_;
  std::map<TopicPartition, std::int32_t> preferred_replicas_;
  std::map<TopicPartition, std::int32_t> fetch_timeouts_;  // since the last response
  std::vector<std::pair<TopicPartition, std::int64_t>> leaps_;
};

}  // namespace wt::clients
