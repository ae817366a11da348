#include "harness/core/simulation/broker_lag.h"

#include <algorithm>
#include <array>

#include "harness/core/journal/json_access.h"
#include "sim/cluster/json_fields.h"
#include "sim/kafka/groups/options.h"
#include "sim/kafka/share/state.h"
#include "sim/kafka/transactions/settings.h"
#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/metadata.h"

namespace wt::harness {
namespace {

struct LagRow {
  BrokerWork::Kind kind;
  std::string_view field;  // The call begins with it.
  const char* point;       // A rule holds the work there, unless it is null.
  const char* effect;
  const char* subject;
};

constexpr std::array<LagRow, 3> kLagRows = {{
    {BrokerWork::Kind::metadata, "metadata_lag_ns", nullptr, "get no metadata", "the brokers' metadata"},
    {BrokerWork::Kind::opening, "opening_lag_ns", "open.writable", "open no partition", "new leaders"},
    {BrokerWork::Kind::markers, "markers_lag_ns", "txn.markers.call", "write no markers",
     "transaction markers"},
}};

const LagRow& lag_row(const BrokerWork& work) {
  return *std::ranges::find(kLagRows, work.kind, &LagRow::kind);
}

// A broker forwards these to the controller, and learns of their effect from the metadata log.
constexpr auto kMetadataChanges = std::to_array<std::string_view>(
    {"CreateTopics", "DeleteTopics", "CreatePartitions", "CreateAcls", "DeleteAcls", "AlterConfigs",
     "IncrementalAlterConfigs", "ElectLeaders", "AlterPartitionReassignments", "AlterClientQuotas",
     "AlterUserScramCredentials", "UpdateFeatures", "UnregisterBroker"});
constexpr auto kLeaderChanges = std::to_array<std::string_view>(
    {"CreateTopics", "CreatePartitions", "ElectLeaders", "AlterPartitionReassignments"});

// A broker creates a coordinator's topic at its first use, like any other.
bool may_create_topic(std::span<const std::uint8_t> frame, const cluster::Cluster& cluster) {
  constexpr std::array kTopicsByKeyType = {kafka::kOffsetsTopic, kafka::kTransactionsTopic,
                                           kafka::kShareStateTopic};
  const StatusOr<kafka::Request> request = kafka::decode_request(Slice::copy_of(frame));
  if (!request.ok()) return false;
  const controller::ImagePtr image = cluster.image();
  if (const auto* const lookup = request->body.get<kafka::FindCoordinatorRequest>()) {
    const std::size_t type = static_cast<std::uint8_t>(lookup->key_type);
    return type < kTopicsByKeyType.size() && image->topic(kTopicsByKeyType.at(type)) == nullptr;
  }
  const auto* const metadata = request->body.get<kafka::MetadataRequest>();
  return metadata != nullptr && metadata->allow_auto_topic_creation && metadata->topics &&
         std::ranges::any_of(*metadata->topics, [&image](const auto& topic) {
           return topic.name && image->topic(*topic.name) == nullptr;
         });
}

void end_lag(void* rules, std::uint64_t rule) {
  static_cast<FaultRules*>(rules)->remove(static_cast<RuleId>(rule));
}

}  // namespace

std::optional<BrokerLag> BrokerLag::in_call(std::string_view request) {
  for (const LagRow& row : kLagRows) {
    if (!request.starts_with("{\"") || !request.substr(2).starts_with(row.field)) continue;
    const StatusOr<cluster::json::object> call = cluster::parse_object(request);
    if (!call.ok() || !call->contains(row.field)) break;
    return BrokerLag{{row.kind, json_access::number_at<std::int32_t>(*call, "broker", -1)},
                     std::max<DurationNs>(0, json_access::number_at(*call, row.field.data()))};
  }
  return std::nullopt;
}

std::string BrokerLag::call() const {
  cluster::json::object call;
  call[lag_row(work).field] = lag_ns;
  if (work.broker >= 0) call["broker"] = work.broker;
  return cluster::json::serialize(call);
}

void BrokerLag::begin(cluster::Cluster& cluster) const {
  if (lag_row(work).point == nullptr) {
    for (const std::int32_t id : cluster.broker_ids()) {
      broker::Broker* const broker = cluster.broker(id);
      if (broker != nullptr && (work.broker < 0 || work.broker == id)) broker->follower().lag(lag_ns);
    }
    return;
  }
  FaultRule hold;
  hold.point = lag_row(work).point;
  hold.action = FaultAction::hold;
  if (const StatusOr<RuleId> rule = cluster.rules().add(std::move(hold)); rule.ok())
    cluster.kernel().schedule_at(0, saturating_add(cluster.kernel().now(), lag_ns), TimerKind::backoff,
                                 &end_lag, &cluster.rules(), *rule);
}

const char* BrokerLag::effect() const {
  return lag_row(work).effect;
}

const char* BrokerLag::subject() const {
  return lag_row(work).subject;
}

std::vector<BrokerWork> broker_work_after(std::span<const std::uint8_t> request,
                                          const cluster::Cluster& cluster) {
  using enum BrokerWork::Kind;
  const std::optional<kafka::RequestPrefix> prefix = kafka::read_request_prefix(request);
  const kafka::ApiSpec* const api = prefix ? kafka::find_api(prefix->api_key) : nullptr;
  const std::string_view name = api == nullptr ? "" : api->name;
  if (name == "EndTxn") return {{markers}};
  const bool is_administrative = std::ranges::count(kMetadataChanges, name) > 0;
  const bool creates =
      (name == "Metadata" || name == "FindCoordinator") && may_create_topic(request, cluster);
  std::vector<BrokerWork> all;
  if (is_administrative) all.push_back({metadata});
  if (creates || std::ranges::count(kLeaderChanges, name) > 0) all.push_back({opening});
  if ((creates || is_administrative) && cluster.broker_ids().size() > 1) {
    for (const std::int32_t id : cluster.broker_ids()) all.push_back({metadata, id});
  }
  return all;
}

}  // namespace wt::harness
