#include "sim/cluster/client_orders.h"

#include <algorithm>

#include "sim/controller/names.h"
#include "sim/kafka/wire/json/from_json.h"

namespace wt::cluster {

using clients::Job;
using clients::Operation;

namespace {

constexpr std::int64_t kMaxMilliseconds = std::int64_t{7} * 24 * 3600 * 1000;
constexpr std::int64_t kMaxRounds = 1'000'000;
constexpr std::int64_t kMaxPartition = 1'000'000;

DurationNs milliseconds(Fields& fields, std::string_view name, DurationNs otherwise_ns) {
  return fields.number(name, to_ms(otherwise_ns), 0, kMaxMilliseconds) * kMillisecond_ns;
}

std::vector<std::string> texts(Fields& fields, std::string_view name) {
  std::vector<std::string> out;
  const json::array* list = fields.array(name);
  for (std::size_t i = 0; list != nullptr && i < list->size(); ++i) {
    const json::value& item = (*list)[i];
    if (item.is_string()) {
      out.emplace_back(view(item.get_string()));
    } else {
      fields.fail("The field '" + std::string(name) + "' must be a list of texts.");
    }
  }
  return out;
}

clients::ProducerOptions producer_options(Fields& fields, const std::string& name) {
  clients::ProducerOptions options;
  options.client_id = name;
  options.transactional_id = fields.text("transactional_id", "");
  options.idempotent = fields.flag("idempotent", true);
  options.transaction_timeout_ms =
      static_cast<std::int32_t>(fields.number("transaction_timeout_ms", 60'000, 1, 900'000));
  options.request_timeout_ns = milliseconds(fields, "request_timeout_ms", options.request_timeout_ns);
  options.delivery_timeout_ns = milliseconds(fields, "delivery_timeout_ms", options.delivery_timeout_ns);
  if (!options.transactional_id.empty() && !options.idempotent)
    fields.fail("A transactional producer is idempotent.");
  return options;
}

clients::ConsumerOptions consumer_options(Fields& fields, const std::string& name) {
  clients::ConsumerOptions options;
  options.member.client_id = name;
  options.member.group = fields.text("group", "");
  options.member.topics = texts(fields, "topics");
  options.member.instance_id = fields.text("instance_id", "");
  const std::string protocol = fields.text("protocol", "classic");
  options.member.consumer_protocol = protocol == "consumer";
  options.member.session_timeout_ms =
      static_cast<std::int32_t>(fields.number("session_timeout_ms", 45'000, 1, 1'800'000));
  const std::string isolation = fields.text("isolation", "read_uncommitted");
  options.read_committed = isolation == "read_committed";
  const std::string reset = fields.text("auto_offset_reset", "earliest");
  if (reset == "latest") options.reset = clients::ConsumerOptions::Reset::latest;
  if (reset == "none") options.reset = clients::ConsumerOptions::Reset::none;
  options.request_timeout_ns = milliseconds(fields, "request_timeout_ms", options.request_timeout_ns);
  if (protocol != "classic" && protocol != "consumer")
    fields.fail("The field 'protocol' must be \"classic\" or \"consumer\".");
  if (isolation != "read_uncommitted" && isolation != "read_committed")
    fields.fail("The field 'isolation' must be \"read_uncommitted\" or \"read_committed\".");
  if (reset != "earliest" && reset != "latest" && reset != "none")
    fields.fail("The field 'auto_offset_reset' must be \"earliest\", \"latest\" or \"none\".");
  if (!options.member.topics.empty() && options.member.group.empty())
    fields.fail("A consumer that subscribes to topics needs a 'group'.");
  return options;
}

// The value of an enumeration whose names these are, in its order.
template <class Enum>
Enum one_of(Fields& fields, std::string_view field, std::initializer_list<std::string_view> names,
            Enum otherwise) {
  if (!fields.has(field)) return otherwise;
  const std::string given = fields.text(field);
  std::string all;
  for (const std::string_view& name : names) {
    if (name == given) return static_cast<Enum>(&name - names.begin());
    all += (all.empty() ? "" : ", ") + std::string(name);
  }
  fields.fail("The field '" + std::string(field) + "' must be one of " + all + ".");
  return otherwise;
}

// A short name that Kafka does not allow is known by its full one.
std::string as_brokers_call(const std::string& topic) {
  const auto name = controller::parse_topic_name(topic);
  return name ? name->kafka() : topic;
}

clients::PulsarOptions pulsar_options(Fields& fields, const std::string& name) {
  clients::PulsarOptions options;
  options.name = name;
  options.topic = as_brokers_call(fields.text("topic"));
  options.operation_timeout_ns = milliseconds(fields, "operation_timeout_ms", options.operation_timeout_ns);
  // What such a client does could not be held against what Kafka's clients see.
  if (options.topic.starts_with("non-persistent:") || controller::split_partition_name(options.topic))
    fields.fail("The field 'topic' must name a whole persistent topic.");
  return options;
}

clients::PulsarProducerOptions pulsar_producer_options(Fields& fields, const std::string& name) {
  clients::PulsarProducerOptions options;
  options.common = pulsar_options(fields, name);
  options.access_mode =
      one_of(fields, "access_mode", {"Shared", "Exclusive", "WaitForExclusive", "ExclusiveWithFencing"},
             options.access_mode);
  options.send_timeout_ns = milliseconds(fields, "send_timeout_ms", options.send_timeout_ns);
  return options;
}

clients::PulsarConsumerOptions pulsar_consumer_options(Fields& fields, const std::string& name) {
  clients::PulsarConsumerOptions options;
  options.common = pulsar_options(fields, name);
  options.subscription = fields.text("subscription");
  options.type = one_of(fields, "type", {"Exclusive", "Shared", "Failover", "Key_Shared"}, options.type);
  options.initial_position =
      one_of(fields, "initial_position", {"latest", "earliest"}, options.initial_position);
  options.receiver_queue_size = static_cast<std::uint32_t>(
      fields.number("receiver_queue_size", options.receiver_queue_size, 1, kMaxRounds));
  return options;
}

bool admin_options(Fields&, const std::string&) {
  return true;
}

// Nothing when the client is not of that kind.
template <class Options>
std::optional<Options> read_kind(Fields& fields, std::string_view kind, const std::string& name,
                                 Options (*read)(Fields&, const std::string&)) {
  const json::object* const given = fields.object(kind);
  if (given == nullptr) return std::nullopt;
  Fields own(*given);
  Options options = read(own, name);
  own.finish();
  if (!own.ok()) fields.fail(own.error());
  return options;
}

void read_addressee(Fields& fields, clients::WrittenRequest& request) {
  const bool named[] = {fields.has("broker"), fields.has("topic"), fields.has("group"),
                        fields.has("transaction")};
  if (std::count(std::begin(named), std::end(named), true) > 1)
    fields.fail("A request goes to one broker: name one of 'broker', 'topic', 'group' and 'transaction'.");
  if (fields.has("partition") && !fields.has("topic")) fields.fail("A 'partition' needs its 'topic'.");
  request.broker =
      static_cast<std::int32_t>(fields.number("broker", -1, -1, std::numeric_limits<std::int32_t>::max()));
  request.topic = fields.text("topic", "");
  request.partition = static_cast<std::int32_t>(fields.number("partition", 0, 0, kMaxPartition));
  if (fields.has("group")) request.coordinator = clients::CoordinatorOf::group;
  if (fields.has("transaction")) request.coordinator = clients::CoordinatorOf::transaction;
  request.coordinator_key = fields.text(fields.has("group") ? "group" : "transaction", "");
}

clients::WrittenRequest read_request(Fields& fields) {
  clients::WrittenRequest request;
  read_addressee(fields, request);
  request.wait_ns = milliseconds(fields, "wait_ms", request.wait_ns);
  const std::string name = fields.text("api");
  for (const kafka::ApiSpec& api : kafka::all_apis()) {
    if (api.name == name) request.api = &api;
  }
  if (request.api == nullptr) {
    fields.fail("There is no API '" + name +
                "'; they are called as in Kafka's protocol, such as ListOffsets.");
    return request;
  }
  const schema::Table& table = *request.api->request;
  request.version = static_cast<kafka::Version>(
      fields.number("version", std::nullopt, table.versions.first, table.versions.last));
  request.body = kafka::AnyMessage(table);
  Status status = kafka::from_json(table, request.body.object(), fields.object_text("body"));
  if (status.ok()) status = kafka::encode_any(table, request.body.object(), request.version).status();
  if (!status.ok()) fields.fail("The 'body' is wrong: " + std::string(message_of(status)) + ".");
  return request;
}

struct KindName {
  std::string_view name;
  Operation::Kind kind;
};

constexpr KindName kKinds[] = {
    {"send", Operation::Kind::send},
    {"begin_transaction", Operation::Kind::begin_transaction},
    {"commit_transaction", Operation::Kind::commit_transaction},
    {"abort_transaction", Operation::Kind::abort_transaction},
    {"send_offset", Operation::Kind::send_offset},
    {"poll", Operation::Kind::poll},
    {"seek", Operation::Kind::seek},
    {"commit", Operation::Kind::commit},
    {"leave", Operation::Kind::leave},
    {"acknowledge", Operation::Kind::acknowledge},
    {"negative_acknowledge", Operation::Kind::negative_acknowledge},
    {"create_topic", Operation::Kind::create_topic},
    {"delete_topic", Operation::Kind::delete_topic},
    {"delete_records", Operation::Kind::delete_records},
    {"request", Operation::Kind::request},
};

}  // namespace

clients::ActorOptions read_client(Fields& fields) {
  clients::ActorOptions options;
  options.name = fields.text("name");
  options.producer = read_kind(fields, "kafka_producer", options.name, &producer_options);
  options.consumer = read_kind(fields, "kafka_consumer", options.name, &consumer_options);
  options.admin = read_kind(fields, "kafka_admin", options.name, &admin_options).has_value();
  options.pulsar_producer = read_kind(fields, "pulsar_producer", options.name, &pulsar_producer_options);
  options.pulsar_consumer = read_kind(fields, "pulsar_consumer", options.name, &pulsar_consumer_options);
  fields.finish();
  if (options.name.empty()) fields.fail("The client's name is empty.");
  const bool kinds[] = {options.producer || options.consumer, options.admin,
                        options.pulsar_producer.has_value(), options.pulsar_consumer.has_value()};
  if (std::count(std::begin(kinds), std::end(kinds), true) != 1) {
    fields.fail(
        "A client needs a 'kafka_producer', a 'kafka_consumer' or both, or else one of 'kafka_admin', "
        "'pulsar_producer' and 'pulsar_consumer'.");
  }
  return options;
}

Operation read_operation(Operation::Kind kind, Fields& fields, const std::string* topic) {
  Operation operation;
  operation.kind = kind;
  const bool names_partition = kind == Operation::Kind::send || kind == Operation::Kind::send_offset ||
                               kind == Operation::Kind::poll || kind == Operation::Kind::seek ||
                               kind == Operation::Kind::delete_records;
  if (names_partition) {
    const std::optional<std::string> otherwise =
        kind == Operation::Kind::poll ? std::optional<std::string>("") : std::nullopt;
    operation.batch.topic = topic == nullptr ? fields.text("topic", otherwise) : *topic;
    if (topic != nullptr && as_brokers_call(fields.text("topic", *topic)) != *topic)
      fields.fail("This client has the topic '" + *topic + "' and no other.");
    if (topic != nullptr && kind == Operation::Kind::poll && fields.has("partition"))
      fields.fail("A Pulsar consumer reads all partitions of its topic.");
    operation.batch.partition = static_cast<std::int32_t>(fields.number("partition", 0, 0, kMaxPartition));
  }
  if (kind == Operation::Kind::send) {
    if (fields.has("key")) operation.batch.key = fields.text("key");
    operation.batch.values = texts(fields, "value");
    if (operation.batch.values.empty()) fields.fail("The field 'value' must be a list of one value or more.");
  }
  if (kind == Operation::Kind::send_offset) operation.group = fields.text("group");
  if (kind == Operation::Kind::send_offset || kind == Operation::Kind::seek)
    operation.offset = fields.number("offset", std::nullopt, 0);
  if (kind == Operation::Kind::poll) {
    operation.count = static_cast<std::size_t>(fields.number("count", 0, 0, kMaxRounds));
    operation.wait_ns = milliseconds(fields, "wait_ms", operation.wait_ns);
  }
  if (kind == Operation::Kind::acknowledge) operation.cumulative = fields.flag("cumulative", false);
  if (kind == Operation::Kind::acknowledge || kind == Operation::Kind::negative_acknowledge)
    operation.batch.values = texts(fields, "value");
  if (kind == Operation::Kind::create_topic || kind == Operation::Kind::delete_topic)
    operation.batch.topic = fields.text("name");
  if (kind == Operation::Kind::create_topic)
    operation.partitions = static_cast<std::int32_t>(fields.number("partitions", -1, -1, kMaxPartition));
  if (kind == Operation::Kind::delete_records) operation.offset = fields.number("offset", -1, -1);
  if (kind == Operation::Kind::request)
    operation.request = std::make_shared<clients::WrittenRequest>(read_request(fields));
  return operation;
}

std::optional<Operation::Kind> kind_named(std::string_view word) {
  for (const KindName& known : kKinds) {
    if (known.name == word) return known.kind;
  }
  return std::nullopt;
}

Job read_program(Fields& fields, const std::string* topic) {
  Job job;
  job.program = true;
  job.rounds = static_cast<std::int32_t>(fields.number("rounds", 1, 1, kMaxRounds));
  job.every_ns = milliseconds(fields, "every_ms", 0);
  const json::array* operations = fields.array("operations");
  for (std::size_t i = 0; operations != nullptr && i < operations->size(); ++i) {
    if (!(*operations)[i].is_object()) {
      fields.fail("Each of the 'operations' must be an object.");
      break;
    }
    Fields of_operation((*operations)[i].get_object());
    const std::string word = of_operation.text("do");
    const std::optional<Operation::Kind> known = kind_named(word);
    if (!known) {
      fields.fail("A client cannot '" + word + "'.");
      break;
    }
    job.operations.push_back(read_operation(*known, of_operation, topic));
    of_operation.finish();
    if (!of_operation.ok()) fields.fail(of_operation.error());
  }
  if (job.operations.empty()) fields.fail("The field 'operations' names no operation.");
  return job;
}

}  // namespace wt::cluster
