#include "sim/kafka/wire/api.h"

#include "sim/kafka/wire/messages/acls.h"
#include "sim/kafka/wire/messages/api_versions.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/client_quotas.h"
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/kafka/wire/messages/cluster_admin.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/delegation_tokens.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/group_admin.h"
#include "sim/kafka/wire/messages/list_offsets.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/quorum.h"
#include "sim/kafka/wire/messages/replica_moves.h"
#include "sim/kafka/wire/messages/sasl.h"
#include "sim/kafka/wire/messages/scram_credentials.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/share_offsets.h"
#include "sim/kafka/wire/messages/share_state.h"
#include "sim/kafka/wire/messages/streams_groups.h"
#include "sim/kafka/wire/messages/telemetry.h"
#include "sim/kafka/wire/messages/topics.h"
#include "sim/kafka/wire/messages/transaction_admin.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::kafka {
namespace {

constexpr ApiSpec kApis[] = {
#define WT_API(key, name, handler, ...) \
  {key, #name, &name##Request::kTable, &name##Response::kTable, Offered::__VA_ARGS__},
#define WT_API_WITHOUT_HANDLER(key, name, ...) WT_API(key, name, , __VA_ARGS__)
#include "sim/kafka/apis.inc"
};

}  // namespace

std::span<const ApiSpec> all_apis() {
  return kApis;
}

const ApiSpec* find_api(std::int16_t key) {
  // The first ones, which are asked for most, stand at their keys.
  if (key >= 0 && key < std::ssize(kApis) && kApis[key].key == key) return &kApis[key];
  const auto* found =
      std::lower_bound(std::begin(kApis), std::end(kApis), key,
                       [](const ApiSpec& api, std::int16_t wanted) { return api.key < wanted; });
  return found != std::end(kApis) && found->key == key ? found : nullptr;
}

}  // namespace wt::kafka
