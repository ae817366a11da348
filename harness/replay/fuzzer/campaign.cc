#include "harness/replay/fuzzer/campaign.h"

#include <algorithm>

#include "harness/replay/fuzzer/guide.h"
#include "sim/formats/text/utf8.h"
#include "sim/kernel/hash.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::array;
using cluster::json::object;
using scenario::Played;
using scenario::Story;

constexpr std::size_t kMostLabels = 8;

// The bits that nobody has seen before go into `out`.
Played play_watched(const Trial& trial, const Guide& guide, object& out) {
  clients::History history;
  scenario::SimulatedStage stage(scenario::simulated_options(trial.scenario), history);
  const Coverage coverage(stage.cluster().kernel());
  Played played = scenario::play(trial.scenario, stage, history, Story::left_out);
  array news;
  for (const std::uint32_t bit : guide.news(coverage.bits())) news.emplace_back(bit);
  out["news"] = std::move(news);
  return played;
}

object run_trial(const Trial& trial, const Guide* guide, bool twice) {
  object out;
  ProbeWatch probes;
  const Played played =
      guide == nullptr ? scenario::play(trial.scenario, Story::left_out) : play_watched(trial, *guide, out);
  const bool fails = played.end != Played::End::good;
  const std::uint64_t hash_again =
      twice || fails ? scenario::play(trial.scenario, Story::left_out).hash : played.hash;
  out["hash"] = std::to_string(played.hash);
  out["events"] = played.events;
  out["label"] = trial.label;
  array& reached = out["probes"].emplace_array();
  for (const std::string_view name : probes.reached()) reached.emplace_back(cluster::json_view(name));
  if (played.disrupted && !fails) out["disrupted"] = true;
  if (played.has_excused) out["excused"] = true;
  out["coincidences"] = array(played.coincidences.begin(), played.coincidences.end());
  out["takeovers"] = array(played.takeovers.begin(), played.takeovers.end());
  array& gaps = out["gaps"].emplace_array();
  for (const scenario::Gap gap : played.gaps) gaps.emplace_back(static_cast<int>(gap));
  if (played.hash != hash_again) {
    out["kind"] = static_cast<int>(Kind::not_repeatable);
    out["check"] = "repeatable";
    out["problem"] = "Played again, it went another way.";
  } else if (fails) {
    const Kind kind = played.end == Played::End::unsafe  ? Kind::unsafe
                      : played.end == Played::End::stuck ? Kind::stuck
                                                         : Kind::missed;
    out["kind"] = static_cast<int>(kind);
    out["check"] = played.check;
    out["problem"] = played.problem;
  }
  return out;
}

std::string text(const object& from, const char* field) {
  return std::string(cluster::view(from.at(field).as_string()));
}

class Collector {
 public:
  Collector(const Trials& trials, Report& report) : trials_(trials), report_(report) {}

  // Answers what was new in the run.
  std::vector<std::uint32_t> take(std::uint64_t number, const std::optional<std::string>& result) {
    ++report_.progress.done;
    if (!result) {
      add({Kind::died, "process", "The process died.", trials_(number).label, number, 0, {}});
      return {};
    }
    const object told = cluster::parse_answer(*result);
    const std::uint64_t hash = std::stoull(text(told, "hash"));
    // In any order: trials end as they do.
    report_.hash ^= fold64(mix64(number), hash);
    report_.progress.events += told.at("events").to_number<std::uint64_t>();
    for (const auto& name : told.at("probes").as_array())
      report_.unreached_probes.erase(cluster::view(name.as_string()));
    for (const auto& pair : told.at("coincidences").as_array())
      ++report_.coincidences[std::string(cluster::view(pair.as_string()))];
    for (const auto& pair : told.at("takeovers").as_array())
      ++report_.takeovers[std::string(cluster::view(pair.as_string()))];
    if (told.contains("disrupted")) ++report_.disrupted;
    if (const array& gaps = told.at("gaps").as_array(); !gaps.empty() && !told.contains("kind")) {
      if (told.contains("excused")) ++report_.judged_in_part;
      for (const auto& gap : gaps) ++report_.gaps[static_cast<scenario::Gap>(gap.to_number<int>())];
    }
    if (told.contains("kind")) {
      const auto kind = static_cast<Kind>(told.at("kind").to_number<int>());
      add({kind, text(told, "check"), text(told, "problem"), text(told, "label"), number, 0, {}});
    }
    std::vector<std::uint32_t> news;
    if (const auto* const bits = told.if_contains("news")) {
      for (const auto& bit : bits->as_array()) news.push_back(bit.to_number<std::uint32_t>());
    }
    return news;
  }

 private:
  void add(Failure failure) {
    const auto known = std::find_if(
        report_.failures.begin(), report_.failures.end(),
        [&](const Failure& one) { return one.kind == failure.kind && one.check == failure.check; });
    if (known == report_.failures.end()) {
      failure.times = 1;
      report_.failures.push_back(std::move(failure));
      report_.progress.kinds = report_.failures.size();
      return;
    }
    ++known->times;
    if (known->others.size() < kMostLabels) known->others.push_back(failure.label);
  }

  const Trials& trials_;
  Report& report_;
};

}  // namespace

Report run_campaign(const Trials& trials, const CampaignOptions& options) {
  Report report;
  Collector collector(trials, report);
  const std::uint64_t at_once = options.guide == nullptr ? options.count : Guide::kGeneration;
  bool goes_on = true;
  const auto wanted = [&] {
    goes_on = goes_on && (!options.on_progress || options.on_progress(report.progress));
    return goes_on;
  };
  for (std::uint64_t first = 0; first < options.count && goes_on && report.played.ok(); first += at_once) {
    const std::uint64_t count = std::min(at_once, options.count - first);
    std::vector<std::vector<std::uint32_t>> news(options.guide == nullptr ? 0 : count);
    const auto work = [&](std::uint64_t number) {
      const bool twice = (first + number) % options.twice_every == 0;
      return as_utf8(cluster::json::serialize(run_trial(trials(first + number), options.guide, twice)));
    };
    const auto take = [&](std::uint64_t number, const std::optional<std::string>& result) {
      std::vector<std::uint32_t> seen = collector.take(first + number, result);
      if (options.guide != nullptr) news[number] = std::move(seen);
      return wanted();
    };
    report.played = share_out(count, options.jobs, work, take, wanted);
    if (options.guide == nullptr) continue;
    options.guide->learn(first, news);
    report.situations = options.guide->seen();
  }
  return report;
}

}  // namespace wt::harness::fuzzer
