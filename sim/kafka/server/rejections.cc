#include "sim/kafka/server/rejections.h"

#include <optional>
#include <string_view>

#include "sim/broker/broker.h"
#include "sim/formats/records/batch_header.h"
#include "sim/kafka/events.h"
#include "sim/kafka/server/server.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/transactions.h"
#include "sim/kernel/hash.h"

namespace wt::kafka {
namespace {

struct ClaimedEpoch {
  std::string_view transactional_id;
  std::int16_t epoch = -1;
};

// A Produce has its epoch in its batches, which epoch_of_batches() reads.
std::optional<ClaimedEpoch> claimed_epoch(const schema::AnyMessage& body) {
  if (const auto* produce = body.get<ProduceRequest>(); produce != nullptr && produce->transactional_id)
    return ClaimedEpoch{*produce->transactional_id};
  if (const auto* init = body.get<InitProducerIdRequest>(); init != nullptr && init->transactional_id)
    return ClaimedEpoch{*init->transactional_id, init->producer_epoch};
  if (const auto* add = body.get<AddPartitionsToTxnRequest>(); add != nullptr && add->transactions.empty())
    return ClaimedEpoch{add->v3_and_below_transactional_id, add->v3_and_below_producer_epoch};
  if (const auto* add = body.get<AddOffsetsToTxnRequest>())
    return ClaimedEpoch{add->transactional_id, add->producer_epoch};
  if (const auto* commit = body.get<TxnOffsetCommitRequest>())
    return ClaimedEpoch{commit->transactional_id, commit->producer_epoch};
  if (const auto* end = body.get<EndTxnRequest>())
    return ClaimedEpoch{end->transactional_id, end->producer_epoch};
  return std::nullopt;
}

// Only transactional batches count. The fast path may reject others, and both paths must leave the same
// trace.
std::int16_t epoch_of_batches(const ProduceRequest& request) {
  for (const auto& topic : request.topic_data) {
    for (const auto& partition : topic.partition_data) {
      if (!partition.records) continue;
      const Slice batch = flatten(*partition.records);
      const auto header = formats::parse_batch_header(batch.bytes());
      if (header.ok() && header->transactional()) return header->producer_epoch;
    }
  }
  return -1;
}

}  // namespace

FoundError own_error(const schema::Table& table, const void* object) {
  FoundError found;
  for (const schema::Field& field : table.all()) {
    if (field.hint != schema::Hint::kErrorCode || field.array != nullptr) continue;
    const void* const value = schema::value_of(field, object);
    if (value != nullptr)
      found.code = static_cast<ErrorCode>(static_cast<std::int16_t>(schema::load_16(value)));
    if (found.code != ErrorCode::kNone) break;
  }
  if (found.code == ErrorCode::kNone) return found;
  for (const schema::Field& field : table.all()) {
    if (field.type != schema::FieldType::kString || std::string_view(field.name) != "error_message") continue;
    if (const void* const value = schema::value_of(field, object))
      found.message = schema::as<std::string>(value);
  }
  return found;
}

FoundError find_error(const schema::Table& table, const void* object, bool (*is_wanted)(ErrorCode)) {
  for (const schema::Field& field : table.all()) {
    const void* value = schema::value_of(field, object);
    if (value == nullptr) continue;
    if (field.hint == schema::Hint::kErrorCode && field.array == nullptr && schema::load_16(value) != 0) {
      const FoundError own = own_error(table, object);
      if (is_wanted == nullptr || is_wanted(own.code)) return own;
    }
    if (field.type != schema::FieldType::kStruct) continue;
    if (field.array == nullptr) {
      const FoundError found = find_error(*field.element, value, is_wanted);
      if (found.code != ErrorCode::kNone) return found;
      continue;
    }
    const schema::Elements elements = schema::elements_of(field, value);
    for (std::size_t i = 0; i < elements.count; ++i) {
      const FoundError found = find_error(*field.element, elements[i], is_wanted);
      if (found.code != ErrorCode::kNone) return found;
    }
  }
  return {};
}

std::int16_t producer_epoch_in(const schema::AnyMessage& request) {
  const std::optional<ClaimedEpoch> claimed = claimed_epoch(request);
  if (!claimed) return -1;
  const auto* const produce = request.get<ProduceRequest>();
  return produce != nullptr ? epoch_of_batches(*produce) : claimed->epoch;
}

void trace_stale_producer(const RequestContext& context, const Reply& reply) {
  std::optional<ClaimedEpoch> claimed = claimed_epoch(context.request.body);
  if (!claimed || !reply.body) return;
  const ErrorCode code =
      find_error(reply.body.table(), reply.body.object(), [](ErrorCode error) {
        return error == ErrorCode::kProducerFenced || error == ErrorCode::kInvalidProducerEpoch;
      }).code;
  if (code == ErrorCode::kNone) return;
  claimed->epoch = producer_epoch_in(context.request.body);
  if (claimed->epoch < 0) return;
  Process& process = context.process;
  process.trace("kafka.stale_producer.request"_label, hash_text(context.client_id), context.request.api->key,
                context.broker.id());
  process.trace("kafka.stale_producer"_label, hash_text(claimed->transactional_id), claimed->epoch, code);
  observe(process, events::StaleProducer{context, claimed->transactional_id, claimed->epoch, code});
}

}  // namespace wt::kafka
