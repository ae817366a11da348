// DescribeConfigs (32).
#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "sim/broker/broker.h"
#include "sim/controller/config_defs.h"
#include "sim/controller/config_effects.h"
#include "sim/controller/names.h"
#include "sim/kafka/handlers/controller_errors.h"
#include "sim/kafka/handlers/group_call.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/handlers/log_dir.h"
#include "sim/kafka/server/answer_room.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

using controller::ConfigDef;
using controller::ConfigResourceType;
using controller::ConfigSource;
using Described = DescribeConfigsResponse::DescribeConfigsResourceResult;
using DescribeResult = DescribeConfigsResponse::DescribeConfigsResult;
using Synonym = DescribeConfigsResponse::DescribeConfigsSynonym;

constexpr std::int8_t kBrokerLogger = 8;  // the resource type
constexpr std::int8_t kLoggerSource = 6;
constexpr std::string_view kMalformed =
    "This most likely occurs because of a request being malformed by the client library or the message was "
    "sent to "
    "an incompatible broker. See the broker logs for more details.";

// Broker configs without a default: another one, in other units, stands in for it.
struct StandIn {
  std::string_view key;
  std::string_view name;
  std::string_view value;
};
constexpr StandIn kStandIns[] = {
    {"log.flush.interval.ms", "log.flush.scheduler.interval.ms", "9223372036854775807"},
    {"log.retention.ms", "log.retention.hours", "168"},
    {"log.roll.jitter.ms", "log.roll.jitter.hours", "0"},
    {"log.roll.ms", "log.roll.hours", "168"},
};

// Configs that no properties file has but clients may set: rates of replication, and those of plug-ins, of
// which a broker knows nothing and tells nothing.
constexpr std::string_view kRates[] = {"follower.replication.throttled.rate",
                                       "leader.replication.throttled.rate",
                                       "replica.alter.log.dirs.io.max.bytes.per.second"};
constexpr std::string_view kNoRoom =
    "The request names this resource more often than there is room for in an answer.";
constexpr auto kUnknownType = static_cast<controller::ConfigType>(0);

ConfigDef def_beside_file(std::string_view name) {
  if (const ConfigDef* internal = controller::find_any_config(ConfigResourceType::broker, name))
    return *internal;
  ConfigDef def;
  def.name = name;
  if (controller::is_listener_limit(name)) {
    def.type = controller::ConfigType::integer;
    return def;
  }
  const bool is_rate = std::find(std::begin(kRates), std::end(kRates), name) != std::end(kRates);
  def.type = is_rate ? controller::ConfigType::long_integer : kUnknownType;
  def.sensitive = def.read_only = !is_rate;
  return def;
}

// One place where a config can have its value from.
struct Origin {
  ConfigSource source;
  std::string name;
  std::optional<std::string> value;
};

class Describer {
 public:
  Describer(RequestContext& context, const DescribeConfigsRequest& request)
      : context_(context),
        request_(request),
        image_(context.broker.image()),
        release_(context.service.profile().minor),
        room_(context.version()) {}

  DescribeResult describe(const DescribeConfigsRequest::DescribeConfigsResource& resource);

 private:
  std::string subject_of(const DescribeConfigsRequest::DescribeConfigsResource& resource) const;
  void describe_known(const DescribeConfigsRequest::DescribeConfigsResource& resource,
                      DescribeResult& result);
  void describe_topic(const std::string& name, DescribeResult& result);
  void describe_broker(const std::string& name, DescribeResult& result) const;
  void describe_other(ConfigResourceType type, const std::string& name, DescribeResult& result);
  void describe_loggers(const std::string& name, DescribeResult& result) const;
  bool is_this_broker(const std::string& name, std::string_view or_what, std::string_view received,
                      DescribeResult& result) const;
  std::optional<std::string> static_value(std::string_view key) const;
  bool wants(std::string_view key) const;
  void want(const std::optional<std::vector<std::string>>& keys);
  // `own` comes before the others; null: the resource has no value of its own.
  Described make(const ConfigDef& def, const Origin* own, const std::vector<Origin>& others) const;
  void add_config(const ConfigDef& def, ConfigSource source, const controller::ConfigMap& set,
                  DescribeResult& result);
  void add_internal_configs(ConfigResourceType type, ConfigSource source, const controller::ConfigMap& set,
                            DescribeResult& result);
  std::vector<Origin> broker_origins(const ConfigDef& def, std::string_view key, bool with_own,
                                     bool with_builtin) const;

  RequestContext& context_;
  const DescribeConfigsRequest& request_;
  const controller::MetadataImage& image_;
  int release_;
  AnswerRoom room_;
  std::vector<std::string_view> wanted_;  // in order; none: all
  // What configs of topics and groups have from the brokers: the same for each of them.
  std::map<std::pair<ConfigSource, std::string_view>, std::vector<Origin>> inherited_;
};

// Groups and subscriptions need not exist. All that have no configs of their own are the same to tell of.
std::string Describer::subject_of(const DescribeConfigsRequest::DescribeConfigsResource& resource) const {
  const auto type = static_cast<ConfigResourceType>(resource.resource_type);
  const bool may_be_nothing = type == ConfigResourceType::group || type == ConfigResourceType::client_metrics;
  const bool is_nothing = may_be_nothing && image_.configs(type, resource.resource_name).empty();
  return std::to_string(resource.resource_type) + (is_nothing ? "" : ":" + resource.resource_name);
}

DescribeResult Describer::describe(const DescribeConfigsRequest::DescribeConfigsResource& resource) {
  DescribeResult result;
  result.error_message = "";
  result.resource_type = resource.resource_type;
  result.resource_name = resource.resource_name;
  if (!room_.admits(subject_of(resource))) {
    result.error_code = ErrorCode::kInvalidRequest;
    result.error_message = std::string(kNoRoom);
    return result;
  }
  want(resource.configuration_keys);
  describe_known(resource, result);
  room_.told(result);
  return result;
}

void Describer::describe_known(const DescribeConfigsRequest::DescribeConfigsResource& resource,
                               DescribeResult& result) {
  if (resource.resource_type == kBrokerLogger) return describe_loggers(resource.resource_name, result);
  switch (static_cast<ConfigResourceType>(resource.resource_type)) {
    case ConfigResourceType::topic:
      describe_topic(resource.resource_name, result);
      break;
    case ConfigResourceType::broker:
      describe_broker(resource.resource_name, result);
      break;
    case ConfigResourceType::group:
    case ConfigResourceType::client_metrics:
      describe_other(static_cast<ConfigResourceType>(resource.resource_type), resource.resource_name, result);
      break;
    default:
      result.error_code = ErrorCode::kInvalidRequest;
      result.error_message = std::string(kMalformed);
  }
}

void Describer::want(const std::optional<std::vector<std::string>>& keys) {
  wanted_.clear();
  if (!keys) return;
  wanted_.assign(keys->begin(), keys->end());
  std::stable_sort(wanted_.begin(), wanted_.end());
}

bool Describer::wants(std::string_view key) const {
  return wanted_.empty() || std::binary_search(wanted_.begin(), wanted_.end(), key);
}

Described Describer::make(const ConfigDef& def, const Origin* own, const std::vector<Origin>& others) const {
  Described config;
  config.name = std::string(def.name);
  config.is_sensitive = def.sensitive;
  config.read_only = def.read_only;
  config.config_type = static_cast<std::int8_t>(def.type);
  config.documentation.reset();
  config.value.reset();
  // A default without a name of its own among the broker's configs is no synonym.
  if (def.default_value && !def.sensitive) config.value = std::string(*def.default_value);
  config.config_source = static_cast<std::int8_t>(ConfigSource::builtin);
  const Origin* first = own == nullptr && !others.empty() ? &others.front() : own;
  if (first != nullptr) {
    if (!def.sensitive) config.value = first->value;
    config.config_source = static_cast<std::int8_t>(first->source);
  }
  if (!request_.include_synonyms) return config;
  config.synonyms.reserve(others.size() + 1);
  const auto tell = [&](const Origin& origin) {
    Synonym& synonym = config.synonyms.emplace_back();
    synonym.name = origin.name;
    synonym.value = def.sensitive ? std::nullopt : origin.value;
    synonym.source = static_cast<std::int8_t>(origin.source);
  };
  if (own != nullptr) tell(*own);
  for (const Origin& origin : others) tell(origin);
  return config;
}

// A config of a topic, a group or a subscription, of which `set` are the own ones.
void Describer::add_config(const ConfigDef& def, ConfigSource source, const controller::ConfigMap& set,
                           DescribeResult& result) {
  if (!wants(def.name)) return;
  const auto [known, is_new] = inherited_.try_emplace({source, def.name});
  if (is_new && !def.broker_synonym.empty())
    known->second = broker_origins(def, def.broker_synonym, true, true);
  std::optional<Origin> own;
  if (const auto found = set.find(def.name); found != set.end())
    own.emplace(Origin{source, std::string(def.name), found->second});
  Described& config = result.configs.emplace_back(make(def, own ? &*own : nullptr, known->second));
  // A value that follows from a line in hours or minutes counts as the default.
  const std::string* const converted =
      image_.config(ConfigResourceType::broker, controller::kConvertedBrokerFiles, def.broker_synonym);
  if (converted != nullptr && !own && known->second.empty()) config.value = *converted;
}

void Describer::add_internal_configs(ConfigResourceType type, ConfigSource source,
                                     const controller::ConfigMap& set, DescribeResult& result) {
  for (const ConfigDef& def : controller::internal_config_defs(type, release_)) {
    if (set.contains(def.name)) add_config(def, source, set, result);
  }
}

// Where broker config `key` comes from, most specific first; the built-in default last.
std::vector<Origin> Describer::broker_origins(const ConfigDef& def, std::string_view key, bool with_own,
                                              bool with_builtin) const {
  std::vector<Origin> origins;
  const std::string name(key);
  if (with_own) {
    const std::string id = std::to_string(context_.broker.id());
    if (const std::string* value = image_.config(ConfigResourceType::broker, id, key)) {
      origins.push_back({static_cast<ConfigSource>(2), name, *value});
    }
  }
  if (const std::string* value = image_.config(ConfigResourceType::broker, "", key)) {
    origins.push_back({ConfigSource::broker_default, name, *value});
  }
  const auto& in_file = context_.service.groups().options().static_configs;
  if (const auto found = in_file.find(key); found != in_file.end() && with_builtin) {
    origins.push_back({ConfigSource::static_file, name, found->second});
  } else if (const std::string* line =
                 image_.config(ConfigResourceType::broker, controller::kBrokerFiles, key);
             line != nullptr && with_own) {
    origins.push_back({ConfigSource::static_file, name, *line});
  }
  const auto* stand_in = std::find_if(std::begin(kStandIns), std::end(kStandIns),
                                      [key](const StandIn& entry) { return entry.key == key; });
  if (stand_in != std::end(kStandIns)) {
    // It is told only beside a value that hides it.
    if (with_builtin && !origins.empty())
      origins.push_back({ConfigSource::builtin, std::string(stand_in->name), std::string(stand_in->value)});
    return origins;
  }
  if (with_builtin && def.default_value) {
    origins.push_back({ConfigSource::builtin, name, std::string(*def.default_value)});
  }
  return origins;
}

void Describer::describe_topic(const std::string& name, DescribeResult& result) {
  const controller::Error named = controller::validate_topic_name(name, true);
  if (!named.ok()) {
    result.error_code = named.code;
    result.error_message = named.message;
    return;
  }
  const controller::TopicState* topic = image_.topic(controller::kafka_topic_name(name));
  if (topic == nullptr) {
    result.error_code = ErrorCode::kUnknownTopicOrPartition;
    return;
  }
  const controller::ConfigMap& set = image_.configs(ConfigResourceType::topic, topic->name);
  for (const ConfigDef& def : controller::topic_config_defs(release_))
    add_config(def, ConfigSource::topic, set, result);
  add_internal_configs(ConfigResourceType::topic, ConfigSource::topic, set, result);
}

bool Describer::is_this_broker(const std::string& name, std::string_view or_what, std::string_view received,
                               DescribeResult& result) const {
  std::int32_t id = -1;
  const auto parsed = std::from_chars(name.data(), name.data() + name.size(), id);
  if (parsed.ec != std::errc() || parsed.ptr != name.data() + name.size()) {
    result.error_message = "Broker id must be an integer, but it is: " + name;
  } else if (id != context_.broker.id()) {
    result.error_message = "Unexpected broker id, expected " + std::to_string(context_.broker.id()) +
                           std::string(or_what) + std::string(received) + name;
  } else {
    return true;
  }
  result.error_code = ErrorCode::kInvalidRequest;
  return false;
}

// Groups and client metrics subscriptions: they need not exist.
void Describer::describe_other(ConfigResourceType type, const std::string& name, DescribeResult& result) {
  const bool is_group = type == ConfigResourceType::group;
  if (name.empty()) {
    result.error_code = ErrorCode::kInvalidRequest;
    result.error_message =
        is_group ? "Group name must not be empty" : "Client metrics subscription name must not be empty";
    return;
  }
  const controller::ConfigMap& set = image_.configs(type, name);
  const ConfigSource source = is_group ? ConfigSource::group : ConfigSource::client_metrics;
  for (const ConfigDef& def : controller::config_defs(type, release_)) add_config(def, source, set, result);
  add_internal_configs(type, source, set, result);
}

void Describer::describe_loggers(const std::string& name, DescribeResult& result) const {
  if (name.empty()) {
    result.error_code = ErrorCode::kInvalidRequest;
    result.error_message = "Broker id must not be empty";
    return;
  }
  if (!is_this_broker(name, "", " but received ", result)) return;
  for (const auto& [logger, level] : context_.service.loggers().all()) {
    if (!wants(logger)) continue;
    Described& config = result.configs.emplace_back();
    config.name = std::string(logger);
    config.value = std::string(level);
    config.config_source = kLoggerSource;
    config.documentation = "";
  }
}

// What would be in this broker's file.
std::optional<std::string> Describer::static_value(std::string_view key) const {
  const std::string id = std::to_string(context_.broker.id());
  if (key == "node.id" || key == "broker.id") return id;
  if (key == "process.roles") return "broker";
  if (key == "log.dirs") return log_dir_of(context_.broker);
  const auto endpoint = context_.broker.endpoint_of(context_.broker.id());
  if (!endpoint) return std::nullopt;
  if (key == "listeners" && !context_.service.groups().options().static_configs.contains(key)) {
    const auto& listeners = *image_.broker(context_.broker.id())->endpoints;
    const auto own = std::find_if(listeners.begin(), listeners.end(), [&endpoint](const auto& listener) {
      return listener.host == endpoint->host && listener.port == endpoint->port;
    });
    return own->protocol + "://" + endpoint->host + ":" + std::to_string(endpoint->port);
  }
  if (key == "broker.rack") return endpoint->rack;
  return std::nullopt;
}

void Describer::describe_broker(const std::string& name, DescribeResult& result) const {
  if (!name.empty() && !is_this_broker(name, " or empty string", ", but received ", result)) return;
  for (const ConfigDef& def : controller::broker_config_defs(release_)) {
    if (!wants(def.name)) continue;
    // The default of all brokers: only what is set.
    if (name.empty() && image_.config(ConfigResourceType::broker, "", def.name) == nullptr) continue;
    std::optional<Origin> own;
    if (!name.empty()) {
      if (std::optional<std::string> value = static_value(def.name))
        own.emplace(Origin{ConfigSource::static_file, std::string(def.name), std::move(value)});
    }
    const std::vector<Origin> origins = broker_origins(def, def.name, !name.empty(), !name.empty());
    result.configs.push_back(make(def, own ? &*own : nullptr, origins));
  }
  std::set<std::string> beside;
  const auto add = [&](const std::string& resource) {
    for (const auto& [key, value] : image_.configs(ConfigResourceType::broker, resource)) {
      if (wants(key) && controller::find_config(controller::broker_config_defs(release_), key) == nullptr)
        beside.insert(key);
    }
  };
  add("");
  if (!name.empty()) {
    add(std::to_string(context_.broker.id()));
    add(std::string(controller::kBrokerFiles));
  }
  for (const std::string& key : beside) {
    const ConfigDef def = def_beside_file(key);
    result.configs.push_back(make(def, nullptr, broker_origins(def, key, !name.empty(), false)));
  }
}

}  // namespace

Task<Reply> handle_describe_configs(RequestContext& context) {
  const auto& request = context.body<DescribeConfigsRequest>();
  DescribeConfigsResponse response;
  Describer describer(context, request);
  for (const auto& resource : request.resources) response.results.push_back(describer.describe(resource));
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
