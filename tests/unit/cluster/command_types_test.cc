// Reading, validating and writing the types of control commands.

#include "sim/cluster/commands/shorthands.h"
#include "tests/catch.h"

namespace command_types_test {

using namespace wt;
using namespace wt::cluster;
using namespace wt::cluster::commands;

namespace {

struct Line {
  std::string item;
  std::int32_t amount = 1;

  void describe(Table& table) {
    table.name("Line");
    table.field("item", item, "What is ordered.").required().one_of({"tea", "milk"});
    table.field("amount", amount, "How much.").between(1, 9);
  }
};

struct Order {
  std::vector<Line> lines;
  std::optional<std::string> note;
  Map<Nullable<std::int64_t>> extras;
  std::int64_t wait_us = 0;

  void describe(Table& table) {
    table.name("Order");
    table.field("lines", lines, "The lines.").required().between(1, 2);
    table.field("note", note, "A note.").not_empty();
    table.field("extras", extras, "Some extras.");
    table.field("wait_us", wait_us, "The wait.").at_least(0);
    table.shorthand<Decimal>(
        "wait_ms", "wait_us",
        [](const json::value& value, json::object& out) {
          return expand_milliseconds("wait_ms", value, "wait_us", out);
        },
        "The wait.");
  }
};

// Returns the order as it is written after it was read, or the error message.
std::string read_and_written(const char* text) {
  const StatusOr<json::object> fields = expand_shorthands(type_of<Order>(), json::parse(text).as_object());
  if (!fields.ok()) return std::string(message_of(fields.status()));
  const StatusOr<Order> order = read<Order>(*fields);
  CHECK(validate(type_of<Order>(), *fields) == order.status());
  return order.ok() ? json::serialize(write(*order)) : std::string(message_of(order.status()));
}

}  // namespace

TEST_CASE("a request gets its defaults, and a map keeps its order") {
  CHECK(read_and_written(R"({"wait_ms":1.5,"extras":{"z":1,"a":null},"lines":[{"item":"tea"}]})") ==
        R"({"lines":[{"item":"tea","amount":1}],"extras":{"z":1,"a":null},"wait_us":1500})");
}

TEST_CASE("a wrong request is rejected with the path of the field") {
  const std::pair<const char*, const char*> rows[] = {
      {R"({})", "The field 'lines' is missing."},
      {R"({"lines":[]})", "The field 'lines' is empty."},
      {R"({"lines":[{},{},{}]})", "The field 'lines' may have at most 2 items."},
      {R"({"lines":[{"item":"tea"},7]})", "The field 'lines[1]' must be an object."},
      {R"({"lines":[{"item":"ale"}]})", "The field 'lines[0].item' must be one of tea, milk."},
      {R"({"lines":[{"item":"tea","amount":10}]})", "The field 'lines[0].amount' must be between 1 and 9."},
      {R"({"lines":[{"item":"tea","amount":1.0}]})", "The field 'lines[0].amount' must be a whole number."},
      {R"({"lines":[{"size":1}]})", "There is no field 'lines[0].size' here. The fields are item, amount."},
      {R"({"note":null})", "The field 'note' must be a string."},
      {R"({"note":""})", "The field 'note' is empty."},
      {R"({"extras":{"a":"1"}})", "The field 'extras.a' must be a whole number."},
      {R"({"wait_us":-1})", "The field 'wait_us' must be at least 0."},
      {R"({"wait_ms":"1"})", "The field 'wait_ms' must be a number."},
      {R"({"wait_us":1,"wait_ms":1})", "The fields 'wait_us' and 'wait_ms' exclude each other."},
  };
  for (const auto& [request, message] : rows) CHECK(read_and_written(request) == message);
}

TEST_CASE("a number with a fraction is scaled without floating point") {
  const auto millionths = [](const char* text) {
    return scaled(json::parse(text), 6, 2'000'000).value_or(-1);
  };
  CHECK(millionths("0.25") == 250'000);
  CHECK(millionths("2") == 2'000'000);
  CHECK(millionths("0.1234564") == 123'456);
  CHECK(millionths("0.1234566") == 123'457);
  CHECK(millionths("6e-7") == 1);
  CHECK(millionths("1e-300") == 0);
  CHECK(millionths("-0.0") == 0);
  CHECK(millionths("2.000001") == -1);
  CHECK(millionths("1e300") == -1);
  CHECK(millionths("18446744073709551615") == -1);
  CHECK(millionths("-0.5") == -1);
}

}  // namespace command_types_test
