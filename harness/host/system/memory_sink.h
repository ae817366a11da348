// A recording that stays in memory.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "harness/core/journal/writer.h"

namespace wt::harness {

// A buffer that other threads may read while the recording goes on. Large slices stay where they are: they
// are the blocks that sockets were read into, of which most is in the recording anyway.
class MemorySink final : public JournalSink {
 public:
  // Shared with whoever wants to read it, also after the writer has gone.
  class Buffer {
   public:
    void append(std::span<const std::uint8_t> bytes);
    void append_shared(const Slice& bytes);
    Slice copy() const;
    std::size_t size_bytes() const;

   private:
    void add_part(std::span<const std::uint8_t> part);

    mutable std::mutex mutex_;
    // In order; each lies in a chunk or in a slice. Whoever copies looks at these only: a slice is counted by
    // the cluster's thread alone.
    std::vector<std::span<const std::uint8_t>> parts_;
    std::vector<std::vector<std::uint8_t>> chunks_;  // full but for the last one: growing never moves them
    std::vector<Slice> shared_;
    std::size_t size_bytes_ = 0;
  };
  explicit MemorySink(std::shared_ptr<Buffer> buffer) : buffer_(std::move(buffer)) {}
  Status write(std::span<const std::uint8_t> bytes) override;
  Status write_shared(const Slice& bytes) override;

 private:
  std::shared_ptr<Buffer> buffer_;
};

}  // namespace wt::harness
