#include "harness/process/faults/pauses.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

namespace wt::harness::faults {
namespace {

struct PauseRow {
  PauseSite site;
  const char* name;
  const char* words;  // They take the subject, the number of the pass and the milliseconds.
};

constexpr std::array<PauseRow, kPauseSites> kPauseRows = {{
    {site_request, "request", "the request $0 #$1 arrives $2 ms late"},
    {site_response, "response to", "the response to $0 #$1 is $2 ms late"},
    {site_message, "message", "the broker's $0 #$1 is $2 ms late"},
    {site_metadata, "metadata after", "the brokers are $2 ms late to learn of $0 #$1"},
    {site_wake_up, "wake-up of", "$0 is $2 ms late at its wake-up #$1"},
    {site_handover, "handover of", "$0 loses $2 ms after its handover #$1"},
    {site_work, "work of", "$0 loses $2 ms amid its work, at step #$1"},
    {site_process, "process", "the process $0 stands still for $2 ms at its step #$1"},
    {site_opening, "opening after", "the new leaders after $0 #$1 open their partitions $2 ms late"},
    {site_markers, "markers after", "the markers after $0 #$1 are $2 ms late"},
    {site_one_broker, "metadata of", "the metadata of $0 #$1 is $2 ms late"},
}};
static_assert(std::ranges::all_of(kPauseRows,
                                  [](const PauseRow& row) { return &kPauseRows.at(row.site) == &row; }));

}  // namespace

Fault pause_at(const std::string& section, PauseSite site, const std::string& subject) {
  return {.kind = Kind::pause,
          .stem = absl::StrCat(section, ": ", kPauseRows.at(site).name, " ", subject),
          .place = {section, site, subject}};
}

std::string pause_in_words(const Fault& pause) {
  return absl::Substitute(kPauseRows.at(pause.place.site).words, pause.place.subject, pause.nth,
                          pause.delay_ms);
}

}  // namespace wt::harness::faults
