#include "sim/registry/json_schema/json_schema.h"

#include <deque>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/registry/json/value.h"
#include "sim/registry/json_schema/comparison.h"
#include "sim/registry/json_schema/limits.h"
#include "sim/registry/json_schema/loader.h"
#include "sim/registry/json_schema/text.h"

namespace wt::registry::json_schema {
namespace {

class JsonSchema final : public Schema {
 public:
  static StatusOr<SchemaPtr> parse(std::string_view source, std::span<const ResolvedReference> references) {
    const JsonParseOptions options = {.max_size_bytes = kMaxSchema_bytes};
    StatusOr<JsonValue> root = parse_json(source, options);
    if (!root.ok()) return root.status();
    const auto schema = std::make_shared<JsonSchema>();
    schema->text_ = print_json(*root, {.numbers = JsonNumbers::java_big_decimal});
    // Printing can make a number longer, and the stored text must be within the limits when it is loaded
    // again.
    if (schema->text_ != source) root = parse_json(schema->text_, options);
    if (!root.ok()) return root.status();
    schema->root_ = *std::move(root);
    schema->references_.assign(references.begin(), references.end());

    const StatusOr<std::vector<Document>> documents = schema->collect_documents();
    if (!documents.ok()) return documents.status();
    StatusOr<Graph> graph = load_graph(*documents);
    if (!graph.ok()) return graph.status();
    schema->graph_ = *std::move(graph);
    return SchemaPtr(schema);
  }

  SchemaType type() const override { return SchemaType::json; }
  const std::string& text() const override { return text_; }
  std::string normalized_text() const override { return print_json(root_, {.sort_keys = true}); }
  std::optional<std::string> formatted_text(std::string_view) const override { return std::nullopt; }

  StatusOr<std::vector<Incompatibility>> check_reads(const Schema& writer) const override {
    if (writer.type() != type())
      return make_status(StatusCode::kInvalidArgument, "The schemas have different types.");
    return Comparison::run(static_cast<const JsonSchema&>(writer).graph_, graph_);
  }

 private:
  // Returns this schema and all that it imports, directly or not. Of two imports of one name, the nearer
  // counts.
  StatusOr<std::vector<Document>> collect_documents() const {
    std::vector<Document> documents = {{"", &root_}};
    std::set<std::string_view> names;
    std::size_t total_bytes = text_.size();
    for (std::deque<const JsonSchema*> queue = {this}; !queue.empty(); queue.pop_front()) {
      for (const ResolvedReference& reference : queue.front()->references_) {
        if (!names.insert(reference.name).second) continue;
        if (reference.schema->type() != type()) {
          return make_status(StatusCode::kInvalidArgument,
                             "The reference " + in_quotes(reference.name) + " is not a JSON Schema.");
        }
        const auto& imported = static_cast<const JsonSchema&>(*reference.schema);
        total_bytes += imported.text_.size();
        if (total_bytes > kMaxTotalText_bytes) {
          return limit_exceeded("The schema with its references", kMaxTotalText_bytes, "bytes");
        }
        documents.push_back({reference.name, &imported.root_});
        queue.push_back(&imported);
      }
    }
    return documents;
  }

  std::string text_;
  JsonValue root_;
  std::vector<ResolvedReference> references_;
  Graph graph_;
};

}  // namespace
}  // namespace wt::registry::json_schema

namespace wt::registry {

StatusOr<SchemaPtr> parse_json_schema(std::string_view text, std::span<const ResolvedReference> references) {
  return json_schema::JsonSchema::parse(text, references);
}

}  // namespace wt::registry
