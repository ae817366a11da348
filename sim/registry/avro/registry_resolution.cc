// Schema resolution as the Avro specification describes it.
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/registry/avro/names.h"
#include "sim/registry/avro/report.h"
#include "sim/registry/avro/resolution.h"

namespace wt::registry::avro {
namespace {

class RegistryResolver {
 public:
  RegistryResolver(const Definition& reader, const Definition& writer)
      : reader_(reader), writer_(writer), report_(reader, writer) {
    for (const Type& type : reader.types) {
      has_field_aliases_.push_back(
          std::ranges::any_of(type.fields, [](const Field& field) { return !field.aliases.empty(); }));
    }
  }

  StatusOr<std::vector<Incompatibility>> resolve() {
    reads(reader_.root, writer_.root);
    return report_.finish(budget_);
  }

 private:
  enum class Verdict : std::uint8_t { compatible, incompatible, reported };

  bool reads(TypeId reader, TypeId writer);
  bool compare(TypeId reader, TypeId writer);
  bool some_branch_reads(TypeId reader, TypeId writer);
  bool reads_named(TypeId reader, TypeId writer);
  bool reads_symbols(const Type& read, const Type& written);
  bool reads_field(const Field& field, const Type& written);
  bool names_match(const Type& read, const Type& written);

  const Definition& reader_;
  const Definition& writer_;
  Report report_;
  Budget budget_;
  std::vector<bool> has_field_aliases_;  // It has an item for each of the reader's types.
  std::map<std::pair<TypeId, TypeId>, Verdict> verdicts_;
  // While the branches of a union are tried, a failure is no finding: a later branch may succeed.
  bool is_trying_ = false;
};

bool RegistryResolver::reads(TypeId reader, TypeId writer) {
  const Budget::Level level(budget_);
  if (budget_.is_exhausted()) return false;
  if (reader_[reader].is_primitive() || writer_[writer].is_primitive()) return compare(reader, writer);
  // A pair that is being compared counts as compatible, which ends the recursion of records.
  const auto [known, is_new] = verdicts_.try_emplace({reader, writer}, Verdict::compatible);
  Verdict& verdict = known->second;
  const bool lacks_reasons = verdict == Verdict::incompatible && !is_trying_;
  if (!is_new && !lacks_reasons) return verdict == Verdict::compatible;
  if (lacks_reasons) verdict = Verdict::reported;
  if (!compare(reader, writer)) verdict = is_trying_ ? Verdict::incompatible : Verdict::reported;
  return verdict == Verdict::compatible;
}

bool RegistryResolver::compare(TypeId reader, TypeId writer) {
  const Type& read = reader_[reader];
  const Type& written = writer_[writer];
  if (written.kind == Kind::union_of) {
    bool reads_all = true;
    for (const TypeId branch : written.children) {
      if (!reads(reader, branch)) reads_all = false;
    }
    return reads_all;
  }
  if (read.kind == Kind::union_of) return some_branch_reads(reader, writer);
  if (read.kind != written.kind) {
    if (is_promotion(written.kind, read.kind)) return true;
    if (!is_trying_) report_.add_type_mismatch(reader, writer);
    return false;
  }
  if (read.is_primitive()) return true;
  if (read.is_named()) return reads_named(reader, writer);
  const Report::Place elements(report_, read);
  return reads(read.children.front(), written.children.front());
}

bool RegistryResolver::some_branch_reads(TypeId reader, TypeId writer) {
  const Type& written = writer_[writer];
  const bool was_trying = std::exchange(is_trying_, true);
  std::optional<TypeId> closest;
  bool is_read = false;
  for (const TypeId branch : reader_[reader].children) {
    const Type& read = reader_[branch];
    if (is_read || !budget_.spend(1)) break;
    if (read.kind != written.kind) {
      is_read = is_promotion(written.kind, read.kind);
    } else if (!read.is_named() || names_match(read, written)) {
      closest = branch;
      is_read = reads(branch, writer);
    } else if (has_field_aliases_[branch]) {
      reads(branch, writer);  // It cannot succeed, but an ambiguous alias in it fails the whole comparison.
    }
  }
  is_trying_ = was_trying;
  if (is_read || is_trying_) return is_read;
  report_.add_missing_branch(reader, writer);
  // The reasons of the branch that was meant name the field that has changed.
  if (closest) reads(*closest, writer);
  return false;
}

bool RegistryResolver::names_match(const Type& read, const Type& written) {
  budget_.spend(read.aliases.size());
  return read.name.simple == written.name.simple ||
         std::ranges::find(read.aliases, written.name) != read.aliases.end();
}

bool RegistryResolver::reads_named(TypeId reader, TypeId writer) {
  const Type& read = reader_[reader];
  const Type& written = writer_[writer];
  bool is_read = names_match(read, written);
  if (!is_read && !is_trying_) report_.add_name_mismatch(reader, writer);
  if (read.size_bytes != written.size_bytes) {
    is_read = false;
    if (!is_trying_) report_.add_size_mismatch(reader, writer);
  }
  if (!reads_symbols(read, written)) is_read = false;
  for (std::size_t i = 0; i < read.fields.size() && budget_.spend(1); ++i) {
    const Report::Place field(report_, read, i);
    if (!reads_field(read.fields[i], written)) is_read = false;
  }
  return is_read;
}

bool RegistryResolver::reads_symbols(const Type& read, const Type& written) {
  if (read.default_symbol || !budget_.spend(written.symbols.size())) return true;
  const auto is_missing = [&read](const std::string& symbol) { return !read.positions.contains(symbol); };
  const auto first = std::ranges::find_if(written.symbols, is_missing);
  if (first == written.symbols.end()) return true;
  if (is_trying_) return false;
  const auto others = std::ranges::count_if(written.symbols, is_missing) - 1;
  report_.add("MISSING_ENUM_SYMBOLS", "can be written with the symbol " + in_quotes(*first) +
                                          (others > 0 ? " and " + std::to_string(others) + " more" : "") +
                                          ", which the reader's enum lacks, and that enum has no default");
  return false;
}

bool RegistryResolver::reads_field(const Field& field, const Type& written) {
  const Field* source = written.find_field(field.name);
  budget_.spend(field.aliases.size());
  for (const std::string& alias : field.aliases) {
    const Field* other = written.find_field(alias);
    if (other == nullptr) continue;
    if (source != nullptr) {
      // Avro gives up the whole comparison here, even if another branch of a union could read the record.
      report_.add("AMBIGUOUS_FIELD_ALIAS", "matches the writer's field " + in_quotes(source->name) +
                                               " and, by an alias, also " + in_quotes(other->name));
      return false;
    }
    source = other;
  }
  if (source != nullptr) return reads(field.type, source->type);
  if (!field.default_value && !is_trying_) report_.add_missing_default();
  return field.default_value.has_value();
}

}  // namespace

StatusOr<std::vector<Incompatibility>> resolve_for_registry(const Definition& reader,
                                                            const Definition& writer) {
  return RegistryResolver(reader, writer).resolve();
}

}  // namespace wt::registry::avro
