#include "harness/campaign/run_tally.h"

#include <algorithm>
#include <cinttypes>
#include <cstdio>

#include "harness/core/timeline/text.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

RunTally::~RunTally() {
  if (runs_ > 1 && faults_ > 0 && prints_progress_)
    std::fprintf(stderr, "wavetank: %" PRIu64 " of %" PRIu64 " faults fired in %" PRIu64 " runs.\n", fired_,
                 faults_, runs_);
  if (runs_ > 0 && empty_runs_ == runs_)
    std::fputs("wavetank: No record was written by a client in any run of a campaign.\n", stderr);
}

void RunTally::add_search(const Result& result) {
  for (const std::string_view start : {kNoAddressNote, kNoRecordNote, kUnjudgedNote, kAdministeredNote})
    print_once(result, start);
}

void RunTally::add_run(const Result& result, std::uint64_t faults, bool prints_progress) {
  for (const std::string_view start : {kNoAddressNote, kUnjudgedNote, kAdministeredNote})
    print_once(result, start);
  ++runs_;
  if (std::ranges::count(result.notes, kNoRecordNote) > 0) ++empty_runs_;
  faults_ += faults;
  fired_ += faults - result.unreached.size();
  prints_progress_ = prints_progress;
}

void RunTally::print_once(const Result& result, std::string_view start) {
  for (const std::string& note : result.notes) {
    if (note.starts_with(start) && printed_.insert(start).second)
      std::fprintf(stderr, "wavetank: %s\n", wt::harness::printable(note).c_str());
  }
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
