// Saves the file of `serve --data` while clients are served: page by page, and only after a change.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/host/system/data_files.h"

namespace wt::harness {
class SessionCore;
}

namespace wt::harness::cli {

// Has the work done on the thread of the core, in the order of the calls. It need not wait for that.
using PostToCore = std::function<void(std::function<void(SessionCore&)> work)>;

class PeriodicSave {
 public:
  // The file must have the cluster's present data.
  PeriodicSave(DumpFile& file, PostToCore post);
  PeriodicSave(const PeriodicSave&) = delete;
  PeriodicSave& operator=(const PeriodicSave&) = delete;
  // It abandons a save that is under way.
  ~PeriodicSave();

  // Never waits for the cluster, which may be in a long advance. Returns whether to call again very soon.
  bool step();

 private:
  using Clock = std::chrono::steady_clock;
  struct Reply {
    std::optional<std::uint64_t> revision;
    std::string page;
    std::atomic<bool> is_ready = false;
  };

  void ask_for_revision();
  void ask_for_page(const std::string& fields);
  void take_revision(std::optional<std::uint64_t> revision);
  void take_page(const std::string& response);
  // An empty problem means that the file is up to date.
  void rest(const std::string& problem);

  DumpFile& file_;
  PostToCore post_;
  std::shared_ptr<Reply> reply_;  // It is null between two looks.
  std::shared_ptr<Reply> saved_;  // It has the revision of the file.
  std::optional<std::uint64_t> saving_revision_;
  int descriptor_ = -1;
  Clock::time_point begun_;
  Clock::time_point next_look_;
  int failures_ = 0;
};

}  // namespace wt::harness::cli
