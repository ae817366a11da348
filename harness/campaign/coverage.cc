#include "harness/campaign/coverage.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <vector>

#include "harness/core/journal/json_access.h"
#include "harness/core/text/text.h"

namespace wt::harness::calls {
namespace {

using wavetank::sim::Coverage;

constexpr std::array kOutcomes = {Outcome::success, Outcome::failure_without_effect,
                                  Outcome::failure_with_effect, Outcome::failure_with_unknown_effect};
// The bits of a call become a letter from this one on.
constexpr char kNoOutcome = 'a';

bool is_possible(const CallRow& row, Outcome outcome) {
  return outcome == Outcome::success || (outcome == Outcome::failure_without_effect && row.can_fail()) ||
         (outcome == Outcome::failure_with_effect && row.can_fail_with_effect());
}

std::string cell_of(const Coverage::Call& call, Outcome outcome) {
  if (const auto found = call.runs.find(outcome); found != call.runs.end())
    return absl::StrCat(found->second);
  return std::ranges::count(call.missing, outcome) > 0 ? "never" : "-";
}

std::string calls_text(const std::vector<Coverage::Call>& calls) {
  constexpr std::array<std::string_view, kOutcomes.size()> kHeadings = {
      "succeeded", "failed without effect", "failed with effect", "failed, effect unknown"};
  const auto name_of = [](const Coverage::Call& call) { return call.client + "::" + call.name; };
  std::vector<std::string> unused;
  std::size_t width = 0;
  std::size_t columns = kOutcomes.size() - 1;
  for (const Coverage::Call& call : calls) {
    if (call.runs.empty()) unused.push_back(name_of(call));
    if (!call.runs.empty()) width = std::max(width, name_of(call).size());
    if (call.runs.contains(Outcome::failure_with_unknown_effect)) columns = kOutcomes.size();
  }
  const std::string heading = "Runs in which a call";
  width = std::max(width, heading.size());
  std::string text = absl::StrFormat("  %-*s", width, heading);
  for (std::size_t i = 0; i < columns; ++i) text.append("  ").append(kHeadings.at(i));
  for (const Coverage::Call& call : calls) {
    if (call.runs.empty()) continue;
    absl::StrAppendFormat(&text, "\n  %-*s", width, name_of(call));
    for (std::size_t i = 0; i < columns; ++i)
      absl::StrAppendFormat(&text, "  %*s", kHeadings.at(i).size(), cell_of(call, kOutcomes.at(i)));
  }
  if (!unused.empty()) absl::StrAppend(&text, "\n  No run called ", absl::StrJoin(unused, ", "), ".");
  return text + "\n";
}

// The rarest come first, because they tell what a pass has hardly tested.
std::string expectations_text(const std::map<std::string, std::uint64_t>& expectations) {
  constexpr std::size_t kMaxShown = 12;
  std::vector<std::pair<std::string, std::uint64_t>> rarest(expectations.begin(), expectations.end());
  std::ranges::stable_sort(rarest, {}, [](const auto& one) { return one.second; });
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < std::min(rarest.size(), kMaxShown); ++i)
    parts.push_back(absl::StrCat(printable(rarest[i].first), " ", rarest[i].second));
  if (rarest.size() > kMaxShown) {
    parts.push_back(absl::StrCat("and ", rarest.size() - kMaxShown,
                                 rarest.size() == kMaxCountedChecks ? " or more others" : " more"));
  }
  return "  Runs that reached each run.expect: " + absl::StrJoin(parts, ", ") + ".\n";
}

}  // namespace

void CoverageCounter::put(const OutcomeBits& outcomes, const std::set<std::string>& checks,
                          cluster::json::object& details) {
  std::string letters;
  for (const std::uint8_t bits : outcomes) letters += static_cast<char>(kNoOutcome + bits);
  details["calls"] = letters;
  // JSON holds only UTF-8.
  cluster::json::array& names = details["checks"].emplace_array();
  for (const std::string& check : checks) names.emplace_back(absl::Base64Escape(check));
}

void CoverageCounter::count(const cluster::json::object& details) {
  const std::string letters = json_access::text_at(details, "calls");
  for (std::size_t index = 0; index < letters.size(); ++index) {
    for (const Outcome outcome : kOutcomes) {
      if (((letters[index] - kNoOutcome) & bit_of(outcome)) != 0) ++calls_.at(index)[outcome];
    }
  }
  for (const std::string& encoded : json_access::texts_at(details, "checks")) {
    std::string check;
    if (absl::Base64Unescape(encoded, &check)) count_check(check, 1);
  }
}

void CoverageCounter::add(const CoverageCounter& other) {
  for (std::size_t index = 0; index < calls_.size(); ++index) {
    for (const auto& [outcome, runs] : other.calls_.at(index)) calls_.at(index)[outcome] += runs;
  }
  for (const auto& [check, runs] : other.checks_) count_check(check, runs);
}

void CoverageCounter::count_check(const std::string& check, std::uint64_t runs) {
  if (checks_.size() < kMaxCountedChecks || checks_.contains(check)) checks_[check] += runs;
}

Coverage CoverageCounter::coverage() const {
  std::set<std::string_view> clients;
  for (const CallRow& row : kCalls) {
    if (!calls_.at(index_of(row.call)).empty()) clients.insert(row.client);
  }
  Coverage coverage{.expectations = checks_};
  for (const CallRow& row : kCalls) {
    // A function needs only one of a client's constructors.
    const bool is_constructor = row.function == row.client;
    if (is_constructor ? calls_.at(index_of(row.call)).empty() : !clients.contains(row.client)) continue;
    Coverage::Call call{std::string(row.client), std::string(row.function), calls_.at(index_of(row.call))};
    if (!row.variant.empty()) call.name.append(" ").append(row.variant);
    for (const Outcome outcome : kOutcomes) {
      if (is_possible(row, outcome) && !call.runs.contains(outcome)) call.missing.push_back(outcome);
    }
    coverage.calls.push_back(std::move(call));
  }
  return coverage;
}

std::string coverage_text(const Coverage& coverage) {
  return (coverage.calls.empty() ? "" : calls_text(coverage.calls)) +
         (coverage.expectations.empty() ? "" : expectations_text(coverage.expectations));
}

}  // namespace wt::harness::calls
