// Appends each change of a cluster's data to the file of `serve --data`, before any response tells of it.
//
// The system has the change from then on, so it outlasts the process, though not a power failure. Kafka's
// default is the same. One thread runs the core, and another may replace the file with a new save.
#pragma once

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

#include "harness/host/system/output_file.h"
#include "sim/cluster/dump/change_log.h"

namespace wt::harness {
class SessionCore;
}

namespace wt::harness::cli {

class DataJournal {
 public:
  struct Sizes {
    std::int64_t saved_bytes = 0;
    std::int64_t appended_bytes = 0;  // They follow the save.
  };

  explicit DataJournal(OutputFile& file) : file_(file) {}
  DataJournal(const DataJournal&) = delete;
  DataJournal& operator=(const DataJournal&) = delete;
  ~DataJournal();

  // Call this on the core's thread, before the cluster has a topic. This object must outlive the core.
  void attach(SessionCore& core);

  // These two enclose one dump for a restart, in the way of OutputFile. The file has no gap at any moment.
  StatusOr<int> begin_save();
  Status end_save(int descriptor, bool is_complete);

  OutputFile& file() const noexcept { return file_; }
  Sizes sizes() const;
  // An error has ended the run.
  Status status() const;

 private:
  Status append(const std::string& changes);
  void note_save_start();

  OutputFile& file_;
  mutable std::mutex mutex_;
  int end_of_file_ = -1;
  Sizes sizes_;
  Status status_;
  // The save under way lacks these changes. Users can ask for such dumps too, so the starts are counted.
  std::optional<std::string> since_save_;
  int save_starts_ = 0;
};

}  // namespace wt::harness::cli
