// The requests with which a restarted cluster gets back the ids and epochs that its clients know.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/controller/requests.h"

namespace wt::controller {

class Planner;

// Creates a topic under the id that it had before.
struct RestoreTopic {
  using Response = CreateTopics::Response;
  CreateTopics::Topic topic;
  Uuid topic_id;
};

// A number that is as high already stays. A leader with a new epoch opens its log again, and so does the
// coordinator whose log it is.
struct RaiseCounters {
  struct LeaderEpoch {
    Uuid topic_id;
    std::int32_t partition = 0;
    std::int32_t epoch = 0;
  };
  struct Response {};
  std::int64_t next_producer_id = 0;
  std::vector<LeaderEpoch> leader_epochs;
};

RestoreTopic::Response plan(Planner& planner, const RestoreTopic& request);
RaiseCounters::Response plan(Planner& planner, const RaiseCounters& request);

}  // namespace wt::controller
