// Replaces the secrets in requests to Pulsar's admin API, the schema registry and the token endpoint.
#pragma once

#include <memory>

#include "harness/core/secrets/filter.h"

namespace wt::harness::secrets {

// It reads each request as the server does, and writes it anew. So the server reads nothing else out of it.
std::unique_ptr<ConnectionFilter> make_http_filter(const Logins& logins);

}  // namespace wt::harness::secrets
