#include "harness/test_command/test_session.h"

#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "harness/host/system/posix/spawn.h"
#include "harness/host/system/scratch.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/workspace.h"
#include "harness/test_command/build_tools.h"
#include "harness/test_command/run_files.h"
#include "harness/test_command/run_verdict.h"
#include "harness/test_command/test_peers.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {

int in_test_session(TestRun& run, const std::function<int()>& work) {
  const Scratch folder("test");
  if (!folder.exists()) process::throw_system_problem("creating a temporary folder", errno);
  const process::Janitor janitor(folder.path());
  run.folder = folder.folder_of(run.seed);
  std::filesystem::create_directory(run.folder);
  if (run.has_peers()) std::filesystem::create_symlink(std::filesystem::current_path(), run.start_folder());
  if (const int code = run.postgres ? prepare_database(run) : 0) return code;
  return work();
}

int run_once(const TestRun& run) {
  OutputReader reader;
  const int code = run_for_session(run, &reader);
  const RunFacts facts = RunFacts::sum_in(run.folder);
  for (const std::string& warning : facts.warnings) tell_user("warning: " + warning);
  if (ending_signal() != 0) return code;
  const RunVerdict verdict = code == 0 ? RunJudge().judge(run, reader.finish(), facts) : RunVerdict();
  const bool has_failed = code != 0 || !verdict.hidden_failure.empty();
  if (has_failed) {
    for (const std::string& note : facts.shown_notes()) tell_user("note: " + note);
    name_real_files(list_real_files(facts.real_files), "");
  }
  keep_private_files(run, facts, has_failed);
  verdict.print();
  return code != 0 ? code : verdict.exit_code();
}

int run_for_session(const TestRun& run, OutputReader* reader) {
  // A run ends with its job, even if that is killed.
  if (std::filesystem::exists(run.folder / "plan.json") && ::getsid(0) == ::getppid())
    signal_at_parent_end(SIGTERM);
  const std::optional<int> code = run_with_build_tool(run, reader);
  return code ? *code : run_in_simulation(run, reader);
}

}  // namespace wt::harness::launch
