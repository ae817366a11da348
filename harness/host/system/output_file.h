// Writes the files that the program and the library leave for the user.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "harness/host/system/file_kind.h"

namespace wt::harness {

// Who may read a new file. One that has records is for its owner, as a recording is.
enum class Audience : std::uint8_t { owner, everybody };

// A file that keeps its owner and mode and is replaced as a whole, so that a crash or a full disk never
// damages its former contents. Only one such object can exist for a file, also across processes. A pipe or a
// device is written directly.
class OutputFile {
 public:
  // The errors of this class are sentences that name the file and the cause.
  static StatusOr<std::unique_ptr<OutputFile>> open(const std::string& path, FileKind kind,
                                                    Audience audience);
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;
  ~OutputFile();

  bool is_regular() const noexcept { return !target_.empty(); }
  std::string name() const { return "'" + path_ + "'"; }
  // Returns the descriptor for the new contents, which end() closes. Complete contents that cannot be put in
  // place are kept elsewhere, and the error says where.
  StatusOr<int> begin();
  Status end(int descriptor, bool is_complete);
  // Has the disk take what begin()'s descriptor has got so far, which shortens end().
  void sync(int descriptor) const;
  // Returns a descriptor that appends to the present file. Close it before end() replaces that.
  StatusOr<int> open_end() const;
  Status failure(const std::string& reason) const;

 private:
  static constexpr const char* kLockSuffix = ".wavetank-lock";
  static constexpr const char* kInUse = "another cluster is using it, and saves its own data there";

  OutputFile(std::string path, FileKind kind, Audience audience)
      : path_(std::move(path)), kind_(kind), audience_(audience) {}
  // Finds the target, locks it, and completes a replacement that a crash has interrupted.
  Status claim();
  Status lock();
  Status claim_existing();
  bool rename_into_place(int descriptor) const;
  bool copy_into_place(int descriptor) const;
  Status keep_elsewhere(const std::string& reason);
  Status failure_with_copy(const std::string& reason) const;

  std::string path_;
  FileKind kind_;
  Audience audience_;
  std::string target_;  // It is the path without symbolic links.
  int lock_ = -1;
  int own_lock_ = -1;           // Containers that mount only the file share no folder for a lock file.
  std::string written_;         // The new contents go to this file. It is empty for one in memory.
  std::string kept_;            // This file has complete contents that are newer than the target's.
  bool was_abandoned_ = false;  // The latest writing has failed, perhaps because the disk is full.
};

Status write_output(const std::string& path, FileKind kind, Audience audience, std::string_view contents);

}  // namespace wt::harness
