// A program that has stopped before anything that can differ between its instances, and forks them.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <set>

#include "harness/process/services/run_settings.h"
#include "harness/process/supervisor/folder_image.h"
#include "harness/process/supervisor/frozen_tree.h"
#include "harness/process/supervisor/program.h"
#include "harness/process/supervisor/workspace.h"

namespace wt::harness::process {

// All on which a snapshot depends.
struct Launch {
  std::string name;
  std::vector<std::string> command;  // Its first word is an absolute path.
  Variables variables;
  std::map<std::string, std::string> files;
  DurationNs spin_limit_ns = 0;
  Sandbox sandbox{};
  ShimLoad load = load_none;  // A test command has one, and runs in the real working folder.
  std::int32_t wait_limit_s = 0;
  bool has_real_files = false;  // See ShimSetup.
  bool has_pauses = false;
  ProgramAdapter* adapter = nullptr;
  bool operator==(const Launch&) const = default;

  // Creates the service's own folder, with its files.
  void fill(const RunFolder& folder) const;
  // Returns the real time after which a silent process counts as stuck. It allows for a busy machine.
  DurationNs patience_ns() const { return kMinute_ns + 10 * spin_limit_ns; }
};

// What a program can see of its start before the snapshot.
struct Birth {
  std::int32_t pid = 0;
  TimeNs time_ns = 0;
  TimeNs boot_ns = 0;  // See ShimSetup.
  bool operator==(const Birth&) const = default;
};

class Snapshot {
 public:
  struct Plan {
    bool is_immediate = false;   // The snapshot precedes all code of the program.
    std::int32_t last_fork = 0;  // See ShimTooLate.
  };
  // It is called with the real process id while the program starts, and may throw a Problem.
  using Watch = std::function<void(pid_t)>;

  // Throws a ShimTooLate if the plan needs a `last_fork`.
  Snapshot(Workspace& workspace, Launch launch, Birth birth, Plan plan, const Watch& watch);
  Snapshot(const Snapshot&) = delete;
  Snapshot& operator=(const Snapshot&) = delete;

  const Launch& launch() const { return launch_; }
  const Plan& plan() const { return plan_; }
  const Program& program() const { return program_; }
  bool has_sanitizer() const { return has_sanitizer_; }
  bool has_coverage() const { return has_coverage_; }
  bool runs_python() const { return runs_python_; }
  // The settings of every program that has run so far.
  const std::set<std::string>& settings() const { return settings_; }
  // These are the output and the warnings from before the snapshot, which belong to every instance.
  const std::vector<Message>& prologue() const { return prologue_; }
  // Returns the time at which the program stands, or 0 if it has not seen the clock.
  TimeNs time_ns() const { return time_ns_; }
  // Returns whether a fork is what a new process with that birth would be.
  bool serves(const Launch& launch, const Birth& birth) const;

  const std::shared_ptr<FrozenTree>& tree() const { return tree_; }
  // Responds to a ShimHello, after adding to `setup` what the snapshot knows.
  void send_setup(Channel& channel, ShimSetup setup, const std::string& folder) const;

 private:
  void run_to_snapshot();
  [[noreturn]] void explain_early_end();
  std::string early_output() const;

  Workspace& workspace_;
  const Launch launch_;
  const Birth birth_;
  const Plan plan_;
  const RunFolder folder_;
  Program program_;
  std::set<std::string> settings_;
  bool has_sanitizer_ = program_.traits.is_sanitized != 0;
  bool has_coverage_ = program_.traits.has_coverage != 0;
  bool runs_python_ = program_.traits.runtime == runtime_python;
  Descriptor output_;  // The dynamic linker writes here.
  Channel channel_;
  pid_t pid_ = 0;
  TimeNs time_ns_ = 0;
  std::vector<Message> prologue_;
  std::shared_ptr<FrozenTree> tree_;
};

struct Checkpoint;

// Keeps the latest snapshots and checkpoints of a campaign between its runs. One thread may use it at a time.
class Snapshots {
 public:
  Workspace& workspace() { return workspace_ ? *workspace_ : workspace_.emplace(); }
  // `instance` counts the starts of the service in its run, from 1. The snapshot of a restart that `is_rare`
  // takes the place of an older one.
  std::shared_ptr<Snapshot> of(const Launch& launch, const Birth& birth, int instance, bool is_rare,
                               const Snapshot::Watch& watch);
  // Returns the image of these files, which is kept until another one is asked for.
  std::shared_ptr<FolderImage> image_of(const std::shared_ptr<const RunFolder>& original);
  std::list<std::shared_ptr<const Checkpoint>>& checkpoints() { return checkpoints_; }
  void clear();

 private:
  struct Kept {
    std::shared_ptr<Snapshot> snapshot;
    std::uint64_t limited_bytes = 0;  // Its memory, if that counts towards a limit.
  };

  std::optional<Workspace> workspace_;
  std::list<Kept> recent_;
  std::list<std::shared_ptr<const Checkpoint>> checkpoints_;
  std::shared_ptr<FolderImage> image_;
};

}  // namespace wt::harness::process
