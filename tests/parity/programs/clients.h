// Thin owners of librdkafka's handles, which turn callbacks and messages into lines of output.
//
// One poll may serve one callback or several, depending on timing. A client therefore queues its events, and
// the program says how many of them it wants to see next. Their order is never changed.
#pragma once

#include <librdkafka/rdkafka.h>

#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/parity/stage.h"

namespace parity {

using Settings = std::vector<std::pair<std::string, std::string>>;

std::string describe(rd_kafka_resp_err_t code);
// Returns the code and the classes of an error, and destroys it.
std::string describe(rd_kafka_error_t* error);
std::string describe(const rd_kafka_topic_partition_list_t* list);
std::string describe(const rd_kafka_headers_t* headers);
std::string describe_bytes(const void* bytes, std::size_t size);

// Returns a configuration that reaches the cluster, and throws if a setting is rejected.
rd_kafka_conf_t* configure(const Settings& settings);

struct ListDeleter {
  void operator()(rd_kafka_topic_partition_list_t* list) const {
    rd_kafka_topic_partition_list_destroy(list);
  }
};
using List = std::unique_ptr<rd_kafka_topic_partition_list_t, ListDeleter>;
List list_of(const char* topic, int partition = 0, std::int64_t offset = RD_KAFKA_OFFSET_INVALID);

class Client {
 public:
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;
  virtual ~Client();

  rd_kafka_t* handle() const { return handle_; }
  void note(const std::string& event) { events_.push_back(event); }
  void note_error(rd_kafka_resp_err_t code);
  // Polls until there are that many events, and prints them.
  void observe(int count);
  // How often a broken connection is reported depends on which connections the client happened to have, so
  // these errors are not events. This polls until there has been one with that code.
  void observe_connection_error(rd_kafka_resp_err_t code);
  // Polls for a while in which nothing should happen, and prints what does.
  void observe_silence();
  // Prints the events so far, which include the callbacks of the call, and then the call's result.
  template <typename Result>
  void report(const std::string& call, Result result) {
    print(call + " -> " + describe(result));
  }
  void print(const std::string& line);
  void print_fatal_error();

 protected:
  explicit Client(std::string name) : name_(std::move(name)) {}
  void open(rd_kafka_type_t type, rd_kafka_conf_t* conf);

 private:
  virtual void poll() = 0;
  void print_event();

  std::string name_;
  std::deque<std::string> events_;
  std::set<rd_kafka_resp_err_t> connection_errors_;
  rd_kafka_t* handle_ = nullptr;
};

// The name is also the client id. Delivery reports and fatal errors are its events.
class Producer final : public Client {
 public:
  explicit Producer(const std::string& name, const Settings& settings = {});

  // Prints only a failure.
  void send(const char* topic, const std::string& value, int partition = 0);
  void flush() { report("flush", rd_kafka_flush(handle(), kPatience_ms)); }
  void deliver(const char* topic, const std::string& value);

  void init() { report("init_transactions", rd_kafka_init_transactions(handle(), kPatience_ms)); }
  void begin() { report("begin_transaction", rd_kafka_begin_transaction(handle())); }
  void commit() { report("commit_transaction", rd_kafka_commit_transaction(handle(), kPatience_ms)); }
  void abort() { report("abort_transaction", rd_kafka_abort_transaction(handle(), kPatience_ms)); }
  bool send_offset(const Client& consumer, const char* topic, std::int64_t offset);

 private:
  void poll() override { rd_kafka_poll(handle(), kStep_ms); }
};

// A member of the group "readers" that starts at the earliest offset and commits only on request, unless the
// settings say otherwise. Messages, rebalances and the results of commits are its events.
class Consumer final : public Client {
 public:
  explicit Consumer(const std::string& name, const Settings& settings = {});

  void subscribe(const char* topic);
  void assign(const char* topic, std::int64_t offset);
  // Commits the stored offsets and waits, and then shows the call of the commit callback.
  void commit();
  void print_position(const char* topic);
  void print_committed(const char* topic);
  void print_assignment();
  void close() { report("close", rd_kafka_consumer_close(handle())); }

 private:
  void poll() override;
};

}  // namespace parity
