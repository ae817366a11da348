#include "harness/embed/api/failure_recordings.h"

#include <algorithm>
#include <exception>
#include <filesystem>
#include <mutex>
#include <utility>

#include "harness/core/journal/json_access.h"
#include "harness/core/journal/paths.h"
#include "harness/embed/api/display.h"
#include "harness/host/session/recording_snapshot.h"
#include "harness/host/system/test_run.h"
#include "wavetank/frameworks.h"

namespace wavetank {
inline namespace v1 {
namespace detail {
namespace {

struct WatchedCluster {
  ClusterImpl* cluster = nullptr;
  std::uint64_t number = 0;
  int exceptions = 0;  // Those under way at its start.
};

// The latest cluster that an exception has destroyed.
struct UnwoundCluster {
  std::string timeline{};
  wt::harness::RecordingSnapshot recording{};
  std::uint64_t started = 0;  // The clusters that had started by then.
};

struct WatchedRecordings {
  // A failure then concerns that cluster, so the exception was expected.
  bool has_newer_cluster() const { return !running.empty() && running.back().number > unwound.started; }

  std::mutex mutex;
  std::vector<WatchedCluster> running;
  std::uint64_t started = 0;
  UnwoundCluster unwound;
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
  if (snapshot.bytes.empty() && !std::filesystem::exists(wt::harness::to_path(snapshot.path), ignored))
    return "";
  try {
    return wt::harness::json_access::text_at(unwrap(wt::harness::keep_snapshot(snapshot, test)), "text");
  } catch (const Error& error) {
    return std::string("No recording was kept. ") + error.what() + "\n";
  }
}

// RapidCheck runs its smallest failing case once more at the end.
std::string describe_lone_failure() {
  return std::string(
             "An exception ended that cluster, but none of the later ones. If the test is a property, its "
             "failure did not recur.\n") +
         (wt::harness::is_in_test_run() ? "Under 'wavetank test', that points to state which the test or a "
                                          "client keeps between cases.\n"
                                        : "Real clients race in real time. To make them repeat, run the test "
                                          "as 'wavetank test -- COMMAND'.\n");
}

}  // namespace

void watch_recording(ClusterImpl& cluster) {
  WatchedRecordings& all = watched_recordings();
  const std::scoped_lock lock(all.mutex);
  all.running.push_back(
      {.cluster = &cluster, .number = ++all.started, .exceptions = std::uncaught_exceptions()});
  all.retired = {};
  if (!all.has_framework) all.unwound = {};  // Nothing else would tell that its test is over.
}

void retire_cluster(ClusterImpl& cluster) noexcept {
  WatchedRecordings& all = watched_recordings();
  const bool is_in_fork = cluster.session().driver().in_forked_child();
  std::unique_lock lock(all.mutex, std::defer_lock);
  // A thread that held the mutex at a fork does not exist in the child.
  if (!is_in_fork) lock.lock();
  const auto watched = std::ranges::find(all.running, &cluster, &WatchedCluster::cluster);
  const bool is_unwound = std::uncaught_exceptions() > watched->exceptions;
  all.running.erase(watched);
  if (is_in_fork) return cluster.session().stop();
  const bool keeps_recording = all.has_framework;
  lock.unlock();
  try {
    std::string timeline = is_unwound && cluster.display() != nullptr ? cluster.display()->timeline() : "";
    cluster.session().stop();
    if (cluster.is_campaign_run) return;
    // An exception has ended the test early, so it may not have reached its rules.
    if (const std::string problem = is_unwound ? "" : cluster.check_test_end(true); !problem.empty())
      add_test_problem(problem);
    auto recording =
        keeps_recording ? wt::harness::snapshot_of(cluster.session()) : wt::harness::RecordingSnapshot();
    lock.lock();
    if (is_unwound) {
      all.unwound = {
          .timeline = std::move(timeline), .recording = std::move(recording), .started = all.started};
    } else {
      all.retired = std::move(recording);
    }
  } catch (const std::exception&) {
    cluster.session().stop();  // A destructor cannot report that memory is short.
  }
}

std::string take_unwound_timeline() {
  WatchedRecordings& all = watched_recordings();
  const std::scoped_lock lock(all.mutex);
  return all.has_newer_cluster() ? "" : std::exchange(all.unwound.timeline, {});
}

std::string failure_recordings(const std::string& test) {
  if (is_in_predicate()) return "";
  WatchedRecordings& all = watched_recordings();
  const std::scoped_lock lock(all.mutex);
  std::string text =
      all.has_newer_cluster() ? "" : kept_lines(std::exchange(all.unwound.recording, {}), test);
  const std::string retired = kept_lines(std::exchange(all.retired, {}), test);
  if (!text.empty() && all.started > all.unwound.started)
    text +=
        describe_lone_failure() + (retired.empty() ? "" : "The last cluster, which no exception ended:\n");
  text += retired;
  for (const WatchedCluster& one : all.running) {
    if (!one.cluster->is_campaign_run)
      text += kept_lines(wt::harness::snapshot_of(one.cluster->session()), test);
  }
  return text;
}

void begin_test_case(const std::string& name) {
  wt::harness::begin_test_case(name);
  WatchedRecordings& all = watched_recordings();
  const std::scoped_lock lock(all.mutex);
  for (const WatchedCluster& one : all.running) one.cluster->test_end.begin_test();
}

std::string end_test_case() {
  WatchedRecordings& all = watched_recordings();
  const std::scoped_lock lock(all.mutex);
  for (const WatchedCluster& one : all.running) {
    // Another thread may be the one that drives it.
    if (one.cluster->is_campaign_run || one.cluster->options().drive == Drive::caller) continue;
    if (const std::string problem = one.cluster->check_test_end(false); !problem.empty())
      add_test_problem(problem);
  }
  return take_test_problems();
}

}  // namespace detail

void forget_destroyed_clusters() {
  detail::WatchedRecordings& all = detail::watched_recordings();
  const std::scoped_lock lock(all.mutex);
  all.has_framework = true;
  all.retired = {};
  all.unwound = {};
}

std::string Cluster::keep_recording(const std::string& name) {
  const auto impl = impl_;
  impl->check_callable(true);
  const std::string response = wt::harness::keep_snapshot(wt::harness::snapshot_of(impl->session()), name);
  return wt::harness::json_access::text_at(detail::unwrap(response), "path");
}

}  // namespace v1
}  // namespace wavetank
