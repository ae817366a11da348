// The settings of a Pulsar broker, as `--set` and `--config` give them.
#pragma once

#include <string>

#include "harness/embed/session.h"

namespace wt::harness {

// Takes one line of a broker.conf. It returns false when Pulsar has no such setting, and InvalidArgument with
// a sentence for a value that Pulsar rejects. A setting without effect goes to `options.cluster.warnings`.
StatusOr<bool> apply_pulsar_setting(SessionOptions& options, const std::string& key,
                                    const std::string& value);

}  // namespace wt::harness
