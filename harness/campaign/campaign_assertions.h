// Connects the assertions of test frameworks to runs, and the resulting failures to the end of the test.
#pragma once

#include "wavetank/campaign.h"
#include "wavetank/frameworks.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// Calls `work`, during which the failed assertions of this thread go to `run`.
void with_assertions(RunImpl& run, const std::function<void()>& work);

// While it exists, it keeps the first assertion that fails on this thread or in a fork of it. A job's failure
// need not recur in this process, where alone the framework counts it.
class JobAssertions {
 public:
  JobAssertions();
  ~JobAssertions();
  JobAssertions(const JobAssertions&) = delete;
  JobAssertions& operator=(const JobAssertions&) = delete;

  void note(const detail::Assertion& assertion);
  // Makes that assertion fail the test, unless one has failed in this process too.
  void count() const;

 private:
  struct Shared;
  Shared* const shared_;
  JobAssertions* const outer_;
  bool has_failed_here_ = false;
};

// These let a campaign take back the failed assertions that known defects of clients have explained.
std::optional<detail::Assertion> save_uncounted_assertion();
void restore_uncounted_assertion(std::optional<detail::Assertion> saved);

// Keeps a failure for detail::take_asserted_failures().
void leave_to_framework(const detail::Assertion& assertion, const Failure& failure);
// Sets a flag of a failure that was kept so.
void mark_asserted(const Failure& failure, bool detail::AssertedFailure::*flag);

// Returns the report of a failure without marking it as shown.
std::string failure_text(const Failure& failure);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
