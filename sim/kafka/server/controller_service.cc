#include "sim/kafka/server/controller_service.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "sim/broker/broker.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/quorum.h"

namespace wt::kafka {
namespace {

// A real controller also lists the APIs that only other nodes call.
constexpr std::string_view kApisOfEveryController[] = {
    "ApiVersions",      "DescribeAcls",  "DescribeCluster",         "DescribeConfigs",
    "SaslAuthenticate", "SaslHandshake", "DescribeDelegationToken", "DescribeUserScramCredentials"};
constexpr std::string_view kApisOfActiveController[] = {"AddRaftVoter",
                                                        "AlterClientQuotas",
                                                        "AlterConfigs",
                                                        "AlterPartitionReassignments",
                                                        "AlterUserScramCredentials",
                                                        "CreateAcls",
                                                        "CreateDelegationToken",
                                                        "CreatePartitions",
                                                        "CreateTopics",
                                                        "DeleteAcls",
                                                        "DeleteTopics",
                                                        "DescribeQuorum",
                                                        "ElectLeaders",
                                                        "ExpireDelegationToken",
                                                        "IncrementalAlterConfigs",
                                                        "ListPartitionReassignments",
                                                        "RemoveRaftVoter",
                                                        "RenewDelegationToken",
                                                        "UnregisterBroker",
                                                        "UnregisterController",
                                                        "UpdateFeatures"};
constexpr std::int8_t kLoggerResourceType = 8;

bool lists_api(std::span<const std::string_view> names, const ApiSpec& api) {
  return std::ranges::find(names, std::string_view(api.name)) != names.end();
}

// The release profiles with only the APIs of a controller, by minor version.
struct ControllerProfiles {
  std::array<std::vector<ApiRange>, kReleaseLines> ranges;
  std::array<ReleaseProfile, kReleaseLines> profiles;

  ControllerProfiles() {
    for (const ReleaseProfile& of_brokers : all_profiles()) {
      const auto line = static_cast<std::size_t>(of_brokers.minor);
      for (const ApiRange& range : of_brokers.apis) {
        const ApiSpec& api = *find_api(range.key);
        if (lists_api(kApisOfEveryController, api) || lists_api(kApisOfActiveController, api))
          ranges[line].push_back(range);
      }
      profiles[line] = of_brokers;
      profiles[line].apis = ranges[line];
    }
  }
};

ServiceOptions narrowed_to_controller(ServiceOptions options) {
  static const ControllerProfiles kAll;
  options.profile = &kAll.profiles[static_cast<std::size_t>(options.profile->minor)];
  options.telemetry_receiver = false;
  return options;
}

}  // namespace

std::vector<VoterAddress> voter_addresses(const config::Map& file) {
  std::vector<VoterAddress> addresses;
  const auto line = file.find(kQuorumVotersLine);
  if (line == file.end() || !file.contains(config::broker::kControllerPort.name)) return addresses;
  for (const std::string& text : config::split_list(line->second)) {
    const std::size_t at = text.find('@');
    const std::size_t colon = text.rfind(':');
    VoterAddress& address = addresses.emplace_back();
    std::from_chars(text.data(), text.data() + at, address.id);
    address.host = text.substr(at + 1, colon - at - 1);
    std::from_chars(text.data() + colon + 1, text.data() + text.size(), address.port);
  }
  return addresses;
}

ControllerService::ControllerService(Process& process, const ServiceOptions& options,
                                     std::function<std::int32_t()> leader)
    : KafkaService(process, narrowed_to_controller(options)), leader_(std::move(leader)) {}

const ControllerService* as_controller(const KafkaService& service) {
  return dynamic_cast<const ControllerService*>(&service);
}

bool needs_active_controller(const RequestContext& context) {
  const ControllerService* const service = as_controller(context.service);
  if (service == nullptr || service->leader() == context.broker.id()) return false;
  // Each controller has its own log levels.
  if (const auto* request = context.request.body.get<IncrementalAlterConfigsRequest>()) {
    return std::ranges::any_of(request->resources,
                               [](const auto& one) { return one.resource_type != kLoggerResourceType; });
  }
  return lists_api(kApisOfActiveController, *context.request.api);
}

// The APIs of the quorum itself report a standby like the follower of any other log.
Task<Reply> refuse_as_standby(RequestContext& context) {
  const AnyMessage& body = context.request.body;
  if (const auto* request = body.get<DescribeQuorumRequest>()) {
    DescribeQuorumResponse response;
    for (const auto& topic : request->topics) {
      auto& results = response.topics.emplace_back();
      results.topic_name = topic.topic_name;
      for (const auto& partition : topic.partitions) {
        auto& result = results.partitions.emplace_back();
        result.partition_index = partition.partition_index;
        result.error_code = ErrorCode::kNotLeaderOrFollower;
        result.error_message = std::string(general_message(result.error_code));
      }
    }
    co_return answer_with(std::move(response));
  }
  const bool changes_voters =
      body.get<AddRaftVoterRequest>() != nullptr || body.get<RemoveRaftVoterRequest>() != nullptr;
  co_return error_reply(context,
                        changes_voters ? ErrorCode::kNotLeaderOrFollower : ErrorCode::kNotController);
}

}  // namespace wt::kafka
