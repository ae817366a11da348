// Reads and writes the line of one record, and reads those of `kcat -J`.
//
// A file has millions of them, so they do not go through the tables of lines.h.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "sim/cluster/json_fields.h"
#include "sim/formats/records/batch_builder.h"

namespace wt::cluster::dump {

inline constexpr std::string_view kRecordType = "record";

// Its views point into the JSON object that it was read from, and into `decoded`.
struct RecordLine {
  std::string_view topic;
  std::int32_t partition = 0;
  std::optional<std::int64_t> offset;
  bool has_timestamp = false;
  formats::TimestampType timestamp_type = formats::TimestampType::kCreateTime;
  formats::NewRecord record;
  std::deque<std::string> decoded;
};

// Both overwrite `out`. An error is a sentence that names the field.
Status read_record_line(const json::object& fields, RecordLine& out);
Status read_kcat_line(const json::object& fields, RecordLine& out);

// Whether bytes are written as a JSON string. Others are written in base64, which is shorter for them.
bool is_plain_text(std::string_view bytes);

// Returns how the lines of a partition's records begin.
std::string record_line_start(const std::string& topic, std::int32_t partition);
void append_record_line(std::string& text, std::string_view start, std::int64_t offset,
                        formats::TimestampType timestamp_type, const formats::RecordView& record);

}  // namespace wt::cluster::dump
