// Transactional producers and readers of committed records, while brokers, coordinators and the controller
// crash, sleep and come back, leaders move, and requests, answers and markers are lost or late. A minute
// after everything is well again:
//   - every producer is done, and no transaction is open;
//   - all records of a committed transaction are there once, in order, and the group has its offset;
//   - nothing of an aborted one can be read, and of one whose end nobody knows all or nothing;
//   - readers that were there all the time saw the same, so nobody read what was aborted later;
//   - the last stable offset never passed the records of an open transaction, and every log is stable.
// The same run again has the same hash.
#include <rapidcheck.h>

#include <cstdlib>
#include <map>

#include "sim/cluster/transactions.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "tests/catch.h"
#include "tests/property/broker/run.h"
#include "tests/property/transactions/committed_reader.h"
#include "tests/property/transactions/transactor.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::test::chaos_test {
namespace {

// A broker waits for the answer of another one for half a minute.
constexpr DurationNs kPatience_ns = 70 * kSecond_ns;
constexpr std::size_t kMostSteps = 25;

constexpr const char* kTransactionPoints[] = {
    "txn.prepared",     "txn.appended",        "txn.answer.before",   "txn.verify.call", "txn.verified",
    "txn.markers.call", "txn.marker.received", "txn.marker.appended", "txn.completing"};
constexpr FaultAction kAnywhere[] = {FaultAction::crash, FaultAction::delay};
constexpr FaultAction kAtCalls[] = {FaultAction::refuse, FaultAction::lose_answer, FaultAction::lose_request,
                                    FaultAction::crash, FaultAction::delay};

FaultRule transaction_rule(const Step& step) {
  if (step.number % 3 == 0) return rule_of(step);
  const std::size_t which = step.number / 3;
  FaultRule rule;
  rule.point = kTransactionPoints[which % std::size(kTransactionPoints)];
  const std::size_t action = which / std::size(kTransactionPoints);
  const bool is_call = rule.point.ends_with(".call");
  rule.action = is_call ? kAtCalls[action % std::size(kAtCalls)] : kAnywhere[action % std::size(kAnywhere)];
  rule.delay_ns = (1 + static_cast<DurationNs>(which % 7)) * 100 * kMillisecond_ns;
  rule.skip = which % 4;
  rule.count = 1;
  return rule;
}

cluster::ClusterOptions transactional(const Run& run) {
  cluster::ClusterOptions options = options_of(run);
  options.group_configs["transaction.abort.timed.out.transaction.cleanup.interval.ms"] = 500;
  if (run.seed % 3 == 0) options.group_configs["wavetank.first.producer.epoch"] = 32'760;
  return options;
}

class Chaos {
 public:
  explicit Chaos(const Run& run) : run_(run), sim_(transactional(run)) {}

  std::uint64_t play() {
    prepare();
    for (std::size_t i = 0; i < std::min(run_.steps.size(), kMostSteps); ++i) {
      act(run_.steps[i]);
      pass(50 * kMillisecond_ns);
    }
    calm_down();
    check();
    return sim_.cluster.kernel().trace().hash();
  }

 private:
  void prepare() {
    sim_.create_topic("t", kPartitions);
    auto connection = sim_.connect(1);
    kafka::FindCoordinatorRequest request;
    request.coordinator_keys = {"x"};
    for (const std::int8_t type : {std::int8_t{0}, std::int8_t{1}}) {
      request.key_type = type;
      REQUIRE(sim_.call<kafka::FindCoordinatorResponse>(connection, 10, 4, request));
    }
    sim_.run(kSecond_ns);
    Process& client = sim_.cluster.kernel().create_process("client");
    sim_.cluster.links().attach(sim_.cluster.outside_node(), client);
    add(client, {"classic", "classic", false});
    add(client, {"raising", "raising", true});
    // Its transactions take longer than they may.
    add(client, {"late", "late", run_.seed % 2 == 0, false, 1'000});
    add(client, {"shared", "first", run_.seed % 4 < 2, true});
    add(client, {"shared", "second", run_.seed % 2 == 0, true});
    for (std::int32_t partition = 0; partition < kPartitions; ++partition)
      client.spawn(read(client, partition));
  }
  void add(Process& client, TransactorPlan plan) {
    plan.seed = run_.seed + transactors_.size();
    transactors_.push_back(std::make_unique<Transactor>(sim_.cluster, client, std::move(plan)));
    client.spawn(transactors_.back()->run());
  }

  Task<void> read(Process& client, std::int32_t partition) {
    CommittedReader& reader = readers_[partition];
    clients::KafkaConnection connection(client, sim_.cluster.streams(), "reader");
    while (!stop_) {
      const auto view = sim_.cluster.partition("t", partition);
      const std::int32_t leader = view ? view->leader : -1;  // nobody knows without a controller
      if (!connection.connected() && leader >= 0) {
        const NodeId node = sim_.cluster.broker_node(leader);
        const Status connected = co_await connection.connect(sim_.cluster.outside_node(), node, kSecond_ns);
        (void)connected;
      }
      if (connection.connected()) {
        const Patience patience(client, sim_.cluster.streams(), connection.id(), 2 * kSecond_ns);
        const kafka::FetchRequest request = CommittedReader::request(partition, reader.next_offset(), 300);
        const auto answer = co_await connection.call<kafka::FetchResponse>(1, 12, request);
        const bool good = answer.ok() && !answer->responses.empty() &&
                          answer->responses[0].partitions[0].error_code == kafka::ErrorCode::kNone;
        if (good) reader.take(answer->responses[0].partitions[0]);
        if (good) continue;
        connection.close();
      }
      co_await client.sleep(20 * kMillisecond_ns);
    }
  }

  void act(const Step& step) {
    cluster::Cluster& cluster = sim_.cluster;
    const std::string to = ",\"to\":" + std::to_string(step.broker) + "}";
    switch (step.trouble) {
      case Trouble::crash:
        cluster.kernel().guarded([&] { cluster.crash(step.broker); });
        break;
      case Trouble::restart:
        cluster.kernel().guarded([&] { cluster.restart(step.broker); });
        break;
      case Trouble::move:
        sim_.try_command(R"({"do":"move_leader","topic":"t","partition":)" +
                         std::to_string(step.number % kPartitions) + to);
        break;
      case Trouble::trim:
      case Trouble::other_topic: {
        const std::string& id = transactors_[step.number % transactors_.size()]->plan().id;
        sim_.try_command(R"({"do":"move_coordinator","type":"transaction","key":")" + id + "\"" + to);
        break;
      }
      case Trouble::rule:
        REQUIRE(cluster.rules().add(transaction_rule(step)).ok());
        break;
      case Trouble::clear_rules:
        cluster.rules().remove_all();
        break;
      case Trouble::pass_time:
        pass(static_cast<DurationNs>(step.number % 20) * 100 * kMillisecond_ns);
        break;
      case Trouble::pause:
        cluster.pause(step.broker);
        break;
      case Trouble::resume:
        cluster.resume(step.broker);
        break;
      case Trouble::controller_restart:
        cluster.kernel().guarded([&] { cluster.restart_controller(); });
        break;
      case Trouble::controller_crash:
        cluster.kernel().guarded([&] { cluster.crash_controller(); });
        break;
      case Trouble::cut: {
        const auto [from, node] = link_of(step);
        sim_.do_command(R"({"do":"block","from":")" + from + R"(","to":")" + node + "\"}");
        break;
      }
      case Trouble::heal:
        cluster.links().heal();
        break;
    }
  }

  void pass(DurationNs duration_ns) {
    const TimeNs end_ns = sim_.cluster.kernel().now() + duration_ns;
    while (sim_.cluster.kernel().now() < end_ns) {
      sim_.run(std::min(50 * kMillisecond_ns, end_ns - sim_.cluster.kernel().now()));
      look();
    }
  }
  // What is written in an open transaction holds back the last stable offset.
  void look() {
    REQUIRE(sim_.finding() == "");
    std::array<std::int64_t, kPartitions> stable{};
    for (std::int32_t number = 0; number < kPartitions; ++number) {
      const auto view = sim_.cluster.partition("t", number);
      const bool known = view && view->writable;
      if (known) REQUIRE((view->log_start <= view->lso && view->lso <= view->hw && view->hw <= view->leo));
      stable.at(static_cast<std::size_t>(number)) = known ? view->lso : 0;
    }
    for (const auto& transactor : transactors_) {
      const bool others_may_end_it = transactor->plan().has_rival || transactor->plan().timeout_ms < 60'000;
      if (others_may_end_it || transactor->attempts().empty()) continue;
      const Attempt& attempt = transactor->attempts().back();
      if (attempt.ending || attempt.outcome != Outcome::open) continue;
      for (const Written& written : attempt.records) {
        if (written.offset >= 0)
          REQUIRE(stable.at(static_cast<std::size_t>(written.partition)) <= written.offset);
      }
    }
  }

  bool all_done() {
    for (const auto& transactor : transactors_) {
      if (!transactor->done()) return false;
    }
    for (const std::string& id : cluster::transactional_ids(sim_.cluster)) {
      const std::string state = cluster::find_transaction(sim_.cluster, id)->state;
      if (!state.starts_with("Complete") && state != "Empty") return false;
    }
    return sim_.cluster.settled();
  }

  void calm_down() {
    cluster::Cluster& cluster = sim_.cluster;
    cluster.rules().remove_all();
    cluster.links().heal();
    if (cluster.controller() == nullptr) cluster.restart_controller();
    for (std::int32_t broker = 1; broker <= kBrokers; ++broker) {
      cluster.resume(broker);
      if (cluster.status(broker) == cluster::BrokerStatus::down) cluster.restart(broker);
    }
    const TimeNs limit_ns = cluster.kernel().now() + kPatience_ns;
    while (!all_done() && cluster.kernel().now() < limit_ns) pass(200 * kMillisecond_ns);
    if (!all_done())
      FAIL(sim_.commands.query(R"({"get":"transactions"})") + cluster.kernel().last_events_text(60));
    pass(3 * kSecond_ns);  // a reader may have waited for an answer that was lost
    stop_ = true;
    pass(kSecond_ns);
  }

  void check() {
    std::map<std::string, int> seen;
    for (std::int32_t number = 0; number < kPartitions; ++number) {
      const auto view = sim_.cluster.partition("t", number);
      CHECK(view->lso == view->hw);
      CommittedReader all;
      auto connection = sim_.connect(view->leader);
      while (all.next_offset() < view->hw) {
        const auto answer = sim_.call<kafka::FetchResponse>(
            connection, 1, 12, CommittedReader::request(number, all.next_offset(), 0));
        REQUIRE(answer);
        all.take(answer->responses.at(0).partitions.at(0));
      }
      CHECK(readers_[number].values() == all.values());
      std::map<std::string, int> latest;  // transactions, by name of their producer
      for (const std::string& value : all.values()) {
        ++seen[value];
        const std::size_t dash = value.find('-');
        const int transaction = std::stoi(value.substr(dash + 1));
        int& before = latest[value.substr(0, dash)];
        CHECK(before <= transaction);
        before = transaction;
      }
    }
    for (const auto& transactor : transactors_) check_transactions(*transactor, seen);
  }

  void check_transactions(const Transactor& transactor, const std::map<std::string, int>& seen) {
    std::int64_t offset = -1;
    for (const Attempt& attempt : transactor.attempts()) {
      std::size_t found = 0;
      for (const Written& written : attempt.records) {
        INFO(written.value);
        const auto at = seen.find(written.value);
        if (at == seen.end()) continue;
        CHECK(at->second == 1);
        ++found;
      }
      INFO(transactor.plan().name << " " << (attempt.records.empty() ? "" : attempt.records.front().value));
      if (attempt.outcome == Outcome::committed) CHECK(found == attempt.records.size());
      if (attempt.outcome == Outcome::aborted) CHECK(found == 0);
      if (attempt.outcome == Outcome::unknown) CHECK((found == 0 || found == attempt.records.size()));
      if (found > 0 && attempt.group_offset >= 0) offset = attempt.group_offset;
    }
    const auto group = sim_.cluster.group("g-" + transactor.plan().name);
    const std::int64_t committed = !group || group->offsets.empty() ? -1 : group->offsets.front().offset;
    INFO(transactor.plan().name);
    CHECK(committed == offset);
  }

  const Run& run_;
  KafkaSim sim_;
  std::vector<std::unique_ptr<Transactor>> transactors_;
  std::map<std::int32_t, CommittedReader> readers_;
  bool stop_ = false;
};

Run run_of(std::uint64_t seed) {
  Run run = arbitrary_run()(rc::Random(seed), 30).value();
  run.seed = seed;
  run.replicas = kBrokers;
  run.trims = false;
  return run;
}

std::uint64_t number_from(const char* variable, std::uint64_t otherwise) {
  const char* text = std::getenv(variable);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

#ifdef WT_SANITIZED
constexpr std::uint64_t kSeeds = 60;  // each takes ten times as long
#else
constexpr std::uint64_t kSeeds = 300;
#endif

}  // namespace

// WT_SEEDS and WT_FIRST_SEED make others: a failure names its seed.
TEST_CASE("transactions are whole, whatever happens", "[merge]") {
  const std::uint64_t first = number_from("WT_FIRST_SEED", 1);
  const std::uint64_t count = number_from("WT_SEEDS", kSeeds);
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    const Run run = run_of(seed);
    INFO("seed " << seed);
    const std::uint64_t hash = Chaos(run).play();
    if (seed % 50 == 0) CHECK(Chaos(run).play() == hash);
  }
}

}  // namespace wt::test::chaos_test
