#include "harness/cli/launch/input_changes.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_split.h>

#include <algorithm>

#include "harness/search/virtual_runner.h"
#include "sim/formats/records/pulsar_entry.h"

namespace wt::harness::launch {
namespace {

namespace json = search::json;
using faults::Kind;

// Returns the offset after the last message of the line.
std::int64_t end_of(const DumpLine& line) {
  std::string bytes;
  if (!absl::Base64Unescape(search::text_at(line.fields, "entry_base64"), &bytes) || bytes.empty())
    return line.at.offset + 1;
  const auto entry = formats::read_pulsar_payload(Slice::copy_of(bytes));
  return line.at.offset + (entry.ok() ? entry->metadata.message_count() : 1);
}

DumpLine line_of(const search::WrittenRecord& record) {
  json::object fields{{"type", "record"},
                      {"topic", record.at.topic},
                      {"partition", record.at.partition},
                      {"offset", record.at.offset}};
  if (record.key) fields["key_base64"] = absl::Base64Escape(*record.key);
  if (record.value) fields["value_base64"] = absl::Base64Escape(*record.value);
  json::array headers;
  for (const search::RecordHeader& header : record.headers)
    headers.push_back(
        {{"name", header.name}, {"value_base64", absl::Base64Escape(header.value.value_or(""))}});
  if (!headers.empty()) fields["header_list"] = std::move(headers);
  return DumpLine(std::move(fields));
}

class LineChanger {
 public:
  LineChanger(const search::Script& script, const std::vector<search::InputChange>& changes)
      : script_(script), changes_(changes) {}

  void take(DumpLine line) {
    if (line.type == "topic") partitions_[line.at.topic] = search::number_at(line.fields, "partitions");
    if (line.type == "partition") end_offset_ = search::number_at(line.fields, "end_offset");
    if (line.type == "pulsar_entry" && must_split(line)) {
      for (const search::WrittenRecord& record : script_.baseline->first().loaded) {
        if (has(line, record.at)) take(line_of(record));
      }
      return;
    }
    if (line.is_record() && std::ranges::count(script_.without, line.at) > 0) return;
    bool stays = true;
    for (const search::InputChange& change : changes_) stays = apply(change, line) && stays;
    if (stays) result_.lines.push_back(std::move(line));
  }

  ChangedInput result() && { return std::move(result_); }

 private:
  static bool has(const DumpLine& line, const search::RecordPosition& at) {
    return line.is_record() && at.topic == line.at.topic && at.partition == line.at.partition &&
           at.offset >= line.at.offset && at.offset < end_of(line);
  }

  // A message of a Pulsar entry can only be changed, or taken from a batch, as a record of its own.
  bool must_split(const DumpLine& entry) const {
    if (changes_.empty() && script_.without.empty()) return false;
    const bool is_batch = end_of(entry) > entry.at.offset + 1;
    return (is_batch &&
            std::ranges::any_of(script_.without, [&entry](const auto& at) { return has(entry, at); })) ||
           std::ranges::any_of(changes_, [&](const search::InputChange& change) {
             const Kind kind = change.fault.kind;
             return has(entry, change.record.at) &&
                    (kind == Kind::unreadable_record || (kind == Kind::added_partition && is_batch));
           });
  }

  // Returns whether the line stays in its place.
  bool apply(const search::InputChange& change, DumpLine& line) {
    const Kind kind = change.fault.kind;
    if (line.type == "partition" && change.record.at.topic == line.at.topic) {
      line.fields.erase("end_offset");
      if (kind == Kind::transactional_input) line.fields["in_transactions"] = true;
    }
    if (!has(line, change.record.at)) return true;
    DumpLine copy = line;
    copy.fields.erase("offset");
    if (line.type == "pulsar_entry") copy.fields["offset"] = kind == Kind::added_partition ? 0 : end_offset_;
    if (kind == Kind::unreadable_record) make_unreadable(line.fields);
    if (kind == Kind::repeated_record)
      (change.is_for_pulsar ? result_.later_copies : result_.copies) += copy.text();
    if (kind == Kind::added_partition) add_partition(std::move(copy));
    return kind != Kind::added_partition;
  }

  // These bytes are no UTF-8, no JSON, no Protobuf, and nothing that a schema registry has framed.
  static void make_unreadable(json::object& line) {
    for (const char* field : {"value", "value_json", "schema"}) line.erase(field);
    line["value_base64"] = absl::Base64Escape("\xff\xfe unreadable \xff");
  }

  // Pulsar gives a new partition the subscriptions of its topic.
  void add_partition(DumpLine record) {
    const std::string& topic = record.at.topic;
    const std::int64_t partition = partitions_[topic]++;
    record.fields["partition"] = partition;
    result_.new_partitions +=
        DumpLine({{"type", "topic"}, {"topic", topic}, {"partitions", partition + 1}}).text() + record.text();
    std::set<std::string> subscriptions;
    for (const search::ClientRequest& one : script_.baseline->first().requests) {
      if (one.api != "SUBSCRIBE" || one.is_reader || one.topics != std::vector{topic} ||
          !subscriptions.insert(one.group).second)
        continue;
      result_.new_partitions += DumpLine({{"type", "subscription"},
                                          {"subscription", one.group},
                                          {"topic", topic},
                                          {"partition", partition},
                                          {"offset", 0}})
                                    .text();
    }
  }

  const search::Script& script_;
  const std::vector<search::InputChange>& changes_;
  std::map<std::string, std::int64_t> partitions_;
  std::int64_t end_offset_ = 0;  // of the partition whose records follow
  ChangedInput result_;
};

}  // namespace

DumpLine::DumpLine(json::object from) : fields(std::move(from)) {
  const json::value line = fields;
  type = search::text_at(line, "type");
  at = {search::text_at(line, "topic"), static_cast<std::int32_t>(search::number_at(line, "partition")),
        search::number_at(line, "offset")};
}

ChangedInput changed_input(const std::string& dump, const search::Script& script,
                           const std::vector<search::InputChange>& changes) {
  LineChanger changer(script, changes);
  for (const std::string& text : std::vector<std::string>(absl::StrSplit(dump, '\n', absl::SkipEmpty())))
    changer.take(DumpLine(search::parse_or_null(text).as_object()));
  return std::move(changer).result();
}

}  // namespace wt::harness::launch
