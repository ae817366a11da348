#include "tests/conformance/runner/random_comparison.h"

#include <algorithm>
#include <cstdio>
#include <thread>

#include "absl/strings/str_cat.h"

namespace wt::conformance {

namespace {

constexpr int kReportEvery_rows = 100;

std::string describe_differences(const Row& row, const std::vector<StepDifference>& all) {
  std::string about;
  for (const StepDifference& one : all) {
    absl::StrAppend(&about, about.empty() ? "" : "; ", one.path(),
                    row.cluster.pulsar ? ": the reference says " : ": Wavetank says ", one.difference.got);
  }
  return about;
}

}  // namespace

absl::Status RandomComparison::run(const RandomRows& rows, std::uint64_t first, int count,
                                   const Reference& reference) {
  next_ = 0;
  std::vector<std::unique_ptr<Target>> targets;
  for (int i = 0; i < std::min(rows.at_once(), count); ++i) {
    absl::StatusOr<std::unique_ptr<Target>> target = reference();
    if (!target.ok()) return target.status();
    targets.push_back(*std::move(target));
  }
  std::vector<std::thread> threads;
  threads.reserve(targets.size());
  for (const std::unique_ptr<Target>& target : targets)
    threads.emplace_back([&, to = target.get()] { work(rows, first, count, *to); });
  for (std::thread& thread : threads) thread.join();
  return absl::OkStatus();
}

void RandomComparison::work(const RandomRows& rows, std::uint64_t first, int count, Target& reference) {
  Differential differential(reference, simulation_, next_run_);
  for (int i = next_++; i < count; i = next_++) {
    Row row = rows.make(first + static_cast<std::uint64_t>(i));
    const std::vector<StepDifference> found = differential.compare(row);
    const StepDifference* unknown = add(row, found);
    if (!found.empty()) row.source["about"] = describe_differences(row, found);
    if (unknown != nullptr && keep_ == Keep::shrunk_differences) {
      const std::vector<StepDifference> left = differential.shrink(row, found, *unknown);
      keep(row, left);
    }
    const std::lock_guard lock(mutex_);
    if (keep_ == Keep::all_rows) found_.push_back(std::move(row));
    ++done_;
    if ((i + 1) % kReportEvery_rows == 0)
      std::fprintf(stderr, "conformance: %s: %d of %d rows\n", rows.name().c_str(), i + 1, count);
  }
  const std::lock_guard lock(mutex_);
  steps_ += differential.compared_steps();
  for (const auto& [why, times] : differential.broken_rows()) broken_rows_[why] += times;
}

// The first difference of a kind that was not seen before.
const StepDifference* RandomComparison::add(const Row& row, const std::vector<StepDifference>& found) {
  const std::lock_guard lock(mutex_);
  const auto unknown = std::find_if(found.begin(), found.end(), [&](const StepDifference& one) {
    return !kinds_.contains(kind_of(row, one));
  });
  for (const StepDifference& one : found) ++kinds_[kind_of(row, one)];
  return unknown == found.end() ? nullptr : &*unknown;
}

void RandomComparison::keep(Row row, const std::vector<StepDifference>& left) {
  const std::lock_guard lock(mutex_);
  for (const StepDifference& one : left) kinds_.try_emplace(kind_of(row, one), 0);
  row.source["about"] = describe_differences(row, left);
  std::printf("%s\n\n", pretty(row.source).c_str());
  std::fflush(stdout);
  found_.push_back(std::move(row));
}

}  // namespace wt::conformance
