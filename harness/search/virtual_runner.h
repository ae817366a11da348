// Runs services or a campaign's function in virtual time.
#pragma once

#include <variant>

#include "harness/check/oracle/decision.h"
#include "harness/check/oracle/serial_ids.h"
#include "harness/search/held_input.h"
#include "harness/search/input_topics.h"
#include "harness/search/player.h"
#include "harness/search/run_folder.h"

namespace wt::harness::search {

// What the runs without faults have shown of a program with processes.
struct VirtualBaseline : Baseline {
  SearchState state;
  std::optional<process::Pace> pace;  // It is there if the oracle judges the runs.
  std::string usual_output;
  std::map<int, std::string> unobserved;  // The services whose effects nothing shows, by process id.
  DurationNs real_ns = 0;                 // The first run took so long.
  std::set<std::string> late_topics;
  std::optional<TestRun> test;  // of the first variant
  process::CallScript calls;
  std::optional<HeldInput> held;
  RecoveryTest recovery;
  bool has_lasting_state = false;                   // A run cannot be played twice under one number.
  std::vector<oracle::Observation> plain_variants;  // A quick control keeps them for the thorough one.

  DurationNs test_ns() const { return test ? test->end_ns - test->began_ns + 1 : 0; }
  void learn(Baseline measured) { Baseline::operator=(std::move(measured)); }
  // Makes a run like those that were measured.
  void apply_to(Script& script) const;
};

// Makes the runs without faults that the oracle needs.
std::variant<std::shared_ptr<VirtualBaseline>, SearchError> measure_baseline(Player& player,
                                                                             const Settings& settings);

// Makes the runs without faults again, with calls that fail. Returns null if such a run fails. The runs of
// `quick` are not played again.
std::shared_ptr<const VirtualBaseline> measure_with_failed_calls(Player& player, const Settings& settings,
                                                                 const VirtualBaseline& whole,
                                                                 const process::CallScript& calls,
                                                                 bool is_thorough,
                                                                 const VirtualBaseline* quick);

// Lists the faults of a campaign's function from a run that has counted its passes. Each of the function's
// own points and of the cluster's gets a fault at `passes` of them.
SearchState list_function_faults(Player& player, const Settings& settings, Played& baseline_run,
                                 std::uint64_t passes);

// The script of a run, with the limits that the settings give. `usual_ns` is 0 before the first run has
// ended.
Script script_of(Trial trial, const Settings& settings, DurationNs usual_ns = 0);

class VirtualRunner final : public Runner {
 public:
  // Without a baseline, the function's own assertions judge each run, or the oracle that it asks for.
  VirtualRunner(Player& player, const Settings& settings, std::shared_ptr<const VirtualBaseline> baseline);

  Isolation isolation() const override {
    return settings_.front_end == FrontEnd::command && settings_.debugger.empty()
               ? Isolation::process_for_each_job
               : Isolation::none;
  }
  Outcome perform(const Job& job) override;
  void release() override { player_.release(); }

  // Brings a run that the caller has played before the oracle.
  Outcome assess(const Script& script, Played& played);

  // The same, but a stall counts only if it lasts in a patient run, which then replaces `played`.
  Outcome assess_patiently(Script script, Played& played);

 private:
  struct JudgedRun {
    Script script;
    Played played;
    Outcome outcome;
  };

  // These are in trial_runs.cc.
  void plan_checkpoints();
  Script script_for(const Job& job, bool holds_input) const;
  JudgedRun play(Script script);
  JudgedRun play_to_end(const Script& script);
  void confirm_stall(JudgedRun& run);
  JudgedRun play_trial(const Job& job);
  JudgedRun weigh(JudgedRun held, JudgedRun whole);
  bool pause_is_harmless(const JudgedRun& held);

  const std::optional<oracle::SerialIds>& serial_ids(std::size_t run);
  const VirtualBaseline* with_failed_calls(const VirtualBaseline& whole, const process::CallScript& calls,
                                           bool is_thorough);
  const oracle::Observation* run_without(const VirtualBaseline& baseline, const Script& script,
                                         const std::vector<WrittenRecord>& records);

  Player& player_;
  const Settings& settings_;
  const std::shared_ptr<const VirtualBaseline> baseline_;
  // The times of the classes, if their runs can share checkpoints, by whether they hold input back.
  std::map<bool, std::set<TimeNs>> fault_times_ns_;
  std::optional<oracle::SerialIds> serial_ids_;
  bool has_shifted_sequences_ = false;
  std::map<std::string, std::shared_ptr<const VirtualBaseline>> with_failed_calls_;
  // Only a search that keeps files needs it.
  const std::unique_ptr<const Scratch> scratch_ =
      settings_.out.empty() ? nullptr : std::make_unique<Scratch>();
  std::map<std::vector<RecordPosition>, oracle::Observation> runs_without_;
};

}  // namespace wt::harness::search
