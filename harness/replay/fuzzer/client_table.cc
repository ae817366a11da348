// The clients of a random scenario, and their records.
#include <algorithm>
#include <array>

#include "harness/core/journal/json_access.h"
#include "harness/replay/fuzzer/draft.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::array;
using cluster::json::object;

constexpr std::string_view kSubscriptionTypes = "Exclusive Shared Failover Key_Shared";
constexpr std::string_view kGroupProtocols = "classic classic consumer consumer streams";

// A null, an empty value, a repeated name, text that looks like base64, and bytes. Pulsar can send the first
// two lists.
constexpr std::array kHeaderLists = {
    R"([{"name":"trace","value":"a-1"}])",
    R"([{"name":"z","value":""},{"name":"a","value":"dGVh"},{"name":"ü","value":"é"}])",
    R"([{"name":"hop","value":"1"},{"name":"none"},{"name":"hop","value":"2"}])",
    R"([{"name":"raw","value_base64":"//4A"},{"name":"trace","value":"b-2"}])",
};

object plain_call(const char* word) {
  return {{"do", word}};
}

object call_at(const char* word, const Draft::Place& place) {
  return {{"do", word}, {"topic", place.first}, {"partition", place.second}};
}

std::int64_t draw_timeout_ms(Draft& draft) {
  if (draft.one_in(2)) return draft.between(50, 1'000);
  return draft.one_in(3) ? 30'000 : 2'000;
}

array drawn_topics(const Draft& draft) {
  array topics(1, cluster::json::value(draft.places.front().first));
  if (draft.places.back().first != draft.places.front().first) topics.emplace_back(draft.places.back().first);
  return topics;
}

object draw_send(Draft& draft, const DrawnClient& client) {
  const bool is_pulsar = client.options.contains("pulsar_producer");
  const Draft::Place place = is_pulsar ? draft.first_place() : draft.place();
  object call = call_at("send", place);
  if (draft.compacted.contains(place.first) || draft.one_in(2) || (draft.has_pulsar && draft.one_in(2)))
    call["key"] = draft.word_of("apple apple pear pear plum");
  std::int64_t count = draft.between(1, 3);
  if (draft.has_pipelines && !draft.one_in(3)) {
    count = draft.between(2, 6);
    call["batches"] = draft.between(2, 5);
  }
  array values(static_cast<std::size_t>(count), cluster::json::value(client.name + "-%"));
  for (auto& value : values) {
    if (draft.repeats_values) value = draft.word_of("tea jam");
  }
  // A retry's copy of a tombstone could delete a later value and expire, without anybody seeing it.
  const bool may_copy =
      json_access::member(json_access::member(client.options, "kafka_producer"), "idempotent") == false;
  if (draft.has_tombstones && !may_copy && draft.one_in(4)) {
    values.back() = "";
    if (!draft.one_in(4)) call["tombstones"] = true;
  }
  call["value"] = std::move(values);
  if (draft.one_in(3))
    call["header_list"] =
        cluster::json::parse(kHeaderLists.at(draft.random.below(is_pulsar ? 2 : kHeaderLists.size())));
  if (draft.has_own_timestamps && !draft.one_in(4)) call["timestamp_ms"] = draft.timestamp_ms();
  return call;
}

array in_transaction(Draft& draft, array operations) {
  operations.insert(operations.begin(), plain_call("begin_transaction"));
  operations.emplace_back(plain_call(draft.one_in(3) ? "abort_transaction" : "commit_transaction"));
  return operations;
}

array round_of_sends(Draft& draft, DrawnClient& client) {
  array operations;
  for (std::int64_t left = draft.between(1, 3); left > 0; --left)
    operations.emplace_back(draw_send(draft, client));
  return operations;
}

// --- Kafka ---

object& add_producer_options(Draft& draft, DrawnClient& client) {
  object& options = client.options["kafka_producer"].emplace_object();
  const std::int64_t timeout_ms = draw_timeout_ms(draft);
  options["request_timeout_ms"] = timeout_ms;
  // Such a producer gives up while its last request is still on its way.
  if (timeout_ms <= 1'000 && draft.one_in(2)) options["delivery_timeout_ms"] = timeout_ms;
  if (draft.one_in(3)) options["compression"] = draft.word_of("gzip snappy lz4 zstd");
  return options;
}

void as_producer(Draft& draft, DrawnClient& client) {
  object& options = add_producer_options(draft, client);
  if (!draft.one_in(4)) return;
  options["idempotent"] = false;
  if (draft.is_replicated && !draft.one_in(3)) options["acks"] = "leader";
}

void as_transactional(Draft& draft, DrawnClient& client) {
  object& options = add_producer_options(draft, client);
  options["transactional_id"] = client.transactional_id = client.name;
  options["transaction_timeout_ms"] = draft.one_in(2) ? 1'000 : 15'000;
}

array round_of_transaction(Draft& draft, DrawnClient& client) {
  array operations = round_of_sends(draft, client);
  if (draft.one_in(2)) {
    object call = call_at("send_offset", draft.place());
    call["group"] = "ledger";
    call["offset"] = draft.plan.steps.size();  // So each round has an offset of its own.
    operations.emplace(draft.one_in(2) ? operations.begin() : operations.end(), std::move(call));
  }
  return in_transaction(draft, std::move(operations));
}

void as_reader(Draft& draft, DrawnClient& client) {
  client.options["kafka_consumer"] =
      object{{"isolation", draft.word_of("read_uncommitted read_committed read_committed")},
             {"request_timeout_ms", draw_timeout_ms(draft)}};
}

array round_of_reader(Draft& draft, DrawnClient&) {
  array operations;
  if (draft.one_in(2))
    operations.emplace_back(call_at("seek", draft.place())).as_object()["offset"] = draft.between(0, 12);
  for (const Draft::Place& place : draft.places) operations.emplace_back(call_at("poll", place));
  return operations;
}

// It sets the offsets that transactions set too, as an operator's tool does.
void as_offset_setter(Draft& draft, DrawnClient& client) {
  client.options["kafka_consumer"] =
      object{{"group", "ledger"}, {"request_timeout_ms", draw_timeout_ms(draft)}};
}

array round_of_offset_setter(Draft& draft, DrawnClient&) {
  object seek = call_at("seek", draft.place());
  seek["offset"] = draft.plan.steps.size();
  return {seek, plain_call("commit")};
}

void join_group(Draft& draft, DrawnClient& client, const char* purpose) {
  const std::string protocol = draft.one_in(5) ? draft.word_of(kGroupProtocols) : draft.usual_protocol;
  client.group = protocol + purpose;
  client.options["kafka_consumer"] =
      object{{"group", client.group},       {"topics", drawn_topics(draft)},
             {"protocol", protocol},        {"isolation", "read_committed"},
             {"session_timeout_ms", 6'000}, {"request_timeout_ms", draw_timeout_ms(draft)}};
}

void as_member(Draft& draft, DrawnClient& client) {
  join_group(draft, client, "-readers");
  if (!client.group.starts_with("streams") && draft.one_in(4))
    client.options["kafka_consumer"].as_object()["instance_id"] = client.name;
}

array round_of_member(Draft& draft, DrawnClient& client) {
  object poll = plain_call("poll");
  // A commit after one record shows where the member has begun.
  client.may_repeat = !draft.one_in(4);
  if (!client.may_repeat) poll = {{"do", "poll"}, {"count", 1}, {"wait_ms", 1'000}};
  if (client.options.at("kafka_consumer").as_object().contains("instance_id")) client.may_repeat = false;
  return draft.one_in(2) ? array{plain_call("commit"), poll} : array{poll, plain_call("commit")};
}

void as_transformer(Draft& draft, DrawnClient& client) {
  as_transactional(draft, client);
  join_group(draft, client, "-transformers");
}

array round_of_transformer(Draft& draft, DrawnClient&) {
  return in_transaction(draft, array(1, call_at("transform", {"results", 0})));
}

void as_share_member(Draft& draft, DrawnClient& client) {
  client.group = "workers";
  client.may_repeat = false;
  // The isolation is a config of the group, so its members must agree.
  client.options["kafka_share_consumer"] =
      object{{"group", client.group},
             {"topics", drawn_topics(draft)},
             {"isolation", draft.plan.options.seed % 2 == 0 ? "read_committed" : "read_uncommitted"},
             {"max_poll_records", draft.one_in(2) ? draft.between(1, 3) : 500},
             {"request_timeout_ms", draft.one_in(2) ? draft.between(200, 1'000) : 30'000}};
}

array round_of_share_member(Draft& draft, DrawnClient&) {
  array operations(1, object{{"do", "poll"}, {"wait_ms", 1'000}, {"count", draft.between(0, 3)}});
  // Otherwise the member keeps its locks, perhaps until they expire.
  if (!draft.one_in(5))
    operations.emplace_back(
        object{{"do", "acknowledge"}, {"type", draft.word_of("accept accept accept release reject renew")}});
  return operations;
}

void as_admin(Draft&, DrawnClient& client) {
  client.options["kafka_admin"] = object();
}

template <object (*kDraw)(Draft&)>
array round_of_requests(Draft& draft, DrawnClient& client) {
  client.may_repeat = false;
  array calls;
  for (std::int64_t left = draft.between(2, 5); left > 0; --left) calls.emplace_back(kDraw(draft));
  return calls;
}

// --- Pulsar ---

object& add_pulsar_options(Draft& draft, DrawnClient& client, const char* kind) {
  client.options[kind] =
      object{{"topic", draft.places.front().first},
             {"operation_timeout_ms", std::min<std::int64_t>(draw_timeout_ms(draft), 10'000)}};
  return client.options[kind].as_object();
}

object pulsar_call(Draft& draft, const std::string& command) {
  return {{"do", "pulsar_command"}, {"command", command}, {"partition", draft.first_place().second}};
}

object draw_pulsar_schema(Draft& draft) {
  object schema;
  const std::string type = draft.word_of("AVRO AVRO AVRO AVRO JSON JSON STRING EXTERNAL EXTERNAL");
  schema["type"] = type;
  if (type == "AVRO" || type == "JSON") schema["definition"] = draw_avro_schema(draft);
  return schema;
}

void as_publisher(Draft& draft, DrawnClient& client) {
  object& options = add_pulsar_options(draft, client, "pulsar_producer");
  options["send_timeout_ms"] = std::min<std::int64_t>(draw_timeout_ms(draft), 2'000);
  if (draft.one_in(7))
    options["access_mode"] = draft.word_of("Exclusive ExclusiveWithFencing ExclusiveWithFencing");
  if (draft.one_in(3)) options["transaction_timeout_ms"] = draft.one_in(3) ? 1'000 : 15'000;
  if (draft.one_in(4)) options["compression"] = "zstd";
}

array round_of_publisher(Draft& draft, DrawnClient& client) {
  array operations = round_of_sends(draft, client);
  if (draft.one_in(10)) operations.emplace_back(pulsar_call(draft, "CLOSE"));
  const bool is_atomic = client.options.at("pulsar_producer").as_object().contains("transaction_timeout_ms");
  return is_atomic ? in_transaction(draft, std::move(operations)) : operations;
}

void as_subscriber(Draft& draft, DrawnClient& client) {
  object& options = add_pulsar_options(draft, client, "pulsar_consumer");
  const std::string type = draft.one_in(4) ? draft.word_of(kSubscriptionTypes) : draft.usual_subscription;
  // A latecomer may bring a subscription of its own.
  options["subscription"] = draft.elapsed_ms > 0 && draft.one_in(2) ? client.name : type;
  options["type"] = type;
  if (draft.one_in(2)) options["receiver_queue_size"] = draft.between(1, 4);
  if (!type.ends_with("Shared") && draft.one_in(4)) options["read_compacted"] = true;
  if (draft.one_in(4)) options["transaction_timeout_ms"] = draft.one_in(3) ? 1'000 : 15'000;
}

array round_of_subscriber(Draft& draft, DrawnClient& client) {
  const object& options = client.options.at("pulsar_consumer").as_object();
  object poll{{"do", "poll"}, {"wait_ms", 500}};
  // The consumer stops in the middle of a batch. A program would wait for ever when nothing is left.
  client.may_repeat = draft.one_in(2);
  if (!client.may_repeat) poll["count"] = draft.between(1, 3);
  object acknowledge = plain_call("acknowledge");
  if (!json_access::text_at(options, "type").ends_with("Shared") && draft.one_in(2))
    acknowledge["cumulative"] = true;
  if (options.contains("transaction_timeout_ms")) return in_transaction(draft, {poll, acknowledge});
  if (draft.one_in(5)) return {poll, plain_call("negative_acknowledge"), poll, acknowledge};
  if (draft.one_in(4))
    return {poll, acknowledge, pulsar_call(draft, draft.word_of("CLOSE GET_LAST_MESSAGE_ID"))};
  return draft.one_in(2) ? array{poll, acknowledge} : array{acknowledge, poll};
}

void as_seeker(Draft& draft, DrawnClient& client) {
  object& options = add_pulsar_options(draft, client, "pulsar_consumer");
  options["subscription"] = client.name;
  options["type"] = draft.word_of("Exclusive Failover Shared");
  client.may_repeat = false;
}

array round_of_seeker(Draft& draft, DrawnClient&) {
  object command = pulsar_call(draft, draft.word_of("SEEK SEEK SEEK SEEK UNSUBSCRIBE GET_LAST_MESSAGE_ID"));
  if (command.at("command") == "SEEK") {
    const bool is_by_time = draft.one_in(3);
    command[is_by_time ? "publish_time_ms" : "entry"] =
        is_by_time ? draft.timestamp_ms() : draft.between(0, 10);
  }
  return {command, object{{"do", "poll"}, {"wait_ms", 1'000}}, plain_call("acknowledge")};
}

// A consumer that cannot read a message never acknowledges it, so it shares no subscription.
void as_schema_user(Draft& draft, DrawnClient& client) {
  const bool reads = draft.one_in(4);
  object& options = add_pulsar_options(draft, client, reads ? "pulsar_consumer" : "pulsar_producer");
  if (reads) options["subscription"] = client.name;
  if (!reads) options["send_timeout_ms"] = 2'000;
  options["schema"] = draw_pulsar_schema(draft);
  client.may_repeat = false;
}

array round_of_schema_user(Draft& draft, DrawnClient& client) {
  if (client.options.contains("pulsar_consumer"))
    return {object{{"do", "poll"}, {"wait_ms", 500}}, plain_call("acknowledge")};
  array operations(1, draw_send(draft, client));
  for (std::int64_t left = draft.between(1, 3); left > 0; --left) {
    object command = pulsar_call(draft, "GET_OR_CREATE_SCHEMA");
    command["definition"] = draw_avro_schema(draft);
    operations.emplace_back(std::move(command));
  }
  return operations;
}

object write_call(const Draft::Place& place, object record) {
  record["partition"] = place.second;
  object call{{"do", "write_records"}, {"topic", place.first}};
  call["records"] = array(1, record);
  return call;
}

object draw_deletion(Draft& draft, const Draft::Place& place) {
  object record;
  record["key"] = draft.word_of("apple pear plum");
  return write_call(place, std::move(record));
}

array round_of_deletions(Draft& draft, DrawnClient& client) {
  client.may_repeat = false;
  array calls(1, draw_deletion(draft, draft.first_place()));
  return calls;
}

array round_of_compaction(Draft& draft, DrawnClient& client) {
  client.may_repeat = false;
  array calls(1, object{{"do", "compact_topic"}, {"topic", draft.places.front().first}});
  return calls;
}

constexpr std::string_view kTransactionWindows = "txn.verified txn.verified txn.prepared txn.marker append.";
constexpr std::string_view kCursorWindows = "metadata.cas metadata.list";

// Every scenario has one of the first rows, which write.
constexpr std::size_t kWritingRows = 3;
constexpr auto kClientRows = std::to_array<ClientRow>({
    {4, Needs::nothing, as_producer, round_of_sends, "kafka.request. kafka.produce. append. metadata.cas",
     "Produce Produce Produce Metadata InitProducerId"},
    {6, Needs::nothing, as_transactional, round_of_transaction,
     "kafka.request. kafka.request. txn. txn. txn.marker append.",
     "Produce Produce EndTxn EndTxn InitProducerId AddPartitionsToTxn AddOffsetsToTxn TxnOffsetCommit",
     kTransactionWindows},
    {8, Needs::pulsar, as_publisher, round_of_publisher,
     "pulsar.command. pulsar.publish. pulsar.txn. append. metadata."},
    {3, Needs::nothing, as_reader, round_of_reader, "kafka.request. kafka.fetch. objects.",
     "Fetch ListOffsets Metadata"},
    {5, Needs::nothing, as_member, round_of_member, "kafka.request. group.",
     "FindCoordinator JoinGroup SyncGroup Heartbeat ConsumerGroupHeartbeat StreamsGroupHeartbeat "
     "OffsetCommit OffsetCommit OffsetFetch"},
    {4, Needs::nothing, as_transformer, round_of_transformer, "kafka.request. group. txn.",
     "TxnOffsetCommit EndTxn OffsetFetch Produce", kTransactionWindows},
    {3, Needs::nothing, as_share_member, round_of_share_member, "kafka.request. share. share.",
     "ShareFetch ShareAcknowledge ShareGroupHeartbeat"},
    {2, Needs::nothing, as_offset_setter, round_of_offset_setter, "kafka.request. group.", "OffsetCommit"},
    {5, Needs::nothing, as_admin, round_of_requests<draw_kafka_request>, "open. broker."},
    {2, Needs::shared_log, nullptr, round_of_requests<draw_registry_request>,
     "registry. registry. metadata."},
    {18, Needs::pulsar, as_subscriber, round_of_subscriber,
     "pulsar.command. pulsar.ack. pulsar.txn. metadata. metadata.", "", kCursorWindows},
    {6, Needs::pulsar, as_seeker, round_of_seeker, "pulsar.command. metadata.", "", kCursorWindows},
    {7, Needs::pulsar, as_schema_user, round_of_schema_user, "pulsar.schema. metadata."},
    {3, Needs::pulsar, nullptr, round_of_deletions, "append. clean."},
    {6, Needs::pulsar, nullptr, round_of_compaction, "pulsar.compaction."},
});

bool has_round(const Draft& draft, decltype(ClientRow::round) round) {
  return std::ranges::count(draft.client_rows, round, &ClientRow::round) > 0;
}

void start_client(Draft& draft, DrawnClient& client, void (*begin)(Draft&, DrawnClient&) = take_turn) {
  object call{{"do", "add_client"}, {"name", client.name}};
  for (const auto& field : client.options) call[field.key()] = field.value();
  if (!client.options.empty()) draft.in_background(std::move(call));
  begin(draft, client);
}

void begin_round(DrawnClient& client, array operations) {
  // Without a program, the client retries nothing, and aborts a transaction whose commit has failed.
  if (operations.back().at("do") == "commit_transaction")
    operations.emplace_back(plain_call("abort_transaction"));
  for (auto& operation : operations) client.unfinished.push_back(std::move(operation.as_object()));
}

void continue_round(Draft& draft, DrawnClient& client, std::int64_t count) {
  for (; count > 0; --count) {
    object call = std::move(client.unfinished.front());
    client.unfinished.pop_front();
    if (!client.options.empty()) call["client"] = client.name;
    // No client queues the requests to the registry, and too many at once would allow any result.
    if (call.at("do") == "registry_request" && !draft.one_in(4)) {
      draft.try_to(std::move(call));
    } else {
      draft.in_background(std::move(call));
    }
  }
}

std::string next_client_name(const Draft& draft) {
  return "client-" + std::to_string(draft.clients.size() + 1);
}

DrawnClient& configured_client(Draft& draft, const ClientRow& row) {
  DrawnClient& client = draft.clients.emplace_back(DrawnClient{next_client_name(draft), &row});
  if (row.configure != nullptr) row.configure(draft, client);
  return client;
}

// Until then, subscriptions and Pulsar's compaction hold the cleaner back.
void let_subscriptions_catch_up(Draft& draft, const std::string& topic) {
  draft.try_to({{"do", "remove_rules"}});
  draft.pass(100, 300);
  draft.in_background({{"do", "compact_topic"}, {"topic", topic}});
  for (const DrawnClient& client : draft.clients) {
    if (!client.options.contains("pulsar_consumer")) continue;
    draft.in_background({{"do", "poll"}, {"client", client.name}, {"wait_ms", 500}});
    draft.in_background({{"do", "acknowledge"}, {"client", client.name}});
  }
}

// The cleaner leaves the active segment alone, and removes a tombstone only in a second pass.
void let_cleaner_finish(Draft& draft, const Draft::Place& place) {
  if (draft.one_in(2)) {
    draft.in_background({{"do", "compact_topic"}, {"topic", place.first}});
    draft.pass(50, 300);
  }
  for (std::int64_t left = draft.between(0, 3); left > 0; --left)
    draft.in_background(draw_deletion(draft, place));
  if (!draft.one_in(3)) let_subscriptions_catch_up(draft, place.first);
  for (const char* const value : {"filler-1", "filler-2", "filler-3"}) {
    draft.pass(300, 600);
    draft.in_background(write_call(place, {{"key", "filler"}, {"value", value}}));
  }
  draft.pass(500, 900);
}

}  // namespace

void choose_client_rows(Draft& draft) {
  draft.has_pulsar = !draft.is_replicated && draft.random.below(5) < 2;
  draft.has_pipelines = draft.one_in(3);
  draft.repeats_values = draft.one_in(5);
  draft.has_coincidences = draft.one_in(3);
  draft.has_own_timestamps = draft.one_in(3);
  draft.usual_protocol = draft.word_of(kGroupProtocols);
  draft.usual_subscription = draft.word_of(kSubscriptionTypes);
  for (int left = draft.one_in(3) ? 2 : 1; left > 0; --left)
    draft.client_rows.push_back(&draft.row_of(std::span(kClientRows).first(kWritingRows)));
  for (std::int64_t left = draft.between(1, 3); left > 0; --left)
    draft.client_rows.push_back(&draft.row_of(kClientRows));
  // Clients of one kind compete for the same state.
  if (draft.one_in(2)) draft.client_rows.push_back(draft.client_rows.back());
  draft.has_registry = has_round(draft, round_of_requests<draw_registry_request>);
  draft.has_pulsar_schemas = has_round(draft, round_of_schema_user);
  draft.has_pulsar_compaction = has_round(draft, round_of_compaction);
  draft.has_transactions = has_round(draft, round_of_transaction) || has_round(draft, round_of_transformer);
  draft.has_members = has_round(draft, round_of_member);
  draft.has_share_group = has_round(draft, round_of_share_member);
}

void add_drawn_client(Draft& draft, const ClientRow& row) {
  start_client(draft, configured_client(draft, row));
}

void add_hasty_client(Draft& draft, const ClientRow& row, std::int64_t patience_ms) {
  DrawnClient& client = configured_client(draft, row);
  if (auto* const producer = client.options.if_contains("kafka_producer")) {
    for (const char* const timeout : {"request_timeout_ms", "delivery_timeout_ms"})
      producer->as_object()[timeout] = patience_ms;
  }
  start_client(draft, client, take_step);
  continue_round(draft, client, std::ssize(client.unfinished));
}

void add_successor(Draft& draft, const DrawnClient& other, void (*begin)(Draft&, DrawnClient&)) {
  DrawnClient successor = other;
  successor.name = next_client_name(draft);
  successor.unfinished.clear();
  start_client(draft, draft.clients.emplace_back(std::move(successor)), begin);
}

void take_turn(Draft& draft, DrawnClient& client) {
  if (client.unfinished.empty()) {
    array operations = client.row->round(draft, client);
    if (client.may_repeat && draft.one_in(3)) {
      return draft.in_background(
          {{"do", "run_program"},
           {"client", client.name},
           {"rounds", draft.between(1, draft.one_in(4) ? 10 : 4)},
           {"every_ms", draft.one_in(2) ? draft.between(0, 50) : draft.between(50, 500)},
           {"operations", operations}});
    }
    begin_round(client, std::move(operations));
  }
  const std::int64_t all = std::ssize(client.unfinished);
  continue_round(draft, client, draft.one_in(2) ? all : draft.between(1, all));
}

void take_step(Draft& draft, DrawnClient& client) {
  if (client.unfinished.empty()) begin_round(client, client.row->round(draft, client));
  continue_round(draft, client, 1);
}

void finish_round(Draft& draft, DrawnClient& client) {
  take_step(draft, client);
  continue_round(draft, client, std::ssize(client.unfinished));
}

void finish_clients(Draft& draft) {
  for (DrawnClient& client : draft.clients) {
    take_turn(draft, client);
    continue_round(draft, client, std::ssize(client.unfinished));
  }
  draft.pass(500, 1'500);
  if (!draft.has_pulsar) return;
  const bool is_compacted = draft.compacted.contains(draft.places.front().first);
  if (is_compacted) let_cleaner_finish(draft, draft.first_place());
  // A new subscription gets all that is left, with the schema of each message.
  object options{{"topic", draft.places.front().first}, {"subscription", "late"}};
  if (draft.has_pulsar_compaction || (is_compacted && draft.one_in(2))) options["read_compacted"] = true;
  if (has_round(draft, round_of_schema_user)) options["schema"].emplace_object()["type"] = "AUTO_CONSUME";
  draft.in_background({{"do", "add_client"}, {"name", "late"}, {"pulsar_consumer", std::move(options)}});
}

}  // namespace wt::harness::fuzzer
