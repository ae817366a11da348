// The JSON and the files through which explore and its clusters talk.
#pragma once

#include <string>
#include <vector>

#include "harness/core/journal/json_access.h"

namespace wt::harness::traffic {

namespace json = cluster::json;

using json_access::flag_at;
using json_access::items;
using json_access::member;
using json_access::number_at;
using json_access::parse_or_null;
using json_access::text_at;
using json_access::text_of;
using json_access::texts_at;

// Bytes that are not UTF-8 are replaced.
json::array to_array(const std::vector<std::string>& texts);

// A file that cannot be read counts as empty.
std::string read_file(const std::string& path);
// A reader sees the whole text or no file at all. It is for a search's own folder, not for the user's files.
bool write_file(const std::string& path, const std::string& text);

}  // namespace wt::harness::traffic
