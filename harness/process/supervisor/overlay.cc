#include "harness/process/supervisor/overlay.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <tuple>

#include "harness/core/text/text.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/shared_lines.h"

namespace wt::harness::process {
namespace {

void require_call(bool has_succeeded) {
  if (!has_succeeded) throw std::system_error(errno, std::generic_category());
}

// A missing file has the mode 0.
struct stat status_at(const std::string& path) {
  struct stat status {};
  ::lstat(path.c_str(), &status);
  return status;
}

std::string folder_above(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

bool append_to_file(const std::string& path, std::string_view bytes) {
  std::error_code ignored;
  std::filesystem::create_directories(folder_above(path), ignored);
  const Descriptor file(
      ::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, DEFFILEMODE));
  return file.is_open() && ::write(file.get(), bytes.data(), bytes.size()) == std::ssize(bytes);
}

void give_mode_and_times(const std::string& path, const struct stat& status) {
  ::chmod(path.c_str(), status.st_mode & ALLPERMS);
  ::utimensat(AT_FDCWD, path.c_str(), std::array{status.st_atim, status.st_mtim}.data(), 0);
}

// Lets the supervisor add entries to a folder, without a change that a process could see.
class WritableFolder {
 public:
  explicit WritableFolder(std::string path) : path_(std::move(path)), status_(status_at(path_)) {
    ::chmod(path_.c_str(), S_IRWXU);
  }
  WritableFolder(const WritableFolder&) = delete;
  WritableFolder& operator=(const WritableFolder&) = delete;
  ~WritableFolder() { give_mode_and_times(path_, status_); }

 private:
  const std::string path_;
  const struct stat status_;
};

// Only root can give a file away, and not every file system has extended attributes.
void copy_attributes(const std::string& from, const std::string& to) {
  const struct stat status = status_at(from);
  std::string names(static_cast<std::size_t>(std::max<ssize_t>(0, ::llistxattr(from.c_str(), nullptr, 0))),
                    '\0');
  ::llistxattr(from.c_str(), names.data(), names.size());
  for (const std::string& name : std::vector<std::string>(absl::StrSplit(names, '\0'))) {
    if (!name.starts_with("user.")) continue;
    std::string value(XATTR_SIZE_MAX, '\0');
    const ssize_t size = ::lgetxattr(from.c_str(), name.c_str(), value.data(), value.size());
    if (size >= 0) ::lsetxattr(to.c_str(), name.c_str(), value.data(), static_cast<std::size_t>(size), 0);
  }
  std::ignore = ::lchown(to.c_str(), status.st_uid, status.st_gid);
  if (!S_ISLNK(status.st_mode)) ::chmod(to.c_str(), status.st_mode & ALLPERMS);
}

}  // namespace

// std::filesystem::copy reports a full disk as an input/output error.
void copy_content(const std::string& from, const std::string& to) {
  constexpr std::size_t kPiece_bytes = 1 << 30;
  const Descriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
  require_call(source.is_open());
  const Descriptor target(::open(to.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR));
  require_call(target.is_open());
  while (const ssize_t size = ::sendfile(target.get(), source.get(), nullptr, kPiece_bytes))
    require_call(size > 0);
  copy_attributes(from, to);
}

bool Overlay::has_claims(const std::string& folder) const {
  return status_at(claim_of(folder)).st_mode != 0;
}

std::string Overlay::source_of(const std::string& path) const {
  const mode_t kept = status_at(sandbox_.logs() + path).st_mode;
  if (S_ISREG(kept)) return sandbox_.logs() + path;
  return S_ISLNK(kept) ? "" : (path.empty() ? "/" : path);
}

bool Overlay::is_in_working_folder(const std::string& path) const {
  return (path + "/").starts_with(sandbox_.working_folder + "/");
}

bool Overlay::has_unclaimed_entries(const std::string& folder) const {
  return std::any_of(std::filesystem::directory_iterator(folder + "/"), {}, [this](const auto& entry) {
    return !S_ISREG(status_at(claim_of(entry.path())).st_mode) && !source_of(entry.path()).empty();
  });
}

// The shim checks the rights to another owner's folder. A read-only checkout is writable for the run.
void Overlay::merge(const std::string& folder) const {
  if (S_ISDIR(status_at(claim_of(folder)).st_mode)) return;
  if (!folder.empty()) merge(folder_above(folder));
  std::filesystem::create_directories(claim_of(folder));
  const WritableFolder parent(folder_above(copy_of(folder)));
  std::filesystem::create_directory(copy_of(folder));
  require_call(std::ofstream(copy_of(folder) + kUsersEntries).good());
  copy_attributes(folder + "/", copy_of(folder));
  struct stat status = status_at(folder + "/");
  if ((::geteuid() != 0 && status.st_uid != ::geteuid()) ||
      (is_in_working_folder(folder) && ::access(sandbox_.working_folder.c_str(), W_OK) != 0))
    status.st_mode |= S_IRWXU;
  give_mode_and_times(copy_of(folder), status);
}

// The other names of the file, and the descriptors that are open, find the copy by the original's inode.
void Overlay::copy_file(const std::string& path, Copying& copying) const {
  const std::string inodes = run_folder_ + "/" WT_OVERLAY_INODES;
  const auto link_of = [&inodes](const struct stat& one) {
    return absl::StrCat(inodes, "/", one.st_dev, "-", one.st_ino);
  };
  const std::string source = source_of(path);
  const struct stat status = status_at(source);
  if (::link(link_of(status).c_str(), copy_of(path).c_str()) == 0) return;
  if (static_cast<std::uint64_t>(status.st_size) > copying.room_bytes)
    throw Problem{"process.limit",
                  "would change '" + path + "', whose private copy exceeds the limit on a run's files.",
                  Remedy::outside_path};
  copying.room_bytes -= static_cast<std::uint64_t>(status.st_size);
  copy_content(source, copy_of(path));
  give_mode_and_times(copy_of(path), status);
  if (!copying.held) copying.held = copying.held_files();
  for (const struct stat& original : {status, status_at(path)}) {
    const bool is_held = copying.held->all.contains({original.st_dev, original.st_ino});
    if (!is_held && !copying.is_linked && original.st_nlink == 1) continue;
    std::filesystem::create_directories(inodes);
    require_call(::link(copy_of(path).c_str(), link_of(original).c_str()) == 0 || errno == EEXIST);
    std::ignore = ::symlink(link_of(original).c_str() + inodes.size() + 1,
                            absl::StrCat(inodes, "/", status_at(copy_of(path)).st_ino).c_str());
    copying.has_held_file = copying.has_held_file || is_held;
  }
}

// What the run has claimed below the path stays as the run has left it.
void Overlay::copy(const std::string& path, Copying& copying) const {
  namespace fs = std::filesystem;
  const mode_t mode = status_at(source_of(path)).st_mode;
  if (mode == 0 || S_ISREG(status_at(claim_of(path)).st_mode)) return;
  if (S_ISREG(mode)) return copy_file(path, copying);
  if (S_ISDIR(mode)) {
    merge(path);
    const WritableFolder folder(copy_of(path));
    fs::remove(copy_of(path) + kUsersEntries);
    for (const fs::directory_entry& entry : fs::directory_iterator(path)) copy(entry.path(), copying);
    return;
  }
  if (S_ISLNK(mode)) fs::copy_symlink(path, copy_of(path));
  if (!S_ISLNK(mode))
    require_call(::mknod(copy_of(path).c_str(), S_ISSOCK(mode) ? S_IFSOCK : S_IFIFO, 0) == 0);
  copy_attributes(path, copy_of(path));
}

bool Overlay::claim(const ShimClaim& claim, const std::string& path, std::uint64_t limit_bytes,
                    const std::function<HeldFiles()>& held_files) try {
  if (claim.log != 0) open_log(claim.log, path);
  if (claim.is_claimed != 0) return false;
  const bool stays_merged = S_ISDIR(status_at(source_of(path)).st_mode) && claim.depth != depth_whole &&
                            (claim.depth == depth_alone || has_unclaimed_entries(path));
  if (claim.log == 0 && !is_in_working_folder(path) && (!stays_merged || claim.depth == depth_alone))
    SharedLines(sandbox_.dropped_paths()).add(path.empty() ? "/" : path);
  merge(stays_merged ? path : folder_above(path));
  if (stays_merged) return false;
  Copying copying{.room_bytes = limit_bytes, .held_files = held_files, .is_linked = claim.is_linked != 0};
  const WritableFolder parent(folder_above(copy_of(path)));
  copy(path, copying);
  std::filesystem::remove_all(claim_of(path));
  require_call((std::ofstream(claim_of(path)) << (claim.log != 0 ? "log" : "") << std::flush).good());
  return copying.has_held_file;
} catch (const std::system_error& error) {
  throw_system_problem("making a private copy of '" + path + "'", error.code().value());
}

// Parallel jobs may get here at once. None appends before the log's earlier state is kept, and the first
// wins.
void Overlay::open_log(std::uint64_t log, const std::string& path) {
  namespace fs = std::filesystem;
  if (!std::exchange(logs_[log].path, path).empty() || sandbox_.is_isolated) return;
  fs::path reached = "/";
  for (const fs::path& name : fs::path(path).relative_path()) {
    reached /= name;
    const std::string kept = sandbox_.logs() + reached.string();
    const mode_t mode = status_at(reached).st_mode;
    if (source_of(reached) != reached.string()) return;
    if (S_ISDIR(mode)) continue;
    const std::string own = absl::StrCat(sandbox_.search_folder, "/log-", ::getpid());
    S_ISREG(mode) ? copy_content(reached, own) : fs::create_symlink("/dev/null/absent", own);
    fs::create_directories(folder_above(kept));
    require_call(::link(own.c_str(), kept.c_str()) == 0 || errno == EEXIST);
    fs::remove(own);
    return;
  }
}

void Overlay::note_read(std::uint64_t log) const {
  if (logs_.contains(log)) SharedLines(sandbox_.read_logs()).add(logs_.at(log).path);
}

void deliver_logs(const Sandbox& sandbox) {
  namespace fs = std::filesystem;
  const std::set<std::string> read = SharedLines(sandbox.read_logs()).all();
  const std::string own = absl::StrCat(sandbox.spool(), "-", ::getpid());
  std::vector<std::string> paths;
  std::error_code error;
  for (const fs::directory_entry& one : fs::recursive_directory_iterator(sandbox.spool(), error)) {
    if (one.is_regular_file(error)) paths.push_back(one.path().string().substr(sandbox.spool().size()));
  }
  for (const std::string& path : paths) {
    // Another job may take the file first.
    if (read.contains(path) || ::rename((sandbox.spool() + path).c_str(), own.c_str()) != 0) continue;
    std::ostringstream lines;
    lines << std::ifstream(own).rdbuf();
    if (!append_to_file(path, lines.view()))
      SharedLines(sandbox.warnings()).add("The log '" + printable(path) + "' cannot be written.");
  }
}

void Overlay::spool_logs() {
  for (auto& [key, log] : logs_) {
    const bool is_private =
        sandbox_.is_isolated || SharedLines(sandbox_.read_logs()).all().contains(log.path);
    if (!is_private && append_to_file(sandbox_.spool() + log.path, std::exchange(log.lines, {}))) {
      SharedLines(sandbox_.warnings())
          .add(log.writer + " appends to '" + printable(log.path) +
               "', which is outside its folder. A variable names it, so the real file gets the lines of "
               "every run, unless a later run reads it. No run sees the lines of another. --isolated "
               "prevents that.");
    } else if (!is_in_working_folder(log.path)) {
      SharedLines(sandbox_.dropped_paths()).add(log.path);
    }
  }
}

}  // namespace wt::harness::process
