#include "harness/frozen/skip/jumps.h"

#include <rapidcheck.h>

#include <algorithm>

#include "tests/catch.h"

namespace wt::harness::skip {
namespace {

constexpr TimeNs kNow_ns = kHour_ns;

Wait wait_for(DurationNs duration_ns, bool spins = false) {
  return {0, 1, 1, kNow_ns + duration_ns, false, spins};
}

DurationNs jump_ns(const std::vector<Wait>& waits, TimeNs own_deadline_ns = kNever_ns) {
  return plan_jump(waits, kNow_ns, own_deadline_ns).by_ns;
}

TEST_CASE("a jump leads to the earliest deadline, which may be the supervisor's") {
  CHECK(jump_ns({wait_for(kMinute_ns), wait_for(3 * kMillisecond_ns)}) == 3 * kMillisecond_ns);
  CHECK(jump_ns({wait_for(kMinute_ns)}, kNow_ns + kSecond_ns) == kSecond_ns);
}

TEST_CASE("nothing is skipped while a wait is due or all are without end") {
  CHECK(jump_ns({wait_for(kMinute_ns), wait_for(0, true)}) == 0);
  CHECK(jump_ns({wait_for(kMinute_ns)}, kNow_ns - 1) == 0);
  CHECK(jump_ns({}) == 0);
  CHECK(jump_ns({wait_for(kFarthestDeadline_ns + 1)}) == 0);
}

TEST_CASE("a spinning wait is overrun up to its slack or the next other deadline") {
  const Wait spinning = wait_for(kMillisecond_ns, true);
  CHECK(jump_ns({spinning, wait_for(kMinute_ns)}) == kMillisecond_ns + kSpinSlack_ns);
  CHECK(jump_ns({spinning, wait_for(7 * kMillisecond_ns)}) == 7 * kMillisecond_ns);
}

TEST_CASE("only stale waits need the supervisor to wake up") {
  std::vector<Wait> waits = {wait_for(1), wait_for(-5), wait_for(9), wait_for(5)};
  CHECK(next_stale_deadline(waits, kNow_ns) == kNever_ns);
  waits[1].is_stale = waits[2].is_stale = waits[3].is_stale = true;
  CHECK(next_stale_deadline(waits, kNow_ns) == kNow_ns + 5);
}

TEST_CASE("no jump passes a deadline in silence, and every jump ends a wait") {
  CHECK(rc::check([](const std::vector<std::pair<std::uint8_t, bool>>& drawn) {
    std::vector<Wait> waits;
    waits.reserve(drawn.size());
    for (const auto& [duration_ms, spins] : drawn) waits.push_back(wait_for(from_ms(duration_ms + 1), spins));
    const Jump jump = plan_jump(waits, kNow_ns, kNever_ns);
    const TimeNs reached_ns = kNow_ns + jump.by_ns;
    bool is_any_late = false;
    for (const Wait& wait : waits) {
      RC_ASSERT(reached_ns - wait.deadline_ns <= (wait.spins ? kSpinSlack_ns : 0));
      is_any_late = is_any_late || reached_ns > wait.deadline_ns;
    }
    RC_ASSERT(jump.overrun.has_value() == is_any_late);
    if (jump.overrun) RC_ASSERT(jump.overrun->spins);
    const auto is_due = [reached_ns](const Wait& wait) { return wait.deadline_ns <= reached_ns; };
    RC_ASSERT(std::any_of(waits.begin(), waits.end(), is_due) == !waits.empty());
  }));
}

}  // namespace
}  // namespace wt::harness::skip
