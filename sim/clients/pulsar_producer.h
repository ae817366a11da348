// A Pulsar producer inside the simulation.
//
// The batches of one send are in flight together. Whenever it has its place anew it sends each again that has
// no receipt, with the same sequence id, until its send time-out; a topic with deduplication then keeps it
// once.
#pragma once

#include "sim/clients/kafka_producer.h"
#include "sim/clients/pulsar_client.h"
#include "sim/pulsar/wire/commands_publish.h"

namespace wt::clients {

struct PulsarProducerOptions {
  PulsarOptions common;
  pulsar::AccessMode access_mode = pulsar::AccessMode::shared;
  DurationNs send_timeout_ns = 30 * kSecond_ns;
  bool compresses = false;  // With Zstandard.
};

class PulsarProducer final : public PulsarClient {
 public:
  PulsarProducer(Process& process, const Surroundings& surroundings, const PulsarProducerOptions& options,
                 History* history = nullptr, std::uint32_t self = 0)
      : PulsarClient(process, surroundings, options.common, history), options_(options), self_(self) {}

  // One value is a plain message, several are a batch.
  Task<std::vector<Sent>> send(const std::vector<Outgoing>& batches);

 private:
  struct Flight {
    std::uint64_t sequence = 0;
    SliceList frames;
    Sent sent;
    bool is_answered = false;
    int times = 0;
  };
  struct Part {
    std::uint64_t next_sequence = 0;
    std::optional<std::uint64_t> topic_epoch;  // under which it had the partition for itself
    std::optional<Slice> schema_version;
    History::Moment asked = 0;    // It last asked for its place at this moment.
    std::vector<Flight> flights;  // The batches of the last send.
  };

  void on_partitions(std::size_t count) override { parts_.resize(count); }
  void ask_for_place(Link& link) override;
  void on_frame(Link& link, const pulsar::Frame& frame) override;
  Task<Result> send_command(Link& link, const PulsarCommand& command) override;
  void take_off(const std::vector<Outgoing>& batches, Part& part);
  Task<std::vector<Sent>> publish(const std::vector<Outgoing>& batches);
  SliceList frames_of(const Outgoing& batch, std::uint64_t sequence) const;

  PulsarProducerOptions options_;
  std::uint32_t self_;  // Its place in the history.
  std::vector<Part> parts_;
};

}  // namespace wt::clients
