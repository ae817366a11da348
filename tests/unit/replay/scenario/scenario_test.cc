// Scenario files: what is wrong is said with its line, formatting keeps all that was there, and the stories
// in scenarios/ are in the usual form.
#include <filesystem>
#include <fstream>
#include <iterator>

#include "absl/strings/str_replace.h"
#include "harness/replay/scenario/play.h"
#include "tests/catch.h"

namespace wt::harness::scenario::scenario_test {
namespace {

std::string problem_of(const std::string& text) {
  const StatusOr<Scenario> parsed = parse_scenario(text);
  return parsed.ok() ? "" : std::string(message_of(parsed.status()));
}

Played played(const std::string& text) {
  const StatusOr<Scenario> parsed = parse_scenario(text);
  REQUIRE(parsed.ok());
  return play(*parsed);
}

}  // namespace

TEST_CASE("what is wrong with a scenario file is said with its line") {
  CHECK(problem_of("name: \"x\"\nstep { explode {} }").starts_with("2:"));
  CHECK(problem_of("step { crash_controller {} \n").starts_with("1:6:"));
  CHECK(problem_of("\nstep { name: \"x\" }").starts_with("2:1: "));
  CHECK(problem_of("step { background: true crash_controller {} }").starts_with("1:1: "));
  CHECK(problem_of("\nstep { advance { ms: 1 } expect { hw: 9 } }")
            .starts_with("2:1: 'advance' has no result"));
  CHECK(problem_of("step { judge {} expect { hw: 1 } }").starts_with("1:1: 'judge' has no"));
  CHECK(problem_of("step { name: \"x\" background: true judge {} }").starts_with("1:1: Only "));
  CHECK(problem_of("step { name: \"x\" background: true partition { topic: \"t\" } }")
            .starts_with("1:1: Only "));
  CHECK(problem_of("cluster { brokers: 0 }").find("brokers") != std::string::npos);
  CHECK(problem_of("cluster { brokers: 1 }").empty());
}

TEST_CASE("a story ends at the first step that is not as told") {
  const std::string begin =
      "step { create_topic { name: \"t\" partitions: 1 } }\n"
      "step { add_client { name: \"p\" kafka_producer {} } }\n"
      "step { send { client: \"p\" topic: \"t\" value: \"a\" } }\n";
  CHECK(played(begin).end == Played::End::good);
  const Played missed = played(begin + "step { partition { topic: \"t\" } expect { leo: 2 } }\n");
  CHECK(missed.end == Played::End::missed);
  CHECK(missed.line == 4);
  CHECK(missed.problem == "leo is 1 instead of 2");
  const Played refused = played(begin + "step { crash_broker { broker: 9 } }\n");
  CHECK(refused.problem.starts_with("not_found: "));
  const Played unhit = played(
      begin + "step { add_rule { point: \"kafka.produce.received\" action: \"close\" topic: \"t\" } }\n");
  CHECK(unhit.end == Played::End::missed);
  CHECK(unhit.problem.find("never hit") != std::string::npos);
}

TEST_CASE("a step saves a part of its result under a name for later steps") {
  const auto with = [](const std::string& pointer, const std::string& name) {
    return "step { create_topic { name: 't' partitions: 1 } }\n"
           "step { topic { topic: 't' } save { key: 'it' value: '" +
           pointer + "' } }\nstep { delete_topic { name: '${" + name + "}' } }\n" +
           "step { topic { topic: 't' } expect { error: 'not_found' } }";
  };
  CHECK(played(with("/name", "it")).end == Played::End::good);
  CHECK(played(with("/nmae", "it")).problem == "the result has no /nmae to save as 'it'");
  CHECK(problem_of(with("/name", "its")) == "3:1: No step before this one saves the name \"its\".");
  CHECK(problem_of(with("name", "it")).starts_with("2:1: The value of a 'save' is a JSON pointer"));
  CHECK(problem_of("step { advance { ms: 1 } save { key: 'a' value: '/a' } }")
            .starts_with("1:1: 'advance' has no"));
  // Released files have no `save`, and may have such a text.
  CHECK(problem_of("step { delete_topic { name: '${it}' } }").empty());
}

TEST_CASE("a wrong raw Pulsar command is refused with its reason") {
  const auto problem = [](const std::string& fields) {
    return problem_of("step { pulsar_request { client: 'c' " + fields + " } }");
  };
  CHECK_THAT(problem("command: 'MESSAGE'"), Catch::Contains("Clients send no command 'MESSAGE'"));
  CHECK_THAT(problem(""), Catch::Contains("'command' is missing"));
  CHECK_THAT(problem(R"(command: 'FLOW' body: '{"permits":1}')"), Catch::Contains("messagePermits"));
  CHECK_THAT(problem(R"(command: 'SEND' body: '{"batch":[{"paylaod":""}]}')"), Catch::Contains("paylaod"));
  CHECK_THAT(
      problem_of("step { add_client { name: 'c' pulsar_connection { broker: 1 } } } step { judge {} }"),
      Catch::Contains("cannot follow a 'pulsar_connection'"));
}

TEST_CASE("a run without its timeline is the same run") {
  const Scenario scenario =
      parse_scenario(
          "step { create_topic { name: 't' partitions: 1 } }"
          "step { add_client { name: 'p' kafka_producer {} } }"
          "step { add_rule { point: 'append.head.committed' action: 'crash_leader' nth: 1 } }"
          "step { send { client: 'p' topic: 't' value: 'a' } expect { base_offset: 7 } }")
          .value();
  const Played written = play(scenario);
  const Played left_out = play(scenario, Story::left_out);
  CHECK(written.story.size() > 4);
  CHECK(left_out.story.empty());
  CHECK(left_out.hash == written.hash);
  CHECK(left_out.end == Played::End::missed);
  CHECK(left_out.problem == written.problem);
}

TEST_CASE("a request that cannot be sent or checked is a mistake of its file") {
  const std::pair<std::string, const char*> rows[] = {
      {"request { api: 'Metdata' version: 1 }", "no API 'Metdata'"},
      {"request { api: 'Metadata' version: 99 }", "'version'"},
      {"request { api: 'Metadata' version: 1 broker: 1 group: 'g' }", "goes to one broker"},
      {R"(request { api: 'Metadata' version: 1 body: '{"topic": 1}' })", "it has topics, "},
      {R"(request { api: 'ListGroups' version: 1 body: '{"statesFilter": ["a"]}' })", "has no such field"},
      {"request { api: 'Metadata' version: 1 } expect { response: '[' }", "no JSON object"},
      {"request { api: 'Metadata' version: 1 } expect { error: 'X' response: '{}' }", "no response"},
  };
  for (const auto& [step, problem] : rows)
    CHECK_THAT(problem_of("step { may_fail: true " + step + " }"), Catch::Contains(problem));
}

TEST_CASE("a request is sent as written") {
  const auto outcome = [](const std::string& request, const std::string& rest) {
    return played(
               "step { create_topic { name: 't' partitions: 1 } }"
               "step { add_client { name: 'p' kafka_producer {} } }"
               "step { send { client: 'p' topic: 't' value: 'a' } }"
               "step { add_client { name: 'ops' kafka_admin {} } }"
               "step { request { client: 'ops' " +
               request + " } " + rest + " } step { judge {} }")
        .problem;
  };
  const std::string list = "api: 'ListGroups' version: 4";
  CHECK(outcome(list, R"(expect { response: '{"errorCode": "NONE"}' })").empty());
  CHECK(outcome(list, R"(expect { response: '{"groups": 1}' })") ==
        "the number of response.groups is 0 instead of 1");
  CHECK(outcome(list + " broker: 9", "").starts_with("BROKER_NOT_AVAILABLE: There is no such broker"));

  const std::string fetch = R"(api: 'Fetch' version: 12 topic: 't' body: '{"maxWaitMs": 40000, "minBytes": 1,'
      '"topics": [{"topic": "t", "partitions": [{"fetchOffset": 1}]}]}')";
  CHECK(outcome(fetch, "").starts_with("NETWORK_EXCEPTION"));
  CHECK(outcome(fetch + " wait_ms: 41000", "").empty());

  // The producer is not blamed for these.
  const std::string twin = R"(api: 'Produce' version: 9 topic: 't' body: '{"acks": 0, "topicData":'
      '[{"name": "t", "partitionData": [{"records": {"values": ["a"]}}]}]}')";
  CHECK(outcome(twin, "} step { partition { topic: 't' } within_ms: 10 expect { leo: 2 }").empty());
  CHECK(outcome(R"(api: 'DeleteTopics' version: 5 body: '{"timeoutMs": 1000, "topicNames": ["t"]}')", "")
            .empty());
}

TEST_CASE("a released step keeps its empty type, and a second step takes the fields of its command") {
  for (const std::string text :
       {"step { crash_controller {} }", "step { crash_voter { controller: 3001 } }"}) {
    const StatusOr<Scenario> parsed = parse_scenario(text);
    REQUIRE(parsed.ok());
    CHECK(parsed->steps.front().word() == "crash_controller");
    CHECK(to_text(parsed->steps.front()) == text);
  }
}

TEST_CASE("formatting keeps comments and brings steps on one line") {
  const std::string text =
      "# first\n\nname:'x'  # behind\nstep{\n  # inside\n  crash_controller{}}\nstep {\n "
      "restart_controller\n {}"
      "\n}\n# last\n";
  const StatusOr<std::string> formatted = format_scenario(text);
  REQUIRE(formatted.ok());
  CHECK(*formatted ==
        "# first\n\nname: 'x'  # behind\nstep {\n  # inside\n  crash_controller {}\n}\n"
        "step { restart_controller {} }\n# last\n");
  CHECK(*format_scenario(*formatted) == *formatted);
}

TEST_CASE("formatting keeps comments and items wherever they stand") {
  const std::pair<const char*, const char*> rows[] = {
      {"name:  # what it is called\n 'x'", "# what it is called\nname: 'x'\n"},
      {"name: 'one '  # first half\n 'two'", "# first half\nname:\n  'one '\n  'two'\n"},
      {"step { add_client { name: 'm' kafka_consumer { group: 'g' topics: ['a',  # the first\n'b' 'c'] } } }",
       "step {\n  add_client {\n    name: 'm'\n    kafka_consumer {\n      group: 'g'\n      topics: [\n"
       "        'a',  # the first\n        'b' 'c'\n      ]\n    }\n  }\n}\n"},
      {"step: [{ advance { ms: 1 } }, < advance < ms: 2 >; >]",
       "step: [{ advance { ms: 1 } }, { advance { ms: 2 } }]\n"},
      {"step [\n{ advance { ms: 1 } } # one\n # two\n]",
       "step: [\n  { advance { ms: 1 } }  # one\n  # two\n]\n"},
      {"step { advance { ms: - 5 } }", "step { advance { ms: -5 } }\n"},
      {"name: 'a'\f\vabout: 'b'", "name: 'a'\nabout: 'b'\n"},
  };
  for (const auto& [text, usual] : rows) {
    INFO(text);
    const StatusOr<std::string> formatted = format_scenario(text);
    REQUIRE(formatted.ok());
    CHECK(*formatted == usual);
    CHECK(*format_scenario(*formatted) == *formatted);
  }
}

// A brace in a description is a placeholder or JSON that was not put into words, unless it belongs to a
// schema, an HTTP body or a saved name.
static Step without_schema(Step step) {
  if (step.word() == "registry_request" || step.word() == "pulsar_admin_request") step.call.erase("body");
  for (const char* kind : {"pulsar_producer", "pulsar_consumer"}) {
    if (step.call.contains(kind)) step.call[kind].as_object().erase("schema");
  }
  return step;
}

TEST_CASE("a story is the same after it was written and read again") {
  for (const auto& entry : std::filesystem::directory_iterator(WT_SOURCE_DIR "/scenarios")) {
    INFO(entry.path());
    std::ifstream file(entry.path(), std::ios::binary);
    const std::string text(std::istreambuf_iterator<char>(file), {});
    const StatusOr<Scenario> scenario = parse_scenario(text);
    REQUIRE(scenario.ok());
    CHECK(*format_scenario(text) == text);
    const std::string written = to_text(*scenario);
    const StatusOr<Scenario> again = parse_scenario(written);
    REQUIRE(again.ok());
    CHECK(to_text(*again) == written);
    CHECK_FALSE(scenario->name.empty());
    CHECK_FALSE(scenario->about.empty());
    for (const Step& step : scenario->steps)
      CHECK(absl::StrReplaceAll(in_words(without_schema(step)), {{"${", ""}}).find('{') == std::string::npos);
  }
}

TEST_CASE("a finding that is expected must come") {
  CHECK(play(*parse_scenario("step { judge {} expect { error: \"history.lost\" } }")).check ==
        "expectation.judge");
}

}  // namespace wt::harness::scenario::scenario_test
