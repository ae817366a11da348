// The settings of a Pulsar broker, as `--set` and `--config` give them.
#pragma once

#include <string>

#include "harness/host/config/session_options.h"

namespace wt::harness {

// Takes one line of a broker.conf. It returns false when Pulsar has no such setting, and InvalidArgument with
// a sentence for a value that Pulsar rejects. A setting without effect goes to `options.cluster.warnings`.
StatusOr<bool> apply_pulsar_setting(SessionOptions& options, const std::string& key,
                                    const std::string& value);

// Applies the settings that depend on each other or on the session's own options, which take precedence:
// ports, TLS files and authentication. It also reads the token keys that are given as `file:` or `data:`
// URLs.
Status settle_pulsar_settings(SessionOptions& options);

// Returns the key that a value of --token-key is or names.
StatusOr<std::string> read_token_key(const std::string& value);

}  // namespace wt::harness
