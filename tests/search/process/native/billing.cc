// `billing DESIGN faulty|correct` writes an invoice for each order. It knows only librdkafka.
#include <librdkafka/rdkafka.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace {

using namespace std::chrono_literals;
using Order = rd_kafka_message_t*;

bool faulty = false;
bool has_caught_up = false;
std::atomic<bool> stops = false;
std::atomic<int> signs_of_life = 0;
rd_kafka_t* consumer = nullptr;
rd_kafka_t* producer = nullptr;

// A new instance begins at the committed offset, which is the simplest correct response to any error.
void require(bool holds, const char* what) {
  if (holds) return;
  std::fprintf(stderr, "%s failed\n", what);
  std::_Exit(1);
}

rd_kafka_t* open_client(rd_kafka_type_t type, std::map<std::string, std::string> settings) {
  settings["bootstrap.servers"] = std::getenv("KAFKA_BOOTSTRAP_SERVERS");
  if (const char* password = std::getenv("PASSWORD")) {
    settings.insert({{"security.protocol", "sasl_plaintext"},
                     {"sasl.mechanism", "SCRAM-SHA-256"},
                     {"sasl.username", "billing"},
                     {"sasl.password", password}});
  }
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  for (const auto& [name, value] : settings)
    require(rd_kafka_conf_set(conf, name.c_str(), value.c_str(), nullptr, 0) == RD_KAFKA_CONF_OK,
            "a setting");
  if (type == RD_KAFKA_PRODUCER) {
    rd_kafka_conf_set_dr_msg_cb(
        conf, [](rd_kafka_t*, const rd_kafka_message_t* sent, void*) { require(!sent->err, "a delivery"); });
  } else {  // With a callback, partitions come and go only during a poll.
    rd_kafka_conf_set_rebalance_cb(
        conf, [](rd_kafka_t* client, rd_kafka_resp_err_t kind, rd_kafka_topic_partition_list_t* list, void*) {
          has_caught_up = kind == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS && list->cnt == 0;
          rd_kafka_assign(client, kind == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS ? list : nullptr);
        });
  }
  return rd_kafka_new(type, conf, nullptr, 0);
}

// librdkafka can hang after losing its coordinator (docs/reference/client-defects.md), so a probe ends
// an instance that neither gets orders nor polls with nothing left to read.
void probe_liveness() {
  for (int seen = 0;; seen = signs_of_life) {
    std::this_thread::sleep_for(30s);
    require(signs_of_life != seen, "the liveness probe");
  }
}

Order next_order(int timeout_ms = 200) {
  Order order = rd_kafka_consumer_poll(consumer, timeout_ms);
  if (order != nullptr && order->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) has_caught_up = true;
  if (order != nullptr && order->err) order = nullptr;
  if (order != nullptr || has_caught_up) ++signs_of_life;
  return order;
}

void bill(Order order) {
  static rd_kafka_topic_t* const invoices = rd_kafka_topic_new(producer, "invoices", nullptr);
  require(rd_kafka_produce(invoices, 0, RD_KAFKA_MSG_F_COPY, order->payload, order->len, nullptr, 0,
                           nullptr) == 0,
          "produce");
  while (rd_kafka_outq_len(producer) > 0) rd_kafka_poll(producer, 50);
}

void commit(Order order) {
  require(!rd_kafka_commit_message(consumer, order, 0), "a commit");
}

// The faulty one commits while a thread still bills the order.
void relay() {
  while (!stops) {
    Order order = next_order();
    if (order == nullptr) continue;
    std::thread worker(bill, order);
    if (faulty) commit(order);
    worker.join();
    if (!faulty) commit(order);
  }
}

// The faulty one commits whatever is done, also past a slower worker.
void pool() {
  static std::mutex mutex;
  static std::condition_variable has_jobs;
  static std::deque<Order> jobs;
  static std::map<Order, bool> done;
  const auto work = [] {
    for (std::unique_lock lock(mutex);;) {
      has_jobs.wait(lock, [] { return !jobs.empty(); });
      Order order = jobs.front();
      jobs.pop_front();
      lock.unlock();
      bill(order);
      lock.lock();
      done[order] = true;
    }
  };
  for (int i = 0; i < 3; ++i) std::thread(work).detach();
  for (std::deque<Order> open; !stops;) {
    Order order = next_order();
    std::unique_lock lock(mutex);
    if (order != nullptr) {
      open.push_back(jobs.emplace_back(order));
      has_jobs.notify_one();
    }
    Order last = nullptr;
    for (; !open.empty() && (done[open.front()] || (faulty && done[open.back()])); open.pop_front())
      last = open.front();
    lock.unlock();
    if (last != nullptr) commit(last);
  }
}

// The faulty one drops its buffer when it shuts down, and still commits.
void buffer() {
  for (std::vector<Order> orders; !stops; orders.clear()) {
    while (Order order = next_order(500)) orders.push_back(order);
    if (orders.empty()) continue;
    std::this_thread::sleep_for(500ms);
    if (!(faulty && stops)) {
      std::thread([&orders] {
        for (Order order : orders) bill(order);
      }).join();
    }
    commit(orders.back());
  }
}

// The faulty one commits the offset after the transaction.
void transact() {
  while (!stops) {
    Order order = next_order();
    if (order == nullptr) continue;
    rd_kafka_consumer_group_metadata_t* const group = rd_kafka_consumer_group_metadata(consumer);
    require(!rd_kafka_begin_transaction(producer), "begin");
    std::thread(bill, order).join();
    rd_kafka_topic_partition_list_t* const offsets = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(offsets, "orders", order->partition)->offset = order->offset + 1;
    require(faulty || !rd_kafka_send_offsets_to_transaction(producer, offsets, group, -1), "sending offsets");
    require(!rd_kafka_commit_transaction(producer, -1), "the transaction");
    if (faulty) commit(order);
  }
}

}  // namespace

int main(int count, char** words) {
  const std::map<std::string, void (*)()> designs = {
      {"relay", relay}, {"pool", pool}, {"buffer", buffer}, {"transact", transact}};
  require(count == 3, "reading the arguments");
  const auto design = designs.at(words[1]);
  faulty = std::string(words[2]) == "faulty";
  std::signal(SIGTERM, [](int) { stops = true; });
  std::thread(probe_liveness).detach();
  producer =
      open_client(RD_KAFKA_PRODUCER, {{design == transact ? "transactional.id" : "client.id", "billing"}});
  require(design != transact || !rd_kafka_init_transactions(producer, -1), "init");
  consumer = open_client(RD_KAFKA_CONSUMER, {{"group.id", "billing"},
                                             {"auto.offset.reset", "earliest"},
                                             {"enable.auto.commit", "false"},
                                             {"enable.partition.eof", "true"},
                                             {"session.timeout.ms", "10000"}});
  rd_kafka_poll_set_consumer(consumer);
  rd_kafka_topic_partition_list_t* const topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, "orders", RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(consumer, topics);
  design();
  rd_kafka_consumer_close(consumer);
  std::_Exit(0);
}
