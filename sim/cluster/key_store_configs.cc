#include "sim/cluster/key_store_configs.h"

#include "sim/config/listener_prefix.h"
#include "sim/config/rows.h"

namespace wt::cluster {

std::string_view key_store_config(std::string_view key) {
  constexpr const config::Def* kRows[] = {
      &config::broker::kSslKeyPassword,
      &config::broker::kSslKeystoreCertificateChain,
      &config::broker::kSslKeystoreKey,
      &config::broker::kSslKeystoreLocation,
      &config::broker::kSslKeystorePassword,
      &config::broker::kSslKeystoreType,
      &config::broker::kSslTruststoreCertificates,
      &config::broker::kSslTruststoreLocation,
      &config::broker::kSslTruststorePassword,
      &config::broker::kSslTruststoreType,
  };
  const std::string_view name = config::split_listener_prefix(key).name;
  for (const config::Def* const row : kRows) {
    if (name == row->name) return row->name;
  }
  return {};
}

}  // namespace wt::cluster
