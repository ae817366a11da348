// What the diagnosis and the warnings say about a retry that meets a restarted broker.
#include "absl/strings/str_cat.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {
namespace {

// An idempotent producer has written two batches.
struct RetryingWriter : Rig {
  RetryingWriter(bool replicated, const std::string& replicas) : Rig({}, replicated) {
    run("create_topic", R"("name":"bills","partitions":1,"replicas":)" + replicas);
    run("add_client", R"("name":"shop","kafka_admin":{})");
    produce(0);
    produce(1);
  }
  void produce(int sequence, int epoch = 0) {
    attempt(
        "request",
        absl::StrCat(R"("client":"shop","api":"Produce","version":9,"topic":"bills","body":{"acks":-1,
        "timeoutMs":500,"topicData":[{"name":"bills","partitionData":[{"records":{"producerId":7000,"timestamp":)",
                     to_ms(simulated.kernel().epoch()), R"(,
        "producerEpoch":)",
                     epoch, R"(,"baseSequence":)", sequence, R"(,"values":["v)", sequence, R"("]}}]}]})"));
  }
  void restart(const std::string& how = "crash_broker") {
    run(how, R"("broker":1)");
    run("restart_broker", R"("broker":1)");
    pass(15);
  }
  std::int64_t log_end() { return simulated.cluster().partition("bills", 0)->leo; }
  bool is_warned() {
    return std::ranges::count(simulated.kernel().warnings().all(), "difference.retry_after_restart",
                              &Warning::name) > 0;
  }
};

}  // namespace

TEST_CASE("a refused retry and the duplicate that follows it are blamed on the restart") {
  RetryingWriter rig(true, "[1]");
  rig.restart(GENERATE("crash_broker", "stop_broker"));
  rig.produce(1);
  CHECK(rig.at_the_end() == "");
  rig.produce(0);
  CHECK_THAT(rig.live(), Catch::Contains("stored at offset 0 of bills-0: broker 1 has restarted"));
  CHECK(rig.flows() == "");
  rig.produce(0, 1);
  CHECK_THAT(rig.flows(),
             Catch::Contains("duplicate in bills-0, at the offsets 0 and 2: the restarted broker 1"));
  rig.produce(1, 1);
  CHECK_THAT(rig.flows(), Catch::EndsWith("Another such retry is at offset 3."));
  CHECK_FALSE(rig.is_warned());
}

TEST_CASE("a gap in the sequence is not blamed on a restart") {
  RetryingWriter rig(true, "[1]");
  rig.restart();
  rig.produce(3);
  CHECK_THAT(rig.at_the_end(), !Catch::Contains("has restarted"));
  CHECK(rig.log_end() == 2);
}

TEST_CASE("the retry of a deleted batch after a restart is a duplicate, or the shared log warns") {
  const bool replicated = GENERATE(false, true);
  RetryingWriter rig(replicated, "[1]");
  rig.run("delete_records", R"("client":"shop","topic":"bills","offset":2)");
  rig.restart();
  rig.produce(1);
  CHECK(rig.log_end() == (replicated ? 3 : 2));
  CHECK(rig.is_warned() == !replicated);
  CHECK((rig.flows().find("at the offsets 1 and 2: it retried a batch that was deleted") !=
         std::string::npos) == replicated);
}

TEST_CASE("the shared log warns of exactly the retries that the replicated log refuses") {
  const bool replicated = GENERATE(false, true);
  RetryingWriter rig(replicated, "[1,2]");
  const auto is_forgotten = [&](int sequence) {
    rig.produce(sequence);
    return replicated ? rig.live().find("has restarted") != std::string::npos : rig.is_warned();
  };
  rig.run(GENERATE("crash_broker", "stop_broker"), R"("broker":1)");
  rig.pass(15);
  CHECK_FALSE(is_forgotten(0));
  rig.produce(2);
  rig.produce(3);
  rig.run("restart_broker", R"("broker":1)");
  rig.pass(15);
  rig.run("move_leader", R"("topic":"bills","to":1)");
  // Broker 1 has fetched the later batches since its restart.
  for (const int sequence : {3, 2, 1}) CHECK_FALSE(is_forgotten(sequence));
  CHECK(is_forgotten(0));
  CHECK(rig.log_end() == 4);
}

}  // namespace wt::harness::diagnosis_test
