// Prints the runs per second of wavetank::explore on a service of services.c, with the real librdkafka.
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <thread>

#include "tests/rdkafka/services.h"
#include "wavetank/explore.h"

namespace {

bool bills_every_order(wavetank::Cluster& cluster) {
  cluster.create_topic("orders");
  cluster.create_topic("invoices");
  cluster.write("orders", {{"a"}, {"b"}, {"c"}, {"d"}});
  const std::string servers = cluster.kafka_bootstrap();
  int stop = 0;
  const service_config config{servers.c_str(), false, &stop};
  std::thread service([&config] {
    while (commits_before_processing(&config) != 0) {
    }
  });
  const bool is_done = cluster.wait_until(
      [](const wavetank::View& view) { return view.group("billing").offset("orders", 0) == 4; },
      std::chrono::seconds(30));
  __atomic_store_n(&stop, 1, __ATOMIC_RELAXED);
  service.join();
  return is_done && cluster.records("invoices").size() >= 4;
}

}  // namespace

int main() {
  wavetank::ExploreOptions options;
  options.print_progress = false;
  options.out = std::filesystem::temp_directory_path() / "wavetank-rdkafka-bench";
  int runs = 0;
  const auto began = std::chrono::steady_clock::now();
  const wavetank::ExploreResult result = wavetank::explore(
      [&runs](wavetank::Cluster& cluster) {
        ++runs;
        return bills_every_order(cluster);
      },
      options);
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  std::printf("wavetank::explore: %.2f runs per second, in %d runs\n", runs / seconds, runs);
  if (!result.ok()) std::fputs(result.report.c_str(), stderr);
  return result.ok() ? 0 : 1;
}
