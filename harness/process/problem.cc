#include "harness/process/problem.h"

#include <absl/strings/str_cat.h>
#include <sys/wait.h>

#include <cstring>
#include <system_error>

#include "harness/process/protocol.h"

extern "C" const char* wavetank_system_call_name(long number);

namespace wt::harness::process {

Problem describe_problem(std::int64_t problem, std::int64_t number, const std::string& text) {
  using absl::StrCat;
  const char* const uncontrolled =
      ", which the simulation does not control. Turn off the feature that needs it, or use wavetank explore.";
  const char* const undeclared =
      ", but only 127.0.0.1 exists in the simulation. Run that peer as another Process, or on loopback with "
      "its port in outside_ports.";
  const auto octet = [number](int index) { return (number >> (40 - 8 * index)) & 0xff; };
  switch (problem) {
    case problem_system_call:
      return {"process.system_call", StrCat("uses the system call ", wavetank_system_call_name(number), " (",
                                            number, ")", uncontrolled)};
    case problem_operation:
      return {"process.system_call", StrCat("uses ", text, " ", number, uncontrolled)};
    case problem_child:
      return {
          "process.child",
          StrCat("starts a child process", text.empty() ? "" : " for '" + text + "'",
                 ". Make it stay in the foreground and use threads, or run the child as another Process.")};
    case problem_address:
      return {"process.address", StrCat("sends to ", octet(0), ".", octet(1), ".", octet(2), ".", octet(3),
                                        ":", number & 0xffff, undeclared)};
    case problem_host_name:
      return {"process.address", StrCat("looks up the host '", text, "'", undeclared)};
    case problem_unix_socket:
      return {"process.address", StrCat("uses the Unix socket '", text, "'", undeclared)};
    case problem_pipe:
      return {"process.start",
              StrCat("gets a pipe or a here-document from its wrapper script as descriptor ", number,
                     ", which its instances cannot share. Redirect from or to a file.")};
    case problem_spin:
      return {"process.stuck",
              StrCat("has a loop without system calls in its thread ", number,
                     ", so no other thread can run. Make the loop sleep or yield, or raise spin_limit if it "
                     "is a long computation.")};
    case problem_limit:
      return {"process.limit",
              StrCat("needs more than ", number, " ", text, ". Look for a leak, or make the test smaller.")};
    case problem_outside_file:
      return {"",
              StrCat("changes '", text,
                     "', which is outside its folder, so later runs see the change. Use a relative path.")};
    case problem_datagram:
      return {"", StrCat("sends datagrams to port ", number,
                         ", which are dropped, because the simulation has no UDP.")};
    default:
      return {"process.start",
              StrCat("cannot run on this machine, because ", text, ". Use wavetank explore.")};
  }
}

void throw_system_problem(const std::string& action, int error) {
  throw Problem{"process.start", absl::StrCat("cannot run, because ", action,
                                              " fails: ", std::generic_category().message(error), ".")};
}

std::string describe_status(int status) {
  if (WIFEXITED(status)) return absl::StrCat("exit code ", WEXITSTATUS(status));
  const char* const name = ::sigabbrev_np(WTERMSIG(status));
  return name == nullptr ? absl::StrCat("signal ", WTERMSIG(status)) : absl::StrCat("SIG", name);
}

}  // namespace wt::harness::process
