// What one topic must hold after a fault, and every way in which a run differs from that.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/check/oracle/masks.h"
#include "harness/check/oracle/record_names.h"

namespace wt::harness::oracle {

// It points into the rows of the run and into the expected output.
struct Difference {
  enum class Kind : std::uint8_t {
    missing,  // `row` is the expected one.
    extra,
    changed,           // `other` is the expected row with the same key.
    copy,              // `other` is the first one.
    copy_with_new_id,  // the same
    shared_id,         // `other` is another record with that id.
    split_id,          // `other` shares an id with it without faults.
    stale,             // It is the last of its key in a compacted topic, in place of `other`.
    early,             // `other` precedes it without faults.
  };
  Kind kind = Kind::missing;
  std::string topic;
  const Row* row = nullptr;
  const Row* other = nullptr;
  bool is_overtaken =
      false;  // The topic has a record that follows the missing one in all runs without faults.
};

// Returns the paths of the parts in which the two rows differ, or of the id that they share.
std::vector<std::string> parts_at_issue(const Difference& difference);
// Returns the failure that it is, unless the record may still come.
Verdict describe(const Difference& difference, const RecordNames& names = RecordNames({}));
VerdictKind verdict_kind_of(const Difference& difference);

struct Disturbance {
  TimeNs last_ns = 0;  // The last fault, or the last start or end of an instance.
  TimeNs over_ns = 0;  // By then every delay is over, and all input has been delivered.
};

class ExpectedOutput {
 public:
  // The topic must stay empty.
  explicit ExpectedOutput(Promise promise) : masks_(std::move(promise)) {}
  ExpectedOutput(Promise promise, const BaselineWrites& baseline, bool has_order);

  const Masks& masks() const { return masks_; }
  // The first rows of each form that is counted, and of each that recurs while the service is idle.
  std::vector<const Row*> examples(bool periodic) const;
  RecordNames names() const;
  bool is_periodic(const Row& row) const;
  bool has_counted_records() const { return has_counted_records_; }

  void compare(const Rows& rows, std::vector<Difference>& differences) const;
  // Each periodic record must come once more after the faults, if the run has lasted long enough for that.
  void compare_periodic(const Rows& rows, const History& run, const Disturbance& disturbance,
                        std::vector<Difference>& differences) const;

 private:
  // Where a form occurs in one run without faults.
  struct Occurrence {
    std::size_t count = 0;
    std::size_t first = 0;
    std::size_t last = 0;
    std::int32_t partition = 0;
  };
  struct Form {
    Row example;
    std::vector<Occurrence> runs;
    std::size_t count = 0;  // It is 0 for a form that the first run lacks.
    bool is_periodic = false;
    bool is_in_all_runs = false;
    DurationNs period_ns = 0;  // The longest wait for it. It is 0 unless it recurs until the idle run ends.
  };
  using Sequence = std::vector<const Form*>;

  const Form* counted_form(const Row& row) const;
  void learn_sequences(const std::vector<Rows>& runs);
  void learn_periods(const Rows& rows, const History& idle);
  void learn_last_values(const std::vector<Rows>& runs);
  void compare_last_values(const Rows& rows, std::vector<Difference>& differences) const;
  void compare_shared_ids(const Rows& rows, std::vector<Difference>& differences) const;
  bool may_share(const std::string& path, const Row& one, const Row& other) const;
  void compare_order(const Rows& rows, bool is_complete, std::vector<Difference>& differences) const;
  void add_missing(const Rows& rows, const std::vector<std::size_t>& matched,
                   std::vector<Difference>& differences) const;

  Masks masks_;
  std::vector<Form> forms_;
  std::unordered_map<std::string, std::size_t> indexes_;  // by Row::form
  std::map<std::string, std::size_t> last_forms_;         // by Row::key, in a compacted topic
  bool has_order_ = false;
  bool has_counted_records_ = false;
  bool has_periodic_records_ = false;
  // For each key with equal records, such as on, off and on, their order if it is the same in all runs.
  std::map<std::string, std::vector<std::size_t>> sequences_;
};

}  // namespace wt::harness::oracle
