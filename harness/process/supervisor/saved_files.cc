#include "harness/process/supervisor/saved_files.h"

#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "harness/process/supervisor/problem.h"

namespace wt::harness::process {
namespace {

// A program can see the time of the last access.
std::optional<std::string> content_of_file(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_NOATIME | O_CLOEXEC));
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) return std::nullopt;
  std::string content(static_cast<std::size_t>(status.st_size), '\0');
  if (::read(file.get(), content.data(), content.size()) != status.st_size) return std::nullopt;
  return content;
}

bool has_size_and_time(const std::string& path, const struct stat& saved) {
  struct stat now {};
  return ::stat(path.c_str(), &now) == 0 && now.st_size == saved.st_size &&
         now.st_mtim.tv_sec == saved.st_mtim.tv_sec && now.st_mtim.tv_nsec == saved.st_mtim.tv_nsec;
}

bool has_user_attributes(const std::string& path) {
  std::array<char, 1024> names{};
  const ssize_t size = ::llistxattr(path.c_str(), names.data(), names.size());
  return size < 0 ? errno == ERANGE
                  : std::string_view(names.data(), static_cast<std::size_t>(size)).find("user.") !=
                        std::string_view::npos;
}

}  // namespace

void HeldFiles::add(const std::vector<pid_t>& processes) {
  for (const pid_t process : processes) {
    std::error_code ignored;
    for (const auto& link :
         std::filesystem::directory_iterator(absl::StrCat("/proc/", process, "/fd"), ignored)) {
      struct stat status {};
      if (::stat(link.path().c_str(), &status) != 0 || !S_ISREG(status.st_mode)) continue;
      all.emplace(status.st_dev, status.st_ino);
      const int descriptor = std::stoi(link.path().filename());
      if (status.st_nlink == 0 && descriptor < kShimChannel)
        unnamed[{status.st_dev, status.st_ino}] = link.path();
    }
    std::ifstream maps(absl::StrCat("/proc/", process, "/maps"));
    for (std::string line; std::getline(maps, line);) {
      std::istringstream fields(line);
      std::uint64_t begin = 0, offset = 0;
      std::string end, access;
      unsigned major = 0, minor = 0;
      char colon = 0;
      ino_t inode = 0;
      fields >> std::hex >> begin >> end >> access >> offset >> major >> colon >> minor >> std::dec >> inode;
      if (!access.ends_with('s') || begin == WT_TREE_ADDRESS) continue;
      all.emplace(makedev(major, minor), inode);
      if (access[1] == 'w') mapped.emplace(makedev(major, minor), inode);
    }
  }
}

std::vector<std::string> SavedFiles::paths_in(const std::string& folder) const {
  std::vector<std::string> paths;
  using Walk = std::filesystem::recursive_directory_iterator;
  for (Walk walk(folder, std::filesystem::directory_options::skip_permission_denied); walk != Walk();
       ++walk) {
    std::string path = walk->path().string().substr(folder.size() + 1);
    spared_.contains(path) ? walk.disable_recursion_pending() : paths.push_back(std::move(path));
  }
  return paths;
}

std::unique_ptr<const SavedFiles> SavedFiles::save(Workspace& workspace, const std::string& folder,
                                                   std::set<std::string> spared, const HeldFiles& held,
                                                   const HeldFiles& held_by_peers) {
  std::unique_ptr<SavedFiles> saved(new SavedFiles(workspace, std::move(spared)));
  return saved->add_all(folder, held, held_by_peers) ? std::move(saved) : nullptr;
}

std::unique_ptr<const SavedFiles> SavedFiles::save_in_place(Workspace& workspace, const std::string& folder,
                                                            const HeldFiles& held) {
  std::unique_ptr<SavedFiles> saved(new SavedFiles(workspace, {}));
  saved->is_in_place_ = true;
  for (const auto& [inode, path] : held.unnamed) {
    std::optional<std::string> content = content_of_file(path);
    if (!content) return nullptr;
    saved->unnamed_[path] = *std::move(content);
  }
  return saved->add_all(folder, held, {}) ? std::move(saved) : nullptr;
}

bool SavedFiles::add_all(const std::string& folder, const HeldFiles& held, const HeldFiles& held_by_peers) {
  // A JVM unpacks its native libraries and the program of its fixture.
  const std::int64_t most_bytes = (is_in_place_ ? 256 : 32) << 20;
  constexpr std::int64_t kLargeFile_bytes = 4 << 20;
  constexpr std::int64_t kEntry_bytes = 16 << 10;  // Restoring an entry costs as much as so many bytes.
  std::int64_t size_bytes = 0;
  std::set<HeldFiles::Inode> seen;
  for (const std::string& name : paths_in(folder)) {
    const std::string path = absl::StrCat(folder, "/", name);
    File& file = files_[name];
    const mode_t& mode = file.status.st_mode;
    if (::lstat(path.c_str(), &file.status) != 0) return false;
    const HeldFiles::Inode inode(file.status.st_dev, file.status.st_ino);
    if ((!seen.insert(inode).second && !is_in_place_) || has_user_attributes(path)) return false;
    size_bytes += kEntry_bytes + file.status.st_size;
    if (size_bytes > most_bytes ||
        (S_ISDIR(mode) ? (mode & S_IRWXU) != S_IRWXU && ::geteuid() != 0 : !S_ISREG(mode) && !is_in_place_))
      return false;
    if (S_ISDIR(mode)) continue;
    std::optional<std::string> content = S_ISREG(mode) ? content_of_file(path) : "";
    if (held.all.contains(inode) || is_in_place_) file.link = absl::StrCat(links_.path(), "/", files_.size());
    if (!content || (!file.link.empty() && held_by_peers.all.contains(inode))) return false;
    if (!file.link.empty() && ::link(path.c_str(), file.link.c_str()) != 0) return false;
    file.content = *std::move(content);
    file.is_known_by_time =
        is_in_place_ && file.status.st_size > kLargeFile_bytes && !held.all.contains(inode);
  }
  return std::ranges::includes(seen, held.mapped);
}

void SavedFiles::restore(const std::string& folder) const {
  namespace fs = std::filesystem;
  for (const auto& [path, content] : unnamed_) {
    if (content_of_file(path) != content) std::ofstream(path, std::ios::binary) << content;
  }
  for (const std::string& name : paths_in(folder)) {
    const fs::path path = fs::path(folder) / name;
    const auto file = files_.find(name);
    if (struct stat now{}; is_in_place_ && file != files_.end() && ::lstat(path.c_str(), &now) == 0 &&
                           now.st_ino == file->second.status.st_ino &&
                           (now.st_mode & S_IFMT) == (file->second.status.st_mode & S_IFMT))
      continue;
    if (file == files_.end() || !file->second.link.empty() ||
        fs::is_directory(path) != S_ISDIR(file->second.status.st_mode))
      fs::remove_all(path);
  }
  for (const auto& [name, file] : files_) {
    const std::string path = absl::StrCat(folder, "/", name);
    if (S_ISDIR(file.status.st_mode)) fs::create_directory(path);
    if (!file.link.empty() && !fs::exists(fs::symlink_status(path))) fs::create_hard_link(file.link, path);
    if (file.is_known_by_time && has_size_and_time(path, file.status)) continue;
    if (!S_ISREG(file.status.st_mode) || content_of_file(path) == file.content) continue;
    ::chmod(path.c_str(), S_IRUSR | S_IWUSR);
    if (!(std::ofstream(path, std::ios::binary) << file.content << std::flush))
      throw_system_problem("writing '" + path + "'", errno);
  }
  for (const auto& [name, file] : files_) {
    const std::string path = absl::StrCat(folder, "/", name);
    if (S_ISLNK(file.status.st_mode)) continue;
    const std::array times = {file.status.st_atim, file.status.st_mtim};
    if (::chown(path.c_str(), file.status.st_uid, file.status.st_gid) != 0 ||
        ::chmod(path.c_str(), file.status.st_mode & ALLPERMS) != 0 ||
        ::utimensat(AT_FDCWD, path.c_str(), times.data(), 0) != 0)
      throw_system_problem("restoring '" + path + "'", errno);
  }
}

}  // namespace wt::harness::process
