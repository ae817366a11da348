#include "sim/kafka/security/denials.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/wire/messages/client_quotas.h"
#include "sim/kafka/wire/messages/scram_credentials.h"
#include "sim/kafka/wire/messages/topics.h"

namespace wt::kafka {
namespace {

// Where Kafka's message prints the broker's internal request object, it is the error's usual sentence here.
constexpr std::string_view kApisWithMessages[] = {
    "AddRaftVoter",
    "AlterClientQuotas",
    "AlterPartitionReassignments",
    "AlterShareGroupOffsets",
    "AlterUserScramCredentials",
    "CreateAcls",
    "DeleteAcls",
    "DeleteShareGroupOffsets",
    "DeleteShareGroupState",
    "DeleteTopics",
    "DescribeAcls",
    "DescribeProducers",
    "DescribeQuorum",
    "ElectLeaders",
    "InitializeShareGroupState",
    "ListPartitionReassignments",
    "ReadShareGroupState",
    "ReadShareGroupStateSummary",
    "RemoveRaftVoter",
    "UnregisterBroker",
    "UnregisterController",
    "UpdateFeatures",
    "WriteShareGroupState",
};

bool is_denial(ErrorCode code) {
  return code == ErrorCode::kTopicAuthorizationFailed || code == ErrorCode::kGroupAuthorizationFailed ||
         code == ErrorCode::kClusterAuthorizationFailed;
}

// In all of these responses, an error code comes before its message.
void add_messages(const schema::Table& table, void* object) {
  ErrorCode code = ErrorCode::kNone;
  for (const schema::Field& field : table.all()) {
    void* const member = schema::member_of(field, object);
    const std::string_view name = field.name;
    if (name == "error_code") code = schema::as<ErrorCode>(member);
    if (name == "error_message" && field.optional != nullptr && is_denial(code))
      schema::as<std::string>(field.optional->emplace(member)) = denial_message(code);
    if (field.array == nullptr || field.element == nullptr || field.optional != nullptr) continue;
    auto* const elements = static_cast<std::uint8_t*>(field.array->data(member));
    for (std::size_t i = 0; i < field.array->size(member); ++i)
      add_messages(*field.element, elements + i * field.array->stride_bytes);
  }
}

}  // namespace

void explain_denials(const RequestContext& context, AnyMessage& response) {
  if (std::ranges::count(kApisWithMessages, std::string_view(context.request.api->name)) != 0)
    add_messages(response.table(), response.object());
  if (auto* created = response.get<CreateTopicsResponse>()) {
    for (auto& topic : created->topics) {
      if (is_denial(topic.error_code)) topic.error_message = "Authorization failed.";
    }
  }
  if (auto* quotas = response.get<DescribeClientQuotasResponse>();
      quotas != nullptr && is_denial(quotas->error_code))
    quotas->entries.reset();
  auto* users = response.get<DescribeUserScramCredentialsResponse>();
  if (users == nullptr || !is_denial(users->error_code)) return;
  const auto& named = context.body<DescribeUserScramCredentialsRequest>().users;
  users->results.assign(named ? named->size() : 0, {"", users->error_code, std::nullopt, {}});
}

}  // namespace wt::kafka
