// GroupShard: from the log to groups.
#include "sim/formats/records/record.h"
#include "sim/kafka/groups/shard.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {

void GroupShard::on_appended() {
  // The shard's own appends hold the lane, so these records are somebody else's.
  if (!lane_.held()) process_.spawn(read_on(shared_from_this()));
}

Task<void> GroupShard::read_on([[maybe_unused]] std::shared_ptr<GroupShard> self) {
  const Lane::Guard lane = co_await lane_.acquire();
  if (!stopped()) co_await log_.catch_up();
}

void GroupShard::on_record(const formats::RecordView& view, const RecordPlace& place) {
  if (!view.key) return;
  const StatusOr<GroupRecord> record = codec_.decode(*view.key, view.value);
  if (record.ok()) {
    replay(*record, place);
  } else {
    process_.trace("group.record.skipped"_label, index(), place.offset, record.status().code());
  }
}

void GroupShard::on_marker(std::int64_t producer_id, bool committed) {
  offsets_.end_transaction(producer_id, committed);
}

void GroupShard::replay(const GroupRecord& record, const RecordPlace& place) {
  place_ = place;
  for (const GroupModule* module : options_.modules) {
    for (const RecordType& type : module->types) {
      if (type.key == &record.key.table()) {
        module->replay(*this, record);
        return;
      }
    }
  }
}

}  // namespace wt::kafka
