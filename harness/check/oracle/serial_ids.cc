#include "harness/check/oracle/serial_ids.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <list>

#include "harness/check/oracle/expected_output.h"
#include "harness/check/oracle/masks.h"

namespace wt::harness::oracle {
namespace {

std::vector<std::string_view> numbers_in(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789";
  std::vector<std::string_view> numbers;
  for (std::size_t at = text.find_first_of(kDigits); at != std::string_view::npos;
       at = text.find_first_of(kDigits, at + numbers.back().size()))
    numbers.push_back(text.substr(at, text.find_first_not_of(kDigits, at) - at));
  return numbers;
}

// Returns the range of the shifted sequence that has given this number. A client that draws blocks of ids may
// use those below the number that it got.
std::optional<std::int64_t> range_of(std::string_view digits) {
  constexpr std::int64_t kLowest = SerialIds::kShifted - SerialIds::kRangeWidth / 10;
  std::int64_t number = 0;
  if (!absl::SimpleAtoi(std::string(digits), &number) || number < kLowest) return std::nullopt;
  const std::int64_t range = (number - kLowest) / SerialIds::kRangeWidth;
  return range < SerialIds::kRanges ? std::optional(range) : std::nullopt;
}

std::set<std::size_t> places_of_ids(std::string_view text) {
  std::set<std::size_t> places;
  for (std::size_t place = 0; const std::string_view digits : numbers_in(text)) {
    if (range_of(digits)) places.insert(place);
    ++place;
  }
  return places;
}

// A table that psql aligns has other spaces around a longer number.
std::string without_numbers_at(const std::set<std::size_t>& places, const std::string& line) {
  const std::vector<std::string_view> numbers = numbers_in(line);
  std::string rest = line;
  for (std::size_t place = numbers.size(); place-- > 0;) {
    if (places.contains(place))
      rest.replace(static_cast<std::size_t>(numbers[place].data() - line.data()), numbers[place].size(), "#");
  }
  std::erase(rest, ' ');
  return rest;
}

std::set<std::string> texts_at(const std::string& path, const Records& records) {
  Cuts cuts;
  add_cut_for(path, cuts);
  std::set<std::string> texts;
  for (const WrittenRecord* record : records) {
    for (const Part& part : cut_parts(leaves_of(*record), cuts)) {
      if (part.path == path) texts.insert(part.text);
    }
  }
  return texts;
}

}  // namespace

SerialIds::SerialIds(const Baseline& baseline, const Observation& shifted) : shifted_(shifted) {
  const Writes writes(shifted.history, baseline.roles);
  for (const auto& [topic, output] : baseline.outputs) learn_topic(topic, writes.of_service(topic));
  if (!baseline.check || !shifted.check) return;
  for (const std::string& line : lines_only_in(*shifted.check, *baseline.check)) {
    const std::set<std::size_t> places = places_of_ids(line);
    if (places.empty()) continue;
    places_.insert(places);
    lines_.insert(without_numbers_at(places, line));
  }
}

void SerialIds::learn_topic(const std::string& topic, const Records& records) {
  std::map<std::string, std::size_t> counts;
  for (const WrittenRecord* record : records) {
    for (const Part& leaf : leaves_of(*record)) {
      const Cuts cuts = words_of(leaf.text).size() > 1 ? Cuts{{leaf.path, {.into_words = true}}} : Cuts();
      for (const Part& part : cut_parts({leaf}, cuts)) {
        if (!places_of_ids(part.text).empty()) ++counts[part.path];
      }
    }
  }
  Promise promise{.topic = topic};
  for (const auto& [path, count] : counts) {
    (texts_at(path, records).size() == count ? promise.ids : promise.varies).push_back(path);
    if (is_below(path, "key")) promise.varies.emplace_back("partition");
  }
  if (!counts.empty()) promises_.push_back(std::move(promise));
}

bool SerialIds::may_explain(const Judgement& judgement) {
  const auto is_new_line = [](const std::string& line) { return line.starts_with('+'); };
  return std::ranges::count(judgement.differences, VerdictKind::wrong_value, &Verdict::kind) > 0 ||
         judgement.verdict.kind == VerdictKind::wrong_value ||
         std::ranges::any_of(judgement.check_lines, is_new_line);
}

const std::set<std::size_t>* SerialIds::places_in(const std::string& line) const {
  const auto places = std::ranges::find_if(
      places_, [&](const auto& one) { return lines_.contains(without_numbers_at(one, line)); });
  return places == places_.end() ? nullptr : &*places;
}

Observation SerialIds::masked(Observation run) const {
  if (!run.check || run.check->exit_code != 0) return run;
  std::string text;
  for (const std::string& line : lines_only_in(*run.check, {})) {
    const std::set<std::size_t>* const places = places_in(line);
    text += (places == nullptr ? line : without_numbers_at(*places, line)) + "\n";
  }
  run.check->text = std::move(text);
  return run;
}

// Returns nothing if less could be compared then.
std::optional<Baseline> SerialIds::masked(const Baseline& baseline, const RoleOverrides& overrides) const {
  BaselineRuns runs = *baseline.runs;
  for (auto* group : {&runs.variants, &runs.schedules}) {
    for (Observation& run : *group) run = masked(std::move(run));
  }
  if (runs.idle) runs.idle = masked(*std::move(runs.idle));
  Promises promises = baseline.promises;
  promises.all.insert(promises.all.end(), promises_.begin(), promises_.end());
  Baseline result = measure(std::move(runs), std::move(promises), overrides);
  if (!std::ranges::includes(baseline.uncompared, result.uncompared) || (baseline.check && !result.check))
    return std::nullopt;
  return result;
}

// An id that records share is left out of the comparison, so only its count shows a second row.
bool SerialIds::has_more_ids(const Baseline& baseline, const History& history) const {
  const Writes writes(history, baseline.roles);
  return std::ranges::any_of(promises_, [&](const Promise& promise) {
    return std::ranges::any_of(promise.varies, [&](const std::string& path) {
      return path != "partition" &&
             texts_at(path, writes.of_service(promise.topic)).size() >
                 texts_at(path, baseline.writes->runs.front().of_service(promise.topic)).size();
    });
  });
}

SerialIds::Numbers SerialIds::numbers_of(const Baseline& without_ids, const Observation& run) const {
  Numbers numbers;
  const auto add = [&numbers](const std::string& rest, const std::string& text) {
    for (std::size_t place = 0; const std::string_view digits : numbers_in(text))
      numbers.emplace_back(Slot(rest, place++), digits);
  };
  for (const std::string& line : lines_only_in(run.check.value_or(CheckOutput()), {})) {
    if (const auto* const places = places_in(line)) add(without_numbers_at(*places, line), line);
  }
  const Writes writes(run.history, without_ids.roles);
  for (const Promise& promise : promises_) {
    if (!without_ids.outputs.contains(promise.topic)) continue;
    std::vector<std::string> paths = promise.ids;
    paths.insert(paths.end(), promise.varies.begin(), promise.varies.end());
    const Masks& masks = without_ids.outputs.at(promise.topic)->masks();
    for (const Row& row : masks.rows(writes.of_service(promise.topic), writes)) {
      for (const std::string& path : paths) {
        for (const std::string& text : texts_at(path, {row.record}))
          add(absl::StrCat(promise.topic, " ", path, " ", row.form), text);
      }
    }
  }
  return numbers;
}

// Whether the lines and records that share an id without faults still share one, and no others do.
bool SerialIds::keeps_references(const Baseline& without_ids, const Observation& run) const {
  const Numbers usual = numbers_of(without_ids, shifted_);
  const Numbers found = numbers_of(without_ids, run);
  const std::map<Slot, std::string> present(found.begin(), found.end());
  std::map<Slot, std::int64_t> ranges;
  for (const auto& [slot, digits] : usual) {
    if (const auto range = range_of(digits); range && present.contains(slot)) ranges[slot] = *range;
  }
  const auto uses_of_ids = [&ranges](const Numbers& numbers) {
    std::map<std::pair<std::int64_t, std::string>, std::set<Slot>> by_id;
    for (const auto& [slot, digits] : numbers) {
      if (ranges.contains(slot)) by_id[{ranges.at(slot), digits}].insert(slot);
    }
    std::set<std::set<Slot>> uses;
    for (auto& [id, slots] : by_id) uses.insert(std::move(slots));
    return uses;
  };
  return std::ranges::includes(uses_of_ids(usual), uses_of_ids(found));
}

std::optional<Judgement> SerialIds::survival(const Baseline& baseline, const Observation& run,
                                             const FaultFacts& faults, const Controls& controls,
                                             const RoleOverrides& overrides) const {
  if ((promises_.empty() && lines_.empty()) || has_more_ids(baseline, run.history)) return std::nullopt;
  const std::optional<Baseline> usual = masked(baseline, overrides);
  if (!usual || !keeps_references(*usual, run)) return std::nullopt;
  std::list<Observation> runs;
  std::list<Baseline> baselines;
  Controls others = controls;
  others.without_input = [&](const std::vector<WrittenRecord>& records) {
    const Observation* const control = controls.without_input(records);
    return control == nullptr ? nullptr : &runs.emplace_back(masked(*control));
  };
  others.with_failed_calls = [&](std::size_t index, bool is_thorough) {
    const Baseline* const control = controls.with_failed_calls(index, is_thorough);
    std::optional<Baseline> result = control == nullptr ? std::nullopt : masked(*control, overrides);
    return result ? &baselines.emplace_back(*std::move(result)) : nullptr;
  };
  Judgement judgement = decide(&*usual, masked(run), faults, others);
  if (is_failure(judgement.verdict.kind) || is_doubt(judgement.verdict.kind)) return std::nullopt;
  if (judgement.verdict.kind == VerdictKind::passed)
    judgement.verdict = {.kind = VerdictKind::allowed,
                         .sentence = "Only the numbers from the database's sequences differ."};
  return judgement;
}

}  // namespace wt::harness::oracle
