// DescribeConfigs (32).
#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "sim/broker/broker.h"
#include "sim/config/catalog.h"
#include "sim/config/listener_prefix.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/controller/names.h"
#include "sim/kafka/handlers/controller_errors.h"
#include "sim/kafka/handlers/group_call.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/handlers/log_dir.h"
#include "sim/kafka/server/answer_room.h"
#include "sim/kafka/server/controller_service.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

using config::Def;
using config::Origin;
using config::Source;
using controller::ConfigResourceType;
using DescribedConfig = DescribeConfigsResponse::DescribeConfigsResourceResult;
using DescribeResult = DescribeConfigsResponse::DescribeConfigsResult;
using Synonym = DescribeConfigsResponse::DescribeConfigsSynonym;

constexpr std::int8_t kLoggerConfigType = 8;  // the resource type
constexpr std::int8_t kLoggerSource = 6;
constexpr std::string_view kMalformed =
    "This most likely occurs because of a request being malformed by the client library or the message was "
    "sent to "
    "an incompatible broker. See the broker logs for more details.";

constexpr std::string_view kNoRoom =
    "The request names this resource more often than there is room for in an answer.";

// Returns the definition of a broker config that DescribeConfigs lists only because it is set. A broker knows
// nothing of the configs of plug-ins, and treats them as secrets.
Def def_beside_file(std::string_view name) {
  const Def* const known = config::find_any_def(ConfigResourceType::broker, name);
  if (known != nullptr && known->is_in(config::kNewestRelease) && known->listing != config::Listing::plug_in)
    return *known;
  if (config::is_listener_limit(name)) return config::broker_def(config::Type::integer, name);
  return config::broker_def(config::Type::unknown, name).read_only();
}

class Describer {
 public:
  Describer(RequestContext& context, const DescribeConfigsRequest& request)
      : context_(context),
        request_(request),
        image_(context.broker.image()),
        release_(context.service.profile().minor),
        in_metadata_(controller::broker_configs(image_, context.broker.id())),
        of_broker_(in_metadata_.with(Source::file, context.service.groups().options().static_configs)),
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
  DescribedConfig make(const Def& def, const std::vector<Origin>& origins) const;
  void add_configs(ConfigResourceType type, Source source, const controller::ConfigMap& own,
                   DescribeResult& result) const;

  RequestContext& context_;
  const DescribeConfigsRequest& request_;
  const controller::MetadataImage& image_;
  int release_;
  config::Resolver in_metadata_;
  config::Resolver of_broker_;  // It also has the lines of the file that the metadata lacks.
  AnswerRoom room_;
  std::vector<std::string_view> wanted_;  // in order; none: all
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
  if (resource.resource_type == kLoggerConfigType) return describe_loggers(resource.resource_name, result);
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

// Returns the places where the config is set. A value that follows from a line in other units is none of
// them.
std::vector<Origin> set_origins(const Def& def, const config::Resolver& configs) {
  std::vector<Origin> origins = configs.origins(def);
  std::erase_if(origins, [](const Origin& origin) { return origin.source == Source::builtin; });
  return origins;
}

// Adds the built-in default, which is a synonym only if it has a name among the broker's configs.
std::vector<Origin> all_origins(const Def& def, const config::Resolver& configs) {
  std::vector<Origin> origins = set_origins(def, configs);
  if (const Def* const stand_in = config::stand_in_for(def.broker_name)) {
    // It is listed only beside a broker's value that hides it.
    if (!origins.empty() && origins.back().source != Source::topic)
      origins.push_back({Source::builtin, stand_in->name, *stand_in->default_text});
  } else if (def.default_text && (def.has_default_as_synonym || !def.broker_name.empty())) {
    origins.push_back(
        {Source::builtin, def.has_default_as_synonym ? def.name : def.broker_name, *def.default_text});
  }
  return origins;
}

DescribedConfig Describer::make(const Def& def, const std::vector<Origin>& origins) const {
  DescribedConfig config;
  config.name = std::string(def.name);
  config.is_sensitive = def.is_sensitive() || def.type == config::Type::unknown;
  config.read_only = def.is_read_only;
  config.config_type = static_cast<std::int8_t>(def.type);
  config.documentation.reset();
  config.value.reset();
  const std::optional<std::string_view> value = origins.empty() ? def.default_text : origins.front().value;
  if (value && !config.is_sensitive) config.value = std::string(*value);
  config.config_source = static_cast<std::int8_t>(origins.empty() ? Source::builtin : origins.front().source);
  if (!request_.include_synonyms) return config;
  config.synonyms.reserve(origins.size());
  for (const Origin& origin : origins) {
    Synonym& synonym = config.synonyms.emplace_back();
    synonym.name = std::string(origin.key);
    synonym.value.reset();
    if (!config.is_sensitive) synonym.value = std::string(origin.value);
    synonym.source = static_cast<std::int8_t>(origin.source);
  }
  return config;
}

// Describes a topic, a group or a subscription.
void Describer::add_configs(ConfigResourceType type, Source source, const controller::ConfigMap& own,
                            DescribeResult& result) const {
  const config::Resolver configs = of_broker_.with(source, own);
  for (const config::Listing listing : {config::Listing::always, config::Listing::internal}) {
    for (const Def* const def : config::defs_of(type, release_, listing)) {
      if (!wants(def->name) || (listing == config::Listing::internal && !own.contains(def->name))) continue;
      const std::vector<Origin> origins = all_origins(*def, configs);
      DescribedConfig& described = result.configs.emplace_back(make(*def, origins));
      // A value that follows from a line in hours or minutes counts as the default.
      if (origins.empty()) described.value = std::string(configs.text(*def));
    }
  }
}

void Describer::describe_topic(const std::string& name, DescribeResult& result) {
  const controller::Error named = controller::validate_topic_name(name, true);
  if (!named.ok()) {
    result.error_code = named.code;
    result.error_message = named.message;
    return;
  }
  const controller::TopicState* topic = image_.topic(name);
  if (topic == nullptr) {
    result.error_code = ErrorCode::kUnknownTopicOrPartition;
    return;
  }
  add_configs(ConfigResourceType::topic, Source::topic,
              image_.configs(ConfigResourceType::topic, topic->name), result);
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
  add_configs(type, is_group ? Source::group : Source::client_metrics, image_.configs(type, name), result);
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
    DescribedConfig& config = result.configs.emplace_back();
    config.name = std::string(logger);
    config.value = std::string(level);
    config.config_source = kLoggerSource;
    config.documentation = "";
  }
}

// What would be in this broker's file.
std::optional<std::string> Describer::static_value(std::string_view key) const {
  const std::string id = std::to_string(context_.broker.id());
  if (key == config::broker::kNodeId.name || key == config::broker::kBrokerId.name) return id;
  // config-ok: The value is a fact about the broker, and no setting changes it.
  if (key == "process.roles") return as_controller(context_.service) != nullptr ? "controller" : "broker";
  if (key == "log.dirs") return log_dir_of(context_.broker);  // config-ok: The same holds here.
  const auto endpoint = context_.broker.endpoint_of(context_.broker.id());
  if (!endpoint) return std::nullopt;
  if (key == config::broker::kListeners.name &&
      !context_.service.groups().options().static_configs.contains(key)) {
    const auto& listeners = *image_.broker(context_.broker.id())->endpoints;
    const auto own = std::find_if(listeners.begin(), listeners.end(), [&endpoint](const auto& listener) {
      return listener.host == endpoint->host && listener.port == endpoint->port;
    });
    return own->protocol + "://" + endpoint->host + ":" + std::to_string(endpoint->port);
  }
  if (key == config::broker::kBrokerRack.name) return endpoint->rack;
  return std::nullopt;
}

void Describer::describe_broker(const std::string& name, DescribeResult& result) const {
  if (!name.empty() && !is_this_broker(name, " or empty string", ", but received ", result)) return;
  // The default of all brokers has only what is set for them.
  const config::Resolver of_all =
      config::Resolver().with(Source::all_brokers, image_.configs(ConfigResourceType::broker, ""));
  for (const Def* const def : config::defs_of(ConfigResourceType::broker, release_)) {
    if (!wants(def->name)) continue;
    std::vector<Origin> origins = name.empty() ? set_origins(*def, of_all) : all_origins(*def, of_broker_);
    const std::optional<std::string> fact = name.empty() ? std::nullopt : static_value(def->name);
    if (fact) origins.insert(origins.begin(), Origin{Source::file, def->name, *fact});
    if (!name.empty() || !origins.empty()) result.configs.push_back(make(*def, origins));
  }
  std::set<std::string> beside;
  const auto add = [&](const std::string& resource) {
    for (const auto& [key, value] : image_.configs(ConfigResourceType::broker, resource)) {
      const Def* const def = config::find_def(ConfigResourceType::broker, key, release_);
      if (wants(key) && (def == nullptr || def->listing != config::Listing::always)) beside.insert(key);
    }
  };
  add("");
  if (!name.empty()) {
    add(std::to_string(context_.broker.id()));
    add(std::string(controller::kBrokerFiles));
  }
  for (const std::string& key : beside) {
    const Def def = def_beside_file(key);
    result.configs.push_back(make(def, set_origins(def, name.empty() ? of_all : in_metadata_)));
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
