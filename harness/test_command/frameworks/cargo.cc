// Rust's test programs, of which only the summary is known.
#include "harness/test_command/frameworks/framework.h"

namespace wt::harness::launch {
namespace {

class CargoTest final : public Framework {
 public:
  CargoTest() : Framework({.name = "Cargo"}) {}

  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return summary.reader_of({.counts = "^test result: ",
                              .passed = R"((\d+) passed)",
                              .skipped = R"((\d+) ignored)",
                              .failure = "^test result: FAILED",
                              .failed_test = R"(^test (\S+) \.\.\. FAILED$)"});
  }
};

}  // namespace

const Framework& cargo_framework() {
  static const CargoTest kFramework;
  return kFramework;
}

}  // namespace wt::harness::launch
