// Decides whether a reader's JSON Schema accepts what a writer's schema accepted, by the registry's rules.
//
// The rules compare the shapes of two graphs, and are neither sound nor complete for the values that the
// schemas accept. They run in two modes: a trial only finds the verdict for a pair of nodes, and an
// explanation walks down the pairs that failed and reports their differences.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/registry/json_schema/graph.h"
#include "sim/registry/json_schema/pattern.h"
#include "sim/registry/schema.h"

namespace wt::registry::json_schema {

class Comparison {
 public:
  // The result is that of `Schema::check_reads`.
  static StatusOr<std::vector<Incompatibility>> run(const Graph& writer, const Graph& reader);

 private:
  struct Pair {
    NodeId writer;
    NodeId reader;
  };
  // The flag tells that the two graphs have changed roles, as they do below a "not".
  using PairKey = std::tuple<bool, NodeId, NodeId>;
  enum class Verdict : std::uint8_t { pending, assumed, accepted, refused };
  struct Difference {
    Incompatibility incompatibility;
    std::string cause;  // This is the message of the innermost difference that led to this one, if any.
  };

  Comparison(const Graph& writer, const Graph& reader) : writer_graph_(&writer), reader_graph_(&reader) {}

  const Node& written(NodeId node) const { return (*writer_graph_)[node]; }
  const Node& read(NodeId node) const { return (*reader_graph_)[node]; }

  // These are in comparison.cc: the two modes, and their limits.
  bool spend(std::size_t steps);
  Pair follow_references(Pair pair) const;
  // Finds the verdict without an effect on that of the current pair.
  bool accepts(Pair pair);
  bool accepts_swapped(Pair pair);
  // The current pair fails if this one does. `step` extends the path.
  bool require(Pair pair, const std::string& step);
  void run_rules(Pair pair);
  // The current pair fails. The message also explains `cause`, a pair at the same path that has failed.
  void refuse(const std::string& rule, const std::string& step, const std::string& problem,
              std::optional<Pair> cause = std::nullopt);

  // These are in rules.cc: kinds, scalars and combinations.
  void compare_nodes(Pair pair);
  void compare_different_kinds(Pair pair);
  void compare_bounds(const Node& writer, const Node& reader);
  void compare_numbers(const Node& writer, const Node& reader);
  void compare_strings(const Node& writer, const Node& reader);
  void compare_values(const Node& writer, const Node& reader);
  void compare_combinations(const Node& writer, const Node& reader);
  // Returns, for each of the reader's branches, the index of the writer's branch in a maximum matching.
  std::vector<std::optional<std::size_t>> match_branches(const Node& writer, const Node& reader);
  std::optional<Pair> first_of_one_kind(const std::vector<NodeId>& writers,
                                        const std::vector<NodeId>& readers);

  // These are in container_rules.cc: objects and arrays.
  void compare_objects(const Node& writer, const Node& reader);
  void check_added_property(const Node& writer, const Node& reader, const std::string& name);
  void check_removed_property(const Node& writer, const Node& reader, const std::string& name);
  void compare_dependencies(const Node& writer, const Node& reader);
  std::optional<NodeId> schema_for_undeclared(const Graph& graph, const Node& object,
                                              const std::string& name);
  void compare_arrays(const Node& writer, const Node& reader);
  void compare_tuple_item(const Node& writer, const Node& reader, std::size_t index);
  void compare_additional(const Node& writer, const Node& reader);
  void compare_unevaluated(const Node& writer, const Node& reader);

  const Graph* writer_graph_;
  const Graph* reader_graph_;
  bool is_swapped_ = false;

  std::map<PairKey, Verdict> verdicts_;
  std::vector<PairKey> accepted_;  // These are in the order of their verdicts.
  bool has_failed_ = false;

  bool is_explaining_ = false;
  std::set<PairKey> explained_;
  std::string path_ = "#";
  std::vector<Difference> differences_;

  std::map<std::string, Pattern> patterns_;
  std::size_t steps_ = 0;
  std::size_t depth_ = 0;
  Status status_;
};

}  // namespace wt::registry::json_schema
