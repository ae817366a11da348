#include "harness/host/system/kept_recordings.h"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <map>
#include <system_error>

#include "harness/core/journal/paths.h"
#include "harness/core/text/text.h"
#include "harness/host/system/environment.h"
#include "harness/host/system/file_names.h"
#include "harness/host/system/files.h"
#include "harness/host/system/test_run.h"
#include "sim/kernel/hash.h"

namespace wt::harness {
namespace {

constexpr std::string_view kKeptPrefix = "wavetank-";
constexpr std::string_view kKeptSuffix = ".wtj";
constexpr std::string_view kKeptRandomPart = "-XXXXXX";
constexpr std::size_t kMaxKeptName_bytes = 80;
constexpr std::size_t kMostKeptFiles = 1000;
constexpr std::uint32_t kDefaultKept_mib = 256;

std::uintmax_t kept_limit_bytes() {
  const char* const text = std::getenv("WAVETANK_RECORDINGS_MIB");
  std::uint32_t limit_mib = kDefaultKept_mib;
  if (text != nullptr && *text != '\0' && !absl::SimpleAtoi(text, &limit_mib)) {
    limit_mib = kDefaultKept_mib;
    std::fprintf(stderr, "wavetank: warning: WAVETANK_RECORDINGS_MIB is no whole number, so %u applies.\n",
                 limit_mib);
  }
  return std::uintmax_t{limit_mib} << 20;
}

std::string kept_name_pattern(std::string_view name) {
  std::string pattern(kKeptPrefix);
  for (const char letter : name.empty() ? "test" : name.substr(0, kMaxKeptName_bytes))
    pattern += absl::ascii_isalnum(static_cast<unsigned char>(letter)) ? letter : '_';
  return pattern.append(kKeptRandomPart).append(kKeptSuffix);
}

bool is_kept_name(const std::string& name) {
  const std::size_t dash = name.find('-', kKeptPrefix.size());
  return name.starts_with(kKeptPrefix) && name.ends_with(kKeptSuffix) && dash != std::string::npos &&
         dash + kKeptRandomPart.size() + kKeptSuffix.size() == name.size();
}

// The file is new, so nobody else who can write to the folder has chosen where it leads.
std::error_code write_kept_file(std::string& pattern, std::string_view bytes) {
  const int descriptor = create_unique_file(pattern, kKeptSuffix.size());
  if (descriptor < 0) return {errno, std::generic_category()};
  int error = write_to_file(descriptor, bytes) ? 0 : errno;
  if (!close_file(descriptor) && error == 0) error = errno;
  std::error_code ignored;
  if (error != 0) std::filesystem::remove(to_path(pattern), ignored);
  return {error, std::generic_category()};
}

// A repeated run of `wavetank test` must print the same name, although the earlier file is still there.
std::error_code name_by_content(std::string& path, std::string_view bytes) {
  constexpr std::string_view kLetters = "0123456789abcdefghijklmnopqrstuvwxyz";
  const std::string drawn = path;
  std::uint64_t hash = hash_text(bytes);
  for (std::size_t place = 1; place < kKeptRandomPart.size(); ++place, hash /= kLetters.size())
    path[path.size() - kKeptSuffix.size() - place] = kLetters[hash % kLetters.size()];
  std::error_code error;
  std::filesystem::rename(to_path(drawn), to_path(path), error);
  return error;
}

}  // namespace

std::filesystem::path recordings_folder(const std::string& given, std::error_code& error) {
  const std::string chosen = given.empty() ? environment_variable("WAVETANK_RECORDINGS") : given;
  if (chosen.empty()) return private_folder("wavetank-recordings", error);
  std::filesystem::path folder = absolute_path(chosen, error);
  if (!error) std::filesystem::create_directories(folder, error);
  return folder;
}

StatusOr<std::string> save_recording(std::string_view bytes, std::string_view name,
                                     const std::string& folder) {
  std::error_code error;
  const std::filesystem::path parent = recordings_folder(folder, error);
  std::string path = (parent / kept_name_pattern(name)).string();
  if (!error) error = write_kept_file(path, bytes);
  if (!error && !bytes.empty() && is_in_test_run()) error = name_by_content(path, bytes);
  if (error) {
    const std::string place =
        parent.has_parent_path() ? "'" + parent.string() + "'" : temporary_folder_phrase();
    return make_status(StatusCode::kUnavailable,
                       "no recording can be created in " + printable(place) + ": " + error.message());
  }
  if (folder.empty()) prune_recordings(path);
  return path;
}

void prune_recordings(const std::string& newest) {
  namespace fs = std::filesystem;
  std::error_code ignored;  // Other tests may prune the folder at the same time.
  const auto size_of = [&ignored](const fs::path& file) {
    const std::uintmax_t size_bytes = fs::file_size(file, ignored);
    return ignored ? 0 : size_bytes;
  };
  std::multimap<fs::file_time_type, fs::path, std::greater<>> others;
  for (fs::directory_iterator at(to_path(newest).parent_path(), ignored); at != fs::directory_iterator();
       at.increment(ignored)) {
    if (at->path() != to_path(newest) && is_kept_name(at->path().filename().string()) &&
        at->is_regular_file(ignored))
      others.emplace(at->last_write_time(ignored), at->path());
  }
  const std::uintmax_t limit_bytes = kept_limit_bytes();
  std::uintmax_t total_bytes = size_of(to_path(newest));
  std::size_t count = 1;
  for (const auto& other : others) {
    total_bytes += size_of(other.second);
    if (++count > kMostKeptFiles || total_bytes > limit_bytes) fs::remove(other.second, ignored);
  }
}

std::string recording_commands(const std::string& path) {
  if (path.starts_with(kTestSearchFolder)) return "";  // The finding names a copy that outlasts the run.
  return absl::StrCat("To replay it: wavetank replay ", shell_quoted(path),
                      "\nTo see all of it: wavetank report ", shell_quoted(path), "\n");
}

}  // namespace wt::harness
