#include "harness/session/tls_files.h"

#include <fcntl.h>
#include <sys/file.h>

#include <chrono>
#include <filesystem>
#include <fstream>

#include "harness/system/own_descriptors.h"

namespace wt::harness {
namespace {

bool write_file(const std::string& path, const std::string& text) {
  std::ofstream file(path, std::ios::trunc);
  file << text;
  return static_cast<bool>(file.flush());
}

constexpr const char* kPrefix = "wavetank-tls-";

// A descriptor that holds the folder; -1 when somebody else does.
int hold(const std::string& folder) {
  const int lock = open_own([&folder] { return ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); });
  if (lock < 0 || ::flock(lock, LOCK_EX | LOCK_NB) == 0) return lock;
  close_own(lock);
  return -1;
}

void remove_left_behind(const std::filesystem::path& place) {
  using std::filesystem::file_time_type;
  std::error_code problem;
  for (const auto& entry : std::filesystem::directory_iterator(place, problem)) {
    if (!entry.path().filename().string().starts_with(kPrefix)) continue;
    // One that was made a moment ago may not be held yet.
    const file_time_type changed = entry.last_write_time(problem);
    if (problem || file_time_type::clock::now() - changed < std::chrono::minutes(1)) continue;
    const int lock = hold(entry.path().string());
    if (lock < 0) continue;
    std::filesystem::remove_all(entry.path(), problem);
    close_own(lock);
  }
}

}  // namespace

StatusOr<std::unique_ptr<TlsFiles>> TlsFiles::write(const Certificates& certificates) {
  std::error_code problem;
  const std::filesystem::path place = std::filesystem::temp_directory_path(problem);
  if (!problem) remove_left_behind(place);
  std::string folder = place.string() + "/" + kPrefix + "XXXXXX";
  if (problem || ::mkdtemp(folder.data()) == nullptr) {
    return make_status(StatusCode::kUnavailable, "Cannot create a folder for the certificates.");
  }
  std::unique_ptr<TlsFiles> files(new TlsFiles(folder, hold(folder)));
  if (!write_file(files->ca(), certificates.ca) ||
      !write_file(files->client(), certificates.client_key + certificates.client_certificate)) {
    return make_status(StatusCode::kUnavailable, "Cannot write the certificates to '" + folder + "'.");
  }
  return files;
}

TlsFiles::~TlsFiles() {
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
  if (lock_ >= 0) close_own(lock_);
}

}  // namespace wt::harness
