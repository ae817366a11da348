// Which occurrences form a class, and what a search does with the time that is left.
#include <span>

#include "harness/search/plan.h"
#include "tests/catch.h"

namespace wt::harness::search::classes_test {
namespace {

using faults::Effect;
using faults::Side;

// Writes down the passes of a process, as a run without faults does.
struct Life {
  Life() { catalogue.work = {100 * kSecond_ns}; }

  void pass(const Fault& fault) {
    const auto known =
        std::ranges::find(catalogue.steps, fault.stem, [](const Step& one) { return one.fault.stem; });
    Step& step = known == catalogue.steps.end() ? catalogue.steps.emplace_back(Step{fault}) : *known;
    step.occurrences.push_back({now_ns += kMillisecond_ns, ++order});
  }
  void effect(Effect effect, const std::string& what) {
    pass(faults::process_fault(Kind::crash, {"app", Side::before, effect, what}));
    pass(faults::process_fault(Kind::crash, {"app", Side::after, effect, what}));
    pass(faults::process_fault(Kind::sigterm, {"app", Side::after, effect, what}));
  }
  void request(Kind kind, const std::string& api) { pass(faults::request_fault(kind, {api, "app"})); }

  // It logs in, stores each record in small writes and commits it, and then polls and checkpoints.
  void live(int records, int writes) {
    effect(Effect::file, "write to version");
    effect(Effect::peer, "write to port 5432");
    now_ns = catalogue.work.begin_ns;
    for (int record = 0; record < records; ++record) {
      request(Kind::lost_response, "Fetch");
      for (int write = 0; write < writes; ++write) effect(Effect::file, "write to ledger");
      request(Kind::kill_before, "OffsetCommit");
      effect(Effect::request, "OffsetCommit");
    }
    catalogue.work.end_ns = now_ns;
    for (int round = 0; round < 50; ++round) {
      request(Kind::lost_response, "Fetch");
      effect(Effect::file, "write to checkpoint");
    }
  }

  std::vector<std::string> classes() const {
    std::vector<std::string> names;
    for (const Trial& trial : class_trials(catalogue)) names.push_back(trial.name());
    return names;
  }

  Catalogue catalogue;
  TimeNs now_ns = 0;
  std::uint64_t order = 0;
};

TEST_CASE("A lookup of a partition with input is another situation than one of an empty partition") {
  Life life;
  for (int lookup = 0; lookup < 4; ++lookup) life.request(Kind::retriable, "ListOffsets");
  const std::string first = "retriable error to ListOffsets by app #1";
  CHECK(life.classes() == std::vector{first});
  std::vector<Occurrence>& lookups = life.catalogue.steps.at(0).occurrences;
  lookups[2].locates_input = lookups[3].locates_input = true;
  CHECK(life.classes() == std::vector<std::string>{first, "retriable error to ListOffsets by app #3"});
  lookups[0].locates_input = true;
  CHECK(life.classes() == std::vector{first});
}

TEST_CASE("A class is a step with the first, a middle or the last record, at the start or while idle") {
  Life life;
  life.live(5, 2);
  CHECK_THAT(life.classes(), Catch::Matchers::UnorderedEquals(std::vector<std::string>{
                                 "kill before OffsetCommit by app #1",
                                 "kill before OffsetCommit by app #3",
                                 "kill before OffsetCommit by app #5",
                                 "lose response to Fetch by app #1",
                                 "lose response to Fetch by app #3",
                                 "app: crash before write to version #1",
                                 // These follow the login, a commit, and another write.
                                 "app: crash before write to ledger #1",
                                 "app: crash before write to ledger #3",
                                 "app: crash before write to ledger #7",
                                 "app: crash before write to ledger #9",
                                 "app: crash before write to ledger #2",
                                 "app: crash before write to ledger #6",
                                 "app: crash before write to ledger #10",
                                 "app: crash before write to checkpoint #1",
                                 "app: crash before write to checkpoint #2",
                                 "app: crash after write to checkpoint #50",
                                 "app: SIGTERM after write to ledger #1",
                                 "app: SIGTERM after write to ledger #6",
                                 "app: SIGTERM after write to ledger #10",
                                 "app: SIGTERM after OffsetCommit #1",
                                 "app: SIGTERM after OffsetCommit #3",
                                 "app: SIGTERM after OffsetCommit #5",
                             }));
}

TEST_CASE("More records and more writes add no class, and every kind comes before any second class") {
  Life small;
  Life large;
  small.live(5, 2);
  large.live(500, 90);
  CHECK(large.classes().size() == small.classes().size());
  std::set<Kind> kinds;
  const std::vector<Trial> trials = class_trials(large.catalogue);
  for (const Trial& trial : std::span(trials).first(4)) kinds.insert(trial.faults[0].kind);
  CHECK(kinds == std::set{Kind::kill_before, Kind::lost_response, Kind::crash, Kind::sigterm});
}

TEST_CASE("An exclusion must name a kind, or a fault that the service has") {
  Life life;
  life.live(5, 2);
  Settings settings;
  settings.without = {"zombie"};
  CHECK(Plan::make(life.catalogue, settings).ok());
  settings.without = {"zombie at ACK"};
  CHECK_FALSE(Plan::make(life.catalogue, settings).ok());
}

TEST_CASE("Time that is left goes to other occurrences, other seeds and lists, but never to an exclusion") {
  Life life;
  life.live(5, 2);
  Settings settings;
  settings.seed = 7;
  settings.without = {"SIGTERM"};
  const std::size_t classes = Plan::make(life.catalogue, settings)->size();
  settings.time_ns = kSecond_ns;
  const Plan plan = Plan::make(life.catalogue, settings).value();
  REQUIRE(plan.required() == classes);
  std::set<std::uint64_t> seeds;
  std::set<std::string> names;
  std::size_t lists = 0;
  for (std::size_t number = 0; number < 900; ++number) {
    const Trial trial = plan.at(number);
    CHECK_FALSE(trial.has({Kind::sigterm}));
    seeds.insert(trial.seed);
    lists += trial.faults.size() > 1 ? 1U : 0U;
    if (trial.seed == 7) names.insert(trial.name());
  }
  CHECK((seeds.size() > 500 && lists > 200));
  settings.every_occurrence = true;
  for (const Trial& trial : Plan::make(life.catalogue, settings)->listed())
    CHECK(names.contains(trial.name()));
  CHECK(names.contains("lose response to Fetch by app #55"));
}

}  // namespace
}  // namespace wt::harness::search::classes_test
