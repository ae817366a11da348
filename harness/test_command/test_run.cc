#include "harness/test_command/test_run.h"

#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <optional>

#include "harness/host/config/named_options.h"
#include "harness/process/supervisor/machine_files.h"
#include "harness/process/supervisor/spawn.h"
#include "harness/process/supervisor/supervisor.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

constexpr const char* kTestSubject = "The command";

process::Variables whole_environment() {
  process::Variables variables;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string text = *variable;
    variables.emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
  }
  return variables;
}

// The supervisor's host. It has no cluster and no faults, so its clock goes straight to what is due.
class TestHost final : public process::Surroundings {
 public:
  explicit TestHost(const TestRun& run) : run_(run), now_ns_(run.date_ns) {}
  int run();

  TimeNs now_ns() const override { return now_ns_; }
  // A signal can reach the command only between two turns.
  TimeNs passive_until_ns() const override { return saturating_add(now_ns_, kSecond_ns); }
  std::uint64_t connect_listener(std::size_t /*listener*/) override { return 0; }
  void write(std::uint64_t /*connection*/, std::string_view /*bytes*/) override {}
  void close(std::uint64_t /*connection*/) override {}
  bool offer_fault(faults::Kind /*kind*/, const faults::Moment& /*moment*/,
                   faults::KindSet /*sequels*/) override {
    return false;
  }
  void note_event(const std::string& /*who*/, const std::string& /*what*/) override {}
  void note_failure(const std::string& check, const std::string& what) override {
    if (!failure_) failure_ = process::Problem{check, what};
  }
  bool failed() const override { return failure_.has_value(); }

 private:
  using Clock = std::chrono::steady_clock;

  process::ServiceSpec spec();
  // Returns whether the command has had its time to end after a signal.
  bool watch();
  void warn_of_silence();
  int conclude(const process::Service& command) const;

  const TestRun& run_;
  TimeNs now_ns_;
  TestTerminal terminal_;
  std::optional<process::Problem> failure_;
  std::optional<process::OneProcessor> processor_{std::in_place};
  Clock::time_point placed_at_ = Clock::now();
  std::optional<Clock::time_point> signalled_at_;
  struct {
    std::uint64_t prints = UINT64_MAX;
    Clock::time_point since;
    TimeNs since_ns = 0;
    bool is_told = false;
  } silence_;
  process::Snapshots snapshots_;
  std::unique_ptr<process::Supervisor> supervisor_;
};

process::ServiceSpec TestHost::spec() {
  process::ServiceSpec spec;
  spec.launch.name = kTestSubject;
  spec.launch.command = run_.command;
  spec.launch.variables = whole_environment();
  spec.launch.spin_limit_ns = run_.debugger.empty() ? run_.spin_limit_s * kSecond_ns : 0;
  spec.launch.wait_limit_s = run_.wait_limit_s;
  spec.launch.load = static_cast<ShimLoad>(load_idle + (run_.seed - 1) % load_overloaded);
  spec.uses_snapshot = spec.restarts = false;
  spec.role = process::Role::tool;
  spec.terminal = &terminal_;
  return spec;
}

bool TestHost::watch() {
  using namespace std::chrono_literals;
  // The processes take turns on one processor, which other runs may have chosen too. After a sleep, the
  // kernel wakes this thread on one that is free.
  if (Clock::now() - placed_at_ > 500ms) {
    processor_.reset();
    ::usleep(1);
    processor_.emplace();
    for (const pid_t process : supervisor_->processes()) {
      int unknown_place = -1;
      process::OneProcessor::bring(process, unknown_place);
    }
    placed_at_ = Clock::now();
  }
  warn_of_silence();
  if (ending_signal() != 0 && !signalled_at_) signalled_at_ = Clock::now();
  return signalled_at_ && Clock::now() - *signalled_at_ > 2s;
}

// A test that polls for ever cannot be told from one that takes long.
void TestHost::warn_of_silence() {
  using namespace std::chrono_literals;
  if (terminal_.prints() != silence_.prints) silence_ = {terminal_.prints(), Clock::now(), now_ns_, false};
  const DurationNs silent_ns = now_ns_ - silence_.since_ns;
  if (silence_.is_told || silent_ns < run_.wait_limit_s * kSecond_ns || Clock::now() - silence_.since < 15s)
    return;
  silence_.is_told = true;
  tell_user(absl::StrCat("warning: The command has printed nothing for ", silent_ns / kMinute_ns,
                         " minutes of virtual time. It may be polling for something that never comes, which "
                         "a timeout of the test runner would end."));
}

int TestHost::run() {
  process::adopt_local_names(snapshots_.workspace().machine_folder());
  process::RunSettings settings;
  settings.pid_series = static_cast<std::int32_t>(run_.seed % 100);  // Parallel seeds may name files by it.
  settings.real_time.is_interrupted = [this] { return watch(); };
  settings.front_end = process::FrontEnd::test_command;
  settings.debugger = run_.debugger;
  supervisor_ =
      std::make_unique<process::Supervisor>(*this, snapshots_, process::Addresses(), run_.seed, settings);
  process::Service& command = supervisor_->add(spec());
  for (bool has_signalled = false; !failed() && !supervisor_->has_ended(command);) {
    now_ns_ = std::max(now_ns_, supervisor_->next_due_ns());
    if (ending_signal() != 0 && !std::exchange(has_signalled, true))
      supervisor_->send_signal(command, ending_signal());
    supervisor_->run();
  }
  return conclude(command);
}

int TestHost::conclude(const process::Service& command) const {
  if (ending_signal() != 0) return 128 + ending_signal();
  const process::Remarks remarks = supervisor_->remarks();
  for (const std::string& warning : remarks.warnings) tell_user("warning: " + warning);
  if (!failure_ && command.exit_code == 0) return 0;
  for (const std::string& note : remarks.notes) tell_user("note: " + note);
  if (failure_) {
    tell_user(failure_->what);
    return failure_->check == process::kDeadlockCheck ? kExitDeadlock : kExitNotSimulated;
  }
  if (command.exit_reason.starts_with("SIG"))
    tell_user("The command ended with " + command.exit_reason + ".");
  return command.exit_code;
}

}  // namespace

std::vector<std::string> TestRun::options() const {
  std::vector<std::string> words = {"test", "--seed", std::to_string(seed), "--date", date_text(date_ns)};
  if (spin_limit_s != TestRun().spin_limit_s)
    words.insert(words.end(), {"--spin-limit", std::to_string(spin_limit_s)});
  if (wait_limit_s != TestRun().wait_limit_s)
    words.insert(words.end(), {"--wait-limit", std::to_string(wait_limit_s)});
  return words;
}

int run_in_simulation(const TestRun& run) {
  return TestHost(run).run();
}

}  // namespace wt::harness::launch
