// Any bytes as a file of promises. One that is refused must name its line and add nothing. One that is taken
// must print as a text that means the same, and must be applicable to records.
#include <cstdio>
#include <cstdlib>

#include "tests/unit/check/oracle/histories.h"

namespace {

using namespace wt::harness::oracle;

void require(bool condition, const std::string& detail) {
  if (condition) return;
  std::fprintf(stderr, "%s\n", detail.c_str());
  std::abort();
}

Observation varied_records() {
  test::Script script;
  script.history = test::billing();
  for (const char* value :
       {R"({"all":[{"all":[1,2]},[]],"text":"a b"})", "two words", "\x01\x02\x03\xff", ""})
    script.write(test::kService, "invoices", "k", value).headers = {{"a", value}};
  return {.history = script.history};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  Promises promises;
  if (const wt::Status read = promises.add_text({reinterpret_cast<const char*>(data), size}, "file");
      !read.ok()) {
    require(wt::message_of(read).starts_with("file: Line ") && promises.all.empty(), read.ToString());
    return 0;
  }
  for (const Promise& promise : promises.all) {
    Promises again;
    require(again.add_text(promise.text(), "printed").ok() && again.all.size() == 1 &&
                again.all[0].text() == promise.text(),
            promise.text());
  }
  static const Observation kRun = varied_records();
  const Baseline baseline = measure({{kRun}}, promises);
  require(unmatched_promises(baseline).ok(), "a promise from a file is taken for an option");
  const Verdict verdict = judge(baseline, kRun, {}).verdict;
  require(!is_failure(verdict.kind), verdict.sentence);
  return 0;
}
