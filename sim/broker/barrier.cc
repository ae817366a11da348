#include "sim/broker/barrier.h"

#include <memory>
#include <utility>

#include "sim/controller/activation.h"
#include "sim/faults/points.h"
#include "sim/metadata/messages.h"
#include "sim/objects/messages.h"

namespace wt::broker {
namespace {

constexpr DurationNs kRetry_ns = 200 * kMillisecond_ns;
// The record is also read this often, in case the controller's response is lost.
constexpr DurationNs kPoll_ns = 2 * kSecond_ns;

template <class Response>
bool has_responded(const StatusOr<Response>& response) {
  return response.ok() || response.status().code() == StatusCode::kNotFound;
}

}  // namespace

Barrier::Barrier(Broker& broker, Calls& calls, const BrokerOptions& options, bool has_local_log)
    : broker_(broker),
      process_(broker.process()),
      calls_(calls),
      storage_(options.storage),
      follower_(options.follower),
      has_local_log_(has_local_log),
      woken_(broker.process()) {}

void Barrier::start() {
  broker_.follower().want_fence(true);
  process_.spawn(run());
}

std::string Barrier::reason() const {
  return step_ == "registering" ? broker_.follower().registration_error() : reason_;
}

FaultRules::PointAwaiter Barrier::at(const FaultPoint& point) const {
  FaultSite site(point);
  site.broker = storage_.broker_id;
  return broker_.rules().at(process_, site);
}

CallOptions Barrier::call_to(NodeId node, const FaultPoint* point) const {
  CallOptions call;
  call.from = storage_.node;
  call.to = node;
  call.timeout_ns = storage_.call_timeout_ns;
  call.point = point;
  call.broker = storage_.broker_id;
  return call;
}

Task<void> Barrier::run() {
  if (has_local_log_) {
    step_ = "refused";
    reason_ = "The broker has a local log, which cannot be mixed with shared storage or migrated online.";
    co_return;
  }
  co_await at("activation.validated"_point);
  step_ = "connecting";
  for (;;) {
    const Status connected = co_await connect();
    reason_ = std::string(message_of(connected));
    if (connected.ok()) break;
    co_await process_.back_off(kRetry_ns);
  }
  co_await at("activation.connected"_point);
  step_ = "registering";
  broker_.start();
  // A broker sees no metadata before its own registration.
  co_await broker_.follower().until_offset(1);
  step_ = "waiting";
  const bool verified = co_await verify();
  if (!verified) {
    step_ = "refused";
    co_return;
  }
  step_ = "verified";
  co_await at("activation.verified"_point);
  broker_.follower().want_fence(false);
  co_await broker_.follower().until_ready();
  step_ = "ready";
  co_await at("activation.installed"_point);
}

Task<bool> Barrier::reaches(NodeId node) {
  const CallOptions call = call_to(node, &"activation.probe"_point);
  if (node == storage_.metadata) {
    metadata::GetRequest request;
    request.key = controller::activation_key(storage_.cluster_id);
    auto message = std::make_unique<Message<metadata::GetRequest>>(std::move(request));
    auto response = co_await typed_call(calls_, process_, call, std::move(message));
    co_return has_responded(response);
  }
  objects::HeadRequest request;
  request.key = storage_.cluster_id;
  auto message = std::make_unique<Message<objects::HeadRequest>>(std::move(request));
  auto response = co_await typed_call(calls_, process_, call, std::move(message));
  co_return has_responded(response);
}

Task<Status> Barrier::connect() {
  bool reached = co_await reaches(storage_.metadata);
  if (!reached) co_return make_status(StatusCode::kUnavailable, "The metadata store cannot be reached.");
  reached = co_await reaches(storage_.objects);
  if (!reached) co_return make_status(StatusCode::kUnavailable, "The object store cannot be reached.");
  const ledgers::LedgerOptions& cluster = storage_.ledgers;
  if (cluster.bookies == 0) co_return ok_status();
  std::int32_t found = 0;
  for (std::int32_t i = 0; i < cluster.bookies; ++i) {
    reached = co_await reaches(cluster.first_bookie + static_cast<NodeId>(i));
    if (reached && ++found == cluster.write_quorum) co_return ok_status();
  }
  co_return make_status(StatusCode::kUnavailable, "A write quorum of bookies cannot be reached.");
}

// Waits for the ACTIVE record, and returns whether it is one for this broker.
Task<bool> Barrier::verify() {
  metadata::GetRequest request;
  request.key = controller::activation_key(storage_.cluster_id);
  const CallOptions call = call_to(storage_.metadata, &"activation.read"_point);
  for (;;) {
    auto message = std::make_unique<Message<metadata::GetRequest>>(request);
    auto stored = co_await typed_call(calls_, process_, call, std::move(message));
    if (!has_responded(stored)) {
      reason_ = "The activation record cannot be read.";
      co_await process_.back_off(kRetry_ns);
      continue;
    }
    reason_.clear();
    const StatusOr<controller::Activation> record =
        controller::decode_activation(stored.ok() ? stored->value.text() : std::string_view());
    if (record.ok() && record->active) {
      if (controller::capability_digest(record->capabilities) != storage_.activation) {
        reason_ = "Its capabilities differ from the activated ones: " +
                  controller::capability_differences(*follower_.profile, record->capabilities) + ".";
        co_return false;
      }
      co_await broker_.follower().until_offset(record->proof_offset);
      co_return true;
    }
    process_.spawn(await_activation());
    co_await woken_.wait_until(saturating_add(process_.now(), kPoll_ns), TimerKind::watchdog);
  }
}

Task<void> Barrier::await_activation() {
  controller::AwaitActivation request;
  request.broker = storage_.broker_id;
  const CallOptions call = call_to(broker_.follower().controller_node(), nullptr);
  auto message = std::make_unique<Message<controller::AwaitActivation>>(request);
  auto response = co_await typed_call(calls_, process_, call, std::move(message));
  if (response.ok()) woken_.notify_all();
}

}  // namespace wt::broker
