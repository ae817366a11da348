// How the runner reads the responses of a share session, and what it remembers so that generated requests
// can mostly be valid.
#pragma once

#include "tests/conformance/runner/exchange.h"
#include "tests/conformance/runner/variables.h"

namespace wt::conformance {

// Removes from a ShareFetch response the partitions without records, errors and acknowledgements. Whether a
// real broker lists them depends on how soon it has loaded their state. It also removes the partial batch
// that a real broker leaves when it cuts its log at the byte limit, which clients discard.
void drop_incidental_parts(const json::value& request, Answer& answer);

class ShareSessionView {
 public:
  // Takes note of a request and its response. APIs other than ShareFetch and ShareAcknowledge are ignored.
  void observe(const json::value& request, const Answer& answer);
  // Sets ${session.epoch} to the next epoch, and ${session.first} and ${session.last} to the bounds of the
  // first range that the latest fetch with records has acquired.
  void define(Variables& variables) const;

 private:
  std::int64_t next_epoch_ = 0;
  std::int64_t first_offset_ = 0;
  std::int64_t last_offset_ = 0;
};

}  // namespace wt::conformance
