// What a run with real clients does besides finding mistakes. test_programs.py starts the hidden cases.
#include <wavetank/process.h>

#include <cstdlib>
#include <filesystem>
#include <future>

#include "tests/catch.h"
#include "tests/search/own_code/processor.h"
#include "tests/search/own_code/reader.h"

namespace wt::test {
namespace {

namespace sim = wavetank::sim;
using namespace std::chrono_literals;
using Catch::Contains;

std::unique_ptr<RdKafka::Producer> producer_for(wavetank::Cluster& tank, Settings settings = {}) {
  settings.merge(tank.client_config());
  return create_client<RdKafka::Producer>(settings);
}

void send_tea(sim::Run& run) {
  run.cluster().create_topic("orders");
  produce_and_flush(*producer_for(run.cluster()), "orders", "tea");
}

void bill(wavetank::Cluster& tank, Processor::Mistake mistake) {
  const Processor processor(tank.client_config(), mistake);
  (void)tank.wait_drained("billing", {"orders"}, 1min);
}

TEST_CASE("Real and simulated clients share a run, and each gets its faults", "[runs]") {
  const auto program = [](sim::Run& run) {
    send_tea(run);
    sim::Producer(run).send("orders", "jam");
    run.heal();
    run.expect(sim::PulsarConsumer(run, "orders", "audit").poll().size() == 2, "both");
  };
  const sim::Campaign campaign{.explain = false};
  const std::vector<sim::Fault> faults = campaign.faults(program);
  for (const char* const name : {"refuse Produce #1", "outage: lose requests of Producer::send #1"}) {
    CAPTURE(name);
    CHECK(std::ranges::count(faults, sim::Fault{name}) == 1);
    CHECK(campaign.run_with(program, {{name}}).failures.at(0).check == "both");
  }
}

TEST_CASE("A run repeats with only simulated clients, and with one that precedes a real client", "[runs]") {
  const bool has_real_client = GENERATE(false, true);
  const auto program = [has_real_client](sim::Run& run) {
    sim::Producer(run).send("orders", "jam");
    if (has_real_client) produce_and_flush(*producer_for(run.cluster()), "orders", "tea");
  };
  const sim::Result result = sim::Campaign{.only = 0}.run(program);
  INFO(result.report());
  CHECK(result.ok());
}

TEST_CASE("Worker threads can be the first to ask for an address", "[runs]") {
  const auto program = [](sim::Run& run) {
    wavetank::Cluster& tank = run.cluster();
    tank.create_topic("orders");
    const auto send = [&tank] { produce_and_flush(*producer_for(tank), "orders", "tea"); };
    const std::jthread first(send);
    const std::jthread second(send);
    run.expect(tank.wait_until([](const auto& view) { return view.partition("orders").hw == 2; }), "both");
  };
  CHECK(sim::Campaign{.only = 0}.run(program).ok());
}

TEST_CASE("An error that librdkafka has returned excuses nothing", "[runs]") {
  const std::string fault =
      GENERATE("evict before OffsetCommit #1", "outage: retriable error to OffsetFetch #1");
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().write("orders", "tea");
    const std::jthread slow([] { std::this_thread::sleep_for(3min); });
    const std::jthread gives_up([settings = run.cluster().client_config("billing")] {
      const auto consumer = create_client<RdKafka::KafkaConsumer>(settings);
      const std::unique_ptr<RdKafka::TopicPartition> orders(RdKafka::TopicPartition::create("orders", 0));
      std::vector<RdKafka::TopicPartition*> partitions = {orders.get()};
      if (consumer->committed(partitions, 5000) == RdKafka::ERR_NO_ERROR) {
        consumer->subscribe({"orders"});
        const std::unique_ptr<RdKafka::Message> order(consumer->consume(kTimeout_ms));
        consumer->commitSync(order.get());
      }
      consumer->close();
    });
    run.expect(run.cluster().wait_drained("billing", {"orders"}, 2min), "drained");
  };
  CHECK(sim::Campaign{.explain = false}.run_with(program, {{fault}}).failures.at(0).check == "drained");
}

TEST_CASE("A call that ignores its timeout is a known stall", "[runs]") {
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().create_topic("invoices");
    run.cluster().write("orders", "tea");
    const Processor processor(run.cluster().client_config(), Processor::Mistake::none);
    run.expect(run.cluster().wait_drained("billing", {"orders"}, 5min), "drained");
  };
  std::string reports;
  for (std::uint64_t nth = 1; nth < 12; ++nth) {
    const sim::Result result = sim::Campaign().run_with(
        program, {{.point = "outage: retriable error to FindCoordinator", .nth = nth, .is_drawn = true}});
    INFO(result.report());
    CHECK(result.failures.empty());
    reports += result.report();
  }
  CHECK_THAT(reports, Contains("send_offsets_to_transaction"));
}

TEST_CASE("A run has the same course and date after any other", "[runs]") {
  std::vector<std::int64_t> timestamps;
  const auto program = [&](sim::Run& run) {
    send_tea(run);
    run.heal();
    timestamps.push_back(run.records("orders").at(0).timestamp_ms);
  };
  const sim::Campaign campaign;
  for (const char* const name :
       {"disconnect before Produce #1", "crash broker at Produce #1", "disconnect before Produce #1"})
    CHECK(campaign.run_with(program, {{name}}).ok());
  CHECK(timestamps.front() == timestamps.back());
  CHECK(timestamps.front() / 60'000 == campaign.date.time_since_epoch() / 1min);
}

TEST_CASE("A function that keeps state does not repeat", "[runs]") {
  int runs = 0;
  const auto program = [&runs](sim::Run& run) {
    produce_and_flush(*producer_for(run.cluster()), "orders", std::to_string(++runs));
  };
  CHECK(sim::Campaign{.only = 0}.run(program).failures.at(0).check == "repeatable");
}

TEST_CASE("A client and a thread that outlive their run are named", "[runs]") {
  std::unique_ptr<RdKafka::Producer> kept;
  const sim::Campaign campaign{.explain = false};
  const sim::Result result = campaign.run_with(
      [&kept](sim::Run& run) {
        kept = producer_for(run.cluster(), {{"client.id", "till"}});
        produce_and_flush(*kept, "orders", "tea");
      },
      {});
  CHECK_THAT(result.report(), Contains("client.outlives_run") && Contains("'till'"));
  kept.reset();

  std::promise<void> end;
  std::thread sleeper;
  const auto leaves_thread = [&](sim::Run& run) {
    send_tea(run);
    sleeper = std::thread([&end] {
      ::pthread_setname_np(::pthread_self(), "sleeper");
      end.get_future().wait();
    });
  };
  CHECK_THAT(campaign.run_with(leaves_thread, {}).report(), Contains("started them: sleeper."));
  end.set_value();
  sleeper.join();
}

TEST_CASE("A check on a worker thread fails the run", "[runs]") {
  const auto program = [](sim::Run& run) {
    send_tea(run);
    std::thread([&run] { run.expect(run.cluster().records("orders").empty(), "stored"); }).join();
  };
  CHECK(sim::Campaign{.explain = false}.run_with(program, {}).failures.at(0).check == "stored");
}

TEST_CASE("The time of a campaign is real time", "[runs]") {
  const auto program = [](sim::Run& run) {
    send_tea(run);
    if (run.fault("sleeps")) std::this_thread::sleep_for(30min);
  };
  const sim::Result result = sim::Campaign{.only = 1, .time = 10min, .without = {"cluster:"}}.run(program);
  CHECK(result.ok());
  const auto began = std::chrono::steady_clock::now();
  CHECK(sim::Campaign{.time = 2s}
            .run([&](sim::Run& run) { send_tea(run), std::this_thread::sleep_for(3s); })
            .runs > 5);
  CHECK(std::chrono::steady_clock::now() - began > 15s);
}

TEST_CASE("A known stall of librdkafka is a note with its remedy", "[runs]") {
  const auto program = [](sim::Run& run) { run.expect(reads_an_order(run), "stalls"); };
  const sim::Result result = sim::Campaign().run_with(program, {{"retriable error to OffsetFetch #1"}});
  CHECK(result.failures.empty());
  CHECK_THAT(result.report(), Contains("known defect") && Contains("Create a new consumer"));
}

TEST_CASE("The same stall is a note if a fault of the cluster causes it", "[runs]") {
  const auto program = [](sim::Run& run) { run.expect(reads_an_order(run), "stalls"); };
  int stalls = 0;
  for (std::uint64_t nth = 8; nth < 20; ++nth) {
    const sim::Result result = sim::Campaign().run_with(program, {{"kafka.request.received", "answer", nth}});
    if (!Contains("its first OffsetFetch").match(result.report())) continue;
    ++stalls;
    CHECK(result.failures.empty());
  }
  CHECK(stalls > 0);
}

TEST_CASE("Real clients get only errors that fit their request", "[runs]") {
  const auto program = [](sim::Run& run) {
    run.expect(reads_an_order(run), "reads");
    produce_and_flush(*producer_for(run.cluster()), "orders", "jam");
  };
  const std::vector<sim::Fault> faults = sim::Campaign().faults(program);
  for (const sim::Fault& fault : faults) {
    CAPTURE(fault.name());
    if (!fault.action.starts_with("answer")) continue;
    if (fault.point.starts_with("kafka.request.")) CHECK(!fault.api.empty());
    if (fault.point.starts_with("kafka.produce.")) CHECK(fault.error.starts_with("NOT_ENOUGH_REPLICAS"));
  }
  for (const sim::Fault& late :
       {sim::Fault{"kafka.request.answered", "answer_after", 1, "JoinGroup", "NOT_COORDINATOR"},
        sim::Fault{"kafka.produce.appended", "answer_after", 1, "", "NOT_ENOUGH_REPLICAS_AFTER_APPEND"}}) {
    CHECK(std::ranges::count(faults, late) == 1);
    CHECK(sim::Campaign().run_with(program, {late}).ok());
  }
}

TEST_CASE("Work that follows heal() is named, and a campaign with no other is inconclusive", "[runs]") {
  const std::string before = GENERATE("nothing", "connects", "initialises", "writes");
  CAPTURE(before);
  const auto program = [&before](sim::Run& run) {
    run.cluster().create_topic("orders");
    const Settings settings = run.cluster().client_config();
    if (before != "nothing") {
      const auto first =
          producer_for(run.cluster(), {{"enable.idempotence", before == "connects" ? "0" : "1"}});
      if (before == "writes") produce_and_flush(*first, "orders", "tea");
      run.cluster().advance(2s);
    }
    run.heal();
    produce_and_flush(*create_client<RdKafka::Producer>(settings), "orders", "jam");
  };
  const sim::Campaign campaign{.only = 1};
  const sim::Result result = campaign.run(program);
  CHECK_THAT(result.report(), Contains("they get no faults: 1 Produce."));
  CHECK(result.ok() == (before == "initialises" || before == "writes"));
  if (!result.ok()) CHECK_THROWS_WITH(campaign.faults(program), Contains("after run.heal()"));
}

TEST_CASE("heal() ends the faults of a client that has its address but has not connected", "[runs]") {
  const bool has_address = GENERATE(false, true);
  const auto program = [has_address](sim::Run& run) {
    if (has_address) (void)run.cluster().client_config();
    run.heal();
    send_tea(run);
    run.expect(run.records("orders").size() == 1, "stored");
  };
  const sim::Result result = sim::Campaign().run_with(program, {{"refuse Produce #1"}});
  CHECK(result.failures.at(0).check == (has_address ? "inconclusive" : "stored"));
}

TEST_CASE("A record that librdkafka loses after an abort fails the run by itself", "[runs]") {
  const bool flushes = GENERATE(false, true);
  const auto program = [flushes](sim::Run& run) {
    run.cluster().create_topic("orders");
    const auto producer =
        producer_for(run.cluster(), {{"transactional.id", "shop"}, {"retry.backoff.ms", "1000"}});
    check(producer->init_transactions(kTimeout_ms));
    check(producer->begin_transaction());
    std::string value = "aborted";
    check(producer->produce("orders", 0, 0, value.data(), value.size(), nullptr, 0, 0, nullptr));
    REQUIRE(run.cluster().wait_until([](const auto& view) { return view.partition("orders").hw == 1; }));
    for (int polls = 0; polls < (flushes ? 100 : 14); ++polls) producer->poll(100);
    check(producer->abort_transaction(kTimeout_ms));
    check(producer->begin_transaction());
    produce_and_flush(*producer, "orders", "committed");
    check(producer->commit_transaction(kTimeout_ms));
  };
  const sim::Result result = sim::Campaign{.explain = false}.run_with(
      program, {{"lose response to Produce #1"}, {"retriable error to Produce #1"}});
  INFO(result.report());
  CHECK(result.ok() == flushes);
  if (!flushes) CHECK_THAT(result.report(), Contains("client.lost_record") && Contains("Flush until"));
}

TEST_CASE("A recording and a plain cluster make a regression test", "[runs]") {
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().create_topic("invoices");
    run.cluster().write("orders", {"tea", "jam", "milk"});
    bill(run.cluster(), Processor::Mistake::skips_after_abort);
    run.expect(run.records("invoices").size() == 3, "lost");
  };
  const sim::Failure failure = sim::Campaign().run_with(program, {{"refuse Produce #1"}}).failures.at(0);
  const wavetank::RecordedRun recorded = wavetank::read_recording(failure.recording);
  std::filesystem::remove(failure.recording);
  CHECK(recorded.faults == failure.injected);
  for (const auto mistake : {Processor::Mistake::skips_after_abort, Processor::Mistake::none}) {
    wavetank::Cluster tank(recorded.options);
    for (const auto& [topic, records] : recorded.input) tank.write(topic, records);
    tank.inject(recorded.faults);
    bill(tank, mistake);
    CHECK(tank.unreached_faults().empty());
    CHECK((tank.records("invoices").size() == 3) == (mistake == Processor::Mistake::none));
  }
}

TEST_CASE("Real clients reach a secured cluster and one with a replicated log", "[runs]") {
  sim::Campaign campaign;
  if (GENERATE(false, true)) {
    campaign.cluster.log_kind = wavetank::LogKind::replicated;
  } else {
    campaign.cluster.security_protocol = wavetank::SecurityProtocol::sasl_ssl;
    campaign.cluster.sasl_users = {{"ann", "secret"}};
  }
  const auto program = [](sim::Run& run) {
    send_tea(run);
    run.heal();
    run.expect(run.records("orders").size() == 2, "doubled");
  };
  const sim::Result result = campaign.run_with(program, {{"lose response to Produce #1"}});
  INFO(result.report());
  CHECK(result.ok());
  const std::vector<sim::Fault> faults = campaign.faults(send_tea);
  CHECK(std::ssize(faults) > 50);
  CHECK(std::ranges::count(faults, sim::Fault{"kafka.sasl.authenticated", "answer"}) == 0);
  CHECK(std::ranges::count(faults, sim::Fault{"kafka.sasl.authenticated", "close"}) ==
        std::ssize(campaign.cluster.sasl_users));
}

TEST_CASE("A process is refused below the scheduler, with the way out", "[runs]") {
  const auto program = [](sim::Run& run) { const sim::Process shell(run, "shell", {"sh"}); };
  CHECK_THAT(sim::Campaign{.explain = false}.run_with(program, {}).report(),
             Contains("a test program of their own"));
}

TEST_CASE("A function that waits for its broken client fails, and the campaign goes on", "[runs]") {
  const auto program = [](sim::Run& run) {
    send_tea(run);
    while (run.cluster().records("orders").empty()) std::this_thread::sleep_for(10s);
  };
  const sim::Campaign campaign{.explain = false};
  CHECK(campaign.run_with(program, {{"refuse Produce #1"}}).failures.at(0).check == "liveness.program");
  CHECK(campaign.run_with(program, {}).ok());
}

[[gnu::noinline]] void end_badly(const std::string& way) {
  if (std::promise<void> never; way == "blocks") never.get_future().wait();
  if (way == "exits") std::_Exit(0);
  if (way == "aborts") std::abort();
  for (;;) std::this_thread::sleep_for(10s);
}

TEST_CASE("ends badly", "[.]") {
  const auto program = [](sim::Run& run, const std::string& way) {
    send_tea(run);
    if (run.records("orders").empty()) end_badly(way);
  };
  const char* const way = std::getenv("WAY");
  CHECK(sim::Campaign().run_with(program, {{"refuse Produce #1"}}, way == nullptr ? "" : way).ok());
}

}  // namespace
}  // namespace wt::test
