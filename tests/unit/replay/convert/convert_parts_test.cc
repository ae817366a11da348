// The parts of `convert` that need no recording.
#include "harness/replay/convert/assigned_ids.h"
#include "harness/replay/convert/evidence.h"
#include "harness/replay/convert/links.h"
#include "harness/replay/convert/request_bodies.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/messages/produce.h"
#include "tests/catch.h"

namespace wt::harness::convert {
namespace {

Links links_between(const std::vector<std::string>& inputs, const std::vector<std::string>& outputs) {
  std::list<traffic::WrittenRecord> records;
  const auto list_of = [&records](const std::vector<std::string>& values) {
    RecordList list;
    for (const std::string& value : values) {
      records.emplace_back().value = value;
      list.push_back(&records.back());
    }
    return list;
  };
  return find_links(list_of(inputs), list_of(outputs));
}

// The group billing has consumed order-1 and order-2, and made these invoices.
Evidence evidence_with(const std::vector<std::string>& invoices, Question::Check check) {
  Transcript transcript;
  const auto write = [&transcript](const std::string& topic, const std::string& value) {
    Records& log = transcript.logs[topic];
    log.push_back({.place = {topic, 0}, .offset = std::ssize(log), .value = value});
  };
  write("orders", "order-1");
  write("orders", "order-2");
  for (const std::string& value : invoices) write("invoices", value);
  transcript.offsets["billing"][{"orders", 0}] = 2;
  return find_evidence(transcript, {}, {.check = check});
}

std::string produce_in_words(const Slice& batch) {
  kafka::ProduceRequest request;
  request.topic_data.emplace_back().name = "orders";
  request.topic_data[0].partition_data.emplace_back().records = SliceList{batch};
  return json::serialize(readable_body(kafka::ProduceRequest::kTable, &request, 9));
}

}  // namespace

TEST_CASE("outputs are linked to inputs by a field that identifies them") {
  const Links links =
      links_between({R"({"id":"a7"})", R"({"id":"b8"})"}, {R"({"order":"b8"})", R"({"order":"a7"})"});
  CHECK(links.input_of == std::map<std::size_t, std::size_t>{{0, 1}, {1, 0}});
  CHECK(links.parts == "value.id and value.order");
}

TEST_CASE("a word that all inputs share links nothing") {
  const Links links = links_between({"paid one", "paid two"}, {"paid", "paid"});
  CHECK(links.input_of.empty());
  CHECK(links.doubt == "no field or word of the outputs identifies their inputs");
}

TEST_CASE("the evidence names the consumed input without an output") {
  CHECK(evidence_with({"invoice-1"}, Question::Check::lost).sentence ==
        "The record 'order-2' of orders is consumed, and no other topic gets it.");
  CHECK(evidence_with({"invoice-1", "invoice-2"}, Question::Check::lost).records.empty());
}

TEST_CASE("the evidence of a duplicate has the output and its input") {
  const Evidence evidence =
      evidence_with({"invoice-1", "invoice-2", "invoice-2"}, Question::Check::duplicate);
  CHECK(evidence.sentence == "The record 'invoice-2' is in invoices more than once.");
  CHECK(evidence.records.contains({"orders", std::nullopt, "order-2"}));
  CHECK(evidence_with({"invoice-1", "invoice-2"}, Question::Check::duplicate).records.empty());
}

TEST_CASE("a raw step has a batch in words, unless those would repair it") {
  const Slice batch = formats::BatchBuilder().add(formats::NewRecord{5, std::nullopt, "a"}).build();
  CHECK_THAT(produce_in_words(batch), Catch::Contains(R"({"values":["a"],"timestamp":5})"));
  CHECK_THAT(produce_in_words(batch), !Catch::Contains("acks"));
  const Slice wrong =
      formats::with_header(batch, [](formats::BatchHeader& header) { header.record_count = 2; });
  CHECK_THAT(produce_in_words(wrong), !Catch::Contains("values"));
}

TEST_CASE("a fetch of a session becomes one without, for the partitions that have news") {
  FetchSession session;
  kafka::FetchRequest request;
  request.topics.emplace_back().topic = "orders";
  for (const std::int32_t partition : {0, 1}) {
    request.session_epoch = partition;
    request.topics[0].partitions.assign(
        1, {.partition = partition, .fetch_offset = 4, .replica_directory_id = {}});
    session.take(request);
  }
  CHECK(session.whole().session_epoch == -1);
  CHECK(session.whole().topics.at(0).partitions.size() == 2);
  kafka::FetchResponse response;
  response.responses.emplace_back().topic = "orders";
  response.responses[0].partitions.resize(2);
  response.responses[0].partitions[1].partition_index = 1;
  response.responses[0].partitions[1].error_code = kafka::ErrorCode::kOffsetOutOfRange;
  const kafka::FetchRequest narrow = session.narrowed_to(response);
  REQUIRE(narrow.topics.at(0).partitions.size() == 1);
  CHECK(narrow.topics[0].partitions[0].partition == 1);
  CHECK(response.responses.at(0).partitions.size() == 1);
}

TEST_CASE("an assigned id is saved under a name once a later step uses it") {
  AssignedIds ids;
  const auto step = std::make_shared<scenario::Step>();
  ids.offer({{"producerId", 7}, {"memberId", "m-1"}}, false, "shop", step);
  json::object body{{"producerId", 7}, {"memberId", "m-2"}};
  ids.name_ids(body, false);
  CHECK(json::serialize(body) == R"({"producerId":"${shop.producer}","memberId":"m-2"})");
  CHECK(step->save.size() == 1);
  CHECK(step->save["shop.producer"] == "/response/producerId");
}

TEST_CASE("a taken name gets the lowest free number") {
  UniqueNames names;
  names.reserve("shop-2");
  CHECK(names.take("shop") == "shop");
  CHECK(names.take("shop") == "shop-3");
}

}  // namespace wt::harness::convert
