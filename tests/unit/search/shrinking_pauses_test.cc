#include "harness/process/faults/pauses.h"
#include "harness/search/plan.h"
#include "sim/kernel/random.h"
#include "tests/catch.h"

namespace wt::harness::search {

TEST_CASE("A list of pauses shrinks to those that a failure needs, each close to its smallest delay") {
  RandomStream random(GENERATE(range<std::uint64_t>(1, 100)));
  Trial trial;
  for (std::uint64_t nth = 1 + random.below(GENERATE(3U, 300U)); nth > 0; --nth)
    trial.faults.emplace_back(faults::pause_at("test", site_response, "Fetch").at(nth)).delay_ms = 1000;
  std::map<std::uint64_t, std::int64_t> needed_ms;
  for (std::size_t count = trial.faults.size() > 3 ? 1 : 2; count > 0; --count)
    needed_ms[1 + random.below(trial.faults.size())] = 1 + static_cast<std::int64_t>(random.below(1000));
  int runs = 0;
  const auto fails = [&](const Trial& one) {
    ++runs;
    return std::ranges::count_if(one.faults, [&](const Fault& pause) {
             return needed_ms.contains(pause.nth) && pause.delay_ms >= needed_ms[pause.nth];
           }) == std::ssize(needed_ms);
  };
  for (bool has_shrunk = true; has_shrunk;) {
    const std::vector<Trial> simpler = simpler_trials(trial);
    const auto failing = std::ranges::find_if(simpler, fails);
    has_shrunk = failing != simpler.end();
    if (has_shrunk) trial = *failing;
  }
  REQUIRE(trial.faults.size() == needed_ms.size());
  for (const Fault& pause : trial.faults)
    CHECK(pause.delay_ms - needed_ms.at(pause.nth) <= pause.delay_ms / 12);
  CHECK(runs <= 40);
}

}  // namespace wt::harness::search
