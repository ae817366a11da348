// Random plans: clients that do what applications do, while anything may happen to the cluster.
#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <vector>

#include "harness/campaign/campaign.h"
#include "harness/campaign/extensions.h"
#include "harness/campaign/share_plan.h"
#include "harness/campaign/storage_plan.h"
#include "sim/faults/points.h"
#include "sim/faults/rules.h"
#include "sim/kernel/random.h"

namespace wt::harness::campaign {
namespace {

using cluster::json::array;
using cluster::json::object;
using scenario::Scenario;
using scenario::Step;

constexpr std::int32_t kBrokers = 3;
constexpr std::int64_t kMostActs = 4;

// The clients of a random plan use no schemas, so a rule at a point for schemas would never act.
const std::vector<FaultPoint>& plan_points() {
  static const std::vector<FaultPoint> points = [] {
    std::vector<FaultPoint> reachable;
    for (const FaultPoint& point : kFaultPoints) {
      if (point.log == NeededLog::replicated) continue;              // replicated_plan.cc adds these.
      if (point.controllers == NeededControllers::quorum) continue;  // quorum_plan.cc adds these.
      if (!point.name.starts_with("registry.") && !point.name.starts_with("pulsar.schema."))
        reachable.push_back(point);
    }
    return reachable;
  }();
  return points;
}

// What a trouble may be. A plan has some of them only.
enum class Trouble : std::uint8_t {
  rule,
  crash,
  stop,
  sleep,
  move_leaders,
  move_coordinator,
  controller,
  network,
  port,
  client_comes,
  client_dies,
  client_sleeps,
  client_is_given_up,
};
constexpr std::uint64_t kTroubles = 13;

constexpr const char* kPassingErrors[] = {"COORDINATOR_NOT_AVAILABLE", "NOT_LEADER_OR_FOLLOWER",
                                          "REQUEST_TIMED_OUT", "NETWORK_EXCEPTION"};
// Groups, each with the protocol of that name.
constexpr const char* kClassic = "classic";
constexpr const char* kModern = "modern";
constexpr const char* kSubscriptionTypes[] = {"Exclusive", "Shared", "Failover", "Key_Shared"};
constexpr const char* kSoleAccess[] = {"Exclusive", "ExclusiveWithFencing"};
// On the way of Pulsar's messages and acknowledgements.
constexpr const char* kPulsarWays[] = {"pulsar.", "pulsar.", "metadata.", "append."};
constexpr const char* kCleanerWays[] = {"clean.", "objects.", "metadata."};
// What the clients of a plan ask for.
constexpr const char* kRequests[] = {"Produce",         "Fetch",
                                     "Metadata",        "FindCoordinator",
                                     "InitProducerId",  "AddPartitionsToTxn",
                                     "EndTxn",          "JoinGroup",
                                     "SyncGroup",       "Heartbeat",
                                     "TxnOffsetCommit", "AddOffsetsToTxn",
                                     "OffsetCommit",    "OffsetFetch",
                                     "ListOffsets",     "ConsumerGroupHeartbeat"};

class Plan {
 public:
  explicit Plan(std::uint64_t seed)
      : random_(fold64(hash_text("campaign.plan"), seed)),
        seed_(seed),
        with_pulsar_(fold64(hash_text("campaign.pulsar"), seed) % 4 == 0),
        with_pulsar_acks_(with_pulsar_ && fold64(hash_text("campaign.pulsar.acks"), seed) % 3 == 0),
        with_compaction_(with_pulsar_ && fold64(hash_text("campaign.pulsar.compaction"), seed) % 3 == 0) {}

  Scenario make() {
    acts_ = random_.between(1, kMostActs);
    choose_cluster();
    storage_.choose_options(plan_.cluster);
    add_all(storage_.start());
    choose_topics();
    plan_.options = *scenario::options_of(plan_.cluster);
    // Few kinds of troubles in one plan, so that one of them meets another of its kind.
    for (Trouble& kind : troubles_) kind = static_cast<Trouble>(random_.below(kTroubles));
    lay_traps();
    choose_clients();
    make_trouble();
    // What a trouble has broken often shows only when clients go on afterwards, and the next one meets a
    // cluster with a past. Beginning and judging cost more than such an act.
    for (std::int64_t act = 1; act < acts_; ++act) {
      pass(random_.between(1, one_in(4) ? 12'000 : 2'000));
      lay_traps();
      for (const auto& [name, operations] : work_) {
        if (!one_in(4)) perform(name, operations);
      }
      make_trouble();
    }
    pass(one_in(3) ? 12'000 : 1'000);  // enough for a broker that stands still to lose its place, or not
    if (with_compaction_) add_late_reader();
    Step& judge = add({{"do", "judge"}, {"allow_zombie", true}});
    // After five minutes leaders go back where they were, which would cure an owner that is stuck.
    // But as long as that a classic member waits for a JoinGroup that was lost.
    const auto is_classic = [](const auto& member) { return member.first == kClassic; };
    if (with_pulsar_ && std::ranges::none_of(groups_, is_classic)) judge.within_ms = 200'000;
    return std::move(plan_);
  }

 private:
  bool one_in(std::uint64_t times) { return random_.below(times) == 0; }
  template <class Items>
  const auto& any(const Items& items) {
    return items[random_.below(std::size(items))];
  }

  Step& add(object call) {
    Step& step = plan_.steps.emplace_back();
    step.call = std::move(call);
    return step;
  }
  void try_to(object call) { add(std::move(call)).may_fail = true; }
  void add_all(StoragePlan::Calls calls) {
    for (object& call : calls) {
      const bool is_rule = call.at("do") == "add_rule";  // It may stay without a hit.
      add(std::move(call)).may_fail = is_rule;
    }
  }
  void in_background(object call) {
    Step& step = add(std::move(call));
    step.background = step.may_fail = true;
    step.name = "step " + std::to_string(plan_.steps.size());
  }
  void pass(std::int64_t ms) { add({{"do", "advance"}, {"ms", ms}}); }

  // Faults that wait for clients.
  void lay_traps() {
    for (std::uint64_t i = random_.below(3); i > 0; --i) add_rule();
    for (std::uint64_t i = random_.below(4); i > 0; --i) add_rule("delay");
    if (with_pulsar_acks_ && one_in(2)) add_rule_at(point_on("pulsar.txn."));
    if (with_compaction_ && one_in(2)) add_rule_at(point_on("pulsar.compaction."));
  }
  // … and those that come while these are at work.
  void make_trouble() {
    for (std::int64_t i = random_.between(1, one_in(4) ? 8 : 3); i > 0; --i) {
      pass(random_.between(1, 300));
      add_all(storage_.fault());
      if (with_compaction_ && !one_in(3))
        in_background({{"do", "compact_topic"}, {"topic", places_.front().first}});
      if (with_pulsar_ && one_in(2)) {
        trouble_pulsar();
      } else {
        trouble(one_in(4) ? Trouble::rule : any(troubles_));
      }
    }
  }

  void choose_cluster() {
    object& cluster = plan_.cluster;
    cluster["seed"] = seed_;
    cluster["brokers"] = kBrokers;
    if (!one_in(4)) cluster["real_delays"] = true;
    if (one_in(3)) cluster["crash_by_session"] = true;
    if (one_in(2)) cluster["ready_order"] = one_in(2) ? "random" : "pct";
    if (one_in(2)) cluster["features"] = object{{"transaction.version", random_.between(0, 1)}};
    object configs;
    configs["offsets.topic.num.partitions"] = random_.between(1, 3);
    configs["transaction.state.log.num.partitions"] = random_.between(1, 2);
    configs["group.initial.rebalance.delay.ms"] = 0;
    configs["group.consumer.assignment.interval.ms"] = 0;
    if (one_in(4)) configs["wavetank.first.producer.epoch"] = 32'764;
    cluster["group_configs"] = std::move(configs);
  }

  // Configs with which a cleaner has work within one plan, at times side by side with retention.
  object cleaning() {
    object configs{
        {"cleanup.policy", "compact"}, {"segment.ms", "100"}, {"min.cleanable.dirty.ratio", "0.01"}};
    if (!one_in(3)) return configs;
    configs["cleanup.policy"] = "compact,delete";
    configs["retention.ms"] = std::to_string(random_.between(300, 5'000));
    return configs;
  }

  void choose_topics() {
    const std::int64_t count = one_in(3) ? random_.between(2, 3) : 1;
    for (std::int64_t i = 0; i < count; ++i) {
      const std::string name = "topic-" + std::to_string(i + 1);
      const std::int64_t partitions = random_.between(1, 2);
      object call{{"do", "create_topic"}, {"name", name}, {"partitions", partitions}};
      if (one_in(6)) {
        call["configs"] = cleaning();
        // A cleaner would wait longer than most plans take.
        if (compacted_.empty())
          add({{"do", "set_configs"},
               {"type", "broker"},
               {"configs", object{{"log.cleaner.backoff.ms", "200"}}}});
        compacted_.insert(name);
        plan_.cluster["first_retention_check_ns"] = 200 * kMillisecond_ns;
        plan_.cluster["retention_check_ns"] = 200 * kMillisecond_ns;
      }
      if (with_pulsar_ && !one_in(4)) call["deduplication"] = true;
      if (with_pulsar_ && one_in(3))
        call["properties"] = object{{"kafkaEntryFormat", one_in(3) ? "kafka" : "pulsar_non_batched"}};
      add(std::move(call));
      for (std::int64_t partition = 0; partition < partitions; ++partition)
        places_.emplace_back(name, partition);
    }
  }

  void choose_clients() {
    usual_ = random_.below(4);
    if (with_pulsar_) type_ = any(kSubscriptionTypes);
    const std::int64_t count = one_in(4) ? random_.between(4, 6) : random_.between(2, 3);
    for (std::int64_t i = 0; i < count; ++i) add_client(i == 0 ? random_.below(2) : any_kind());
  }
  std::string id_of_any() { return any(transactions_).first; }
  // Clients of one kind meet more often when there are few others.
  std::uint64_t any_kind() { return one_in(2) ? usual_ : random_.below(4); }
  void add_client(std::uint64_t kind) {
    const std::string name = "client-" + std::to_string(clients_.size() + 1);
    clients_.push_back(name);
    if (with_pulsar_ && !one_in(4))
      return clients_.size() == 1 || one_in(4) ? add_publisher(name) : add_subscriber(name);
    switch (kind) {
      case 0:
        return add_producer(name);
      case 1:
        // Now and then two clients think that they are the same one.
        return add_transactional(name, !transactions_.empty() && one_in(3) ? id_of_any() : name);
      case 2:
        return add_reader(name);
      default:
        return add_member(name, one_in(2) ? kClassic : kModern);
    }
  }

  object send(const std::string& name) { return send(name, any(places_)); }
  object send(const std::string& name, const std::pair<std::string, std::int64_t>& place) {
    const auto& [topic, partition] = place;
    object call{{"do", "send"}, {"topic", topic}, {"partition", partition}};
    if (compacted_.contains(topic) || one_in(3)) call["key"] = one_in(2) ? "apple" : "pear";
    array values;
    for (std::int64_t i = random_.between(1, 3); i > 0; --i) values.emplace_back(name + "-%");
    call["value"] = std::move(values);
    return call;
  }
  void run(const std::string& name, const array& operations) {
    work_.emplace_back(name, operations);
    perform(name, operations);
  }
  void perform(const std::string& name, const array& operations) {
    if (!one_in(3)) {
      in_background({{"do", "run_program"},
                     {"client", name},
                     {"rounds", random_.between(1, one_in(4) ? 12 : 4)},
                     {"every_ms", one_in(2) ? random_.between(0, 50) : random_.between(50, 500)},
                     {"operations", operations}});
      return;
    }
    // This one goes on whatever comes of it, and does nothing anew.
    for (const auto& operation : operations) {
      object call = operation.as_object();
      call["client"] = name;
      in_background(std::move(call));
    }
    // What could not be committed is not left open.
    if (operations.front().at("do") == "begin_transaction")
      in_background({{"do", "abort_transaction"}, {"client", name}});
  }
  std::int64_t request_timeout_ms() {
    if (one_in(2)) return random_.between(50, 1'000);
    return one_in(3) ? 30'000 : 2'000;
  }
  // Some producers give up while their last request is still on its way.
  object producer() {
    const std::int64_t patience_ms = request_timeout_ms();
    object options{{"request_timeout_ms", patience_ms}};
    if (patience_ms <= 1'000 && one_in(2)) options["delivery_timeout_ms"] = patience_ms;
    return options;
  }

  void add_producer(const std::string& name) {
    object options = producer();
    if (one_in(5)) options["idempotent"] = false;
    try_to({{"do", "add_client"}, {"name", name}, {"kafka_producer", std::move(options)}});
    array operations;
    for (std::int64_t i = random_.between(1, 3); i > 0; --i) operations.emplace_back(send(name));
    run(name, operations);
  }

  void add_transactional(const std::string& name, const std::string& id) {
    transactions_.emplace_back(id, name);
    object options = producer();
    options["transactional_id"] = id;
    options["transaction_timeout_ms"] = one_in(3) ? 1'000 : 20'000;
    in_background({{"do", "add_client"}, {"name", name}, {"kafka_producer", std::move(options)}});
    array operations;
    operations.emplace_back(object{{"do", "begin_transaction"}});
    for (std::int64_t i = random_.between(1, 3); i > 0; --i) operations.emplace_back(send(name));
    if (one_in(2)) {
      const auto& [topic, partition] = any(places_);
      operations.emplace_back(object{{"do", "send_offset"},
                                     {"group", "group-of-" + name},
                                     {"topic", topic},
                                     {"partition", partition},
                                     {"offset", 1}});
    }
    operations.emplace_back(object{{"do", one_in(4) ? "abort_transaction" : "commit_transaction"}});
    run(name, operations);
  }

  void add_reader(const std::string& name) {
    try_to({{"do", "add_client"},
            {"name", name},
            {"kafka_consumer", object{{"isolation", one_in(3) ? "read_uncommitted" : "read_committed"},
                                      {"request_timeout_ms", request_timeout_ms()}}}});
    array operations;
    for (const auto& [topic, partition] : places_)
      operations.emplace_back(object{{"do", "poll"}, {"topic", topic}, {"partition", partition}});
    run(name, operations);
  }

  void add_member(const std::string& name, const std::string& group) {
    groups_.emplace_back(group, name);
    array topics;
    topics.emplace_back(places_.front().first);
    if (places_.back().first != places_.front().first) topics.emplace_back(places_.back().first);
    try_to({{"do", "add_client"},
            {"name", name},
            {"kafka_consumer", object{{"group", group},
                                      {"topics", std::move(topics)},
                                      {"protocol", group == kClassic ? "classic" : "consumer"},
                                      {"isolation", "read_committed"},
                                      {"session_timeout_ms", 6'000},
                                      {"request_timeout_ms", request_timeout_ms()}}}});
    // What it has read takes a while; or it commits at once.
    if (one_in(2)) {
      run(name, {object{{"do", "commit"}}, object{{"do", "poll"}}});
    } else {
      run(name, {object{{"do", "poll"}}, object{{"do", "commit"}}});
    }
  }

  const std::pair<std::string, std::int64_t>& place_of_pulsar() {
    const auto& place = any(places_);
    return place.first == places_.front().first ? place : places_.front();
  }
  object pulsar_client() {
    return {{"topic", places_.front().first}, {"operation_timeout_ms", request_timeout_ms()}};
  }

  void add_publisher(const std::string& name) {
    object options = pulsar_client();
    options["send_timeout_ms"] = request_timeout_ms();
    // Who is shut out waits in vain for each message: those of several acts would outlast the judge.
    if (acts_ == 1 && one_in(2)) options["access_mode"] = any(kSoleAccess);
    const bool transactional = one_in(3);
    if (transactional) options["transaction_timeout_ms"] = one_in(3) ? 1'000 : 20'000;
    in_background({{"do", "add_client"}, {"name", name}, {"pulsar_producer", std::move(options)}});
    array operations;
    if (transactional) operations.emplace_back(object{{"do", "begin_transaction"}});
    for (std::int64_t i = random_.between(1, 3); i > 0; --i) {
      object call = send(name, place_of_pulsar());
      if (type_ == "Key_Shared" || (with_compaction_ && !one_in(4)))
        call["key"] = one_in(2) ? "apple" : "pear";
      operations.emplace_back(std::move(call));
    }
    if (transactional)
      operations.emplace_back(object{{"do", one_in(3) ? "abort_transaction" : "commit_transaction"}});
    run(name, operations);
  }

  void add_subscriber(const std::string& name) {
    const std::string type = one_in(4) ? any(kSubscriptionTypes) : type_;
    object options = pulsar_client();
    options["subscription"] = type;
    options["type"] = type;
    if (one_in(2)) options["receiver_queue_size"] = random_.between(1, 4);
    if (with_compaction_ && !type.ends_with("Shared") && !one_in(4)) options["read_compacted"] = true;
    const bool transactional = with_pulsar_acks_ && !one_in(4);
    if (transactional) options["transaction_timeout_ms"] = one_in(3) ? 1'000 : 20'000;
    in_background({{"do", "add_client"}, {"name", name}, {"pulsar_consumer", std::move(options)}});
    const object poll{{"do", "poll"}};
    object acknowledge{{"do", "acknowledge"}};
    if (!type.ends_with("Shared") && one_in(2)) acknowledge["cumulative"] = true;
    if (transactional) return acknowledge_in_transactions(name, acknowledge);
    // It stops in the middle of a batch. No program could: that would wait for ever when nothing is left.
    if (one_in(3)) {
      in_background({{"do", "poll"}, {"client", name}, {"count", random_.between(1, 3)}, {"wait_ms", 500}});
      acknowledge["client"] = name;
      return in_background(std::move(acknowledge));
    }
    if (one_in(4)) return run(name, {poll, object{{"do", "negative_acknowledge"}}, poll, acknowledge});
    run(name, one_in(2) ? array{poll, acknowledge} : array{acknowledge, poll});
  }

  void acknowledge_in_transactions(const std::string& name, const object& acknowledge) {
    const object begin{{"do", "begin_transaction"}};
    const object end{{"do", one_in(3) ? "abort_transaction" : "commit_transaction"}};
    // The first transaction may cover only a part of a batch.
    if (one_in(2)) {
      const object some{{"do", "poll"}, {"count", random_.between(1, 3)}, {"wait_ms", 500}};
      for (object call : {some, begin, acknowledge, end}) {
        call["client"] = name;
        in_background(std::move(call));
      }
    }
    run(name, {begin, object{{"do", "poll"}}, acknowledge, end});
  }

  // A new subscription gets all of the copy that the compactions have left.
  void add_late_reader() {
    object options = pulsar_client();
    options["subscription"] = "table";
    options["read_compacted"] = true;
    in_background({{"do", "add_client"}, {"name", "table"}, {"pulsar_consumer", std::move(options)}});
  }

  // Consumers come, records are deleted under them, and their topic is unloaded, of which a broker may not
  // hear.
  void trouble_pulsar() {
    if (one_in(3)) return add_client(any_kind());
    const auto& [topic, partition] = place_of_pulsar();
    if (one_in(8)) {
      try_to({{"do", "add_client"}, {"name", "admin"}, {"kafka_admin", object()}});
      return in_background({{"do", "delete_records"},
                            {"client", "admin"},
                            {"topic", topic},
                            {"partition", partition},
                            {"offset", random_.between(1, 4)}});
    }
    // What this owner asks of the store for a new client arrives when the next owner is at work.
    if (one_in(3)) {
      try_to({{"do", "add_rule"},
              {"point", one_in(2) ? "metadata.cas" : "metadata.list"},
              {"action", "delay"},
              {"nth", random_.between(1, 2)},
              {"delay_ms", random_.between(200, 900)}});
      add_client(any_kind());
      pass(random_.between(10, 150));
    }
    if (one_in(3))
      try_to({{"do", "clog"}, {"from", "controller"}, {"to", "broker-" + std::to_string(broker())}});
    in_background({{"do", "move_leaders"}, {"topic", topic}, {"reopen", one_in(3)}});
  }

  std::int64_t broker() { return random_.between(1, kBrokers); }
  std::string node() {
    const std::uint64_t which = random_.below(5 + kBrokers);
    if (which < kBrokers) return "broker-" + std::to_string(which + 1);
    constexpr const char* kOthers[] = {"controller", "metadata-store", "object-store", "metadata-log"};
    return which < kBrokers + 4 ? kOthers[which - kBrokers] : "client-" + any(clients_);
  }
  // Does the one, and after a while perhaps the other; else the end of all troubles does it.
  void for_a_while(object begin, object end) {
    try_to(std::move(begin));
    if (one_in(4)) return;
    pass(random_.between(1, 500));
    try_to(std::move(end));
  }

  void trouble(Trouble kind) {
    switch (kind) {
      case Trouble::rule:
        return add_rule();
      case Trouble::crash: {
        const std::int64_t one = broker();
        return for_a_while({{"do", "crash_broker"}, {"broker", one}},
                           {{"do", "restart_broker"}, {"broker", one}});
      }
      case Trouble::stop:
        return try_to({{"do", "stop_broker"}, {"broker", broker()}});
      case Trouble::sleep: {
        const std::int64_t one = broker();
        return for_a_while({{"do", "pause_broker"}, {"broker", one}},
                           {{"do", "resume_broker"}, {"broker", one}});
      }
      case Trouble::move_leaders:
        return move_leaders();
      case Trouble::move_coordinator: {
        const bool group = transactions_.empty() || (!groups_.empty() && one_in(2));
        if (group && groups_.empty()) return;
        return in_background({{"do", "move_coordinator"},
                              {"type", group ? "group" : "transaction"},
                              {"key", any(group ? groups_ : transactions_).first}});
      }
      case Trouble::controller:
        return for_a_while({{"do", "crash_controller"}}, {{"do", "restart_controller"}});
      case Trouble::network: {
        const bool lost = one_in(2);
        const std::string from = node();
        const std::string to = node();
        return for_a_while({{"do", lost ? "block" : "clog"}, {"from", from}, {"to", to}},
                           {{"do", lost ? "unblock" : "unclog"}, {"from", from}, {"to", to}});
      }
      case Trouble::port: {
        const std::int64_t one = broker();
        return for_a_while({{"do", "close_port"}, {"broker", one}}, {{"do", "open_port"}, {"broker", one}});
      }
      case Trouble::client_comes:
        return add_client(any_kind());
      case Trouble::client_dies:
        return try_to({{"do", "remove_client"}, {"client", any(clients_)}});
      case Trouble::client_sleeps: {
        const std::string one = one_in(4) ? any(clients_) : one_that_shares();
        try_to({{"do", "pause_client"}, {"client", one}});
        if (!one_in(4)) give_up(one);
        if (!one_in(4)) replace(one);
        if (one_in(4)) return;
        pass(random_.between(1, 1'000));
        return try_to({{"do", "resume_client"}, {"client", one}});
      }
      case Trouble::client_is_given_up:
        return give_up(any(clients_));
    }
  }
  void move_leaders() {
    if (one_in(2)) return in_background({{"do", "move_leaders"}, {"reopen", one_in(3)}});
    // Perhaps to where it is: then what the last epoch has begun meets the next one.
    const auto& [topic, partition] = any(places_);
    in_background({{"do", "move_leader"},
                   {"topic", topic},
                   {"partition", partition},
                   {"to", broker()},
                   {"reopen", true}});
  }
  // A client whose place somebody else can take.
  std::string one_that_shares() {
    if (groups_.empty() && transactions_.empty()) return any(clients_);
    const bool member = transactions_.empty() || (!groups_.empty() && one_in(2));
    return any(member ? groups_ : transactions_).second;
  }
  // Somebody else comes to do its work.
  void replace(const std::string& client) {
    const std::string name = "client-" + std::to_string(clients_.size() + 1);
    const auto is_it = [&client](const auto& known) { return known.second == client; };
    const auto member = std::find_if(groups_.begin(), groups_.end(), is_it);
    const auto producer = std::find_if(transactions_.begin(), transactions_.end(), is_it);
    if (member == groups_.end() && producer == transactions_.end()) return add_client(any_kind());
    clients_.push_back(name);
    if (member != groups_.end()) return add_member(name, std::string(member->first));
    add_transactional(name, std::string(producer->first));
  }
  // Its group and the coordinator of its transaction take it for dead.
  void give_up(const std::string& client) {
    for (const auto& [group, member] : groups_) {
      if (member == client) try_to({{"do", "expire_member"}, {"group", group}, {"member", member}});
    }
    for (const auto& [id, producer] : transactions_) {
      if (producer == client) in_background({{"do", "abort_transaction"}, {"transaction", id}});
    }
  }

  // One that lies on the way of their requests, or of the cleaner that follows them.
  const FaultPoint& point_of_clients() {
    std::string_view own_way = with_pulsar_ ? any(kPulsarWays) : "";
    if (!compacted_.empty() && one_in(2)) own_way = any(kCleanerWays);
    if (!own_way.empty()) return point_on(own_way);
    for (;;) {
      const FaultPoint& point = any(plan_points());
      for (const char* const way : {"kafka.", "group.", "txn."}) {
        if (point.name.starts_with(way)) return point;
      }
    }
  }
  const FaultPoint& point_on(std::string_view way) {
    for (;;) {
      const FaultPoint& point = any(plan_points());
      if (point.name.starts_with(way)) return point;
    }
  }
  void add_rule(std::string action = "") {
    add_rule_at(one_in(2) ? any(plan_points()) : point_of_clients(), std::move(action));
  }
  void add_rule_at(const FaultPoint& point, std::string action = "") {
    const std::vector<std::string_view> actions = fault_actions_at(point);
    if (action.empty()) action = one_in(3) ? "delay" : std::string(any(actions));
    object call{{"do", "add_rule"}, {"point", std::string(point.name)}, {"action", action}};
    if (point.name.starts_with("kafka.request.") && !one_in(4)) call["api"] = any(kRequests);
    // Before version 2 of transactions a late EndTxn ends the next one, in reality too: that is no finding.
    const bool is_late = point.name == "kafka.request.received" && (action == "delay" || action == "hold");
    if (is_late && plan_.cluster.contains("features") && (!call.contains("api") || call["api"] == "EndTxn"))
      call["api"] = "Produce";
    if (one_in(2)) {
      call["nth"] = one_in(2) ? 1 : random_.between(1, 30);
    } else {
      call["every"] = random_.between(1, 5);
      call["times"] = random_.between(1, 5);
    }
    if (action.starts_with("answer")) call["error"] = any(kPassingErrors);
    if (action.starts_with("answer") && point.name.starts_with("pulsar.")) call["error"] = "ServiceNotReady";
    if (action == "delay")
      call["delay_ms"] = one_in(3) ? random_.between(1, 100) : random_.between(100, 5'000);
    if (action == "crash_broker") call["to"] = broker();
    Step& step = add(std::move(call));
    step.may_fail = true;
    step.name = "fault " + std::to_string(plan_.steps.size());
  }

  RandomStream random_;
  std::uint64_t seed_;
  StoragePlan storage_{seed_, kBrokers};
  bool with_pulsar_;       // most clients are Pulsar's, on the first topic, and most troubles aim at them
  bool with_pulsar_acks_;  // Most of Pulsar's consumers acknowledge in transactions.
  bool with_compaction_;   // Pulsar's compaction runs on the first topic, and consumers read its copy.
  Scenario plan_;
  std::vector<std::pair<std::string, std::int64_t>> places_;  // topics and partitions
  std::set<std::string> compacted_;                           // topics: each record needs a key there
  std::int64_t acts_ = 1;
  std::array<Trouble, 3> troubles_{};
  std::vector<std::string> clients_;
  std::vector<std::pair<std::string, array>> work_;                // what each of them does
  std::vector<std::pair<std::string, std::string>> groups_;        // with one member each
  std::vector<std::pair<std::string, std::string>> transactions_;  // ids, with one producer each
  std::string type_;         // of the subscription that most consumers have
  std::uint64_t usual_ = 0;  // kind of clients
};

}  // namespace

Scenario basic_plan(std::uint64_t seed) {
  return with_share_consumers(Plan(seed).make(), seed);
}

Scenario extended(Scenario plan, std::uint64_t seed) {
  for (const auto extend : {&with_streams_members, &with_outage, &with_table, &with_administration,
                            &with_zombie, &with_creation, &with_lasting_failure})
    plan = extend(std::move(plan), seed);
  return plan;
}

Trial random_trial(std::uint64_t seed) {
  return {"seed " + std::to_string(seed), extended(basic_plan(seed), seed)};
}

}  // namespace wt::harness::campaign
