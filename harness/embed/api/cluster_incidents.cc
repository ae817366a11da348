// The incidents and the diagnosis of a cluster, as the public types have them.
#include <algorithm>
#include <array>
#include <utility>

#include "harness/core/diagnosis/trouble.h"
#include "harness/core/text/text.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/embed/api/display.h"
#include "sim/cluster/incident_list.h"
#include "sim/cluster/topic_names.h"
#include "sim/cluster/whole_lists.h"

namespace wavetank {
inline namespace v1 {
namespace {

using SimulatedKind = wt::cluster::IncidentKind;
using DiagnosedKind = wt::harness::diagnosis::Trouble::Kind;

template <class Public, class Internal>
struct KindPair {
  Public published;
  Internal internal;
};

constexpr auto kIncidentKindPairs = std::to_array<KindPair<IncidentKind, SimulatedKind>>({
    {IncidentKind::storage_fence, SimulatedKind::storage_fence},
    {IncidentKind::leader_epoch_fence, SimulatedKind::leader_epoch_fence},
    {IncidentKind::producer_fence, SimulatedKind::producer_fence},
    {IncidentKind::generation_fence, SimulatedKind::generation_fence},
    {IncidentKind::static_member_fence, SimulatedKind::static_member_fence},
    {IncidentKind::pulsar_producer_fence, SimulatedKind::pulsar_producer_fence},
    {IncidentKind::leader_change, SimulatedKind::leader_change},
    {IncidentKind::transaction_commit, SimulatedKind::transaction_commit},
    {IncidentKind::transaction_abort, SimulatedKind::transaction_abort},
    {IncidentKind::loss, SimulatedKind::loss},
    {IncidentKind::fault, SimulatedKind::fault},
    {IncidentKind::refusal, SimulatedKind::refusal},
});
static_assert(kIncidentKindPairs.size() == wt::cluster::kIncidentKinds.size());

constexpr auto kTroubleKindPairs = std::to_array<KindPair<TroubleKind, DiagnosedKind>>({
    {TroubleKind::lost, DiagnosedKind::lost},
    {TroubleKind::leader, DiagnosedKind::leader},
    {TroubleKind::fenced, DiagnosedKind::fenced},
    {TroubleKind::refused, DiagnosedKind::refused},
    {TroubleKind::duplicate, DiagnosedKind::duplicate},
    {TroubleKind::reordered, DiagnosedKind::reordered},
    {TroubleKind::lso, DiagnosedKind::lso},
    {TroubleKind::silent, DiagnosedKind::silent},
    {TroubleKind::repeated, DiagnosedKind::repeated},
    {TroubleKind::aborted, DiagnosedKind::aborted},
    {TroubleKind::group, DiagnosedKind::group},
    {TroubleKind::subscription, DiagnosedKind::subscription},
});
static_assert(kTroubleKindPairs.size() == static_cast<std::size_t>(DiagnosedKind::subscription) + 1);

template <class Public, class Internal, std::size_t kCount>
Public published_kind(const std::array<KindPair<Public, Internal>, kCount>& pairs, Internal kind) {
  return std::ranges::find(pairs, kind, &KindPair<Public, Internal>::internal)->published;
}

// A program can cast any number to a public enumeration.
template <class Public, class Internal, std::size_t kCount>
std::optional<Internal> internal_kind(const std::array<KindPair<Public, Internal>, kCount>& pairs,
                                      Public kind) {
  const auto found = std::ranges::find(pairs, kind, &KindPair<Public, Internal>::published);
  return found == pairs.end() ? std::nullopt : std::optional(found->internal);
}

std::optional<SimulatedKind> wanted_kind(std::optional<IncidentKind> kind) {
  if (!kind) return std::nullopt;
  if (const auto known = internal_kind(kIncidentKindPairs, *kind)) return known;
  throw Error(ErrorCode::invalid_argument, "There is no kind of incident " + detail::printed(*kind) + ".");
}

wt::cluster::IncidentFilter incident_filter(const wt::cluster::Cluster& cluster,
                                            std::optional<SimulatedKind> kind, std::string_view topic) {
  return {.kind = kind, .topic = topic.empty() ? "" : wt::cluster::resolve_topic(cluster, topic)};
}

Incidents incidents_of(const wt::cluster::Cluster& cluster, const wt::cluster::IncidentFilter& filter) {
  wt::cluster::FoundIncidents found = cluster.incidents().find(filter);
  Incidents all{.dropped = found.dropped};
  for (auto& [incident, occurrences] : found.entries) {
    all.items.push_back({.kind = published_kind(kIncidentKindPairs, incident.kind),
                         .time = detail::to_time_point(occurrences.first_ns),
                         .last_time = detail::to_time_point(occurrences.last_ns),
                         .count = occurrences.count,
                         .broker = incident.broker,
                         .topic = std::move(incident.topic),
                         .partition = incident.partition,
                         .client_id = std::move(incident.client_id),
                         .group = std::move(incident.group),
                         .transaction = std::move(incident.transaction),
                         .epoch = incident.epoch,
                         .current_epoch = incident.current_epoch,
                         .api = std::move(incident.api),
                         .error = std::move(incident.error),
                         .point = std::move(incident.point),
                         .action = std::move(incident.action)});
  }
  return all;
}

}  // namespace

std::string detail::printed(IncidentKind kind) {
  const std::optional<SimulatedKind> known = internal_kind(kIncidentKindPairs, kind);
  return known ? std::string(wt::cluster::row_of(*known).name) : std::to_string(static_cast<int>(kind));
}

std::string detail::printed(TroubleKind kind) {
  const std::optional<DiagnosedKind> known = internal_kind(kTroubleKindPairs, kind);
  return known ? wt::harness::diagnosis::name_of(*known) : std::to_string(static_cast<int>(kind));
}

Incidents View::incidents(std::optional<IncidentKind> kind, std::string_view topic) const {
  return incidents_of(impl_.cluster(), incident_filter(impl_.cluster(), wanted_kind(kind), topic));
}

Incidents Cluster::incidents(std::optional<IncidentKind> kind, std::string_view topic) const {
  const auto impl = impl_;
  impl->check_callable(false);
  const std::optional<SimulatedKind> wanted = wanted_kind(kind);
  wt::harness::Session& session = impl->session();
  wt::Status whole;
  auto found = session.look(R"({"get":"incidents"})", [&] {
    const wt::cluster::Cluster& cluster = session.simulated().cluster();
    const wt::cluster::IncidentFilter filter = incident_filter(cluster, wanted, topic);
    Incidents all = incidents_of(cluster, filter);
    whole = wt::cluster::check_incident_list(cluster, filter, all.dropped);
    return all;
  });
  if (!found.ok()) detail::ClusterImpl::raise(found.status());
  detail::ClusterImpl::require_whole_list(whole);
  return *std::move(found);
}

std::vector<Trouble> Cluster::diagnosis() const {
  const auto impl = impl_;
  auto found = detail::display_of(*impl).troubles();
  if (!found.ok()) detail::ClusterImpl::raise(found.status());
  std::ranges::stable_sort(*found, {}, &wt::harness::diagnosis::Trouble::kind);
  std::vector<Trouble> all;
  for (const wt::harness::diagnosis::Trouble& trouble : *found) {
    all.push_back({.kind = published_kind(kTroubleKindPairs, trouble.kind),
                   .text = wt::harness::printable(trouble.text)});
    for (const auto& partition : trouble.partitions) all.back().partitions.push_back(partition.name());
  }
  return all;
}

}  // namespace v1
}  // namespace wavetank
