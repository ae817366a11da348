// Requires acknowledged records where the other checks of the history give up: beside a permitted loss, in a
// transaction that may hang, and in a topic that was deleted and created again.
#pragma once

#include <optional>

#include "harness/check/history/history_check.h"

namespace wt::clients {

// Takes the history as it was before excuse_losses(). It needs the readers of a scenario's judge.
void check_kept_writes(const History& history, const Audit& audit, Findings& findings);

}  // namespace wt::clients
