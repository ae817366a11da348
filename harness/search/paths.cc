#include "harness/search/paths.h"

#include <algorithm>
#include <span>
#include <tuple>

#include "harness/search/input_tracer.h"
#include "sim/kernel/hash.h"

namespace wt::harness::search {
namespace {

// `PUT /claims/tea` and `PUT /claims/jam` are one step if the input has many such words, or if there are too
// many for the endpoints of a peer. Returns each name with '#' for such a segment.
std::map<std::string, std::string> families_of(const RunTimeline& timeline) {
  constexpr std::size_t kMostFromInput = 4;
  constexpr std::size_t kMostSiblings = 32;
  std::set<std::string> input;
  std::map<std::string, const RunEvent*> steps;  // by name
  for (const RunEvent& event : timeline) {
    if (event.kind == RunEvent::Kind::delivery) input.merge(words_in(event.data));
    if (is_work_step(event)) steps[event.name] = &event;
  }
  std::map<std::pair<std::string, bool>, std::vector<std::string>> siblings;
  std::map<std::string, std::string> families;
  for (const auto& [name, step] : steps) {
    families[name] = name;
    const std::string& path = step->object;
    for (std::size_t at = 0; !path.empty() && at <= path.size();) {
      const std::size_t end = std::min(path.size(), path.find_first_of("/:", at));
      const bool is_input =
          std::ranges::any_of(words_in(path.substr(at, end - at)),
                              [&input](const std::string& word) { return input.contains(word); });
      siblings[{step->verb + " " + path.substr(0, at) + "#" + path.substr(end), is_input}].push_back(name);
      at = end + 1;
    }
  }
  for (const auto& [pattern, names] : siblings) {
    if (names.size() <= (pattern.second ? kMostFromInput : kMostSiblings)) continue;
    for (const std::string& name : names) families[name] = pattern.first;
  }
  return families;
}

struct EventForm {
  std::uint64_t hash = 0;
  std::optional<std::uint64_t> repeat;  // It is known if the event names one input.
};

// Returns what tells each event apart from the others with its name: its statement, for a BEGIN and its like
// the transaction's first statement, and how often the service has made it for the same input before.
std::vector<EventForm> forms_of(const RunTimeline& timeline) {
  constexpr std::uint64_t kMostRepeats = 3;
  const auto has_object = [](const RunEvent& event) { return !event.object.empty(); };
  std::map<std::size_t, std::uint64_t> of_transactions;
  for (const RunEvent& event : timeline) {
    if (event.transaction != 0 && has_object(event))
      of_transactions.try_emplace(event.transaction, event.form);
  }
  const std::vector<InputSet> inputs = InputTracer(timeline).trace(timeline);
  std::map<std::tuple<std::string, std::uint64_t, InputSet>, std::uint64_t> repeats;
  std::vector<EventForm> forms;
  for (const RunEvent& event : timeline) {
    const InputSet& input = inputs[forms.size()];
    const std::uint64_t form = event.form + (has_object(event) ? 0 : of_transactions[event.transaction]);
    const std::uint64_t repeat =
        input.size() == 1 && !event.is_poll ? repeats[{event.service + event.name, form, input}]++ : 0;
    forms.push_back({mix64(form + std::min(repeat, kMostRepeats)),
                     input.size() == 1 ? std::optional(repeat) : std::nullopt});
  }
  return forms;
}

// One send to a peer, one request to a broker, or a series of writes to files.
struct Stride {
  const RunEvent* event = nullptr;
  std::optional<std::uint64_t> repeat{};
  std::uint64_t action = 0;
  std::uint64_t form = 0;
  bool writes = false;
  bool is_final = false;  // The loss of the connection would not undo it.
  std::array<std::uint64_t, 2> paths{};
};

// Nothing says where the work for one record ends, but the next has begun once an action recurs. That cut is
// late, so the caller also makes it from the other end.
void mark_paths(std::span<Stride> strides, std::size_t direction) {
  while (!strides.empty()) {
    std::set<std::uint64_t> actions;
    std::uint64_t path = direction + 1;
    for (const Stride& stride : strides) {
      if (!actions.insert(stride.action).second) break;
      path = fold64(path, stride.action);
    }
    for (Stride& stride : strides.first(actions.size())) stride.paths.at(direction) = path;
    strides = strides.subspan(actions.size());
  }
}

class PathFinder {
 public:
  PathFinder(const RunTimeline& timeline, TimeNs work_begin_ns) : begin_ns_(work_begin_ns) {
    const std::map<std::string, std::string> families = families_of(timeline);
    const std::vector<EventForm> forms = forms_of(timeline);
    for (std::size_t index = 0; index < timeline.size(); ++index) {
      const RunEvent& event = timeline[index];
      if (event.kind == RunEvent::Kind::call) begin_ns_ = std::min(begin_ns_, event.time_ns);
      if (is_work_step(event) && (event.kind != RunEvent::Kind::request || !event.failed))
        add(event, families.at(event.name), forms[index]);
    }
    for (auto& [service, strides] : by_service_) {
      const std::span<Stride> work(std::ranges::lower_bound(strides, begin_ns_, {}, time_of), strides.end());
      for (const std::size_t direction : {0U, 1U}) {
        mark_paths(work, direction);
        std::ranges::reverse(work);
      }
      for (const Stride& stride : strides) by_send_[stride.event->send] = &stride;
    }
  }

  void describe(Step& step) const {
    const Fault& fault = step.fault;
    std::map<std::uint64_t, std::uint64_t> counts;  // by form
    for (Occurrence& one : step.occurrences) {
      const Stride* const stride = stride_of(fault, one);
      if (stride == nullptr) continue;
      one.action = stride->action;
      one.paths = stride->paths;
      if (fault.moment.steps.empty()) continue;
      one.writes = stride->writes;
      one.form = stride->form;
      if (one.time_ns >= begin_ns_) one.number = ++counts[one.form];
      if (fault.kind == Kind::lost_connection && fault.moment.side == faults::Side::after &&
          !stride->is_final)
        one.purpose = faults::Purpose::none;
    }
    step.has_several_forms = counts.size() > 1;
  }

  // Where no text ties a step to its record, each record is taken to have its share of the namesakes.
  void place(Step& step, std::size_t inputs, TimeNs end_ns) const {
    std::map<std::uint64_t, std::vector<Occurrence*>> untraced;  // by action
    for (Occurrence& one : step.occurrences) {
      const Stride* const stride = stride_of(step.fault, one);
      if (stride != nullptr && stride->repeat) {
        one.place = *stride->repeat;
      } else if (one.time_ns >= begin_ns_ && one.time_ns <= end_ns && one.purpose == faults::Purpose::work &&
                 !one.is_in_place) {
        untraced[one.action].push_back(&one);
      }
    }
    for (const auto& [action, all] : untraced) {
      const std::size_t share = inputs == 0 ? 1 : (all.size() + inputs - 1) / inputs;
      for (std::size_t index = 0; index < all.size(); ++index) all[index]->place = index % share;
    }
  }

 private:
  static TimeNs time_of(const Stride& stride) { return stride.event->time_ns; }

  void add(const RunEvent& event, const std::string& family, const EventForm& form) {
    std::vector<Stride>& strides = by_service_[event.service];
    const RunEvent* const last = strides.empty() ? nullptr : strides.back().event;
    const bool is_nameless = event.send == 0 && event.kind != RunEvent::Kind::request;
    const bool goes_on = last != nullptr && last->kind == event.kind && last->send == event.send &&
                         (event.send != 0 || is_nameless) &&
                         (last->time_ns >= begin_ns_ || event.time_ns < begin_ns_);
    if (!goes_on) {
      strides.push_back({&event, form.repeat});
      parts_[event.service].clear();
    }
    Stride& stride = strides.back();
    std::uint64_t action = fold64(hash_text(family), event.form);
    // A commit is known by the first write of its transaction.
    if (event.writes && event.transaction != 0) first_writes_.try_emplace(event.transaction, action);
    if (event.commits && !event.writes && first_writes_.contains(event.transaction))
      action ^= first_writes_[event.transaction];
    if (parts_[event.service].insert(action).second) {
      stride.action += action;
      stride.form += form.hash;
    }
    stride.writes = stride.writes || event.writes || event.commits;
    stride.is_final = stride.is_final || event.commits || !event.is_in_transaction;
  }

  const Stride* stride_of(const Fault& fault, const Occurrence& one) const {
    if (one.send != 0) return by_send_.contains(one.send) ? by_send_.at(one.send) : nullptr;
    const faults::Moment& moment = fault.moment;
    const std::string& api = fault.has_rule() ? fault.site.api : moment.what;
    if (!faults::changes_state(api)) return nullptr;
    for (const auto& [service, strides] : by_service_) {
      if (!fault.has_rule() && service != moment.service) continue;
      // A process has its moment when it sends the request, and a rule when that arrives.
      for (auto next = std::ranges::lower_bound(strides, one.time_ns, {}, time_of);
           next != strides.end() && (!fault.has_rule() || time_of(*next) == one.time_ns); ++next) {
        const RunEvent& event = *next->event;
        if (event.api == api &&
            (fault.site.topic.empty() || std::ranges::count(event.topics, fault.site.topic) > 0))
          return &*next;
      }
    }
    return nullptr;
  }

  TimeNs begin_ns_;
  std::map<std::string, std::vector<Stride>> by_service_;
  std::map<std::string, std::set<std::uint64_t>> parts_;  // of each service's last stride
  std::map<std::size_t, std::uint64_t> first_writes_;
  std::map<std::uint64_t, const Stride*> by_send_;
};

}  // namespace

void follow_paths(const RunTimeline& timeline, std::size_t inputs, Catalogue& catalogue) {
  const PathFinder finder(timeline, catalogue.work.begin_ns);
  for (Step& step : catalogue.steps) {
    finder.describe(step);
    finder.place(step, inputs, catalogue.work.end_ns);
  }
}

}  // namespace wt::harness::search
