// The hand-written reader and writer of the usual Produce, held against the tables.
#include "sim/kafka/wire/single_produce.h"

#include "sim/kafka/wire/frame.h"
#include "sim/kernel/random.h"
#include "tests/catch.h"

namespace wt::kafka {
namespace {

std::string usual_frame(Version version, RandomStream& random) {
  RequestHeader header;
  header.request_api_version = version;
  header.correlation_id = static_cast<std::int32_t>(random.next());
  header.client_id = std::string(random.below(4), 'c');
  if (random.below(3) == 0) header.client_id.reset();
  ProduceRequest request;
  if (random.below(2) == 0) request.transactional_id = std::string(random.below(3) * 70, 'i');
  request.acks = static_cast<std::int16_t>(random.next());
  auto& topic = request.topic_data.emplace_back();
  topic.name.assign(random.below(2) == 0 ? 3 : 200, 't');
  topic.topic_id = Uuid::from_halves(7, random.next());
  auto& data = topic.partition_data.emplace_back();
  data.index = static_cast<std::int32_t>(random.next());
  data.records = SliceList{Slice::copy_of(std::string(random.below(2) == 0 ? 2 : 130, 'r'))};
  return std::string(flatten(*encode_request(*find_api(kProduceKey), header, &request, {})).text());
}

// False when the frame is left to the tables.
bool compare(const std::string& text) {
  const Slice frame = Slice::copy_of(text);
  const std::optional<SingleProduce> single = read_single_produce(frame);
  if (!single) return false;
  const auto decoded = decode_request(frame);
  REQUIRE(decoded.ok());
  const ProduceRequest& request = *decoded->body.get<ProduceRequest>();
  REQUIRE((single->transactional_id == request.transactional_id));
  REQUIRE(request.topic_data.size() == 1);
  const auto& topic = request.topic_data.front();
  REQUIRE(topic.partition_data.size() == 1);
  REQUIRE(single->acks == request.acks);
  REQUIRE(single->records == flatten(topic.partition_data.front().records.value()));

  ProduceResponse response;
  auto& answers = response.responses.emplace_back();
  answers.name = topic.name;
  answers.topic_id = topic.topic_id;
  auto& answer = answers.partition_responses.emplace_back();
  answer.index = topic.partition_data.front().index;
  answer.base_offset = 0x0102030405060708;
  answer.log_append_time_ms = -2;
  answer.log_start_offset = 3;
  ByteWriter scratch;
  REQUIRE(write_single_answer(*single, answer, scratch) ==
          flatten(*encode_response(*decoded->api, decoded->version(), decoded->header.correlation_id,
                                   &response)));
  return true;
}

TEST_CASE("what is read as a single produce, whole or damaged, the tables read and answer alike") {
  RandomStream random(1);
  const schema::VersionRange versions = ProduceRequest::kTable.versions;
  for (Version version = versions.first; version <= versions.last; ++version) {
    INFO("version " << version);
    for (int round = 0; round < 8; ++round) {
      const std::string frame = usual_frame(version, random);
      REQUIRE(compare(frame));
      for (std::size_t at = 0; at < frame.size(); ++at) {
        REQUIRE(!compare(frame.substr(0, at)));
        for (const int byte : {0, 1, 2, 3, 0x80, 0xFF}) {
          std::string damaged = frame;
          damaged[at] = static_cast<char>(byte);
          compare(damaged);
        }
      }
    }
  }
}

TEST_CASE("a plain response to a produce has the bytes of the tables, and any other is left to them") {
  const schema::VersionRange versions = ProduceRequest::kTable.versions;
  ByteWriter scratch;
  for (Version version = versions.first; version <= versions.last; ++version) {
    INFO("version " << version);
    ProduceResponse response;
    auto& topic = response.responses.emplace_back();
    topic.name.assign(200, 't');
    topic.topic_id = Uuid::from_halves(7, 8);
    for (std::int32_t index = 0; index < 100; ++index) {
      topic.partition_responses.push_back(
          {.index = index, .base_offset = index + 1, .log_append_time_ms = -2, .log_start_offset = 3});
      REQUIRE(write_plain_answer(version, 9, response, scratch).value() ==
              flatten(*encode_response(*find_api(kProduceKey), version, 9, &response)));
    }
    std::vector<ProduceResponse> others(5, response);
    others[0].throttle_time_ms = 1;
    others[1].responses.emplace_back();
    others[2].responses[0].partition_responses[1].error_code = ErrorCode::kRequestTimedOut;
    others[3].responses[0].partition_responses[1].error_message = "";
    others[4].responses[0].partition_responses.resize(300);
    for (const ProduceResponse& other : others) REQUIRE(!write_plain_answer(version, 9, other, scratch));
  }
}

}  // namespace
}  // namespace wt::kafka
