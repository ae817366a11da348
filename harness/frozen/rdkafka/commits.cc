#include "harness/frozen/rdkafka/commits.h"

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/fetcher.h"
#include "harness/frozen/rdkafka/group.h"

namespace wt::rdkafka {
namespace {

// A request is sent three times. If the coordinator has moved, the commit then gets as many tries again.
constexpr int kMaxCommitRetries = 2;
constexpr int kMaxCommitRetriesAfterMove = 5;

bool has_valid_offset(const PartitionOffset& offset) {
  return offset.offset >= 0;
}

bool should_fetch_again(Code code) {
  return is_transient(code) || is_misdirected(code) || code == RD_KAFKA_RESP_ERR_UNSTABLE_OFFSET_COMMIT;
}

}  // namespace

Commits::Commits(Client& client, Group& group)
    : client_(client),
      group_(group),
      settings_(client.settings.consumer),
      automatic_at_ns_(client.now() + settings_.commit_interval_ns) {}

PartitionOffset Commits::uncommitted_offset(const PartitionId& id) const {
  const Cursor& cursor = client_.fetcher->cursor(id);
  return {id, cursor.stored > cursor.committed ? cursor.stored : RD_KAFKA_OFFSET_INVALID};
}

void Commits::remove_legacy_partition(const PartitionId& id) {
  if (legacy_partitions_.erase(id) > 0) commit_automatically(PartitionOffsets{uncommitted_offset(id)});
}

std::shared_ptr<Commit> Commits::submit(Commit commit) {
  std::shared_ptr<Commit> entry = pending_.emplace_back(std::make_shared<Commit>(std::move(commit)));
  entry->deadline_ns = client_.now() + settings_.session_timeout_ns;
  if (!entry->offsets && !group_.assignment().empty()) {
    if (group_.is_assignment_lost()) {
      finish(entry, RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST);
      return entry;
    }
    entry->offsets.emplace();
    for (const auto& [id, first_offset] : group_.assignment())
      entry->offsets->push_back(uncommitted_offset(id));
  }
  if (client_.fatal_error) {
    finish(entry, RD_KAFKA_RESP_ERR__FATAL);
  } else if (!entry->offsets ||
             std::none_of(entry->offsets->begin(), entry->offsets->end(), has_valid_offset)) {
    finish(entry, RD_KAFKA_RESP_ERR__NO_OFFSET);
  } else {
    client_.wake();
  }
  return entry;
}

void Commits::commit_automatically(std::optional<PartitionOffsets> offsets) {
  if (!settings_.commits_automatically || group_.is_assignment_lost()) return;
  Commit commit;
  commit.offsets = std::move(offsets);
  commit.is_automatic = true;
  if ((client_.settings.events & RD_KAFKA_EVENT_OFFSET_COMMIT) != 0) commit.queue = client_.main_queue;
  commit.callback = client_.config->callbacks.commit;
  commit.opaque = client_.config->callbacks.opaque;
  submit(std::move(commit));
}

void Commits::work() {
  if (settings_.commits_automatically && settings_.commit_interval_ns > 0 &&
      client_.is_due(automatic_at_ns_)) {
    automatic_at_ns_ = client_.now() + settings_.commit_interval_ns;
    client_.wake_at(automatic_at_ns_);
    if (group_.subscription().empty() || group_.is_steady()) commit_automatically(std::nullopt);
    for (const PartitionId& id : legacy_partitions_)
      commit_automatically(PartitionOffsets{uncommitted_offset(id)});
  }
  for (const std::shared_ptr<Commit>& commit : std::list(pending_)) {
    if (commit->is_sent || commit->result || !client_.is_due(commit->retry_at_ns)) continue;
    if (Connection* const connection = group_.coordinator()) {
      send(commit, *connection);
    } else if (client_.is_due(commit->deadline_ns)) {
      finish(commit, RD_KAFKA_RESP_ERR__WAIT_COORD);
    }
  }
  // A partition that comes back in a rebalance must start behind the commit of its revocation.
  if (is_idle() && !is_fetching_) fetch_starting_offsets();
}

void Commits::send(const std::shared_ptr<Commit>& commit, Connection& connection) {
  kafka::OffsetCommitRequest request{settings_.group_id, group_.generation(), group_.member_id(),
                                     settings_.instance_id};
  for (PartitionOffset& offset : *commit->offsets) {
    offset.error = kOk;
    if (!has_valid_offset(offset)) continue;
    entry_for(request.topics, offset.id.topic)
        .partitions.push_back({offset.id.number, offset.offset, -1, offset.metadata.value_or("")});
  }
  commit->is_sent = true;
  connection.send<kafka::OffsetCommitResponse>(
      kOffsetCommit, &request, [this, commit](Code code, const kafka::OffsetCommitResponse& response) {
        on_response(commit, code, response);
      });
}

void Commits::on_response(const std::shared_ptr<Commit>& commit, Code code,
                          const kafka::OffsetCommitResponse& response) {
  commit->is_sent = false;
  bool has_success = false;
  for (const auto& topic : response.topics) {
    for (const auto& result : topic.partitions) {
      PartitionOffset* const offset = find_offset(*commit->offsets, topic.name, result.partition_index);
      if (offset == nullptr) continue;
      offset->error = code_of(result.error_code);
      has_success = has_success || offset->error == kOk;
      if (offset->error != kOk) code = offset->error;
    }
  }
  const bool has_moved = is_misdirected(code) || code == RD_KAFKA_RESP_ERR__TRANSPORT;
  if (has_moved) group_.forget_coordinator();
  const bool is_retriable =
      has_moved || is_transient(code) || code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
  if (is_retriable && !has_success &&
      commit->retries++ < (has_moved ? kMaxCommitRetriesAfterMove : kMaxCommitRetries)) {
    commit->retry_at_ns = client_.now() + client_.settings.retry_backoff_ns;
    commit->deadline_ns = client_.now() + settings_.session_timeout_ns;
    return;
  }
  group_.on_membership_error(code);
  finish(commit, code);
}

void Commits::finish(const std::shared_ptr<Commit>& commit, Code code) {
  commit->result = code;
  pending_.remove(commit);
  if (commit->is_automatic && code == RD_KAFKA_RESP_ERR__NO_OFFSET) return;
  PartitionOffsets none;
  for (PartitionOffset& offset : commit->offsets ? *commit->offsets : none) {
    if (!has_valid_offset(offset)) continue;
    if (offset.error == kOk) offset.error = code;
    Cursor* const cursor = offset.error == kOk ? client_.fetcher->find_cursor(offset.id) : nullptr;
    if (cursor != nullptr && std::exchange(cursor->committed, offset.offset) != offset.offset)
      client_.scheduler().note_activity();
  }
  const auto report = [&](Queue& queue, CommitCallback callback, void* opaque) {
    auto event = std::make_unique<Event>(Event::Kind::commit, client_);
    event->error = code;
    if (commit->offsets) event->partitions = std::make_unique<PartitionList>(*commit->offsets);
    event->callback = callback;
    event->opaque = opaque;
    client_.push(queue, std::move(event));
  };
  const Callbacks& callbacks = client_.config->callbacks;
  if (commit->callback == nullptr && callbacks.commit != nullptr)
    report(*client_.main_queue, callbacks.commit, callbacks.opaque);
  if (commit->queue != nullptr) report(*commit->queue, commit->callback, commit->opaque);
  if (code != kOk && code != RD_KAFKA_RESP_ERR__NO_OFFSET && commit->queue == nullptr &&
      callbacks.commit == nullptr)
    client_.log(kLogWarning, "COMMITFAIL", absl::StrCat("A commit has failed: ", rd_kafka_err2str(code)));
  if (commit->is_automatic && code == kOk) offer_background_crash(client_, "after an automatic commit");
}

// --- committed offsets ---

kafka::OffsetFetchRequest Commits::fetch_request(const PartitionOffsets& offsets) const {
  kafka::OffsetFetchRequest request;
  request.group_id = settings_.group_id;
  request.require_stable = settings_.reads_committed;
  for (const PartitionOffset& offset : offsets)
    entry_for(*request.topics, offset.id.topic).partition_indexes.push_back(offset.id.number);
  return request;
}

Code Commits::take_fetched(Code code, const kafka::OffsetFetchResponse& response, PartitionOffsets& offsets) {
  if (code == kOk) code = code_of(response.error_code);
  for (const auto& topic : response.topics) {
    for (const auto& result : topic.partitions) {
      PartitionOffset* const offset = find_offset(offsets, topic.name, result.partition_index);
      if (offset == nullptr) continue;
      offset->offset = result.committed_offset < 0 ? RD_KAFKA_OFFSET_INVALID : result.committed_offset;
      offset->metadata = result.metadata;
      offset->error = code_of(result.error_code);
      if (code == kOk && should_fetch_again(offset->error)) code = offset->error;
    }
  }
  if (is_misdirected(code)) group_.forget_coordinator();
  return code;
}

Code Commits::fetch(PartitionOffsets& offsets, TimeNs deadline_ns) {
  if (offsets.empty()) return kOk;
  const kafka::OffsetFetchRequest request = fetch_request(offsets);
  for (;;) {
    kafka::OffsetFetchResponse response;
    Code code = client_.exchange([this](Code&) { return group_.coordinator(); }, kOffsetFetch, &request,
                                 response, deadline_ns);
    code = take_fetched(code, response, offsets);
    if (!should_fetch_again(code)) return code;
    if (!client_.pause_before_retry(client_.settings.retry_backoff_ns, deadline_ns))
      return RD_KAFKA_RESP_ERR__TIMED_OUT;
  }
}

void Commits::fetch_starting_offsets() {
  PartitionOffsets wanted;
  std::vector<std::uint64_t> versions;
  for (const auto& [id, cursor] : client_.fetcher->cursors()) {
    if (cursor.state != Cursor::State::needs_committed) continue;
    wanted.push_back({id});
    versions.push_back(cursor.version);
  }
  Connection* const connection =
      !wanted.empty() && client_.is_due(fetch_at_ns_) ? group_.coordinator() : nullptr;
  if (connection == nullptr) return;
  is_fetching_ = true;
  const auto on_fetched = [this, wanted, versions](Code code, const kafka::OffsetFetchResponse& response) {
    is_fetching_ = false;
    PartitionOffsets offsets = wanted;
    code = take_fetched(code, response, offsets);
    if (should_fetch_again(code)) {
      fetch_at_ns_ = client_.now() + client_.settings.retry_backoff_ns;
      return;
    }
    for (std::size_t i = 0; i < offsets.size(); ++i) {
      Cursor& cursor = client_.fetcher->cursor(offsets[i].id);
      if (cursor.version != versions[i]) continue;
      const Code error = code != kOk ? code : offsets[i].error;
      if (error == kOk) {
        cursor.committed = offsets[i].offset;
        client_.fetcher->continue_from(cursor, offsets[i].offset);
        continue;
      }
      cursor.state = Cursor::State::failed;
      client_.fetcher->report_error(cursor, error,
                                    absl::StrCat("OffsetFetch has failed: ", rd_kafka_err2str(error)),
                                    RD_KAFKA_OFFSET_INVALID);
    }
  };
  const kafka::OffsetFetchRequest request = fetch_request(wanted);
  connection->send<kafka::OffsetFetchResponse>(kOffsetFetch, &request, on_fetched);
}

}  // namespace wt::rdkafka
