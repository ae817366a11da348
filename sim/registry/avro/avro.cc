#include "sim/registry/avro/avro.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/registry/avro/parser.h"
#include "sim/registry/avro/printer.h"
#include "sim/registry/avro/resolution.h"
#include "sim/registry/avro/values.h"

namespace wt::registry {
namespace {

class AvroSchema final : public Schema {
 public:
  AvroSchema(avro::Definition parsed, std::string stored_text, std::span<const ResolvedReference> imported)
      : Schema(imported),
        definition_(std::make_shared<const avro::Definition>(std::move(parsed))),
        text_(std::move(stored_text)) {}

  const avro::Definition& definition() const { return *definition_; }

  SchemaType type() const override { return SchemaType::avro; }
  const std::string& text() const override { return text_; }

  // The normalized text is nested exactly as deeply as the stored one, so printing it cannot fail.
  std::string normalized_text() const override {
    return avro::print_definition(definition(), avro::Form::normalized).value_or(text_);
  }

  // If the spelled-out schema is nested too deeply, no request can contain it, and the stored text will do.
  std::string identity_text() const override {
    return avro::print_definition(*whole(), avro::Form::sorted).value_or(text_);
  }

  std::optional<std::string> formatted_text(std::string_view format) const override {
    if (format != "resolved") return std::nullopt;
    StatusOr<std::string> resolved = avro::print_definition(*whole(), avro::Form::stored);
    if (!resolved.ok()) return std::nullopt;
    return std::move(*resolved);
  }

  StatusOr<std::vector<Incompatibility>> check_reads(const Schema& writer) const override {
    if (writer.type() != SchemaType::avro)
      return make_status(StatusCode::kInvalidArgument, "The writer's schema is not an Avro schema.");
    return avro::resolve_for_registry(*whole(), *static_cast<const AvroSchema&>(writer).whole());
  }

  Status check_as_new() const override { return definition().error_as_new; }

  // Each name repeats its namespace, so the names can be longer than the text.
  std::size_t memory_bytes() const override {
    std::size_t size_bytes = Schema::memory_bytes();
    for (const avro::Type& each : definition().types) {
      size_bytes += 2 * each.name.space.size();
      for (const avro::Name& alias : each.aliases) size_bytes += alias.space.size();
    }
    return size_bytes;
  }

  // The copies of the imported types are not kept, because each link of a chain would hold all before it.
  std::shared_ptr<const avro::Definition> whole() const {
    if (references().empty()) return definition_;
    return std::make_shared<const avro::Definition>(avro::with_imports_copied(definition()));
  }

 private:
  std::shared_ptr<const avro::Definition> definition_;
  std::string text_;
};

}  // namespace

StatusOr<SchemaPtr> parse_avro(std::string_view text, std::span<const ResolvedReference> references) {
  for (const ResolvedReference& reference : references) {
    if (reference.schema->type() != SchemaType::avro) {
      return make_status(StatusCode::kInvalidArgument,
                         "The reference " + avro::in_quotes(reference.name) + " is not an Avro schema.");
    }
  }
  std::vector<const avro::Definition*> imports;
  for (const ResolvedReference* reference : reachable_references(references))
    imports.push_back(&static_cast<const AvroSchema&>(*reference->schema).definition());
  StatusOr<avro::Definition> parsed = avro::parse_definition(text, avro::Dialect::registry, imports);
  if (!parsed.ok()) return parsed.status();
  const StatusOr<std::string> printed = avro::print_definition(*parsed, avro::Form::stored);
  if (!printed.ok()) return printed.status();
  const Status error_as_written = parsed->error_as_new;
  // The registry parses the stored text after a restart, and must find the same schema as now. The texts can
  // differ in meaning, because Avro prints the alias ".a" as "a".
  if (*printed != text) parsed = avro::parse_definition(*printed, avro::Dialect::registry, imports);
  if (!parsed.ok()) return parsed.status();
  if (!error_as_written.ok()) parsed->error_as_new = error_as_written;
  return SchemaPtr(std::make_shared<const AvroSchema>(std::move(*parsed), *printed, references));
}

CodecPtr avro_codec(const SchemaPtr& schema) {
  return avro::make_codec(static_cast<const AvroSchema&>(*schema).whole());
}

}  // namespace wt::registry
