#include "harness/explore/stored_records.h"

#include <absl/strings/escaping.h>

#include "harness/explore/json_access.h"

namespace wt::harness::explore {
namespace {

std::optional<std::string> bytes_at(const json::value& record, const std::string& name) {
  if (const json::value& text = member(record, name); text.is_string()) return text_of(text);
  const json::value& encoded = member(record, name + "_base64");
  std::string bytes;
  if (encoded.is_string() && absl::Base64Unescape(text_of(encoded), &bytes)) return bytes;
  return std::nullopt;
}

}  // namespace

StoredRecords read_stored_records(SimulatedCluster& simulated, const std::string& topic) {
  const json::value response = cluster::parse_answer(
      simulated.execute(json::serialize(json::object{{"do", "read_records"}, {"topic", topic}})));
  StoredRecords stored;
  stored.complete = member(response, "records").is_array() && items(member(response, "more")).empty();
  for (const json::value& read : items(member(response, "records"))) {
    WrittenRecord& record = stored.records.emplace_back();
    record.at = {topic, static_cast<std::int32_t>(number_at(read, "partition")), number_at(read, "offset")};
    record.key = bytes_at(read, "key");
    record.value = bytes_at(read, "value");
    record.key_json = json_access::optional_text(member(read, "key_json"));
    record.value_json = json_access::optional_text(member(read, "value_json"));
    record.value_error = text_at(read, "value_error");
  }
  return stored;
}

}  // namespace wt::harness::explore
