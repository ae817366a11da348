#include "sim/registry/avro/report.h"

#include <utility>

#include "sim/registry/avro/names.h"

namespace wt::registry::avro {

// The path is a JSON pointer into the reader's schema, without the branches of unions.
void Report::add(std::string_view rule, const std::string& problem) {
  if (found_.size() == kMaxIncompatibilities) {
    ++omitted_;
    return;
  }
  std::string path;
  std::string field;
  for (const Step& step : steps_) {
    if (step.type->kind == Kind::record) {
      path += "/fields/" + std::to_string(step.field_index) + "/type";
      field += (field.empty() ? "" : ".") + step.type->fields[step.field_index].name;
    } else {
      path += step.type->kind == Kind::array ? "/items" : "/values";
      if (!field.empty()) field += "[]";
    }
  }
  const std::string subject = field.empty() ? "The top-level type" : "The field " + in_quotes(field);
  found_.push_back({std::string(rule), path.empty() ? "/" : path, subject + " " + problem + "."});
}

void Report::add_type_mismatch(TypeId reader, TypeId writer) {
  add("TYPE_MISMATCH", "is written as " + describe(writer_, writer) + ", which cannot be read as " +
                           describe(reader_, reader));
}

void Report::add_missing_branch(TypeId reader, TypeId writer) {
  add("MISSING_UNION_BRANCH", "can be written as " + describe(writer_, writer) +
                                  ", which no branch of the reader's " + describe(reader_, reader) +
                                  " can read");
}

void Report::add_name_mismatch(TypeId reader, TypeId writer) {
  add("NAME_MISMATCH", "is written as " + describe(writer_, writer) + ", and the reader's " +
                           describe(reader_, reader) + " has no alias for that name");
}

void Report::add_size_mismatch(TypeId reader, TypeId writer) {
  add("FIXED_SIZE_MISMATCH", "is written with " + std::to_string(writer_[writer].size_bytes) +
                                 " bytes and read with " + std::to_string(reader_[reader].size_bytes));
}

void Report::add_missing_default() {
  add("READER_FIELD_MISSING_DEFAULT_VALUE",
      "is missing from the writer's schema and has no default in the reader's schema");
}

StatusOr<std::vector<Incompatibility>> Report::finish(const Budget& budget) {
  if (budget.is_exhausted()) return budget.error("Comparing the schemas");
  if (omitted_ > 0)
    found_.back().message += " " + std::to_string(omitted_) + " more incompatibilities are not listed.";
  return std::move(found_);
}

}  // namespace wt::registry::avro
