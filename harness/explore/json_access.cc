#include "harness/explore/json_access.h"

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "sim/formats/text/utf8.h"

namespace wt::harness::explore {

const json::value& member(const json::value& object, const std::string& name) {
  static const json::value kNull;
  const json::value* const found = object.is_object() ? object.get_object().if_contains(name) : nullptr;
  return found == nullptr ? kNull : *found;
}

const json::array& items(const json::value& array) {
  static const json::array kEmpty;
  return array.is_array() ? array.get_array() : kEmpty;
}

std::string text_of(const json::value& value) {
  return value.is_string() ? std::string(cluster::view(value.get_string())) : std::string();
}

std::string text_at(const json::value& object, const std::string& name) {
  return text_of(member(object, name));
}

std::int64_t number_at(const json::value& object, const std::string& name) {
  const json::value& value = member(object, name);
  return value.is_int64() ? value.get_int64() : 0;
}

bool flag_at(const json::value& object, const std::string& name) {
  const json::value& value = member(object, name);
  return value.is_bool() && value.get_bool();
}

std::vector<std::string> texts_at(const json::value& object, const std::string& name) {
  std::vector<std::string> texts;
  for (const json::value& item : items(member(object, name))) texts.push_back(text_of(item));
  return texts;
}

json::array to_array(const std::vector<std::string>& texts) {
  json::array array;
  for (const std::string& text : texts) array.emplace_back(as_utf8(text));
  return array;
}

json::value parse_or_null(const std::string& text) {
  boost::system::error_code error;
  return json::parse(text, error);
}

std::string read_file(const std::string& path) {
  const std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

bool write_file(const std::string& path, const std::string& text) {
  // Renaming would replace a device or a link, such as /dev/stdout, with a regular file.
  std::error_code error;
  const bool exists = std::filesystem::exists(std::filesystem::symlink_status(path, error));
  const std::string scratch = exists ? path : path + ".new";
  std::ofstream file(scratch, std::ios::binary | std::ios::trunc);
  file << text;
  file.close();
  return file.good() && (exists || std::rename(scratch.c_str(), path.c_str()) == 0);
}

}  // namespace wt::harness::explore
