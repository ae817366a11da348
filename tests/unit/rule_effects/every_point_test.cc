// Every action at every fault point changes the course of a workload that passes the point.
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/json_fields.h"
#include "sim/kafka/wire/messages/sasl.h"
#include "sim/kernel/hash.h"
#include "sim/pulsar/wire/command_types.h"
#include "tests/catch.h"
#include "tests/unit/rule_effects/rule_bench.h"

namespace wt::rule_effects {
namespace {

using cluster::BrokerStatus;
using cluster::ClusterOptions;
// A course has hashes of the trace records, the responses to commands and the sizes of the stores.
using Course = std::vector<std::uint64_t>;

// A step is a command without its braces, a number of milliseconds to wait, or "login". Any step may fail.
struct Workload {
  void (*adjust)(ClusterOptions& options);
  std::vector<std::string> steps;
};

const std::string kTopic = R"("create_topic","name":"t","partitions":1)";
const std::string kWrite = R"("write_records","topic":"t","records":[{"key":"k","value":"v"}])";
const std::string kRead = R"("read_records","topic":"t")";
const std::string kMove = R"("move_leaders","topic":"t")";
const std::string kSend = R"("send","client":"p","topic":"t","key":"k","value":["v"])";
const std::string kPoll = R"("poll","client":"c","count":1)";
const std::string kCheckpoint = R"("checkpoint","topic":"t","partition":0)";

void keep(ClusterOptions&) {}
void add_bookies(ClusterOptions& options, const char* profile) {
  if (options.replicated) return;
  options.bookies = 2;
  options.storage_profile = profile;
}
void add_pulsar(ClusterOptions& options) {
  options.pulsar = !options.replicated;
}

// A point is tried with the first workload that passes it, so the cheap ones come first.
const std::vector<Workload>& workloads() {
  static const std::vector<Workload> all = {
      {&keep,
       {R"("create_topic","name":"t","partitions":1,"configs":{"flush.messages":"1"})",
        R"("add_client","name":"p","kafka_producer":{})", kSend,
        R"("add_client","name":"c","kafka_consumer":{})", R"("poll","client":"c","topic":"t","count":1)",
        kCheckpoint, kWrite, kCheckpoint, kWrite, kCheckpoint, kMove, kRead, "300",
        R"("delete_topic","name":"t")", "1000"}},
      {[](ClusterOptions& options) { options.start_stopped = true; },
       {R"("set_latency","from":"controller","to":"metadata-store","base_us":10000)",
        R"("restart_broker","broker":2)", R"("restart_broker","broker":1)", R"("restart_broker","broker":3)",
        R"("restart_controller")", "3000", R"("restart_controller")", "3000"}},
      {[](ClusterOptions& options) { options.registry = true; },
       {R"("registry_request","method":"POST","path":"/subjects/s/versions","body":{"schema":"\"int\""})",
        "100"}},
      {[](ClusterOptions& options) {
         options.security.protocol = cluster::SecurityProtocol::sasl_plaintext;
         options.security.users["user"] = "password";
       },
       {"login"}},
      {&keep,
       {kTopic, R"("add_rule","point":"metadata.cas","action":"lose_answer","topic":"t","every":2,"times":3)",
        kWrite, "12000", R"("add_rule","point":"metadata.cas","action":"lose_answer","topic":"t","nth":3)",
        kWrite, "12000"}},
      {&keep,
       {R"("set_configs","type":"broker","configs":{"log.cleaner.backoff.ms":"100"})",
        R"("create_topic","name":"t","partitions":1,"configs":{"cleanup.policy":"compact","segment.ms":"50"})",
        kWrite, "100", kWrite, "500"}},
      {[](ClusterOptions& options) { add_bookies(options, "BOOKKEEPER_WAL_ONLY"); },
       {kTopic, kWrite, kMove, kRead, "300", R"("delete_topic","name":"t")", "1000"}},
      {[](ClusterOptions& options) { add_bookies(options, "BOOKKEEPER_WAL_ASYNC_OBJECT"); },
       {kTopic, kWrite, "5000"}},
      {&keep,
       {kTopic, kWrite, R"("add_client","name":"c","kafka_consumer":{"group":"g","topics":["t"]})", kPoll,
        R"("commit","client":"c")", "500"}},
      {&keep,
       {kTopic, R"("add_client","name":"p","kafka_producer":{"transactional_id":"x"})",
        R"("begin_transaction","client":"p")", kSend, R"("commit_transaction","client":"p")", "500"}},
      {&keep,
       {kTopic, kWrite, kWrite,
        R"("add_client","name":"c","kafka_share_consumer":{"group":"g","topics":["t"]})", kPoll,
        R"("acknowledge","client":"c")", kPoll, "35000"}},
      {&add_pulsar,
       {kTopic, R"("add_client","name":"p","pulsar_producer":{"topic":"t","schema":{"type":"STRING"}})",
        kSend, R"("add_client","name":"c","pulsar_consumer":{"topic":"t","subscription":"s"})", kPoll,
        R"("negative_acknowledge","client":"c")", kPoll, R"("acknowledge","client":"c")", "100",
        R"("compact_topic","topic":"t")", "100"}},
      {&add_pulsar,
       {kTopic, R"("add_client","name":"p","pulsar_producer":{"topic":"t","transaction_timeout_ms":9000})",
        R"("begin_transaction","client":"p")", kSend, R"("commit_transaction","client":"p")",
        R"("add_client","name":"c","pulsar_consumer":{"topic":"t","subscription":"s","transaction_timeout_ms":9000})",
        kPoll, R"("begin_transaction","client":"c")", R"("acknowledge","client":"c")",
        R"("commit_transaction","client":"c")", "1000"}},
      // A leader dies with a record that no follower has, and returns as a follower.
      {&keep,
       {R"("create_topic","name":"t","replicas":[1,2,3])", kWrite,
        R"("block","from":"broker-1","to":"broker-2")", R"("block","from":"broker-1","to":"broker-3")",
        kWrite, R"("crash_broker","broker":1)", R"("heal")", kWrite, R"("restart_broker","broker":1)",
        "7000"}},
      // The same happens to the leader of a quorum.
      {[](ClusterOptions& options) { options.controllers = 3; },
       {kTopic, R"("block","from":"controller","to":"controllers")",
        R"("block","from":"controllers","to":"controller")", kMove, "6000", R"("heal")", "5000"}},
  };
  return all;
}

ClusterOptions options_for(const Workload& workload, bool replicated) {
  ClusterOptions options = small_cluster(replicated);
  workload.adjust(options);
  return options;
}

class Run : public TraceObserver {
 public:
  Run(const Workload& workload, bool replicated)
      : workload_(workload), sim_(options_for(workload, replicated)) {}
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;
  ~Run() override { sim_.cluster.kernel().trace().unobserve(this); }

  test::KafkaSim& sim() { return sim_; }

  Course play() {
    perform_steps();
    return std::move(course_);
  }
  // Plays only until the action has shown its effect. `calm` is the course with a rule that observes.
  bool shows(std::string_view action, const Course& calm) {
    calm_ = &calm;
    if (action.starts_with("crash")) victim_ = BrokerStatus::down;
    if (action == "pause") victim_ = BrokerStatus::paused;
    perform_steps();
    return has_effect();
  }

  void on_record(const TraceRecord& record) override {
    if (record.label->hash == hash_text("fault.hit")) {
      is_hit_ = is_hit_ || record.a == 1;
      return;
    }
    std::uint64_t hash = fold64(record.label->hash, static_cast<std::uint64_t>(record.time_ns));
    for (const std::uint64_t field : {std::uint64_t{record.actor}, record.a, record.b, record.c})
      hash = fold64(hash, field);
    note(hash);
  }

 private:
  void note(std::uint64_t hash) {
    if (calm_ != nullptr && (course_.size() >= calm_->size() || (*calm_)[course_.size()] != hash))
      has_diverged_ = true;
    course_.push_back(hash);
  }
  bool has_effect() const {
    return is_hit_ && has_diverged_ && (!victim_ || has_process(sim_.cluster, *victim_));
  }

  void log_in() {
    test::KafkaSim::Connection connection = sim_.connect(1);
    sim_.send(connection, 17, 1, kafka::SaslHandshakeRequest{"PLAIN"});
    const std::string login = std::string(1, '\0') + "user" + '\0' + "password";
    sim_.send(connection, 36, 2, kafka::SaslAuthenticateRequest{Slice::copy_of(login)});
    sim_.run(0);
  }
  // The time of an event is all that shows of a call that times out and whose caller needs no response.
  void wait(DurationNs duration_ns) {
    Kernel& kernel = sim_.cluster.kernel();
    const TimeNs end_ns = kernel.now() + duration_ns;
    const auto is_shown = [this, &kernel] {
      note(static_cast<std::uint64_t>(kernel.now()));
      return has_effect();
    };
    if (!kernel.run_until_condition(is_shown, end_ns)) kernel.run_until(end_ns);
  }
  void perform_steps() {
    Kernel& kernel = sim_.cluster.kernel();
    kernel.trace().observe(this);
    for (const std::string& step : workload_.steps) {
      if (has_effect()) return;
      if (step == "login") {
        log_in();
      } else if (step.starts_with('"')) {
        note(hash_text(sim_.try_command(R"({"do":)" + step + "}")));
      } else {
        wait(from_ms(std::stoi(step)));
      }
      note(hash_text(sim_.commands.query(R"({"get":"storage"})")));
    }
    // The trace has no record of some calls that fail or wait, nor of a command that ends late.
    note(kernel.steps());
    for (std::size_t id = 1; id <= workload_.steps.size(); ++id)
      note(hash_text(sim_.commands.query(absl::StrCat(R"({"get":"operation","id":)", id, "}"))));
  }

  const Workload& workload_;
  const Course* calm_ = nullptr;
  Course course_;
  std::optional<BrokerStatus> victim_;
  bool is_hit_ = false;
  bool has_diverged_ = false;
  test::KafkaSim sim_;  // It comes last, because its end leaves trace records.
};

// A fault point, with the filter for one of Pulsar's commands or without any.
using Site = std::pair<const FaultPoint*, std::string>;

std::vector<Site> all_sites() {
  std::vector<Site> sites;
  for (const FaultPoint& point : kFaultPoints) {
    sites.emplace_back(&point, "");
    if (!point.name.starts_with("pulsar.command.")) continue;
    for (const pulsar::CommandInfo& command : pulsar::all_commands())
      sites.emplace_back(&point, absl::StrCat(R"(,"command":")", command.name, "\""));
  }
  return sites;
}

// Returns null for a site at which every cluster warns, and for one that no workload passes.
std::vector<const Workload*> find_workloads(const std::vector<Site>& sites, bool replicated) {
  std::vector<const Workload*> found(sites.size());
  std::set<std::size_t> promised;
  for (const Workload& workload : workloads()) {
    Run run(workload, replicated);
    std::map<std::size_t, RuleId> rules;
    for (std::size_t i = 0; i < sites.size(); ++i) {
      if (found[i] != nullptr) continue;
      const std::string response =
          run.sim().try_command(rule_command(sites[i].first->name, "observe", sites[i].second));
      if (!promises_effect(response)) continue;
      rules[i] = cluster::parse_object(response)->at("rule").to_number<RuleId>();
      promised.insert(i);
    }
    run.play();
    for (const auto& [i, rule] : rules) {
      if (run.sim().cluster.rules().state(rule)->hits > 0) found[i] = &workload;
    }
  }
  for (const std::size_t i : promised) {
    if (found[i] == nullptr && sites[i].second.empty())
      FAIL_CHECK("No workload passes " << sites[i].first->name);
  }
  return found;
}

// These actions need a certain request, and the tests of every API try them.
bool needs_request(const Site& site, std::string_view action) {
  const auto& [point, filter] = site;
  if (point->name.starts_with("kafka.request.") || action == "corrupt") return true;
  if (!point->name.starts_with("pulsar.command.")) return false;
  if (filter.empty()) return true;  // Each command is a site of its own.
  // The simulated clients give each producer and each lookup a connection without consumers.
  const bool is_of_consumer = filter.ends_with(R"("FLOW")") || filter.ends_with(R"("ACK")") ||
                              filter.find("REDELIVER") != std::string::npos;
  if (action == "expire_member") return !is_of_consumer;
  // The first workload with SEND and ACK has no transaction, and END_TXN has ended its own by its response.
  const bool has_ended = point->name.ends_with("answered") && filter.ends_with(R"("END_TXN")");
  return action == "abort_transaction" &&
         (has_ended || filter.ends_with(R"("SEND")") || filter.ends_with(R"("ACK")"));
}

TEST_CASE("every action at every fault point has an effect, or is refused or warned about", "[merge]") {
  const bool replicated = GENERATE(false, true);
  const std::vector<Site> sites = all_sites();
  const std::vector<const Workload*> chosen = find_workloads(sites, replicated);
  int fired = 0;
  for (std::size_t i = 0; i < sites.size(); ++i) {
    if (chosen[i] == nullptr) continue;
    const auto& [point, filter] = sites[i];
    Run observed(*chosen[i], replicated);
    observed.sim().do_command(rule_command(point->name, "observe", filter));
    const Course calm = observed.play();
    // Otherwise any rule would seem to have an effect.
    Run again(*chosen[i], replicated);
    again.sim().do_command(rule_command(point->name, "observe", filter));
    CHECK_FALSE(again.shows("observe", calm));
    for (const std::string_view action : all_fault_actions_at(*point)) {
      if (action == "observe" || needs_request(sites[i], action)) continue;
      const std::string rule = rule_command(point->name, action, filter + R"(,"times":1)");
      Run run(*chosen[i], replicated);
      if (!promises_effect(run.sim().try_command(rule))) continue;
      ++fired;
      if (run.shows(action, calm)) continue;
      // The first pass may name no partition or fail anyway, and another replica may hide one failure.
      Run repeated(*chosen[i], replicated);
      repeated.sim().do_command(rule_command(point->name, action, filter + R"(,"times":50)"));
      if (!repeated.shows(action, calm)) FAIL_CHECK(rule << " has no effect; replicated: " << replicated);
    }
  }
  CHECK(fired > (replicated ? 350 : 900));
}

}  // namespace
}  // namespace wt::rule_effects
