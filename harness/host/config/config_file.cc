#include "harness/host/config/config_file.h"

#include <algorithm>
#include <charconv>
#include <fstream>
#include <span>
#include <string_view>

#include "harness/core/journal/text_file.h"
#include "harness/core/text/text.h"
#include "harness/host/config/env_values.h"
#include "harness/host/config/kafka_image.h"
#include "sim/formats/text/utf8.h"
#include "sim/pulsar/policies/broker_settings.h"

namespace wt::harness {
namespace {

constexpr std::string_view kBlanks = " \t\f";
constexpr std::size_t kMaxFile_bytes = std::size_t{1} << 20;
// A hint compares its name with all known ones, and nobody reads more notes.
constexpr std::size_t kMostHints = 100;

using NamedProperty = std::pair<std::string, Property>;

// Compose has no escapes outside quotes, so the paths of Windows occur in env files as they are.
enum class Backslashes : std::uint8_t { always_escape, may_be_in_paths };

Status bad_config_file(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

std::string_view after_blanks(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(kBlanks), text.size()));
}

bool is_continued(std::string_view line) {
  const std::size_t backslashes = line.size() - (line.find_last_not_of('\\') + 1);
  return backslashes % 2 == 1;
}

// The name ends at the first '=', ':' or blank that is not escaped.
StatusOr<NamedProperty> parse_property(std::string_view text, std::uint64_t line, Backslashes backslashes) {
  const std::size_t whole_size = text.size();
  // Every item of a compose file's list would have the name "-", and the cluster would start without them.
  if (text.starts_with("- ") && text.find('=') != std::string_view::npos) text = after_blanks(text.substr(2));
  constexpr std::string_view kExport = "export ";  // A file of variables may be meant for a shell too.
  if (text.starts_with(kExport) && text.find('=') != std::string_view::npos &&
      !after_blanks(text.substr(kExport.size())).starts_with('='))
    text = after_blanks(text.substr(kExport.size()));
  // The colon of "1:broker.rack" belongs to the name.
  const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  std::size_t end = digits > 0 && text.substr(digits).starts_with(":broker.rack") ? digits + 1 : 0;
  while (end < text.size() && std::string_view("=: \t\f").find(text[end]) == std::string_view::npos)
    end += text[end] == '\\' ? 2 : 1;
  std::string_view rest = after_blanks(text.substr(std::min(end, text.size())));
  const bool has_value = !rest.empty();
  if (rest.starts_with('=') || rest.starts_with(':')) rest = after_blanks(rest.substr(1));
  const StatusOr<std::string> name = unescape_property(text.substr(0, end));
  const StatusOr<std::string> value = unescape_property(rest);
  if (backslashes == Backslashes::always_escape && (!name.ok() || !value.ok())) {
    const Status& problem = name.ok() ? value.status() : name.status();
    return bad_config_file("line " + std::to_string(line) + ": " + std::string(message_of(problem)));
  }
  return NamedProperty(name.value_or(std::string(text.substr(0, end))),
                       {.value = value.value_or(std::string(rest)),
                        .line = line,
                        .written = has_value ? std::optional<std::string>(rest) : std::nullopt,
                        .is_exported = text.size() < whole_size});
}

StatusOr<std::vector<std::string>> read_config_lines(std::istream& input) {
  std::vector<std::string> lines;
  TextReader reader(input);
  std::size_t size_bytes = 0;
  for (std::string line; reader.next_line(line); lines.push_back(line)) {
    size_bytes += line.size() + 1;
    if (size_bytes > kMaxFile_bytes) return bad_config_file("it is larger than 1 MiB");
  }
  if (!reader.status().ok()) return reader.status();
  return lines;
}

// Moves `next` past comments and blank lines, and returns whether a line is left.
bool find_property(const std::vector<std::string>& lines, std::size_t& next) {
  for (; next < lines.size(); ++next) {
    const std::string_view text = after_blanks(lines[next]);
    if (!text.empty() && text != "\\" && !text.starts_with('#') && !text.starts_with('!')) return true;
  }
  return false;
}

// Returns the name to which this line alone would assign, or an empty text.
std::string name_assigned_by(std::string_view line) {
  const StatusOr<NamedProperty> one = parse_property(after_blanks(line), 0, Backslashes::may_be_in_paths);
  return one.ok() && line.find(one->first + "=") != std::string_view::npos ? one->first : "";
}

StatusOr<NamedProperty> take_property(const std::vector<std::string>& lines, std::size_t& next,
                                      Backslashes backslashes) {
  const std::size_t first_line = next + 1;
  std::string joined;
  while (next < lines.size()) {
    const std::string_view text = after_blanks(lines[next++]);
    joined += text;
    if (!is_continued(text)) break;
    // A folder's last backslash must not swallow the setting below it.
    if (backslashes == Backslashes::may_be_in_paths && next < lines.size() &&
        configures_image({{name_assigned_by(lines[next]), ""}}))
      break;
    joined.pop_back();
  }
  return parse_property(joined, first_line, backslashes);
}

StatusOr<std::map<std::string, Property>> properties_in(const std::vector<std::string>& lines,
                                                        Backslashes backslashes) {
  std::map<std::string, Property> properties;
  for (std::size_t next = 0; find_property(lines, next);) {
    StatusOr<NamedProperty> one = take_property(lines, next, backslashes);
    if (!one.ok()) return one.status();
    properties[one->first] = std::move(one->second);
  }
  return properties;
}

// A quote that is never closed takes no further line.
void take_quoted_lines(const std::vector<std::string>& lines, std::size_t& next, std::string& written) {
  if (!begins_with_quote(written) || find_unescaped(written.substr(1), written.front()) != std::string::npos)
    return;
  for (std::size_t last = next; last < lines.size(); ++last) {
    const std::size_t quote = find_unescaped(lines[last], written.front());
    if (quote == std::string::npos) continue;
    if (!is_blank_or_comment(std::string_view(lines[last]).substr(quote + 1))) return;
    while (next <= last) written += "\n" + lines[next++];
    return;
  }
}

// A file of another kind would otherwise yield nothing but warnings about unknown names.
bool is_setting_name(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char letter) {
    return (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
           (letter >= '0' && letter <= '9') || letter == '.' || letter == '_' || letter == '-' ||
           letter == ':';
  });
}

Variables variables_among(const std::map<std::string, Property>& properties) {
  Variables variables;
  for (const auto& [name, property] : properties) {
    if (is_setting_name(name) && is_variable_name(name)) variables[name] = property.value;
  }
  return variables;
}

enum class ConfigKind : std::uint8_t { properties, env_file, ambiguous };

bool is_named_env_file(std::string_view path) {
  return path.ends_with(".env") || path.substr(path.find_last_of("/\\") + 1).starts_with(".env");
}

// Pulsar's image takes settings under their own names, so its env file can look just like a broker.conf.
ConfigKind config_kind_of(std::string_view path, const std::map<std::string, Property>& properties) {
  if (configures_image(variables_among(properties))) return ConfigKind::env_file;
  const bool has_env_name = is_named_env_file(path);
  bool has_pulsar_setting = false;
  bool has_kafka_config = false;
  bool has_env_syntax = false;
  for (const auto& [name, property] : properties) {
    const std::string& value = property.value;
    const bool is_for_compose = begins_with_quote(value) || value.find("${") != std::string::npos ||
                                value.find(" #") != std::string::npos;
    has_pulsar_setting = has_pulsar_setting || pulsar::find_setting(name) != nullptr;
    has_kafka_config = has_kafka_config || name.find('.') != std::string::npos;
    has_env_syntax = has_env_syntax || name.starts_with("PULSAR_") || property.is_exported ||
                     (has_env_name && is_for_compose);
  }
  if (!has_pulsar_setting) return ConfigKind::properties;
  if (has_env_syntax && !has_kafka_config) return ConfigKind::env_file;
  return has_env_syntax || has_env_name ? ConfigKind::ambiguous : ConfigKind::properties;
}

Status apply_properties(SessionOptions& options, const std::string& path,
                        const std::map<std::string, Property>& properties, ConfigKind kind) {
  const Variables variables = kind == ConfigKind::env_file ? variables_among(properties) : Variables();
  std::size_t unknown = 0;
  for (const auto& [name, property] : properties) {
    if (variables.contains(name)) continue;
    const std::string place = path + ":" + std::to_string(property.line) + ": ";
    if (!is_setting_name(name))
      return bad_config_file(place + "'" + shortened(name, 60) + "' is not the name of a setting.");
    const StatusOr<bool> known = apply_known_config(options, name, property.value);
    if (!known.ok()) return bad_config_file(place + std::string(message_of(known.status())));
    if (!*known)
      options.cluster.warnings[name] = "The setting '" + name + "' is unknown and has no effect." +
                                       (++unknown > kMostHints ? "" : setting_hint(name));
  }
  const Status applied =
      kind == ConfigKind::env_file ? apply_image_variables(options, variables) : ok_status();
  return applied.ok() ? applied : bad_config_file(path + ": " + std::string(message_of(applied)));
}

}  // namespace

StatusOr<std::string> unescape_property(std::string_view text) {
  constexpr std::string_view kLetters = "tnrf";
  constexpr std::string_view kMeanings = "\t\n\r\f";
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '\\' || at + 1 == text.size()) {
      out += text[at];
    } else if (text[++at] == 'u') {
      const std::string_view digits = text.substr(at + 1, 4);
      std::uint32_t code = 0;
      if (std::from_chars(digits.data(), digits.data() + digits.size(), code, 16).ptr - digits.data() != 4)
        return bad_config_file("\\u must be followed by four hexadecimal digits");
      out += utf8_of(code);
      at += 4;
    } else {
      const std::size_t letter = kLetters.find(text[at]);
      out += letter == std::string_view::npos ? text[at] : kMeanings[letter];
    }
  }
  return out;
}

StatusOr<std::map<std::string, Property>> read_properties(std::istream& input) {
  const StatusOr<std::vector<std::string>> lines = read_config_lines(input);
  if (!lines.ok()) return lines.status();
  return properties_in(*lines, Backslashes::always_escape);
}

StatusOr<std::map<std::string, Property>> read_env_file(const std::vector<std::string>& lines,
                                                        Variables environment,
                                                        std::vector<std::string>& notes) {
  std::map<std::string, Property> properties;
  EnvValues values(std::move(environment));
  for (std::size_t next = 0; find_property(lines, next);) {
    StatusOr<NamedProperty> one = take_property(lines, next, Backslashes::may_be_in_paths);
    if (!one.ok()) return one.status();
    auto& [name, property] = *one;
    const auto note = [&notes, &one](const std::string& clause) {
      if (notes.size() < kMostHints)
        notes.push_back(std::to_string(one->second.line) + ": " + shortened(one->first, 100) + " " + clause);
    };
    // Such a line may also be the rest of a value, as CN=shop is of a principal.
    if (!begins_with_quote(property.value) &&
        std::ranges::any_of(std::span(lines).first(next).subspan(static_cast<std::size_t>(property.line)),
                            [](const std::string& line) { return is_variable_name(name_assigned_by(line)); }))
      note("continues after a backslash with a line that Compose reads as another variable");
    // A Kafka config among the variables stays a property.
    if (is_variable_name(name) || name.find('.') == std::string::npos) {
      if (property.written) take_quoted_lines(lines, next, *property.written);
      StatusOr<EnvValue> value = values.read(name, property.written);
      if (!value.ok()) return value.status();
      if (!value->doubt.empty()) note(value->doubt);
      property.value = std::move(value->text);
    }
    properties[name] = std::move(property);
  }
  return properties;
}

Status apply_config_file(SessionOptions& options, const std::string& path) {
  const auto unreadable = [&path](const Status& status) {
    return bad_config_file(printable("Cannot read '" + path + "': " + std::string(message_of(status)) + "."));
  };
  std::ifstream file;
  if (const Status opened = open_text_file(path, file); !opened.ok()) return unreadable(opened);
  const StatusOr<std::vector<std::string>> lines = read_config_lines(file);
  if (!lines.ok()) return unreadable(lines.status());
  StatusOr<std::map<std::string, Property>> properties = properties_in(*lines, Backslashes::may_be_in_paths);
  if (!properties.ok()) return unreadable(properties.status());
  if (properties->empty())
    options.cluster.warnings[path] = printable("The file '" + path + "' has no settings.");
  const ConfigKind kind = config_kind_of(path, *properties);
  std::vector<std::string> notes;
  if (kind == ConfigKind::env_file) {
    properties = read_env_file(*lines, own_environment(), notes);
  } else if (!is_named_env_file(path)) {
    properties = properties_in(*lines, Backslashes::always_escape);
  }
  if (!properties.ok()) return unreadable(properties.status());
  if (kind == ConfigKind::ambiguous)
    notes.emplace_back(
        " It is read as a broker.conf. For the defaults of Pulsar's image, give one setting the prefix "
        "PULSAR_PREFIX_");
  const Status applied = apply_properties(options, path, *properties, kind);
  std::string message(message_of(applied));
  for (const std::string& note : notes) message += " " + options.notes.emplace_back(path + ":" + note + ".");
  return applied.ok() ? applied : bad_config_file(printable(message));
}

}  // namespace wt::harness
