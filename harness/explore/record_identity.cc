#include "harness/explore/record_identity.h"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <map>

#include "harness/explore/json_access.h"
#include "harness/timeline/text.h"

namespace wt::harness::explore {
namespace {

using Fields = std::map<std::string, std::string>;

constexpr const char* kKey = "key";
constexpr const char* kSeparators = " ,;|:=@\t\n";

std::string word_field(std::size_t index) {
  return "word " + std::to_string(index);
}

void add_json(const json::value& value, const std::string& path, Fields& fields) {
  if (value.is_object()) {
    for (const auto& entry : value.get_object())
      add_json(entry.value(), path + "." + std::string(entry.key().data(), entry.key().size()), fields);
  } else {
    fields[path] = json::serialize(value);
  }
}

Fields fields_of(const WrittenRecord& record) {
  Fields fields;
  if (record.key) fields[kKey] = *record.key;
  if (!record.value) return fields;
  if (const json::value parsed = parse_or_null(*record.value); parsed.is_object()) {
    add_json(parsed, "value", fields);
    return fields;
  }
  const std::vector<std::string> words = absl::StrSplit(*record.value, absl::ByAnyChar(kSeparators));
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
  std::string value = record.value.value_or("");
  if (const json::value parsed = parse_or_null(value); parsed.is_object()) {
    json::object members;
    for (const auto& [name, text] : fields_of(record)) {
      if (name != kKey && stable_.contains(name))
        members[name.substr(name.find('.') + 1)] = parse_or_null(text);
    }
    value = json::serialize(members);
  } else {
    std::string stable_words;
    for (std::size_t start = 0, word = 0; start <= value.size(); ++word) {
      const std::size_t end = std::min(value.find_first_of(kSeparators, start), value.size());
      stable_words += stable_.contains(word_field(word)) ? value.substr(start, end - start) : "*";
      stable_words += value.substr(end, 1);
      start = end + 1;
    }
    value = std::move(stable_words);
  }
  return (record.value ? shown(value) : "a tombstone") +
         (record.key && has_stable_key() ? " (key " + shown(*record.key) + ")" : "");
}

}  // namespace wt::harness::explore
