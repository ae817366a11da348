// The logs as the judge's readers have found them, for the models of responses.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_losses.h"

namespace wt::harness::scenario {

// The history and the audit must outlive it.
class FinalLogs {
 public:
  using Log = std::map<std::int64_t, const clients::History::Read*>;

  FinalLogs(const clients::History& history, const clients::Audit& audit);

  // Whether the partition has had one log, which has lost no committed record and no transaction.
  bool is_intact(const clients::History::Place& place) const {
    return effects_.is_intact(place) && !audit_.deleted.contains(place.first);
  }
  const clients::LossEffects& effects() const noexcept { return effects_; }
  const Log& all(const clients::History::Place& place) { return all_[place]; }
  const Log& committed(const clients::History::Place& place) { return committed_[place]; }

 private:
  const clients::Audit& audit_;
  clients::LossEffects effects_;
  std::map<clients::History::Place, Log> all_;
  std::map<clients::History::Place, Log> committed_;
};

inline std::string partition_text(const clients::History::Place& place) {
  return absl::StrCat(place.first, "-", place.second);
}

}  // namespace wt::harness::scenario
