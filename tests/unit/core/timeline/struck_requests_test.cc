// A request that a rule has struck is in the timeline, however routine it is.
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {

using Catch::Contains;

TEST_CASE("a routine Kafka request that a rule has struck is listed before the hit") {
  const auto [api, line] = GENERATE(table<std::string, std::string>(
      {{"Fetch", "Fetch orders-0"}, {"OffsetFetch", "OffsetFetch orders-0 of group g"}}));
  const bool lists_requests = GENERATE(false, true);
  Rig rig({.requests = lists_requests});
  rig.write();
  rig.join("c");
  rig.run("add_rule",
          R"("point":"kafka.request.received","action":"close_after","once":true,"api":")" + api + "\"");
  rig.consume();
  const std::string text = rig.timeline.failure_text();
  if (lists_requests) {
    CHECK_THAT(text,
               Catch::Matches(
                   "[^]*c +" + line +
                   " at broker .: no response\n[ .0-9]+rule 1 +kafka.request.received: close_after\n[^]*"));
  } else {
    CHECK_THAT(text, Contains("kafka.request.received: close_after (" + api + " of c)\n"));
  }
}

TEST_CASE("a routine Pulsar command that a rule has struck is listed") {
  const std::string command = GENERATE("FLOW", "LOOKUP");
  Rig rig({.requests = true});
  rig.run("add_rule",
          R"("point":"pulsar.command.received","action":"delay","delay_ms":10,"once":true,"command":")" +
              command + "\"");
  rig.run("add_client", R"("name":"c","pulsar_consumer":{"topic":"orders","subscription":"mail"})");
  CHECK_THAT(rig.timeline.failure_text(),
             Catch::Matches("[^]* " + command + " orders-0[^\n]*\n[ .0-9]+rule 1 [^]*"));
}

}  // namespace wt::harness::diagnosis_test
