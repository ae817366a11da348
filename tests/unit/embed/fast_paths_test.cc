// What a real client did to a cluster with fast paths replays on one without them.
#if __has_include(<librdkafka/rdkafka.h>)
#include <librdkafka/rdkafka.h>

#include <string>

#include "harness/core/simulation/replay_session.h"
#include "tests/catch.h"
#include "wavetank/cluster.h"

namespace embed_fast_paths_test {

namespace {

void produce(const std::string& bootstrap, int messages) {
  char problem[256];
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  REQUIRE(rd_kafka_conf_set(conf, "bootstrap.servers", bootstrap.c_str(), problem, sizeof problem) ==
          RD_KAFKA_CONF_OK);
  rd_kafka_t* client = rd_kafka_new(RD_KAFKA_PRODUCER, conf, problem, sizeof problem);
  REQUIRE(client != nullptr);
  std::string value(100, 'x');
  for (int i = 0; i < messages; ++i) {
    rd_kafka_producev(client, RD_KAFKA_V_TOPIC("orders"), RD_KAFKA_V_PARTITION(0),
                      RD_KAFKA_V_VALUE(value.data(), value.size()), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                      RD_KAFKA_V_END);
    // Many small batches.
    if (i % 3 == 0) CHECK(rd_kafka_flush(client, 20'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  }
  CHECK(rd_kafka_flush(client, 20'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  rd_kafka_destroy(client);
}

}  // namespace

TEST_CASE("a recording over real sockets replays with fast paths and without") {
  wavetank::Options options;
  options.clock = wavetank::Clock::frozen;
  wavetank::Cluster sim(options);
  sim.create_topic("orders", {1});
  produce(sim.kafka_bootstrap(), 100);
  auto cut = sim.on("append.head.committed").topic("orders").once().crash_leader();
  produce(sim.kafka_bootstrap(), 30);
  CHECK(cut.hits() == 1);
  produce(sim.kafka_bootstrap(), 30);
  const wt::Slice recording = wt::Slice::copy_of(sim.recording());
  std::uint64_t hashes[2] = {};
  for (const bool fast_paths : {true, false}) {
    wt::StatusOr<wt::harness::JournalReader> journal = wt::harness::JournalReader::open(recording);
    REQUIRE(journal.ok());
    const auto replayed = wt::harness::replay_session(std::move(*journal), fast_paths);
    REQUIRE(replayed.ok());
    INFO((fast_paths ? "fast" : "slow"));
    CHECK(replayed->equal);
    hashes[fast_paths ? 1 : 0] = replayed->trace_hash;
  }
  CHECK(hashes[0] == hashes[1]);
}
}  // namespace embed_fast_paths_test
#endif
