// The events of the metadata and its controllers. See sim/kernel/observer.h.
#pragma once

#include <cstdint>

#include "sim/kernel/events.h"

namespace wt::controller {
class MetadataImage;
struct DeleteTopics;
}  // namespace wt::controller

namespace wt::events {

// Somebody is about to ask the controller for this deletion.
struct TopicDeletion {
  const controller::DeleteTopics& request;
};

// The metadata log commits a change, of which no broker has heard yet.
struct MetadataCommit {
  const controller::MetadataImage& before;
  const controller::MetadataImage& now;
};

// A controller has applied a batch of the metadata log to its image.
struct MetadataApplied {};

// A controller begins or ceases to be the active one of its quorum.
struct QuorumChange {
  ProcessId server = 0;
  std::int64_t epoch = 0;
  bool is_active = false;
};

}  // namespace wt::events
