// The broker configs that say how a coordinator writes its internal topic.
#pragma once

#include "sim/broker/partition.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/groups/options.h"

namespace wt::kafka {

struct WriteSettings {
  formats::Codec codec = formats::Codec::kNone;
  // A write waits so long for the replicas. The transaction coordinator has no config for it.
  DurationNs timeout_ns = 5 * kSecond_ns;
};

WriteSettings offsets_write_settings(const GroupCoordinatorOptions& options);
WriteSettings share_state_write_settings(const GroupCoordinatorOptions& options);

}  // namespace wt::kafka
