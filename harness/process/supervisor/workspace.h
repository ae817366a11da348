// The folders and the process groups of one campaign. A janitor process removes them when the workspace is
// destroyed or its process dies.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/host/system/scratch.h"
#include "harness/process/supervisor/channel.h"

namespace wt::harness::process {

// Returns the bytes of the shim's library.
std::string_view shim_image();

// A folder that is removed with its owner.
class RunFolder {
 public:
  explicit RunFolder(std::string path);
  RunFolder(const RunFolder&) = delete;
  RunFolder& operator=(const RunFolder&) = delete;
  ~RunFolder();
  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

// A process that kills some process groups and removes a folder, when its owner is destroyed or dies.
class Janitor {
 public:
  explicit Janitor(const std::string& folder);
  Janitor(const Janitor&) = delete;
  Janitor& operator=(const Janitor&) = delete;
  ~Janitor();
  void set_groups(const std::set<pid_t>& leaders);

 private:
  Descriptor input_;
  pid_t pid_ = 0;
};

class Workspace {
 public:
  Workspace();
  Workspace(const Workspace&) = delete;
  Workspace& operator=(const Workspace&) = delete;

  // All of these paths have the same length.
  std::string next_folder();
  // Returns the descriptor of the shim's library.
  int library() const { return library_.get(); }
  int loader() const { return loader_.get(); }
  std::string machine_folder() const { return scratch_.path() + "/machine"; }
  // Whether the programs in its folders can run.
  bool can_execute() const;
  void add_group(pid_t leader);
  // Kills the group, and returns the wait status of its leader.
  int end_group(pid_t leader);

 private:
  Scratch scratch_;
  Descriptor library_;
  Descriptor loader_;
  std::optional<Janitor> janitor_;
  std::set<pid_t> groups_;
  std::uint64_t folders_ = 1'000'000'000;
};

}  // namespace wt::harness::process
