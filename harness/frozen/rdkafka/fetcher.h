// The part of a consumer that finds its positions and reads records ahead.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "harness/frozen/rdkafka/client.h"
#include "sim/kafka/wire/messages/fetch.h"

namespace wt::rdkafka {

// The state of one partition. It lives as long as its client.
struct Cursor {
  enum class State : std::uint8_t {
    stopped,
    needs_committed,  // The group fetches the committed offset.
    needs_offset,     // `offset` is a logical one, which the leader has to translate.
    fetching,
    failed,  // There is no offset to reset to.
  };

  PartitionId id;
  Topic* topic = nullptr;
  const std::shared_ptr<Queue> queue = std::make_shared<Queue>();
  bool has_own_destination = false;  // The user has decided where the queue is forwarded to.
  State state = State::stopped;
  bool is_paused = false;
  bool has_request = false;
  std::uint64_t version = 0;  // A response to an earlier version is dropped.
  TimeNs retry_at_ns = 0;

  std::int64_t offset = RD_KAFKA_OFFSET_INVALID;        // The next fetch begins here.
  std::int64_t first_unseen = RD_KAFKA_OFFSET_INVALID;  // It begins here if what was read ahead is dropped.
  std::int64_t position = RD_KAFKA_OFFSET_INVALID;
  std::int64_t stored = RD_KAFKA_OFFSET_INVALID;
  std::int64_t committed = RD_KAFKA_OFFSET_INVALID;
  std::int64_t low_watermark = RD_KAFKA_OFFSET_INVALID;
  std::int64_t high_watermark = RD_KAFKA_OFFSET_INVALID;
  std::int64_t eof_offset = RD_KAFKA_OFFSET_INVALID;
  bool is_at_end = false;
  std::int64_t queued_records = 0;
  std::int64_t queued_bytes = 0;
  Code reported_error = kOk;
};

class Fetcher {
 public:
  explicit Fetcher(Client& client) : client_(client), settings_(client.settings.consumer) {}
  ~Fetcher();

  Cursor& cursor(const PartitionId& id);
  // Returns null unless the client knows the topic.
  Cursor* find_cursor(const PartitionId& id);
  std::map<PartitionId, Cursor>& cursors() noexcept { return cursors_; }

  // The offset may be a logical one.
  void start(Cursor& cursor, std::int64_t offset, const std::shared_ptr<Queue>& destination);
  void stop(Cursor& cursor);
  Code seek(Cursor& cursor, std::int64_t offset);
  void drop_read_ahead(Cursor& cursor);
  void set_paused(Cursor& cursor, bool is_paused);
  // No record is returned between a rebalance event and the user's reaction to it.
  void set_rebalancing(bool is_rebalancing);
  // Goes on from a committed offset, or from auto.offset.reset if that is negative.
  void continue_from(Cursor& cursor, std::int64_t committed);
  Code store(Cursor& cursor, std::int64_t offset);
  // The user's code has taken an event of a cursor from its queue.
  void on_taken(const Event& event);

  // The error is returned as a message.
  void report_error(Code code, const std::string& text, Topic* topic = nullptr);
  void report_error(Cursor& cursor, Code code, const std::string& text, std::int64_t offset);
  std::string unfinished_work() const;
  void work();

 private:
  using Fetched = kafka::FetchResponse::PartitionData;

  // fetcher.cc
  void move_to(Cursor& cursor, std::int64_t offset);
  void reset(Cursor& cursor, std::int64_t wrong_offset);
  void list_offset(Cursor& cursor);
  bool wants_records(Cursor& cursor);
  void fetch(Connection& connection, const std::vector<Cursor*>& cursors);

  // fetcher_responses.cc
  void on_fetched(Cursor& cursor, const Fetched& fetched, std::int32_t broker);
  void on_fetch_error(Cursor& cursor, Code code);
  void take_batches(Cursor& cursor, const Fetched& fetched, std::int32_t broker);
  void enqueue(Cursor& cursor, Event::Kind kind, std::unique_ptr<Message> message);

  Client& client_;
  const ConsumerSettings& settings_;
  std::map<PartitionId, Cursor> cursors_;
  std::set<std::int32_t> busy_brokers_;  // Each has one Fetch in flight.
  bool is_rebalancing_ = false;
  std::size_t fetches_ = 0;
};

}  // namespace wt::rdkafka
