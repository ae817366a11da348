#include "harness/process/supervisor/problem.h"

#include <absl/strings/str_cat.h>
#include <sys/wait.h>

#include <csignal>
#include <cstring>
#include <system_error>

extern "C" const char* wavetank_system_call_name(long number);

namespace wt::harness::process {

constexpr const char* kFullDisk =
    " the disk of the temporary folder is full. Free some space, or set TMPDIR.";

const char* advice_for(Remedy remedy, FrontEnd front_end) {
  const bool is_library = front_end == FrontEnd::library;
  const bool is_test = front_end == FrontEnd::test_command;
  switch (remedy) {
    case Remedy::other_machine:
      return is_test ? " Without 'wavetank test', it runs in real time." : "";
    case Remedy::other_feature:
      return is_test ? " Turn off the feature that needs it, or run this test without 'wavetank test'."
                     : " Turn off the feature that needs it.";
    case Remedy::peer:
      return is_library ? " Start that peer with sim::Peers, or on loopback with its port in outside_ports."
                        : " Start that peer with --peer or --postgres, or on loopback with --outside-port. "
                          "For a broker or the registry, see --port.";
    case Remedy::spin_limit:
      return is_library ? " If it only needs longer, raise spin_limit."
                        : " If it only needs longer, raise --spin-limit.";
    case Remedy::outside_path:
      if (is_test) return " If the real one may be changed, give --real-files.";
      if (is_library) return " If the real one may be changed, set Campaign::isolated to false.";
      return " If the real one may be changed, name it with --outside-path.";
    case Remedy::memory_limit:
      return is_library ? " Look for a leak, or raise memory_limit_bytes."
                        : " Look for a leak, or raise --memory-limit.";
    case Remedy::file_limit:
      if (is_test) return " Look for endless writes, or give --real-files.";
      return is_library ? " Look for endless writes, or raise file_limit_bytes."
                        : " Look for endless writes, or raise --file-limit.";
    case Remedy::real_time_limit:
      return is_library ? " Look for an endless loop, or raise real_time_limit."
                        : " Look for an endless loop, or make the input smaller.";
    case Remedy::none:
      break;
  }
  return "";
}

std::string Problem::text(FrontEnd front_end) const {
  const bool may_leave = front_end == FrontEnd::command_line && remedy == Remedy::other_feature;
  return what + advice_for(remedy, front_end) + (may_leave ? " For a check, see --outside-check." : "");
}

Problem describe_problem(const ShimProblem& problem, const std::string& text) {
  using absl::StrCat;
  const std::int64_t number = problem.number;
  const char* const uncontrolled = ", which the simulation does not control.";
  const char* const undeclared = ", but only 127.0.0.1 exists in the simulation.";
  const char* const only_loopback = ", but only loopback exists in the simulation.";
  const auto octet = [number](int index) { return (number >> (40 - 8 * index)) & 0xff; };
  const std::string address =
      StrCat(octet(0), ".", octet(1), ".", octet(2), ".", octet(3), ":", number & 0xffff);
  switch (problem.kind) {
    case problem_system_call:
      return {
          "process.system_call",
          StrCat("uses the system call ", wavetank_system_call_name(number), " (", number, ")", uncontrolled),
          Remedy::other_feature};
    case problem_operation:
      return {"process.system_call", StrCat("uses ", text, " ", number, uncontrolled), Remedy::other_feature};
    case problem_address:
      return {"process.address", StrCat("sends to ", address, undeclared), Remedy::peer};
    case problem_host_name:
      return {"process.address",
              StrCat("looks up the host '", text,
                     "', but only names without a dot resolve in the simulation, to 127.0.0.1."),
              Remedy::peer};
    case problem_named_pipe:
      return {"process.system_call", StrCat("opens the named pipe '", text, "'", uncontrolled),
              Remedy::other_feature};
    case problem_spin:
      return {"process.stuck",
              StrCat("has a loop without system calls in its thread ", number,
                     ", so no other thread can run. Make the loop sleep or yield."),
              Remedy::spin_limit};
    case problem_limit:
      return {"process.limit",
              StrCat("needs more than ", number, " ", text, ". Look for a leak, or make the test smaller.")};
    case problem_outside_file:
      return {"",
              StrCat("changes '", text,
                     "', which is outside its folder, so later runs see the change. Use a relative path.")};
    case problem_device:
      return {"process.system_call",
              StrCat("would change the device '", text, "', which cannot be private to a run."),
              Remedy::outside_path};
    case problem_private_library:
      return {"process.start",
              StrCat("has changed the library '", text,
                     "', but the dynamic linker cannot see a private copy. Build it before the run."),
              Remedy::outside_path};
    case problem_full_disk:
      return {"process.start", StrCat("cannot write, because", kFullDisk)};
    case problem_patch:
      return {"", StrCat("cannot be patched on this machine (",
                         std::generic_category().message(static_cast<int>(number)), "), so ", text, ".")};
    case problem_no_locks:
      return {
          "",
          StrCat(
              "has a version of ", text,
              " in which no lock was found, so its threads do not switch there, and races can stay hidden.")};
    case problem_exclusive_locks:
      return {"", StrCat("takes its inlined locks without the atomic instructions of Armv8.1, because ", text,
                         ". Its threads do not switch there, and races can stay hidden.")};
    case problem_datagram:
      return {"", StrCat("sends datagrams to port ", number,
                         ", which are dropped, because the simulation has no UDP.")};
    case problem_absent_call:
      return {"", StrCat("tries the system call ", wavetank_system_call_name(number),
                         ", which the simulation lacks, and gets ENOSYS.")};
    case problem_ignored_argument:
      return {"", StrCat("tries ", text, " ", number, ", which the simulation does not emulate.")};
    case problem_unreachable_host:
      return {"", StrCat("tried to reach ", text.empty() ? address : text, only_loopback)};
    case problem_unknown_host:
      return {"", StrCat("looked up the host '", text, "'", only_loopback)};
    case problem_lost_datagram:
      return {"", StrCat("sends datagrams to port ", number,
                         ", which are dropped, because nothing in the simulation has that port.")};
    case problem_absent_docker:
      return {"", kDockerProblem};
    case problem_clock_behind:
      return {"", StrCat("has a thread in ", text,
                         " that computes and reads the clock, which has fallen far behind the real time. If "
                         "that loop waits for a deadline, let it sleep between its attempts.")};
    case problem_clock_moved:
      return {"",
              "called advance(), so its clients saw the clock jump, and their sessions or the test runner "
              "may have timed out. To let time pass for them, sleep instead."};
    case problem_clock_kept:
      return {"",
              "called advance() while several clusters were running, so the clients' clock did not move."};
    default:
      return {"process.start", StrCat("cannot run on this machine, because ", text, "."),
              Remedy::other_machine};
  }
}

void throw_system_problem(const std::string& action, int error) {
  if (error == ENOSPC || error == EDQUOT)
    throw Problem{"process.start", absl::StrCat("cannot run, because", kFullDisk)};
  throw Problem{"process.start", absl::StrCat("cannot run, because ", action,
                                              " fails: ", std::generic_category().message(error), ".")};
}

void enforce(const RealTimeLimit& limit) {
  if (limit.is_interrupted && limit.is_interrupted())
    throw Problem{"process.interrupted", "was interrupted.", Remedy::none, Cut::interruption};
  if (std::chrono::steady_clock::now() >= limit.deadline) {
    throw Problem{"process.deadline", "was still at work when the real time of the run was over.",
                  Remedy::none, Cut::deadline};
  }
}

void judge_end(const ShimEnded& end, const std::string& subject, const std::string& last_words) {
  const int signal = WIFSIGNALED(end.status) && end.cause != cause_signal ? WTERMSIG(end.status) : 0;
  if (end.cause == cause_sanitizer)
    throw Problem{"process.sanitizer", subject + "was stopped by its sanitizer." + last_words};
  if (signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE || signal == SIGSYS)
    throw Problem{"process.crashed",
                  subject + "ended with " + describe_status(end.status) + "." + last_words};
  if (signal != 0 && end.cause == cause_unseen) {
    throw Problem{.check = "process.limit",
                  .what = subject + "got " + describe_status(end.status) +
                          " from outside the simulation, as when the machine runs out of memory "
                          "or a real limit is reached.",
                  .is_machine_limit = true};
  }
}

std::string describe_status(int status) {
  if (WIFEXITED(status)) return absl::StrCat("exit code ", WEXITSTATUS(status));
  const char* const name = ::sigabbrev_np(WTERMSIG(status));
  return name == nullptr ? absl::StrCat("signal ", WTERMSIG(status)) : absl::StrCat("SIG", name);
}

}  // namespace wt::harness::process
