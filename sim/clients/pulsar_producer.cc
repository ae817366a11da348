#include "sim/clients/pulsar_producer.h"

#include "sim/formats/crc32c.h"

namespace wt::clients {

using pulsar::ServerError;

void PulsarProducer::ask_for_place(Link& link) {
  pulsar::CommandProducer command;
  command.topic = link.topic;
  command.request_id = next_request_++;
  command.producer_name = common_.name;
  command.schema = common_.schema;
  command.epoch = link.attempt;
  command.producer_access_mode = options_.access_mode;
  command.topic_epoch = parts_[link.partition].topic_epoch;
  link.connection.send(command);
}

void PulsarProducer::on_frame(Link& link, const pulsar::Frame& frame) {
  Part& part = parts_[link.partition];
  if (const auto receipt = command_in<pulsar::CommandSendReceipt>(frame)) {
    if (receipt->sequence_id != part.awaited) return;  // of a batch that it has given up
    part.answer = Sent();
    if (receipt->message_id) part.answer->entry = static_cast<std::int64_t>(receipt->message_id->entry_id);
  } else if (const auto success = command_in<pulsar::CommandProducerSuccess>(frame)) {
    link.attached = success->producer_ready;
    link.queued = !success->producer_ready;
    if (!link.attached) return;
    part.topic_epoch = success->topic_epoch;
    if (common_.schema) part.schema_version = success->schema_version;
    // It goes on where a former producer of its name has left off.
    if (part.next_sequence == 0)
      part.next_sequence = static_cast<std::uint64_t>(success->last_sequence_id + 1);
  } else if (const auto refusal = command_in<pulsar::CommandSendError>(frame)) {
    if (refusal->error == ServerError::topic_terminated) return fail(pulsar_refusal(refusal->error));
    if (refusal->error != ServerError::not_allowed) return link.connection.close();
    if (refusal->sequence_id >= part.awaited) part.answer = Sent{pulsar_refusal(refusal->error)};
  }
}

SliceList PulsarProducer::frames_of(const Outgoing& batch, std::uint64_t sequence) const {
  pulsar::CommandSend command;
  formats::MessageMetadata metadata;
  metadata.producer_name = common_.name;
  metadata.sequence_id = command.sequence_id = sequence;
  metadata.publish_time = static_cast<std::uint64_t>(to_ms(process_.now()));
  metadata.partition_key = batch.key;
  if (const std::optional<pulsar::TxnId>& id = transaction_.id()) {
    pulsar::set_txn_id(command, *id);
    pulsar::set_txn_id(metadata, *id);
  }
  metadata.schema_version = parts_[static_cast<std::size_t>(batch.partition)].schema_version;
  if (batch.values.size() > 1) {
    metadata.num_messages_in_batch = command.num_messages = static_cast<std::int32_t>(batch.values.size());
    metadata.highest_sequence_id = command.highest_sequence_id = sequence + batch.values.size() - 1;
  }
  std::vector<formats::PulsarProperty> properties;
  for (const auto& [name, text] : batch.headers) properties.push_back({name, text.value_or("")});
  if (!metadata.is_batch()) metadata.properties = properties;
  ByteWriter content;
  for (const std::string& value : batch.values) {
    const std::span<const std::uint8_t> bytes(reinterpret_cast<const std::uint8_t*>(value.data()),
                                              value.size());
    if (!metadata.is_batch()) {
      content.bytes(bytes);
      break;
    }
    formats::SingleMessageMetadata one;
    one.partition_key = batch.key;
    one.properties = properties;
    one.sequence_id = sequence++;
    one.payload_size = static_cast<std::int32_t>(value.size());
    formats::append_batched_message(content, one, bytes);
  }
  metadata.uncompressed_size = static_cast<std::uint32_t>(content.size());
  const Slice entry = formats::make_pulsar_payload(metadata, content.to_slice());
  SliceList frames;
  pulsar::append_message_frame(frames, pulsar::CommandType::send, pulsar::CommandSend::kTable, &command,
                               formats::crc32c(entry.bytes()), entry);
  return frames;
}

Task<Sent> PulsarProducer::send(const Outgoing& batch) {
  Sent sent;
  if (transaction_.id()) {
    if (links_.empty()) sent.result = co_await initialise();
    const auto partition = static_cast<std::size_t>(batch.partition);
    if (sent.result.ok() && partition < links_.size())
      sent.result = co_await transaction_.add_partition(links_[partition]->topic);
    sent.result.unknown = false;
  }
  if (sent.result.ok()) sent = co_await publish(batch);
  if (!sent.result.ok()) transaction_.spoil(sent.result);
  co_return sent;
}

Task<Sent> PulsarProducer::publish(const Outgoing& batch) {
  const TimeNs deadline_ns = options_.send_timeout_ns == 0 ? kNever_ns : after(options_.send_timeout_ns);
  const auto partition = static_cast<std::size_t>(batch.partition);
  Sent sent;
  SliceList frames;
  std::uint64_t attempt = 0;  // of the link, in which it was sent last
  int times = 0;
  for (bool goes_on = true; goes_on;) {
    if (!links_.empty() && partition >= links_.size()) {
      sent.result = pulsar_refusal(ServerError::topic_not_found);
      co_return sent;
    }
    if (times > 0 && parts_[partition].answer) {
      sent = *parts_[partition].answer;
      sent.result.unknown = !sent.result.ok() && times > 1;
      co_return sent;
    }
    if (!links_.empty() && links_[partition]->attached && links_[partition]->attempt != attempt) {
      if (times++ == 0) {
        Part& part = parts_[partition];
        part.awaited = part.next_sequence;
        part.next_sequence += batch.values.size();
        part.answer.reset();
        frames = frames_of(batch, part.awaited);
      }
      attempt = links_[partition]->attempt;
      links_[partition]->connection.write(frames);
    }
    goes_on = co_await wait(deadline_ns);
  }
  sent.result = in_vain();
  sent.result.unknown = times > 0;
  co_return sent;
}

}  // namespace wt::clients
