#include "harness/cli/serve_backlog.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/text/text.h"
#include "sim/faults/events.h"
#include "sim/kafka/events.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/network/events.h"

namespace wt::harness::cli {

Backlog::Backlog(SimulatedCluster& simulated)
    : simulated_(simulated), observation_(simulated.kernel().observers(), *this) {
  for (const ConnectionId id : simulated.streams().connections_of(simulated.outside_node()))
    last_ignored_ = id;
}

Backlog::Produces* Backlog::find(ConnectionId connection) {
  const auto found = produces_.find(connection);
  return found == produces_.end() ? nullptr : &found->second;
}

void Backlog::count(const ConnectionInput& input) {
  Produces* produces = find(input.connection);
  if (produces == nullptr) {
    if (input.connection <= last_ignored_ || !simulated_.cluster().has_kafka_client(input.connection)) return;
    produces = &produces_[input.connection];
  }
  produces->has_client_left = input.kind != EntryKind::bytes;
  produces->frames.add(input.bytes.bytes(), [produces](const FrameScanner::Head& head) {
    if ((head[0] << 8 | head[1]) == kafka::kProduceKey) ++produces->queued;
  });
}

void Backlog::on_kafka_arrival(const events::KafkaArrival& arrival) {
  Produces* const produces = find(arrival.request.connection.id);
  if (produces == nullptr) return;
  const auto* const produce = arrival.request.request.body.get<kafka::ProduceRequest>();
  produces->is_in_progress = produce != nullptr;
  if (produce == nullptr) return;
  --produces->queued;
  produces->has_acks_0 = produce->acks == 0;
}

void Backlog::on_kafka_handled(const events::KafkaHandled& handled) {
  if (Produces* const produces = find(handled.request.connection.id)) produces->is_in_progress = false;
}

void Backlog::on_fast_produce(const events::FastProduce& produce) {
  Produces* const produces = find(produce.connection);
  if (produces == nullptr) return;
  --produces->queued;
  produces->has_acks_0 = false;
}

// These actions can take the handler's place.
void Backlog::on_fault_hit(const events::FaultHit& hit) {
  if (!hit.fault.is(FaultAction::drop_request) && !hit.fault.is(FaultAction::answer)) return;
  if (Produces* const produces = find(hit.site.connection)) produces->is_in_progress = false;
}

void Backlog::on_connection_end(const events::ConnectionEnd& end) {
  produces_.erase(end.connection);
}

Backlog::Work Backlog::work_left() const {
  Work work;
  for (const ConnectionId id : simulated_.streams().connections_of(simulated_.outside_node()))
    work.unread_bytes +=
        simulated_.streams().external_backlog(id) + simulated_.cluster().read_ahead_bytes(id);
  // Any other producer misses its response and retries, which a test of a restart may rely on.
  for (const auto& [id, produces] : produces_) work.produces += produces.has_acks_0 ? produces.waiting() : 0;
  return work;
}

bool Backlog::needs_rules_removed() const {
  return work_left().produces > 0 && std::ranges::any_of(simulated_.cluster().rules().all(),
                                                         [](const auto& rule) { return rule.holding > 0; });
}

DurationNs Backlog::next_drain_step_ns() {
  constexpr DurationNs kStep_ns = 100 * kMillisecond_ns;
  constexpr int kMostStepsWithoutProgress = 50;
  const bool is_first = !std::exchange(has_begun_drain_, true);
  const Work left = work_left();
  const Work before = std::exchange(work_before_step_, left);
  if (left == Work()) {
    // Other requests that have begun are not counted, so a longer step follows the last.
    const bool may_be_busy =
        is_first ? !simulated_.cluster().options().link_latency.is_zero() : before != left;
    return may_be_busy ? kSecond_ns : 0;
  }
  steps_without_progress_ = left == before ? steps_without_progress_ + 1 : 0;
  return steps_without_progress_ < kMostStepsWithoutProgress ? kStep_ns : 0;
}

std::string Backlog::warning(bool saves_data) const {
  // From twice as much on, a host leaves the rest in the socket.
  const std::size_t long_backlog_bytes = saves_data ? kLastRead_bytes / 2 : std::size_t{512} << 10U;
  std::int64_t requests = 0;
  std::int64_t connections = 0;
  bool may_have_more = false;
  for (const auto& [id, produces] : produces_) {
    if (produces.waiting() == 0 || !(saves_data || produces.has_acks_0)) continue;
    requests += produces.waiting();
    ++connections;
    if (!produces.has_client_left && simulated_.streams().external_backlog(id) > long_backlog_bytes)
      may_have_more = true;
  }
  if (requests == 0) return "";
  return absl::StrCat("warning: The cluster stops before it has handled ", may_have_more ? "at least " : "",
                      counted(requests, "Produce request"), " on ", counted(connections, "connection"),
                      ". Their records may be lost, and a producer with acks=0 does not notice.");
}

}  // namespace wt::harness::cli
