// Python's unittest, of which only the summary is known.
#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "harness/test_command/frameworks/framework.h"

namespace wt::harness::launch {
namespace {

// The tests that "ran" include the skipped ones, but no class or module whose set-up has skipped.
class Unittest final : public Framework {
 public:
  Unittest() : Framework({.name = "unittest"}) {}

  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return [&summary, marks = std::int64_t{0}, skipped_classes = std::int64_t{0},
            failures =
                summary.reader_of({.failure = R"(^FAILED \((failures|errors)=)",
                                   .failed_test = R"(^(?:FAIL|ERROR): (\w+ \(\w+(?:\.[A-Za-z_]\w*)+\)))"})](
               const std::string& line) mutable {
      static const RE2 kMarks("[.sx]*s[.sx]*");
      static const RE2 kSkippedClass(R"(^(setUp(Class|Module) .* )?skipped ['"])");
      static const RE2 kRan(R"(Ran (\d+) tests? in [\d.]+s)");
      static const RE2 kSkips(R"(^OK \(skipped=(\d+))");
      failures(line);
      if (RE2::FullMatch(line, kMarks)) marks = std::ssize(line);
      if (RE2::PartialMatch(line, kSkippedClass)) ++skipped_classes;
      if (int count = 0; RE2::FullMatch(line, kRan, &count)) {
        summary.add(count, 0);
        skipped_classes += std::max<std::int64_t>(0, std::exchange(marks, 0) - count);
      } else if (RE2::PartialMatch(line, kSkips, &count)) {
        summary.add(std::min<std::int64_t>(0, std::exchange(skipped_classes, 0) - count), count);
      }
    };
  }
};

}  // namespace

const Framework& unittest_framework() {
  static const Unittest kFramework;
  return kFramework;
}

}  // namespace wt::harness::launch
