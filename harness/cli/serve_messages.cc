#include "harness/cli/serve_messages.h"
#include "harness/core/secrets/logins.h"

#include <cstdio>
#include <utility>

#include "harness/core/simulation/controller_listeners.h"
#include "harness/core/text/text.h"
#include "harness/host/config/client_login.h"
#include "harness/host/system/output_file.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"
#include "sim/formats/token/token.h"
#include "sim/kafka/server/missing.h"
#include "sim/kafka/server/not_built.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;

// Says what a client does wrong that speaks another protocol, and is empty for any other refusal.
std::string sentence_on(const kafka::RefusedRequest& refused, std::int32_t broker) {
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

}  // namespace

int complain(std::string_view sentence, int code) {
  std::fprintf(stderr, "wavetank: %.*s\n", static_cast<int>(sentence.size()), sentence.data());
  return code;
}

int refuse_start(const Status& status) {
  if (status.code() == StatusCode::kInvalidArgument) return complain(message_of(status), kExitUsage);
  if (status.code() == StatusCode::kDataLoss) return complain(printable(message_of(status)), kExitDamaged);
  return complain(message_of(status), status.code() == StatusCode::kAborted ? kExitDifference : 1);
}

std::string ready_line(json::object addresses, const CoreOptions& options, const std::string& control_url,
                       const std::string& tls_client) {
  json::object out = std::move(addresses);
  out["control"] = control_url;
  out["recording"] = nullptr;
  if (options.recording.where == RecordingOptions::Where::file) out["recording"] = options.recording.path;
  if (!tls_client.empty()) out["tls_client"] = tls_client;
  out["seed"] = options.cluster.seed;
  return json::serialize(out);
}

std::string with_login(const std::string& line, const cluster::SecurityOptions& security) {
  if (!is_utf8(line)) return line;
  json::object fields = cluster::parse_answer(line);
  // The token is for whoever needs one at once. It is the first user's, who may do everything.
  const auto key = security.users.find(std::string(kTokenPrefix));
  if (key != security.users.end() && !key->second.starts_with("-----BEGIN") &&
      !secrets::is_stand_in(key->second)) {
    const broker::Access access = cluster::access(security);
    if (!access.users.empty()) fields["token"] = make_token(access.users.begin()->first, key->second);
  }
  const std::optional<ClientLogin> login = client_login(security);
  if (login && !secrets::is_stand_in(security.users.at(login->users.front()))) {
    fields["sasl_mechanism"] = login->mechanism;
    fields["sasl_username"] = login->users.front();
    fields["sasl_password"] = security.users.at(login->users.front());
  }
  const std::string longer = json::serialize(fields);
  return is_utf8(longer) ? longer : line;
}

Status write_ready_file(const std::string& path, const std::string& line) {
  return path.empty() ? ok_status() : write_output(path, FileKind::other, Audience::everybody, line + "\n");
}

Problems problems_of(SimulatedCluster& simulated) {
  Problems problems;
  problems.finding = simulated.kernel().finding();
  for (const kafka::RefusedRequest& refused : simulated.cluster().controls().refusals.latest) {
    const std::string sentence = sentence_on(refused, refused.broker);
    if (!sentence.empty()) problems.confused[refused.connection] = sentence;
    if (refused.why.starts_with(kafka::kMissing)) problems.waited_for.insert(refused.why);
  }
  return problems;
}

std::string tls_complaint(const SimulatedCluster& simulated, std::size_t listener, const std::string& why) {
  std::string owner = "broker " + std::to_string(simulated.broker_of(listener));
  if (simulated.is_registry(listener)) owner = "the schema registry";
  if (const auto controller = controller_of(simulated, listener))
    owner = "controller " + std::to_string(*controller);
  return why == "gateway.refused.plain_text"
             ? "a client speaks plain text to the TLS listener of " + owner
             : "a client failed at the TLS listener of " + owner + " (" + why + ")";
}

void ProblemTeller::tell(const Problems& problems) {
  constexpr std::size_t kMostTold = 10'000;
  for (const auto& [connection, sentence] : problems.confused) {
    if (confused_.size() < kMostTold && confused_.insert(connection).second) (void)complain(sentence);
  }
  for (const std::string& what : problems.waited_for) {
    if (waited_for_.insert(what).second) (void)complain(what);
  }
  if (problems.finding && !std::exchange(is_finding_told_, true)) {
    const Finding& found = *problems.finding;
    std::string text = "an invariant was violated: " + found.check + ": " + found.message;
    if (!found.last_events.empty()) text += "\nthe last events:\n" + found.last_events;
    (void)complain(text);
  }
  if (!problems.recording.ok() && !std::exchange(is_recording_told_, true))
    (void)complain("the recording is partial: " + std::string(message_of(problems.recording)));
}

bool has_ended_well(Kernel& kernel) {
  const Warnings& warnings = kernel.warnings();
  if (warnings.failures() > 0) (void)complain(printable(warnings.last_failure()));
  return !kernel.finding() && warnings.failures() == 0;
}

}  // namespace wt::harness::cli
