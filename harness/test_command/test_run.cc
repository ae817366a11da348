#include "harness/test_command/test_run.h"

#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>

#include "harness/host/config/named_options.h"
#include "harness/host/system/kept_recordings.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/process/supervisor/machine_files.h"
#include "harness/process/supervisor/shared_lines.h"
#include "harness/process/supervisor/spawn.h"
#include "harness/process/supervisor/supervisor.h"
#include "harness/test_command/frameworks/runner_summary.h"
#include "harness/test_command/gradle_link.h"
#include "harness/test_command/run_files.h"
#include "harness/test_command/surefire.h"
#include "harness/test_command/test_peers.h"
#include "harness/test_command/test_terminal.h"
#include "harness/test_command/watched_run.h"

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
class TestHost final : public process::Surroundings, public process::Terminal {
 public:
  TestHost(const TestRun& run, OutputReader* reader) : run_(run), reader_(reader), now_ns_(run.date_ns) {}
  int run();

  TimeNs now_ns() const override { return now_ns_; }
  // A signal can reach the command only between two turns.
  TimeNs passive_until_ns() const override {
    return std::min(saturating_add(now_ns_, kSecond_ns), gradle_.due_ns());
  }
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

  void print(int descriptor, std::string_view text) override {
    terminal_.print(descriptor, text);
    if (reader_ != nullptr) reader_->take(descriptor, text);
  }
  std::optional<std::string> read(bool is_needed) override { return terminal_.read(is_needed); }
  bool connect_to_tool(std::int64_t port) override {
    return is_gradle_worker_ && gradle_.connect(port, now_ns_);
  }
  void send_to_tool(std::string_view bytes) override { gradle_.send(bytes, now_ns_); }
  void note_real_file(const std::string& path, bool is_new) override;
  void note_counts(std::int64_t clusters, std::int64_t requests, std::int64_t simulated_calls) override {
    facts_.simulated_calls = simulated_calls;
    facts_.clusters = clusters;
    facts_.requests = requests;
  }
  void note_cluster_warning(const std::string& text) override {
    if (facts_.cluster_warnings.size() < kMaxTexts) facts_.cluster_warnings.insert(text);
  }
  void note_for_failure(const std::string& text) override {
    if (facts_.notes.size() < kMaxTexts) facts_.notes.insert(text);
  }
  void note_open_run(int pid, const std::string& description) override {
    description.empty() ? void(open_runs_.erase(pid)) : void(open_runs_[pid] = description);
    silence_ = {};  // A campaign prints nothing while its runs pass.
  }
  void note_refused_port(std::int64_t port) override {
    constexpr std::size_t kMaxPorts = 10;
    if (facts_.refused_ports.size() < kMaxPorts) facts_.refused_ports.insert(port);
  }
  void note_hidden_server() override { facts_.has_hidden_server = true; }
  void warn_at_once(const std::string& text) override {
    tell_user("warning: " + text);
    note_cluster_warning(text);
  }
  void begin_section(const std::string& name, TimeNs time_ns) override {
    pauses_.begin_section(name, time_ns);
    if (!name.empty()) test_began_ns_ = time_ns - advanced_ns_;
  }
  process::PauseLedger& pauses() override { return pauses_; }
  void note_advance(DurationNs by_ns) override { advanced_ns_ += by_ns; }
  bool wants_branches() const override { return search_ && search_->plan().has_branches; }
  bool branch(const std::function<void()>& restore_files) override {
    return search_ && search_->branch(restore_files);
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::size_t kMaxTexts = 1000;

  process::Sandbox sandbox();
  process::ServiceSpec spec();
  void pass_on_from_gradle(process::Service& command);
  void leave_facts(process::Service& command);
  // Returns whether the command has had its time to end after a signal.
  bool watch();
  void warn_of_silence();
  int conclude(const process::Service& command) const;

  const TestRun& run_;
  OutputReader* const reader_;
  TimeNs now_ns_;
  // The time that a test skips with advance() does not count towards the limit of a search.
  DurationNs advanced_ns_ = 0;
  TimeNs test_began_ns_ = now_ns_;
  process::PauseLedger pauses_;
  TestTerminal terminal_;
  const bool is_gradle_worker_ = is_gradle_worker(run_.command);
  GradleLink gradle_;
  RunFacts facts_;
  std::map<int, std::string> open_runs_;  // by process id
  std::optional<Watch> search_;
  std::string recordings_;  // Their real folder, if the run has private files.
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

process::Sandbox TestHost::sandbox() {
  if (!run_.has_private_files() && !run_.has_peers()) return {};
  process::Sandbox sandbox{.search_folder = snapshots_.workspace().next_folder(),
                           .working_folder = std::filesystem::current_path(),
                           .is_isolated = true};
  // `go test` reads the coverage of its test programs from these files.
  for (const std::string& word : run_.command) {
    if (word.starts_with("-test.gocoverdir=/") || word.starts_with("-test.coverprofile=/"))
      sandbox.outside_paths.push_back(std::filesystem::weakly_canonical(word.substr(word.find('/'))));
  }
  return sandbox;
}

process::ServiceSpec TestHost::spec() {
  process::ServiceSpec spec;
  spec.launch.name = kTestSubject;
  spec.launch.command = run_.command;
  spec.launch.variables = whole_environment();
  spec.launch.spin_limit_ns = run_.debugger.empty() ? run_.spin_limit_s * kSecond_ns : 0;
  // A thread may wait through all pauses of its test.
  spec.launch.wait_limit_s = static_cast<std::int32_t>(
      std::min<std::int64_t>(INT32_MAX, run_.wait_limit_s + kShimPausesOfSite * run_.max_delay_ms / 1000));
  spec.launch.load = static_cast<ShimLoad>(load_idle + (run_.seed - 1) % load_overloaded);
  spec.uses_snapshot = spec.restarts = false;
  spec.role = process::Role::tool;
  spec.terminal = this;
  if (search_) spec.launch.adapter = &search_->probes();
  spec.launch.has_pauses = search_ && run_.max_delay_ms > 0;
  spec.launch.has_real_files = !run_.has_private_files();
  process::Variables& variables = spec.launch.variables;
  if (run_.has_private_files()) {
    std::error_code error;
    const std::filesystem::path recordings = recordings_folder("", error);
    if (!error) variables["WAVETANK_RECORDINGS"] = recordings_ = std::filesystem::canonical(recordings);
    variables["TMPDIR"] = process::kScratchPath;
  }
  if (run_.postgres) add_database(run_, supervisor_->folder(), variables);
  if (run_.has_peers()) {
    std::vector<std::string> starter = run_.options();
    starter.insert(starter.begin(), own_program());
    starter.insert(starter.end(),
                   {kStartPeersOption, std::filesystem::read_symlink(run_.start_folder()), "--"});
    spec.launch.command.insert(spec.launch.command.begin(), starter.begin(), starter.end());
  }
  return spec;
}

// The recordings of failed tests are evidence, which no later run reads.
void TestHost::note_real_file(const std::string& path, bool is_new) {
  const std::filesystem::path normal = std::filesystem::path(path + "/").lexically_normal().parent_path();
  if (normal.extension() != ".wtj" && !normal.filename().string().starts_with("wavetank-recordings-"))
    facts_.add_real_file(normal, is_new);
}

void TestHost::pass_on_from_gradle(process::Service& command) {
  if (std::string bytes = gradle_.receive(); !bytes.empty())
    supervisor_->deliver(command, {ShimData{process::kToolLink}, std::move(bytes)});
  if (gradle_.has_ended()) supervisor_->deliver(command, {ShimShutdown{process::kToolLink}});
  if (gradle_.lacks_stop() && ending_signal() == 0)
    facts_.warnings.insert("This Gradle hands out its tests in an unknown way, so a run may not repeat.");
}

void TestHost::leave_facts(process::Service& command) {
  supervisor_->remove(command);
  facts_.warnings.merge(supervisor_->remarks().warnings);
  facts_.warnings.merge(process::SharedLines(supervisor_->folder() + kPeerWarnings).all());
  if (search_) {
    const process::Problem problem = failure_.value_or(process::Problem());
    const bool hangs = problem.check == process::kDeadlockCheck || problem.check == "process.stuck";
    search_->save(
        {command.exit_code, hangs, problem.what, now_ns_ - advanced_ns_ - run_.date_ns, facts_.requests},
        pauses_.log());
  }
  if (run_.has_private_files() && (!search_ || search_->plan().keeps_files))
    collect_private_files(run_, supervisor_->folder(), recordings_, facts_);
  facts_.save(run_.folder);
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
  const std::string warning =
      absl::StrCat("The command has printed nothing for ", silent_ns / kMinute_ns,
                   " minutes of virtual time. It may be polling for something that never comes, which "
                   "a timeout of the test runner would end.");
  tell_user("warning: " + warning);
  std::ofstream(run_.silence_file()) << warning << '\n';
}

int TestHost::run() {
  if (const std::string warning = check_surefire_version(run_.command); !warning.empty())
    facts_.warnings.insert(warning);
  process::add_files_of_test_command(snapshots_.workspace().machine_folder());
  process::RunSettings settings;
  settings.pid_series = static_cast<std::int32_t>(run_.seed % 100);  // Parallel seeds may name files by it.
  settings.real_time.is_interrupted = [this] { return watch(); };
  settings.front_end = process::FrontEnd::test_command;
  settings.debugger = run_.debugger;
  settings.sandbox = sandbox();
  supervisor_ =
      std::make_unique<process::Supervisor>(*this, snapshots_, process::Addresses(), run_.seed, settings);
  if (std::optional<RunPlan> plan = RunPlan::find_in(run_.folder)) {
    pauses_ = process::PauseLedger(plan->pauses, plan->learns);
    search_.emplace(run_, *std::move(plan), supervisor_->folder());
  }
  process::Service& command = supervisor_->add(spec());
  // Gradle writes the worker's settings at once, and then closes the pipe.
  if (is_gradle_worker_) {
    supervisor_->deliver(command, {ShimInput{}, read_to_end(Descriptor(::dup(STDIN_FILENO)))});
    supervisor_->deliver(command, {ShimInput{}});
  }
  for (bool has_signalled = false; !failed() && !supervisor_->has_ended(command);) {
    now_ns_ = std::max(now_ns_, std::min(supervisor_->next_due_ns(), gradle_.due_ns()));
    if (gradle_.due_ns() <= now_ns_) pass_on_from_gradle(command);
    if (ending_signal() != 0 && !std::exchange(has_signalled, true))
      supervisor_->send_signal(command, ending_signal());
    supervisor_->run();
    if (search_ && now_ns_ - advanced_ns_ - test_began_ns_ > search_->plan().limit_ns &&
        !supervisor_->has_ended(command))
      note_failure(
          process::kDeadlockCheck,
          absl::StrCat(
              "It has not ended after ", search_->plan().limit_ns / kSecond_ns, " s of virtual time",
              search_->plan().limit_ns == run_.wait_limit_s * kSecond_ns ? " (--wait-limit)." : "."));
  }
  leave_facts(command);
  const int code = conclude(command);
  if (search_ && search_->is_branch())
    ::_exit(code);  // The trunk still needs the folders and the frozen tree.
  return code;
}

int TestHost::conclude(const process::Service& command) const {
  for (const auto& [pid, description] : open_runs_)
    tell_user("The program has ended in a run of a campaign, with " + description);
  if (ending_signal() != 0) return 128 + ending_signal();
  if (!failure_ && command.exit_code == 0) return open_runs_.empty() ? 0 : 1;
  for (const std::string& note : supervisor_->remarks().notes) tell_user("note: " + note);
  if (failure_) {
    tell_user(failure_->what);
    return failure_->check == process::kDeadlockCheck ? kExitDeadlock : kExitNotSimulated;
  }
  if (command.exit_reason.starts_with("SIG"))
    tell_user("The command ended with " + command.exit_reason + ".");
  return command.exit_code;
}

}  // namespace

TestRun TestRun::sibling(std::uint64_t other_seed, const std::string& name) const {
  TestRun other = *this;
  other.seed = other_seed;
  other.folder.replace_filename(name);
  return other;
}

std::vector<std::string> TestRun::options() const {
  std::vector<std::string> words = {"test", "--seed", std::to_string(seed), "--date", date_text(date_ns)};
  if (spin_limit_s != TestRun().spin_limit_s)
    words.insert(words.end(), {"--spin-limit", std::to_string(spin_limit_s)});
  if (wait_limit_s != TestRun().wait_limit_s)
    words.insert(words.end(), {"--wait-limit", std::to_string(wait_limit_s)});
  if (max_delay_ms > 0) {
    words.insert(words.end(),
                 {"--max-delay", max_delay_ms % 1000 == 0 ? absl::StrCat(max_delay_ms / 1000, "s")
                                                          : absl::StrCat(max_delay_ms, "ms")});
  }
  if (files != FileMode::private_but_reports)
    words.emplace_back(files == FileMode::real ? "--real-files" : "--isolated");
  for (const std::string& name : allowed) words.insert(words.end(), {"--allow", name});
  if (postgres) words.push_back(postgres->empty() ? "--postgres" : "--postgres=" + *postgres);
  for (const std::string& peer : peers) words.insert(words.end(), {"--peer", peer});
  return words;
}

int run_in_simulation(const TestRun& run, OutputReader* reader) {
  return TestHost(run, reader).run();
}

}  // namespace wt::harness::launch
