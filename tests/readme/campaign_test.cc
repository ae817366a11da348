// sample: campaign
// campaign_test.cc
#include <librdkafka/rdkafkacpp.h>
#include <wavetank/campaign.h>
#include <wavetank/catch2.h>

namespace sim = wavetank::sim;

// Your class. It knows nothing of Wavetank, and may have threads of its own.
class Shop : RdKafka::DeliveryReportCb {
 public:
  explicit Shop(const std::map<std::string, std::string>& settings) {
    std::string error;
    std::unique_ptr<RdKafka::Conf> config(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
    for (const auto& [key, value] : settings) config->set(key, value, error);
    config->set("enable.idempotence", "true", error);
    config->set("dr_cb", this, error);
    producer_.reset(RdKafka::Producer::create(config.get(), error));
  }
  bool order(std::string item) {
    accepted_ = false;
    producer_->produce("orders", 0, RdKafka::Producer::RK_MSG_COPY, item.data(), item.size(), nullptr, 0, 0,
                       nullptr);
    producer_->flush(30'000);
    return accepted_;
  }

 private:
  void dr_cb(RdKafka::Message& report) override { accepted_ = report.err() == RdKafka::ERR_NO_ERROR; }
  bool accepted_ = false;
  std::unique_ptr<RdKafka::Producer> producer_;
};

static void shipping(sim::Run& run) {
  run.cluster().create_topic("orders");
  const bool accepted = Shop(run.cluster().client_config()).order("tea");
  run.heal();  // End the cluster's faults, and wait until it has recovered.
  run.expect(!accepted || run.records("orders").size() == 1, "order.once");
}

TEST_CASE("An accepted order is stored once") {
  const sim::Result result = sim::Campaign().run(shipping);
  INFO(result.report());
  REQUIRE(result.ok());
}
// end of sample

// sample: drawn_orders
#include <wavetank/rapidcheck.h>

static void ships_in_order(sim::Run& run, const std::vector<std::string>& items) {
  run.cluster().create_topic("orders");
  Shop shop(run.cluster().client_config());
  std::size_t accepted = 0;
  while (accepted < items.size() && shop.order(items[accepted])) ++accepted;
  run.heal();
  const std::vector<sim::Record> stored = run.records("orders");
  for (std::size_t i = 0; i < accepted; ++i) run.expect(stored.at(i).value == items[i], "order.in_place");
}

TEST_CASE("Any orders keep their sequence under any faults") {
  const sim::Campaign campaign;
  const auto faults = sim::fault_lists(campaign.faults(ships_in_order, {"tea", "jam"}));
  CHECK(rc::check([&] {
    const auto items = *rc::gen::container<std::vector<std::string>>(3, rc::gen::arbitrary<std::string>());
    const sim::Result result = campaign.run_with(ships_in_order, *faults, items);
    if (!result.ok()) RC_FAIL(result.report());
  }));
}
// end of sample

// sample: repeated_run
TEST_CASE("A lost response doubles no order") {
  const sim::Result result = sim::Campaign().run_with(shipping, {{"lose response to Produce #1"}});
  INFO(result.report());
  REQUIRE(result.ok());
}
// end of sample

// sample: injected_faults
TEST_CASE("A lost response doubles no order, in an ordinary cluster") {
  wavetank::Cluster tank;
  tank.create_topic("orders");
  tank.inject({{"lose response to Produce #1"}});
  CHECK(Shop(tank.client_config()).order("tea"));
  CHECK(tank.records("orders").size() == 1);
  CHECK(tank.unreached_faults().empty());
}
// end of sample

TEST_CASE("The faults and the input of a recording meet the present code") {
  const std::string path = "campaign_test_failure.wtj";
  {
    wavetank::Cluster tank({.recording = wavetank::Recording::file(path)});
    tank.create_topic("orders");
    tank.inject({{"lose response to Produce #1"}});
  }
  // sample: recorded_faults
  const wavetank::RecordedRun recorded = wavetank::read_recording(path);
  wavetank::Cluster tank(recorded.options);
  for (const auto& [topic, records] : recorded.input) tank.write(topic, records);
  tank.inject(recorded.faults);
  // end of sample
  std::remove(path.c_str());
  CHECK(Shop(tank.client_config()).order("tea"));
  CHECK((recorded.faults.size() == 1 && tank.unreached_faults().empty()));
}
