// `wavetank demo`: a zombie is fenced through a leader crash. Everything that it claims is checked.
#include <cstdio>

#include "harness/cli/commands.h"
#include "harness/cli/demo_client.h"
#include "harness/core/simulation/replay_session.h"
#include "harness/embed/http/http_server.h"
#include "harness/embed/http/session_backend.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;

constexpr const char* kBillingPoll = R"({"do":"poll","client":"billing","topic":"orders","partition":0})";

// Tells the story and keeps count of what was not as promised.
class Story {
 public:
  Story(Session& session, SessionBackend& backend)
      : session_(session), backend_(backend), client_(session.bootstrap(), "demo") {}

  // False when something was not as promised.
  bool tell();

 private:
  void say(const std::string& text) { std::printf("%s\n", text.c_str()); }
  void step(const std::string& text) { std::printf("\n%d. %s\n", ++steps_, text.c_str()); }
  bool promise(bool holds, const std::string& text) {
    std::printf("   %s %s\n", holds ? "ok:" : "FAILED:", text.c_str());
    broken_ += holds ? 0 : 1;
    return holds;
  }
  json::object call(const std::string& request);
  cluster::PartitionView partition();
  static std::string offsets_of(const cluster::PartitionView& view);
  // These two stop at the first request that fails.
  std::string error_of(std::initializer_list<const char*> requests);
  bool perform(std::initializer_list<const char*> requests);
  std::string poll(const char* request);

  bool open_transaction();
  bool take_over_through_a_crash();
  bool wake_the_zombie();
  bool consume();
  bool read_with_pulsar();
  bool replay_run();

  Session& session_;
  SessionBackend& backend_;
  DemoClient client_;
  int steps_ = 0;
  int broken_ = 0;
};

json::object Story::call(const std::string& request) {
  const StatusOr<json::object> answer = cluster::parse_object(session_.execute(request));
  return answer.ok() ? *answer : json::object();
}

cluster::PartitionView Story::partition() {
  const auto look = [this] { return session_.simulated().cluster().partition("orders", 0); };
  const auto view = session_.driver().call(look);
  return view.ok() && *view ? **view : cluster::PartitionView();
}

std::string Story::offsets_of(const cluster::PartitionView& view) {
  return "high watermark " + std::to_string(view.hw) + ", LSO " + std::to_string(view.lso);
}

std::string Story::error_of(std::initializer_list<const char*> requests) {
  for (const char* request : requests) {
    const json::object response = call(request);
    if (response.contains("error")) return json::value_to<std::string>(response.at("error").at("code"));
  }
  return {};
}

bool Story::perform(std::initializer_list<const char*> requests) {
  const std::string error = error_of(requests);
  return error.empty() || promise(false, "a command failed with " + error);
}

std::string Story::poll(const char* request) {
  const json::object response = call(request);
  if (!response.contains("records")) return json::serialize(response);
  std::string values;
  for (const json::value& record : response.at("records").as_array())
    values += " " + json::serialize(record.at("value"));
  return values.empty() ? " nothing" : values;
}

bool Story::open_transaction() {
  step("A Kafka producer writes \"tea\" in a transaction, and stalls before its commit.");
  if (!perform({R"({"do":"create_topic","name":"orders","partitions":1,"replication_factor":3})",
                R"({"do":"add_client","name":"billing",
                    "kafka_consumer":{"isolation":"read_committed"}})",
                R"({"do":"add_client","name":"zombie","kafka_producer":{"transactional_id":"shop"}})",
                R"({"do":"begin_transaction","client":"zombie"})",
                R"({"do":"send","client":"zombie","topic":"orders","value":["tea"]})"}))
    return false;
  const cluster::PartitionView view = partition();
  promise(view.hw == 1 && view.lso == 0, offsets_of(view) + ": the open transaction holds consumers back");
  const std::string values = poll(kBillingPoll);
  return promise(values == " nothing", "a read_committed consumer gets" + values);
}

bool Story::take_over_through_a_crash() {
  step("A successor writes \"coffee\". The leader crashes between append and response.");
  const cluster::PartitionView before = partition();
  if (!perform({R"({"do":"add_client","name":"successor","kafka_producer":{"transactional_id":"shop"}})",
                R"({"do":"add_rule","point":"kafka.produce.appended","action":"crash_leader","count":1})",
                R"({"do":"begin_transaction","client":"successor"})",
                R"({"do":"send","client":"successor","topic":"orders","value":["coffee"]})",
                R"({"do":"commit_transaction","client":"successor"})"}))
    return false;
  // The commit's marker follows its response.
  if (!backend_.advance_listed(kSecond_ns, false).ok()) return promise(false, "the clock has advanced");
  const cluster::PartitionView view = partition();
  promise(view.leader != before.leader && view.leader_epoch > before.leader_epoch,
          "broker " + std::to_string(before.leader) + " is dead, and broker " + std::to_string(view.leader) +
              " leads");
  return promise(view.hw == 4 && view.lso == 4, offsets_of(view) + ": two records, an abort and a commit");
}

bool Story::wake_the_zombie() {
  step("Ten virtual minutes later, the zombie wakes up and commits.");
  if (!backend_.advance_listed(10 * kMinute_ns, false).ok()) return promise(false, "the clock has advanced");
  const std::string error = error_of({R"({"do":"commit_transaction","client":"zombie"})"});
  return promise(error == "PRODUCER_FENCED", "the coordinator responds with " + error);
}

bool Story::consume() {
  step("The aborted record is in the log, but is never shown as committed.");
  const StatusOr<std::vector<ClientRecord>> records = client_.fetch("orders", 0, 0);
  if (!records.ok()) return promise(false, "records were read: " + std::string(message_of(records.status())));
  std::string text;
  for (const ClientRecord& record : *records) text += " \"" + record.value + "\"";
  promise(text == R"( "tea" "coffee")", "a read_uncommitted Fetch over a real socket gets" + text);
  const std::string values = poll(kBillingPoll);
  return promise(values == R"( "coffee")", "the read_committed consumer gets" + values);
}

bool Story::read_with_pulsar() {
  step("A Kafka producer writes \"parcel\" to another topic, which Pulsar clients share.");
  if (!perform({R"({"do":"create_topic","name":"shipments","partitions":1})",
                R"({"do":"add_client","name":"warehouse",
                    "pulsar_consumer":{"topic":"shipments","subscription":"warehouse"}})",
                R"({"do":"add_client","name":"packer","kafka_producer":{}})",
                R"({"do":"send","client":"packer","topic":"shipments","value":["parcel"]})"}))
    return false;
  const std::string values = poll(R"({"do":"poll","client":"warehouse"})");
  return promise(values == R"( "parcel")", "a Pulsar consumer gets" + values);
}

bool Story::replay_run() {
  step("The recording of this run replays without sockets.");
  const std::uint64_t hash = session_.trace_hash();
  if (Status stopped = session_.stop_recording(); !stopped.ok()) {
    return promise(false, "the recording is complete: " + std::string(message_of(stopped)));
  }
  StatusOr<JournalReader> journal = JournalReader::open(session_.recorded());
  if (!journal.ok()) return promise(false, "the recording can be read");
  const StatusOr<ReplayResult> result = replay_session(std::move(*journal));
  if (!result.ok()) return promise(false, "it replays: " + std::string(message_of(result.status())));
  char text[17];
  std::snprintf(text, sizeof text, "%016llx", static_cast<unsigned long long>(result->trace_hash));
  const std::string why = result->difference ? ": " + result->difference->text : "";
  promise(result->complete && result->equal, std::to_string(result->steps) + " events are identical" + why);
  return promise(result->trace_hash == hash, "with the same hash, " + std::string(text));
}

bool Story::tell() {
  (void)(open_transaction() && take_over_through_a_crash() && wake_the_zombie() && consume() &&
         read_with_pulsar());
  replay_run();
  say(broken_ == 0 ? "\nAll checks passed." : "\n" + std::to_string(broken_) + " checks failed.");
  return broken_ == 0;
}

}  // namespace

int demo(const DemoArguments& arguments) {
  block_signals();
  SessionOptions options;
  options.cluster.seed = 42;
  StatusOr<std::unique_ptr<Session>> started = Session::start(std::move(options));
  if (!started.ok()) {
    std::fprintf(stderr, "wavetank: %s\n", std::string(message_of(started.status())).c_str());
    return 1;
  }
  Session& session = **started;
  SessionBackend backend(session);
  StatusOr<std::unique_ptr<HttpServer>> control = HttpServer::start(backend, {});
  if (!control.ok()) {
    std::fprintf(stderr, "wavetank: %s\n", std::string(message_of(control.status())).c_str());
    return 1;
  }
  std::printf("Three brokers now serve Kafka and Pulsar in this process, on a virtual clock.\n");
  bool fine = Story(session, backend).tell();
  if (!arguments.once) {
    std::printf("\nThe cluster goes on until Ctrl-C. Look at it in a browser: %s\n",
                (*control)->url().c_str());
    std::printf("Or try for example:\n");
    std::printf("  kcat -b %s -L\n", session.bootstrap().c_str());
    std::printf("  curl %s/v1/topics/orders\n", (*control)->url().c_str());
    fine = wait_for_end(session) && fine;
  }
  session.stop();
  (*control)->stop();
  return fine ? 0 : 1;
}

}  // namespace wt::harness::cli
