// Fast paths change how long a run takes, and nothing else: random stories of produces among fault rules,
// lost answers, crashes, slow links and moves of the leader are told with them and without.

#include "sim/kernel/hash.h"
#include "sim/stream/rows.h"
#include "tests/bench/cluster/world.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"

namespace wt::fast_paths_test {
namespace {

constexpr std::uint64_t kStories = 150;
constexpr int kRounds = 12;

// All that can be seen of a run.
struct Seen {
  std::uint64_t trace = 0;
  std::uint64_t steps = 0;
  std::uint64_t answers = 0;
  std::uint64_t metadata = 0;
  std::uint64_t objects = 0;
  std::size_t keys = 0;
  std::string finding;
};

constexpr const char* kPoints[] = {
    "append.admitted",        "append.lane.entered",    "append.wal.before",     "append.wal.durable",
    "append.protected",       "append.intent.written",  "append.head.before",    "append.head.committed",
    "append.index.written",   "metadata.cas",           "metadata.cas",          "objects.put",
    "kafka.produce.received", "kafka.request.answered", "broker.derived.before", "open.writable",
    "controller.heartbeat",   "metadata.list"};
constexpr const char* kActions[] = {"observe",     "refuse",      "crash_leader",
                                    "move_leader", "lose_answer", "lose_request"};

class Story {
 public:
  Story(std::uint64_t seed, bool fast_paths) : world_(options(seed, fast_paths)), random_(mix64(seed)) {}

  void round() {
    // Whoever sends it may still do so when this round is over.
    requests_.push_back(std::make_unique<const kafka::ProduceRequest>(any_request()));
    const kafka::ProduceRequest& request = *requests_.back();
    world_.produce(request, 1 + draw(20));
    switch (draw(8)) {
      case 0:
        command(R"({"do":"crash_broker","broker":)" + std::to_string(1 + draw(3)) + "}");
        wait(kSecond_ns);
        break;
      case 1:
        command(R"({"do":"move_leader","topic":"orders","partition":0})");
        break;
      case 2:
        command(R"({"do":"set_latency","from":"broker-1","to":"metadata-store","base_us":3000})");
        world_.produce(request, 3);
        wait(50 * kMillisecond_ns);
        command(R"({"do":"set_latency","from":"broker-1","to":"metadata-store","base_us":0})");
        break;
      default:
        command(std::string(R"({"do":"add_rule","point":")") + kPoints[draw(std::size(kPoints))] +
                R"(","action":")" + kActions[draw(std::size(kActions))] + R"(","skip":)" +
                std::to_string(draw(4)) + R"(,"count":1})");
        world_.produce(request, 1 + draw(5));
        wait(draw(3) * 300 * kMillisecond_ns);
        if (draw(2) == 0) command(R"({"do":"remove_rules"})");
        break;
    }
    wait(100 * kMillisecond_ns);
    // Long enough for calls to time out and for recoveries to end.
    if (draw(2) == 0) wait(7 * kSecond_ns);
    if (draw(2) == 0) return;
    for (int broker = 1; broker <= 3; ++broker)
      command(R"({"do":"restart_broker","broker":)" + std::to_string(broker) + "}");
    wait(kSecond_ns);
  }

  Seen look() {
    Seen seen;
    seen.trace = world_.kernel().trace().hash();
    seen.steps = world_.kernel().steps();
    seen.answers = fold64(answers_, world_.answers());
    const std::vector<metadata::KeyValue> keys = world_.cluster().metadata_store().items("");
    seen.keys = keys.size();
    for (const metadata::KeyValue& item : keys) {
      seen.metadata = fold64(fold64(seen.metadata, hash_text(item.key)), hash_text(item.value.text()));
      seen.metadata = fold64(seen.metadata, static_cast<std::uint64_t>(item.version));
    }
    for (const objects::ObjectInfo& item : world_.cluster().object_store().items(""))
      seen.objects =
          fold64(fold64(fold64(seen.objects, hash_text(item.key)), item.size_bytes), item.checksum);
    if (world_.kernel().finding()) seen.finding = world_.kernel().finding()->message;
    return seen;
  }
  std::uint64_t fast_requests() { return world_.cluster().controls().answered_now; }
  std::uint64_t fast_appends() { return world_.cluster().rows().added(); }

 private:
  static cluster::ClusterOptions options(std::uint64_t seed, bool fast_paths) {
    cluster::ClusterOptions options;
    options.seed = seed;
    options.fast_paths = fast_paths;
    return options;
  }
  std::int64_t draw(std::uint64_t below) {
    random_ = mix64(random_ + 1);
    return static_cast<std::int64_t>(random_ % below);
  }
  void wait(DurationNs duration_ns) { world_.kernel().run_until(world_.kernel().now() + duration_ns); }
  void command(const std::string& text) {
    const std::string answer = world_.command(text);
    answers_ = fold64(answers_, hash_text(answer));
  }
  // Plain, or of an idempotent producer: repeats are duplicates then, and later sequences may leave gaps.
  kafka::ProduceRequest any_request() {
    formats::BatchOptions batch;
    if (draw(3) == 0) {
      batch.producer_id = 1000 + draw(3);
      batch.producer_epoch = static_cast<std::int16_t>(draw(2));
      batch.base_sequence = static_cast<std::int32_t>(draw(4) * 2);
    }
    formats::BatchBuilder builder(batch);
    const std::string value(static_cast<std::size_t>(20 + draw(2000)), 'x');
    formats::NewRecord record;
    record.value = value;
    record.timestamp_ms = to_ms(kDefaultEpoch_ns);
    if (draw(10) == 0) record.timestamp_ms += to_ms(2 * kHour_ns);  // is refused
    for (std::int64_t left = 1 + draw(3); left > 0; --left) builder.add(record);
    kafka::ProduceRequest request = bench::produce_request(builder.build());
    if (draw(3) == 0) request.acks = 1;
    return request;
  }

  std::vector<std::unique_ptr<const kafka::ProduceRequest>> requests_;
  bench::World world_;
  std::uint64_t random_;
  std::uint64_t answers_ = 0;
};

TEST_CASE("random stories end the same with fast paths and without", "[merge]") {
  std::uint64_t fast_appends = 0;
  std::uint64_t fast_requests = 0;
  for (const std::uint64_t seed : wt::test::drawn_seeds(kStories)) {
    INFO("seed " << seed);
    Story fast(seed, true);
    Story slow(seed, false);
    for (int round = 0; round < kRounds; ++round) {
      fast.round();
      slow.round();
    }
    fast_appends += fast.fast_appends();
    fast_requests += fast.fast_requests();
    CHECK(slow.fast_appends() == 0);
    CHECK(slow.fast_requests() == 0);
    const Seen with = fast.look();
    const Seen without = slow.look();
    CHECK(with.trace == without.trace);
    CHECK(with.steps == without.steps);
    CHECK(with.answers == without.answers);
    CHECK(with.keys == without.keys);
    CHECK(with.metadata == without.metadata);
    CHECK(with.objects == without.objects);
    CHECK(with.finding == without.finding);
    CHECK(with.finding.empty());
  }
  // A fast path that is never taken changes nothing either.
  CHECK(fast_appends > 10 * kStories);
  CHECK(fast_requests > 10 * kStories);
}

}  // namespace
}  // namespace wt::fast_paths_test
