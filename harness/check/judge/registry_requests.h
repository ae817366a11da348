// The requests to the schema registry, as both models of schemas read them.
#pragma once

#include <optional>
#include <string>

#include "harness/check/history/history_check.h"
#include "harness/check/judge/schema_versions.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness::scenario {

struct RegistryRequest {
  explicit RegistryRequest(const clients::Audit::RegistryCall& observed);

  // Whether it may have changed the registry.
  bool may_change() const;
  // Whether it may have changed how the requests of other subjects are handled, as a mode or an alias does.
  bool may_change_rules() const;
  // The schema is in the request of a POST, and otherwise in the response.
  const cluster::json::object& carrier() const { return call.method == "POST" ? body : response; }
  std::string schema_type() const;
  // Whether nothing but the type and the text of the schema decides its identity.
  bool has_plain_schema() const;

  const clients::Audit::RegistryCall& call;
  cluster::json::object body;
  cluster::json::object response;
  std::optional<SchemaCall::Kind> kind;  // It is absent for any other route.
  std::optional<std::int64_t> wanted_id;
  std::int64_t version = 0;  // It counts from 1, and is 0 if neither the path nor the response has one.
  bool wants_latest = false;
  bool has_options = false;  // Its query has an effect.
};

}  // namespace wt::harness::scenario
