#include "sim/kafka/faults/corruption.h"

#include <cstdint>
#include <string>

#include "sim/broker/broker.h"
#include "sim/faults/points.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/share_fetch.h"

namespace wt::kafka {
namespace {

constexpr std::size_t kChecksumOffset = 17;  // in a record batch

// Only the checksum changes, so that a client which ignores it still reads what was written. The log shares
// its bytes with the response, which therefore gets a copy.
SliceList with_wrong_checksum(const SliceList& records) {
  std::string bytes(flatten(records).text());
  bytes[kChecksumOffset] = static_cast<char>(~bytes[kChecksumOffset]);
  return SliceList{Slice::copy_of(bytes)};
}

Task<void> pass_partition(RequestContext& context, const std::string& topic, std::int32_t partition,
                          SliceList& records) {
  if (total_size(records) <= kChecksumOffset) co_return;
  FaultSite site("kafka.fetch.read"_point);
  site.broker = context.broker.id();
  site.topic = topic;
  site.partition = partition;
  site.client_id = context.client_id;
  site.connection = context.connection.id;
  const FaultDecision fault = co_await context.broker.rules().at(context.process, site);
  if (fault.is(FaultAction::corrupt)) records = with_wrong_checksum(records);
}

Task<void> pass_fetch(RequestContext& context, FetchResponse& response) {
  for (auto& topic : response.responses) {
    const std::string name = topic.topic.empty() ? context.broker.topic_name(topic.topic_id) : topic.topic;
    for (auto& partition : topic.partitions) {
      if (partition.records)
        co_await pass_partition(context, name, partition.partition_index, *partition.records);
    }
  }
}

Task<void> pass_share_fetch(RequestContext& context, ShareFetchResponse& response) {
  for (auto& topic : response.responses) {
    const std::string name = context.broker.topic_name(topic.topic_id);
    for (auto& partition : topic.partitions)
      co_await pass_partition(context, name, partition.partition_index, partition.records);
  }
}

}  // namespace

Task<void> pass_fetched_records(RequestContext& context, Reply& reply) {
  if (!reply.body) co_return;
  if (auto* const fetched = reply.body.get<FetchResponse>()) co_await pass_fetch(context, *fetched);
  if (auto* const acquired = reply.body.get<ShareFetchResponse>())
    co_await pass_share_fetch(context, *acquired);
}

}  // namespace wt::kafka
