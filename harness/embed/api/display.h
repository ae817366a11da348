// The timeline and the live page of a cluster that is embedded in a C++ program.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "harness/embed/http/http_server.h"
#include "harness/embed/http/session_backend.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

class ClusterImpl;

// Every function may be called from any thread.
class Display {
 public:
  // The session must outlive the display. From now on failure_timelines() includes this cluster.
  explicit Display(wt::harness::Session& session);
  Display(const Display&) = delete;
  Display& operator=(const Display&) = delete;
  ~Display();

  std::string timeline() { return backend_.story(); }
  wt::StatusOr<std::vector<wt::harness::diagnosis::Trouble>> troubles() { return backend_.troubles(); }
  wt::Status advance(wt::DurationNs by_ns, bool silence_counts) {
    return backend_.advance_listed(by_ns, silence_counts);
  }
  // Opens the port at the first call, and throws Error if it cannot.
  std::string page_url();
  // Takes the cluster out of failure_timelines(), before its session stops.
  void withdraw() noexcept;

 private:
  wt::harness::Session& session_;
  wt::harness::SessionBackend backend_;
  std::mutex server_mutex_;
  std::unique_ptr<wt::harness::HttpServer> server_;
};

// Throws Error if the cluster has no display.
Display& display_of(ClusterImpl& cluster);

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
