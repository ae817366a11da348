#include "harness/process/supervisor/snapshot.h"

#include <sys/mman.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <span>

#include "harness/host/system/resources.h"
#include "harness/process/supervisor/budgets.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/spawn.h"
#include "sim/kernel/hash.h"

namespace wt::harness::process {
namespace {

constexpr DurationNs kWarmUp_ns = kSecond_ns;
constexpr std::size_t kMaxSnapshots = 24;
// The snapshots of a service that keeps failing would crowd out all others.
constexpr int kMostKeptInstances = 5;
// Each time of a restart needs a snapshot, and one of Python holds all of its imports.
constexpr std::uint64_t kMaxPythonRestarts_bytes = std::uint64_t{320} << 20;
constexpr std::size_t kMaxEarlyOutput_bytes = 1 << 16;

void copy_path(const std::string& path, std::span<char> out) {
  if (path.size() >= out.size()) throw_system_problem("using '" + path + "'", ENAMETOOLONG);
  path.copy(out.data(), path.size());
}

}  // namespace

void Launch::fill(const RunFolder& folder) const {
  const std::filesystem::path own = std::filesystem::path(folder.path()) / name;
  std::filesystem::create_directory(own);
  for (const auto& [file, content] : files) {
    std::filesystem::create_directories((own / file).parent_path());
    if (!(std::ofstream(own / file, std::ios::binary) << content << std::flush))
      throw_system_problem("writing '" + file + "'", errno);
  }
}

Snapshot::Snapshot(Workspace& workspace, Launch launch, Birth birth, Plan plan, const Watch& watch)
    : workspace_(workspace),
      launch_(std::move(launch)),
      birth_(birth),
      plan_(plan),
      folder_(workspace_.next_folder()),
      program_(prepare_program(launch_.command, launch_.variables, launch_.load, launch_.adapter)),
      settings_({program_.settings}),
      output_(::memfd_create("output", MFD_CLOEXEC)) {
  if (!output_.is_open()) throw_system_problem("memfd_create", errno);
  launch_.fill(folder_);
  {
    const Descriptor other = channel_.open(launch_.patience_ns(), [this, &watch] { watch(pid_); });
    const bool is_test = launch_.load != load_none;
    pid_ = spawn_child({program_.path_for_exec(),
                        program_.arguments,
                        program_.environment,
                        {{1, output_.get()},
                         {2, is_test ? STDERR_FILENO : output_.get()},
                         {kShimChannel, other.get()},
                         {kShimLibrary, workspace_.library()},
                         {kShimLoader, workspace_.loader()}},
                        is_test ? "." : folder_.path() + "/" + launch_.name});
  }
  workspace_.add_group(pid_);
  try {
    run_to_snapshot();
  } catch (...) {
    workspace_.end_group(pid_);
    throw;
  }
  channel_.set_watch({});
  tree_ = std::make_shared<FrozenTree>(std::move(channel_), real_processes(pid_),
                                       [&workspace, pid = pid_] { workspace.end_group(pid); });
  prologue_.insert(prologue_.begin(), {ShimOutput{}, early_output()});
}

void Snapshot::run_to_snapshot() {
  while (std::optional<Message> message = channel_.receive()) {
    if (const auto* const snapshot = message->as<ShimSnapshot>()) {
      time_ns_ = snapshot->time_ns;
      return;
    }
    if (const auto* const late = message->as<ShimTooLate>()) throw ShimTooLate{late->fork};
    if (const auto* const exec = message->as<ShimExec>()) {
      const std::optional<Program> program =
          answer_exec(channel_, *message, folder_.path(), launch_.load, launch_.adapter);
      if (program) settings_.insert(program->settings);
      has_sanitizer_ = has_sanitizer_ || (program && program->traits.is_sanitized != 0);
      has_coverage_ = has_coverage_ || (program && program->traits.has_coverage != 0);
      runs_python_ = runs_python_ || (program && program->traits.runtime == runtime_python);
      if (program && exec->is_first_process != 0) program_ = *program;
    } else if (message->as<ShimHello>() != nullptr) {
      ShimSetup setup{};
      setup.seed = fold64(hash_text(launch_.name), static_cast<std::uint64_t>(birth_.pid));
      setup.now_ns = birth_.time_ns;
      setup.boot_ns = birth_.boot_ns;
      setup.warm_up_ns = plan_.is_immediate ? 0 : kWarmUp_ns;
      setup.spin_limit_ns = launch_.spin_limit_ns;
      send_setup(channel_, setup, folder_.path());
    } else if (const auto* problem = message->as<ShimProblem>();
               problem != nullptr && problem->kind < problem_outside_file) {
      throw describe_problem(*problem, message->payload);
    } else {
      prologue_.push_back(std::move(*message));
    }
  }
  explain_early_end();
}

void Snapshot::explain_early_end() {
  const int status = workspace_.end_group(pid_);
  const std::string output = early_output().empty() ? "" : " It printed:\n" + early_output();
  throw Problem{"process.start", "ended with " + describe_status(status) + " while it was loading." + output};
}

bool Snapshot::serves(const Launch& launch, const Birth& birth) const {
  return !tree_->is_broken() && (time_ns_ == 0 ? birth.pid == birth_.pid : birth == birth_) &&
         launch == launch_;
}

std::string Snapshot::early_output() const {
  std::string text(kMaxEarlyOutput_bytes, '\0');
  text.resize(
      static_cast<std::size_t>(std::max<ssize_t>(0, ::pread(output_.get(), text.data(), text.size(), 0))));
  return text;
}

void Snapshot::send_setup(Channel& channel, ShimSetup setup, const std::string& folder) const {
  setup.traits = program_.traits;
  setup.pid = birth_.pid;
  setup.load = launch_.load;
  setup.wait_limit_s = launch_.wait_limit_s;
  setup.has_real_files = launch_.has_real_files ? 1 : 0;
  setup.has_pauses = launch_.has_pauses ? 1 : 0;
  setup.last_fork = plan_.last_fork;
  ShimPaths paths{};
  copy_path(folder, paths.folder);
  copy_path(workspace_.machine_folder(), paths.machine);
  copy_path(launch_.sandbox.working_folder, paths.working);
  copy_path(launch_.sandbox.logs(), paths.logs);
  std::string outside_paths;
  for (const std::string& path : launch_.sandbox.outside_paths) outside_paths += path + '\0';
  copy_path(outside_paths, paths.outside);
  copy_path(program_.static_program, paths.static_program);
  channel.queue({setup, std::string(reinterpret_cast<const char*>(&paths), sizeof paths)});
  channel.send({ShimResume{}});
}

void Snapshots::clear() {
  checkpoints_.clear();
  recent_.clear();
}

std::shared_ptr<FolderImage> Snapshots::image_of(const std::shared_ptr<const RunFolder>& original) {
  if (image_ == nullptr || image_->original() != original)
    image_ = std::make_shared<FolderImage>(workspace(), original);
  return image_;
}

// Only a trial shows whether the program can be frozen when its snapshot is due.
std::shared_ptr<Snapshot> Snapshots::of(const Launch& launch, const Birth& birth, int instance, bool is_rare,
                                        const Snapshot::Watch& watch) {
  Snapshot::Plan plan;
  for (auto known = recent_.begin(); known != recent_.end(); ++known) {
    if (known->snapshot->launch() == launch) plan = known->snapshot->plan();
    if (!known->snapshot->serves(launch, birth)) continue;
    recent_.splice(recent_.begin(), recent_, known);
    return recent_.front().snapshot;
  }
  std::shared_ptr<Snapshot> snapshot;
  while (snapshot == nullptr) {
    try {
      snapshot = std::make_shared<Snapshot>(workspace(), launch, birth, plan, watch);
    } catch (const ShimTooLate& late) {
      plan.last_fork = late.fork;
    }
  }
  const bool is_limited = instance > 1 && snapshot->runs_python();
  if (is_rare && is_limited && instance <= kMostKeptInstances) {
    const auto oldest = std::find_if(recent_.rbegin(), recent_.rend(), [&launch](const Kept& one) {
      return one.limited_bytes > 0 && one.snapshot->launch() == launch;
    });
    if (oldest != recent_.rend()) recent_.erase(std::next(oldest).base());
  }
  if (instance <= kMostKeptInstances)
    recent_.push_front({snapshot, is_limited ? resident_bytes(snapshot->tree()->processes()) : 0});
  if (recent_.size() > kMaxSnapshots) recent_.pop_back();
  std::uint64_t sum_bytes = 0;
  recent_.remove_if([&sum_bytes](const Kept& one) {
    return one.limited_bytes > 0 && (sum_bytes += one.limited_bytes) > kMaxPythonRestarts_bytes;
  });
  return snapshot;
}

}  // namespace wt::harness::process
