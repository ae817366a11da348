// Every request that a broker implements is sent by some seed, or is listed here with a reason.
#include <absl/strings/str_split.h>

#include <array>
#include <set>
#include <string>

#include "harness/replay/fuzzer/campaign.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/wire/command_types.h"
#include "tests/catch.h"

namespace wt::harness::fuzzer::drawn_requests_test {
namespace {

struct LeftOut {
  const char* reason;
  const char* names;
};

constexpr auto kLeftOut = std::to_array<LeftOut>({
    {"Simulated clients do not log in, and these concern no record, group or transaction.",
     "SaslHandshake SaslAuthenticate DescribeAcls CreateAcls DeleteAcls CreateDelegationToken "
     "RenewDelegationToken ExpireDelegationToken DescribeDelegationToken DescribeUserScramCredentials "
     "AlterUserScramCredentials DescribeClientQuotas AlterClientQuotas"},
    {"They describe or configure the cluster. Seeds set configs and elect leaders through commands.",
     "DescribeConfigs AlterConfigs ListConfigResources DescribeCluster DescribeQuorum AddRaftVoter "
     "RemoveRaftVoter UnregisterController ElectLeaders ListPartitionReassignments"},
    {"Each broker has one folder.", "AlterReplicaLogDirs"},
    {"Brokers make these calls to each other in every seed with their subject, but not through a listener.",
     "WriteTxnMarkers InitializeShareGroupState ReadShareGroupState WriteShareGroupState "
     "DeleteShareGroupState ReadShareGroupStateSummary"},
    {"They carry only metrics and descriptions for people.",
     "GetTelemetrySubscriptions PushTelemetry StreamsGroupTopologyDescriptionUpdate CONSUMER_STATS"},
    {"A simulated Pulsar client has one topic and no pattern.",
     "GET_TOPICS_OF_NAMESPACE WATCH_TOPIC_LIST WATCH_TOPIC_LIST_CLOSE"},
    {"This greeting is optional and changes no state of the coordinator.", "TC_CLIENT_CONNECT_REQUEST"},
    {"Only the broker sends them.",
     "PING CONNECTED SEND_RECEIPT SEND_ERROR MESSAGE SUCCESS ERROR PRODUCER_SUCCESS REACHED_END_OF_TOPIC "
     "ACTIVE_CONSUMER_CHANGE WATCH_TOPIC_LIST_SUCCESS WATCH_TOPIC_UPDATE"},
});

struct UnsentRequests final : TraceObserver {
  void on_record(const TraceRecord& record) override {
    constexpr std::uint64_t kKafka = hash_text("kafka.request");
    constexpr std::uint64_t kPulsar = hash_text("pulsar.command");
    if (record.label->hash == kKafka)
      names.erase(kafka::find_api(static_cast<std::int16_t>(record.b >> 16))->name);
    if (record.label->hash == kPulsar)
      names.erase(pulsar::find_command(static_cast<std::int32_t>(record.b))->name);
  }
  std::set<std::string_view> names;
};

TEST_CASE("every request is drawn, or left out with a reason", "[long]") {
  UnsentRequests unsent;
  for (const kafka::ApiSpec& api : kafka::all_apis()) unsent.names.insert(api.name);
  for (const pulsar::CommandInfo& command : pulsar::all_commands()) {
    if (!std::string_view(command.name).ends_with("_RESPONSE")) unsent.names.insert(command.name);
  }
  for (const LeftOut& group : kLeftOut) {
    for (const std::string& name : std::vector<std::string>(absl::StrSplit(group.names, ' '))) {
      INFO(name << ": " << group.reason);
      CHECK(unsent.names.erase(name) == 1);
    }
  }
  for (std::uint64_t seed = 1; seed <= 1000 && !unsent.names.empty(); ++seed) {
    const scenario::Scenario plan = random_trial(seed).scenario;
    clients::History history;
    scenario::SimulatedStage stage(scenario::simulated_options(plan), history);
    stage.cluster().kernel().trace().observe(&unsent);
    scenario::play(plan, stage, history, scenario::Story::left_out);
    stage.cluster().kernel().trace().unobserve(&unsent);
  }
  for (const std::string_view name : unsent.names) FAIL_CHECK("No seed sends " << name);
}

}  // namespace
}  // namespace wt::harness::fuzzer::drawn_requests_test
