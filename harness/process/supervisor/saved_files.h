// The files of a run at a checkpoint.
#pragma once

#include <sys/stat.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/process/supervisor/workspace.h"

namespace wt::harness::process {

// The regular files that real processes have open, or that they may change through a mapping.
struct HeldFiles {
  using Inode = std::pair<dev_t, ino_t>;

  void add(const std::vector<pid_t>& processes);

  std::set<Inode> all;
  std::set<Inode> mapped;
  std::map<Inode, std::string> unnamed;  // Their paths in /proc.
};

class SavedFiles {
 public:
  // The folder's entries in `spared` are neither saved nor restored, and the `held` files keep their inodes.
  // Returns null if the files are too large or include a link, a special file or extended attributes, if a
  // peer holds one of the `held` files too, or if a mapped file is not among them.
  static std::unique_ptr<const SavedFiles> save(Workspace& workspace, const std::string& folder,
                                                std::set<std::string> spared, const HeldFiles& held,
                                                const HeldFiles& held_by_peers);
  // The same for a restore() into that very folder, beside the frozen holders. All files keep their inodes,
  // so links and files without a name are no obstacle.
  static std::unique_ptr<const SavedFiles> save_in_place(Workspace& workspace, const std::string& folder,
                                                         const HeldFiles& held);
  // A file that needs no change keeps its inode too, because a peer may have it open.
  void restore(const std::string& folder) const;

 private:
  struct File {
    struct stat status {};
    std::string content{};
    std::string link{};             // It keeps a held file.
    bool is_known_by_time = false;  // It is too large to be compared in each run.
  };

  SavedFiles(Workspace& workspace, std::set<std::string> spared)
      : links_(workspace.next_folder()), spared_(std::move(spared)) {}
  std::vector<std::string> paths_in(const std::string& folder) const;

  bool add_all(const std::string& folder, const HeldFiles& held, const HeldFiles& held_by_peers);

  bool is_in_place_ = false;
  std::map<std::string, std::string> unnamed_;  // The contents, by HeldFiles::unnamed.
  const RunFolder links_;
  const std::set<std::string> spared_;
  std::map<std::string, File> files_;  // Their paths are relative, so a folder precedes its entries.
};

}  // namespace wt::harness::process
