// A test that runs inside the simulation, once the services are ready (include/wavetank/process.h).
#include "harness/campaign/campaign_run.h"
#include "harness/campaign/process_api/supervised_processes.h"
#include "harness/campaign/run_port.h"
#include "harness/process/supervisor/spawn.h"
#include "wavetank/process.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

// A stall and the longest backoff of a client each fit into this.
constexpr Duration kLongestFault(wt::harness::process::RunLength::kLongestPause_ns);
constexpr Duration kLongestBaselineTest(wt::harness::process::RunLength::kLongestWait_ns);

// What a fault has taken down may be what the processes wait for.
bool wait_and_heal(Run& run, RunImpl& impl, const std::function<bool()>& condition, Duration patience) {
  const wt::harness::process::OneProcessor processor;
  if (Process::wait_until(run, condition, patience)) return true;
  if (!impl.has_faults()) return false;
  const auto is_past_outage = [&] {
    const wt::TimeNs end_ns = supervisor_of(impl)->length().outage_end_ns();
    return condition() || impl.port().now_ns() - patience.count() >= end_ns;
  };
  if (!impl.is_healed() && Process::wait_until(run, is_past_outage, Duration::max()) && condition())
    return true;
  if (!impl.is_healed()) impl.heal();
  return Process::wait_until(run, condition, patience);
}

wt::harness::process::Supervisor& required_supervisor(RunImpl& impl, const std::string& function) {
  if (supervisor_of(impl) == nullptr)
    throw Error(ErrorCode::invalid_argument, "Process::" + function + " needs a run with a Process.");
  return *supervisor_of(impl);
}

}  // namespace

void Process::wait_until_ready(Run& run) {
  wt::harness::process::Supervisor& supervisor = required_supervisor(run.impl_, "wait_until_ready");
  const auto are_ready = [&supervisor] { return supervisor.unready_service().empty(); };
  if (!wait_and_heal(run, run.impl_, are_ready, 2 * kLongestFault))
    run.impl_.fail("liveness.service", supervisor.unready_service() + " does not become ready.");
}

std::optional<int> Process::run_test(Run& run, const std::vector<std::string>& command,
                                     const ProcessOptions& options) {
  RunImpl& impl = run.impl_;
  wt::harness::process::Supervisor& supervisor = required_supervisor(impl, "run_test");
  wait_until_ready(run);
  ProcessOptions untouched = options;
  untouched.faults = ProcessFaults::none();
  untouched.restarts = false;
  search::TestRun result{.began_ns = impl.elapsed_ns()};
  wt::harness::process::CallTap& tap = supervisor.network().calls();
  tap = wt::harness::process::CallTap(impl.script().calls);
  const Process test(run, "test", command, untouched);
  const wt::harness::process::Service& service = supervisor.mark_test("test");
  const auto has_ended = [&] { return tap.has_passed_limit() || supervisor.has_ended(service); };
  const Duration usual(impl.usual_test_ns());
  (void)wait_and_heal(run, impl, has_ended,
                      usual == Duration::zero() ? kLongestBaselineTest : usual + kLongestFault);
  if (supervisor.has_ended(service)) result.exit_code = service.exit_code;
  result.end_ns = impl.elapsed_ns();
  result.was_held = supervisor.has_held_test();
  result.calls = tap.calls();
  impl.set_test(result);
  return result.exit_code;
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
