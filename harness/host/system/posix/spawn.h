// The one place that starts programs.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <vector>

namespace wt::harness {

struct Spawn {
  std::string path;  // A name without a slash is looked for as a shell does.
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  // The child gets each value under the number of its key, and no other descriptor. The standard ones that
  // are missing lead to /dev/null.
  std::map<int, int> descriptors;
  std::string folder = "/";  // With an empty one, the child stays in that of this process.
  bool has_own_group = true;
  bool keeps_ignored_signals =
      false;  // As nohup needs it. SIGPIPE is never ignored, and no signal is blocked.
  // On Linux, this open file is executed in place of `path`. Such a child is killed when the calling thread
  // ends, and exits with 127 if it cannot begin.
  int open_program = -1;
};

// Returns the child, or -1 with errno set.
pid_t start_program(const Spawn& spawn);
// Returns the wait status.
int await_child(pid_t child);
// Executes the command in place of this program. Only a failure returns, with a sentence.
std::string replace_this_process(const std::vector<std::string>& command);
// Asks for the signal when the parent ends. Only Linux sends it.
void signal_at_parent_end(int signal);

}  // namespace wt::harness
