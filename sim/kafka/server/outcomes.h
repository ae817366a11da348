// Reports what each response means for its client: a refusal with its reason, a success, an assignment or a
// committed offset. The diagnosis thus need not see every request, which would turn the produce fast path
// off.
#pragma once

#include <string>
#include <string_view>

#include "sim/broker/broker.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/messages/produce.h"

namespace wt::kafka {

inline constexpr std::string_view kInjectedReason = "a fault rule has injected the error";

// `injected` is the error that a rule has put into the response, if any.
void trace_outcome(const RequestContext& context, const schema::AnyMessage& response,
                   ErrorCode injected = ErrorCode::kNone);

// The same for one partition of a Produce.
void trace_produce_outcome(broker::Broker& broker, std::string_view client, std::string_view topic,
                           const ProduceResponse::PartitionProduceResponse& answer);

// The records of the response are in the log, and their client may never hear of it.
void note_in_doubt(const RequestContext& context, const ProduceResponse& response);

// The response has left for its client, so its records count as acknowledged. `was_in_doubt` says whether a
// rule or a wait could have kept it back.
void note_acknowledged(const RequestContext& context, const ProduceResponse& response, bool was_in_doubt);

// "orders-0 has one replica in sync, and min.insync.replicas is 2", or nothing if it has enough.
std::string lack_of_replicas(const controller::MetadataImage& image, const controller::TopicState& topic,
                             std::int32_t partition);

}  // namespace wt::kafka
