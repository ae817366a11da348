// Cluster of the public interface.
#include <cstdio>

#include "harness/check/traffic/json_access.h"
#include "harness/core/control/counterparts.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/replay_session.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/embed/api/display.h"
#include "harness/embed/api/failure_recordings.h"
#include "harness/search/test_folder.h"
#include "sim/cluster/json_fields.h"
#include "sim/cluster/topic_names.h"
#include "sim/cluster/whole_lists.h"

namespace wavetank {
inline namespace v1 {

namespace json = wt::cluster::json;

using wt::harness::json_access::text_at;

namespace {

json::object call(std::string_view name) {
  json::object request;
  request["do"] = json::string(name.data(), name.size());
  return request;
}

json::object on_broker(std::string_view name, int broker) {
  json::object request = call(name);
  request["broker"] = broker;
  return request;
}

[[noreturn]] void no_broker(int id) {
  throw Error(ErrorCode::not_found, "There is no broker " + std::to_string(id) + ".");
}

std::string url_or_warning(detail::ClusterImpl& cluster, const std::string& method, std::string url) {
  if (detail::RunHooks* const run = cluster.run) run->admit_real_clients();
  if (!url.empty()) return url;
  cluster.warn(
      wt::WarningKind::absent_address, method,
      method + "() is empty, because " +
          (cluster.session().bootstrap().empty() ? "a cluster in virtual time has no sockets."
                                                 : "the replicated log keeps Pulsar's ports closed."));
  return url;
}

void check_recording(const wt::Status& status) {
  if (status.ok()) return;
  const bool none = status.code() == wt::StatusCode::kFailedPrecondition;
  throw Error(none ? ErrorCode::not_found : ErrorCode::incomplete, std::string(wt::message_of(status)));
}

Replay to_replay(const wt::StatusOr<wt::harness::JournalReader>& opened) {
  Replay out;
  if (!opened.ok()) {
    out.text = std::string(wt::message_of(opened.status()));
    return out;
  }
  const wt::StatusOr<wt::harness::ReplayResult> result = wt::harness::replay_session(*opened);
  if (!result.ok()) {
    out.text = std::string(wt::message_of(result.status()));
    return out;
  }
  out.equal = result->equal && !result->is_damaged;
  out.complete = result->complete;
  out.hash = result->trace_hash;
  out.events = result->steps;
  out.text = result->difference ? result->difference->text : result->problem;
  if (out.text.empty()) out.text = result->finding;
  if (result->exact && !result->made_by.empty())
    out.text += (out.text.empty() ? "" : "; ") + wt::harness::other_release_notice(*result);
  // A cut between two frames looks like the recording of a running cluster, for which programs assert
  // `equal`.
  if (out.equal && !out.complete)
    std::fprintf(stderr,
                 "wavetank: note: Only a part of the run was replayed, because %s. Replay::ok() is false.\n",
                 result->problem.c_str());
  return out;
}

}  // namespace

Cluster::Cluster(const Options& options) : impl_(std::make_shared<detail::ClusterImpl>(options)) {
  detail::watch_recording(*impl_);
}
Cluster::Cluster(const Options& options, TimePoint start)
    : impl_(std::make_shared<detail::ClusterImpl>(options, start)) {
  detail::watch_recording(*impl_);
}
// Whoever is in a call of another thread gets Error{stopped} now, and holds what is behind the cluster until
// it is out.
Cluster::~Cluster() {
  if (impl_->display() != nullptr) impl_->display()->withdraw();
  detail::retire_cluster(*impl_);
}

// --- where clients connect ---

std::string Cluster::kafka_bootstrap() const {
  const auto impl = impl_;
  return url_or_warning(*impl, "kafka_bootstrap", impl->session().bootstrap());
}

std::string Cluster::pulsar_url() const {
  const auto impl = impl_;
  return url_or_warning(*impl, "pulsar_url", impl->session().pulsar_url());
}

std::string Cluster::admin_url() const {
  const auto impl = impl_;
  return url_or_warning(*impl, "admin_url", impl->session().admin_url());
}

std::string Cluster::registry_url() const {
  const auto impl = impl_;
  return url_or_warning(*impl, "registry_url", impl->session().registry_url());
}

std::string Cluster::tls_ca_file() const {
  const auto impl = impl_;
  const wt::harness::TlsFiles* files = impl->session().tls_files();
  return files == nullptr ? std::string() : files->ca();
}

std::string Cluster::tls_client_file() const {
  const auto impl = impl_;
  const wt::harness::TlsFiles* files = impl->session().tls_files();
  return files == nullptr ? std::string() : files->client();
}

std::string Cluster::broker_address(int id) const {
  const auto impl = impl_;
  for (const wt::harness::BrokerAddress& address : impl->session().addresses()) {
    if (address.broker == id) return url_or_warning(*impl_, "broker_address", address.address);
  }
  no_broker(id);
}

std::vector<int> Cluster::brokers() const {
  const auto impl = impl_;
  std::vector<int> ids;
  for (const wt::harness::BrokerAddress& address : impl->session().addresses()) ids.push_back(address.broker);
  return ids;
}

// --- topics ---

void Cluster::create_topic(const std::string& name, const TopicSpec& spec) {
  const auto impl = impl_;
  impl->tell(detail::topic_request(name, spec));
}

void Cluster::delete_topic(const std::string& name) {
  const auto impl = impl_;
  json::object request = call("delete_topic");
  request["name"] = name;
  impl->tell(request);
}

void Cluster::clear(const std::string& topic) {
  const auto impl = impl_;
  json::object request = call("clear_topic");
  request["topic"] = topic;
  impl->tell(request);
}

void Cluster::reset() {
  const auto impl = impl_;
  impl->tell(call("reset"));
  impl->note_reset();
}

void Cluster::any_faults() {
  const auto impl = impl_;
  impl->tell(call("any_faults"));
}

void Cluster::end_faults() {
  const auto impl = impl_;
  wt::harness::search::note_any_unwinding();
  impl->tell(call("end_faults"));
}

std::vector<std::string> Cluster::warnings() const {
  const auto impl = impl_;
  const json::object response = impl->ask("warnings");
  std::vector<std::string> messages;
  for (const json::value& warning : response.at("warnings").as_array())
    messages.emplace_back(wt::cluster::view(warning.at("message").as_string()));
  return messages;
}

void Cluster::check_warnings() const {
  const auto impl = impl_;
  const json::object response = impl->ask("warnings");
  impl->test_end.note_known_failures(wt::harness::json_access::number_at(response, "failures"));
  if (const json::value* const failure = response.if_contains("last_failure"))
    throw Error(ErrorCode::invalid_argument, std::string(wt::cluster::view(failure->as_string())));
}

std::vector<std::string> Cluster::topics() const {
  const auto impl = impl_;
  std::vector<std::string> names;
  const json::object answer = impl->ask("topics");
  for (const json::value& topic : answer.at("topics").as_array())
    names.push_back(text_at(topic.as_object(), "name"));
  return names;
}

Partition Cluster::partition(const std::string& topic, int number) const {
  const auto impl = impl_;
  impl->check_callable(false);
  wt::harness::Session& session = impl->session();
  const auto look = [&] {
    const wt::cluster::Cluster& cluster = session.simulated().cluster();
    return cluster.partition(wt::cluster::resolve_topic(cluster, topic), number);
  };
  const auto view = session.look(R"({"get":"partition"})", look);
  if (!view.ok()) detail::ClusterImpl::raise(view.status());
  if (*view) return detail::to_partition(**view);
  throw Error(ErrorCode::not_found,
              "There is no partition " + std::to_string(number) + " of a topic '" + topic + "'.");
}

// --- groups ---

std::vector<std::string> Cluster::groups() const {
  const auto impl = impl_;
  std::vector<std::string> ids;
  const json::object answer = impl->ask("groups");
  for (const json::value& group : answer.at("groups").as_array()) ids.push_back(text_at(group, "group"));
  return ids;
}

Group Cluster::group(const std::string& id) const {
  const auto impl = impl_;
  impl->check_callable(false);
  wt::harness::Session& session = impl->session();
  wt::Status known;
  const auto group = session.look(R"({"get":"group"})", [&]() -> std::optional<Group> {
    wt::cluster::Cluster& cluster = session.simulated().cluster();
    const auto view = cluster.group(id);
    if (!view) known = wt::cluster::check_group_coordinator(cluster, id);
    if (!view) return std::nullopt;
    return detail::to_group(cluster, *view);
  });
  if (!group.ok()) detail::ClusterImpl::raise(group.status());
  if (*group) return **group;
  detail::ClusterImpl::require_whole_list(known);
  throw Error(ErrorCode::not_found, "There is no group '" + id + "'.");
}

void Cluster::expire_member(const std::string& group, const std::string& member) {
  const auto impl = impl_;
  json::object request = call("expire_member");
  request["group"] = group;
  request["member"] = member;
  impl->tell(request);
}

// --- subscriptions ---

std::vector<Subscription> Cluster::subscriptions(const std::string& topic) const {
  const auto impl = impl_;
  impl->check_callable(false);
  wt::harness::Session& session = impl->session();
  wt::Status whole;
  const auto views = session.look(R"({"get":"subscriptions"})", [&] {
    whole = wt::cluster::check_subscription_list(session.simulated().cluster(), topic);
    return wt::cluster::subscriptions_of(session.simulated().cluster(), topic);
  });
  if (!views.ok()) detail::ClusterImpl::raise(views.status());
  detail::ClusterImpl::require_whole_list(whole);
  if (!*views) throw Error(ErrorCode::not_found, "There is no topic '" + topic + "'.");
  std::vector<Subscription> all;
  for (const wt::cluster::SubscriptionView& view : **views) all.push_back(detail::to_subscription(view));
  return all;
}

// --- transactions ---

std::vector<std::string> Cluster::transactions() const {
  const auto impl = impl_;
  std::vector<std::string> ids;
  const json::object answer = impl->ask("transactions");
  for (const json::value& one : answer.at("transactions").as_array())
    ids.push_back(text_at(one, "transactional_id"));
  return ids;
}

Transaction Cluster::transaction(const std::string& id) const {
  const auto impl = impl_;
  impl->check_callable(false);
  wt::harness::Session& session = impl->session();
  wt::Status known;
  const auto view = session.look(R"({"get":"transaction"})", [&] {
    known = wt::cluster::check_transaction_coordinator(session.simulated().cluster(), id);
    return wt::cluster::find_transaction(session.simulated().cluster(), id);
  });
  if (!view.ok()) detail::ClusterImpl::raise(view.status());
  if (*view) return detail::to_transaction(**view);
  detail::ClusterImpl::require_whole_list(known);
  throw Error(ErrorCode::not_found, "There is no transactional id '" + id + "'.");
}

void Cluster::abort_transaction(const std::string& id) {
  const auto impl = impl_;
  json::object request = call("abort_transaction");
  request["transaction"] = id;
  impl->tell(request);
}

// --- processes ---

void Cluster::crash(int broker) {
  const auto impl = impl_;
  impl->tell(on_broker("crash_broker", broker));
}
void Cluster::stop(int broker) {
  const auto impl = impl_;
  impl->tell(on_broker("stop_broker", broker));
}
void Cluster::restart(int broker) {
  const auto impl = impl_;
  impl->tell(on_broker("restart_broker", broker));
}
void Cluster::pause(int broker) {
  const auto impl = impl_;
  impl->tell(on_broker("pause_broker", broker));
}
void Cluster::resume(int broker) {
  const auto impl = impl_;
  impl->tell(on_broker("resume_broker", broker));
}
void Cluster::crash_controller() {
  const auto impl = impl_;
  impl->tell(call("crash_controller"));
}
void Cluster::restart_controller() {
  const auto impl = impl_;
  impl->tell(call("restart_controller"));
}

BrokerStatus Cluster::broker_status(int broker) const {
  const auto impl = impl_;
  impl->check_callable(false);
  wt::harness::Session& session = impl->session();
  if (!session.simulated().cluster().has_broker(broker)) no_broker(broker);
  const auto status = session.driver().call([&] { return session.simulated().cluster().status(broker); });
  if (!status.ok()) detail::ClusterImpl::raise(status.status());
  return detail::to_status(*status);
}

int Cluster::crash_leader(const std::string& topic, int partition) {
  const auto impl = impl_;
  return impl->tell({{"do", "crash_leader"}, {"topic", topic}, {"partition", partition}})
      .at("broker")
      .to_number<int>();
}

void Cluster::move_leader(const std::string& topic, int partition, int to) {
  const auto impl = impl_;
  json::object request = call("move_leader");
  request["topic"] = topic;
  request["partition"] = partition;
  request["to"] = to;
  impl->tell(request);
}

// --- time ---

TimePoint Cluster::now() const {
  const auto impl = impl_;
  impl->check_callable(true);
  return detail::to_time_point(impl->session().now());
}

void Cluster::advance(Duration by, Silence silence) {
  const auto impl = impl_;
  impl->check_callable(true);
  if (detail::RunHooks* const run = impl->run; run != nullptr && run->pass_time(by)) return;
  const bool counts = silence == Silence::counts;
  const wt::Status moved = impl->display() != nullptr ? impl->display()->advance(by.count(), counts)
                                                      : impl->session().advance(by.count(), counts);
  if (!moved.ok()) detail::ClusterImpl::raise(moved);
}

bool Cluster::end_advance() {
  const auto impl = impl_;
  impl->check_callable(true);
  const wt::Status ended = impl->session().end_advance();
  if (!ended.ok() && ended.code() != wt::StatusCode::kNotFound) detail::ClusterImpl::raise(ended);
  return ended.ok();
}

std::string Cluster::waiting_report() const {
  const auto impl = impl_;
  impl->check_callable(true);
  return impl->session().waiting_report();
}

void Cluster::pump(Duration at_most) {
  const auto impl = impl_;
  impl->check_callable(true);
  if (impl->options().drive != Drive::caller) {
    throw Error(ErrorCode::invalid_argument,
                "pump() is for clusters with Drive::caller; this one has a thread.");
  }
  impl->session().driver().pump(detail::to_duration_ns(at_most));
}

// --- faults ---

RuleBuilder Cluster::on(std::string_view point) {
  const auto impl = impl_;
  return RuleBuilder(impl, point);
}

std::vector<std::string> Cluster::points() const {
  const auto impl = impl_;
  std::vector<std::string> names;
  const json::object answer = impl->ask("points");
  for (const json::value& point : answer.at("points").as_array()) {
    names.emplace_back(wt::cluster::view(point.as_string()));
  }
  return names;
}

void Cluster::remove_rules() {
  const auto impl = impl_;
  impl->tell(call("remove_rules"));
  impl->note_removed_rules();
}

void Cluster::reset_connection(std::uint64_t connection) {
  const auto impl = impl_;
  json::object request = call("reset_connection");
  request["connection"] = connection;
  impl->tell(request);
}

// --- JSON ---

namespace {

// The first condition spares other requests a second parse.
bool is_command(std::string_view request, std::string_view name) {
  return request.find(name) != std::string_view::npos &&
         text_at(wt::harness::traffic::parse_or_null(std::string(request)), "do") == name;
}

}  // namespace

std::string Cluster::execute(std::string_view request) {
  const auto impl = impl_;
  impl->check_callable(true);
  std::string response = impl->session().execute(std::string(request));
  if (is_command(request, "reset") && wt::cluster::is_result(response)) impl->note_reset();
  if (is_command(request, "add_rule") && wt::cluster::is_result(response))
    impl->test_end.add_rule(detail::unwrap(response).at("rule").to_number<std::uint32_t>());
  return wt::harness::with_counterpart(request, std::move(response));
}

std::string Cluster::query(std::string_view request) const {
  const auto impl = impl_;
  impl->check_callable(true);
  return wt::harness::with_counterpart(request, impl->session().query(std::string(request)));
}

// --- what happened ---

std::optional<Finding> Cluster::finding() const {
  const auto impl = impl_;
  impl->check_callable(true);
  return impl->finding(true);
}

std::vector<Refusal> Cluster::refusals() const {
  const auto impl = impl_;
  std::vector<Refusal> refusals;
  const json::object answer = impl->ask("refusals");
  for (const json::value& item : answer.at("refusals").as_array()) {
    const json::object& from = item.as_object();
    Refusal refusal;
    refusal.broker = from.at("broker").to_number<int>();
    refusal.connection = from.at("connection").to_number<std::uint64_t>();
    refusal.why = text_at(from, "why");
    refusal.detail = from.at("detail").to_number<std::int64_t>();
    refusal.time = detail::to_time_point(from.at("time_ns").to_number<std::int64_t>());
    refusals.push_back(std::move(refusal));
  }
  return refusals;
}

std::uint64_t Cluster::trace_hash() const {
  const auto impl = impl_;
  impl->check_callable(true);
  return impl->session().trace_hash();
}

std::string Cluster::recording_path() const {
  const auto impl = impl_;
  const wt::harness::RecordingOptions& recording = impl->session().recording();
  return recording.where == wt::harness::RecordingOptions::Where::file ? recording.path : std::string();
}

std::string Cluster::recording() const {
  const auto impl = impl_;
  impl->check_callable(true);
  (void)impl->session().flush_recording();
  return std::string(impl->session().recorded().text());
}

void Cluster::flush_recording() {
  const auto impl = impl_;
  impl->check_callable(true);
  check_recording(impl->session().flush_recording());
}

void Cluster::stop_recording() {
  const auto impl = impl_;
  impl->check_callable(true);
  impl->has_stopped_recording = true;
  check_recording(impl->session().stop_recording());
}

Replay replay_file(const std::string& path) {
  return to_replay(wt::harness::JournalReader::open_file(path));
}

Replay replay_bytes(std::string_view recording) {
  return to_replay(wt::harness::JournalReader::open(wt::Slice::copy_of(recording)));
}

}  // namespace v1
}  // namespace wavetank
