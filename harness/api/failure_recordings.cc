#include "harness/api/failure_recordings.h"

#include <filesystem>
#include <mutex>
#include <utility>

#include "harness/journal/json_access.h"
#include "harness/session/recording_snapshot.h"
#include "wavetank/frameworks.h"

namespace wavetank {
inline namespace v1 {
namespace detail {
namespace {

struct WatchedRecordings {
  std::mutex mutex;
  std::vector<ClusterImpl*> running;
  wt::harness::RecordingSnapshot retired;
  bool has_framework = false;
};

WatchedRecordings& watched_recordings() {
  // It is never destroyed, because a cluster with static storage duration may be destroyed later.
  static auto* const all = new WatchedRecordings;
  return *all;
}

std::string kept_lines(const wt::harness::RecordingSnapshot& snapshot, const std::string& test) {
  std::error_code ignored;
  if (snapshot.bytes.empty() && !std::filesystem::exists(snapshot.path, ignored)) return "";
  try {
    return wt::harness::json_access::text_at(unwrap(wt::harness::keep_snapshot(snapshot, test)), "text");
  } catch (const Error& error) {
    return std::string("No recording was kept. ") + error.what() + "\n";
  }
}

}  // namespace

void watch_recording(ClusterImpl& cluster) {
  const std::scoped_lock lock(watched_recordings().mutex);
  watched_recordings().running.push_back(&cluster);
  watched_recordings().retired = {};
}

void retire_recording(ClusterImpl& cluster) noexcept {
  WatchedRecordings& all = watched_recordings();
  std::unique_lock lock(all.mutex, std::defer_lock);
  // A thread that held the mutex at a fork does not exist in the child.
  if (!cluster.session().driver().in_forked_child()) lock.lock();
  std::erase(all.running, &cluster);
  try {
    if (all.has_framework && !cluster.is_campaign_run)
      all.retired = wt::harness::snapshot_of(cluster.session());
  } catch (const std::exception&) {
    // A destructor cannot report that memory is short.
  }
}

void forget_retired_recording() {
  const std::scoped_lock lock(watched_recordings().mutex);
  watched_recordings().has_framework = true;
  watched_recordings().retired = {};
}

std::string failure_recordings(const std::string& test) {
  if (is_in_predicate()) return "";
  const std::scoped_lock lock(watched_recordings().mutex);
  std::string text = kept_lines(std::exchange(watched_recordings().retired, {}), test);
  for (ClusterImpl* const cluster : watched_recordings().running) {
    if (!cluster->is_campaign_run) text += kept_lines(wt::harness::snapshot_of(cluster->session()), test);
  }
  return text;
}

}  // namespace detail

std::string Cluster::keep_recording(const std::string& name) {
  const auto impl = impl_;
  impl->check_callable(true);
  const std::string response = wt::harness::keep_snapshot(wt::harness::snapshot_of(impl->session()), name);
  return wt::harness::json_access::text_at(detail::unwrap(response), "path");
}

}  // namespace v1
}  // namespace wavetank
