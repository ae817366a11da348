#include "harness/replay/convert/arrivals.h"

#include <algorithm>

#include "sim/kafka/server/seen_request.h"
#include "sim/kafka/wire/frame.h"
#include "sim/pulsar/handlers/response_faults.h"

namespace wt::harness::convert {

void Arrivals::on_input(const Entry& input) {
  latest_input_ = draft_.moment();
  if (input.kind != EntryKind::bytes || !draft_.is_open(input.connection)) return;
  Input& own = inputs_[input.connection];
  if (own.bytes.state() == FrameBuffer::State::bad_length) return;
  own.bytes.feed(input.payload);
  while (own.bytes.state() == FrameBuffer::State::ready)
    own.unread.emplace_back(own.bytes.pop(), latest_input_);
}

void Arrivals::on_process_change(const events::ProcessChange& change) {
  using Kind = events::ProcessChange::Kind;
  if (change.kind != Kind::paused) paused_.erase(change.process);
  if (change.kind != Kind::paused && change.kind != Kind::resumed) return;
  for (const std::int32_t id : draft_.cluster().broker_ids()) {
    broker::Broker* const one = draft_.cluster().broker(id);
    if (one == nullptr || one->process().id() != change.process) continue;
    if (change.kind == Kind::paused) {
      pauses_[id].before = latest_input_;
      paused_.insert(change.process);
    } else {
      pauses_[id].end = draft_.moment();
    }
  }
}

bool Arrivals::has_resumed_since(std::int32_t broker, const Moment& moment) const {
  const auto pause = pauses_.find(broker);
  return pause != pauses_.end() && pause->second.end.sequence > moment.sequence;
}

// A broker reports no frame that it answers or refuses by itself, such as an ApiVersions that is too new.
void Arrivals::take(ConnectionId connection, std::int32_t broker,
                    absl::FunctionRef<bool(const Slice&)> is_it) {
  wait_.reset();
  const auto input = inputs_.find(connection);
  while (input != inputs_.end() && !input->second.unread.empty()) {
    const auto [frame, arrived] = std::move(input->second.unread.front());
    input->second.unread.pop_front();
    if (!is_it(frame)) continue;
    // What the broker reads later was held up by something else, such as a link or an earlier request.
    if (has_resumed_since(broker, arrived) &&
        pauses_.at(broker).end.time_ns == draft_.cluster().kernel().now())
      wait_ = {.arrived = arrived, .before_pause = pauses_.at(broker).before};
    return;
  }
}

void Arrivals::report(std::string_view api, std::int32_t broker) {
  if (!wait_) return;
  const requests::Traits& traits = requests::traits_of(api);
  if (traits.purpose == Purpose::change || traits.purpose == Purpose::topic_change ||
      traits.role == requests::Role::commit)
    draft_.see_waiting_request(api, broker);
}

void Arrivals::on_kafka_arrival(const events::KafkaArrival& event) {
  const kafka::Request& request = event.request.request;
  const std::int32_t broker = event.request.broker.id();
  take(event.request.connection.id, broker, [&request](const Slice& frame) {
    const auto prefix = kafka::read_request_prefix(frame.bytes());
    return prefix && prefix->api_key == request.api->key &&
           prefix->correlation_id == request.header.correlation_id;
  });
  report(request.api->name, broker);
}

void Arrivals::on_pulsar_arrival(const events::PulsarArrival& event) {
  take(event.subject.connection, event.subject.broker, [&event](const Slice& bytes) {
    const StatusOr<pulsar::Frame> frame = pulsar::parse_frame(bytes);
    return frame.ok() && frame->type == event.frame.type &&
           frame->command.text() == event.frame.command.text();
  });
  if (const pulsar::CommandInfo* const command = pulsar::find_command(event.frame.type))
    report(command->name, event.subject.broker);
}

}  // namespace wt::harness::convert
