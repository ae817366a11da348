#include "harness/replay/fuzzer/draft.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_split.h"
#include "harness/replay/fuzzer/campaign.h"
#include "harness/replay/fuzzer/validity.h"
#include "sim/controller/requests.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::array;
using cluster::json::object;

void add_waiting_rules(Draft& draft) {
  for (std::int64_t left = draft.between(0, 3); left > 0; --left) add_drawn_rule(draft);
  for (std::int64_t left = draft.between(0, 2); left > 0; --left) add_drawn_rule(draft, "delay");
}

// What a fault has broken often shows only when clients go on, so work and faults take turns.
void add_act(Draft& draft) {
  for (DrawnClient& client : draft.clients) {
    if (!draft.one_in(4)) take_turn(draft, client);
  }
  for (std::int64_t left = draft.between(1, draft.one_in(4) ? 6 : 3); left > 0; --left) {
    draft.pass(1, 300);
    take_turn(draft, draft.any(draft.clients));
    if (draft.one_in(2)) draft.pass(1, 20);
    draft.any(draft.fault_rows)->strike(draft);
  }
  if (draft.has_coincidences) add_coincidence(draft);
  let_clients_work(draft);
}

// These steps come last and have a stream of their own, so that they displace no other work of a seed.
void add_aftermath(Draft& draft, std::uint64_t seed) {
  const RandomStream main = std::exchange(
      draft.random,
      RandomStream(
          fold64(hash_text(draft.is_replicated ? "campaign.replicated.late" : "campaign.late"), seed)));
  const std::size_t earlier_steps = draft.plan.steps.size();
  for (std::int64_t left = draft.one_in(3) ? draft.between(1, 3) : 0; left > 0; --left) add_takeover(draft);
  if (draft.one_in(8)) let_timers_fire(draft);
  for (DrawnClient& client : draft.clients) {
    if (!client.unfinished.empty()) finish_round(draft, client);
  }
  if (draft.plan.steps.size() > earlier_steps) draft.pass(500, 1'500);
  if (draft.one_in(3)) add_revisit(draft);
  draft.random = main;
}

object draw_minority(Draft& draft) {
  const cluster::ClusterOptions& options = draft.plan.options;
  object down;
  if (draft.one_in(3)) down["silent"] = true;
  if (!draft.one_in(5)) down["broker"] = array(1, draft.broker());
  // The others must be a write quorum and have every entry, or the judge would start this one too.
  if (options.bookies > std::max(2, options.write_quorum) && options.ack_quorum > 1)
    down["bookie"] = array(1, draft.has_wiped_bookie ? 1 : draft.between(1, options.bookies));
  if (options.controllers > 2 && !draft.one_in(4))
    down["controller"] = array(1, controller::kFirstControllerId + draft.between(0, options.controllers - 1));
  return down;
}

void add_judge(Draft& draft) {
  object call{{"do", "judge"}, {"allow_zombie", true}};
  if (draft.one_in(4)) call["keep_down"] = draw_minority(draft);
  scenario::Step& judge = draft.add(std::move(call));
  // After five minutes leaders go back where they were, which would cure an owner that is stuck. But a
  // classic member waits as long for a lost JoinGroup.
  const auto is_classic = [](const DrawnClient& client) { return client.group.starts_with("classic"); };
  if (draft.has_pulsar && std::ranges::none_of(draft.clients, is_classic)) judge.within_ms = 280'000;
}

Trial drawn_trial(std::uint64_t seed, bool is_replicated) {
  Draft draft{RandomStream(fold64(hash_text(is_replicated ? "campaign.replicated" : "campaign.plan"), seed)),
              is_replicated};
  draft.plan.cluster["seed"] = seed;
  choose_client_rows(draft);
  draw_cluster(draft);
  choose_fault_rows(draft);
  add_waiting_rules(draft);
  for (const ClientRow* const row : draft.client_rows) add_drawn_client(draft, *row);
  for (std::int64_t left = draft.between(0, 1); left > 0; --left)
    add_drawn_client(draft, *draft.any(draft.client_rows));
  for (std::int64_t left = draft.between(1, 4); left > 0; --left) {
    add_act(draft);
    if (left > 1) add_waiting_rules(draft);
  }
  finish_clients(draft);
  add_aftermath(draft, seed);
  add_judge(draft);
  erase_flawed_steps(draft.plan);
  return {"seed " + std::to_string(seed), std::move(draft.plan)};
}

}  // namespace

std::string Draft::word_of(std::string_view words) {
  const std::vector<std::string> all = absl::StrSplit(std::string(words), ' ');
  return any(all);
}

bool Draft::has(Needs needs) const {
  switch (needs) {
    case Needs::shared_log:
      return !is_replicated;
    case Needs::replicated_log:
      return is_replicated;
    case Needs::losses:
      return permits_losses;
    case Needs::pulsar:
      return has_pulsar;
    case Needs::pulsar_schemas:
      return has_pulsar_schemas;
    case Needs::bookies:
      return plan.cluster.contains("bookies");
    case Needs::quorum:
      return plan.cluster.contains("controllers");
    case Needs::registry:
      return has_registry;
    case Needs::members_on_shared_log:
      return has_members && !is_replicated;
    case Needs::share_group:
      return has_share_group;
    case Needs::transactions:
      return has_transactions;
    case Needs::pulsar_compaction:
      return has_pulsar_compaction;
    case Needs::nothing:
      break;
  }
  return true;
}

Draft::Place Draft::first_place() {
  const Place& drawn = any(places);
  return drawn.first == places.front().first ? drawn : places.front();
}

std::int64_t Draft::timestamp_ms() {
  const std::int64_t since_ms = one_in(2) ? 0 : std::max<std::int64_t>(0, elapsed_ms - 1'000);
  // On a coarse grid, times meet each other and the records inside a batch.
  const std::int64_t coarse_ms = between(since_ms, elapsed_ms + 250) / 250 * 250;
  return to_ms(plan.options.epoch_ns) + coarse_ms + between(0, 2);
}

scenario::Step& Draft::add(object call) {
  scenario::Step& step = plan.steps.emplace_back();
  step.call = std::move(call);
  return step;
}

void Draft::in_background(object call) {
  scenario::Step& step = add(std::move(call));
  step.background = step.may_fail = true;
  step.name = "step " + std::to_string(plan.steps.size());
}

void Draft::pass(std::int64_t least_ms, std::int64_t most_ms) {
  const std::int64_t ms = between(least_ms, most_ms);
  elapsed_ms += ms;
  add({{"do", "advance"}, {"ms", ms}});
}

object& Draft::cluster_map(const char* name) {
  return plan.cluster.emplace(name, object()).first->value().as_object();
}

Trial random_trial(std::uint64_t seed) {
  return drawn_trial(seed, false);
}

Trial replicated_trial(std::uint64_t seed) {
  return drawn_trial(seed, true);
}

}  // namespace wt::harness::fuzzer
