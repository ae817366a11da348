// How a leader's entries reach its followers and become committed.
#include <algorithm>
#include <functional>
#include <utility>

#include "sim/controller/quorum/voter.h"
#include "sim/kernel/finding.h"
#include "sim/kernel/probe.h"

namespace wt::controller::quorum {
namespace {

constexpr Index kMaxEntriesPerFetch = 100;

}  // namespace

// --- the leader ---

Index Voter::append(BatchPtr batch, ImagePtr image, TimeNs now_ns) {
  WT_INVARIANT(role_ == Role::leader, "quorum.append", "a voter that does not lead appends to its log");
  if (batch != nullptr) output_.milestones.push_back(Milestone::appended);
  state_.log.write(epoch(), std::move(batch), std::move(image));
  respond_to_fetches(now_ns);
  return log().last().position.index;
}

void Voter::on_fetch_request(const Packet& packet, const FetchRequest& request, TimeNs now_ns) {
  if (role_ != Role::leader || packet.epoch != epoch())
    return send(packet.from, FetchResponse(), packet.call);
  Progress& follower = followers_.at(packet.from);
  follower.last_contact_ns = follower.last_fetch_ns = now_ns;
  follower.waiting = packet;
  if (log().contains(request.last) && request.last.index >= follower.matched) {
    follower.matched = request.last.index;
    follower.end_offset = log().at(follower.matched).image->end_offset();
    if (request.last == log().last().position) follower.last_caught_up_ns = now_ns;
    commit_what_a_majority_has();
  }
  respond_to_fetches(now_ns);
}

void Voter::commit_what_a_majority_has() {
  std::vector<Index> ends = {log().last().position.index};
  for (const auto& [follower, progress] : followers_) ends.push_back(progress.matched);
  std::ranges::stable_sort(ends, std::greater<>());
  const Index index = ends[majority() - 1];
  // A majority does not protect an entry of an older epoch: a voter with a newer one could still be elected.
  if (index > log().committed().position.index && log().at(index).position.epoch == epoch()) commit(index);
}

TimeNs Voter::respond_at(const Progress& follower) const {
  return saturating_add(follower.last_fetch_ns, options_.fetch_timeout_ns / 2);
}

void Voter::respond_to_fetches(TimeNs now_ns) {
  for (auto& [follower, progress] : followers_) {
    if (!progress.waiting) continue;
    const auto& request = std::get<FetchRequest>(progress.waiting->body);
    const bool has_news =
        request.last != log().last().position || request.committed < log().committed().position.index;
    if (!has_news && now_ns < respond_at(progress)) continue;
    send(follower, fetch_response(request), progress.waiting->call);
    progress.waiting.reset();
  }
}

FetchResponse Voter::fetch_response(const FetchRequest& request) const {
  FetchResponse response;
  response.accepted = true;
  response.after = request.last;
  response.committed = log().committed().position.index;
  const Position& first = log().first().position;
  if (log().contains(request.last)) {
    const Index end = std::min(log().last().position.index, request.last.index + kMaxEntriesPerFetch);
    for (Index index = request.last.index + 1; index <= end; ++index)
      response.entries.push_back(log().at(index));
  } else if (request.last.index < first.index || request.last.epoch < first.epoch) {
    response.snapshot = log().committed();
  } else {
    response.diverging = log().end_of(request.last.epoch);
  }
  return response;
}

// --- a follower ---

void Voter::fetch() {
  send(leader_, FetchRequest{log().last().position, log().committed().position.index});
}

void Voter::on_fetch_response(const Packet& packet, const FetchResponse& response, TimeNs now_ns) {
  if (role_ != Role::follower || packet.epoch != epoch() || packet.from != leader_) return;
  if (packet.leader != leader_) return become(Role::unattached, kNoVoter, now_ns);
  if (!response.accepted || response.after != log().last().position) return;
  has_fetched_ = true;
  restart_timeout(now_ns);
  WT_PROBE(response.diverging, "quorum.truncates");
  if (response.diverging) {
    state_.log.truncate(std::min(response.diverging->index, log().end_of(response.diverging->epoch).index));
    output_.milestones.push_back(Milestone::truncated);
  } else if (response.snapshot) {
    checker_.on_committed(epoch(), *response.snapshot);
    state_.log.install(*response.snapshot);
    output_.milestones.push_back(Milestone::replicated);
  } else {
    for (const Entry& entry : response.entries) state_.log.copy(entry);
    if (!response.entries.empty()) output_.milestones.push_back(Milestone::replicated);
    commit(std::min(response.committed, log().last().position.index));
  }
  fetch();
}

void Voter::commit(Index index) {
  for (Index next = log().committed().position.index + 1; next <= index; ++next) {
    checker_.on_committed(epoch(), log().at(next));
    state_.log.commit(next);
  }
}

}  // namespace wt::controller::quorum
