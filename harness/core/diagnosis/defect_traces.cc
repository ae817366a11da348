#include "harness/core/diagnosis/defect_traces.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/client_defects.h"
#include "harness/core/diagnosis/mismatches.h"
#include "sim/broker/broker.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/transactions.h"
#include "sim/pulsar/handlers/outcomes.h"
#include "sim/pulsar/handlers/response_faults.h"
#include "sim/pulsar/wire/commands_connect.h"
#include "sim/traffic/pulsar_commands.h"

namespace wt::harness::diagnosis {
namespace {

std::string fitting_defect(const char* defect) {
  return absl::StrCat("This fits a known defect: ", defect);
}

// Returns nothing for an administrator's request, which asks for all partitions or for several groups.
const std::string* group_of_consumer(const kafka::OffsetFetchRequest& request) {
  if (request.groups.empty()) return request.topics ? &request.group_id : nullptr;
  return request.groups.size() == 1 && request.groups.front().topics ? &request.groups.front().group_id
                                                                     : nullptr;
}

bool has_coordinator(const cluster::Cluster& cluster, const std::string& group) {
  return std::ranges::any_of(cluster.broker_ids(), [&](std::int32_t id) {
    const kafka::GroupCoordinator* const coordinator = cluster.group_coordinator(id);
    kafka::ErrorCode unused = kafka::ErrorCode::kNone;
    return coordinator != nullptr && coordinator->shard_of(group, unused) != nullptr;
  });
}

}  // namespace

bool DefectTraces::has_lasted(TimeNs since_ns) const {
  constexpr DurationNs kLongestBackoff_ns = 2 * kSecond_ns;
  return now() - since_ns >= kLongestBackoff_ns;
}

std::string DefectTraces::outcome_of(const Call& call) const {
  return absl::StrCat(
      "got ",
      call.error == kafka::ErrorCode::kNone ? "no response" : std::string(kafka::error_name(call.error)),
      " at ", moment(call.time_ns));
}

// It is advice, because simulated clients do not have these defects.
Trouble DefectTraces::trouble_of(Trouble::Kind kind, const std::string& evidence, const char* defect,
                                 TimeNs time_ns) const {
  return {kind, absl::StrCat(evidence, ". ", fitting_defect(defect), "."), {}, time_ns, kAdvice};
}

// --- Kafka ---

void DefectTraces::on_kafka_arrival(const events::KafkaArrival& event) {
  const kafka::RequestContext& request = event.request;
  const schema::AnyMessage& body = request.request.body;
  const bool is_suspect = is_librdkafka(request.connection.client_software_name);
  const auto call = [&] { return Call{std::string(request.client_id), now(), is_suspect}; };
  if (const auto* const lookup = body.get<kafka::OffsetFetchRequest>()) {
    if (const std::string* const group = group_of_consumer(*lookup))
      remembered(lookups_, {*group, std::string(request.client_id)}) = call();
  } else if (body.get<kafka::FetchRequest>() != nullptr) {
    if (!lookups_.empty()) remembered(fetched_ns_, std::string(request.client_id)) = now();
  } else if (const auto* const commit = body.get<kafka::OffsetCommitRequest>()) {
    if (is_suspect) remembered(commits_, {commit->group_id, std::string(request.client_id)}) = call();
  } else if (is_suspect) {
    follow_transaction(request);
  }
}

// The call begins with AddOffsetsToTxn, and the library goes on by itself until TxnOffsetCommit has
// succeeded.
void DefectTraces::follow_transaction(const kafka::RequestContext& request) {
  const schema::AnyMessage& body = request.request.body;
  const auto begin = [&](const auto& step) {
    remembered(transactions_, step.transactional_id) = {std::string(request.client_id), step.group_id, now()};
  };
  if (const auto* const step = body.get<kafka::AddOffsetsToTxnRequest>()) begin(*step);
  if (const auto* const step = body.get<kafka::TxnOffsetCommitRequest>()) begin(*step);
  if (const auto* const end = body.get<kafka::EndTxnRequest>()) transactions_.erase(end->transactional_id);
  if (const auto* const start = body.get<kafka::InitProducerIdRequest>())
    transactions_.erase(start->transactional_id.value_or(""));
}

void DefectTraces::on_kafka_response(const events::KafkaResponse& event) {
  const kafka::RequestContext& request = event.request;
  const kafka::Reply& reply = event.reply;
  const schema::AnyMessage& body = request.request.body;
  const auto error = [&reply] { return kafka::first_error(reply.body.table(), reply.body.object()); };
  const auto settle = [&](std::map<Names, Call>& calls, const std::string& group) {
    const auto call = calls.find({group, std::string(request.client_id)});
    if (call == calls.end()) return;
    call->second.error = error();
    call->second.time_ns = now();
    if (call->second.error == kafka::ErrorCode::kNone) calls.erase(call);
  };
  // An error that no retry mends ends the call.
  const auto end_unless_retriable = [&](const std::string& id, bool is_last_step) {
    const kafka::ErrorCode code = error();
    if (code == kafka::ErrorCode::kNone ? is_last_step : !kafka::is_retriable(code)) transactions_.erase(id);
  };
  if (const auto* const lookup = body.get<kafka::OffsetFetchRequest>()) {
    if (const std::string* const group = group_of_consumer(*lookup)) settle(lookups_, *group);
  } else if (!is_librdkafka(request.connection.client_software_name)) {
    return;
  } else if (const auto* const commit = body.get<kafka::OffsetCommitRequest>()) {
    settle(commits_, commit->group_id);
  } else if (const auto* const first = body.get<kafka::AddOffsetsToTxnRequest>()) {
    end_unless_retriable(first->transactional_id, false);
  } else if (const auto* const last = body.get<kafka::TxnOffsetCommitRequest>()) {
    end_unless_retriable(last->transactional_id, true);
  }
  // After some errors the library asks again, and then returns the right offset.
  for (const wt::traffic::Lookup& one : wt::traffic::lookups_in(body)) {
    const auto earlier = sentences_.find(
        {absl::StrCat("start ", one.place.first, "-", one.place.second), std::string(request.client_id)});
    if (earlier != sentences_.end() && one.timestamp == wt::traffic::Lookup::kEarliest &&
        error() == kafka::ErrorCode::kNone && now() - earlier->second.time_ns < kSecond_ns)
      sentences_.erase(earlier);
  }
}

void DefectTraces::add(const wt::traffic::HiddenError& hidden) {
  const TroubledPartition partition(hidden.place.first, hidden.place.second);
  const std::string outcome =
      client_text(hidden.client) + " " + outcome_of({.time_ns = hidden.time_ns, .error = hidden.error});
  const bool is_batch = hidden.producer_id >= 0;
  Trouble& trouble =
      remembered(sentences_, {(is_batch ? "batch " : "start ") + partition.name(), hidden.client});
  trouble =
      is_batch
          ? trouble_of(
                Trouble::Kind::lost,
                absl::StrCat(outcome, " for its first batch to ", partition.name(),
                             ", and its next one was stored at offset ", hidden.next_offset, " without it"),
                client_defect::kLosesFirstBatch, hidden.time_ns)
          : trouble_of(Trouble::Kind::silent,
                       absl::StrCat(outcome, " for the start of ", partition.name(), ", and then its end"),
                       client_defect::kWrongLowWatermark, now());
  trouble.partitions = {partition};
}

// --- Pulsar ---

void DefectTraces::on_pulsar_setup(const events::PulsarSetup& event) {
  const pulsar::CommandSubject& subject = event.subject;
  if (const auto connect = wt::traffic::command_in<pulsar::CommandConnect>(event.frame)) {
    if (is_pulsar_cpp(connect->client_version)) remembered(pulsar_cpp_, subject.connection) = true;
  } else if (subject.command.type == pulsar::CommandType::subscribe) {
    sentences_.erase(
        {absl::StrCat("subscribe ", subject.topic, "-", subject.partition), subject.subscription});
  }
}

void DefectTraces::on_fault_hit(const events::FaultHit& event) {
  const FaultSite& site = event.site;
  const auto error = static_cast<pulsar::ServerError>(event.fault.error_code - kFirstPulsarError);
  if (!event.fault.is(FaultAction::answer) || site.point->protocol != FaultProtocol::pulsar ||
      site.api_key != static_cast<std::int32_t>(pulsar::CommandType::subscribe) ||
      !pulsar_cpp_.contains(site.connection) ||
      (error != pulsar::ServerError::service_not_ready && error != pulsar::ServerError::too_many_requests))
    return;
  const std::string partition = absl::StrCat(std::string(site.topic), "-", site.partition);
  const std::string name(site.group);
  remembered(sentences_, {"subscribe " + partition, name}) =
      trouble_of(Trouble::Kind::subscription,
                 absl::StrCat("A consumer of the subscription ", name, " to ", partition,
                              " has not subscribed again since it got ", pulsar::server_error_name(error),
                              " at ", moment(now())),
                 client_defect::kSubscribesOnce, now());
}

// --- sentences ---

std::string DefectTraces::failed_lookup(const std::string& group, const std::string& client) const {
  const auto found = lookups_.find({group, client});
  if (found == lookups_.end()) return "";
  const Call& call = found->second;
  const bool has_error = call.error != kafka::ErrorCode::kNone;
  if (!has_lasted(call.time_ns)) return has_error ? "its OffsetFetch " + outcome_of(call) : "";
  const std::string text = "its OffsetFetch " + outcome_of(call) + " and it has not asked again";
  return call.is_of_librdkafka && has_error && kafka::is_retriable(call.error)
             ? text + ". " + fitting_defect(client_defect::kNeverFetches)
             : text;
}

std::string DefectTraces::hanging_commit(const std::string& group) const {
  for (auto one = commits_.lower_bound({group, ""}); one != commits_.end() && one->first.first == group;
       ++one) {
    const Call& call = one->second;
    if (has_lasted(call.time_ns) &&
        (call.error == kafka::ErrorCode::kNone || kafka::is_retriable(call.error)))
      return absl::StrCat(" Its last OffsetCommit ", outcome_of(call), " and was not repeated. ",
                          fitting_defect(client_defect::kCommitHangs), ".");
  }
  return "";
}

void DefectTraces::examine(const Patience& patience, Findings& found) const {
  const auto is_due = [&](TimeNs since_ns) {
    return has_lasted(since_ns) && now() - since_ns >= patience.held_ns;
  };
  for (const auto& [names, trouble] : sentences_) {
    if (trouble.kind != Trouble::Kind::subscription || is_due(trouble.time_ns))
      found.add(names.second, trouble);
  }
  // The sentence about a waiting member has the same evidence.
  for (const auto& [names, call] : lookups_) {
    const auto fetched = fetched_ns_.find(call.client);
    if (!call.is_of_librdkafka || call.error != kafka::ErrorCode::kNotCoordinator || !is_due(call.time_ns) ||
        history_.groups.contains(names.first) ||
        (fetched != fetched_ns_.end() && fetched->second >= call.time_ns))
      continue;
    found.add(names.first, trouble_of(Trouble::Kind::silent,
                                      absl::StrCat(client_text(call.client), " ", outcome_of(call),
                                                   " for the offsets of the group ", names.first,
                                                   ", and has neither asked again nor fetched"),
                                      client_defect::kNeverFetches, call.time_ns));
  }
  // While the group has no coordinator, the client rightly waits for one.
  for (const auto& [id, call] : transactions_) {
    if (history_.broker_down_ns == 0 || !is_due(std::max(call.time_ns, history_.broker_down_ns)) ||
        !has_coordinator(cluster_, call.group))
      continue;
    found.add(id, trouble_of(Trouble::Kind::lso,
                             absl::StrCat(client_text(call.client),
                                          " has not finished adding the offsets of the group ", call.group,
                                          " to the transaction ", id, " since ", moment(call.time_ns),
                                          ", and a broker went down at ", moment(history_.broker_down_ns)),
                             client_defect::kSendOffsetsHangs, call.time_ns));
  }
}

// The connections stay, because a client that outlives the reset does not connect again.
void DefectTraces::forget() {
  lookups_.clear();
  fetched_ns_.clear();
  commits_.clear();
  transactions_.clear();
  sentences_.clear();
}

}  // namespace wt::harness::diagnosis
