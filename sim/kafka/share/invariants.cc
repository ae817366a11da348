#include "sim/kafka/share/invariants.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/kernel/finding.h"

namespace wt::kafka {

void check_share_runs(const ShareWindow::Runs& runs, std::int64_t end_offset) {
  if (runs.empty()) return;
  std::int64_t expected = runs.begin()->first;
  WT_INVARIANT(!is_finished(runs.begin()->second.state), "share.start_offset",
               absl::StrCat("the start offset stays at the finished record ", expected));
  for (const auto& [first, run] : runs) {
    WT_INVARIANT(
        first == expected && first <= run.last_offset, "share.window",
        absl::StrCat("the records ", first, " to ", run.last_offset, " stand where ", expected, " should"));
    const bool is_locked = !run.lock.member.empty();
    WT_INVARIANT(is_locked == (run.state == RecordState::acquired) && (!is_locked || run.delivery_count > 0),
                 "share.lock",
                 absl::StrCat("record ", first, " has the state ", static_cast<int>(run.state),
                              ", the owner '", run.lock.member, "' and ", run.delivery_count, " deliveries"));
    expected = run.last_offset + 1;
  }
  WT_INVARIANT(expected == end_offset, "share.window",
               absl::StrCat("the records end at ", expected, " in a window that ends at ", end_offset));
}

void check_share_progress(const ShareWindow& now, const ShareWindow& next) {
  WT_INVARIANT(
      next.start_offset() >= now.start_offset(), "share.start_offset",
      absl::StrCat("the start offset goes back from ", now.start_offset(), " to ", next.start_offset()));
  auto before = now.runs().begin();
  auto after = next.runs().begin();
  while (before != now.runs().end() && after != next.runs().end()) {
    const ShareWindow::Run& old_run = before->second;
    const ShareWindow::Run& new_run = after->second;
    const std::int64_t first = std::max(before->first, after->first);
    const std::int64_t last = std::min(old_run.last_offset, new_run.last_offset);
    const bool moves_on = new_run.delivery_count >= old_run.delivery_count &&
                          (!is_finished(old_run.state) || new_run.state == old_run.state);
    WT_INVARIANT(first > last || moves_on, "share.record_state",
                 absl::StrCat("record ", first, " loses a delivery or changes after it was finished"));
    if (old_run.last_offset == last) ++before;
    if (new_run.last_offset == last) ++after;
  }
}

}  // namespace wt::kafka
