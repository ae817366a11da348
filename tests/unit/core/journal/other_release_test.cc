// Recordings of another release are followed to their end, and their differences are reported. The other
// release is imitated by changing the simulation that replays a recording.
#include <string>

#include "harness/core/journal/kafka_translator.h"
#include "harness/core/simulation/replay_session.h"
#include "tests/catch.h"
#include "tests/unit/host/gateway/rig.h"

namespace wt::harness {
namespace {

void add_an_event(Kernel& kernel) {
  (void)kernel.schedule_now(
      0, [](void*, std::uint64_t) {}, nullptr, 0);
}

// --- format 2, with the echo simulation ---

JournalReader made_by(const std::string& version, const Rig& rig) {
  JournalHead head = JournalReader::open(rig.buffer->copy())->head();
  head.code_version = version;
  const auto buffer = std::make_shared<MemorySink::Buffer>();
  JournalWriter writer(std::make_unique<MemorySink>(buffer), kDefaultJournalLimit_bytes);
  writer.start(head);
  for (const Entry& entry : rig.entries()) writer.append(entry);
  writer.flush();
  return *JournalReader::open(buffer->copy());
}

// The first connection stays silent, so that its id appears nowhere in the recording.
void talk(Rig& rig, const std::string& second_request) {
  REQUIRE(rig.driver.start().ok());
  const Client silent(rig.port());
  Client first(rig.port());
  CHECK(first.ask("e one") == "e one");
  Client second(rig.port(1));
  CHECK(second.ask("e 123") == "e 123");
  CHECK(second.ask(second_request));
  CHECK(second.ask("e 456") == "e 456");
  CHECK(first.ask("e two") == "e two");
  rig.driver.stop();
}

// --- format 1, with stored recordings of real clients ---

// A cluster that makes calls of its own before the first recorded one, and so assigns other ids.
class BusierCluster final : public Simulated {
 public:
  BusierCluster(const cluster::ClusterOptions& options, std::vector<std::string> calls)
      : inner_(options), calls_(std::move(calls)) {}

  cluster::Cluster& cluster() { return inner_.cluster(); }
  Kernel& kernel() override { return inner_.kernel(); }
  Streams& streams() override { return inner_.streams(); }
  NodeId outside_node() override { return inner_.outside_node(); }
  std::vector<ListenerSpec> listeners() override { return inner_.listeners(); }
  bool listening(std::size_t listener) override { return inner_.listening(listener); }
  void set_address(std::size_t listener, std::string_view host, std::uint16_t port) override {
    inner_.set_address(listener, host, port);
  }
  std::string execute(std::string_view request) override {
    std::string response = inner_.execute(request);
    for (const std::string& call : std::exchange(calls_, {}))
      CHECK_THAT(inner_.execute(call), !Catch::Contains("error"));
    return response;
  }

 private:
  SimulatedCluster inner_;
  std::vector<std::string> calls_;
};

struct Stored {
  explicit Stored(const std::string& release, const std::string& name)
      : journal(*JournalReader::open_file(WT_SOURCE_DIR "/tests/compat/stored/" + release + "/recordings/" +
                                          name + ".wtj")),
        options(*recorded_options(journal.head())) {}

  ReplayResult replay_with(Simulated& simulated, bool translates = true) const {
    KafkaTranslator translator;
    ReplayOptions replay_options;
    if (translates) replay_options.translator = &translator;
    return replay(journal, simulated, replay_options);
  }

  JournalReader journal;
  cluster::ClusterOptions options;
};

// The same recording, as if the network had delivered the clients' bytes in pieces of that size.
JournalReader in_pieces(JournalReader journal, std::size_t piece_bytes) {
  const auto buffer = std::make_shared<MemorySink::Buffer>();
  JournalWriter writer(std::make_unique<MemorySink>(buffer), kDefaultJournalLimit_bytes);
  writer.start(journal.head());
  for (Entry entry; journal.next(entry);) {
    while (entry.kind == EntryKind::bytes && entry.payload.size() > piece_bytes) {
      writer.append(entry, entry.payload.bytes().first(piece_bytes));
      entry.payload = entry.payload.from(piece_bytes);
      entry.first_of_batch = false;
    }
    writer.append(entry);
  }
  writer.flush();
  return *JournalReader::open(buffer->copy());
}

std::int64_t committed_offsets(cluster::Cluster& cluster, const std::string& group) {
  std::int64_t sum = 0;
  const auto view = cluster.group(group);
  if (!view) return sum;
  for (const auto& committed : view->offsets) sum += std::max<std::int64_t>(0, committed.offset);
  return sum;
}

}  // namespace

TEST_CASE("one more event at the start breaks a replay of this release and not that of another") {
  Rig rig;
  talk(rig, "e middle");
  EchoSimulated strict(rig.echo);
  add_an_event(strict.kernel());
  const ReplayResult own = replay(*JournalReader::open(rig.buffer->copy()), strict);
  CHECK_FALSE(own.equal);
  CHECK(own.made_by.empty());
  CHECK(own.entries == 1);

  EchoSimulated changed(rig.echo);
  add_an_event(changed.kernel());
  // A connection of its own shifts the ids of all recorded ones.
  REQUIRE(changed.streams().external_connect(changed.outside_node(), changed.listeners()[0].node).ok());
  const ReplayResult other = replay(made_by("0.0.9", rig), changed);
  CHECK(other.made_by == "0.0.9");
  CHECK(other.complete);
  CHECK(other.equal);
  CHECK_FALSE(other.exact);
  CHECK(other.responses.same == 5);
  CHECK(other.entries == rig.entries().size());
  CHECK_THAT(other_release_notice(other),
             Catch::Contains("made by version 0.0.9") && Catch::Contains("none of 5 responses differs"));
}

TEST_CASE("a recording of another release that comes out exactly says so") {
  Rig rig;
  talk(rig, "x");
  EchoSimulated fresh(rig.echo);
  const ReplayResult result = replay(made_by("0.0.9", rig), fresh);
  CHECK(result.exact);
  CHECK(result.responses.same == 5);
  CHECK_THAT(other_release_notice(result), Catch::Contains("0.0.9") && Catch::Contains("exact"));
}

TEST_CASE("one changed response is named, and those behind it are still compared byte for byte") {
  EchoSimulated::outside_counter = 0;
  Rig rig;
  talk(rig, "n count ");
  EchoSimulated fresh(rig.echo);
  const ReplayResult result = replay(made_by("0.0.9", rig), fresh);
  CHECK(result.complete);
  CHECK_FALSE(result.equal);
  CHECK(result.responses.same == 4);
  CHECK(result.responses.same_size == 0);
  REQUIRE(result.responses.listed.size() == 1);
  CHECK_THAT(result.responses.listed[0].text,
             Catch::StartsWith("connection 3 to ") && Catch::EndsWith("the response has other content"));
}

TEST_CASE("a request that a frozen clock had parked is released although its timer has another id") {
  DriverOptions frozen;
  frozen.clock = ClockMode::frozen;
  Rig rig(frozen);
  talk(rig, "p7 parked");
  REQUIRE(rig.count(EntryKind::park_expired) == 1);
  EchoSimulated changed(rig.echo);
  add_an_event(changed.kernel());
  const ReplayResult result = replay(made_by("0.0.9", rig), changed);
  CHECK(result.equal);
  CHECK(result.responses.same == 5);
}

TEST_CASE("the inputs for a listener that no longer exists are counted, and their responses are missing") {
  Rig rig;
  talk(rig, "e middle");
  EchoOptions smaller = rig.echo;
  smaller.brokers = 1;
  EchoSimulated changed(smaller);
  const ReplayResult result = replay(made_by("0.0.9", rig), changed);
  CHECK(result.complete);
  CHECK_FALSE(result.equal);
  CHECK(result.responses.same == 2);
  CHECK(result.responses.different == 3);
  CHECK(result.responses.undelivered_inputs >= 4);
  CHECK_THAT(result.responses.listed.at(0).text, Catch::EndsWith("is missing"));
}

TEST_CASE("a stored recording survives new listeners and responses that come later") {
  Stored stored("fe2093d", "plain");
  REQUIRE_FALSE(stored.options.pulsar);
  stored.options.pulsar = true;
  SimulatedCluster simulated(stored.options);
  simulated.execute(R"({"do":"set_round_trip","delay_us":200})");
  const ReplayResult result = stored.replay_with(simulated);
  CHECK(result.complete);
  CHECK(result.responses.undelivered_inputs == 0);
  CHECK(result.responses.retimed + result.responses.same_size > 0);
  CHECK(simulated.cluster().partition("orders", 0)->leo + simulated.cluster().partition("orders", 1)->leo ==
        10);
}

TEST_CASE("groups commit their offsets although member ids and topic ids are now others") {
  const bool translates = GENERATE(true, false);
  Stored stored("2d2fec4", "groups");
  stored.journal = in_pieces(stored.journal, GENERATE(as<std::size_t>(), 3, 50, 1'000'000));
  SimulatedCluster simulated(stored.options);
  for (const Label stream : {"kafka.groups"_label, "controller.topic.ids"_label, "kafka.fetch_session"_label})
    (void)simulated.kernel().random(stream).next();
  const ReplayResult result = stored.replay_with(simulated, translates);
  CHECK(result.complete);
  CHECK_FALSE(result.equal);
  CHECK((result.responses.translated_ids >= 2) == translates);
  CHECK(committed_offsets(simulated.cluster(), "classic-readers") == (translates ? 6 : 0));
  if (translates) CHECK(committed_offsets(simulated.cluster(), "consumer-readers") == 6);
}

TEST_CASE("transactions commit although producer ids and connection ids are now others") {
  const bool translates = GENERATE(true, false);
  const Stored stored("2d2fec4", "transactions_crash");
  // This producer takes the first producer id and some connection ids.
  BusierCluster simulated(
      stored.options, {R"({"do":"add_client","name":"early","kafka_producer":{"transactional_id":"early"}})",
                       R"({"do":"begin_transaction","client":"early"})"});
  const ReplayResult result = stored.replay_with(simulated, translates);
  CHECK(result.complete);
  CHECK((result.responses.translated_ids > 0) == translates);
  CHECK((simulated.cluster().partition("payments", 0)->lso == 8) == translates);
}

}  // namespace wt::harness
