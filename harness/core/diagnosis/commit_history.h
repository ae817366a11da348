// What a group has committed in one partition, to say why a consumer that resumes there repeats or skips
// records. Redelivering uncommitted records is healthy, so only a commit that is wrong by itself counts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/core/diagnosis/flow_notes.h"

namespace wt::harness::diagnosis {

struct CommitRequest {
  std::int64_t offset = 0;
  std::string client;
  TimeNs time_ns = 0;
  std::int64_t received_end = -1;  // how far the group had come
  bool is_of_member = false;
  bool has_leader_epoch = false;
  bool is_foreign = false;  // It comes from neither a member nor a reader, but from an administrator.
  // It lacks the leader epoch that its library adds to the positions that it commits by itself.
  bool is_by_hand = false;
  bool covers_all = false;         // The group had received no record from that offset on.
  bool names_last_record = false;  // It had received the record at that offset, and no later one.
};

class CommitHistory {
 public:
  // A request may be refused or aborted, so it counts only once its offset is seen to be `stored`.
  void add(CommitRequest request, std::int64_t stored);
  void see(std::int64_t stored);
  // A consumer reads from there by its own choice, so it may commit lower offsets than before.
  void note_seek(std::int64_t offset);
  // A consumer starts at that offset.
  void note_start(std::int64_t offset);
  bool has_any() const noexcept { return has_any_; }
  const std::optional<CommitRequest>& latest() const noexcept { return stored_; }

  // These judge a consumer that resumes at the stored offset, after the group has received all before `end`.
  // `cut_off` is a clause about a later commit that has had no effect, or empty.
  std::optional<Lapse> repeat_at(std::int64_t offset, const std::string& cut_off, TimeNs epoch_ns) const;
  std::optional<Lapse> skip_at(std::int64_t offset, std::int64_t end, TimeNs epoch_ns) const;

 private:
  bool is_one_too_low() const;

  std::optional<CommitRequest> requested_;
  std::optional<CommitRequest> stored_;
  std::int64_t highest_ = -1;
  std::optional<std::int64_t> members_offset_;  // how far the members have committed, if they do
  bool has_any_ = false;
  // The evidence on whether the application commits the next offset or that of its last record.
  std::int64_t start_ = -1;
  std::int64_t first_ = -1;  // the first commit since that start
  std::int64_t steps_ = 0;   // So many commits since have each been one higher, or -1 if another has come.
  int at_last_record_ = 0;
  bool has_covered_all_ = false;
};

}  // namespace wt::harness::diagnosis
