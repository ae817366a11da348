// Drawn producers of both protocols know what they have sent and what they were told. The history has what
// the log has, and the diagnosis names no duplicate that nobody has sent.
#include <map>
#include <set>

#include "harness/check/traffic/stored_records.h"
#include "sim/kernel/random.h"
#include "tests/property/seeds.h"
#include "tests/unit/traffic/pulsar_wire_client.h"

namespace wt::harness::wire_test {
namespace {

using traffic::WriteState;
using Log = std::multimap<std::string, std::int64_t>;  // the offsets of each value

struct Sent {
  enum class Kind : std::uint8_t { plain, idempotent, transactional };
  Kind kind = Kind::plain;
  std::int16_t acks = -1;
  std::size_t attempts = 0;
  bool is_acknowledged = false;
  bool is_refused = false;  // Its producer has got an error for every attempt.
  bool asks_to_commit = false;
  bool is_told_committed = false;
};

// All Kafka producers have the client id shop, which is also their transactional id.
class Writers {
 public:
  explicit Writers(std::uint64_t seed)
      : random_(mix64(seed)), is_replicated_(seed % 2 == 0), rig_(is_replicated_, seed) {
    rig_.tap();
    rig_.add_producer("other");
    rig_.run("begin_transaction", R"("client":"other")");
    rig_.run("remove_client", R"("client":"other")");
    if (!is_replicated_) rig_.run("create_topic", R"("name":"mails","partitions":1)");
  }

  void step(const std::string& value) {
    if (!is_replicated_ && random_.below(4) == 0) {
      send_message(value);
    } else if (is_replicated_ && random_.below(4) == 0) {
      send_to_deposed(value);
    } else {
      send_record(value);
    }
    recover();
  }

  void check() {
    const Log records = read("orders");
    const Log messages = is_replicated_ ? Log() : read("mails");
    if (!is_replicated_) rig_.run("delete_topic", R"("name":"mails")");
    const std::string flows = rig_.flows();
    const traffic::History history = rig_.taps->finish();
    std::map<std::string, Log> told;
    std::set<std::string> missed;
    for (const traffic::WrittenRecord& record : history.records) {
      const std::string value = record.value.value();
      CAPTURE(value, record.state);
      if (record.state == WriteState::committed) {
        told[record.at.topic].emplace(value, record.at.offset);
        continue;
      }
      const Sent& sent = sent_.at(value);
      missed.insert(value);
      CHECK(record.state != WriteState::open);
      if (record.state == WriteState::dropped) CHECK(sent.acks == 0);
      if (record.state == WriteState::lost) CHECK((sent.acks >= 0 && !sent.is_refused));
      if (record.state == WriteState::aborted)
        CHECK((sent.kind == Sent::Kind::transactional && !sent.is_told_committed));
    }
    CHECK(told["orders"] == records);
    CHECK(told["mails"] == messages);
    for (const std::string& value : receipts_) CHECK(messages.count(value) == 1);
    bool may_have_duplicate = false;
    for (const auto& [value, one] : sent_) {
      CAPTURE(value);
      const std::size_t copies = records.count(value);
      may_have_duplicate = may_have_duplicate || copies > 1;
      CHECK(copies <= (one.kind == Sent::Kind::plain ? one.attempts : 1));
      if (one.kind == Sent::Kind::transactional) {
        CHECK((copies == 1 ? one.asks_to_commit : !one.is_told_committed));
      } else if (one.acks == 0 || one.is_acknowledged) {
        CHECK(missed.contains(value) == (copies == 0));
      }
    }
    if (!may_have_duplicate) CHECK_THAT(rig_.at_the_end(), !Catch::Contains("duplicate"));
  }

 private:
  Log read(const std::string& topic) {
    const traffic::StoredRecords stored = traffic::read_stored_records(rig_.simulated, topic);
    REQUIRE(stored.complete);
    Log log;
    for (const traffic::WrittenRecord& record : stored.records)
      log.emplace(record.value.value(), record.at.offset);
    return log;
  }

  void recover() {
    rig_.run("remove_rules");
    rig_.run("heal");
    rig_.pass(20);
    for (const std::int32_t id : rig_.simulated.cluster().broker_ids()) {
      if (rig_.simulated.cluster().broker(id) == nullptr)
        rig_.run("restart_broker", absl::StrCat(R"("broker":)", id));
    }
    rig_.pass(20);
  }

  // The first three act only on a Produce.
  void arm_fault(const std::string& topic) {
    const std::array faults = {
        R"("point":"kafka.produce.received","action":"answer","error":"NOT_ENOUGH_REPLICAS")",
        R"("point":"kafka.produce.appended","action":"answer_after","error":"REQUEST_TIMED_OUT")",
        R"("point":"kafka.produce.appended","action":"crash_leader")",
        R"("point":"broker.derived.before","action":"delay","delay_ms":5000)",
        R"("point":"broker.derived.before","action":"crash_leader")",
        R"("point":"broker.derived.before","action":"move_leader")",
        is_replicated_ ? R"("point":"replica.fetch","action":"crash_leader")"
                       : R"("point":"append.head.before","action":"crash_leader")",
        is_replicated_ ? R"("point":"replica.hw.before","action":"crash_leader")"
                       : R"("point":"append.head.committed","action":"crash_leader")"};
    const std::size_t first = topic == "orders" ? 0 : 3;
    rig_.run("add_rule", absl::StrCat(R"("once":true,"topic":")", topic, "\",",
                                      faults.at(first + random_.below(faults.size() - first))));
  }

  void attempt(Sent& sent, const std::string& value, std::int32_t broker,
               const formats::BatchOptions& options = {}) {
    WireConnection producer(rig_, "shop", broker);
    if (sent.attempts == 0) timestamp_ms_ = to_ms(rig_.simulated.kernel().now());
    producer.produce("orders", {value}, timestamp_ms_, sent.acks, options);
    rig_.pass(2);
    const auto response = producer.receive();
    sent.is_acknowledged =
        response && wt::traffic::outcomes_in(*response, {}).at(0).error == kafka::ErrorCode::kNone;
    sent.is_refused = response && !sent.is_acknowledged && (sent.attempts == 0 || sent.is_refused);
    ++sent.attempts;
    producer.leave();
  }

  template <class Request>
  std::optional<schema::AnyMessage> ask_coordinator(std::int16_t key, const Request& request) {
    WireConnection coordinator(rig_, "shop", rig_.leader("__transaction_state"));
    coordinator.send(key, 3, request);
    rig_.pass(1);
    std::optional<schema::AnyMessage> response = coordinator.receive();
    coordinator.leave();
    return response;
  }

  formats::BatchOptions begin_producer(bool is_transactional) {
    kafka::InitProducerIdRequest init;
    init.transactional_id = is_transactional ? std::optional<std::string>("shop") : std::nullopt;
    init.transaction_timeout_ms = 20'000;
    const auto given = *ask_coordinator(22, init).value().get<kafka::InitProducerIdResponse>();
    REQUIRE(given.error_code == kafka::ErrorCode::kNone);
    if (is_transactional)
      ask_coordinator(24, kafka::AddPartitionsToTxnRequest{
                              {}, "shop", given.producer_id, given.producer_epoch, {{"orders", {0}}}});
    return {.producer_id = given.producer_id,
            .producer_epoch = given.producer_epoch,
            .base_sequence = 0,
            .transactional = is_transactional};
  }

  // Without an acknowledgement, a transaction runs into its timeout.
  void end_transaction(Sent& sent, const formats::BatchOptions& producer) {
    const std::array faults = {
        R"("point":"txn.appended","action":"crash")",
        R"("point":"kafka.request.received","api":"EndTxn","action":"drop_request")",
        R"("point":"kafka.request.received","api":"EndTxn","action":"delay","delay_ms":4000)"};
    if (!sent.is_acknowledged) return;
    if (random_.below(2) == 0)
      rig_.run("add_rule", absl::StrCat(R"("once":true,)", faults.at(random_.below(faults.size()))));
    sent.asks_to_commit = random_.below(3) != 0;
    const auto response = ask_coordinator(
        26, kafka::EndTxnRequest{"shop", producer.producer_id, producer.producer_epoch, sent.asks_to_commit});
    sent.is_told_committed = sent.asks_to_commit && response &&
                             response->get<kafka::EndTxnResponse>()->error_code == kafka::ErrorCode::kNone;
  }

  // The first attempt may still be in progress when its retry arrives.
  void send_record(const std::string& value) {
    Sent& sent = sent_[value];
    sent.kind = static_cast<Sent::Kind>(random_.below(3));
    const bool is_plain = sent.kind == Sent::Kind::plain;
    if (is_plain) sent.acks = static_cast<std::int16_t>(static_cast<int>(random_.below(3)) - 1);
    const formats::BatchOptions producer =
        is_plain ? formats::BatchOptions() : begin_producer(sent.kind == Sent::Kind::transactional);
    if (random_.below(2) == 0) arm_fault("orders");
    attempt(sent, value, random_.below(8) == 0 ? rig_.leader() % 3 + 1 : rig_.leader(), producer);
    if (sent.acks != 0 && !sent.is_acknowledged && random_.below(3) != 0 && rig_.leader() >= 0)
      attempt(sent, value, rig_.leader(), producer);
    if (producer.transactional) end_transaction(sent, producer);
  }

  void send_to_deposed(const std::string& value) {
    const std::int32_t deposed = rig_.depose_leader();
    for (const char* const suffix : {"1", "2", "3"}) {
      Sent& sent = sent_[value + suffix];
      sent.acks = static_cast<std::int16_t>(static_cast<int>(random_.below(3)) - 1);
      attempt(sent, value + suffix, random_.below(3) == 0 ? rig_.leader() : deposed);
    }
  }

  void send_message(const std::string& value) {
    PulsarWire producer(rig_, "mails");
    if (random_.below(3) != 0) arm_fault("mails");
    producer.produce(value);
    rig_.pass(2);
    producer.take();
    if (producer.receipts > 0) receipts_.insert(value);
    producer.leave();
  }

  RandomStream random_;
  bool is_replicated_;
  WireRig rig_;
  std::map<std::string, Sent> sent_;
  std::set<std::string> receipts_;
  std::int64_t timestamp_ms_ = 0;  // A retry keeps it.
};

}  // namespace

TEST_CASE("the history has the records that the log has, whatever their producers are told") {
  for (const std::uint64_t seed : wt::test::drawn_seeds(40)) {
    CAPTURE(seed);
    Writers writers(seed);
    for (const char* const value : {"a", "b", "c", "d", "e", "f"}) writers.step(value);
    writers.check();
  }
}

}  // namespace wt::harness::wire_test
