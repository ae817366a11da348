// Takes out of a history what the permitted losses of replicated logs explain, so that the rest can be
// judged.
#pragma once

#include "sim/clients/history_check.h"

namespace wt::clients {

// Whether a log has lost records that had been below its high watermark.
bool has_committed_loss(const Audit& audit);

// A write with acks=1 may vanish in any lost range. Other writes, and reads, may vanish only where committed
// records were lost. After such a loss, groups and transactions are not judged, because their offsets may go
// back and their markers may be gone.
void excuse_losses(History& history, Audit& audit);

}  // namespace wt::clients
