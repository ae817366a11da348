// A recording that goes to a file.
//
// On Linux the file is mapped, a window at a time: writing an entry is a copy in memory and no call of the
// system, and what was written is in the file also when the process is killed. Behind it the file has zeros
// until it is closed.
#pragma once

#include <memory>
#include <string>

#include "harness/core/journal/writer.h"

namespace wt::harness {

class FileSink final : public JournalSink {
 public:
  // Creates the file, for its owner only. Unavailable also while another run writes to it. An earlier
  // recording stays until the first write, so that a start that fails does not cost it.
  static StatusOr<std::unique_ptr<FileSink>> create(const std::string& path);
  FileSink(const FileSink&) = delete;
  FileSink& operator=(const FileSink&) = delete;
  // Cuts the file behind what was written.
  ~FileSink() override;
  Status write(std::span<const std::uint8_t> bytes) override;

 private:
  FileSink(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}
  Status empty_once();
  // Zero, or the error.
  int map_next();
  void unmap() noexcept;
  Status write_plain(std::span<const std::uint8_t> bytes);
  Status failed(int error) const;

  int descriptor_;
  std::string path_;
  bool regular_ = false;  // else a device or a pipe, which cannot be mapped
  bool is_emptied_ = false;
  std::uint8_t* window_ = nullptr;
  std::size_t window_bytes_ = 0;
  std::size_t used_bytes_ = 0;      // of the window
  std::uint64_t offset_bytes_ = 0;  // of the window in the file
};

}  // namespace wt::harness
