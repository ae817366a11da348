// From a coordinator's records to one batch of its log, and from the log's refusal to an error code.
#pragma once

#include <vector>

#include "sim/broker/replayed_log.h"
#include "sim/formats/records/batch_builder.h"
#include "sim/kafka/coordinators/record_codec.h"
#include "sim/kafka/wire/error_code.h"

namespace wt::kafka {

// InvalidArgument: a record cannot be said in its version.
StatusOr<Slice> encode_batch(const RecordCodec& codec, const std::vector<CoordinatorRecord>& records,
                             std::int64_t now_ms, const formats::BatchOptions& options);

// What a client of the coordinator is told when the log refuses its records.
ErrorCode error_of_append(broker::Refusal refusal);

// Returns the error for a request that reaches the coordinator now, or kNone if the log is ready.
ErrorCode error_of_state(const broker::ReplayedLog& log) noexcept;

}  // namespace wt::kafka
