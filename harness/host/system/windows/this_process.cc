#include "harness/host/system/this_process.h"

#include "harness/host/system/windows/win32.h"
// These need <windows.h> before them.
#include <fcntl.h>
#include <io.h>
#include <tlhelp32.h>

#include <cstdio>
#include <cstdlib>

namespace wt::harness {
namespace {

DWORD parent_id() {
  const std::shared_ptr<void> processes = owned_handle(::CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0));
  PROCESSENTRY32W entry{.dwSize = sizeof entry};
  for (BOOL found = ::Process32FirstW(processes.get(), &entry); found != 0;
       found = ::Process32NextW(processes.get(), &entry)) {
    if (entry.th32ProcessID == ::GetCurrentProcessId()) return entry.th32ParentProcessID;
  }
  return 0;
}

}  // namespace

int process_id() {
  return static_cast<int>(::GetCurrentProcessId());
}

std::optional<std::string> program_of_library() {
  constexpr DWORD kLongestPath = 32'768;
  HMODULE library = nullptr;
  ::GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_UNCHANGED_REFCOUNT,
                       reinterpret_cast<LPCWSTR>(&program_of_library), &library);
  std::wstring path(kLongestPath, L'\0');
  path.resize(::GetModuleFileNameW(library, path.data(), kLongestPath));
  const std::filesystem::path program = std::filesystem::path(path).replace_filename("wavetank.exe");
  std::error_code ignored;
  return std::filesystem::exists(program, ignored) ? std::optional(program.string()) : std::nullopt;
}

std::function<bool()> watch_parent() {
  const DWORD id = parent_id();
  const HANDLE handle = ::OpenProcess(SYNCHRONIZE, FALSE, id);
  const bool is_gone = id != 0 && handle == nullptr && ::GetLastError() == ERROR_INVALID_PARAMETER;
  return [is_gone, parent = owned_handle(handle)] {
    return is_gone || ::WaitForSingleObject(parent.get(), 0) == WAIT_OBJECT_0;
  };
}

void prepare_standard_streams() {
  for (std::FILE* const stream : {stdin, stdout, stderr}) ::_setmode(::_fileno(stream), _O_BINARY);
  // The runtime buffers both unless they are a console, and cannot buffer by lines.
  for (std::FILE* const stream : {stdout, stderr}) std::setvbuf(stream, nullptr, _IONBF, 0);
  // The console belongs to the shell, and outlives this process.
  static const UINT former_code_page = ::GetConsoleOutputCP();
  if (::SetConsoleOutputCP(CP_UTF8) != 0) std::atexit([] { ::SetConsoleOutputCP(former_code_page); });
}

// Callers ask because they want to send escape sequences.
bool is_error_output_terminal() {
  const HANDLE console = ::GetStdHandle(STD_ERROR_HANDLE);
  DWORD mode = 0;
  return ::GetConsoleMode(console, &mode) != 0 &&
         ::SetConsoleMode(console, mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING) != 0;
}

bool is_output_piped() {
  return ::GetFileType(::GetStdHandle(STD_OUTPUT_HANDLE)) == FILE_TYPE_PIPE;
}

std::optional<int> descriptor_limit() {
  return std::nullopt;
}

void raise_descriptor_limit() {}

}  // namespace wt::harness
