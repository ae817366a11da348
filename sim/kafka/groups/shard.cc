#include "sim/kafka/groups/shard.h"

#include <algorithm>

#include "sim/kafka/coordinators/append.h"
#include "sim/kafka/groups/offsets.h"
#include "sim/kafka/groups/offsets_only_group.h"
#include "sim/kafka/groups/settings.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/kernel.h"
#include "sim/kernel/probe.h"
#include "sim/kernel/refusals.h"

namespace wt::kafka {
namespace {
constexpr std::size_t kCleanupBatch = 500;  // tombstones that are written at once
constexpr DurationNs kTimerRetry_ns = 500 * kMillisecond_ns;
}  // namespace

// A request that waits for its answer; on its frame.
class GroupShard::Waiter {
 public:
  Waiter(GroupShard& shard, ConnectionId connection)
      : shard_(shard.shared_from_this()),
        ticket_(shard.next_ticket_++),
        connection_(connection),
        answered_(shard.process_) {
    shard_->waiters_.emplace(ticket_, this);
  }
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;
  ~Waiter() { shard_->waiters_.erase(ticket_); }

  Ticket ticket() const noexcept { return ticket_; }
  ConnectionId connection() const noexcept { return connection_; }
  void finish(ErrorCode code, schema::AnyMessage response) {
    if (done_) return;
    done_ = true;
    answer_.code = code;
    answer_.response = std::move(response);
    answered_.notify_all();
  }
  Task<GroupAnswer> wait() {
    while (!done_) co_await answered_.wait();
    co_return std::move(answer_);
  }

 private:
  const std::shared_ptr<GroupShard> shard_;
  Ticket ticket_;
  ConnectionId connection_;
  WaitQueue answered_;
  bool done_ = false;
  GroupAnswer answer_;
};

GroupShard::GroupShard(Process& process, broker::Broker& broker, const GroupCoordinatorOptions& options,
                       const RecordCodec& codec, std::shared_ptr<broker::Partition> partition)
    : process_(process),
      broker_(broker),
      options_(options),
      codec_(codec),
      log_(process, std::move(partition), *this),
      lane_(process) {}

GroupShard::~GroupShard() {
  for (auto& [timer, armed] : timers_) process_.cancel(armed.event);
  process_.cancel(cleanup_);
}

// --- life ---

void GroupShard::on_opened() {
  process_.spawn(load(shared_from_this()));
}

Task<void> GroupShard::load([[maybe_unused]] std::shared_ptr<GroupShard> self) {
  Lane::Guard lane = co_await lane_.acquire();
  const bool loaded = co_await log_.load();
  if (!loaded) co_return;
  loaded_ns_ = process_.now();
  schedule_cleanup();
  process_.trace("group.shard.loaded"_label, index(), log_.applied_offset(), groups_.size());
  for (const GroupModule* module : options_.modules) {
    if (module->loaded == nullptr) continue;
    const GroupCall call;
    Outcome outcome;
    module->loaded(*this, outcome);
    co_await commit(call, outcome);
    if (stopped()) co_return;
    if (recovering()) {
      begin_recovery(std::move(lane), {}, std::move(outcome));
      co_return;
    }
  }
}

// Nobody enters until it is known what the log holds.
void GroupShard::begin_recovery(Lane::Guard lane, std::string_view group, Outcome rest) {
  auto kept = std::make_shared<Outcome>(std::move(rest));
  process_.spawn(recover(std::move(lane), std::string(group), std::move(kept), shared_from_this()));
}

Task<void> GroupShard::recover([[maybe_unused]] Lane::Guard lane, std::string group,
                               std::shared_ptr<Outcome> rest,
                               [[maybe_unused]] std::shared_ptr<GroupShard> self) {
  GroupCall call;
  call.group = group;
  while (recovering()) {
    const bool known = co_await log_.recover();
    if (!known) co_return;
    WT_PROBE(true, "group.unknown_write_resolved");
    follow_up(call.group, *rest);
    co_await commit(call, *rest);
  }
  if (stopped()) co_return;
  schedule_cleanup();
  process_.trace("group.shard.recovered"_label, index(), log_.applied_offset());
}

void GroupShard::on_stopped() {
  process_.trace("group.shard.stopped"_label, index(), leader_epoch());
  process_.cancel(cleanup_);
  for (auto timer = timers_.begin(); timer != timers_.end();) timer = end_timer(timer);
  Outcome outcome;
  for (const auto& [id, group] : groups_) group->close(ErrorCode::kNotCoordinator, outcome);
  deliver(outcome);
  for (const auto& [ticket, waiter] : waiters_) waiter->finish(ErrorCode::kNotCoordinator, {});
}

// --- requests ---

// A call with its own copies of what it names.
struct GroupShard::OwnCall {
  explicit OwnCall(const GroupCall& from) : group(from.group), client_id(from.client_id), call(from) {
    call.group = group;
    call.client_id = client_id;
  }
  OwnCall(const OwnCall&) = delete;
  OwnCall& operator=(const OwnCall&) = delete;

  const std::string group;
  const std::string client_id;
  GroupCall call;
};

Task<GroupAnswer> GroupShard::run(const GroupCall& call, const GroupOperation& operation) {
  GroupAnswer answer;
  answer.code = error_of_state(log_);
  if (!answer.ok()) co_return answer;
  Waiter waiter(*this, call.connection);
  // Apart from the wait, which may end while the operation hangs.
  process_.spawn(
      perform(shared_from_this(), std::make_shared<const OwnCall>(call), &operation, waiter.ticket()));
  answer = co_await waiter.wait();
  co_return answer;
}

// `operation` lives as long as somebody waits for the ticket.
Task<void> GroupShard::perform([[maybe_unused]] std::shared_ptr<GroupShard> self,
                               std::shared_ptr<const OwnCall> own, const GroupOperation* operation,
                               Ticket ticket) {
  Lane::Guard lane = co_await lane_.acquire();
  if (stopped()) co_return;
  const bool known = co_await log_.catch_up();
  if (!known) co_return;
  Outcome outcome;
  (*operation)(*this, ticket, outcome);
  co_await commit(own->call, outcome);
  if (recovering()) begin_recovery(std::move(lane), own->call.group, std::move(outcome));
}

ConnectionId GroupShard::connection_of(Ticket ticket) const {
  const auto waiter = waiters_.find(ticket);
  return waiter == waiters_.end() ? 0 : waiter->second->connection();
}

void GroupShard::refuse(Ticket ticket, ErrorCode code) {
  const auto waiter = waiters_.find(ticket);
  if (waiter != waiters_.end()) waiter->second->finish(code, {});
}

void GroupShard::deliver(Outcome& outcome) {
  for (Outcome::Answer& answer : outcome.answers) {
    const auto waiter = waiters_.find(answer.ticket);
    if (waiter != waiters_.end()) waiter->second->finish(ErrorCode::kNone, std::move(answer.response));
  }
  outcome.answers.clear();
}

void GroupShard::refuse_all(Outcome& outcome, ErrorCode code) {
  std::erase_if(outcome.answers, [&](const Outcome::Answer& answer) {
    if (!answer.stands) refuse(answer.ticket, code);
    return !answer.stands;
  });
  deliver(outcome);
}

// --- groups ---

Group* GroupShard::find(std::string_view id) const {
  const auto found = groups_.find(id);
  return found == groups_.end() ? nullptr : found->second.get();
}

std::vector<const Group*> GroupShard::listed() const {
  std::vector<const Group*> groups;
  for (const std::string& id : listed_.listed()) groups.push_back(find(id));
  return groups;
}

Group& GroupShard::put(std::unique_ptr<Group> group) {
  const std::string id = group->id();
  // Without a group before, its timers are those that the operation has set which makes it.
  if (groups_.contains(id)) end_timers_of(id);
  std::unique_ptr<Group>& place = groups_[id];
  place = std::move(group);
  listed_.put(id);
  schedule_cleanup();
  return *place;
}

void GroupShard::remove(std::string_view id) {
  take(id);
}

std::unique_ptr<Group> GroupShard::take(std::string_view id) {
  const auto found = groups_.find(id);
  if (found == groups_.end()) return nullptr;
  end_timers_of(id);
  std::unique_ptr<Group> group = std::move(found->second);
  listed_.erase(id);
  groups_.erase(found);
  return group;
}

Group& GroupShard::find_or_make_empty(const std::string& id) {
  if (Group* known = find(id)) return *known;
  for (const GroupModule* module : options_.modules) {
    if (module->make_empty != nullptr) return put(module->make_empty(*this, id));
  }
  return put(std::make_unique<OffsetsOnlyGroup>(id));
}

// --- what groups ask for ---

GroupSettings GroupShard::settings(std::string_view group) const {
  return group_settings(image(), broker_.id(), options_.settings, group);
}

std::string GroupShard::new_uuid() {
  RandomStream& random = process_.random("kafka.groups"_label);
  for (;;) {
    const std::uint64_t high = random.next();
    const std::uint64_t low = random.next();
    std::string text = Uuid::from_halves(high, low).text();
    if (text.front() != '-') return text;  // such a member id would look like an option of a tool
  }
}

void GroupShard::trace(Label label, std::string_view group, std::string_view member, std::int64_t number) {
  process_.trace(label, hash_text(group), hash_text(member), number);
}

void GroupShard::report(const events::GroupChange& change) {
  observe(process_, change);
}

void GroupShard::report_reason(std::string_view group, ErrorCode code, std::string_view reason) {
  trace_reason(process_, "group " + std::string(group), error_name(code), reason);
}

// --- work that nobody asks for ---

void GroupShard::schedule_cleanup() {
  // Loading ends with a call of this; a shard without groups has nothing that could grow old.
  if (cleanup_ || groups_.empty() || !log_.ready()) return;
  const DurationNs interval_ns = from_ms(std::max<std::int64_t>(1, options_.retention_check_interval_ms));
  const DurationNs since_ns = (process_.now() - loaded_ns_) % interval_ns;
  cleanup_ = process_.schedule_at(saturating_add(process_.now(), interval_ns - since_ns), TimerKind::protocol,
                                  &GroupShard::on_cleanup_event, this);
}

void GroupShard::on_cleanup_event(void* shard, std::uint64_t) {
  auto& self = *static_cast<GroupShard*>(shard);
  self.cleanup_ = {};
  self.process_.spawn(self.clean_up(nullptr, self.shared_from_this()));
}

void GroupShard::on_topics_deleted(std::shared_ptr<const DeletedTopics> topics) {
  const bool has_none = log_.ready() && groups_.empty() && !lane_.held();
  if (!stopped() && !has_none) process_.spawn(clean_up(std::move(topics), shared_from_this()));
}

Task<void> GroupShard::clean_up(std::shared_ptr<const DeletedTopics> topics,
                                [[maybe_unused]] std::shared_ptr<GroupShard> self) {
  Lane::Guard lane = co_await lane_.acquire();
  if (stopped()) co_return;
  const bool known = co_await log_.catch_up();
  if (!known) co_return;
  Outcome all;
  if (topics == nullptr) {
    expire_offsets(*this, process_.kernel(), all.records);
  } else {
    for (const DeletedTopic& topic : *topics) forget_topic(*this, topic, all.records);
  }
  GroupCall call;
  call.records_of = RecordsOf::caller;
  for (std::size_t first = 0; first < all.records.size(); first += kCleanupBatch) {
    const std::size_t last = std::min(all.records.size(), first + kCleanupBatch);
    Outcome part;
    for (std::size_t i = first; i < last; ++i) part.records.push_back(std::move(all.records[i]));
    co_await commit(call, part);
    if (stopped()) co_return;
    if (recovering()) {
      begin_recovery(std::move(lane), {}, Outcome());
      break;
    }
  }
  schedule_cleanup();
}

// --- timers ---

void GroupShard::set_timer(const GroupTimer& timer, DurationNs after_ns, TimerKind kind,
                           std::uint64_t park_tag) {
  if (stopped()) return;
  cancel_timer(timer);
  const std::uint64_t number = next_timer_++;
  ArmedTimer& armed = timers_[timer];
  armed.number = number;
  if (timer.kind == GroupTimerKind::session && kind == TimerKind::silence) armed.renewal_ns = after_ns;
  armed.event = process_.schedule_at(saturating_add(process_.now(), after_ns), kind,
                                     &GroupShard::on_timer_event, this, number, park_tag);
  timer_numbers_.emplace(number, timer);
}

void GroupShard::renew_sessions(const std::string& group) {
  if (stopped()) return;
  std::vector<std::pair<GroupTimer, DurationNs>> sessions;
  for (auto at = timers_.lower_bound({group, GroupTimerKind::session, ""});
       at != timers_.end() && at->first.group == group; ++at) {
    if (at->second.renewal_ns > 0) sessions.emplace_back(at->first, at->second.renewal_ns);
  }
  for (const auto& [timer, after_ns] : sessions) {
    set_timer(timer, after_ns, TimerKind::silence, 0);
    timers_.at(timer).renewal_ns = 0;
  }
}

void GroupShard::cancel_timer(const GroupTimer& timer) {
  const auto found = timers_.find(timer);
  if (found != timers_.end()) end_timer(found);
}

GroupShard::Timers::iterator GroupShard::end_timer(Timers::iterator timer) {
  process_.cancel(timer->second.event);
  timer_numbers_.erase(timer->second.number);
  return timers_.erase(timer);
}

void GroupShard::end_timers_of(std::string_view group) {
  GroupTimer first;
  first.group = group;
  auto timer = timers_.lower_bound(first);
  while (timer != timers_.end() && timer->first.group == group) timer = end_timer(timer);
}

void GroupShard::on_timer_event(void* shard, std::uint64_t number) {
  auto& self = *static_cast<GroupShard*>(shard);
  const auto timer = self.timer_numbers_.find(number);
  if (timer == self.timer_numbers_.end()) return;
  self.timers_[timer->second].event = {};
  self.process_.spawn(self.expire(number, self.shared_from_this()));
}

Task<void> GroupShard::expire(std::uint64_t number, [[maybe_unused]] std::shared_ptr<GroupShard> self) {
  Lane::Guard lane = co_await lane_.acquire();
  if (stopped()) co_return;
  const bool known = co_await log_.catch_up();
  if (!known) co_return;
  const auto found = timer_numbers_.find(number);
  // Set again, or cancelled, while this waited for the lane.
  if (found == timer_numbers_.end()) co_return;
  const GroupTimer timer = found->second;
  end_timer(timers_.find(timer));
  Group* group = find(timer.group);
  if (group == nullptr) co_return;
  GroupCall call;
  call.group = timer.group;
  Outcome outcome;
  // A classic group changes at once. The others change only by their records, so without a retry a dead
  // member would stay for ever. If a recovery finds the records after all, their replay ends the timer.
  const bool retries = group->kind() != GroupKind::classic;
  group->on_timer(timer, outcome);
  const bool written = co_await commit(call, outcome);
  if (!written && retries) set_timer(timer, kTimerRetry_ns, TimerKind::protocol, 0);
  if (recovering()) begin_recovery(std::move(lane), call.group, std::move(outcome));
}

}  // namespace wt::kafka
