// Wavetank's header for Catch2 changes every campaign of its program, so this case has a program of its own.
#include <wavetank/catch2.h>

#include <cstdio>

#include "tests/search/own_code/reader.h"

namespace wt::test {

namespace sim = wavetank::sim;

// Catch2 counts this failure, so test_programs.py runs it.
TEST_CASE("asserts in a known stall") {
  const sim::Result result = sim::Campaign().run_with([](sim::Run& run) { CHECK(reads_an_order(run)); },
                                                      {{"retriable error to OffsetFetch #1"}});
  std::printf("ok: %d\n%s", static_cast<int>(result.ok()), result.report().c_str());
}

}  // namespace wt::test
