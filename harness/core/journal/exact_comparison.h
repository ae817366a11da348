// Compares a replay with its recording event by event: steps, trace hashes, checkpoints and output bytes.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/journal/boundary.h"
#include "harness/core/journal/output_hash.h"
#include "harness/core/journal/replay.h"

namespace wt::harness {

class ExactComparison {
 public:
  // The brokers' addresses go into the trace and the digest. With other addresses than the recorded ones,
  // only steps, times, random draws and responses are compared.
  ExactComparison(Boundary& boundary, std::uint64_t start_step, bool has_same_addresses)
      : boundary_(boundary),
        kernel_(boundary.kernel()),
        has_same_addresses_(has_same_addresses),
        last_equal_step_(start_step) {}

  // Keeps an output of the replay until check() reaches its entry. `offset_bytes` is its place in everything
  // that the connection was sent.
  void add_output(const OutputMark& mark, const SliceList& bytes, std::uint64_t offset_bytes,
                  bool first_of_instant);
  // Runs the simulation as far as the entry requires and returns whether it agrees with the entry. An input
  // is checked before it is fed. `response_hash` is that of the latest control call.
  bool check(const Entry& entry, std::uint64_t response_hash, const OutputHashes& hashes);
  // Notes a difference unless there is an earlier one. Always returns false.
  bool differ(DifferenceKind kind, const Entry& entry, std::string text);

  const std::optional<Difference>& difference() const noexcept { return difference_; }

 private:
  // The outputs of one instant.
  struct Produced {
    std::uint64_t step = 0;
    TimeNs time_ns = 0;
    std::vector<OutputMark> marks;
    std::vector<SliceList> bytes;              // of each mark
    std::vector<std::uint64_t> offsets_bytes;  // of each mark
  };

  bool begin_input(const Entry& entry);
  bool compare_call(const Entry& entry, std::uint64_t response_hash);
  bool compare_output(const Entry& entry);
  bool compare_marks(const Entry& entry, const Produced& produced, const OutputPayload& expected);
  bool compare_bytes(const Entry& entry);
  bool compare_checkpoint(const Entry& entry);
  bool compare_end(const Entry& entry, const OutputHashes& hashes);
  bool none_left(const Entry& entry);
  bool differ_output(const Entry& entry, const OutputMark& mark, std::uint64_t offset_bytes,
                     std::string text);
  bool broken(const Entry& entry);

  Boundary& boundary_;
  Kernel& kernel_;
  bool has_same_addresses_;
  std::deque<Produced> produced_;
  std::size_t bytes_compared_ = 0;  // marks of the front whose bytes were compared already
  std::uint64_t last_equal_step_;
  std::optional<Difference> difference_;
};

}  // namespace wt::harness
