#include "sim/clients/raw_pulsar_client.h"

#include <algorithm>
#include <utility>

#include "sim/clients/pulsar_client.h"
#include "sim/pulsar/handlers/command_fields.h"

namespace wt::clients {
namespace {

constexpr std::size_t kMostQueuedFrames = 100'000;

Result disconnected() {
  return {.error = kafka::ErrorCode::kNetworkException, .pulsar_error = "Disconnected"};
}

}  // namespace

std::optional<PulsarArrival> arrival_of(const pulsar::Frame& frame) {
  const auto type = static_cast<pulsar::CommandType>(frame.type);
  if (type == pulsar::CommandType::message) return PulsarArrival::message;
  if (type == pulsar::CommandType::close_producer || type == pulsar::CommandType::close_consumer)
    return PulsarArrival::close;
  return pulsar::is_response(type) ? std::optional(PulsarArrival::response) : std::nullopt;
}

RawPulsarClient::RawPulsarClient(Process& process, Surroundings surroundings, RawPulsarOptions options)
    : process_(process),
      surroundings_(std::move(surroundings)),
      options_(std::move(options)),
      connection_(process, *surroundings_.streams, surroundings_.node),
      arrived_(process) {}

Task<Result> RawPulsarClient::connect() {
  const TimeNs deadline_ns = saturating_add(process_.now(), kDefaultRequestTimeout_ns);
  for (std::size_t tries = 0; process_.now() < deadline_ns; ++tries) {
    const std::int32_t first =
        options_.broker >= 0 ? options_.broker : surroundings_.brokers[tries % surroundings_.brokers.size()];
    const NodeId node = surroundings_.node_of(first);
    bool is_connected = false;
    if (options_.broker >= 0) {
      co_await connection_.open(node, kDefaultRequestTimeout_ns);
      is_connected = connection_.peer() != 0;
    } else {
      is_connected = co_await connection_.open_at_owner(node, options_.topic, surroundings_.node_at,
                                                        kDefaultRequestTimeout_ns);
    }
    if (is_connected) {
      process_.spawn(read_frames());
      co_return Result();
    }
    connection_.close();
    co_await process_.sleep(kRetryBackoff_ns);
  }
  co_return pulsar_timeout();
}

// It runs between the steps too, because a broker closes a connection that ignores its PING.
Task<void> RawPulsarClient::read_frames() {
  while (connection_.peer() != 0) {
    pulsar::Frame frame = co_await connection_.next(kNever_ns);
    if (const std::optional<PulsarArrival> arrival = arrival_of(frame)) {
      std::deque<pulsar::Frame>& queue = queues_.at(static_cast<std::size_t>(*arrival));
      queue.push_back(std::move(frame));
      if (queue.size() > kMostQueuedFrames) connection_.close();
    }
    arrived_.notify_all();
  }
}

Task<Result> RawPulsarClient::perform(const WrittenCommand& command, pulsar::Frame& received) {
  if (!command.frame.empty() && connection_.peer() == 0) co_return disconnected();
  unflushed_.insert(unflushed_.end(), command.frame.begin(), command.frame.end());
  const bool flushes = command.flushes || unflushed_.size() > kMostQueuedFrames;
  if (flushes && !unflushed_.empty()) connection_.write(std::exchange(unflushed_, {}));
  if (!command.awaited) co_return Result();
  std::deque<pulsar::Frame>& queue = queues_.at(static_cast<std::size_t>(*command.awaited));
  const TimeNs deadline_ns = saturating_add(process_.now(), command.wait_ns);
  auto found = std::ranges::find_if(queue, command.matches);
  while (found == queue.end()) {
    if (connection_.peer() == 0) co_return disconnected();
    if (process_.now() >= deadline_ns) co_return pulsar_timeout();
    const auto seen = std::ssize(queue);
    co_await arrived_.wait_until(deadline_ns);
    found = std::find_if(queue.begin() + seen, queue.end(), command.matches);
  }
  received = std::move(*found);
  queue.erase(found);
  co_return Result();
}

}  // namespace wt::clients
