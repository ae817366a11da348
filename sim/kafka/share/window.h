// Which records of one partition a share group has been handed, and which of them are finished.
//
// It is a state machine without input or output. A record is unfinished from its first delivery until it is
// accepted, rejected or has reached the delivery limit, and meanwhile it is either available or locked by one
// member.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kafka/share/records.h"
#include "sim/kafka/wire/error_code.h"
#include "sim/kernel/time.h"

namespace wt::kafka {

// The values are those of the protocol.
enum class AcknowledgeType : std::int8_t { gap, accept, release, reject, renew };

struct Acknowledgement {
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  std::vector<std::int8_t> types;  // one for all offsets, or one for each
};

// Whether the ranges ascend without overlap and have valid types.
bool are_well_formed(const std::vector<Acknowledgement>& acknowledgements, bool may_renew);

class ShareWindow {
 public:
  using Range = ShareStateValue::Range;
  struct Lock {
    std::string member;
    TimeNs until_ns = 0;
  };

  ShareWindow() = default;
  explicit ShareWindow(const ShareStateValue& state);
  // Locks are not durable, so a locked record is stored as it was before this delivery.
  void store(ShareStateValue& state) const;

  std::int64_t start_offset() const { return records_.empty() ? end_ : records_.begin()->first; }
  std::int64_t end_offset() const noexcept { return end_; }
  // Returns the first offset from `from` on that can be acquired, which is at least the end offset if no
  // unfinished record is available.
  std::int64_t next_available(std::int64_t from) const;
  TimeNs next_expiry_ns() const;

  // Locks up to `most` records in [first, last], adds them to `acquired` and returns their number.
  // `first` is at most the end offset.
  std::int64_t acquire(std::int64_t first, std::int64_t last, std::int64_t most, const Lock& lock,
                       std::vector<Range>& acquired);
  // Finishes [first, last], which holds nothing to deliver. Locked records stay with their members.
  void skip(std::int64_t first, std::int64_t last);
  // The acknowledgements must be well formed. After an error the window is partly changed, so use a copy.
  ErrorCode acknowledge(const std::vector<Acknowledgement>& acknowledgements, const Lock& lock,
                        std::int32_t delivery_limit);
  // Releases the locks that have expired and those of `member`, and returns whether there were any.
  bool release(TimeNs now_ns, std::string_view member, std::int32_t delivery_limit);

 private:
  struct Record {
    std::int16_t delivery_count = 0;
    Lock lock;  // It has no member while the record is available.
  };
  using Records = std::map<std::int64_t, Record>;
  Records::iterator unlock(Records::iterator record, std::int32_t delivery_limit);

  Records records_;  // the unfinished ones
  std::int64_t end_ = -1;
};

}  // namespace wt::kafka
