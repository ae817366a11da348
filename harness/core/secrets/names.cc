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
  }
  return has_hidden;
}

bool is_secret_in_policies(std::string_view name) {
  const pulsar::SettingDef* const setting = pulsar::find_setting(name);
  return is_secret_property(name) || (setting != nullptr && setting->is_secret());
}

// Records are the user's data, whatever their fields are called, so only these two kinds of object count.
bool hide_in_file(std::string& text) {
  static const RE2 kSettings(
      R"re((\{\s*"type"\s*:\s*"(config|pulsar_policies)"(?:[^{}"]|"(?:[^"\\]|\\.)*")*\{(?:[^{}"]|"(?:[^"\\]|\\.)*")*\}[^{}]*\}))re",
      RE2::Latin1);
  bool has_hidden = false;
  re2::StringPiece object;
  re2::StringPiece type;
  for (std::size_t at = 0; RE2::PartialMatch(re2::StringPiece(text).substr(at), kSettings, &object, &type);) {
    at = static_cast<std::size_t>(object.data() - text.data());
    json::value line = cluster::parse_object({object.data(), object.size()}).value_or(json::object());
    if (hide_members(line, type == "config" ? is_secret_name : is_secret_in_policies)) {
      text.replace(at, object.size(), json::serialize(line));
      has_hidden = true;
    }
    ++at;
  }
  return has_hidden;
}

bool hide_in_load(json::object& load) {
  const bool is_encoded = load.contains("data_base64");
  const char* const field = is_encoded ? "data_base64" : "data";
  std::string text = json_access::text_at(load, field);
  if (load.contains("topic") || (is_encoded && !absl::Base64Unescape(std::string(text), &text))) return false;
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
  if (name == "set_configs") return configs != nullptr && hide_members(*configs, is_secret_name);
  if (name == "request") {
    return json_access::text_at(command, "api").ends_with("AlterConfigs") && body != nullptr &&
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
      "(?i)(password|passwords|passwd|passphrase|secret|token|(secret|api|access|keystore)[._-]?key|"
      "jaas[._]config|user[._]info)$",
      RE2::Latin1);
  return RE2::PartialMatch(re2::StringPiece(name.data(), name.size()), kEnding);
}

std::string in_command(std::string request) {
  // Most commands carry records, and are not parsed twice.
  constexpr std::array kCommands = {R"("set_configs")", R"("load")", R"(request")"};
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

std::string in_admin_body(std::string body) {
  if (std::ranges::none_of(pulsar::kSecretProperties,
                           [&body](std::string_view name) { return body.find(name) != std::string::npos; }))
    return body;
  json::value value = cluster::parse_object(body).value_or(json::object());
  return hide_members(value, is_secret_property) ? json::serialize(value) : std::move(body);
}

std::string in_shell_text(std::string text) {
  static const std::string kValue = R"((?:'[^']*'|"[^"]*"|[^\s'";&]+)+)";
  static const RE2 kUrl(R"((://[^\s:/@]*):[^\s/@]*@)", RE2::Latin1);
  static const RE2 kUser(R"((--sasl-user[=\s]+)['"]?([^\s:]+:)[^\s]+)", RE2::Latin1);
  static const RE2 kPair(R"(((?:--token-key\s+)|(?:[\w.-]+=)))", RE2::Latin1);
  static const RE2 kRest(kValue, RE2::Latin1);
  RE2::GlobalReplace(&text, kUrl, R"(\1@)");
  RE2::GlobalReplace(&text, kUser, R"(\1\2***)");
  std::string hidden;
  re2::StringPiece rest(text);
  re2::StringPiece start;
  for (const char* copied = rest.data();; copied = rest.data()) {
    if (!RE2::FindAndConsume(&rest, kPair, &start)) return hidden.append(copied);
    hidden.append(copied, rest.data());
    const std::string_view name(start.data(), start.size() - 1);
    const bool is_key = name.starts_with("--token-key");
    if ((is_key || is_secret_name(name)) && !rest.starts_with("file:") && RE2::Consume(&rest, kRest))
      hidden += "***";
  }
}

std::vector<std::string> in_command_line(std::vector<std::string> words) {
  static const RE2 kAssignment(R"((?s)((?:--set=)?([\w.-]+)=).+)", RE2::Latin1);
  for (std::size_t i = 0; i < words.size(); ++i) {
    std::string& word = words[i];
    const std::string_view flag = i == 0 ? std::string_view() : words[i - 1];
    std::string start;
    std::string name;
    if (flag == "--sasl-user") {
      word = word.substr(0, word.find(':') + 1) + "***";
    } else if (flag.starts_with("--") && flag.find('=') == std::string_view::npos &&
               !word.starts_with("file:") && !word.starts_with('-') &&
               (flag == "--token-key" || is_secret_name(flag))) {
      word = "***";
    } else if (RE2::FullMatch(word, kAssignment, &start, &name) && is_secret_name(name)) {
      word = start + "***";  // The shell has already found the end of this value.
    } else {
      word = in_shell_text(word);
    }
  }
  return words;
}

}  // namespace wt::harness::secrets
