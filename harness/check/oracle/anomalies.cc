#include "harness/check/oracle/anomalies.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "harness/core/text/text.h"

namespace wt::harness::oracle {
namespace {

std::string bytes_in_quotes(const std::optional<std::string>& value) {
  constexpr std::size_t kMostShown_bytes = 60;
  return value ? "'" + shortened(*value, kMostShown_bytes) + "'" : "a tombstone";
}

std::string value_in_quotes(const WrittenRecord& record) {
  return printable(bytes_in_quotes(record.value ? record.readable_value() : record.value));
}

std::string partition_name(const RecordPosition& at) {
  return absl::StrCat(at.topic, "-", at.partition);
}

Anomaly aborted_read(const ClientRequest& reader, const WrittenRecord& record, const char* cause) {
  return {clients::AnomalyKind::aborted_read,
          absl::StrCat(client_of(reader), " has read ", value_in_quotes(record), " in ",
                       partition_name(record.at), ", which belongs to an aborted transaction. ", cause),
          record.at.topic};
}

// What the members of one group have fetched from one partition.
struct GroupReads {
  std::set<std::int64_t> offsets;
  std::map<std::size_t, std::int64_t> starts;  // the first offset that each Fetch brought
  std::int64_t checked = 0;                    // No record below it is unseen.
  std::size_t next_fetch = 0;                  // `checked` has taken the starts before it into account.
};

}  // namespace

std::optional<Anomaly> find_aborted_read(const History& history, const ReaderFilter& is_judged) {
  std::map<RecordPosition, const WrittenRecord*> aborted;
  for (const WrittenRecord& record : history.records) {
    if (record.state == WriteState::aborted) aborted[record.at] = &record;
  }
  for (const Delivery& delivery : history.deliveries) {
    const ClientRequest& fetch = history.requests[delivery.request];
    if (delivery.aborted_record && is_judged(fetch, delivery.at.topic))
      return aborted_read(fetch, *delivery.aborted_record,
                          fetch.pulsar ? "With interop=kop, a Pulsar consumer ignores Kafka's transactions."
                                       : "With interop=kop, a Kafka consumer ignores Pulsar's transactions.");
    // With read_committed, aborted records are on the wire too, but the client library drops them.
    const auto found = fetch.read_uncommitted ? aborted.find(delivery.at) : aborted.end();
    // After a loss, a new leader gives the same offset to another record.
    if (found == aborted.end() || found->second->request >= delivery.next_request ||
        !is_judged(fetch, delivery.at.topic))
      continue;
    return aborted_read(fetch, *found->second, "It reads with read_uncommitted.");
  }
  return std::nullopt;
}

std::optional<Anomaly> find_aborted_read(const History& history, const Roles& roles, bool by_service) {
  Sides sides(roles, history);
  return find_aborted_read(history, [&](const ClientRequest& fetch, const std::string& topic) {
    return sides.is_service(fetch, topic) == by_service;
  });
}

std::optional<Anomaly> find_foreign_commit(const History& history, const Roles& roles) {
  for (const OffsetCommit& commit : history.commits) {
    const ClientRequest& request = history.requests[commit.request];
    if (!commit.foreign || !roles.resembles_service(history, request, commit.at.topic)) continue;
    return Anomaly{clients::AnomalyKind::foreign_commit,
                   absl::StrCat(client_of(request), " committed partition ", commit.at.partition, " of ",
                                commit.at.topic, ", which was not assigned to it."),
                   commit.at.topic};
  }
  return std::nullopt;
}

std::optional<Anomaly> find_redelivery_to_test(const History& history, const Roles& roles, TimeNs from_ns) {
  Sides sides(roles, history);
  std::set<std::pair<std::string, RecordPosition>> received;  // by subscription
  for (const Delivery& delivery : history.deliveries) {
    const ClientRequest& subscribe = history.requests[delivery.request];
    if (!subscribe.pulsar || sides.is_service(subscribe, delivery.at.topic)) continue;
    if (received.emplace(subscribe.group, delivery.at).second || delivery.time_ns < from_ns) continue;
    return Anomaly{clients::AnomalyKind::redelivered,
                   "Its own subscription " + subscribe.group + " received a message of " + delivery.at.topic +
                       " again, which it had not acknowledged.",
                   delivery.at.topic};
  }
  return std::nullopt;
}

std::optional<Anomaly> find_lost_write(const History& history, const std::string& topic) {
  for (const WrittenRecord& record : history.records) {
    if (record.at.topic != topic || record.state != WriteState::lost) continue;
    return Anomaly{clients::AnomalyKind::lost,
                   (record.value ? value_in_quotes(record) : "A tombstone") + " of " +
                       client_of(history.requests[record.request.value()]) +
                       " was acknowledged and is not in " + partition_name(record.at) + ".",
                   topic};
  }
  return std::nullopt;
}

std::vector<Anomaly> find_dropped_writes(const History& history) {
  std::vector<Anomaly> found;
  for (const WrittenRecord& record : history.records) {
    if (record.state != WriteState::dropped) continue;
    found.push_back({clients::AnomalyKind::lost,
                     absl::StrCat(partition_name(record.at), " lacks ", bytes_in_quotes(record.value),
                                  ", which was sent with acks=0."),
                     record.at.topic});
  }
  return found;
}

std::optional<Anomaly> find_duplicate(const std::vector<WrittenRecord>& log) {
  const auto by_content = [](const WrittenRecord* one, const WrittenRecord* other) {
    return std::tie(one->key, one->value) < std::tie(other->key, other->value);
  };
  std::set<const WrittenRecord*, decltype(by_content)> seen(
      by_content);  // pointer-key-ok: The order is by content.
  for (const WrittenRecord& record : log) {
    if (!record.value) continue;
    const WrittenRecord& first = **seen.insert(&record).first;
    if (&first == &record) continue;
    return Anomaly{clients::AnomalyKind::duplicate,
                   absl::StrCat(bytes_in_quotes(record.value), " is in ", partition_name(first.at),
                                " at offset ", first.at.offset, " and again in ", partition_name(record.at),
                                " at ", record.at.offset, "."),
                   record.at.topic};
  }
  return std::nullopt;
}

std::optional<Anomaly> find_unseen(const History& history, const std::string& topic,
                                   const std::vector<WrittenRecord>& log) {
  // A Fetch names no group, so its client id stands for the member.
  std::map<std::string, std::set<std::string>> groups_of;
  for (const ClientRequest& request : history.requests) {
    if (!request.pulsar && !request.group.empty()) groups_of[request.client_id].insert(request.group);
  }
  std::map<std::string, std::set<std::size_t>> lookups;  // the ListOffsets requests of each group
  for (std::size_t i = 0; i < history.requests.size(); ++i) {
    const ClientRequest& request = history.requests[i];
    if (request.api != "ListOffsets" || request.wants_earliest ||
        std::ranges::count(request.topics, topic) == 0)
      continue;
    for (const std::string& group : groups_of[request.client_id]) lookups[group].insert(i);
  }
  std::map<std::pair<std::string, std::int32_t>, GroupReads> all_reads;
  for (const Delivery& delivery : history.deliveries) {
    const ClientRequest& fetch = history.requests[delivery.request];
    if (delivery.at.topic != topic || fetch.api != "Fetch") continue;
    for (const std::string& group : groups_of[fetch.client_id]) {
      GroupReads& reads = all_reads[{group, delivery.at.partition}];
      reads.offsets.insert(delivery.at.offset);
      reads.starts.try_emplace(delivery.request, delivery.at.offset);
    }
  }
  std::map<RecordPosition, const WrittenRecord*> stored;
  for (const WrittenRecord& record : log) stored[record.at] = &record;
  for (const OffsetCommit& commit : history.commits) {
    const std::string& group = history.requests[commit.request].group;
    const auto found = all_reads.find({group, commit.at.partition});
    if (commit.at.topic != topic || commit.state != WriteState::committed || found == all_reads.end())
      continue;
    GroupReads& reads = found->second;
    // A group may start at any offset, and a member that fetches beyond a record has made a seek.
    reads.checked = std::max(reads.checked, *reads.offsets.begin());
    const auto later = reads.starts.upper_bound(commit.request);
    for (auto start = reads.starts.lower_bound(std::min(reads.next_fetch, commit.request + 1));
         start != later; ++start)
      reads.checked = std::max(reads.checked, start->second);
    reads.next_fetch = commit.request;
    // A seek to the end or to a time shows as a ListOffsets after the last records that arrived.
    const auto lookup =
        lookups[group].lower_bound(later == reads.starts.begin() ? 0 : std::prev(later)->first);
    const bool has_sought = lookup != lookups[group].end() && *lookup < commit.request;
    for (auto one = stored.lower_bound({topic, commit.at.partition, reads.checked});
         !has_sought && one != stored.end() && one->first < commit.at; ++one) {
      if (reads.offsets.contains(one->first.offset)) continue;
      return Anomaly{
          clients::AnomalyKind::unseen,
          absl::StrCat("No member of the group '", group, "' has got ", value_in_quotes(*one->second),
                       " at offset ", one->first.offset, " of ", partition_name(one->first), "."),
          topic};
    }
    reads.checked = std::max(reads.checked, commit.at.offset);
  }
  return std::nullopt;
}

}  // namespace wt::harness::oracle
