// The invariants of share groups fire on a broken window or assignment, but not on a state that a client
// wrote.
#include <limits>
#include <string>
#include <vector>

#include "sim/kafka/groups/share/invariants.h"
#include "sim/kafka/share/invariants.h"
#include "tests/catch.h"
#include "tests/unit/invariants/violation.h"

namespace wt::kafka {
namespace {

ShareWindow::Run run_until_offset(std::int64_t last, RecordState state, std::int16_t deliveries,
                                  const std::string& owner = "") {
  return {last, state, deliveries, 0, last, {owner, 0}};
}

// The window ends behind offset 9.
std::string violated_by_runs(const ShareWindow::Runs& runs) {
  return test::violation_of([&] { check_share_runs(runs, 10); });
}

ShareWindow stored_window(std::int64_t start_offset, const std::vector<ShareState::Batch>& batches) {
  ShareState state;
  state.start_offset = start_offset;
  state.state_batches = batches;
  return ShareWindow(state);
}

TEST_CASE("a share window with a gap, an overlap or a finished first record is a finding") {
  const ShareWindow::Run head = run_until_offset(4, RecordState::available, 1);
  const ShareWindow::Run tail = run_until_offset(9, RecordState::acknowledged, 1);
  CHECK(violated_by_runs({{0, head}, {5, tail}}).empty());
  CHECK(violated_by_runs({{0, head}, {6, tail}}) == "share.window");
  CHECK(violated_by_runs({{0, head}, {4, tail}}) == "share.window");
  CHECK(violated_by_runs({{0, head}}) == "share.window");
  CHECK(violated_by_runs({{5, tail}}) == "share.start_offset");
}

TEST_CASE("a lock that does not fit its record's state is a finding") {
  CHECK(violated_by_runs({{0, run_until_offset(9, RecordState::acquired, 1, "a")}}).empty());
  CHECK(violated_by_runs({{0, run_until_offset(9, RecordState::acquired, 1)}}) == "share.lock");
  CHECK(violated_by_runs({{0, run_until_offset(9, RecordState::acquired, 0, "a")}}) == "share.lock");
  CHECK(violated_by_runs({{0, run_until_offset(9, RecordState::available, 1, "a")}}) == "share.lock");
}

TEST_CASE("a share partition that takes progress back is a finding") {
  // Offsets 2 to 4 were delivered twice and are available, and offsets 5 to 9 are accepted.
  const ShareWindow now = stored_window(2, {{2, 4, 0, 2}, {5, 9, 2, 1}});
  const auto violated_by = [&now](const ShareWindow& next) {
    return test::violation_of([&] { check_share_progress(now, next); });
  };
  CHECK(violated_by(stored_window(3, {{3, 3, 0, 3}, {4, 4, 4, 2}, {5, 9, 2, 1}})).empty());
  CHECK(violated_by(stored_window(10, {{10, 12, 0, 1}})).empty());
  CHECK(violated_by(stored_window(1, {{2, 4, 0, 2}, {5, 9, 2, 1}})) == "share.start_offset");
  CHECK(violated_by(stored_window(2, {{2, 4, 0, 1}, {5, 9, 2, 1}})) == "share.record_state");
  CHECK(violated_by(stored_window(2, {{2, 4, 0, 2}, {5, 8, 2, 1}, {9, 9, 0, 1}})) == "share.record_state");
}

TEST_CASE("a share state that a client has written violates no invariant") {
  constexpr std::int64_t kMax = std::numeric_limits<std::int64_t>::max();
  // These batches overlap, run backwards, claim a lock, and have an unknown state and a negative count.
  const std::vector<ShareState::Batch> batches = {
      {-5, 3, 1, 0}, {2, 8, 77, -4}, {9, 6, 2, 1}, {20, kMax, 4, 30'000}};
  for (const std::int64_t start_offset : {std::int64_t{-7}, std::int64_t{0}, std::int64_t{25}, kMax})
    CHECK(test::violation_of([&] { stored_window(start_offset, batches); }).empty());
}

TEST_CASE("a share group that assigns a partition without state, or leaves one out, is a finding") {
  const Uuid topic_id = Uuid::from_halves(7, 1);
  const auto violated_by = [&topic_id](const std::vector<std::int32_t>& a,
                                       const std::vector<std::int32_t>& b) {
    std::map<std::string, ShareMemberValue> members;
    members["a"].target.push_back({topic_id, a});
    members["b"].target.push_back({topic_id, b});
    return test::violation_of([&] { check_share_targets("g", members, {{topic_id, 2}}); });
  };
  CHECK(violated_by({0, 1}, {1}).empty());
  CHECK(violated_by({0, 1}, {2}) == "group.share.target");
  CHECK(violated_by({1}, {1}) == "group.share.unassigned");
}

}  // namespace
}  // namespace wt::kafka
