// Prints the timeline of the running clusters below the first failure of each GoogleTest test. Include this
// header in any source of the test program. It is optional: only a program that includes it needs GoogleTest.
#pragma once

// layers-ok: This header is optional, and no other one includes it.
#include <gtest/gtest.h>

#include <atomic>
#include <cstdio>

#include "wavetank/cluster.h"

namespace wavetank {
inline namespace v1 {

class GoogleTestTimeline : public ::testing::EmptyTestEventListener {
 public:
  void OnTestStart(const ::testing::TestInfo& /*test*/) override { start_afresh(); }
  // The set-up and the tear-down of a suite can fail between two tests.
  void OnTestEnd(const ::testing::TestInfo& /*test*/) override { start_afresh(); }
  void OnTestPartResult(const ::testing::TestPartResult& result) override {
    if (!result.failed() || printed_) return;
    const std::string text = failure_timelines();
    printed_ = !text.empty();
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
  }

 private:
  void start_afresh() {
    printed_ = false;
    forget_destroyed_clusters();
  }

  std::atomic<bool> printed_{false};
};

// GoogleTest owns the listener. An inline variable adds it once, however many sources include this header.
inline const bool kGoogleTestTimelineIsAdded =
    (::testing::UnitTest::GetInstance()->listeners().Append(new GoogleTestTimeline), true);

}  // namespace v1
}  // namespace wavetank
