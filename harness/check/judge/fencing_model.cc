// Pulsar's counterpart of a producer epoch: once a producer has a partition for itself, its predecessors
// store nothing more, and an exclusive one never comes back.
#include <algorithm>

#include "harness/check/judge/final_logs.h"
#include "harness/check/judge/models.h"

namespace wt::harness::scenario {
namespace {

using clients::History;

void check_successor(const History& history, const History::Attachment& successor,
                     const clients::Audit& audit, clients::Findings& findings) {
  for (const History::Write& write : history.writes) {
    // The receipt of a duplicate has no id.
    if (write.place != successor.place || write.client == successor.client ||
        write.begun < successor.confirmed || write.fate != clients::Fate::done || write.id.first < 0 ||
        audit.is_deleted_at(write.place.first, write.ended))
      continue;
    const auto has_come_back = [&](const History::Attachment& one) {
      return one.client == write.client && one.place == write.place && one.confirmed > successor.asked &&
             one.asked < write.ended &&
             (!one.exclusive_epoch || one.exclusive_epoch > successor.exclusive_epoch);
    };
    if (std::ranges::any_of(history.attachments, has_come_back)) continue;
    findings.add(clients::AnomalyKind::unfenced, {write.place, write.ended},
                 absl::StrCat("'", history.clients[write.client].name, "' has written '", write.value,
                              "' to ", partition_text(write.place), " after '",
                              history.clients[successor.client].name, "' had got exclusive access."));
  }
}

}  // namespace

void check_fencing(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  for (const History::Attachment& one : history.attachments) {
    if (one.exclusive_epoch) check_successor(history, one, audit, findings);
  }
}

}  // namespace wt::harness::scenario
