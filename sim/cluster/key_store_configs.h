// Kafka's configs for key stores and trust stores.
#pragma once

#include <string_view>

namespace wt::cluster {

// Returns the name without a listener's prefix, or an empty text for any other config.
std::string_view key_store_config(std::string_view key);

}  // namespace wt::cluster
