#include "harness/test_command/search/test_faults.h"

#include <absl/strings/str_cat.h>

#include "harness/process/faults/counted.h"
#include "harness/search/command_output.h"
#include "harness/search/run_folder.h"
#include "harness/test_command/search/cluster_run.h"
#include "harness/test_command/search/endings.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::launch {
namespace {

using namespace traffic;
using faults::Fault;
using faults::Kind;

// A property starts hundreds of clusters.
constexpr std::uint64_t kMaxParts = 8;

// The indexes of one window's requests, by API.
using Requests = std::map<std::string, std::vector<std::size_t>>;

// A test mostly begins by feeding input and ends by reading output. The work between them shows in the first
// write to each topic, and in the first Fetch that brings records.
std::set<std::uint64_t> chosen_passes(const History& history, const std::vector<std::size_t>& requests,
                                      const std::set<std::size_t>& spared, bool is_marked,
                                      std::uint64_t tests) {
  constexpr std::uint64_t kMaxPasses = 6;
  const bool changes_state = faults::changes_state(history.requests[requests.front()].api);
  std::set<std::size_t> delivering;
  for (const Delivery& delivery : history.deliveries) delivering.insert(delivery.request);
  std::set<std::uint64_t> passes;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (!spared.contains(requests[i])) passes = {passes.empty() ? i + 1 : *passes.begin(), i + 1};
  }
  std::set<std::vector<std::string>> topics;
  for (std::size_t i = 0; i < requests.size() && passes.size() < kMaxPasses; ++i) {
    if ((changes_state || delivering.contains(requests[i])) &&
        topics.insert(history.requests[requests[i]].topics).second)
      passes.insert(i + 1);
  }
  for (const std::uint64_t pass :
       faults::spread(requests.size(), is_marked && changes_state ? kMaxPasses : 0))
    passes.insert(pass);
  // Tests that run together each have a first and a last request.
  for (const std::uint64_t pass : faults::spread(requests.size(), tests > 1 ? 2 * tests : 0))
    passes.insert(pass);
  return passes;
}

// The rules have no filter for a name, because tests often draw the names of their topics and groups.
std::vector<Fault> faults_at(const History& history, const Requests& requests,
                             const std::set<std::size_t>& spared, bool is_marked, std::uint64_t tests) {
  faults::Passes passes;
  for (const auto& [api, all] : requests)
    passes[faults::counter_name(*faults::find_request(api))] = all.size();
  std::vector<Fault> kinds = faults::request_faults(passes, 1);
  for (const auto& [api, all] : requests) {
    if (faults::find_request(api)->role == faults::Role::transaction_end)
      kinds.push_back(faults::request_fault(Kind::late_markers, {api}));
  }
  std::vector<Fault> found;
  for (const Fault& kind : kinds) {
    const std::vector<std::size_t>& all = requests.at(kind.site.api);
    for (const std::uint64_t pass : chosen_passes(history, all, spared, is_marked, tests)) {
      Fault& fault = found.emplace_back(kind.at(pass));
      const auto software = history.software.find(history.requests[all[pass - 1]].connection);
      if (fault.kind == Kind::refused && software != history.software.end() &&
          software->second.starts_with("Pulsar-CPP"))
        fault.error = faults::kPulsarCppRefusal;
    }
  }
  return found;
}

void add_parts(const ClusterRun& run, std::size_t cluster, const AloneRun& alone, std::uint64_t tests,
               std::vector<TestPart>& parts) {
  const std::int64_t legal_copies = run.legal_copies();
  const std::set<std::size_t> spared = run.administrative_lookups();
  for (std::size_t i = 0; i < run.windows.size(); ++i) {
    const auto& [window, first] = run.windows[i];
    if (!window.is_open) continue;
    Requests requests;
    for (std::size_t at = first;
         at < (i + 1 < run.windows.size() ? run.windows[i + 1].second : run.history.requests.size()); ++at) {
      if (const std::string& api = run.history.requests[at].api; faults::find_request(api) != nullptr)
        requests[api].push_back(at);
    }
    parts.push_back({cluster, window.number, window.is_marked, legal_copies, alone.duration_ns,
                     alone.exit_codes, alone.ending.counts().skipped,
                     faults_at(run.history, requests, spared, window.is_marked, tests)});
  }
}

}  // namespace

TestFaults TestFaults::of(const SuiteTest& test, const AloneRun& run) {
  TestFaults out;
  out.warnings = {run.warnings.begin(), run.warnings.end()};
  out.failure = failure_alone(test, run);
  out.is_skipped = out.failure.empty() && run.ending.how != How::passed;
  if (!out.failure.empty() || out.is_skipped) return out;
  if (const TestCounts counts = run.ending.counts(); counts.skipped > 0 || counts.passed == 0)
    out.obstacles.emplace_back(counts.skipped > 0 ? "subtests have skipped"
                                                  : "the filter matches no subtest");
  const auto tests = static_cast<std::uint64_t>(test.reported == nullptr ? 1 : test.reported->selected);
  if (tests > 1)
    out.obstacles.emplace_back(
        "the runner cannot tell it from another of its name, with which it shares the faults");
  std::vector<TestPart> parts;
  for (std::size_t number = 0; search::file_exists(search::cluster_folder(run.files, number)); ++number) {
    ClusterRun cluster(run.files, number);
    if (cluster.obstacle.empty()) cluster.replay();
    if (const std::string why = cluster.obstacle + cluster.history.problem; !why.empty())
      out.obstacles.push_back(why);
    add_parts(cluster, number, run, tests, parts);
  }
  // What precedes any_faults() only sets the test up.
  const bool is_marked = std::ranges::any_of(parts, &TestPart::is_marked);
  std::erase_if(parts, [is_marked](const TestPart& part) {
    return part.faults.empty() || part.is_marked != is_marked;
  });
  if (is_marked && parts.empty()) out.obstacles.emplace_back("no client sends a request after any_faults()");
  if (parts.size() > kMaxParts)
    out.obstacles.push_back(absl::StrCat("only ", kMaxParts, " of a test's clusters and resets get faults"));
  for (const std::uint64_t number : faults::spread(parts.size(), kMaxParts)) {
    for (Fault& fault : out.parts.emplace_back(std::move(parts[number - 1])).faults) {
      if (!test.name.empty()) fault.stem.insert(0, test.name + ": ");
      if (parts.size() > 1) absl::StrAppend(&fault.stem, " in part ", number);
    }
  }
  return out;
}

json::value TestFaults::to_json() const {
  json::array all;
  for (const TestPart& part : parts)
    all.emplace_back(json::object{{"cluster", part.cluster},
                                  {"window", part.window},
                                  {"is_marked", part.is_marked},
                                  {"legal_copies", part.legal_copies},
                                  {"duration_ns", part.duration_ns},
                                  {"exit_code", part.exit_codes.command},
                                  {"exit_code_of_runner", part.exit_codes.runner},
                                  {"skipped_subtests", part.skipped_subtests},
                                  {"faults", faults::to_json(part.faults)}});
  return json::object{{"failure", as_utf8(failure)},
                      {"is_skipped", is_skipped},
                      {"parts", all},
                      {"obstacles", to_array(obstacles)},
                      {"warnings", to_array(warnings)}};
}

TestFaults TestFaults::from_json(const json::value& value) {
  TestFaults out{text_at(value, "failure"),
                 flag_at(value, "is_skipped"),
                 {},
                 texts_at(value, "obstacles"),
                 texts_at(value, "warnings")};
  if (!value.is_object()) out.failure = "The process of a run has died.";
  for (const json::value& part : items(member(value, "parts")))
    out.parts.push_back({number_at<std::size_t>(part, "cluster"),
                         number_at<std::size_t>(part, "window"),
                         flag_at(part, "is_marked"),
                         number_at(part, "legal_copies"),
                         number_at(part, "duration_ns"),
                         {number_at<int>(part, "exit_code"), number_at<int>(part, "exit_code_of_runner")},
                         number_at(part, "skipped_subtests"),
                         faults::faults_from_json(member(part, "faults"))});
  return out;
}

}  // namespace wt::harness::launch
