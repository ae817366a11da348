// Writes bytes into JSON that a scenario file may hold.
#pragma once

#include <cstdint>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"

namespace wt::cluster {

enum class BytesIn : std::uint8_t {
  record,    // of a command or its result
  raw_body,  // A scenario could take "${" there for the name of a saved value.
};

// Text goes into the field `name`, and anything else into that field's twin for base64.
inline void put_text_or_base64(json::object& to, const std::string& name, BytesIn place,
                               const std::string& bytes) {
  const bool is_raw = place == BytesIn::raw_body;
  if (is_utf8(bytes) && (!is_raw || !absl::StrContains(bytes, "${"))) {
    to[name] = bytes;
  } else {
    to[name + (is_raw ? "Base64" : "_base64")] = absl::Base64Escape(bytes);
  }
}

}  // namespace wt::cluster
