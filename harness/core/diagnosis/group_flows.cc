#include "harness/core/diagnosis/group_flows.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/client_defects.h"
#include "sim/broker/broker.h"
#include "sim/cluster/member_connections.h"
#include "sim/controller/names.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/group_admin.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kernel/refusals.h"
#include "sim/traffic/events.h"

namespace wt::harness::diagnosis {
namespace {

// Simulated clients, Java's client and librdkafka since 2.1 commit their own positions with a leader epoch.
bool commits_leader_epochs(cluster::Cluster& cluster, const kafka::ConnectionState& connection) {
  if (!cluster.streams().is_external(connection.id)) return true;
  const std::string& version = connection.client_software_version;
  const bool is_old = version.starts_with("0.") || version.starts_with("1.") || version.starts_with("2.0.");
  return !is_old && (is_librdkafka(connection.client_software_name) ||
                     connection.client_software_name == "apache-kafka-java");
}

}  // namespace

std::string GroupFlows::cut_off_text(const FetchedPart& read, std::int64_t committed) const {
  const auto* const cut_off =
      cut_offs_.beyond(read.group, subject_key(read.topic, read.partition), committed);
  return cut_off == nullptr ? "" : cut_off->clause;
}

GroupFlows::Flow& GroupFlows::flow_of(const FetchedPart& read) {
  return remembered(flows_, {subject_key(read.topic, read.partition),
                             read.group.empty() ? ~hash_text(read.name) : hash_text(read.group)});
}

void GroupFlows::follow_topic(Flow& flow, const broker::Partition& log) const {
  flow.compared_ns = now();
  const Uuid former = std::exchange(flow.topic_id, log.identity().topic_id);
  if (former.is_zero() || former == flow.topic_id) return;
  Flow next;
  next.topic_id = flow.topic_id;
  next.lookup = flow.lookup;
  // A test that begins anew with the same names has other consumers and no offsets.
  if (cluster_.streams().exists(flow.connection) || (flow.lookup && flow.lookup->offset > 0)) {
    const auto deletion = history_.deletions.find(former.text());
    next.former_topic = {flow.end,
                         deletion == history_.deletions.end() ? flow.compared_ns : deletion->second.time_ns};
  }
  flow = std::move(next);
}

// --- events that wait for a Fetch ---

void GroupFlows::on_offset_lookup(const events::OffsetLookup& lookup) {
  const auto found = flows_.find({subject_key(lookup.topic, lookup.partition), hash_text(lookup.group)});
  if (found == flows_.end()) return;
  Flow& flow = found->second;
  const std::int64_t commit = lookup.offset;
  flow.lookup = {commit, now(), std::string(lookup.client)};
  flow.commits.see(commit);
  if (commit >= 0) flow.expiry.reset();
  const std::optional<CommitRequest>& latest = flow.commits.latest();
  if (!latest || latest->offset <= commit || latest->time_ns > commits_lost_ns_ || flow.expiry) return;
  flow.repeat = Lapse{std::max(commit, flow.first), std::min(latest->offset, flow.end), "lost_commit",
                      absl::StrCat("its commit of offset ", latest->offset,
                                   " was gone after __consumer_offsets lost records", at(commits_lost_ns_)),
                      commits_lost_ns_};
}

std::int64_t GroupFlows::add_outside(const FetchedPart& read, const broker::Partition& log) {
  // A follower may only be behind its leader.
  if (read.offset >= log.log_start_offset() && read.offset <= log.log_end_offset()) return read.offset;
  Flow& flow = flow_of(read);
  follow_topic(flow, log);
  flow.outside = {read.offset, now(), read.client};
  flow.connection = read.connection;
  const std::optional<CommitRequest>& commit = flow.commits.latest();
  const bool had_all = commit && commit->offset == read.offset && commit->covers_all;
  return had_all ? std::max(read.offset, commit->received_end) : read.offset;
}

void GroupFlows::on_log_loss(const events::LogLoss& event) {
  if (event.has_grown) return;
  const broker::replicated::Loss& loss = event.loss;
  // Nobody has read what was never committed, and the next leader may already have served those offsets.
  if (loss.committed_end == loss.begin) return;
  if (loss.topic == "__consumer_offsets") commits_lost_ns_ = now();
  const std::uint64_t partition = subject_key(loss.topic, loss.partition);
  for (auto one = flows_.lower_bound({partition, 0}); one != flows_.end() && one->first.first == partition;
       ++one) {
    Flow& flow = one->second;
    if (flow.topic_id != loss.topic_id || flow.end <= loss.begin) continue;
    flow.end = loss.begin;
    flow.loss = {loss.begin, now()};
    flow.commits.note_seek(loss.begin);
  }
}

void GroupFlows::on_offset_expiry(const events::OffsetExpiry& event) {
  remembered(flows_, {subject_key(event.topic, event.partition), hash_text(event.group)}).expiry = {
      event.offset, now()};
}

void GroupFlows::add_commits(const kafka::RequestContext& request, const wt::traffic::Commit& commit) {
  std::shared_ptr<kafka::GroupShard> shard;
  for (const wt::traffic::Offset& one : commit.offsets) {
    const auto& [name, partition] = one.place;
    const auto found = flows_.find({subject_key(name, partition), hash_text(commit.group)});
    if (found == flows_.end()) continue;
    Flow& flow = found->second;
    CommitRequest asked{one.offset, std::string(request.client_id), now()};
    if (commit.producer) flow.sent_again_from = flow.end;
    asked.received_end = flow.end;
    asked.is_of_member = commit.generation >= 0;
    asked.has_leader_epoch = one.leader_epoch >= 0;
    asked.is_foreign = !commit.producer && !asked.is_of_member &&
                       (asked.client != flow.client || !cluster_.streams().exists(flow.connection));
    asked.is_by_hand = !asked.has_leader_epoch && commits_leader_epochs(cluster_, request.connection);
    asked.covers_all = asked.offset >= flow.end;
    // The marker of a transaction may follow the last record.
    const bool is_near_end = !asked.covers_all && asked.offset >= flow.end - 2 && asked.offset >= flow.first;
    if (const broker::Partition* const log = is_near_end ? leader_log(cluster_, name, partition) : nullptr) {
      asked.covers_all = !may_hold_record(*log, asked.offset, flow.end, Isolation::read_committed);
      asked.names_last_record =
          !asked.covers_all && !may_hold_record(*log, asked.offset + 1, flow.end, Isolation::read_committed);
    }
    if (shard == nullptr) shard = cluster::shard_with_group(cluster_, commit.group);
    const kafka::CommittedOffset* const stored =
        shard == nullptr ? nullptr : shard->offsets().find(commit.group, name, partition);
    flow.commits.add(std::move(asked), stored == nullptr ? -1 : stored->offset);
  }
}

void GroupFlows::add_assignment(const std::string& group, std::string_view client) {
  remembered(assigned_ns_, {hash_text(group), hash_text(client)}) = now();
}

void GroupFlows::on_kafka_request(const events::KafkaRequest& event) {
  const kafka::RequestContext& request = event.request;
  if (flows_.empty()) return;
  const schema::AnyMessage& body = request.request.body;
  if (const auto commit = wt::traffic::commit_in(body, {&request.broker.image()}))
    return add_commits(request, *commit);
  if (const auto* const sync = body.get<kafka::SyncGroupRequest>())
    return add_assignment(sync->group_id, request.client_id);
  if (const auto* const beat = body.get<kafka::ConsumerGroupHeartbeatRequest>();
      beat != nullptr && beat->topic_partitions)
    return add_assignment(beat->group_id, request.client_id);
  // Whoever deletes a group or its offsets wants it to begin anew.
  if (const auto* const deletion = body.get<kafka::DeleteGroupsRequest>()) {
    for (const std::string& group : deletion->groups_names)
      std::erase_if(flows_, [hash = hash_text(group)](const auto& one) { return one.first.second == hash; });
  } else if (const auto* const removal = body.get<kafka::OffsetDeleteRequest>()) {
    for (const auto& topic : removal->topics) {
      for (const auto& one : topic.partitions)
        flows_.erase({subject_key(topic.name, one.partition_index), hash_text(removal->group_id)});
    }
  }
  for (const wt::traffic::Lookup& one : wt::traffic::lookups_in(body)) {
    if (one.timestamp != wt::traffic::Lookup::kLatest) continue;
    remembered(asked_for_end_ns_,
               {subject_key(one.place.first, one.place.second), hash_text(request.client_id)}) = now();
  }
}

// --- commits that have taken effect ---

void GroupFlows::on_committed(const events::Committed& committed) {
  const auto found =
      flows_.find({subject_key(committed.place.first, committed.place.second), hash_text(committed.group)});
  if (found == flows_.end()) return;
  Flow& flow = found->second;
  if (committed.outcome == events::Committed::Outcome::unknown) {
    flow.commits = {};
    flow.aborted.reset();
    const std::string who = consumer_text(std::string(committed.group), "");
    const TroubledPartition partition(committed.place.first, committed.place.second);
    return notes_.add(who, {Trouble::Kind::silent,
                            absl::StrCat(who, " is not judged in ", partition.name(),
                                         ": too many transactions were open to follow its offset ",
                                         committed.offset, " to the end of its own."),
                            {partition},
                            now(),
                            "flow.not_judged"});
  }
  if (committed.outcome == events::Committed::Outcome::committed) {
    note_passed_abort(flow, committed);
    flow.committed = committed.offset;
    return flow.commits.see(committed.offset);
  }
  flow.aborted = Lapse{std::max(flow.first, flow.committed), std::min(committed.offset, flow.sent_again_from),
                       "abort", std::string(committed.transactional_id), now()};
}

// A service may have kept the records in memory, so the sentence is a conditional.
void GroupFlows::note_passed_abort(Flow& flow, const events::Committed& committed) {
  if (!flow.aborted || committed.offset <= flow.aborted->from) return;
  const Lapse lapse = *std::exchange(flow.aborted, std::nullopt);
  const std::int64_t end = std::min(lapse.end, committed.offset);
  const broker::Partition* const log = leader_log(cluster_, committed.place.first, committed.place.second);
  if (log == nullptr || !may_hold_record(*log, lapse.from, end, Isolation::read_committed)) return;
  const std::string who = consumer_text(std::string(committed.group), "");
  const std::string name = log->identity().name();
  notes_.add(who,
             {Trouble::Kind::silent,
              absl::StrCat(
                  who, " has committed past ", offsets_text(lapse.from, end - lapse.from), " of ", name,
                  " without fetching that again after the transaction ", lapse.cause, " was aborted",
                  at(lapse.time_ns),
                  ". Unless its consumer has kept that input and processed it again, the output is missing."),
              {log->identity()},
              lapse.time_ns,
              "flow.skipped.abort"});
}

// --- where a Fetch goes on ---

// Returns the OffsetFetch from which this Fetch follows. One that was under way before it does not.
std::optional<GroupFlows::Event> GroupFlows::take_lookup(Flow& flow, const FetchedPart& read) const {
  constexpr DurationNs kLongestStart_ns = 10 * kSecond_ns;
  if (flow.lookup && now() - flow.lookup->time_ns > kLongestStart_ns) flow.lookup.reset();
  if (!flow.lookup || flow.lookup->client != read.client) return std::nullopt;
  const bool goes_on = read.offset == flow.position && read.connection == flow.connection;
  if (flow.lookup->offset != read.offset && (flow.lookup->offset >= 0 || goes_on)) return std::nullopt;
  return std::exchange(flow.lookup, std::nullopt);
}

std::optional<Lapse> GroupFlows::start_in_new_topic(const Flow& flow, const FetchedPart& read,
                                                    bool has_asked) const {
  const Event& former = *flow.former_topic;
  if (!has_asked && !flow.outside && read.offset > former.offset) return std::nullopt;
  return Lapse{
      0, read.offset, "new_topic",
      absl::StrCat("the topic was deleted", at(former.time_ns),
                   " and created again, and the consumer went on at offset ", read.offset, " of the new one"),
      former.time_ns};
}

std::optional<Lapse> GroupFlows::go_on_after_outside(Flow& flow, const FetchedPart& read,
                                                     const broker::Partition& log) const {
  const Event& outside = *flow.outside;
  Lapse lapse{.word = "reset",
              .cause = absl::StrCat("it got OFFSET_OUT_OF_RANGE for offset ", outside.offset,
                                    at(outside.time_ns), " and went on at offset ", read.offset,
                                    ", as auto.offset.reset makes a consumer do"),
              .time_ns = outside.time_ns};
  const bool was_behind = outside.offset < log.log_start_offset();
  if (read.offset == outside.offset || (!was_behind && flow.end < 0)) return std::nullopt;
  if (!was_behind && read.offset < flow.end) {
    lapse.from = std::max(read.offset, flow.first);
    lapse.end = flow.end;
    flow.repeat = std::move(lapse);
    return std::nullopt;
  }
  lapse.from = was_behind ? outside.offset : flow.end;
  lapse.end = read.offset;
  return lapse;
}

std::optional<Lapse> GroupFlows::start_without_commit(Flow& flow, const FetchedPart& read,
                                                      TimeNs lookup_ns) const {
  const bool had_commits = std::exchange(flow.commits, {}).has_any();
  if (const std::optional<Event> expiry = std::exchange(flow.expiry, std::nullopt)) {
    Lapse lapse{std::max(expiry->offset, flow.end), read.offset, "expiry",
                absl::StrCat("its committed offset ", expiry->offset, " expired", at(expiry->time_ns),
                             " by offsets.retention.minutes, so it began anew at offset ", read.offset),
                expiry->time_ns};
    if (read.offset >= expiry->offset) return lapse;
    lapse.from = std::max(read.offset, flow.first);
    lapse.end = expiry->offset;
    flow.repeat = std::move(lapse);
    return std::nullopt;
  }
  // A command can delete offsets too.
  if (had_commits) flow.first = flow.end = -1;
  const auto asked =
      asked_for_end_ns_.find({subject_key(read.topic, read.partition), hash_text(read.client)});
  if (flow.end < 0 || asked == asked_for_end_ns_.end() || asked->second < lookup_ns) return std::nullopt;
  const std::string cut_off = cut_off_text(read, -1);
  return Lapse{flow.end, read.offset, "reset",
               absl::StrCat(cut_off.empty()
                                ? absl::StrCat("it had come to offset ", flow.end, " without a commit, and")
                                : cut_off + ", and it",
                            " began again at the end (latest)", at(asked->second)),
               asked->second};
}

std::optional<Lapse> GroupFlows::resume_at_commit(Flow& flow, const FetchedPart& read,
                                                  UnnamedEnd unnamed_end) const {
  const TimeNs epoch_ns = cluster_.kernel().epoch();
  const std::optional<CommitRequest>& commit = flow.commits.latest();
  if (!commit) return std::nullopt;
  const std::int64_t end =
      std::max({flow.end, unnamed_end(commit->client), unnamed_end(flow.client), unnamed_end(read.client)});
  // A consumer without a membership commits like an administrator.
  const bool is_own = unnamed_end(commit->client) >= read.offset;
  if (std::optional<Lapse> skip = flow.commits.skip_at(read.offset, end, epoch_ns); skip && !is_own)
    return skip;
  if (read.offset > flow.end) return std::nullopt;
  if (std::optional<Lapse> repeat =
          flow.commits.repeat_at(read.offset, cut_off_text(read, read.offset), epoch_ns)) {
    repeat->from = std::max(repeat->from, flow.first);
    repeat->end = std::min(repeat->end, flow.end);
    flow.repeat = std::move(repeat);
  }
  return std::nullopt;
}

// Without a new assignment, the Fetch may be that of a member which has yet to learn that it was replaced.
void GroupFlows::resume_at_own_position(Flow& flow, const FetchedPart& read) const {
  const Event& own = *flow.handover;
  if (own.client != read.client || own.offset != read.offset || own.offset <= flow.first) return;
  const auto assigned = assigned_ns_.find({hash_text(read.group), hash_text(read.client)});
  if (assigned == assigned_ns_.end() || assigned->second <= own.time_ns) return;
  const auto shard = cluster::shard_with_group(cluster_, read.group);
  const kafka::CommittedOffset* const stored =
      shard == nullptr ? nullptr : shard->offsets().find(read.group, read.topic, read.partition);
  if (stored == nullptr || std::min(stored->offset, flow.end) <= read.offset) return;
  flow.repeat =
      Lapse{read.offset, std::min(stored->offset, flow.end), "position",
            absl::StrCat("the ", client_noun(read.client), " got the partition back", at(assigned->second),
                         " and went on at its own former position, although the group had committed offset ",
                         stored->offset, " meanwhile"),
            assigned->second};
}

// Uses up the events that have waited for this Fetch. It returns what that skips, and keeps in the flow what
// it will repeat.
std::optional<Lapse> GroupFlows::judge_position(Flow& flow, const FetchedPart& read,
                                                const broker::Partition& log, UnnamedEnd unnamed_end) const {
  const std::optional<Event> lookup = take_lookup(flow, read);
  std::optional<Lapse> skip;
  if (flow.former_topic) {
    skip = start_in_new_topic(flow, read, lookup.has_value());
  } else if (flow.outside) {
    skip = go_on_after_outside(flow, read, log);
  } else if (flow.loss) {
    skip = Lapse{flow.loss->offset, read.offset, "truncation",
                 absl::StrCat("the log lost its records from offset ", flow.loss->offset, " on",
                              at(flow.loss->time_ns),
                              ", and the consumer stayed at its offset while others took their place"),
                 flow.loss->time_ns};
  } else if (lookup && lookup->offset < 0) {
    skip = start_without_commit(flow, read, lookup->time_ns);
  } else if (lookup && flow.end >= 0) {
    skip = resume_at_commit(flow, read, unnamed_end);
  } else if (flow.handover) {
    resume_at_own_position(flow, read);
  }
  if (lookup || flow.outside || flow.end < 0) {
    flow.commits.note_start(read.offset);
  } else if (read.offset != flow.position) {
    flow.commits.note_seek(read.offset);
  }
  flow.former_topic.reset();
  flow.outside.reset();
  flow.loss.reset();
  return skip;
}

void GroupFlows::note_sent(const FetchedPart& read, const std::string& group) {
  const std::uint64_t partition = subject_key(read.topic, read.partition);
  const bool is_any = group == wt::traffic::kAnyGroup;
  const auto end = flows_.upper_bound({partition, is_any ? UINT64_MAX : hash_text(group)});
  for (auto one = flows_.lower_bound({partition, is_any ? 0 : hash_text(group)}); one != end; ++one) {
    Flow& flow = one->second;
    flow.sent_again_from = std::min(flow.sent_again_from, read.offset);
    if (flow.aborted) flow.aborted->end = std::min(flow.aborted->end, read.offset);
  }
}

void GroupFlows::add_read(const FetchedPart& read, UnnamedEnd unnamed_end) {
  Flow& flow = flow_of(read);
  const bool is_idle =
      read.end == flow.position && read.offset == read.end && read.connection == flow.connection;
  if (is_idle && flow.compared_ns > history_.metadata_changed_ns && !flow.outside) return;
  const broker::Partition* const log = leader_log(cluster_, read.topic, read.partition);
  // A broker that is behind may still serve a former topic or a former leader's log.
  if (log == nullptr || read.offset > log->log_end_offset() || controller::is_internal_topic(read.topic))
    return;
  follow_topic(flow, *log);
  const bool follows_outside = flow.outside && flow.outside->client == read.client &&
                               (!read.group.empty() || read.connection == flow.connection);
  // A consumer that detects a truncation gets no records before it goes back.
  if (flow.loss && !follows_outside && read.offset > flow.loss->offset && read.end == read.offset) return;
  if (!follows_outside) flow.outside.reset();
  std::optional<Lapse> skip = judge_position(flow, read, *log, unnamed_end);
  if (skip) skip->from = std::max(skip->from, log->log_start_offset());
  if (skip && may_hold_record(*log, skip->from, skip->end, read.isolation))
    notes_.add_skip(consumer_text(read.group, read.client), log->identity(), *skip);
  if (flow.repeat && may_hold_record(*log, read.offset, std::min(read.end, flow.repeat->end), read.isolation))
    notes_.add_repeat(consumer_text(read.group, read.client), log->identity(), flow.repeat, read.offset,
                      read.end);
  if (read.end > read.offset && read.isolation == Isolation::read_uncommitted)
    aborted_.add_read(read.group, read.client, *log, read.offset, read.end);
  flow.first = flow.first < 0 ? read.offset : std::min(flow.first, read.offset);
  flow.end = std::max(flow.end, read.end);
  if (flow.position >= 0 && flow.client != read.client) flow.handover = {flow.position, now(), flow.client};
  flow.position = read.end;
  flow.client = read.client;
  flow.connection = read.connection;
}

void GroupFlows::on_append(const events::Append& event) {
  const broker::Partition& leader = event.leader;
  const formats::EntryHeader& header = event.entry.header;
  const std::int64_t retention_ms = leader.settings().segments.retention_ms;
  if (header.log_append_time || header.max_timestamp < 0 || retention_ms < 0 ||
      to_ms(leader.kernel().now()) - header.max_timestamp <= retention_ms)
    return;
  remembered(old_batches_, {leader.identity().topic_id, leader.identity().index}) = {header.last_offset(),
                                                                                     header.max_timestamp};
}

std::string GroupFlows::old_timestamp_text(const broker::Partition& log, std::int64_t from,
                                           std::int64_t end) const {
  const auto old = old_batches_.find({log.identity().topic_id, log.identity().index});
  if (old == old_batches_.end() || old->second.offset < from || old->second.offset >= end) return "";
  return absl::StrCat(". The batch with offset ", old->second.offset,
                      " was older than retention.ms when it was written: its timestamp is ",
                      old->second.timestamp_ms, ", in milliseconds since 1970");
}

void GroupFlows::on_append_stored(const events::AppendStored& event) {
  aborted_.look_at(event.leader);
}

// A reset moves the groups and deletes their records on purpose.
void GroupFlows::on_intervention(const Intervention& intervention) {
  if (intervention.kind == Intervention::Kind::reset_done) forget();
}

void GroupFlows::examine(Findings& found) {
  aborted_.look_at_all();
  notes_.examine(found);
}

void GroupFlows::forget() {
  notes_.forget();
  aborted_.forget();
  flows_.clear();
  asked_for_end_ns_.clear();
  assigned_ns_.clear();
  old_batches_.clear();
}

}  // namespace wt::harness::diagnosis
