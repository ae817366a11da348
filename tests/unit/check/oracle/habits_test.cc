// A warning needs evidence that an output is made from an input, and names the client that does each thing.

#include "harness/check/oracle/habits.h"
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::habits {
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

TEST_CASE("acknowledging outside a Pulsar transaction gives a warning") {
  History history = with_pulsar(billing());
  history.commits.clear();
  ClientRequest& end = history.requests.emplace_back();
  end.pid = kService;
  end.api = "END_TXN";
  for (ClientRequest& request : history.requests)
    request.in_pulsar_transaction = request.pid == kService && request.writes();
  CHECK_THAT(find_warnings(history, infer_roles(history)).at(0),
             Catch::Contains("acknowledges orders outside them"));
  for (ClientRequest& request : history.requests) request.in_pulsar_transaction |= request.commits();
  CHECK(find_warnings(history, infer_roles(history)).empty());
}

TEST_CASE("three habits give warnings without any fault") {
  CHECK(find_warnings(billing(), infer_roles(billing())).empty());
  Script script;
  script.feed();
  script.read(kService, "orders", 0);
  script.commit(kService, "orders", 1);
  script.invoice(0).transactional = true;
  script.request(kService, "EndTxn", "");
  script.read(kTest, "invoices", 0).read_uncommitted = true;
  const std::vector<std::string> warnings = find_warnings(script.history, infer_roles(script.history));
  REQUIRE(warnings.size() == 3);
  CHECK_THAT(warnings[0], Catch::Contains("before it writes that key to invoices"));
  CHECK_THAT(warnings[1], Catch::Contains("with read_uncommitted"));
  CHECK_THAT(warnings[2], Catch::Contains("commits orders outside them"));
}

}  // namespace
}  // namespace wt::harness::oracle::test::habits
