#include "harness/wasm/server.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "harness/check/client_warnings.h"
#include "harness/core/control/http_rules.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/text/text.h"
#include "harness/host/config/listener_ports.h"
#include "harness/host/config/pulsar_settings.h"
#include "harness/host/config/security_settings.h"
#include "harness/host/gateway/socket_settings.h"

namespace wt::harness::wasm {
namespace {

namespace json = cluster::json;
using json_access::member;
using json_access::number_at;
using json_access::text_at;

constexpr DurationNs kLookInterval_ns = 200 * kMillisecond_ns;

class HostClock final : public WallClock {
 public:
  std::int64_t monotonic_ns() override { return static_cast<std::int64_t>(monotonic_ms() * kMillisecond_ns); }
  TimeNs unix_ns() override { return from_ms(static_cast<std::int64_t>(unix_ms())); }
};
HostClock host_clock;

// The program around the module closes the file when the module ends.
class DescriptorSink final : public JournalSink {
 public:
  DescriptorSink(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}

  Status write(std::span<const std::uint8_t> bytes) override {
    while (!bytes.empty()) {
      const ssize_t written = ::write(descriptor_, bytes.data(), bytes.size());
      if (written < 0)
        return make_status(StatusCode::kUnavailable, "cannot write " + path_ + ": " + std::strerror(errno));
      bytes = bytes.subspan(static_cast<std::size_t>(written));
    }
    return ok_status();
  }

 private:
  const int descriptor_;
  const std::string path_;
};

json::array to_json(const std::vector<std::string>& texts) {
  json::array list(texts.begin(), texts.end());
  return list;
}

json::object describe_tls(const TlsOptions& tls) {
  return {{"certificateFile", tls.certificate_file},
          {"keyFile", tls.key_file},
          {"clientCaFile", tls.client_ca_file},
          {"requestsCertificate", tls.client_auth != ClientAuth::none},
          {"requiresCertificate", tls.client_auth == ClientAuth::required},
          {"names", to_json(tls.names)},
          {"protocols", to_json(tls.protocols)},
          {"cipherSuites", to_json(tls.cipher_suites)}};
}

void send_http(RequestId request, const HttpResponse& response) {
  json::object headers;
  for (const auto& [name, value] : response_headers(response)) headers[name] = value;
  const std::string head = json::serialize(json::object{{"status", response.status}, {"headers", headers}});
  const std::string body = response_body(response);
  send_response(request, head.data(), head.size(), body.data(), body.size());
}

}  // namespace

// --- the start ---

StatusOr<std::unique_ptr<Server>> Server::create(cli::ServeArguments arguments, cli::ServedData data) {
  data.prepare(arguments.session);
  std::optional<cli::Resumption> resumption;
  if (arguments.resume.file.empty()) {
    if (Status settled = settle_pulsar_settings(arguments.session); !settled.ok()) return settled;
    if (Status settled = settle_security(arguments.session); !settled.ok()) return settled;
  } else {
    StatusOr<cli::Resumption> opened = cli::prepare_resumption(arguments.resume, arguments.session);
    if (!opened.ok()) return opened.status();
    resumption = *std::move(opened);
  }
  if (Status valid = validate(arguments.session); !valid.ok()) return valid;
  prepare(arguments.session, host_clock);
  auto created = std::make_unique<Server>(std::move(arguments), std::move(data), std::move(resumption));
  if (Status prepared = created->prepare_run(); !prepared.ok()) return prepared;
  return created;
}

Server::Server(cli::ServeArguments prepared, cli::ServedData data, std::optional<cli::Resumption> resumption)
    : arguments_(std::move(prepared)),
      data_(std::move(data)),
      resumption_(std::move(resumption)),
      simulated_(simulated_options(options_)),
      connections_(simulated_.streams(), sockets_.max_backlog_bytes) {}

Status Server::prepare_run() {
  simulated_.kernel().warnings().observe(
      [](const Warning& warning) { cli::complain("warning: " + printable(warning.message)); });
  if (Status opened = open_recording(); !opened.ok()) return opened;
  if (Status taken = take_sockets(options_, simulated_, sockets_); !taken.ok()) return taken;
  for (const std::string& note : listener_notes(options_, simulated_, sockets_))
    cli::complain("warning: " + printable(note));
  if (Status configured = configure_runner(options_, simulated_, sockets_); !configured.ok())
    return configured;
  const std::optional<TlsOptions> tls = tls_of(options_, sockets_);
  if (tls) {
    StatusOr<PrincipalRules> principals = PrincipalRules::parse(tls->principal_rules);
    if (!principals.ok()) return principals.status();
    principals_ = std::move(*principals);
  }
  ask_for_sockets(tls);
  return ok_status();
}

Status Server::open_recording() {
  const RecordingOptions& recording = options_.recording;
  const RecorderOptions recorder{.limit_bytes = recording.limit_bytes};
  if (recording.where == RecordingOptions::Where::memory) {
    recorded_ = std::make_shared<MemorySink::Buffer>();
    recorder_ = std::make_unique<Recorder>(std::make_unique<MemorySink>(recorded_), recorder);
  } else if (recording.where == RecordingOptions::Where::file) {
    if (Status allowed = check_replacement(recording.path, FileKind::recording); !allowed.ok())
      return make_status(StatusCode::kUnavailable,
                         "cannot record to " + recording.path + ": " + std::string(message_of(allowed)));
    // A recording holds records.
    const int descriptor = ::open(recording.path.c_str(), O_WRONLY | O_CREAT, 0600);
    if (descriptor < 0 && errno == EBUSY)
      return make_status(StatusCode::kUnavailable,
                         absl::StrCat("cannot record to ", recording.path,
                                      ": another run is writing it; if none is, remove the file '",
                                      recording.path, ".wavetank-lock'"));
    if (descriptor < 0)
      return make_status(StatusCode::kUnavailable,
                         "cannot create " + recording.path + ": " + std::strerror(errno));
    recorder_ =
        std::make_unique<Recorder>(std::make_unique<DescriptorSink>(descriptor, recording.path), recorder);
  }
  return ok_status();
}

void Server::ask_for_sockets(const std::optional<TlsOptions>& tls) {
  json::array listeners;
  for (std::size_t index = 0, count = simulated_.listeners().size(); index < count; ++index) {
    const ListenerOptions socket = socket_of(sockets_, index);
    listeners.push_back(json::object{
        {"host", socket.host}, {"port", socket.port}, {"tls", socket.tls}, {"mayMove", socket.may_move}});
  }
  notify("listen", {{"listeners", std::move(listeners)},
                    {"control", json::object{{"host", control_host(options_, arguments_.has_control_port)},
                                             {"port", arguments_.control_port}}},
                    {"tls", tls ? json::value(describe_tls(*tls)) : json::value()},
                    {"maxConnections", std::max(sockets_.max_connections, options_.cluster.max_connections)},
                    {"exitWithParent", arguments_.exit_with_parent}});
}

template <class Result, class Operation>
Result Server::complete(Operation operation) {
  std::optional<Result> result;
  operation([&result](Result value) { result = std::move(value); });
  for (runner_->turn(); !result; runner_->turn())
    sleep_on_host(static_cast<double>(runner_->prepare_sleep(kLookInterval_ns)) / kMillisecond_ns);
  return *std::move(result);
}

ExecuteCommand Server::executor() {
  return [this](std::string request) {
    return complete<std::string>([&](auto done) { core_->execute_at_start(std::move(request), done); });
  };
}

Status Server::start(const json::object& opened) {
  opened_ = opened;
  runner_.emplace(simulated_, sockets_, static_cast<Host&>(*this), host_clock, recorder_.get());
  core_.emplace(options_, simulated_, *runner_);
  Status status = runner_->start();
  if (status.ok() && !options_.cluster.start_stopped && !resumption_)
    status = complete<Status>([this](auto done) { core_->wait_until_ready(done); });
  if (!status.ok()) return status;
  // The timeline begins here, so that it has the topics, or the recorded run.
  backend_.emplace(
      *core_, json::serialize(addresses()), [this] { return client_warnings(); },
      [this](const std::string& name) { return recording_to_keep(name); });
  if (resumption_) backend_->core().timeline().follow_requests();
  status = resumption_ ? cli::resume(*core_, host_clock, *std::exchange(resumption_, std::nullopt))
                       : data_.fill(
                             executor(), [this](const auto& work) { work(*core_); }, arguments_.topics);
  if (!status.ok()) return status;
  runner_->turn();  // It closes the ports of the brokers that are down.
  return announce();
}

StatusOr<ListenerAddress> Server::open_listener(std::size_t index, const ListenerSpec& listener) {
  const json::array& ports = json_access::items(member(opened_, "ports"));
  if (index >= ports.size())
    return make_status(StatusCode::kUnavailable, "No port is open for the listener " + listener.name + ".");
  return advertised_address(socket_of(sockets_, index), listener, ports[index].to_number<std::uint16_t>());
}

bool Server::set_listening(std::size_t index, bool listening) {
  set_port_listening(index, listening);
  return true;
}

json::object Server::addresses() const {
  json::object out = describe_addresses(simulated_, options_.cluster, runner_->addresses());
  if (const std::string ca = text_at(opened_, "tls_ca"); !ca.empty()) out["tls_ca"] = ca;
  return out;
}

std::string Server::advertised_host() const {
  return options_.advertise.substr(0, options_.advertise.rfind(':'));
}

Status Server::announce() {
  is_ready_ = true;
  look(false);  // With --follow, the timeline has the requests from now on.
  if (options_.cluster.replicated) cli::complain(absl::StrCat("note: ", kPulsarIsClosed));
  const std::string host = control_host(options_, arguments_.has_control_port);
  const bool is_advertised = host == options_.listen && !options_.advertise.empty();
  const std::string url = absl::StrCat("http://", is_advertised ? advertised_host() : host, ":",
                                       number_at(opened_, "control_port"));
  const std::string line = cli::ready_line(addresses(), options_, url, text_at(opened_, "tls_client"));
  if (Status written = cli::write_ready_file(arguments_.ready_file, line); !written.ok()) return written;
  notify("ready", {{"line", line},
                   {"privateLine",
                    arguments_.exit_with_parent ? cli::with_login(line, options_.cluster.security) : line},
                   {"keepsData", !arguments_.data.file.empty()},
                   {"command", to_json(arguments_.command)}});
  return ok_status();
}

// --- turns ---

DurationNs Server::turn() {
  runner_->turn();
  if (is_ready_ && host_clock.monotonic_ns() >= next_look_wall_ns_) look(false);
  if (data_.has_failed() && !std::exchange(has_asked_for_stop_, true)) notify("failed", {});
  const bool is_saving = is_ready_ && data_.save_changes();
  const bool is_busy =
      (connections_.has_input() && !simulated_.kernel().finding()) || (is_ready_ && !requests_.empty());
  return runner_->prepare_sleep(is_busy ? 0 : is_saving ? kMillisecond_ns : kLookInterval_ns);
}

void Server::look(bool is_last) {
  next_look_wall_ns_ = host_clock.monotonic_ns() + kLookInterval_ns;
  cli::Problems problems = cli::problems_of(simulated_);
  if (options_.recording.where == RecordingOptions::Where::file) problems.recording = recorder_->status();
  teller_.tell(problems);
  if (arguments_.follow && backend_) std::fputs(backend_->core().new_lines(is_last).c_str(), stderr);
}

void Server::handle_last_requests() {
  runner_->end_advance();
  runner_->turn();  // It delivers what has come during that advance.
  const std::int64_t deadline_ns = host_clock.monotonic_ns() + cli::kLongestDrain_ns;
  while (host_clock.monotonic_ns() < deadline_ns) {
    if (backlog_.needs_rules_removed()) executor()(cli::kRemoveRules);
    const DurationNs step_ns = backlog_.next_drain_step_ns();
    if (step_ns == 0 || !complete<Status>([&](auto done) { core_->advance(step_ns, false, done); }).ok())
      break;
  }
}

int Server::stop() {
  if (!is_ready_) return 0;
  const bool saves_data = !arguments_.data.file.empty();
  if (saves_data && !data_.has_failed()) handle_last_requests();
  if (const std::string warning = backlog_.warning(saves_data); !warning.empty()) cli::complain(warning);
  const Status saved = data_.save(executor());
  runner_->finish();
  connections_.close_all();
  for (const auto& [id, request] : std::exchange(requests_, {}))
    send_http(id, error_response(503, "stopped", "The control API is ending."));
  look(true);
  const int code = cli::has_ended_well(simulated_.kernel()) ? 0 : 1;
  return saved.ok() ? code : cli::complain(printable(message_of(saved)), kExitDamaged);
}

// --- clients ---

void Server::accept(const json::object& peer) {
  Connections::Arrival arrival{number_at<SocketId>(peer, "socket"), number_at<std::size_t>(peer, "listener"),
                               text_at(peer, "host"), std::nullopt};
  if (arrival.peer_host == "127.0.0.1") arrival.peer_host.clear();
  const std::string subject = text_at(peer, "subject");
  if (!subject.empty())
    arrival.principal = runner_->is_kafka(arrival.listener) ? principals_.map(subject) : subject;
  const bool is_unmapped = !subject.empty() && !arrival.principal;
  if (is_unmapped || simulated_.kernel().finding()) return send_bytes(arrival.socket, nullptr, 0, kReset);
  connections_.arrive(std::move(arrival));
}

void Server::refuse_tls(std::size_t listener, const std::string& why) {
  constexpr std::size_t kMostTold = 10'000;
  if (++tls_failures_ <= kMostTold) cli::complain(cli::tls_complaint(simulated_, listener, why));
}

// --- the control API ---

void Server::request(const json::object& head, std::string body) {
  const auto id = number_at<RequestId>(head, "id");
  const auto header = [&head](const char* name) { return text_at(member(head, "headers"), name); };
  if (const std::optional<HttpResponse> refusal = refuse_foreign_page(
          {header("host"), header("origin"), header("sec-fetch-site"), header("sec-fetch-mode")},
          advertised_host()))
    return send_http(id, *refusal);
  const auto has_gone = unanswered_[id] = std::make_shared<std::atomic<bool>>(false);
  requests_.emplace_back(
      id, HttpRequest{text_at(head, "method"), text_at(head, "target"), std::move(body), has_gone});
}

void Server::abandon(RequestId request) {
  if (const auto found = unanswered_.find(request); found != unanswered_.end()) found->second->store(true);
}

void Server::run_calls() {
  if (!is_ready_) return;
  for (const auto& [id, request] : std::exchange(requests_, {})) {
    serve(request, *backend_, [this, answered = id](const HttpResponse& response) {
      unanswered_.erase(answered);
      send_http(answered, response);
    });
  }
}

// The module cannot list or create folders, so the host's recordings.js turns this into the response.
std::string Server::recording_to_keep(const std::string& name) {
  if (recorder_ == nullptr) return cluster::error_answer("not_found", "This cluster is not recorded.");
  const std::string ending = recorder_->ending_for_copy();
  json::object snapshot{{"name", name},
                        {"path", options_.recording.path},
                        {"problem", std::string(message_of(recorder_->status()))}};
  if (recorded_) snapshot["base64"] = absl::Base64Escape(std::string(recorded_->copy().text()) + ending);
  json::object fields;
  fields["recording_to_keep"] = std::move(snapshot);
  return cluster::ok_answer(fields);
}

std::string Server::client_warnings() {
  if (recorder_ == nullptr) return "";
  const bool is_complete = core_->flush_recording().ok();
  return warnings_paragraph(options_.recording, recorded_ ? recorded_->copy() : Slice(), is_complete);
}

}  // namespace wt::harness::wasm
