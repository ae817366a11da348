// Prints the timeline of the running clusters below the first failure of each Catch2 test case. This header
// is optional: only a program that includes it needs Catch2. Include it in any source of the test program,
// in place of Catch2's own header.
#pragma once

#if __has_include(<catch2/catch_version_macros.hpp>)
// layers-ok: This header is optional, and no other one includes it.
#include <catch2/catch_test_macros.hpp>
// layers-ok: This header is optional, and no other one includes it.
#include <catch2/reporters/catch_reporter_event_listener.hpp>
// layers-ok: This header is optional, and no other one includes it.
#include <catch2/reporters/catch_reporter_registrars.hpp>
#define WAVETANK_CATCH2_VERSION 3
#else
#ifndef CATCH_CONFIG_EXTERNAL_INTERFACES
#define CATCH_CONFIG_EXTERNAL_INTERFACES
#endif
// layers-ok: This header is optional, and no other one includes it.
#include <catch2/catch.hpp>
#define WAVETANK_CATCH2_VERSION 2
#endif

#include <iostream>
#include <string>

#include "wavetank/cluster.h"

namespace wavetank {
inline namespace v1 {

#if WAVETANK_CATCH2_VERSION == 3
using Catch2Listener = Catch::EventListenerBase;
#else
using Catch2Listener = Catch::TestEventListenerBase;
#endif

class Catch2Timeline : public Catch2Listener {
 public:
  using Catch2Listener::Catch2Listener;

#if WAVETANK_CATCH2_VERSION == 3
  void assertionEnded(const Catch::AssertionStats& stats) override {
    take(stats);
  }
#else
  bool assertionEnded(const Catch::AssertionStats& stats) override {
    take(stats);
    return true;
  }
#endif
  // Every test case begins with a section of its own.
  void sectionStarting(const Catch::SectionInfo& section) override {
    Catch2Listener::sectionStarting(section);
    forget_destroyed_clusters();
  }
  // Listeners run before the reporter, so the text waits until the failure has been printed. Standard error
  // keeps it out of a report in XML.
  void testCaseEnded(const Catch::TestCaseStats& /*stats*/) override {
    std::cerr << text_;
    text_.clear();
  }

 private:
  void take(const Catch::AssertionStats& stats) {
    if (!stats.assertionResult.isOk() && text_.empty()) text_ = failure_timelines();
  }

  std::string text_;
};

// An inline variable registers the listener once, however many sources include this header.
#if WAVETANK_CATCH2_VERSION == 3
inline const Catch::ListenerRegistrar<Catch2Timeline> kCatch2Timeline{"wavetank"};
#else
inline const Catch::ListenerRegistrar<Catch2Timeline> kCatch2Timeline;
#endif

}  // namespace v1
}  // namespace wavetank
