// Troubles that last: a link that is dead in one direction, a cluster without its controller for a day,
// groups whose members come and go, brokers that die while they open their logs. Afterwards everything serves
// again within half a minute, and what was acknowledged is in the log at its place.
#include <map>

#include "sim/kernel/random.h"
#include "tests/catch.h"
#include "tests/unit/clients/client_sim.h"

namespace wt::test {
namespace {

constexpr DurationNs kPatience_ns = 30 * kSecond_ns;
constexpr const char* kNodes[] = {"broker-1",       "broker-2",     "broker-3",    "controller",
                                  "metadata-store", "object-store", "metadata-log"};

class Troubled : public ClientSim {
 public:
  explicit Troubled(const cluster::ClusterOptions& options = {}) : ClientSim(options) {
    create_topic("t", 3);
    run(kSecond_ns);
  }

  // One record to each partition in each round; goes on by itself.
  void write(const std::string& name, int rounds, DurationNs every_ns) {
    ask(R"({"do":"add_client","name":")" + name + R"(","kafka_producer":{}})");
    std::string sends;
    for (int partition = 0; partition < 3; ++partition)
      sends += (sends.empty() ? "" : ",") + std::string(R"({"do":"send","topic":"t","partition":)") +
               std::to_string(partition) + R"(,"value":[")" + name + R"(-%"]})";
    programs_.push_back(pending(do_command(R"({"do":"run_program","client":")" + name + R"(","rounds":)" +
                                           std::to_string(rounds) + R"(,"every_ms":)" +
                                           std::to_string(every_ns / kMillisecond_ns) + R"(,"operations":[)" +
                                           sends + "]}")));
  }

  void heal() {
    cluster.rules().remove_all();
    cluster.links().heal();
    if (cluster.controller() == nullptr) cluster.restart_controller();
    for (const std::int32_t broker : cluster.broker_ids()) {
      cluster.resume(broker);
      if (cluster.status(broker) == cluster::BrokerStatus::down) cluster.restart(broker);
    }
  }

  // Once nothing is wrong any more.
  void check() {
    cluster.kernel().run_until_condition([&] { return cluster.settled() && written(); },
                                         cluster.kernel().now() + kPatience_ns);
    CHECK(finding() == "");
    CHECK(written());
    CHECK(cluster.settled());
    std::map<std::string, std::vector<std::int64_t>> places;
    ask(R"({"do":"add_client","name":"judge","kafka_consumer":{}})");
    for (int partition = 0; partition < 3; ++partition) {
      const auto log = cluster.partition("t", partition);
      REQUIRE(log->writable);
      ask(R"({"do":"poll","client":"judge","topic":"t","partition":)" + std::to_string(partition) +
          R"(,"count":)" + std::to_string(log->leo) + "}");
    }
    for (const clients::History::Read& read : history.reads) {
      if (history.clients[read.client].name == "judge") places[read.value].push_back(read.offset);
    }
    for (const clients::History::Write& write : history.writes) {
      if (write.fate != clients::Fate::done) continue;
      INFO(write.value);
      CHECK(places[write.value] == std::vector<std::int64_t>{write.offset});
    }
  }

 private:
  bool written() const {
    return std::all_of(programs_.begin(), programs_.end(),
                       [this](std::uint64_t operation) { return commands.answered(operation); });
  }

  std::vector<std::uint64_t> programs_;
};

}  // namespace

TEST_CASE("A link that carries nothing in one direction takes nothing away that was acknowledged") {
  const bool by_session = GENERATE(false, true);
  for (const char* from : kNodes) {
    for (const char* to : kNodes) {
      if (std::string_view(from) == to) continue;
      INFO(from << " to " << to << (by_session ? ", crashes by session" : ""));
      cluster::ClusterOptions options;
      options.crash_by_session = by_session;
      Troubled sim(options);
      sim.write("shop", 40, kSecond_ns);
      sim.run(2 * kSecond_ns);
      sim.do_command(std::string(R"({"do":"block","from":")") + from + R"(","to":")" + to + "\"}");
      sim.run(30 * kSecond_ns);
      sim.heal();
      sim.run(10 * kSecond_ns);
      sim.check();
    }
  }
}

TEST_CASE("A cluster serves for a day without its controller, and takes up its work when it is back",
          "[long]") {
  Troubled sim;
  sim.write("shop", 24 * 60, kMinute_ns);
  sim.ask(R"({"do":"add_client","name":"one","kafka_consumer":{"group":"g","topics":["t"]}})");
  sim.run(10 * kMinute_ns);
  sim.cluster.crash_controller();
  sim.run(22 * kHour_ns);
  // It notices no crash, so nobody leads what that broker led.
  sim.cluster.kernel().guarded([&] { sim.cluster.crash(2); });
  sim.run(kHour_ns);
  sim.cluster.kernel().guarded([&] { sim.cluster.restart(2); });
  sim.run(kHour_ns);
  CHECK(sim.finding() == "");
  sim.heal();
  sim.run(2 * kHour_ns);  // what could not be written for two hours
  sim.check();
  CHECK(sim.ask(R"({"do":"poll","client":"one","count":4000})").find(R"("count":4000)") != std::string::npos);
  CHECK(sim.ask(R"({"do":"commit","client":"one"})") == R"({"ok":true})");
}

TEST_CASE("Members of a group that come and go for a day leave it able to work, and as small as before",
          "[long]") {
  const std::string protocol = GENERATE("classic", "consumer");
  INFO(protocol);
  Troubled sim;
  RandomStream random(7);
  std::map<std::string, bool> there;
  for (int round = 0; round < 400; ++round) {
    const std::string name = "m" + std::to_string(random.below(8));
    const std::uint64_t what = random.below(4);
    if (!there[name]) {
      const std::string instance =
          random.below(3) == 0 ? R"(,"instance_id":"i)" + std::to_string(random.below(3)) + "\"" : "";
      sim.ask(R"({"do":"add_client","name":")" + name + R"(","kafka_consumer":{"group":"g","topics":["t"],)" +
              R"("protocol":")" + protocol + "\"" + instance + "}}");
      there[name] = true;
    } else if (what == 0) {
      sim.ask(R"({"do":"pause_client","client":")" + name + "\"}");
    } else if (what == 1) {
      sim.ask(R"({"do":"resume_client","client":")" + name + "\"}");
    } else {
      if (what == 2) sim.ask(R"({"do":"leave","client":")" + name + "\"}");
      sim.ask(R"({"do":"remove_client","client":")" + name + "\"}");
      there[name] = false;
    }
    if (random.below(20) == 0)
      sim.do_command(R"({"do":"move_leader","topic":"__consumer_offsets","partition":)" +
                     std::to_string(random.below(50)) + "}");
    sim.run(static_cast<DurationNs>(random.below(240)) * kSecond_ns);
    REQUIRE(sim.finding() == "");
  }
  for (const auto& [name, is_there] : there) {
    if (is_there) sim.ask(R"({"do":"remove_client","client":")" + name + "\"}");
  }
  sim.run(10 * kMinute_ns);
  sim.write("shop", 5, kSecond_ns);
  sim.ask(R"({"do":"add_client","name":"last","kafka_consumer":{"group":"g","topics":["t"],"protocol":")" +
          protocol + "\"}}");
  CHECK(sim.ask(R"({"do":"poll","client":"last","count":15})").find(R"("count":15)") != std::string::npos);
  sim.check();
}

TEST_CASE("A broker that dies anywhere while it opens a log leaves it to the next one as it was") {
  const DurationNs latency_ns = GENERATE(DurationNs{0}, kMillisecond_ns);
  for (int steps = 0; steps < 60; ++steps) {
    INFO(steps << " steps, latency " << latency_ns);
    cluster::ClusterOptions options;
    options.seed = 100 + static_cast<std::uint64_t>(steps);
    options.link_latency.base_ns = latency_ns;
    Troubled sim(options);
    sim.write("shop", 30, 100 * kMillisecond_ns);
    sim.run(kSecond_ns);
    // Each leader after the first dies a little later in its opening.
    for (int crashes = 0; crashes < 6; ++crashes) {
      const std::int32_t leader = sim.cluster.partition("t", 0)->leader;
      if (leader >= 0) sim.cluster.kernel().guarded([&] { sim.cluster.crash(leader); });
      for (int i = 0; i < steps * (crashes + 1); ++i) sim.cluster.kernel().step(kNever_ns);
      if (crashes % 2 == 0) continue;
      for (const std::int32_t broker : sim.cluster.broker_ids()) {
        if (sim.cluster.status(broker) == cluster::BrokerStatus::down)
          sim.cluster.kernel().guarded([&] { sim.cluster.restart(broker); });
      }
    }
    sim.heal();
    sim.run(10 * kSecond_ns);
    sim.check();
  }
}

}  // namespace wt::test
