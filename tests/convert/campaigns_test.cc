// The recordings of campaigns become scenarios with the records that the campaign's own function has read.

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "tests/search/process/billing_check.h"
#include "tests/search/process/twins.h"

namespace convert_campaigns {
namespace {

namespace sim = wavetank::sim;
using Program = std::function<void(sim::Run&)>;

constexpr int kScreenLines = 40;
constexpr std::size_t kMostRuns = 2000;

std::string text_of(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

struct Converted {
  bool ok = false;
  std::string text;                    // The scenario, or else also what went wrong.
  std::vector<std::string> missing{};  // The problems of the diagnosis that it admits to lacking.
};

// Runs the scenario with one more step, which the converter has not written.
Converted convert(const std::string& recording, const std::string& flags, const std::string& last_step = "") {
  const std::string file = recording + ".textproto";
  const auto run = [&file](const std::string& arguments) {
    return std::system(
               ("'" WT_SERVICES "/wavetank' " + arguments + " '" + file + "' >'" + file + ".log' 2>&1")
                   .c_str()) == 0;
  };
  // A scenario that admits to lacking a fault or a diagnosed problem must still have the same records.
  const bool is_whole = run("convert '" + recording + "' " + flags + " -o");
  Converted converted{is_whole || text_of(file + ".log").find("has the final state") != std::string::npos,
                      text_of(file)};
  std::ifstream log(file + ".log");
  for (std::string line; std::getline(log, line);) {
    if (line.starts_with("missing: ")) converted.missing.push_back(line);
  }
  std::ofstream(file, std::ios::app) << last_step;
  converted.ok = converted.ok && run("run");
  if (!converted.ok) converted.text += recording + "\n" + text_of(file + ".log");
  std::filesystem::remove(file);
  std::filesystem::remove(file + ".log");
  return converted;
}

struct Recorded {
  std::string path;
  std::string invoices;  // A step that expects them.
};

// Only a failed run keeps its recording. One that meets a known stall of its client has no path.
Recorded record(sim::Campaign campaign, const Program& program, const std::vector<sim::Fault>& faults) {
  campaign.explain = true;
  Recorded recorded;
  const auto read_invoices = [&recorded](sim::Run& run) {
    std::string records;
    for (const sim::Record& invoice : run.records("invoices"))
      records += (records.empty() ? "" : ", ") + ("{ value: '" + invoice.value + "' }");
    recorded.invoices = "step { read_records { topic: 'invoices' } expect { record: [" + records + "] } }\n";
  };
  const auto failing = [&](sim::Run& run) {
    try {
      program(run);
      run.expect(false, "recorded");
    } catch (...) {
      read_invoices(run);
      throw;
    }
  };
  const sim::Result result = campaign.run_with(failing, faults);
  if (result.ok()) {
    REQUIRE_THAT(result.report(), Catch::Contains("known defect"));
  } else {
    recorded.path = result.failures.front().recording;
  }
  return recorded;
}

// Whether the run ends with input that the service has not committed, and that is therefore not lost.
bool has_stalled(const sim::Campaign& campaign, const Program& program,
                 const std::vector<sim::Fault>& faults) {
  bool is_drained = true;
  const auto watched = [&](sim::Run& run) {
    try {
      program(run);
    } catch (...) {
      for (const std::string& group : run.cluster().groups())
        is_drained = run.cluster().wait_drained(group, {"orders"}, std::chrono::milliseconds(1));
      throw;
    }
  };
  std::ignore = campaign.run_with(watched, faults);
  return !is_drained;
}

// Returns the shrunk scenario of the first run that fails without a stall.
std::string convert_finding(const Program& program) {
  const sim::Campaign campaign = billing_check::small_campaign();
  std::vector<sim::Fault> faults = campaign.faults(program);
  // The faults of the service itself, and then those of its requests, find these bugs soonest.
  std::ranges::stable_sort(
      faults, {}, [](const sim::Fault& one) { return std::pair(!one.action.empty(), one.api.empty()); });
  for (std::size_t run = 0; run < kMostRuns; ++run) {
    // Some bugs need several faults.
    const bool is_single = run < faults.size() && (faults[run].action.empty() || !faults[run].api.empty());
    const auto chosen = is_single ? std::vector{faults[run]} : sim::draw_faults(faults, run, 8);
    const sim::Result result = campaign.run_with(program, chosen);
    if (result.ok()) continue;
    const std::string& check = result.failures[0].check;
    if (check == "order.lost" && has_stalled(campaign, program, chosen)) continue;
    const Recorded recorded = record(campaign, program, chosen);
    Converted converted = convert(recorded.path, "", recorded.invoices);
    // A restarted service that finds nothing left to read is the one thing that a finding may lack.
    for (const std::string& problem : converted.missing)
      CHECK_THAT(problem, Catch::Contains("because the group had already committed"));
    if (converted.ok && check.starts_with("order."))
      converted = convert(recorded.path, check == "order.lost" ? "--shrink lost" : "--shrink duplicate");
    INFO(check << "\n" << converted.text);
    CHECK(converted.ok);
    if (check.starts_with("order.")) CHECK(std::ranges::count(converted.text, '\n') <= kScreenLines);
    if (converted.ok) std::filesystem::remove(recorded.path);
    return converted.text;
  }
  FAIL("No fault fails.");
  return "";
}

// Simulated clients of both protocols, with a transaction and a group. It commits before it sends.
void bridge(sim::Run& run) {
  for (const char* topic : {"orders", "invoices"}) run.cluster().create_topic(topic);
  sim::Producer shop(run, "shop");
  for (const char* order : {"1", "2", "3"}) {
    if (!shop.begin() || !shop.send("orders", order) || !shop.commit()) (void)shop.abort();
  }
  sim::Consumer orders(run, "billing", {"orders"});
  sim::PulsarProducer invoices(run, "invoices");
  const auto polled = orders.try_poll().value_or(std::vector<sim::Record>());
  for (const sim::Record& order : polled) {
    (void)orders.commit();
    if (!run.fault("forgets the order")) (void)invoices.send("invoice " + order.value);
  }
  run.heal();
  run.expect(run.records("invoices").size() >= polled.size(), "order.lost");
}

// A conversion that fails must say so, and nine in ten must have the records. Campaigns are deterministic, so
// `most_partial` is the exact number of those that lack a problem.
void convert_random_campaigns(std::uint64_t count, std::size_t most_partial) {
  std::vector<Program> programs = {bridge};
  for (const twins::Twin& twin : twins::kTwins) programs.push_back(twins::program(twin, true));
  std::vector<std::vector<sim::Fault>> faults(programs.size());
  std::ranges::transform(programs, faults.begin(),
                         [](const Program& one) { return billing_check::small_campaign().faults(one); });
  std::uint64_t reproduced = 0;
  std::vector<std::string> partial;
  for (std::uint64_t seed = 1, stalls = 0; seed <= count + stalls; ++seed) {
    const std::size_t which = seed % programs.size();
    sim::Campaign campaign = billing_check::small_campaign();
    campaign.cluster.seed = seed;
    const Recorded recorded = record(campaign, programs[which], sim::draw_faults(faults[which], seed, 4));
    if (recorded.path.empty()) {
      REQUIRE(++stalls * 10 <= count);
      continue;
    }
    const Converted converted = convert(recorded.path, "", recorded.invoices);
    if (!converted.missing.empty())
      partial.push_back("seed " + std::to_string(seed) + ", " + converted.missing.front());
    if (converted.ok) {
      ++reproduced;
      std::filesystem::remove(recorded.path);
    } else {
      WARN("seed " << seed << "\n" << converted.text);
      CHECK_THAT(converted.text, Catch::Contains("does not reproduce the recording"));
    }
  }
  CHECK(reproduced * 10 >= count * 9);
  CAPTURE(partial);
  CHECK(partial.size() <= most_partial);
}

}  // namespace

TEST_CASE("The zombie's finding shrinks to one order that two instances bill", "[quick]") {
  const std::string text = convert_finding(twins::program(twins::kTwins[4], true));
  CHECK_THAT(text, Catch::Contains("is in invoices more than once") && Catch::Contains("pause_client") &&
                       Catch::Contains("commit_transaction"));
}

TEST_CASE("Random campaigns become scenarios with the same records", "[quick]") {
  convert_random_campaigns(10, 3);
}

TEST_CASE("Many random campaigns become scenarios with the same records", "[samples]") {
  convert_random_campaigns(70, 11);
}

TEST_CASE("The finding of each sample service becomes a short scenario", "[samples]") {
  SECTION("bridge") {
    convert_finding(bridge);
  }
  for (const twins::Twin& twin : twins::kTwins) {
    SECTION(twin.name) {
      convert_finding(twins::program(twin, true));
    }
  }
  for (const std::string design : {"relay", "pool", "buffer", "transact"}) {
    SECTION(design) {
      convert_finding(
          billing_check::Billing{{WT_SERVICES "/process_billing", design, "faulty"}, design == "transact"});
    }
  }
}

// test_convert.py installs the service, and gives its command with one word in each line.
TEST_CASE("The finding of an installed service becomes a short scenario", "[.installed]") {
  const char* const command = std::getenv("WT_SERVICE");
  REQUIRE(command != nullptr);
  billing_check::Billing billing;
  std::istringstream words(command);
  for (std::string word; std::getline(words, word);) billing.command.push_back(word);
  convert_finding(billing);
}

}  // namespace convert_campaigns
