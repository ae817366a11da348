#include "harness/process/supervisor/pause_ledger.h"

#include <absl/strings/str_cat.h>

#include "harness/core/journal/json_access.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::process {
namespace {

constexpr std::size_t kMaxLoggedSites = 200'000;
constexpr std::size_t kMaxLoggedSections = 100'000;

}  // namespace

cluster::json::value PauseLog::to_json() const {
  using cluster::json::array;
  array all_sites;
  for (const auto& [pause, is_background] : sites)
    all_sites.emplace_back(array{pause.place.section, static_cast<int>(pause.place.site), pause.place.subject,
                                 pause.nth, is_background});
  array all_sections;
  for (const Section& one : sections) all_sections.emplace_back(array{one.name, one.began_ns, one.is_named});
  return cluster::json::object{{"sites", std::move(all_sites)},
                               {"sections", std::move(all_sections)},
                               {"fired", faults::to_json(fired)}};
}

PauseLog PauseLog::from_json(const cluster::json::value& value) {
  using namespace json_access;
  PauseLog log;
  for (const cluster::json::value& one : items(member(value, "sites"))) {
    const auto site = static_cast<PauseSite>(one.at(1).as_int64());
    log.sites.push_back({faults::pause_at(text_of(one.at(0)), site, text_of(one.at(2)))
                             .at(one.at(3).to_number<std::uint64_t>()),
                         one.at(4).as_bool()});
  }
  for (const cluster::json::value& one : items(member(value, "sections")))
    log.sections.push_back({text_of(one.at(0)), one.at(1).as_int64(), one.at(2).as_bool()});
  log.fired = faults::faults_from_json(member(value, "fired"));
  return log;
}

PauseLedger::PauseLedger(const std::vector<faults::Fault>& pauses, bool learns) : learns_(learns) {
  for (const faults::Fault& pause : pauses) pauses_.emplace(pause.stem, pause);
}

void PauseLedger::begin_section(const std::string& name, TimeNs time_ns) {
  section_ = name.empty() ? absl::StrCat("part ", ++parts_) : as_utf8(name);
  sites_.clear();
  if (log_.sections.size() < kMaxLoggedSections && log_.sites.size() < kMaxLoggedSites)
    log_.sections.push_back({section_, time_ns, !name.empty()});
}

ShimPauses PauseLedger::add_site(const ShimSite& site, const std::string& subject) {
  sites_.push_back({faults::pause_at(section_, site.site, as_utf8(subject)), site.is_background != 0});
  ShimPauses pauses{};
  auto [pause, end] = pauses_.equal_range(sites_.back().last_pass.stem);
  for (int index = 0; pause != end && index < kShimPausesOfSite; ++pause, ++index) {
    pauses.passes[index] = static_cast<std::int64_t>(pause->second.nth);
    pauses.delays_ns[index] = from_ms(pause->second.delay_ms);
  }
  return pauses;
}

// A test that runs twice has its pauses twice, but they are listed once.
void PauseLedger::note_pause(const ShimPaused& paused) {
  const std::string& stem = sites_.at(static_cast<std::size_t>(paused.site)).last_pass.stem;
  for (auto [pause, end] = pauses_.equal_range(stem); pause != end; ++pause) {
    if (std::cmp_not_equal(pause->second.nth, paused.pass)) continue;
    if (fired_names_.insert(pause->second.name()).second) log_.fired.push_back(pause->second);
  }
}

void PauseLedger::note_passes(const ShimPasses& passes) {
  if (!learns_ || log_.sites.size() == kMaxLoggedSites) return;
  log_.sites.emplace_back(sites_.at(static_cast<std::size_t>(passes.site))).last_pass.nth =
      static_cast<std::uint64_t>(passes.count);
}

}  // namespace wt::harness::process
