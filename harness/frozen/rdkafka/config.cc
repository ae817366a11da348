#include "harness/frozen/rdkafka/config.h"

#include <charconv>
#include <cstring>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

rd_kafka_conf_s::rd_kafka_conf_s(const rd_kafka_conf_s& other)
    : Owned(other),
      values(other.values),
      callbacks(other.callbacks),
      topic(other.topic == nullptr ? nullptr : std::make_unique<rd_kafka_topic_conf_s>(*other.topic)),
      ignored_callbacks(other.ignored_callbacks) {}

namespace wt::rdkafka {
namespace {

constexpr int kMaxIdempotentInFlight = 5;
constexpr const char* kInFlight = "max.in.flight.requests.per.connection";
constexpr const char* kLinger = "queue.buffering.max.ms";

std::vector<std::string> items_of(const std::string& list) {
  return absl::StrSplit(list, absl::ByAnyChar(", "), absl::SkipEmpty());
}

// Returns the first spelling of the value, or nothing.
std::optional<std::string> find_value(const Property& property, const std::string& wanted) {
  for (const std::string& synonyms : items_of(std::string(property.values))) {
    const std::vector<std::string> spellings = absl::StrSplit(synonyms, '=');
    for (const std::string& spelling : spellings) {
      if (absl::EqualsIgnoreCase(spelling, wanted)) return spellings.front();
    }
  }
  return std::nullopt;
}

// Like librdkafka, it ignores what follows the number.
std::optional<std::string> parse_number(const Property& property, const std::string& text,
                                        std::string& problem) {
  if (std::optional<std::string> named = find_value(property, text)) return named;
  const bool is_integer = property.type == Property::Type::integer;
  char* end = nullptr;
  const double number =
      is_integer ? static_cast<double>(std::strtoll(text.c_str(), &end, 0)) : std::strtod(text.c_str(), &end);
  if (end == text.c_str()) return std::nullopt;
  if (!(number >= static_cast<double>(property.min) && number <= static_cast<double>(property.max))) {
    problem = absl::StrCat("The property \"", std::string(property.name), "\" must be between ", property.min,
                           " and ", property.max, ", and ", text, " is not");
    return std::nullopt;
  }
  return is_integer ? absl::StrCat(static_cast<std::int64_t>(number)) : absl::StrCat(number);
}

std::optional<std::string> parse_value(const Property& property, const std::string& text,
                                       std::string& problem) {
  switch (property.type) {
    case Property::Type::flag: {
      const std::string word = absl::AsciiStrToLower(text);
      if (word == "true" || word == "t" || word == "1") return "true";
      if (word == "false" || word == "f" || word == "0") return "false";
      return std::nullopt;
    }
    case Property::Type::integer:
    case Property::Type::decimal:
      return parse_number(property, text, problem);
    case Property::Type::choice:
      return find_value(property, text);
    case Property::Type::choices:
      for (const std::string& item : items_of(text)) {
        if (!find_value(property, item)) return std::nullopt;
      }
      return text;
    default:
      return text;
  }
}

std::string complete_consumer(Values& values) {
  values.adjust("enable.idempotence", "false");
  values.erase_with_prefix("transactional.id");
  if (values.is_set("fetch.max.bytes") &&
      values.integer("fetch.max.bytes") < values.integer("message.max.bytes"))
    return "fetch.max.bytes must not be less than message.max.bytes";
  if (values.integer("max.poll.interval.ms") < values.integer("session.timeout.ms"))
    return "max.poll.interval.ms must not be less than session.timeout.ms";
  const std::vector<std::string> assignors = items_of(values.text("partition.assignment.strategy"));
  for (const std::string& assignor : assignors) {
    if (assignor != "range" && assignor != "roundrobin" && assignor != "cooperative-sticky")
      return absl::StrCat("partition.assignment.strategy has the unknown assignor ", assignor);
    if ((assignor == "cooperative-sticky") != (assignors.front() == "cooperative-sticky"))
      return "partition.assignment.strategy must not mix eager and cooperative assignors";
  }
  return {};
}

std::string complete_transactional(Values& values) {
  if (values.is_set("enable.idempotence") && !values.flag("enable.idempotence"))
    return "transactional.id needs enable.idempotence=true";
  values.adjust("enable.idempotence", "true");
  const std::int64_t timeout_ms = values.integer("transaction.timeout.ms");
  if (!values.is_set("socket.timeout.ms")) {
    values.adjust("socket.timeout.ms", absl::StrCat(timeout_ms - 100));
  } else if (values.integer("socket.timeout.ms") > timeout_ms + 100) {
    return "socket.timeout.ms must not exceed transaction.timeout.ms by more than 100";
  }
  return {};
}

std::string complete_producer(rd_kafka_conf_s& config) {
  Values& values = config.values;
  if (values.is_set("transactional.id")) {
    if (std::string problem = complete_transactional(values); !problem.empty()) return problem;
  }
  if (values.flag("enable.idempotence")) {
    if (!values.is_set(kInFlight)) values.adjust(kInFlight, absl::StrCat(kMaxIdempotentInFlight));
    if (values.integer(kInFlight) > kMaxIdempotentInFlight)
      return "enable.idempotence needs max.in.flight <= 5";
    if (values.integer("message.send.max.retries") < 1) return "enable.idempotence needs retries >= 1";
  } else if (values.flag("enable.gapless.guarantee")) {
    return "enable.gapless.guarantee needs enable.idempotence=true";
  }
  if (!values.is_set("allow.auto.create.topics")) values.adjust("allow.auto.create.topics", "true");
  if (!values.is_set("sticky.partitioning.linger.ms"))
    values.adjust("sticky.partitioning.linger.ms", absl::StrCat(to_ms(2 * values.duration(kLinger))));
  return config.topic == nullptr ? std::string() : check_topic_config(*config.topic, config);
}

Partitioner partitioner_named(const std::string& name) {
  if (name == "random") return rd_kafka_msg_partitioner_random;
  if (name == "consistent") return rd_kafka_msg_partitioner_consistent;
  if (name == "murmur2") return rd_kafka_msg_partitioner_murmur2;
  if (name == "murmur2_random") return rd_kafka_msg_partitioner_murmur2_random;
  if (name == "fnv1a") return rd_kafka_msg_partitioner_fnv1a;
  if (name == "fnv1a_random") return rd_kafka_msg_partitioner_fnv1a_random;
  return rd_kafka_msg_partitioner_consistent_random;
}

ConsumerSettings consumer_settings_of(const Values& values) {
  ConsumerSettings settings{};
  settings.group_id = values.text("group.id");
  if (values.is_set("group.instance.id")) settings.instance_id = values.text("group.instance.id");
  settings.assignors = items_of(values.text("partition.assignment.strategy"));
  settings.protocol_type = values.text("group.protocol.type");
  settings.session_timeout_ns = values.duration("session.timeout.ms");
  settings.heartbeat_interval_ns = values.duration("heartbeat.interval.ms");
  settings.max_poll_interval_ns = values.duration("max.poll.interval.ms");
  settings.commits_automatically = values.flag("enable.auto.commit");
  settings.commit_interval_ns = values.duration("auto.commit.interval.ms");
  settings.stores_automatically = values.flag("enable.auto.offset.store");
  settings.max_queued_records = values.integer("queued.min.messages");
  settings.max_queued_bytes = std::int64_t{1024} * values.integer("queued.max.messages.kbytes");
  settings.fetch_wait_ms = values.integer("fetch.wait.max.ms");
  settings.partition_fetch_bytes = values.integer("fetch.message.max.bytes");
  settings.max_fetch_bytes = values.integer("fetch.max.bytes");
  settings.min_fetch_bytes = values.integer("fetch.min.bytes");
  settings.fetch_backoff_ns = values.duration("fetch.error.backoff.ms");
  settings.reads_committed = values.text("isolation.level") == "read_committed";
  settings.reports_eof = values.flag("enable.partition.eof");
  settings.checks_crcs = values.flag("check.crcs");
  return settings;
}

ProducerSettings producer_settings_of(const Values& values) {
  ProducerSettings settings{};
  if (values.is_set("transactional.id")) settings.transactional_id = values.text("transactional.id");
  settings.transaction_timeout_ns = values.duration("transaction.timeout.ms");
  settings.is_idempotent = values.flag("enable.idempotence");
  settings.is_gapless = values.flag("enable.gapless.guarantee");
  settings.max_queued_messages = values.integer("queue.buffering.max.messages");
  settings.max_queued_bytes = std::int64_t{1024} * values.integer("queue.buffering.max.kbytes");
  settings.linger_ns = values.duration(kLinger);
  settings.max_retries = values.integer("message.send.max.retries");
  settings.batch_messages = static_cast<std::size_t>(values.integer("batch.num.messages"));
  settings.batch_bytes =
      static_cast<std::size_t>(std::min(values.integer("batch.size"), values.integer("message.max.bytes")));
  settings.reports_only_errors = values.flag("delivery.report.only.error");
  settings.sticky_ns = values.duration("sticky.partitioning.linger.ms");
  return settings;
}

}  // namespace

rd_kafka_conf_res_t Values::set(std::string_view name, const char* value, std::string& problem) {
  const Property* const property = find_property(scope_, name);
  if (property == nullptr) {
    problem = absl::StrCat("No such configuration property: \"", std::string(name), "\"");
    return RD_KAFKA_CONF_UNKNOWN;
  }
  if (value == nullptr && property->type == Property::Type::text) {
    given_.erase(property->name);
    return RD_KAFKA_CONF_OK;
  }
  const std::string text(absl::StripLeadingAsciiWhitespace(value == nullptr ? "" : value));
  problem =
      absl::StrCat("Invalid value \"", text, "\" for configuration property \"", std::string(name), "\"");
  std::optional<std::string> parsed = parse_value(*property, text, problem);
  if (!parsed) return RD_KAFKA_CONF_INVALID;
  given_[property->name] = std::move(*parsed);
  return RD_KAFKA_CONF_OK;
}

void Values::erase_with_prefix(std::string_view prefix) {
  std::erase_if(given_, [prefix](const auto& entry) { return entry.first.starts_with(prefix); });
}

const char* Values::get(std::string_view name) const {
  const auto found = given_.find(name);
  return found != given_.end() ? found->second.c_str() : find_property(scope_, name)->preset;
}

std::string Values::text(std::string_view name) const {
  const char* const value = get(name);
  return value == nullptr ? "" : value;
}

std::int32_t Values::integer(std::string_view name) const {
  return static_cast<std::int32_t>(std::strtol(get(name), nullptr, 10));
}

DurationNs Values::duration(std::string_view name) const {
  const char* const value = get(name);
  double milliseconds = 0;
  std::from_chars(value, value + std::strlen(value), milliseconds);
  return static_cast<DurationNs>(milliseconds * 1000) * kMicrosecond_ns;
}

std::vector<std::string> Values::ignored() const {
  std::vector<std::string> names;
  for (const auto& [name, value] : given_) {
    const Property& property = *find_property(scope_, name);
    if (property.effect != Property::Effect::simulated &&
        (property.preset == nullptr || value != property.preset))
      names.emplace_back(name);
  }
  return names;
}

std::string complete_config(rd_kafka_conf_s& config, rd_kafka_type_t type) {
  if (config.values.integer("reconnect.backoff.max.ms") < config.values.integer("reconnect.backoff.ms"))
    return "reconnect.backoff.max.ms must not be less than reconnect.backoff.ms";
  return type == RD_KAFKA_CONSUMER ? complete_consumer(config.values) : complete_producer(config);
}

std::string check_topic_config(const rd_kafka_topic_conf_s& topic, const rd_kafka_conf_s& config) {
  const Values& values = config.values;
  const DurationNs timeout_ns = topic.values.duration("message.timeout.ms");
  if (values.flag("enable.idempotence") && topic.values.integer("request.required.acks") != -1)
    return "enable.idempotence needs acks=all";
  if (values.is_set("transactional.id") && topic.values.is_set("message.timeout.ms") &&
      timeout_ns > values.duration("transaction.timeout.ms"))
    return "message.timeout.ms must not exceed transaction.timeout.ms";
  if (timeout_ns != 0 && values.is_set(kLinger) && timeout_ns <= values.duration(kLinger))
    return "message.timeout.ms must exceed linger.ms";
  return {};
}

Settings settings_of(const rd_kafka_conf_s& config) {
  const Values& values = config.values;
  Settings settings{};
  settings.client_id = values.text("client.id");
  settings.max_message_bytes = static_cast<std::size_t>(values.integer("message.max.bytes"));
  settings.max_in_flight = static_cast<std::size_t>(values.integer(kInFlight));
  settings.refresh_interval_ns = values.duration("topic.metadata.refresh.interval.ms");
  settings.fast_refresh_interval_ns = values.duration("topic.metadata.refresh.fast.interval.ms");
  settings.propagation_ns = values.duration("topic.metadata.propagation.max.ms");
  settings.socket_timeout_ns = values.duration("socket.timeout.ms");
  settings.reconnect_backoff_ns = values.duration("reconnect.backoff.ms");
  settings.max_reconnect_backoff_ns = values.duration("reconnect.backoff.max.ms");
  settings.retry_backoff_ns = values.duration("retry.backoff.ms");
  settings.statistics_interval_ns = values.duration("statistics.interval.ms");
  settings.events = values.integer("enabled_events");
  if (config.callbacks.rebalance != nullptr) settings.events |= RD_KAFKA_EVENT_REBALANCE;
  if (config.callbacks.commit != nullptr) settings.events |= RD_KAFKA_EVENT_OFFSET_COMMIT;
  if (config.callbacks.delivery != nullptr || config.callbacks.legacy_delivery != nullptr)
    settings.events |= RD_KAFKA_EVENT_DR;
  if (config.callbacks.statistics != nullptr) settings.events |= RD_KAFKA_EVENT_STATS;
  settings.log_level = values.integer("log_level");
  settings.queues_logs = values.flag("log.queue");
  settings.logs_disconnects = values.flag("log.connection.close");
  settings.creates_topics = values.flag("allow.auto.create.topics");
  settings.uses_sasl = values.text("security.protocol").starts_with("sasl");
  settings.user = values.text("sasl.username");
  settings.password = values.text("sasl.password");
  settings.consumer = consumer_settings_of(values);
  settings.producer = producer_settings_of(values);
  return settings;
}

TopicSettings topic_settings_of(const rd_kafka_topic_conf_s& topic, const rd_kafka_conf_s& config) {
  const Values& values = topic.values;
  TopicSettings settings{};
  settings.acks = static_cast<std::int16_t>(values.integer("request.required.acks"));
  settings.request_timeout_ms = values.integer("request.timeout.ms");
  settings.message_timeout_ns = values.duration("message.timeout.ms");
  if (config.values.is_set("transactional.id") && !values.is_set("message.timeout.ms"))
    settings.message_timeout_ns = config.values.duration("transaction.timeout.ms");
  if (settings.message_timeout_ns == 0) settings.message_timeout_ns = kNever_ns;
  settings.partitioner =
      topic.partitioner != nullptr ? topic.partitioner : partitioner_named(values.text("partitioner"));
  std::string codec = values.text("compression.codec");
  if (codec == "inherit") codec = config.values.text("compression.codec");
  for (const formats::Codec known : formats::kAllCodecs) {
    if (formats::codec_name(known) == codec) settings.codec = known;
  }
  const std::string reset = values.text("auto.offset.reset");
  settings.reset_offset = reset == "smallest" ? RD_KAFKA_OFFSET_BEGINNING : RD_KAFKA_OFFSET_END;
  if (reset == "error") settings.reset_offset = RD_KAFKA_OFFSET_INVALID;
  settings.max_callback_messages = values.integer("consume.callback.max.messages");
  return settings;
}

}  // namespace wt::rdkafka
