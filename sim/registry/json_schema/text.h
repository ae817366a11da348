// How messages quote the parts of a schema. A name or a value can be as long as the schema, so each is cut.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/registry/json/value.h"

namespace wt::registry::json_schema {

inline std::string abbreviated(std::string_view text) {
  std::size_t size = 200;
  if (text.size() <= size) return std::string(text);
  // The cut must not split a character of UTF-8.
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80U) --size;
  return std::string(text.substr(0, size)) + "...";
}

inline std::string in_quotes(std::string_view text) {
  return quote_json(abbreviated(text));
}

// Returns the part of a JSON Pointer that leads to the member `name`, with its slash.
inline std::string pointer_step(std::string_view name) {
  std::string step = "/";
  for (const char character : abbreviated(name)) {
    if (character == '~' || character == '/') {
      step += character == '~' ? "~0" : "~1";
    } else {
      step += character;
    }
  }
  return step;
}

}  // namespace wt::registry::json_schema
