#include "harness/explore/record_identity.h"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <map>

#include "harness/timeline/text.h"
#include "sim/registry/values/codec.h"

namespace wt::harness::explore {
namespace {

using registry::JsonValue;
using Fields = std::map<std::string, std::string>;

constexpr const char* kKey = "key";
constexpr const char* kSeparators = " ,;|:=@\t\n";

std::string word_field(std::size_t index) {
  return "word " + std::to_string(index);
}

// The registry's JSON tree keeps numbers as they were written, so that a report shows 19.9 and not 1.99E1.
JsonValue tree_of(const std::string& text) {
  return registry::parse_value(text).value_or(JsonValue());
}

void add_json(const JsonValue& value, const std::string& path, Fields& fields) {
  if (value.is_object()) {
    for (const registry::JsonMember& member : value.members())
      add_json(member.value, path + "." + member.key, fields);
  } else {
    fields[path] = registry::print_json(value);
  }
}

// Two runs at the same time agree in a time of day or in the seconds since 1970, and a third does not.
std::string without_clock_readings(std::string text) {
  std::string shape = " " + text + " ";
  for (char& c : shape) c = c >= '0' && c <= '9' ? '0' : c == ':' ? ':' : ' ';
  for (std::size_t at = 0; (at = shape.find("00:00:00", at)) != std::string::npos; at += 8)
    text.replace(at - 1, 8, "00:00:00");
  std::replace(shape.begin(), shape.end(), ':', ' ');
  for (std::size_t at = 0; (at = shape.find(" 0000000000 ", at)) != std::string::npos; ++at) {
    if (text.compare(at, 2, "17") >= 0 && text.compare(at, 2, "21") < 0) text.replace(at + 2, 8, "00000000");
  }
  return text;
}

Fields fields_of(const WrittenRecord& record) {
  Fields fields;
  if (record.key) fields[kKey] = record.key_json.value_or(*record.key);
  if (!record.value) return fields;
  const std::string value = without_clock_readings(record.readable_value());
  if (const JsonValue parsed = tree_of(value); parsed.is_object()) {
    add_json(parsed, "value", fields);
    return fields;
  }
  const std::vector<std::string> words = absl::StrSplit(value, absl::ByAnyChar(kSeparators));
  for (std::size_t i = 0; i < words.size(); ++i) fields[word_field(i)] = words[i];
  return fields;
}

std::map<std::string, std::multiset<std::string>> columns_of(const Records& records) {
  std::map<std::string, std::multiset<std::string>> columns;
  for (const WrittenRecord* record : records) {
    for (auto& [name, value] : fields_of(*record)) columns[name].insert(std::move(value));
  }
  return columns;
}

}  // namespace

RecordIdentity::RecordIdentity(const Records& first, const Records& second) {
  auto others = columns_of(second);
  for (const auto& [name, values] : columns_of(first)) {
    if (others[name] == values) stable_.insert(name);
  }
  const auto agree = [&] {
    std::multiset<std::string> one;
    std::multiset<std::string> other;
    for (const WrittenRecord* record : first) one.insert(of(*record));
    for (const WrittenRecord* record : second) other.insert(of(*record));
    return one == other;
  };
  // Each field may have the same values in both runs and still combine differently, like a sequence number.
  if (!agree()) std::erase_if(stable_, [](const std::string& name) { return name != kKey; });
}

std::string RecordIdentity::of(const WrittenRecord& record) const {
  std::string identity;
  for (const auto& [name, value] : fields_of(record)) {
    if (stable_.contains(name)) identity.append(name).append(1, '\0').append(value).append(1, '\0');
  }
  return identity;
}

bool RecordIdentity::has_stable_key() const {
  return stable_.contains(kKey);
}

std::string RecordIdentity::quote(const WrittenRecord& record) const {
  if (counts_only()) return "a record";
  constexpr std::size_t kMost_bytes = 60;
  const auto shown = [](const std::string& text) {
    return "'" + printable(shortened(text, kMost_bytes)) + "'";
  };
  std::string value = record.readable_value();
  if (tree_of(value).is_object()) {
    JsonValue members = JsonValue::object();
    for (const auto& [name, text] : fields_of(record)) {
      if (name != kKey && stable_.contains(name)) members.set(name.substr(name.find('.') + 1), tree_of(text));
    }
    value = registry::print_json(members);
  } else {
    const std::string masked = without_clock_readings(value);
    std::string stable_words;
    for (std::size_t start = 0, word = 0; start <= value.size(); ++word) {
      const std::size_t end = std::min(value.find_first_of(kSeparators, start), value.size());
      stable_words += stable_.contains(word_field(word)) &&
                              masked.compare(start, end - start, value, start, end - start) == 0
                          ? value.substr(start, end - start)
                          : "*";
      stable_words += value.substr(end, 1);
      start = end + 1;
    }
    value = std::move(stable_words);
  }
  return (record.value ? shown(value) : "a tombstone") +
         (record.key && has_stable_key() ? " (key " + shown(record.key_json.value_or(*record.key)) + ")"
                                         : "") +
         (record.value_error.empty() ? "" : " (not decoded: " + printable(record.value_error) + ")");
}

}  // namespace wt::harness::explore
