// The runs of a search are equal until their first fault. A checkpoint has the services as they were at some
// time before it. In a later run the cluster and the peers really run up to that time, but they meet only the
// transcripts of the services, which then go on as forks of the checkpoint.
//
// Runs without faults differ in their input and in their calls, and so share only the start of the services.
#pragma once

#include <chrono>
#include <deque>
#include <memory>
#include <vector>

#include "harness/process/supervisor/saved_files.h"
#include "harness/process/supervisor/snapshot.h"
#include "harness/process/supervisor/transcript.h"

namespace wt::harness::process {

struct Checkpoint {
  struct Member {
    int service = 0;  // See Service::index.
    int number = 0;
    std::shared_ptr<Snapshot> snapshot;
    Transcript transcript;
    std::shared_ptr<FrozenTree> tree;  // An instance that has ended has none.
    std::deque<Message> backlog;
  };

  // It follows the turn with this number, which had this time and has led to this Remarks::trace.
  std::uint64_t turns = 0;
  TimeNs time_ns = 0;
  std::uint64_t trace = 0;
  std::chrono::nanoseconds saved_real_time{0};
  // Only the runs with these two can share it.
  std::uint64_t seed = 0;
  std::int32_t pid_series = 0;
  bool is_of_start = false;  // No service has asked for input yet.
  bool holds_input = false;  // See RunSettings for both.
  bool has_flowing_input = false;
  std::vector<Member> members{};
  std::unique_ptr<const SavedFiles> files{};
};

}  // namespace wt::harness::process
