// The options of shared storage and the activation record. The files scenarios/storage_* show the rest.
#include <catch2/catch.hpp>
#include <string>

#include "sim/cluster/options.h"
#include "sim/controller/activation.h"

namespace wt::cluster {
namespace {

std::string problem_of(const std::string& json) {
  const StatusOr<ClusterOptions> options = options_from_json(json);
  const Status valid = options.ok() ? validate(*options) : options.status();
  return std::string(message_of(valid));
}

}  // namespace

TEST_CASE("contradictory storage options are rejected with the reason", "[storage]") {
  using Catch::Contains;
  CHECK(problem_of(R"({"bookies":3,"write_quorum":3,"storage_profile":"BOOKKEEPER_WAL_ONLY"})").empty());
  CHECK(problem_of(R"({"storage_profile":"OBJECT_WAL_SYNC_OBJECT"})").empty());
  CHECK_THAT(problem_of(R"({"storage_profile":"TAPE"})"), Contains("There is no storage profile 'TAPE'"));
  CHECK_THAT(problem_of(R"({"storage_profile":"BOOKKEEPER_WAL_ONLY"})"), Contains("needs bookies"));
  CHECK_THAT(problem_of(R"({"ack_quorum":1})"), Contains("need bookies"));
  CHECK_THAT(problem_of(R"({"bookies":1})"),
             Contains("the write quorum is 2 and the number of bookies is 1"));
  CHECK_THAT(problem_of(R"({"bookies":3,"ack_quorum":3})"), Contains("the ack quorum is 3"));
}

TEST_CASE("an activation record survives its encoding, and a part of one is rejected", "[storage]") {
  controller::Activation record;
  record.active = true;
  record.capabilities = {{"log.kind", "shared"}, {"empty", ""}};
  record.broker_epochs = {{1, 7}, {4, 9}};
  record.proof_offset = 10;
  record.proof_digest = 11;
  const Slice bytes = controller::encode_activation(record);
  const StatusOr<controller::Activation> again = controller::decode_activation(bytes.text());
  REQUIRE(again.ok());
  CHECK(again->active);
  CHECK(again->capabilities == record.capabilities);
  CHECK(again->broker_epochs == record.broker_epochs);
  CHECK(again->proof_offset == 10);
  CHECK(again->proof_digest == 11);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(controller::decode_activation(bytes.text().substr(0, size)).ok());
}

}  // namespace wt::cluster
