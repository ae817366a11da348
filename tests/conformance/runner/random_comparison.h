// Random rows answered by a reference and by the simulation, and a small row of each kind of difference.
#pragma once

#include <atomic>
#include <map>
#include <mutex>

#include "tests/conformance/runner/differential.h"
#include "tests/conformance/runner/random_rows.h"

namespace wt::conformance {

class RandomComparison {
 public:
  // The reference by connections of its own, for one thread.
  using Reference = std::function<absl::StatusOr<std::unique_ptr<Target>>()>;
  enum class Keep : std::uint8_t { shrunk_differences, all_rows };
  RandomComparison(Differential::Maker simulation, std::function<std::string()> next_run, Keep keep)
      : simulation_(std::move(simulation)), next_run_(std::move(next_run)), keep_(keep) {}

  // Rows of the seeds from `first` on. As many at once as their kind allows: a real broker mostly lets them
  // wait.
  absl::Status run(const RandomRows& rows, std::uint64_t first, int count, const Reference& reference);

  int rows() const { return done_; }
  std::size_t steps() const { return steps_; }
  // Rows that the reference could not carry out to their end, by the reason.
  const std::map<std::string, int>& broken_rows() const { return broken_rows_; }
  // How often each kind of difference was seen, and the rows that were kept.
  const std::map<std::string, int>& kinds() const { return kinds_; }
  const std::vector<Row>& found() const { return found_; }

 private:
  void work(const RandomRows& rows, std::uint64_t first, int count, Target& reference);
  const StepDifference* add(const Row& row, const std::vector<StepDifference>& found);
  void keep(Row row, const std::vector<StepDifference>& left);

  Differential::Maker simulation_;
  std::function<std::string()> next_run_;
  Keep keep_;
  std::atomic<int> next_ = 0;
  std::mutex mutex_;  // of all below
  int done_ = 0;
  std::size_t steps_ = 0;
  std::map<std::string, int> broken_rows_;
  std::map<std::string, int> kinds_;
  std::vector<Row> found_;
};

}  // namespace wt::conformance
