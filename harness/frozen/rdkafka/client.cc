#include "harness/frozen/rdkafka/client.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "harness/frozen/rdkafka/fetcher.h"
#include "harness/frozen/rdkafka/group.h"
#include "harness/frozen/rdkafka/producer.h"

using namespace wt::rdkafka;

namespace {

const char* type_name(rd_kafka_type_t type) {
  return type == RD_KAFKA_PRODUCER ? "producer" : "consumer";
}

std::string in_quotes(const std::string& text) {
  return absl::StrCat("\"", absl::StrReplaceAll(text, {{"\\", "\\\\"}, {"\"", "\\\""}}), "\"");
}

}  // namespace

rd_kafka_s::rd_kafka_s(Scheduler& scheduler, rd_kafka_type_t of_type, std::unique_ptr<rd_kafka_conf_s> from)
    : Worker(scheduler),
      type(of_type),
      config(std::move(from)),
      settings(settings_of(*config)),
      name(absl::StrCat(settings.client_id, "#", type_name(type), "-", scheduler.next_client_number())),
      random(scheduler.port().seed() ^ (scheduler.clients_created() << 32)),
      topology(*this),
      polled_ns(now()),
      created_ns_(now()),
      statistics_at_ns_(now() + settings.statistics_interval_ns) {
  if (config->topic == nullptr) config->topic = std::make_unique<rd_kafka_topic_conf_s>();
  if (type == RD_KAFKA_PRODUCER) producer = std::make_unique<Producer>(*this);
  if (type == RD_KAFKA_CONSUMER) fetcher = std::make_unique<Fetcher>(*this);
  if (type == RD_KAFKA_CONSUMER && !settings.consumer.group_id.empty()) {
    group = std::make_unique<Group>(*this);
    scheduler.note_member_client_id(settings.client_id);
  }
}

// The user may keep a queue, or have forwarded it to another client.
rd_kafka_s::~rd_kafka_s() {
  for (Queue* queue : {main_queue.get(), consumer_queue.get(), log_queue.get()})
    queue->erase_if([this](const Event& event) { return &event.client == this; });
}

void rd_kafka_s::work() {
  if (std::exchange(is_working_, true)) return;
  const Scheduler::Background background(scheduler());
  clear_wake();
  topology.receive();
  if (producer != nullptr) producer->work();
  if (group != nullptr) group->work();
  if (fetcher != nullptr) fetcher->work();
  std::erase_if(exchanges_, [](const std::weak_ptr<std::function<void()>>& exchange) {
    const std::shared_ptr<std::function<void()>> try_to_send = exchange.lock();
    if (try_to_send != nullptr) (*try_to_send)();
    return try_to_send == nullptr;
  });
  topology.work();
  if (settings.statistics_interval_ns > 0 && is_due(statistics_at_ns_)) report_statistics();
  is_working_ = false;
}

std::string rd_kafka_s::unfinished_work() const {
  if (fatal_error) return {};
  if (producer != nullptr) return producer->unfinished_work();
  const std::string of_group = group != nullptr ? group->unfinished_work() : std::string();
  return of_group.empty() ? fetcher->unfinished_work() : of_group;
}

bool rd_kafka_s::can_be_fenced() const {
  return settings.producer.transactional_id || (group != nullptr && !group->subscription().empty());
}

bool rd_kafka_s::is_due(wt::TimeNs time_ns) {
  if (time_ns <= now()) return true;
  wake_at(time_ns);
  return false;
}

wt::TimeNs rd_kafka_s::deadline_after(int timeout_ms) const {
  return timeout_ms < 0 ? wt::kNever_ns : now() + wt::from_ms(timeout_ms);
}

bool rd_kafka_s::pause_before_retry(wt::DurationNs pause_ns, wt::TimeNs deadline_ns) {
  scheduler().sleep_until(std::min(deadline_ns, now() + pause_ns));
  return now() < deadline_ns && !scheduler().has_failed() && !scheduler().in_background();
}

// --- reports to the user ---

void rd_kafka_s::push(Queue& queue, std::unique_ptr<Event> event) {
  ++process().events;
  queue.push(std::move(event));
}

// Without a callback nothing is printed, because a campaign would repeat it in hundreds of runs.
void rd_kafka_s::log(int level, const char* facility, const std::string& text) {
  constexpr std::size_t kMaxQueuedLines = 10'000;
  if (level > settings.log_level) return;
  if (!settings.queues_logs) {
    if (config->callbacks.log != nullptr) config->callbacks.log(this, level, facility, text.c_str());
    return;
  }
  auto event = std::make_unique<Event>(Event::Kind::log, *this);
  event->number = level;
  event->facility = facility;
  event->text = text;
  if (log_queue->size() < kMaxQueuedLines) push(*log_queue, std::move(event));
}

void rd_kafka_s::report_error(Code code, const std::string& text) {
  auto event = std::make_unique<Event>(Event::Kind::error, *this);
  event->error = code;
  event->text = text;
  push(*main_queue, std::move(event));
}

// The end of a throttle is reported too.
void rd_kafka_s::report_throttle(std::int32_t broker, std::int32_t time_ms) {
  const bool was_throttled = std::exchange(last_throttle_ms_, time_ms) > 0;
  if (config->callbacks.throttle == nullptr || (time_ms == 0 && !was_throttled)) return;
  auto event = std::make_unique<Event>(Event::Kind::throttle, *this);
  event->broker = broker;
  event->text = absl::StrCat("broker/", broker);
  event->number = time_ms;
  push(*main_queue, std::move(event));
}

void rd_kafka_s::set_fatal_error(Code code, const std::string& text) {
  if (fatal_error) return;
  fatal_error = {code, text, Failure::Class::fatal};
  const std::string report = absl::StrCat("Fatal error: ", rd_kafka_err2str(code), ": ", text);
  log(0, "FATAL", report);
  if (group != nullptr) {
    fetcher->report_error(RD_KAFKA_RESP_ERR__FATAL, report);
  } else {
    report_error(RD_KAFKA_RESP_ERR__FATAL, report);
  }
  wake();
}

void rd_kafka_s::report_statistics() {
  statistics_at_ns_ = now() + settings.statistics_interval_ns;
  wake_at(statistics_at_ns_);
  if ((settings.events & RD_KAFKA_EVENT_STATS) == 0) return;
  const Backlog backlog = producer != nullptr ? producer->backlog() : Backlog();
  auto event = std::make_unique<Event>(Event::Kind::statistics, *this);
  event->text = absl::StrCat(
      R"({"name":)", in_quotes(name), R"(,"client_id":)", in_quotes(settings.client_id), R"(,"type":")",
      type_name(type), R"(","ts":)", (now() - scheduler().port().began_ns()) / wt::kMicrosecond_ns,
      R"(,"time":)", now() / wt::kSecond_ns, R"(,"age":)", (now() - created_ns_) / wt::kMicrosecond_ns,
      R"(,"replyq":)", main_queue->size(), R"(,"msg_cnt":)", backlog.messages, R"(,"msg_size":)",
      backlog.bytes, R"(,"brokers":{},"topics":{}})");
  push(*main_queue, std::move(event));
}

rd_kafka_error_t* wt::rdkafka::call_for_error(const char* function, CallKind kind, const Client* client,
                                              const std::function<Failure()>& body) {
  bool is_refused = true;
  rd_kafka_error_t* const error = call_or<rd_kafka_error_t*>(nullptr, function, kind, client, [&] {
    is_refused = false;
    return to_error(body());
  });
  if (!is_refused) return error;
  return to_error(
      {RD_KAFKA_RESP_ERR__FATAL, "The run has failed, or this thread has none.", Failure::Class::fatal});
}
