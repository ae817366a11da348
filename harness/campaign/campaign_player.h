// Plays the runs that a search asks for, with a function as their program.
#pragma once

#include "harness/campaign/campaign_processes.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

class FunctionPlayer : public search::Player {
 public:
  using Program = std::function<void(Run&)>;

  FunctionPlayer(const Campaign& campaign, Program program, SharedProcesses& shared,
                 const search::Settings& settings, std::string input_code = "")
      : campaign_(campaign),
        program_(std::move(program)),
        shared_(shared),
        settings_(settings),
        input_code_(std::move(input_code)) {}

  search::Played play(const search::Script& script) override;
  void release() override { shared_.clear_snapshots(); }

  // Plays the script once. `inspect` may look at the run before its cluster ends.
  search::Played play_once(const search::Script& script, bool is_recorded,
                           const std::function<void(RunImpl&, search::Played&)>& inspect = nullptr);
  Options options_of(const search::Script& script, bool is_recorded) const;
  // See repeat_code().
  const std::string& input_code() const noexcept { return input_code_; }

 protected:
  virtual bool judges_broker() const noexcept { return false; }
  const Campaign& campaign() const noexcept { return campaign_; }
  SharedProcesses& shared() const noexcept { return shared_; }

 private:
  const Campaign& campaign_;
  const Program program_;
  SharedProcesses& shared_;
  const search::Settings& settings_;
  const std::string input_code_;
};

// It also plays runs twice, to show that the function repeats, and keeps what its test framework needs.
class CampaignPlayer final : public FunctionPlayer {
 public:
  using FunctionPlayer::FunctionPlayer;

  // The details have the run's "notes" and "warnings", why it is not "repeatable", and then its "faults".
  search::Played play(const search::Script& script) override;
  search::Played play_and_watch(const search::Script& script, bool is_recorded,
                                std::vector<ProgramEvent>& events);

  // The first assertion that has failed each check.
  const std::map<std::string, detail::Assertion>& assertions() const noexcept { return assertions_; }
  // A run whose assertion the framework has printed is not played again, so this has its timeline.
  const Failure& printed() const noexcept { return printed_; }
  // That of the run without faults, or nothing if there was none.
  const std::string& usual_recording() const noexcept { return usual_recording_; }
  static std::set<std::string>& names_ever_passed();

 private:
  bool judges_broker() const noexcept override { return true; }
  static void remember_names(const search::Played& played);
  void add_remarks(const search::Script& script, search::Played& played);

  std::map<std::string, detail::Assertion> assertions_;
  Failure printed_;
  std::string usual_recording_;
  std::set<std::string> told_;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
