// A warning needs evidence that an output is made from an input, and names the client that does each thing.

#include "harness/explore/checks.h"
#include "tests/catch.h"
#include "tests/unit/explore/histories.h"

namespace wt::harness::explore::test {
namespace {

// Performs the letters in one process: r reads an order and c commits it as "reader", and t writes a
// transaction with that key as "payer".
std::vector<std::string> warnings_of(std::string_view letters, const std::string& key) {
  Script script;
  script.feed();
  std::int64_t next = 0;
  for (const char letter : letters) {
    if (letter == 'r') script.read(kService, "orders", next++);
    if (letter == 'c') script.commit(kService, "orders", next);
    if (letter == 't') script.write(kService, "payments", key, "paid").transactional = true;
    script.history.requests.back().client_id = letter == 't' ? "payer" : "reader";
  }
  return find_warnings(script.history,
                       infer_roles(script.history, {.spare = {}, .target = {"reader", "payer"}}));
}

TEST_CASE("a transaction is no reason for a warning unless it lies between a read and its commit") {
  for (const char* const letters : {"rct", "trc", "rctc", "rctrc", "rt"}) {
    INFO(letters);
    CHECK(warnings_of(letters, "other").empty());
  }
  const std::vector<std::string> warnings = warnings_of("rtc", "other");
  REQUIRE(warnings.size() == 1);
  CHECK_THAT(warnings[0],
             Catch::StartsWith("payer writes in transactions but reader commits orders outside them; if"));
}

TEST_CASE("a commit is early only if the same process later writes the key that it has read") {
  CHECK(warnings_of("trc", "k0").empty());
  CHECK_THAT(warnings_of("rct", "k0").at(1),
             Catch::StartsWith("reader commits a record of orders before payer writes that key"));
}

}  // namespace
}  // namespace wt::harness::explore::test
