#include "sim/kafka/wire/single_produce.h"

#include <algorithm>
#include <limits>

#include "sim/formats/byte_reader.h"

namespace wt::kafka {
namespace {

// A later version goes the general way until somebody has looked at it.
constexpr schema::VersionRange kKnown = schema::between(3, 13);
constexpr schema::VersionRange kWithLogStart = schema::since(5);
constexpr schema::VersionRange kWithRecordErrors = schema::since(8);
constexpr schema::VersionRange kFlexible = schema::since(9);
constexpr schema::VersionRange kById = schema::since(13);
constexpr std::int32_t kNull = -1;

// Writes the frame of a success for one topic.
class AnswerWriter {
 public:
  AnswerWriter(schema::Version version, ByteWriter& out)
      : version_(version), flexible_(kFlexible.contains(version)), out_(out) {}

  void begin(std::int32_t correlation_id, std::string_view topic, const Uuid& topic_id,
             std::uint8_t partitions) {
    out_.clear();
    out_.i32(0);  // the length of the frame
    out_.i32(correlation_id);
    no_tags();
    length(1);
    if (kById.contains(version_)) {
      out_.bytes(topic_id.bytes);
    } else {
      text_length(static_cast<std::int32_t>(topic.size()));
      out_.text(topic);
    }
    length(partitions);
  }

  void add(std::int32_t partition, const ProduceResponse::PartitionProduceResponse& answer) {
    out_.i32(partition);
    out_.i16(0);  // no error
    out_.i64(answer.base_offset);
    out_.i64(answer.log_append_time_ms);
    if (kWithLogStart.contains(version_)) out_.i64(answer.log_start_offset);
    if (kWithRecordErrors.contains(version_)) {
      length(0);
      text_length(kNull);
    }
    no_tags();
  }

  Slice finish() {
    no_tags();
    out_.i32(0);  // not throttled
    no_tags();
    out_.patch_i32(0, static_cast<std::int32_t>(out_.size() - 4));
    return out_.to_slice();
  }

 private:
  void text_length(std::int32_t size) {
    flexible_ ? out_.unsigned_varint(static_cast<std::uint32_t>(size + 1))
              : out_.i16(static_cast<std::int16_t>(size));
  }
  void length(std::uint8_t few) { flexible_ ? out_.u8(few + 1) : out_.i32(few); }
  void no_tags() {
    if (flexible_) out_.u8(0);
  }

  const schema::Version version_;
  const bool flexible_;
  ByteWriter& out_;
};

}  // namespace

[[gnu::flatten]] std::optional<SingleProduce> read_single_produce(const Slice& frame) {
  ByteReader in(frame.bytes());
  if (in.i16() != kProduceKey) return std::nullopt;
  SingleProduce request;
  request.version = in.i16();
  if (!kKnown.contains(request.version)) return std::nullopt;
  const bool flexible = kFlexible.contains(request.version);
  const auto text_length = [&] { return flexible ? std::int64_t{in.unsigned_varint()} - 1 : in.i16(); };
  const auto length = [&] { return flexible ? std::int64_t{in.unsigned_varint()} - 1 : in.i32(); };
  const auto has_tags = [&] { return flexible && in.u8() != 0; };

  request.correlation_id = in.i32();
  request.client_id = in.take_text(static_cast<std::size_t>(std::max<int>(in.i16(), 0)));
  if (has_tags()) return std::nullopt;
  if (const std::int64_t id_bytes = text_length(); id_bytes != kNull) {
    if (id_bytes > std::numeric_limits<std::int16_t>::max()) return std::nullopt;
    request.transactional_id = in.take_text(static_cast<std::size_t>(id_bytes));
  }
  request.acks = in.i16();
  in.i32();  // the time-out
  if (length() != 1) return std::nullopt;
  // A negative length is more than there is.
  if (kById.contains(request.version)) {
    const std::uint64_t high = in.u64();
    request.topic_id = Uuid::from_halves(high, in.u64());
  } else {
    request.topic = in.take_text(static_cast<std::size_t>(text_length()));
  }
  if (length() != 1) return std::nullopt;
  request.partition = in.i32();
  const std::size_t size_bytes = in.take(static_cast<std::size_t>(length())).size();
  request.records = frame.sub(in.position() - size_bytes, size_bytes);
  for (int ended = 0; ended < 3; ++ended) {  // partition, topic, request
    if (has_tags()) return std::nullopt;
  }
  if (!in.ok()) return std::nullopt;
  return request;
}

[[gnu::flatten]] Slice write_single_answer(const SingleProduce& request,
                                           const ProduceResponse::PartitionProduceResponse& answer,
                                           ByteWriter& scratch) {
  AnswerWriter writer(request.version, scratch);
  writer.begin(request.correlation_id, request.topic, request.topic_id.value_or(Uuid()), 1);
  writer.add(request.partition, answer);
  return writer.finish();
}

bool is_plain(const ProduceResponse& response) {
  if (response.responses.size() != 1 || response.throttle_time_ms != 0 || !response.node_endpoints.empty())
    return false;
  return std::ranges::all_of(response.responses.front().partition_responses, [](const auto& answer) {
    return answer.error_code == ErrorCode::kNone && answer.record_errors.empty() && !answer.error_message &&
           answer.current_leader.leader_id == -1 && answer.current_leader.leader_epoch == -1;
  });
}

[[gnu::flatten]] std::optional<Slice> write_plain_answer(schema::Version version, std::int32_t correlation_id,
                                                         const ProduceResponse& response,
                                                         ByteWriter& scratch) {
  constexpr std::size_t kLongestName = 249;
  constexpr std::size_t kMostPartitions = 100;  // The scratch keeps its largest size.
  if (!kKnown.contains(version) || !is_plain(response)) return std::nullopt;
  const ProduceResponse::TopicProduceResponse& topic = response.responses.front();
  if (topic.name.size() > kLongestName || topic.partition_responses.size() > kMostPartitions)
    return std::nullopt;
  AnswerWriter writer(version, scratch);
  writer.begin(correlation_id, topic.name, topic.topic_id,
               static_cast<std::uint8_t>(topic.partition_responses.size()));
  for (const auto& answer : topic.partition_responses) writer.add(answer.index, answer);
  return writer.finish();
}

}  // namespace wt::kafka
