#include "harness/check/judge/progress_check.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_losses.h"
#include "harness/core/text/text.h"
#include "sim/broker/settings.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/transactions.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/controller/names.h"
#include "sim/kafka/transactions/settings.h"
#include "sim/pulsar/transactions/strays.h"

namespace wt::harness::scenario {
namespace {

using cluster::json::array;
using cluster::json::object;

constexpr std::int64_t kCanaryTimeout_ms = 2'000;

// Each bound adds up the timeouts that can run out one after the other in its stage.
struct ProgressBounds {
  ProgressBounds(const cluster::Cluster& cluster, const ProgressDemand& demand) {
    const cluster::ClusterOptions& options = cluster.options();
    const config::Resolver file(cluster.broker_file());
    const controller::FollowerOptions follower;
    const controller::quorum::VoterOptions voter;
    const DurationNs store_ns = stream::StorageOptions().call_timeout_ns;
    // An election can split its votes, and a broker may try every silent controller after a lost poll.
    const DurationNs election_ns =
        options.controllers > 1 ? 3 * (voter.fetch_timeout_ns + 2 * voter.election_timeout_ns) : 0;
    const DurationNs search_ns =
        (1 + std::ssize(demand.down.controllers)) * (follower.fetch_wait_ns + follower.call_timeout_ns);
    membership_ns =
        demand.longest_delay_ns + election_ns + search_ns + options.broker_session_timeout_ns + store_ns;
    // The former epoch and the new one may each wait for a lost call, and for each silent bookie.
    leader_ns = demand.longest_delay_ns + 2 * (1 + std::ssize(demand.down.bookies)) * store_ns;
    // A canary needs several logs in turn, each of which may meet a silent bookie for the first time.
    service_ns = broker::PeerOptions().timeout_ns + 2 * leader_ns;
    if (options.replicated)
      service_ns = saturating_add(service_ns, from_ms(file.get(config::broker::kReplicaLagTimeMaxMs)));
    transaction_check_ns =
        from_ms(file.get(config::broker::kTransactionAbortTimedOutTransactionCleanupIntervalMs));
    if (options.pulsar) transaction_check_ns = std::max(transaction_check_ns, 2 * pulsar::kStrayCheck_ns);
  }

  DurationNs membership_ns;
  DurationNs leader_ns;
  DurationNs service_ns;
  DurationNs transaction_check_ns;
};

class ProgressCheck {
 public:
  ProgressCheck(Stage& stage, const ProgressDemand& demand)
      : stage_(stage), cluster_(stage.cluster()), demand_(demand), bounds_(cluster_, demand) {}

  ProgressVerdict run() {
    if (require("membership", bounds_.membership_ns, [this] { return missing_membership(); }) &&
        require("leader", bounds_.leader_ns, [this] { return missing_leader(); }) && serves_canaries())
      ends_transactions();
    for (const Canary& canary : canaries_)
      stage_.execute({{"do", "remove_client"}, {"client", canary.client}});
    if (!unavailable_.empty()) {
      verdict_.left_out.push_back("Progress " + minority_phrase(demand_.down) +
                                  " is not judged for the coordinators and for " +
                                  clients::name_list(unavailable_) + ", for lack of replicas.");
    }
    return std::move(verdict_);
  }

 private:
  using Place = clients::History::Place;
  struct Canary {
    std::string client;
    std::string task;
    std::string partition;  // The only one that it needs besides the canaries' own.
    object response;
    bool needs_coordinators = false;
  };

  static std::string name_of(const Place& place) { return absl::StrCat(place.first, "-", place.second); }
  bool is_up(std::int32_t broker) const { return broker >= 0 && !demand_.down.brokers.contains(broker); }

  // `missing` returns what is still awaited, or an empty text.
  bool require(const char* name, DurationNs bound_ns, const std::function<std::string()>& missing) {
    const Kernel& kernel = cluster_.kernel();
    const TimeNs start_ns = kernel.now();
    DurationNs limit_ns = bound_ns;
    // A late shutdown or unregistration is an injected fault, but a broker that keeps ending is not.
    std::size_t excuses = cluster_.broker_ids().size();
    while (!kernel.finding()) {
      const DurationNs waited_ns = kernel.now() - start_ns;
      if (demand_.start_brokers() && excuses > 0) {
        --excuses;
        limit_ns = saturating_add(bound_ns, waited_ns + bounds_.membership_ns);
      }
      const std::string what = missing();
      if (what.empty()) return true;
      if (waited_ns >= limit_ns) {
        verdict_.stage = name;
        verdict_.problem = absl::StrCat("after ", to_ms(waited_ns), " ms ", minority_phrase(demand_.down),
                                        ", ", printable(what));
        break;
      }
      stage_.pass(std::min(std::max(waited_ns / 8, 100 * kMillisecond_ns), limit_ns - waited_ns));
    }
    return false;
  }

  std::string missing_membership() const {
    const cluster::Controllers::Slot* const active = cluster_.controllers().current_slot();
    if (active == nullptr || demand_.down.controllers.contains(active->id) || !active->controller->active())
      return "no controller is active";
    const controller::ImagePtr image = cluster_.image();
    for (const std::int32_t id : cluster_.broker_ids()) {
      if (!is_up(id)) {
        if (image->broker(id) != nullptr && !image->broker(id)->fenced)
          return absl::StrCat("broker ", id, " is not fenced");
      } else if (!image->is_active(id) || !cluster_.accepts(id)) {
        return absl::StrCat("broker ", id, " does not serve");
      } else if (cluster_.broker(id)->image().end_offset() < image->end_offset()) {
        return absl::StrCat("broker ", id, " has old metadata");
      }
    }
    return "";
  }

  // Kafka elects only a replica that has all committed records, and commits only with enough replicas.
  bool can_serve(const controller::TopicState& topic, const controller::PartitionState& state) const {
    const auto up = [this](std::int32_t broker) { return is_up(broker); };
    const std::int64_t wanted =
        broker::partition_settings(*cluster_.image(), topic, state.replicas.front()).min_in_sync;
    if (std::ranges::count_if(state.replicas, up) <
        std::min<std::int64_t>(wanted, std::ssize(state.replicas)))
      return false;
    if (!cluster_.options().replicated) return true;
    if (!state.isr.empty()) return std::ranges::any_of(state.isr, up);
    return state.elr.empty() ? is_up(state.last_leader) : std::ranges::any_of(state.elr, up);
  }
  // Returns the partitions that must serve, and notes the others.
  std::vector<Place> available_partitions() {
    std::vector<Place> places;
    const controller::ImagePtr image = cluster_.image();
    image->for_each_topic([&](const controller::TopicState& topic) {
      for (std::int32_t index = 0; index < topic.partition_count(); ++index) {
        if (can_serve(topic, *topic.partition(index))) {
          places.emplace_back(topic.name, index);
        } else {
          unavailable_.insert(name_of({topic.name, index}));
        }
      }
    });
    // An internal topic needs a registered broker for each of its replicas.
    for (const std::string_view topic :
         {std::string_view(kafka::kOffsetsTopic), std::string_view(kafka::kTransactionsTopic)}) {
      if (image->topic(topic) == nullptr &&
          std::ssize(image->brokers()) < std::min(3, cluster_.options().brokers))
        unavailable_.emplace(topic);
    }
    return places;
  }
  bool can_coordinate() {
    available_partitions();
    return unavailable_.empty() && !demand_.has_lost_committed_records();
  }

  std::string missing_leader() {
    for (const Place& place : available_partitions()) {
      const cluster::PartitionView view = *cluster_.partition(place.first, place.second);
      if (!is_up(view.leader) || !view.writable) return name_of(place) + " is not writable";
    }
    return "";
  }

  // The client repeats its operations until they succeed.
  void add_canary(const std::string& task, const char* kind, object options, const array& operations,
                  const std::string& partition = "") {
    const std::string client = absl::StrCat(demand_.canary, "-", canaries_.size());
    const bool is_pulsar = std::string_view(kind).starts_with("pulsar");
    const bool needs_coordinators = partition.empty() || options.contains("transactional_id");
    options[is_pulsar ? "operation_timeout_ms" : "request_timeout_ms"] = kCanaryTimeout_ms;
    stage_.execute({{"do", "add_client"}, {"name", client}, {kind, options}});
    const std::string response =
        stage_.execute({{"do", "run_program"}, {"client", client}, {"operations", operations}});
    canaries_.push_back({client, task, partition, cluster::parse_answer(response), needs_coordinators});
  }
  object canary_send(const Place& place) const {
    return {
        {"do", "send"},
        {"topic", place.first},
        {"partition", place.second},
        {"key", "canary"},
        {"value", array(1, cluster::json::value(absl::StrCat(demand_.canary, "-", canaries_.size(), "-%")))}};
  }
  array canary_transaction(const Place& place) const {
    return {object{{"do", "begin_transaction"}}, canary_send(place), object{{"do", "commit_transaction"}}};
  }
  void add_canaries() {
    const Place own(demand_.canary, 0);
    for (const Place& place : available_partitions()) {
      if (place != own && !controller::is_internal_topic(place.first))
        add_canary("write to " + name_of(place), "kafka_producer", {}, array(1, canary_send(place)),
                   name_of(place));
    }
    if (!can_coordinate()) return;
    const object poll{{"do", "poll"}, {"count", 1}, {"wait_ms", to_ms(kHour_ns)}};
    add_canary("commit a transaction", "kafka_producer", {{"transactional_id", own.first}},
               canary_transaction(own));
    // A marker must also find the leader that stands in for a preferred one.
    for (const Place& place : available_partitions()) {
      if (!controller::is_internal_topic(place.first) &&
          !is_up(cluster_.image()->topic(place.first)->partition(place.second)->preferred_leader()))
        add_canary("commit a transaction in " + name_of(place), "kafka_producer",
                   {{"transactional_id", absl::StrCat(own.first, "-", canaries_.size())}},
                   canary_transaction(place), name_of(place));
    }
    add_canary("read and commit in a group", "kafka_consumer",
               {{"group", own.first},
                {"topics", array(1, cluster::json::value(own.first))},
                {"isolation", "read_committed"}},
               {poll, object{{"do", "commit"}}});
    if (!cluster_.options().pulsar || cluster_.options().replicated) return;
    add_canary("publish a message", "pulsar_producer", {{"topic", own.first}}, array(1, canary_send(own)));
    add_canary("receive and acknowledge a message", "pulsar_consumer",
               {{"topic", own.first}, {"subscription", "canary"}}, {poll, object{{"do", "acknowledge"}}});
  }
  // Returns whether the command is still pending, and otherwise replaces the response with the final one.
  bool is_pending(object& response) const {
    const cluster::json::value* const id = response.if_contains("pending");
    if (id == nullptr) return false;
    if (!stage_.answered(id->to_number<std::uint64_t>())) return true;
    response = cluster::parse_answer(stage_.query({{"get", "operation"}, {"id", *id}}));
    return false;
  }
  std::string missing_topic() {
    if (is_pending(creation_)) return "no topic can be created";
    // A Pulsar client that asks a broker too early takes the topic for one without partitions, for good.
    if (cluster_.image()->topic(demand_.canary) != nullptr) return missing_membership();
    array replicas;
    for (const std::int32_t id : cluster_.broker_ids()) {
      if (is_up(id) && (replicas.empty() || !cluster_.options().single_replica)) replicas.emplace_back(id);
    }
    creation_ = cluster::parse_answer(
        stage_.execute({{"do", "create_topic"}, {"name", demand_.canary}, {"replicas", replicas}}));
    return "no topic can be created";
  }
  std::string missing_canary() {
    const bool has_coordinators = can_coordinate();
    // A late deletion can take a canary's partition away for good.
    std::set<std::string> existing;
    for (const Place& place : available_partitions()) existing.insert(name_of(place));
    for (Canary& canary : canaries_) {
      if (canary.needs_coordinators ? !has_coordinators : unavailable_.contains(canary.partition)) continue;
      if (!canary.partition.empty() && !existing.contains(canary.partition)) continue;
      if (is_pending(canary.response)) return "a new client cannot " + canary.task;
      if (canary.response.contains("error"))
        return "a new client has failed to " + canary.task + ": " +
               cluster::json::serialize(canary.response.at("error"));
    }
    return "";
  }
  bool serves_canaries() {
    if (!require("service", bounds_.service_ns, [this] { return missing_topic(); })) return false;
    add_canaries();
    return require("service", bounds_.service_ns, [this] { return missing_canary(); });
  }

  // Every transaction that is open now ends or times out, so each LSO reaches the present end of its log.
  bool ends_transactions() {
    std::int64_t longest_ms = 0;
    for (const std::string& id : cluster::transactional_ids(cluster_)) {
      if (const auto view = cluster::find_transaction(cluster_, id))
        longest_ms = std::max(longest_ms, view->left_ms.value_or(0));
    }
    std::map<Place, std::int64_t> ends;
    for (const Place& place : available_partitions())
      ends[place] = cluster_.partition(place.first, place.second)->leo;
    const DurationNs bound_ns =
        saturating_add(from_ms(longest_ms) + bounds_.transaction_check_ns, bounds_.service_ns);
    return require("transaction", bound_ns, [this, &ends] {
      std::erase_if(ends, [this](const auto& end) {
        const auto view = cluster_.partition(end.first.first, end.first.second);
        return !view || (view->writable && view->decided >= std::min(end.second, view->leo));
      });
      return ends.empty() || !can_coordinate()
                 ? std::string()
                 : "the LSO of " + name_of(ends.begin()->first) + " stands still";
    });
  }

  Stage& stage_;
  cluster::Cluster& cluster_;
  const ProgressDemand& demand_;
  const ProgressBounds bounds_;
  object creation_;  // The latest response to the creation of the canaries' topic.
  std::vector<Canary> canaries_;
  std::set<std::string> unavailable_;
  ProgressVerdict verdict_;
};

}  // namespace

ProgressVerdict check_progress(Stage& stage, const ProgressDemand& demand) {
  return ProgressCheck(stage, demand).run();
}

}  // namespace wt::harness::scenario
