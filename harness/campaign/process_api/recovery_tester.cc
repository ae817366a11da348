#include "harness/campaign/process_api/recovery_tester.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <algorithm>

#include "harness/campaign/process_api/supervised_processes.h"
#include "harness/campaign/run_port.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/process/supervisor/spawn.h"
#include "sim/cluster/subscriptions.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

using search::Sign;
using wt::harness::process::Call;
using wt::harness::process::RunLength;

// As in Process::settle.
constexpr wt::DurationNs kRecoveryQuiet_ns = 10 * wt::kSecond_ns;
// Each stale connection of a pool may fail one call.
constexpr wt::DurationNs kCallPause_ns = 3 * wt::kSecond_ns;
constexpr wt::DurationNs kLook_ns = 250 * wt::kMillisecond_ns;
constexpr int kServerErrors = 5;

bool has_response(const std::set<Sign>& signs) {
  return !signs.empty() && signs.begin()->kind == Sign::Kind::response;
}

json::value response_to(RunImpl& run, const json::object& command) {
  return search::parse_or_null(
      detail::ClusterImpl::of(run.cluster()).session().execute(json::serialize(command)));
}

// Returns the last record or Pulsar entry of each partition, as a line of a dump for the partition's end.
// Only a dump has an entry with its schema version.
std::vector<json::object> last_lines_of(RunImpl& run, const std::vector<std::string>& topics) {
  std::vector<json::object> copies;
  std::string last;
  std::int64_t end_offset = 0;
  for (json::object request{{"do", "dump"}, {"topics", search::to_array(topics)}};;) {
    const json::value page = response_to(run, request);
    const std::string data = search::text_at(page, "data");
    for (const absl::string_view line : absl::StrSplit(data, '\n', absl::SkipEmpty())) {
      const auto has_type = [text = std::string_view(line.data(), line.size())](const char* type) {
        return text.starts_with(absl::StrCat(R"({"type":")", type, "\""));
      };
      if (has_type("record") || has_type("pulsar_entry")) {
        last.assign(line.data(), line.size());
        continue;
      }
      if (!last.empty())
        copies.emplace_back(search::parse_or_null(std::exchange(last, {})).as_object())["offset"] =
            end_offset;
      if (has_type("partition"))
        end_offset = search::number_at(search::parse_or_null(std::string(line)), "end_offset");
    }
    if (!search::member(page, "transfer").is_number()) return copies;
    request = {{"do", "dump"}, {"transfer", search::member(page, "transfer")}};
  }
}

}  // namespace

RecoveryTester::RecoveryTester(RunImpl& run, const search::RecoveryTest& test,
                               const std::optional<search::TestRun>& test_run)
    : run_(run), test_(test), supervisor_(*supervisor_of(run)) {
  constexpr std::size_t kMostNames = 8;
  if (!test_run) return;
  for (const Call& call : test_run->calls) {
    if (call.request.empty() || call.is_safe() || wt::harness::process::is_ephemeral_port(call.port))
      continue;
    if (calls_.size() < kMostNames || calls_.contains(call.name)) calls_[call.name].push_back(&call);
  }
}

RecoveryTester::~RecoveryTester() {
  supervisor_.network().remove(caller_);
}

std::set<Sign> RecoveryTester::learn() {
  attempt(kRecoveryQuiet_ns);
  for (const auto& [name, calls] : calls_) {
    if (gets_response(*calls.back())) signs_.insert({Sign::Kind::response_to_retry, "", name});
  }
  return signs_;
}

// A circuit breaker may turn the first input away, and close only when more arrives.
std::optional<Sign> RecoveryTester::find_missing_sign() {
  for (int attempts = 0; attempts < 2 && !has_all_signs(); ++attempts) {
    if (!attempt(RunLength::kLongestPause_ns)) return std::nullopt;
  }
  if (has_all_signs()) return retry_failed_calls();
  return *std::ranges::find_if(*test_.signs, [this](const Sign& one) { return !signs_.contains(one); });
}

// The repeated call may be a login, or a copy that the front drops. A call that has failed is work to be
// done.
std::optional<Sign> RecoveryTester::retry_failed_calls() {
  std::vector<const Call*> failed;
  for (const auto& [name, calls] : calls_) {
    const int status = calls.back()->status;
    if (test_.retriable.contains(name) && (status == 0 || status / 100 == kServerErrors))
      failed.push_back(calls.back());
  }
  if (failed.empty()) return std::nullopt;
  const Call& first = *failed.front();
  events_.push_back({run_.elapsed_ns(), "the test's failed call " + first.text() + " is retried"});
  detail::RunPort& port = run_.port();
  const wt::TimeNs end_ns = port.now_ns() + 2 * RunLength::kLongestPause_ns;
  // One call may depend on another, so any response will do.
  while (port.now_ns() < end_ns && !port.failed()) {
    if (std::ranges::any_of(failed, [this](const Call* call) { return gets_response(*call); }))
      return std::nullopt;
    if (!port.failed()) port.sleep_until(port.now_ns() + kCallPause_ns);
  }
  return Sign{Sign::Kind::response_to_retry, "", first.name};
}

// A server error is no response.
bool RecoveryTester::gets_response(const Call& call) {
  const wt::harness::process::OneProcessor processor;
  detail::RunPort& port = run_.port();
  if (port.failed()) return false;
  call_front(call);
  const wt::TimeNs end_ns = port.now_ns() + RunLength::kLongestPause_ns;
  while (status_of_call() == 0 && port.now_ns() < end_ns && !port.failed())
    port.sleep_until(port.now_ns() + kLook_ns);
  return status_of_call() != 0 && status_of_call() / 100 < kServerErrors;
}

// A front may rightly answer otherwise than without faults, such as with 404 after an earlier call has
// failed. It is alive then, and nothing says which effects are expected.
bool RecoveryTester::has_all_signs() const {
  if (!test_.signs) return false;
  const bool has_other_response = has_response(signs_) && !test_.signs->contains(*signs_.begin());
  return std::ranges::includes(signs_, *test_.signs) || (has_other_response && has_response(*test_.signs));
}

// Returns false if the cluster has not taken the input.
bool RecoveryTester::attempt(wt::DurationNs patience_ns) {
  const wt::harness::process::OneProcessor processor;
  detail::RunPort& port = run_.port();
  RunLength& length = supervisor_.length();
  copies_.clear();
  const Counts before = counts();
  if (!load_copies()) return false;
  supervisor_.note_activity();
  const wt::TimeNs began_ns = port.now_ns();
  if (test_.call) {
    if (events_.empty() || !copies_.empty())
      events_.push_back({run_.elapsed_ns(), test_.call->name + " is called again"});
    call_front(*test_.call);
  }
  for (wt::TimeNs called_ns = began_ns; !port.failed();) {
    port.sleep_until(port.now_ns() + kLook_ns);
    note_signs(before);
    const wt::TimeNs now_ns = port.now_ns();
    const bool is_busy = now_ns - length.last_activity_ns() < patience_ns || supervisor_.is_lingering() ||
                         !supervisor_.unfinished_work().empty();
    if (has_all_signs() || !is_busy || now_ns - began_ns > patience_ns + RunLength::kHorizon_ns) break;
    if (test_.call && test_.signs && has_response(*test_.signs) && status_of_call() / 100 == kServerErrors &&
        now_ns - called_ns >= kCallPause_ns) {
      called_ns = now_ns;
      call_front(*test_.call);
    }
  }
  return true;
}

bool RecoveryTester::load_copies() {
  std::vector<std::string> topics = run_.cluster().topics();
  std::erase_if(topics,
                [this](const std::string& one) { return std::ranges::count(test_.inputs, one) == 0; });
  if (topics.size() < test_.inputs.size()) return false;
  if (topics.empty()) return true;
  std::string data;
  for (json::object& line : last_lines_of(run_, topics)) {
    const json::value copy = std::move(line);
    const auto partition = static_cast<int>(search::number_at(copy, "partition"));
    copies_[{search::text_at(copy, "topic"), partition}] = search::number_at(copy, "offset");
    data += json::serialize(copy) + "\n";
  }
  // Under a fault, a service may have written less into a partition than without.
  const auto has_copy = [this](const Sign& sign) {
    return sign.kind != Sign::Kind::commit || std::ranges::any_of(copies_, [&sign](const auto& copy) {
             return absl::StrCat(copy.first.first, "-", copy.first.second) == sign.subject;
           });
  };
  if (data.empty() || (test_.signs && !std::ranges::all_of(*test_.signs, has_copy))) return false;
  events_.push_back({run_.elapsed_ns(), "each partition of the input gets a copy of its last record"});
  return search::flag_at(response_to(run_, {{"do", "load"}, {"data", data}, {"shift_timestamps", true}}),
                         "ok");
}

void RecoveryTester::call_front(const Call& call) {
  wt::harness::process::Network& network = supervisor_.network();
  network.remove(caller_);
  caller_.arrivals.clear();
  network.calls() = wt::harness::process::CallTap();
  const std::int64_t link = network.connect(caller_, call.port);
  if (link == 0) return;
  network.calls().watch(link);
  network.send_for_test(caller_, link, call.request);
}

// Returns 0 while the call is open. A refusal or a broken connection counts as a server error.
int RecoveryTester::status_of_call() const {
  const std::vector<wt::harness::process::Call>& calls = supervisor_.network().calls().calls();
  const bool is_broken =
      calls.empty() || (calls[0].status == 0 && calls[0].end != wt::harness::process::Call::End::none);
  return is_broken ? kServerErrors * 100 : calls[0].status;
}

void RecoveryTester::add_commits(const wt::harness::process::Instance& instance, Counts& counts) const {
  wt::cluster::Cluster& cluster = detail::ClusterImpl::of(run_.cluster()).session().simulated().cluster();
  const auto sign_of = [&instance](const std::string& topic, int partition) {
    return Sign{Sign::Kind::commit, instance.service_name, absl::StrCat(topic, "-", partition)};
  };
  for (const std::string& id : instance.facts.groups) {
    for (const Group::Offset& one : run_.cluster().group(id).offsets) {
      const auto copy = copies_.find({one.topic, one.partition});
      if (copy != copies_.end() && one.offset > copy->second)
        counts[sign_of(one.topic, one.partition)] = INT64_MAX;
    }
  }
  for (const auto& [topic, name] : instance.facts.subscriptions) {
    const auto views = wt::cluster::subscriptions_of(cluster, topic);
    if (!views || std::ranges::count(test_.inputs, topic) == 0) continue;
    for (const wt::cluster::SubscriptionView& view : *views) {
      // The copy adds to the backlog, so one that is no longer than before shows its acknowledgement.
      if (view.name == name)
        counts[sign_of(topic, view.partition)] =
            (copies_.contains({topic, view.partition}) ? 1 : 0) - view.backlog;
    }
  }
}

RecoveryTester::Counts RecoveryTester::counts() const {
  wt::cluster::Cluster& cluster = detail::ClusterImpl::of(run_.cluster()).session().simulated().cluster();
  Counts counts;
  for (const wt::harness::process::Instance& instance : supervisor_.instances()) {
    if (instance.service->is_test || instance.service->spec.role != wt::harness::process::Role::service)
      continue;
    counts[{Sign::Kind::delivery, instance.service_name}] +=
        static_cast<std::int64_t>(instance.facts.deliveries);
    counts[{Sign::Kind::peer_write, instance.service_name}] +=
        static_cast<std::int64_t>(instance.facts.peer_writes);
    add_commits(instance, counts);
  }
  for (const std::string& topic : test_.outputs) {
    std::int64_t& ends = counts[{Sign::Kind::topic_write, "", topic}];
    for (std::int32_t number = 0; const auto view = cluster.partition(topic, number); ++number)
      ends += view->lso;
  }
  return counts;
}

void RecoveryTester::note_signs(const Counts& before) {
  if (run_.port().failed()) return;
  for (const auto& [sign, count] : counts()) {
    const auto earlier = before.find(sign);
    if (count > (earlier == before.end() ? 0 : earlier->second)) signs_.insert(sign);
  }
  if (const int status_class = test_.call ? status_of_call() / 100 : 0;
      status_class != 0 && status_class < kServerErrors)
    signs_.insert({Sign::Kind::response, "", test_.call->name, status_class});
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
