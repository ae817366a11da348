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
#include "harness/core/text/text.h"
#include "harness/host/system/linux/descriptor.h"
#include "harness/host/system/worker_pool.h"
#include "harness/process/supervisor/problem.h"
#include "harness/test_command/repeat_line.h"
#include "harness/test_command/run_apart.h"
#include "harness/test_command/run_files.h"
#include "harness/test_command/test_terminal.h"
#include "harness/test_command/watched_run.h"

namespace wt::harness::launch {
namespace {

// A worker's result is the exit code, or what has kept the seed from running.
WorkerPool::Value result_of_seed(const TestRun& run, const SeedSteps& steps, const std::string& repeat_line) {
  try {
    if (steps.prepare) steps.prepare(run);
    return run_seed(run, repeat_line);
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

}  // namespace

int run_seed(const TestRun& run, const std::string& repeat_line) {
  bool has_told = false;
  return run_apart(run, [&] {
    if (has_told) return;
    const std::string warning = read_to_end(open_to_read(run.silence_file()));
    has_told = warning.ends_with('\n');
    if (has_told) tell_user(absl::StrCat("warning: Seed ", run.seed, ": ", warning, "Repeat: ", repeat_line));
  });
}

void try_seeds(const TestRun& run, std::uint64_t count, std::size_t jobs, const SeedSteps& steps) {
  using Clock = std::chrono::steady_clock;
  constexpr std::size_t kMaxAheadOfEachJob = 4;
  const Clock::time_point began = Clock::now();
  Clock::time_point told = began;
  const auto run_of = [&run](std::uint64_t index) {
    return run.sibling(run.seed + index, std::to_string(run.seed + index));
  };
  std::string repeat_line;  // It depends on the parent of this process, which a worker does not have.
  const auto work = [&](const WorkerPool::Value& index) {
    return result_of_seed(run_of(index.to_number<std::uint64_t>()), steps, repeat_line);
  };
  WorkerPool pool(work, WorkerPool::Lifetime::one_request);
  std::map<std::uint64_t, int> codes;
  tell_user(absl::StrCat("Trying the seeds ", run.seed, " to ", run.seed + count - 1, "."));
  for (std::uint64_t started = 0, taken = 0; taken < count;) {
    if (ending_signal() != 0) return static_cast<void>(steps.take(run_of(taken), 128 + ending_signal()));
    if (const auto code = codes.extract(taken)) {
      if (!steps.take(run_of(taken++), code.mapped())) return;
      if (taken == count || Clock::now() - told < std::chrono::seconds(2)) continue;
      told = Clock::now();
      const auto left =
          std::chrono::duration_cast<std::chrono::milliseconds>(told - began) / taken * (count - taken);
      tell_user(absl::StrCat(taken, " of ", count, " seeds have run. About ", left.count() / 1000 + 1,
                             " s are left."));
    } else if (started < count && pool.busy() < jobs && started - taken < kMaxAheadOfEachJob * jobs) {
      repeat_line = RepeatLine(run_of(started)).text();
      if (!pool.start(started, started)) process::throw_system_problem("starting a process", errno);
      ++started;
    } else if (const std::optional<WorkerPool::Done> done = pool.wait()) {
      codes[done->id] = exit_code_in(done->result);
    }
  }
}

void report_failed_seed(const TestRun& run, std::uint64_t passed, SweepTally& tally) {
  write_whole(STDOUT_FILENO, read_to_end(open_to_read(run.output_file())));
  const RunFacts facts = RunFacts::sum_in(run.folder);
  for (const std::string& warning : facts.warnings) tally.warn_once(warning);
  tell_user(absl::StrCat("Seed ", run.seed, ending_signal() != 0 ? " was interrupted" : " fails", ", after ",
                         counted(static_cast<std::int64_t>(passed), "seed"), " passed."));
  if (ending_signal() != 0) return;
  for (const std::string& note : facts.shown_notes()) tell_user("note: " + note);
  name_real_files(list_real_files(facts.real_files), list_real_files(tally.real_files()));
  keep_private_files(run, facts, true);
}

void drop_passed_seed(const TestRun& run, bool is_last) {
  if (is_last) keep_private_files(run, RunFacts::sum_in(run.folder), false);
  std::error_code ignored;
  std::filesystem::remove_all(run.folder, ignored);
}

void repeat_failure(const TestRun& run, int code,
                    const std::function<bool(const TestRun&)>& has_failed_test) {
  const TestRun again = run.sibling(run.seed, "again");
  if (const std::optional<RunPlan> plan = RunPlan::find_in(run.folder)) plan->save(again.folder);
  tell_user("Running that seed once more.");
  int second_code = run_apart(again);
  if (ending_signal() != 0) return;
  std::ifstream output(again.output_file());
  if (second_code == 0 && !run.allowed.contains(kAllowHiddenFailure) &&
      (RunnerSummary::of(output).has_failure || (has_failed_test && has_failed_test(again))))
    second_code = kExitMissed;
  if (second_code == code) return tell_user("It has failed again.");
  tell_user(
      absl::StrCat("warning: The failure did not recur, so the Repeat line may not show it. The first run "
                   "ended with exit code ",
                   code, ", and the second with ", second_code, ". ", first_difference(run, again)));
}

int sweep_seeds(TestRun& run, std::uint64_t count, std::size_t jobs) {
  const TestRun first = run;
  SweepTally tally;
  int code = 0;
  RunVerdict verdict;
  const auto take = [&](const TestRun& seed, int its_code) {
    run = seed;
    verdict = its_code == 0 ? tally.add_pass(seed) : RunVerdict();
    code = verdict.hidden_failure.empty() ? its_code : kExitMissed;
    if (code != 0) return false;
    drop_passed_seed(seed, seed.seed - first.seed + 1 == count);
    return true;
  };
  try_seeds(first, count, jobs, {.prepare = nullptr, .take = take});
  if (code == 0)
    return tally.conclude("Their delays were at most 20 ms, and --max-delay 1s adds longer ones.");
  report_failed_seed(run, run.seed - first.seed, tally);
  verdict.print();
  if (ending_signal() == 0) repeat_failure(run, code);
  return code;
}

}  // namespace wt::harness::launch
