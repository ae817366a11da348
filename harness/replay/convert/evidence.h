// Finds the lost or duplicated record of a recording, and the records that belong to it.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/check/traffic/history.h"
#include "harness/replay/convert/transcript.h"

namespace wt::harness::convert {

struct Question {
  enum class Check : std::uint8_t { lost, duplicate };
  Check check = Check::lost;
  std::string topic{};  // The input of a loss or the output of a duplicate. If it is empty, any topic counts.
  // The user names the record and its outputs, each by a text in it or as "orders-0@7".
  std::vector<std::string> matches{};
};

struct Evidence {
  std::set<Record::Content> records;  // It is empty unless the check fails.
  // With records, it states the finding. Without, it says why the recording cannot tell, or is empty.
  std::string sentence;
  std::string acquittal{};  // Without either, it may say why the check does not fail.
};

Evidence find_evidence(const Transcript& transcript, const traffic::History& history,
                       const Question& question);

}  // namespace wt::harness::convert
