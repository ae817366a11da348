// Reads the key store and the trust store that a Kafka broker's configs name.
#pragma once

#include "harness/host/config/session_options.h"

namespace wt::harness {

// Puts their contents into `options.tls` as PEM text in place of a file's name, unless that has its own
// files. A store that cannot be used raises a warning, so that a production file still starts a test's
// cluster.
void settle_key_stores(SessionOptions& options);

}  // namespace wt::harness
