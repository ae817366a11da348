#include "harness/test_command/seed_sweep.h"

#include <absl/strings/str_cat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <map>
#include <optional>

#include "harness/core/journal/json_access.h"
#include "harness/core/timeline/text.h"
#include "harness/host/system/environment.h"
#include "harness/host/system/linux/descriptor.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/host/system/scratch.h"
#include "harness/host/system/worker_pool.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/spawn.h"
#include "harness/test_command/build_tools.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

// Returns the exit code. Each seed has a `wavetank test` of its own, so it runs exactly as its Repeat line
// will.
int run_seed(const TestRun& run, const std::string& output_file) {
  const skip::Descriptor output(open_file(output_file, O_WRONLY | O_CREAT | O_APPEND));
  if (!output.is_open()) process::throw_system_problem("creating a temporary file", errno);
  Spawn spawn{own_program(), run.options(), environment_with({}), {{1, output.get()}, {2, output.get()}},
              ".",           false};
  spawn.arguments.insert(spawn.arguments.begin(), "wavetank");
  spawn.arguments.insert(spawn.arguments.end(), {kLaunchedFlag, "--"});
  spawn.arguments.insert(spawn.arguments.end(), run.command.begin(), run.command.end());
  const pid_t child = process::spawn_child(spawn);
  for (int status = 0; ending_signal() == 0; ::usleep(2000)) {
    if (::waitpid(child, &status, WNOHANG) == child)
      return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }
  ::kill(child, SIGTERM);
  await_child(child);
  return 128 + ending_signal();
}

// A worker's result is the exit code, or what has kept the seed from running.
WorkerPool::Value result_of_seed(const TestRun& run, const std::string& output_file) {
  try {
    return run_seed(run, output_file);
  } catch (const process::Problem& problem) {
    return {{"check", problem.check}, {"what", problem.what}};
  }
}

int exit_code_in(const WorkerPool::Value& result) {
  if (result.is_null()) process::throw_system_problem("waiting for a seed's process", ECHILD);
  if (result.is_object())
    throw process::Problem{json_access::text_at(result, "check"), json_access::text_at(result, "what")};
  return result.to_number<int>();
}

}  // namespace

int sweep_seeds(TestRun& run, std::uint64_t count, std::size_t jobs) {
  using Clock = std::chrono::steady_clock;
  const Scratch folder("seeds");
  const std::uint64_t first = run.seed;
  const Clock::time_point began = Clock::now();
  Clock::time_point told = began;
  if (!folder.exists()) process::throw_system_problem("creating a temporary file", errno);
  // A worker is forked for each seed, and so sees the run with that seed.
  WorkerPool pool([&](const WorkerPool::Value&) { return result_of_seed(run, folder.folder_of(run.seed)); },
                  WorkerPool::Lifetime::one_request);
  std::map<std::uint64_t, std::optional<int>> open;  // The exit codes of the seeds that have not passed.
  tell_user(absl::StrCat("Trying the seeds ", first, " to ", first + count - 1, "."));
  for (std::uint64_t passed = 0; passed < count;) {
    // After a failure, only the lower seeds still matter.
    for (; run.seed - first < count && open.size() < jobs && open.size() == pool.busy(); ++run.seed) {
      if (!pool.start(run.seed, run.seed)) process::throw_system_problem("starting a process", errno);
      open[run.seed] = std::nullopt;
    }
    if (const auto [lowest, code] = *open.begin(); ending_signal() != 0 || code) {
      run.seed = lowest;
      write_whole(STDOUT_FILENO, skip::read_to_end(skip::open_to_read(folder.folder_of(lowest))));
      tell_user(absl::StrCat("Seed ", run.seed, ending_signal() != 0 ? " was interrupted" : " fails",
                             ", after ", counted(static_cast<std::int64_t>(run.seed - first), "seed"),
                             " passed."));
      return ending_signal() != 0 ? 128 + ending_signal() : *code;
    }
    const std::optional<WorkerPool::Done> done = pool.wait();
    if (!done) continue;
    open[done->id] = exit_code_in(done->result);
    if (open[done->id] != 0) continue;
    open.erase(done->id);
    ::unlink(folder.folder_of(done->id).c_str());
    if (++passed == count || Clock::now() - told < std::chrono::seconds(2)) continue;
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
