// `wavetank serve`
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <fstream>
#include <memory>
#include <optional>

#include "harness/cli/child.h"
#include "harness/cli/commands.h"
#include "harness/cli/follow.h"
#include "harness/cli/serve_data.h"
#include "harness/cli/serve_resume.h"
#include "harness/config/client_login.h"
#include "harness/explore/agent.h"
#include "harness/http/http_server.h"
#include "harness/http/session_backend.h"
#include "harness/simulation/controller_listeners.h"
#include "harness/system/shared_clock.h"
#include "harness/timeline/text.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"
#include "sim/formats/token/token.h"
#include "sim/kafka/server/missing.h"
#include "sim/kafka/server/not_built.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;

// A fixture cannot know the users of a JAAS config or a config file, so it gets a login with the ready line.
// It reads that line from a pipe or a socket; a terminal or a log file gets no password.
std::string with_login(const std::string& line, const cluster::SecurityOptions& security) {
  const std::optional<ClientLogin> login = client_login(security);
  struct stat output = {};
  if (!login || ::fstat(STDOUT_FILENO, &output) != 0) return line;
  if (!S_ISFIFO(output.st_mode) && !S_ISSOCK(output.st_mode)) return line;
  if (!is_utf8(line)) return line;
  json::object fields = cluster::parse_answer(line);
  fields["sasl_mechanism"] = login->mechanism;
  fields["sasl_username"] = login->users.front();
  fields["sasl_password"] = security.users.at(login->users.front());
  const std::string longer = json::serialize(fields);
  return is_utf8(longer) ? longer : line;
}

sigset_t ending_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  // Closing the terminal must not cost the data of --data. Under nohup the signal stays ignored.
  struct sigaction hangup = {};
  if (::sigaction(SIGHUP, nullptr, &hangup) == 0 && hangup.sa_handler != SIG_IGN) sigaddset(&signals, SIGHUP);
  return signals;
}

// Returns the signal that has come, or -1.
int wait_a_moment(const sigset_t& signals) {
  const RealTimeWaits real_time;
  const timespec a_moment{0, 200'000'000};
  return sigtimedwait(&signals, nullptr, &a_moment);
}

int complain(std::string_view sentence, int code = 1) {
  std::fprintf(stderr, "wavetank: %.*s\n", static_cast<int>(sentence.size()), sentence.data());
  return code;
}

// Returns the exit code of a start that has failed.
int refuse_start(const Status& status) {
  if (status.code() == StatusCode::kInvalidArgument) return complain(message_of(status), kExitUsage);
  if (status.code() == StatusCode::kDataLoss) return complain(printable(message_of(status)), kExitDamaged);
  return complain(message_of(status), status.code() == StatusCode::kAborted ? kExitDifference : 1);
}

// Each connection takes a descriptor, and the usual limit of 1,024 is there for programs that cannot count
// further.
void raise_descriptor_limit() {
  constexpr rlim_t kMost = 1 << 20;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = std::max(limit.rlim_cur, std::min(limit.rlim_max, kMost));
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

// Whole or not at all, so that whoever waits for the file never reads half of it.
bool write_ready_file(const std::string& path, const std::string& line) {
  const std::string scratch = path + ".new";
  {
    std::ofstream file(scratch, std::ios::trunc);
    file << line << "\n";
    if (!file.flush()) return false;
  }
  return std::rename(scratch.c_str(), path.c_str()) == 0;
}

// Looks now and then whether there is something to tell, without ever waiting for the cluster: it may be in
// the middle of a long jump when the signal to end comes.
class Lookout {
 public:
  explicit Lookout(Session& session) : session_(session) {}

  // Prints what was found, and asks again.
  void look() {
    if (asked_ && !seen_->ready.load()) return;
    if (asked_) tell();
    seen_ = std::make_shared<Seen>();
    asked_ = session_.driver().post([seen = seen_, &session = session_] { take(session, *seen); });
  }
  // After the session has stopped.
  void look_last() {
    seen_ = std::make_shared<Seen>();
    take(session_, *seen_);
    tell();
  }
  bool found_nothing() const noexcept { return !finding_told_; }

 private:
  struct Seen {
    std::optional<Finding> finding;
    Status recording;
    std::map<ConnectionId, std::string> confused;  // clients that speak another protocol than the listener
    std::set<std::string> waited_for;              // by clients, in vain
    std::uint64_t turned_away = 0;
    std::atomic<bool> ready = false;
  };

  // What a client does wrong that speaks another protocol; else empty.
  static std::string sentence_on(const kafka::RefusedRequest& refused, std::int32_t broker) {
    const std::string listener = "listener of broker " + std::to_string(broker);
    if (refused.why == "kafka.refused.tls") return "a client speaks TLS to the plaintext " + listener;
    if (refused.why != "kafka.refused.length") return "";
    // The first four bytes were taken for a length.
    std::string word;
    for (int shift = 24; shift >= 0; shift -= 8) word += static_cast<char>(refused.detail >> shift & 0xFF);
    const bool http = word == "GET " || word == "POST" || word == "PUT " || word == "HEAD" || word == "DELE";
    return http ? "a client speaks HTTP to the Kafka " + listener + "; the control API has a port of its own"
                : "";
  }

  static void take(Session& session, Seen& seen) {
    seen.finding = session.simulated().kernel().finding();
    if (session.recording().where == RecordingOptions::Where::file)
      seen.recording = session.recording_problem();
    seen.turned_away = session.driver().stats().connections_turned_away;
    cluster::Cluster& simulated = session.simulated().cluster();
    for (const std::int32_t id : simulated.broker_ids()) {
      const kafka::KafkaService* const service = simulated.kafka_service(id);
      if (service == nullptr) continue;
      for (const kafka::RefusedRequest& refused : service->refusals()) {
        const std::string sentence = sentence_on(refused, id);
        if (!sentence.empty()) seen.confused[refused.connection] = sentence;
        if (refused.why.starts_with(kafka::kMissing)) seen.waited_for.insert(refused.why);
      }
    }
    for (const TurnedAway& away : session.driver().turned_away()) {
      std::string owner = "broker " + std::to_string(session.simulated().broker_of(away.listener));
      if (session.simulated().is_registry(away.listener)) owner = "the schema registry";
      if (const auto controller = controller_of(session.simulated(), away.listener))
        owner = "controller " + std::to_string(*controller);
      seen.confused[away.connection] =
          away.why == "gateway.refused.plain_text"
              ? "a client speaks plain text to the TLS listener of " + owner
              : "a client failed at the TLS listener of " + owner + " (" + away.why + ")";
    }
    seen.ready.store(true);
  }
  void tell() {
    if (seen_->turned_away > 0 && !std::exchange(crowd_told_, true)) {
      (void)complain("connections are rejected: there are more than 'ulimit -n' or max.connections allows");
    }
    for (const auto& [connection, sentence] : seen_->confused) {
      if (told_.size() < kMostTold && told_.insert(connection).second)
        std::fprintf(stderr, "wavetank: %s\n", sentence.c_str());
    }
    for (const std::string& what : seen_->waited_for) {
      if (waited_for_told_.insert(what).second) std::fprintf(stderr, "wavetank: %s\n", what.c_str());
    }
    if (seen_->finding && !std::exchange(finding_told_, true)) {
      const Finding& found = *seen_->finding;
      std::string text = "an invariant was violated: " + found.check + ": " + found.message;
      if (!found.last_events.empty()) text += "\nthe last events:\n" + found.last_events;
      (void)complain(text);
    }
    if (!seen_->recording.ok() && !std::exchange(recording_told_, true)) {
      (void)complain("the recording is partial: " + std::string(message_of(seen_->recording)));
    }
  }

  Session& session_;
  std::shared_ptr<Seen> seen_;
  bool asked_ = false;
  static constexpr std::size_t kMostTold = 10'000;
  std::set<ConnectionId> told_;
  std::set<std::string> waited_for_told_;
  bool crowd_told_ = false;
  bool finding_told_ = false;
  bool recording_told_ = false;
};

}  // namespace

void block_signals() {
  sigset_t signals = ending_signals();
  sigaddset(&signals, SIGCHLD);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  signal(SIGPIPE, SIG_IGN);
}

bool wait_for_end(Session& session, const std::function<bool()>& over,
                  const std::function<void()>& before_stop) {
  sigset_t signals = ending_signals();
  sigaddset(&signals, SIGCHLD);  // a command has ended: nobody waits for the next look
  Lookout lookout(session);
  for (;;) {
    const int got = wait_a_moment(signals);
    if ((got > 0 && got != SIGCHLD) || (over != nullptr && over())) break;
    lookout.look();  // and goes on after a finding, so that it can be looked at
  }
  if (before_stop != nullptr) before_stop();
  session.stop();  // writes the end of the recording
  lookout.look_last();
  const Warnings& warnings = session.simulated().kernel().warnings();
  if (warnings.failures() > 0) (void)complain(printable(strict_refusal(warnings.last_failure())));
  return lookout.found_nothing() && warnings.failures() == 0;
}

std::string ready_line(Session& session, const std::string& control_url) {
  json::object out = describe_addresses(session);
  out["control"] = control_url;
  if (session.recording().where == RecordingOptions::Where::file) {
    out["recording"] = session.recording().path;
  } else {
    out["recording"] = nullptr;
  }
  // For whoever needs one at once: a token of the first user, who may do everything.
  const auto& users = session.options().cluster.security.users;
  const auto key = users.find(std::string(kTokenPrefix));
  if (key != users.end() && !key->second.starts_with("-----BEGIN")) {
    const broker::Access access = cluster::access(session.options().cluster.security);
    if (!access.users.empty()) out["token"] = make_token(access.users.begin()->first, key->second);
  }
  if (const TlsFiles* files = session.tls_files()) out["tls_client"] = files->client();
  out["seed"] = session.options().cluster.seed;
  return json::serialize(out);
}

std::vector<std::string> addresses_as_variables(const Session& session, const std::string& control_url) {
  std::vector<std::string> variables = explore::address_variables(session);
  variables.push_back("WAVETANK_CONTROL=" + control_url);
  return variables;
}

int serve(const ServeArguments& arguments) {
  if (arguments.skip.is_on) {
    if (const std::optional<int> code =
            restart_on_clock(arguments.skip, arguments.words, arguments.exit_with_parent))
      return *code;
  }
  const int parent = arguments.exit_with_parent ? ::getppid() : 0;
  block_signals();
  // The parent's end must wake wait_for_end() at once, because a shared clock would jump past its next look.
  if (parent != 0) ::prctl(PR_SET_PDEATHSIG, SIGCHLD);
  raise_descriptor_limit();
  SessionOptions options = arguments.session;
  options.spare_descriptors = 64;  // for the control API
  const StatusOr<ServedData> data = ServedData::open(arguments.data);
  if (!data.ok()) return complain(message_of(data.status()), kExitDamaged);
  explore::Agent agent(options);
  std::optional<Resumption> resumption;
  if (!arguments.resume.file.empty()) {
    StatusOr<Resumption> prepared = prepare_resumption(arguments.resume, options);
    if (!prepared.ok()) return refuse_start(prepared.status());
    resumption = *std::move(prepared);
  }
  StatusOr<std::unique_ptr<Session>> started = Session::start(std::move(options));
  if (!started.ok()) return refuse_start(started.status());
  Session& session = **started;
  SessionBackend backend(session);  // Its timeline begins with the topics, or with the recorded run.
  if (resumption) backend.follow_requests();
  const Status filled = resumption ? resume(session, *std::exchange(resumption, std::nullopt))
                                   : data->fill(session, arguments.topics);
  if (!filled.ok()) return refuse_start(filled);
  HttpServerOptions http;
  http.port = arguments.control_port;
  http.host = arguments.session.listen;
  const std::string& told = arguments.session.advertise;
  http.advertised_host = told.substr(0, told.rfind(':'));
  StatusOr<std::unique_ptr<HttpServer>> control = HttpServer::start(backend, http);
  if (!control.ok()) return complain(message_of(control.status()));
  std::string url = (*control)->url();
  if (!told.empty()) url = "http://" + http.advertised_host + ":" + std::to_string((*control)->port());
  const Status attached =
      agent.attach(session, arguments.exit_with_parent, addresses_as_variables(session, url));
  if (!attached.ok()) return complain(message_of(attached));
  Follower follower(backend);
  if (arguments.follow) follower.look();  // before the first client can come
  if (session.options().cluster.replicated) std::fprintf(stderr, "wavetank: note: %s\n", kPulsarIsClosed);
  const std::string line = ready_line(session, url);
  if (!arguments.ready_file.empty() && !write_ready_file(arguments.ready_file, line)) {
    return complain("Cannot write the file '" + arguments.ready_file + "'.");
  }
  std::optional<Child> child;
  if (arguments.command.empty()) {
    const cluster::SecurityOptions& security = session.options().cluster.security;
    std::printf("%s\n", (arguments.exit_with_parent ? with_login(line, security) : line).c_str());
    std::fflush(stdout);
  } else {
    // Standard output is the command's.
    StatusOr<Child> begun = Child::start(arguments.command, addresses_as_variables(session, url));
    if (!begun.ok()) return complain(message_of(begun.status()), kExitNoCommand);
    child = *begun;
  }
  const auto over = [&child, &follower, &arguments, parent] {
    if (arguments.follow) follower.look();
    return (parent != 0 && ::getppid() != parent) || (child && child->exit_code());
  };
  Status saved;
  const bool fine = wait_for_end(session, over, [&] {
    agent.wait_for_ending();
    saved = data->save(session);
  });
  // The session has ended, so calls of the control API wait no more.
  (*control)->stop();
  follower.look_last();
  const int code = child ? child->end() : 0;
  if (!saved.ok()) return complain(printable(message_of(saved)), code != 0 ? code : kExitDamaged);
  return fine ? code : std::max(code, 1);
}

}  // namespace wt::harness::cli
