#include "harness/core/timeline/refusals.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/timeline/cluster_events.h"
#include "harness/core/timeline/log_facts.h"

namespace wt::harness {
namespace {

// Pulsar's responses do not say what of a topic is missing.
std::string missing_part(const cluster::Cluster& cluster, const std::string& name) {
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(name);
  if (topic == nullptr) return "the topic " + name + " does not exist";
  return absl::StrCat("the last partition of ", name, " is ", topic->partition_count() - 1);
}

// A client can do nothing before that request succeeds, so one refusal matters even if clients retry it.
bool starts_client(const std::string& operation, const std::string& subject) {
  return operation == "PRODUCER" || operation.starts_with("SUBSCRIBE") ||
         (operation == "InitProducerId" && !subject.empty());
}

}  // namespace

bool Refusals::on_record(const TraceRecord& record, const TracedTexts& texts) {
  const auto note_departure = [&](const char* how, const char* hint) {
    // A timeout is followed by the member's removal.
    std::string& cause = remembered(absences_, record.b);
    if (cause.empty())
      cause = absl::StrCat(how, " at ", moment_text(record.time_ns, cluster_.kernel().epoch()), hint);
    const std::string copy = cause;
    if (const auto member = connections_.extract(record.b)) remembered(absences_, member.mapped()) = copy;
  };
  switch (record.label->hash) {
    case ("refusal.reason"_label).hash():
      remembered(reasons_, {record.actor, record.a, record.c}) = texts.behind(record.b);
      return true;
    case ("refusal.absence"_label).hash():
      remembered(absences_, record.a) = texts.behind(record.b);
      return true;
    case ("group.member.expired"_label).hash():
    case ("group.member.late"_label).hash():
    case ("group.consumer.fenced"_label).hash():
    case ("group.streams.fenced"_label).hash():
      note_departure("it timed out", "");
      return true;
    case ("group.member.removed"_label).hash():
    case ("group.consumer.left"_label).hash():
    case ("group.streams.left"_label).hash():
      note_departure("it left", ", as a client does when it closes or exceeds max.poll.interval.ms");
      return true;
    case ("kafka.group_client"_label).hash():
      connection_ = hash_text(connection_name(record.c));
      return true;
    case ("kafka.assigned"_label).hash():
      absences_.erase(record.a);
      remembered(connections_, record.a) = connection_;
      return true;
    case ("refusal.call"_label).hash():
      next_.client = texts.behind(record.a);
      next_.operation = texts.behind(record.b);
      next_.subject = texts.behind(record.c);
      return true;
    case ("refusal.error"_label).hash():
      next_.error = texts.behind(record.a);
      next_.reason = texts.behind(record.b);
      next_.about = texts.behind(record.c);
      return true;
    case ("refusal"_label).hash():
      next_.partition = low_of(record.a);
      next_.persistence = static_cast<Persistence>(record.b);
      add(record.actor);
      return true;
    case ("refusal.over"_label).hash():
      end({record.a, record.b, record.c});
      return !open_.empty();
    default:
      return false;
  }
}

// A request may have only the id of its topic, which the broker no longer knows.
void Refusals::name_deletion() {
  const auto found = history_.deletions.find(next_.about);
  if (found == history_.deletions.end() || next_.about != next_.subject) return;
  const TroubleHistory::Deletion& deletion = found->second;
  next_.subject = next_.about = deletion.topic;
  next_.reason = absl::StrCat("the topic ", deletion.topic, " was deleted at ",
                              moment_text(deletion.time_ns, cluster_.kernel().epoch()));
  if (history_.deletions.contains(deletion.topic)) return;
  next_.reason += ", and the request lacks the id of the new one";
  next_.about.clear();
}

void Refusals::add(ProcessId server) {
  auto reason = reasons_.extract({server, hash_text(next_.place()), hash_text(next_.error)});
  if (!reason.empty()) next_.reason = std::move(reason.mapped());
  if (next_.reason.empty() && next_.about == next_.subject && !next_.about.empty())
    next_.reason = missing_part(cluster_, next_.subject);
  if (next_.reason.empty() && next_.error == "NOT_COORDINATOR")
    next_.reason =
        absl::StrCat("it asked ", server_name(cluster_.kernel(), server), ", which is not the coordinator");
  if (next_.reason.empty() && next_.operation == "DeleteRecords" && next_.error == "POLICY_VIOLATION") {
    const broker::Partition* const log = leader_log(cluster_, next_.subject, next_.partition);
    if (log != nullptr && !log->settings().segments.deletable)
      next_.reason = "the topic's cleanup.policy does not include delete";
  }
  name_deletion();
  const auto absence = next_.about.empty() ? absences_.end() : absences_.find(hash_text(next_.about));
  if (absence != absences_.end())
    absl::StrAppend(&next_.reason, next_.reason.ends_with('.') ? " Also, " : ", and ", absence->second);
  const Call call{hash_text(next_.client), hash_text(next_.operation),
                  subject_key(next_.subject, next_.partition)};
  const bool is_permanent = next_.persistence == Persistence::permanent;
  if (is_permanent) open_.erase(call);
  Streak& streak = is_permanent ? remembered(kept_, {call, next_.error}) : remembered(open_, call);
  next_.last_ns = cluster_.kernel().now();
  const bool continues = streak.times > 0 && streak.error == next_.error;
  next_.first_ns = continues ? streak.first_ns : next_.last_ns;
  next_.times = continues ? streak.times + 1 : 1;
  streak = next_;
}

void Refusals::end(const Call& call) {
  // After so long the client may have given a write up, and what has succeeded is the next one.
  constexpr DurationNs kLongStreak_ns = 3 * kSecond_ns;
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
  if (cluster_.kernel().now() - streak.first_ns < patience.held_ns) return false;
  if (streak.persistence == Persistence::standing || starts_client(streak.operation, streak.subject))
    return true;
  const bool has_lasted = streak.last_ns - streak.first_ns >= kSecond_ns;
  // Some clients ask for a missing topic only twice, and then wait for minutes.
  const bool lacks_topic =
      !streak.about.empty() && (streak.about == streak.subject || streak.about.starts_with("__"));
  if (!lacks_topic) return has_lasted;
  const controller::TopicState* const topic = cluster_.image()->topic(streak.about);
  return streak.times > 1 && topic == nullptr;
}

std::string Refusals::sentence(const Streak& streak) const {
  const TimeNs start_ns = cluster_.kernel().epoch();
  std::string text = absl::StrCat(client_text(streak.client), " was refused with ", streak.error);
  if (!streak.operation.empty()) absl::StrAppend(&text, " for ", streak.operation);
  if (!streak.subject.empty()) absl::StrAppend(&text, " ", streak.place());
  const std::string first = moment_text(streak.first_ns, start_ns);
  const std::string last = moment_text(streak.last_ns, start_ns);
  if (streak.times > 1) absl::StrAppend(&text, ", ", streak.times, " times");
  absl::StrAppend(&text, first == last ? " at " + first : absl::StrCat(" from ", first, " to ", last));
  if (!streak.reason.empty()) absl::StrAppend(&text, ": ", streak.reason);
  return text.ends_with('.') ? text : text + ".";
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
    if (streak->partition < 0) {
      found.add({Trouble::Kind::refused, sentence(*streak), {}, streak->first_ns, streak->error});
      continue;
    }
    found.affect(
        Trouble::Kind::refused,
        absl::StrCat(streak->client, "\n", streak->operation, "\n", streak->subject, "\n", streak->error),
        streak->place(), [&] { return sentence(*streak); }, streak->first_ns, streak->error);
  }
}

}  // namespace wt::harness
