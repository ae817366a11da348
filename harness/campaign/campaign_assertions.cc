#include "harness/campaign/campaign_assertions.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>
#include <new>
#include <utility>

#include "harness/campaign/campaign_run.h"
#include "harness/host/system/memory.h"

namespace wavetank {
inline namespace v1 {
namespace {

constexpr std::size_t kMostAssertedFailures = 100;

thread_local sim::RunImpl* asserting_run = nullptr;
thread_local sim::JobAssertions* job_assertions = nullptr;
void (*fail_test)(const detail::Assertion&) = nullptr;

struct AssertedFailures {
  std::mutex mutex;
  std::vector<detail::AssertedFailure> all;
  std::optional<detail::Assertion> uncounted;
};

AssertedFailures& asserted_failures() {
  static auto* const failures = new AssertedFailures;
  return *failures;
}

void leave_uncounted(const detail::Assertion& assertion) {
  const std::scoped_lock lock(asserted_failures().mutex);
  if (!assertion.is_printed && !asserted_failures().uncounted) asserted_failures().uncounted = assertion;
}

void* map_for_forks(std::size_t bytes) {
  void* const memory = wt::harness::map_for_workers(bytes);
  if (memory == nullptr) throw std::bad_alloc();
  return memory;
}

}  // namespace

bool detail::on_assertion_of_job(void (*fail)(const Assertion&)) {
  fail_test = fail;
  return true;
}

detail::FrameworkHooks& detail::framework_hooks() {
  static FrameworkHooks hooks;
  return hooks;
}

bool detail::fail_current_run(const Assertion& assertion) {
  if (asserting_run == nullptr) return false;
  asserting_run->note_assertion(assertion);
  if (job_assertions != nullptr) job_assertions->note(assertion);
  leave_uncounted(assertion);
  return true;
}

std::optional<detail::Assertion> detail::take_uncounted_assertion() {
  const std::scoped_lock lock(asserted_failures().mutex);
  return std::exchange(asserted_failures().uncounted, std::nullopt);
}

std::vector<detail::AssertedFailure> detail::take_asserted_failures() {
  const std::scoped_lock lock(asserted_failures().mutex);
  return std::exchange(asserted_failures().all, {});
}

namespace sim {

void with_assertions(RunImpl& run, const std::function<void()>& work) {
  RunImpl* const outer = std::exchange(asserting_run, &run);
  const absl::Cleanup restore = [outer] { asserting_run = outer; };
  if (detail::framework_hooks().intercept == nullptr) return work();
  detail::framework_hooks().intercept(work);
}

// Each text ends with a zero even if its job is killed while it writes.
struct JobAssertions::Shared {
  std::atomic<bool> is_taken = false;
  bool is_printed = false;
  int line = 0;
  std::array<char, 1024> file{};
  std::array<char, 3000> text{};
};

JobAssertions::JobAssertions()
    : shared_(new (map_for_forks(sizeof(Shared))) Shared), outer_(std::exchange(job_assertions, this)) {}

JobAssertions::~JobAssertions() {
  job_assertions = outer_;
  wt::harness::unmap_for_workers(shared_, sizeof(Shared));
}

void JobAssertions::note(const detail::Assertion& assertion) {
  if (outer_ != nullptr) outer_->note(assertion);
  has_failed_here_ = true;
  if (shared_->is_taken.exchange(true)) return;
  shared_->is_printed = assertion.is_printed;
  shared_->line = assertion.line;
  assertion.file.copy(shared_->file.data(), shared_->file.size() - 1);
  assertion.text.copy(shared_->text.data(), shared_->text.size() - 1);
}

void JobAssertions::count() const {
  if (!shared_->is_taken || has_failed_here_) return;
  const detail::Assertion assertion{shared_->file.data(), shared_->line, shared_->text.data(),
                                    shared_->is_printed};
  leave_uncounted(assertion);
  if (assertion.is_printed && fail_test != nullptr) fail_test(assertion);
}

std::optional<detail::Assertion> save_uncounted_assertion() {
  const std::scoped_lock lock(asserted_failures().mutex);
  return asserted_failures().uncounted;
}

void restore_uncounted_assertion(std::optional<detail::Assertion> saved) {
  const std::scoped_lock lock(asserted_failures().mutex);
  asserted_failures().uncounted = std::move(saved);
}

// A later failure of a check replaces the earlier one, so that only the last step of shrinking remains.
void leave_to_framework(const detail::Assertion& assertion, const Failure& failure) {
  const std::scoped_lock lock(asserted_failures().mutex);
  std::vector<detail::AssertedFailure>& all = asserted_failures().all;
  std::erase_if(all, [&failure](const auto& earlier) { return earlier.check == failure.check; });
  if (all.size() == kMostAssertedFailures) all.pop_back();
  all.push_back({assertion, failure.check, failure_text(failure)});
}

void mark_asserted(const Failure& failure, bool detail::AssertedFailure::*flag) {
  const std::scoped_lock lock(asserted_failures().mutex);
  for (detail::AssertedFailure& kept : asserted_failures().all) {
    if (kept.check == failure.check) kept.*flag = true;
  }
}

bool Result::ok() const {
  for (const Failure& failure : failures) mark_asserted(failure, &detail::AssertedFailure::is_checked);
  return failures.empty();
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
