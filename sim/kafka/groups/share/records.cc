#include "sim/kafka/groups/share/records.h"

namespace wt::kafka {

using schema::kNeverFlexible;

// clang-format off
WT_MESSAGE(ShareGroupKey, 1000, 1000, kNeverFlexible, WT_FIELD(group_id));
WT_MESSAGE(ShareGroupValue, 0, 0, 0,
    WT_FIELD(epoch),
    WT_FIELD(assignment_epoch),
    WT_FIELD(assigned_ms),
    WT_FIELD(inputs_hash));

WT_MESSAGE(ShareMemberKey, 1001, 1001, kNeverFlexible, WT_FIELD(group_id), WT_FIELD(member_id));
WT_STRUCT(ShareMemberValue::Topic, WT_FIELD(topic_id), WT_FIELD(partitions));
WT_MESSAGE(ShareMemberValue, 0, 0, 0,
    WT_FIELD(epoch),
    WT_FIELD(previous_epoch),
    WT_FIELD(rack_id).or_null(),
    WT_FIELD(client_id),
    WT_FIELD(client_host),
    WT_FIELD(topics),
    WT_FIELD(assignment),
    WT_FIELD(target));

WT_MESSAGE(ShareTopicKey, 1002, 1002, kNeverFlexible, WT_FIELD(group_id), WT_FIELD(topic_id));
WT_MESSAGE(ShareTopicValue, 0, 0, 0, WT_FIELD(initialized), WT_FIELD(is_altered).tagged_as(0));
// clang-format on

}  // namespace wt::kafka
