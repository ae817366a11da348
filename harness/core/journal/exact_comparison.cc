#include "harness/core/journal/exact_comparison.h"

#include <algorithm>

#include "harness/core/journal/payloads.h"

namespace wt::harness {
namespace {

std::string count_text(std::uint64_t count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun);
}

}  // namespace

void ExactComparison::add_output(const OutputMark& mark, const SliceList& bytes, std::uint64_t offset_bytes,
                                 bool first_of_instant) {
  if (first_of_instant) produced_.push_back({kernel_.steps(), kernel_.now(), {}, {}, {}});
  Produced& produced = produced_.back();
  produced.marks.push_back(mark);
  produced.bytes.push_back(bytes);
  produced.offsets_bytes.push_back(offset_bytes);
}

bool ExactComparison::check(const Entry& entry, std::uint64_t response_hash, const OutputHashes& hashes) {
  if (is_input(entry.kind)) return !entry.first_of_batch || begin_input(entry);
  switch (entry.kind) {
    case EntryKind::executed:
      return compare_call(entry, response_hash);
    case EntryKind::output:
      return compare_output(entry);
    case EntryKind::output_bytes:
      return compare_bytes(entry);
    case EntryKind::checkpoint:
      return compare_checkpoint(entry);
    case EntryKind::end:
      return compare_end(entry, hashes);
    default:
      return true;  // The reader reports an overflow.
  }
}

bool ExactComparison::broken(const Entry& entry) {
  return differ(DifferenceKind::unusable, entry, "an entry of the recording is broken");
}

bool ExactComparison::differ(DifferenceKind kind, const Entry& entry, std::string text) {
  if (difference_) return false;
  Difference difference;
  difference.kind = kind;
  difference.sequence = entry.sequence;
  difference.time_ns = entry.time_ns;
  difference.from_step = last_equal_step_;
  difference.to_step = std::max(kernel_.steps(), entry.step);
  difference.text = std::move(text);
  difference_ = std::move(difference);
  return false;
}

bool ExactComparison::differ_output(const Entry& entry, const OutputMark& mark, std::uint64_t offset_bytes,
                                    std::string text) {
  differ(DifferenceKind::output, entry, std::move(text));
  difference_->connection = mark.connection;
  difference_->offset_bytes = offset_bytes;
  difference_->size_bytes = mark.size_bytes;
  return false;
}

// Whether the recording has named all output so far.
bool ExactComparison::none_left(const Entry& entry) {
  if (produced_.empty()) return true;
  const OutputMark& mark = produced_.front().marks.front();
  return differ_output(entry, mark, produced_.front().offsets_bytes.front(),
                       "connection " + std::to_string(mark.connection) + " was sent " +
                           count_text(mark.size_bytes, "bytes") + " that are not in the recording");
}

bool ExactComparison::begin_input(const Entry& entry) {
  boundary_.run_to(entry.time_ns);
  if (!none_left(entry)) return false;
  if (kernel_.now() != entry.time_ns || kernel_.steps() != entry.step) {
    return differ(DifferenceKind::inside, entry,
                  "input #" + std::to_string(entry.sequence) + " came in at step " +
                      std::to_string(entry.step) + ", and now the simulation is at step " +
                      std::to_string(kernel_.steps()));
  }
  if (has_same_addresses_ && boundary_.trace_hash_low() != entry.trace_hash_low) {
    return differ(DifferenceKind::inside, entry,
                  "before input #" + std::to_string(entry.sequence) + " at step " +
                      std::to_string(entry.step) + " the trace was another");
  }
  last_equal_step_ = entry.step;
  return true;
}

bool ExactComparison::compare_call(const Entry& entry, std::uint64_t response_hash) {
  ExecutedPayload executed;
  if (!decode(entry.payload.bytes(), executed)) return broken(entry);
  if (executed.result_hash == response_hash) return true;
  return differ(DifferenceKind::answer, entry,
                "the call before #" + std::to_string(entry.sequence) + " had another response");
}

bool ExactComparison::compare_output(const Entry& entry) {
  OutputPayload expected;
  if (!decode(entry.payload.bytes(), expected)) return broken(entry);
  if (produced_.empty()) boundary_.run_to(entry.time_ns);
  if (produced_.empty()) {
    if (expected.marks.empty()) return true;
    return differ_output(entry, expected.marks.front(), 0,
                         "connection " + std::to_string(expected.marks.front().connection) +
                             " was not sent " + count_text(expected.marks.front().size_bytes, "bytes") +
                             " that are in the recording");
  }
  const Produced produced = std::move(produced_.front());
  produced_.pop_front();
  bytes_compared_ = 0;
  if (!compare_marks(entry, produced, expected)) return false;
  if (produced.step == entry.step && produced.time_ns == entry.time_ns) return true;
  return differ(DifferenceKind::inside, entry,
                "output #" + std::to_string(entry.sequence) + " came at step " + std::to_string(entry.step) +
                    " and now comes at step " + std::to_string(produced.step));
}

bool ExactComparison::compare_marks(const Entry& entry, const Produced& produced,
                                    const OutputPayload& expected) {
  for (std::size_t i = 0; i < std::max(expected.marks.size(), produced.marks.size()); ++i) {
    const bool missing =
        i >= produced.marks.size() ||
        (i < expected.marks.size() && expected.marks[i].connection < produced.marks[i].connection);
    if (missing) {
      const OutputMark& mark = expected.marks[i];
      return differ_output(entry, mark, 0,
                           "connection " + std::to_string(mark.connection) + " was not sent " +
                               count_text(mark.size_bytes, "bytes") + " that are in the recording");
    }
    const OutputMark& now = produced.marks[i];
    if (i >= expected.marks.size() || expected.marks[i].connection > now.connection) {
      return differ_output(entry, now, produced.offsets_bytes[i],
                           "connection " + std::to_string(now.connection) + " was sent " +
                               count_text(now.size_bytes, "bytes") + " that are not in the recording");
    }
    const OutputMark& was = expected.marks[i];
    if (was.size_bytes == now.size_bytes && was.hash_low == now.hash_low) continue;
    OutputMark mark = now;
    mark.size_bytes = std::max(was.size_bytes, now.size_bytes);
    return differ_output(
        entry, mark, produced.offsets_bytes[i],
        "connection " + std::to_string(now.connection) + " was sent other bytes from offset " +
            std::to_string(produced.offsets_bytes[i]) + " on: recorded were " +
            std::to_string(was.size_bytes) + ", now there are " + std::to_string(now.size_bytes));
  }
  return true;
}

// Comes before the entry with the hashes of the same instant.
bool ExactComparison::compare_bytes(const Entry& entry) {
  if (produced_.empty()) boundary_.run_to(entry.time_ns);
  if (produced_.empty()) return true;  // said by the entry with the hashes
  const Produced& produced = produced_.front();
  const std::size_t i = bytes_compared_++;
  if (i >= produced.marks.size() || produced.marks[i].connection != entry.connection) return true;
  const std::span<const std::uint8_t> was = entry.payload.bytes();
  const Slice flat = flatten(produced.bytes[i]);
  const std::span<const std::uint8_t> now = flat.bytes();
  const std::size_t common_bytes = std::min(was.size(), now.size());
  std::size_t at = 0;
  while (at < common_bytes && was[at] == now[at]) ++at;
  if (at == was.size() && at == now.size()) return true;
  OutputMark mark = produced.marks[i];
  mark.size_bytes = 1;
  return differ_output(entry, mark, produced.offsets_bytes[i] + at,
                       "connection " + std::to_string(mark.connection) + " was sent another byte at offset " +
                           std::to_string(produced.offsets_bytes[i] + at));
}

bool ExactComparison::compare_checkpoint(const Entry& entry) {
  Checkpoint was;
  if (!decode(entry.payload.bytes(), was)) return broken(entry);
  if (kernel_.steps() < was.step) boundary_.run_to(entry.time_ns);
  const std::vector<Checkpoint>& all = kernel_.checkpoints();
  const auto found =
      std::lower_bound(all.begin(), all.end(), was.step,
                       [](const Checkpoint& point, std::uint64_t step) { return point.step < step; });
  if (found == all.end() || found->step != was.step) return true;
  const bool same = found->time_ns == was.time_ns && found->draws == was.draws &&
                    (!has_same_addresses_ || (found->hash == was.hash && found->digest == was.digest));
  if (same) {
    last_equal_step_ = std::max(last_equal_step_, was.step);
    return true;
  }
  differ(DifferenceKind::inside, entry, "the checkpoint at step " + std::to_string(was.step) + " differs");
  difference_->to_step = std::max(was.step, last_equal_step_);
  return false;
}

bool ExactComparison::compare_end(const Entry& entry, const OutputHashes& hashes) {
  EndPayload was;
  if (!decode(entry.payload.bytes(), was)) return broken(entry);
  boundary_.run_to(entry.time_ns);
  if (!none_left(entry)) return false;
  const std::string finding = kernel_.finding() ? kernel_.finding()->check : std::string();
  if (finding != was.finding) {
    return differ(DifferenceKind::end, entry,
                  "the finding was \"" + was.finding + "\" and now is \"" + finding + "\"");
  }
  if (kernel_.steps() != entry.step || (has_same_addresses_ && kernel_.trace().hash() != was.trace_hash) ||
      kernel_.total_draws() != was.draws) {
    return differ(DifferenceKind::end, entry,
                  "at the end the trace is another: " + count_text(entry.step, "steps") +
                      " were recorded, now there are " + std::to_string(kernel_.steps()));
  }
  if (hashes.all() != was.outputs) {
    return differ(DifferenceKind::end, entry, "the connections were sent other bytes in total");
  }
  return true;
}

}  // namespace wt::harness
