#include "harness/frozen/rdkafka/polling.h"

#include <cstdlib>
#include <cstring>

#include "harness/frozen/rdkafka/fetcher.h"
#include "harness/frozen/rdkafka/group.h"
#include "harness/frozen/rdkafka/producer.h"

namespace wt::rdkafka {
namespace {

// max.poll.interval.ms does not run while a poll is waiting.
class Polling {
 public:
  Polling(Client& client, TimeNs deadline_ns) : client_(client), blocks_(deadline_ns > client.now()) {
    client.blocking_polls += blocks_ ? 1 : 0;
    client.yields = false;
    if (client.group != nullptr) client.group->on_poll();
  }
  Polling(const Polling&) = delete;
  Polling& operator=(const Polling&) = delete;
  ~Polling() {
    client_.blocking_polls -= blocks_ ? 1 : 0;
    client_.polled_ns = client_.now();
  }

  // Returns false after the deadline or a yield.
  bool await_event(Queue& queue, bool takes_records, TimeNs deadline_ns) const {
    Scheduler& scheduler = client_.scheduler();
    const auto is_ready = [&] { return queue.has_event(takes_records) || queue.yield_flag(); };
    if (blocks_) scheduler.current().empty_polls = 0;
    if (!blocks_ && !is_ready()) note_empty_poll(scheduler);
    return scheduler.wait(is_ready, deadline_ns) && !std::exchange(queue.yield_flag(), false);
  }

 private:
  Client& client_;
  const bool blocks_;
};

std::unique_ptr<Event> take_event(Queue& queue, bool takes_records) {
  std::unique_ptr<Event> event = queue.pop(takes_records);
  if (event == nullptr) return nullptr;
  event->give_to_caller();
  const Event::Kind kind = event->kind;
  if (event->cursor != nullptr) event->client.fetcher->on_taken(*event);
  if (kind == Event::Kind::record || kind == Event::Kind::delivery || kind == Event::Kind::rebalance)
    note_progress(event->client.scheduler());
  return event;
}

void serve_delivery(std::unique_ptr<Event> event, Queue& queue) {
  Client& client = event->client;
  const Callbacks& callbacks = client.config->callbacks;
  while (!event->messages.empty()) {
    Message& message = *event->messages.front();
    if (callbacks.delivery != nullptr) {
      callbacks.delivery(&client, &message, callbacks.opaque);
    } else if (callbacks.legacy_delivery != nullptr) {
      callbacks.legacy_delivery(&client, message.payload, message.len, message.err, callbacks.opaque,
                                message._private);
    }
    event->messages.pop_front();
    if (client.yields && !event->messages.empty()) {
      event->disown();
      return queue.push_front(std::move(event));
    }
  }
}

// A callback that returns 1 keeps the text.
void serve_statistics(const Event& event) {
  const Callbacks& callbacks = event.client.config->callbacks;
  if (callbacks.statistics == nullptr) return;
  char* const text = ::strdup(event.text.c_str());
  if (callbacks.statistics(&event.client, text, event.text.size(), callbacks.opaque) != 1) std::free(text);
}

void serve_event(std::unique_ptr<Event> event, Queue& queue) {
  Client& client = event->client;
  const Callbacks& callbacks = client.config->callbacks;
  switch (event->kind) {
    case Event::Kind::delivery:
      return serve_delivery(std::move(event), queue);
    case Event::Kind::consumer_error:
    case Event::Kind::error:
      if (callbacks.error == nullptr) return client.log(kLogError, "ERROR", event->text);
      return callbacks.error(&client, event->error, event->text.c_str(), callbacks.opaque);
    case Event::Kind::rebalance:
      if (callbacks.rebalance == nullptr) return client.group->give_up_assignment();
      return callbacks.rebalance(&client, event->error, event->partitions.get(), callbacks.opaque);
    case Event::Kind::commit:
      if (event->callback == nullptr) return;
      return event->callback(&client, event->error, event->partitions.get(), event->opaque);
    case Event::Kind::statistics:
      return serve_statistics(*event);
    case Event::Kind::log:
      if (callbacks.log == nullptr) return;
      return callbacks.log(&client, event->number, event->facility, event->text.c_str());
    case Event::Kind::throttle:
      return callbacks.throttle(&client, event->text.c_str(), event->broker, event->number, callbacks.opaque);
    case Event::Kind::record:
    case Event::Kind::marker:
      return;
  }
}

bool is_message(const Event& event) {
  return event.kind == Event::Kind::record || event.kind == Event::Kind::consumer_error;
}

// It makes the producer send without waiting for linger.ms.
class Flushing {
 public:
  explicit Flushing(Client& client) : producer_(*client.producer) { producer_.begin_flush(); }
  Flushing(const Flushing&) = delete;
  Flushing& operator=(const Flushing&) = delete;
  ~Flushing() { producer_.end_flush(); }

 private:
  Producer& producer_;
};

}  // namespace

int serve_callbacks(Client& client, Queue& queue, TimeNs deadline_ns, ConsumeCallback consume, void* opaque,
                    int max_events) {
  const Polling polling(client, deadline_ns);
  const bool takes_records = consume != nullptr;
  if (!polling.await_event(queue, takes_records, deadline_ns)) return 0;
  int served = 0;
  // What the callbacks themselves cause waits for the next poll.
  for (std::size_t left = queue.size();
       left > 0 && !client.yields && (max_events == 0 || served < max_events); --left) {
    std::unique_ptr<Event> event = take_event(queue, takes_records);
    if (event == nullptr) break;
    if (event->kind != Event::Kind::marker) ++served;
    if (takes_records && is_message(*event)) {
      consume(event->messages.front().get(), opaque);
    } else {
      serve_event(std::move(event), queue);
    }
  }
  return served;
}

rd_kafka_message_t* poll_message(Client& client, Queue& queue, TimeNs deadline_ns) {
  const Polling polling(client, deadline_ns);
  while (!client.yields && polling.await_event(queue, true, deadline_ns)) {
    std::unique_ptr<Event> event = take_event(queue, true);
    if (is_message(*event)) {
      set_last_error(kOk);
      return hand_over(std::move(event->messages.front()));
    }
    serve_event(std::move(event), queue);
  }
  set_last_error(client.yields ? RD_KAFKA_RESP_ERR__INTR : RD_KAFKA_RESP_ERR__TIMED_OUT);
  return nullptr;
}

Event* poll_event(Client& client, Queue& queue, TimeNs deadline_ns) {
  const Polling polling(client, deadline_ns);
  while (polling.await_event(queue, true, deadline_ns)) {
    std::unique_ptr<Event> event = take_event(queue, true);
    if (event->kind == Event::Kind::marker || event->kind == Event::Kind::throttle) {
      serve_event(std::move(event), queue);
      continue;
    }
    if (event->error == RD_KAFKA_RESP_ERR__FATAL && event->kind != Event::Kind::commit) {
      event->is_fatal = true;
      event->error = event->client.fatal_error.code;
    }
    return event.release();
  }
  return nullptr;
}

// With delivery reports as events, somebody else has to poll for them.
bool flush(Client& client, TimeNs deadline_ns) {
  const Flushing flushing(client);
  const Callbacks& callbacks = client.config->callbacks;
  const bool serves = (client.settings.events & RD_KAFKA_EVENT_DR) == 0 || callbacks.delivery != nullptr ||
                      callbacks.legacy_delivery != nullptr;
  Queue& queue = *client.main_queue;
  const auto has_event = [&] { return serves && queue.has_event(false); };
  const auto is_flushed = [&] { return client.producer->backlog().messages == 0; };
  if (deadline_ns <= client.now() && !has_event() && !is_flushed()) note_empty_poll(client.scheduler());
  client.yields = false;
  do {
    if (has_event()) serve_callbacks(client, queue, client.now(), nullptr, nullptr);
    if (is_flushed() && !has_event()) return true;
  } while (!client.yields &&
           client.scheduler().wait([&] { return has_event() || is_flushed(); }, deadline_ns));
  return false;
}

Code close_consumer(Client& client) {
  if (client.group == nullptr) return RD_KAFKA_RESP_ERR__UNKNOWN_GROUP;
  Group& group = *client.group;
  if (group.is_closed()) return RD_KAFKA_RESP_ERR__DESTROY;
  if (client.fatal_error) return RD_KAFKA_RESP_ERR__FATAL;
  group.close();
  Queue& queue = *client.consumer_queue;
  while (client.scheduler().wait([&] { return queue.has_event(true) || group.is_closed(); }, kNever_ns)) {
    std::unique_ptr<Event> event = take_event(queue, true);
    if (event == nullptr) return kOk;
    if (!is_message(*event)) serve_event(std::move(event), queue);
  }
  return RD_KAFKA_RESP_ERR__TIMED_OUT;
}

}  // namespace wt::rdkafka
