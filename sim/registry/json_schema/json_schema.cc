#include "sim/registry/json_schema/json_schema.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/registry/json/value.h"
#include "sim/registry/json_schema/comparison.h"
#include "sim/registry/json_schema/loader.h"
#include "sim/registry/json_schema/text.h"
#include "sim/registry/json_schema/values.h"

namespace wt::registry::json_schema {
namespace {

class JsonSchema final : public Schema {
 public:
  using Schema::Schema;

  static StatusOr<SchemaPtr> parse(std::string_view source, std::span<const ResolvedReference> references) {
    for (const ResolvedReference& reference : references) {
      if (reference.schema->type() == SchemaType::json) continue;
      return make_status(StatusCode::kInvalidArgument,
                         "The reference " + in_quotes(reference.name) + " is not a JSON Schema.");
    }
    const JsonParseOptions options = {.max_size_bytes = kMaxSchema_bytes};
    StatusOr<JsonValue> root = parse_json(source, options);
    if (!root.ok()) return root.status();
    const auto schema = std::make_shared<JsonSchema>(references);
    schema->text_ = print_json(*root, {.numbers = JsonNumbers::java_big_decimal});
    // Printing can make a number longer, and the stored text must be within the limits when it is loaded
    // again.
    if (schema->text_ != source) root = parse_json(schema->text_, options);
    if (!root.ok()) return root.status();
    schema->root_ = *std::move(root);
    if (Status valid = schema->check(); !valid.ok()) return valid;
    return SchemaPtr(schema);
  }

  SchemaType type() const override { return SchemaType::json; }
  const std::string& text() const override { return text_; }
  std::string normalized_text() const override { return print_json(root_, {.sort_keys = true}); }
  std::optional<std::string> formatted_text(std::string_view) const override { return std::nullopt; }

  StatusOr<std::vector<Incompatibility>> check_reads(const Schema& writer) const override {
    if (writer.type() != type())
      return make_status(StatusCode::kInvalidArgument, "The schemas have different types.");
    const StatusOr<GraphPtr> written = static_cast<const JsonSchema&>(writer).graph();
    if (!written.ok()) return written.status();
    const StatusOr<GraphPtr> read = graph();
    if (!read.ok()) return read.status();
    return Comparison::run(**written, **read);
  }

  std::size_t memory_bytes() const override {
    std::size_t size_bytes = Schema::memory_bytes() + (graph_ == nullptr ? 0 : graph_->size() * sizeof(Node));
    for (const std::string& target : checked_targets_) size_bytes += sizeof(std::string) + target.size();
    return size_bytes;
  }

  std::vector<Document> documents() const { return documents(reachable_references(references())); }

 private:
  using GraphPtr = std::shared_ptr<const Graph>;

  static const JsonSchema& imported(const ResolvedReference* reference) {
    return static_cast<const JsonSchema&>(*reference->schema);
  }

  std::vector<Document> documents(const std::vector<const ResolvedReference*>& imports) const {
    std::vector<Document> all = {{"", &root_}};
    for (const ResolvedReference* reference : imports)
      all.push_back({reference->name, &imported(reference).root_});
    return all;
  }

  StatusOr<GraphPtr> graph() const {
    if (graph_ != nullptr) return graph_;
    StatusOr<Graph> loaded = load_graph(documents());
    if (!loaded.ok()) return loaded.status();
    return std::make_shared<const Graph>(*std::move(loaded));
  }

  Status check() {
    if (references().empty()) {
      const StatusOr<GraphPtr> loaded = graph();
      if (loaded.ok()) graph_ = *loaded;
      return loaded.status();
    }
    const std::vector<const ResolvedReference*> imports = reachable_references(references());
    TargetSet checked;
    for (const ResolvedReference* reference : imports) {
      for (const std::string& target : imported(reference).checked_targets_) checked.insert(target, true);
    }
    StatusOr<std::vector<std::string>> targets = check_documents(documents(imports), checked);
    if (!targets.ok()) return targets.status();
    checked_targets_ = *std::move(targets);
    return ok_status();
  }

  std::string text_;
  JsonValue root_;
  // A schema with references keeps no graph, because each link of a chain would hold all before it.
  GraphPtr graph_;
  std::vector<std::string> checked_targets_;
};

}  // namespace
}  // namespace wt::registry::json_schema

namespace wt::registry {

StatusOr<SchemaPtr> parse_json_schema(std::string_view text, std::span<const ResolvedReference> references) {
  return json_schema::JsonSchema::parse(text, references);
}

CodecPtr json_schema_codec(const SchemaPtr& schema) {
  return json_schema::make_codec(schema, static_cast<const json_schema::JsonSchema&>(*schema).documents());
}

}  // namespace wt::registry
