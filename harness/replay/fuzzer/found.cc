// A failure as a file that people can read.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <numeric>
#include <utility>

#include "harness/replay/fuzzer/campaign.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::array;
using cluster::json::object;

constexpr std::size_t kMostLines = 60;
constexpr std::chrono::seconds kShortStory{2};  // is told also to those who want no more

void comment(std::string& out, const std::string& text) {
  std::size_t from = 0;
  while (from < text.size()) {
    const std::size_t end = std::min(text.find('\n', from), text.size());
    out += "# " + text.substr(from, end - from) + "\n";
    from = end + 1;
  }
}

std::string seconds(DurationNs duration_ns) {
  char text[32];
  std::snprintf(text, sizeof text, "%9.3f  ", static_cast<double>(duration_ns) / 1e9);
  return text;
}

std::string commented(const Found& found, const std::string& scenario, const std::string& label) {
  std::string out;
  comment(out, "Found with: " + label + ". " + std::to_string(found.steps_before) + " steps became " +
                   std::to_string(found.steps) + " in " + std::to_string(found.runs) + " runs.");
  out += "#\n";
  for (std::size_t i = 0; i < std::min(found.story.size(), kMostLines); ++i)
    comment(out, seconds(found.story[i].at_ns) + found.story[i].text);
  out += "#\n";
  comment(out, found.problem);
  return out + scenario;
}

std::size_t steps_in(const scenario::Scenario& story) {
  return std::accumulate(story.steps.begin(), story.steps.end(), std::size_t{0},
                         [](std::size_t sum, const scenario::Step& step) { return sum + size_of(step); });
}

std::string story_of(const scenario::Scenario& scenario, const std::string& recording) {
  const StatusOr<scenario::Played> recorded = scenario::play_recorded(scenario, recording);
  const scenario::Played played = recorded.ok() ? *recorded : scenario::play(scenario);
  array lines;
  for (const scenario::StoryLine& line : played.story) lines.push_back(array{line.at_ns, line.text});
  return as_utf8(cluster::json::serialize(
      object{{"problem", played.problem}, {"story", std::move(lines)}, {"recorded", recorded.ok()}}));
}

// A child plays it, which can be ended.
void tell_story(const scenario::Scenario& scenario, const Wanted& wanted, const std::string& recording,
                Found& found) {
  const auto take = [&found](std::uint64_t, const std::optional<std::string>& told) {
    if (!told) return true;
    const object answer = cluster::parse_answer(*told);
    found.problem = answer.at("problem").as_string().c_str();
    found.recorded = answer.at("recorded").as_bool();
    for (const auto& line : answer.at("story").as_array())
      found.story.push_back({line.at(0).to_number<DurationNs>(), line.at(1).as_string().c_str()});
    return true;
  };
  const auto began = std::chrono::steady_clock::now();
  const auto wanted_or_short = [&] {
    return !wanted || wanted() || std::chrono::steady_clock::now() - began < kShortStory;
  };
  // Without a process for it there is no story.
  (void)share_out(
      1, 1, [&](std::uint64_t) { return story_of(scenario, recording); }, take, wanted_or_short);
}

}  // namespace

Found examine(const Failure& failure, const Trial& trial, int runs, const Wanted& wanted,
              const std::string& recording) {
  Found found;
  found.steps_before = steps_in(trial.scenario);
  scenario::Scenario small = trial.scenario;
  found.problem = failure.problem;
  if (failure.kind != Kind::not_repeatable) {
    Shrunk shrunk = shrink(trial.scenario, failure.check, runs, wanted);
    small = std::move(shrunk.scenario);
    found.runs = shrunk.runs;
  }
  if (failure.kind != Kind::died && failure.kind != Kind::not_repeatable)
    tell_story(small, wanted, recording, found);
  found.steps = steps_in(small);
  small.name = failure.check + ": " + trial.label;
  small.about = found.problem.substr(0, found.problem.find('\n'));
  found.text = commented(found, scenario::to_text(small), trial.label);
  if (const StatusOr<std::string> usual = scenario::format_scenario(found.text); usual.ok())
    found.text = *usual;
  return found;
}

}  // namespace wt::harness::fuzzer
