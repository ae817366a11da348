// Traces the records of one run back to the input records from which they stem.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/explore/record_identity.h"

namespace wt::harness::explore {

struct Words {
  std::set<std::string> all;
  std::set<std::string> listed;  // These stand between square brackets.
};
Words words_of(const WrittenRecord& record);

// It points into the history. A function returns null where the records do not tell.
class Lineage {
 public:
  // The service reads both sets of topics, and writes the second itself.
  Lineage(const History& history, const std::set<std::string>& inputs, const std::set<std::string>& internal);

  // Returns the input that shares the most with the record, among the keys and words that no other input has.
  const WrittenRecord* source_of(const WrittenRecord& record) const;
  // Takes an input of another run.
  const WrittenRecord* counterpart_of(const WrittenRecord& input) const;
  // Whether `record` has the whole value of `original`, perhaps in an envelope, and no other input's key.
  bool carries(const WrittenRecord& record, const WrittenRecord& original) const;
  // Returns the inputs that the record may be a copy of, as they arrived or as an internal topic has them.
  Records inputs_carried_by(const WrittenRecord& record) const;
  // Returns the input behind the record at a position of either set of topics.
  const WrittenRecord* input_at(const RecordPosition& position) const;

 private:
  using Marks = std::map<std::string, const WrittenRecord*>;  // A mark of several inputs has null.
  struct Stage {
    const WrittenRecord* record = nullptr;
    const WrittenRecord* input = nullptr;
  };

  Marks keys_;
  Marks words_;
  std::map<RecordPosition, Stage> stages_;
};

}  // namespace wt::harness::explore
