#include "harness/core/diagnosis/commit_history.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace wt::harness::diagnosis {
namespace {

std::string commit_text(const CommitRequest& commit, TimeNs epoch_ns) {
  const std::string client = commit.client.empty() ? "a client" : "the " + client_noun(commit.client);
  return absl::StrCat(client, commit.is_foreign ? " reset the group to offset " : " committed offset ",
                      commit.offset, " at ", moment_text(commit.time_ns, epoch_ns));
}

}  // namespace

void CommitHistory::add(CommitRequest request, std::int64_t stored) {
  if (!has_any_) highest_ = stored;
  see(stored);
  requested_ = std::move(request);
}

void CommitHistory::see(std::int64_t stored) {
  has_any_ = has_any_ || stored >= 0;
  if (!requested_ || requested_->offset != stored) return;
  CommitRequest commit = *std::exchange(requested_, std::nullopt);
  highest_ = std::max(highest_, stored);
  has_covered_all_ = has_covered_all_ || (commit.covers_all && stored > start_ && !commit.is_foreign);
  if (!commit.is_foreign) members_offset_ = commit.is_of_member ? std::optional(stored) : std::nullopt;
  // Many clients commit the same offset at each interval.
  if (stored_ && stored_->offset == stored && first_ >= 0) return;
  // A consumer that takes one record at each start may always leave one behind.
  if (commit.names_last_record && !commit.has_leader_epoch && stored != start_ + 1) ++at_last_record_;
  if (first_ < 0) {
    first_ = stored;
  } else {
    steps_ = steps_ >= 0 && stored == first_ + steps_ + 1 ? steps_ + 1 : -1;
  }
  stored_ = std::move(commit);
}

void CommitHistory::note_seek(std::int64_t offset) {
  if (offset >= std::max(highest_, requested_ ? requested_->offset : -1)) return;
  has_any_ = true;
  requested_.reset();
  stored_.reset();
  note_start(offset);
}

void CommitHistory::note_start(std::int64_t offset) {
  highest_ = std::min(highest_, offset);
  start_ = offset;
  if (members_offset_) members_offset_ = std::max(*members_offset_, offset);
  first_ = -1;
  steps_ = 0;
}

// The wire does not show what an application has processed, so this weighs how it has committed so far.
bool CommitHistory::is_one_too_low() const {
  if (has_covered_all_ || stored_->is_foreign) return false;
  // An application that commits each record shows its habit with the first one.
  if (steps_ > 0 && first_ == start_ + 1) return false;
  if (steps_ > 0 && first_ == start_ && stored_->is_by_hand && !stored_->covers_all) return true;
  return stored_->names_last_record && (stored_->is_by_hand || at_last_record_ > 1);
}

std::optional<Lapse> CommitHistory::repeat_at(std::int64_t offset, const std::string& cut_off,
                                              TimeNs epoch_ns) const {
  if (!stored_ || stored_->offset != offset) return std::nullopt;
  const std::string commit = commit_text(*stored_, epoch_ns);
  if (offset < highest_) {
    return Lapse{offset, highest_, stored_->is_foreign ? "reset" : "commit",
                 absl::StrCat(commit, ", after the group had committed offset ", highest_), stored_->time_ns};
  }
  if (!is_one_too_low()) return std::nullopt;
  if (!cut_off.empty()) return Lapse{offset, offset + 1, "commit", cut_off, stored_->time_ns};
  return Lapse{offset, offset + 1, "commit",
               commit +
                   ", after it had received that record. If it had processed it too, the commit is one too "
                   "low, because it must name the next record",
               stored_->time_ns};
}

std::optional<Lapse> CommitHistory::skip_at(std::int64_t offset, std::int64_t end, TimeNs epoch_ns) const {
  if (!stored_ || stored_->offset != offset) return std::nullopt;
  // Members fetch ahead, so their commit says more about what they have processed.
  if (stored_->is_foreign && members_offset_ && *members_offset_ < std::min(offset, end)) {
    return Lapse{*members_offset_, offset, "reset",
                 commit_text(*stored_, epoch_ns) + ", beyond what its members had committed",
                 stored_->time_ns};
  }
  if (offset <= end) return std::nullopt;
  return Lapse{end, offset, stored_->is_foreign ? "reset" : "commit",
               commit_text(*stored_, epoch_ns) + ", beyond what the group had received", stored_->time_ns};
}

}  // namespace wt::harness::diagnosis
