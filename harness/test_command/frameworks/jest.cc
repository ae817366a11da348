// Jest and Vitest, of which only the summary is known.
#include "harness/test_command/frameworks/framework.h"

namespace wt::harness::launch {
namespace {

class Jest final : public Framework {
 public:
  Jest() : Framework({.name = "Jest"}) {}

  // Jest shows a retry only with logErrorsBeforeRetry, and Vitest never.
  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return summary.reader_of({.counts = R"(^ *Tests:? +\d+ (passed|skipped|todo))",
                              .passed = R"((\d+) passed)",
                              .skipped = R"((\d+) skipped)",
                              .failure = R"(^ *(Tests:?|Test Suites:|Test Files) +[1-9]\d* failed)",
                              .failed_test = R"(^ *LOGGING RETRY ERRORS +(.+)$)"});
  }
};

}  // namespace

const Framework& jest_framework() {
  static const Jest kFramework;
  return kFramework;
}

}  // namespace wt::harness::launch
