// A handle of the C API. Its parts are state machines that never wait: work() lets each of them send what has
// become possible, and a part that has to wait for some time asks is_due().
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/frozen/rdkafka/call.h"
#include "harness/frozen/rdkafka/config.h"
#include "harness/frozen/rdkafka/queue.h"
#include "harness/frozen/rdkafka/topology.h"
#include "sim/kernel/random.h"

namespace wt::rdkafka {

class Fetcher;
class Group;
class Producer;

// These are levels of syslog.
inline constexpr int kLogError = 3;
inline constexpr int kLogWarning = 4;

// Returns the connection for a request, or null. It may instead give up by setting the code.
using Route = std::function<Connection*(Code& refusal)>;

}  // namespace wt::rdkafka

struct rd_kafka_s final : wt::rdkafka::Worker {
  using Code = wt::rdkafka::Code;

  // The configuration must be complete.
  rd_kafka_s(wt::rdkafka::Scheduler& scheduler, rd_kafka_type_t of_type,
             std::unique_ptr<rd_kafka_conf_s> from);
  rd_kafka_s(const rd_kafka_s&) = delete;
  ~rd_kafka_s() override;

  void work() override;
  std::string unfinished_work() const override;
  bool can_be_fenced() const override;

  // --- time ---
  wt::TimeNs now() const { return scheduler().now(); }
  // If the time has not come, the client wakes up then.
  bool is_due(wt::TimeNs time_ns);
  // Has work() called again at this instant, because some state has changed.
  void wake() { wake_at(now()); }
  // Sends what a call has caused before the call returns, so that a crash right after it does not undo the
  // call.
  void work_now() {
    wake();
    if (!process().is_frozen()) work();
  }
  // A negative timeout never ends.
  wt::TimeNs deadline_after(int timeout_ms) const;
  // Lets the calling process wait, and returns whether it has time for another try.
  bool pause_before_retry(wt::DurationNs pause_ns, wt::TimeNs deadline_ns);

  // Sends one request for the calling process, and waits for the response.
  template <class Response>
  Code exchange(const wt::rdkafka::Route& route, wt::rdkafka::Api api, const void* request,
                Response& response, wt::TimeNs deadline_ns);

  // --- reports to the user ---
  void push(wt::rdkafka::Queue& queue, std::unique_ptr<wt::rdkafka::Event> event);
  void log(int level, const char* facility, const std::string& text);
  void report_error(Code code, const std::string& text);
  void report_throttle(std::int32_t broker, std::int32_t time_ms);
  // Only the first fatal error of a client counts.
  void set_fatal_error(Code code, const std::string& text);

  const rd_kafka_type_t type;
  const std::unique_ptr<rd_kafka_conf_s> config;
  wt::rdkafka::Settings settings;
  const std::string name;
  wt::RandomStream random;
  const std::shared_ptr<wt::rdkafka::Queue> main_queue = std::make_shared<wt::rdkafka::Queue>();
  const std::shared_ptr<wt::rdkafka::Queue> consumer_queue = std::make_shared<wt::rdkafka::Queue>();
  const std::shared_ptr<wt::rdkafka::Queue> log_queue = std::make_shared<wt::rdkafka::Queue>();
  wt::rdkafka::Topology topology;
  std::unique_ptr<wt::rdkafka::Producer> producer;  // A consumer has none.
  std::unique_ptr<wt::rdkafka::Fetcher> fetcher;    // A producer has none.
  std::unique_ptr<wt::rdkafka::Group> group;        // Only a consumer with a group.id has one.
  wt::rdkafka::Failure fatal_error;

  // Each fetched message that the user holds has a copy.
  const std::shared_ptr<void> taken_messages = std::make_shared<char>();
  // The same for lists of partitions (PartitionList::consumer).
  const std::shared_ptr<void> referring_lists = std::make_shared<char>();
  bool yields = false;  // A callback has called rd_kafka_yield().
  int blocking_polls = 0;
  wt::TimeNs polled_ns;

 private:
  void report_statistics();

  std::vector<std::weak_ptr<std::function<void()>>> exchanges_;
  bool is_working_ = false;
  const wt::TimeNs created_ns_;
  wt::TimeNs statistics_at_ns_;
  std::int32_t last_throttle_ms_ = 0;
};

template <class Response>
wt::rdkafka::Code rd_kafka_s::exchange(const wt::rdkafka::Route& route, wt::rdkafka::Api api,
                                       const void* request, Response& response, wt::TimeNs deadline_ns) {
  struct Outcome {
    bool is_sent = false;
    std::optional<Code> code;
    Response response;
  };
  const auto outcome = std::make_shared<Outcome>();
  const auto try_to_send = std::make_shared<std::function<void()>>([&] {
    if (outcome->is_sent || outcome->code) return;
    Code refusal = wt::rdkafka::kOk;
    wt::rdkafka::Connection* const connection = route(refusal);
    if (refusal != wt::rdkafka::kOk) outcome->code = refusal;
    if (connection == nullptr || outcome->code) return;
    outcome->is_sent = true;
    connection->send<Response>(api, request, [outcome](Code code, const Response& received) {
      outcome->code = code;
      outcome->response = received;
    });
  });
  exchanges_.push_back(try_to_send);
  wake();
  if (!scheduler().wait([&] { return outcome->code.has_value(); }, deadline_ns))
    return RD_KAFKA_RESP_ERR__TIMED_OUT;
  response = std::move(outcome->response);
  return *outcome->code;
}

namespace wt::rdkafka {

using Client = rd_kafka_s;

// Outside a run the topic may be gone, and the call is refused anyway.
inline Client* client_of(const Topic* topic) {
  return Scheduler::existing() == nullptr ? nullptr : topic->client;
}

// Each of these runs the body of a function of the C API as a Call. They differ in what a refusal returns.
template <class Result, class Body>
Result call_or(Result refusal, const char* function, CallKind kind, const Client* client, const Body& body) {
  return Call(function, kind, client).run(refusal, body);
}

template <class Body>
Code call_for_code(const char* function, CallKind kind, const Client* client, const Body& body) {
  return call_or(RD_KAFKA_RESP_ERR__FATAL, function, kind, client, body);
}

// The body returns a Failure.
rd_kafka_error_t* call_for_error(const char* function, CallKind kind, const Client* client,
                                 const std::function<Failure()>& body);

}  // namespace wt::rdkafka
