// Idempotent and plain producers and a consumer, while brokers and the controller crash, sleep and come back,
// leaders move, answers and requests are lost, storage calls fail, links are slow or cut in one direction,
// and old records are deleted. Half a minute after everything is well again:
//   - the cluster serves, and the producers are done;
//   - every acknowledged record that was not deleted is in the log: once from an idempotent producer, at
//   least
//     once from a plain one;
//   - the records of a producer are in the order in which it sent them;
//   - the consumer saw the log from its beginning, without gap and without repetition;
//   - at no time did the log end or the high watermark go back, or an acknowledged record lie above it.
// The same run again has the same hash.
#include <rapidcheck.h>
#include <algorithm>
#include <map>

#include "sim/kafka/wire/messages/topics.h"
#include "tests/catch.h"
#include "tests/property/broker/run.h"
#include "tests/property/broker/workload.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::test::cluster_property_test {
namespace {

// How long everything may take once nothing is wrong any more: a session that ends, and what retries wait
// for.
constexpr DurationNs kPatience_ns = 30 * kSecond_ns;

class Chaos {
 public:
  explicit Chaos(const Run& run) : run_(run), sim_(options_of(run)) {}

  std::uint64_t play() {
    const std::string created = sim_.do_command(topic_of(run_));
    RC_ASSERT(created.find("error") == std::string::npos);
    sim_.run(kSecond_ns);
    start_clients();
    for (const Step& step : run_.steps) {
      act(step);
      pass(50 * kMillisecond_ns);
    }
    calm_down();
    check_log();
    return sim_.cluster.kernel().trace().hash();
  }

 private:
  void start_clients() {
    Process& client = sim_.cluster.kernel().create_process("client");
    sim_.cluster.links().attach(sim_.cluster.outside_node(), client);
    workload_ = std::make_unique<Workload>(sim_.cluster, client);
    for (int i = 0; i < 4; ++i) {
      ProducerPlan& plan = plans_.emplace_back();
      plan.idempotent = i % 2 == 0;
      plan.name = (plan.idempotent ? "once" : "plain") + std::to_string(i);
      plan.topic = "t";
      plan.batches = 15;
      if (i == 2 && plan.idempotent) plan.in_flight = 5;
    }
    reports_.resize(plans_.size());
    for (std::size_t i = 0; i < plans_.size(); ++i) client.spawn(workload_->produce(plans_[i], reports_[i]));
    client.spawn(workload_->consume(topic_, consumer_, stop_));
  }

  void act(const Step& step) {
    cluster::Cluster& cluster = sim_.cluster;
    switch (step.trouble) {
      case Trouble::crash:
        cluster.kernel().guarded([&] { cluster.crash(step.broker); });
        break;
      case Trouble::restart:
        cluster.kernel().guarded([&] { cluster.restart(step.broker); });
        break;
      case Trouble::move:
        sim_.try_command(R"({"do":"move_leader","topic":"t","partition":0,"to":)" +
                         std::to_string(step.broker) + "}");
        break;
      case Trouble::rule:
        RC_ASSERT(cluster.rules().add(rule_of(step)).ok());
        break;
      case Trouble::clear_rules:
        cluster.rules().remove_all();
        break;
      case Trouble::pass_time:
        pass(static_cast<DurationNs>(step.number % 30) * 100 * kMillisecond_ns);
        break;
      case Trouble::pause:
        cluster.pause(step.broker);
        break;
      case Trouble::resume:
        cluster.resume(step.broker);
        break;
      case Trouble::other_topic:
        sim_.try_command(step.number % 2 == 0 ? R"({"do":"create_topic","name":"u","partitions":3})"
                                              : R"({"do":"delete_topic","name":"u"})");
        break;
      case Trouble::controller_restart:
        cluster.kernel().guarded([&] { cluster.restart_controller(); });
        break;
      case Trouble::controller_crash:
        cluster.kernel().guarded([&] { cluster.crash_controller(); });
        break;
      case Trouble::cut: {
        const auto [from, to] = link_of(step);
        sim_.do_command(R"({"do":"block","from":")" + from + R"(","to":")" + to + "\"}");
        break;
      }
      case Trouble::heal:
        cluster.links().heal();
        break;
      case Trouble::trim:
        if (run_.trims) delete_some(step);
        break;
    }
    RC_ASSERT(sim_.finding() == "");
  }

  // Asks for it and does not wait: the answer may never come.
  void delete_some(const Step& step) {
    const auto view = sim_.cluster.partition("t", 0);
    if (!view || !view->writable) return;
    kafka::DeleteRecordsRequest request;
    request.timeout_ms = 1000;
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    topic.partitions.emplace_back().offset =
        view->log_start + static_cast<std::int64_t>(step.number) % (view->hw - view->log_start + 1);
    auto connection = sim_.connect(view->leader);
    if (!connection.closed) sim_.send(connection, 21, 2, request);
  }

  // Lets time pass in small steps, and looks.
  void pass(DurationNs duration_ns) {
    const TimeNs end_ns = sim_.cluster.kernel().now() + duration_ns;
    while (sim_.cluster.kernel().now() < end_ns) {
      sim_.run(std::min(10 * kMillisecond_ns, end_ns - sim_.cluster.kernel().now()));
      look();
    }
  }
  void look() {
    RC_ASSERT(sim_.finding() == "");
    const auto view = sim_.cluster.partition("t", 0);
    if (!view || !view->writable) return;
    RC_ASSERT(view->log_start <= view->lso && view->lso <= view->hw && view->hw <= view->leo);
    RC_ASSERT(view->leo >= seen_end_);
    RC_ASSERT(view->hw >= seen_watermark_);
    seen_end_ = view->leo;
    seen_watermark_ = view->hw;
    for (const ProducerReport& report : reports_) {
      RC_ASSERT(report.fatal == kafka::ErrorCode::kNone);
      for (const std::int64_t offset : report.offsets) RC_ASSERT(offset < view->hw);
    }
  }

  bool all_done() const {
    for (const ProducerReport& report : reports_) {
      if (!report.done) return false;
    }
    return true;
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
    while (!(all_done() && cluster.settled()) && cluster.kernel().now() < limit_ns)
      pass(100 * kMillisecond_ns);
    for (const ProducerReport& report : reports_) {
      if (!report.done)
        RC_FAIL(std::to_string(report.offsets.size()) + " acknowledged after " +
                std::to_string(report.attempts) + " attempts\n" + sim_.cluster.kernel().last_events_text(40));
    }
    if (!cluster.settled()) {
      RC_FAIL(sim_.commands.query(R"({"get":"status"})") + sim_.commands.query(R"({"get":"brokers"})") +
              sim_.commands.query(R"({"get":"partition","topic":"t","partition":0})"));
    }
    if (run_.trims)  // the log stays as it is while it is checked
      sim_.do_command(R"({"do":"set_configs","type":"topic","name":"t","configs":{"retention.ms":"-1"}})");
    // The consumer may have waited for an answer that was lost; and a leader that was told to move while the
    // controller could not write it down may do so only now.
    for (TimeNs since_ns = cluster.kernel().now(); cluster.kernel().now() < since_ns + 3 * kSecond_ns;) {
      pass(100 * kMillisecond_ns);
      if (!cluster.settled() && cluster.kernel().now() < limit_ns) since_ns = cluster.kernel().now();
    }
    stop_ = true;
    pass(kSecond_ns);
  }

  std::vector<Logged> read_log() {
    std::vector<Logged> log;
    auto connection = sim_.connect(sim_.leader("t"));
    for (;;) {
      const std::int64_t next =
          log.empty() ? sim_.cluster.partition("t", 0)->log_start : log.back().offset + 1;
      const auto answer =
          sim_.call<kafka::FetchResponse>(connection, 1, 12, KafkaSim::fetch_request("t", next, 0));
      RC_ASSERT(answer.has_value());
      const auto& partition = answer->responses.at(0).partitions.at(0);
      RC_ASSERT(partition.error_code == kafka::ErrorCode::kNone);
      if (partition.records->empty()) return log;
      Workload::collect(*partition.records, next, log);
    }
  }

  void check_log() {
    const std::vector<Logged> log = read_log();
    const auto view = sim_.cluster.partition("t", 0);
    RC_ASSERT(static_cast<std::int64_t>(log.size()) == view->hw - view->log_start);
    if (!run_.trims) RC_ASSERT(view->log_start == 0);
    std::map<std::string, std::vector<std::int64_t>> places;
    for (const Logged& record : log) places[record.value].push_back(record.offset);
    for (std::size_t i = 0; i < plans_.size(); ++i)
      check_producer(plans_[i], reports_[i], places, view->log_start);
    RC_ASSERT(!consumer_.skipped);
    RC_ASSERT(consumer_.next_offset == view->hw);
    RC_ASSERT(consumer_.seen.size() >= log.size());
    RC_ASSERT(std::equal(log.rbegin(), log.rend(), consumer_.seen.rbegin()));
  }

  static void check_producer(const ProducerPlan& plan, const ProducerReport& report,
                             const std::map<std::string, std::vector<std::int64_t>>& places,
                             std::int64_t log_start) {
    std::int64_t last_first = -1;
    for (std::int32_t i = 0; i < plan.batches; ++i) {
      // What was told is a place where it is.
      const std::int64_t told = report.offsets.at(static_cast<std::size_t>(i));
      if (told < log_start) continue;
      const auto found = places.find(plan.name + "-" + std::to_string(i));
      RC_ASSERT(found != places.end());
      if (plan.idempotent) RC_ASSERT(found->second.size() == 1U);
      RC_ASSERT(std::find(found->second.begin(), found->second.end(), told) != found->second.end());
      RC_ASSERT(found->second.front() > last_first);
      last_first = found->second.front();
    }
  }

  const Run& run_;
  KafkaSim sim_;
  const std::string topic_ = "t";
  std::vector<ProducerPlan> plans_;
  std::vector<ProducerReport> reports_;
  ConsumerReport consumer_;
  bool stop_ = false;
  std::unique_ptr<Workload> workload_;
  std::int64_t seen_end_ = 0;
  std::int64_t seen_watermark_ = 0;
};

}  // namespace

TEST_CASE("acknowledged records survive whatever happens, in order, and once where that was promised",
          "[merge]") {
  const bool ok = rc::check("survive", [] {
    const auto runs = *rc::gen::container<std::vector<Run>>(3, arbitrary_run());
    for (const Run& run : runs) {
      const std::uint64_t hash = Chaos(run).play();
      if (run.seed % 4 == 0) RC_ASSERT(Chaos(run).play() == hash);
    }
  });
  CHECK(ok);
}

TEST_CASE("a leader that does not know its successor may see how far that one has trimmed") {
  Run run;
  run.seed = 0;
  run.slow_links = run.trims = true;
  run.steps = {
      {Trouble::move, 2, 0}, {Trouble::cut, 1, 182}, {Trouble::restart, 2, 0}, {Trouble::move, 2, 0}};
  CHECK_NOTHROW(Chaos(run).play());
}

}  // namespace wt::test::cluster_property_test
