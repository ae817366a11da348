#include "tests/parity/programs/clients.h"

#include <array>
#include <cstdio>
#include <stdexcept>

namespace parity {
namespace {

std::string place_of(const rd_kafka_message_t& message) {
  const std::string topic = message.rkt == nullptr ? "no topic" : rd_kafka_topic_name(message.rkt);
  return topic + "[" + std::to_string(message.partition) + "]@" + std::to_string(message.offset);
}

std::string content_of(const rd_kafka_message_t& message) {
  std::string text = describe_bytes(message.payload, message.len);
  if (message.key != nullptr) text += " key " + describe_bytes(message.key, message.key_len);
  rd_kafka_headers_t* headers = nullptr;
  if (rd_kafka_message_headers(&message, &headers) == RD_KAFKA_RESP_ERR_NO_ERROR)
    text += " headers" + describe(headers);
  return text;
}

void on_delivery(rd_kafka_t*, const rd_kafka_message_t* message, void* client) {
  constexpr std::array kStatuses = {"not persisted", "possibly persisted", "persisted"};
  std::string line = "delivery of " + content_of(*message) + " to " + place_of(*message) + ": " +
                     describe(message->err) + ", " + kStatuses.at(rd_kafka_message_status(message));
  if (message->_private != nullptr) line += std::string(", opaque ") + static_cast<char*>(message->_private);
  static_cast<Client*>(client)->note(line);
}

void on_error(rd_kafka_t*, int code, const char*, void* client) {
  static_cast<Client*>(client)->note_error(static_cast<rd_kafka_resp_err_t>(code));
}

void on_rebalance(rd_kafka_t* handle, rd_kafka_resp_err_t code, rd_kafka_topic_partition_list_t* partitions,
                  void* client) {
  const bool assigns = code == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  const std::string protocol = rd_kafka_rebalance_protocol(handle);
  const std::string line = "rebalance " + protocol + " " + describe(code) + " " + describe(partitions) +
                           (rd_kafka_assignment_lost(handle) != 0 ? " lost" : "");
  std::string result;
  if (protocol != "COOPERATIVE") {
    result = describe(rd_kafka_assign(handle, assigns ? partitions : nullptr));
  } else if (assigns) {
    result = describe(rd_kafka_incremental_assign(handle, partitions));
  } else {
    result = describe(rd_kafka_incremental_unassign(handle, partitions));
  }
  static_cast<Client*>(client)->note(line + " -> " + result);
}

void on_commit(rd_kafka_t*, rd_kafka_resp_err_t code, rd_kafka_topic_partition_list_t* offsets,
               void* client) {
  static_cast<Client*>(client)->note("commit callback: " + describe(code) + " " + describe(offsets));
}

Settings joined(Settings first, const Settings& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

}  // namespace

std::string describe(rd_kafka_resp_err_t code) {
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return "ok";
  return std::string(rd_kafka_err2name(code)) + "(" + std::to_string(code) + ")";
}

std::string describe(rd_kafka_error_t* error) {
  if (error == nullptr) return "ok";
  std::string text = describe(rd_kafka_error_code(error));
  if (rd_kafka_error_is_retriable(error) != 0) text += " retriable";
  if (rd_kafka_error_txn_requires_abort(error) != 0) text += " abortable";
  if (rd_kafka_error_is_fatal(error) != 0) text += " fatal";
  rd_kafka_error_destroy(error);
  return text;
}

std::string describe(const rd_kafka_topic_partition_list_t* list) {
  if (list == nullptr) return "null";
  std::string text;
  for (int i = 0; i < list->cnt; ++i) {
    const rd_kafka_topic_partition_t& item = list->elems[i];
    text += (i == 0 ? "" : ", ") + std::string(item.topic) + "[" + std::to_string(item.partition) + "]@" +
            std::to_string(item.offset);
    if (item.metadata_size > 0) text += " metadata " + describe_bytes(item.metadata, item.metadata_size);
    if (item.err != RD_KAFKA_RESP_ERR_NO_ERROR) text += " " + describe(item.err);
  }
  return "{" + text + "}";
}

std::string describe(const rd_kafka_headers_t* headers) {
  std::string text;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; rd_kafka_header_get_all(headers, i, &name, &value, &size) == 0; ++i)
    text += " " + std::string(name) + "=" + describe_bytes(value, size);
  return text;
}

std::string describe_bytes(const void* bytes, std::size_t size) {
  if (bytes == nullptr) return "null";
  if (size > 40) return std::to_string(size) + " bytes";
  std::string text = "'";
  for (const char byte : std::string(static_cast<const char*>(bytes), size)) {
    std::array<char, 8> shown{byte};
    if (byte < ' ' || byte > '~') std::snprintf(shown.data(), shown.size(), "\\x%02x", byte & 0xff);
    text += shown.data();
  }
  return text + "'";
}

rd_kafka_conf_t* configure(const Settings& settings) {
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  std::array<char, 512> reason{};
  for (const auto& [name, value] : joined({{"bootstrap.servers", bootstrap()}}, settings)) {
    if (rd_kafka_conf_set(conf, name.c_str(), value.c_str(), reason.data(), reason.size()) == 0) continue;
    rd_kafka_conf_destroy(conf);
    throw std::runtime_error(reason.data());
  }
  return conf;
}

List list_of(const char* topic, int partition, std::int64_t offset) {
  List list(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(list.get(), topic, partition)->offset = offset;
  return list;
}

void Client::open(rd_kafka_type_t type, rd_kafka_conf_t* conf) {
  rd_kafka_conf_set_opaque(conf, this);
  rd_kafka_conf_set_error_cb(conf, on_error);
  std::array<char, 512> reason{};
  handle_ = rd_kafka_new(type, conf, reason.data(), reason.size());
  if (handle_ != nullptr) return;
  rd_kafka_conf_destroy(conf);
  throw std::runtime_error(reason.data());
}

Client::~Client() {
  if (handle_ != nullptr) rd_kafka_destroy(handle_);
}

void Client::print_event() {
  say("%s: %s", name_.c_str(), events_.front().c_str());
  events_.pop_front();
}

void Client::observe(int count) {
  for (int seen = 0; seen < count; ++seen) {
    for (int waited_ms = 0; events_.empty(); waited_ms += kStep_ms) {
      if (waited_ms >= kPatience_ms) return print("no further event came");
      poll();
    }
    print_event();
  }
}

void Client::note_error(rd_kafka_resp_err_t code) {
  if (code == RD_KAFKA_RESP_ERR__TRANSPORT || code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) {
    connection_errors_.insert(code);
  } else {
    note("error callback: " + describe(code));
  }
}

void Client::observe_connection_error(rd_kafka_resp_err_t code) {
  for (int waited_ms = 0; waited_ms < kPatience_ms && !connection_errors_.contains(code);
       waited_ms += kStep_ms)
    poll();
  print((connection_errors_.contains(code) ? "error callback: " : "no error callback: ") + describe(code));
}

void Client::observe_silence() {
  for (int i = 0; i < 8; ++i) poll();
  print("nothing more");
}

void Client::print(const std::string& line) {
  note(line);
  while (!events_.empty()) print_event();
}

void Client::print_fatal_error() {
  std::array<char, 512> reason{};
  report("fatal_error", rd_kafka_fatal_error(handle_, reason.data(), reason.size()));
}

Producer::Producer(const std::string& name, const Settings& settings) : Client(name) {
  rd_kafka_conf_t* const conf = configure(joined({{"client.id", name}}, settings));
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  open(RD_KAFKA_PRODUCER, conf);
}

void Producer::send(const char* topic, const std::string& value, int partition) {
  std::string bytes = value;
  const rd_kafka_resp_err_t code = rd_kafka_producev(
      handle(), RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(partition),
      RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_VALUE(bytes.data(), bytes.size()), RD_KAFKA_V_END);
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
    report("produce " + describe_bytes(value.data(), value.size()), code);
}

void Producer::deliver(const char* topic, const std::string& value) {
  send(topic, value);
  observe(1);
}

bool Producer::send_offset(const Client& consumer, const char* topic, std::int64_t offset) {
  const std::unique_ptr<rd_kafka_consumer_group_metadata_t, void (*)(rd_kafka_consumer_group_metadata_t*)>
      group(rd_kafka_consumer_group_metadata(consumer.handle()), rd_kafka_consumer_group_metadata_destroy);
  rd_kafka_error_t* const error = rd_kafka_send_offsets_to_transaction(
      handle(), list_of(topic, 0, offset).get(), group.get(), kPatience_ms);
  const bool succeeded = error == nullptr;
  report("send_offsets_to_transaction", error);
  return succeeded;
}

Consumer::Consumer(const std::string& name, const Settings& settings) : Client(name) {
  rd_kafka_conf_t* const conf = configure(joined({{"client.id", name},
                                                  {"group.id", "readers"},
                                                  {"auto.offset.reset", "earliest"},
                                                  {"enable.auto.commit", "false"},
                                                  {"heartbeat.interval.ms", "500"}},
                                                 settings));
  rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
  rd_kafka_conf_set_offset_commit_cb(conf, on_commit);
  open(RD_KAFKA_CONSUMER, conf);
  rd_kafka_poll_set_consumer(handle());
}

void Consumer::poll() {
  rd_kafka_message_t* const message = rd_kafka_consumer_poll(handle(), kStep_ms);
  if (message == nullptr) return;
  const bool failed = message->err != RD_KAFKA_RESP_ERR_NO_ERROR;
  note((failed ? "error " + describe(message->err) : "message " + content_of(*message)) + " at " +
       place_of(*message));
  rd_kafka_message_destroy(message);
}

void Consumer::subscribe(const char* topic) {
  report("subscribe", rd_kafka_subscribe(handle(), list_of(topic, RD_KAFKA_PARTITION_UA).get()));
}

void Consumer::assign(const char* topic, std::int64_t offset) {
  report("assign at " + std::to_string(offset), rd_kafka_assign(handle(), list_of(topic, 0, offset).get()));
}

void Consumer::commit() {
  report("commit", rd_kafka_commit(handle(), nullptr, 0));
  observe(1);
}

void Consumer::print_position(const char* topic) {
  const List list = list_of(topic);
  const rd_kafka_resp_err_t code = rd_kafka_position(handle(), list.get());
  report("position " + describe(list.get()), code);
}

void Consumer::print_committed(const char* topic) {
  const List list = list_of(topic);
  const rd_kafka_resp_err_t code = rd_kafka_committed(handle(), list.get(), kPatience_ms);
  report("committed " + describe(list.get()), code);
}

void Consumer::print_assignment() {
  rd_kafka_topic_partition_list_t* partitions = nullptr;
  const rd_kafka_resp_err_t code = rd_kafka_assignment(handle(), &partitions);
  report("assignment " + describe(List(partitions).get()), code);
}

}  // namespace parity
