#include "harness/embed/api/test_end.h"

#include <cstdio>
#include <cstdlib>
#include <utility>

#include "harness/core/journal/json_access.h"
#include "harness/core/text/text.h"
#include "harness/host/session/session.h"

namespace wavetank {
inline namespace v1 {
namespace detail {
namespace {

struct TestProblems {
  std::mutex mutex;
  std::string text;
};

TestProblems& test_problems() {
  // It is never destroyed, because a cluster with static storage duration may be destroyed later.
  static auto* const all = new TestProblems;
  return *all;
}

void fail_program_for_problems() {
  const std::string problems = take_test_problems();
  if (problems.empty()) return;
  std::fflush(nullptr);
  std::fprintf(stderr, "wavetank: A test has failed at the end of its cluster:\n%s", problems.c_str());
  std::_Exit(1);
}

}  // namespace

void TestEnd::add_rule(std::uint32_t id) {
  constexpr std::size_t kMaxRules = 20'000;  // The cluster itself remembers no more.
  const std::scoped_lock lock(mutex_);
  if (rules_.size() < kMaxRules) rules_.push_back(id);
}

void TestEnd::begin_test() {
  const std::scoped_lock lock(mutex_);
  first_of_test_ = rules_.size();
}

void TestEnd::note_known_failures(std::int64_t count) {
  const std::scoped_lock lock(mutex_);
  known_failures_ = count;
}

std::string TestEnd::check_test(const Query& query) {
  const std::scoped_lock lock(mutex_);
  return check(query, first_of_test_);
}

std::string TestEnd::check_all(const Query& query) {
  const std::scoped_lock lock(mutex_);
  first_of_test_ = 0;
  return check(query, 0);
}

std::string TestEnd::check(const Query& query, std::size_t first_rule) {
  namespace json = wt::cluster::json;
  namespace fields = wt::harness::json_access;
  if (has_died_) return "";
  const json::array rules(rules_.begin() + static_cast<std::ptrdiff_t>(first_rule), rules_.end());
  rules_.resize(first_rule);
  const json::object result = wt::cluster::parse_answer(query(json::serialize(
      json::object{{"get", "test_result"}, {"rules", rules}, {"known_failures", known_failures_}})));
  known_failures_ = fields::number_at(result, "failures", known_failures_);
  has_died_ = result.contains("error") || fields::flag_at(result, "has_died");
  return fields::text_at(result, "problem") + fields::text_at(fields::member(result, "error"), "message");
}

void add_test_problem(const std::string& problem) {
  constexpr std::size_t kMaxText_bytes = 10'000;
  TestProblems& all = test_problems();
  const std::scoped_lock lock(all.mutex);
  // A static cluster ends after the handlers that were registered during its life.
  if (all.text.empty()) std::atexit(&fail_program_for_problems);
  if (all.text.size() < kMaxText_bytes) all.text += wt::harness::printable_lines(problem) + "\n";
}

std::string take_test_problems() {
  TestProblems& all = test_problems();
  const std::scoped_lock lock(all.mutex);
  return std::exchange(all.text, {});
}

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
