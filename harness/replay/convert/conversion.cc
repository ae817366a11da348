#include "harness/replay/convert/conversion.h"

#include <algorithm>

#include "harness/core/diagnosis/mismatches.h"
#include "harness/core/text/text.h"
#include "harness/replay/convert/run_troubles.h"
#include "harness/replay/scenario/play.h"

namespace wt::harness::convert {
namespace {

constexpr std::size_t kMostDetailsTried = 32;

Conversion attempt(const Transcript& transcript, const std::set<Detail>& left_out,
                   Timing timing = Timing::brief) {
  Conversion conversion = write_scenario(transcript, left_out, timing);
  conversion.difference = find_difference(conversion.scenario, transcript, conversion.observed);
  return conversion;
}

Conversion with_most_details(const Transcript& transcript) {
  // The counts of a rule fit only the clients that it was written for.
  std::set<Detail> always;
  if (transcript.has_real_clients) always.insert(kOriginalRules);
  Conversion whole = attempt(transcript, always);
  if (!whole.difference.empty() && transcript.whole_batches) {
    always.insert(*transcript.whole_batches);
    whole = attempt(transcript, always);
  }
  if (whole.difference.empty()) return whole;
  // The least valuable details come first.
  std::vector<Detail> details = {transcript.has_real_clients ? kMembership : kOriginalRules};
  for (Detail detail = kResults + 1; detail < std::min(transcript.details.size(), kMostDetailsTried);
       ++detail) {
    if (!always.contains(detail)) details.push_back(detail);
  }
  details.insert(transcript.has_real_clients ? details.end() : details.begin() + 1, kResults);
  for (const Detail detail : details) {
    std::set<Detail> left_out = always;
    left_out.insert(detail);
    if (Conversion less = attempt(transcript, left_out); less.difference.empty()) return less;
  }
  std::set<Detail> all(details.begin(), details.end());
  for (Detail detail = kResults; detail < transcript.details.size(); ++detail) all.insert(detail);
  all.insert(kOriginalRules);
  Conversion best = attempt(transcript, all);
  std::ranges::reverse(details);
  for (const Detail detail : details) {
    std::set<Detail> left_out = best.left_out;
    left_out.erase(detail);
    if (Conversion more = attempt(transcript, left_out); more.difference.empty()) best = std::move(more);
  }
  return best.difference.empty() ? best : whole;
}

// The reason may stand at the end of a long comparison, so the middle gives way.
std::string without_middle(const std::string& text) {
  constexpr std::size_t kHalf_bytes = 300;
  if (text.size() <= 2 * kHalf_bytes) return text;
  std::size_t tail = text.size() - kHalf_bytes;
  while (tail < text.size() && (static_cast<unsigned char>(text[tail]) & 0xC0U) == 0x80U) ++tail;
  return shortened(text, kHalf_bytes) + text.substr(tail);
}

std::string difference_in(const scenario::Played& played, const scenario::Scenario& read,
                          const Transcript& transcript) {
  constexpr std::size_t kLongestStep_bytes = 160;
  if (played.check == transcript.violation) return "";
  if (played.check.empty()) return "It does not violate " + transcript.violation + ".";
  const auto step = std::ranges::find(read.steps, played.line, &scenario::Step::line);
  if (step == read.steps.end()) return without_middle(played.problem);
  return "At the step '" + shortened(scenario::in_words(*step), kLongestStep_bytes) +
         "': " + without_middle(played.problem);
}

std::string invalidity(const Status& status) {
  return "It is not valid: " + std::string(message_of(status));
}

std::size_t count_lacking(const Conversion& conversion, const Transcript& transcript) {
  return missing_troubles(conversion.observed, transcript).size() +
         compare_incidents(transcript.incidents, conversion.observed.incidents).grave.size();
}

}  // namespace

std::string find_difference(const scenario::Scenario& written, const Transcript& transcript) {
  const StatusOr<scenario::Scenario> read = scenario::parse_scenario(scenario::to_text(written));
  if (!read.ok()) return invalidity(read.status());
  return difference_in(scenario::play(*read, scenario::Story::left_out), *read, transcript);
}

std::string find_difference(const scenario::Scenario& written, const Transcript& transcript,
                            Observed& observed) {
  const StatusOr<scenario::Scenario> read = scenario::parse_scenario(scenario::to_text(written));
  if (!read.ok()) return invalidity(read.status());
  clients::History history;
  scenario::SimulatedStage stage(scenario::simulated_options(*read), history);
  RunTroubles troubles(stage.cluster());
  RunIncidents incidents(stage.cluster());
  const scenario::Played played = scenario::play(*read, stage, history, scenario::Story::left_out);
  observed = {troubles.finish(), troubles.faults(), incidents.finish()};
  const auto fences = stage.cluster().incidents().find({.kind = cluster::IncidentKind::storage_fence});
  for (const auto& [fence, occurrences] : fences.entries)
    observed.fenced_logs.emplace_back(fence.topic, fence.partition);
  return difference_in(played, *read, transcript);
}

std::vector<Trouble> missing_troubles(const Observed& observed, const Transcript& transcript) {
  std::vector<Trouble> own = observed.troubles;
  std::vector<Trouble> missing;
  for (const Trouble& recorded : transcript.troubles) {
    if (recorded.error == diagnosis::kAdvice) continue;
    // Simulated clients have other names and times, and make other requests.
    const auto twin = std::ranges::find_if(own, [&recorded](const Trouble& one) {
      return one.kind == recorded.kind && one.error == recorded.error &&
             (one.partitions.empty() || recorded.partitions.empty() ||
              std::ranges::count(one.partitions, recorded.partitions.front()) > 0);
    });
    if (twin == own.end()) {
      missing.push_back(recorded);
    } else if (recorded.kind != Trouble::Kind::refused) {
      own.erase(twin);
    }
  }
  return missing;
}

std::int64_t dropped_faults(const Conversion& conversion, const Transcript& transcript) {
  const std::int64_t left_out =
      std::ranges::count_if(transcript.actions, [&conversion](const Action& action) {
        const bool is_fault = action.adds_hold || (action.kind == Action::Kind::hit &&
                                                   conversion.left_out.contains(kOriginalRules));
        return is_fault && action.needs && conversion.left_out.contains(*action.needs);
      });
  if (left_out > 0 || transcript.faults.empty()) return left_out;
  FiredFaults fired = conversion.observed.faults;
  std::int64_t unreached = 0;
  for (const auto& [fault, hits] : transcript.faults)
    unreached += std::max<std::int64_t>(hits - fired[fault], 0);
  return unreached;
}

Conversion convert(const Transcript& transcript) {
  Conversion brief = with_most_details(transcript);
  if (!transcript.has_real_clients || !brief.difference.empty()) return brief;
  const std::size_t missing = missing_troubles(brief.observed, transcript).size();
  const std::size_t lacking = count_lacking(brief, transcript);
  if (lacking == 0) return brief;
  // Many short pauses can add up to the time after which the diagnosis names a stall.
  Conversion timed = attempt(transcript, brief.left_out, Timing::exact);
  const std::pair own(missing_troubles(timed.observed, transcript).size(), count_lacking(timed, transcript));
  return timed.difference.empty() && own < std::pair(missing, lacking) ? timed : brief;
}

}  // namespace wt::harness::convert
