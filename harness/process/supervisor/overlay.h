// Under explore and `wavetank test`, all files of the machine are copied on write. Before a process changes
// a path, the run claims it, and from then on every process finds it in the run's folder. shim/overlay.c is
// the other half.
//
// Three trees mirror the machine's absolute paths:
// - The claims. A file there says that the path, with all below it, lies among the copies or has been
// removed.
//   A folder says that the path is merged: its attributes and its claimed entries lie among the copies.
// - The copies.
// - The logs, which all runs of a search share. A log really grows, so the runs see it as it is kept there. A
//   link stands for a path that did not exist.
//
// A file that is open or has several names is also known by its inode. Among the inodes, a hard link to its
// copy is named after the original's, and a symbolic link to that name after the copy's.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "harness/process/services/run_settings.h"
#include "harness/process/supervisor/saved_files.h"

namespace wt::harness::process {

// The copy of a merged folder has this unclaimed, and thus invisible, entry in place of the user's. So the
// kernel refuses to remove or replace it.
inline constexpr const char* kUsersEntries = "/.wavetank-merged";

// Copies a regular file with its attributes, or throws a std::system_error.
void copy_content(const std::string& from, const std::string& to);

// Appends the spooled lines to the real files. Only the end of a search shows whether a file is read, and so
// is state and no log.
void deliver_logs(const Sandbox& sandbox);

class Overlay {
 public:
  Overlay(Sandbox sandbox, std::string run_folder)
      : sandbox_(std::move(sandbox)), run_folder_(std::move(run_folder)) {}

  // Copies what the user has at the path, if anything, or throws a Problem. Returns whether a process holds
  // one of the copied files.
  bool claim(const ShimClaim& claim, const std::string& path, std::uint64_t limit_bytes,
             const std::function<HeldFiles()>& held_files);
  bool has_claims(const std::string& folder) const;
  // These take ShimClaim::log.
  void name_writer(std::uint64_t log, const std::string& name) { logs_[log].writer = name; }
  void append(std::uint64_t log, std::string_view bytes) { logs_.at(log).lines += bytes; }
  void note_read(std::uint64_t log) const;
  void spool_logs();

 private:
  struct Log {
    std::string path;
    std::string writer;
    std::string lines;  // The limit on the files of a run bounds them.
  };
  struct Copying {
    std::uint64_t room_bytes = 0;
    std::function<HeldFiles()> held_files;
    std::optional<HeldFiles> held{};
    bool is_linked = false;
    bool has_held_file = false;
  };

  std::string copy_of(const std::string& path) const { return run_folder_ + "/" WT_OVERLAY_COPIES + path; }
  std::string claim_of(const std::string& path) const { return run_folder_ + "/" WT_OVERLAY_CLAIMS + path; }
  // Returns where the path's content from before the search is, or nothing if it had none.
  std::string source_of(const std::string& path) const;
  bool is_in_working_folder(const std::string& path) const;
  bool has_unclaimed_entries(const std::string& folder) const;
  void merge(const std::string& folder) const;
  void copy(const std::string& path, Copying& copying) const;
  void copy_file(const std::string& path, Copying& copying) const;
  void open_log(std::uint64_t log, const std::string& path);

  const Sandbox sandbox_;
  const std::string run_folder_;
  std::map<std::uint64_t, Log> logs_;
};

}  // namespace wt::harness::process
