#include "harness/check/witness/request_watch.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/core/journal/json_access.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/trace_text.h"

namespace wt::harness::check {
namespace {

using clients::Fate;

// A broker responds with these before it changes anything. Any other error may follow a write.
constexpr auto kRefusals = std::to_array<std::string_view>({
    "CLUSTER_AUTHORIZATION_FAILED",
    "ELECTION_NOT_NEEDED",
    "FENCED_INSTANCE_ID",
    "GROUP_AUTHORIZATION_FAILED",
    "GROUP_ID_NOT_FOUND",
    "GROUP_SUBSCRIBED_TO_TOPIC",
    "ILLEGAL_GENERATION",
    "INVALID_GROUP_ID",
    "INVALID_PRODUCER_ID_MAPPING",
    "INVALID_SHARE_SESSION_EPOCH",
    "INVALID_TRANSACTION_TIMEOUT",
    "INVALID_TXN_STATE",
    "NON_EMPTY_GROUP",
    "OFFSET_METADATA_TOO_LARGE",
    "OFFSET_OUT_OF_RANGE",
    "POLICY_VIOLATION",
    "SHARE_SESSION_NOT_FOUND",
    "STALE_MEMBER_EPOCH",
    "TOPIC_AUTHORIZATION_FAILED",
    "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
    "UNKNOWN_MEMBER_ID",
    "UNKNOWN_TOPIC_OR_PARTITION",
});

bool names_another(const cluster::json::value& node, const std::string& group,
                   const clients::History::Place& place) {
  using json_access::number_at;
  using json_access::text_at;
  const auto differs = [](const std::string& named, const std::string& wanted) {
    return !named.empty() && !wanted.empty() && named != wanted;
  };
  const std::int64_t partition =
      number_at(node, "partitionIndex", number_at(node, "partitionId", place.second));
  return differs(text_at(node, "groupId"), group) ||
         differs(text_at(node, "name") + text_at(node, "topic") + text_at(node, "topicName"), place.first) ||
         (place.second >= 0 && partition != place.second);
}

// Returns nothing if no error code below the node concerns the group and the partition.
std::optional<Fate> fate_in(const cluster::json::value& node, const std::string& group,
                            const clients::History::Place& place) {
  if (!node.is_object() || names_another(node, group, place)) return std::nullopt;
  const std::string code = json_access::text_at(node, "errorCode");
  if (std::ranges::count(kRefusals, code) > 0) return Fate::refused;
  if (!code.empty() && code != "NONE") return Fate::unknown;
  std::optional<Fate> all;
  for (const auto& field : node.get_object()) {
    for (const cluster::json::value& item : json_access::items(field.value())) {
      if (const std::optional<Fate> one = fate_in(item, group, place))
        all = all.value_or(*one) == *one ? *one : Fate::unknown;
    }
  }
  return all || code.empty() ? all : Fate::done;
}

}  // namespace

Fate fate_of_request(const cluster::json::value& response, const std::string& group,
                     const clients::History::Place& place) {
  return fate_in(response, group, place).value_or(Fate::unknown);
}

void RequestWatch::follow(const kafka::RequestContext& request, std::string group,
                          clients::History::Place place, Listener listener) {
  requests_[request.connection.id].parts.push_back({std::move(group), std::move(place), std::move(listener)});
}

void RequestWatch::see_arrival(const kafka::RequestContext& request) {
  if (!requests_.empty()) requests_.erase(request.connection.id);
}

void RequestWatch::see_response(const kafka::RequestContext& request, const kafka::Reply& reply) {
  if (requests_.empty()) return;
  const auto followed = requests_.extract(request.connection.id);
  if (followed.empty() || followed.mapped().is_forged) return;
  const cluster::json::value response =
      cluster::parse_object(kafka::trace_text(reply.body.table(), reply.body.object(), request.version()))
          .value_or(cluster::json::object());
  for (const Part& part : followed.mapped().parts)
    part.listener(fate_of_request(response, part.group, part.place));
}

}  // namespace wt::harness::check
