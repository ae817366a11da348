// A voter's roles and elections. voter_replication.cc has the fetches.
#include "sim/controller/quorum/voter.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/kernel/finding.h"
#include "sim/kernel/probe.h"

namespace wt::controller::quorum {

Voter::Voter(VoterOptions options, DurableState& state, Checker& checker, RandomStream& random, TimeNs now_ns)
    : options_(std::move(options)), state_(state), checker_(checker), random_(random) {
  WT_INVARIANT(options_.voters.size() > 1, "quorum.size", "a quorum has fewer than two voters");
  become(Role::unattached, kNoVoter, now_ns);
}

Voter::Output Voter::take_output() {
  return std::exchange(output_, Output());
}

void Voter::send(VoterId to, Packet::Body body, std::uint64_t call) {
  output_.packets.push_back({id(), to, epoch(), known_leader(), call, std::move(body)});
}

void Voter::become(Role role, VoterId leader, TimeNs now_ns) {
  role_ = role;
  leader_ = leader;
  has_fetched_ = false;
  votes_.clear();
  for (const auto& [follower, progress] : std::exchange(followers_, {})) {
    if (progress.waiting) send(follower, FetchResponse(), progress.waiting->call);
  }
  const DurationNs jitter_ns = from_ms(random_.between(0, to_ms(options_.election_timeout_ns)));
  timeout_ns_ =
      (role == Role::follower ? options_.fetch_timeout_ns : options_.election_timeout_ns) + jitter_ns;
  restart_timeout(now_ns);
}

void Voter::restart_timeout(TimeNs now_ns) {
  campaign_at_ns_ = saturating_add(now_ns, timeout_ns_);
}

void Voter::follow(VoterId leader, TimeNs now_ns) {
  become(Role::follower, leader, now_ns);
  fetch();
}

void Voter::campaign(TimeNs now_ns) {
  if (role_ != Role::leader) ask_for_votes(Role::prospective, now_ns);
}

void Voter::peer_died(VoterId peer, TimeNs now_ns) {
  if (peer == leader_) become(Role::unattached, kNoVoter, now_ns);
}

void Voter::ask_for_votes(Role role, TimeNs now_ns) {
  if (role == Role::candidate) {
    ++state_.epoch;
    state_.voted_for = id();
  }
  become(role, kNoVoter, now_ns);
  votes_.insert(id());
  for (const VoterId other : options_.voters) {
    if (other != id()) send(other, VoteRequest{role == Role::prospective, log().last().position});
  }
}

void Voter::take_office(TimeNs now_ns) {
  become(Role::leader, id(), now_ns);
  checker_.on_elected(id(), epoch(), log());
  output_.milestones.push_back(Milestone::elected);
  // Entries of older epochs can only be committed together with one of this epoch.
  state_.log.write(epoch(), nullptr, nullptr);
  for (const VoterId other : options_.voters) {
    if (other == id()) continue;
    followers_[other].last_contact_ns = now_ns;
    send(other, BeginEpochRequest());
  }
}

void Voter::receive(const Packet& packet, TimeNs now_ns) {
  const auto* const vote = std::get_if<VoteResponse>(&packet.body);
  if (packet.epoch > epoch()) {
    // A voter that only lacked the current epoch is as good a candidate as before.
    const bool asks_again = role_ == Role::prospective && vote != nullptr && packet.leader == kNoVoter;
    state_.epoch = packet.epoch;
    state_.voted_for = kNoVoter;
    become(Role::unattached, kNoVoter, now_ns);
    WT_PROBE(asks_again, "quorum.candidate_of_old_epoch");
    if (asks_again) return campaign(now_ns);
  }
  if (packet.epoch == epoch() && leader_ == kNoVoter && packet.leader != kNoVoter && packet.leader != id())
    follow(packet.leader, now_ns);

  if (vote != nullptr) {
    on_vote_response(packet, *vote, now_ns);
  } else if (const auto* const ballot = std::get_if<VoteRequest>(&packet.body)) {
    on_vote_request(packet, *ballot, now_ns);
  } else if (const auto* const request = std::get_if<FetchRequest>(&packet.body)) {
    on_fetch_request(packet, *request, now_ns);
  } else if (const auto* const response = std::get_if<FetchResponse>(&packet.body)) {
    on_fetch_response(packet, *response, now_ns);
  } else if (std::holds_alternative<BeginEpochRequest>(packet.body)) {
    send(packet.from, BeginEpochResponse(), packet.call);
  }
}

void Voter::on_vote_request(const Packet& packet, const VoteRequest& request, TimeNs now_ns) {
  const bool is_current = packet.epoch == epoch();
  // A leader that asks for votes in its own epoch has resigned or restarted.
  if (is_current && packet.from == leader_) become(Role::unattached, kNoVoter, now_ns);
  bool granted = is_current && request.last >= log().last().position;
  if (request.is_pre_vote) {
    granted = granted && known_leader() == kNoVoter;
  } else {
    granted =
        granted && leader_ == kNoVoter && (state_.voted_for == kNoVoter || state_.voted_for == packet.from);
  }
  if (granted && !request.is_pre_vote) {
    state_.voted_for = packet.from;
    become(Role::unattached, kNoVoter, now_ns);
    output_.milestones.push_back(Milestone::voted);
  }
  send(packet.from, VoteResponse{request.is_pre_vote, granted}, packet.call);
}

void Voter::on_vote_response(const Packet& packet, const VoteResponse& response, TimeNs now_ns) {
  const Role asker = response.is_pre_vote ? Role::prospective : Role::candidate;
  if (packet.epoch != epoch() || role_ != asker || !response.granted) return;
  votes_.insert(packet.from);
  if (votes_.size() < majority()) return;
  if (role_ == Role::prospective) {
    ask_for_votes(Role::candidate, now_ns);
  } else {
    take_office(now_ns);
  }
}

// The leader counts itself, so it needs recent fetches from one voter less than a majority.
TimeNs Voter::resign_at() const {
  std::vector<TimeNs> contacts;
  contacts.reserve(followers_.size());
  for (const auto& [follower, progress] : followers_) contacts.push_back(progress.last_contact_ns);
  std::ranges::stable_sort(contacts, std::greater<>());
  return saturating_add(contacts[majority() - 2], options_.fetch_timeout_ns / 2 * 3);
}

TimeNs Voter::next_deadline() const {
  if (role_ != Role::leader) return campaign_at_ns_;
  TimeNs next_ns = resign_at();
  for (const auto& [follower, progress] : followers_) {
    if (progress.waiting) next_ns = std::min(next_ns, respond_at(progress));
  }
  return next_ns;
}

void Voter::tick(TimeNs now_ns) {
  if (role_ != Role::leader) {
    if (now_ns >= campaign_at_ns_) campaign(now_ns);
  } else if (now_ns >= resign_at()) {
    become(Role::unattached, kNoVoter, now_ns);
  } else {
    respond_to_fetches(now_ns);
  }
}

}  // namespace wt::controller::quorum
