#include "harness/core/timeline/request_events.h"

#include <algorithm>

#include "harness/core/text/text.h"
#include "sim/broker/broker.h"
#include "sim/cluster/member_connections.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/server/seen_request.h"
#include "sim/kafka/wire/trace_text.h"
#include "sim/kernel/hash.h"
#include "sim/network/events.h"

namespace wt::harness::timeline {
namespace {

std::string details_of(const schema::AnyMessage& body, schema::Version version) {
  constexpr std::size_t kMost_bytes = 4096;
  return shortened(kafka::trace_text(body.table(), body.object(), version), kMost_bytes);
}

// Java's consumer commits at each interval, whether it has moved or not.
bool repeats_offsets(const cluster::Cluster& cluster, const wt::traffic::Commit& commit) {
  const auto shard = cluster::shard_with_group(cluster, commit.group);
  if (shard == nullptr || shard->offsets().find(commit.group) == nullptr) return false;
  return std::ranges::all_of(commit.offsets, [&](const wt::traffic::Offset& one) {
    const kafka::CommittedOffset* const last =
        shard->offsets().find(commit.group, one.place.first, one.place.second);
    return last != nullptr && last->offset == one.offset;
  });
}

wt::traffic::TopicNames names_of(const kafka::RequestContext& request) {
  return {.image = &request.broker.image(), .spells_unknown_ids = true};
}

}  // namespace

void RequestEvents::on_kafka_arrival(const events::KafkaArrival& arrival) {
  const kafka::SeenRequest seen = kafka::seen_request(arrival.request);
  const schema::AnyMessage& body = arrival.request.request.body;
  Waiting waiting;
  waiting.number = ++last_number_;
  waiting.request = describe_request(seen, body, names_of(arrival.request));
  if (const auto commit = wt::traffic::commit_in(body, names_of(arrival.request));
      commit && !commit->producer)
    waiting.request.routine = repeats_offsets(cluster_, *commit);
  if (const auto* const fetch = body.get<kafka::FetchRequest>()) positions_[seen.connection].take(*fetch);
  TimelineEvent& event = waiting.event;
  event.kind = TimelineEvent::Kind::request;
  event.time_ns = seen.time_ns;
  event.broker = seen.broker;
  event.api = arrival.request.request.api->name;
  event.concerns(seen.topic, seen.partition)
      .means(waiting.request.gist, seen.group + "\n" + seen.transactional_id);
  event.finds_way = waiting.request.finds_way;
  event.who = seen.client_id.empty() ? "(no name)" : printable(seen.client_id);
  if (const int instance = instances_.of_request(seen, body); instance > 1)
    event.who += " (" + std::to_string(instance) + ")";
  event.what = printable(waiting.request.text);
  if (in_full_) event.request = details_of(body, seen.api_version);
  if (waiting.request.one_way) event.result = "expects no response";
  // Only its response shows whether a routine request is worth a line of its own.
  if (!waiting.request.routine) event.id = events_.add(event).id;
  if (waiting.request.one_way) return;
  waiting_.insert_or_assign({seen.connection, seen.correlation_id}, std::move(waiting));
}

// No response leaves over a connection that its client has reset, but the request has had its effect.
void RequestEvents::on_kafka_result(const events::KafkaResult& result) {
  if (!result.request.connection.client_left) return;
  const kafka::SeenRequest seen = kafka::seen_header(result.request);
  const auto found = waiting_.find({seen.connection, seen.correlation_id});
  if (found != waiting_.end() && !found->second.request.routine)
    take_response(result.request, result.reply.body);
}

void RequestEvents::on_kafka_response(const events::KafkaResponse& sent) {
  take_response(sent.request, sent.reply.body);
}

void RequestEvents::take_response(const kafka::RequestContext& request, const schema::AnyMessage& body) {
  const kafka::SeenRequest seen = kafka::seen_header(request);
  auto found = waiting_.extract({seen.connection, seen.correlation_id});
  if (found.empty()) return;
  instances_.on_answer(seen, body);
  const ResponsePhrase response =
      describe_response(body, found.mapped().request, positions_[seen.connection], names_of(request));
  TimelineEvent& event = found.mapped().event;
  event.took_ns = seen.time_ns - event.time_ns;
  if (!response.request.empty()) event.what = printable(response.request);
  if (response.place) event.concerns(response.place->first, response.place->second);
  event.result = printable(response.text);
  event.key.result = hash_text(response.gist.value_or(response.text));
  event.failed = response.failed;
  event.routine = response.routine && !found.mapped().is_struck;
  // Every consumer that closes has a Fetch under way, so the end of a routine request is no failure.
  event.client_had_left = request.connection.client_left && !event.routine;
  if (event.client_had_left && !found.mapped().request.routine) event.failed = true;
  if (!seen.denials.empty()) {
    event.result += " (" + printable(seen.denials) + ")";
    event.failed = true;
  }
  if (in_full_) event.response = details_of(body, seen.api_version);
  complete(std::move(event));
}

// A broker handles one request of a connection at a time, so the earlier ones that still wait were dropped.
void RequestEvents::on_fault_hit(const events::FaultHit& event) {
  if (!event.fault || event.site.connection == 0) return;
  Waiting* struck = nullptr;
  for (auto one = waiting_.lower_bound({event.site.connection, INT32_MIN});
       one != waiting_.end() && one->first.first == event.site.connection; ++one) {
    if (struck == nullptr || one->second.number > struck->number) struck = &one->second;
  }
  if (struck == nullptr || !std::exchange(struck->request.routine, false)) return;
  // Nobody cares when a long poll began.
  struck->event.time_ns = cluster_.kernel().now();
  struck->event.id = events_.add(struck->event).id;
  struck->is_struck = true;
}

// Clients come and go even if nobody reads the timeline for a week.
void RequestEvents::on_connection_end(const events::ConnectionEnd& end) {
  constexpr std::size_t kMostEnded = 1000;
  if (ended_.size() == kMostEnded) give_up_lost();
  ended_.insert(end.connection);
}

void RequestEvents::give_up_lost() {
  for (const std::uint64_t connection : std::exchange(ended_, {})) {
    positions_.erase(connection);
    for (auto at = waiting_.lower_bound({connection, INT32_MIN});
         at != waiting_.end() && at->first.first == connection; at = waiting_.erase(at))
      give_up(std::move(at->second));
  }
}

void RequestEvents::give_up(Waiting waiting) {
  if (waiting.request.routine && !in_full_) return;  // Every consumer that closes has a Fetch under way.
  waiting.event.result = "no response";
  waiting.event.failed = !waiting.request.routine;
  waiting.event.routine = waiting.request.routine;
  complete(std::move(waiting.event));
}

void RequestEvents::complete(TimelineEvent event) {
  if (event.id != 0) {
    TimelineEvent* const listed = events_.change(event.id);
    if (listed == nullptr) return;
    event.last_ns = listed->last_ns;
    event.changed = listed->changed;
    *listed = std::move(event);
    return;
  }
  event.by_response = event.took_ns >= 0;
  if (event.routine && !in_full_) return count_routine(std::move(event));
  events_.add(std::move(event));
}

void RequestEvents::count_routine(TimelineEvent event) {
  const bool interrupted = std::exchange(routine_since_, events_.last_notable()) != events_.last_notable();
  if (interrupted || routine_.size() > events_.all().size()) routine_.clear();
  std::uint64_t& id =
      routine_[event.who + "\n" + event.what + "\n" + event.result + "\n" + std::to_string(event.broker)];
  if (TimelineEvent* const same = events_.change(id)) {
    ++same->times;
    same->last_ns = listed_at(event);
    return;
  }
  id = events_.add(std::move(event)).id;
}

}  // namespace wt::harness::timeline
