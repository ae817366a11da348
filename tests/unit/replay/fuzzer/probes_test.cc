// Every rare state that the code marks is reached by some test.
#include <filesystem>
#include <string>

#include "harness/core/journal/text_file.h"
#include "harness/replay/fuzzer/campaign.h"
#include "sim/kernel/probe.h"
#include "tests/catch.h"

namespace wt::harness::fuzzer::probes_test {
namespace {

scenario::Scenario scenario_in(const std::filesystem::path& path) {
  return scenario::parse_scenario(read_text_file(path.string()).value()).value();
}

TEST_CASE("a search reports the probes that none of its runs has reached") {
  CampaignOptions options;
  options.count = 1;
  const Report report = run_campaign(
      [](std::uint64_t) {
        return Trial{"", scenario_in(WT_SOURCE_DIR "/scenarios/storage_two_leaders_create_a_log.textproto")};
      },
      options);
  CHECK(Probe::all().contains("stream.created_between_reads"));
  CHECK_FALSE(report.unreached_probes.contains("stream.created_between_reads"));
  CHECK(report.unreached_probes.contains("election.unclean"));
}

TEST_CASE("every probe is reached by a scenario file or a generated scenario", "[long]") {
  ProbeWatch watch;
  for (const auto& file : std::filesystem::directory_iterator(WT_SOURCE_DIR "/scenarios")) {
    if (file.path().extension() == ".textproto")
      scenario::play(scenario_in(file.path()), scenario::Story::left_out);
  }
  for (std::uint64_t seed = 1; seed <= 1000 && watch.reached() != Probe::all(); ++seed) {
    for (const auto generate : {&random_trial, &replicated_trial})
      scenario::play(generate(seed).scenario, scenario::Story::left_out);
  }
  for (const std::string_view name : Probe::all()) {
    if (!watch.reached().contains(name)) FAIL_CHECK("Write a scenario that reaches the probe " << name);
  }
}

}  // namespace
}  // namespace wt::harness::fuzzer::probes_test
