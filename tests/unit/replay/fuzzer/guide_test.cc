// A search that learns goes the same way on any machine.

#include "harness/replay/fuzzer/guide.h"
#include "tests/catch.h"

namespace wt::harness::fuzzer {
namespace {

constexpr std::uint64_t kRuns = Guide::kGeneration + 16;

Report search(int jobs, Guide& guide, const Trials& trials) {
  CampaignOptions options;
  options.count = kRuns;
  options.jobs = jobs;
  options.guide = &guide;
  return run_campaign(trials, options);
}

}  // namespace

TEST_CASE("a guided search does not depend on how many processes play it", "[long]") {
  Report reports[2];
  for (int jobs : {1, 2}) {
    Guide guide(1);
    reports[jobs - 1] = search(jobs, guide, [&guide](std::uint64_t number) { return guide.trial(number); });
  }
  CHECK(reports[0].hash == reports[1].hash);
  CHECK(reports[0].situations == reports[1].situations);
  CHECK(reports[0].failures.empty());
  CHECK(reports[0].progress.done == kRuns);
}

}  // namespace wt::harness::fuzzer
