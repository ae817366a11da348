// Names a long record by what tells it apart from the others of its topic.
#pragma once

#include <set>

#include "harness/check/oracle/parts.h"

namespace wt::harness::oracle {

class RecordNames {
 public:
  // So many records show well enough which parts vary.
  static constexpr std::size_t kMostExamples = 32;

  // A part without a text, as a masked one, names no record.
  explicit RecordNames(const std::vector<Parts>& examples);

  // Returns quote() if that is short. The name also has the parts with the paths `at_issue`.
  std::string of(const traffic::WrittenRecord& record, std::size_t most_bytes,
                 const std::vector<std::string>& at_issue = {}) const;

 private:
  std::string shown(const Part& part) const;

  std::map<std::string, std::set<std::string>> texts_;  // by path
};

}  // namespace wt::harness::oracle
