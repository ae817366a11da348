#include "harness/core/diagnosis/refusals.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "sim/kafka/server/context.h"
#include "sim/traffic/events.h"

namespace wt::harness::diagnosis {
namespace {

// Pulsar's responses do not say what of a topic is missing.
std::string missing_part(const cluster::Cluster& cluster, const std::string& name) {
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(name);
  if (topic == nullptr) return "the topic " + name + " does not exist";
  return absl::StrCat("the last partition of ", name, " is ", topic->partition_count() - 1);
}

}  // namespace

void Refusals::on_refusal_reason(const events::RefusalReason& event) {
  remembered(reasons_, {event.server, std::string(event.subject), std::string(event.error)}) = event.reason;
}

void Refusals::on_absence(const events::Absence& absence) {
  remembered(absences_, std::string(absence.name)) = absence.cause;
}

void Refusals::on_group_change(const events::GroupChange& change) {
  const bool has_left = change.kind == events::GroupChange::Kind::left;
  if (!has_left && change.kind != events::GroupChange::Kind::timed_out) return;
  // A timeout is followed by the member's removal.
  std::string& cause = remembered(absences_, std::string(change.member));
  if (cause.empty())
    cause = absl::StrCat(
        has_left ? "it left at " : "it timed out at ", moment(now()),
        has_left ? ", as a client does when it closes, unsubscribes or exceeds max.poll.interval.ms" : "");
  const std::string copy = cause;
  if (const auto member = connections_.extract(std::string(change.member)))
    remembered(absences_, member.mapped()) = copy;
}

void Refusals::on_assignment(const events::Assignment& assignment) {
  absences_.erase(std::string(assignment.member));
  remembered(connections_, std::string(assignment.member)) = connection_name(assignment.connection);
}

void Refusals::on_takeover(const events::Takeover& takeover) {
  if (takeover.former_member.empty()) return;
  const std::string_view client = takeover.request.client_id;
  remembered(takeovers_, std::string(takeover.former_member)) =
      takeover.is_late() ? "The cause was " + late_request_text(takeover, cluster_.kernel().epoch())
                         : absl::StrCat(client_text(client), " joined with that group.instance.id at ",
                                        moment(takeover.arrived_ns));
}

// A request may have only the id of its topic, which the broker no longer knows.
void Refusals::name_deletion(Streak& next) const {
  const auto found = history_.deletions.find(next.about);
  if (found == history_.deletions.end() || next.about != next.subject) return;
  const TroubleHistory::Deletion& deletion = found->second;
  next.subject = next.about = deletion.topic;
  next.reason = absl::StrCat("the topic ", deletion.topic, " was deleted at ", moment(deletion.time_ns));
  if (history_.deletions.contains(deletion.topic)) return;
  next.reason += ", and the request lacks the id of the new one";
  next.about.clear();
}

void Refusals::explain(Streak& next, ProcessId server) {
  auto reason = reasons_.extract({server, next.place(), next.error});
  if (!reason.empty()) next.reason = std::move(reason.mapped());
  if (next.reason.empty() && next.about == next.subject && !next.about.empty())
    next.reason = missing_part(cluster_, next.subject);
  if (next.reason.empty() && next.error == "NOT_COORDINATOR")
    next.reason =
        absl::StrCat("it asked ", server_name(cluster_.kernel(), server), ", which is not the coordinator");
  name_deletion(next);
  const auto absence = next.about.empty() ? absences_.end() : absences_.find(next.about);
  if (absence != absences_.end())
    absl::StrAppend(&next.reason, next.reason.ends_with('.') ? " Also, " : ", and ", absence->second);
}

void Refusals::on_call_refused(const events::CallRefused& event) {
  Streak next{.client = std::string(event.call.client),
              .operation = std::string(event.call.operation),
              .subject = std::string(event.call.subject),
              .partition = event.call.partition,
              .error = std::string(event.refusal.error),
              .reason = std::string(event.refusal.reason),
              .about = std::string(event.refusal.about),
              .persistence = event.refusal.persistence,
              .starts_client = event.call.starts_client};
  explain(next, event.server);
  const Call call{hash_text(next.client), hash_text(next.operation),
                  subject_key(next.subject, next.partition)};
  const bool is_permanent = next.persistence == Persistence::permanent;
  if (is_permanent) open_.erase(call);
  Streak& streak = is_permanent ? remembered(kept_, {call, next.error}) : remembered(open_, call);
  next.last_ns = now();
  const bool continues = streak.times > 0 && streak.error == next.error;
  next.first_ns = continues ? streak.first_ns : next.last_ns;
  next.times = continues ? streak.times + 1 : 1;
  streak = std::move(next);
}

void Refusals::on_call_served(const events::CallServed& event) {
  // After so long the client may have given a write up, and what has succeeded is the next one.
  constexpr DurationNs kLongStreak_ns = 3 * kSecond_ns;
  if (open_.empty()) return;
  const Call call{hash_text(event.call.client), hash_text(event.call.operation),
                  subject_key(event.call.subject, event.call.partition)};
  auto ended = open_.extract(call);
  if (ended.empty()) return;
  const Streak& streak = ended.mapped();
  if (streak.persistence == Persistence::standing && streak.last_ns - streak.first_ns >= kLongStreak_ns &&
      streak.about.empty())
    remembered(kept_, {call, streak.error}) = streak;
}

void Refusals::forget() {
  reasons_.clear();
  open_.clear();
  kept_.clear();
}

bool Refusals::is_worth_naming(const Streak& streak, const Patience& patience) const {
  if (now() - streak.first_ns < patience.held_ns) return false;
  if (streak.persistence == Persistence::standing || streak.starts_client) return true;
  const bool has_lasted = streak.last_ns - streak.first_ns >= kSecond_ns;
  // Some clients ask for a missing topic only twice, and then wait for minutes.
  const bool lacks_topic =
      !streak.about.empty() && (streak.about == streak.subject || streak.about.starts_with("__"));
  if (!lacks_topic) return has_lasted;
  const controller::TopicState* const topic = cluster_.image()->topic(streak.about);
  return streak.times > 1 && topic == nullptr;
}

std::string Refusals::sentence(const Streak& streak) const {
  std::string text = absl::StrCat(client_text(streak.client), " was refused with ", streak.error);
  if (!streak.operation.empty()) absl::StrAppend(&text, " for ", streak.operation);
  if (!streak.subject.empty()) absl::StrAppend(&text, " ", streak.place());
  const std::string first = moment(streak.first_ns);
  const std::string last = moment(streak.last_ns);
  if (streak.times > 1) absl::StrAppend(&text, ", ", streak.times, " times");
  absl::StrAppend(&text, first == last ? " at " + first : absl::StrCat(" from ", first, " to ", last));
  if (!streak.reason.empty()) absl::StrAppend(&text, ": ", streak.reason);
  if (!text.ends_with('.')) text += ".";
  // The winner may get its response only after the victim's refusal.
  if (const auto takeover = takeovers_.find(streak.about); takeover != takeovers_.end())
    absl::StrAppend(&text, " ", takeover->second, ".");
  return text;
}

void Refusals::examine(const Patience& patience, Findings& found) const {
  std::vector<const Streak*> named;
  for (const auto& [key, streak] : kept_) {
    if (!open_.contains(key.first) || open_.at(key.first).error != key.second) named.push_back(&streak);
  }
  for (const auto& [call, streak] : open_) {
    if (is_worth_naming(streak, patience) || kept_.contains({call, streak.error})) named.push_back(&streak);
  }
  // What no retry can mend comes first. The earliest refusal is often the cause of the others.
  std::ranges::stable_sort(named, {}, [](const Streak* one) {
    return std::pair(one->persistence != Persistence::permanent, one->first_ns);
  });
  for (const Streak* const streak : named) {
    if (history_.fenced_clients.contains({streak->client, streak->error})) continue;
    const std::string call =
        absl::StrCat(streak->client, "\n", streak->operation, "\n", streak->subject, "\n", streak->error);
    if (streak->partition < 0) {
      found.add(call, {Trouble::Kind::refused, sentence(*streak), {}, streak->first_ns, streak->error});
      continue;
    }
    found.affect(
        Trouble::Kind::refused, call, {streak->subject, streak->partition}, [&] { return sentence(*streak); },
        streak->first_ns, streak->error);
  }
}

}  // namespace wt::harness::diagnosis
