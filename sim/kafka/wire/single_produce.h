// The Produce that a client sends most, read where it lies, and its answer when all went well. The tables of
// messages/produce.h define both; a property test holds this against them.
#pragma once

#include <optional>
#include <string_view>

#include "sim/formats/byte_writer.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/produce.h"

namespace wt::kafka {

// Records for one partition. Views are of the frame.
struct SingleProduce {
  schema::Version version = 0;
  std::int32_t correlation_id = 0;
  std::string_view client_id;
  std::optional<std::string_view> transactional_id;
  std::int16_t acks = 0;
  std::string_view topic;        // or, where the version has that instead,
  std::optional<Uuid> topic_id;  // its id
  std::int32_t partition = 0;
  Slice records;
};

// Nothing for any other frame, right or wrong; also for one with tagged fields.
std::optional<SingleProduce> read_single_produce(const Slice& frame);

// The whole frame, with its length. Of `answer` only the offsets and the time count.
Slice write_single_answer(const SingleProduce& request,
                          const ProduceResponse::PartitionProduceResponse& answer, ByteWriter& scratch);

// Whether the response has one topic, and nothing but the offsets and times of its stored records.
bool is_plain(const ProduceResponse& response);

// The same frame for any number of partitions, or nothing unless the response is plain.
std::optional<Slice> write_plain_answer(schema::Version version, std::int32_t correlation_id,
                                        const ProduceResponse& response, ByteWriter& scratch);

}  // namespace wt::kafka
