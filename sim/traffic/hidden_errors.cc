#include "sim/traffic/hidden_errors.h"

#include "sim/broker/events.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/network/events.h"

namespace wt::traffic {

void HiddenErrors::add(const kafka::RequestContext& request, const Place& place, kafka::ErrorCode error,
                       std::int64_t producer_id) {
  constexpr std::size_t kMostFailed = 10'000;
  if (failed_.size() >= kMostFailed) failed_.clear();
  failed_[{request.connection.id, producer_id, place}] = {request.connection.id,
                                                          place,
                                                          std::string(request.client_id),
                                                          error,
                                                          request.broker.process().kernel().now(),
                                                          producer_id};
}

void HiddenErrors::on_kafka_arrival(const events::KafkaArrival& event) {
  const std::uint64_t connection = event.request.connection.id;
  for (auto one = failed_.lower_bound({connection, -1, {}});
       one != failed_.end() && one->second.connection == connection;) {
    // Only the next request can be the one for the other watermark.
    const bool is_over = ++one->second.later_requests > 1 && one->second.producer_id < 0;
    one = is_over ? failed_.erase(one) : std::next(one);
  }
}

void HiddenErrors::on_connection_end(const events::ConnectionEnd& end) {
  failed_.erase(failed_.lower_bound({end.connection, -1, {}}),
                failed_.lower_bound({end.connection + 1, -1, {}}));
}

void HiddenErrors::on_kafka_response(const events::KafkaResponse& event) {
  if (!is_librdkafka(event.request.connection.client_software_name)) return;
  event.reply.body.get<kafka::ProduceResponse>() != nullptr ? follow_first_batches(event)
                                                            : follow_watermarks(event);
}

// Both watermarks are asked for at once, so the second request has waited behind the first.
void HiddenErrors::follow_watermarks(const events::KafkaResponse& event) {
  const kafka::RequestContext& request = event.request;
  const std::vector<Lookup> lookups = lookups_in(request.request.body);
  if (lookups.size() != 1) return;
  const auto failed = failed_.extract({request.connection.id, -1, lookups.front().place});
  const kafka::ErrorCode error = kafka::first_error(event.reply.body.table(), event.reply.body.object());
  if (lookups.front().timestamp == Lookup::kEarliest) {
    if (error != kafka::ErrorCode::kNone) add(request, lookups.front().place, error, -1);
  } else if (failed && failed.mapped().later_requests == 1 && error == kafka::ErrorCode::kNone &&
             request.broker.process().kernel().now() - failed.mapped().time_ns < 10 * kMillisecond_ns) {
    report_(failed.mapped());
  }
}

void HiddenErrors::follow_first_batches(const events::KafkaResponse& event) {
  const TopicNames names{&event.request.broker.image()};
  for (const Outcome& outcome : outcomes_in(event.reply.body, names)) {
    if (outcome.error == kafka::ErrorCode::kNone || !kafka::is_retriable(outcome.error)) continue;
    for (const Send& send : sends_in(event.request.request.body, names)) {
      if (send.place != outcome.place) continue;
      const std::vector<Batch> batches = send.batches();
      const formats::BatchHeader header = batches.empty() ? formats::BatchHeader() : batches.front().header;
      if (header.has_producer_id() && header.base_sequence == 0)
        add(event.request, send.place, outcome.error, header.producer_id);
    }
  }
}

void HiddenErrors::on_append(const events::Append& event) {
  const formats::EntryHeader& entry = event.entry.header;
  if (failed_.empty() || entry.producer_id < 0 || entry.control) return;
  const broker::PartitionIdentity& log = event.leader.identity();
  const auto rejected = failed_.extract({event.sender.connection, entry.producer_id, {log.topic, log.index}});
  // A batch can be stored although its response has an error.
  if (!rejected || entry.base_sequence == 0 || event.leader.producers().find(entry.producer_id) != nullptr)
    return;
  rejected.mapped().next_offset = entry.base_offset;
  report_(rejected.mapped());
}

}  // namespace wt::traffic
