// Replaces the changes in the file of `serve --data` with a new save, page by page while clients are served.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "harness/cli/data_journal.h"

namespace wt::harness::cli {

// Has the work done on the thread of the core, in the order of the calls. It need not wait for that.
using PostToCore = std::function<void(std::function<void(SessionCore&)> work)>;

class PeriodicSave {
 public:
  PeriodicSave(DataJournal& journal, PostToCore post);
  PeriodicSave(const PeriodicSave&) = delete;
  PeriodicSave& operator=(const PeriodicSave&) = delete;
  // It abandons a save that is under way.
  ~PeriodicSave();

  // Never waits for the cluster, which may be in a long advance. Returns whether to call again very soon.
  bool step();

 private:
  using Clock = std::chrono::steady_clock;
  struct Reply {
    std::int64_t kept_bytes = 0;
    std::string page;
    std::atomic<bool> is_ready = false;
  };

  void ask_for_size();
  void ask_for_page(const std::string& fields);
  bool is_due(std::int64_t kept_bytes);
  void begin_save();
  void take_page(const std::string& response);
  // An empty problem means that the save has succeeded.
  void rest(const std::string& problem);

  DataJournal& journal_;
  PostToCore post_;
  std::shared_ptr<Reply> reply_;  // It is null between two looks.
  std::int64_t last_appended_bytes_ = 0;
  int descriptor_ = -1;
  Clock::time_point begun_;
  Clock::time_point next_look_;
  int failures_ = 0;
};

}  // namespace wt::harness::cli
