#include "harness/core/diagnosis/cut_offs.h"

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "sim/broker/broker.h"
#include "sim/kafka/server/context.h"
#include "sim/kernel/refusals.h"
#include "sim/traffic/kafka_requests.h"

namespace wt::harness::diagnosis {

std::optional<Strike> strike_on(const events::FaultHit& hit, std::string_view request, const Kernel& kernel) {
  using enum FaultAction;
  constexpr FaultActions kAfterEffect(answer_after, drop_answer, close_after, kill_client_after, throttle);
  constexpr FaultActions kFinal(drop_request, answer, close, crash, kill_client, expire_member);
  constexpr FaultActions kPostponing(delay, hold, pause, pause_client);
  const FaultAction action = hit.fault.action;
  if (!hit.fault || hit.site.point->phase == FaultPhase::handled || kAfterEffect.has(action))
    return std::nullopt;
  const std::string what =
      absl::StrCat(std::string(request), " at ", moment_text(kernel.now(), kernel.epoch()));
  if (action == drop_request) return Strike{"a fault rule dropped " + what, true};
  if (action == answer) return Strike{"a fault rule refused " + what, true};
  return Strike{absl::StrCat("a fault rule ", kPostponing.has(action) ? "held back " : "cut off ", what, " (",
                             std::string(fault_action_name(action)), ")"),
                kFinal.has(action)};
}

std::string CutOffCommits::Open::text(std::int64_t offset) const {
  return is_of_share_group ? absl::StrCat("its acknowledgement up to offset ", offset - 1)
                           : absl::StrCat("its commit of offset ", offset);
}

// The result has no offsets for any other request.
CutOffCommits::Open CutOffCommits::commit_of(const kafka::RequestContext& request) {
  const wt::traffic::TopicNames names{&request.broker.image()};
  Open open{.server = request.broker.process().id()};
  if (const auto commit = wt::traffic::commit_in(request.request.body, names)) {
    open.group = hash_text(commit->group);
    for (const wt::traffic::Offset& one : commit->offsets)
      open.offsets[subject_key(one.place.first, one.place.second)] = one.offset;
  } else if (const auto share = wt::traffic::share_commit_in(request.request.body, names)) {
    open.group = hash_text(share->group);
    open.is_of_share_group = true;
    for (const auto& [place, ranges] : share->partitions) {
      if (!ranges.empty())
        open.offsets[subject_key(place.first, place.second)] = saturating_add(ranges.back().last_offset, 1);
    }
  }
  return open;
}

void CutOffCommits::on_kafka_arrival(const events::KafkaArrival& event) {
  Open open = commit_of(event.request);
  open_.erase(event.request.connection.id);
  if (open.offsets.empty()) return;
  for (const auto& [partition, offset] : open.offsets) {
    // A share group's acknowledgement does not stand for the earlier ones.
    if (!open.is_of_share_group) cut_offs_.erase({partition, open.group});
  }
  remembered(open_, event.request.connection.id) = std::move(open);
}

void CutOffCommits::on_kafka_response(const events::KafkaResponse& event) {
  const auto answered = open_.extract(event.request.connection.id);
  if (answered.empty()) return;
  const Open& open = answered.mapped();
  for (const wt::traffic::Outcome& outcome :
       wt::traffic::outcomes_in(event.reply.body, {&event.request.broker.image()})) {
    const auto asked = open.offsets.find(subject_key(outcome.place.first, outcome.place.second));
    if (asked == open.offsets.end()) continue;
    const auto& [partition, offset] = *asked;
    if (outcome.error != kafka::ErrorCode::kNone) {
      remembered(cut_offs_, {partition, open.group}) = {
          offset,
          absl::StrCat(open.text(offset), " got ", std::string(kafka::error_name(outcome.error)), at(now())),
          now()};
    } else if (const auto postponed = cut_offs_.find({partition, open.group});
               postponed != cut_offs_.end() && postponed->second.offset == offset) {
      cut_offs_.erase(postponed);
    }
  }
}

void CutOffCommits::on_fault_hit(const events::FaultHit& hit) {
  const auto struck = open_.find(hit.site.connection);
  if (struck == open_.end()) return;
  const Open& open = struck->second;
  bool is_final = false;
  for (const auto& [partition, offset] : open.offsets) {
    std::optional<Strike> strike = strike_on(hit, open.text(offset), cluster_.kernel());
    if (!strike) return;
    is_final = strike->is_final;
    remembered(cut_offs_, {partition, open.group}) = {offset, std::move(strike->clause), now(), true};
  }
  if (is_final) open_.erase(struck);
}

void CutOffCommits::on_process_change(const events::ProcessChange& change) {
  if (change.kind != events::ProcessChange::Kind::killed) return;
  const auto is_lost = [&change](const auto& one) { return one.second.server == change.process; };
  for (const auto& one : open_) {
    if (!is_lost(one)) continue;
    for (const auto& [partition, offset] : one.second.offsets) {
      remembered(cut_offs_, {partition, one.second.group}) = {
          offset,
          absl::StrCat(server_name(cluster_.kernel(), change.process), " went down", at(now()),
                       " before it had responded to ", one.second.text(offset)),
          now(), true};
    }
  }
  std::erase_if(open_, is_lost);
}

const CutOffCommits::CutOff* CutOffCommits::beyond(const std::string& group, std::uint64_t partition,
                                                   std::int64_t offset) const {
  const auto found = cut_offs_.find({partition, hash_text(group)});
  return found != cut_offs_.end() && found->second.offset > offset ? &found->second : nullptr;
}

}  // namespace wt::harness::diagnosis
