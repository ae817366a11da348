#include "harness/search/catalogue.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <functional>
#include <set>
#include <tuple>
#include <utility>

#include "harness/core/text/glob.h"
#include "harness/core/text/text.h"
#include "harness/process/faults/counted.h"

namespace wt::harness::search {
namespace {

using faults::Effect;
using faults::Purpose;
using faults::Side;
using faults::Subject;

// In an unknown protocol, the first few messages to a peer count as different steps.
constexpr int kMostPeerMessages = 4;
// Threads that work side by side give nearly every record a path of its own.
constexpr std::size_t kMostPaths = 12;
constexpr std::size_t kFormTag_bytes = std::string_view(" [abcd]").size();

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

// The outage stage chooses the few occurrences of these itself.
bool has_no_classes(const Fault& fault) {
  return fault.kind == Kind::peer_slow ||
         (faults::kOutageStage.has(fault.kind) && fault.subject() != Subject::process);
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

// A step that writes has all situations for the faults that cut it off. Otherwise a peer's steps share them.
std::string named_step_key(const Fault& fault, const Occurrence& occurrence) {
  const faults::Moment& moment = fault.moment;
  const bool cuts_off = fault.kind == Kind::crash || fault.kind == Kind::lost_connection ||
                        fault.kind == Kind::peer_unavailable;
  std::string shared = absl::StrCat(moment.service, "\n", static_cast<int>(fault.kind), " ",
                                    static_cast<int>(moment.side), moment.what);
  if (!cuts_off || !occurrence.writes) return shared;
  return occurrence.action == 0 ? fault.stem : absl::StrCat(shared, occurrence.action);
}

// Returns what the occurrences of one step share, or nothing for an occurrence that repeats another.
std::string step_key(const Member& member, const Trail& trail) {
  const Fault& fault = member.fault();
  const faults::Moment& moment = fault.moment;
  if (!moment.steps.empty() && fault.kind != Kind::second_instance &&
      (fault.kind != Kind::crash || moment.side != Side::after))
    return named_step_key(fault, member.occurrence());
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
  if (fault.kind == Kind::full_disk) return fault.stem;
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
    if (has_no_classes(step.fault)) continue;
    Group& group = step.fault.subject() == Subject::process ? of_processes : groups.emplace_back();
    for (std::uint64_t nth = 1; nth <= step.occurrences.size(); ++nth) {
      if (!step.occurrences[nth - 1].is_spared) group.push_back({&step, nth});
    }
  }
  std::ranges::stable_sort(of_processes, {}, [](const Member& member) { return member.occurrence().order; });
  std::map<std::string, Trail> trails;
  std::map<std::string, std::size_t> indexes;
  for (const Member& member : of_processes) {
    const Fault& fault = member.fault();
    Trail& trail = trails[fault.moment.service];
    const Purpose purpose = member.occurrence().purpose;
    if (purpose == Purpose::none || member.occurrence().is_alias) continue;
    const std::string key = purpose == Purpose::poll ? poll_key(fault) : step_key(member, trail);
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
  if (fault.subject() != Subject::process || fault.kind == Kind::refused_connection ||
      fault.moment.effect == Effect::registry)
    return true;
  return fault.kind == Kind::crash && fault.moment.effect != Effect::peer;
}

// Returns one member for each situation, the most telling first.
Group representatives(const Group& group, const Catalogue& catalogue) {
  if (group.empty()) return {};
  const Fault& fault = group.front().fault();
  const WorkSpan& span = catalogue.work;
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
    if (count > 0 && work + count / 2 != group.begin()) chosen.push_back(work[count / 2]);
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

// Returns the features that some member of a class must show. Each query has its own handling of errors, but
// for the other faults it is enough to strike the writes.
std::vector<std::uint64_t> features_of(const Member& member, bool with_paths) {
  const Fault& fault = member.fault();
  const Occurrence& one = member.occurrence();
  const bool is_error = (fault.kind == Kind::lost_connection && fault.moment.side == Side::before) ||
                        fault.kind == Kind::peer_unavailable || fault.kind == Kind::peer_late;
  const bool has_all_situations = faults::row_of(fault.kind).situations == faults::Situations::all;
  if (fault.moment.effect == Effect::file && !with_paths && one.place > 0 &&
      (fault.kind == Kind::crash || fault.kind == Kind::full_disk))
    return {one.place};
  if (one.paths[0] == 0 || one.purpose != Purpose::work || fault.kind == Kind::second_instance ||
      !(one.writes || is_error))
    return {};
  if (!with_paths) return {one.action + (has_all_situations ? one.place : 0)};
  if (!has_all_situations) return {};
  return {one.paths[0] + one.action, one.paths[1] + one.action};
}

// Adds a member for each action, and then for each path, that the situations have left out. The rarest paths
// come first. `untried` counts those beyond the limit.
Group classes_of(const Group& group, const Catalogue& catalogue, std::multiset<std::string>& untried) {
  Group chosen = representatives(group, catalogue);
  for (const bool with_paths : {false, true}) {
    std::map<std::uint64_t, std::size_t> lacking;
    for (const Member& member : group) {
      for (const std::uint64_t feature : features_of(member, with_paths)) ++lacking[feature];
    }
    std::multimap<std::size_t, Member> by_frequency;
    for (const Member& member : group) {
      std::size_t frequency = 0;
      for (const std::uint64_t feature : features_of(member, with_paths)) frequency += lacking[feature];
      if (frequency > 0) by_frequency.emplace(frequency, member);
    }
    const auto cover = [&](const Member& member) {
      return std::ranges::count_if(features_of(member, with_paths),
                                   [&lacking](std::uint64_t one) { return lacking.erase(one) > 0; }) > 0;
    };
    for (const Member& member : chosen) cover(member);
    std::map<std::uint64_t, std::size_t> added;
    for (const auto& [frequency, member] : by_frequency) {
      if (!cover(member)) continue;
      if (++added[member.occurrence().action] <= kMostPaths) {
        chosen.push_back(member);
      } else {
        untried.insert(member.fault().stem);
      }
    }
  }
  return chosen;
}

std::string form_tag(std::uint64_t form) {
  return absl::StrCat(" [", absl::Hex(form >> 48, absl::kZeroPad4), "]");
}

void add_trials(const Member& member, std::vector<Trial>& trials) {
  const Fault fault = member.step->at(member.nth);
  trials.push_back({.faults = {fault},
                    .is_in_outage_stage =
                        faults::kOutageStage.has(fault.kind) || fault.moment.effect == Effect::registry});
  for (const Fault& sequel : member.step->sequels) trials.push_back({{fault, sequel}});
}

const Step* find_step(const Catalogue& catalogue, const std::string& stem, Fault& found) {
  for (const Step& step : catalogue.steps) {
    const auto sequel = std::ranges::find(step.sequels, stem, &Fault::stem);
    if (step.fault.stem != stem && sequel == step.sequels.end()) continue;
    found = sequel == step.sequels.end() ? step.fault : *sequel;
    return &step;
  }
  return nullptr;
}

// A statement may have been rewritten or got a namesake since its name was printed. Any of them may then be
// meant.
std::vector<Fault> faults_at_work(const Step& step, std::uint64_t number, const std::string& tag) {
  const auto has_tag = [&tag](const Occurrence& one) { return one.number != 0 && form_tag(one.form) == tag; };
  const bool is_tag_known = std::ranges::any_of(step.occurrences, has_tag);
  std::vector<Fault> found;
  for (std::uint64_t nth = 1; nth <= step.occurrences.size(); ++nth) {
    const Occurrence& one = step.occurrences[nth - 1];
    if (one.number == number && (!is_tag_known || has_tag(one))) found.push_back(step.at(nth));
  }
  // If the tagged statement is gone and only its namesake is left, a pass would prove nothing.
  return tag.empty() || is_tag_known || step.has_several_forms ? found : std::vector<Fault>();
}

// Returns the faults that one part of a trial's name may mean.
std::vector<Fault> faults_named(const Catalogue& catalogue, const std::string& name) {
  // The name of a file can end in " #" too, but no number follows there.
  const std::size_t mark = name.rfind(" #");
  std::uint64_t number = 1;
  const bool has_number = mark != std::string::npos && absl::SimpleAtoi(name.substr(mark + 2), &number);
  if (!has_number) number = 1;
  const std::string stem = has_number ? name.substr(0, mark) : name;
  Fault fault;
  const Step* step = find_step(catalogue, stem, fault);
  const std::string bare = step == nullptr ? stem_of_name(stem) : stem;
  if (step == nullptr) step = find_step(catalogue, bare, fault);
  if (step == nullptr || number == 0) return {};
  const std::string suffix = stem.substr(bare.size());
  return fault.moment.steps.empty() || suffix == faults::kAtPass ? std::vector{fault.at(number)}
                                                                 : faults_at_work(*step, number, suffix);
}

}  // namespace

Fault Step::at(std::uint64_t nth) const {
  const Occurrence& one = occurrences.at(nth - 1);
  Fault named = fault.at(nth);
  named.other_names = one.other_names;
  if (one.number != 0)
    named.work_number = absl::StrCat(has_several_forms ? form_tag(one.form) : "", " #", one.number);
  return named;
}

std::string stem_of_name(std::string name) {
  const std::size_t mark = name.find_last_not_of("0123456789");
  if (mark != std::string::npos && mark > 0 && mark + 1 < name.size() && name.substr(mark - 1, 2) == " #")
    name.erase(mark - 1);
  if (name.ends_with(faults::kAtPass)) name.erase(name.size() - faults::kAtPass.size());
  if (name.size() > kFormTag_bytes && name.ends_with(']') && name.rfind(" [") == name.size() - kFormTag_bytes)
    name.erase(name.size() - kFormTag_bytes);
  return name;
}

std::vector<Trial> class_trials(const Catalogue& catalogue) {
  std::multiset<std::string> untried;
  using Rank = std::tuple<bool, bool, std::size_t, bool, Kind>;
  std::vector<std::pair<Rank, Trial>> ranked;
  for (const Group& group : groups_of(catalogue)) {
    for (std::size_t situation = 0; const Member& member : classes_of(group, catalogue, untried)) {
      const Fault& fault = member.fault();
      const bool rarely_finds = faults::row_of(fault.kind).has(faults::rarely_finds);
      const bool is_at_start = member.occurrence().time_ns < catalogue.work.begin_ns;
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
  std::ranges::copy(catalogue.outages, std::back_inserter(firsts));
  std::ranges::stable_partition(firsts, std::not_fn(&Trial::is_in_outage_stage));
  return firsts;
}

bool matches_pattern(const Trial& trial, const std::string& pattern) {
  if (pattern == kOutageStagePattern)
    return trial.is_in_outage_stage || trial.has_flowing_input || trial.has_deploy() ||
           trial.has(faults::kOutageStage);
  std::string names = trial.name();
  for (const Fault& fault : trial.faults) {
    for (const std::string& name : fault.other_names) names += " + " + name;
  }
  // The brackets of a statement's tag are no set of characters.
  return (names + " ").starts_with(pattern + " ") || names.starts_with(pattern + ": ") ||
         matches_glob("*[+:] " + pattern + "[: ]*", "+ " + names + " ");
}

bool is_aimed_at(const Trial& trial, const std::vector<std::string>& services, const Catalogue& catalogue) {
  const auto is_chosen = [&services](const Fault& fault) {
    return std::ranges::count(services, fault.service()) > 0;
  };
  return services.empty() || std::ranges::all_of(trial.faults, [&](const Fault& fault) {
           const auto is_reader = [&](const Step& step) {
             return faults::kAtDeliveries.has(step.fault.kind) && step.fault.site.topic == fault.site.topic &&
                    is_chosen(step.fault);
           };
           return fault.subject() == Subject::input ? std::ranges::any_of(catalogue.steps, is_reader)
                                                    : is_chosen(fault);
         });
}

std::string describe_untried_paths(const Catalogue& catalogue) {
  std::multiset<std::string> untried;
  for (const Group& group : groups_of(catalogue)) classes_of(group, catalogue, untried);
  if (untried.empty()) return "";
  return absl::StrCat("A step gets faults on at most ", kMostPaths,
                      " further paths or repetitions, which leaves out ",
                      counted(std::ssize(untried), "fault"), ", such as '", *untried.begin(), "'.");
}

std::string list_every_pass(const std::string& point, std::uint64_t count, Catalogue& catalogue) {
  constexpr std::uint64_t kMostPasses = 100;
  std::set<std::uint64_t> listed;
  for (const Fault& fault : catalogue.listed) {
    if (fault.stem == point) listed.insert(fault.nth);
  }
  for (const std::uint64_t nth : faults::spread(count, kMostPasses)) {
    if (listed.insert(nth).second) catalogue.listed.push_back(faults::own_fault(point).at(nth));
  }
  if (listed.size() == count) return "";
  return absl::StrCat("The point '", point, "' gets its fault at ", listed.size(), " of its ", count,
                      " occurrences. Campaign::passes can raise that.");
}

std::vector<Trial> occurrence_trials(const Catalogue& catalogue) {
  std::vector<Trial> trials = class_trials(catalogue);
  std::set<std::string> names;
  for (const Trial& trial : trials) names.insert(trial.name());
  std::vector<Trial> others;
  for (const Step& step : catalogue.steps) {
    if (repeats_a_kill(step.fault) || has_no_classes(step.fault)) continue;
    for (std::uint64_t nth = 1; nth <= step.occurrences.size(); ++nth) {
      const Occurrence& one = step.occurrences[nth - 1];
      if (!one.is_alias && !one.is_spared) add_trials({&step, nth}, others);
    }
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
      if (!kSeconds.has(second.fault.kind)) continue;
      // The rule of the second fault does not count a request that the first rule has taken.
      const bool same_site = second.fault.site == first.fault.site;
      if (same_site || second.occurrences.size() > 1)
        trials.push_back({{first.fault.at(1), second.fault.at(same_site ? 1 : 2)}});
    }
  }
  return trials;
}

TimeNs first_fault_time(const Catalogue& catalogue, const Trial& trial) {
  if (trial.has_flowing_input) return 0;
  TimeNs first_ns = kNever_ns;
  for (const Fault& fault : trial.faults) {
    Fault found;
    const Step* const step = find_step(catalogue, fault.stem, found);
    if (step == nullptr || fault.nth == 0 || fault.subject() == Subject::input) return 0;
    if (step->fault.stem == fault.stem && fault.nth <= step->occurrences.size())
      first_ns = std::min(first_ns, step->occurrences[fault.nth - 1].time_ns);
  }
  return first_ns == kNever_ns ? 0 : first_ns;
}

std::pair<std::vector<Trial>, std::string> find_trials(const Catalogue& catalogue, const std::string& name) {
  std::vector<Trial> trials(1);
  const bool flows = name.starts_with(kFlowingPrefix);
  if (flows && !catalogue.flowing) return {{}, name};
  for (const std::string& part :
       std::vector<std::string>(absl::StrSplit(name.substr(flows ? kFlowingPrefix.size() : 0), " + "))) {
    for (const Trial& trial : std::exchange(trials, {})) {
      // A step has other passes between the polls when the input flows.
      std::vector<Fault> named = flows ? faults_named(*catalogue.flowing, part) : std::vector<Fault>();
      if (named.empty() || named.front().has_rule()) named = faults_named(catalogue, part);
      for (const Fault& fault : named) trials.emplace_back(trial).faults.push_back(fault);
    }
    if (trials.empty()) return {{}, part};
  }
  for (Trial& trial : trials) {
    if (flows) trial = std::move(trial).with_flowing_input();
  }
  return {trials, ""};
}

const Occurrence* find_occurrence(const Catalogue& catalogue, const Fault& fault) {
  const auto step = std::ranges::find_if(catalogue.steps,
                                         [&fault](const Step& one) { return one.fault.stem == fault.stem; });
  const bool occurs = step != catalogue.steps.end() && fault.nth > 0 && fault.nth <= step->occurrences.size();
  return occurs ? &step->occurrences[fault.nth - 1] : nullptr;
}

std::vector<Trial> sibling_trials(const Catalogue& catalogue, const Trial& trial) {
  const Catalogue& steps = trial.has_flowing_input ? *catalogue.flowing : catalogue;
  const Fault& first = trial.faults.front();
  std::vector<Trial> siblings;
  for (const Step& step : steps.steps) {
    if (step.fault.stem != first.stem) continue;
    Group group;
    for (std::uint64_t nth = 1; nth <= step.occurrences.size(); ++nth) {
      const Occurrence& one = step.occurrences[nth - 1];
      if (!one.is_spared && one.purpose == Purpose::work) group.push_back({&step, nth});
    }
    std::multiset<std::string> untried;
    for (const Member& member : classes_of(group, steps, untried)) {
      if (member.nth == first.nth) continue;
      Fault& fault = siblings.emplace_back(trial).faults.front();
      fault = step.at(member.nth);
      fault.delay_ms = first.delay_ms;
    }
  }
  return siblings;
}

}  // namespace wt::harness::search
