#include "harness/core/timeline/event.h"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <vector>

#include "harness/core/text/text.h"
#include "sim/kernel/hash.h"

namespace wt::harness {
namespace {

using Kind = TimelineEvent::Kind;

constexpr std::size_t kMostImportant = 200;

auto wording_of(const TimelineEvent& event) {
  return std::tie(event.who, event.what, event.result, event.client_had_left);
}

// A client or a rule may repeat itself without end, whereas each crash of a broker counts.
bool may_repeat(const TimelineEvent& event) {
  return event.kind != Kind::broker;
}

double in_ms(DurationNs duration_ns) {
  const std::int64_t duration_us = duration_ns / kMicrosecond_ns;
  return static_cast<double>(duration_us) / 1000;
}

}  // namespace

TimelineEvent& TimelineEvent::concerns(std::string_view its_topic, std::int32_t its_partition) {
  topic = its_topic;
  partition = topic.empty() ? -1 : its_partition;
  return *this;
}

TimelineEvent& TimelineEvent::means(std::string_view gist, std::string_view subject) {
  key.what = hash_text(gist);
  key.subject = hash_text(subject);
  return *this;
}

std::string_view kind_name(Kind kind) {
  constexpr auto kNames =
      std::to_array<std::string_view>({"request", "call", "rule", "broker", "leader", "topic", "group",
                                       "transaction", "time", "schema", "warning", "replay"});
  static_assert(kNames.size() == static_cast<std::size_t>(Kind::replay) + 1);
  return kNames[static_cast<std::size_t>(kind)];
}

bool is_important(const TimelineEvent& event) {
  return event.failed || event.rare || event.kind == Kind::broker || event.kind == Kind::leader ||
         event.kind == Kind::warning;
}

TimeNs listed_at(const TimelineEvent& event) {
  return event.by_response ? event.time_ns + event.took_ns : event.time_ns;
}

std::string outcome_text(const TimelineEvent& event) {
  const bool is_late = event.kind == Kind::request && !event.by_response && event.took_ns >= kSecond_ns;
  if (!is_late && !event.client_had_left) return event.result;
  std::string text = event.result.empty() ? "ok" : event.result;
  if (is_late) text += " after " + seconds_text(event.took_ns) + " s";
  if (event.client_had_left) text += is_late ? ", when the client had left" : ", but the client had left";
  return text;
}

std::string to_sentence(const TimelineEvent& event, TimeNs start_ns) {
  constexpr std::size_t kWhoColumns = 16;
  std::string line = event.who;
  line.resize(std::max(line.size(), kWhoColumns), ' ');
  line += " " + event.what;
  const bool is_request = event.kind == Kind::request;
  if (is_request) line += " at broker " + std::to_string(event.broker);
  if (const std::string outcome = outcome_text(event); !outcome.empty()) line += ": " + outcome;
  if (is_request && event.result.empty() && event.took_ns < 0) line += ": no response yet";
  if (event.times > 1)
    line += ", " + std::to_string(event.times) + " times until " + seconds_text(event.last_ns - start_ns);
  return line;
}

std::string to_text(const TimelineEvent& event, TimeNs start_ns) {
  constexpr std::size_t kTimeColumns = 10;
  const std::string time = seconds_text(listed_at(event) - start_ns);
  return std::string(kTimeColumns - std::min(kTimeColumns, time.size()), ' ') + time + "  " +
         to_sentence(event, start_ns);
}

bool FoldedRequests::take(const TimelineEvent& event) {
  if (!event.finds_way || !event.routine || event.failed) return false;
  counts_[event.api] += event.times;
  return true;
}

std::string FoldedRequests::line() const {
  std::string line;
  for (const auto& [api, count] : counts_)
    line += (line.empty() ? "  … routine requests are left out: " : ", ") + std::to_string(count) + " " +
            std::string(api);
  return line.empty() ? line : line + "\n";
}

TimelineEvent& EventList::add(TimelineEvent event) {
  event.id = ++last_id_;
  event.changed = ++changes_;
  event.last_ns = listed_at(event);
  if (!event.routine) last_notable_ = event.id;
  if (!events_.empty() && events_.size() >= most_events_) drop_oldest();
  return events_.emplace_back(std::move(event));
}

TimelineEvent& EventList::add(Kind kind, std::string_view who, std::string_view what) {
  TimelineEvent event;
  event.kind = kind;
  event.time_ns = kernel_.now();
  event.who = printable(who);
  event.what = printable(what);
  event.means(what).key.is_by_server = kind == Kind::broker || kind == Kind::schema;
  return add(std::move(event));
}

void EventList::drop_oldest() {
  TimelineEvent& oldest = events_.front();
  const auto reads_the_same = [&oldest](const TimelineEvent& kept) {
    return wording_of(kept) == wording_of(oldest);
  };
  if (is_important(oldest) &&
      !(may_repeat(oldest) && std::any_of(kept_.rbegin(), kept_.rend(), reads_the_same))) {
    if (kept_.size() == kMostImportant) kept_.pop_front();
    kept_.push_back(std::move(oldest));
  }
  events_.pop_front();
}

std::vector<const TimelineEvent*> EventList::important_before(std::uint64_t id, std::size_t most) const {
  std::vector<const TimelineEvent*> found;
  std::set<std::tuple<std::string_view, std::string_view, std::string_view, bool>> seen;
  for (const std::deque<TimelineEvent>* const list : {&kept_, &events_}) {
    for (const TimelineEvent& event : *list) {
      if (event.id >= id) break;
      if (is_important(event) && (!may_repeat(event) || seen.emplace(wording_of(event)).second))
        found.push_back(&event);
    }
  }
  if (found.size() > most) found.erase(found.begin(), found.end() - static_cast<std::ptrdiff_t>(most));
  return found;
}

TimelineEvent* EventList::change(std::uint64_t id) {
  if (id <= dropped() || id > last_id_) return nullptr;
  TimelineEvent& event = events_[static_cast<std::size_t>(id - dropped() - 1)];
  event.changed = ++changes_;
  return &event;
}

cluster::json::array describe_events(const EventList& events, TimeNs start_ns, std::uint64_t after,
                                     std::size_t most) {
  std::vector<const TimelineEvent*> chosen;
  for (auto at = events.all().rbegin(); at != events.all().rend() && chosen.size() < most; ++at) {
    if (at->changed > after) chosen.push_back(&*at);
  }
  const std::uint64_t first_id = chosen.size() == most && most > 0 ? chosen.back()->id : events.dropped() + 1;
  const std::vector<const TimelineEvent*> earlier = events.important_before(first_id, kMostImportant);
  std::copy_if(earlier.rbegin(), earlier.rend(), std::back_inserter(chosen),
               [after](const TimelineEvent* event) { return event->changed > after; });
  cluster::json::array out;
  for (auto at = chosen.rbegin(); at != chosen.rend(); ++at) {
    const TimelineEvent& event = **at;
    const std::string_view kind = kind_name(event.kind);
    cluster::json::object item;
    item["id"] = event.id;
    item["ms"] = in_ms(listed_at(event) - start_ns);
    if (event.took_ns >= 0) item["took_ms"] = in_ms(event.took_ns);
    item["kind"] = cluster::json::string_view(kind.data(), kind.size());
    item["who"] = event.who;
    item["what"] = event.what;
    if (const std::string outcome = outcome_text(event); !outcome.empty()) item["result"] = outcome;
    if (event.broker >= 0) item["broker"] = event.broker;
    if (event.failed) item["failed"] = true;
    if (is_important(event)) item["important"] = true;
    if (event.routine) item["routine"] = true;
    if (event.resets) item["resets"] = true;
    if (event.times > 1) {
      item["times"] = event.times;
      item["last_ms"] = in_ms(event.last_ns - start_ns);
    }
    out.emplace_back(std::move(item));
  }
  return out;
}

}  // namespace wt::harness
