// The operations with which a client writes records and transactional offsets, and their history.
#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/clients/actor.h"

namespace wt::clients {
namespace {

std::vector<Outgoing> divided(Outgoing whole, std::size_t count) {
  std::vector<std::string> values = std::exchange(whole.values, {});
  std::vector<Outgoing> batches(std::clamp<std::size_t>(values.size(), 1, count), whole);
  for (std::size_t i = 0; i < values.size(); ++i) {
    Outgoing& batch = batches[i * batches.size() / values.size()];
    if (batch.values.empty() && whole.timestamp_ms) batch.timestamp_ms = whole.timestamp_of(i, 0);
    batch.values.push_back(std::move(values[i]));
  }
  return batches;
}

History::Write write_from(const Outgoing& batch, std::size_t index) {
  History::Write write;
  write.place = {batch.topic, batch.partition};
  write.key = batch.key;
  write.value = batch.values[index];
  write.tombstone = batch.is_null(index);
  write.contents = {batch.key, write.tombstone, batch.headers, batch.timestamp_of(index, -1)};
  write.is_in_batch = batch.values.size() > 1;
  return write;
}

}  // namespace

Task<Outcome> Actor::send(const Operation& operation, std::span<const Received> inputs) {
  Outgoing unique = operation.batch;
  for (std::string& value : unique.values) {
    if (operation.numbers_values) absl::StrReplaceAll({{"%", std::to_string(next_value_++)}}, &value);
  }
  std::vector<Outgoing> batches = divided(std::move(unique), operation.batches);
  std::size_t first = history_ == nullptr ? 0 : history_->writes.size();
  for (Outgoing& batch : batches) {
    for (std::size_t i = 0; history_ != nullptr && i < batch.values.size(); ++i) {
      const std::size_t number = history_->writes.size() - first;
      History::Write& write = history_->writes.emplace_back(write_from(batch, i));
      write.client = self_;
      write.send = static_cast<std::uint32_t>(history_->writes.size());
      if (i == 0) batch.send = write.send;
      write.transaction = transaction_;
      write.begun = ++history_->last;
      if (!inputs.empty())
        write.input = {{inputs[number].topic, inputs[number].partition}, inputs[number].offset};
    }
  }
  std::vector<Sent> sent;
  Outcome outcome;
  if (producer_ != nullptr) {
    sent = co_await producer_->send(batches);
    if (history_ != nullptr) history_->clients[self_].producer_ids.insert(producer_->producer_id());
  } else {
    sent = co_await pulsar_producer_->send(batches);
    outcome.entry = sent.front().entry;
  }
  outcome.base_offset = sent.front().base_offset;
  for (std::size_t i = 0; i < batches.size(); ++i) {
    if (outcome.result.ok()) outcome.result = sent[i].result;
    if (history_ != nullptr) note_result(batches[i], sent[i], first);
    first += batches[i].values.size();
  }
  co_return outcome;
}

void Actor::note_result(const Outgoing& batch, const Sent& sent, std::size_t first) {
  for (std::size_t i = 0; i < batch.values.size(); ++i) {
    History::Write& write = history_->writes[first + i];
    if (!sent.result.unknown) write.fate = sent.result.ok() ? Fate::done : Fate::refused;
    if (sent.base_offset >= 0) write.offset = sent.base_offset + static_cast<std::int64_t>(i);
    write.id = {sent.entry, static_cast<std::int32_t>(i)};
    write.ended = ++history_->last;
    if (!write.contents) continue;
    write.contents->timestamp_ms = batch.timestamp_of(i, producer_ != nullptr ? sent.built_ms : 0);
    write.contents->schema_version = sent.schema_version;
    if (producer_ == nullptr) write.contents->publish_time_ms = sent.built_ms;
  }
}

Task<Result> Actor::send_offset(const GroupOffset& offset) {
  if (history_ == nullptr || !producer_->can_add_to_transaction())
    co_return co_await producer_->send_offset(offset);
  const std::size_t index = history_->offset_writes.size();
  const History::Commit commit{.client = self_,
                               .place = {offset.topic, offset.partition},
                               .offset = offset.offset,
                               .begun = ++history_->last};
  history_->offset_writes.push_back({offset.group, commit, transaction_});
  const Result result = co_await producer_->send_offset(offset);
  note_offset_result(index, result);
  // Before version 2, the producer's next transaction has the same epoch, and so takes in a late request.
  history_->offset_writes[index].may_be_astray = result.comes_late && !producer_->uses_version_2();
  co_return result;
}

Task<Outcome> Actor::transform(const Operation& operation) {
  if (history_ != nullptr) history_->clients[self_].transforms = true;
  Outcome outcome;
  outcome.result.error = ErrorCode::kInvalidTxnState;
  if (!producer_->can_add_to_transaction()) {
    outcome.explanation =
        "A transform needs an open transaction that has not failed. Call begin_transaction first.";
    co_return outcome;
  }
  has_uncommitted_input_ = true;
  const Operation reading;
  outcome = co_await poll(reading);
  Operation writing = operation;
  std::set<TopicPartition> sources;
  for (const Received& record : outcome.records) {
    writing.batch.values.push_back(absl::StrCat(options_.name, "-% of ", record.value.value_or("null")));
    sources.emplace(record.topic, record.partition);
  }
  // The offsets get the generation in which the records were read, so that the coordinator can fence them.
  std::vector<GroupOffset> offsets;
  for (const TopicPartition& source : sources) {
    if (const std::optional<GroupOffset> offset = consumer_->offset_to_send(source))
      offsets.push_back(*offset);
  }
  if (offsets.size() < sources.size()) outcome.result.error = ErrorCode::kRebalanceInProgress;
  if (outcome.result.ok() && !sources.empty()) {
    const Outcome sent = co_await send(writing, outcome.records);
    outcome.result = sent.result;
    if (!sent.result.ok()) {
      outcome.explanation =
          absl::StrCat("The output was not acknowledged by ", writing.batch.topic, "-",
                       writing.batch.partition, ". Check that this partition exists and takes writes.");
    }
  }
  for (const GroupOffset& offset : offsets) {
    if (outcome.result.ok()) outcome.result = co_await send_offset(offset);
  }
  if (!outcome.result.ok()) producer_->spoil(outcome.result.error);
  co_return outcome;
}

}  // namespace wt::clients
