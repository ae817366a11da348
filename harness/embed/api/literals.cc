#include "wavetank/literals.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <boost/core/demangle.hpp>

#include "sim/formats/text/utf8.h"

namespace wavetank {
inline namespace v1 {

std::string detail::text_literal(std::string_view bytes) {
  const std::string text(bytes);
  const std::string escaped = wt::is_utf8(text) ? absl::Utf8SafeCEscape(text) : absl::CEscape(text);
  if (text.find('\0') == std::string::npos) return absl::StrCat("\"", escaped, "\"");
  return absl::StrCat("std::string(\"", escaped, "\", ", text.size(), ")");
}

std::string detail::type_name(const std::type_info& type) {
  return absl::StrReplaceAll(boost::core::demangle(type.name()), {{"(anonymous namespace)::", ""}});
}

}  // namespace v1
}  // namespace wavetank
