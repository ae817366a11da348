// Writes the records that a share group has given up on to its dead-letter topic (KIP-1191).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/broker/broker.h"
#include "sim/broker/peers.h"
#include "sim/kafka/share/window.h"

namespace wt::kafka {

// A broker sends this to the leader of a dead-letter topic's partition.
struct DeadLetterAppend {
  struct Response {
    broker::Refusal refusal = broker::Refusal::not_leader;
  };
  SharePartitionId partition;
  Slice batch;
};

class DeadLetterQueues final : public broker::PeerService<DeadLetterAppend> {
 public:
  DeadLetterQueues(broker::Broker& broker, broker::Peers& peers);

  // As in Kafka, a record that cannot be written is lost. A warning says so if a config is the cause.
  Task<void> write(const std::string& group, broker::Partition& source, const ShareWindow::DeadRange& range);
  Task<DeadLetterAppend::Response> answer(const DeadLetterAppend& call) override;

 private:
  struct Job;

  Task<bool> find_topic(const Job& job);
  Task<void> append(const Job& job, const Slice& batch);
  void warn_of_loss(const Job& job, const std::string& why);

  broker::Broker& broker_;
  broker::Peers& peers_;
};

}  // namespace wt::kafka
