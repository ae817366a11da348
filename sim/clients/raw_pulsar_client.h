// One Pulsar connection that sends commands exactly as somebody has written them. It retries nothing.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "sim/clients/kafka_client.h"
#include "sim/clients/pulsar_connection.h"

namespace wt::clients {

struct RawPulsarOptions {
  std::int32_t broker = -1;  // Without it, the connection goes to the owner of `topic`.
  std::string topic;         // The full name of a topic or of one partition.
};

// A connection carries these independently of each other, so each kind has a queue of its own.
enum class PulsarArrival : std::uint8_t { response, message, close };
// Returns nothing for the other frames that a broker sends.
std::optional<PulsarArrival> arrival_of(const pulsar::Frame& frame);

struct WrittenCommand {
  SliceList frame;  // It is empty if nothing is sent.
  std::optional<PulsarArrival> awaited;
  std::function<bool(const pulsar::Frame&)> matches = [](const pulsar::Frame&) { return true; };
  DurationNs wait_ns = kDefaultRequestTimeout_ns;
  bool flushes = true;  // Otherwise the frame leaves together with a later one.
};

class RawPulsarClient {
 public:
  RawPulsarClient(Process& process, Surroundings surroundings, RawPulsarOptions options);

  Task<Result> connect();
  // `received` gets the oldest frame of the awaited kind that matches.
  Task<Result> perform(const WrittenCommand& command, pulsar::Frame& received);

 private:
  Task<void> read_frames();

  Process& process_;
  Surroundings surroundings_;
  RawPulsarOptions options_;
  PulsarConnection connection_;
  WaitQueue arrived_;
  SliceList unflushed_;
  std::array<std::deque<pulsar::Frame>, 3> queues_;  // by PulsarArrival
};

}  // namespace wt::clients
