#include "harness/process/supervisor/folder_image.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <vector>

#include "harness/process/supervisor/overlay.h"
#include "harness/process/supervisor/problem.h"

namespace wt::harness::process {
namespace {

TimeNs file_time_ns(const timespec& time) {
  return time.tv_sec * kSecond_ns + time.tv_nsec;
}

void set_file_times(const std::string& path, const timespec& time) {
  const std::array times = {time, time};
  if (::utimensat(AT_FDCWD, path.c_str(), times.data(), AT_SYMLINK_NOFOLLOW) != 0)
    throw_system_problem("setting the time of '" + path + "'", errno);
}

std::vector<std::string> names_in_folder(const std::string& folder) {
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(folder))
    names.push_back(entry.path().filename());
  return names;
}

bool is_temporary_folder(const std::string& name) {
  return name == WT_SCRATCH_FOLDER || name == WT_SHARED_MEMORY_FOLDER;
}

}  // namespace

std::shared_ptr<const RunFolder> FolderImage::capture(Workspace& workspace, const std::string& folder,
                                                      TimeNs begin_ns, TimeNs end_ns) {
  // A job's process must not remove what its parent has captured.
  std::shared_ptr<const RunFolder> original(new RunFolder(workspace.next_folder()),
                                            [owner = ::getpid()](const RunFolder* kept) {
                                              if (owner == ::getpid()) delete kept;
                                            });
  for (const std::string& name : names_in_folder(folder)) {
    if (!is_temporary_folder(name))
      std::filesystem::rename(folder + "/" + name, original->path() + "/" + name);
  }
  constexpr std::time_t kRecently_s = 3600;  // shim/file_status.c takes the same times for the kernel's.
  std::map<std::string, std::string> links_into_run;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(original->path())) {
    struct stat status {};
    ::lstat(entry.path().c_str(), &status);
    const TimeNs time_ns = file_time_ns(status.st_mtim);
    if ((time_ns < begin_ns || time_ns > end_ns) && std::abs(status.st_ctime - status.st_mtime) < kRecently_s)
      set_file_times(entry.path(), {end_ns / kSecond_ns, 0});
    const std::string target = entry.is_symlink() ? std::filesystem::read_symlink(entry).string() : "";
    if (target.starts_with(folder + "/"))
      links_into_run[entry.path()] = WT_RUN_FOLDER + target.substr(folder.size());
  }
  for (const auto& [path, target] : links_into_run) {
    std::filesystem::remove(path);
    std::filesystem::create_symlink(target, path);
    set_file_times(path, {end_ns / kSecond_ns, 0});
  }
  return original;
}

FolderImage::FolderImage(Workspace& workspace, std::shared_ptr<const RunFolder> original)
    : original_(std::move(original)), copy_(workspace.next_folder()) {
  scan(root_, original_->path());
  std::erase_if(root_.children, [](const auto& child) { return is_temporary_folder(child.first); });
}

// A socket is of no use without its server.
void FolderImage::scan(Node& node, const std::string& path) {
  if (::lstat(path.c_str(), &node.original) != 0) throw_system_problem("reading '" + path + "'", errno);
  if (!S_ISDIR(node.original.st_mode)) return;
  for (const std::string& name : names_in_folder(path)) {
    Node& child = node.children[name];
    scan(child, path + "/" + name);
    if (S_ISSOCK(child.original.st_mode) || S_ISFIFO(child.original.st_mode)) node.children.erase(name);
  }
}

// The files of a run have virtual times, except for that of their last change of status.
void FolderImage::restore(Node& node, const std::string& from, const std::string& to,
                          const std::string& run_folder) {
  namespace fs = std::filesystem;
  struct stat status {};
  const bool exists = ::lstat(to.c_str(), &status) == 0;
  bool has_changed = !exists || status.st_ino != node.copy.st_ino ||
                     file_time_ns(status.st_ctim) != file_time_ns(node.copy.st_ctim);
  const bool is_folder = S_ISDIR(node.original.st_mode);
  // The kernel must be able to follow a link into the run's folder, whose path is new in each run.
  std::string target = S_ISLNK(node.original.st_mode) ? fs::read_symlink(from).string() : "";
  if (target.starts_with(WT_RUN_FOLDER "/"))
    target.replace(0, std::string_view(WT_RUN_FOLDER).size(), run_folder);
  has_changed = has_changed || target.starts_with(run_folder);
  if (has_changed && is_folder && exists && S_ISDIR(status.st_mode)) {
    fs::permissions(to, fs::perms::owner_all);
    for (const std::string& name : names_in_folder(to)) {
      if (!node.children.contains(name)) fs::remove_all(to + "/" + name);
    }
  } else if (has_changed) {
    if (exists) fs::remove_all(to);
    if (is_folder) fs::create_directory(to);
    if (!is_folder) target.empty() ? copy_content(from, to) : fs::create_symlink(target, to);
  }
  for (auto& [name, child] : node.children) restore(child, from + "/" + name, to + "/" + name, run_folder);
  if (is_folder && !has_changed && ::lstat(to.c_str(), &status) == 0)
    has_changed = file_time_ns(status.st_mtim) != file_time_ns(node.original.st_mtim);
  if (!has_changed) return;
  if (is_folder) fs::permissions(to, static_cast<fs::perms>(node.original.st_mode) & fs::perms::mask);
  set_file_times(to, node.original.st_mtim);
  ::lstat(to.c_str(), &node.copy);
}

// A change within the same tick of the file system's clock would leave a file's time as it is.
void FolderImage::distrust_recent(Node& node, const timespec& now) {
  const timespec& changed = node.copy.st_ctim;
  if (changed.tv_nsec == 0 ? changed.tv_sec >= now.tv_sec : file_time_ns(changed) >= file_time_ns(now))
    node.copy = {};
  for (auto& entry : node.children) distrust_recent(entry.second, now);
}

void FolderImage::lend(const std::string& folder) try {
  for (auto& [name, node] : root_.children) {
    const std::string path = folder + "/" + name;
    (void)std::rename((copy_.path() + "/" + name).c_str(), path.c_str());  // restore() makes what is missing.
    restore(node, original_->path() + "/" + name, path, folder);
  }
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
  distrust_recent(root_, now);
} catch (const std::system_error& error) {
  throw_system_problem("copying the prepared files", error.code().value());
}

void FolderImage::take_back(const std::string& folder) noexcept {
  for (const auto& entry : root_.children)
    (void)std::rename((folder + "/" + entry.first).c_str(), (copy_.path() + "/" + entry.first).c_str());
}

}  // namespace wt::harness::process
