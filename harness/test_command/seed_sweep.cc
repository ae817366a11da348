#include "harness/test_command/seed_sweep.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <fstream>
#include <map>
#include <optional>

#include "harness/core/journal/json_access.h"
#include "harness/core/timeline/text.h"
#include "harness/host/system/linux/descriptor.h"
#include "harness/host/system/worker_pool.h"
#include "harness/process/supervisor/problem.h"
#include "harness/test_command/run_apart.h"
#include "harness/test_command/run_files.h"
#include "harness/test_command/sweep_tally.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

TestRun with_seed(TestRun run, std::uint64_t seed) {
  run.seed = seed;
  run.folder.replace_filename(std::to_string(seed));
  return run;
}

// A worker's result is the exit code, or what has kept the seed from running.
WorkerPool::Value result_of_seed(const TestRun& run) {
  try {
    return run_apart(run);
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

// Returns the exit code of the lowest seed that has not passed, and leaves that seed in `run`.
int try_seeds(TestRun& run, std::uint64_t count, std::size_t jobs, SweepTally& tally) {
  using Clock = std::chrono::steady_clock;
  const std::uint64_t first = run.seed;
  const Clock::time_point began = Clock::now();
  Clock::time_point told = began;
  // A worker is forked for each seed, and so sees the run with that seed.
  WorkerPool pool([&](const WorkerPool::Value&) { return result_of_seed(with_seed(run, run.seed)); },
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
      run = with_seed(run, lowest);
      return ending_signal() != 0 ? 128 + ending_signal() : *code;
    }
    const std::optional<WorkerPool::Done> done = pool.wait();
    if (!done) continue;
    open[done->id] = exit_code_in(done->result);
    if (open[done->id] != 0) continue;
    open.erase(done->id);
    const TestRun pass = with_seed(run, done->id);
    tally.add_pass(RunFacts::sum_in(pass.folder), pass.output_file());
    std::error_code ignored;
    std::filesystem::remove_all(pass.folder, ignored);
    if (++passed == count || Clock::now() - told < std::chrono::seconds(2)) continue;
    told = Clock::now();
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(told - began) / passed * (count - passed);
    tell_user(absl::StrCat(passed, " of ", count, " seeds have passed. About ", left.count() / 1000 + 1,
                           " s are left."));
  }
  return 0;
}

// Build tools print real durations, so a line that differs in more than its digits tells more.
std::string first_difference(const TestRun& first, const TestRun& second) {
  constexpr std::size_t kMaxLine_bytes = 200;
  std::array files = {std::ifstream(first.output_file()), std::ifstream(second.output_file())};
  std::string found;
  for (int number = 1; files[0] || files[1]; ++number) {
    std::array<std::string, 2> lines;
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (!std::getline(files.at(i), lines.at(i))) lines.at(i) = "(the end)";
    }
    if (lines[0] == lines[1]) continue;
    std::string text = absl::StrCat("Their output differs in line ", number,
                                    ":\n  first:  ", printable(shortened(lines[0], kMaxLine_bytes)),
                                    "\n  second: ", printable(shortened(lines[1], kMaxLine_bytes)));
    for (std::string& line : lines) std::erase_if(line, absl::ascii_isdigit);
    if (lines[0] != lines[1]) return text;
    if (found.empty()) found = text;
  }
  return found.empty() ? "Their output is the same." : found;
}

void repeat_failure(const TestRun& run, int code) {
  TestRun again = run;
  again.folder.replace_filename("again");
  tell_user("Running that seed once more.");
  const int second_code = run_apart(again);
  if (ending_signal() != 0) return;
  if (second_code == code) return tell_user("It has failed again.");
  tell_user(
      absl::StrCat("warning: The failure did not recur, so the Repeat line may not show it. The first run "
                   "ended with exit code ",
                   code, ", and the second with ", second_code, ". ", first_difference(run, again)));
}

}  // namespace

int sweep_seeds(TestRun& run, std::uint64_t count, std::size_t jobs) {
  const std::uint64_t first = run.seed;
  SweepTally tally;
  const int code = try_seeds(run, count, jobs, tally);
  if (code == 0) {
    tally.print_summary();
    return 0;
  }
  write_whole(STDOUT_FILENO, skip::read_to_end(skip::open_to_read(run.output_file())));
  const RunFacts facts = RunFacts::sum_in(run.folder);
  for (const std::string& warning : facts.warnings) tally.warn_once(warning);
  tell_user(absl::StrCat("Seed ", run.seed, ending_signal() != 0 ? " was interrupted" : " fails", ", after ",
                         counted(static_cast<std::int64_t>(run.seed - first), "seed"), " passed."));
  if (ending_signal() != 0) return code;
  name_real_files(list_real_files(facts.real_files), list_real_files(tally.real_files()));
  keep_private_files(run);
  repeat_failure(run, code);
  return code;
}

}  // namespace wt::harness::launch
