// `wavetank serve --follow`: the story on standard error, as it happens.
#pragma once

#include <atomic>
#include <memory>

#include "harness/embed/http/session_backend.h"

namespace wt::harness::cli {

// Never waits for the cluster, and never lets it wait for whoever reads.
class Follower {
 public:
  explicit Follower(SessionBackend& backend) : backend_(backend) {}
  // Prints what has come, and asks again.
  void look();
  // After the session's end: prints the rest.
  void look_last();

 private:
  void ask();

  struct News {
    std::string lines;
    std::atomic<bool> ready = false;
  };
  SessionBackend& backend_;
  std::shared_ptr<News> news_;
};

}  // namespace wt::harness::cli
