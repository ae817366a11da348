// The functions of the public Cluster that write and read records without a client.
#include <absl/strings/escaping.h>

#include <algorithm>
#include <utility>

#include "harness/core/journal/json_access.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/search/test_folder.h"
#include "sim/cluster/commands/partition_tasks.h"
#include "sim/formats/text/utf8.h"

namespace wavetank {
inline namespace v1 {
using wt::harness::json_access::bytes_at;
using wt::harness::json_access::items;
using wt::harness::json_access::member;
using wt::harness::json_access::number_at;
using wt::harness::json_access::optional_text;
using wt::harness::json_access::text_at;

namespace {

namespace json = wt::cluster::json;

std::optional<TopicRecord::Schema> schema_of(const json::value* found) {
  if (found == nullptr) return std::nullopt;
  const json::object& schema = found->as_object();
  return TopicRecord::Schema{text_at(schema, "registry"),
                             text_at(schema, "type"),
                             schema.at("version").to_number<std::int64_t>(),
                             schema.contains("id") ? schema.at("id").to_number<int>() : -1,
                             text_at(schema, "subject"),
                             text_at(schema, "message")};
}

// Text stays text, so that the timeline can show it.
void set_bytes(json::object& record, const std::string& name, const std::string& bytes) {
  if (wt::is_utf8(bytes)) {
    record[name] = bytes;
  } else {
    record[name + "_base64"] = absl::Base64Escape(bytes);
  }
}

json::object schema_choice(const TopicRecord::Encoding& encoding) {
  json::object out;
  if (!encoding.subject.empty()) out["subject"] = encoding.subject;
  if (encoding.version != -1) out["version"] = encoding.version;
  if (!encoding.message.empty()) out["message"] = encoding.message;
  return out;
}

// The key or the value of a record, in all forms that it may have.
struct RecordPart {
  const Bytes& bytes;
  const std::optional<std::string>& json_text;
  const std::optional<TopicRecord::Encoding>& encoding;
  bool was_read;
};

// A contradiction, such as an encoding for bytes, is passed on for the command to reject.
void set_part(json::object& record, const std::string& name, const char* schema_name,
              const RecordPart& part) {
  if (part.json_text && (part.encoding || !part.was_read)) record[name + "_json"] = *part.json_text;
  if (part.bytes && !(part.json_text && part.encoding)) set_bytes(record, name, *part.bytes);
  if (part.encoding) record[schema_name] = schema_choice(*part.encoding);
}

json::object to_json(const TopicRecord& record) {
  json::object out;
  set_part(out, "value", "schema",
           {record.value, record.value_json, record.encoding, record.schema.has_value()});
  set_part(out, "key", "key_schema",
           {record.key, record.key_json, record.key_encoding, record.key_schema.has_value()});
  if (!record.headers.empty()) out["header_list"] = detail::header_fields(record.headers);
  if (record.partition != -1) out["partition"] = record.partition;
  if (record.timestamp_ms != -1) out["timestamp_ms"] = record.timestamp_ms;
  return out;
}

// One command makes one batch for each partition, which must fit into the default of max.message.bytes.
json::array next_step(const std::vector<TopicRecord>& records, std::size_t first) {
  constexpr std::size_t kMaxStep_bytes = 1024 * 1024;
  json::array step;
  std::size_t size_bytes = 0;
  for (std::size_t at = first;
       at < records.size() && std::ssize(step) < wt::cluster::commands::kMaxRecordsAtOnce; ++at) {
    json::object record = to_json(records[at]);
    size_bytes += json::serialize(record).size();
    if (size_bytes > kMaxStep_bytes && !step.empty()) break;
    step.emplace_back(std::move(record));
  }
  return step;
}

}  // namespace

json::array detail::header_fields(const Headers& headers) {
  json::array list;
  for (const Header& header : headers) {
    if (!wt::is_utf8(header.name))
      throw Error(ErrorCode::invalid_argument, "The name of a header must be UTF-8.");
    json::object one{{"name", header.name}};
    if (header.value) set_bytes(one, "value", *header.value);
    list.emplace_back(std::move(one));
  }
  return list;
}

TopicRecord detail::to_record(const json::object& read, const std::string& topic) {
  TopicRecord record{.value = bytes_at(read, "value"),
                     .key = bytes_at(read, "key"),
                     .partition = number_at<int>(read, "partition"),
                     .timestamp_ms = number_at(read, "timestamp_ms", -1),
                     .offset = number_at(read, "offset", -1),
                     .schema = schema_of(read.if_contains("schema")),
                     .key_schema = schema_of(read.if_contains("key_schema")),
                     .value_json = optional_text(member(read, "value_json")),
                     .key_json = optional_text(member(read, "key_json")),
                     .value_error = text_at(read, "value_error"),
                     .key_error = text_at(read, "key_error"),
                     .topic = bytes_at(read, "topic").value_or(topic),
                     .entry = number_at(read, "entry", -1),
                     .batch_index = number_at<int>(read, "batch_index", -1)};
  for (const json::value& header : items(member(read, "header_list")))
    record.headers.push_back({bytes_at(header, "name").value_or(""), bytes_at(header, "value")});
  record.delivery_count = record.entry < 0 ? number_at<int>(read, "delivery_count", -1)
                                           : number_at<int>(read, "redelivery_count", 0) + 1;
  return record;
}

std::vector<TopicRecord> detail::read_records(
    const std::string& topic, int partition, std::int64_t from,
    absl::FunctionRef<json::object(const json::object&)> read_page) {
  std::vector<TopicRecord> all;
  std::vector<std::pair<int, std::int64_t>> unread{{partition, from}};
  while (!unread.empty()) {
    const auto [number, offset] = unread.back();
    unread.pop_back();
    const json::object page =
        read_page({{"do", "read_records"}, {"topic", topic}, {"partition", number}, {"from", offset}});
    for (const json::value& stored : page.at("records").as_array())
      all.push_back(to_record(stored.as_object(), topic));
    for (const json::value& rest : items(member(page, "more")))
      unread.emplace_back(rest.at("partition").to_number<int>(), rest.at("offset").to_number<std::int64_t>());
  }
  if (!std::ranges::is_sorted(all, {}, &TopicRecord::partition))
    std::ranges::stable_sort(all, {}, &TopicRecord::partition);
  return all;
}

// With delays, the leaders of a topic that was just created are still opening their logs.
void detail::ClusterImpl::await_leaders(const std::string& topic) {
  const auto leaders_are_open = [&topic](const View& view) {
    for (int number = 0;; ++number) {
      const Partition partition = view.partition(topic, number);
      if (partition.topic_id.empty()) return true;
      if (partition.leader >= 0 && !partition.writable) return false;
    }
  };
  if (options().real_delays) (void)wait_until(leaders_are_open, std::chrono::seconds(1), false);
}

std::vector<TopicRecord> Cluster::write(const std::string& topic, detail::RecordsToWrite content) {
  const auto impl = impl_;
  std::vector<TopicRecord> records = content.take();
  // The command takes at least one record, and the query rejects an unknown topic as it would.
  if (records.empty()) impl->ask(json::object{{"get", "topic"}, {"topic", topic}});
  impl->await_leaders(topic);
  std::size_t done = 0;
  while (done < records.size()) {
    const json::object written =
        impl->tell({{"do", "write_records"}, {"topic", topic}, {"records", next_step(records, done)}});
    for (const json::value& position : written.at("records").as_array()) {
      records.at(done).topic = topic;
      records.at(done).partition = position.at("partition").to_number<int>();
      records.at(done++).offset = position.at("offset").to_number<std::int64_t>();
    }
  }
  return records;
}

std::vector<TopicRecord> Cluster::records(const std::string& topic, int partition, std::int64_t from) const {
  const auto impl = impl_;
  wt::harness::search::note_any_unwinding();
  impl->await_leaders(topic);
  return detail::read_records(topic, partition, from,
                              [&impl](const json::object& request) { return impl->tell(request); });
}

}  // namespace v1
}  // namespace wavetank
