// Transactions of a real client, as a test sees them and ends them.
#include <map>

#include "tests/catch.h"
#include "wavetank/cluster.h"

#if __has_include(<librdkafka/rdkafka.h>)
#include <librdkafka/rdkafka.h>

namespace embed_transactions_test {

using namespace std::chrono_literals;

namespace {

constexpr int kPatience_ms = 10'000;

class Producer {
 public:
  Producer(const std::string& bootstrap, const std::string& id) {
    rd_kafka_conf_t* conf = rd_kafka_conf_new();
    char problem[256];
    const std::map<std::string, std::string> settings = {
        {"bootstrap.servers", bootstrap}, {"transactional.id", id}, {"log_level", "0"}};
    for (const auto& [key, value] : settings) {
      REQUIRE(rd_kafka_conf_set(conf, key.c_str(), value.c_str(), problem, sizeof problem) ==
              RD_KAFKA_CONF_OK);
    }
    client_ = rd_kafka_new(RD_KAFKA_PRODUCER, conf, problem, sizeof problem);
    REQUIRE(client_ != nullptr);
  }
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;
  ~Producer() { rd_kafka_destroy(client_); }

  bool begin() {
    return done(rd_kafka_init_transactions(client_, kPatience_ms)) &&
           done(rd_kafka_begin_transaction(client_));
  }
  bool write(const char* topic) {
    const auto error = rd_kafka_producev(client_, RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(0),
                                         RD_KAFKA_V_VALUE(const_cast<char*>("a"), 1), RD_KAFKA_V_END);
    return error == RD_KAFKA_RESP_ERR_NO_ERROR &&
           rd_kafka_flush(client_, kPatience_ms) == RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  bool commit() { return done(rd_kafka_commit_transaction(client_, kPatience_ms)); }

 private:
  static bool done(rd_kafka_error_t* error) {
    const bool ok = error == nullptr;
    if (!ok) rd_kafka_error_destroy(error);
    return ok;
  }
  rd_kafka_t* client_;
};

}  // namespace

TEST_CASE("a test sees the transaction of a client, and aborts it") {
  wavetank::Cluster sim;
  sim.create_topic("orders", {1});
  CHECK(sim.transactions().empty());
  CHECK_THROWS_AS(sim.transaction("tx-1"), wavetank::Error);
  Producer producer(sim.kafka_bootstrap(), "tx-1");
  REQUIRE(producer.begin());
  CHECK_THROWS_AS(sim.abort_transaction("tx-1"), wavetank::Error);  // nothing is open
  REQUIRE(producer.write("orders"));
  const wavetank::Transaction open = sim.transaction("tx-1");
  CHECK(open.state == "Ongoing");
  CHECK(open.left > 30s);
  REQUIRE(open.partitions.size() == 1);
  CHECK(open.partitions.at(0).topic == "orders");
  CHECK(sim.partition("orders", 0).lso == 0);

  sim.abort_transaction("tx-1");
  CHECK(sim.wait_until(
      [](const wavetank::View& view) {
        return view.transaction("tx-1").state == "CompleteAbort" && view.partition("orders", 0).lso == 2;
      },
      5s));
  CHECK_FALSE(producer.commit());
  CHECK(sim.transactions() == std::vector<std::string>{"tx-1"});
}
}  // namespace embed_transactions_test

#endif
