// The C API for handles, topics, logs and memory.
#include <cstdlib>
#include <cstring>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/group.h"
#include "harness/frozen/rdkafka/polling.h"
#include "harness/frozen/rdkafka/producer.h"

namespace wt::rdkafka {
namespace {

constexpr int kEmulatedVersion = 0x020002ff;
constexpr std::size_t kMaxTopicName_bytes = 512;

// Returns the sentence of the first one that a strict cluster refuses.
std::string warn_of(ClientPort& port, const std::vector<std::string>& properties) {
  for (const std::string& name : properties) {
    std::string message =
        absl::StrCat("The librdkafka property '", name, "' has no effect in wavetank::rdkafka.");
    if (!port.warn("librdkafka " + name, message)) return message;
  }
  return {};
}

std::vector<std::string> properties_without_effect(const rd_kafka_conf_s& config, bool requires_sasl) {
  std::vector<std::string> names = config.values.ignored();
  names.insert(names.end(), config.ignored_callbacks.begin(), config.ignored_callbacks.end());
  if (config.topic != nullptr) {
    for (std::string& name : config.topic->values.ignored()) names.push_back(std::move(name));
  }
  const std::string protocol = config.values.text("security.protocol");
  if (protocol != "plaintext" && !requires_sasl) names.emplace_back("security.protocol");
  if (protocol.starts_with("sasl") && requires_sasl && config.values.text("sasl.mechanisms") != "PLAIN")
    names.emplace_back("sasl.mechanisms");
  return names;
}

// After a failure the caller still has its configuration, as it was.
Client* create_client(rd_kafka_type_t type, rd_kafka_conf_t* given, char* problem, size_t problem_size) {
  Scheduler& scheduler = *Scheduler::existing();
  auto config =
      given != nullptr ? std::make_unique<rd_kafka_conf_s>(*given) : std::make_unique<rd_kafka_conf_s>();
  if (type == RD_KAFKA_CONSUMER &&
      absl::EqualsIgnoreCase(config->values.text("group.protocol"), "consumer")) {
    scheduler.port().note_failure("rdkafka.unimplemented",
                                  "wavetank::rdkafka does not implement group.protocol=consumer, whose "
                                  "rebalances differ from the classic ones.");
  }
  std::string sentence = complete_config(*config, type);
  if (sentence.empty() && !scheduler.has_failed())
    sentence =
        warn_of(scheduler.port(), properties_without_effect(*config, scheduler.port().requires_sasl()));
  if (!sentence.empty()) {
    if (problem != nullptr) std::snprintf(problem, problem_size, "%s", sentence.c_str());
    set_last_error(RD_KAFKA_RESP_ERR__INVALID_ARG);
    return nullptr;
  }
  delete given;
  if (!scheduler.in_service()) scheduler.port().begin_faults();
  if (problem != nullptr && problem_size > 0) *problem = '\0';
  set_last_error(kOk);
  return hand_over(std::make_unique<Client>(scheduler, type, std::move(config)));
}

Topic* open_topic(Client& client, const char* name, const rd_kafka_topic_conf_s* config) {
  if (name == nullptr || std::strlen(name) > kMaxTopicName_bytes) return nullptr;
  if (config == nullptr || client.topology.find_topic(name) != nullptr) return &client.topology.topic(name);
  std::string problem =
      client.producer != nullptr ? check_topic_config(*config, *client.config) : std::string();
  if (problem.empty()) problem = warn_of(client.scheduler().port(), config->values.ignored());
  if (problem.empty()) return &client.topology.add_topic(name, *config);
  client.log(kLogError, "TOPICCONF", problem);
  return nullptr;
}

int destroy_client(Client* client, int flags) {
  if (client->group != nullptr && (flags & RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE) == 0)
    close_consumer(*client);
  if (client->producer != nullptr && client->producer->backlog().messages > 0) {
    client->log(kLogWarning, "TERMINATE",
                absl::StrCat("The producer is destroyed with ", client->producer->backlog().messages,
                             " messages that were not flushed"));
  }
  if (client->taken_messages.use_count() > 1) {
    client->scheduler().port().note_failure(
        "rdkafka.destroy", absl::StrCat(client->scheduler().current().name,
                                        " called rd_kafka_destroy before it had destroyed all messages and "
                                        "events of that consumer. librdkafka never returns from that call."));
  }
  if (client->referring_lists.use_count() > 1) {
    client->scheduler().port().note_failure(
        "rdkafka.destroy",
        absl::StrCat(client->scheduler().current().name,
                     " called rd_kafka_destroy before it had destroyed each partition list that it got from "
                     "rd_kafka_assignment, or passed to pause, resume or store offsets. librdkafka never "
                     "returns from that call."));
  }
  delete client;
  return 0;
}

}  // namespace
}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

int rd_kafka_version() {
  return kEmulatedVersion;
}

const char* rd_kafka_version_str() {
  return "2.0.2";
}

rd_kafka_t* rd_kafka_new(rd_kafka_type_t type, rd_kafka_conf_t* config, char* problem, size_t problem_size) {
  if (problem != nullptr) {
    std::snprintf(
        problem, problem_size, "%s",
        Scheduler::of_thread() == nullptr ? outside_message(__func__).c_str() : "The run has failed.");
  }
  return Call(__func__, CallKind::other, nullptr, false).run<Client*>(nullptr, [&] {
    return create_client(type, config, problem, problem_size);
  });
}

// A handle that has outlived its run or its process is gone already.
void rd_kafka_destroy_flags(rd_kafka_t* client, int flags) {
  const Scheduler* const scheduler = Scheduler::existing();
  if (scheduler == nullptr) return (void)Scheduler::report_foreign_call("rd_kafka_destroy");
  if (std::find(scheduler->workers().begin(), scheduler->workers().end(), client) ==
      scheduler->workers().end())
    return;
  call_or(0, "rd_kafka_destroy", CallKind::other, client, [&] { return destroy_client(client, flags); });
}

void rd_kafka_destroy(rd_kafka_t* client) {
  rd_kafka_destroy_flags(client, 0);
}

int rd_kafka_wait_destroyed(int /*timeout_ms*/) {
  const Scheduler* const scheduler = Scheduler::existing();
  const auto is_own = [scheduler](const Worker* client) {
    return &client->process() == &scheduler->current();
  };
  if (scheduler == nullptr || std::none_of(scheduler->workers().begin(), scheduler->workers().end(), is_own))
    return 0;
  return set_last_error(RD_KAFKA_RESP_ERR__TIMED_OUT);
}

int rd_kafka_thread_cnt() {
  return 0;
}

const char* rd_kafka_name(const rd_kafka_t* client) {
  return client->name.c_str();
}

rd_kafka_type_t rd_kafka_type(const rd_kafka_t* client) {
  return client->type;
}

void* rd_kafka_opaque(const rd_kafka_t* client) {
  return client->config->callbacks.opaque;
}

const rd_kafka_conf_t* rd_kafka_conf(rd_kafka_t* client) {
  return client->config.get();
}

rd_kafka_topic_conf_t* rd_kafka_default_topic_conf_dup(rd_kafka_t* client) {
  return rd_kafka_topic_conf_dup(client->config->topic.get());
}

int rd_kafka_brokers_add(rd_kafka_t* /*client*/, const char* list) {
  return *list == '\0' ? 0 : 1 + static_cast<int>(std::count(list, list + std::strlen(list), ','));
}

rd_kafka_error_t* rd_kafka_sasl_set_credentials(rd_kafka_t* client, const char* user, const char* password) {
  return call_for_error(__func__, CallKind::other, client, [&]() -> Failure {
    if (user == nullptr || password == nullptr) return {RD_KAFKA_RESP_ERR__INVALID_ARG};
    client->settings.user = user;
    client->settings.password = password;
    return {};
  });
}

rd_kafka_resp_err_t rd_kafka_fatal_error(rd_kafka_t* client, char* text, size_t size) {
  return Call(__func__, CallKind::query, client).run(RD_KAFKA_RESP_ERR__FATAL, [&] {
    if (text != nullptr && client->fatal_error)
      std::snprintf(text, size, "%s", client->fatal_error.text.c_str());
    return client->fatal_error.code;
  });
}

rd_kafka_resp_err_t rd_kafka_test_fatal_error(rd_kafka_t* client, rd_kafka_resp_err_t code,
                                              const char* reason) {
  return call_for_code(__func__, CallKind::other, client, [&] {
    if (client->fatal_error) return RD_KAFKA_RESP_ERR__PREV_IN_PROGRESS;
    client->set_fatal_error(code, absl::StrCat("test_fatal_error: ", reason));
    return kOk;
  });
}

int rd_kafka_poll(rd_kafka_t* client, int timeout_ms) {
  return call_or(0, __func__, CallKind::poll, client, [&] {
    const Callbacks& callbacks = client->config->callbacks;
    return serve_callbacks(*client, *client->main_queue, client->deadline_after(timeout_ms),
                           callbacks.consume, callbacks.opaque);
  });
}

void rd_kafka_yield(rd_kafka_t* client) {
  client->yields = true;
}

int rd_kafka_outq_len(rd_kafka_t* client) {
  return call_or(0, __func__, CallKind::query, client, [&] {
    const std::int64_t messages = client->producer != nullptr ? client->producer->backlog().messages : 0;
    return static_cast<int>(messages) + static_cast<int>(client->main_queue->size());
  });
}

// --- topics ---

rd_kafka_topic_t* rd_kafka_topic_new(rd_kafka_t* client, const char* name, rd_kafka_topic_conf_t* config) {
  return call_or<Topic*>(nullptr, __func__, CallKind::other, client, [&] {
    Topic* const topic = open_topic(*client, name, take_over(config).get());
    if (topic == nullptr) set_last_error(RD_KAFKA_RESP_ERR__INVALID_ARG);
    return topic;
  });
}

// A client keeps its topics for as long as it lives.
void rd_kafka_topic_destroy(rd_kafka_topic_t* /*topic*/) {}

const char* rd_kafka_topic_name(const rd_kafka_topic_t* topic) {
  return topic->name.c_str();
}

void* rd_kafka_topic_opaque(const rd_kafka_topic_t* topic) {
  return topic->opaque;
}

int rd_kafka_topic_partition_available(const rd_kafka_topic_t* topic, int32_t partition) {
  return topic->leader_of(partition) >= 0;
}

// --- logs ---

void rd_kafka_set_log_level(rd_kafka_t* client, int level) {
  client->settings.log_level = level;
}

void rd_kafka_set_logger(rd_kafka_t* client, LogCallback callback) {
  client->config->callbacks.log = callback;
}

void rd_kafka_log_print(const rd_kafka_t* client, int level, const char* facility, const char* text) {
  std::fprintf(stderr, "%%%d|%s|%s| %s\n", level, facility, client == nullptr ? "" : client->name.c_str(),
               text);
}

// --- memory ---

void* rd_kafka_mem_malloc(rd_kafka_t* /*client*/, size_t size) {
  return std::malloc(size);
}

void* rd_kafka_mem_calloc(rd_kafka_t* /*client*/, size_t count, size_t size) {
  return std::calloc(count, size);
}

void rd_kafka_mem_free(rd_kafka_t* /*client*/, void* memory) {
  std::free(memory);
}

}  // extern "C"
#pragma GCC visibility pop
