#include "sim/kafka/server/ursa.h"

#include <algorithm>
#include <array>
#include <string>

#include "sim/broker/border.h"
#include "sim/broker/broker.h"
#include "sim/kafka/wire/messages/producers.h"

namespace wt::kafka {

void warn_if_ursa_lacks(const RequestContext& context) {
  static constexpr auto kOfTransactions =
      std::to_array<std::string_view>({"AddPartitionsToTxn", "AddOffsetsToTxn", "EndTxn"});
  static constexpr auto kOfAdministrators =
      std::to_array<std::string_view>({"DescribeProducers", "DescribeTransactions", "ListTransactions"});
  broker::Border& border = *context.broker.border();
  const std::string_view api = context.request.api->name;
  const auto* const init = context.request.body.get<InitProducerIdRequest>();
  if ((init != nullptr && init->transactional_id) || std::ranges::count(kOfTransactions, api) > 0)
    border.warn_of_ursa("transaction", "A producer uses Kafka transactions.");
  if (std::ranges::count(kOfAdministrators, api) > 0)
    border.warn_of_ursa(api, "A client sends " + std::string(api) + ".");
}

}  // namespace wt::kafka
