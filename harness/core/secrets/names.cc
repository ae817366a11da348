#include "harness/core/secrets/names.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "harness/core/journal/json_access.h"
#include "sim/config/catalog.h"
#include "sim/config/listener_prefix.h"
#include "sim/formats/text/text_decoder.h"
#include "sim/pulsar/policies/broker_settings.h"

namespace wt::harness::secrets {
namespace {

namespace json = cluster::json;

bool is_secret_property(std::string_view name) {
  return std::ranges::find(pulsar::kSecretProperties, name) != pulsar::kSecretProperties.end();
}

bool hide_value(json::value& value) {
  if (value.is_null() || value.is_structured() || value == "" || value == kHidden) return false;
  value = kHidden;
  return true;
}

// Returns whether it has hidden something. A member may also be a pair of `name` and `value`, or lie in a
// text.
bool hide_members(json::value& value, bool (*is_secret)(std::string_view)) {
  bool has_hidden = false;
  if (json::array* const items = value.if_array()) {
    for (json::value& item : *items) has_hidden |= hide_members(item, is_secret);
  } else if (json::object* const members = value.if_object()) {
    const bool is_secret_pair = is_secret(json_access::text_at(*members, "name"));
    for (json::key_value_pair& member : *members) {
      const std::string_view name = cluster::key_of(member);
      const bool hides = is_secret(name) || (is_secret_pair && name == "value");
      has_hidden |= hides ? hide_value(member.value()) : hide_members(member.value(), is_secret);
    }
  } else if (value.is_string() && value.get_string().starts_with('{')) {
    json::value inner = cluster::parse_object(cluster::view(value.get_string())).value_or(json::object());
    has_hidden = hide_members(inner, is_secret);
    if (has_hidden) value = json::serialize(inner);
  } else if (value.is_string() && is_secret == is_secret_name) {
    const std::string text = in_urls(json_access::text_of(value));
    has_hidden = text != json_access::text_of(value);
    if (has_hidden) value = text;
  }
  return has_hidden;
}

bool is_secret_in_policies(std::string_view name) {
  const pulsar::SettingDef* const setting = pulsar::find_setting(name);
  return is_secret_property(name) || (setting != nullptr && setting->is_secret());
}

// Records are the user's data, whatever their fields are called, so only these two kinds of object count.
bool hide_in_file(std::string& text) {
  static const std::string kMembers = R"re((?:[^{}"]|"(?:[^"\\]|\\.)*")*)re";
  static const RE2 kSettings(absl::StrCat("(\\{", kMembers, "\\{", kMembers, "\\}", kMembers, "\\})"),
                             RE2::Latin1);
  bool has_hidden = false;
  re2::StringPiece object;
  for (std::size_t at = 0; RE2::PartialMatch(re2::StringPiece(text).substr(at), kSettings, &object); ++at) {
    at = static_cast<std::size_t>(object.data() - text.data());
    json::value line = cluster::parse_object({object.data(), object.size()}).value_or(json::object());
    const std::string type = json_access::text_at(line, "type");
    const bool is_config = type == "config" && line.get_object().contains("resource_type");
    if ((is_config || type == "pulsar_policies") &&
        hide_members(line, is_config ? is_secret_name : is_secret_in_policies)) {
      text.replace(at, object.size(), json::serialize(line));
      has_hidden = true;
    }
  }
  return has_hidden;
}

bool hide_in_load(json::object& load) {
  const bool is_encoded = load.contains("data_base64");
  const char* const field = is_encoded ? "data_base64" : "data";
  std::string text = json_access::text_at(load, field);
  if (load.contains("topic") || (is_encoded && !absl::Base64Unescape(std::string(text), &text))) return false;
  // The parts of one file must have one encoding, so only a whole file can become UTF-8.
  if (!load.contains("transfer") && !json_access::flag_at(load, "more")) {
    TextDecoder decoder;
    std::string decoded(decoder.decode(text, true));
    if (decoder.status().ok()) text = std::move(decoded);
  }
  const bool has_settings =
      text.find(R"("config")") != std::string::npos || text.find(R"("pulsar_policies")") != std::string::npos;
  if (!has_settings || !hide_in_file(text)) return false;
  load[field] = is_encoded ? absl::Base64Escape(text) : text;
  return true;
}

bool hide_in_command(json::object& command) {
  const std::string name = json_access::text_at(command, "do");
  if (name == "load") return hide_in_load(command);
  json::value* const configs = command.if_contains("configs");
  json::value* const body = command.if_contains("body");
  if (name == "set_configs" || name == "create_topic")
    return configs != nullptr && hide_members(*configs, is_secret_name);
  if (name == "request") {
    const std::string api = json_access::text_at(command, "api");
    return (api.ends_with("AlterConfigs") || api == "CreateTopics") && body != nullptr &&
           hide_members(*body, is_secret_name);
  }
  if (name != "pulsar_admin_request") return false;
  const std::string path = json_access::text_at(command, "path");
  const std::string hidden_path = in_admin_target(path);
  if (hidden_path != path) command["path"] = hidden_path;
  return (body != nullptr && hide_members(*body, is_secret_property)) || hidden_path != path;
}

}  // namespace

bool is_secret_name(std::string_view name) {
  const std::string_view plain = config::split_listener_prefix(name).name;
  if (const config::Def* const def = config::find_any_def(config::ResourceType::broker, plain))
    return def->is_sensitive();
  if (const pulsar::SettingDef* const setting = pulsar::find_setting(name)) return setting->is_secret();
  static const RE2 kEnding(
      "(?i)(password|passwords|passwd|passphrase|secret|token|(secret|api|access|keystore|token)[._-]?key|"
      "key[._]pem|auth(entication)?[._-]?param(eter)?s|jaas[._]config|user[._]info)$",
      RE2::Latin1);
  return RE2::PartialMatch(re2::StringPiece(name.data(), name.size()), kEnding);
}

std::string in_command(std::string request) {
  // Most commands carry records, and are not parsed twice.
  constexpr std::array kCommands = {R"("set_configs")", R"("create_topic")", R"("load")", R"(request")"};
  if (std::ranges::none_of(kCommands,
                           [&request](const char* name) { return request.find(name) != std::string::npos; }))
    return request;
  json::object command = cluster::parse_object(request).value_or(json::object());
  return hide_in_command(command) ? json::serialize(command) : std::move(request);
}

std::string in_admin_target(std::string target) {
  static const RE2 kSetting("(.*/brokers/+configuration/+([^/]+)/+).+", RE2::Latin1);
  std::string start;
  std::string name;
  return RE2::FullMatch(target, kSetting, &start, &name) && is_secret_name(name) ? start + kHidden
                                                                                 : std::move(target);
}

std::string in_json_body(std::string_view target, std::string body) {
  // The brokers refuse these requests, whose bodies hold the logins of other systems.
  static const RE2 kConnectors("/+admin/+v[23]/+(sinks|sources|functions)/.*", RE2::Latin1);
  if (!body.empty() && RE2::FullMatch(std::string(target), kConnectors)) return kHidden;
  const bool is_login = target.find("/oauth") != std::string_view::npos &&
                        target.find("/subjects/") == std::string_view::npos && !target.starts_with("/admin/");
  const auto is_in_body = [&body](std::string_view name) { return body.find(name) != std::string::npos; };
  if (!is_login && std::ranges::none_of(pulsar::kSecretProperties, is_in_body)) return body;
  json::value value = cluster::parse_object(body).value_or(json::object());
  return hide_members(value, is_login ? is_secret_name : is_secret_property) ? json::serialize(value)
                                                                             : std::move(body);
}

std::string in_urls(std::string text) {
  static const RE2 kLogin(R"((://[^\s:/@]*):[^\s/]*@)", RE2::Latin1);
  static const RE2 kParameter(R"((?i)([?&;][\w.-]*(?:password|secret|token|api_?key)=)[^\s&;]+)",
                              RE2::Latin1);
  if (text.find("://") == std::string::npos) return text;
  RE2::GlobalReplace(&text, kLogin, R"(\1@)");
  RE2::GlobalReplace(&text, kParameter, R"(\1***)");
  return text;
}

std::string in_config(std::string_view name, std::string value) {
  return is_secret_name(name) ? kHidden : in_urls(std::move(value));
}

}  // namespace wt::harness::secrets
