#include "sim/kafka/share/records.h"

namespace wt::kafka {

using schema::kNeverFlexible;

// clang-format off
WT_MESSAGE(ShareGroupKey, 1000, 1000, kNeverFlexible, WT_FIELD(group_id));
WT_MESSAGE(ShareGroupValue, 0, 0, 0, WT_FIELD(epoch));

WT_MESSAGE(ShareMemberKey, 1001, 1001, kNeverFlexible, WT_FIELD(group_id), WT_FIELD(member_id));
WT_STRUCT(ShareMemberValue::Topic, WT_FIELD(topic_id), WT_FIELD(partitions));
WT_MESSAGE(ShareMemberValue, 0, 0, 0,
    WT_FIELD(epoch),
    WT_FIELD(previous_epoch),
    WT_FIELD(rack_id).or_null(),
    WT_FIELD(client_id),
    WT_FIELD(client_host),
    WT_FIELD(topics),
    WT_FIELD(assignment));

WT_MESSAGE(ShareStateKey, 1002, 1002, kNeverFlexible, WT_FIELD(group_id), WT_FIELD(topic_id), WT_FIELD(partition));
WT_STRUCT(ShareStateValue::Range, WT_FIELD(first_offset), WT_FIELD(last_offset), WT_FIELD(delivery_count));
WT_MESSAGE(ShareStateValue, 0, 0, 0,
    WT_FIELD(state_epoch),
    WT_FIELD(leader_epoch),
    WT_FIELD(sequence),
    WT_FIELD(end_offset),
    WT_FIELD(unfinished));
// clang-format on

}  // namespace wt::kafka
