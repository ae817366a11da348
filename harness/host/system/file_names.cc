#include "harness/host/system/file_names.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <set>

#include "harness/core/journal/paths.h"
#include "harness/host/system/environment.h"

#ifdef _WIN32
#include "harness/host/system/windows/win32.h"
#endif

namespace wt::harness {

std::vector<std::string> files_below(const std::string& folder, const std::string& extension,
                                     std::error_code& error) {
  const bool is_network_path = folder.starts_with(R"(\\)") || folder.starts_with("//");
  std::vector<std::string> paths;
  const std::filesystem::recursive_directory_iterator end;
  for (std::filesystem::recursive_directory_iterator at(to_path(folder), error); at != end;
       at.increment(error)) {
    if (at->path().extension() == extension)
      paths.push_back(is_network_path ? at->path().string() : at->path().generic_string());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

std::string temporary_folder_phrase() {
  constexpr const char* kPhrase = "the folder for temporary files";
  for (const char* const name : {"TMPDIR", "TMP", "TEMP"}) {
#ifdef _WIN32
    if (std::string_view(name) == "TMPDIR") continue;
#endif
    if (const std::string folder = environment_variable(name); !folder.empty())
      return absl::StrCat(kPhrase, " (", name, "=", folder, ")");
  }
  return kPhrase;
}

#ifdef _WIN32

std::filesystem::path absolute_path(const std::string& path, std::error_code& error) {
  const std::wstring given = to_wide(path);
  std::wstring full(::GetFullPathNameW(given.c_str(), 0, nullptr, nullptr), L'\0');
  full.resize(::GetFullPathNameW(given.c_str(), static_cast<DWORD>(full.size()), full.data(), nullptr));
  error = full.empty() ? std::make_error_code(std::errc::invalid_argument) : std::error_code();
  return full;
}

std::vector<std::string> expand_wildcards(const std::vector<std::string>& paths) {
  std::vector<std::string> expanded;
  for (const std::string& path : paths) {
    const std::string folder = path.substr(0, path.find_last_of("/\\:") + 1);
    const bool is_pattern = path.find_first_of("*?", folder.size()) != std::string::npos;
    std::set<std::string> matches;
    WIN32_FIND_DATAW found{};
    const HANDLE search = is_pattern ? ::FindFirstFileW(to_wide(path).c_str(), &found) : INVALID_HANDLE_VALUE;
    if (search != INVALID_HANDLE_VALUE) {
      for (BOOL has_more = TRUE; has_more != 0; has_more = ::FindNextFileW(search, &found)) {
        if (found.cFileName[0] != L'.') matches.insert(folder + from_wide(found.cFileName));
      }
      ::FindClose(search);
    }
    if (matches.empty()) matches.insert(path);
    expanded.insert(expanded.end(), matches.begin(), matches.end());
  }
  return expanded;
}

#else

std::filesystem::path absolute_path(const std::string& path, std::error_code& error) {
  return std::filesystem::absolute(path, error);
}

std::vector<std::string> expand_wildcards(const std::vector<std::string>& paths) {
  return paths;
}

#endif

}  // namespace wt::harness
