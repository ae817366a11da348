// No sequence of public calls fails the judge of a campaign. It has only two values, so the judge must tell
// records apart by their sends.
#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "harness/campaign/call_table.h"
#include "sim/kernel/random.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "wavetank/campaign.h"

namespace wavetank::correct_programs_test {
namespace {

class RandomProgram {
 public:
  RandomProgram(sim::Run& run, std::filesystem::path folder, std::string& log)
      : run_(run), cluster_(run.cluster()), folder_(std::move(folder)), log_(log) {}

  void play(bool has_pulsar, bool has_outages) {
    const bool is_exactly_once = pick({"exactly once", "at least once"}) == "exactly once";
    if (is_exactly_once) run_.expect_exactly_once();
    // Without idempotence, a lost response does cause a duplicate.
    needs_idempotence_ = is_exactly_once && has_outages;
    Calls calls = kafka_calls();
    calls.merge(operator_calls());
    calls.merge(request_calls());
    if (has_pulsar) calls.merge(pulsar_calls());
    // Each program uses a few kinds of call, so that they meet each other.
    std::vector<std::string> chosen = {"send", "poll", has_pulsar ? "publish" : "write",
                                       has_pulsar ? "receive" : "transact"};
    while (chosen.size() < 11)
      chosen.push_back(std::next(calls.begin(), static_cast<int>(run_.below(calls.size())))->first);
    cluster_.execute(R"({"do":"add_client","name":"ops","kafka_admin":{}})");
    topic_ = "orders";
    calls.at("create")();
    for (int left = 30; left > 0; --left) {
      log_ += "\n";
      topic_ = pick({"orders", "orders", "orders", "bills"});
      try {
        calls.at(pick(chosen))();
      } catch (const Error& refusal) {
        log_ += refusal.what();
      }
    }
    // The judge would wait for its timeout.
    if (transactional_) transactional_->abort();
  }

 private:
  using Calls = std::map<std::string, std::function<void()>>;

  std::string pick(const std::vector<std::string>& choices) {
    const std::string& one = choices[run_.below(choices.size())];
    log_ += one + " | ";
    return one;
  }
  bool does(const std::string& what) { return pick({what, "-"}) == what; }
  sim::OutgoingRecord record() {
    return {.value = pick({"PAID", "OPEN"}), .key = pick({"order-1", "order-2"})};
  }
  std::string file(const char* name) const { return (folder_ / name).string(); }
  void execute(const std::string& command) {
    log_ += cluster_.execute(absl::StrReplaceAll(command, {{"$T", topic_}, {"'", "\""}, {"`", "\\\""}}))
                .substr(0, 60);
  }

  std::string schema() {
    return absl::StrCat(
        R"({"type":"record","name":"Order",)",
        pick({R"("fields":[{"name":"id","type":"int"}])", R"("fields":[{"name":"id","type":"long"}])",
              R"("doc":"An order.","fields":[{"name":"id","type":"int"}])",
              R"("namespace":"shop","fields":[{"name":"id","type":"int"}])",
              R"("fields":[{"name":"order-id","type":"string"}])",
              R"("fields":[{"name":"id","type":["null","long"],"default":null}])",
              R"("fields":[{"name":"id","type":"double","default":1.5}])",
              R"("fields":[{"name":"paid","type":"boolean","default":false}])",
              R"("fields":[{"name":"id","type":{"type":"array","items":"int"}}])"}),
        "}");
  }

  Calls kafka_calls() {
    return {{"send",
             [this] {
               if (!producer_ || does("anew"))
                 producer_.emplace(
                     run_, sim::ProducerOptions{.idempotent = does("idempotent") || needs_idempotence_});
               producer_->send_record(topic_, record());
             }},
            {"transact",
             [this] {
               if (!transactional_ || does("anew")) transactional_.emplace(run_, "shop");
               transactional_->begin();
               transactional_->send_record(topic_, record());
               if (does("offset")) transactional_->send_offset("billing", topic_, 0, 1);
               if (!does("stays open") && !(does("commit") && transactional_->commit()))
                 transactional_->abort();
             }},
            {"poll",
             [this] {
               if (!consumer_) consumer_.emplace(run_, "billing", std::vector{topic_});
               if (consumer_->try_poll() && does("commit")) consumer_->commit();
             }},
            {"leave",
             [this] {
               if (consumer_) execute("{'do':'leave','client':'" + consumer_->name() + "'}");
               consumer_.reset();
             }},
            {"share", [this] {
               if (!worker_) worker_.emplace(run_, "workers", std::vector{topic_});
               if (worker_->try_poll())
                 worker_->acknowledge(static_cast<sim::ShareConsumer::Acknowledgement>(run_.below(3)));
             }}};
  }

  Calls pulsar_calls() {
    return {
        {"publish",
         [this] {
           if (!publisher_ || does("anew"))
             publisher_.emplace(
                 run_, topic_,
                 sim::PulsarProducerOptions{pick({"Shared", "Shared", "ExclusiveWithFencing"})});
           publisher_->send_record(record());
         }},
        {"publish atomically",
         [this] {
           sim::PulsarProducer shop(run_, topic_, {.transactional = true});
           if (!(shop.begin() && shop.send_record(record()) && does("commit") && shop.commit())) shop.abort();
         }},
        {"publish with a schema",
         [this] {
           sim::PulsarProducer(run_, topic_, {.schema = {"AVRO", schema()}}).send_record(record());
         }},
        {"receive",
         [this] {
           if (!subscriber_ || does("anew"))
             subscriber_.emplace(run_, topic_, "audit",
                                 sim::PulsarConsumerOptions{pick({"Exclusive", "Exclusive", "Key_Shared"})});
           if (subscriber_->try_poll())
             does("acknowledge") ? subscriber_->acknowledge() : subscriber_->negative_acknowledge();
         }},
        {"compact", [this] { execute("{'do':'compact_topic','topic':'$T'}"); }},
        {"administer",
         [this] {
           execute("{'do':'pulsar_admin_request','path':'/admin/v2/persistent/public/default/$T/" +
                   pick({"subscription/audit/skip_all','method':'POST'}",
                         "subscription/audit/resetcursor/0','method':'POST'}",
                         "subscription/audit?force=true','method':'DELETE'}",
                         "subscription/audit','method':'PUT'}",
                         "all_subscription/expireMessages/0','method':'POST'}",
                         "truncate','method':'DELETE'}", "partitions?force=true','method':'DELETE'}",
                         "unload','method':'PUT'}", "compaction','method':'PUT'}",
                         "properties','method':'PUT','body':{'kafkaEntryFormat':'kafka'}}"}));
         }},
        {"set a policy", [this] {
           const std::string space = "namespaces/public/default/";
           execute("{'do':'pulsar_admin_request','path':'/admin/v2/" +
                   pick({space + "deduplication','method':'POST','body':'true'}",
                         space + "messageTTL','method':'POST','body':'1'}",
                         space + "schemaCompatibilityStrategy','method':'PUT','body':'`FORWARD`'}",
                         space + "clearBacklog','method':'POST'}", "namespaces/public/other','method':'PUT'}",
                         "schemas/public/default/$T/schema','method':'DELETE'}",
                         "schemas/public/default/$T/schema?force=true','method':'DELETE'}"}));
         }}};
  }

  Calls operator_calls() {
    return {{"create",
             [this] {
               cluster_.create_topic(topic_,
                                     {.partitions = does("two partitions") ? 2 : 1,
                                      .configs = {{"cleanup.policy", pick({"delete", "delete", "compact"})},
                                                  {"segment.ms", "100"}},
                                      .entry_format = pick({"pulsar", "kafka", "pulsar_non_batched"})});
             }},
            {"delete", [this] { cluster_.delete_topic(topic_); }},
            {"clear", [this] { cluster_.clear(topic_); }},
            {"reset", [this] { cluster_.reset(); }},
            {"wait", [this] { cluster_.advance(std::chrono::seconds(does("long") ? 35 : 1)); }},
            {"read", [this] { (void)cluster_.records(topic_); }},
            {"move", [this] { cluster_.move_leaders(topic_); }},
            {"expire",
             [this] {
               does("transaction") || !consumer_ ? cluster_.abort_transaction("shop")
                                                 : cluster_.expire_member("billing", consumer_->name());
             }},
            {"write",
             [this] {
               execute("{'do':'write_records','topic':'$T','records':[{'key':'order-1','value':" +
                       pick({"'PAID'", "'OPEN','headers':{'a':1}", "null"}) + "},{'key':2,'value':'PAID'}]}");
             }},
            {"configure",
             [this] {
               execute("{'do':'set_configs','type':'topic','name':'$T','configs':{" +
                       pick({"'retention.ms':1", "'retention.bytes':1", "'cleanup.policy':'compact'",
                             "'cleanup.policy':'delete'", "'message.timestamp.type':'LogAppendTime'",
                             "'compression.type':'gzip'"}) +
                       "}}");
             }},
            {"load",
             [this] {
               const sim::OutgoingRecord one = record();
               std::ofstream(file("one.jsonl"))
                   << R"({"topic":")" << topic_ << R"(","key":")" << one.key.value_or("") << R"(","value":")"
                   << one.value << "\"}\n";
               cluster_.load(file("one.jsonl"));
             }},
            {"restore", [this] {
               if (!std::exchange(has_dump_, true) || does("dump")) cluster_.dump(file("dump.jsonl"));
               if (does("load")) cluster_.load(file("dump.jsonl"), {.replace = true});
             }}};
  }

  Calls request_calls() {
    return {{"trim",
             [this] {
               execute("{'do':'delete_records','client':'ops','topic':'$T','offset':" +
                       pick({"1", "2", "-1"}) + "}");
             }},
            {"look up",
             [this] {
               execute(
                   "{'do':'request','client':'ops','api':'ListOffsets','version':7,'topic':'$T','body':'{`"
                   "replicaId`:-1,`isolationLevel`:1,`topics`:[{`name`:`$T`,`partitions`:[{`timestamp`:" +
                   pick({"-1", "-2", "-3", "0"}) + "}]}]}'}");
             }},
            {"change offsets",
             [this] {
               execute("{'do':'request','client':'ops','group':'billing'," +
                       pick({"'api':'OffsetCommit','version':8,'body':'{`groupId`:`billing`,`topics`:[{`name`"
                             ":`$T`,`partitions`:[{`committedOffset`:1}]}]}'}",
                             "'api':'OffsetDelete','version':0,'body':'{`groupId`:`billing`,`topics`:[{`name`"
                             ":`$T`,`partitions`:[{}]}]}'}",
                             "'api':'DeleteGroups','version':2,'body':'{`groupsNames`:[`billing`]}'}"}));
             }},
            {"register", [this] {
               const std::string body = "','method':'POST','body':{'schema':'" +
                                        absl::StrReplaceAll(schema(), {{"\"", "`"}}) + "'}}";
               execute("{'do':'registry_request','path':'/subjects/$T" +
                       pick({"/versions", "/versions", "/versions?normalize=true", ""}) + body);
               execute("{'do':'registry_request','path':'/" +
                       pick({"schemas/ids/1'}", "subjects/$T/versions/latest'}", "subjects/$T/versions/1'}",
                             "subjects/$T/versions/1','method':'DELETE'}", "subjects/$T','method':'DELETE'}",
                             "subjects/$T?permanent=true','method':'DELETE'}",
                             "config','method':'PUT','body':{'compatibility':'NONE'}}",
                             "config/$T','method':'PUT','body':{'compatibility':'FORWARD'}}",
                             "config/bills','method':'PUT','body':{'alias':'orders'}}"}));
             }}};
  }

  sim::Run& run_;
  Cluster& cluster_;
  std::filesystem::path folder_;
  std::string& log_;
  bool needs_idempotence_ = false;
  std::string topic_;
  bool has_dump_ = false;
  std::optional<sim::Producer> producer_;
  std::optional<sim::Producer> transactional_;
  std::optional<sim::Consumer> consumer_;
  std::optional<sim::ShareConsumer> worker_;
  std::optional<sim::PulsarProducer> publisher_;
  std::optional<sim::PulsarConsumer> subscriber_;
};

// Returns an outage at an early occurrence of about every third call.
std::vector<sim::Fault> draw_outages(std::uint64_t seed) {
  namespace calls = wt::harness::calls;
  wt::RandomStream random(seed);
  std::vector<sim::Fault> outages;
  for (const calls::CallRow& row : calls::kCalls) {
    const auto kind = calls::kOutages.at(random.below(calls::kOutages.size()));
    if (calls::can_have(row, kind) && random.below(3) == 0)
      outages.push_back(
          {.point = calls::call_fault(kind, row).stem, .nth = 1 + random.below(3), .is_drawn = true});
  }
  return outages;
}

TEST_CASE("no random sequence of public calls fails the judge", "[merge]") {
  const bool has_outages = GENERATE(false, true);
  std::size_t struck = 0;
  const std::filesystem::path folder =
      std::filesystem::temp_directory_path() / absl::StrCat("wavetank-programs-", std::random_device()());
  std::filesystem::create_directory(folder);
  std::ofstream(folder / "start.jsonl") << R"({"topic":"bills","key":"order-1","value":"PAID"})"
                                        << "\n";
  for (const std::uint64_t seed : wt::test::drawn_seeds(120)) {
    sim::Campaign campaign{.explain = false};
    campaign.cluster.seed = seed;
    const bool is_shared = seed % 4 != 0;
    if (!is_shared) campaign.cluster.log_kind = LogKind::replicated;
    if (seed % 3 == 0) campaign.cluster.load = {(folder / "start.jsonl").string()};
    const std::vector<sim::Fault> faults = has_outages ? draw_outages(seed) : std::vector<sim::Fault>();
    std::string log;
    const sim::Result result = campaign.run_with(
        [&](sim::Run& run) {
          log.clear();
          RandomProgram(run, folder, log).play(is_shared, has_outages);
        },
        faults);
    struck += faults.size() - result.unreached.size();
    INFO("seed " << seed << ": " << log << "\n" << result.report());
    CHECK(result.ok());
  }
  CHECK((struck > 50) == has_outages);
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace wavetank::correct_programs_test
