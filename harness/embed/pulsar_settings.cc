#include "harness/embed/pulsar_settings.h"

#include "sim/cluster/option_table.h"

namespace wt::harness {

StatusOr<bool> apply_pulsar_setting(SessionOptions& options, const std::string& key,
                                    const std::string& value) {
  return cluster::take_file_config(options.cluster, key, value);
}

}  // namespace wt::harness
