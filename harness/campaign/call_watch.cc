#include "harness/campaign/call_watch.h"

#include <algorithm>
#include <utility>

#include "harness/campaign/call_outage.h"
#include "sim/broker/partition.h"
#include "sim/clients/kafka_client.h"
#include "sim/clients/pulsar_connection.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/handlers/outcomes.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::harness::calls {
namespace {

// An older failure keeps the outcome that it has by then.
constexpr std::size_t kMaxWatchedFailures = 64;

bool acquires_records(const kafka::ShareFetchResponse& response) {
  return std::ranges::any_of(response.responses, [](const auto& topic) {
    return std::ranges::any_of(topic.partitions,
                               [](const auto& one) { return !one.acquired_records.empty(); });
  });
}

// A broker can give these errors after it has done the work.
bool leaves_doubt(kafka::ErrorCode error) {
  if (error == kafka::ErrorCode::kConcurrentTransactions ||
      error == kafka::ErrorCode::kCoordinatorLoadInProgress)
    return false;
  return clients::worth_a_retry(error) || error == kafka::ErrorCode::kUnknownServerError;
}

bool leaves_doubt(pulsar::ServerError error) {
  using enum pulsar::ServerError;
  return error == unknown || error == metadata || error == persistence || error == service_not_ready ||
         error == coordinator_not_found;
}

}  // namespace

void CallWatch::begin(Call call, const std::string& client) {
  if (std::exchange(is_in_call_, true)) watched_.pop_front();  // That call has thrown, and has no outcome.
  watched_.push_front({call, client});
}

CallWatch::Progress CallWatch::end(bool has_succeeded) {
  is_in_call_ = false;
  const Progress progress = watched_.front().progress;
  if (has_succeeded) {
    settled_.at(index_of(watched_.front().call)) |= bit_of(Outcome::success);
    watched_.pop_front();
    return progress;
  }
  watched_.front().connections = connections_of(cluster_, watched_.front().client);
  if (watched_.size() > kMaxWatchedFailures) {
    settled_.at(index_of(watched_.back().call)) |= bit_of(outcome_of_failed(watched_.back()));
    watched_.pop_back();
  }
  return progress;
}

Outcome CallWatch::outcome_of_failed(const Watched& watched) {
  if (!row_of(watched.call).can_fail_with_effect()) return Outcome::failure_without_effect;
  if (watched.progress.has_effect) return Outcome::failure_with_effect;
  if (watched.call == Call::send && !watched.has_append) return Outcome::failure_without_effect;
  return watched.is_in_doubt || !watched.open.empty() ? Outcome::failure_with_unknown_effect
                                                      : Outcome::failure_without_effect;
}

OutcomeBits CallWatch::outcomes() const {
  OutcomeBits bits = settled_;
  for (const Watched& watched : watched_) {
    if (!is_in_call_ || &watched != &watched_.front())
      bits.at(index_of(watched.call)) |= bit_of(outcome_of_failed(watched));
  }
  return bits;
}

CallWatch::Watched* CallWatch::find_sender(std::uint64_t connection, std::string_view request) {
  const auto found = std::ranges::find_if(watched_, [&](const Watched& watched) {
    if (row_of(watched.call).request != request) return false;
    return std::ranges::binary_search(
        watched.connections ? *watched.connections : connections_of(cluster_, watched.client), connection);
  });
  return found == watched_.end() ? nullptr : &*found;
}

CallWatch::Watched* CallWatch::find_open(const RequestKey& key) {
  for (Watched& watched : watched_) {
    if (std::ranges::find(watched.open, key) != watched.open.end()) return &watched;
  }
  return nullptr;
}

void CallWatch::take_result(Watched& watched, const RequestKey& key, Result result) {
  watched.open.erase(std::ranges::find(watched.open, key));
  if (result == Result::carried_out) watched.progress.has_effect = true;
  if (result == Result::doubtful) watched.is_in_doubt = true;
}

// --- Kafka ---

void CallWatch::on_kafka_request(const events::KafkaRequest& event) {
  Watched* const watched = find_sender(event.request.connection.id, event.request.request.api->name);
  if (watched == nullptr) return;
  watched->progress.was_handled = true;
  watched->open.emplace_back(event.request.connection.id, std::nullopt);
}

void CallWatch::on_kafka_handled(const events::KafkaHandled& event) {
  const kafka::Reply& reply = event.reply;
  const RequestKey key(event.request.connection.id, std::nullopt);
  Watched* const watched = find_open(key);
  if (watched == nullptr) return;
  if (!reply.body) return take_result(*watched, key, Result::doubtful);
  if (const auto* const fetched = reply.body.get<kafka::ShareFetchResponse>())
    return take_result(*watched, key, acquires_records(*fetched) ? Result::carried_out : Result::refused);
  const kafka::ErrorCode error = kafka::first_error(reply.body.table(), reply.body.object());
  if (error == kafka::ErrorCode::kNone) return take_result(*watched, key, Result::carried_out);
  take_result(*watched, key, leaves_doubt(error) ? Result::doubtful : Result::refused);
}

void CallWatch::on_append(const events::Append& event) {
  Watched* const watched = find_sender(event.sender.connection, row_of(Call::send).request);
  if (watched == nullptr) return;
  watched->has_append = true;
  // A Produce on the fast path has no other event, and nothing can keep its append from succeeding.
  if (watched->open.empty()) watched->progress = {.was_handled = true, .has_effect = true};
}

// --- Pulsar ---

void CallWatch::on_pulsar_request(const events::PulsarRequest& event) {
  const pulsar::CommandInfo* const command = pulsar::find_command(event.frame.type);
  Watched* const watched = command == nullptr ? nullptr : find_sender(event.connection, command->name);
  if (watched == nullptr) return;
  watched->progress.was_handled = true;
  // After a failed send, commit() aborts the transaction, which is not the effect that was asked for.
  const auto end = clients::command_in<pulsar::CommandEndTxn>(event.frame);
  if (end && watched->call == Call::pulsar_commit && end->txn_action != pulsar::TxnAction::commit) return;
  watched->open.emplace_back(event.connection, pulsar::fields_of(event.frame).request_id);
}

void CallWatch::on_pulsar_result(const events::PulsarResult& event) {
  if (std::ranges::all_of(watched_, [](const Watched& watched) { return watched.open.empty(); })) return;
  const StatusOr<pulsar::Frame> frame = pulsar::parse_frame(event.head.from(sizeof(std::uint32_t)));
  if (!frame.ok()) return;
  const pulsar::CommandFields response = pulsar::fields_of(*frame);
  if (!pulsar::is_response(response.type) || (!response.request_id && !response.producer_id)) return;
  const RequestKey key(event.connection, response.request_id);
  Watched* const watched = find_open(key);
  if (watched == nullptr) return;
  const auto refusal = pulsar::refusal_in(*frame);
  if (!refusal) return take_result(*watched, key, Result::carried_out);
  take_result(*watched, key, leaves_doubt(refusal->error) ? Result::doubtful : Result::refused);
}

}  // namespace wt::harness::calls
