// The ranges of records that groups and subscriptions have skipped or received again, with their causes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "harness/core/diagnosis/trouble.h"

namespace wt::harness::diagnosis {

// "The group billing", or "The client shop" if the group is empty.
std::string consumer_text(const std::string& group, const std::string& client);
// "entry 3", "entries 3 to 5"
std::string entries_text(std::int64_t first, std::int64_t count);

// The offsets or ordinals in [from, end), and the event that makes a reader skip or repeat them.
struct Lapse {
  std::int64_t from = 0;
  std::int64_t end = 0;
  const char* word = "";  // It ends the Trouble's `error`, such as "reset" in "flow.skipped.reset".
  std::string cause;
  TimeNs time_ns = 0;
};

class FlowNotes {
 public:
  using RangeText = std::string (*)(std::int64_t first, std::int64_t count);

  explicit FlowNotes(RangeText range_text) : range_text_(range_text) {}

  void add_skip(const std::string& who, const TroubledPartition& partition, const Lapse& skip);
  // The reader has received [from, end), which is noted as far as it lies in `repeat`. That ends with its
  // range.
  void add_repeat(const std::string& who, const TroubledPartition& partition, std::optional<Lapse>& repeat,
                  std::int64_t from, std::int64_t end);
  // The trouble has one partition. It replaces an earlier one with the same reader and `error`.
  void add(const std::string& who, Trouble trouble);
  void examine(Findings& found) const;
  void forget() { notes_.clear(); }

 private:
  struct Note {
    Trouble trouble;
    std::int64_t events = 0;
  };

  RangeText range_text_;
  std::map<std::tuple<std::string, std::string, TroubledPartition>, Note>
      notes_;  // with the reader and the error
};

}  // namespace wt::harness::diagnosis
