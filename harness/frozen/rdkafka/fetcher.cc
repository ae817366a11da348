#include "harness/frozen/rdkafka/fetcher.h"

#include "absl/strings/str_cat.h"
#include "sim/kafka/wire/messages/list_offsets.h"

namespace wt::rdkafka {
namespace {

constexpr DurationNs kListOffsetsRetryPause_ns = 500 * kMillisecond_ns;

}  // namespace

Fetcher::~Fetcher() {
  for (auto& [id, cursor] : cursors_) drop_read_ahead(cursor);
}

Cursor& Fetcher::cursor(const PartitionId& id) {
  const auto [entry, is_new] = cursors_.try_emplace(id);
  if (is_new) {
    entry->second.id = id;
    entry->second.topic = &client_.topology.topic(id.topic);
  }
  return entry->second;
}

Cursor* Fetcher::find_cursor(const PartitionId& id) {
  return id.number < 0 || client_.topology.find_topic(id.topic) == nullptr ? nullptr : &cursor(id);
}

// --- positions ---

void Fetcher::drop_read_ahead(Cursor& cursor) {
  ++cursor.version;
  cursor.queue->erase_if([&cursor](const Event& event) { return event.cursor == &cursor; });
  cursor.queued_records = cursor.queued_bytes = 0;
  cursor.eof_offset = RD_KAFKA_OFFSET_INVALID;
  cursor.is_at_end = false;
  if (cursor.state == Cursor::State::fetching) cursor.offset = cursor.first_unseen;
}

void Fetcher::move_to(Cursor& cursor, std::int64_t offset) {
  cursor.state = offset >= 0 ? Cursor::State::fetching : Cursor::State::needs_offset;
  cursor.offset = cursor.first_unseen = offset;
  cursor.is_at_end = false;
  client_.wake();
}

void Fetcher::start(Cursor& cursor, std::int64_t offset, const std::shared_ptr<Queue>& destination) {
  stop(cursor);
  if (!cursor.has_own_destination) cursor.queue->forward_to(destination);
  cursor.retry_at_ns = 0;
  move_to(cursor, offset);
  if (offset == RD_KAFKA_OFFSET_STORED) cursor.state = Cursor::State::needs_committed;
}

void Fetcher::stop(Cursor& cursor) {
  drop_read_ahead(cursor);
  cursor.state = Cursor::State::stopped;
  cursor.position = cursor.stored = RD_KAFKA_OFFSET_INVALID;
}

// The stored offset stays, so a commit after a rewind still commits what was read before.
Code Fetcher::seek(Cursor& cursor, std::int64_t offset) {
  if (cursor.state == Cursor::State::stopped || cursor.state == Cursor::State::needs_committed ||
      cursor.state == Cursor::State::failed)
    return RD_KAFKA_RESP_ERR__STATE;
  if (offset == RD_KAFKA_OFFSET_STORED) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  drop_read_ahead(cursor);
  cursor.position = RD_KAFKA_OFFSET_INVALID;
  if (offset == RD_KAFKA_OFFSET_INVALID) {
    reset(cursor, offset);
  } else {
    move_to(cursor, offset);
  }
  return kOk;
}

void Fetcher::set_paused(Cursor& cursor, bool is_paused) {
  if (is_paused) drop_read_ahead(cursor);
  cursor.is_paused = is_paused;
  client_.wake();
}

void Fetcher::set_rebalancing(bool is_rebalancing) {
  is_rebalancing_ = is_rebalancing;
  client_.wake();
  if (!is_rebalancing) return;
  for (auto& [id, cursor] : cursors_) drop_read_ahead(cursor);
}

void Fetcher::continue_from(Cursor& cursor, std::int64_t committed) {
  if (committed < 0) return reset(cursor, RD_KAFKA_OFFSET_INVALID);
  move_to(cursor, committed);
}

void Fetcher::reset(Cursor& cursor, std::int64_t wrong_offset) {
  const std::int64_t offset = cursor.topic->settings.reset_offset;
  if (offset != RD_KAFKA_OFFSET_INVALID) return move_to(cursor, offset);
  cursor.state = Cursor::State::failed;
  report_error(cursor, RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET,
               "There is no valid offset, and auto.offset.reset is error", wrong_offset);
}

Code Fetcher::store(Cursor& cursor, std::int64_t offset) {
  if (offset >= 0 && cursor.state == Cursor::State::stopped) return RD_KAFKA_RESP_ERR__STATE;
  cursor.stored = offset;
  return kOk;
}

void Fetcher::on_taken(const Event& event) {
  Cursor& cursor = *event.cursor;
  Message& message = *event.messages.front();
  message.taken_from = client_.taken_messages;
  message.cursor = &cursor;
  message.cursor_version = cursor.version;
  if (event.kind == Event::Kind::consumer_error) return;
  const bool was_full = cursor.queued_records >= settings_.max_queued_records ||
                        cursor.queued_bytes >= settings_.max_queued_bytes;
  --cursor.queued_records;
  cursor.queued_bytes -= static_cast<std::int64_t>(message.len);
  cursor.position = cursor.first_unseen = message.offset + 1;
  if (settings_.stores_automatically) cursor.stored = cursor.position;
  if (was_full) client_.wake();
}

// --- errors ---

void Fetcher::report_error(Code code, const std::string& text, Topic* topic) {
  auto event = std::make_unique<Event>(Event::Kind::consumer_error, client_);
  event->error = code;
  event->text = text;
  Message& message = *event->messages.emplace_back(
      std::make_unique<Message>(topic == nullptr ? nullptr : topic->shared_from_this(), 0));
  message.err = code;
  message.copy_value(text.data(), text.size());
  client_.push(*client_.consumer_queue, std::move(event));
}

void Fetcher::report_error(Cursor& cursor, Code code, const std::string& text, std::int64_t offset) {
  auto message = std::make_unique<Message>(cursor.topic->shared_from_this(), cursor.id.number);
  message->err = code;
  message->offset = offset;
  message->copy_value(text.data(), text.size());
  enqueue(cursor, Event::Kind::consumer_error, std::move(message));
}

std::string Fetcher::unfinished_work() const {
  for (const auto& [id, cursor] : cursors_) {
    if (cursor.state == Cursor::State::stopped || cursor.state == Cursor::State::failed || cursor.is_paused)
      continue;
    if (cursor.queued_records > 0)
      return absl::StrCat("does not poll the records of ", id.topic, " [", id.number, "]");
    if (!cursor.is_at_end) return absl::StrCat("has not reached the end of ", id.topic, " [", id.number, "]");
  }
  return {};
}

// --- requests ---

void Fetcher::work() {
  std::map<std::int32_t, std::vector<Cursor*>> by_broker;
  for (auto& [id, cursor] : cursors_) {
    if (cursor.state == Cursor::State::needs_offset && !cursor.has_request &&
        client_.is_due(cursor.retry_at_ns))
      list_offset(cursor);
    const std::int32_t broker = cursor.topic->leader_of(id.number);
    if (busy_brokers_.contains(broker) || !wants_records(cursor)) continue;
    if (client_.topology.leader(*cursor.topic, id.number) != nullptr) by_broker[broker].push_back(&cursor);
  }
  for (auto& [broker, cursors] : by_broker) {
    // The first partition can use up fetch.max.bytes, so it must not always be the same one.
    const auto first = static_cast<std::ptrdiff_t>(fetches_++ % cursors.size());
    std::rotate(cursors.begin(), cursors.begin() + first, cursors.end());
    if (Connection* const connection = client_.topology.broker(broker)) fetch(*connection, cursors);
  }
}

bool Fetcher::wants_records(Cursor& cursor) {
  return cursor.state == Cursor::State::fetching && !cursor.is_paused && !is_rebalancing_ &&
         !cursor.has_request && cursor.queued_records < settings_.max_queued_records &&
         cursor.queued_bytes < settings_.max_queued_bytes && client_.is_due(cursor.retry_at_ns);
}

void Fetcher::list_offset(Cursor& cursor) {
  Connection* const connection = client_.topology.leader(*cursor.topic, cursor.id.number);
  if (connection == nullptr) return;
  const std::int64_t tail = std::max<std::int64_t>(RD_KAFKA_OFFSET_TAIL_BASE - cursor.offset, 0);
  kafka::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = settings_.reads_committed ? 1 : 0;
  entry_for(request.topics, cursor.id.topic)
      .partitions.push_back(
          {cursor.id.number, -1,
           cursor.offset == RD_KAFKA_OFFSET_BEGINNING ? cursor.offset : RD_KAFKA_OFFSET_END});
  cursor.has_request = true;
  const auto on_response = [this, &cursor, tail, version = cursor.version](
                               Code code, const kafka::ListOffsetsResponse& response) {
    cursor.has_request = false;
    if (cursor.version != version) return;
    if (!response.topics.empty() && !response.topics.front().partitions.empty()) {
      const auto& result = response.topics.front().partitions.front();
      code = code_of(result.error_code);
      if (code == kOk) return move_to(cursor, std::max<std::int64_t>(result.offset - tail, 0));
    }
    cursor.retry_at_ns = client_.now() + kListOffsetsRetryPause_ns;
    client_.topology.refresh_soon();
    if (!is_transient(code) && !is_misdirected(code) && code != RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE)
      report_error(cursor, code, absl::StrCat("ListOffsets has failed: ", rd_kafka_err2str(code)),
                   cursor.offset);
  };
  connection->send<kafka::ListOffsetsResponse>(kListOffsets, &request, on_response);
}

void Fetcher::fetch(Connection& connection, const std::vector<Cursor*>& cursors) {
  kafka::FetchRequest request;
  request.max_wait_ms = settings_.fetch_wait_ms;
  request.min_bytes = settings_.min_fetch_bytes;
  request.max_bytes = settings_.max_fetch_bytes;
  request.isolation_level = settings_.reads_committed ? 1 : 0;
  std::map<PartitionId, std::uint64_t> versions;
  for (Cursor* cursor : cursors) {
    if (request.topics.empty() || request.topics.back().topic != cursor->id.topic)
      request.topics.emplace_back().topic = cursor->id.topic;
    kafka::FetchRequest::FetchPartition& wanted = request.topics.back().partitions.emplace_back();
    wanted.partition = cursor->id.number;
    wanted.fetch_offset = cursor->offset;
    wanted.partition_max_bytes = settings_.partition_fetch_bytes;
    cursor->has_request = true;
    versions[cursor->id] = cursor->version;
  }
  const std::int32_t broker = connection.broker();
  busy_brokers_.insert(broker);
  auto on_response = [this, broker, versions = std::move(versions)](Code code,
                                                                    const kafka::FetchResponse& response) {
    busy_brokers_.erase(broker);
    if (code == kOk) client_.report_throttle(broker, response.throttle_time_ms);
    for (const auto& [id, version] : versions) {
      Cursor& cursor = cursors_.at(id);
      cursor.has_request = false;
      if (code == kOk && response.error_code == ErrorCode::kNone) continue;
      cursor.is_at_end = false;
      cursor.retry_at_ns = client_.now() + settings_.fetch_backoff_ns;
    }
    for (const auto& topic : response.responses) {
      for (const Fetched& fetched : topic.partitions) {
        const auto asked = versions.find({topic.topic, fetched.partition_index});
        if (asked != versions.end() && cursors_.at(asked->first).version == asked->second)
          on_fetched(cursors_.at(asked->first), fetched, broker);
      }
    }
  };
  connection.send<kafka::FetchResponse>(
      kFetch, &request, std::move(on_response),
      client_.settings.socket_timeout_ns + from_ms(settings_.fetch_wait_ms));
}

}  // namespace wt::rdkafka
