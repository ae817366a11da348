#include "harness/host/gateway/subject_name.h"

#include <openssl/objects.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"

namespace wt::harness {
namespace {

using Keyword = std::pair<int, const char*>;
constexpr std::array<Keyword, 9> kKeywords = {{{NID_commonName, "CN"},
                                               {NID_localityName, "L"},
                                               {NID_stateOrProvinceName, "ST"},
                                               {NID_organizationName, "O"},
                                               {NID_organizationalUnitName, "OU"},
                                               {NID_countryName, "C"},
                                               {NID_streetAddress, "STREET"},
                                               {NID_domainComponent, "DC"},
                                               {NID_userId, "UID"}}};

// Calls an OpenSSL function that allocates its result and returns the size.
template <class Allocate>
std::optional<std::string> allocated_by(Allocate allocate) {
  unsigned char* bytes = nullptr;
  const int size_bytes = allocate(&bytes);
  if (size_bytes < 0) return std::nullopt;
  std::string text(bytes, bytes + size_bytes);
  OPENSSL_free(bytes);
  return text;
}

std::string escaped_value(std::string_view value) {
  const std::size_t first = value.find_first_not_of(" \r");
  const std::size_t last = value.find_last_not_of(" \r");
  std::string text;
  for (std::size_t at = 0; at < value.size(); ++at) {
    const bool is_special = std::string_view(",=+<>#;\"\\").find(value[at]) != std::string_view::npos;
    if (is_special || at < first || at > last) text += '\\';
    text += value[at] == '\0' ? std::string_view("\\00") : value.substr(at, 1);
  }
  return text;
}

std::string attribute_text(const X509_NAME_ENTRY* entry) {
  const ASN1_OBJECT* const type = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* const value = X509_NAME_ENTRY_get_data(entry);
  const auto* const keyword = std::ranges::find(kKeywords, OBJ_obj2nid(type), &Keyword::first);
  std::array<char, 256> oid{};
  OBJ_obj2txt(oid.data(), static_cast<int>(oid.size()), type, 1);
  const std::string name = keyword != kKeywords.end() ? keyword->second : oid.data();
  const auto utf8 = allocated_by([value](unsigned char** out) { return ASN1_STRING_to_UTF8(out, value); });
  if (keyword != kKeywords.end() && utf8) return name + "=" + escaped_value(*utf8);
  const auto der = allocated_by([value](unsigned char** out) { return i2d_ASN1_PRINTABLE(value, out); });
  return name + "=#" + absl::BytesToHexString(der.value_or(""));
}

}  // namespace

std::string java_subject_name(const X509_NAME& subject) {
  std::vector<std::string> components;
  int last_component = -1;
  for (int index = 0; index < X509_NAME_entry_count(&subject); ++index) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(&subject, index);
    const int component = X509_NAME_ENTRY_set(entry);
    if (std::exchange(last_component, component) == component) {
      components.back() += "+" + attribute_text(entry);
    } else {
      components.push_back(attribute_text(entry));
    }
  }
  return absl::StrJoin(components.rbegin(), components.rend(), ",");
}

}  // namespace wt::harness
