#include "sim/ledgers/invariants.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/kernel/finding.h"

namespace wt::ledgers {
namespace {

std::int32_t distinct_bookies(const LedgerOptions& options, const std::vector<NodeId>& nodes) {
  std::int32_t count = 0;
  for (std::int32_t i = 0; i < options.bookies; ++i) {
    const auto bookie = static_cast<NodeId>(options.first_bookie + static_cast<NodeId>(i));
    if (std::ranges::find(nodes, bookie) != nodes.end()) ++count;
  }
  return count;
}

}  // namespace

void check_bookie_order(const LedgerOptions& options, const std::vector<NodeId>& order) {
  const std::int32_t known = distinct_bookies(options, order);
  WT_INVARIANT(known == options.bookies && std::cmp_equal(order.size(), known), "ledgers.bookies",
               absl::StrCat("a client tries ", known, " of ", options.bookies, " bookies in ", order.size(),
                            " attempts"));
}

void check_durable_entry(const LedgerOptions& options, const std::vector<NodeId>& acknowledged) {
  const std::int32_t copies = distinct_bookies(options, acknowledged);
  WT_INVARIANT(copies >= options.ack_quorum, "ledgers.ack_quorum",
               absl::StrCat("an entry counts as durable on ", copies, " bookies, and the ack quorum is ",
                            options.ack_quorum));
  WT_INVARIANT(std::cmp_less_equal(acknowledged.size(), options.write_quorum), "ledgers.write_quorum",
               absl::StrCat("an entry has ", acknowledged.size(), " copies, and the write quorum is ",
                            options.write_quorum));
}

}  // namespace wt::ledgers
