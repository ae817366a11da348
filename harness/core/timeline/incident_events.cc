#include "harness/core/timeline/incident_events.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/timeline/request_phrases.h"
#include "harness/core/timeline/text.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::harness {

bool IncidentEvents::on_record(const TraceRecord& record, const TracedTexts& texts) {
  switch (record.label->hash) {
    case ("transaction.taken_over"_label).hash():
      add_fence(texts.behind(record.a), record.b, "by a newer instance");
      return true;
    case ("transaction.aborted_by_command"_label).hash():
      add_fence(texts.behind(record.a), record.b, "by a command that aborted its transaction");
      return true;
    case ("transaction.timed_out"_label).hash():
      add_fence(texts.behind(record.a), record.b, "because its transaction timed out");
      events_.add(TimelineEvent::Kind::transaction, "transaction " + texts.behind(record.a), "times out")
          .failed = true;
      add_time_out(texts.behind(record.a));
      return true;
    case ("pulsar.txn.timed_out"_label).hash():
      add_time_out(pulsar::TxnId{record.a, record.b}.text());
      return true;
    case ("kafka.stale_producer.request"_label).hash():
      request_ = {texts.behind(record.a), static_cast<std::int16_t>(record.b),
                  static_cast<std::int32_t>(record.c)};
      return true;
    case ("kafka.stale_producer"_label).hash():
      add_rejection(record, texts.behind(record.a));
      return true;
    case ("pulsar.producer.fenced"_label).hash():
      add_pulsar_fence(record, texts);
      return true;
    case ("partition.append.fenced"_label).hash():
      events_
          .add(TimelineEvent::Kind::broker, absl::StrCat("broker ", record.b),
               absl::StrCat("is fenced by the storage, which takes no append to ", texts.behind(record.a),
                            " from leader epoch ", record.c))
          .failed = true;
      return true;
    case ("share.dead_letters.range"_label).hash():
      letters_ = {texts.behind(record.a), static_cast<std::int64_t>(record.b),
                  static_cast<std::int64_t>(record.c)};
      return true;
    case ("share.dead_letters"_label).hash():
      add_dead_letters(record, texts);
      return true;
    default:
      return false;
  }
}

std::string IncidentEvents::at(TimeNs time_ns) const {
  return " at " + moment_text(time_ns, kernel_.epoch());
}

TroubleHistory::Incident& IncidentEvents::incident_of(const std::string& subject) {
  TroubleHistory::Incident& incident = remembered(history_.incidents, subject);
  incident.time_ns = kernel_.now();
  return incident;
}

// Every restart of a producer fences its predecessor, which is a trouble only if that one is heard of again.
void IncidentEvents::add_fence(const std::string& id, std::uint64_t epoch, const char* cause) {
  constexpr std::size_t kMostFences = 16;
  const Fence fence{static_cast<std::int16_t>(epoch), kernel_.now(), cause};
  std::deque<Fence>& fences = remembered(fences_, id);
  // An epoch returns if the earlier fence was not written, or under a new producer id.
  while (!fences.empty() && fences.back().epoch >= fence.epoch) fences.pop_back();
  if (fences.size() == kMostFences) fences.pop_front();
  fences.push_back(fence);
}

void IncidentEvents::add_time_out(const std::string& id) {
  // The sentence about an earlier fence stays, because it is the only one about that refusal.
  if (auto fenced = history_.incidents.extract("transaction " + id);
      fenced && !fenced.mapped().trouble.error.empty())
    remembered(history_.incidents, "fenced " + id) = std::move(fenced.mapped());
  incident_of("transaction " + id).trouble = {
      Trouble::Kind::fenced,
      absl::StrCat("The transaction ", id, " timed out", at(kernel_.now()), ", which aborts its records.")};
}

void IncidentEvents::add_rejection(const TraceRecord& record, const std::string& id) {
  const std::string api = kafka::find_api(request_.api_key)->name;
  const std::string error(kafka::error_name(static_cast<kafka::ErrorCode>(record.c)));
  const std::string client = request_.client.empty() ? "(no name)" : request_.client;
  if (lists_requests_) {
    TimelineEvent& event = events_.add(TimelineEvent::Kind::request, client, api + " of transaction " + id);
    event.broker = request_.broker;
    event.result = error;
    event.failed = true;
  }
  const std::deque<Fence>& fences = remembered(fences_, id);
  const auto epoch = static_cast<std::int16_t>(record.b);
  const auto fence = std::ranges::find_if(fences, [epoch](const Fence& one) { return one.epoch >= epoch; });
  // Without a fence, this is a late request of a producer that has raised its own epoch.
  if (fence == fences.end()) return;
  remembered(history_.fenced_clients, {request_.client, error}) = true;
  history_.incidents.erase("fenced " + id);
  incident_of("transaction " + id).trouble = {
      Trouble::Kind::fenced,
      absl::StrCat("The producer ", id, " was fenced", at(fence->time_ns), " ", fence->cause, ". Its client ",
                   client, " got ", error, " for ", api, at(kernel_.now()), "."),
      {},
      0,
      "PRODUCER_FENCED"};
}

// The record names no successor if the producer has come back with an old topic epoch.
void IncidentEvents::add_pulsar_fence(const TraceRecord& record, const TracedTexts& texts) {
  const std::string name = texts.behind(record.a);
  const std::string partition = texts.behind(record.b);
  const std::string successor = texts.behind(record.c);
  const std::string subject = absl::StrCat("producer ", partition, " ", name);
  remembered(history_.fenced_clients, {name, "ProducerFenced"}) = true;
  if (successor.empty() && history_.incidents.contains(subject)) return;
  const std::string how = absl::StrCat(" on ", partition, " by ",
                                       successor.empty() ? "a newer producer" : "the producer ", successor);
  events_.add(TimelineEvent::Kind::topic, name, "is fenced" + how).failed = true;
  incident_of(subject).trouble = {
      Trouble::Kind::fenced,
      absl::StrCat("The Pulsar producer ", name, " was fenced", at(kernel_.now()), how, "."),
      {partition}};
}

void IncidentEvents::add_dead_letters(const TraceRecord& record, const TracedTexts& texts) {
  using kafka::ErrorCode;
  const std::string group = texts.behind(record.a);
  const std::string topic = texts.behind(record.b);
  const auto code = static_cast<ErrorCode>(record.c);
  const bool is_unknown =
      code == ErrorCode::kRequestTimedOut || code == ErrorCode::kNotEnoughReplicasAfterAppend;
  const std::string letters =
      absl::StrCat(letters_.count == 1 ? "the dead letter" : "the dead letters", " for ",
                   offsets_text(letters_.first_offset, letters_.count), " of ", letters_.partition);
  std::string what =
      absl::StrCat(is_unknown ? "may have dropped " : "drops ", letters, ", meant for ", topic);
  if (code == ErrorCode::kNone) what = absl::StrCat("writes ", letters, " to ", topic);
  TimelineEvent& event = events_.add(TimelineEvent::Kind::group, "group " + group, what);
  event.rare = true;
  if (code == ErrorCode::kNone) return;
  event.result = kafka::error_name(code);
  event.failed = true;
  const std::string subject =
      absl::StrCat("The share group ", group, is_unknown ? " may have" : " has", " dropped ");
  TroubleHistory::Incident& incident = incident_of(subject + topic);
  incident.records += letters_.count;
  incident.trouble = {
      Trouble::Kind::lost,
      absl::StrCat(subject, counted(incident.records, "dead letter"), " for ", topic,
                   incident.records > 1 ? ", the latest" : "", at(kernel_.now()), " (", event.result, ")."),
      {letters_.partition}};
}

}  // namespace wt::harness
