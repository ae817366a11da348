#include <chrono>
#include <filesystem>
#include <string>
#include <thread>

#include "tests/catch.h"
#include "tests/rdkafka/services.h"
#include "wavetank/explore.h"

namespace {

using std::chrono::seconds;

// Runs a correct service with the real librdkafka on a thread, until the object is destroyed.
class Billing {
 public:
  explicit Billing(std::string servers) : servers_(std::move(servers)), thread_([this] { serve(); }) {}
  Billing(const Billing&) = delete;
  Billing& operator=(const Billing&) = delete;
  ~Billing() {
    __atomic_store_n(&stop_, 1, __ATOMIC_RELAXED);
    thread_.join();
  }

 private:
  void serve() {
    const service_config config{servers_.c_str(), false, &stop_};
    while (commits_before_processing(&config) != 0) {
    }
  }

  std::string servers_;
  int stop_ = 0;
  std::thread thread_;
};

// sample: explored_test
bool bills_every_order(wavetank::Cluster& cluster) {
  cluster.create_topic("orders");
  cluster.create_topic("invoices");
  cluster.write("orders", {{"order 1"}, {"order 2"}});
  const Billing billing(cluster.kafka_bootstrap());  // Your service runs until this is destroyed.
  return cluster.wait_until([](auto& view) { return view.group("billing").lag() == 0; }, seconds(30));
}
// end of sample

}  // namespace

TEST_CASE("A correct service survives an exploration") {
  wavetank::ExploreOptions options;
  options.out = std::filesystem::temp_directory_path() / "wavetank-explore-sample";
  options.only = {"retriable error to Produce invoices by rdkafka #1"};  // All faults would take minutes.
  // sample: explore
  const wavetank::ExploreResult result = wavetank::explore(bills_every_order, options);
  INFO(result.report);
  REQUIRE(result.ok());
  // end of sample
  CHECK(result.faults_tried == 1);
}
