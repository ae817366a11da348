// The handlers of the REST routes, and what they share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/registry/json/value.h"
#include "sim/registry/rest/rest.h"

namespace wt::registry {

// What a handler works with.
struct Exchange {
  const Subjects& subjects;
  const RestCall& call;
  const Environment& environment;
  std::vector<Ignored>& ignored;

  // Makes the response warn about this part of the request, once.
  void ignore(Ignored part) const;
  // Tells whether the query parameter is "true", in any case.
  bool flag(std::string_view name) const;
  std::string_view parameter(std::string_view name) const { return call.request->parameter(name); }
  // Tells whether the parameters `deleted` and `deletedOnly` ask for something that is, or is not,
  // soft-deleted.
  bool lists(bool deleted) const;
};

// parameters.cc lists the query parameters of each handler.
using Handler = StatusOr<Outcome> (*)(const Exchange& exchange);

// A JSON array that keeps only the items that the parameters `offset` and `limit` ask for.
class Page {
 public:
  explicit Page(const Exchange& exchange);
  // Counts one item, and tells whether it is on the page. Only then must the caller make it and add it.
  bool wants_next();
  void add(JsonValue item) { items_.push_back(std::move(item)); }
  void offer(JsonValue item) {
    if (wants_next()) add(std::move(item));
  }
  Outcome outcome() const;

 private:
  std::int64_t skip_ = 0;
  std::int64_t left_ = -1;  // A negative limit is none.
  JsonValue items_ = JsonValue::array();
};

Outcome respond(const JsonValue& body, std::vector<Change> changes = {});
std::optional<std::int32_t> to_int32(std::string_view text);
// Fails for a name that no subject or context can have.
Status check_name(const std::string& name);
// Returns the subjects that begin with the parameter `subjectPrefix`, where the context ":*:" means all
// contexts.
std::vector<std::string> subjects_with_prefix(const Exchange& exchange, std::string_view default_prefix);

namespace handlers {

// These are in subjects.cc.
StatusOr<Outcome> list_subjects(const Exchange& exchange);
StatusOr<Outcome> list_versions(const Exchange& exchange);
StatusOr<Outcome> get_version(const Exchange& exchange);
StatusOr<Outcome> get_version_text(const Exchange& exchange);
StatusOr<Outcome> get_version_by_metadata(const Exchange& exchange);
StatusOr<Outcome> list_referrers(const Exchange& exchange);
StatusOr<Outcome> register_schema(const Exchange& exchange);
StatusOr<Outcome> look_up_schema(const Exchange& exchange);
StatusOr<Outcome> test_compatibility(const Exchange& exchange);
StatusOr<Outcome> delete_subject(const Exchange& exchange);
StatusOr<Outcome> delete_version(const Exchange& exchange);
StatusOr<Outcome> list_associations(const Exchange& exchange);

// These are in schemas.cc.
StatusOr<Outcome> list_schemas(const Exchange& exchange);
StatusOr<Outcome> list_types(const Exchange& exchange);
StatusOr<Outcome> get_schema(const Exchange& exchange);
StatusOr<Outcome> get_schema_text(const Exchange& exchange);
StatusOr<Outcome> list_subjects_of_schema(const Exchange& exchange);
StatusOr<Outcome> list_versions_of_schema(const Exchange& exchange);
StatusOr<Outcome> get_schema_by_guid(const Exchange& exchange);
StatusOr<Outcome> list_ids_of_guid(const Exchange& exchange);

// These are in settings.cc.
StatusOr<Outcome> get_config(const Exchange& exchange);
StatusOr<Outcome> put_config(const Exchange& exchange);
StatusOr<Outcome> delete_config(const Exchange& exchange);
StatusOr<Outcome> get_mode(const Exchange& exchange);
StatusOr<Outcome> put_mode(const Exchange& exchange);
StatusOr<Outcome> delete_mode(const Exchange& exchange);
StatusOr<Outcome> list_contexts(const Exchange& exchange);
StatusOr<Outcome> delete_context(const Exchange& exchange);

}  // namespace handlers

}  // namespace wt::registry
