// GroupShard: from an outcome to durable records and answers.
#include "sim/faults/points.h"
#include "sim/kafka/coordinators/append.h"
#include "sim/kafka/coordinators/write_settings.h"
#include "sim/kafka/groups/shard.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

constexpr int kMostFollowUps = 4;

}  // namespace

FaultSite GroupShard::site(const FaultPoint& point, const GroupCall& call) const {
  FaultSite here(point);
  here.broker = broker_.id();
  here.topic = kOffsetsTopic;
  here.partition = index();
  here.client_id = call.client_id;
  here.group = call.group;
  here.api_key = call.api_key;
  here.api_version = call.api_version;
  here.connection = call.connection;
  return here;
}

Task<bool> GroupShard::commit(const GroupCall& call, Outcome& outcome) {
  bool written = true;
  // A group that could not write what it wanted may write something else instead.
  for (int round = 0; !outcome.records.empty(); ++round) {
    const ErrorCode code = co_await write(call, outcome);
    if (stopped()) break;
    if (code == ErrorCode::kNone) continue;
    if (round == 0) written = false;
    if (!recovering()) outcome.after = nullptr;
    give_up(call, round < kMostFollowUps ? code : ErrorCode::kUnknownServerError, outcome);
    if (recovering() || round >= kMostFollowUps) break;
  }
  if (stopped()) {
    refuse_all(outcome, ErrorCode::kNotCoordinator);
    co_return false;
  }
  if (!outcome.answers.empty()) {
    const FaultSite before = site("group.answer.before"_point, call);
    co_await broker_.rules().at(process_, before);
  }
  deliver(outcome);
  co_return written;
}

// Appends the records and replays them. Their answers are left to the caller.
Task<ErrorCode> GroupShard::write(const GroupCall& call, Outcome& outcome) {
  const FaultSite prepared = site("group.records.prepared"_point, call);
  co_await broker_.rules().at(process_, prepared);
  if (stopped()) co_return ErrorCode::kNotCoordinator;
  const ErrorCode code = co_await append(call, outcome.records);
  if (code != ErrorCode::kNone) co_return code;
  outcome.records.clear();
  outcome.replaced.reset();
  follow_up(call.group, outcome);
  co_return code;
}

void GroupShard::follow_up(std::string_view group, Outcome& outcome) {
  Group* known = find(group);
  const auto after = std::exchange(outcome.after, nullptr);
  if (known != nullptr && after) after(*known, outcome);
}

Task<ErrorCode> GroupShard::append(const GroupCall& call, const std::vector<GroupRecord>& records) {
  const WriteSettings settings = offsets_write_settings(options_);
  formats::BatchOptions options;
  options.codec = settings.codec;
  options.base_sequence = 0;  // as a broker writes it
  options.producer_id = call.producer_id;
  options.producer_epoch = call.producer_epoch;
  options.transactional = call.producer_id >= 0;
  const StatusOr<Slice> batch = encode_batch(codec_, records, to_ms(process_.now()), options);
  if (!batch.ok()) {
    process_.trace("group.records.unencodable"_label, hash_text(message_of(batch.status())));
    co_return ErrorCode::kUnknownServerError;
  }
  broker::AdmissionOptions admission;
  admission.origin = formats::AppendOrigin::kCoordinator;
  admission.client_id = call.client_id;
  admission.replication_timeout_ns = settings.timeout_ns;
  admission.guard = call.guard;
  const std::int64_t now_ms = to_ms(process_.now());
  const broker::WriteResult result = co_await log_.write(*batch, admission);
  process_.trace("group.records.appended"_label, hash_text(call.group), result.base_offset, result.refusal);
  if (result.outcome != broker::WriteOutcome::written) co_return error_of_append(result.refusal);
  const FaultSite appended = site("group.records.appended"_point, call);
  co_await broker_.rules().at(process_, appended);
  // Durable, but the next coordinator answers for it.
  if (stopped()) co_return ErrorCode::kNotCoordinator;
  if (!log_.skip_own(result.base_offset, std::ssize(records))) {
    const bool known = co_await log_.catch_up();
    co_return known ? ErrorCode::kNone : ErrorCode::kNotCoordinator;
  }
  RecordPlace place;
  place.offset = result.base_offset;
  place.timestamp_ms = now_ms;
  place.producer_id = call.producer_id;
  place.producer_epoch = call.producer_epoch;
  for (const GroupRecord& record : records) {
    replay(record, place);
    ++place.offset;
  }
  co_return ErrorCode::kNone;
}

void GroupShard::give_up(const GroupCall& call, ErrorCode code, Outcome& outcome) {
  Group* group = call.records_of == RecordsOf::group ? find(call.group) : nullptr;
  if (group == nullptr) {
    outcome.records.clear();
    refuse_all(outcome, code);
    return;
  }
  const std::size_t failed = outcome.records.size();
  group->on_append_failed(code, outcome);
  const auto first = outcome.records.begin();
  if (outcome.records.size() >= failed) {
    outcome.records.erase(first, first + static_cast<std::ptrdiff_t>(failed));
  }
  if (!group->is_gone()) return;
  remove(call.group);
  if (outcome.replaced != nullptr) put(std::move(outcome.replaced)).on_restored();
}

}  // namespace wt::kafka
