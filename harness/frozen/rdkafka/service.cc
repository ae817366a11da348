// The public interface of the library (include/wavetank/rdkafka.h).
#include <dlfcn.h>

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/call.h"
#include "harness/frozen/rdkafka/client.h"
#include "harness/frozen/rdkafka/group.h"
#include "harness/process/services/settling.h"  // layers-ok: It is a header alone.

namespace wavetank {
inline namespace v1 {
namespace rdkafka {
namespace {

using wt::DurationNs;
using wt::TimeNs;
using wt::rdkafka::Process;
using wt::rdkafka::Scheduler;

using wt::harness::process::kConditionInterval_ns;

// The real library would open sockets to whatever bootstrap.servers names.
void check_link_order() {
  Dl_info found{};
  Dl_info own{};
  if (::dladdr(::dlsym(RTLD_DEFAULT, "rd_kafka_new"), &found) == 0) return;
  ::dladdr(reinterpret_cast<void*>(&check_link_order), &own);
  if (found.dli_fbase == own.dli_fbase) return;
  throw Error(ErrorCode::invalid_argument,
              absl::StrCat("The program takes rd_kafka_new from ", found.dli_fname,
                           ". Link wavetank::rdkafka in place of librdkafka, or in front of it."));
}

Scheduler& scheduler_for(const char* function) {
  Scheduler* const scheduler = Scheduler::of_thread();
  if (scheduler == nullptr) throw Error(ErrorCode::invalid_argument, wt::rdkafka::outside_message(function));
  return *scheduler;
}

Scheduler& scheduler_of(const Service::State& state) {
  if (state.scheduler == nullptr) throw Error(ErrorCode::stopped, "The run of the service is over.");
  return *state.scheduler;
}

void require_test(const Scheduler& scheduler, const char* function) {
  if (scheduler.in_service())
    throw Error(ErrorCode::would_deadlock,
                absl::StrCat("Only the test can call ", function, ", and no service."));
}

// The condition may ask the cluster, so it is called only while the cluster stands still.
bool run_until(Scheduler& scheduler, const std::function<bool()>& condition, Duration timeout) {
  const TimeNs deadline_ns = wt::saturating_add(scheduler.now(), std::max<DurationNs>(0, timeout.count()));
  for (;;) {
    scheduler.raise_failure();
    if (condition()) return true;
    if (scheduler.now() >= deadline_ns) return false;
    const std::uint64_t resumptions = scheduler.resumptions();
    scheduler.wait([&] { return scheduler.resumptions() != resumptions; },
                   std::min(deadline_ns, scheduler.now() + kConditionInterval_ns));
  }
}

// A crashed instance keeps its partitions until its session ends, and the other members learn of the
// rebalance only with their next heartbeat. Until then they look idle. Returns a sentence, or nothing.
std::string unsettled_group(sim::Run& run, const Scheduler& scheduler) {
  std::map<std::string, std::set<std::string>> living;
  for (const wt::rdkafka::Worker* worker : scheduler.workers()) {
    const auto* client = dynamic_cast<const rd_kafka_s*>(worker);
    if (client != nullptr && client->group != nullptr)
      living[client->settings.consumer.group_id].insert(client->group->member_id());
  }
  if (living.empty()) return {};
  for (const std::string& id : run.cluster().groups()) {
    const auto members = living.find(id);
    if (members == living.end()) continue;
    const wavetank::Group group = run.cluster().group(id);
    if (group.state.ends_with("Rebalance")) return absl::StrCat("The group '", id, "' is rebalancing.");
    for (const wavetank::Group::Member& member : group.members) {
      if (members->second.contains(member.member_id) || !scheduler.was_member_client_id(member.client_id))
        continue;
      return absl::StrCat("The group '", id, "' still has the member '", member.member_id,
                          "', whose consumer is gone.");
    }
  }
  return {};
}

std::string unfinished_work(sim::Run& run, const Scheduler& scheduler) {
  const std::string work = scheduler.unfinished_work();
  return work.empty() ? unsettled_group(run, scheduler) : work;
}

}  // namespace

void Service::launch(sim::Run& /*run*/, const std::string& name, const ServiceOptions& options,
                     std::function<int()> main) {
  static const bool is_linked_first = (check_link_order(), true);
  (void)is_linked_first;
  Scheduler& scheduler = scheduler_for("The constructor of Service");
  const auto is_valid = [](Duration time) {
    return time >= Duration::zero() && time <= std::chrono::hours(24);
  };
  if (!is_valid(options.restart_delay) || !is_valid(options.stall))
    throw Error(ErrorCode::invalid_argument, "restart_delay and stall must be between zero and a day.");
  scheduler.port().begin_faults();
  state_ = std::make_shared<State>();
  state_->name = name;
  state_->options = options;
  state_->succession = {options.restart_delay.count(), options.stall.count()};
  state_->main = std::move(main);
  scheduler.add_service(state_);
  scheduler.start_instance(state_);
}

Service::~Service() {
  state_->destroyed = true;
  state_->succession.cancel_start();
  if (state_->scheduler != nullptr) crash();
}

std::optional<int> Service::wait(Duration timeout) {
  Scheduler& scheduler = scheduler_of(*state_);
  require_test(scheduler, "Service::wait");
  const auto has_ended = [&] {
    return !state_->succession.awaits_start() && scheduler.instances_of(*state_).empty();
  };
  if (!run_until(scheduler, has_ended, timeout)) return std::nullopt;
  return state_->latest->exit_code;
}

int Service::starts() const {
  return state_->succession.starts();
}

void Service::crash() {
  Scheduler& scheduler = scheduler_of(*state_);
  for (Process* instance : scheduler.instances_of(*state_)) {
    scheduler.crash(*instance, "a crash by the test");
    scheduler.reap(*instance);
  }
}

void Service::pause() {
  for (Process* instance : scheduler_of(*state_).instances_of(*state_)) instance->paused = true;
}

void Service::resume() {
  for (Process* instance : scheduler_of(*state_).instances_of(*state_)) instance->paused = false;
}

void Service::start() {
  scheduler_of(*state_).start_instance(state_);
}

bool wait_until(sim::Run& /*run*/, const std::function<bool()>& condition, Duration timeout) {
  Scheduler& scheduler = scheduler_for("wait_until");
  require_test(scheduler, "wait_until");
  return run_until(scheduler, condition, timeout);
}

void settle(sim::Run& run, Duration quiet) {
  Scheduler& scheduler = scheduler_for("settle");
  require_test(scheduler, "settle");
  wt::harness::process::Settling<Scheduler> settling(scheduler, quiet.count(),
                                                     [&] { return unfinished_work(run, scheduler); });
  const std::string problem = settling.settle([&run] { run.heal(); });
  run.expect(problem.empty(), "liveness.service", problem);
}

}  // namespace rdkafka
}  // namespace v1
}  // namespace wavetank
