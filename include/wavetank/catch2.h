// Connects Catch2 to Wavetank: a failed case prints its timeline and keeps its recording, assertions fail the
// run of a campaign, and scenario files become cases. This header is optional: only a program that includes
// it needs Catch2. Include it in any source of the test program, in place of Catch2's own header.
#pragma once

#if __has_include(<catch2/catch_version_macros.hpp>)
// layers-ok: This header is optional, and no other one includes it.
#include <catch2/catch_test_case_info.hpp>
// layers-ok: This header is optional, and no other one includes it.
#include <catch2/catch_test_macros.hpp>
// layers-ok: This header is optional, and no other one includes it.
#include <catch2/catch_version_macros.hpp>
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
#include <set>
#include <string>

#include "wavetank/cluster.h"
#include "wavetank/frameworks.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

// Catch2 registers only plain functions, so a scenario's case finds its file by its own name.
inline std::string catch2_case_name;

// Catch2 wraps the lines of a message, so the commands at the end of a report are printed again for pasting.
inline std::string commands_of_report(const std::string& report) {
  std::size_t begin = report.rfind("To repeat it:");
  if (begin == std::string::npos) begin = report.rfind("To replay it:");
  return begin == std::string::npos ? "" : report.substr(begin);
}

inline void run_catch2_scenario() {
  const std::optional<Assertion> failure = scenario_failure(catch2_case_name);
#ifdef CATCH_CONFIG_PREFIX_ALL
  CATCH_INFO((failure ? failure->text : ""));
  CATCH_CHECK_FALSE(failure.has_value());
#else
  INFO((failure ? failure->text : ""));
  CHECK_FALSE(failure.has_value());
#endif
  if (failure) std::cerr << commands_of_report(failure->text);
}

inline bool register_catch2_scenarios(const std::string& folder) {
  static std::set<std::string> paths;
  for (const std::string& path : scenario_files(folder)) {
    const auto added = paths.insert(path);
    if (!added.second) continue;
#ifdef CATCH_CONFIG_PREFIX_ALL
    CATCH_REGISTER_TEST_CASE(run_catch2_scenario, *added.first, "[scenario]");
#else
    REGISTER_TEST_CASE(run_catch2_scenario, *added.first, "[scenario]");
#endif
  }
  return true;
}

inline void fail_catch2_check(const std::string& text) {
#ifdef CATCH_CONFIG_PREFIX_ALL
  CATCH_FAIL_CHECK(text);
#else
  FAIL_CHECK(text);
#endif
}

inline void fail_catch2_case(const Assertion& assertion) {
  fail_catch2_check("This assertion has failed in a job of a campaign: " + assertion.file + ":" +
                    std::to_string(assertion.line) + ": " + assertion.text);
}

inline const bool kCatch2CountsJobs = on_assertion_of_job(&fail_catch2_case);
inline const bool kCatch2PrintsAssertions = (framework_hooks().prints_assertions = true);

}  // namespace detail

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
  void testCaseStarting(const Catch::TestCaseInfo& test) override {
    Catch2Listener::testCaseStarting(test);
    detail::catch2_case_name = test.name;
    may_fail_ = test.okToFail();
    detail::begin_test_case(test.name);
  }
  // Every test case begins with a section of its own.
  void sectionStarting(const Catch::SectionInfo& section) override {
    Catch2Listener::sectionStarting(section);
    forget_destroyed_clusters();
    if (++depth_ == 1) has_ended_early_ = false;
  }
  // The case can still fail here, which it cannot in testCaseEnded().
  void sectionEnded(const Catch::SectionStats& stats) override {
    if (--depth_ == 0) {
      const std::string problem = detail::end_test_case();
      if (!problem.empty() && !has_ended_early_) detail::fail_catch2_check(problem);
    }
    Catch2Listener::sectionEnded(stats);
  }
  // Listeners run before the reporter, so the text waits until the failure has been printed. Standard error
  // keeps it out of a report in XML.
  void testCaseEnded(const Catch::TestCaseStats& stats) override {
    const bool has_failed = stats.totals.assertions.failed > 0;
    for (const detail::AssertedFailure& failure : detail::take_asserted_failures()) {
      if (has_failed)
        std::cerr << (failure.is_shown ? detail::commands_of_report(failure.report) : failure.report);
    }
    if (has_failed) keep_recordings();
    std::cerr << text_ << recordings_;
    text_.clear();
    recordings_.clear();
  }

 private:
  void take(const Catch::AssertionStats& stats) {
#if WAVETANK_CATCH2_VERSION == 3 && CATCH_VERSION_MINOR >= 3
    if (stats.assertionResult.getResultType() == Catch::ResultWas::ExplicitSkip) has_ended_early_ = true;
#endif
    if (stats.assertionResult.isOk() || detail::fail_current_run(assertion_of(stats))) return;
    has_ended_early_ = true;
    if (text_.empty()) text_ = failure_timelines();
    if (!may_fail_) keep_recordings();
  }
  void keep_recordings() {
    if (recordings_.empty()) recordings_ = detail::failure_recordings(detail::catch2_case_name);
  }
  static detail::Assertion assertion_of(const Catch::AssertionStats& stats) {
    const Catch::AssertionResult& result = stats.assertionResult;
    std::string text = result.hasExpression() ? result.getExpressionInMacro() : "failed";
    if (result.hasExpandedExpression()) text += " with " + result.getExpandedExpression();
    for (const Catch::MessageInfo& info : stats.infoMessages) text += "\n" + info.message;
    return {result.getSourceInfo().file, static_cast<int>(result.getSourceInfo().line), text, true};
  }

  std::string text_;
  std::string recordings_;
  bool may_fail_ = false;
  int depth_ = 0;
  bool has_ended_early_ = false;  // A case that has failed or skipped may not have reached its rules.
};

// An inline variable registers the listener once, however many sources include this header.
#if WAVETANK_CATCH2_VERSION == 3
inline const Catch::ListenerRegistrar<Catch2Timeline> kCatch2Timeline{"wavetank"};
#else
inline const Catch::ListenerRegistrar<Catch2Timeline> kCatch2Timeline;
#endif

}  // namespace v1
}  // namespace wavetank

// At file scope, it adds a case with the tag [scenario] for each *.textproto below a folder.
#undef WAVETANK_SCENARIOS
#define WAVETANK_SCENARIOS(folder) \
  WAVETANK_DETAIL_AT_START(::wavetank::detail::register_catch2_scenarios(folder))
