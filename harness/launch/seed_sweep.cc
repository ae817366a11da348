#include "harness/launch/seed_sweep.h"

#include <absl/strings/str_cat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <list>
#include <optional>

#include "harness/launch/build_tools.h"
#include "harness/launch/child.h"
#include "harness/launch/test_terminal.h"
#include "harness/process/problem.h"
#include "harness/process/spawn.h"
#include "harness/skip/descriptor.h"
#include "harness/system/scratch.h"
#include "harness/timeline/text.h"

namespace wt::harness::launch {
namespace {

// Each seed has a `wavetank test` of its own, so it runs exactly as its Repeat line will.
class SeedProcess {
 public:
  SeedProcess(const TestRun& run, const Scratch& folder) : seed_(run.seed) {
    std::string path = folder.path() + "/XXXXXX";
    output_ = skip::Descriptor(folder.exists() ? ::mkostemp(path.data(), O_APPEND | O_CLOEXEC) : -1);
    if (!output_.is_open()) process::throw_system_problem("creating a temporary file", errno);
    ::unlink(path.c_str());
    process::Spawn spawn{own_program(), run.options(), {}, {{1, output_.get()}, {2, output_.get()}},
                         ".",           false};
    spawn.arguments.insert(spawn.arguments.begin(), "wavetank");
    spawn.arguments.insert(spawn.arguments.end(), {kLaunchedFlag, "--"});
    spawn.arguments.insert(spawn.arguments.end(), run.command.begin(), run.command.end());
    for (char** variable = environ; *variable != nullptr; ++variable)
      spawn.environment.emplace_back(*variable);
    pid_ = process::spawn_child(spawn);
  }
  SeedProcess(const SeedProcess&) = delete;
  SeedProcess& operator=(const SeedProcess&) = delete;
  ~SeedProcess() {
    if (code_) return;
    ::kill(pid_, SIGTERM);
    process::await_child(pid_);
  }

  std::uint64_t seed() const { return seed_; }
  std::optional<int> exit_code() {
    if (int status = 0; !code_ && ::waitpid(pid_, &status, WNOHANG) == pid_)
      code_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    return code_;
  }
  std::string output() const {
    ::lseek(output_.get(), 0, SEEK_SET);
    return skip::read_to_end(output_);
  }

 private:
  const std::uint64_t seed_;
  skip::Descriptor output_;
  pid_t pid_ = 0;
  std::optional<int> code_;
};

}  // namespace

int sweep_seeds(TestRun& run, std::uint64_t count, std::size_t jobs) {
  using Clock = std::chrono::steady_clock;
  const Scratch folder("seeds");
  const std::uint64_t first = run.seed;
  const Clock::time_point began = Clock::now();
  Clock::time_point told = began;
  std::list<SeedProcess> open;  // These are in the order of their seeds, and have not passed.
  const auto has_failed = [](SeedProcess& one) { return one.exit_code().value_or(0) != 0; };
  tell_user(absl::StrCat("Trying the seeds ", first, " to ", first + count - 1, "."));
  for (std::uint64_t passed = 0; passed < count;) {
    for (; run.seed - first < count && open.size() < jobs && std::ranges::none_of(open, has_failed);
         ++run.seed)
      open.emplace_back(run, folder);
    ::usleep(2000);
    if (ending_signal() != 0 || has_failed(open.front())) {
      run.seed = open.front().seed();
      write_whole(STDOUT_FILENO, open.front().output());
      tell_user(absl::StrCat("Seed ", run.seed, ending_signal() != 0 ? " was interrupted" : " fails",
                             ", after ", counted(static_cast<std::int64_t>(run.seed - first), "seed"),
                             " passed."));
      return ending_signal() != 0 ? 128 + ending_signal() : open.front().exit_code().value_or(0);
    }
    const std::size_t more = open.remove_if([](SeedProcess& one) { return one.exit_code() == 0; });
    passed += more;
    if (more == 0 || passed == count || Clock::now() - told < std::chrono::seconds(2)) continue;
    told = Clock::now();
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(told - began) / passed * (count - passed);
    tell_user(absl::StrCat(passed, " of ", count, " seeds have passed. About ", left.count() / 1000 + 1,
                           " s are left."));
  }
  tell_user(
      absl::StrCat(count == 1 ? "The seed has" : absl::StrCat("All ", count, " seeds have"), " passed."));
  return 0;
}

}  // namespace wt::harness::launch
