// One run of a user's program inside the simulation (include/wavetank/campaign.h).
#pragma once

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "harness/campaign/call_watch.h"
#include "harness/campaign/campaign_faults.h"
#include "harness/campaign/real_clients.h"
#include "harness/check/traffic/taps.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/search/fault_steps.h"
#include "harness/search/player.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/random.h"
#include "wavetank/campaign.h"
#include "wavetank/frameworks.h"

namespace wavetank {
inline namespace v1 {
namespace detail {
class RunPort;
}  // namespace detail

namespace sim {

namespace json = wt::cluster::json;
namespace search = wt::harness::search;

// Something that the program has done, and that the cluster's recording therefore lacks.
struct ProgramEvent {
  std::string who;
  std::string what;
  TimePoint time;
  std::optional<TimePoint> end{};  // of an outage
  bool is_fault = false;
};
inline constexpr std::string_view kOwnFaultActor = "fault";

class RunJudge;

class RunImpl final : private search::OutageHost, private detail::RunHooks {
 public:
  // The cluster's clock begins at `date`.
  RunImpl(const Options& options, TimePoint date, search::Script script, SharedProcesses& shared,
          const search::Settings& settings);

  // The broker's guarantees are checked after the program, which must not have begun.
  void add_judge();
  void expect_exactly_once();
  // Runs the program to its end, its failure, or a violated invariant.
  search::Played play(const std::function<void(Run&)>& program);
  // Unlike Cluster::groups(), it leaves out those whose coordinator a fault has taken down.
  std::vector<std::string> served_groups();
  const search::Script& script() const noexcept { return script_; }
  bool has_faults() const { return !script_.trial.faults.empty(); }
  bool failed() const noexcept { return !check_.empty(); }
  const std::string& failed_check() const noexcept { return check_; }
  const std::string& failure_text() const noexcept { return what_; }
  // The first assertion of a test framework that has failed.
  const std::optional<detail::Assertion>& assertion() const noexcept { return assertion_; }
  const std::vector<ProgramEvent>& events() const noexcept { return events_; }

  // --- faults, in campaign_steps.cc ---
  // Adds the rules of the run's faults, unless an earlier client has caused that.
  void arm();
  bool fault(const std::string& name);
  bool process_fault(faults::Kind kind, const faults::Moment& moment, faults::KindSet sequels);
  // Notes that one of the run's faults without a rule strikes now.
  void strike(const faults::Fault& fault);
  // Takes the steps that the faults need besides their rules. The cluster must stand still.
  void take_steps();
  void sleep_until(wt::TimeNs time_ns);
  // Makes the call of a simulated client, under its outage if the run has one here. See call() for the
  // result.
  std::optional<json::object> call_client(calls::Call which, const std::string& client,
                                          const json::object& request, std::string& error);

  // --- processes ---
  SharedProcesses& shared() noexcept { return shared_; }
  // It exists while the program runs.
  detail::RunPort& port() noexcept { return *port_; }
  wt::harness::process::RunSettings settings() const;
  const search::Settings& search_settings() const noexcept { return settings_; }
  // The run must be recorded.
  const search::History& history_so_far() const { return taps_->so_far(); }
  // What the processes do from now on is no part of the run's history.
  void take_processes();
  // Whether the processes must outlive the program, to show that they still work or where they wait.
  bool keeps_processes() const { return tests_recovery() || script_.is_patient; }
  // The input that was held back arrives now.
  void note_release();
  bool has_released_input() const noexcept { return release_ns_ != wt::kNever_ns; }
  const std::optional<wt::harness::process::Pace>& pace() const noexcept { return pace_; }
  // The oracle of this baseline judges the run, which must not have started a process yet.
  void use_baseline(std::shared_ptr<const search::VirtualBaseline> baseline);
  void set_check(std::optional<search::CheckOutput> check) { played_.check = std::move(check); }
  void set_test(search::TestRun test) { played_.test = std::move(test); }
  // Returns how long the test takes without faults, or 0.
  wt::DurationNs usual_test_ns() const;
  wt::TimeNs epoch_ns() const noexcept { return epoch_ns_; }
  wt::DurationNs elapsed_ns() const;
  // The program brings about the script's schedule by itself.
  void note_staged_input() noexcept { has_staged_input_ = true; }

  // --- what Run, Producer and Consumer do ---
  Cluster& cluster() noexcept { return cluster_; }
  wt::RandomStream& random() noexcept { return random_; }
  // Returns the cluster for the function, which may call from any thread.
  Cluster& cluster_for_function();
  // Counts one more call, and ends a program that goes on for ever.
  void limit_calls();
  void note_event(std::string_view who, const std::string& what);
  void heal();
  bool is_healed() const noexcept { return healed_; }
  // Only the first failure of a run counts.
  void note_failure(const std::string& check, const std::string& what);
  void explain_failure(const std::string& sentences) { what_ += (what_.empty() ? "" : "\n  ") + sentences; }
  void note_assertion(const detail::Assertion& assertion);
  // Only the thread that runs the function can be ended.
  bool is_on_own_thread() const noexcept { return std::this_thread::get_id() == thread_; }
  [[noreturn]] void fail(const std::string& check, const std::string& what);
  Run& named_run(const std::string& client) { return named_runs_.try_emplace(client, *this).first->second; }
  // Returns the name, which is numbered if `wanted` is empty or has been used.
  std::string name_client(const std::string& wanted);
  void note_expectation(const std::string& check);
  void remove_client(const std::string& name) noexcept;
  // The answer, or nothing and the error when a client was refused or gave up.
  std::optional<json::object> call(const json::object& request, std::string* error = nullptr);

 private:
  struct Ended {};  // thrown through the program

  void call_program(const std::function<void(Run&)>& program);
  void note_foreign_exception();
  void admit_real_clients() override;
  void admit_threads();
  bool pass_time(Duration by) override;
  void begin_wait(Duration timeout) override;
  void end_wait(bool has_succeeded) override;
  // Runs `work` where it can touch the simulation.
  void look(absl::FunctionRef<void()> work);
  wt::cluster::Cluster& simulated();
  void arm_services(std::vector<faults::Fault> ruled);
  void conclude();
  bool tests_recovery() const;
  void count_hits();
  void count_lookups();
  void plan_end(wt::TimeNs end_ns) override;
  void close_abandoned_connections() override;
  std::uint64_t exits() const override;
  std::uint64_t commits() const override;
  bool has_deploy() const override { return script_.trial.has_deploy(); }
  bool strikes(const faults::Fault& fault, std::uint64_t pass);
  bool has_steps() const;
  wt::TimeNs work_end_ns();
  const search::VirtualBaseline* baseline() const {
    return played_.baseline ? played_.baseline.get() : script_.baseline;
  }
  void bring_back();
  // Returns what has not recovered yet, or nothing.
  std::string find_obstacle();
  void judge_broker();

  SharedProcesses& shared_;
  detail::RunPort* port_ = nullptr;
  const search::Script script_;
  const search::Settings& settings_;
  Cluster cluster_;
  std::shared_ptr<RunJudge> judge_;
  std::optional<calls::CallWatch> call_watch_;                     // from the first call on
  std::array<std::uint64_t, calls::kCalls.size()> call_counts_{};  // until the run is healed
  std::set<std::string> expectations_;
  std::optional<wt::harness::traffic::Taps> taps_;
  const wt::TimeNs epoch_ns_;
  wt::RandomStream random_;
  search::Played played_;
  std::optional<wt::harness::process::Pace> pace_;
  std::vector<faults::Fault> ruled_;  // The faults of steps_.
  std::optional<search::FaultSteps> steps_;
  // The index of each process's fault in played_.steps, and its passes.
  std::map<std::string, std::pair<std::size_t, std::uint64_t>> process_passes_;
  std::uint64_t process_order_ = 0;
  std::vector<search::ClusterEvent> fault_events_;
  std::optional<wt::TimeNs> work_end_ns_;
  wt::TimeNs release_ns_ = wt::kNever_ns;
  bool has_staged_input_ = false;
  bool has_taken_processes_ = false;
  bool has_history_ = false;
  std::vector<ProgramEvent> events_;
  bool armed_ = false;
  bool healed_ = false;
  std::uint64_t clients_ = 0;
  std::uint64_t calls_ = 0;  // since time passed
  TimePoint began_;
  TimePoint last_call_;
  std::map<std::string, Run> named_runs_;
  std::set<std::string> client_names_;
  std::optional<detail::Assertion> assertion_;
  std::string check_;
  std::string what_;
  std::exception_ptr failing_exception_;
  const std::thread::id thread_ = std::this_thread::get_id();
  bool has_counted_hits_ = false;
  std::mutex admission_;
  std::optional<RealClients> real_clients_;  // Its thread uses the other members.
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
