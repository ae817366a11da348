// What an earlier request, transaction, topic or test has left behind must not decide about a later reader.
#include "tests/unit/traffic/wire_client.h"

namespace wt::harness::wire_test {

using Catch::Contains;

TEST_CASE("the former holder's long poll does not use up the OffsetFetch of the next one") {
  WireRig rig;
  WireConsumer former(rig, "rdkafka", "billing");
  former.look_up();
  REQUIRE(former.fetch(0) == 0);
  rig.strike("Fetch", R"("point":"kafka.request.received","action":"delay","delay_ms":500)");
  former.ask(0);
  WireConsumer next(rig, "rdkafka", "billing");
  next.look_up();
  rig.pass(1);
  rig.write(3);
  REQUIRE(next.fetch(0) == 3);
  next.commit(3);
  CHECK(rig.reading("billing").value().delivered == Ranges{{0, 3}});
}

TEST_CASE("a tool that has asked for a group's offsets does not read for its member") {
  WireRig rig;
  rig.write(3);
  // An earlier member of the group may have had the tool's client id.
  if (GENERATE(false, true))
    observe(rig.simulated.kernel(), events::Assignment{"rdkafka", 0, "billing", "m"});
  WireConsumer billing(rig, "billing-service", "billing");
  billing.join();
  billing.look_up();
  REQUIRE(billing.fetch(3) == 3);
  WireConsumer(rig, "rdkafka", "billing").look_up();
  REQUIRE(WireConsumer(rig, "rdkafka", "").fetch(0) == 3);
  CHECK(rig.reading("billing").value().delivered.empty());
}

TEST_CASE("a second abort does not take back what was committed before the first") {
  WireRig rig;
  rig.add_producer("old");
  WireConsumer copier(rig, "app", "billing");
  const auto copy = [&](int first, int end, const char* ending) {
    REQUIRE(copier.fetch(first) == end);
    rig.run("begin_transaction", R"("client":"old")");
    rig.run("send_offset",
            absl::StrCat(R"("client":"old","group":"billing","topic":"orders","offset":)", end));
    rig.run(ending, R"("client":"old")");
    rig.pass(1);
  };
  rig.write(3);
  copier.look_up();
  copy(0, 3, "commit_transaction");
  rig.write(2);
  for (const char* const ending : {"abort_transaction", "abort_transaction", "commit_transaction"})
    copy(3, 5, ending);
  CHECK(rig.flows() == "");
}

TEST_CASE("gaps of compaction that a limit has displaced are neither received nor skipped") {
  constexpr std::int64_t kKeys = 600;
  WireRig rig;
  rig.run("delete_topic", R"("name":"orders")");
  rig.run("create_topic", R"("name":"orders","partitions":1,"configs":{"cleanup.policy":"compact",
      "segment.ms":"1000","min.cleanable.dirty.ratio":"0.01"})");
  for (std::int64_t first = 0; first < kKeys; first += 20) {
    std::string records;
    for (std::int64_t at = 2 * first; at < 2 * (first + 20); ++at)
      absl::StrAppend(&records, records.empty() ? "" : ",", R"({"value":"x","key":")", at / 2, "\"}");
    rig.run("write_records", absl::StrCat(R"("topic":"orders","records":[)", records, "]"));
  }
  rig.pass(5);
  rig.run("write_records", R"("topic":"orders","records":[{"key":"last","value":"x"}])");
  rig.pass(60);
  WireConsumer slow(rig, "slow", "slow");
  slow.look_up();
  slow.commit(slow.fetch(0, 1).value());
  REQUIRE(rig.reading("slow").value().delivered.size() == 20);
  WireConsumer fast(rig, "fast", "");
  for (std::int64_t offset = 0; offset <= 2 * kKeys;) offset = fast.fetch(offset).value();
  CHECK(rig.reading("slow")->skipped.empty());
  const Reading all = rig.reading("fast").value();
  CHECK_FALSE(all.is_complete);
  CHECK(all.delivered.size() > 100);
  CHECK(std::ranges::all_of(all.delivered, [](const auto& one) { return one.first % 2 == 1; }));
}

TEST_CASE("a reader of a deleted topic does not hide a skip in its successor") {
  WireRig rig;
  rig.write(20);
  WireConsumer tool(rig, "rdkafka", "");
  for (const std::int64_t offset : {0, 20}) REQUIRE(tool.fetch(offset) == 20);
  tool.end();
  rig.run("delete_topic", R"("name":"orders")");
  rig.run("create_topic", R"("name":"orders","partitions":1)");
  rig.write(3);
  WireConsumer billing(rig, "rdkafka", "billing");
  billing.look_up();
  REQUIRE(billing.fetch(0) == 3);
  billing.commit(6);
  billing.end();
  rig.write(4);
  REQUIRE(billing.fetch(billing.look_up()) == 7);
  CHECK_THAT(rig.flows(), Contains("The group billing has skipped offsets 3 to 5"));
}

TEST_CASE("the doubt about a client id ends with a reset") {
  WireRig rig;
  for (int other = 0; other <= 10'000; ++other)
    observe(rig.simulated.kernel(),
            events::Assignment{other == 0 ? "rdkafka" : absl::StrCat("c", other), 0, "g", "m"});
  rig.run("reset");
  rig.write(3);
  WireConsumer billing(rig, "billing-service", "billing");
  billing.look_up();
  REQUIRE(billing.fetch(0) == 3);
  billing.commit(3);
  REQUIRE(WireConsumer(rig, "rdkafka", "").fetch(0) == 3);
  CHECK(rig.reading("billing").value().is_complete);
}

}  // namespace wt::harness::wire_test
