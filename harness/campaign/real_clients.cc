#include "harness/campaign/real_clients.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <set>
#include <thread>

#include "harness/campaign/campaign_run.h"
#include "harness/campaign/run_tally.h"
#include "harness/check/oracle/known_defects.h"
#include "harness/core/diagnosis/client_defects.h"
#include "harness/core/runner/wall_clock.h"
#include "harness/core/text/text.h"
#include "harness/host/system/test_run.h"
#include "harness/search/assessment.h"
#include "harness/search/fault_injector.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

namespace oracle = wt::harness::oracle;

// An overdue function has this long to end. librdkafka's longest known stall takes ten minutes.
constexpr wt::DurationNs kGrace_ns = 11 * wt::kMinute_ns;

std::set<std::string> new_threads() {
  std::set<std::string> names;
  for (int index = 0; const char* const name = wt::harness::run_link()->thread_name(index); ++index) {
    if (std::string_view(name) != WT_CLUSTER_THREAD) names.insert(name);
  }
  return names;
}

// The cluster's own trace has the names that clients draw once, and ports that change after a thread is left.
std::uint64_t digest_of(const wt::harness::traffic::History& history) {
  std::uint64_t digest = 0;
  const auto add = [&digest](const auto&... parts) {
    digest = wt::fold64(digest, wt::hash_text(absl::StrCat(parts...)));
  };
  for (const auto& request : history.requests)
    add(request.time_ns, request.api, request.connection, request.error);
  for (const auto& record : history.records)
    add(record.at.topic, record.at.partition, record.key.value_or(""), record.value.value_or(""));
  return digest;
}

}  // namespace

RealClients::RealClients(RunImpl& run, wt::harness::traffic::Taps& taps)
    : run_(run),
      session_(detail::ClusterImpl::of(run.cluster()).session()),
      history_(taps.so_far()),
      began_ns_(session_.simulated().kernel().now()) {
  if (run.is_healed()) note_heal();
}

RealClients::~RealClients() {
  stop_flow();
}

void RealClients::begin() {
  wt::harness::Runner& runner = session_.core().runner();
  detail::ClusterImpl::of(run_.cluster()).injector().bound_downtime();
  runner.before_first_client([this] { run_.arm(); });
  runner.add_stepper(*this);
  wt::harness::run_link()->set_date(began_ns_);
  session_.driver().begin_flow();
  is_flowing_ = true;
}

void RealClients::stop_flow() {
  if (!std::exchange(is_flowing_, false) || session_.driver().in_forked_child()) return;
  session_.driver().end_flow();
  session_.core().runner().remove_stepper(*this);
}

// --- the time limit ---

void RealClients::sleep(Duration time) {
  if (time < Duration::zero()) throw Error(ErrorCode::invalid_argument, "Time does not go back.");
  slept_ns_ = wt::saturating_add(slept_ns_, time.count());
  std::this_thread::sleep_for(time);
}

void RealClients::allow_wait(Duration timeout) {
  longest_wait_ns_ = std::max<wt::DurationNs>(longest_wait_ns_, timeout.count());
}

wt::TimeNs RealClients::next_step_ns() const {
  constexpr wt::DurationNs kLongestRun_ns = 7 * wt::kDay_ns;
  if (is_overdue_) return overdue_ns_ + kGrace_ns;
  // A wait without a real timeout must not put the limit off for good.
  const wt::DurationNs wait_ns = longest_wait_ns_ < kLongestRun_ns ? longest_wait_ns_.load() : 0;
  return began_ns_ + wt::harness::run_link()->wait_limit_ns() + wait_ns +
         std::min<wt::DurationNs>(slept_ns_, kLongestRun_ns);
}

// Nothing can unwind a thread inside a client, but most of them return once their connections are broken.
void RealClients::step() {
  const wt::TimeNs now_ns = session_.simulated().kernel().now();
  const std::string sentence =
      absl::StrCat("The function has not returned after ", (now_ns - began_ns_) / wt::kSecond_ns,
                   " s of virtual time (--wait-limit). ");
  if (is_overdue_) {
    const std::string defect = find_stall().defect;
    const std::string cause =
        defect.empty() ? session_.core().waiting_report()
                       : absl::StrCat("A known defect: ", defect, ". ",
                                      wt::harness::diagnosis::client_defect::remedy_of(defect),
                                      " To go on without this fault, name it in Campaign::without.\n");
    std::fprintf(stderr, "wavetank: %s%s", sentence.c_str(), wt::harness::printable_lines(cause).c_str());
    std::fflush(nullptr);
    std::_Exit(EXIT_FAILURE);  // `wavetank test` prints the run's faults.
  }
  overdue_ns_ = now_ns;
  is_overdue_ = true;
  detail::ClusterImpl::of(run_.cluster()).injector().disarm();  // The report would list its rules.
  run_.note_failure("liveness.program", sentence + session_.core().waiting_report());
  stall_ = find_stall();  // What follows may end it.
  std::vector<json::object> commands = search::revivals(session_.simulated().cluster());
  commands.insert(commands.begin(), {json::object{{"do", "remove_rules"}}, json::object{{"do", "heal"}}});
  for (const wt::ConnectionId connection : session_.driver().open_connections())
    commands.push_back({{"do", "reset_connection"}, {"connection", connection}});
  for (const json::object& command : commands) session_.core().runner().execute_now(json::serialize(command));
}

// --- the end ---

void RealClients::note_heal() {
  first_late_request_ = std::min(first_late_request_, history_.requests.size());
}

void RealClients::note_wait(bool has_succeeded) {
  stall_ = has_succeeded ? Stall() : find_stall();
}

void RealClients::note_failure() {
  if (Stall now = find_stall(); !now.defect.empty()) stall_ = std::move(now);
}

// The scheduler runs one thread at a time, so any thread can read the history.
RealClients::Stall RealClients::find_stall() const {
  constexpr wt::DurationNs kBlocked_ns = 20 * wt::kSecond_ns;
  // The cluster's clock has whole milliseconds.
  const wt::TimeNs now_ns =
      wt::harness::system_wall_clock().unix_ns() - run_.epoch_ns() - 2 * wt::kMillisecond_ns;
  std::vector<wt::TimeNs> blocked_since_ns;
  wt::DurationNs wait_ns = 0;
  for (int index = 0; (wait_ns = wt::harness::run_link()->time_in_librdkafka_ns(index)) >= 0; ++index) {
    if (wait_ns >= kBlocked_ns) blocked_since_ns.push_back(now_ns - wait_ns);
  }
  return {oracle::known_stall_in_function(history_, search::facts_of(run_.script().trial), blocked_since_ns),
          history_.commits.size()};
}

// A connection without a request of either protocol may belong to a pool of HTTP connections.
std::string RealClients::open_clients() const {
  const std::vector<wt::ConnectionId> open = session_.driver().open_connections();
  std::set<std::string> names;
  for (auto request = history_.requests.begin(); !open.empty() && request != history_.requests.end();
       ++request) {
    const auto software = history_.software.find(request->connection);
    if (software == history_.software.end() || !std::ranges::binary_search(open, request->connection))
      continue;
    names.insert(request->pulsar ? software->second
                                 : "'" + request->client_id + "' (" + software->second + ")");
  }
  return wt::harness::printable(absl::StrJoin(names, ", "));
}

// A client may close in the background.
void RealClients::await_leftovers() {
  constexpr std::chrono::milliseconds kLongestClosing(5'000);
  for (std::chrono::milliseconds pause(1); pause < kLongestClosing; pause *= 2) {
    if (new_threads().empty() &&
        session_.driver().call([this] { return open_clients(); }).value_or("").empty())
      return;
    std::this_thread::sleep_for(pause);
  }
}

void RealClients::end(search::Played& played) {
  await_leftovers();
  stop_flow();
  played.has_real_clients = true;
  played.remarks.trace = digest_of(history_);
  for (std::size_t i = 0; run_.script().counts_passes && i < history_.requests.size(); ++i)
    ++(i < first_late_request_ ? played.early_requests : played.late_requests)[history_.requests[i].api];
  if (run_.failed()) {
    const std::string loss = oracle::describe_known_loss(history_, search::facts_of(run_.script().trial));
    if (!loss.empty()) return run_.explain_failure(loss);
    // A client that has committed since then was not stalled for good.
    if (is_overdue_ || history_.commits.size() == stall_.commits) played.known_stall = stall_.defect;
    return;
  }
  if (const std::string loss = oracle::describe_committed_loss(history_); !loss.empty())
    return run_.note_failure("client.lost_record", loss);
  if (const std::string clients = open_clients(); !clients.empty())
    return run_.note_failure("client.outlives_run",
                             "The function has returned without closing " + clients +
                                 ". Create and destroy each client inside the function.");
  if (const std::set<std::string> threads = new_threads(); !threads.empty())
    played.remarks.notes.insert(
        absl::StrCat(std::string(kLeftThreadsNote), absl::StrJoin(threads, ", "), "."));
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
