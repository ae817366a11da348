// Requires acknowledged records where the other checks of the history give up: beside a permitted loss, in a
// transaction that may hang, and in a topic that was deleted or that others have written.
#pragma once

#include <optional>

#include "harness/check/history/history_check.h"

namespace wt::clients {

// Takes the history as it was before excuse_losses(). It needs the readers of a scenario's judge.
std::optional<Anomaly> find_unkept_write(const History& history, const Audit& audit);

// Whether the topic of a write has stayed the same one since the write began.
bool is_in_present_topic(const History::Write& write, const Audit& audit);

}  // namespace wt::clients
