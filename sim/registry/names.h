// The names of subjects and contexts.
//
// A context is a namespace with its own ids and configuration. The canonical name of the default context is
// empty, and that of any other one is like ":.team:". A subject's canonical name is its context's name
// followed by its own, such as "orders-value" or ":.team:orders-value".
#pragma once

#include <string>
#include <string_view>

namespace wt::registry {

// Returns the canonical form of a name that a client wrote. A name without a context gets `context`.
std::string qualify(std::string_view name, std::string_view context = {});

// Both functions take a canonical name. The name of a context has an empty local name.
std::string_view context_of(std::string_view name);
std::string_view local_name(std::string_view name);

// Converts between a canonical context and the form in paths and lists: "." or ".team".
std::string context_label(std::string_view context);
std::string context_from_label(std::string_view label);

}  // namespace wt::registry
