// What the timeline and the judge say about the losses of a replicated log.
#include <string>
#include <vector>

#include "harness/replay/scenario/play.h"
#include "tests/catch.h"

namespace wt::harness::scenario {
namespace {

Played play_replicated(const std::string& steps) {
  const StatusOr<Scenario> parsed = parse_scenario(R"(
    cluster { log_kind: "replicated" }
    step { create_topic { name: "orders" partitions: 1 replicas: [1, 2] } })" +
                                                   steps);
  INFO(message_of(parsed.status()));
  REQUIRE(parsed.ok());
  Played played = play(*parsed);
  INFO(played.check << ": " << played.problem);
  REQUIRE(played.end == Played::End::good);
  return played;
}

std::vector<std::string> lines_with(const Played& played, const std::string& text) {
  std::vector<std::string> lines;
  for (const StoryLine& line : played.story) {
    if (line.text.find(text) != std::string::npos) lines.push_back(line.text);
  }
  return lines;
}

TEST_CASE("the timeline reports what a replaced leader goes on losing") {
  const Played played = play_replicated(R"(
    step { add_client { name: "fast" kafka_producer { idempotent: false acks: "leader" } } }
    step { send { client: "fast" topic: "orders" value: "a" } }
    step { add_rule { point: "broker.metadata.apply" action: "hold" broker: 1 } }
    step { name: "move" background: true may_fail: true move_leader { topic: "orders" to: 2 } }
    step { advance { ms: 100 } }
    step { send { client: "fast" topic: "orders" value: "b" } expect { base_offset: 1 } }
    step { send { client: "fast" topic: "orders" value: ["c", "d"] } expect { base_offset: 2 } }
    step { judge {} })");
  const std::vector<std::string> lines = lines_with(played, "orders-0 lost");
  REQUIRE(lines.size() == 2);
  CHECK_THAT(lines[0],
             Catch::EndsWith("1 to 1 (the new leader had not fetched them); 1 had been acknowledged"));
  CHECK_THAT(lines[1],
             Catch::EndsWith("1 to 3 (the new leader had not fetched them); 3 had been acknowledged"));
  CHECK(played.not_judged.empty());
}

TEST_CASE("a topic with the name of a deleted one has losses of its own") {
  const Played played = play_replicated(R"(
    step { add_client { name: "first" kafka_producer { idempotent: false acks: "leader" } } }
    step { send { client: "first" topic: "orders" value: "a" } }
    step { name: "hold" add_rule { point: "broker.metadata.apply" action: "hold" broker: 1 } }
    step { name: "move" background: true may_fail: true move_leader { topic: "orders" to: 2 } }
    step { advance { ms: 100 } }
    step { send { client: "first" topic: "orders" value: ["b", "c"] } expect { base_offset: 1 } }
    step { remove_rule { rule: "hold" } }
    step { advance { ms: 100 } }
    step { delete_topic { name: "orders" } }
    step { create_topic { name: "orders" partitions: 1 replicas: [1, 2] } }
    step { add_client { name: "second" kafka_producer { idempotent: false acks: "leader" } } }
    step { send { client: "second" topic: "orders" value: "d" } }
    step { add_rule { point: "broker.metadata.apply" action: "hold" broker: 1 } }
    step { name: "move again" background: true may_fail: true move_leader { topic: "orders" to: 2 } }
    step { advance { ms: 100 } }
    step { send { client: "second" topic: "orders" value: "e" } expect { base_offset: 1 } }
    step {
      losses {}
      expect {
        loss { first_offset: 1 last_offset: 2 acknowledged: 2 }
        loss { first_offset: 1 last_offset: 1 acknowledged: 1 }
      }
    })");
  CHECK(lines_with(played, "orders-0 lost offsets 1 to 1").size() == 1);
}

TEST_CASE("the judge says which checks a loss of committed records has prevented") {
  const Played played = play_replicated(R"(
    step { add_client { name: "shop" kafka_producer { transactional_id: "shop" } } }
    step { begin_transaction { client: "shop" } }
    step { send { client: "shop" topic: "orders" value: "a" } }
    step { add_rule { point: "replica.fetch" topic: "orders" broker: 2 action: "hold" } }
    step { commit_transaction { client: "shop" } }
    step { within_ms: 60000 partition { topic: "orders" } expect { isr: 1 } }
    step { advance { ms: 60000 } }
    step { crash_broker { broker: 1 } }
    step { elect_leader { topic: "orders" unclean: true } }
    step { judge {} }
    step { partition { topic: "orders" } expect { hw: 1 lso: 0 } })");
  REQUIRE(played.not_judged.size() == 2);
  CHECK_THAT(played.not_judged[0], Catch::StartsWith("The order of reads") && Catch::Contains("'orders-0'"));
  CHECK_THAT(played.not_judged[1],
             Catch::StartsWith("Transactional records") && Catch::Contains("'orders-0'"));
  CHECK(lines_with(played, "are not judged").size() == 2);
}

// The only replica stores three batches, and restarts before their producer has a response.
Played play_unanswered_batches(const std::string& before_restart, const std::string& outcome, int log_end,
                               const std::string& ending = "step { judge {} }") {
  return play_replicated(R"(
    step { create_topic { name: "bills" partitions: 1 replicas: [1] } }
    step { add_client { name: "shop" kafka_producer {} } }
    step { add_client { name: "audit" kafka_consumer {} } }
    step { add_rule { point: "kafka.request.received" api: "Produce" action: "drop_answer" times: 3 } }
    step { name: "send" background: true send { client: "shop" topic: "bills" value: ["a", "b", "c"] batches: 3 } }
    step { poll { client: "audit" topic: "bills" count: 3 } })" +
                         before_restart + R"(
    step { crash_broker { broker: 1 } }
    step { restart_broker { broker: 1 } }
    step { operation { id: "send" } )" +
                         outcome + R"( }
    step { partition { topic: "bills" } expect { leo: )" +
                         std::to_string(log_end) + " } } " + ending);
}

TEST_CASE("the judge excuses a stored batch whose retry a restarted broker has refused") {
  const Played played = play_unanswered_batches("", R"(expect { error: "OUT_OF_ORDER_SEQUENCE_NUMBER" })", 3);
  CHECK(played.gaps == std::set{Gap::forgotten_batch});
  REQUIRE(played.not_judged.size() == 1);
  CHECK_THAT(played.not_judged[0], Catch::Contains("history.refused-read"));
}

TEST_CASE("a restart excuses no other refusal of the same producer") {
  play_unanswered_batches("", "may_fail: true", 3, R"(
    step { add_rule { point: "kafka.request.received" api: "Produce" once: true action: "answer_after"
                      error: "OUT_OF_ORDER_SEQUENCE_NUMBER" } }
    step { send { client: "shop" topic: "bills" value: "d" } expect { error: "OUT_OF_ORDER_SEQUENCE_NUMBER" } }
    step { judge {} expect { error: "history.refused-read" } })");
}

TEST_CASE("the judge excuses the copy of a deleted batch whose producer a restarted broker has forgotten") {
  const Played played = play_unanswered_batches(R"(
    step { add_client { name: "ops" kafka_admin {} } }
    step { delete_records { client: "ops" topic: "bills" offset: 3 } })",
                                                "", 6);
  CHECK(played.gaps == std::set{Gap::forgotten_batch});
  REQUIRE(played.not_judged.size() == 1);
  CHECK_THAT(played.not_judged[0], Catch::Contains("history.duplicate"));
}

}  // namespace
}  // namespace wt::harness::scenario
