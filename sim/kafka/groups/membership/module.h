// The parts of a GroupModule that are the same for consumer, share and streams groups.
#pragma once

#include <memory>
#include <string>

#include "sim/kafka/groups/membership/group.h"
#include "sim/kafka/groups/shard.h"

namespace wt::kafka {

template <class Key, class Value>
RecordType group_record_type() {
  return {Key::kTable.versions.first, &Key::kTable, &Value::kTable};
}

// Gives a record to its group, which the first record creates and a tombstone of `GroupKey` removes.
template <class Kind, class GroupKey>
void replay_group_record(GroupShard& shard, const GroupRecord& record) {
  // Every key begins with the group's id.
  const auto& id =
      schema::as<std::string>(schema::value_of(record.key.table().fields[0], record.key.object()));
  auto* group = shard.find_as<Kind>(id);
  if (group == nullptr) {
    // An empty group of another kind gives way, because it only stands for offsets that were replayed
    // earlier. One with members would have had its tombstone first, so a client has written this record.
    const Group* const other = shard.find(id);
    if (!record.value || (other != nullptr && !other->is_empty())) return;
    group = &static_cast<Kind&>(shard.put(std::make_unique<Kind>(id, shard)));
  }
  if (!record.value && record.key.get<GroupKey>() != nullptr) return shard.remove(id);
  group->replay(record);
}

template <class Kind>
void start_loaded_groups(GroupShard& shard, Outcome& /*outcome*/) {
  for (const auto& [id, group] : shard.groups()) {
    if (auto* const loaded = dynamic_cast<Kind*>(group.get())) loaded->on_loaded();
  }
}

}  // namespace wt::kafka
