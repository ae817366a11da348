// The text of promises, and the options that stand for one.
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::promise_text {
namespace {

std::string error_of(const std::string& text) {
  Promises promises;
  const Status read = promises.add_text(text, "shop.txtpb");
  CHECK((read.ok() || promises.all.empty()));
  return std::string(message_of(read));
}

TEST_CASE("promises are textproto with comments, lists and either kind of quotes") {
  const Promises promises = promised(
      "\xEF\xBB\xBF# The shop's promises\r\n"
      "promise { topic: 'in' \"voices\" varies: [\"value#2\", 'headers.a'] varies: 'key' }  # a { comment\n"
      "promise: { id: 'value.n', latest: 'key'; items: 'value.all[]' dead_letters: true exactly_once: false "
      "},\n"
      "promise { topic: 'logs-*' ignore: true allow: WRONG_VALUE allow: aborted-read }\n"
      "promise { allow: 'untried' }");
  REQUIRE(promises.all.size() == 3);
  CHECK(promises.all[0].text() ==
        R"(promise { topic: "invoices" varies: "value#2" varies: "headers.a" varies: "key" })");
  CHECK(promises.all[1].text() ==
        R"(promise { items: "value.all" id: "value.n" latest: "key" dead_letters: true })");
  CHECK(promises.allows(VerdictKind::aborted_read, "logs-7"));
  CHECK_FALSE(promises.allows(VerdictKind::wrong_value, "invoices"));
  CHECK_FALSE(promises.allows(VerdictKind::wrong_value));
  CHECK(promises.allows_untried);
  CHECK(promises.about("invoices").ids.size() == 1);
  CHECK(promised("# nothing yet").all.empty());
}

TEST_CASE("a bad promise gets its file, its line and a remedy") {
  const auto [text, words] = GENERATE(table<std::string, std::string>({
      {"promise {\n vary: 'value' }", "Line 3, column 2: 'vary' is not a word of a promise."},
      {"promise { Latest: 'key' }", "Did you mean 'latest'?"},
      {"promise { varies: 'attempt' }",
       R"(Line 2, column 19: this names no part of a record; write it like "key")"},
      {"promise { varies: 'value@7-3' }", "names no part"},
      {"promise { varies: value.id }", "expected a part in quotes"},
      {"promise { topic: 'a' }", "the promise says nothing"},
      {"promise { topic: '' id: 'key' }", "the topic is empty"},
      {"promise { ignore: true }", "ignore needs a topic"},
      {"promise { topic: 'a' topic: 'b' id: 'key' }", "topic is given twice"},
      {"promise { exactly_once: yes }", "expected true or false"},
      {"promise { allow: 'passed' }", "'passed' is none of lost"},
      {"promise { topic: 'a' allow: 'stuck' }", "stuck takes no topic"},
      {"promise { id: 'key'", "expected '}'"},
      {"promise { id: “key” }", "Use straight quotes."},
      {"promise { id: 'key }", "the string is not closed"},
      {R"({"topic": "a"})", "expected promise {"},
  }));
  const std::string error = error_of("promise { id: 'key' }\n" + text);
  CHECK_THAT(error, Catch::StartsWith("shop.txtpb: Line ") && Catch::Contains(words));
}

TEST_CASE("--allow and --exactly-once are promises") {
  Promises promises;
  for (const char* entry : {"duplicate:out", "stuck", "blind-check"}) CHECK(promises.add_allowed(entry).ok());
  for (const char* entry : {"passed", "stuck:out", "nonsense"}) CHECK_FALSE(promises.add_allowed(entry).ok());
  promises.add_exactly_once("out");
  CHECK(promises.about("out").text() ==
        R"(promise { topic: "out" exactly_once: true allow: "duplicate" allow: "stuck" })");
  CHECK(promises.allows_blind_check);
  CHECK_FALSE(promises.allows(VerdictKind::duplicate, "in"));
}

}  // namespace
}  // namespace wt::harness::oracle::test::promise_text
