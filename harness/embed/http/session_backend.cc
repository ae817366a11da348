#include "harness/embed/http/session_backend.h"

#include <future>

#include "harness/check/client_warnings.h"
#include "harness/host/session/recording_snapshot.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {
namespace {

// It replays the recording, so it must not run on the driver's thread.
std::string client_warnings(Session& session) {
  if (session.recording().where == RecordingOptions::Where::off) return "";
  const bool is_complete = session.flush_recording().ok();
  return warnings_paragraph(session.recording(), session.recorded(kMostChecked_bytes + 1), is_complete);
}

}  // namespace

SessionBackend::SessionBackend(Session& session) : session_(session) {
  (void)session_.driver().call([this] { core_ = std::make_unique<CoreBackend>(session_.core()); });
}

SessionBackend::~SessionBackend() {
  // After the session's end nobody else is there.
  if (!session_.driver().call([this] { core_.reset(); }).ok()) core_.reset();
}

std::string SessionBackend::call(const std::function<std::string()>& work) {
  return answer_or_error(session_.driver().call(work));
}

void SessionBackend::begin(Driver::Operation<StatusOr<std::string>> operation, Callback<std::string> done) {
  session_.driver().begin<StatusOr<std::string>>(
      std::move(operation),
      [done = std::move(done)](StatusOr<std::string> answer) { done(answer_or_error(std::move(answer))); });
}

void SessionBackend::execute(std::string request, Callback<std::string> done) {
  begin([this, request = std::move(request)](auto reply) { core_->execute(request, std::move(reply)); },
        std::move(done));
}

void SessionBackend::query(std::string request, Callback<std::string> done) {
  begin([this, request = std::move(request)](auto reply) { session_.begin_query(request, std::move(reply)); },
        std::move(done));
}

void SessionBackend::advance(DurationNs by_ns, bool silence_counts, Callback<std::string> done) {
  begin(
      [this, by_ns, silence_counts](auto reply) { core_->advance(by_ns, silence_counts, std::move(reply)); },
      std::move(done));
}

std::string SessionBackend::end_advance() {
  return call([this] { return core_->end_advance(); });
}

void SessionBackend::wait_rule(const RuleWait& wait, Callback<std::string> done) {
  begin([this, wait](auto reply) { core_->wait_rule(wait, std::move(reply)); }, std::move(done));
}

void SessionBackend::wait_state(const StateWait& wait, Callback<std::string> done) {
  begin([this, wait](auto reply) { core_->wait_state(wait, std::move(reply)); }, std::move(done));
}

std::string SessionBackend::overview(std::uint64_t after) {
  return call([this, after] { return core_->overview(after); });
}

std::string SessionBackend::flush_recording() {
  return call([this] { return core_->flush_recording(); });
}

std::string SessionBackend::check_options(const std::vector<std::string>& arguments) {
  return call([&] { return core_->check_options(arguments); });
}

std::string SessionBackend::keep_recording(const std::string& name) {
  return keep_snapshot(snapshot_of(session_), name);
}

std::string SessionBackend::addresses() {
  return cluster::json::serialize(describe_addresses(session_));
}

std::string SessionBackend::story() {
  if (core_ == nullptr) return "The session has ended.\n";
  const StatusOr<std::string> text = session_.driver().call([this] { return core_->story(); });
  return text.ok() ? *text + client_warnings(session_) : std::string(message_of(text.status())) + "\n";
}

StatusOr<std::vector<diagnosis::Trouble>> SessionBackend::troubles() {
  return session_.driver().call([this] {
    core_->timeline().give_up_lost();
    return core_->timeline().all_troubles(diagnosis::kAtTheEnd);
  });
}

void SessionBackend::follow(const std::function<void(std::string)>& told) {
  if (core_ == nullptr) return;
  if (!session_.driver().post([this, told] { told(core_->new_lines(false)); })) told(core_->new_lines(true));
}

void SessionBackend::follow_requests() {
  (void)session_.driver().call([this] { core_->timeline().follow_requests(); });
}

Status SessionBackend::advance_listed(DurationNs by_ns, bool silence_counts) {
  return session_.driver().complete<Status>(
      [&](auto done) { core_->advance_listed(by_ns, silence_counts, std::move(done)); });
}

HttpResponse serve(const HttpRequest& request, ControlBackend& backend) {
  const auto response = std::make_shared<std::promise<HttpResponse>>();
  std::future<HttpResponse> future = response->get_future();
  serve(request, backend, [response](HttpResponse answer) { response->set_value(std::move(answer)); });
  return future.get();
}

}  // namespace wt::harness
