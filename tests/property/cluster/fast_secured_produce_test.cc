// The fast path of a produce gives the responses and the trace of the general one, also for clients that log
// in, while their ACLs change and their sessions expire, and inside and outside transactions.

#include "sim/cluster/option_table.h"
#include "sim/kafka/wire/messages/acls.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/transactions.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/kafka_handlers/sasl_client.h"

namespace wt::fast_secured_produce_test {
namespace {

using controller::AclOperation;
using controller::AclPattern;
using controller::AclPermission;
using controller::AclResourceType;
using kafka::ErrorCode;

constexpr std::uint64_t kStories = 30;
constexpr int kSteps = 150;
constexpr const char* kTopic = "orders";
constexpr const char* kId = "till";

cluster::ClusterOptions secured(std::uint64_t seed, bool fast_paths) {
  cluster::ClusterOptions options = test::sasl_cluster();
  options.seed = seed;
  options.fast_paths = fast_paths;
  options.security.max_reauth_ns = 20 * kSecond_ns;
  std::map<std::string, std::string> file = {{"transaction.state.log.num.partitions", "1"}};
  if (seed % 4 != 0) {
    file["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    file["super.users"] = "User:alice";
    file["allow.everyone.if.no.acl.found"] = "true";
  }
  for (const auto& [key, value] : file) REQUIRE(cluster::take_file_config(options, key, value).value());
  return options;
}

// alice runs the transactions and changes the ACLs, and bob produces.
class SecuredStory {
 public:
  SecuredStory(std::uint64_t seed, bool fast_paths) : sim_(secured(seed, fast_paths)), random_(seed) {
    sim_.create_topic(kTopic);
    kafka::FindCoordinatorRequest find;
    find.key_type = 1;
    find.coordinator_keys = {kId};
    as_alice<kafka::FindCoordinatorResponse>(10, 4, find);
    sim_.run(kSecond_ns);
    init_producer();
  }

  void step() {
    const std::uint64_t choice = random_.below(40);
    if (choice < 28) return produce();
    if (choice < 31) return add_partition();
    if (choice < 33) return end_transaction();
    if (choice < 35) return add_acl();
    if (choice < 37) return delete_acls();
    if (choice < 38) return init_producer();
    sim_.run(random_.between(1, 15) * kSecond_ns);
  }

  std::uint64_t trace() { return sim_.cluster.kernel().trace().hash(); }
  std::string finding() const { return sim_.finding(); }

  std::vector<std::string> responses;
  std::set<ErrorCode> codes;
  int closed = 0;
  int fast_plain = 0;
  int fast_transactional = 0;

 private:
  template <class Response, class Request>
  Response as_alice(std::int16_t key, kafka::Version version, const Request& request) {
    test::SaslClient alice(sim_);
    alice.handshake("PLAIN");
    alice.plain("alice", "wonder");
    return sim_.call<Response>(alice.connection(), key, version, request).value();
  }

  void init_producer() {
    kafka::InitProducerIdRequest request;
    request.transactional_id = kId;
    request.transaction_timeout_ms = 60'000;
    const auto response = as_alice<kafka::InitProducerIdResponse>(22, 4, request);
    if (response.error_code != ErrorCode::kNone) return;
    batch_.producer_id = response.producer_id;
    batch_.producer_epoch = response.producer_epoch;
    batch_.base_sequence = 0;
  }
  void add_partition() {
    kafka::AddPartitionsToTxnRequest request;
    request.v3_and_below_transactional_id = kId;
    request.v3_and_below_producer_id = batch_.producer_id;
    request.v3_and_below_producer_epoch = batch_.producer_epoch;
    request.v3_and_below_topics.push_back({kTopic, {0}, {}});
    as_alice<kafka::AddPartitionsToTxnResponse>(24, 3, request);
  }
  void end_transaction() {
    kafka::EndTxnRequest request;
    request.transactional_id = kId;
    request.producer_id = batch_.producer_id;
    request.producer_epoch = batch_.producer_epoch;
    request.committed = random_.below(2) == 0;
    as_alice<kafka::EndTxnResponse>(26, 3, request);
  }
  void add_acl() {
    const bool of_topic = random_.below(2) == 0;
    const bool is_prefixed = random_.below(2) == 0;
    kafka::CreateAclsRequest request;
    auto& acl = request.creations.emplace_back();
    acl.resource_type =
        static_cast<std::int8_t>(of_topic ? AclResourceType::topic : AclResourceType::transactional_id);
    acl.resource_name = std::string(of_topic ? kTopic : kId).substr(0, is_prefixed ? 2 : std::string::npos);
    acl.resource_pattern_type =
        static_cast<std::int8_t>(is_prefixed ? AclPattern::prefixed : AclPattern::literal);
    acl.principal = "User:bob";
    acl.host = "*";
    acl.operation =
        static_cast<std::int8_t>(random_.below(4) == 0 ? AclOperation::read : AclOperation::write);
    acl.permission_type =
        static_cast<std::int8_t>(random_.below(3) == 0 ? AclPermission::deny : AclPermission::allow);
    as_alice<kafka::CreateAclsResponse>(30, 3, request);
  }
  void delete_acls() {
    constexpr std::int8_t kAny = 1;
    kafka::DeleteAclsRequest request;
    request.filters.push_back({kAny, std::nullopt, kAny, std::nullopt, std::nullopt, kAny, kAny});
    as_alice<kafka::DeleteAclsResponse>(31, 3, request);
  }

  kafka::ProduceRequest any_produce(bool is_transactional) {
    formats::BatchOptions options = is_transactional ? batch_ : formats::BatchOptions();
    options.transactional = is_transactional;
    if (is_transactional && random_.below(12) == 0) options.base_sequence += random_.below(2) == 0 ? 1 : -1;
    if (is_transactional && random_.below(12) == 0) options.producer_epoch = 0;
    const std::int16_t acks = random_.below(2) == 0 ? -1 : 1;
    kafka::ProduceRequest request = sim_.produce_request(kTopic, sim_.batch("v", options), acks);
    request.topic_data.front().topic_id = sim_.cluster.image()->topic(kTopic)->topic_id;
    if (is_transactional != (random_.below(8) == 0)) request.transactional_id = kId;
    return request;
  }
  void produce() {
    if (!bob_) {
      bob_.emplace(sim_);
      if (random_.below(6) != 0) bob_->handshake("PLAIN");
      if (!bob_->closed() && random_.below(6) != 0) bob_->plain("bob", "builder");
    }
    const bool is_transactional = random_.below(3) != 0;
    const kafka::ProduceRequest request = any_produce(is_transactional);
    const auto version = static_cast<kafka::Version>(random_.between(3, 13));
    const std::uint64_t fast_before = sim_.cluster.controls().answered_now;
    sim_.send(bob_->connection(), 0, version, request);
    const std::optional<Slice> frame = sim_.receive(bob_->connection());
    if (sim_.cluster.controls().answered_now > fast_before)
      ++(is_transactional ? fast_transactional : fast_plain);
    responses.emplace_back(frame ? frame->text() : "closed");
    if (!frame) {
      ++closed;
      return bob_.reset();
    }
    const auto response = kafka::decode_response(*kafka::find_api(0), version, *frame).value();
    const ErrorCode code =
        response.body.get<kafka::ProduceResponse>()->responses.at(0).partition_responses.at(0).error_code;
    codes.insert(code);
    if (is_transactional && code == ErrorCode::kNone) ++batch_.base_sequence;
  }

  test::KafkaSim sim_;
  RandomStream random_;
  std::optional<test::SaslClient> bob_;
  formats::BatchOptions batch_;
};

TEST_CASE("produces with SASL, ACLs and transactions end the same with fast paths and without") {
  std::set<ErrorCode> codes;
  int closed = 0;
  int fast_plain = 0;
  int fast_transactional = 0;
  for (const std::uint64_t seed : test::drawn_seeds(kStories)) {
    INFO("seed " << seed);
    SecuredStory fast(seed, true);
    SecuredStory general(seed, false);
    for (int step = 0; step < kSteps; ++step) {
      fast.step();
      general.step();
    }
    REQUIRE(fast.responses == general.responses);
    REQUIRE(fast.trace() == general.trace());
    REQUIRE(fast.finding().empty());
    REQUIRE(general.fast_plain + general.fast_transactional == 0);
    codes.insert(fast.codes.begin(), fast.codes.end());
    closed += fast.closed;
    fast_plain += fast.fast_plain;
    fast_transactional += fast.fast_transactional;
  }
  CHECK(fast_plain > 100);
  CHECK(fast_transactional > 100);
  CHECK(closed > 10);
  CHECK(codes.contains(ErrorCode::kTopicAuthorizationFailed));
  CHECK(codes.contains(ErrorCode::kTransactionalIdAuthorizationFailed));
  CHECK(codes.contains(ErrorCode::kInvalidProducerEpoch));
}

}  // namespace
}  // namespace wt::fast_secured_produce_test
