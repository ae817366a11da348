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
  const int code = run_for_session(run);
  const RunFacts facts = RunFacts::sum_in(run.folder);
  for (const std::string& warning : facts.warnings) tell_user("warning: " + warning);
  if (code == 0 || ending_signal() != 0) return code;
  for (const std::string& note : facts.shown_notes()) tell_user("note: " + note);
  name_real_files(list_real_files(facts.real_files), "");
  keep_private_files(run);
  return code;
}

int run_for_session(const TestRun& run) {
  // A run ends with its job, even if that is killed.
  if (std::filesystem::exists(run.folder / "plan.json") && ::getsid(0) == ::getppid())
    signal_at_parent_end(SIGTERM);
  const std::optional<int> code = run_with_build_tool(run);
  return code ? *code : run_in_simulation(run);
}

}  // namespace wt::harness::launch
