// The calls of the simulated clients, the outcomes that each can have, and the request whose loss makes it
// fail. Every call can succeed.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/process/faults/fault.h"

namespace wt::harness::calls {

enum class Call : std::uint8_t {
  new_producer,
  new_transactional_producer,
  send,
  begin,
  send_offset,
  commit,
  abort,
  new_consumer,
  poll,
  commit_offsets,
  new_share_consumer,
  share_poll,
  share_acknowledge,
  new_pulsar_producer,
  pulsar_send,
  pulsar_begin,
  pulsar_commit,
  pulsar_abort,
  new_pulsar_consumer,
  pulsar_poll,
  pulsar_acknowledge,
  pulsar_negative_acknowledge,
};

// Who handles a request. The commands for Pulsar's transaction coordinator name no client.
enum class Server : std::uint8_t { kafka, pulsar, pulsar_coordinator };

struct CallRow {
  Call call;
  std::string_view client;
  std::string_view function;   // A constructor has the name of its client.
  std::string_view synonym{};  // another function that makes the same requests
  std::string_view variant{};  // It tells the rows of one function apart.
  Server server = Server::kafka;
  // The request that has the call's effect. A call without one fails only because an earlier one has.
  std::string_view request{};
  // Why no fault produces that outcome, or nothing if one does.
  std::string_view no_failure{};
  std::string_view no_failure_with_effect{};
  // Each lost ShareFetch counts as a delivery, and after five of them the broker would give the record up.
  bool loses_one_response = false;
  // The call only waits on a connection that is there, so it makes its request only after losing that.
  bool needs_disconnect = false;

  constexpr bool can_fail() const { return no_failure.empty(); }
  constexpr bool can_fail_with_effect() const { return can_fail() && no_failure_with_effect.empty(); }
};

inline constexpr auto kCalls = std::to_array<CallRow>({
    {.call = Call::new_producer,
     .client = "Producer",
     .function = "Producer",
     .no_failure = "Without a transactional id, it makes no request."},
    {.call = Call::new_transactional_producer,
     .client = "Producer",
     .function = "Producer",
     .variant = "with an id",
     .request = "InitProducerId"},
    {.call = Call::send,
     .client = "Producer",
     .function = "send",
     .synonym = "send_record",
     .request = "Produce"},
    {.call = Call::begin,
     .client = "Producer",
     .function = "begin",
     .no_failure_with_effect = "It makes no request."},
    {.call = Call::send_offset,
     .client = "Producer",
     .function = "send_offset",
     .request = "TxnOffsetCommit"},
    {.call = Call::commit, .client = "Producer", .function = "commit", .request = "EndTxn"},
    {.call = Call::abort, .client = "Producer", .function = "abort", .request = "EndTxn"},
    {.call = Call::new_consumer,
     .client = "Consumer",
     .function = "Consumer",
     .no_failure = "The consumer joins in the background, and its first poll waits for that."},
    {.call = Call::poll,
     .client = "Consumer",
     .function = "poll",
     .synonym = "try_poll",
     .request = "Fetch",
     .no_failure_with_effect = "A poll that has moved past records succeeds, and returns them."},
    {.call = Call::commit_offsets, .client = "Consumer", .function = "commit", .request = "OffsetCommit"},
    {.call = Call::new_share_consumer,
     .client = "ShareConsumer",
     .function = "ShareConsumer",
     .request = "IncrementalAlterConfigs"},
    {.call = Call::share_poll,
     .client = "ShareConsumer",
     .function = "poll",
     .synonym = "try_poll",
     .request = "ShareFetch",
     .loses_one_response = true},
    {.call = Call::share_acknowledge,
     .client = "ShareConsumer",
     .function = "acknowledge",
     .request = "ShareAcknowledge"},
    {.call = Call::new_pulsar_producer,
     .client = "PulsarProducer",
     .function = "PulsarProducer",
     .server = Server::pulsar,
     .request = "PRODUCER"},
    {.call = Call::pulsar_send,
     .client = "PulsarProducer",
     .function = "send",
     .synonym = "send_record",
     .server = Server::pulsar,
     .request = "SEND"},
    {.call = Call::pulsar_begin,
     .client = "PulsarProducer",
     .function = "begin",
     .server = Server::pulsar_coordinator,
     .request = "NEW_TXN"},
    {.call = Call::pulsar_commit,
     .client = "PulsarProducer",
     .function = "commit",
     .server = Server::pulsar_coordinator,
     .request = "END_TXN"},
    {.call = Call::pulsar_abort,
     .client = "PulsarProducer",
     .function = "abort",
     .server = Server::pulsar_coordinator,
     .request = "END_TXN"},
    {.call = Call::new_pulsar_consumer,
     .client = "PulsarConsumer",
     .function = "PulsarConsumer",
     .server = Server::pulsar,
     .request = "SUBSCRIBE"},
    {.call = Call::pulsar_poll,
     .client = "PulsarConsumer",
     .function = "poll",
     .synonym = "try_poll",
     .server = Server::pulsar,
     .request = "SUBSCRIBE",
     .no_failure_with_effect = "A poll that has taken messages succeeds, and returns them.",
     .needs_disconnect = true},
    {.call = Call::pulsar_acknowledge,
     .client = "PulsarConsumer",
     .function = "acknowledge",
     .server = Server::pulsar,
     .request = "ACK"},
    {.call = Call::pulsar_negative_acknowledge,
     .client = "PulsarConsumer",
     .function = "negative_acknowledge",
     .server = Server::pulsar,
     .no_failure =
         "It waits for no response. It fails only if the broker has refused the consumer for good."},
});

constexpr std::size_t index_of(Call call) {
  return static_cast<std::size_t>(call);
}

constexpr const CallRow& row_of(Call call) {
  return kCalls.at(index_of(call));
}

static_assert(std::ranges::all_of(kCalls, [](const CallRow& row) { return &row_of(row.call) == &row; }));

// The kinds of fault that make a call fail: without its effect, and with it.
inline constexpr std::array kOutages = {faults::Kind::lost_requests, faults::Kind::lost_responses};

constexpr bool can_have(const CallRow& row, faults::Kind outage) {
  return !row.request.empty() && (outage == faults::Kind::lost_requests || row.can_fail_with_effect());
}

// "outage: lose responses to Producer::commit"
faults::Fault call_fault(faults::Kind outage, const CallRow& row);
// Returns the fault of a call that has this name, if there is one.
std::optional<faults::Fault> find_call_fault(std::string_view name);

}  // namespace wt::harness::calls
