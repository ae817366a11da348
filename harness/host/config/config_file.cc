#include "harness/host/config/config_file.h"

#include <algorithm>
#include <charconv>
#include <fstream>
#include <string_view>

#include "harness/core/journal/text_file.h"
#include "harness/core/timeline/text.h"
#include "harness/host/config/image_settings.h"

namespace wt::harness {
namespace {

constexpr std::string_view kBlanks = " \t\f";
constexpr std::size_t kMaxFile_bytes = std::size_t{1} << 20;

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

void append_utf8(std::uint32_t code, std::string& out) {
  // Half of a surrogate pair has no encoding in UTF-8.
  if (code >= 0xD800 && code <= 0xDFFF) code = 0xFFFD;
  if (code < 0x80) {
    out += static_cast<char>(code);
    return;
  }
  if (code >= 0x800) out += static_cast<char>(0xE0U | code >> 12U);
  out += static_cast<char>(code < 0x800 ? 0xC0U | code >> 6U : 0x80U | (code >> 6U & 0x3FU));
  out += static_cast<char>(0x80U | (code & 0x3FU));
}

// The name ends at the first '=', ':' or blank that is not escaped.
Status take_property(std::string_view text, std::uint64_t line, std::map<std::string, Property>& out) {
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
  if (rest.starts_with('=') || rest.starts_with(':')) rest = after_blanks(rest.substr(1));
  const StatusOr<std::string> name = unescape_property(text.substr(0, end));
  const StatusOr<std::string> value = unescape_property(rest);
  if (!name.ok() || !value.ok()) {
    const Status& problem = name.ok() ? value.status() : name.status();
    return bad_config_file("line " + std::to_string(line) + ": " + std::string(message_of(problem)));
  }
  out[*name] = {*value, line};
  return ok_status();
}

// Compose drops the quotes around a value, and a comment after it.
std::string value_of_variable(const std::string& text) {
  if (!text.starts_with('"') && !text.starts_with('\'')) return text.substr(0, text.find(" #"));
  const std::size_t end = text.rfind(text.front());
  return end == 0 ? text : text.substr(1, end - 1);
}

// A file of another kind would otherwise yield nothing but warnings about unknown names.
bool is_setting_name(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char letter) {
    return (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
           (letter >= '0' && letter <= '9') || letter == '.' || letter == '_' || letter == '-' ||
           letter == ':';
  });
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
      append_utf8(code, out);
      at += 4;
    } else {
      const std::size_t letter = kLetters.find(text[at]);
      out += letter == std::string_view::npos ? text[at] : kMeanings[letter];
    }
  }
  return out;
}

StatusOr<std::map<std::string, Property>> read_properties(std::istream& input) {
  std::map<std::string, Property> properties;
  TextReader reader(input);
  std::string line;
  std::string joined;
  std::uint64_t first_line = 0;
  std::size_t size_bytes = 0;
  while (reader.next_line(line)) {
    size_bytes += line.size() + 1;
    if (size_bytes > kMaxFile_bytes) return bad_config_file("it is larger than 1 MiB");
    const std::string_view text = after_blanks(line);
    if (joined.empty()) {
      if (text.empty() || text.starts_with('#') || text.starts_with('!')) continue;
      first_line = reader.line_number();
    }
    joined += text;
    if (is_continued(text)) {
      joined.pop_back();
      continue;
    }
    if (Status taken = take_property(joined, first_line, properties); !taken.ok()) return taken;
    joined.clear();
  }
  if (!reader.status().ok()) return reader.status();
  if (joined.empty()) return properties;
  if (Status taken = take_property(joined, first_line, properties); !taken.ok()) return taken;
  return properties;
}

Status apply_config_file(SessionOptions& options, const std::string& path) {
  const auto unreadable = [&path](const Status& status) {
    return bad_config_file(printable("Cannot read '" + path + "': " + std::string(message_of(status)) + "."));
  };
  std::ifstream file;
  if (const Status opened = open_text_file(path, file); !opened.ok()) return unreadable(opened);
  const StatusOr<std::map<std::string, Property>> properties = read_properties(file);
  if (!properties.ok()) return unreadable(properties.status());
  if (properties->empty())
    options.cluster.warnings[path] = printable("The file '" + path + "' has no settings.");
  Variables variables;
  for (const auto& [name, property] : *properties) {
    if (is_setting_name(name) && is_variable_name(name)) variables[name] = value_of_variable(property.value);
  }
  const bool is_of_image = configures_image(variables);
  for (const auto& [name, property] : *properties) {
    if (is_of_image && variables.contains(name)) continue;
    const std::string place = path + ":" + std::to_string(property.line) + ": ";
    if (!is_setting_name(name))
      return bad_config_file(
          printable(place + "'" + shortened(name, 60) + "' is not the name of a setting."));
    const StatusOr<bool> known = apply_known_config(options, name,
                                                    is_of_image && name.find('.') == std::string::npos
                                                        ? value_of_variable(property.value)
                                                        : property.value);
    if (!known.ok()) return bad_config_file(printable(place + std::string(message_of(known.status()))));
    if (!*known)
      options.cluster.warnings[name] =
          "The setting '" + name + "' is unknown and has no effect." + setting_hint(name);
  }
  const Status applied = is_of_image ? apply_image_variables(options, variables) : ok_status();
  return applied.ok() ? applied : bad_config_file(printable(path + ": " + std::string(message_of(applied))));
}

}  // namespace wt::harness
