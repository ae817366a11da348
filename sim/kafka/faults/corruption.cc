#include "sim/kafka/faults/corruption.h"

#include <string>

#include "sim/broker/broker.h"
#include "sim/faults/points.h"
#include "sim/kafka/wire/messages/fetch.h"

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

}  // namespace

Task<void> pass_fetched_records(RequestContext& context, Reply& reply) {
  auto* response = reply.body ? reply.body.get<FetchResponse>() : nullptr;
  if (response == nullptr) co_return;
  for (auto& topic : response->responses) {
    const std::string name = topic.topic.empty() ? context.broker.topic_name(topic.topic_id) : topic.topic;
    for (auto& partition : topic.partitions) {
      if (!partition.records || total_size(*partition.records) <= kChecksumOffset) continue;
      FaultSite site("kafka.fetch.read"_point);
      site.broker = context.broker.id();
      site.topic = name;
      site.partition = partition.partition_index;
      site.client_id = context.client_id;
      site.connection = context.connection.id;
      const FaultDecision fault = co_await context.broker.rules().at(context.process, site);
      if (fault.is(FaultAction::corrupt)) partition.records = with_wrong_checksum(*partition.records);
    }
  }
}

}  // namespace wt::kafka
