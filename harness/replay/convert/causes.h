// Finds the failures that may have made a service lose a record, so that shrinking keeps them.
#pragma once

#include <set>

#include "harness/replay/convert/transcript.h"

namespace wt::harness::convert {

struct Causes {
  std::set<Detail> details{};
  std::set<Record::Content> records{};  // Without them, the faults would have nothing to strike.
  bool has_abandoned_send = false;
};

// The note for a send to that topic which was neither stored nor refused.
std::string abandoned_send_note(const std::string& topic);
// `lost` has the input and its outputs. The abandoned sends among the causes become actions of the
// transcript.
Causes keep_causes_of_loss(const std::set<Record::Content>& lost, Transcript& transcript);

}  // namespace wt::harness::convert
