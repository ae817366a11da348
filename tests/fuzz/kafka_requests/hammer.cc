#include "tests/fuzz/kafka_requests/hammer.h"

#include <algorithm>
#include <cstdio>
#include <deque>

#include "sim/formats/schema/schema_text.h"
#include "sim/kafka/groups/classic/module.h"
#include "sim/kafka/groups/consumer/module.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/groups/offset_records.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/wire/messages/api_versions.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "tests/fuzz/kafka_requests/messages.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::test {
namespace {

using namespace kafka;

constexpr std::int16_t kDeleteTopicsKey = 20;
constexpr std::int16_t kSaslHandshakeKey = 17;
constexpr std::int16_t kSaslAuthenticateKey = 36;
constexpr std::string_view kAdminClient = "__admin_client";  // may write to internal topics
constexpr DurationNs kPatience_ns = 15 * kMinute_ns;

// Records, offsets, groups and transactions: where requests have something to do with each other. Every other
// request is one of these.
constexpr std::int16_t kBusyKeys[] = {0,  0,  0,  1,  2,  8,  9,  11, 11, 12, 13, 14, 14, 15, 16,
                                      21, 22, 22, 24, 25, 26, 28, 42, 47, 61, 65, 68, 68, 69};

// What clients do next, by API: members join, sync and heartbeat; transactions begin, are written to and end.
constexpr std::pair<std::int16_t, std::int16_t> kNextKeys[] = {
    {11, 14}, {14, 12}, {12, 8}, {68, 68}, {22, 24}, {24, 0}, {0, 25}, {25, 28}, {28, 26}, {26, 24}};

struct Pending {
  const ApiSpec* api;
  Version version;
  schema::AnyMessage request;
};

struct Client {
  std::int32_t broker = 1;
  std::string id;
  KafkaSim::Connection connection;
  std::deque<Pending> waiting;
  bool may_close = false;      // it has sent something that is answered by closing
  std::int16_t next_key = -1;  // an API that makes sense now
};

std::vector<RecordType> record_types() {
  std::vector<RecordType> types = offset_record_types();
  for (const GroupModule* module : {&classic_module(), &consumer_group_module()}) {
    types.insert(types.end(), module->types.begin(), module->types.end());
  }
  return types;
}

class Hammer {
 public:
  Hammer(std::uint64_t seed, const HammerOptions& options)
      : options_(options), dice_(seed), messages_(dice_), sim_(cluster_options(seed)) {
    sim_.create_topic("t", 2);
    sim_.create_topic("u", 1);
    KafkaSim::Connection first = sim_.connect(1);
    FindCoordinatorRequest coordinator;
    coordinator.coordinator_keys = {"g"};
    for (const std::int8_t type : {0, 1}) {
      coordinator.key_type = type;
      sim_.call<FindCoordinatorResponse>(first, 10, 4, coordinator);
    }
    sim_.run(kSecond_ns);
    for (int i = 0; i < 5; ++i) {
      clients_.emplace_back();
      clients_.back().id = i < 2 ? std::string(kAdminClient) : "client-" + std::to_string(i);
      connect(clients_.back());
    }
  }

  std::string run() {
    for (int i = 0; i < options_.requests && problem_.empty(); ++i) step();
    if (problem_.empty()) finish();
    return problem_;
  }

 private:
  static cluster::ClusterOptions cluster_options(std::uint64_t seed) {
    cluster::ClusterOptions options;
    options.brokers = seed % 4 == 0 ? 2 : 1;
    options.max_idle_ns = kHour_ns * 24;  // nobody is shut out for being silent
    options.group_configs["offsets.topic.num.partitions"] = 2;
    options.group_configs["transaction.state.log.num.partitions"] = 2;
    options.group_configs["group.initial.rebalance.delay.ms"] = seed % 3 == 0 ? 3'000 : 0;
    return options;
  }

  void connect(Client& client) {
    client.broker = 1 + static_cast<std::int32_t>(dice_.below(sim_.cluster.broker_ids().size()));
    client.connection = sim_.connect(client.broker);
    client.waiting.clear();
    client.may_close = false;
    client.next_key = -1;
  }

  void step() {
    Client& client = clients_[dice_.below(clients_.size())];
    send(client);
    // Often the answer is awaited, sometimes the next request comes at once, seldom much time passes.
    if (!dice_.one_in(4)) sim_.run(static_cast<DurationNs>(dice_.below(20)) * kMillisecond_ns);
    if (dice_.one_in(20)) sim_.run(static_cast<DurationNs>(dice_.below(60)) * kSecond_ns);
    if (dice_.one_in(60)) {
      sim_.cluster.streams().external_reset(client.connection.id);
      connect(client);
    }
    for (Client& each : clients_) take_answers(each);
    if (const std::string finding = sim_.finding(); !finding.empty()) problem_ = "finding " + finding;
  }

  void send(Client& client) {
    const std::span<const ApiRange> apis = default_profile().apis;
    const bool goes_on = client.next_key >= 0 && !dice_.one_in(3);
    const bool is_busy = dice_.one_in(2) || goes_on;
    const std::int16_t busy = goes_on ? client.next_key : kBusyKeys[dice_.below(std::size(kBusyKeys))];
    client.next_key = -1;
    const ApiRange& range = is_busy ? *default_profile().find(busy) : apis[dice_.below(apis.size())];
    // Without topics there is little to ask for.
    if (range.key == kDeleteTopicsKey && !dice_.one_in(10)) return;
    const ApiSpec* api = find_api(range.key);
    const auto span = static_cast<std::uint64_t>(range.versions.last) -
                      static_cast<std::uint64_t>(range.versions.first) + 1;
    const auto version = static_cast<Version>(range.versions.first + static_cast<Version>(dice_.below(span)));
    if (api == nullptr || !is_supported(default_profile(), range.key, version)) return;
    messages_.choose_sender(goes_on);
    messages_.records = records(client);
    schema::AnyMessage request(*api->request);
    messages_.fill(*api->request, request.object(), version);
    const auto* produce = request.get<ProduceRequest>();
    const bool silent = produce != nullptr && produce->acks == 0;
    sim_.client_id = client.id;
    const std::int32_t sent = sim_.send(client.connection, *api, version, request.object());
    if (sent < 0) return;  // a field that this version cannot say
    if (options_.verbose) print("→", client, *api, version, request);
    if (const Identity* producer = messages_.producer(); producer != nullptr && produce != nullptr)
      sequences_[{producer->numbers.at("producer_id"),
                  static_cast<std::int16_t>(producer->numbers.at("producer_epoch"))}] += last_records_;
    client.may_close |= silent || range.key == kSaslHandshakeKey || range.key == kSaslAuthenticateKey;
    if (!silent) client.waiting.push_back({api, version, std::move(request)});
  }

  void print(const char* direction, const Client& client, const ApiSpec& api, Version version,
             const schema::AnyMessage& message) {
    constexpr std::size_t kMostShown = 1'500;
    std::printf("%lld ms, connection %llu %s %s v%d %s\n",
                static_cast<long long>(to_ms(sim_.cluster.kernel().now())),
                static_cast<unsigned long long>(client.connection.id), direction, api.name, version,
                schema::to_text(message.table(), message.object(), version).substr(0, kMostShown).c_str());
  }

  // A batch of one to three records; of some clients often such as a group coordinator writes.
  SliceList records(const Client& client) {
    formats::BatchOptions options;
    if (const Identity* producer = messages_.producer()) {
      options.producer_id = producer->numbers.at("producer_id");
      options.producer_epoch = static_cast<std::int16_t>(producer->numbers.at("producer_epoch"));
      options.base_sequence = sequences_[{options.producer_id, options.producer_epoch}];
      options.transactional = !producer->texts.at("transactional_id").empty();
    } else if (dice_.one_in(4)) {
      options.producer_id = static_cast<std::int64_t>(dice_.below(4));
      options.producer_epoch = 0;
      options.base_sequence = static_cast<std::int32_t>(dice_.below(3));
      options.transactional = dice_.one_in(4);
    }
    formats::BatchBuilder builder(options);
    const bool of_groups = client.id == kAdminClient && !dice_.one_in(4);
    last_records_ = 1 + static_cast<std::int32_t>(dice_.below(3));
    for (std::int32_t i = 0; i < last_records_; ++i) {
      formats::NewRecord entry;
      entry.timestamp_ms = to_ms(sim_.cluster.kernel().now());
      const std::optional<RecordBytes> bytes = of_groups ? group_record() : std::nullopt;
      if (bytes) entry.key = bytes->key.text();
      if (bytes && bytes->value) entry.value = bytes->value->text();
      if (!bytes) entry.value = "value";
      builder.add(entry);
    }
    return SliceList{builder.build()};
  }

  std::optional<RecordBytes> group_record() {
    static const std::vector<RecordType> kTypes = record_types();
    const RecordType& type = dice_.pick(kTypes);
    if (type.read_only) return std::nullopt;
    GroupRecord record;
    record.key = schema::AnyMessage(*type.key);
    messages_.fill(*type.key, record.key.object(), type.key_version);
    if (!dice_.one_in(5)) {
      record.value = schema::AnyMessage(*type.value);
      messages_.fill(*type.value, record.value.object(), type.value_version);
    }
    auto bytes = sim_.cluster.group_coordinator(1)->codec().encode(record);
    if (!bytes.ok()) return std::nullopt;
    return *std::move(bytes);
  }

  void take_answers(Client& client) {
    sim_.take(client.connection);
    while (problem_.empty() && client.connection.frames.state() == FrameBuffer::State::ready) {
      const Slice frame = client.connection.frames.pop();
      if (client.waiting.empty()) {
        problem_ = "an answer to nothing";
        return;
      }
      const Pending asked = std::move(client.waiting.front());
      client.waiting.pop_front();
      const auto answer = decode_response(*asked.api, asked.version, frame);
      if (!answer.ok()) {
        problem_ = std::string("an answer that cannot be read: ") + asked.api->name;
        return;
      }
      if (options_.verbose) print("←", client, *asked.api, asked.version, answer->body);
      messages_.learn(answer->body.table(), answer->body.object(), asked.version);
      if (!messages_.meet(asked.request, answer->body, asked.version)) continue;
      const auto* next = std::find_if(std::begin(kNextKeys), std::end(kNextKeys),
                                      [&asked](const auto& step) { return step.first == asked.api->key; });
      if (next != std::end(kNextKeys)) client.next_key = next->second;
    }
    if (!client.connection.closed) return;
    if (!client.may_close) problem_ = "a connection was closed: " + why_closed(client);
    connect(client);
  }

  std::string why_closed(const Client& client) const {
    std::string why = client.waiting.empty() ? "nothing was asked" : client.waiting.front().api->name;
    if (!client.waiting.empty()) why += " v" + std::to_string(client.waiting.front().version);
    for (const RefusedRequest& refused : sim_.cluster.kafka_service(client.broker)->refusals()) {
      if (refused.connection == client.connection.id) why += ", " + refused.why;
    }
    return why;
  }

  // Everybody is answered, and a client that comes now is served.
  void finish() {
    const TimeNs limit_ns = sim_.cluster.kernel().now() + kPatience_ns;
    for (Client& client : clients_) {
      while (problem_.empty() && !client.waiting.empty()) {
        take_answers(client);
        if (client.waiting.empty() || !problem_.empty()) break;
        if (!sim_.cluster.kernel().step(limit_ns)) {
          problem_ = std::string("no answer to ") + client.waiting.front().api->name + " v" +
                     std::to_string(client.waiting.front().version);
        }
      }
    }
    KafkaSim::Connection late = sim_.connect(1);
    const bool served =
        sim_.call<ApiVersionsResponse>(late, kApiVersionsKey, 0, ApiVersionsRequest()).has_value();
    if (problem_.empty() && !served) problem_ = "a new client is not served";
    if (const std::string finding = sim_.finding(); !finding.empty()) problem_ = "finding " + finding;
  }

  HammerOptions options_;
  Dice dice_;
  Messages messages_;
  KafkaSim sim_;
  std::deque<Client> clients_;
  std::map<std::pair<std::int64_t, std::int16_t>, std::int32_t> sequences_;  // of producers and epochs
  std::int32_t last_records_ = 0;  // in the batch that was made last
  std::string problem_;
};

}  // namespace

std::string hammer(std::uint64_t seed, const HammerOptions& options) {
  return Hammer(seed, options).run();
}

}  // namespace wt::test
