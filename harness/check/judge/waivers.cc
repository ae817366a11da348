#include "harness/check/judge/waivers.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "sim/clients/kafka_client.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/wire/command_types.h"
#include "sim/pulsar/wire/server_error.h"

namespace wt::harness::scenario {
namespace {

// What follows if a client is mistaken about a write, a transaction, its group's offset or its own position.
constexpr const char* kAfterFalseWrite =
    "refused-read lost duplicate inconsistent order torn misplaced unprocessed response position undelivered "
    "stale uncompacted uncleared ";
constexpr const char* kAfterFalseOutcome =
    "aborted-read early-read lost torn offset reprocessed unprocessed response aborted-ack undone "
    "undelivered ";
constexpr const char* kAfterFalseOffset = "unseen rewound offset reprocessed unprocessed ";
constexpr const char* kAfterFalsePosition =
    "backwards skipped response position undone undelivered overtaken redelivered abandoned aborted-ack "
    "stale ";

std::string kinds_after_any_mistake() {
  return absl::StrCat(kAfterFalseWrite, kAfterFalseOutcome, kAfterFalseOffset, kAfterFalsePosition,
                      "schema ");
}

// An error after which clients retry is always true, and so is almost any other before the request is carried
// out.
bool is_forgery(const std::string& point, FaultAction action, std::int32_t code) {
  if (action != FaultAction::answer && action != FaultAction::answer_after) return false;
  if (point.starts_with("registry")) return std::to_string(code).starts_with('4');
  const bool is_early = action == FaultAction::answer && point.ends_with(".received");
  if (code >= kFirstPulsarError) {
    const auto error = static_cast<pulsar::ServerError>(code - kFirstPulsarError);
    return is_early ? error == pulsar::ServerError::incompatible_schema
                    : error != pulsar::ServerError::service_not_ready;
  }
  const auto error = static_cast<kafka::ErrorCode>(code);
  if (!is_early) return !clients::worth_a_retry(error) || error == kafka::ErrorCode::kLeaderNotAvailable;
  return error == kafka::ErrorCode::kNone || error == kafka::ErrorCode::kDuplicateSequenceNumber ||
         error == kafka::ErrorCode::kOffsetOutOfRange;
}

// Returns nothing if the rule may strike several kinds of request.
std::string request_struck_by(const FaultRule& rule) {
  if (rule.point.starts_with("kafka.produce.")) return "Produce";
  if (rule.point.starts_with("pulsar.publish.")) return "SEND";
  if (rule.point.starts_with("pulsar.ack.")) return "ACK";
  if (!rule.api_key) return "";
  if (rule.point.starts_with("pulsar.")) {
    const auto* const command = pulsar::find_command(*rule.api_key);
    return command == nullptr ? "" : std::string(command->name);
  }
  const auto* const api = kafka::find_api(static_cast<std::int16_t>(*rule.api_key));
  return api == nullptr || !rule.point.starts_with("kafka.") ? "" : std::string(api->name);
}

Waiver waiver_for_rule(const FaultRule& rule) {
  const std::string reason = "a rule has forged a response";
  if (rule.point.starts_with("registry")) return {reason, "schema"};
  const std::string request = request_struck_by(rule);
  if (request.empty()) return {reason, kinds_after_any_mistake()};
  if (request == "Produce" || request == "SEND") return {reason, kAfterFalseWrite, rule.topic};
  // These responses can give a producer the id and the epoch with which it writes on.
  if (request == "InitProducerId" || request == "EndTxn" || request == "PRODUCER")
    return {reason, absl::StrCat(kAfterFalseWrite, request == "PRODUCER" ? "schema" : kAfterFalseOutcome)};
  if (absl::StrContains(request, "Txn") || absl::StrContains(request, "TXN"))
    return {reason, kAfterFalseOutcome};
  return {reason, absl::StrCat(kAfterFalseOffset, kAfterFalsePosition,
                               rule.point.starts_with("pulsar.") ? "schema" : "")};
}

}  // namespace

bool Waiver::covers(std::string_view kind) const {
  return absl::StrContains(" " + kinds + " ", " " + std::string(kind) + " ");
}

Waiver waiver_for_destruction(std::string reason, std::string topic) {
  return {std::move(reason), kinds_after_any_mistake() + "unsent damaged misread withheld", std::move(topic)};
}

std::vector<Waiver> waivers_for_requests(const clients::History& history) {
  std::set<std::string> apis;
  for (const clients::History::Exchange& exchange : history.exchanges) apis.insert(exchange.api);
  std::vector<Waiver> waivers;
  for (const std::string& api : apis) {
    const std::string reason = "a raw " + api + " was sent";
    if (api.ends_with("OffsetCommit")) waivers.push_back({reason, kAfterFalseOffset});
    if (api == "DeleteGroups" || api == "OffsetDelete") waivers.push_back({reason, "rewound"});
    if (api == "InitProducerId" || api.ends_with("Txn") || api == "WriteTxnMarkers")
      waivers.push_back({reason, kAfterFalseOutcome});
  }
  return waivers;
}

ForgeryWatch::~ForgeryWatch() {
  if (is_observing_) cluster_.kernel().trace().unobserve(this);
}

void ForgeryWatch::see_rule(RuleId id) {
  const auto state = cluster_.rules().state(id);
  if (!state) return;
  const auto forges = [&state](const auto& step) {
    return is_forgery(state->rule.point, step.action, step.error_code);
  };
  if (!forges(state->rule) && std::ranges::none_of(state->rule.steps, forges)) return;
  if (state->hits > 0) return waivers_.push_back(waiver_for_rule(state->rule));
  armed_.emplace(id, waiver_for_rule(state->rule));
  if (!std::exchange(is_observing_, true)) cluster_.kernel().trace().observe(this);
}

void ForgeryWatch::on_record(const TraceRecord& record) {
  constexpr std::uint64_t kHit = hash_text("fault.hit");
  if (record.label->hash != kHit) return;
  if (auto rule = armed_.extract(static_cast<RuleId>(record.a))) waivers_.push_back(std::move(rule.mapped()));
}

}  // namespace wt::harness::scenario
