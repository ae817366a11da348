// Schema resolution as Avro's Java decoder does it, which is what Pulsar's brokers ask.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "sim/registry/avro/defaults.h"
#include "sim/registry/avro/names.h"
#include "sim/registry/avro/report.h"
#include "sim/registry/avro/resolution.h"

namespace wt::registry::avro {
namespace {

using TypePair = std::pair<TypeId, TypeId>;

// What the aliases of a reader's schema rename in a writer's.
struct Renames {
  std::map<std::string, Name> types;                                  // The keys are full names.
  std::map<std::pair<std::string, std::string>, std::string> fields;  // The keys are a record and an alias.

  explicit Renames(const Definition& reader) {
    for (const Type& type : reader.types) {
      for (const Name& alias : type.aliases) types[alias.full()] = type.name;
      for (const Field& field : type.fields) {
        for (const std::string& alias : field.aliases) fields[{type.name.full(), alias}] = field.name;
      }
    }
  }
};

Incompatibility alias_conflict(const std::string& owner, const std::string& what) {
  return {"AMBIGUOUS_ALIAS", "/", "After the reader's aliases are applied, " + owner + " has " + what + "."};
}

// Returns the conflict if two fields of a record or two branches of a union end up with one name.
std::optional<Incompatibility> apply_renames(const Renames& renames, Definition& writer) {
  for (Type& type : writer.types) {
    if (!type.is_named()) continue;
    if (const auto found = renames.types.find(type.name.full()); found != renames.types.end())
      type.name = found->second;
    if (type.kind != Kind::record) continue;
    type.positions.clear();
    for (Field& field : type.fields) {
      const auto found = renames.fields.find({type.name.full(), field.name});
      if (found != renames.fields.end()) field.name = found->second;
      const std::size_t position = type.positions.size();
      if (!type.positions.emplace(field.name, position).second) {
        return alias_conflict("the writer's record " + in_quotes(type.name.full()),
                              "two fields " + in_quotes(field.name));
      }
    }
  }
  for (const Type& type : writer.types) {
    std::set<std::string> names;
    for (const TypeId branch : type.children) {
      if (!names.insert(writer[branch].branch_name()).second)
        return alias_conflict("a union of the writer",
                              "two branches " + in_quotes(writer[branch].branch_name()));
    }
  }
  return std::nullopt;
}

class PulsarResolver {
 public:
  PulsarResolver(const Definition& reader, const Definition& writer)
      : reader_(reader), writer_(writer), report_(reader, writer) {}

  StatusOr<std::vector<Incompatibility>> resolve() {
    check(reader_.root, writer_.root);
    return report_.finish(budget_);
  }

 private:
  void check(TypeId reader, TypeId writer);
  void check_fields(const Type& read, const Type& written);
  bool have_same_shape(TypeId reader, TypeId writer);
  std::optional<TypeId> choose_branch(TypeId reader, TypeId writer);
  bool own_fields_resolve(TypeId reader, TypeId writer);
  bool resolves_on_the_surface(TypeId reader, TypeId writer);
  bool has_defaults_for_new_fields(const Type& read, const Type& written);

  const Definition& reader_;
  const Definition& writer_;
  Report report_;
  Budget budget_;
  std::set<TypePair> checked_records_;
  std::set<TypePair> same_shape_;
  std::map<TypePair, bool> own_fields_resolve_;
};

void PulsarResolver::check(TypeId reader, TypeId writer) {
  const Budget::Level level(budget_);
  if (budget_.is_exhausted()) return;
  const Type& read = reader_[reader];
  const Type& written = writer_[writer];
  if (written.kind == Kind::union_of) {
    if (have_same_shape(reader, writer)) return;
    for (const TypeId branch : written.children) check(reader, branch);
  } else if (read.kind == Kind::union_of) {
    const std::optional<TypeId> branch = choose_branch(reader, writer);
    if (!branch) return report_.add_missing_branch(reader, writer);
    check(*branch, writer);
  } else if (read.kind != written.kind) {
    if (!is_promotion(written.kind, read.kind)) report_.add_type_mismatch(reader, writer);
  } else if (read.kind == Kind::record) {
    if (checked_records_.emplace(reader, writer).second) check_fields(read, written);
  } else if (read.is_named()) {
    if (read.name.simple != written.name.simple) report_.add_name_mismatch(reader, writer);
    if (read.size_bytes != written.size_bytes) report_.add_size_mismatch(reader, writer);
  } else if (!read.is_primitive()) {
    const Report::Place elements(report_, read);
    check(read.children.front(), written.children.front());
  }
}

void PulsarResolver::check_fields(const Type& read, const Type& written) {
  for (std::size_t i = 0; i < read.fields.size() && budget_.spend(1); ++i) {
    const Report::Place place(report_, read, i);
    const Field& field = read.fields[i];
    if (const Field* source = written.find_field(field.name)) {
      check(field.type, source->type);
    } else if (!field.default_value) {
      report_.add_missing_default();
    } else if (!is_usable_default(reader_, field.type, *field.default_value, budget_)) {
      report_.add("READER_FIELD_UNUSABLE_DEFAULT_VALUE",
                  "is missing from the writer's schema, and its default is no value of the enum or of the "
                  "union's first branch");
    }
  }
}

// Types of the same shape have the same binary encoding, whatever their namespaces are.
bool PulsarResolver::have_same_shape(TypeId reader, TypeId writer) {
  std::set<TypePair> seen;
  std::vector<TypePair> pending = {{reader, writer}};
  while (!pending.empty()) {
    const TypePair pair = pending.back();
    pending.pop_back();
    if (same_shape_.contains(pair) || !seen.insert(pair).second) continue;
    const Type& read = reader_[pair.first];
    const Type& written = writer_[pair.second];
    if (!budget_.spend(1 + read.positions.size() + read.children.size())) return false;
    if (read.kind != written.kind || read.name.simple != written.name.simple ||
        read.size_bytes != written.size_bytes || read.symbols != written.symbols ||
        read.children.size() != written.children.size() ||
        !std::ranges::equal(read.fields, written.fields, {}, &Field::name, &Field::name))
      return false;
    for (std::size_t i = 0; i < read.children.size(); ++i)
      pending.emplace_back(read.children[i], written.children[i]);
    for (std::size_t i = 0; i < read.fields.size(); ++i)
      pending.emplace_back(read.fields[i].type, written.fields[i].type);
  }
  same_shape_.merge(seen);
  return true;
}

std::optional<TypeId> PulsarResolver::choose_branch(TypeId reader, TypeId writer) {
  const Type& written = writer_[writer];
  const std::vector<TypeId>& branches = reader_[reader].children;
  if (!budget_.spend(branches.size())) return std::nullopt;
  for (const TypeId branch : branches) {
    if (reader_[branch].kind == written.kind && reader_[branch].name == written.name) return branch;
  }
  std::optional<TypeId> chosen;
  for (const TypeId branch : branches) {
    const Type& read = reader_[branch];
    if (is_promotion(written.kind, read.kind)) return branch;
    if (read.kind != Kind::record || written.kind != Kind::record) continue;
    if ((!chosen || read.name.simple == written.name.simple) && own_fields_resolve(branch, writer))
      chosen = branch;
  }
  return chosen;
}

// The choice of a branch looks one level deep. A pair that is being looked at counts as resolving.
bool PulsarResolver::own_fields_resolve(TypeId reader, TypeId writer) {
  const Budget::Level level(budget_);
  if (budget_.is_exhausted()) return false;
  const auto [known, is_new] = own_fields_resolve_.try_emplace({reader, writer}, true);
  if (!is_new) return known->second;
  const Type& read = reader_[reader];
  const Type& written = writer_[writer];
  const bool resolves =
      has_defaults_for_new_fields(read, written) && std::ranges::all_of(read.fields, [&](const Field& field) {
        const Field* source = written.find_field(field.name);
        return source == nullptr || resolves_on_the_surface(field.type, source->type);
      });
  known->second = resolves;
  return resolves;
}

bool PulsarResolver::resolves_on_the_surface(TypeId reader, TypeId writer) {
  const Type& read = reader_[reader];
  const Type& written = writer_[writer];
  if (written.kind == Kind::union_of) return true;
  if (read.kind == Kind::union_of) return choose_branch(reader, writer).has_value();
  if (read.kind != written.kind) return is_promotion(written.kind, read.kind);
  if (read.kind == Kind::record) return has_defaults_for_new_fields(read, written);
  return read.name.simple == written.name.simple && read.size_bytes == written.size_bytes;
}

bool PulsarResolver::has_defaults_for_new_fields(const Type& read, const Type& written) {
  return budget_.spend(read.fields.size()) &&
         std::ranges::all_of(read.fields, [&written](const Field& field) {
           return field.default_value || written.find_field(field.name) != nullptr;
         });
}

}  // namespace

StatusOr<std::vector<Incompatibility>> resolve_for_pulsar(const Definition& reader,
                                                          const Definition& writer) {
  if (is_equal(reader, writer)) return std::vector<Incompatibility>();
  const Renames renames(reader);
  if (renames.types.empty() && renames.fields.empty()) return PulsarResolver(reader, writer).resolve();
  Definition renamed = writer;
  if (std::optional<Incompatibility> conflict = apply_renames(renames, renamed))
    return std::vector<Incompatibility>{std::move(*conflict)};
  return PulsarResolver(reader, renamed).resolve();
}

}  // namespace wt::registry::avro
