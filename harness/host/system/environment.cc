#include "harness/host/system/environment.h"

#include <algorithm>
#include <cstdlib>

#if defined(_WIN32)
#include "harness/host/system/windows/win32.h"
#elif defined(__APPLE__)
#include <crt_externs.h>
#else
#include <unistd.h>
#endif

namespace wt::harness {
namespace {

std::vector<std::string> own_variables() {
  std::vector<std::string> all;
#if defined(_WIN32)
  wchar_t* const block = ::GetEnvironmentStringsW();
  for (const wchar_t* entry = block; entry != nullptr && *entry != L'\0'; entry += std::wcslen(entry) + 1)
    all.push_back(from_wide(entry));
  ::FreeEnvironmentStringsW(block);
#elif defined(__APPLE__)
  for (char** entry = *::_NSGetEnviron(); *entry != nullptr; ++entry) all.emplace_back(*entry);
#else
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) all.emplace_back(*entry);
#endif
  return all;
}

}  // namespace

std::string environment_variable(const char* name) {
#ifdef _WIN32
  constexpr DWORD kLongestValue = 32'768;
  std::wstring value(kLongestValue, L'\0');
  ::GetEnvironmentVariableW(to_wide(name).c_str(), value.data(), kLongestValue);
  return from_wide(value.c_str());
#else
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
#endif
}

std::vector<std::string> environment_with(const std::vector<std::string>& variables) {
  std::vector<std::string> all = variables;
  for (std::string& own : own_variables()) {
    const std::string name = own.substr(0, own.find('=') + 1);
    const auto replaces = [&name](const std::string& given) { return given.starts_with(name); };
    if (name.empty() || std::ranges::none_of(variables, replaces)) all.push_back(std::move(own));
  }
  return all;
}

}  // namespace wt::harness
