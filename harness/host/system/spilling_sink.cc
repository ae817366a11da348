#include "harness/host/system/spilling_sink.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "harness/core/journal/paths.h"
#include "harness/host/system/files.h"
#include "harness/host/system/own_descriptors.h"

namespace wt::harness {
namespace {

constexpr std::size_t kSpilledAtOnce_bytes = std::size_t{128} << 10;

Status spill_failure(const std::string& cause) {
  return make_status(StatusCode::kUnavailable, "cannot write a temporary file: " + cause);
}

}  // namespace

SpillingSink::Store::~Store() {
  if (descriptor_ >= 0) close_own(descriptor_);
  std::error_code ignored;
  if (descriptor_ >= 0 && !path_.empty()) std::filesystem::remove(to_path(path_), ignored);
}

bool SpillingSink::Store::fits_in_memory(std::size_t size_bytes) const {
  return descriptor_ < 0 && size_bytes <= most_in_memory_bytes_ - beginning_.size_bytes();
}

Status SpillingSink::Store::spill(std::span<const std::uint8_t> bytes) {
  const std::lock_guard lock(mutex_);
  if (descriptor_ < 0) {
    std::error_code error;
    path_ = (std::filesystem::temp_directory_path(error) / "wavetank-XXXXXX").string();
    if (error) return spill_failure(error.message());
    descriptor_ = open_own([this] { return create_unique_file(path_); });
    if (descriptor_ < 0) return spill_failure(std::strerror(errno));
    // A file without a name goes with the process. Windows removes no file that is open.
    if (std::filesystem::remove(to_path(path_), error)) path_.clear();
  }
  const std::string_view text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  if (ending_.size() + text.size() < kSpilledAtOnce_bytes) {
    ending_ += text;
    return ok_status();
  }
  if (::lseek(descriptor_, static_cast<off_t>(file_bytes_), SEEK_SET) < 0 ||
      !write_to_file(descriptor_, ending_) || !write_to_file(descriptor_, text))
    return spill_failure(std::strerror(errno));
  file_bytes_ += ending_.size() + text.size();
  ending_.clear();
  return ok_status();
}

Slice SpillingSink::Store::copy(std::size_t most_bytes) const {
  const std::lock_guard lock(mutex_);
  Slice beginning = beginning_.copy();
  if (descriptor_ < 0 || beginning.size() >= most_bytes) return beginning;
  std::string whole(beginning.text());
  std::size_t read_bytes = whole.size();
  whole.resize(std::min(most_bytes, read_bytes + file_bytes_));
  for (auto count = ::lseek(descriptor_, 0, SEEK_SET) + 1; count > 0 && read_bytes < whole.size();) {
    count =
        ::read(descriptor_, &whole[read_bytes], std::min(whole.size() - read_bytes, kSpilledAtOnce_bytes));
    if (count > 0) read_bytes += static_cast<std::size_t>(count);
  }
  whole.resize(read_bytes);
  if (read_bytes == beginning.size() + file_bytes_) whole += ending_;
  return Slice::copy_of(whole);
}

Status SpillingSink::write(std::span<const std::uint8_t> bytes) {
  if (!store_->fits_in_memory(bytes.size())) return store_->spill(bytes);
  store_->beginning_.append(bytes);
  return ok_status();
}

Status SpillingSink::write_shared(const Slice& bytes) {
  if (!store_->fits_in_memory(bytes.size())) return store_->spill(bytes.bytes());
  store_->beginning_.append_shared(bytes);
  return ok_status();
}

}  // namespace wt::harness
