#include "harness/test_command/run_apart.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "harness/host/system/environment.h"
#include "harness/host/system/files.h"
#include "harness/host/system/linux/descriptor.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/spawn.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {

int run_apart(const TestRun& run) {
  return run_apart(run, {run.command, environment_with({})});
}

int run_apart(const TestRun& run, const Start& start) {
  std::error_code ignored;
  std::filesystem::create_directory(run.folder, ignored);
  const skip::Descriptor output(open_file(run.output_file(), O_WRONLY | O_CREAT | O_APPEND));
  if (!output.is_open()) process::throw_system_problem("creating a temporary file", errno);
  Spawn spawn{own_program(), run.options(), start.environment, {{1, output.get()}, {2, output.get()}},
              start.folder,  false};
  spawn.arguments.insert(spawn.arguments.begin(), "wavetank");
  spawn.arguments.insert(spawn.arguments.end(), {kLaunchedOption, run.folder, "--"});
  spawn.arguments.insert(spawn.arguments.end(), start.command.begin(), start.command.end());
  const pid_t child = process::spawn_child(spawn);
  for (int status = 0; ending_signal() == 0; ::usleep(2000)) {
    if (::waitpid(child, &status, WNOHANG) == child)
      return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }
  ::kill(child, SIGTERM);
  await_child(child);
  return 128 + ending_signal();
}

}  // namespace wt::harness::launch
