// A recording that begins in memory, and goes on in a temporary file that only this process can reach.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <span>
#include <string>

#include "harness/host/system/memory_sink.h"

namespace wt::harness {

class SpillingSink final : public JournalSink {
 public:
  // Other threads may read it while the recording goes on, and after the writer has gone.
  class Store {
   public:
    explicit Store(std::size_t most_in_memory_bytes) : most_in_memory_bytes_(most_in_memory_bytes) {}
    Store(const Store&) = delete;
    Store& operator=(const Store&) = delete;
    ~Store();

    // It leaves out what the file has beyond `most_bytes` of the recording.
    Slice copy(std::size_t most_bytes = SIZE_MAX) const;

   private:
    friend class SpillingSink;
    bool fits_in_memory(std::size_t size_bytes) const;
    Status spill(std::span<const std::uint8_t> bytes);

    const std::size_t most_in_memory_bytes_;
    MemorySink::Buffer beginning_;
    mutable std::mutex mutex_;
    std::string path_;  // It is empty once the file has no name.
    int descriptor_ = -1;
    std::size_t file_bytes_ = 0;
    std::string ending_;  // It follows the file, and saves calls of the system.
  };

  explicit SpillingSink(std::shared_ptr<Store> store) : store_(std::move(store)) {}
  Status write(std::span<const std::uint8_t> bytes) override;
  Status write_shared(const Slice& bytes) override;

 private:
  std::shared_ptr<Store> store_;
};

}  // namespace wt::harness
