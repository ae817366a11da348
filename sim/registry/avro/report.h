// Collects the incompatibilities that a resolution finds, each with the field where it was found.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/registry/avro/budget.h"
#include "sim/registry/avro/definition.h"
#include "sim/registry/schema.h"

namespace wt::registry::avro {

class Report {
 public:
  static constexpr std::size_t kMaxIncompatibilities = 50;

  // While it lives, findings belong to a field of the reader's record, or to the elements of an array or a
  // map.
  class Place {
   public:
    Place(Report& report, const Type& reader_type, std::size_t field_index = 0) : report_(report) {
      report_.steps_.push_back({&reader_type, field_index});
    }
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;
    ~Place() { report_.steps_.pop_back(); }

   private:
    Report& report_;
  };

  Report(const Definition& reader, const Definition& writer) : reader_(reader), writer_(writer) {}

  // `problem` completes a sentence that begins with the name of the field.
  void add(std::string_view rule, const std::string& problem);
  // Both resolutions have these rules.
  void add_type_mismatch(TypeId reader, TypeId writer);
  void add_missing_branch(TypeId reader, TypeId writer);
  void add_name_mismatch(TypeId reader, TypeId writer);
  void add_size_mismatch(TypeId reader, TypeId writer);
  void add_missing_default();

  StatusOr<std::vector<Incompatibility>> finish(const Budget& budget);

 private:
  struct Step {
    const Type* type;
    std::size_t field_index;
  };

  const Definition& reader_;
  const Definition& writer_;
  std::vector<Step> steps_;
  std::vector<Incompatibility> found_;
  std::size_t omitted_ = 0;
};

}  // namespace wt::registry::avro
