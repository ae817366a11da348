// Reads any bytes as two Avro schemas, cut at the first line end. The second may refer to the first. What is
// accepted must have a stored text that is stable, and every comparison must end.
#include <cstdint>
#include <cstdlib>
#include <vector>

#include "sim/registry/avro/avro.h"
#include "sim/registry/avro/parser.h"
#include "sim/registry/avro/resolution.h"

namespace {

using namespace wt::registry;

void require(bool condition) {
  if (!condition) std::abort();
}

SchemaPtr parse_and_check(std::string_view text, const std::vector<ResolvedReference>& references) {
  const wt::StatusOr<SchemaPtr> parsed = parse_avro(text, references);
  if (!parsed.ok()) {
    require(!parsed.status().message().empty());
    return nullptr;
  }
  const wt::StatusOr<SchemaPtr> again = parse_avro((*parsed)->text(), references);
  require(again.ok() && (*again)->text() == (*parsed)->text());
  require(parse_json((*parsed)->normalized_text(), {.max_size_bytes = SIZE_MAX}).ok());
  return *parsed;
}

void check_outcome(const wt::StatusOr<std::vector<Incompatibility>>& outcome) {
  if (!outcome.ok()) return require(outcome.status().code() == wt::StatusCode::kResourceExhausted);
  for (const Incompatibility& found : *outcome) require(!found.rule.empty() && !found.message.empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t length) {
  const std::string_view all(reinterpret_cast<const char*>(data), length);
  const std::string_view first_text = all.substr(0, all.find('\n'));
  const std::string_view second_text = all.substr(first_text.size());
  const SchemaPtr first = parse_and_check(first_text, {});
  if (first == nullptr) return 0;
  SchemaPtr second = parse_and_check(second_text, {});
  if (second == nullptr) second = parse_and_check(second_text, {{"first", first}});
  if (second == nullptr) return 0;
  check_outcome(first->check_reads(*second));
  check_outcome(second->check_reads(*first));

  const auto one = avro::parse_definition(first_text, avro::Dialect::pulsar);
  const auto other = avro::parse_definition(second_text, avro::Dialect::pulsar);
  require(one.ok() || !first->check_as_new().ok());
  if (!one.ok() || !other.ok()) return 0;
  require(avro::is_equal(*one, *other) == avro::is_equal(*other, *one));
  check_outcome(avro::resolve_for_pulsar(*one, *other));
  check_outcome(avro::resolve_for_pulsar(*other, *one));
  return 0;
}
