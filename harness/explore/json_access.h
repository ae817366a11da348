// Lenient reading of JSON: a member that is missing or has another type counts as empty.
#pragma once

#include <string>
#include <vector>

#include "sim/cluster/json_fields.h"

namespace wt::harness::explore {

namespace json = cluster::json;

const json::value& member(const json::value& object, const std::string& name);
const json::array& items(const json::value& array);
std::string text_of(const json::value& value);
std::string text_at(const json::value& object, const std::string& name);
std::int64_t number_at(const json::value& object, const std::string& name);
bool flag_at(const json::value& object, const std::string& name);
std::vector<std::string> texts_at(const json::value& object, const std::string& name);

// Bytes that are not UTF-8 are replaced.
json::array to_array(const std::vector<std::string>& texts);
// Returns null for text that is not JSON.
json::value parse_or_null(const std::string& text);

// A file that cannot be read counts as empty.
std::string read_file(const std::string& path);
// A reader sees the whole text or no file at all.
bool write_file(const std::string& path, const std::string& text);

}  // namespace wt::harness::explore
