// One run of a user's program inside the simulation (include/wavetank/campaign.h).
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/api/campaign_faults.h"
#include "harness/process/surroundings.h"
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

// Something that the program has done, and that the cluster's recording therefore lacks.
struct ProgramEvent {
  std::string who;
  std::string what;
  TimePoint time;
};
inline constexpr std::string_view kOwnFaultActor = "fault";

class RunImpl {
 public:
  // Without faults it counts what could have one.
  RunImpl(const Options& options, std::vector<Fault> faults, SharedProcesses& shared);

  // Adds the rules of the run's faults, unless an earlier client has caused that.
  void arm();
  bool has_faults() const;
  const std::vector<Fault>& faults() const noexcept { return faults_; }
  // Runs the program to its end, its failure, or a violated invariant.
  void play(const std::function<void(Run&)>& program);
  bool failed() const noexcept { return !check_.empty(); }
  const std::string& check() const noexcept { return check_; }
  const std::string& what() const noexcept { return what_; }
  // The first assertion of a test framework that has failed.
  const std::optional<detail::Assertion>& assertion() const noexcept { return assertion_; }
  std::uint64_t hash() const { return wt::fold64(cluster_.trace_hash(), remarks_.trace); }
  // How often each fault point was passed, and each fault of the program's own.
  const std::map<std::string, std::uint64_t>& passes() const noexcept { return passes_; }
  const std::map<std::string, std::uint64_t>& own_passes() const noexcept { return own_passes_; }
  // These of the run's faults have struck.
  const std::vector<Fault>& struck() const noexcept { return struck_; }
  const std::vector<ProgramEvent>& events() const noexcept { return events_; }

  // --- processes ---
  SharedProcesses& shared() noexcept { return shared_; }
  // It exists while the program runs.
  detail::RunPort& port() noexcept { return *port_; }
  const wt::harness::process::Remarks& remarks() const noexcept { return remarks_; }
  // These of own_passes() belong to processes. Each has the faults that are passed only after it has struck.
  using Sequels = std::map<std::string, std::vector<std::string>>;
  const Sequels& process_faults() const noexcept { return process_faults_; }
  bool process_fault(const std::string& name, const std::vector<std::string>& sequels);

  // --- what Run, Producer and Consumer do ---
  Cluster& cluster() noexcept { return cluster_; }
  wt::RandomStream& random() noexcept { return random_; }
  // Counts one more call, and ends a program that goes on for ever.
  void limit_calls();
  bool fault(const std::string& name);
  void note_event(std::string_view who, const std::string& what);
  void heal();
  bool is_healed() const noexcept { return healed_; }
  // Only the first failure of a run counts.
  void note_failure(const std::string& check, const std::string& what);
  void note_assertion(const detail::Assertion& assertion);
  [[noreturn]] void fail(const std::string& check, const std::string& what);
  Run& named_run(const std::string& client) { return named_runs_.try_emplace(client, *this).first->second; }
  // Returns the name, which is numbered if `wanted` is empty or has been used.
  std::string add_client(const std::string& word, const std::string& wanted, json::object options,
                         std::string& error);
  void remove_client(const std::string& name) noexcept;
  // The answer, or nothing and the error when a client was refused or gave up.
  std::optional<json::object> call(const json::object& request, std::string* error = nullptr);
  std::optional<json::object> call(const char* word, const std::string& client, std::string& error,
                                   json::object request = {});

 private:
  struct Ended {};  // thrown through the program

  void call_program(const std::function<void(Run&)>& program);
  void note_foreign_exception();
  void judge_processes();
  void count_passes();
  void note_hits();
  void bring_back();
  bool is_well();
  json::object ask(const json::object& question);

  SharedProcesses& shared_;
  detail::RunPort* port_ = nullptr;
  wt::harness::process::Remarks remarks_;
  Sequels process_faults_;
  Cluster cluster_;
  wt::RandomStream random_;
  std::vector<Fault> faults_;
  std::vector<Fault> counters_;  // A run without faults arms these instead.
  std::vector<Fault> struck_;
  std::map<std::int64_t, Fault> armed_faults_;  // by rule, until its hits are known
  std::vector<ProgramEvent> events_;
  bool armed_ = false;
  bool healed_ = false;
  std::uint64_t clients_ = 0;
  std::uint64_t calls_ = 0;  // since time passed
  TimePoint began_;
  TimePoint last_call_;
  std::map<std::string, std::int64_t> observers_;  // rules, by site_of()
  std::map<std::string, std::uint64_t> passes_;
  std::map<std::string, std::uint64_t> own_passes_;
  std::map<std::string, Run> named_runs_;
  std::set<std::string> client_names_;
  std::optional<detail::Assertion> assertion_;
  std::string check_;
  std::string what_;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
