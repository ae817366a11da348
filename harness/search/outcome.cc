#include "harness/search/outcome.h"

#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <array>

#include "harness/search/catalogue.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::search {
namespace {

// These are in the order of their enumerations.
constexpr std::array<std::string_view, 6> kTestEnds = {
    "", "passes", "fails", "timed out", "was stopped early", "was given up"};
constexpr std::array<std::string_view, 6> kCircumstances = {"",        "at-start",    "redelivery",
                                                            "restart", "undisturbed", "handover"};

template <class Enum, std::size_t Size>
Enum value_named(const std::array<std::string_view, Size>& names, const std::string& name) {
  return static_cast<Enum>(static_cast<std::size_t>(std::ranges::find(names, name) - names.begin()) % Size);
}

// Each name begins with its kind, or with a service and its kind.
Kind kind_in_name(const std::string& name) {
  Kind found = Kind::own;
  std::size_t longest = 0;
  for (const faults::KindRow& row : faults::kKinds) {
    const std::string words = std::string(row.name) + " ";
    if (words.size() <= longest || (!name.starts_with(words) && name.find(": " + words) == std::string::npos))
      continue;
    longest = words.size();
    found = row.kind;
  }
  return found;
}

// A name does not show where its step begins and ends, so any few words between its first and its last may be
// it.
std::vector<std::string> steps_in_name(const std::string& name) {
  constexpr std::ptrdiff_t kMostWords = 6;
  const std::vector<std::string> words = absl::StrSplit(name, ' ');
  std::vector<std::string> steps;
  for (auto first = words.begin() + 1; first < words.end(); ++first) {
    for (auto end = first + 1; end < words.end() && end - first <= kMostWords; ++end)
      steps.push_back(absl::StrJoin(first, end, " "));
  }
  return steps;
}

std::string step_of(const Fault& fault) {
  if (!fault.site.api.empty())
    return fault.site.topic.empty() ? fault.site.api : fault.site.api + " " + fault.site.topic;
  return fault.moment.steps.empty() ? fault.moment.what : fault.moment.steps.front();
}

// The results of 0.9.0 and before have only the name of each trial.
void derive_faults(Outcome& outcome) {
  outcome.has_flowing_input = outcome.fault.starts_with(kFlowingPrefix);
  const std::string list = outcome.fault.substr(outcome.has_flowing_input ? kFlowingPrefix.size() : 0);
  for (const std::string& name : std::vector<std::string>(absl::StrSplit(list, " + ", absl::SkipEmpty())))
    outcome.faults.push_back({kind_in_name(name), name, stem_of_name(name), steps_in_name(name)});
}

void read_faults(const json::value& value, Outcome& outcome) {
  if (!member(value, "injected").is_array()) return derive_faults(outcome);
  outcome.has_flowing_input = flag_at(value, "flowing_input");
  for (const json::value& one : items(member(value, "injected"))) {
    const std::string kind = text_at(one, "kind");
    const auto row = std::ranges::find(faults::kKinds, kind, &faults::KindRow::name);
    outcome.faults.push_back(
        {row == faults::kKinds.end() ? Kind::own : row->kind, text_at(one, "name"), text_at(one, "stem"),
         member(one, "steps").is_array() ? texts_at(one, "steps") : steps_in_name(text_at(one, "name"))});
  }
}

json::array written_faults(const Outcome& outcome) {
  json::array all;
  for (const NamedFault& fault : outcome.faults)
    all.emplace_back(json::object{{"kind", std::string(faults::row_of(fault.kind).name)},
                                  {"name", as_utf8(fault.name)},
                                  {"stem", as_utf8(fault.stem)},
                                  {"steps", to_array(fault.steps)}});
  return all;
}

}  // namespace

void name_after(const Trial& trial, Outcome& outcome) {
  outcome.fault = trial.name();
  outcome.has_flowing_input = trial.has_flowing_input;
  outcome.faults.clear();
  for (const Fault& fault : trial.faults)
    outcome.faults.push_back({fault.kind, fault.name(), fault.stem, {step_of(fault)}});
}

std::string stem_of(const Outcome& outcome) {
  std::string stem(outcome.has_flowing_input ? kFlowingPrefix : "");
  for (const NamedFault& fault : outcome.faults)
    stem += &fault == &outcome.faults.back() ? fault.stem : fault.name + " + ";
  return stem;
}

std::string test_words(TestEnd end) {
  return std::string(kTestEnds.at(static_cast<std::size_t>(end)));
}

bool have_same_cause(const Outcome& one, const Outcome& other) {
  return oracle::have_same_cause(one.verdict, other.verdict) && one.circumstance == other.circumstance &&
         one.is_known == other.is_known;
}

json::object outcome_to_json(const Outcome& outcome) {
  const Verdict& verdict = outcome.verdict;
  json::object out{
      {"fault", as_utf8(outcome.fault)},
      {"injected", written_faults(outcome)},
      {"flowing_input", outcome.has_flowing_input},
      {"seed", outcome.seed},
      {"course", outcome.course},
      {"further", !outcome.is_required},
      {"verdict", oracle::verdict_name(verdict.kind)},
      {"topic", verdict.test.empty() ? verdict.topic : verdict.test},
      {"message", as_utf8(verdict.sentence)},
      {"known_defect", verdict.known_defect},
      {"cause", as_utf8(verdict.cause)},
      {"symptom", oracle::symptom_name(verdict.symptom)},
      {"parts", as_utf8(verdict.parts)},
      {"circumstance", std::string(kCircumstances.at(static_cast<std::size_t>(outcome.circumstance)))},
      {"test", test_words(outcome.test)},
      {"timeline", to_array(outcome.timeline)},
      {"output", to_array(outcome.output)},
      {"differences", to_array(outcome.differences)},
      {"proposals", to_array(outcome.proposals)},
      {"rules", outcome.rules},
      {"steps", outcome.steps},
      {"recording", outcome.recording},
      {"log", outcome.log},
      {"input", outcome.input},
      {"lacking", to_array(outcome.signature.lacking)},
      {"repeated", to_array(outcome.signature.repeated)},
      {"with_other_result", to_array(outcome.signature.with_other_result)},
      {"harms", to_array({outcome.signature.harms.begin(), outcome.signature.harms.end()})},
      {"extent", outcome.signature.extent},
      {"recovers", outcome.signature.recovers},
      {"handover_copies", outcome.has_handover_copies},
      {"known", outcome.is_known}};
  if (!outcome.language.empty()) out["language"] = outcome.language;
  if (!outcome.place.empty()) out["place"] = as_utf8(outcome.place);
  if (!outcome.paste.empty()) out["paste"] = outcome.paste;
  if (outcome.reads_after_refusal) out["reads_after_refusal"] = true;
  return out;
}

Outcome outcome_from_json(const json::value& value) {
  const json::value& seed = member(value, "seed");
  const std::vector<std::string> harms = texts_at(value, "harms");
  Outcome outcome{
      .fault = text_at(value, "fault"),
      .seed = seed.is_uint64() ? seed.get_uint64() : static_cast<std::uint64_t>(number_at(value, "seed")),
      .course = text_at(value, "course"),
      .is_required = !flag_at(value, "further"),
      .verdict = {oracle::verdict_from_name(text_at(value, "verdict")).value_or(VerdictKind::internal_error),
                  text_at(value, "topic"), text_at(value, "message"), text_at(value, "known_defect"),
                  text_at(value, "cause"),
                  oracle::symptom_from_name(text_at(value, "symptom")).value_or(oracle::Symptom::none),
                  text_at(value, "parts")},
      .circumstance = value_named<Circumstance>(kCircumstances, text_at(value, "circumstance")),
      .test = value_named<TestEnd>(kTestEnds, text_at(value, "test")),
      .timeline = texts_at(value, "timeline"),
      .output = texts_at(value, "output"),
      .differences = texts_at(value, "differences"),
      .proposals = texts_at(value, "proposals"),
      .rules = items(member(value, "rules")),
      .steps = text_at(value, "steps"),
      .recording = text_at(value, "recording"),
      .log = text_at(value, "log"),
      .input = text_at(value, "input"),
      .signature = {texts_at(value, "lacking"),
                    texts_at(value, "repeated"),
                    texts_at(value, "with_other_result"),
                    {harms.begin(), harms.end()},
                    number_at(value, "extent"),
                    member(value, "recovers") != false},
      .has_handover_copies = flag_at(value, "handover_copies"),
      .is_known = flag_at(value, "known"),
      .language = text_at(value, "language"),
      .place = text_at(value, "place"),
      .paste = text_at(value, "paste"),
      .reads_after_refusal = flag_at(value, "reads_after_refusal")};
  read_faults(value, outcome);
  return outcome;
}

}  // namespace wt::harness::search
