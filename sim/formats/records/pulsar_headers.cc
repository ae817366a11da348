#include "sim/formats/records/pulsar_headers.h"

#include <algorithm>
#include <map>

#include "sim/formats/schema/schema_text.h"
#include "sim/formats/text/base64.h"
#include "sim/formats/text/utf8.h"

namespace wt::formats {
namespace {

// Whether a reader would take the text for the base64 of something.
bool looks_like_base64(std::string_view text) {
  if (text.empty() || text.size() % 4 != 0) return false;
  const auto bytes = base64_decode(text, Base64Alphabet::kStandard);
  return bytes && base64_encode(*bytes, Base64Alphabet::kStandard) == text;
}

struct Converted {
  PulsarProperty property;
  std::string_view listed_as;  // empty: not listed
};

Converted convert(const HeaderView& header) {
  Converted out;
  out.property.key = header.key;
  if (!header.value) {
    out.listed_as = "null";
    return out;
  }
  const std::string_view text(reinterpret_cast<const char*>(header.value->data()), header.value->size());
  if (!is_utf8(text)) {
    out.property.value = base64_encode(*header.value, Base64Alphabet::kStandard);
    return out;
  }
  out.property.value = text;
  if (looks_like_base64(text)) out.listed_as = "text";
  return out;
}

}  // namespace

std::vector<PulsarProperty> properties_of(const std::vector<HeaderView>& headers) {
  std::vector<PulsarProperty> properties;
  std::string formats;
  // Of several with one name the last one counts.
  std::map<std::string_view, const HeaderView*> last;
  for (const HeaderView& header : headers) last[header.key] = &header;
  for (const HeaderView& header : headers) {
    if (last[header.key] != &header) continue;
    Converted converted = convert(header);
    if (!converted.listed_as.empty()) {
      formats += formats.empty() ? '{' : ',';
      schema::append_json_string(formats, converted.property.key);
      formats += ":\"" + std::string(converted.listed_as) + '"';
    }
    properties.push_back(std::move(converted.property));
  }
  if (formats.empty()) return properties;
  std::erase_if(properties,
                [](const PulsarProperty& property) { return property.key == kHeaderFormatProperty; });
  PulsarProperty& listed = properties.emplace_back();
  listed.key = kHeaderFormatProperty;
  listed.value = formats + '}';
  return properties;
}

}  // namespace wt::formats
