#include "sim/registry/rest/parameters.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"

namespace wt::registry {
namespace {

constexpr std::size_t kMaxIgnored = 16;
constexpr std::size_t kMaxShownName_bytes = 64;

struct Parameters {
  Handler handler;
  std::array<std::string_view, 8> names;
};

// A handler without a row takes no parameter. An id or a guid finds a soft-deleted schema in any case, and
// every filter leaves the list of associations empty.
constexpr Parameters kParameters[] = {
    {handlers::list_subjects, {"subjectPrefix", "deleted", "deletedOnly", "offset", "limit"}},
    {handlers::list_versions, {"deleted", "deletedOnly", "deletedAsNegative", "offset", "limit"}},
    {handlers::get_version, {"deleted", "format", "referenceFormat"}},
    {handlers::get_version_text, {"deleted", "format"}},
    {handlers::get_version_by_metadata,
     {"key", "value", "deleted", "deletedOnly", "format", "referenceFormat"}},
    {handlers::list_referrers, {"deleted", "offset", "limit"}},
    {handlers::register_schema, {"normalize", "format"}},
    {handlers::look_up_schema, {"normalize", "deleted", "format", "referenceFormat"}},
    {handlers::test_compatibility, {"normalize", "verbose"}},
    {handlers::delete_subject, {"permanent"}},
    {handlers::delete_version, {"permanent"}},
    {handlers::list_associations, {"resourceType", "associationType", "lifecycle", "offset", "limit"}},
    {handlers::list_schemas,
     {"subjectPrefix", "deleted", "deletedOnly", "latestOnly", "format", "referenceFormat", "offset",
      "limit"}},
    {handlers::get_schema, {"subject", "deleted", "format", "referenceFormat", "fetchMaxId"}},
    {handlers::get_schema_text, {"subject", "deleted", "format"}},
    {handlers::list_subjects_of_schema, {"subject", "deleted", "deletedOnly", "offset", "limit"}},
    {handlers::list_versions_of_schema, {"subject", "deleted", "deletedOnly", "offset", "limit"}},
    {handlers::get_schema_by_guid, {"deleted", "format", "referenceFormat"}},
    {handlers::list_ids_of_guid, {"offset", "limit"}},
    {handlers::get_config, {"defaultToGlobal"}},
    {handlers::get_mode, {"defaultToGlobal"}},
    {handlers::put_mode, {"force"}},
    {handlers::delete_mode, {"recursive"}},
    {handlers::list_contexts, {"contextPrefix", "offset", "limit"}},
};

bool takes(Handler handler, std::string_view name) {
  return std::any_of(std::begin(kParameters), std::end(kParameters), [&](const Parameters& row) {
    return row.handler == handler && std::find(row.names.begin(), row.names.end(), name) != row.names.end();
  });
}

// The name goes into a header of the response, so it must not contain a quote or a line break.
std::string shown(const std::string& name) {
  std::string text = name.substr(0, kMaxShownName_bytes);
  for (char& letter : text) {
    if (!absl::ascii_isgraph(static_cast<unsigned char>(letter)) || letter == '"' || letter == '\\')
      letter = '?';
  }
  return text;
}

}  // namespace

std::vector<Ignored> ignored_parameters(Handler handler, const http::Request& request) {
  std::vector<Ignored> ignored;
  for (const auto& [name, value] : request.query) {
    // Clients send the options that their caller has not set as "false" or without a value.
    if (value.empty() || absl::EqualsIgnoreCase(value, "false") || takes(handler, name)) continue;
    if (ignored.size() == kMaxIgnored) {
      ignored.back().name += " (and more)";
      break;
    }
    ignored.push_back({"parameter", shown(name)});
  }
  return ignored;
}

}  // namespace wt::registry
