// The commands that start, pause and end the clients inside the simulation.
#include "sim/clients/share_consumer.h"
#include "sim/cluster/commands/client_jobs.h"
#include "sim/cluster/commands/states.h"
#include "sim/controller/names.h"
#include "sim/kafka/groups/share/settings.h"
#include "sim/pulsar/schemas/types.h"

namespace wt::cluster::commands {
namespace {

// These lists are in the order of the protocol's enumerations.
constexpr std::array<std::string_view, 4> kAccessModes = {"Shared", "Exclusive", "WaitForExclusive",
                                                          "ExclusiveWithFencing"};
constexpr std::array<std::string_view, 4> kSubscriptionTypes = {"Exclusive", "Shared", "Failover",
                                                                "Key_Shared"};
constexpr std::array<std::string_view, 2> kInitialPositions = {"latest", "earliest"};
constexpr std::array<std::string_view, 3> kGroupProtocols = {"classic", "consumer", "streams"};
constexpr std::array<std::string_view, 5> kCompressions = {"none", "gzip", "snappy", "lz4", "zstd"};

template <class Enum>
void choose(Enum& out, std::span<const std::string_view> names, std::string_view name) {
  out = static_cast<Enum>(std::ranges::find(names, name) - names.begin());
}

struct KafkaProducerSettings {
  std::string acks = "all";
  bool idempotent = true;
  std::optional<std::string> transactional_id;
  std::int64_t transaction_timeout_ms = 60'000;
  std::int64_t request_timeout_ms = 30'000;
  std::int64_t delivery_timeout_ms = 120'000;
  std::optional<std::string> compression;

  void describe(Table& table) {
    table.name("KafkaProducer");
    table.field("idempotent", idempotent, "As `enable.idempotence`.");
    table.field("acks", acks, "As `acks`. The value `leader` stands for 1.").one_of({"all", "leader"});
    table.field("transactional_id", transactional_id, "As `transactional.id`.");
    table.field("transaction_timeout_ms", transaction_timeout_ms, "As `transaction.timeout.ms`.")
        .between(1, 900'000);
    table.field("request_timeout_ms", request_timeout_ms, "As `request.timeout.ms`.")
        .between(0, kMaxClientTimeout_ms);
    table.field("delivery_timeout_ms", delivery_timeout_ms, "As `delivery.timeout.ms`.")
        .between(0, kMaxClientTimeout_ms);
    table.field("compression", compression, "As `compression.type`.")
        .one_of({kCompressions.begin(), kCompressions.end()});
  }

  clients::ProducerOptions to_options(const std::string& name) const {
    clients::ProducerOptions out;
    out.client_id = name;
    out.transactional_id = transactional_id.value_or("");
    choose(out.compression, kCompressions, compression.value_or("none"));
    out.idempotent = idempotent;
    if (acks == "leader") out.acks = 1;
    out.transaction_timeout_ms = static_cast<std::int32_t>(transaction_timeout_ms);
    out.request_timeout_ns = from_ms(request_timeout_ms);
    out.delivery_timeout_ns = from_ms(delivery_timeout_ms);
    return out;
  }
};

struct KafkaConsumerSettings {
  std::optional<std::string> rack;
  std::optional<std::string> group;
  std::vector<std::string> topics;
  std::optional<std::string> instance_id;
  std::string protocol = "classic";
  std::string isolation = "read_uncommitted";
  std::string auto_offset_reset = "earliest";
  std::int64_t session_timeout_ms = 45'000;
  std::int64_t request_timeout_ms = 30'000;

  void describe(Table& table) {
    table.name("KafkaConsumer");
    table.field("group", group, "As `group.id`.");
    table.field("topics", topics,
                "The topics to subscribe to. Without them, each `poll` names its partition.");
    table.field("instance_id", instance_id, "As `group.instance.id`.");
    table.field("rack", rack, "As `client.rack`.");
    table
        .field("protocol", protocol,
               "As `group.protocol`. With `streams`, each partition is a stateless task.")
        .one_of({kGroupProtocols.begin(), kGroupProtocols.end()});
    table.field("isolation", isolation, "As `isolation.level`.")
        .one_of({"read_uncommitted", "read_committed"});
    table.field("auto_offset_reset", auto_offset_reset, "As `auto.offset.reset`.")
        .one_of({"earliest", "latest", "none"});
    table.field("session_timeout_ms", session_timeout_ms, "As `session.timeout.ms`.").between(1, 1'800'000);
    table.field("request_timeout_ms", request_timeout_ms, "As `request.timeout.ms`.")
        .between(0, kMaxClientTimeout_ms);
  }

  clients::ConsumerOptions to_options(const std::string& name) const {
    clients::ConsumerOptions out;
    out.member.client_id = name;
    out.member.group = group.value_or("");
    out.member.topics = topics;
    out.member.instance_id = instance_id.value_or("");
    choose(out.member.protocol, kGroupProtocols, protocol);
    out.member.session_timeout_ms = static_cast<std::int32_t>(session_timeout_ms);
    out.read_committed = isolation == "read_committed";
    out.rack = rack.value_or("");
    if (auto_offset_reset == "latest") out.reset = clients::ConsumerOptions::Reset::latest;
    if (auto_offset_reset == "none") out.reset = clients::ConsumerOptions::Reset::none;
    out.request_timeout_ns = from_ms(request_timeout_ms);
    return out;
  }
};

struct ShareConsumerSettings {
  std::string group;
  std::vector<std::string> topics;
  std::string auto_offset_reset = "earliest";
  std::string isolation = "read_uncommitted";
  std::int32_t max_poll_records = 500;
  std::int64_t request_timeout_ms = 30'000;

  void describe(Table& table) {
    table.name("KafkaShareConsumer");
    table.field("group", group, "As `group.id`.").required().not_empty();
    table.field("topics", topics, "The topics to subscribe to.").required().not_empty();
    table
        .field("auto_offset_reset", auto_offset_reset,
               "The consumer sets its group's `share.auto.offset.reset` to this.")
        .one_of({"earliest", "latest"});
    table.field("isolation", isolation, "The consumer sets its group's `share.isolation.level` to this.")
        .one_of({"read_uncommitted", "read_committed"});
    table.field("max_poll_records", max_poll_records, "How many records one fetch asks for.")
        .between(1, kMaxClientCount);
    table.field("request_timeout_ms", request_timeout_ms, "As `request.timeout.ms`.")
        .between(0, kMaxClientTimeout_ms);
  }

  clients::ShareConsumerOptions to_options() const {
    return {group,
            topics,
            auto_offset_reset == "earliest",
            isolation == "read_committed",
            max_poll_records,
            from_ms(request_timeout_ms)};
  }
};

struct PulsarSchemaSettings {
  std::string type = "AVRO";
  std::string definition;

  void describe(Table& table) {
    table.name("PulsarSchema");
    table.field("type", type, "The type of the schema.").one_of(pulsar::schema_type_names());
    table.field("definition", definition, "The definition, which primitive types do not have.");
  }
};

struct PulsarSettings {
  std::string topic;
  std::int64_t operation_timeout_ms = 30'000;
  std::optional<PulsarSchemaSettings> schema;
  std::optional<std::int64_t> transaction_timeout_ms;

  void describe_topic(Table& table) { table.field("topic", topic, "The client's only topic.").required(); }
  void describe_rest(Table& table) {
    table.field("operation_timeout_ms", operation_timeout_ms, "How long the client tries an operation.")
        .between(0, kMaxClientTimeout_ms);
    table.field("schema", schema,
                "The client's schema. Values stay plain text, but a consumer fails at a message whose schema "
                "it cannot read.");
    table
        .field("transaction_timeout_ms", transaction_timeout_ms,
               "The transaction timeout. With it, the client can begin, commit and abort transactions.")
        .between(1, kMaxClientTimeout_ms);
  }

  clients::PulsarOptions common_options(const std::string& name) const {
    clients::PulsarOptions out;
    out.name = name;
    out.topic = broker_topic_name(topic);
    out.operation_timeout_ns = from_ms(operation_timeout_ms);
    if (schema) out.schema = pulsar::make_schema(schema->type, schema->definition).value();
    if (transaction_timeout_ms) out.transaction_timeout_ns = from_ms(*transaction_timeout_ms);
    return out;
  }
};

struct PulsarProducerSettings : PulsarSettings {
  std::string access_mode = "Shared";
  std::int64_t send_timeout_ms = 30'000;
  std::optional<std::string> compression;

  void describe(Table& table) {
    table.name("PulsarProducer");
    describe_topic(table);
    table.field("access_mode", access_mode, "The access mode.")
        .one_of({kAccessModes.begin(), kAccessModes.end()});
    table.field("send_timeout_ms", send_timeout_ms, "The send timeout; 0 means none.")
        .between(0, kMaxClientTimeout_ms);
    describe_rest(table);
    table.field("compression", compression, "The compression type.").one_of({"none", "zstd"});
  }

  clients::PulsarProducerOptions to_options(const std::string& name) const {
    clients::PulsarProducerOptions out;
    out.common = common_options(name);
    choose(out.access_mode, kAccessModes, access_mode);
    out.compresses = compression == "zstd";
    out.send_timeout_ns = from_ms(send_timeout_ms);
    return out;
  }
};

struct PulsarConsumerSettings : PulsarSettings {
  std::string subscription;
  std::string type = "Exclusive";
  std::string initial_position = "earliest";
  std::int32_t receiver_queue_size = 1000;
  bool read_compacted = false;

  void describe(Table& table) {
    table.name("PulsarConsumer");
    describe_topic(table);
    table.field("subscription", subscription, "The name of the subscription.").required();
    table.field("type", type, "The subscription type.")
        .one_of({kSubscriptionTypes.begin(), kSubscriptionTypes.end()});
    table.field("initial_position", initial_position, "Where a new subscription starts.")
        .one_of({kInitialPositions.begin(), kInitialPositions.end()});
    table.field("receiver_queue_size", receiver_queue_size, "The permits for each partition.")
        .between(1, kMaxClientCount);
    describe_rest(table);
    table.field("read_compacted", read_compacted,
                "Whether it reads the compacted copy of the topic, which shared subscriptions cannot.");
  }

  clients::PulsarConsumerOptions to_options(const std::string& name) const {
    clients::PulsarConsumerOptions out;
    out.common = common_options(name);
    out.subscription = subscription;
    choose(out.type, kSubscriptionTypes, type);
    choose(out.initial_position, kInitialPositions, initial_position);
    out.receiver_queue_size = static_cast<std::uint32_t>(receiver_queue_size);
    out.read_compacted = read_compacted;
    return out;
  }
};

struct PulsarConnectionSettings {
  std::optional<std::string> topic;
  std::optional<std::int32_t> broker;

  void describe(Table& table) {
    table.name("PulsarConnection");
    table.field("topic", topic, "The connection goes to the owner of this topic or partition.").not_empty();
    table.field("broker", broker, "The connection goes to this broker instead.").between(0, kMaxId);
  }
};

struct NewClientRequest {
  std::string name;
  std::optional<KafkaProducerSettings> kafka_producer;
  std::optional<KafkaConsumerSettings> kafka_consumer;
  std::optional<Nothing> kafka_admin;
  std::optional<PulsarProducerSettings> pulsar_producer;
  std::optional<PulsarConsumerSettings> pulsar_consumer;
  std::optional<ShareConsumerSettings> kafka_share_consumer;
  std::optional<PulsarConnectionSettings> pulsar_connection;
  std::optional<std::string> client_id;

  void describe(Table& table) {
    table.name("NewClient");
    table.field("name", name, "The name of the client, which is also its client id.").required().not_empty();
    table.field("kafka_producer", kafka_producer, "The client is a Kafka producer.");
    table.field("kafka_consumer", kafka_consumer,
                "The client is a Kafka consumer. It may be a Kafka producer as well.");
    table.field("kafka_admin", kafka_admin, "The client is a Kafka admin client.");
    table.field("pulsar_producer", pulsar_producer, "The client is a Pulsar producer.");
    table.field("pulsar_consumer", pulsar_consumer, "The client is a Pulsar consumer.");
    table.field("kafka_share_consumer", kafka_share_consumer, "The client is a member of a share group.");
    table.field("pulsar_connection", pulsar_connection, "The client is one connection for `pulsar_request`.");
    table.field("client_id", client_id, "The client id of a `kafka_admin`, if it is not the name.");
  }

  clients::ActorOptions to_options() const {
    clients::ActorOptions out;
    out.name = name;
    if (kafka_producer) out.producer = kafka_producer->to_options(name);
    if (kafka_consumer) out.consumer = kafka_consumer->to_options(name);
    out.admin = kafka_admin.has_value();
    if (pulsar_producer) out.pulsar_producer = pulsar_producer->to_options(name);
    if (pulsar_consumer) out.pulsar_consumer = pulsar_consumer->to_options(name);
    if (kafka_share_consumer) out.share_consumer = kafka_share_consumer->to_options();
    if (pulsar_connection)
      out.pulsar_connection = {pulsar_connection->broker.value_or(-1), pulsar_connection->topic.value_or("")};
    out.admin_client_id = client_id;
    return out;
  }
};

// Returns why no client can have these options, or nothing.
std::string_view contradiction(const clients::ActorOptions& options, const ClusterOptions& cluster) {
  const std::array<bool, 6> kinds = {
      options.producer || options.consumer, options.admin,
      options.share_consumer.has_value(),   options.pulsar_producer.has_value(),
      options.pulsar_consumer.has_value(),  options.pulsar_connection.has_value()};
  if (std::ranges::count(kinds, true) != 1) {
    return "A client needs a 'kafka_producer', a 'kafka_consumer' or both, or else one of 'kafka_admin', "
           "'kafka_share_consumer', 'pulsar_producer' and 'pulsar_consumer'.";
  }
  if (options.producer && !options.producer->transactional_id.empty() && !options.producer->idempotent)
    return "A transactional producer is idempotent.";
  if (options.producer && options.producer->idempotent && options.producer->acks == 1)
    return "An idempotent producer needs 'acks' to be \"all\".";
  if (options.consumer && !options.consumer->member.topics.empty() && options.consumer->member.group.empty())
    return "A consumer that subscribes to topics needs a 'group'.";
  if (options.admin_client_id && !options.admin) return "Only a 'kafka_admin' takes a 'client_id'.";
  const auto& raw = options.pulsar_connection;
  if (raw && (raw->broker >= 0) != raw->topic.empty())
    return "A 'pulsar_connection' needs exactly one of 'topic' and 'broker'.";
  const std::string* const topic = options.topic();
  if (topic == nullptr && !raw) return {};
  // The history checker could not compare what such a client does with what Kafka's clients see.
  if (!raw && (topic->starts_with("non-persistent:") || controller::split_partition_name(*topic)))
    return "The field 'topic' must name a whole persistent topic.";
  if (cluster.replicated)
    return "Pulsar's clients need the log kind 'shared', because a truncation would reuse message ids.";
  return cluster.pulsar ? "" : "The brokers of this cluster have no port for Pulsar's clients.";
}

Result<Nothing> add_client(const Context& context, const NewClientRequest& request) {
  clients::ActorOptions options = request.to_options();
  if (options.consumer) options.consumer->detects_truncation = context.cluster.options().replicated;
  if (const std::string_view problem = contradiction(options, context.cluster.options()); !problem.empty())
    return invalid(problem);
  const controller::ImagePtr image = context.cluster.image();
  if (options.share_consumer && image != nullptr && !kafka::has_share_groups(*image))
    return invalid("A share consumer needs the feature 'share.version', which this cluster does not have.");
  const bool streams =
      options.consumer && options.consumer->member.protocol == clients::GroupProtocol::streams;
  if (streams && image != nullptr && !image->features().contains("streams.version"))
    return invalid("A streams group needs the feature 'streams.version', which this cluster does not have.");
  if (context.clients.find(request.name) != nullptr)
    return Failure{"already_exists", "There is a client '" + request.name + "'."};
  context.clients.add(options);
  const bool connects_first =
      options.topic() != nullptr || (options.producer && !options.producer->transactional_id.empty());
  if (!connects_first && !options.share_consumer && !options.pulsar_connection) return run_ready(context);
  clients::Job job;
  job.operations.emplace_back().kind = clients::Operation::Kind::initialise;
  return run_job<Nothing>(context, request.name, std::move(job));
}

template <void (Kernel::*kSignal)(ProcessId)>
Result<Nothing> signal_client(const Context& context, const ClientRequest& request) {
  if (context.clients.find(request.client) == nullptr) return no_client(request.client);
  context.clients.signal(request.client, kSignal);
  return run_ready(context);
}

constexpr std::string_view kWaitingHelp = "The number of commands that the client has not completed.";

struct ClientSummary {
  std::string name;
  std::int64_t waiting = 0;

  void describe(Table& table) {
    table.name("ClientSummary");
    table.field("name", name, "The name of the client.");
    table.field("waiting", waiting, kWaitingHelp);
  }
};

struct ClientList {
  std::vector<ClientSummary> clients;

  void describe(Table& table) {
    table.name("ClientList");
    table.field("clients", clients, "All simulated clients, by name.");
  }
};

Result<ClientList> get_clients(const Context& context, const Nothing&) {
  ClientList out;
  for (const auto& [name, client] : context.clients.all())
    out.clients.push_back({name, std::ssize(client.waiting)});
  return out;
}

struct ClientState {
  std::int64_t waiting = 0;
  std::optional<std::string> member_id;
  std::optional<std::int32_t> generation;
  std::optional<std::int64_t> count;
  std::optional<std::vector<TopicPartition>> partitions;

  void describe(Table& table) {
    table.name("ClientState");
    table.field("waiting", waiting, kWaitingHelp);
    table.field("member_id", member_id,
                "The member id. This field and the following ones belong to a member of a group.");
    table.field("generation", generation, "The generation or the member epoch.");
    table.field("count", count, "The number of assigned partitions.");
    table.field("partitions", partitions, "The assigned partitions.");
  }
};

Result<ClientState> get_client(const Context& context, const ClientRequest& request) {
  const Clients::Client* const client = context.clients.find(request.client);
  if (client == nullptr) return no_client(request.client);
  ClientState out{std::ssize(client->waiting)};
  if (const clients::ShareConsumer* const share = client->actor->share_consumer()) {
    out.member_id = share->member_id();
    out.generation = share->member_epoch();
    out.count = std::ssize(share->partitions());
    out.partitions.emplace();
    for (const auto& [topic, partition] : share->partitions()) out.partitions->push_back({topic, partition});
  }
  const clients::KafkaConsumer* const consumer = client->actor->consumer();
  if (consumer == nullptr || consumer->member() == nullptr) return out;
  const clients::GroupMember& member = *consumer->member();
  std::vector<TopicPartition> partitions;
  for (const auto& [topic, partition] : member.partitions()) partitions.push_back({topic, partition});
  out.member_id = member.id();
  out.generation = member.generation();
  out.count = std::ssize(partitions);
  out.partitions = std::move(partitions);
  return out;
}

}  // namespace

Subject client_commands() {
  constexpr std::string_view kExample = R"({"client":"shop"})";
  return {
      "Simulated clients",
      {
          query<&get_clients>("clients", "Lists the clients inside the simulation.")
              .route("GET", "/v1/clients"),
          command<&add_client>("add_client", "Starts a client inside the simulation.")
              .with(Trait::sets_stage)
              .with(Trait::controls_client)
              .route({.method = "POST", .path = "/v1/clients", .status = 201})
              .example(R"({"name":"till","kafka_producer":{}})"),
          query<&get_client>("client", "Returns what a simulated client has left to do, and its assignment.")
              .route("GET", "/v1/clients/{name:client}")
              .example(kExample),
          command<&signal_client<&Kernel::pause>>("pause_client",
                                                  "Pauses a simulated client as SIGSTOP does.")
              .with(Trait::controls_client)
              .route("POST", "/v1/clients/{name:client}/pause")
              .route("POST", "/v1/clients/{name:client}/pause_client")
              .example(kExample),
          command<&signal_client<&Kernel::resume>>("resume_client", "Resumes a paused client.")
              .with(Trait::controls_client)
              .route("POST", "/v1/clients/{name:client}/resume")
              .route("POST", "/v1/clients/{name:client}/resume_client")
              .example(kExample),
          command<&signal_client<&Kernel::kill>>("remove_client", "Kills a simulated client.")
              .with(Trait::controls_client)
              .route("DELETE", "/v1/clients/{name:client}")
              .example(kExample),
      },
  };
}

}  // namespace wt::cluster::commands
