// The symbols of the configs that have an effect, such as config::topic::kRetentionMs. tests/source checks
// that code refers to each. Only sources include this header, so that a new row recompiles little.
#pragma once

#include "sim/config/def.h"

#define WT_SUBJECT(effect, title)
// NOLINTNEXTLINE(bugprone-macro-parentheses): The symbol is a name that is being declared.
#define WT_CONFIG(symbol, def, ...) inline constexpr Row<(def).type> symbol{def};

namespace wt::config::broker {
#include "sim/config/broker_rows.inc"

// Kafka has no such config. It is the first epoch of a producer with a new transactional id.
WT_CONFIG(kFirstProducerEpoch, broker_def(Type::short_integer, "wavetank.first.producer.epoch", "0")
                                   .of_coordinators()
                                   .own_limits(0, 32'766))
// Kafka has no such config either. It opens the controllers' ports, and is the port of the first one.
WT_CONFIG(kControllerPort, broker_def(Type::integer, "wavetank.controller.port").own_limits(0, 65'535))
// With this config of Wavetank's own, FindCoordinator waits for the topic that it has caused to be created.
WT_CONFIG(kAwaitCoordinators, broker_def(Type::boolean, "wavetank.await.coordinators", "false"))
}  // namespace wt::config::broker

namespace wt::config::topic {
#include "sim/config/topic_rows.inc"
}

namespace wt::config::group {
#include "sim/config/group_rows.inc"
}

namespace wt::config::client_metrics {
#include "sim/config/client_metrics_rows.inc"
}

#undef WT_CONFIG
#undef WT_SUBJECT
