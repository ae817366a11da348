#include "sim/registry/json_schema/resolver.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/ascii.h"
#include "sim/formats/http/http.h"
#include "sim/registry/json_schema/limits.h"
#include "sim/registry/json_schema/text.h"

namespace wt::registry::json_schema {
namespace {

// Besides a location for each subschema, there are those of the objects and arrays that hold them.
constexpr std::size_t kMaxIndexedLocations = 4 * kMaxSubschemas;

std::string_view without_fragment(std::string_view uri) {
  return uri.substr(0, uri.find('#'));
}

std::string_view fragment_of(std::string_view uri) {
  return uri.substr(std::min(without_fragment(uri).size() + 1, uri.size()));
}

// Returns the length of the scheme with its colon, or 0 if there is none.
std::size_t scheme_size(std::string_view uri) {
  const std::size_t end = uri.find_first_of(":/");
  return end != std::string_view::npos && uri[end] == ':' ? end + 1 : 0;
}

std::size_t path_offset(std::string_view uri) {
  const std::size_t scheme = scheme_size(uri);
  return uri.substr(scheme).starts_with("//") ? std::min(uri.find('/', scheme + 2), uri.size()) : scheme;
}

std::string without_dot_segments(std::string_view path) {
  std::string result;
  while (!path.empty()) {
    const std::string_view segment = path.substr(0, std::min(path.find('/'), path.size() - 1) + 1);
    path.remove_prefix(segment.size());
    if (segment == "../") {
      if (result.size() > 1) result.erase(result.rfind('/', result.size() - 2) + 1);
    } else if (segment != "./") {
      result += segment;
    }
  }
  return result;
}

// Resolves a reference against a base URI, as RFC 3986 does. Neither has a fragment.
std::string join_uri(std::string_view base, std::string_view reference) {
  if (scheme_size(reference) > 0) return std::string(reference);
  if (reference.starts_with("//")) return std::string(base.substr(0, scheme_size(base))).append(reference);
  const std::string origin(base.substr(0, path_offset(base)));
  if (reference.starts_with('/')) return origin + without_dot_segments(reference);
  const std::string_view path = base.substr(origin.size());
  std::string directory(path.substr(0, path.rfind('/') + 1));
  if (directory.empty() && origin.size() > scheme_size(base)) directory = "/";
  return origin + without_dot_segments(directory.append(reference));
}

std::string unescaped_token(std::string_view token) {
  std::string result;
  for (std::size_t at = 0; at < token.size(); ++at) {
    const std::string_view pair = token.substr(at, 2);
    if (pair == "~0" || pair == "~1") {
      result += pair == "~0" ? '~' : '/';
      ++at;
    } else {
      result += token[at];
    }
  }
  return result;
}

const JsonValue* child_value(const JsonValue& parent, std::string_view token) {
  if (!parent.is_array()) return parent.find(token);
  std::size_t index = 0;
  const auto [end, error] = std::from_chars(token.data(), token.data() + token.size(), index);
  const bool is_index = error == std::errc() && end == token.data() + token.size();
  return is_index && index < parent.items().size() ? &parent.items()[index] : nullptr;
}

std::string_view string_member(const JsonValue& object, std::string_view key) {
  const JsonValue* member = object.find(key);
  return member != nullptr && member->is_string() ? std::string_view(member->text()) : std::string_view();
}

bool holds_data(std::string_view keyword) {
  return keyword == "enum" || keyword == "const" || keyword == "default" || keyword == "examples";
}

bool holds_named_schemas(std::string_view keyword) {
  return keyword == "properties" || keyword == "patternProperties" || keyword == "definitions" ||
         keyword == "$defs" || keyword == "dependencies" || keyword == "dependentSchemas";
}

}  // namespace

std::optional<Draft> draft_from_uri(std::string_view uri) {
  const std::string_view address = without_fragment(uri.substr(scheme_size(uri)));
  if (address == "//json-schema.org/draft-04/schema" || address == "//json-schema.org/schema")
    return Draft::v4;
  if (address == "//json-schema.org/draft-06/schema") return Draft::v6;
  if (address == "//json-schema.org/draft-07/schema") return Draft::v7;
  if (address == "//json-schema.org/draft/2019-09/schema") return Draft::v2019_09;
  if (address == "//json-schema.org/draft/2020-12/schema") return Draft::v2020_12;
  return std::nullopt;
}

bool is_valid_uri(std::string_view uri) {
  const auto is_hex_at = [uri](std::size_t at) {
    return at < uri.size() && absl::ascii_isxdigit(static_cast<unsigned char>(uri[at]));
  };
  for (std::size_t at = 0; at < uri.size(); ++at) {
    if (absl::ascii_iscntrl(static_cast<unsigned char>(uri[at]))) return false;
    if (uri[at] == '%' && !(is_hex_at(at + 1) && is_hex_at(at + 2))) return false;
  }
  return uri.find_first_of(" \"<>\\^`{|}") == std::string_view::npos && uri.find('#') == uri.rfind('#');
}

Resolver::Resolver(std::span<const Document> documents)
    : document_count_(documents.size()), is_indexed_(documents.size()) {
  for (const Document& document : documents) {
    const auto root = static_cast<LocationId>(locations_.size());
    const Draft inherited = root == 0 ? Draft::v7 : draft_at(0);
    const Draft draft = draft_from_uri(string_member(*document.root, "$schema")).value_or(inherited);
    const std::string_view name = without_fragment(document.name);
    const std::string uri = root == 0 ? std::string() : checked_uri(join_uri(locations_[0].uri, name));
    locations_.push_back({document.root, root, root, draft, std::string(name), uri});
    resources_.emplace(uri, root);
    resources_.emplace(name, root);
    apply_id(root, uri);
  }
  for (LocationId root = 0; root < document_count_; ++root)
    resources_.try_emplace(locations_[root].uri, root);
}

LocationId Resolver::root_of(LocationId location) const {
  while (location >= document_count_) location = locations_[location].parent;
  return location;
}

std::string Resolver::describe(LocationId location) const {
  std::string pointer;
  for (; location >= document_count_; location = locations_[location].parent) {
    pointer.insert(0, pointer_step(locations_[location].token));
  }
  return abbreviated(locations_[location].token) + "#" + pointer;
}

std::string_view Resolver::id_at(LocationId location) const {
  return string_member(value_at(location), draft_at(location) == Draft::v4 ? "id" : "$id");
}

std::string Resolver::checked_uri(std::string uri) {
  if (uri.size() <= kMaxUri_bytes) return uri;
  status_.Update(limit_exceeded("A URI in the schema", kMaxUri_bytes, "bytes"));
  return {};
}

void Resolver::apply_id(LocationId location, const std::string& base) {
  const std::string_view id = without_fragment(id_at(location));
  if (id.empty()) return;
  locations_[location].uri = checked_uri(join_uri(base, id));
  locations_[location].resource = location;
}

std::optional<LocationId> Resolver::child(LocationId parent, std::string_view token) {
  const JsonValue* value = child_value(value_at(parent), token);
  if (value == nullptr) return std::nullopt;
  const auto [entry, is_new] =
      children_.try_emplace({parent, std::string(token)}, static_cast<LocationId>(locations_.size()));
  if (is_new) {
    const LocationId resource = locations_[parent].resource;
    locations_.push_back({value, parent, resource, draft_at(parent), std::string(token), {}});
    apply_id(entry->second, locations_[resource].uri);
  }
  return entry->second;
}

// Records the identifiers and anchors in the schema, or the array of schemas, at `location`.
void Resolver::index_schemas(LocationId location) {
  if (locations_.size() > kMaxIndexedLocations) {
    status_.Update(limit_exceeded("The schema", kMaxSubschemas, "subschemas"));
    return;
  }
  const JsonValue& value = value_at(location);
  if (value.is_array()) index_children(location);
  const LocationId resource = locations_[location].resource;
  if (resource == location) resources_.emplace(locations_[location].uri, location);
  for (const std::string_view anchor : {fragment_of(id_at(location)), string_member(value, "$anchor"),
                                        string_member(value, "$dynamicAnchor")}) {
    if (!anchor.empty()) anchors_.try_emplace({resource, std::string(anchor)}, location);
  }
  for (const JsonMember& member : value.members()) {
    if (!status_.ok() || holds_data(member.key) || !(member.value.is_object() || member.value.is_array()))
      continue;
    const LocationId below = *child(location, member.key);
    if (holds_named_schemas(member.key)) {
      index_children(below);
    } else {
      index_schemas(below);
    }
  }
}

void Resolver::index_children(LocationId location) {
  const JsonValue& value = value_at(location);
  for (const JsonMember& member : value.members()) {
    if (status_.ok() && member.value.is_object()) index_schemas(*child(location, member.key));
  }
  for (std::size_t index = 0; index < value.items().size() && status_.ok(); ++index) {
    if (value.items()[index].is_object()) index_schemas(*child(location, std::to_string(index)));
  }
}

void Resolver::index_document(LocationId root) {
  if (is_indexed_[root]) return;
  is_indexed_[root] = true;
  index_schemas(root);
}

std::optional<LocationId> Resolver::find_resource(LocationId from, std::string_view uri) {
  const std::string joined = join_uri(locations_[locations_[from].resource].uri, uri);
  if (const auto found = resources_.find(joined); found != resources_.end()) return found->second;
  index_document(root_of(from));
  const auto find = [&]() -> std::optional<LocationId> {
    // The name of an import need not be a URI that fits the importer's "$id", so it is also tried as written.
    for (const std::string& name : {joined, std::string(uri)}) {
      if (const auto found = resources_.find(name); found != resources_.end()) return found->second;
    }
    return std::nullopt;
  };
  if (const std::optional<LocationId> found = find()) return found;
  for (LocationId root = 0; root < document_count_; ++root) index_document(root);
  return find();
}

std::optional<LocationId> Resolver::find_fragment(LocationId resource, const std::string& fragment) {
  if (!fragment.empty() && fragment.front() != '/') {
    index_document(root_of(resource));
    const auto found = anchors_.find({resource, fragment});
    return found == anchors_.end() ? std::nullopt : std::optional(found->second);
  }
  std::optional<LocationId> location = resource;
  for (std::string_view rest = fragment; location && !rest.empty();) {
    const std::size_t end = std::min(rest.find('/', 1), rest.size());
    location = child(*location, unescaped_token(rest.substr(1, end - 1)));
    rest.remove_prefix(end);
  }
  // Confluent's registry also offers the "definitions" at the top of a document under "$defs".
  constexpr std::string_view kDefs = "/$defs/";
  if (!location && resource < document_count_ && fragment.starts_with(kDefs))
    return find_fragment(resource, "/definitions/" + fragment.substr(kDefs.size()));
  return location;
}

std::optional<LocationId> Resolver::resolve(LocationId from, std::string_view reference) {
  const std::string_view written = fragment_of(reference);
  const std::string fragment = http::percent_decode(written, false).value_or(std::string(written));
  if (const std::string_view uri = without_fragment(reference); !uri.empty()) {
    const std::optional<LocationId> resource = find_resource(from, uri);
    return resource ? find_fragment(*resource, fragment) : std::nullopt;
  }
  if (const std::optional<LocationId> found = find_fragment(locations_[from].resource, fragment))
    return found;
  // Some generators give every subschema an "$id" and still write pointers from the document's root.
  return find_fragment(root_of(from), fragment);
}

}  // namespace wt::registry::json_schema
