#include "harness/api/campaign_run.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/api/campaign_assertions.h"
#include "harness/api/cluster_impl.h"
#include "harness/api/run_port.h"
#include "harness/journal/json_access.h"
#include "harness/simulation/campaign_notes.h"
#include "harness/simulation/rule_request.h"
#include "sim/kernel/warnings.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
using wt::harness::json_access::text_of;

namespace {

constexpr std::chrono::minutes kPatience{5};
constexpr std::chrono::milliseconds kLook{100};
// No program has so much to do in one run.
constexpr std::chrono::hours kLongestRun{24 * 7};
constexpr std::uint64_t kMostCallsAtOnce = 20'000;

}  // namespace

RunImpl::RunImpl(const Options& options, std::vector<Fault> faults, SharedProcesses& shared)
    : shared_(shared),
      cluster_(options),
      random_(options.seed),
      faults_(std::move(faults)),
      counters_(faults_.empty() ? counters_of(detail::ClusterImpl::of(cluster_).session().options().cluster)
                                : std::vector<Fault>()),
      began_(cluster_.now()),
      last_call_(began_) {
  detail::ClusterImpl::of(cluster_).is_campaign_run = true;
}

void RunImpl::call_program(const std::function<void(Run&)>& program) {
  Run run(*this);
  try {
    with_assertions(*this, [&] { program(run); });
    count_passes();
  } catch (const Ended&) {
  } catch (const std::exception& thrown) {
    note_failure("exception", thrown.what());
  } catch (...) {
    note_foreign_exception();
  }
}

void RunImpl::note_foreign_exception() {
  const auto recognise = detail::framework_hooks().recognise;
  if (!assertion_ && recognise != nullptr) {
    if (const std::optional<detail::Assertion> found = recognise(std::current_exception())) {
      // A Service has noted the same exception without knowing it.
      if (check_ == "exception" && what_.ends_with("no std::exception.")) check_.clear();
      note_assertion(*found);
    }
  }
  note_failure("exception",
               "The program threw what is no std::exception. If that was an assertion, include "
               "<wavetank/catch2.h> or <wavetank/rapidcheck.h>.");
}

void RunImpl::note_assertion(const detail::Assertion& assertion) {
  if (assertion_) return;
  assertion_ = assertion;
  const std::string text =
      absl::StrJoin(absl::StrSplit(assertion.text, '\n', absl::SkipWhitespace()), "\n  ");
  note_failure(absl::StrCat("assertion at ", assertion.file.substr(assertion.file.rfind('/') + 1), ":",
                            assertion.line),
               absl::StrCat(assertion.file, ":", assertion.line, ": ", text));
}

// Only the end of the run shows that no peer was still to come. The wrong address then explains other
// failures.
void RunImpl::judge_processes() {
  remarks_ = port_->processes()->remarks();
  const auto& unknown = port_->processes()->network().unknown_ports();
  if (unknown.empty() || check_.starts_with("process.")) return;
  what_ = unknown.begin()->second + " connects to 127.0.0.1:" + std::to_string(unknown.begin()->first) +
          ", where nothing in the simulation listens. Run that peer as another Process, or add its port to "
          "outside_ports." +
          (failed() ? " The run then failed as " + check_ + ". " + what_ : "");
  check_ = "process.address";
}

void RunImpl::play(const std::function<void(Run&)>& program) {
  {
    detail::RunPort port(*this);
    port_ = &port;
    call_program(program);
    if (port.processes() != nullptr) judge_processes();
    port_ = nullptr;
  }
  note_hits();
  const wt::Warnings& warnings = detail::ClusterImpl::of(cluster_).session().simulated().kernel().warnings();
  if (warnings.failures() > 0) note_failure("strict", warnings.last_failure());
  if (const std::optional<Finding> found = cluster_.finding()) {
    check_ = found->check;
    what_ = found->message;
  }
}

void RunImpl::note_failure(const std::string& check, const std::string& what) {
  if (failed()) return;
  check_ = check;
  what_ = what;
}

void RunImpl::fail(const std::string& check, const std::string& what) {
  note_failure(check, what);
  throw Ended();
}

bool RunImpl::fault(const std::string& name) {
  const std::uint64_t pass = ++own_passes_[name];
  const bool strikes = std::any_of(faults_.begin(), faults_.end(), [&](const Fault& fault) {
    return fault.action.empty() && fault.point == name && fault.nth == pass;
  });
  if (!strikes) return false;
  struck_.push_back({name, "", pass});
  note_event(kOwnFaultActor, in_words(struck_.back()));
  return true;
}

bool RunImpl::process_fault(const std::string& name, const std::vector<std::string>& sequels) {
  if (healed_) return false;
  std::vector<std::string>& known = process_faults_[name];
  if (sequels.size() > known.size()) known = sequels;
  return fault(name);
}

void RunImpl::note_event(std::string_view who, const std::string& what) {
  events_.push_back({std::string(who), what, cluster_.now()});
}

// --- faults of the cluster ---

bool RunImpl::has_faults() const {
  return std::any_of(faults_.begin(), faults_.end(), [](const Fault& fault) { return fault.nth > 0; });
}

void RunImpl::arm() {
  if (std::exchange(armed_, true)) return;
  for (const Fault& fault : faults_.empty() ? counters_ : faults_) {
    if (fault.action.empty()) continue;  // the program's own
    const auto answer = call(wt::harness::rule_request(rule_of(fault)).value());
    if (!answer) continue;
    const auto rule = answer->at("rule").to_number<std::int64_t>();
    if (faults_.empty()) {
      observers_[site_of(fault)] = rule;
    } else {
      armed_faults_.emplace(rule, fault);
    }
  }
}

// A rule that the program has removed cannot tell any more, and is not reported as unreached.
void RunImpl::note_hits() {
  for (const auto& [rule, fault] : std::exchange(armed_faults_, {})) {
    const json::object answer = ask({{"get", "rule"}, {"rule", rule}});
    const json::value* hits = answer.if_contains("hits");
    if (hits == nullptr || *hits != 0) struck_.push_back(fault);
  }
}

void RunImpl::count_passes() {
  for (const auto& [point, rule] : std::exchange(observers_, {})) {
    const std::string answer = cluster_.query(json::serialize(json::object{{"get", "rule"}, {"rule", rule}}));
    passes_[point] = wt::cluster::parse_answer(answer).at("hits").to_number<std::uint64_t>();
  }
}

void RunImpl::heal() {
  healed_ = true;
  count_passes();
  note_hits();
  cluster_.execute(wt::harness::kHealBeginsNote);
  cluster_.remove_rules();
  cluster_.execute(R"({"do":"heal"})");
  // A member would wait five minutes for the response to a JoinGroup. bring_back() opens the ports again.
  const bool drops_requests = std::any_of(faults_.begin(), faults_.end(), [](const Fault& fault) {
    return fault.point.starts_with("kafka.request.") && fault.action.starts_with("drop_");
  });
  for (const int broker : drops_requests ? cluster_.brokers() : std::vector<int>())
    cluster_.execute(json::serialize(json::object{{"do", "close_port"}, {"broker", broker}}));
  const TimePoint limit = cluster_.now() + kPatience;
  for (;;) {
    bring_back();
    if (is_well()) break;
    if (cluster_.now() >= limit)
      fail("liveness.partition", "Not every partition is well again. " + cluster_.waiting_report());
    cluster_.advance(kLook);
  }
  cluster_.execute(wt::harness::kHealEndsNote);
}

// What runs is left alone: to start it again would be one more fault.
void RunImpl::bring_back() {
  const json::value controllers = ask({{"get", "quorum"}}).at("controllers");
  for (const json::value& one : controllers.as_array()) {
    if (one.at("status") == "running") continue;
    const char* const command = one.at("status") == "paused" ? "resume_controller" : "restart_controller";
    cluster_.execute(json::serialize(json::object{{"do", command}, {"controller", one.at("id")}}));
  }
  const json::value registry = ask({{"get", "registry"}}).at("state");
  if (registry != "running")
    cluster_.execute(registry == "paused" ? R"({"do":"resume_registry"})" : R"({"do":"restart_registry"})");
  const json::object storage = ask({{"get", "storage"}});
  std::int64_t bookie = 0;
  for (const json::value& store : storage.at("stores").as_array()) {
    if (!store.at("name").as_string().starts_with("bookie-")) continue;
    ++bookie;
    if (store.at("status") == "down")
      cluster_.execute(json::serialize(json::object{{"do", "restart_bookie"}, {"bookie", bookie}}));
  }
  for (const int broker : cluster_.brokers()) {
    if (storage.at("log_kind") == "replicated")
      cluster_.execute(json::serialize(json::object{{"do", "set_disk_bytes"}, {"broker", broker}}));
    const BrokerStatus status = cluster_.broker_status(broker);
    if (status == BrokerStatus::paused) cluster_.resume(broker);
    if (status == BrokerStatus::down) cluster_.restart(broker);
    cluster_.execute(json::serialize(json::object{{"do", "open_port"}, {"broker", broker}}));
  }
}

bool RunImpl::is_well() {
  // Before that the controller may not know yet which topics there are.
  if (ask({{"get", "status"}}).at("settled") != true) return false;
  const std::vector<std::string> topics = cluster_.topics();
  return std::all_of(topics.begin(), topics.end(), [this](const std::string& topic) {
    const json::object answer = ask({{"get", "topic"}, {"topic", topic}});
    const json::array& partitions = answer.at("partitions").as_array();
    return std::all_of(partitions.begin(), partitions.end(), [](const json::value& partition) {
      return partition.at("writable") == true &&
             partition.at("lso").as_int64() >= partition.at("leo").as_int64();
    });
  });
}

json::object RunImpl::ask(const json::object& question) {
  return wt::cluster::parse_answer(cluster_.query(json::serialize(question)));
}

// --- clients ---

std::string RunImpl::add_client(const std::string& word, const std::string& wanted, json::object options,
                                std::string& error) {
  arm();
  const std::string stem = wanted.empty() ? "client " + std::to_string(++clients_) : wanted;
  std::string name = stem;
  for (int count = 2; !client_names_.insert(name).second; ++count) name = absl::StrCat(stem, "#", count);
  json::object request{{"do", "add_client"}, {"name", name}};
  request[word] = std::move(options);
  call(request, &error);  // a producer that could not begin is refused whatever it does
  return name;
}

// Also while the run ends with a failure.
void RunImpl::remove_client(const std::string& name) noexcept {
  try {
    cluster_.execute(wt::harness::kClientLeavesNote);
    cluster_.execute(json::serialize(json::object{{"do", "remove_client"}, {"client", name}}));
  } catch (const Error&) {  // the cluster has ended before its client
  }
}

void RunImpl::limit_calls() {
  if (std::uncaught_exceptions() > 0) return;  // it is ending, and its destructors may call
  const TimePoint now = cluster_.now();
  calls_ = std::exchange(last_call_, now) == now ? calls_ + 1 : 0;
  if (calls_ > kMostCallsAtOnce || now - began_ > kLongestRun)
    fail("liveness.program", "The function never returns. " + cluster_.waiting_report());
}

std::optional<json::object> RunImpl::call(const json::object& request, std::string* error_name) {
  limit_calls();
  json::object answer = wt::cluster::parse_answer(cluster_.execute(json::serialize(request)));
  const json::value* error = answer.if_contains("error");
  if (error == nullptr) return answer;
  const std::string code = text_of(error->at("code"));
  const std::string message = text_of(error->at("message"));
  if (code == "timed_out") fail("liveness.client", message + " " + cluster_.waiting_report());
  if (code == "finding") fail(code, message);
  // Kafka's errors have names in capitals; all others are misuse.
  if (code.empty() || code.front() < 'A' || code.front() > 'Z') detail::unwrap(json::serialize(answer));
  if (error_name != nullptr) *error_name = code;
  return std::nullopt;
}

std::optional<json::object> RunImpl::call(const char* word, const std::string& client, std::string& error,
                                          json::object request) {
  request["do"] = word;
  request["client"] = client;
  return call(request, &error);
}

// --- the public faces ---

Cluster& Run::cluster() const {
  impl_.limit_calls();
  return impl_.cluster();
}
Run& Run::named(const std::string& client) {
  if (client.empty()) throw Error(ErrorCode::invalid_argument, "The name of a client cannot be empty.");
  Run& run = impl_.named_run(client);
  run.client_name_ = client;
  return run;
}
bool Run::fault(const std::string& name) {
  return impl_.fault(name);
}
std::uint64_t Run::below(std::uint64_t bound) {
  if (bound == 0) throw Error(ErrorCode::invalid_argument, "There is no number below 0.");
  return impl_.random().below(bound);
}
void Run::heal() {
  impl_.heal();
}
void Run::expect(bool holds, const std::string& check, const std::string& what) {
  if (!holds) impl_.fail(check, what);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
