// The JSON bodies of requests and responses. As in Confluent's registry, a request may have unknown fields.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/registry/registration.h"
#include "sim/registry/rest/handlers.h"

namespace wt::registry {

// The readers warn about the known fields that have no effect.
StatusOr<Submission> read_submission(const Exchange& exchange);
// Returns `config` with the fields that the request sets.
StatusOr<Config> read_config(const Exchange& exchange, Config config);
StatusOr<Mode> read_mode(const Exchange& exchange);

// Returns the schema's text in the form that the parameter `format` names, or else as it is stored.
StatusOr<std::string> formatted_text(const Exchange& exchange, std::string_view context,
                                     const StoredSchema& stored);
// This does the same for a schema that need not be stored yet.
StatusOr<std::string> formatted_text(const Exchange& exchange, std::string_view context,
                                     const Definition& definition);

// Adds the type, references, metadata and text of a schema to `object`. The subjects of its references are
// qualified with `context`, if one is given.
void add_definition(JsonValue& object, const Definition& definition, std::string_view text,
                    std::string_view context = {});
// Describes a version, which must exist.
StatusOr<JsonValue> version_json(const Exchange& exchange, const std::string& subject, std::int32_t number);
// Responses to GET and DELETE call the level "compatibilityLevel", and those to PUT call it "compatibility".
JsonValue config_json(const Config& config, std::string_view level_key);

}  // namespace wt::registry
