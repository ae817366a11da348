// Tells the instances of real Kafka clients apart, and turns their requests into actions.
#include <algorithm>
#include <array>

#include "harness/replay/convert/draft.h"
#include "harness/replay/convert/survivors.h"
#include "sim/clients/kafka_consumer.h"
#include "sim/clients/kafka_producer.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/server/seen_request.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/list_offsets.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::harness::convert {
namespace {

using kafka::ErrorCode;
using kafka::SeenRequest;

constexpr std::size_t kLargestBatch_bytes = std::size_t{64} << 20;
// A simulated admin client repeats these as they were. They name no id that a cluster assigns.
constexpr std::array<std::string_view, 9> kRepeatedApis = {
    "AlterConfigs",  "IncrementalAlterConfigs",     "CreatePartitions", "DeleteRecords",
    "ElectLeaders",  "AlterPartitionReassignments", "DeleteGroups",     "OffsetDelete",
    "UpdateFeatures"};

struct WireBatch {
  formats::BatchHeader header;
  Records records;
};

std::vector<WireBatch> batches_in(const std::optional<SliceList>& bytes, const Place& place) {
  std::vector<WireBatch> batches;
  if (!bytes) return batches;
  for (const Slice& batch : formats::split_batches(flatten(*bytes)).batches) {
    const auto header = formats::parse_batch_header(batch.bytes());
    if (!header.ok()) continue;
    const auto content = formats::BatchRecords::open(batch, *header, kLargestBatch_bytes);
    if (!content.ok()) continue;
    Records records;
    formats::RecordReader reader(*header, content->bytes());
    for (formats::RecordView view; !header->control() && reader.next(view);) {
      Record record{.place = place,
                    .offset = header->base_offset + view.offset_delta,
                    .headers = clients::copy_headers(view)};
      if (view.key) record.key.emplace(view.key->begin(), view.key->end());
      if (view.value) record.value.emplace(view.value->begin(), view.value->end());
      records.push_back(std::move(record));
    }
    batches.push_back({*header, std::move(records)});
  }
  return batches;
}

bool has_produce_that_adds(const controller::MetadataImage& image) {
  const auto level = image.features().find("transaction.version");
  return level != image.features().end() && level->second >= 2;
}

// Clients go on after the other errors, and simulated ones meet those of a rebalance in their own way.
bool ends_work(ErrorCode code) {
  constexpr std::array kRoutine = {ErrorCode::kNone,
                                   ErrorCode::kMemberIdRequired,
                                   ErrorCode::kRebalanceInProgress,
                                   ErrorCode::kUnknownMemberId,
                                   ErrorCode::kIllegalGeneration,
                                   ErrorCode::kFencedMemberEpoch,
                                   ErrorCode::kFencedInstanceId,
                                   ErrorCode::kUnsupportedVersion,
                                   ErrorCode::kTopicAlreadyExists};
  return !clients::worth_a_retry(code) && std::ranges::count(kRoutine, code) == 0;
}

bool asks_by_time(const kafka::ListOffsetsRequest& lookup) {
  constexpr std::int64_t kMaxTimestamp = -3;
  return std::ranges::any_of(lookup.topics, [](const auto& topic) {
    return std::ranges::any_of(topic.partitions, [](const auto& one) {
      return one.timestamp >= 0 || one.timestamp == kMaxTimestamp;
    });
  });
}

class KafkaClients final : public Observer {
 public:
  explicit KafkaClients(Draft& draft) : draft_(draft), survivors_(draft) {}

  bool needs_every_request() const override { return true; }

  void on_kafka_arrival(const events::KafkaArrival& event) override {
    const kafka::SeenRequest seen = kafka::seen_request(event.request);
    const schema::AnyMessage& body = event.request.request.body;
    if (!draft_.is_real(seen.connection)) return;
    Request& request = requests_[seen.connection] = {};
    if (survivors_.take_request(seen, body)) return;
    if (const auto* produce = body.get<kafka::ProduceRequest>()) {
      begin_sends(seen, *produce);
    } else if (const auto* init = body.get<kafka::InitProducerIdRequest>()) {
      request.init = *init;
    } else if (const auto* end = body.get<kafka::EndTxnRequest>()) {
      begin(seen, {.kind = Action::Kind::end_transaction,
                   .client = producer_of(seen, {end->producer_id, end->producer_epoch}),
                   .call = {{"do", end->committed ? "commit_transaction" : "abort_transaction"}},
                   .transaction = seen.transactional_id});
    } else if (const auto* add = body.get<kafka::AddPartitionsToTxnRequest>()) {
      prepare_send(seen, *add);
    } else if (const auto* group = body.get<kafka::AddOffsetsToTxnRequest>()) {
      request.prepared = {.kind = Action::Kind::send_offset,
                          .client = producer_of(seen, {group->producer_id, group->producer_epoch}),
                          .call = {{"group", seen.group}},
                          .place = last_read_,
                          .transaction = seen.transactional_id};
    } else if (const auto* offsets = body.get<kafka::TxnOffsetCommitRequest>()) {
      begin_commits(seen, *offsets, Action::Kind::send_offset,
                    producer_of(seen, {offsets->producer_id, offsets->producer_epoch}));
    } else if (const auto* commit = body.get<kafka::OffsetCommitRequest>()) {
      add_expiries(seen.group);
      begin_commits(seen, *commit, Action::Kind::commit, consumer_of(seen, commit->member_id));
    } else if (const auto* fetch = body.get<kafka::FetchRequest>()) {
      request.reads_committed = fetch->isolation_level != 0;
      for (const auto& topic : fetch->topics) {
        for (const auto& one : topic.partitions)
          positions_[{seen.connection, {name_of(topic.topic, topic.topic_id), one.partition}}] =
              one.fetch_offset;
      }
    } else if (const auto* share = body.get<kafka::ShareFetchRequest>()) {
      begin_acknowledgements(seen, *share);
    } else if (const auto* acknowledge = body.get<kafka::ShareAcknowledgeRequest>()) {
      begin_acknowledgements(seen, *acknowledge);
    } else if (const auto* lookup = body.get<kafka::ListOffsetsRequest>()) {
      if (asks_by_time(*lookup)) draft_.see_lookup_by_time();
    } else {
      follow_membership(seen, body);
      repeat_administration(seen, body);
    }
  }

  void on_kafka_result(const events::KafkaResult& event) override {
    const kafka::SeenRequest seen = kafka::seen_header(event.request);
    const schema::AnyMessage& body = event.reply.body;
    survivors_.on_result(seen, body);
    if (requests_.contains(seen.connection)) settle(seen, body);
  }

  void on_kafka_response(const events::KafkaResponse& event) override {
    if (event.reply.kind != kafka::Reply::Kind::answer) return;
    const kafka::SeenRequest seen = kafka::seen_header(event.request);
    const schema::AnyMessage& body = event.reply.body;
    if (!requests_.contains(seen.connection)) return;
    settle(seen, body);  // A rule may have responded in the broker's place.
    const ErrorCode code = kafka::first_error(body.table(), body.object());
    if (!requests_[seen.connection].is_translated && ends_work(code))
      draft_.see_untranslated_refusal(kafka::find_api(seen.api_key)->name, kafka::error_name(code));
    if (const auto* fetch = body.get<kafka::FetchResponse>()) {
      for (const auto& topic : fetch->responses) {
        for (const auto& data : topic.partitions)
          add_poll(seen, {name_of(topic.topic, topic.topic_id), data.partition_index}, data);
      }
    } else if (const auto* share = body.get<kafka::ShareFetchResponse>()) {
      add_share_poll(seen, *share);
    } else if (const auto* offsets = body.get<kafka::OffsetFetchResponse>()) {
      for (const auto& topic : offsets->topics) claim(seen, topic.name, topic);
      for (const auto& group : offsets->groups) {
        for (const auto& topic : group.topics) claim(seen, name_of(topic.name, topic.topic_id), topic);
      }
    }
    requests_.erase(seen.connection);
  }

 private:
  using ProducerEpoch = std::pair<std::int64_t, std::int16_t>;
  using BatchId = std::tuple<ProducerEpoch, Place, std::int32_t>;
  // A connection has one request in progress at a time.
  struct Request {
    std::multimap<Place, ActionRef> actions;
    std::optional<kafka::InitProducerIdRequest> init;
    std::optional<std::size_t> consumer;
    std::optional<Action> prepared;  // The client does this next, unless the request finds it fenced.
    bool reads_committed = false;
    bool is_translated = false;  // An action stands for it.
  };

  std::string name_of(const std::string& name, const Uuid& id) {
    const controller::ImagePtr image = name.empty() ? draft_.cluster().image() : nullptr;
    const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(id);
    return topic == nullptr ? name : topic->name;
  }
  ActionRef begin(const SeenRequest& seen, Action action) {
    const auto begun = draft_.begin(std::move(action), seen.connection);
    requests_[seen.connection].is_translated = true;
    requests_[seen.connection].actions.emplace(begun->place, begun);
    return begun;
  }
  void end(const SeenRequest& seen, const Place& place, ErrorCode code) {
    while (const auto open = requests_[seen.connection].actions.extract(place)) {
      if (code == ErrorCode::kNone) {
        draft_.confirm(open.mapped());
      } else {
        const bool is_retried = clients::worth_a_retry(code) || code == ErrorCode::kOutOfOrderSequenceNumber;
        draft_.refuse(open.mapped(), is_retried ? "" : std::string(kafka::error_name(code)));
      }
    }
  }
  // The retry of a batch that was stored before a restart adds nothing.
  void end_send(const SeenRequest& seen, const Place& place, ErrorCode code, std::int64_t offset) {
    if (code != ErrorCode::kNone || !draft_.is_restored(place, offset)) return end(seen, place, code);
    while (const auto open = requests_[seen.connection].actions.extract(place))
      draft_.refuse(open.mapped(), "");
  }
  template <class Response>
  void end_commits(const SeenRequest& seen, const Response& response) {
    for (const auto& topic : response.topics) {
      for (const auto& one : topic.partitions)
        end(seen, {name_of(topic.name, topic.topic_id), one.partition_index}, one.error_code);
    }
  }
  void settle(const SeenRequest& seen, const schema::AnyMessage& body) {
    if (std::optional<Action> prepared = std::exchange(requests_[seen.connection].prepared, std::nullopt)) {
      requests_[seen.connection].is_translated =
          add_fencing(*std::move(prepared), kafka::first_error(body.table(), body.object()));
    } else if (const auto* produce = body.get<kafka::ProduceResponse>()) {
      for (const auto& topic : produce->responses) {
        for (const auto& one : topic.partition_responses)
          end_send(seen, {name_of(topic.name, topic.topic_id), one.index}, one.error_code, one.base_offset);
      }
    } else if (const auto* init = body.get<kafka::InitProducerIdResponse>()) {
      start_producer(seen, *init);
    } else if (const auto* ended = body.get<kafka::EndTxnResponse>()) {
      // Older versions of the request have the other code, and clients report both alike.
      const bool is_fenced = ended->error_code == ErrorCode::kInvalidProducerEpoch;
      end(seen, {}, is_fenced ? ErrorCode::kProducerFenced : ended->error_code);
    } else if (const auto* commit = body.get<kafka::OffsetCommitResponse>()) {
      end_commits(seen, *commit);
    } else if (const auto* offsets = body.get<kafka::TxnOffsetCommitResponse>()) {
      end_commits(seen, *offsets);
    } else if (const auto* share = body.get<kafka::ShareFetchResponse>()) {
      for (const auto& topic : share->responses) {
        for (const auto& one : topic.partitions)
          end(seen, {name_of("", topic.topic_id), one.partition_index}, one.acknowledge_error_code);
      }
    } else if (const auto* acknowledge = body.get<kafka::ShareAcknowledgeResponse>()) {
      for (const auto& topic : acknowledge->responses) {
        for (const auto& one : topic.partitions)
          end(seen, {name_of("", topic.topic_id), one.partition_index}, one.error_code);
      }
    }
  }

  // Returns whether a simulated client meets that error too.
  bool add_fencing(Action action, ErrorCode code) {
    if (code == ErrorCode::kProducerFenced || code == ErrorCode::kInvalidProducerEpoch) {
      // A simulated producer lets its Produce or TxnOffsetCommit add the partition, if the cluster has that
      // protocol.
      const bool adds_itself =
          draft_.cluster().image() != nullptr && has_produce_that_adds(*draft_.cluster().image());
      code = adds_itself ? ErrorCode::kInvalidProducerEpoch : ErrorCode::kProducerFenced;
    } else if (code != ErrorCode::kFencedInstanceId) {
      return false;
    }
    if (action.kind == Action::Kind::send_offset && action.place.first.empty()) return false;
    if (fenced_.insert(*action.client).second)
      draft_.add_refused(std::move(action), std::string(kafka::error_name(code)));
    return true;
  }

  // --- producers ---

  // The records of a refused send never reach the broker, so they get a value of their own.
  void prepare_send(const SeenRequest& seen, const kafka::AddPartitionsToTxnRequest& add) {
    const Place place(seen.topic, std::max(seen.partition, 0));
    requests_[seen.connection].prepared = {
        .kind = Action::Kind::send,
        .client = producer_of(seen, {add.v3_and_below_producer_id, add.v3_and_below_producer_epoch}),
        .records = {{.place = place, .value = kUnsentValue}},
        .place = place,
        .transaction = seen.transactional_id};
  }

  // The end of a transaction can raise the epoch, so an instance has all epochs up to its successor's.
  std::size_t producer_of(const SeenRequest& seen, ProducerEpoch epoch) {
    const auto next = producers_.upper_bound(epoch);
    if (next != producers_.begin() && std::prev(next)->first.first == epoch.first)
      return std::prev(next)->second;
    return producers_[epoch] = add_producer(seen.client_id, seen.transactional_id);
  }
  std::size_t add_producer(const std::string& name, const std::string& transactional_id) {
    json::object options;
    if (!transactional_id.empty()) options["transactional_id"] = transactional_id;
    return draft_.add_client({name, "kafka_producer", options});
  }
  // Nothing on the wire tells such clients with the same id and options apart.
  std::size_t anonymous(const Client& client) {
    const auto [known, is_new] =
        anonymous_.try_emplace(client.kind + json::serialize(client.options) + client.name);
    if (is_new) known->second = draft_.add_client(client);
    return known->second;
  }
  void start_producer(const SeenRequest& seen, const kafka::InitProducerIdResponse& response) {
    const auto init = std::exchange(requests_[seen.connection].init, std::nullopt);
    if (!init || response.error_code != ErrorCode::kNone || init->transactional_id.value_or("").empty())
      return;
    const std::size_t client = add_producer(seen.client_id, *init->transactional_id);
    if (init->transaction_timeout_ms != clients::ProducerOptions().transaction_timeout_ms)
      draft_.client(client).options["transaction_timeout_ms"] = init->transaction_timeout_ms;
    producers_[{response.producer_id, response.producer_epoch}] = client;
    draft_.add({.kind = Action::Kind::start, .client = client});
  }
  void begin_sends(const SeenRequest& seen, const kafka::ProduceRequest& produce) {
    Client plain{seen.client_id, "kafka_producer", {{"idempotent", false}}};
    if (produce.acks >= 0) plain.options["acks"] = "leader";
    if (produce.acks == 0) draft_.note_untranslated("Producers with acks=0 wait for the leader.");
    for (const auto& topic : produce.topic_data) {
      for (const auto& data : topic.partition_data) {
        const Place place(name_of(topic.name, topic.topic_id), data.index);
        for (auto& [header, records] : batches_in(data.records, place)) {
          const ProducerEpoch epoch(header.producer_id, header.producer_epoch);
          const auto earlier = attempts_.find({epoch, place, header.base_sequence});
          if (records.empty() || (earlier != attempts_.end() && earlier->second->has_effect)) continue;
          const auto send =
              begin(seen, {.kind = Action::Kind::send,
                           .client = header.has_producer_id() ? producer_of(seen, epoch) : anonymous(plain),
                           .records = std::move(records),
                           .place = place,
                           .transaction = seen.transactional_id});
          if (header.has_producer_id()) attempts_[{epoch, place, header.base_sequence}] = send;
          if (produce.acks == 0) draft_.refuse(send, "");  // Only the log tells what came of it.
        }
      }
    }
  }

  // --- consumers ---

  // A member keeps its id when it connects again, and its connection when it gets a new id.
  std::size_t consumer_of(const SeenRequest& seen, const std::string& member_id,
                          const char* kind = "kafka_consumer") {
    survivors_.see_member(seen.group, member_id);
    const auto by_id = members_.find(member_id);
    const auto [known, is_new] = coordinated_.try_emplace({seen.connection, seen.group});
    if (by_id != members_.end()) {
      known->second = by_id->second;
    } else if (is_new) {
      known->second = draft_.add_client({seen.client_id, kind, {{"group", seen.group}}});
    }
    if (!member_id.empty()) members_[member_id] = known->second;
    draft_.see(known->second, seen.connection);
    return *(requests_[seen.connection].consumer = known->second);
  }
  void subscribe(std::size_t client, const std::optional<std::vector<std::string>>& topics) {
    if (topics && !topics->empty())
      draft_.client(client).options["topics"] = json::array(topics->begin(), topics->end());
  }
  void leave(std::size_t client) {
    joined_.erase(client);
    draft_.leave(client);
  }
  void follow_membership(const SeenRequest& seen, const schema::AnyMessage& body) {
    if (const auto* join = body.get<kafka::JoinGroupRequest>()) {
      const std::size_t client = consumer_of(seen, join->member_id);
      json::object& options = draft_.client(client).options;
      if (join->group_instance_id) options["instance_id"] = *join->group_instance_id;
      if (join->session_timeout_ms != clients::ConsumerOptions().member.session_timeout_ms)
        options["session_timeout_ms"] = join->session_timeout_ms;
      if (join->protocols.empty()) return;
      if (const auto wanted = kafka::parse_subscription(join->protocols.front().metadata))
        subscribe(client, wanted->topics);
    } else if (const auto* sync = body.get<kafka::SyncGroupRequest>()) {
      add_expiries(seen.group);
      const std::size_t client = consumer_of(seen, sync->member_id);
      // A static member fences its predecessor by joining, whether it reads anything or not.
      if (joined_.insert_or_assign(client, sync->member_id).second && sync->group_instance_id)
        draft_.add({.kind = Action::Kind::start, .client = client});
    } else if (const auto* alive = body.get<kafka::HeartbeatRequest>()) {
      const std::size_t client = consumer_of(seen, alive->member_id);
      requests_[seen.connection].prepared = {.kind = Action::Kind::heartbeat, .client = client};
    } else if (const auto* left = body.get<kafka::LeaveGroupRequest>()) {
      leave(consumer_of(seen, left->members.empty() ? left->member_id : left->members.front().member_id));
    } else if (const auto* beat = body.get<kafka::ConsumerGroupHeartbeatRequest>()) {
      add_expiries(seen.group);
      const std::size_t client = consumer_of(seen, beat->member_id);
      draft_.client(client).options["protocol"] = "consumer";
      subscribe(client, beat->subscribed_topic_names);
      if (beat->member_epoch > 0) joined_[client] = beat->member_id;
      if (beat->member_epoch < 0) leave(client);
    } else if (const auto* share = body.get<kafka::ShareGroupHeartbeatRequest>()) {
      const std::size_t client = consumer_of(seen, share->member_id, "kafka_share_consumer");
      subscribe(client, share->subscribed_topic_names);
      if (share->member_epoch < 0) leave(client);
    } else if (body.get<kafka::OffsetFetchRequest>() != nullptr) {
      consumer_of(seen, "");
    }
  }
  void add_expiries(const std::string& id) {
    const std::optional<cluster::GroupView> group = draft_.cluster().group(id);
    if (!group) return;
    std::erase_if(joined_, [&](const auto& one) {
      if (text_at(draft_.client(one.first).options, "group") != id ||
          std::ranges::count(group->members, one.second, &kafka::MemberView::member_id) > 0)
        return false;
      const std::string instance = text_at(draft_.client(one.first).options, "instance_id");
      const bool is_replaced =
          std::ranges::count(group->members, std::optional(instance), &kafka::MemberView::instance_id) > 0;
      if (!is_replaced) draft_.add({.kind = Action::Kind::expire, .client = one.first});
      return true;
    });
  }
  template <class Commit>
  void begin_commits(const SeenRequest& seen, const Commit& commit, Action::Kind kind, std::size_t client) {
    for (const auto& topic : commit.topics) {
      for (const auto& one : topic.partitions) {
        if (one.committed_offset < 0) continue;
        begin(seen, {.kind = kind,
                     .client = client,
                     .call = {{"group", seen.group}},
                     .place = {name_of(topic.name, topic.topic_id), one.partition_index},
                     .offset = one.committed_offset,
                     .transaction = seen.transactional_id});
      }
    }
  }
  // A Fetch names no group, but a consumer asks for the offsets of its partitions before it reads them.
  template <class Topic>
  void claim(const SeenRequest& seen, const std::string& name, const Topic& topic) {
    for (const auto& one : topic.partitions)
      claims_[{seen.client_id, {name, one.partition_index}}] = *requests_[seen.connection].consumer;
  }
  std::size_t reader_of(const SeenRequest& seen, const Place& place) {
    const auto [known, is_new] = readers_.try_emplace(seen.connection);
    if (!is_new) return known->second;
    const auto claimed = claims_.find({seen.client_id, place});
    const bool has_group = claimed != claims_.end() && draft_.is_connected(claimed->second);
    Client alone{seen.client_id, "kafka_consumer"};
    if (requests_[seen.connection].reads_committed) alone.options["isolation"] = "read_committed";
    return known->second = has_group ? claimed->second : anonymous(alone);
  }
  void add_poll(const SeenRequest& seen, const Place& place,
                const kafka::FetchResponse::PartitionData& data) {
    const std::size_t client = reader_of(seen, place);
    last_read_ = place;
    const bool reads_committed = requests_[seen.connection].reads_committed;
    auto aborted =
        data.aborted_transactions.value_or(std::vector<kafka::FetchResponse::AbortedTransaction>());
    Records polled;
    for (WireBatch& batch : batches_in(data.records, place)) {
      const formats::BatchHeader& header = batch.header;
      // A batch that a consumer gets is stored, even if its producer never learns that.
      const auto sent =
          attempts_.find({{header.producer_id, header.producer_epoch}, place, header.base_sequence});
      if (sent != attempts_.end() && !draft_.is_restored(place, header.base_offset))
        sent->second->has_effect = true;
      const auto covers = [&header](const auto& one) {
        return one.producer_id == header.producer_id && one.first_offset <= header.last_offset();
      };
      if (header.control()) std::erase_if(aborted, covers);
      if (header.transactional() && reads_committed) {
        draft_.client(client).options["isolation"] = "read_committed";
        if (std::ranges::any_of(aborted, covers)) continue;
      }
      for (Record& record : batch.records) {
        if (record.offset >= positions_[{seen.connection, place}]) polled.push_back(std::move(record));
      }
    }
    if (!polled.empty())
      draft_.add(
          {.kind = Action::Kind::poll, .client = client, .records = std::move(polled), .place = place});
  }

  // --- share groups ---

  template <class Body>
  void begin_acknowledgements(const SeenRequest& seen, const Body& body) {
    constexpr std::array<const char*, 5> kTypes = {"", "accept", "release", "reject", "renew"};
    const std::size_t client = consumer_of(seen, body.member_id.value_or(""), "kafka_share_consumer");
    for (const auto& topic : body.topics) {
      for (const auto& partition : topic.partitions) {
        const Place place(name_of("", topic.topic_id), partition.partition_index);
        const std::map<std::int64_t, Record>& known = acquired_[place];
        std::map<std::size_t, Records> by_type;
        for (const auto& batch : partition.acknowledgement_batches) {
          const std::vector<std::int8_t>& types = batch.acknowledge_types;
          for (auto at = known.lower_bound(batch.first_offset);
               at != known.end() && at->first <= batch.last_offset; ++at) {
            const std::size_t index = types.size() == 1 ? 0
                                                        : static_cast<std::size_t>(at->first) -
                                                              static_cast<std::size_t>(batch.first_offset);
            if (index < types.size()) by_type[static_cast<std::size_t>(types[index])].push_back(at->second);
          }
        }
        for (const auto& [type, records] : by_type) {
          if (type == 0 || type >= kTypes.size()) continue;
          begin(seen, {.kind = Action::Kind::acknowledge,
                       .client = client,
                       .call = {{"do", "acknowledge"}, {"type", kTypes[type]}},
                       .records = records,
                       .place = place});
        }
      }
    }
  }
  void add_share_poll(const SeenRequest& seen, const kafka::ShareFetchResponse& response) {
    Action poll{.kind = Action::Kind::poll, .client = requests_[seen.connection].consumer};
    for (const auto& topic : response.responses) {
      for (const auto& data : topic.partitions) {
        poll.place = {name_of("", topic.topic_id), data.partition_index};
        poll.records.clear();
        for (const WireBatch& batch : batches_in(data.records, poll.place)) {
          for (const Record& record : batch.records) {
            const auto has_it = [&record](const auto& range) {
              return range.first_offset <= record.offset && record.offset <= range.last_offset;
            };
            if (std::ranges::any_of(data.acquired_records, has_it))
              poll.records.push_back(acquired_[poll.place][record.offset] = record);
          }
        }
        if (!poll.records.empty()) draft_.add(poll);
      }
    }
  }

  void repeat_administration(const SeenRequest& seen, const schema::AnyMessage& body) {
    const std::string api(kafka::find_api(seen.api_key)->name);
    if (std::ranges::count(kRepeatedApis, api) > 0) {
      draft_.add({.client = anonymous({seen.client_id, "kafka_admin"}), .call = raw_request(seen, body)});
      return;
    }
    // The draft learns of topics from the metadata.
    for (const char* verb : {"Alter", "Create", "Delete", "Write", "Streams", "Unregister"}) {
      if (api.starts_with(verb) && !api.ends_with("Topics"))
        draft_.note_untranslated(api + " requests are left out.");
    }
  }

  Draft& draft_;
  Survivors survivors_;
  std::map<ConnectionId, Request> requests_;
  std::map<ProducerEpoch, std::size_t> producers_;
  std::map<std::string, std::size_t> anonymous_;
  std::map<BatchId, ActionRef> attempts_;  // The latest one to send each idempotent batch.
  std::map<std::string, std::size_t> members_;
  std::map<std::size_t, std::string> joined_;  // The present member id of each client.
  std::map<std::pair<ConnectionId, std::string>, std::size_t> coordinated_;  // By connection and group.
  std::map<std::pair<std::string, Place>, std::size_t> claims_;              // By client id and partition.
  std::set<std::size_t> fenced_;
  Place last_read_;  // It stands in for the partition whose offset a fenced producer could not send.
  std::map<ConnectionId, std::size_t> readers_;
  std::map<std::pair<ConnectionId, Place>, std::int64_t> positions_;
  std::map<Place, std::map<std::int64_t, Record>> acquired_;
  Observation observation_{draft_.cluster().kernel().observers(), *this};
};

}  // namespace

std::unique_ptr<Observer> watch_kafka_clients(Draft& draft) {
  return std::make_unique<KafkaClients>(draft);
}

}  // namespace wt::harness::convert
