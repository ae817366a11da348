// Settings of the coordinator and of one group: the broker's, overridden by what is set on the group.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/config/resource.h"
#include "sim/kafka/groups/options.h"
#include "sim/kafka/profiles/release_profile.h"
#include "sim/kernel/status.h"

namespace wt::kafka {

GroupSettings group_settings(const controller::MetadataImage& image, std::int32_t broker,
                             const GroupSettings& defaults, std::string_view group);

// The defaults of a release that does otherwise than the newest.
void apply_switches(const Switches& switches, GroupSettings& settings);

// The offsets topic has `copies` replicas unless the file says otherwise.
GroupCoordinatorOptions coordinator_options(const config::Map& file, const Switches& switches,
                                            std::int16_t copies);

// ClusterOptions::group_configs keeps each value as a number. A migration policy is the number of its
// MigrationPolicy, and a list of protocols is kClassicProtocol and the like as bits.
StatusOr<std::int64_t> group_config_number(const config::Def& def, std::string_view text);
std::string group_config_text(std::string_view name, std::int64_t number);
std::optional<std::int64_t> migration_policy(std::string_view word);
// Returns nothing for a list that names something twice or something unknown, or that lacks `classic`.
std::optional<std::int64_t> rebalance_protocols(std::string_view list);

}  // namespace wt::kafka
