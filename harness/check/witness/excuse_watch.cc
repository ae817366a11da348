#include "harness/check/witness/excuse_watch.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "sim/clients/kafka_client.h"
#include "sim/clients/request_traits.h"
#include "sim/controller/names.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/wire/command_types.h"
#include "sim/pulsar/wire/server_error.h"

namespace wt::harness::check {
namespace {

using clients::AnomalyKinds;
using clients::Excuse;
using clients::Gap;
using clients::History;
using clients::kEveryPartition;
using Kind = clients::AnomalyKind;

// What follows if a client is mistaken about a write, a transaction, its group's offset or its own position.
constexpr AnomalyKinds kAfterFalseWrite(Kind::refused_read, Kind::lost, Kind::duplicate, Kind::inconsistent,
                                        Kind::order, Kind::torn, Kind::misplaced, Kind::unprocessed,
                                        Kind::response, Kind::position, Kind::undelivered, Kind::stale,
                                        Kind::uncompacted, Kind::uncleared, Kind::skipped, Kind::unseen,
                                        Kind::unfenced);
constexpr AnomalyKinds kAfterFalseOutcome(Kind::aborted_read, Kind::early_read, Kind::lost, Kind::torn,
                                          Kind::offset, Kind::reprocessed, Kind::unprocessed, Kind::response,
                                          Kind::aborted_ack, Kind::undone, Kind::undelivered, Kind::skipped,
                                          Kind::unseen);
constexpr AnomalyKinds kAfterMovedGroup(Kind::unseen, Kind::rewound, Kind::reprocessed, Kind::unprocessed);
constexpr AnomalyKinds kAfterFalseOffset = kAfterMovedGroup | AnomalyKinds(Kind::offset);
constexpr AnomalyKinds kOfSubscriptions(Kind::undone, Kind::undelivered, Kind::overtaken, Kind::aborted_ack,
                                        Kind::stale, Kind::uncompacted, Kind::reprocessed);
constexpr AnomalyKinds kOfShareGroups(Kind::redelivered, Kind::abandoned, Kind::response, Kind::unapplied,
                                      Kind::position);
constexpr AnomalyKinds kAfterFalsePosition =
    kOfSubscriptions | kOfShareGroups | AnomalyKinds(Kind::backwards, Kind::skipped);
constexpr AnomalyKinds kAfterDamage =
    kAfterFalseWrite | kAfterFalseOutcome | kAfterFalseOffset | kAfterFalsePosition |
    AnomalyKinds(Kind::unsent, Kind::damaged, Kind::misread, Kind::withheld, Kind::unapplied);
constexpr AnomalyKinds kOfSchemas(Kind::schema);

// Whose state a request changes.
enum class Target : std::uint8_t { group, share_group, transaction, partition, cluster };

struct InterferenceRow {
  bool (*concerns)(const requests::Traits&);
  Target target;
  AnomalyKinds kinds;
};

template <std::uint32_t kWanted>
bool has_any_trait(const requests::Traits& request) {
  return request.has(kWanted);
}

bool commits_offsets(const requests::Traits& request) {
  return request.role == requests::Role::commit && !request.has(requests::in_share_session);
}

constexpr auto kInterferences = std::to_array<InterferenceRow>({
    {commits_offsets, Target::group, kAfterFalseOffset},
    {has_any_trait<requests::deletes_offsets>, Target::group, AnomalyKinds(Kind::rewound)},
    {has_any_trait<requests::changes_share_group>, Target::share_group, kOfShareGroups},
    {has_any_trait<requests::starts_producer | requests::steps_transaction>, Target::transaction,
     kAfterFalseOutcome},
    {has_any_trait<requests::writes_markers>, Target::partition, kAfterFalseOutcome},
    {has_any_trait<requests::changes_features>, Target::cluster, AnomalyKinds(Kind::unapplied)},
});

// Returns what a forged response to the request can cause.
AnomalyKinds kinds_after_forgery(const requests::Traits& request, bool is_pulsar) {
  if (request.role == requests::Role::write) return kAfterFalseWrite;
  if (request.has(requests::starts_producer))
    return kAfterFalseWrite | (is_pulsar ? kOfSchemas : kAfterFalseOutcome);
  if (request.has(requests::steps_transaction | requests::commits_in_transaction)) return kAfterFalseOutcome;
  // A client that is misled about its way only fails or tries again.
  if (request.has(requests::finds_way)) return AnomalyKinds();
  // Any other response misleads a consumer or an admin client.
  return kAfterFalseOffset | kAfterFalsePosition | kOfSchemas | AnomalyKinds(Kind::unapplied);
}

// An error after which clients retry is always true, and so is almost any other before the request is carried
// out. The witness sees the registry's responses before a rule can replace them.
bool is_forgery(const FaultPoint& point, const FaultDecision& fault) {
  if (!fault.is(FaultAction::answer) && !fault.is(FaultAction::answer_after)) return false;
  if (point.protocol == FaultProtocol::registry) return false;
  const bool is_early = fault.is(FaultAction::answer) && point.phase == FaultPhase::received;
  if (point.protocol == FaultProtocol::pulsar) {
    const auto error = static_cast<pulsar::ServerError>(fault.error_code - kFirstPulsarError);
    return is_early ? error == pulsar::ServerError::incompatible_schema
                    : error != pulsar::ServerError::service_not_ready;
  }
  const auto error = static_cast<kafka::ErrorCode>(fault.error_code);
  if (!is_early) return !clients::worth_a_retry(error) || error == kafka::ErrorCode::kLeaderNotAvailable;
  return error == kafka::ErrorCode::kNone || error == kafka::ErrorCode::kDuplicateSequenceNumber ||
         error == kafka::ErrorCode::kOffsetOutOfRange;
}

std::string_view request_at(const FaultSite& site) {
  if (site.point->protocol == FaultProtocol::pulsar) {
    const auto* const command = pulsar::find_command(site.api_key);
    return command == nullptr ? "" : command->name;
  }
  const auto* const api = kafka::find_api(static_cast<std::int16_t>(site.api_key));
  return api == nullptr ? "" : api->name;
}

// A coordinator's log can concern any topic.
History::Place affected_place(const History::Place& place) {
  return place.first.empty() || controller::is_internal_topic(place.first)
             ? History::Place("", kEveryPartition)
             : place;
}

std::vector<History::Place> named_places(const FaultNames& names) {
  std::vector<History::Place> places;
  places.reserve(names.partitions.size());
  for (const auto& one : names.partitions) places.push_back(affected_place({one.topic, one.partition}));
  return places;
}

}  // namespace

std::optional<std::uint32_t> find_simulated(const History& history, std::string_view name) {
  for (auto number = static_cast<std::uint32_t>(history.clients.size()); number-- > 0;) {
    const History::Client& client = history.clients[number];
    if (client.origin == History::Origin::simulated && client.name == name) return number;
  }
  return std::nullopt;
}

void ExcuseWatch::add(Excuse excuse) {
  first_moments_.try_emplace(std::move(excuse), ++history_.last);
}

void ExcuseWatch::see_fault(const FaultSite& site, const FaultDecision& fault) {
  if (fault.delay_ns > 0 || fault.is(FaultAction::hold) || fault.is(FaultAction::pause)) see_stall();
  if (is_forgery(*site.point, fault)) see_forgery(site, fault);
}

void ExcuseWatch::see_forgery(const FaultSite& site, const FaultDecision& fault) {
  Excuse excuse{Gap::waived, "a rule has injected an error",
                kinds_after_forgery(requests::traits_of(request_at(site)),
                                    site.point->protocol == FaultProtocol::pulsar)};
  std::vector<Place> places = site.names == nullptr ? std::vector<Place>() : named_places(*site.names);
  if (places.empty()) places.push_back(affected_place({std::string(site.topic), site.partition}));
  std::erase_if(places, [&fault](const Place& place) {
    return !place.first.empty() && !topic_matches(fault.topic, place.first);
  });
  for (std::uint32_t number = 0; number < history_.clients.size(); ++number) {
    const History::Client& client = history_.clients[number];
    // Some of Pulsar's commands name no producer or consumer.
    const bool may_be_meant =
        site.client_id.empty() ? client.publishes || client.subscription : client.name == site.client_id;
    if (!may_be_meant || client.origin != History::Origin::simulated) continue;
    // No check relies on an admin client's errors.
    if (client.is_admin && fault.error_code != 0) continue;
    excuse.client = number;
    excuse.transactional_id = client.transactional_id;
    for (const Place& place : places) {
      excuse.place = place;
      add(excuse);
    }
  }
}

bool ExcuseWatch::can_interfere(std::int16_t api_key) {
  const requests::Traits& traits = requests::traits_of(kafka::find_api(api_key)->name);
  return std::ranges::any_of(kInterferences,
                             [&traits](const InterferenceRow& row) { return row.concerns(traits); });
}

void ExcuseWatch::add_unless_refused(const kafka::RequestContext& request, Excuse excuse) {
  if (first_moments_.contains(excuse)) return;
  const History::Moment at = ++history_.last;
  requests_.follow(request, excuse.group, excuse.place, [this, at](clients::Fate fate) {
    auto answered = unanswered_.extract(at);
    if (fate == clients::Fate::refused) return;
    History::Moment& first = first_moments_.try_emplace(std::move(answered.mapped()), at).first->second;
    first = std::min(first, at);
  });
  unanswered_.emplace(at, std::move(excuse));
}

void ExcuseWatch::see_request(const kafka::RequestContext& request, const FaultNames& names, bool is_raw,
                              bool knows_offsets) {
  const std::string api = request.request.api->name;
  const std::string reason = is_raw ? "a raw " + api + " was sent" : "a real client has sent " + api;
  const Gap gap = is_raw ? Gap::waived : Gap::real_clients;
  const Place anywhere("", kEveryPartition);
  const std::vector<Place> places = names.partitions.empty() ? std::vector{anywhere} : named_places(names);
  for (const InterferenceRow& row : kInterferences) {
    if (!row.concerns(requests::traits_of(api))) continue;
    switch (row.target) {
      case Target::group:
        for (const std::string& group : names.groups) {
          for (const Place& place : places)
            add_unless_refused(request,
                               {gap, reason, knows_offsets ? kAfterMovedGroup : row.kinds, place, group});
        }
        break;
      case Target::share_group:
        // The models of responses know the raw requests. A share session need not name its partitions again.
        for (const std::string& group : names.groups)
          add_unless_refused(request, {is_raw ? Gap::raw_share_request : gap, reason,
                                       is_raw ? AnomalyKinds(Kind::redelivered, Kind::abandoned) : row.kinds,
                                       anywhere, group});
        break;
      case Target::transaction:
        for (const std::string& id : names.transactional_ids)
          add_unless_refused(request,
                             {.gap = gap, .reason = reason, .kinds = row.kinds, .transactional_id = id});
        break;
      case Target::partition:
        for (const Place& place : places) add_unless_refused(request, {gap, reason, row.kinds, place});
        break;
      case Target::cluster:
        if (!is_raw) add_unless_refused(request, {gap, reason, row.kinds});
    }
  }
}

void ExcuseWatch::excuse_transactions(const char* reason, std::uint32_t client) {
  add({.reason = reason,
       .kinds = kAfterFalseOutcome,
       .transactional_id = history_.clients[client].transactional_id});
}

void ExcuseWatch::see_append(const Place& place, const Append& append, bool verifies_transactions) {
  const bool is_kafka = append.header.kind == formats::PayloadKind::kKafkaBatch;
  if (append.header.control && is_kafka) see_marker(place, append);
  if (append.sends == 0) return;
  const History::Write& write = history_.writes[append.first_send - 1];
  const History::Client& client = history_.clients[write.client];
  if (client.origin != History::Origin::simulated) {
    // A real client has got its producer id from a broker, which must give it to nobody else.
    if (!is_kafka) foreign_identities_.try_emplace({place, -1, client.name}, append.at);
    if (is_kafka && append.header.producer_id >= 0 && client.origin != History::Origin::real_client)
      foreign_identities_.try_emplace({place, append.header.producer_id, ""}, append.at);
    return;
  }
  if (client.once && append.may_be_copied)
    add({Gap::waived, "a retry came after producer.id.expiration.ms", AnomalyKinds(Kind::duplicate), place,
         "", write.client});
  const auto transaction = history_.epochs.find(write.transaction);
  if (transaction == history_.epochs.end()) return;
  last_transactions_[{place, append.header.producer_id}] = write.transaction;
  if (transaction->second.is_version_2) return;
  if (!verifies_transactions)
    excuse_transactions("a broker config has turned the verification of transactions off", write.client);
  if (has_stalled_ && write.ended != 0)
    excuse_transactions("before transaction version 2, a late request can join the next transaction",
                        write.client);
}

// A late EndTxn or marker shows as an end for which the producer has not asked yet.
void ExcuseWatch::see_marker(const Place& place, const Append& marker) {
  if (!has_stalled_) return;
  const auto is_its = [&](std::uint32_t number) {
    const auto found = history_.epochs.find(number);
    return found != history_.epochs.end() && !found->second.is_version_2 &&
           found->second.producer_id == marker.header.producer_id &&
           found->second.epoch == marker.header.producer_epoch;
  };
  std::uint32_t number = last_transactions_[{place, marker.header.producer_id}];
  for (const History::OffsetWrite& write : history_.offset_writes) {
    if (controller::is_internal_topic(place.first) && write.commit.ended != 0 && is_its(write.transaction))
      number = write.transaction;
  }
  if (!is_its(number)) return;
  const History::ProducerEpoch& transaction = history_.epochs.at(number);
  if ((marker.commits ? history_.transactions[number - 1].ending : transaction.abort_asked) == 0)
    excuse_transactions("before transaction version 2, a late request can end the next transaction",
                        transaction.client);
}

void ExcuseWatch::see_damage(Gap gap, std::string reason, const Place& place) {
  add({gap, std::move(reason), kAfterDamage, affected_place(place)});
}

void ExcuseWatch::see_loaded_offset(const Place& place, const std::string& group) {
  add({Gap::intervention, "a loaded file has set an offset of '" + group + "'",
       kAfterFalseOffset | AnomalyKinds(Kind::position), place, group});
}

void ExcuseWatch::see_moved_subscription(Gap gap, const std::string& reason, const Place& place,
                                         const std::string& name) {
  add({gap, reason, kOfSubscriptions, place, name});
  // The model of positions relies on what the other subscriptions have delivered.
  add({gap, reason, AnomalyKinds(Kind::position), place});
}

// A leader takes the batch of a simulated producer for a retry of what its namesake has written.
void ExcuseWatch::add_shared_identities(std::vector<Excuse>& all) const {
  for (const auto& [identity, at] : foreign_identities_) {
    const auto& [place, producer_id, name] = identity;
    for (const History::Client& client : history_.clients) {
      const bool shares_it = producer_id < 0 ? client.publishes && client.name == name
                                             : client.producer_ids.contains(producer_id);
      if (!shares_it || client.origin != History::Origin::simulated) continue;
      all.push_back({.gap = Gap::intervention,
                     .reason = "another writer has used the identity of '" + client.name + "'",
                     .kinds = kAfterFalseWrite | kAfterFalseOutcome,
                     .place = place,
                     .at = at});
    }
  }
}

std::vector<Excuse> ExcuseWatch::all() const {
  std::vector<Excuse> all;
  for (const auto& [excuse, at] : first_moments_) all.emplace_back(excuse).at = at;
  for (const auto& [at, excuse] : unanswered_) all.emplace_back(excuse).at = at;
  add_shared_identities(all);
  return all;
}

}  // namespace wt::harness::check
