// Two runs of a test differ in what happened, and not in what their seeds have drawn.
#include "harness/test_command/delays/test_events.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::test_events_test {
namespace {

using launch::TestEvents;

struct Script {
  std::string topic = "parcels";
  std::string group = "billing";
  int crashed_broker = 1;
  int polled = 2;
  std::string reader = "left";
};

TestEvents events_of(const Script& script) {
  diagnosis_test::Rig rig({.requests = true});
  const std::string topic = absl::StrCat(R"("topic":")", script.topic, "\"");
  rig.run("crash_broker", absl::StrCat(R"("broker":)", script.crashed_broker));
  rig.pass(30);
  rig.run("create_topic",
          absl::StrCat(R"("partitions":1,"replication_factor":1,"name":")", script.topic, "\""));
  rig.run("write_records", topic + R"(,"records":[{"value":"a"},{"value":"b"}])");
  for (const char* const name : {"left", "right"}) {
    rig.run("add_client", absl::StrCat(R"("name":")", name, R"(","pulsar_consumer":{)", topic,
                                       R"(,"subscription":")", script.group, name, "\"}"));
  }
  rig.run("poll", absl::StrCat(R"("client":")", script.reader, R"(","count":)", script.polled));
  TestEvents events;
  for (const TimelineEvent& event : rig.timeline.events().all()) {
    // Only some brokers lead a partition, and a client may ask the right one first.
    if (event.kind != TimelineEvent::Kind::leader && !event.routine)
      events.lines.push_back(TestEvents::Line::of(event, 0));
  }
  return events;
}

std::string differences(const Script& failing) {
  return absl::StrJoin(launch::first_differences(events_of(failing), events_of({})), "\n");
}

}  // namespace

TEST_CASE("runs with other names and other brokers have the same events") {
  CHECK(differences({.topic = "parcels-xyz", .group = "billing-xyz"}) == "");
  CHECK(differences({.crashed_broker = 2}) == "");
}

TEST_CASE("runs differ in an outcome, and in which of their clients has acted") {
  CHECK_THAT(differences({.topic = "parcels-xyz", .polled = 1}),
             Catch::Matches("Failing: .* left poll.*\nPassing: .* left poll.*"));
  CHECK_THAT(differences({.reader = "right"}),
             Catch::Matches("Failing: .* right poll.*\nPassing: .* left poll.*"));
}

}  // namespace wt::harness::test_events_test
