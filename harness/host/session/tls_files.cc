#include "harness/host/session/tls_files.h"

#include <chrono>
#include <filesystem>
#include <fstream>

#include "harness/core/journal/paths.h"
#include "harness/host/system/file_names.h"
#include "harness/host/system/files.h"
#include "harness/host/system/own_descriptors.h"

namespace wt::harness {
namespace {

bool write_pem_file(const std::string& path, const std::string& text) {
  std::ofstream file(to_path(path), std::ios::binary | std::ios::trunc);
  file << text;
  return static_cast<bool>(file.flush());
}

constexpr const char* kPrefix = "wavetank-tls-";

// A descriptor that holds the folder; -1 when somebody else does.
int hold(const std::string& folder) {
  const int lock = open_own([&folder] { return open_folder_lock(folder); });
  if (lock < 0 || try_lock_file(lock)) return lock;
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
    close_own(lock);  // Windows removes nothing that is open.
    std::filesystem::remove_all(entry.path(), problem);
  }
}

}  // namespace

StatusOr<std::unique_ptr<TlsFiles>> TlsFiles::write(const Certificates& certificates) {
  std::error_code problem;
  const std::filesystem::path place = std::filesystem::temp_directory_path(problem);
  if (!problem) remove_left_behind(place);
  std::string folder = (place / kPrefix).string() + "XXXXXX";
  if (problem || !create_unique_folder(folder)) {
    return make_status(StatusCode::kUnavailable,
                       "Cannot create a folder for the certificates in " + temporary_folder_phrase() + ".");
  }
  std::unique_ptr<TlsFiles> files(new TlsFiles(folder, hold(folder)));
  if (!write_pem_file(files->ca(), certificates.ca) ||
      !write_pem_file(files->client(), certificates.client_key + certificates.client_certificate)) {
    return make_status(StatusCode::kUnavailable, "Cannot write the certificates to '" + folder + "'.");
  }
  return files;
}

TlsFiles::~TlsFiles() {
  if (lock_ >= 0) close_own(lock_);
  std::error_code ignored;
  std::filesystem::remove_all(to_path(folder_), ignored);
}

}  // namespace wt::harness
