#include "harness/process/supervisor/debugger.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdio>
#include <fstream>

#include "harness/host/system/scratch.h"
#include "harness/process/shim/processor_facts.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/spawn.h"

namespace wt::harness::process {
namespace {

// Returns "0" for a process that is gone.
std::string status_field(pid_t process, const std::string& name) {
  std::ifstream status("/proc/" + std::to_string(process) + "/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with(name + ":\t")) return line.substr(name.size() + 2);
  }
  return "0";
}

bool is_being_traced(pid_t process) {
  return status_field(process, "TracerPid") != "0";
}

// The kernel knows only the running thread. For each other one, this command loads the registers that
// switch_stack has saved, and lets gdb unwind from there. shim/debugging.c defines the table.
constexpr const char* kThreadsCommand = R"(
define threads
  set pagination off
  set language c
  select-frame 0
  set $wt = (long*)&wavetank_threads
  set {save}$wt_index = 0
  while $wt_index < *(int*)$wt[0]
    set $wt_thread = ((long*)$wt[1])[$wt_index++]
    if *(long*)($wt_thread + $wt[4]) == *(long*)$wt[2]
      printf "\nThread %d \"%s\":\n", *(int*)($wt_thread + $wt[5]), (char*)($wt_thread + $wt[6])
      if $wt_thread != *(long*)$wt[3]
        set $wt_at = *(long**)($wt_thread + $wt[7])
        set {load}
      end
      set language auto
      if $argc == 0
        thread apply 1 -q -c backtrace
      else
        thread apply 1 -q -c backtrace $arg0
      end
      set language c
      set {restore}$wt_at = 0
    end
  end
  set language auto
end
document threads
Print the stack of each thread of the service. "threads full" adds the variables.
end
)";

std::string threads_command() {
  std::string save, load, restore;
  int index = 0;
  for (const auto name : absl::StrSplit(WT_SWITCHED_REGISTERS, ' ')) {
    if (name != "-") absl::StrAppend(&load, "$", name, " = $wt_at[", index, "], ");
    ++index;
  }
  absl::StrAppend(&load, "$sp = $wt_at + ", index);
  for (const auto name : absl::StrSplit(WT_SWITCHED_REGISTERS " " WT_RESTORED_REGISTERS, ' ')) {
    if (name == "-") continue;
    absl::StrAppend(&save, "$wt_", name, " = $", name, ", ");
    absl::StrAppend(&restore, "$", name, " = $wt_", name, ", ");
  }
  return absl::StrReplaceAll(kThreadsCommand, {{"{save}", save}, {"{load}", load}, {"{restore}", restore}});
}

// A debugger looks for the shim's library under the same descriptor as the instance did.
Spawn debugger_for(const std::string& command, pid_t process, int library) {
  Spawn debugger{"/bin/sh", {"sh", "-c", command, "sh", "--pid", std::to_string(process)},
                 {},        {{0, 0}, {1, 1}, {2, 2}, {kShimLibrary, library}},
                 ".",       false};
  for (char** variable = environ; *variable != nullptr; ++variable)
    debugger.environment.emplace_back(*variable);
  return debugger;
}

// gdb reads its commands from the folder before it attaches.
void add_gdb_options(Spawn& gdb, pid_t process, const Program& program, const Scratch& folder) {
  const auto add = [&gdb](const char* option, const std::string& value) {
    gdb.arguments.insert(gdb.arguments.end(), {option, value});
  };
  gdb.arguments.emplace_back("-q");
  std::ofstream(folder.path() + "/threads.gdb") << threads_command();
  add("-ix", folder.path() + "/threads.gdb");
  add("-iex", "handle SIGSYS nostop noprint pass");
  add("-iex", "handle SIGURG stop nopass");
  add("-iex", "set libthread-db-search-path /nonexistent");  // The kernel knows none of the threads.
  // The JVM raises SIGSEGV in normal work, and so do the counter and lock sites, with the code SI_KERNEL.
  add("-iex", "handle SIGSEGV nostop noprint pass");
  if (program.traits.runtime != runtime_java) {
    add("-iex", "catch signal SIGSEGV");
    add("-iex", "condition -force $bpnum $_siginfo.si_code != 128");
  }
  if (uses_loader())  // The loader's gate is the innermost frame.
    add("-iex", absl::StrCat("with confirm off -- add-symbol-file /proc/", process, "/exe"));
  if (uses_loader() || !program.static_program.empty()) {
    add("-iex", "set exec-file-mismatch off");
    const std::string own_file = absl::StrCat("/proc/", process, "/fd/", kShimProgramFile);
    add("-se", program.static_program.empty() ? own_file : program.static_program);
  }
}

}  // namespace

// The others wait on a futex for their turn.
pid_t acting_process(const std::vector<pid_t>& processes) {
  constexpr int kMostLooks = 100;
  std::vector<pid_t> acting = processes;
  for (int look = 0; look < kMostLooks && acting.size() > 1; ++look, ::usleep(10'000)) {
    std::erase_if(acting, [](pid_t process) {
      std::string call;
      std::ifstream("/proc/" + std::to_string(process) + "/syscall") >> call;
      return call == std::to_string(SYS_futex) || call == "-1";
    });
  }
  return acting.empty() ? processes.back() : acting.back();
}

bool is_gdb(const std::string& command) {
  return command.substr(0, command.find(' ')).ends_with("gdb");
}

// The process tells the kernel where its program now is, which not every kernel allows.
bool follows_second_load(const std::string& command) {
  unsigned size_bytes = 0;
  return is_gdb(command) && ::prctl(PR_SET_MM, PR_SET_MM_MAP_SIZE, &size_bytes, 0, 0) == 0;
}

// No real SIGURG has a handler, so it is harmless if gdb has left.
void stop_in_debugger(pid_t process) {
  if (!is_being_traced(process)) return;
  ::kill(process, SIGURG);
  // The process runs for a moment between the signal and its stop.
  while (is_being_traced(process) && !status_field(process, "State").starts_with('S') &&
         !status_field(process, "State").starts_with('Z'))
    ::usleep(10'000);
}

void run_debugger(const std::string& command, const std::string& instance, pid_t process,
                  const Program& program, int library) {
  const Scratch folder;
  Spawn debugger = debugger_for(command + R"( "$@")", process, library);
  debugger.descriptors[1] = 2;  // Standard output may be the search's JSON.
  if (is_gdb(command)) add_gdb_options(debugger, process, program, folder);
  std::fprintf(stderr, "%s stands at the fault, as process %d. The run goes on when the debugger ends.%s\n",
               instance.c_str(), process, is_gdb(command) ? " Enter 'threads' for all stacks." : "");
  if (const int status = await_child(spawn_child(debugger)); status != 0)
    std::fprintf(stderr, "wavetank: warning: the debugger has ended with %s.\n",
                 describe_status(status).c_str());
}

pid_t attach_debugger(pid_t instance, const Program& program, int library, const std::string& command) {
  const Scratch folder;
  Spawn gdb = debugger_for(
      command.empty() ? R"(eval "exec ${WAVETANK_GDB:-gdb} \"\$@\"")" : "exec " + command + R"( "$@")",
      instance, library);
  add_gdb_options(gdb, instance, program, folder);
  const pid_t debugger = spawn_child(gdb);
  for (int status = 0; !is_being_traced(instance); ::usleep(10'000)) {
    if (::waitpid(debugger, &status, WNOHANG) == 0) continue;
    throw Problem{"process.start",
                  "cannot be debugged, because gdb ended with " + describe_status(status) +
                      (command.empty() ? ". Install it, or set WAVETANK_GDB to its command." : ".")};
  }
  return debugger;
}

}  // namespace wt::harness::process
