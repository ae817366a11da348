#include "harness/check/traffic/kafka_tap.h"

#include <algorithm>

#include "harness/check/traffic/batch_records.h"
#include "harness/check/traffic/stored_records.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/transactions.h"
#include "sim/controller/elections.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/list_offsets.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/transactions.h"
#include "sim/kernel/hash.h"

namespace wt::harness::traffic {
namespace {

using kafka::ErrorCode;

constexpr std::size_t kMostBatch_bytes = std::size_t{64} << 20;
constexpr std::int64_t kLatestTimestamp = -1;
constexpr std::int64_t kEarliestTimestamp = -2;

std::optional<std::string> copy_of(const std::optional<std::span<const std::uint8_t>>& bytes) {
  if (!bytes) return std::nullopt;
  return std::string(bytes->begin(), bytes->end());
}

template <class Visit>
void for_each_record(const std::optional<SliceList>& records, const Visit& visit) {
  if (!records) return;
  for (const Slice& batch : formats::split_batches(flatten(*records)).batches) {
    visit_batch(batch, kMostBatch_bytes,
                [&visit](const formats::BatchHeader& header, const formats::RecordView& record) {
                  if (!header.control()) visit(header, record);
                });
  }
}

void note_error(ClientRequest& request, ErrorCode code) {
  if (code != ErrorCode::kNone && request.error.empty()) request.error = kafka::error_name(code);
}

void note_topic(ClientRequest& request, const std::string& topic) {
  if (std::find(request.topics.begin(), request.topics.end(), topic) == request.topics.end())
    request.topics.push_back(topic);
}

}  // namespace

std::string KafkaTap::topic_name(const std::string& name, const Uuid& id) const {
  const controller::ImagePtr image = name.empty() ? cluster_.image() : nullptr;
  const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(id);
  return topic == nullptr ? name : topic->name;
}

// --- requests ---

void KafkaTap::on_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body) {
  Pending& pending = pending_[seen.connection] = {};
  pending.request = history_.requests.size();
  ClientRequest& request = history_.requests.emplace_back();
  request.time_ns = seen.time_ns - cluster_.kernel().epoch();
  request.connection = seen.connection;
  request.api = kafka::find_api(seen.api_key)->name;
  request.client_id = seen.client_id;
  request.group = seen.group;
  request.transactional_id = seen.transactional_id;
  if (!seen.topic.empty()) request.topics.push_back(seen.topic);
  shares_.on_request(pending.request, body);
  if (const auto* produce = body.get<kafka::ProduceRequest>()) {
    take_produce(*produce, pending);
  } else if (const auto* fetch = body.get<kafka::FetchRequest>()) {
    take_fetch(*fetch, pending);
  } else if (const auto* offsets = body.get<kafka::OffsetFetchRequest>()) {
    take_offset_fetch(*offsets, request);
  } else if (const auto* list = body.get<kafka::ListOffsetsRequest>()) {
    for (const auto& topic : list->topics) {
      note_topic(request, topic.name);
      for (const auto& partition : topic.partitions) {
        request.wants_earliest = request.wants_earliest || partition.timestamp == kEarliestTimestamp;
        request.partitions.emplace_back(topic.name, partition.partition_index);
        if (partition.timestamp == kLatestTimestamp) pending.wanted_ends.insert(request.partitions.back());
      }
    }
  } else if (const auto* commit = body.get<kafka::OffsetCommitRequest>()) {
    take_commit(*commit, pending);
  } else if (const auto* transactional = body.get<kafka::TxnOffsetCommitRequest>()) {
    take_commit(*transactional, pending);
    pending.producer = {transactional->producer_id, transactional->producer_epoch};
  } else if (const auto* end = body.get<kafka::EndTxnRequest>()) {
    pending.producer = {end->producer_id, end->producer_epoch};
    pending.commit = end->committed;
    request.details = end->committed ? ": commit" : ": abort";
  } else if (const auto* sync = body.get<kafka::SyncGroupRequest>()) {
    pending.member_id = sync->member_id;
  } else if (const auto* versions = body.get<kafka::ApiVersionsRequest>()) {
    history_.software[seen.connection] =
        versions->client_software_name + " " + versions->client_software_version;
  }
}

void KafkaTap::take_produce(const kafka::ProduceRequest& produce, Pending& pending) {
  ClientRequest& request = history_.requests[pending.request];
  pending.unacknowledged = produce.acks == 0;
  for (const auto& topic : produce.topic_data) {
    const std::string name = topic_name(topic.name, topic.topic_id);
    note_topic(request, name);
    for (const auto& partition : topic.partition_data) {
      std::int64_t index = 0;
      for_each_record(partition.records, [&](const formats::BatchHeader& header,
                                             const formats::RecordView& view) {
        WrittenRecord& record = pending.records.emplace_back();
        record.at = {name, partition.index, index++};
        record.key = copy_of(view.key);
        record.value = copy_of(view.value);
        record.timestamp_ms = view.timestamp;
        for (const formats::HeaderView& one : view.headers())
          record.headers.push_back({std::string(one.key), copy_of(one.value)});
        cluster::commands::DecodedRecord decoded = codecs_.decode(name, view);
        record.key_json = std::move(decoded.key.json);
        record.value_json = std::move(decoded.value.json);
        record.value_error = decoded.value.error.value_or("");
        record.request = pending.request;
        if (request.fingerprint == 0)
          request.fingerprint = fold64(hash_text(name + record.key.value_or("") + record.value.value_or("")),
                                       static_cast<std::uint64_t>(header.base_timestamp));
        record.transactional = header.transactional();
        record.idempotent = header.has_producer_id();
        pending.producer = {header.producer_id, header.producer_epoch};
      });
      // With acks=0 no response tells the offsets, so finish() looks the records up in the log.
      if (produce.acks == 0) add_records(pending, name, partition.index, log_ends_[{name, partition.index}]);
    }
  }
  request.handled = produce.acks == 0;
  const std::size_t count = pending.records.size();
  request.details = ", " + std::to_string(count) + (count == 1 ? " record" : " records");
  if (produce.acks == 0) request.details += " with acks=0";
}

void KafkaTap::take_fetch(const kafka::FetchRequest& fetch, const Pending& pending) {
  ClientRequest& request = history_.requests[pending.request];
  request.read_uncommitted = fetch.isolation_level == 0;
  for (const auto& topic : fetch.topics) {
    const std::string name = topic_name(topic.topic, topic.topic_id);
    note_topic(request, name);
    for (const auto& partition : topic.partitions) {
      request.partitions.emplace_back(name, partition.partition);
      fetch_offsets_[{request.connection, name, partition.partition}] = partition.fetch_offset;
      const auto end = told_ends_.find({request.client_id, name, partition.partition});
      if (end == told_ends_.end() || end->second != partition.fetch_offset) continue;
      history_.fetches_at_end.push_back({{name, partition.partition, end->second}, pending.request});
      told_ends_.erase(end);
    }
  }
}

void KafkaTap::take_offset_fetch(const kafka::OffsetFetchRequest& fetch, ClientRequest& request) const {
  const auto add = [&request](const std::string& topic, const std::vector<std::int32_t>& partitions) {
    note_topic(request, topic);
    for (const std::int32_t partition : partitions) request.partitions.emplace_back(topic, partition);
  };
  if (fetch.topics) {
    for (const auto& topic : *fetch.topics) add(topic.name, topic.partition_indexes);
  }
  for (const auto& group : fetch.groups) {
    if (!group.topics) continue;
    for (const auto& topic : *group.topics)
      add(topic_name(topic.name, topic.topic_id), topic.partition_indexes);
  }
}

template <class Commit>
void KafkaTap::take_commit(const Commit& commit, Pending& pending) {
  ClientRequest& request = history_.requests[pending.request];
  pending.member_id = commit.member_id;
  for (const auto& topic : commit.topics) {
    const std::string name = topic_name(topic.name, topic.topic_id);
    note_topic(request, name);
    for (const auto& partition : topic.partitions) {
      request.partitions.emplace_back(name, partition.partition_index);
      pending.offsets[{name, partition.partition_index}] = partition.committed_offset;
      if (pending.offsets.size() > 3) continue;
      request.details += ", partition " + std::to_string(partition.partition_index) + " at " +
                         std::to_string(partition.committed_offset);
    }
  }
  if (pending.offsets.size() > 3) request.details += " and more";
}

// --- responses ---

void KafkaTap::on_result(const kafka::SeenRequest& seen, const schema::AnyMessage& body) {
  const Pending& pending = pending_.at(seen.connection);
  last_handled_ = pending.request;
  ClientRequest& request = history_.requests[pending.request];
  request.handled = true;
  shares_.on_result(pending.request, body);
  if (const auto* produce = body.get<kafka::ProduceResponse>()) {
    for (const auto& topic : produce->responses) {
      for (const auto& partition : topic.partition_responses) {
        note_error(request, partition.error_code);
        if (partition.error_code == ErrorCode::kNone)
          add_records(pending, topic_name(topic.name, topic.topic_id), partition.index,
                      partition.base_offset);
      }
    }
    if (!request.error.empty() && !request.hit) on_hit(seen.connection);
  } else if (const auto* list = body.get<kafka::ListOffsetsResponse>()) {
    for (const auto& topic : list->topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.offset > 0 && pending.wanted_ends.contains({topic.name, partition.partition_index}))
          told_ends_[{request.client_id, topic.name, partition.partition_index}] = partition.offset;
      }
    }
  } else if (const auto* commit = body.get<kafka::OffsetCommitResponse>()) {
    add_commits(*commit, pending);
  } else if (const auto* transactional = body.get<kafka::TxnOffsetCommitResponse>()) {
    add_commits(*transactional, pending);
  } else if (const auto* end = body.get<kafka::EndTxnResponse>()) {
    note_error(request, end->error_code);
    if (end->error_code == ErrorCode::kNone)
      end_transaction(pending.producer, pending.commit ? WriteState::committed : WriteState::aborted);
  } else if (const auto* join = body.get<kafka::JoinGroupResponse>()) {
    request.lacks_member_id = join->error_code == ErrorCode::kMemberIdRequired;
  } else if (const auto* sync = body.get<kafka::SyncGroupResponse>()) {
    const auto parsed = sync->assignment.empty() ? std::nullopt : kafka::parse_assignment(sync->assignment);
    if (!parsed) return;
    Assignment& assignment = assignments_[pending.member_id];
    assignment.previous = std::exchange(assignment.current, {});
    for (const kafka::ConsumerProtocolTopic& topic : parsed->assigned_partitions) {
      note_topic(request, topic.topic);
      for (const std::int32_t partition : topic.partitions)
        assignment.current.emplace(topic.topic, partition);
    }
  }
}

void KafkaTap::on_answer(const kafka::SeenRequest& seen, const schema::AnyMessage& body) {
  if (const auto pending = pending_.find(seen.connection); pending != pending_.end())
    shares_.on_answer(pending->second.request, body, seen.time_ns - cluster_.kernel().epoch());
  if (const auto* fetch = body.get<kafka::FetchResponse>())
    add_deliveries(*fetch, pending_.at(seen.connection), seen.time_ns - cluster_.kernel().epoch());
}

void KafkaTap::on_hit(std::uint64_t connection) {
  const std::vector<WrittenRecord>& records = pending_.at(connection).records;
  history_.hit_records.insert(history_.hit_records.end(), records.begin(), records.end());
}

void KafkaTap::add_records(const Pending& pending, const std::string& topic, std::int32_t partition,
                           std::int64_t base) {
  note_replication(topic);
  for (const WrittenRecord& sent : pending.records) {
    if (sent.at.topic != topic || sent.at.partition != partition || base < 0) continue;
    // The broker gives a batch that an idempotent producer repeats the offsets of the first attempt.
    const RecordPosition at{topic, partition, base + sent.at.offset};
    if (pending.unacknowledged) {
      unacknowledged_[topic].push_back(history_.records.size());
    } else if (!written_.insert(at).second) {
      continue;
    }
    log_ends_[{topic, partition}] = at.offset + 1;
    if (sent.transactional) transaction_of(pending).records.push_back(history_.records.size());
    WrittenRecord& record = history_.records.emplace_back(sent);
    record.at = at;
    record.state = sent.transactional ? WriteState::open : WriteState::committed;
  }
}

template <class Response>
void KafkaTap::add_commits(const Response& response, const Pending& pending) {
  const auto assignment = assignments_.find(pending.member_id);
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      note_error(history_.requests[pending.request], partition.error_code);
      const std::pair name(topic_name(topic.name, topic.topic_id), partition.partition_index);
      const auto offset = pending.offsets.find(name);
      if (partition.error_code != ErrorCode::kNone || offset == pending.offsets.end()) continue;
      const bool transactional = pending.producer.first >= 0;
      if (transactional) transaction_of(pending).commits.push_back(history_.commits.size());
      OffsetCommit& commit = history_.commits.emplace_back();
      commit.at = {name.first, name.second, offset->second};
      commit.request = pending.request;
      commit.state = transactional ? WriteState::open : WriteState::committed;
      // A cooperative consumer commits the partitions that it gives up after it has received its new
      // assignment.
      commit.foreign = assignment != assignments_.end() && !assignment->second.current.contains(name) &&
                       !assignment->second.previous.contains(name);
    }
  }
}

void KafkaTap::add_deliveries(const kafka::FetchResponse& response, const Pending& pending, TimeNs time_ns) {
  ClientRequest& request = history_.requests[pending.request];
  for (const auto& topic : response.responses) {
    const std::string name = topic_name(topic.topic, topic.topic_id);
    note_topic(request, name);
    for (const auto& partition : topic.partitions) {
      // A consumer skips the records of a batch that precede the offset that it asked for.
      const std::int64_t first = fetch_offsets_[{request.connection, name, partition.partition_index}];
      for_each_record(
          partition.records, [&](const formats::BatchHeader& header, const formats::RecordView& view) {
            const RecordPosition at{name, partition.partition_index, header.base_offset + view.offset_delta};
            if (at.offset >= first)
              history_.deliveries.push_back(
                  {at, copy_of(view.key), pending.request, time_ns, history_.requests.size()});
          });
    }
  }
}

// A fault rule has marked the requests that it dropped. For a write that the broker itself rejected, the log
// is the only witness, and only while no record has been deleted from it.
void KafkaTap::find_dropped_writes(SimulatedCluster& simulated, const std::string& topic,
                                   const std::vector<std::size_t>& writes) {
  const StoredRecords stored = read_stored_records(simulated, topic);
  std::map<std::int32_t, std::vector<const WrittenRecord*>> logs;
  for (const WrittenRecord& record : stored.records) logs[record.at.partition].push_back(&record);
  std::map<std::int32_t, std::ptrdiff_t> matched;  // how many records of each log precede the next write
  for (const std::size_t index : writes) {
    WrittenRecord& sent = history_.records[index];
    if (!history_.requests[*sent.request].handled) sent.state = WriteState::dropped;
    const std::vector<const WrittenRecord*>& log = logs[sent.at.partition];
    const std::optional<cluster::PartitionView> view = cluster_.partition(topic, sent.at.partition);
    if (sent.state != WriteState::committed || !stored.complete || !view || view->leo != std::ssize(log))
      continue;
    const auto found = std::find_if(
        log.begin() + matched[sent.at.partition], log.end(),
        [&sent](const WrittenRecord* one) { return one->key == sent.key && one->value == sent.value; });
    if (found == log.end()) {
      sent.state = WriteState::dropped;
    } else {
      sent.at = (*found)->at;
      matched[sent.at.partition] = found - log.begin() + 1;
    }
  }
}

// --- replication ---

void KafkaTap::note_replication(const std::string& topic) {
  if (cluster_.replication() == nullptr || history_.replication.contains(topic)) return;
  const controller::ImagePtr image = cluster_.image();
  const controller::TopicState* const state = image == nullptr ? nullptr : image->topic(topic);
  if (state == nullptr) return;
  history_.replication[topic] = {state->partition(0)->replicas.size(),
                                 controller::allows_unclean(*image, *state)};
}

void KafkaTap::on_loss(const broker::replicated::Loss& loss) {
  using broker::replicated::LossCause;
  bool acknowledged = false;
  for (WrittenRecord& record : history_.records) {
    const RecordPosition& at = record.at;
    if (at.topic != loss.topic || at.partition != loss.partition || at.offset < loss.begin) continue;
    // The new leader gives these offsets to other records.
    written_.erase(at);
    if (record.state == WriteState::aborted || record.state == WriteState::lost) continue;
    record.state = WriteState::lost;
    acknowledged = true;
  }
  log_ends_[{loss.topic, loss.partition}] = loss.begin;
  if (!acknowledged) return;
  LogLoss::Cause cause = LogLoss::Cause::not_flushed;
  if (loss.cause == LossCause::not_replicated) cause = LogLoss::Cause::not_replicated;
  if (loss.cause == LossCause::unclean_election) cause = LogLoss::Cause::unclean_election;
  history_.losses.push_back({loss.topic, cause});
  history_.cluster_events.push_back({cluster_.kernel().now() - cluster_.kernel().epoch(),
                                     loss.topic + "-" + std::to_string(loss.partition) + " loses offsets " +
                                         std::to_string(loss.begin) + " to " + std::to_string(loss.end - 1),
                                     false});
}

// --- transactions ---

KafkaTap::OpenTransaction& KafkaTap::transaction_of(const Pending& pending) {
  OpenTransaction& transaction = transactions_[pending.producer];
  transaction.id = history_.requests[pending.request].transactional_id;
  return transaction;
}

void KafkaTap::end_transaction(ProducerEpoch producer, WriteState state) {
  const auto ended = transactions_.extract(producer);
  if (ended.empty()) return;
  for (const std::size_t record : ended.mapped().records) {
    if (history_.records[record].state != WriteState::lost) history_.records[record].state = state;
  }
  for (const std::size_t commit : ended.mapped().commits) history_.commits[commit].state = state;
}

void KafkaTap::finish(SimulatedCluster& simulated) {
  for (const auto& [topic, writes] : unacknowledged_) find_dropped_writes(simulated, topic, writes);
  // Every abort that the producer did not ask for raises its epoch.
  std::vector<ProducerEpoch> aborted;
  for (const auto& [producer, transaction] : transactions_) {
    const std::optional<cluster::TransactionView> now = cluster::find_transaction(cluster_, transaction.id);
    if (now && ProducerEpoch(now->producer_id, now->epoch) != producer) aborted.push_back(producer);
  }
  for (const ProducerEpoch& producer : aborted) end_transaction(producer, WriteState::aborted);
}

}  // namespace wt::harness::traffic
