#include "harness/search/catalogue.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <set>
#include <tuple>

namespace wt::harness::search {
namespace {

using faults::Effect;
using faults::Purpose;
using faults::Side;
using faults::Subject;

// The first few messages to a peer are different statements. Later ones in a row are more of the same.
constexpr int kMostPeerMessages = 4;

struct Member {
  const Step* step;
  std::uint64_t nth;

  const Fault& fault() const { return step->fault; }
  const Occurrence& occurrence() const { return step->occurrences[nth - 1]; }
};
using Group = std::vector<Member>;

bool is_poll(const Fault& fault) {
  return fault.has_rule() && !faults::changes_state(fault.site.api) && !faults::kAtDeliveries.has(fault.kind);
}

// The table's kills strike at the same places.
bool repeats_a_kill(const Fault& fault) {
  return fault.kind == Kind::crash && fault.moment.effect == Effect::request &&
         faults::changes_state(fault.moment.what);
}

// What a process has done last, and how often in a row.
struct Trail {
  std::string effect;
  int count = 0;
  std::optional<Member> last_crash;
};

// Returns what the occurrences of one step share, or nothing for an occurrence that repeats another.
std::string step_key(const Fault& fault, const Trail& trail) {
  const faults::Moment& moment = fault.moment;
  const int position = moment.effect == Effect::peer && trail.effect == moment.what
                           ? std::min(trail.count, kMostPeerMessages)
                           : 0;
  if (fault.kind == Kind::lost_connection) return absl::StrCat(fault.stem, "\n", position);
  if (fault.kind == Kind::crash) {
    // Nothing outside the process tells a crash after one effect from a crash before the next.
    const bool is_repeated = moment.side == Side::after && moment.effect != Effect::delivery;
    if (is_repeated || repeats_a_kill(fault)) return "";
    return moment.side == Side::after ? fault.stem
                                      : absl::StrCat(fault.stem, "\n", trail.effect, "\n", position);
  }
  // A second instance needs seconds to join, and the other faults do not cut a series of writes in two.
  if (fault.kind == Kind::second_instance || moment.effect == Effect::file)
    return absl::StrCat(moment.service, "\n", static_cast<int>(fault.kind));
  return fault.stem;
}

// The polls of a peer have one class for each way in which they can fail.
std::string poll_key(const Fault& fault) {
  const bool fails = fault.kind == Kind::peer_unavailable ||
                     (fault.kind == Kind::lost_connection && fault.moment.side == Side::before);
  return fails ? fault.stem + "\npoll" : "";
}

std::vector<Group> groups_of(const Catalogue& catalogue) {
  std::vector<Group> groups;
  Group of_processes;
  for (const Step& step : catalogue.steps) {
    Group& group = step.fault.subject() == Subject::process ? of_processes : groups.emplace_back();
    for (std::uint64_t nth = 1; nth <= step.occurrences.size(); ++nth) group.push_back({&step, nth});
  }
  std::ranges::stable_sort(of_processes, {}, [](const Member& member) { return member.occurrence().order; });
  std::map<std::string, Trail> trails;
  std::map<std::string, std::size_t> indexes;
  for (const Member& member : of_processes) {
    const Fault& fault = member.fault();
    Trail& trail = trails[fault.moment.service];
    const Purpose purpose = member.occurrence().purpose;
    if (purpose == Purpose::none) continue;
    const std::string key = purpose == Purpose::poll ? poll_key(fault) : step_key(fault, trail);
    if (!key.empty()) {
      const auto [entry, is_new] = indexes.try_emplace(key, groups.size());
      (is_new ? groups.emplace_back() : groups[entry->second]).push_back(member);
    }
    if (purpose == Purpose::poll || fault.kind != Kind::crash || fault.moment.side != Side::after) continue;
    trail = {fault.moment.what, trail.effect == fault.moment.what ? trail.count + 1 : 1, member};
  }
  for (const auto& [service, trail] : trails) {
    // No later effect stands for the last one.
    if (trail.last_crash && trail.last_crash->fault().moment.effect != Effect::delivery &&
        !repeats_a_kill(trail.last_crash->fault()))
      groups.push_back({*trail.last_crash});
  }
  return groups;
}

// A start's logins and migrations are no effects, but a crash can damage the files that it writes.
bool matters_at_start(const Fault& fault) {
  if (fault.subject() != Subject::process || fault.kind == Kind::refused_connection) return true;
  return fault.kind == Kind::crash && fault.moment.effect != Effect::peer;
}

// Returns one member for each situation, the most telling first.
Group representatives(const Group& group, const Catalogue& catalogue) {
  if (group.empty()) return {};
  const Fault& fault = group.front().fault();
  const WorkSpan& span = catalogue.work.at(group.front().step->cluster);
  const auto time_of = [](const Member& member) { return member.occurrence().time_ns; };
  const auto work = std::ranges::lower_bound(group, span.begin_ns, {}, time_of);
  const auto idle = std::max(work, std::ranges::upper_bound(group, span.end_ns, {}, time_of));
  const std::ptrdiff_t count = idle - work;
  // A poller that gives up does most harm just before the work.
  if (group.front().occurrence().purpose == Purpose::poll) return {work == group.begin() ? *work : work[-1]};
  Group chosen;
  if (is_poll(fault)) {
    chosen.push_back(group.front());
    // A wrong start in an empty partition skips nothing.
    const auto lookup = std::ranges::find_if(
        group.begin(), work, [](const Member& one) { return one.occurrence().locates_input; });
    if (lookup != work && lookup != group.begin()) chosen.push_back(*lookup);
    // In real time the number of a poll says little about the work at that moment.
    if (catalogue.is_repeatable && count > 0 && work + count / 2 != group.begin())
      chosen.push_back(work[count / 2]);
    return chosen;
  }
  if (count > 0) chosen.push_back(*work);
  if (count > 1) chosen.push_back(work[count / 2]);
  // Workers begin in any order. Go runs the newest first, whose record no other can overtake.
  if (count > 3 && fault.kind == Kind::slow_thread && fault.moment.effect != Effect::request)
    chosen.push_back(work[1]);
  if (count > 2 && faults::row_of(fault.kind).situations == faults::Situations::all)
    chosen.push_back(idle[-1]);
  if (work != group.begin() && matters_at_start(fault)) chosen.push_back(group.front());
  if (idle != group.end() && (count == 0 || fault.kind == Kind::crash)) chosen.push_back(*idle);
  return chosen;
}

void add_trials(const Member& member, std::vector<Trial>& trials) {
  const Fault fault = member.fault().at(member.nth);
  trials.push_back({{fault}, member.step->cluster});
  for (const Fault& sequel : member.step->sequels) trials.push_back({{fault, sequel}, member.step->cluster});
}

const Step* find_step(const Catalogue& catalogue, const std::string& stem, const Trial& trial, Fault& found) {
  for (const Step& step : catalogue.steps) {
    if (!trial.faults.empty() && step.cluster != trial.cluster) continue;
    const auto sequel = std::ranges::find(step.sequels, stem, &Fault::stem);
    if (step.fault.stem != stem && sequel == step.sequels.end()) continue;
    found = sequel == step.sequels.end() ? step.fault : *sequel;
    return &step;
  }
  return nullptr;
}

}  // namespace

std::vector<Trial> class_trials(const Catalogue& catalogue) {
  using Rank = std::tuple<bool, bool, std::size_t, bool, Kind>;
  std::vector<std::pair<Rank, Trial>> ranked;
  for (const Group& group : groups_of(catalogue)) {
    for (std::size_t situation = 0; const Member& member : representatives(group, catalogue)) {
      const Fault& fault = member.fault();
      const bool rarely_finds = faults::row_of(fault.kind).has(faults::rarely_finds);
      const bool is_at_start = member.occurrence().time_ns < catalogue.work.at(member.step->cluster).begin_ns;
      std::vector<Trial> trials;
      add_trials(member, trials);
      for (Trial& trial : trials)
        ranked.emplace_back(Rank(is_poll(fault), rarely_finds, situation, is_at_start, fault.kind),
                            std::move(trial));
      ++situation;
    }
  }
  std::ranges::stable_sort(ranked, {}, &std::pair<Rank, Trial>::first);
  std::vector<Trial> firsts;
  std::vector<Trial> others;
  std::set<std::pair<Kind, Kind>> kinds;
  for (auto& [rank, trial] : ranked) {
    const bool is_first = kinds.emplace(trial.faults.front().kind, trial.faults.back().kind).second;
    (is_first ? firsts : others).push_back(std::move(trial));
  }
  std::ranges::move(others, std::back_inserter(firsts));
  for (const Fault& fault : catalogue.listed) firsts.push_back({{fault}});
  return firsts;
}

std::vector<Trial> occurrence_trials(const Catalogue& catalogue) {
  std::vector<Trial> trials = class_trials(catalogue);
  std::set<std::string> names;
  for (const Trial& trial : trials) names.insert(trial.name());
  std::vector<Trial> others;
  for (const Step& step : catalogue.steps) {
    for (std::uint64_t nth = 1; nth <= step.occurrences.size() && !repeats_a_kill(step.fault); ++nth)
      add_trials({&step, nth}, others);
  }
  std::ranges::stable_sort(others, {}, [](const Trial& trial) {
    return std::pair(is_poll(trial.faults.front()), trial.faults.front().nth);
  });
  for (Trial& trial : others) {
    if (!names.contains(trial.name())) trials.push_back(std::move(trial));
  }
  return trials;
}

std::vector<Trial> pair_trials(const Catalogue& catalogue) {
  constexpr faults::KindSet kFirsts = {Kind::lost_response, Kind::lost_request, Kind::refused, Kind::evict};
  constexpr faults::KindSet kSeconds = {Kind::kill_after, Kind::refused};
  std::vector<Trial> trials;
  for (const Step& first : catalogue.steps) {
    if (!kFirsts.has(first.fault.kind) || is_poll(first.fault) || first.occurrences.empty()) continue;
    for (const Step& second : catalogue.steps) {
      if (second.cluster != first.cluster || !kSeconds.has(second.fault.kind)) continue;
      // The rule of the second fault does not count a request that the first rule has taken.
      const bool same_site = second.fault.site == first.fault.site;
      if (same_site || second.occurrences.size() > 1)
        trials.push_back({{first.fault.at(1), second.fault.at(same_site ? 1 : 2)}, first.cluster});
    }
  }
  return trials;
}

TimeNs first_fault_time(const Catalogue& catalogue, const Trial& trial) {
  TimeNs first_ns = kNever_ns;
  for (const Fault& fault : trial.faults) {
    Fault found;
    const Step* const step = find_step(catalogue, fault.stem, trial, found);
    if (step == nullptr || fault.nth == 0 || fault.subject() == Subject::input) return 0;
    if (step->fault.stem == fault.stem && fault.nth <= step->occurrences.size())
      first_ns = std::min(first_ns, step->occurrences[fault.nth - 1].time_ns);
  }
  return first_ns == kNever_ns ? 0 : first_ns;
}

std::pair<Trial, std::string> find_trial(const Catalogue& catalogue, const std::string& name) {
  Trial trial;
  for (const std::string& part : std::vector<std::string>(absl::StrSplit(name, " + "))) {
    // The name of a file can end in " #" too, but no number follows there.
    const std::size_t mark = part.rfind(" #");
    std::uint64_t nth = 1;
    const bool has_number = mark != std::string::npos && absl::SimpleAtoi(part.substr(mark + 2), &nth);
    std::string stem = has_number ? part.substr(0, mark) : part;
    if (stem.starts_with(faults::kFormerRebalanceName))
      stem.replace(0, faults::kFormerRebalanceName.size(), faults::row_of(Kind::rebalance).name);
    Fault fault;
    const Step* const step = find_step(catalogue, stem, trial, fault);
    if (step == nullptr || (has_number && nth == 0)) return {{}, part};
    trial.cluster = step->cluster;
    trial.faults.push_back(fault.at(has_number ? nth : 1));
  }
  return {trial, ""};
}

}  // namespace wt::harness::search
