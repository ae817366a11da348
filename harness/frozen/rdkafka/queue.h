// The events that a client has for the user's code, and the queues in which they wait to be polled.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "harness/frozen/rdkafka/message.h"
#include "harness/frozen/rdkafka/partition_list.h"

namespace wt::rdkafka {
struct Cursor;
}

struct rd_kafka_op_s final : wt::rdkafka::Owned {
  enum class Kind : std::uint8_t {
    delivery,
    record,
    marker,  // It is the end of a transaction, which moves the position and is never shown.
    consumer_error,
    error,
    rebalance,
    commit,
    statistics,
    log,
    throttle,
  };

  rd_kafka_op_s(Kind of_kind, rd_kafka_t& of_client) : kind(of_kind), client(of_client) {}

  Kind kind;
  rd_kafka_t& client;
  wt::rdkafka::Code error = wt::rdkafka::kOk;
  bool is_fatal = false;
  std::string text;
  wt::rdkafka::Messages messages;  // A delivery has several, and a record, marker or consumer error has one.
  std::size_t messages_shown = 0;
  wt::rdkafka::Cursor* cursor = nullptr;  // It is set for whatever was fetched.
  std::unique_ptr<wt::rdkafka::PartitionList> partitions;
  wt::rdkafka::CommitCallback callback = nullptr;
  void* opaque = nullptr;
  const char* facility = "";
  int number = 0;  // It is the level of a log line, or the time of a throttle in milliseconds.
  std::int32_t broker = -1;
};

namespace wt::rdkafka {

using Event = rd_kafka_op_s;

class Queue {
 public:
  // A queue that is forwarded has no events of its own. All functions act on the end of the chain.
  void forward_to(std::shared_ptr<Queue> destination);
  void push(std::unique_ptr<Event> event);
  void push_front(std::unique_ptr<Event> event) { target().events_.push_front(std::move(event)); }
  // A caller that can take no records leaves them in the queue.
  bool has_event(bool takes_records);
  std::unique_ptr<Event> pop(bool takes_records);
  std::size_t size() { return target().events_.size(); }
  void erase_if(const std::function<bool(const Event&)>& is_unwanted);
  // It makes one poll return without an event.
  bool& yield_flag() { return target().yields_; }

 private:
  Queue& target();

  std::deque<std::unique_ptr<Event>> events_;
  std::shared_ptr<Queue> destination_;
  bool yields_ = false;
};

}  // namespace wt::rdkafka

struct rd_kafka_queue_s final : wt::rdkafka::Owned {
  rd_kafka_t* client = nullptr;
  std::shared_ptr<wt::rdkafka::Queue> queue;
  wt::rdkafka::Cursor* cursor = nullptr;  // It is set for the queue of a partition.
};
