#include "harness/check/traffic/kafka_tap.h"

#include <algorithm>
#include <iterator>

#include "harness/check/traffic/stored_records.h"
#include "harness/core/text/text.h"
#include "sim/cluster/leader_memory.h"
#include "sim/cluster/replication.h"
#include "sim/controller/elections.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"
#include "sim/kafka/server/seen_request.h"
#include "sim/kafka/transactions/transaction.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/list_offsets.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kernel/hash.h"
#include "sim/traffic/events.h"
#include "sim/traffic/retry_keys.h"

namespace wt::harness::traffic {
namespace {

using kafka::ErrorCode;

void note_topic(ClientRequest& request, const std::string& topic) {
  if (std::find(request.topics.begin(), request.topics.end(), topic) == request.topics.end())
    request.topics.push_back(topic);
}

void note_partition(ClientRequest& request, const wt::traffic::Place& place) {
  note_topic(request, place.first);
  request.partitions.push_back(place);
}

}  // namespace

// --- requests ---

void KafkaTap::on_kafka_arrival(const events::KafkaArrival& event) {
  const kafka::SeenRequest seen = kafka::seen_request(event.request);
  const schema::AnyMessage& body = event.request.request.body;
  Pending& pending = pending_[seen.connection];
  pending.is_over = true;
  if (!pending.unstored.empty()) std::swap(earlier_[{seen.connection, pending.correlation_id}], pending);
  pending = {history_.requests.size(), seen.correlation_id};
  ClientRequest& request = history_.requests.emplace_back();
  request.time_ns = seen.time_ns - cluster_.kernel().epoch();
  request.connection = seen.connection;
  request.api = kafka::find_api(seen.api_key)->name;
  request.client_id = seen.client_id;
  request.group = seen.group;
  request.transactional_id = seen.transactional_id;
  if (!seen.topic.empty()) request.topics.push_back(seen.topic);
  for (const wt::traffic::Lookup& lookup : wt::traffic::lookups_in(body)) {
    note_partition(request, lookup.place);
    request.wants_earliest = request.wants_earliest || lookup.timestamp == wt::traffic::Lookup::kEarliest;
    if (lookup.timestamp == wt::traffic::Lookup::kLatest) pending.wanted_ends.insert(lookup.place);
  }
  if (const auto* produce = body.get<kafka::ProduceRequest>()) {
    request.handled = pending.is_one_way = produce->acks == 0;
    take_sends(body, pending);
  } else if (const auto* fetch = body.get<kafka::FetchRequest>()) {
    take_fetch(*fetch, pending);
  } else if (const auto* offsets = body.get<kafka::OffsetFetchRequest>()) {
    take_offset_fetch(*offsets, request);
  } else if (const auto commit = wt::traffic::commit_in(body, names())) {
    take_commit(*commit, pending);
  } else if (const auto share = wt::traffic::share_commit_in(body, names())) {
    take_share_commit(*share, pending);
  } else if (const auto end = wt::traffic::transaction_end_in(body)) {
    request.details = end->commits ? ": commit" : ": abort";
  } else if (const auto* sync = body.get<kafka::SyncGroupRequest>()) {
    pending.member_id = sync->member_id;
  } else if (const auto* versions = body.get<kafka::ApiVersionsRequest>()) {
    history_.software[seen.connection] =
        versions->client_software_name + " " + versions->client_software_version;
  }
}

void KafkaTap::on_unsupported_version(const events::UnsupportedVersion& event) {
  if (const kafka::ApiSpec* const api = kafka::find_api(event.api_key))
    history_.unsupported_versions[std::string(api->name)] = event.api_version;
}

void KafkaTap::take_sends(const schema::AnyMessage& body, Pending& pending) {
  ClientRequest& request = history_.requests[pending.request];
  for (const wt::traffic::Send& send : wt::traffic::sends_in(body, names())) {
    const std::string& topic = send.place.first;
    note_topic(request, topic);
    std::int64_t index = 0;
    for (const wt::traffic::Batch& batch : send.batches()) {
      Part& part = pending.parts.try_emplace(send.place, Part{batch.header.base_sequence}).first->second;
      batch.for_each_record([&](std::int64_t, const formats::RecordView& view) {
        part.sent.push_back(pending.records.size());
        WrittenRecord& record =
            pending.records.emplace_back(written_record(wt::traffic::record_of(send.place, index++, view)));
        record.timestamp_ms = view.timestamp;
        cluster::commands::DecodedRecord decoded = codecs_.decode(topic, view);
        record.key_json = std::move(decoded.key.json);
        record.value_json = std::move(decoded.value.json);
        record.value_error = decoded.value.error.value_or("");
        record.request = pending.request;
        if (request.fingerprint == 0)
          request.fingerprint = fold64(hash_text(topic), wt::traffic::retry_key(batch.header, view));
        record.transactional = batch.header.transactional();
        record.idempotent = batch.header.has_producer_id();
        pending.producer = {batch.header.producer_id, batch.header.producer_epoch};
      });
    }
    pending.unstored.insert(send.place);
  }
  request.details = ", " + counted(std::ssize(pending.records), "record");
  if (pending.is_one_way) request.details += " with acks=0";
}

void KafkaTap::take_fetch(const kafka::FetchRequest& fetch, const Pending& pending) {
  ClientRequest& request = history_.requests[pending.request];
  request.read_uncommitted = fetch.isolation_level == 0;
  for (const auto& topic : fetch.topics) {
    const std::string name = names().of(topic.topic, topic.topic_id);
    for (const auto& partition : topic.partitions) {
      note_partition(request, {name, partition.partition});
      const auto end = told_ends_.find({request.client_id, request.partitions.back()});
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
      add(names().of(topic.name, topic.topic_id), topic.partition_indexes);
  }
}

void KafkaTap::take_commit(const wt::traffic::Commit& commit, Pending& pending) {
  ClientRequest& request = history_.requests[pending.request];
  pending.member_id = commit.member_id;
  if (commit.producer) pending.producer = *commit.producer;
  for (const wt::traffic::Offset& one : commit.offsets) {
    note_partition(request, one.place);
    pending.offsets[one.place] = one.offset;
    if (pending.offsets.size() > 3) continue;
    request.details +=
        ", partition " + std::to_string(one.place.second) + " at " + std::to_string(one.offset);
  }
  if (pending.offsets.size() > 3) request.details += " and more";
}

void KafkaTap::take_share_commit(const wt::traffic::ShareCommit& commit, Pending& pending) {
  ClientRequest& request = history_.requests[pending.request];
  request.group = commit.group;
  request.unordered = true;
  if (commit.acknowledges()) request.details = ", with acknowledgements";
  for (const auto& [place, ranges] : commit.partitions) {
    if (!place.first.empty()) note_topic(request, place.first);
    std::ranges::copy(ranges, std::back_inserter(pending.acknowledgements[place]));
  }
}

// --- effects and responses ---

void KafkaTap::on_stored(const events::Stored& stored) {
  if (stored.connection == 0) return;
  const Place place(stored.leader.identity().topic, stored.leader.identity().index);
  // A new topic of the same name uses the offsets again.
  if (const Uuid& id = stored.leader.identity().topic_id; std::exchange(topic_ids_[place], id) != id)
    written_.erase(written_.lower_bound({place.first, place.second}),
                   written_.lower_bound({place.first, place.second + 1}));
  const auto take = [&](Pending& write) {
    if (write.correlation_id != stored.correlation_id || !write.unstored.contains(place)) return false;
    add_records(write, place, stored.entry.header.base_offset, &stored);
    return true;
  };
  if (const auto latest = pending_.find(stored.connection); latest != pending_.end() && take(latest->second))
    return;
  if (const auto earlier = earlier_.find({stored.connection, stored.correlation_id});
      earlier != earlier_.end())
    take(earlier->second);
}

void KafkaTap::on_kafka_handled(const events::KafkaHandled& event) {
  pending_.at(event.request.connection.id).is_over = true;
}

void KafkaTap::on_kafka_result(const events::KafkaResult& event) {
  const schema::AnyMessage& body = event.reply.body;
  Pending& pending = pending_.at(event.request.connection.id);
  last_handled_ = pending.request;
  ClientRequest& request = history_.requests[pending.request];
  request.handled = true;
  const bool is_send = body.get<kafka::ProduceResponse>() != nullptr;
  for (const wt::traffic::Outcome& outcome : wt::traffic::outcomes_in(body, names())) {
    if (outcome.error != ErrorCode::kNone) {
      if (request.error.empty()) request.error = kafka::error_name(outcome.error);
    } else if (const auto part = pending.parts.find(outcome.place);
               part != pending.parts.end() && !part->second.stored.empty()) {
      for (const std::size_t record : part->second.stored) acknowledge(record, pending);
    } else if (is_send) {
      add_records(pending, outcome.place, outcome.offset, nullptr);
    } else if (const auto offset = pending.offsets.find(outcome.place); offset != pending.offsets.end()) {
      add_commit(pending, outcome.place, offset->second);
    } else if (request.unordered) {
      if (!outcome.place.first.empty()) note_topic(request, outcome.place.first);
      finish_shares(request.group, outcome.place, pending.acknowledgements[outcome.place]);
    }
  }
  if (is_send && !request.error.empty() && !request.hit) on_hit(request.connection);
  if (const auto* list = body.get<kafka::ListOffsetsResponse>()) {
    for (const auto& topic : list->topics) {
      for (const auto& partition : topic.partitions) {
        const Place place(topic.name, partition.partition_index);
        if (partition.offset > 0 && pending.wanted_ends.contains(place))
          told_ends_[{request.client_id, place}] = partition.offset;
      }
    }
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

void KafkaTap::on_kafka_response(const events::KafkaResponse& event) {
  const std::uint64_t connection = event.request.connection.id;
  const auto pending = pending_.find(connection);
  if (event.reply.kind != kafka::Reply::Kind::answer || pending == pending_.end()) return;
  ClientRequest& request = history_.requests[pending->second.request];
  if (const auto* const fetch = event.reply.body.get<kafka::FetchResponse>()) {
    for (const auto& topic : fetch->responses) note_topic(request, names().of(topic.topic, topic.topic_id));
    return;
  }
  for (const wt::traffic::Delivery& share : wt::traffic::deliveries_in(event.reply.body, {}, names())) {
    if (!share.place.first.empty()) note_topic(request, share.place.first);
    add_delivery(connection, share, nullptr);
  }
}

void KafkaTap::on_fetched(const events::Fetched& fetch) {
  history_.readers[fetch.range.connection] = fetch.reader;
}

void KafkaTap::on_delivered(const events::Delivered& delivered) {
  const std::uint64_t connection = delivered.fetch.range.connection;
  if (pending_.contains(connection)) add_delivery(connection, delivered.delivery(), delivered.fetch.reader);
}

void KafkaTap::add_delivery(std::uint64_t connection, const wt::traffic::Delivery& delivery,
                            const wt::traffic::ReaderPtr& reader) {
  const std::size_t index = pending_.at(connection).request;
  const TimeNs time_ns = cluster_.kernel().now() - cluster_.kernel().epoch();
  for (const wt::traffic::Batch& batch : delivery.batches) {
    batch.for_each_record([&](std::int64_t offset, const formats::RecordView& view) {
      if (!delivery.includes(offset)) return;
      const RecordPosition at{delivery.place.first, delivery.place.second, offset};
      history_.deliveries.push_back(
          {at, std::nullopt, index, time_ns, history_.requests.size(), nullptr, reader});
      if (view.key) history_.deliveries.back().key.emplace(view.key->begin(), view.key->end());
      if (delivery.acquired) history_.unfinished_shares[history_.requests[index].group].insert(at);
    });
  }
}

void KafkaTap::on_hit(std::uint64_t connection) {
  const std::vector<WrittenRecord>& records = pending_.at(connection).records;
  history_.hit_records.insert(history_.hit_records.end(), records.begin(), records.end());
}

// Without `stored`, it is a response that tells of the records.
void KafkaTap::add_records(Pending& pending, const Place& place, std::int64_t base,
                           const events::Stored* stored) {
  const auto& [topic, partition] = place;
  note_replication(topic);
  pending.unstored.erase(place);
  const bool is_acknowledged = stored == nullptr || pending.is_one_way;
  const std::optional<std::int64_t> loss = stored == nullptr ? std::nullopt : loss_of(*stored);
  if (base < 0) return;
  Part& part = pending.parts[place];
  for (const std::size_t one : part.sent) {
    const WrittenRecord& sent = pending.records[one];
    // The broker gives a batch that an idempotent producer repeats the offsets of the first attempt.
    const RecordPosition at{topic, partition, base + sent.at.offset};
    const std::size_t index = history_.records.size();
    if (!loss && !written_.try_emplace(at, index).second) {
      if (is_acknowledged) compare_with_retry(written_.at(at), pending, sent);
      continue;
    }
    writes_.push_back({pending.producer, part.sequence,
                       stored == nullptr ? -1 : stored->entry.header.leader_epoch, is_acknowledged});
    part.stored.push_back(index);
    if (sent.transactional) transactions_[pending.producer].records.push_back(index);
    WrittenRecord& record = history_.records.emplace_back(sent);
    record.at = at;
    record.state = sent.transactional ? WriteState::open : WriteState::committed;
    if (loss) lose(index, *loss);
  }
}

// A record belongs to the first request that it is acknowledged to.
void KafkaTap::acknowledge(std::size_t record, const Pending& pending) {
  Written& write = writes_[record];
  if (!std::exchange(write.is_acknowledged, true)) history_.records[record].request = pending.request;
  if (write.loss) add_loss(losses_.at(*write.loss));
}

void KafkaTap::compare_with_retry(std::size_t first, const Pending& pending, const WrittenRecord& sent) {
  const WrittenRecord& stored = history_.records[first];
  if (writes_[first].producer != pending.producer ||
      writes_[first].sequence != pending.parts.at({sent.at.topic, sent.at.partition}).sequence)
    return;
  if (stored.timestamp_ms == sent.timestamp_ms && stored.key == sent.key && stored.value == sent.value) {
    acknowledge(first, pending);
  } else if (stored.state == WriteState::aborted) {
    transactions_[pending.producer].mistaken_retries.push_back(history_.mistaken_retries.size());
    history_.mistaken_retries.emplace_back(sent).state = WriteState::open;
  }
}

void KafkaTap::add_commit(const Pending& pending, const Place& place, std::int64_t offset) {
  const bool transactional = pending.producer.first >= 0;
  if (transactional) transactions_[pending.producer].commits.push_back(history_.commits.size());
  OffsetCommit& commit = history_.commits.emplace_back();
  commit.at = {place.first, place.second, offset};
  commit.request = pending.request;
  commit.state = transactional ? WriteState::open : WriteState::committed;
  // A cooperative consumer commits the partitions that it gives up after it has received its new assignment.
  const auto assignment = assignments_.find(pending.member_id);
  commit.foreign = assignment != assignments_.end() && !assignment->second.current.contains(place) &&
                   !assignment->second.previous.contains(place);
}

void KafkaTap::finish_shares(const std::string& group, const Place& place,
                             const std::vector<kafka::Acknowledgement>& ranges) {
  using Type = kafka::AcknowledgeType;
  if (!kafka::are_well_formed(ranges, true)) return;
  std::set<RecordPosition>& unfinished = history_.unfinished_shares[group];
  for (const kafka::Acknowledgement& range : ranges) {
    const auto end = unfinished.upper_bound({place.first, place.second, range.last_offset});
    for (auto at = unfinished.lower_bound({place.first, place.second, range.first_offset}); at != end;) {
      const Type type = wt::traffic::type_at(range, at->offset);
      at = type == Type::release || type == Type::renew ? std::next(at) : unfinished.erase(at);
    }
  }
}

// While a partition has no leader, it is open whether its log has taken the records.
void KafkaTap::add_dropped(const Pending& write) {
  const ClientRequest& request = history_.requests[write.request];
  if (!write.is_one_way ||
      (request.handled && !write.is_over && cluster_.streams().exists(request.connection)))
    return;
  for (const WrittenRecord& sent : write.records) {
    if (!write.unstored.contains({sent.at.topic, sent.at.partition}) ||
        (request.handled && cluster::leader_log(cluster_, sent.at.topic, sent.at.partition) == nullptr))
      continue;
    history_.records.emplace_back(sent).state = WriteState::dropped;
    history_.records.back().at.offset = -1;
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

// A deposed leader reports a loss when it appends, and by then its successor may have records at those
// offsets.
void KafkaTap::on_log_loss(const events::LogLoss& event) {
  const broker::replicated::Loss& loss = event.loss;
  losses_[event.number].loss = loss;
  const auto topic_id = topic_ids_.find({loss.topic, loss.partition});
  if (topic_id != topic_ids_.end() && topic_id->second != loss.topic_id) return;
  for (auto one = written_.lower_bound({loss.topic, loss.partition, loss.begin});
       one != written_.end() && one->first.topic == loss.topic && one->first.partition == loss.partition;) {
    const std::int32_t epoch = writes_[one->second].leader_epoch;
    const bool is_lost = epoch < 0 ? !event.has_grown : epoch <= loss.leader_epoch;
    if (is_lost) lose(one->second, event.number);
    one = is_lost ? written_.erase(one) : std::next(one);
  }
}

// Whatever a leader appends after it has been replaced is lost before it counts as stored.
std::optional<std::int64_t> KafkaTap::loss_of(const events::Stored& stored) const {
  const broker::PartitionIdentity& log = stored.leader.identity();
  for (const auto& [number, known] : losses_) {
    const broker::replicated::Loss& loss = known.loss;
    if (loss.topic_id == log.topic_id && loss.partition == log.index &&
        loss.leader_epoch == stored.entry.header.leader_epoch &&
        loss.begin <= stored.entry.header.base_offset && stored.leader.leader_epoch() == loss.leader_epoch)
      return number;
  }
  return std::nullopt;
}

void KafkaTap::lose(std::size_t record, std::int64_t loss) {
  if (history_.records[record].state == WriteState::aborted) return;
  history_.records[record].state = WriteState::lost;
  writes_[record].loss = loss;
  if (writes_[record].is_acknowledged) add_loss(losses_.at(loss));
}

void KafkaTap::add_loss(KnownLoss& known) {
  using broker::replicated::LossCause;
  if (std::exchange(known.is_in_history, true)) return;
  const broker::replicated::Loss& loss = known.loss;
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

void KafkaTap::end_transaction(const OpenTransaction& transaction, WriteState state) {
  for (const std::size_t record : transaction.records) {
    if (history_.records[record].state != WriteState::lost) history_.records[record].state = state;
  }
  for (const std::size_t record : transaction.mistaken_retries)
    history_.mistaken_retries[record].state = state;
  for (const std::size_t commit : transaction.commits) history_.commits[commit].state = state;
}

void KafkaTap::on_transaction_decided(const events::TransactionDecided& decided) {
  if (decided.of_kafka == nullptr) return;
  const auto [id, epoch] = decided.of_kafka->producer;
  const auto first = transactions_.lower_bound({id, -1});
  const auto end = transactions_.upper_bound({id, epoch});
  for (auto one = first; one != end; ++one) {
    const bool is_committed = decided.commits && one->first.second == epoch;
    end_transaction(one->second, is_committed ? WriteState::committed : WriteState::aborted);
  }
  transactions_.erase(first, end);
  if (!decided.commits) aborted_epochs_[id] = decided.of_kafka->decision.producer.epoch;
}

void KafkaTap::finish() {
  // The result of a slow write may follow the abort of its transaction.
  for (const auto& [producer, transaction] : transactions_) {
    const auto aborted = aborted_epochs_.find(producer.first);
    if (aborted != aborted_epochs_.end() && producer.second < aborted->second)
      end_transaction(transaction, WriteState::aborted);
  }
  // Nobody misses a lost record that was never acknowledged.
  for (std::size_t index = writes_.size(); index-- > 0;) {
    if (writes_[index].loss && !writes_[index].is_acknowledged)
      history_.records.erase(history_.records.begin() + static_cast<std::ptrdiff_t>(index));
  }
  for (const auto& [id, write] : earlier_) add_dropped(write);
  for (const auto& [connection, write] : pending_) add_dropped(write);
}

}  // namespace wt::harness::traffic
