#include "harness/check/judge/ending.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/check/judge/replica_checks.h"
#include "sim/cluster/storage_services.h"
#include "sim/controller/names.h"

namespace wt::harness::scenario {
namespace {

using cluster::json::object;

constexpr DurationNs kLook_ns = 100 * kMillisecond_ns;
constexpr DurationNs kRarestLook_ns = 5 * kSecond_ns;

}  // namespace

Ending::Ending(Stage& stage, const clients::History& history, clients::Audit known, DurationNs patience_ns)
    : stage_(stage),
      cluster_(stage.cluster()),
      history_(history),
      audit_(std::move(known)),
      patience_ns_(patience_ns) {}

void Ending::update_audit(clients::Audit known) {
  known.all = std::move(audit_.all);
  known.committed = std::move(audit_.committed);
  known.log_starts = std::move(audit_.log_starts);
  known.drained = std::move(audit_.drained);
  known.progress = std::move(audit_.progress);
  known.acknowledged = std::move(audit_.acknowledged);
  known.share_groups = std::move(audit_.share_groups);
  known.moved_share_groups = std::move(audit_.moved_share_groups);
  audit_ = std::move(known);
  note_losses(cluster_, audit_);
  // No client knows what is written into an internal topic.
  cluster_.image()->for_each_topic([this](const controller::TopicState& topic) {
    if (controller::is_internal_topic(topic.name)) audit_.deleted.insert(topic.name);
  });
}

void Ending::note_ends() {
  each_partition([this](const std::string& topic, std::int32_t number) {
    ends_[{topic, number}] = cluster_.partition(topic, number)->hw;
  });
}

void Ending::each_partition(const std::function<void(const std::string&, std::int32_t)>& visit) {
  const controller::ImagePtr image = cluster_.image();
  if (image == nullptr) return;
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (controller::is_internal_topic(topic.name)) return;
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) visit(topic.name, number);
  });
}

clients::LossEffects Ending::losses() {
  note_losses(cluster_, audit_);
  return clients::effects_of_losses(history_, audit_);
}

bool Ending::has_lost_committed_records() {
  note_losses(cluster_, audit_);
  const auto was_committed = [](const clients::LostRange& range) {
    return range.begin < range.committed_end;
  };
  return std::ranges::any_of(audit_.losses,
                             [&](const auto& log) { return std::ranges::any_of(log.second, was_committed); });
}

bool Ending::wait(const std::function<std::string()>& obstacle) {
  const Kernel& kernel = cluster_.kernel();
  const TimeNs limit_ns = deadline_ns();
  while (!kernel.finding() && kernel.now() < limit_ns) {
    start_brokers(Minority());
    awaited_ = obstacle();
    if (awaited_.empty()) return true;
    const TimeNs before_ns = kernel.now();
    look_away(limit_ns);
    if (kernel.now() == before_ns) break;  // The cluster has been stopped.
  }
  return false;
}

void Ending::look_away(TimeNs limit_ns) {
  const DurationNs waited_ns = patience_ns_ - (limit_ns - cluster_.kernel().now());
  stage_.pass(std::clamp(waited_ns / 8, kLook_ns, kRarestLook_ns));
}

bool Ending::start_brokers(const Minority& except) {
  bool any = false;
  for (const std::int32_t broker : cluster_.broker_ids()) {
    if (except.brokers.contains(broker)) continue;
    if (cluster_.status(broker) == cluster::BrokerStatus::down ||
        cluster_.broker(broker)->follower().unregistered() ||
        (cluster_.storage().runs_with_overrides(broker) && !cluster_.broker(broker)->follower().ready())) {
      stage_.execute(object{{"do", "restart_broker"}, {"broker", broker}});
      any = true;
    }
  }
  return any;
}

std::vector<std::string> Ending::client_names() const {
  std::vector<std::string> names;
  names.reserve(stage_.clients().all().size());
  for (const auto& [name, client] : stage_.clients().all()) names.push_back(name);
  return names;
}

std::vector<clients::History::Client> Ending::living() {
  std::map<std::string, const clients::History::Client*> latest;  // a name may have been used before
  for (const clients::History::Client& known : history_.clients) {
    if (known.origin == clients::History::Origin::simulated) latest[known.name] = &known;
  }
  std::vector<clients::History::Client> out;
  for (const std::string& name : client_names()) out.push_back(*latest.at(name));
  return out;
}

object Ending::outcome_of(const object& request) {
  const std::string response = request.contains("get") ? stage_.query(request) : stage_.execute(request);
  return cluster::is_result(response) ? object() : cluster::parse_answer(response);
}

std::optional<std::map<std::string, object>> Ending::tell_all(const Group& group, const char* word) {
  std::map<std::string, object> answers;
  std::map<std::string, std::uint64_t> pending;
  for (const std::string& name : group.members) {
    answers[name] = outcome_of(object{{"do", word}, {"client", name}});
    if (const auto* const operation = answers[name].if_contains("pending"))
      pending[name] = operation->to_number<std::uint64_t>();
  }
  const auto unanswered = [&] {
    const auto one =
        std::ranges::find_if(pending, [this](const auto& its) { return !stage_.answered(its.second); });
    return one == pending.end() ? ""
                                : absl::StrCat("the ", word, " of client ", one->first, " does not return");
  };
  if (!wait(unanswered)) return std::nullopt;
  for (const auto& [name, operation] : pending)
    answers[name] = outcome_of(object{{"get", "operation"}, {"id", operation}});
  return answers;
}

bool Ending::has_read_all(const std::string& id, const Group& group, const clients::LossEffects& effects,
                          std::set<clients::History::Place> done) {
  const object state = cluster::parse_answer(stage_.query(object{{"get", "group"}, {"group", id}}));
  if (const auto* offsets = state.if_contains("offsets")) {
    for (const auto& offset : offsets->as_array()) {
      const auto* lag = offset.as_object().if_contains("lag");
      if (lag == nullptr || lag->to_number<std::int64_t>() != 0) continue;
      done.emplace(offset.at("topic").as_string().c_str(), offset.at("partition").to_number<std::int32_t>());
    }
  }
  bool all = true;
  each_partition([&](const std::string& topic, std::int32_t number) {
    if (!effects.is_intact({topic, number}) || !group.topics.contains(topic)) return;
    // A step in the background may still be moving leaders, and a log that is not open looks empty.
    const auto view = cluster_.partition(topic, number);
    if (view && view->writable && (view->log_start >= view->hw || done.contains({topic, number}))) return;
    all = false;
    awaited_ = absl::StrCat("the group '", id, "' has not reached the end of ", topic, "-", number);
  });
  return all;
}

}  // namespace wt::harness::scenario
