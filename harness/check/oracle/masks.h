// Turns the records of one topic into the forms that are compared, by its promises and measured masks.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/check/oracle/parts.h"
#include "harness/check/oracle/promises.h"
#include "harness/check/oracle/writes.h"

namespace wt::harness::oracle {

// A mask keeps the presence and the type of its part.
struct Mask {
  enum class Kind : std::uint8_t {
    clock,  // The part must show a time of its run.
    id,     // It must be the same in copies, and differ between records.
    free,
    trace,  // A standard header of tracing, which may also be absent.
  };
  Kind kind = Kind::free;
  double offset_s = 0;           // of a clock, as with a deadline or a time zone
  std::set<std::string> pool{};  // If it has any, an id is one of these.
  bool is_promised = false;
  // For an id that several records share, such as that of a transfer: the forms that have one value together.
  std::map<std::string, std::set<std::size_t>> groups_of_form{};
};

// A record, or one of its items.
struct Row {
  const WrittenRecord* record = nullptr;
  Parts parts{};       // A masked part has no text.
  Parts ids{};         // the parts that have the mask `id`, with their texts
  std::string form{};  // It is equal for rows with equal parts.
  std::string key{};   // the same for the key's parts alone
};
using Rows = std::vector<Row>;

class Masks {
 public:
  // It has no measured masks.
  explicit Masks(Promise promise);
  Masks(Promise promise, const BaselineWrites& baseline);

  // Applies only the promises, and names the words that the test has drawn.
  Rows unmasked_rows(const Records& records, const Writes& run) const;
  Rows rows(const Records& records, const Writes& run) const;

  const Promise& promise() const { return promise_; }
  const std::map<std::string, Mask>& all() const { return masks_; }
  bool hides_key() const;

 private:
  void learn_cuts(const std::vector<Rows>& runs, const BaselineWrites& baseline);
  void learn_pool(const std::vector<Rows>& runs, const BaselineWrites& baseline);
  void learn_groups(const std::string& path, const std::vector<Rows>& runs, const BaselineWrites& baseline);
  void apply(Row& row, const History& run) const;

  Promise promise_;
  Cuts promised_cuts_;
  Cuts cuts_;
  std::map<std::string, Mask> masks_;  // by path
};

// The texts that the rows have at each path.
using Columns = std::map<std::string, std::vector<const Part*>>;
Columns columns_of(const Rows& rows);

}  // namespace wt::harness::oracle
