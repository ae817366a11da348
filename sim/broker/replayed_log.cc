#include "sim/broker/replayed_log.h"

#include <algorithm>

#include "sim/kernel/finding.h"
#include "sim/kernel/kernel.h"
#include "sim/kernel/probe.h"

namespace wt::broker {
namespace {

constexpr std::size_t kReplayedContentLimit_bytes = std::size_t{64} << 20;
constexpr DurationNs kReadRetry_ns = 50 * kMillisecond_ns;

WriteOutcome outcome_of(Refusal refusal) {
  if (refusal == Refusal::none) return WriteOutcome::written;
  const bool may_be_in_log =
      refusal == Refusal::storage_unknown || refusal == Refusal::not_enough_replicas_after_append;
  return may_be_in_log ? WriteOutcome::unknown : WriteOutcome::rejected;
}

}  // namespace

ReplayedLog::ReplayedLog(Process& process, std::shared_ptr<Partition> partition, LogFollower& follower)
    : process_(process),
      partition_(std::move(partition)),
      follower_(follower),
      epoch_(partition_->leader_epoch()) {
  partition_->listen(*this);
}

ReplayedLog::~ReplayedLog() {
  if (!stopped()) partition_->unlisten(*this);
}

void ReplayedLog::stop() {
  if (stopped()) return;
  state_ = State::stopped;
  partition_->unlisten(*this);
  follower_.on_stopped();
}

void ReplayedLog::follow() {
  const bool mine = partition_->leader_epoch() == epoch_;
  if (mine && partition_->role() == Role::leader) {
    if (state_ == State::opening) {
      state_ = State::loading;
      applied_ = partition_->log_start_offset();
      follower_.on_opened();
    } else if (ready() && applied_ < readable_end()) {
      follower_.on_appended();
    }
  } else if (!mine || partition_->role() != Role::opening) {
    stop();
  }
}

// The next leader of a replicated log may lack what lies above the high watermark, so nobody may act on it.
std::int64_t ReplayedLog::readable_end() const {
  return partition_->replicas() == nullptr ? partition_->log_end_offset() : partition_->high_watermark();
}

Task<WriteResult> ReplayedLog::write(const Slice& batch, const AdmissionOptions& options) {
  AdmissionOptions admission = options;
  admission.all_in_sync = true;
  const ProduceResult produced = co_await partition_->produce(batch, admission);
  WriteResult result;
  result.refusal =
      produced.refusal == Refusal::replication_timed_out ? Refusal::storage_unknown : produced.refusal;
  result.outcome = outcome_of(result.refusal);
  result.base_offset = produced.base_offset;
  if (result.outcome == WriteOutcome::unknown) {
    WT_PROBE(unknown_writes_ == 0, "coordinator.write.unknown");
    ++unknown_writes_;
    if (ready()) state_ = State::recovering;
  }
  co_return result;
}

Task<bool> ReplayedLog::recover() {
  WT_INVARIANT(unknown_writes_ > 0, "coordinator.recovery", "a recovery has no write of unknown outcome");
  co_await partition_->settled();
  const bool known = co_await catch_up();
  WT_PROBE(!known, "coordinator.deposed_in_recovery");
  if (--unknown_writes_ == 0 && known) state_ = State::ready;
  co_return known;
}

Task<bool> ReplayedLog::load() {
  if (partition_->replicas() != nullptr) co_await partition_->settled();
  const bool known = co_await catch_up();
  if (known) state_ = State::ready;
  co_return known;
}

bool ReplayedLog::skip_own(std::int64_t base_offset, std::int64_t count) {
  if (applied_ != base_offset) return false;
  applied_ += count;
  return true;
}

Task<bool> ReplayedLog::catch_up() {
  while (!stopped() && applied_ < readable_end()) {
    LogReadLimits limits;
    limits.upper_offset = readable_end();
    limits.max_bytes = partition_->settings().scans.read_bytes;
    limits.first_may_overflow = true;
    const StatusOr<LogRead> read = co_await partition_->read(applied_, limits);
    if (stopped()) break;
    if (!read.ok() && read.status().code() == StatusCode::kOutOfRange) {
      applied_ = std::max(applied_, partition_->log_start_offset());  // trimmed meanwhile
    }
    if (!read.ok() || read->entries.empty()) {
      co_await process_.back_off(kReadRetry_ns);
      continue;
    }
    for (const formats::Entry& entry : read->entries) replay(entry);
  }
  WT_INVARIANT(stopped() || applied_ <= partition_->log_end_offset(), "coordinator.replay.end",
               "a coordinator has replayed records that its log does not have");
  co_return !stopped();
}

// Several tasks may read at the same time; each record is told once.
void ReplayedLog::replay(const formats::Entry& entry) {
  if (entry.header.next_offset() <= applied_) return;
  const auto header = formats::parse_batch_header(entry.payload.bytes());
  if (entry.header.kind == formats::PayloadKind::kKafkaBatch && header.ok()) {
    const auto records = formats::BatchRecords::open(entry.payload, *header, kReplayedContentLimit_bytes);
    if (records.ok()) replay_records(*header, records->bytes(), entry.header.base_offset);
  }
  applied_ = entry.header.next_offset();
}

void ReplayedLog::replay_records(const formats::BatchHeader& header, std::span<const std::uint8_t> records,
                                 std::int64_t base_offset) {
  RecordPlace place;
  if (header.transactional()) {
    place.producer_id = header.producer_id;
    place.producer_epoch = header.producer_epoch;
  }
  formats::RecordReader reader(header, records);
  formats::RecordView record;
  while (reader.next(record)) {
    place.offset = base_offset + record.offset_delta;
    place.timestamp_ms = record.timestamp;
    if (place.offset < applied_) continue;
    if (!header.control()) {
      follower_.on_record(record, place);
      continue;
    }
    const auto marker = formats::parse_control_record(record);
    if (marker.ok() && (marker->type == formats::kControlCommit || marker->type == formats::kControlAbort))
      follower_.on_marker(header.producer_id, marker->type == formats::kControlCommit);
  }
}

}  // namespace wt::broker
