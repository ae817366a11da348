#include "sim/kafka/coordinators/append.h"

namespace wt::kafka {

StatusOr<Slice> encode_batch(const RecordCodec& codec, const std::vector<CoordinatorRecord>& records,
                             std::int64_t now_ms, const formats::BatchOptions& options) {
  formats::BatchBuilder builder(options);
  for (const CoordinatorRecord& record : records) {
    const StatusOr<RecordBytes> bytes = codec.encode(record);
    if (!bytes.ok()) return bytes.status();
    formats::NewRecord entry;
    entry.timestamp_ms = now_ms;
    entry.key = bytes->key.text();
    if (bytes->value) entry.value = bytes->value->text();
    builder.add(entry);
  }
  return builder.build();
}

ErrorCode error_of_append(broker::Refusal refusal) {
  switch (refusal) {
    case broker::Refusal::none:
      return ErrorCode::kNone;
    case broker::Refusal::not_enough_replicas:
    case broker::Refusal::not_enough_replicas_after_append:
    case broker::Refusal::storage_unknown:
      return ErrorCode::kCoordinatorNotAvailable;
    case broker::Refusal::not_leader:
    case broker::Refusal::opening:
    case broker::Refusal::fenced_leader_epoch:
    case broker::Refusal::unknown_leader_epoch:
    case broker::Refusal::storage_refused:
      return ErrorCode::kNotCoordinator;
    case broker::Refusal::stale_producer_epoch:
      return ErrorCode::kInvalidProducerEpoch;
    default:
      return ErrorCode::kUnknownServerError;
  }
}

ErrorCode error_of_state(const broker::ReplayedLog& log) noexcept {
  if (log.ready()) return ErrorCode::kNone;
  return log.stopped() ? ErrorCode::kNotCoordinator : ErrorCode::kCoordinatorLoadInProgress;
}

}  // namespace wt::kafka
