#include "harness/campaign/run_tally.h"

#include <algorithm>
#include <cinttypes>
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/text/text.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

namespace {

void print_coverage(std::uint64_t runs, const Coverage& coverage) {
  const std::string text = wt::harness::calls::coverage_text(coverage);
  if (!text.empty())
    std::fprintf(stderr, "wavetank: A campaign has passed %s.\n%s",
                 wt::harness::counted(static_cast<std::int64_t>(runs), "run").c_str(), text.c_str());
}

}  // namespace

RunTally::~RunTally() {
  if (runs_ > 1 && !has_failed_run_ && prints_progress_) print_coverage(runs_, covered_.coverage());
  if ((runs_ > 1 ? faults_ > 0 : fired_ < faults_ && !has_failed_run_) && prints_progress_)
    std::fprintf(stderr, "wavetank: %" PRIu64 " of %" PRIu64 " faults fired in %s.\n", fired_, faults_,
                 wt::harness::counted(static_cast<std::int64_t>(runs_), "run").c_str());
  if (runs_ > 0 && empty_runs_ == runs_)
    std::fputs("wavetank: No record was written by a client in any run of a campaign.\n", stderr);
  std::fputs(omissions_text().c_str(), stderr);
}

void RunTally::put_omissions(const std::vector<wt::clients::Omission>& omissions,
                             wt::cluster::json::object& details) {
  if (omissions.empty()) return;
  wt::cluster::json::array& all = details["omissions"].emplace_array();
  for (const auto& [gap, sentence] : omissions)
    all.push_back(wt::cluster::json::object{{"gap", static_cast<int>(gap)},
                                            {"sentence", wt::harness::printable(sentence)}});
}

void RunTally::count_omissions(const wt::cluster::json::object& details) {
  namespace fields = wt::harness::json_access;
  constexpr std::size_t kMaxSentences = 8;
  ++judged_runs_;
  std::set<wt::clients::Gap> counted;
  for (const auto& one : fields::items(fields::member(details, "omissions"))) {
    const auto gap = static_cast<wt::clients::Gap>(fields::number_at(one, "gap"));
    Omitted& omitted = omitted_[gap];
    if (counted.insert(gap).second) ++omitted.runs;
    if (omitted.sentences.size() < kMaxSentences) omitted.sentences.insert(fields::text_at(one, "sentence"));
  }
}

std::string RunTally::omissions_text() const {
  std::string text;
  for (const auto& [gap, omitted] : omitted_) {
    absl::StrAppend(&text, "wavetank: In ", omitted.runs, " of ",
                    wt::harness::counted(static_cast<std::int64_t>(judged_runs_), "run"), ", ",
                    std::string(gap_name(gap).reason), ":\n");
    for (const std::string& sentence : omitted.sentences) absl::StrAppend(&text, "  ", sentence, "\n");
  }
  return text;
}

void RunTally::add_search(const Result& result, bool prints_progress) {
  if (result.failures.empty() && prints_progress) print_coverage(result.runs, result.coverage);
  if (std::ranges::count(result.notes, kNoRecordNote) > 0) print_once(std::string(kNoRecordNote));
}

void RunTally::add_run(const Result& result, const wt::harness::calls::CoverageCounter& covered,
                       std::uint64_t faults, bool prints_progress) {
  covered_.add(covered);
  has_failed_run_ = has_failed_run_ || !result.failures.empty();
  ++runs_;
  if (std::ranges::count(result.notes, kNoRecordNote) > 0) ++empty_runs_;
  faults_ += faults;
  fired_ += faults - result.unreached.size();
  prints_progress_ = prints_progress;
}

void RunTally::print_once(const std::string& note) {
  constexpr std::size_t kMostPrinted = 50;
  if (printed_.size() < kMostPrinted && printed_.insert(note).second)
    std::fprintf(stderr, "wavetank: %s\n", wt::harness::printable(note).c_str());
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
