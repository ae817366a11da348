#include "sim/registry/avro/avro.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/registry/avro/parser.h"
#include "sim/registry/avro/printer.h"
#include "sim/registry/avro/resolution.h"

namespace wt::registry {
namespace {

class AvroSchema final : public Schema {
 public:
  AvroSchema(avro::Definition parsed, std::string stored_text)
      : definition_(std::move(parsed)), text_(std::move(stored_text)) {}

  const avro::Definition& definition() const { return definition_; }

  SchemaType type() const override { return SchemaType::avro; }
  const std::string& text() const override { return text_; }

  // The normalized text is nested exactly as deeply as the stored one, so printing it cannot fail.
  std::string normalized_text() const override {
    return avro::print_definition(definition_, avro::Form::normalized).value_or(text_);
  }

  std::optional<std::string> formatted_text(std::string_view format) const override {
    if (format != "resolved") return std::nullopt;
    StatusOr<std::string> resolved = avro::print_definition(definition_, avro::Form::resolved);
    if (!resolved.ok()) return std::nullopt;
    return std::move(*resolved);
  }

  StatusOr<std::vector<Incompatibility>> check_reads(const Schema& writer) const override {
    if (writer.type() != SchemaType::avro)
      return make_status(StatusCode::kInvalidArgument, "The writer's schema is not an Avro schema.");
    return avro::resolve_for_registry(definition_, static_cast<const AvroSchema&>(writer).definition());
  }

 private:
  avro::Definition definition_;
  std::string text_;
};

}  // namespace

StatusOr<SchemaPtr> parse_avro(std::string_view text, std::span<const ResolvedReference> references) {
  std::vector<const avro::Definition*> imports;
  for (const ResolvedReference& reference : references) {
    if (reference.schema->type() != SchemaType::avro) {
      return make_status(StatusCode::kInvalidArgument,
                         "The reference " + avro::in_quotes(reference.name) + " is not an Avro schema.");
    }
    imports.push_back(&static_cast<const AvroSchema&>(*reference.schema).definition());
  }
  StatusOr<avro::Definition> parsed = avro::parse_definition(text, avro::Dialect::registry, imports);
  if (!parsed.ok()) return parsed.status();
  const StatusOr<std::string> printed = avro::print_definition(*parsed, avro::Form::stored);
  if (!printed.ok()) return printed.status();
  // The registry parses the stored text after a restart, and must find the same schema as now. The texts can
  // differ in meaning, because Avro prints the alias ".a" as "a".
  if (*printed != text) parsed = avro::parse_definition(*printed, avro::Dialect::registry, imports);
  if (!parsed.ok()) return parsed.status();
  return SchemaPtr(std::make_shared<const AvroSchema>(std::move(*parsed), *printed));
}

}  // namespace wt::registry
