// Cleaning up between tests that share a cluster.
#include <chrono>
#include <string>

#include "tests/catch.h"
#include "wavetank/cluster.h"

namespace {

void write_record(wavetank::Cluster& sim, const std::string& topic) {
  if (!sim.partition(topic, 0).writable) sim.advance(std::chrono::seconds(1));
  const std::string response = sim.execute(R"({"do":"write_records","topic":")" + topic +
                                           R"(","records":[{"key":"k","partition":0}]})");
  REQUIRE_THAT(response, Catch::Contains(R"("ok":true)"));
}

}  // namespace

TEST_CASE("reset removes every fault and all records, and offsets go on counting") {
  wavetank::Options options;
  const bool with_delays = GENERATE(false, true);
  options.clock = with_delays ? wavetank::Clock::virtual_time : wavetank::Clock::frozen;
  options.real_delays = options.crash_by_session = with_delays;
  options.bookies = 3;
  wavetank::Cluster sim(options);
  sim.create_topic("orders", {3});
  sim.create_topic("users", {1, 1, {{"cleanup.policy", "compact"}}});
  write_record(sim, "orders");
  sim.clear("orders");
  CHECK(sim.partition("orders", 0).log_start == 1);
  write_record(sim, "orders");
  write_record(sim, "users");
  for (const char* const fault :
       {R"({"do":"add_rule","point":"append.wal.before","action":"hold"})",
        R"({"do":"set_latency","from":"broker-1","to":"object-store","base_us":600000000})",
        R"({"do":"block","from":"broker-3","to":"controller"})", R"({"do":"crash_broker","broker":1})",
        R"({"do":"pause_broker","broker":2})", R"({"do":"crash_registry"})",
        R"({"do":"crash_bookie","bookie":1})", R"({"do":"crash_controller"})"})
    REQUIRE_THAT(sim.execute(fault), Catch::Contains(R"("ok":true)"));

  sim.reset();

  CHECK_THAT(sim.query(R"({"get":"brokers"})"), !Catch::Contains("down") && !Catch::Contains("paused"));
  CHECK_THAT(sim.query(R"({"get":"storage"})"), Catch::Contains("bookie") && !Catch::Contains(R"("down")"));
  CHECK(sim.partition("orders", 0).log_start == 2);
  CHECK(sim.partition("users", 0).log_start == 1);
  sim.execute(R"({"do":"move_leader","topic":"orders","to":1})");
  write_record(sim, "orders");
  CHECK(sim.partition("orders", 0).hw == 3);
}

TEST_CASE("a warning that strict mode cannot refuse is thrown by check_warnings") {
  wavetank::Options options;
  options.clock = wavetank::Clock::virtual_time;
  options.strict = true;
  wavetank::Cluster sim(options);
  CHECK_NOTHROW(sim.check_warnings());
  CHECK(sim.bootstrap().empty());
  CHECK(sim.warnings().size() == 1);
  CHECK_THROWS_WITH(sim.check_warnings(), Catch::Contains("bootstrap()"));
}
