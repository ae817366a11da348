// Invariants of a share group's records on the partition's leader.
//
// Clients can store any state at the share coordinator, but a window that is loaded from it satisfies these.
#pragma once

#include <cstdint>

#include "sim/kafka/share/window.h"

namespace wt::kafka {

// Checks that the runs cover the window without a gap or an overlap, that the start offset has passed all
// finished records, and that exactly the acquired records have a lock, whose delivery has been counted.
void check_share_runs(const ShareWindow::Runs& runs, std::int64_t end_offset);

// Checks that the start offset and the delivery counts never go back, and that a finished record stays so.
void check_share_progress(const ShareWindow& now, const ShareWindow& next);

}  // namespace wt::kafka
