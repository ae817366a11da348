// The end of a story: what is right is never called wrong, and the gravest of what is wrong is told.

#include "harness/replay/scenario/play.h"
#include "tests/catch.h"

namespace wt::harness::scenario::judge_test {
namespace {

Played played(const std::string& text) {
  const StatusOr<Scenario> parsed = parse_scenario(text);
  REQUIRE(parsed.ok());
  return play(*parsed);
}

// Of the prices of one thing compaction leaves the newest ones.
const std::string kPrices = R"(
  step { send { client: "shop" topic: "prices" key: "k" value: "1" } }
  step { advance { ms: 1000 } }
  step { send { client: "shop" topic: "prices" key: "k" value: "2" } }
  step { advance { ms: 1000 } }
  step { send { client: "shop" topic: "prices" key: "k" value: "3" } }
  step { advance { ms: 60000 } }
  step { read_records { topic: "prices" } expect { record { value: "2" } record { value: "3" } } }
)";
const std::string kOrders =
    "step { create_topic { name: \"orders\" partitions: 1 } }\n"
    "step { add_client { name: \"shop\" kafka_producer {} } }\n"
    "step { send { client: \"shop\" topic: \"orders\" value: \"a\" value: \"b\" value: \"c\" } }\n";
const std::string kMember =
    "step { add_client { name: \"m\" kafka_consumer { group: \"g\" topics: \"orders\" } } }\n";

const std::string kUntold =
    "step { add_rule { point: \"kafka.request.received\" api: \"Metadata\" action: \"answer\" "
    "error: \"LEADER_NOT_AVAILABLE\" once: true } }\n";

struct Told {
  const char* about;
  std::string text;
};

}  // namespace

TEST_CASE("what may happen to any application is judged right") {
  const Told stories[] = {
      {"a topic is deleted", kOrders + "step { delete_topic { name: \"orders\" } }"},
      {"a group begins at the end of a topic", kOrders + R"(
         step { add_client { name: "m" kafka_consumer { group: "g" topics: "orders" auto_offset_reset: "latest" } } }
         step { poll { client: "m" } expect { count: 0 } }
         step { commit { client: "m" } }
         step { send { client: "shop" topic: "orders" value: "d" } })"},
      {"a group begins where a transaction says", kOrders + R"(
         step { add_client { name: "t" kafka_producer { transactional_id: "t" } } }
         step { begin_transaction { client: "t" } }
         step { send_offset { client: "t" group: "g" topic: "orders" offset: 2 } }
         step { commit_transaction { client: "t" } })" +
                                                      kMember},
      {"a member leaves out a record that it cannot read", kOrders + kMember + R"(
         step { poll { client: "m" count: 1 } }
         step { seek { client: "m" topic: "orders" offset: 2 } }
         step { poll { client: "m" count: 1 } expect { record { value: "c" } } })"},
      {"the only member leaves its group",
       kOrders + kMember + "step { poll { client: \"m\" count: 1 } } step { leave { client: \"m\" } }"},
      {"a group waits for a topic that never comes",
       kOrders + "step { add_client { name: \"m\" kafka_consumer { group: \"g\" topics: \"none\" } } }"},
      {"a group is told nowhere where to begin", kOrders + R"(
         step { add_client { name: "m" kafka_consumer { group: "g" topics: "orders" auto_offset_reset: "none" } } })"},
      {"a request is carried out long after its client has given up, when one group has read everything",
       kOrders + kMember + R"(
         step { add_client { name: "dead" kafka_consumer { group: "slow" topics: "orders" } } }
         step { poll { client: "dead" } }
         step { remove_client { client: "dead" } }
         step { add_client { name: "next" kafka_consumer { group: "slow" topics: "orders" } } }
         step {
           add_client {
             name: "hasty"
             kafka_producer { idempotent: false request_timeout_ms: 300 delivery_timeout_ms: 300 }
           }
         }
         step { add_rule { point: "kafka.produce.received" action: "delay" delay_ms: 10000 once: true } }
         step { may_fail: true send { client: "hasty" topic: "orders" value: "late" } })"},
      {"what a group has committed is forgotten", R"(
         cluster {
           group_configs { key: "offsets.retention.minutes" value: 1 }
           group_configs { key: "offsets.retention.check.interval.ms" value: 1000 }
         })" + kOrders + kMember +
                                                      R"(
         step { poll { client: "m" } }
         step { commit { client: "m" } }
         step { leave { client: "m" } }
         step { advance { ms: 120000 } }
         step { add_client { name: "n" kafka_consumer { group: "g" topics: "orders" } } }
         step { poll { client: "n" count: 1 } expect { record { value: "a" } } }
         step { commit { client: "n" } })"},
      {"whoever assigns the partitions of a group is not told them at first",
       kOrders + kUntold + kMember + "step { advance { ms: 5000 } }"},
      {"a member is not told the name of a topic at first", kOrders + kUntold + R"(
         step { add_client { name: "m" kafka_consumer { group: "g" topics: "orders" protocol: "consumer" } } }
         step { advance { ms: 5000 } })"},
      {"a producer is not told at first how transactions end here, and takes over from another one",
       kOrders + R"(
         step { add_client { name: "old" kafka_producer { transactional_id: "t" } } }
         step { begin_transaction { client: "old" } }
         step { send { client: "old" topic: "orders" value: "1" } }
         step { add_rule { point: "kafka.request.received" api: "ApiVersions" action: "close" once: true } }
         step { name: "comes" background: true add_client { name: "new" kafka_producer { transactional_id: "t" } } }
         step { advance { ms: 50 } }
         step { abort_transaction { client: "old" } may_fail: true }
         step { operation { id: "comes" } }
         step { begin_transaction { client: "new" } }
         step { send { client: "new" topic: "orders" value: "2" } }
         step { abort_transaction { client: "new" } }
         step { begin_transaction { client: "old" } may_fail: true }
         step { send { client: "old" topic: "orders" value: "3" } may_fail: true }
         step { abort_transaction { client: "old" } may_fail: true }
         step { begin_transaction { client: "old" } may_fail: true }
         step { send { client: "old" topic: "orders" value: "4" } may_fail: true }
         step { commit_transaction { client: "old" } may_fail: true })"},
      {"somebody else writes what a client has sent",
       kOrders +
           "step { write_records { topic: \"orders\" record { value: \"a\" } record { value: \"x\" } } }"},
      {"topics are compacted unless they say otherwise, for a while or for ever", kOrders + R"(
         step { set_configs { type: "broker" configs { key: "log.cleanup.policy" value: "compact" } } }
         step {
           create_topic {
             name: "prices" partitions: 1
             configs { key: "segment.ms" value: "100" }
             configs { key: "min.cleanable.dirty.ratio" value: "0.01" }
           }
         }
)" + kPrices + R"(
         step { judge {} }
         step { set_configs { type: "broker" configs { key: "log.cleanup.policy" value: "delete" } } })"},
      {"a topic that a group reads is deleted and created again", kOrders + R"(
         step { add_client { name: "m" kafka_consumer { group: "g" topics: "orders" protocol: "consumer" } } }
         step { poll { client: "m" count: 3 } }
         step { commit { client: "m" } }
         step { delete_topic { name: "orders" } }
         step { advance { ms: 60000 } }
         step { create_topic { name: "orders" partitions: 1 } }
         step { send { client: "shop" topic: "orders" value: "d" } expect { base_offset: 0 } }
         step { poll { client: "m" count: 1 } expect { record { value: "d" } } })"},
      {"a topic is not compacted any more", kOrders + R"(
         step {
           create_topic {
             name: "prices" partitions: 1
             configs { key: "cleanup.policy" value: "compact" }
             configs { key: "segment.ms" value: "100" }
             configs { key: "min.cleanable.dirty.ratio" value: "0.01" }
           }
         }
)" + kPrices +
                                                R"(
         step { set_configs { type: "topic" name: "prices" configs { key: "cleanup.policy" value: "delete" } } })"},
  };
  for (const Told& story : stories) {
    INFO(story.about);
    const Played end = played(story.text + "\nstep { judge {} }");
    CHECK(end.problem.empty());
    CHECK(end.end == Played::End::good);
  }
}

TEST_CASE("a log may be longer than any request") {
  std::string text = kOrders + "step { add_client { name: \"r\" kafka_consumer {} } }\n";
  for (const char* end : {"1", "2", "3"}) {
    text += "step { send { client: \"shop\" topic: \"orders\" value: \"" + std::string(400'000, 'x') + end +
            "\" } }\n";
  }
  const Played end = played(
      text + "step { poll { client: \"r\" topic: \"orders\" } expect { count: 6 } }\nstep { judge {} }");
  CHECK(end.problem.empty());
}

TEST_CASE("the judge's work grows linearly with the number of partitions") {
  const auto events = [](int partitions) {
    const Played end = played("step { create_topic { name: 't' partitions: " + std::to_string(partitions) +
                              " } } step { judge {} }");
    REQUIRE(end.end == Played::End::good);
    return end.events;
  };
  CHECK(events(120) < 4 * events(30));
}

TEST_CASE("a tombstone that a step has written is judged like any record, and may expire") {
  for (const std::string retention_ms : {"100", "86400000"}) {
    const Played end = played(R"(
      step {
        create_topic {
          name: "prices"
          configs { key: "cleanup.policy" value: "compact" }
          configs { key: "segment.ms" value: "100" }
          configs { key: "min.cleanable.dirty.ratio" value: "0.01" }
          configs { key: "delete.retention.ms" value: ")" +
                              retention_ms + R"(" }
        }
      }
      step { write_records { topic: "prices" record { key: "k" value: "1" } record { key: "k" } } }
      step { advance { ms: 1000 } }
      step { write_records { topic: "prices" record { key: "j" value: "2" } } }
      step { advance { ms: 60000 } }
      step { write_records { topic: "prices" record { key: "i" value: "3" } } }
      step { advance { ms: 60000 } }
      step { set_configs { type: "topic" name: "prices" configs { key: "delete.retention.ms" value: "86400000" } } }
      step { read_records { topic: "prices" } expect { )" +
                              (retention_ms == "100" ? "" : "record { offset: 1 } ") +
                              "record { offset: 2 } record { offset: 3 } } } step { judge {} }");
    CHECK(end.problem.empty());
  }
}

TEST_CASE("a rule that may disrupt excuses failures and waits until the judge, but no wrong result") {
  const auto under = [](const std::string& mark, const std::string& fault, const std::string& steps) {
    return played(kOrders + "step { add_client { name: 'r' kafka_consumer {} } }\n" + "step { " + mark +
                  " add_rule { " + fault + " } }\n" + steps);
  };
  const std::string hold = "point: 'kafka.produce.received' action: 'hold'";
  const std::string delay = "point: 'kafka.produce.received' action: 'delay' delay_ms: 1000";
  const std::string send = "send { client: 'shop' topic: 'orders' value: 'd' }";
  const std::string judge = "step { judge {} }";
  const std::string four = "step { partition { topic: 'orders' } expect { leo: 4 } }";
  const std::string in_background = "step { name: 'b' background: true " + send + " }";
  const std::pair<std::string, std::string> disrupted[] = {
      {hold, "step { " + send + " expect { base_offset: 3 } }" + four + judge},
      {hold, "step { within_ms: 10 " + send + " }" + judge},
      {delay, in_background + "step { within_ms: 10 partition { topic: 'orders' } expect { leo: 4 } }" +
                  judge + four},
      {delay, in_background + "step { poll { client: 'r' topic: 'orders' } expect { count: 4 } }" + judge},
  };
  for (const auto& [fault, steps] : disrupted) {
    INFO(steps);
    CHECK(under("", fault, steps).end != Played::End::good);
    const Played end = under("may_disrupt: true", fault, steps);
    CHECK(end.problem.empty());
    CHECK(end.disrupted);
    CHECK(end.not_judged.size() == 1);
  }
  const std::string fails = "step { crash_broker { broker: 9 } }";
  for (const std::string& steps : {"step { " + send + " expect { base_offset: 9 } }", in_background + four,
                                   fails, in_background + judge + fails}) {
    INFO(steps);
    CHECK(under("may_disrupt: true", delay, steps).check.starts_with("expectation."));
  }
  CHECK_FALSE(parse_scenario("step { may_disrupt: true heal {} }").ok());
}

TEST_CASE("the gravest of what is wrong is told") {
  // The rule is never hit, and the topic loses what retention must keep.
  const Played end = played(kOrders + R"(
    step { add_rule { point: "kafka.produce.appended" topic: "none" action: "crash_leader" } }
    step { add_client { name: "t" kafka_producer { transactional_id: "t" transaction_timeout_ms: 900000 } } }
    step { begin_transaction { client: "t" } }
    step { send { client: "t" topic: "orders" value: "x" } }
    step { judge {} })");
  CHECK(end.end == Played::End::stuck);
  CHECK(end.check == "liveness.partition");
}

TEST_CASE("each rule must be hit, also one of two without a name on one line") {
  const auto rules = [](const std::string& topic) {
    return "step { add_rule { point: \"kafka.produce.received\" topic: \"" + topic +
           "\" action: \"delay\" delay_ms: 1 } } "
           "step { add_rule { point: \"kafka.produce.appended\" action: \"delay\" delay_ms: 1 } }\n";
  };
  const std::string send = "step { send { client: \"shop\" topic: \"orders\" value: \"d\" } }";
  CHECK(played(kOrders + rules("orders") + send).end == Played::End::good);
  CHECK(played(kOrders + rules("none") + send).check == "rule");
}

TEST_CASE("what is expected of a step in the background must come") {
  const std::string begin = "cluster { real_delays: true }\n" + kOrders;
  const std::string send =
      "step { name: \"b\" background: true send { client: \"shop\" topic: \"orders\" value: \"d\" } ";
  const std::string pass = "\nstep { advance { ms: 1000 } }";
  CHECK(played(begin + send + "expect { base_offset: 3 } }" + pass).end == Played::End::good);
  const Played other = played(begin + send + "expect { base_offset: 4 } }" + pass);
  CHECK(other.problem == "base_offset is 3 instead of 4");
  CHECK(other.line == 5);
  CHECK(played(begin + send + "expect { base_offset: 3 } }").check == "expectation.send");
  // Without an expectation it must go well, unless a step that waits for it says something else.
  const std::string fails = "step { name: \"b\" background: true crash_broker { broker: 9 } }";
  CHECK(played(begin + fails).check == "expectation.crash_broker.not_found");
  const std::string wait = "\nstep { operation { id: \"b\" } expect { error: \"not_found\" } }";
  CHECK(played(begin + fails + wait).end == Played::End::good);
}

TEST_CASE("a step without the field that it needs is refused as any other") {
  for (const char* step : {"operation {}", "rule {}", "remove_rule {}", "release_rule {}", "partition {}",
                           "run_program {}", "advance { ms: 9223372036854775807 }"}) {
    INFO(step);
    const Played end = played("step { " + std::string(step) + " }");
    CHECK(end.end == Played::End::missed);
    CHECK(end.check.starts_with("expectation."));
  }
}

}  // namespace wt::harness::scenario::judge_test
