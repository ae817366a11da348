// The files with which every run starts. Copying a database for each run would cost more than the run, so one
// copy goes from run to run, and only what has changed is restored.
#pragma once

#include <sys/stat.h>

#include <map>
#include <memory>
#include <string>

#include "harness/process/supervisor/workspace.h"
#include "sim/kernel/time.h"

namespace wt::harness::process {

class FolderImage {
 public:
  // Moves the content of a run's folder into a new one. A time that the kernel has given a file
  // becomes the span's end.
  static std::shared_ptr<const RunFolder> capture(Workspace& workspace, const std::string& folder,
                                                  TimeNs begin_ns, TimeNs end_ns);

  // Nothing changes the original, so the images of several processes can share it.
  FolderImage(Workspace& workspace, std::shared_ptr<const RunFolder> original);

  const std::shared_ptr<const RunFolder>& original() const { return original_; }
  // Puts the files into the folder of a run.
  void lend(const std::string& folder);
  // No process of the run may be left.
  void take_back(const std::string& folder) noexcept;

 private:
  struct Node {
    struct stat original {};
    struct stat copy {};  // As it was after the last restoration.
    std::map<std::string, Node> children;
  };

  static void scan(Node& node, const std::string& path);
  static void restore(Node& node, const std::string& from, const std::string& to,
                      const std::string& run_folder);
  static void distrust_recent(Node& node, const timespec& now);

  const std::shared_ptr<const RunFolder> original_;
  const RunFolder copy_;
  Node root_;
};

}  // namespace wt::harness::process
