#include "harness/check/history/findings.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace wt::clients {
namespace {

std::string scope_text(const Scope& scope) {
  const auto& [topic, partition] = scope.place;
  std::string text = scope.group.empty() ? "" : " for '" + scope.group + "'";
  if (!topic.empty()) absl::StrAppend(&text, " in ", topic);
  if (!topic.empty() && partition != kEveryPartition) absl::StrAppend(&text, "-", partition);
  return text;
}

}  // namespace

void Findings::add(AnomalyKind kind, const Scope& scope, std::string what, const Doubt& doubt) {
  if (std::ranges::count(anomalies_, kind, &Anomaly::kind) > 0) return;
  const auto found = std::ranges::find_if(excuses_, [&](const Excuse& one) {
    return one.kinds.has(kind) && one.at < scope.at && concerns(one, scope);
  });
  if (found != excuses_.end()) return excuse(kind, found->gap, found->reason);
  if (!doubt) return anomalies_.push_back({kind, std::move(what), scope.place.first});
  note_ambiguous(kind);
  has_excused_ = true;
  leave_out(doubt.gap, absl::StrCat("The judge cannot rule out ", check_name(kind), scope_text(scope),
                                    ", because ", std::string(doubt.reason), "."));
}

void Findings::excuse(AnomalyKind kind, Gap gap, const std::string& reason) {
  has_excused_ = true;
  leave_out(gap, "A run has passed despite " + check_name(kind) + ", because " + reason + ".");
}

void Findings::sort_from(std::size_t first) {
  std::ranges::stable_sort(anomalies_.begin() + static_cast<std::ptrdiff_t>(first), anomalies_.end(), {},
                           [](const Anomaly& one) { return anomaly_name(one.kind); });
}

bool Findings::concerns(const Excuse& excuse, const Scope& scope) const {
  const auto& [topic, partition] = excuse.place;
  if (!topic.empty() && topic != scope.place.first) return false;
  if (partition != kEveryPartition && scope.place.second != kEveryPartition &&
      partition != scope.place.second)
    return false;
  if (!excuse.group.empty() && excuse.group != scope.group) return false;
  if (!excuse.client && excuse.transactional_id.empty()) return true;
  for (std::uint32_t client = 0; client < history_->clients.size(); ++client) {
    const bool has_id = !excuse.transactional_id.empty() &&
                        excuse.transactional_id == history_->clients[client].transactional_id;
    if ((has_id || excuse.client == client) && takes_part(client, scope)) return true;
  }
  return false;
}

bool Findings::takes_part(std::uint32_t client, const Scope& scope) const {
  if (scope.client) return scope.client == client;
  const History::Client& one = history_->clients[client];
  // The history does not say which admin client has got a response.
  if (one.is_admin || scope.place.first.empty()) return true;
  const auto is_own = [&](const auto& event) { return event.client == client && event.place == scope.place; };
  if (std::ranges::any_of(history_->writes, is_own)) return true;
  if (one.subscription)
    return one.subscription->topic == scope.place.first &&
           (scope.group.empty() || one.subscription->name == scope.group);
  if (scope.group.empty()) return std::ranges::any_of(history_->reads, is_own);
  return one.group == scope.group || (one.share && one.share->group == scope.group) ||
         std::ranges::any_of(history_->offset_writes, [&](const History::OffsetWrite& write) {
           return write.group == scope.group && is_own(write.commit);
         });
}

}  // namespace wt::clients
