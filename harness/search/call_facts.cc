#include "harness/search/call_facts.h"

#include <algorithm>
#include <set>

#include "harness/check/oracle/account.h"
#include "harness/core/text/text.h"
#include "harness/search/virtual_runner.h"

namespace wt::harness::search {
namespace {

using process::Call;
using process::CallScript;

constexpr int kSuccess = 200;
constexpr int kFirstClientError = 400;
constexpr int kFirstServerError = 500;
// With more, only the cases are tried in which the first few calls arrive, or all do.
constexpr std::size_t kMostCombined = 3;

bool is_of_test(const History& history, const ClientRequest& request) {
  const auto process = history.processes.find(request.pid);
  return process != history.processes.end() && process->second.is_host;
}

std::size_t records_of_test(const History& history) {
  std::set<std::string> topics;
  for (const ClientRequest& request : history.requests) {
    if (request.writes() && is_of_test(history, request))
      topics.insert(request.topics.begin(), request.topics.end());
  }
  return static_cast<std::size_t>(std::ranges::count_if(history.records, [&](const WrittenRecord& record) {
    return record.state == WriteState::committed &&
           (record.request ? is_of_test(history, history.requests[*record.request])
                           : topics.contains(record.at.topic));
  }));
}

bool has_failed(const Call& call, const std::vector<Call>& baseline_calls) {
  const auto usual = std::ranges::find_if(
      baseline_calls, [&call](const Call& one) { return one.name == call.name && one.nth == call.nth; });
  if (usual == baseline_calls.end()) return call.status == 0 || call.status >= kFirstServerError;
  if (call.status == 0) return usual->status != 0 || usual->end != call.end;
  return call.status >= kFirstClientError && call.status != usual->status;
}

std::string outcome_of_call(const Call& call) {
  return printable(call.text()) +
         (call.status == 0 ? " got no response" : " got the status " + std::to_string(call.status));
}

class CallObserver {
 public:
  CallObserver(const VirtualBaseline& baseline, const Played& played)
      : baseline_(baseline), history_(*played.history), test_(*played.test) {
    const std::vector<Call>& baseline_calls = baseline.test->calls;
    // A safe method is taken at its word, unless the test does nothing else.
    counts_safe_calls_ =
        std::ranges::all_of(baseline_calls, &Call::is_safe) && records_of_test(baseline.first()) == 0;
    for (const Call& call : test_.calls) {
      if (!has_failed(call, baseline_calls)) continue;
      is_reached_ = true;
      if (is_work(call)) failed_.push_back(call);
    }
  }

  oracle::TestResult test_result(const oracle::FaultFacts& faults) const {
    oracle::TestResult test{.has_known_calls = !test_.calls.empty()};
    test.failed = test_.failed() && !is_reached_ && !test_.was_held && !faults.fails_broker &&
                  !faults.crashes_peer && has_seen_all() && !outlasts_test(faults);
    return test;
  }

  oracle::CallFacts facts(const oracle::FaultFacts& faults) const {
    using Calls = oracle::CallFacts::Kind;
    // A script that ignores the errors of its producer passes although the brokers were gone.
    if (failed_.empty() && faults.fails_broker &&
        records_of_test(history_) < records_of_test(baseline_.first()))
      return {Calls::lost_input};
    if (failed_.empty() && has_work_of(baseline_)) return {};
    if (std::ranges::any_of(test_.calls, [](const Call& call) { return call.name.empty(); }))
      return {Calls::not_http};
    oracle::CallFacts calls{
        .kind = Calls::different, .cases = cases().size(), .has_all_cases = failed_.size() <= kMostCombined};
    std::ranges::transform(failed_, back_inserter(calls.failures), outcome_of_call);
    calls.fails_after_recovery = fails_after_recovery(faults);
    return calls;
  }

  const Baseline* control(const FailCalls& fail_calls, std::size_t index, bool is_thorough) const {
    const VirtualBaseline* const other = fail_calls(cases().at(index), is_thorough);
    return other != nullptr && has_work_of(*other) ? other : nullptr;
  }

 private:
  bool fails_after_recovery(const oracle::FaultFacts& faults) const {
    // The end of the test's time may have cut off a call without a response.
    if (failed_.empty() || failed_.back().text() != test_.calls.back().text() ||
        (failed_.back().status == 0 ? !test_.exit_code : failed_.back().status < kFirstServerError))
      return false;
    const TimeNs over_ns = oracle::Strike(history_, faults).last_ns + faults.longest_delay_ns;
    return faults.count == 1 && history_.events &&
           std::ranges::any_of(*history_.events, [over_ns](const RunEvent& event) {
             return event.kind == RunEvent::Kind::call &&
                    event.time_ns > over_ns + process::RunLength::kLongestPause_ns;
           });
  }

  bool is_work(const Call& call) const { return !call.is_safe() || counts_safe_calls_; }

  std::multiset<std::pair<std::string, int>> work_of(const TestRun& test) const {
    std::multiset<std::pair<std::string, int>> work;
    for (const Call& call : test.calls) {
      // Another protocol's messages may be polls, so only a test that fails has left some out.
      if (!is_work(call) || (call.name.empty() && !test_.failed())) continue;
      // Any status of success makes all effects due, so 202 in place of 200 is the same work.
      work.emplace(call.name, call.status > 0 && call.status < kFirstClientError ? kSuccess : call.status);
    }
    return work;
  }

  bool has_work_of(const VirtualBaseline& other) const {
    return work_of(test_) == work_of(*other.test) &&
           (!test_.failed() || records_of_test(history_) >= records_of_test(other.first()));
  }

  // A test that has given up while the services were still at work says nothing about their result.
  bool has_seen_all() const {
    const DurationNs usual_rest_ns = baseline_.first().work_end_ns - baseline_.test->end_ns;
    return history_.work_end_ns - test_.end_ns <= usual_rest_ns + kSecond_ns &&
           std::ranges::none_of(history_.requests, [this](const ClientRequest& request) {
             return request.writes() && request.time_ns > test_.end_ns &&
                    request.time_ns <= history_.work_end_ns;
           });
  }

  // A service that waits for a delayed response is silent, but has not finished.
  bool outlasts_test(const oracle::FaultFacts& faults) const {
    const auto hit = std::ranges::find_if(history_.requests, &ClientRequest::hit);
    const TimeNs struck_ns = hit == history_.requests.end() ? faults.struck_ns.value_or(0) : hit->time_ns;
    return faults.longest_delay_ns > 0 && struck_ns + faults.longest_delay_ns > test_.end_ns;
  }

  std::vector<CallScript> cases() const {
    CallScript script{.most_calls = work_of(test_).size(), .counts_safe_calls = counts_safe_calls_};
    for (const Call& call : failed_) script.failures.push_back({call, true});
    std::vector<CallScript> all{script};
    for (std::size_t index = 0; index < failed_.size() && failed_.size() <= kMostCombined; ++index) {
      for (CallScript other : std::vector(all)) {
        other.failures[index].arrives = false;
        all.push_back(std::move(other));
      }
    }
    for (CallScript::Failure& failure : script.failures) failure.arrives = false;
    for (std::size_t index = 0; index <= kMostCombined && failed_.size() > kMostCombined; ++index) {
      all.push_back(script);
      script.failures[index].arrives = true;
    }
    return all;
  }

  const VirtualBaseline& baseline_;
  const History& history_;
  const TestRun& test_;

  bool counts_safe_calls_ = false;
  bool is_reached_ = false;
  std::vector<Call> failed_;
};

}  // namespace

void observe_calls(const VirtualBaseline& baseline, const Played& played, const oracle::FaultFacts& faults,
                   const FailCalls& fail_calls, oracle::TestResult& test, oracle::Controls& controls) {
  const CallObserver observer(baseline, played);
  test = observer.test_result(faults);
  controls.calls = observer.facts(faults);
  controls.with_failed_calls = [observer, fail_calls](std::size_t index, bool is_thorough) {
    return observer.control(fail_calls, index, is_thorough);
  };
}

}  // namespace wt::harness::search
