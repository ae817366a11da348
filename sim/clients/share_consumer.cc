#include "sim/clients/share_consumer.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "sim/config/rows.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/share_groups.h"

namespace wt::clients {
namespace {

using kafka::ErrorCode;

constexpr std::int16_t kIncrementalAlterConfigs = 44;
constexpr std::int16_t kShareGroupHeartbeat = 76;
constexpr std::int16_t kShareFetch = 78;
constexpr std::int16_t kShareAcknowledge = 79;
constexpr std::int8_t kGroupResource = 32;
constexpr std::string_view kOffsetResetKey = config::group::kShareAutoOffsetReset.name;
constexpr std::string_view kIsolationLevelKey = config::group::kShareIsolationLevel.name;
constexpr std::int32_t kFinalEpoch = -1;
constexpr std::size_t kMaxShareBatch_bytes = 64UL * 1024 * 1024;
// A member without partitions asks for them sooner than the coordinator suggests.
constexpr DurationNs kUnassignedInterval_ns = 500 * kMillisecond_ns;

ErrorCode heartbeat_error(const kafka::ShareGroupHeartbeatResponse& response) {
  return response.error_code;
}

std::optional<std::string> optional_text(const std::optional<std::span<const std::uint8_t>>& bytes) {
  if (!bytes) return std::nullopt;
  return std::string(bytes->begin(), bytes->end());
}

}  // namespace

ShareConsumer::ShareConsumer(Process& process, const Surroundings& surroundings, const std::string& name,
                             ShareConsumerOptions options, History* history, std::uint32_t self)
    : process_(process),
      options_(std::move(options)),
      history_(history),
      self_(self),
      epoch_at_(surroundings.epoch_at),
      knows_config_(surroundings.knows_config),
      client_(process, surroundings, name, options_.request_timeout_ns),
      heartbeat_client_(process, surroundings, name) {
  client_.create_no_topics();
  heartbeat_client_.create_no_topics();
  const std::uint64_t random = process.random("client.share_member"_label).next();
  member_id_ = Uuid::from_halves(random, process.id()).text();
  if (history_ == nullptr) return;
  History::Client& own = history_->clients[self_];
  own.share = History::ShareMember{options_.group, options_.from_start};
  own.topics = options_.topics;
  own.read_committed = options_.read_committed;
  // The isolation level belongs to the group, so nothing is promised to members that disagree about it.
  for (History::Client& other : history_->clients) {
    if (other.share && other.share->group == options_.group &&
        other.read_committed != options_.read_committed)
      own.read_committed = other.read_committed = false;
  }
}

Task<Outcome> ShareConsumer::perform(const Operation& operation) {
  Outcome outcome;
  if (!joined_ && !left_) {
    outcome.result = co_await configure();
    if (!outcome.result.ok()) co_return outcome;
    joined_ = true;
    process_.spawn(keep_membership());
  }
  if (operation.kind == Operation::Kind::poll) {
    outcome = co_await poll(operation.count, operation.wait_ns);
  } else if (operation.kind == Operation::Kind::acknowledge) {
    outcome.result = co_await acknowledge(operation.batch.values, operation.share_acknowledgement);
  } else if (operation.kind == Operation::Kind::negative_acknowledge) {
    outcome.result = co_await acknowledge(operation.batch.values, ShareAcknowledgement::release);
  } else if (operation.kind == Operation::Kind::leave) {
    co_await leave();
  }
  co_return outcome;
}

Task<Result> ShareConsumer::configure() {
  kafka::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = kGroupResource;
  resource.resource_name = options_.group;
  resource.configs.push_back({std::string(kOffsetResetKey), 0, options_.from_start ? "earliest" : "latest"});
  resource.configs.push_back(
      {std::string(kIsolationLevelKey), 0, options_.read_committed ? "read_committed" : "read_uncommitted"});
  const TimeNs deadline_ns = saturating_add(process_.now(), kMaxBlock_ns);
  for (Result result;;) {
    const std::int32_t broker = heartbeat_client_.any_broker();
    const auto response = co_await heartbeat_client_.ask<kafka::IncrementalAlterConfigsResponse>(
        broker, kIncrementalAlterConfigs, 1, request);
    result.error = response.ok() && !response->responses.empty() ? response->responses.front().error_code
                                                                 : ErrorCode::kNetworkException;
    if (!worth_a_retry(result.error)) co_return result;
    heartbeat_client_.avoid_broker();
    const bool again = co_await heartbeat_client_.back_off(deadline_ns);
    if (!again) co_return result;
  }
}

Task<void> ShareConsumer::keep_membership() {
  while (!left_) {
    const bool was_joining = epoch_ == 0;
    const Result result = co_await heartbeat();
    const bool was_removed = result.error == ErrorCode::kUnknownMemberId ||
                             result.error == ErrorCode::kFencedMemberEpoch ||
                             (result.error == ErrorCode::kGroupIdNotFound && !was_joining);
    if (was_removed) {
      epoch_ = 0;
    } else if (!result.ok() && !worth_a_retry(result.error)) {
      failure_ = result.error;
      co_return;
    }
    const bool is_settled = result.ok() && !partitions_.empty();
    const DurationNs pause_ns = is_settled ? interval_ns_ : kUnassignedInterval_ns;
    co_await process_.sleep(pause_ns);
  }
}

Task<Result> ShareConsumer::heartbeat() {
  // Naming the topics each time makes each response carry the assignment.
  const kafka::ShareGroupHeartbeatRequest request{options_.group, member_id_, epoch_, std::nullopt,
                                                  options_.topics};
  kafka::ShareGroupHeartbeatResponse response;
  const Result result = co_await heartbeat_client_.ask_coordinator<kafka::ShareGroupHeartbeatResponse>(
      CoordinatorOf::group, options_.group, kShareGroupHeartbeat, 1, request, &heartbeat_error, response);
  if (!result.ok() || left_) co_return result;
  epoch_ = response.member_epoch;
  interval_ns_ = from_ms(std::max(1, response.heartbeat_interval_ms));
  if (!response.assignment) co_return result;
  std::vector<TopicPartition> partitions;
  for (const std::string& name : options_.topics) {
    const KafkaClient::Topic* const topic = co_await heartbeat_client_.topic(name);
    const std::size_t before = partitions.size();
    for (const auto& assigned : response.assignment->topic_partitions) {
      if (topic == nullptr || assigned.topic_id != topic->id) continue;
      for (const std::int32_t number : assigned.partitions) partitions.emplace_back(name, number);
    }
    if (partitions.size() == before) heartbeat_client_.forget(name);
  }
  if (!left_) partitions_ = std::move(partitions);
  co_return result;
}

Task<Outcome> ShareConsumer::poll(std::size_t count, DurationNs wait_ns) {
  const TimeNs deadline_ns = saturating_add(process_.now(), wait_ns);
  Outcome outcome;
  for (bool is_drained = false;;) {
    while (!buffered_.empty() && (count == 0 || outcome.records.size() < count || buffered_.front().is_gap)) {
      if (!buffered_.front().is_gap) outcome.records.push_back(buffered_.front().record);
      polled_.push_back(std::move(buffered_.front()));
      buffered_.pop_front();
    }
    if (left_ || (count == 0 ? is_drained : outcome.records.size() == count)) co_return outcome;
    outcome.result.error = failure_;
    if (failure_ != ErrorCode::kNone) co_return outcome;
    const auto most = static_cast<std::size_t>(options_.max_poll_records);
    const auto wanted =
        static_cast<std::int32_t>(count == 0 ? most : std::min(most, count - outcome.records.size()));
    const Result fetched = co_await fetch_all(wanted);
    // Records whose locks expire during a slow poll would keep it going for ever.
    is_drained = count == 0 && (buffered_.empty() ? fetched.ok() : process_.now() >= deadline_ns);
    if (is_drained || !buffered_.empty()) continue;
    const bool again = co_await client_.back_off(deadline_ns);
    if (again) continue;
    outcome.result.error = fetched.ok() ? ErrorCode::kRequestTimedOut : fetched.error;
    co_return outcome;
  }
}

Task<Result> ShareConsumer::fetch_all(std::int32_t max_records) {
  Result result;
  if (partitions_.empty()) result.error = ErrorCode::kRequestTimedOut;
  std::map<std::int32_t, Sources> by_broker;
  const std::vector<TopicPartition> partitions = partitions_;
  for (const TopicPartition& partition : partitions) {
    const std::int32_t leader = co_await client_.leader(partition.first, partition.second);
    if (leader < 0) {
      result.error = ErrorCode::kLeaderNotAvailable;
      continue;
    }
    const KafkaClient::Topic* const topic = co_await client_.topic(partition.first);
    by_broker[leader][{topic->id, partition.second}] = {
        partition, client_.leader_epoch(partition.first, partition.second)};
  }
  for (const auto& entry : by_broker) {
    const Result one = co_await fetch(entry.first, entry.second, max_records);
    if (one.ok()) continue;
    result = one;
    for (const auto& [id, source] : entry.second) client_.forget(source.name.first);
  }
  co_return result;
}

// As in Kafka, a broker that is cut off from the controllers goes on with an old epoch and the default
// configs.
void ShareConsumer::note_knowledge(std::int32_t broker, Sources& sources) {
  if (history_ == nullptr) return;
  if (!knows_config_(broker, options_.group, kIsolationLevelKey, "read_committed"))
    history_->clients[self_].read_committed = false;
  const bool knows_start = knows_config_(broker, options_.group, kOffsetResetKey, "earliest");
  for (auto& [id, source] : sources) {
    source.brokers_epoch = epoch_at_(broker, source.name.first, source.name.second);
    if (!knows_start) history_->may_start_at_end.emplace(options_.group, source.name);
  }
}

void ShareConsumer::note_failure(History::Moment asked, const Source& source, History::Moment refused) {
  if (history_ != nullptr) history_->failed_share_fetches[{asked, source.name}] = {options_.group, refused};
}

Task<Result> ShareConsumer::fetch(std::int32_t broker, Sources sources, std::int32_t max_records) {
  Result result;
  result.error = ErrorCode::kNetworkException;
  Session& session = sessions_[broker];
  const KafkaConnection* const connection = co_await client_.reach(broker);
  if (connection == nullptr) co_return result;
  kafka::ShareFetchRequest request;
  request.group_id = options_.group;
  request.member_id = member_id_;
  request.share_session_epoch = session.epoch++;
  request.max_records = request.batch_size = max_records;
  for (const auto& [id, source] : sources) request.topics.push_back({id.first, {{id.second, {}}}});
  for (const auto& [id, source] : session.partitions) {
    if (!sources.contains(id)) request.forgotten_topics_data.push_back({id.first, {id.second}});
  }
  session.partitions = sources;
  note_knowledge(broker, sources);
  const History::Moment asked = moment();
  for (const auto& [id, source] : sources) note_failure(asked, source, 0);
  const auto response = co_await client_.ask<kafka::ShareFetchResponse>(broker, kShareFetch, 1, request);
  if (response.ok()) result.error = response->error_code;
  for (const auto& [id, source] : sources) {
    if (history_ == nullptr || !response.ok()) break;
    history_->failed_share_fetches.erase({asked, source.name});
    if (!result.ok() && result.error != ErrorCode::kShareSessionNotFound)
      note_failure(asked, source, moment());
  }
  if (!result.ok()) {
    co_await abandon_session(broker);
    co_return result;
  }
  for (const auto& topic : response->responses) {
    for (const auto& data : topic.partitions) {
      const auto source = sources.find({topic.topic_id, data.partition_index});
      if (source == sources.end()) continue;
      take(broker, source->first, source->second, data, asked);
      if (data.error_code == ErrorCode::kNone) continue;
      note_failure(asked, source->second, moment());
      result.error = data.error_code;
    }
  }
  co_return result;
}

void ShareConsumer::take(std::int32_t broker, const PartitionId& id, const Source& source,
                         const kafka::ShareFetchResponse::PartitionData& data, History::Moment asked) {
  std::map<std::int64_t, Held> acquired;
  for (const auto& range : data.acquired_records) {
    for (std::int64_t offset = range.first_offset; offset <= range.last_offset; ++offset) {
      Held& held = acquired[offset];
      std::tie(held.record.topic, held.record.partition) = source.name;
      held.record.offset = offset;
      held.record.delivery_count = range.delivery_count;
      held.partition = id;
      held.broker = broker;
      held.session = sessions_[broker].number;
    }
  }
  for (const Slice& batch : formats::split_batches(flatten(data.records)).batches) {
    const auto header = formats::parse_batch_header(batch.bytes());
    if (!header.ok() || header->control()) continue;
    const auto content = formats::BatchRecords::open(batch, *header, kMaxShareBatch_bytes);
    if (!content.ok()) continue;
    formats::RecordReader reader(*header, content->bytes());
    for (formats::RecordView record; reader.next(record);) {
      const auto held = acquired.find(header->base_offset + record.offset_delta);
      if (held == acquired.end()) continue;
      held->second.is_gap = false;
      held->second.record.key = optional_text(record.key);
      held->second.record.value = optional_text(record.value);
      held->second.record.headers = copy_headers(record);
      held->second.record.timestamp_ms = record.timestamp;
      held->second.record.leader_epoch = header->partition_leader_epoch;
    }
  }
  for (auto& [offset, held] : acquired) {
    if (history_ != nullptr && !held.is_gap) {
      held.in_history = history_->acquisitions.size();
      history_->acquisitions.push_back({self_, source.name, offset, source.leader_epoch, asked});
      history_->acquisitions.back().brokers_epoch = source.brokers_epoch;
      // No order is promised, so each record is a reading session of its own.
      const History::Moment seen = moment();
      history_->reads.push_back({self_, seen, source.name, offset, held.record.value.value_or(""), seen,
                                 held.record.contents(), -1, held.record.leader_epoch});
    }
    buffered_.push_back(std::move(held));
  }
}

// Closing the connection makes the broker release the session's records.
Task<void> ShareConsumer::abandon_session(std::int32_t broker) {
  Session& session = sessions_[broker];
  session = {session.number + 1, 0, {}};
  KafkaConnection* const connection = co_await client_.reach(broker);
  if (connection != nullptr) connection->close();
}

Task<Result> ShareConsumer::acknowledge(const std::vector<std::string>& values, ShareAcknowledgement type) {
  std::map<std::tuple<std::int32_t, std::uint64_t, PartitionId>, std::map<std::int64_t, Held>> chosen;
  std::vector<Held> kept;
  for (Held& held : polled_) {
    const bool is_meant = held.is_gap || values.empty() || std::ranges::count(values, held.record.value) > 0;
    // A record that was polled again after its lock had expired is acknowledged as its later delivery.
    if (is_meant) chosen[{held.broker, held.session, held.partition}][held.record.offset] = held;
    if (!is_meant || (type == ShareAcknowledgement::renew && !held.is_gap)) kept.push_back(std::move(held));
  }
  polled_ = std::move(kept);
  Result result;
  for (auto& entry : chosen) {
    std::vector<Held> ascending;
    ascending.reserve(entry.second.size());
    for (auto& [offset, held] : entry.second) ascending.push_back(std::move(held));
    const Result one = co_await send_acknowledgements(ascending, type);
    if (!one.ok()) result = one;
  }
  co_return result;
}

// The records are of one partition and one session.
Task<Result> ShareConsumer::send_acknowledgements(const std::vector<Held>& held, ShareAcknowledgement type) {
  const Held& first = held.front();
  Session& session = sessions_[first.broker];
  Result result;
  result.error = ErrorCode::kShareSessionNotFound;
  if (session.number != first.session) co_return result;
  kafka::ShareAcknowledgeRequest request;
  request.group_id = options_.group;
  request.member_id = member_id_;
  request.share_session_epoch = session.epoch++;
  request.is_renew_ack = type == ShareAcknowledgement::renew;
  request.topics.push_back({first.partition.first, {{first.partition.second, {}}}});
  for (const Held& one : held) {
    request.topics[0].partitions[0].acknowledgement_batches.push_back(
        {one.record.offset,
         one.record.offset,
         {static_cast<std::int8_t>(one.is_gap ? ShareAcknowledgement::gap : type)}});
  }
  const bool finishes = type == ShareAcknowledgement::accept || type == ShareAcknowledgement::reject;
  const auto note = [&](Fate fate) {
    for (const Held& one : held) {
      if (history_ == nullptr || one.is_gap) continue;
      History::Acquisition& acquisition = history_->acquisitions[one.in_history];
      if (finishes) acquisition.finished = fate;
      if (fate == Fate::done) acquisition.confirmed = moment();
    }
  };
  note(Fate::unknown);
  const auto version = static_cast<kafka::Version>(request.is_renew_ack ? 2 : 1);
  const auto response = co_await client_.ask<kafka::ShareAcknowledgeResponse>(first.broker, kShareAcknowledge,
                                                                              version, request);
  result.error = response.ok() ? response->error_code : ErrorCode::kNetworkException;
  const bool has_session = result.ok() && !response->responses.empty();
  if (has_session) result.error = response->responses.front().partitions.at(0).error_code;
  if (!has_session && result.ok()) result.error = ErrorCode::kUnknownServerError;
  result.unknown = !result.ok() && result.error != ErrorCode::kInvalidRecordState &&
                   result.error != ErrorCode::kShareSessionNotFound;
  if (!result.unknown) note(result.ok() ? Fate::done : Fate::refused);
  // After a failure, the records that the member still holds would stay locked until their locks expire.
  if (!result.ok() && (!has_session || result.error != ErrorCode::kInvalidRecordState))
    co_await abandon_session(first.broker);
  co_return result;
}

Task<void> ShareConsumer::leave() {
  if (std::exchange(left_, true)) co_return;
  if (history_ != nullptr) history_->clients[self_].left = true;
  partitions_.clear();
  buffered_.clear();
  polled_.clear();
  for (const auto& entry : sessions_) {
    if (entry.second.epoch == 0) continue;
    const kafka::ShareAcknowledgeRequest close{options_.group, member_id_, kFinalEpoch, false, {}};
    const auto closed =
        co_await client_.ask<kafka::ShareAcknowledgeResponse>(entry.first, kShareAcknowledge, 1, close);
    (void)closed;  // A session that stays open ends with its connection.
  }
  const kafka::ShareGroupHeartbeatRequest request{options_.group, member_id_, kFinalEpoch, std::nullopt,
                                                  std::nullopt};
  kafka::ShareGroupHeartbeatResponse response;
  co_await client_.ask_coordinator<kafka::ShareGroupHeartbeatResponse>(
      CoordinatorOf::group, options_.group, kShareGroupHeartbeat, 1, request, &heartbeat_error, response);
}

}  // namespace wt::clients
