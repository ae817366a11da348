// Looks for false passes. It takes real runs in which an excuse, a mask, a promise or an unknown outcome
// applies, and adds one harm which that does not concern.
#if __has_include(<librdkafka/rdkafka.h>) && (defined(__x86_64__) || defined(__aarch64__))
#include <absl/strings/match.h>
#include <absl/strings/str_replace.h>

#include "harness/check/oracle/expected_output.h"
#include "harness/cli/launch/service_player.h"
#include "harness/search/run_folder.h"
#include "harness/search/virtual_runner.h"
#include "tests/catch.h"

namespace wt::harness::search::false_passes_test {
namespace {

using oracle::Excuse;

enum class Harm : std::uint8_t { loss, change, new_id, exit, hang };

struct Case {
  std::string fault;
  std::string verdict;
  std::string promise{};
  std::set<Harm> concerned{};  // The excuse or the promise is about just these.
  std::string topic = "out";   // The harm is done here.
};

struct System {
  std::vector<std::string> services;
  std::vector<Case> cases;
  std::string test{};
  bool has_peer = false;
  bool has_check = false;
};

std::string courier(const std::string& words) {
  return "python3 -S -B -m systems.courier " + words;
}

launch::ServiceSetup setup_of(const System& system, const std::string& folder) {
  launch::ServiceSetup setup;
  setup.campaign.cluster.broker_configs["offsets.topic.num.partitions"] = "1";
  setup.campaign.cluster.topics = {{"in", {}}, {"middle", {}}, {"out", {}}, {"dlq", {}}, {"retry", {}}};
  setup.options.environment["PYTHONPATH"] = WT_SOURCE_DIR "/tests/search/explore";
  std::ranges::transform(system.services, back_inserter(setup.services), courier);
  if (system.has_peer) setup.peers = {courier("http peer")};
  if (system.has_check) setup.check = R"(cat "$WAVETANK_RUN_DIR"/o-* || true)";
  if (!system.test.empty()) {
    setup.test = courier(system.test);
    return setup;
  }
  std::string lines;
  for (const char* order : {"o-1", "o-2", "o-3", "o-4"})
    lines += absl::StrReplaceAll(R"({"type":"record","topic":"in","key":"@","value":"@"} )", {{"@", order}});
  setup.input = {folder + "/input.jsonl"};
  write_file(setup.input.front(), lines);
  return setup;
}

std::string damaged(const std::string& value, Harm harm) {
  return harm == Harm::change ? absl::StrReplaceAll(value, {{R"("cents": 700)", R"("cents": 7)"}})
                              : absl::StrReplaceAll(value, {{R"("id": ")", R"("id": "new)"}});
}

void harm_effect(Harm harm, const std::string& topic, const std::string& victim, Played& played) {
  if (played.check) {
    std::string& text = played.check->text;
    const std::string line = R"({"order": ")" + victim + R"(", "cents": 700, "id": "row"})" + "\n";
    REQUIRE(absl::StrContains(text, line));
    text = absl::StrReplaceAll(text, {{line, harm == Harm::loss ? "" : damaged(line, harm)}});
    if (harm == Harm::new_id) text += line;
    return;
  }
  std::vector<WrittenRecord>& records = played.history->records;
  const auto is_victim = [&](const WrittenRecord& one) { return one.at.topic == topic && one.key == victim; };
  const auto found = std::find_if(records.rbegin(), records.rend(), is_victim);
  REQUIRE(found != records.rend());
  WrittenRecord copy = *found;
  copy.value = damaged(*copy.value, harm);
  if (harm == Harm::loss) std::erase_if(records, is_victim);
  if (harm == Harm::change) *found = copy;
  if (harm == Harm::new_id) records.push_back(copy);
}

void add_harm(Harm harm, const std::string& topic, Played& played) {
  History& history = *played.history;
  if (harm == Harm::exit) {
    for (const auto& [pid, process] : history.processes) {
      if (!process.is_host) history.changes.push_back({history.end_ns, ProcessChange::Kind::exited, pid});
    }
  } else if (harm == Harm::hang) {
    harm_effect(Harm::loss, topic, "o-4", played);
    if (!history.commits.empty()) history.commits.pop_back();
  } else {
    harm_effect(harm, topic, "o-3", played);
  }
}

// The other run of this search has passed.
Conclusion conclusion_with(const Outcome& outcome) {
  Summary summary{.planned = 2, .outcomes = {Outcome(), outcome}};
  if (oracle::is_failure(outcome.verdict.kind))
    summary.findings.push_back({.example = outcome, .confirmed = true});
  return conclusion_of(summary);
}

struct Coverage {
  std::set<Excuse> excuses;
  std::set<oracle::Mask::Kind> masks;
};

void try_case(const Case& one, Player& player, Settings settings, const VirtualBaseline& measured,
              Coverage& coverage) {
  CAPTURE(one.fault, one.promise);
  REQUIRE(settings.promises.add_text(one.promise, "test").ok());
  const auto baseline = std::make_shared<VirtualBaseline>(measured);
  baseline->learn(oracle::measure(*measured.runs, settings.promises));
  Trial trial = find_trials(baseline->state.catalogue, one.fault).first.at(0);
  CHECK_FALSE(trial.faults.empty());
  trial.seed = settings.seed;
  Script script = script_of(trial, settings);
  baseline->apply_to(script);
  Played played = player.play(script);
  VirtualRunner runner(player, settings, baseline);
  const Outcome unharmed = runner.assess(script, played);
  CAPTURE(unharmed.verdict.sentence);
  CHECK(oracle::verdict_name(unharmed.verdict.kind) == one.verdict);
  CHECK((conclusion_with(unharmed) == Conclusion::passed) == (one.verdict != "unexplained"));
  coverage.excuses.insert(unharmed.excuses.begin(), unharmed.excuses.end());
  for (const auto& [topic, output] : baseline->outputs) {
    for (const auto& [path, mask] : output->masks().all()) coverage.masks.insert(mask.kind);
  }
  for (const Harm harm : {Harm::loss, Harm::change, Harm::new_id, Harm::exit, Harm::hang}) {
    if (one.concerned.contains(harm)) continue;
    Played harmed = played;
    add_harm(harm, one.topic, harmed);
    const Outcome outcome = runner.assess(script, harmed);
    CAPTURE(static_cast<int>(harm), outcome.verdict.sentence);
    CHECK(conclusion_with(outcome) != Conclusion::passed);
  }
}

std::vector<System> systems() {
  const std::string kill = "kill after Produce out by rdkafka #1";
  const std::string unavailable = "systems.courier: 503 response to POST at port 9000 #1";
  return {
      {.services = {"in out plain parks impatient strays"},
       .cases = {{kill, "redelivered"},
                 {kill, "redelivered", R"(varies: "value.note")"},
                 {kill, "redelivered", R"(id: "value.id")"},
                 {kill, "redelivered", R"(items: "value.lines")"},
                 {kill, "passed", R"(latest: "key")", {Harm::new_id}},
                 {kill, "redelivered", R"(topic: "dlq" ignore: true)"},
                 {kill, "redelivered", R"(allow: ["reordered", "unexplained", "test-fails"])"},
                 {"lose response to Produce out by rdkafka #1", "redelivered"},
                 {"late response to Produce out by rdkafka #1", "redelivered"},
                 {"unreadable record in in #1", "passed"},
                 {"kill after OffsetCommit in by rdkafka #1", "harmless-commit"},
                 {"kill after OffsetCommit in by rdkafka #4", "not-judged"},
                 {"kill after OffsetCommit in by rdkafka #9", "missed"}}},
      {.services = {"in out asks parks marks"},
       .cases = {{"refuse Produce out by rdkafka #1", "diverted"},
                 {unavailable, "diverted"},
                 {unavailable, "diverted", R"(topic: "dlq" dead_letters: true)"},
                 {"systems.courier: 503 response to POST at port 9000 #2", "redelivered"}},
       .has_peer = true},
      {.services = {"in out asks retries legs"},
       .cases = {{unavailable, "passed"}, {kill, "redelivered"}},
       .has_peer = true},
      {.services = {"in out legs repeats"}, .cases = {{"refuse Produce out by rdkafka #2", "redelivered"}}},
      {.services = {"in out legs hurries"},
       .cases = {{"retriable error to Produce out by rdkafka #1", "not-judged"}}},
      {.services = {"in out marks"},
       .cases = {{"systems.courier: outage before POST /label #1", "redelivered"}},
       .has_peer = true},
      {.services = {"in file"},
       .cases = {{"kill before OffsetCommit in by rdkafka #1", "passed"},
                 {"kill after OffsetCommit in by rdkafka #4", "not-judged"},
                 {"unreadable record in in #1", "passed"}},
       .has_peer = true,  // The check then runs inside.
       .has_check = true},
      {.services = {"http out"},
       .cases = {{"kill before Produce out by rdkafka #1", "passed"}},
       .test = "buyer http"},
      {.services = {"http out"}, .cases = {{kill, "redelivered"}}, .test = "buyer http insists"},
      {.services = {"tcp out"},
       .cases = {{"kill before Produce out by rdkafka #1", "unexplained"}},
       .test = "buyer tcp"},
      {.services = {"in middle", "middle out"},
       .cases = {{"kill after Produce middle by rdkafka #1", "redelivered"},
                 {"retriable error to OffsetFetch middle by rdkafka #1", "not-judged", "", {}, "middle"}}},
  };
}

TEST_CASE("No excuse, mask, promise or unknown outcome lets another harm pass", "[long]") {
  Coverage coverage;
  for (const System& system : systems()) {
    CAPTURE(system.services);
    const Scratch folder;
    const Settings settings;
    launch::ServicePlayer player(setup_of(system, folder.path()), folder.path(), settings);
    const auto measured = measure_baseline(player, settings);
    if (const auto* const error = std::get_if<SearchError>(&measured)) FAIL(error->message);
    for (const Case& one : system.cases) try_case(one, player, settings, *std::get<0>(measured), coverage);
  }
  for (int excuse = 0; excuse < static_cast<int>(Excuse::end); ++excuse) {
    CAPTURE(excuse);
    CHECK(coverage.excuses.contains(static_cast<Excuse>(excuse)));
  }
  using enum oracle::Mask::Kind;
  CHECK(coverage.masks == std::set{clock, id, free, trace});
}

}  // namespace
}  // namespace wt::harness::search::false_passes_test
#endif
