#include "harness/host/system/child.h"

#include <absl/cleanup/cleanup.h>
#include <absl/strings/match.h>
#include <absl/strings/str_split.h>

#include <array>
#include <csignal>
#include <filesystem>

#include "harness/core/journal/paths.h"
#include "harness/host/system/environment.h"
#include "harness/host/system/windows/win32.h"

namespace wt::harness {
namespace {

// CreateProcess itself tries only ".exe", whereas npm, mvn and gradlew are batch files.
std::string find_program(const std::string& name) {
  std::vector<std::string> folders{""};
  if (!to_path(name).has_parent_path())
    folders = absl::StrSplit(environment_variable("PATH") + ";.", absl::ByAnyChar(";\""), absl::SkipEmpty());
  for (const std::string& folder : folders) {
    for (const char* const extension : {"", ".exe", ".bat", ".cmd"}) {
      std::filesystem::path program = to_path(folder) / to_path(name + extension);
      std::error_code ignored;
      if (program.has_extension() && std::filesystem::is_regular_file(program, ignored))
        return program.make_preferred().string();
    }
  }
  return name;
}

// The C runtime takes backslashes literally unless a quote follows. cmd.exe knows only doubled quotes.
std::string quoted_argument(const std::string& word, bool is_for_batch) {
  if (!word.empty() && word.find_first_of(is_for_batch ? " \t\"&|<>^(),;=" : " \t\n\"") == std::string::npos)
    return word;
  std::string text = "\"";
  std::size_t backslashes = 0;
  for (const char letter : word) {
    if (letter == '"') text.append(backslashes, '\\') += is_for_batch ? '"' : '\\';
    backslashes = letter == '\\' ? backslashes + 1 : 0;
    text += letter;
  }
  return text.append(backslashes, '\\') + '"';
}

std::string command_line_of(const std::vector<std::string>& command) {
  const std::string program = find_program(command.front());
  const bool is_batch =
      absl::EndsWithIgnoreCase(program, ".bat") || absl::EndsWithIgnoreCase(program, ".cmd");
  std::string line = '"' + program + '"';
  // cmd.exe removes the outer quotes from a whole command, and knows no escapes inside it.
  const bool ends_in_script = command.size() > 2 &&
                              absl::EqualsIgnoreCase(command[command.size() - 2], "/c") &&
                              absl::EqualsIgnoreCase(to_path(program).stem().string(), "cmd");
  for (std::size_t index = 1; index < command.size(); ++index) {
    const bool is_script = ends_in_script && index + 1 == command.size();
    line += ' ' + (is_script ? '"' + command[index] + '"' : quoted_argument(command[index], is_batch));
  }
  if (!is_batch) return line;
  const std::string shell = environment_variable("ComSpec");
  return '"' + (shell.empty() ? "cmd.exe" : shell) + "\" /d /s /c \"" + line + '"';
}

// Returns the handle of the child, which inherits only its three standard streams. `job` may be null.
StatusOr<HANDLE> start_program(const std::vector<std::string>& command,
                               const std::vector<std::string>& variables, std::array<HANDLE, 3> streams,
                               HANDLE job) {
  std::vector<HANDLE> inherited;
  for (HANDLE& stream : streams) {
    const HANDLE self = ::GetCurrentProcess();
    const HANDLE own = std::exchange(stream, nullptr);
    if (own != INVALID_HANDLE_VALUE &&
        ::DuplicateHandle(self, own, self, &stream, 0, TRUE, DUPLICATE_SAME_ACCESS) != 0)
      inherited.push_back(stream);
  }
  SIZE_T list_bytes = 0;
  ::InitializeProcThreadAttributeList(nullptr, 1, 0, &list_bytes);
  std::vector<char> list(list_bytes);
  STARTUPINFOEXW startup{.StartupInfo = {.cb = sizeof startup,
                                         .dwFlags = STARTF_USESTDHANDLES,
                                         .hStdInput = streams[0],
                                         .hStdOutput = streams[1],
                                         .hStdError = streams[2]},
                         .lpAttributeList = reinterpret_cast<LPPROC_THREAD_ATTRIBUTE_LIST>(list.data())};
  ::InitializeProcThreadAttributeList(startup.lpAttributeList, 1, 0, &list_bytes);
  const absl::Cleanup release = [&] {
    ::DeleteProcThreadAttributeList(startup.lpAttributeList);
    for (const HANDLE stream : inherited) ::CloseHandle(stream);
  };
  const BOOL inherits =
      ::UpdateProcThreadAttribute(startup.lpAttributeList, 0, PROC_THREAD_ATTRIBUTE_HANDLE_LIST,
                                  inherited.data(), inherited.size() * sizeof(HANDLE), nullptr, nullptr);
  std::wstring line = to_wide(command_line_of(command));
  std::wstring environment;
  for (const std::string& variable : environment_with(variables)) environment += to_wide(variable) + L'\0';
  // The child must be in the job before it can start others.
  constexpr DWORD kFlags = CREATE_SUSPENDED | CREATE_UNICODE_ENVIRONMENT | EXTENDED_STARTUPINFO_PRESENT;
  PROCESS_INFORMATION child{};
  if (::CreateProcessW(nullptr, line.data(), nullptr, nullptr, inherits, kFlags, environment.data(), nullptr,
                       &startup.StartupInfo, &child) == 0)
    return make_status(StatusCode::kNotFound, windows_error_text(::GetLastError()));
  if (job != nullptr) ::AssignProcessToJobObject(job, child.hProcess);
  ::ResumeThread(child.hThread);
  ::CloseHandle(child.hThread);
  return child.hProcess;
}

void set_ends_with_program(HANDLE job, bool ends) {
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits{};
  limits.BasicLimitInformation.LimitFlags =
      JOB_OBJECT_LIMIT_BREAKAWAY_OK | (ends ? JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE : 0);
  ::SetInformationJobObject(job, JobObjectExtendedLimitInformation, &limits, sizeof limits);
}

}  // namespace

StatusOr<Child> Child::start(const std::vector<std::string>& command,
                             const std::vector<std::string>& variables,
                             const std::map<int, int>& /*streams*/) {
  const HANDLE job = ::CreateJobObjectW(nullptr, nullptr);
  set_ends_with_program(job, true);
  const StatusOr<HANDLE> process = start_program(
      command, variables,
      {::GetStdHandle(STD_INPUT_HANDLE), ::GetStdHandle(STD_OUTPUT_HANDLE), ::GetStdHandle(STD_ERROR_HANDLE)},
      job);
  if (process.ok()) return Child(HandleToLong(*process), HandleToLong(job));
  ::CloseHandle(job);
  return cannot_run(command.front(), message_of(process.status()));
}

std::optional<int> Child::exit_code() {
  if (code_ || ::WaitForSingleObject(LongToHandle(process_), 0) != WAIT_OBJECT_0) return code_;
  DWORD code = 1;
  ::GetExitCodeProcess(LongToHandle(process_), &code);
  set_ends_with_program(LongToHandle(target_), false);  // A daemon of a build tool may stay, as elsewhere.
  return code_ = static_cast<int>(code);
}

int Child::end() {
  constexpr UINT kTerminated = 128 + SIGTERM;
  if (exit_code()) return *code_;
  ::TerminateJobObject(LongToHandle(target_), kTerminated);
  ::TerminateProcess(LongToHandle(process_), kTerminated);
  ::WaitForSingleObject(LongToHandle(process_), INFINITE);
  return exit_code().value_or(kTerminated);
}

// The job does that by itself.
void Child::end_all_on_signal() {}

StatusOr<std::string> output_of_command(const std::vector<std::string>& command) {
  HANDLE read_end = nullptr;
  HANDLE write_end = nullptr;
  if (::CreatePipe(&read_end, &write_end, nullptr, 0) == 0)
    return make_status(StatusCode::kResourceExhausted, windows_error_text(::GetLastError()));
  const std::shared_ptr<void> pipe = owned_handle(read_end);
  const StatusOr<HANDLE> started = start_program(command, {}, {nullptr, write_end, write_end}, nullptr);
  ::CloseHandle(write_end);
  if (!started.ok()) return started.status();
  const std::shared_ptr<void> process = owned_handle(*started);
  std::string output;
  std::array<char, 4096> part{};
  for (DWORD count = 0; ::ReadFile(pipe.get(), part.data(), part.size(), &count, nullptr) != 0;)
    output.append(part.data(), count);
  ::WaitForSingleObject(process.get(), INFINITE);
  return output;
}

}  // namespace wt::harness
