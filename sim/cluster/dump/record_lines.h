// Reads and writes the line of one record, and reads those of kcat, rpk and kaf.
//
// A file has millions of them, so they do not go through the tables of lines.h.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include <utility>
#include <vector>
#include "sim/cluster/json_fields.h"
#include "sim/formats/records/batch_builder.h"

namespace wt::cluster::dump {

inline constexpr std::string_view kRecordType = "record";

// Everything about a record but its topic and its bytes.
struct RecordFacts {
  std::optional<std::int32_t> partition;
  std::optional<std::int64_t> offset;
  bool has_timestamp = false;
  formats::TimestampType timestamp_type = formats::TimestampType::kCreateTime;
  // With one of these, the key or the value is JSON text that is yet to be encoded with that schema.
  std::optional<json::object> key_schema;
  std::optional<json::object> value_schema;
};

// Its views point into the JSON object that it was read from, and into `decoded`.
struct RecordLine : RecordFacts {
  std::string_view topic;
  formats::NewRecord record;
  std::deque<std::string> decoded;
  std::vector<std::string_view> ignored_fields;

  void clear();
};

// A record that owns its bytes, until the cluster has said where it goes or how it is encoded.
struct WaitingRecord : RecordFacts {
  explicit WaitingRecord(const RecordLine& line);
  // Makes `line` a view of this record.
  void show(RecordLine& line) const;

  std::int64_t timestamp_ms;
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
};

// Overwrites `out`. Without the field `type`, the object is another tool's, whose unknown fields are ignored.
// `text` is what it was parsed from. An error is a sentence that names the field.
Status read_record_line(const json::object& fields, std::string_view text, RecordLine& out);

// Returns valid JSON text without the white space between its tokens, so that numbers stay as written.
std::string without_spaces(std::string_view json_text);

// Whether bytes are written as a JSON string. Others are written in base64, which is shorter for them.
bool is_plain_text(std::string_view bytes);

// Returns how the lines of a partition's records begin.
std::string record_line_start(const std::string& topic, std::int32_t partition);
void append_record_line(std::string& text, std::string_view start, std::int64_t offset,
                        formats::TimestampType timestamp_type, const formats::RecordView& record);

}  // namespace wt::cluster::dump
