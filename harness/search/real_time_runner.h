// Runs the user's test in real time, beside a new cluster each time. run_folder.h describes a run's folder.
#pragma once

#include "harness/search/ending.h"
#include "harness/search/loop.h"
#include "harness/search/run_folder.h"

namespace wt::harness::search {

struct RealRun {
  std::size_t number = 0;
  std::string folder{};  // It does not exist yet.
  json::object plan{};
  DurationNs timeout_ns = 0;
  bool runs_test = true;
  // It is called once for each cluster, when the test closes it or has ended.
  std::function<void(std::size_t cluster, const EndingHooks&)> conclude{};
  bool concludes_failed_test = true;
  // It is asked now and then, from `first_look_ns` on, whether the result is certain already.
  std::function<bool()> is_decided{};
  DurationNs first_look_ns = 0;
  std::function<bool()> is_out_of_time{};
};

struct RunEnd {
  enum class How : std::uint8_t { exited, timed_out, decided, interrupted, no_command, no_cluster };
  How how = How::no_cluster;
  int exit_code = 0;
  DurationNs took_ns = 0;
  std::string message{};  // why the command or the cluster did not start
  bool is_given_up = false;
};

// How the test is run: as a command, or as a function.
class TestHost {
 public:
  virtual ~TestHost() = default;

  // Whether perform() needs a process to itself.
  virtual bool takes_over_process() const = 0;
  // What the test has printed is in the file `output` of the run's folder afterwards.
  virtual RunEnd perform(const RealRun& run) = 0;
  // Returns why a run without faults is no basis for a search.
  virtual std::optional<SearchError> object_to(const RealRun& run, const RunEnd& end) const = 0;
  virtual void poll() {}
};

class RealTimeRunner final : public Runner {
 public:
  // The services are shell commands.
  RealTimeRunner(TestHost& host, const Settings& settings, std::vector<std::string> services)
      : host_(host), settings_(settings), services_(std::move(services)) {}

  // Makes the runs without faults.
  std::optional<SearchError> measure_baseline(SearchState& state);
  // Makes only one, and has its last cluster write dump.jsonl.
  std::optional<SearchError> record_input();
  // The same for a runner without services. It leaves clusters() empty if the test needs them.
  std::optional<SearchError> record_input_alone();
  // Whether the command has started a cluster by itself in that run, as a fixture does.
  bool has_own_cluster() const noexcept { return has_own_cluster_; }

  std::string first_folder() const { return scratch_.folder_of(1); }
  DurationNs usual_duration_ns() const noexcept { return whole_run_ns_; }
  // The numbers of the clusters that clients have used. A command finds the cluster 0 in its environment.
  const std::vector<std::size_t>& clusters() const noexcept { return clusters_; }
  // Those of the client processes, with the test's first.
  std::vector<std::vector<std::string>> command_lines() const;

  Isolation isolation() const override {
    return host_.takes_over_process() ? Isolation::process_for_each_run : Isolation::none;
  }
  Outcome perform(const Job& job) override;
  void poll() override { host_.poll(); }

 private:
  // --- real_time_baseline.cc ---
  RealRun new_run(std::size_t number) const;
  RealRun baseline_run(DurationNs idle_ns = 0);
  // `ends` gets an entry for each run. With `must_pass`, the first failure ends all.
  std::optional<SearchError> perform_all(const std::vector<RealRun>& runs, bool must_pass,
                                         std::vector<RunEnd>& ends);
  void tell_of_failed_start(const RealRun& run);
  std::optional<SearchError> measure_variants(std::size_t count, bool dumps);
  std::optional<SearchError> add_schedules(std::vector<oracle::BaselineRuns>& all);
  bool has_blind_check();

  // --- real_time_runner.cc ---
  StatusOr<History> history_of(const Trial& trial, const std::string& folder) const;
  bool is_decided(const Job& job, const std::string& folder) const;
  RunEnd run_trial(const Job& job);
  Outcome assess(const Job& job, const RunEnd& end, bool fails_at_any_kill) const;
  std::optional<Trial> harmless_kill(const Trial& trial) const;

  TestHost& host_;
  const Settings& settings_;
  const std::vector<std::string> services_;
  const Scratch scratch_;
  std::size_t runs_ = 0;
  DurationNs usual_ns_ = 0;  // of the test
  DurationNs whole_run_ns_ = 0;
  bool has_own_cluster_ = false;
  bool has_told_of_failure_ = false;
  std::vector<std::size_t> clusters_;
  std::vector<Baseline> baselines_;  // by entry of clusters_
  std::vector<Step> first_steps_;    // One for each site, in the order of their first requests.
};

}  // namespace wt::harness::search
