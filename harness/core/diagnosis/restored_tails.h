// Finds the duplicates of the last entries that a log had before the cluster was restarted. Nobody knows
// which of those were acknowledged.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/core/diagnosis/write_notes.h"

namespace wt::harness::diagnosis {

class RestoredTails final : public Observer {
 public:
  explicit RestoredTails(WriteNotes& notes) : notes_(notes) {}

  void forget() { tails_.clear(); }

  void on_log_restored(const events::LogRestored& event) override;
  void on_append(const events::Append& event) override;

 private:
  struct Tail {
    Uuid topic_id;
    std::int64_t end = 0;
    std::map<std::uint64_t, std::int64_t> offsets{};  // by retry_key()
  };

  WriteNotes& notes_;
  std::map<std::uint64_t, Tail> tails_;  // by subject_key()
};

}  // namespace wt::harness::diagnosis
