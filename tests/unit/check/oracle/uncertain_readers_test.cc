// A service that reads one topic for two groups, with one client id.
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::uncertain_readers {
namespace {

// Each consumer has a connection, and only the group billing has an output.
struct TwoGroups : Script {
  TwoGroups() { feed(); }

  void start(int pid, std::uint64_t first_connection, bool are_known = false) {
    std::uint64_t connection = first_connection;
    for (const char* const group : {"billing", "audit"}) {
      request(pid, "OffsetFetch", "orders").group = group;
      wt::traffic::Reader reader{"rdkafka", group, {}, connection};
      if (!are_known) reader = {"rdkafka", "", {"audit", "billing"}, connection};
      history.readers[connection++] = std::make_shared<wt::traffic::Reader>(reader);
    }
  }
  void receive(int pid, std::uint64_t connection, int first, int end) {
    for (int order = first; order < end; ++order) {
      read(pid, "orders", order).connection = connection;
      history.deliveries.back().reader = history.readers.at(connection);
    }
  }
  void work(int pid, std::uint64_t first_connection, int first, int end) {
    for (int order = first; order < end; ++order) {
      for (const std::uint64_t connection : {first_connection, first_connection + 1})
        receive(pid, connection, order, order + 1);
      invoice(order, pid);
    }
    for (const std::uint64_t connection : {first_connection, first_connection + 1})
      request(pid, "Fetch", "orders").connection = connection;
  }
  void commit_both(int pid, int offset) {
    for (const char* const group : {"billing", "audit"}) {
      commit(pid, "orders", offset);
      history.requests.back().group = group;
    }
  }
  Verdict verdict() {
    TwoGroups usual;
    usual.start(kService, 1);
    usual.work(kService, 1, 0, 3);
    usual.commit_both(kService, 3);
    history.end_ns += 30 * kSecond_ns;
    return judge(baseline_of(usual.history), {history},
                 {.count = 1, .at_requests = 1, .is_restartable = true})
        .verdict;
  }
};

TEST_CASE("two uncertain readers that have both got everything pass") {
  TwoGroups run;
  run.start(kService, 1);
  run.work(kService, 1, 0, 2);
  run.commit_both(kService, 1);
  run.fault();
  run.kill();
  run.start(kReplacement, 3);
  run.work(kReplacement, 3, 1, 3);
  run.commit_both(kReplacement, 3);
  CHECK(name_of(run.verdict()) == "redelivered");
}

TEST_CASE("two copies that one group may have got do not count as one for each") {
  const bool are_known = GENERATE(false, true);
  TwoGroups run;
  run.start(kService, 1, are_known);
  run.work(kService, 1, 0, 2);
  run.commit_both(kService, 2);
  run.receive(kService, 1, 2, 3);
  run.fault();
  run.kill();
  run.start(kReplacement, 3, are_known);
  run.receive(kReplacement, 3, 2, 3);
  run.invoice(2, kReplacement);
  run.commit_both(kReplacement, 3);
  const Verdict verdict = run.verdict();
  CHECK(name_of(verdict) == (are_known ? "stuck" : "unexplained"));
  CHECK(Catch::Contains("is not judged, because it is unknown which group").match(verdict.sentence) ==
        !are_known);
}

TEST_CASE("an uncertain copy counts for the group that gets no certain one") {
  TwoGroups run;
  run.start(kService, 1);
  run.work(kService, 1, 0, 2);
  run.commit_both(kService, 2);
  run.receive(kService, 2, 2, 3);
  run.commit(kService, "orders", 3);
  run.history.requests.back().group = "audit";
  run.fault();
  run.kill();
  run.start(kReplacement, 3, true);
  run.receive(kReplacement, 3, 2, 3);
  run.invoice(2, kReplacement);
  run.commit(kReplacement, "orders", 3);
  const Verdict verdict = run.verdict();
  CHECK(name_of(verdict) == "unexplained");
  CHECK_THAT(verdict.sentence, Catch::Contains("is not judged"));
}

TEST_CASE("a group that has not read since the restart still has its input open") {
  TwoGroups run;
  run.start(kService, 1, true);
  run.work(kService, 1, 0, 2);
  for (const std::uint64_t connection : {1U, 2U}) run.receive(kService, connection, 2, 3);
  run.commit_both(kService, 2);
  run.fault();
  run.kill();
  run.start(kReplacement, 3, true);
  run.receive(kReplacement, 4, 2, 3);
  run.commit(kReplacement, "orders", 3);
  run.history.requests.back().group = "audit";
  CHECK(name_of(run.verdict()) == "stuck");
}

TEST_CASE("a group that a restarted service has abandoned leaves no work undone") {
  Script run;
  run.feed();
  run.request(kService, "OffsetFetch", "orders").group = "first";
  run.read(kService, "orders", 0);
  run.fault();
  run.kill();
  run.request(kReplacement, "OffsetFetch", "orders").group = "billing";
  for (int order = 0; order < 3; ++order) run.bill(order, kReplacement);
  run.history.end_ns += 30 * kSecond_ns;
  const FaultFacts faults{.count = 1, .at_requests = 1, .is_restartable = true};
  CHECK(is_survival(judge(baseline_of(billing()), {run.history}, faults).verdict.kind));
}

}  // namespace
}  // namespace wt::harness::oracle::test::uncertain_readers
