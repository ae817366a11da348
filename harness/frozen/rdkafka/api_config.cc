// The C API for configuration objects. It needs no run.
#include <cstdlib>
#include <cstring>

#include "harness/frozen/rdkafka/config.h"

namespace wt::rdkafka {
namespace {

rd_kafka_conf_res_t set_value(Values& values, const char* name, const char* value, char* problem,
                              size_t problem_size) {
  std::string sentence;
  const rd_kafka_conf_res_t result = values.set(name, value, sentence);
  if (result != RD_KAFKA_CONF_OK && problem != nullptr)
    std::snprintf(problem, problem_size, "%s", sentence.c_str());
  return result;
}

rd_kafka_conf_res_t get_value(const Values& values, const char* name, char* text, size_t* size) {
  const Property* const property = find_property(values.scope(), name);
  const char* const value = property == nullptr ? nullptr : values.get(property->name);
  if (value == nullptr) return RD_KAFKA_CONF_UNKNOWN;
  if (text != nullptr) std::snprintf(text, *size, "%s", value);
  *size = std::strlen(value) + 1;
  return RD_KAFKA_CONF_OK;
}

const char** dump_values(const Values& values, size_t* count) {
  const std::span<const Property> all = properties_of(values.scope());
  auto** const texts = static_cast<const char**>(std::calloc(2 * all.size(), sizeof(char*)));
  *count = 0;
  for (const Property& property : all) {
    const char* const value = property.type == Property::Type::alias ? nullptr : values.get(property.name);
    if (value == nullptr) continue;
    texts[(*count)++] = ::strndup(property.name.data(), property.name.size());
    texts[(*count)++] = ::strdup(value);
  }
  return texts;
}

rd_kafka_conf_res_t ignore_callback(rd_kafka_conf_t* config, const char* name) {
  config->ignored_callbacks.insert(name);
  return RD_KAFKA_CONF_OK;
}

}  // namespace
}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

rd_kafka_conf_t* rd_kafka_conf_new() {
  return hand_over(std::make_unique<rd_kafka_conf_s>());
}

void rd_kafka_conf_destroy(rd_kafka_conf_t* config) {
  delete config;
}

rd_kafka_conf_t* rd_kafka_conf_dup(const rd_kafka_conf_t* config) {
  return hand_over(std::make_unique<rd_kafka_conf_s>(*config));
}

rd_kafka_conf_t* rd_kafka_conf_dup_filter(const rd_kafka_conf_t* config, size_t count,
                                          const char** prefixes) {
  rd_kafka_conf_t* const copy = rd_kafka_conf_dup(config);
  for (const char* prefix : std::span(prefixes, count)) copy->values.erase_with_prefix(prefix);
  return copy;
}

// A name that only topics have goes to the default configuration of topics.
rd_kafka_conf_res_t rd_kafka_conf_set(rd_kafka_conf_t* config, const char* name, const char* value,
                                      char* problem, size_t problem_size) {
  if (find_property(Scope::global, name) != nullptr)
    return set_value(config->values, name, value, problem, problem_size);
  if (config->topic == nullptr) config->topic = std::make_unique<rd_kafka_topic_conf_s>();
  return rd_kafka_topic_conf_set(config->topic.get(), name, value, problem, problem_size);
}

rd_kafka_conf_res_t rd_kafka_conf_get(const rd_kafka_conf_t* config, const char* name, char* text,
                                      size_t* size) {
  const rd_kafka_conf_res_t result = get_value(config->values, name, text, size);
  if (result == RD_KAFKA_CONF_OK || config->topic == nullptr) return result;
  return get_value(config->topic->values, name, text, size);
}

const char** rd_kafka_conf_dump(rd_kafka_conf_t* config, size_t* count) {
  return dump_values(config->values, count);
}

void rd_kafka_conf_dump_free(const char** texts, size_t count) {
  for (const char* text : std::span(texts, count)) std::free(const_cast<char*>(text));
  std::free(static_cast<void*>(texts));
}

void rd_kafka_conf_properties_show(FILE* file) {
  for (const Scope scope : {Scope::global, Scope::topic}) {
    std::fprintf(file, "## %s properties\n\n", scope == Scope::global ? "Global" : "Topic");
    for (const Property& property : properties_of(scope)) {
      std::fprintf(file, "%s | %s%s%s\n", std::string(property.name).c_str(),
                   property.type == Property::Type::alias ? "alias of " : "",
                   property.preset == nullptr ? "" : property.preset,
                   property.effect == Property::Effect::simulated ? "" : " | no effect");
    }
  }
}

const char* rd_kafka_get_debug_contexts() {
  return find_property(Scope::global, "debug")->values.data();
}

void rd_kafka_conf_set_default_topic_conf(rd_kafka_conf_t* config, rd_kafka_topic_conf_t* topic) {
  if (config->topic.get() != topic) config->topic = take_over(topic);
}

rd_kafka_topic_conf_t* rd_kafka_conf_get_default_topic_conf(rd_kafka_conf_t* config) {
  return config->topic.get();
}

void rd_kafka_conf_set_events(rd_kafka_conf_t* config, int events) {
  config->values.adjust("enabled_events", std::to_string(events));
}

void rd_kafka_conf_set_opaque(rd_kafka_conf_t* config, void* opaque) {
  config->callbacks.opaque = opaque;
}

void rd_kafka_conf_set_dr_msg_cb(rd_kafka_conf_t* config, decltype(Callbacks::delivery) callback) {
  config->callbacks.delivery = callback;
}

void rd_kafka_conf_set_dr_cb(rd_kafka_conf_t* config, decltype(Callbacks::legacy_delivery) callback) {
  config->callbacks.legacy_delivery = callback;
}

void rd_kafka_conf_set_consume_cb(rd_kafka_conf_t* config, ConsumeCallback callback) {
  config->callbacks.consume = callback;
}

void rd_kafka_conf_set_rebalance_cb(rd_kafka_conf_t* config, decltype(Callbacks::rebalance) callback) {
  config->callbacks.rebalance = callback;
}

void rd_kafka_conf_set_offset_commit_cb(rd_kafka_conf_t* config, CommitCallback callback) {
  config->callbacks.commit = callback;
}

void rd_kafka_conf_set_error_cb(rd_kafka_conf_t* config, decltype(Callbacks::error) callback) {
  config->callbacks.error = callback;
}

void rd_kafka_conf_set_throttle_cb(rd_kafka_conf_t* config, decltype(Callbacks::throttle) callback) {
  config->callbacks.throttle = callback;
}

void rd_kafka_conf_set_log_cb(rd_kafka_conf_t* config, LogCallback callback) {
  config->callbacks.log = callback;
}

void rd_kafka_conf_set_stats_cb(rd_kafka_conf_t* config, decltype(Callbacks::statistics) callback) {
  config->callbacks.statistics = callback;
}

// --- what belongs to sockets, files, TLS and OAUTHBEARER is never called ---

void rd_kafka_conf_set_socket_cb(rd_kafka_conf_t* config, int (*)(int, int, int, void*)) {
  ignore_callback(config, "socket_cb");
}

void rd_kafka_conf_set_connect_cb(rd_kafka_conf_t* config,
                                  int (*)(int, const sockaddr*, int, const char*, void*)) {
  ignore_callback(config, "connect_cb");
}

void rd_kafka_conf_set_closesocket_cb(rd_kafka_conf_t* config, int (*)(int, void*)) {
  ignore_callback(config, "closesocket_cb");
}

void rd_kafka_conf_set_open_cb(rd_kafka_conf_t* config, int (*)(const char*, int, mode_t, void*)) {
  ignore_callback(config, "open_cb");
}

void rd_kafka_conf_set_resolve_cb(rd_kafka_conf_t* config,
                                  int (*)(const char*, const char*, const addrinfo*, addrinfo**, void*)) {
  ignore_callback(config, "resolve_cb");
}

void rd_kafka_conf_set_oauthbearer_token_refresh_cb(rd_kafka_conf_t* config,
                                                    void (*)(rd_kafka_t*, const char*, void*)) {
  ignore_callback(config, "oauthbearer_token_refresh_cb");
}

rd_kafka_conf_res_t rd_kafka_conf_set_ssl_cert_verify_cb(rd_kafka_conf_t* config,
                                                         int (*)(rd_kafka_t*, const char*, int32_t, int*, int,
                                                                 const char*, size_t, char*, size_t, void*)) {
  return ignore_callback(config, "ssl.certificate.verify_cb");
}

rd_kafka_conf_res_t rd_kafka_conf_set_ssl_cert(rd_kafka_conf_t* config, rd_kafka_cert_type_t,
                                               rd_kafka_cert_enc_t, const void*, size_t, char*, size_t) {
  return ignore_callback(config, "ssl_certificate");
}

// --- topics ---

rd_kafka_topic_conf_t* rd_kafka_topic_conf_new() {
  return hand_over(std::make_unique<rd_kafka_topic_conf_s>());
}

rd_kafka_topic_conf_t* rd_kafka_topic_conf_dup(const rd_kafka_topic_conf_t* config) {
  return hand_over(std::make_unique<rd_kafka_topic_conf_s>(*config));
}

void rd_kafka_topic_conf_destroy(rd_kafka_topic_conf_t* config) {
  delete config;
}

rd_kafka_conf_res_t rd_kafka_topic_conf_set(rd_kafka_topic_conf_t* config, const char* name,
                                            const char* value, char* problem, size_t problem_size) {
  constexpr std::string_view kPrefix = "topic.";
  if (std::string_view(name).starts_with(kPrefix)) name += kPrefix.size();
  return set_value(config->values, name, value, problem, problem_size);
}

rd_kafka_conf_res_t rd_kafka_topic_conf_get(const rd_kafka_topic_conf_t* config, const char* name, char* text,
                                            size_t* size) {
  return get_value(config->values, name, text, size);
}

const char** rd_kafka_topic_conf_dump(rd_kafka_topic_conf_t* config, size_t* count) {
  return dump_values(config == nullptr ? Values(Scope::topic) : config->values, count);
}

void rd_kafka_topic_conf_set_opaque(rd_kafka_topic_conf_t* config, void* opaque) {
  config->opaque = opaque;
}

void rd_kafka_topic_conf_set_partitioner_cb(rd_kafka_topic_conf_t* config, Partitioner partitioner) {
  config->partitioner = partitioner;
}

}  // extern "C"
#pragma GCC visibility pop
