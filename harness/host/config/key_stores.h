// Reads the key store and the trust store that a Kafka broker's configs name.
#pragma once

#include <string>

#include "harness/host/config/session_options.h"

namespace wt::harness {

struct UnusableStore {
  std::string config;  // It names the file or holds the text, and is empty if all is well.
  std::string why;
};

// Puts their contents into `options.tls` as PEM text in place of a file's name, unless that has its own
// files. The configs of a store that is not needed raise a warning.
[[nodiscard]] UnusableStore settle_key_stores(SessionOptions& options);

}  // namespace wt::harness
