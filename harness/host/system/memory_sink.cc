#include "harness/host/system/memory_sink.h"

#include <algorithm>

namespace wt::harness {
namespace {

constexpr std::size_t kChunk_bytes = 1024 * 1024;

}  // namespace

void MemorySink::Buffer::add_part(std::span<const std::uint8_t> part) {
  size_bytes_ += part.size();
  const bool goes_on = !parts_.empty() && parts_.back().data() + parts_.back().size() == part.data();
  if (goes_on) {
    parts_.back() = {parts_.back().data(), parts_.back().size() + part.size()};
  } else {
    parts_.push_back(part);
  }
}

void MemorySink::Buffer::append(std::span<const std::uint8_t> bytes) {
  const std::lock_guard lock(mutex_);
  while (!bytes.empty()) {
    if (chunks_.empty() || chunks_.back().size() == kChunk_bytes)
      chunks_.emplace_back().reserve(kChunk_bytes);
    std::vector<std::uint8_t>& chunk = chunks_.back();
    const std::size_t part_bytes = std::min(bytes.size(), kChunk_bytes - chunk.size());
    chunk.insert(chunk.end(), bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(part_bytes));
    add_part({chunk.data() + chunk.size() - part_bytes, part_bytes});
    bytes = bytes.subspan(part_bytes);
  }
}

void MemorySink::Buffer::append_shared(const Slice& bytes) {
  const std::lock_guard lock(mutex_);
  shared_.push_back(bytes);
  add_part(bytes.bytes());
}

Slice MemorySink::Buffer::copy() const {
  const std::lock_guard lock(mutex_);
  if (size_bytes_ == 0) return {};
  Block* block = Block::create(size_bytes_);
  std::uint8_t* out = block->data();
  for (const std::span<const std::uint8_t> part : parts_) out = std::copy(part.begin(), part.end(), out);
  Slice whole(block, block->data(), size_bytes_);
  block->unref();
  return whole;
}

std::size_t MemorySink::Buffer::size_bytes() const {
  const std::lock_guard lock(mutex_);
  return size_bytes_;
}

Status MemorySink::write(std::span<const std::uint8_t> bytes) {
  buffer_->append(bytes);
  return ok_status();
}

Status MemorySink::write_shared(const Slice& bytes) {
  buffer_->append_shared(bytes);
  return ok_status();
}

}  // namespace wt::harness
