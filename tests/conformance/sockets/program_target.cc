#include "tests/conformance/sockets/program_target.h"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/host/system/environment.h"
#include "harness/host/system/posix/spawn.h"
#include "harness/host/system/sockets.h"
#include "sim/kafka/server/listeners.h"
#include "sim/network/http_server.h"

namespace wt::conformance {
namespace {

using harness::json_access::member;
using harness::json_access::number_at;
using harness::json_access::text_at;

// Other rows have the same cluster as these, but do not use its key store or its key set.
constexpr std::array<std::string_view, 4> kRowsWithKeys = {"certificate-acls", "certificate-subjects",
                                                           "listener-sasl-over-tls", "oauth-signed"};

void add_serve_arguments(const ClusterSpec& spec, std::vector<std::string>& words) {
  words.insert(words.end(), {"serve", "--exit-with-parent", "--brokers", std::to_string(spec.brokers)});
  if (spec.replicated) words.insert(words.end(), {"--log-kind", "replicated", "--crash-by-session"});
  if (!spec.users.empty()) words.insert(words.end(), {"--security-protocol", "SASL_PLAINTEXT"});
  for (const auto& [name, password] : spec.users)
    words.insert(words.end(), {"--sasl-user", absl::StrCat(name, ":", password)});
  for (const std::string& setting : spec.listener_settings(std::vector<int>(spec.listeners.size())))
    words.insert(words.end(), {"--set", setting});
  for (const std::string& setting : spec.resolved_settings()) words.insert(words.end(), {"--set", setting});
}

// Reads to the end of the stream, or of the first line.
std::string read_from(int descriptor, bool one_line) {
  std::string text;
  std::array<char, 4096> piece{};
  while (!one_line || !text.ends_with('\n')) {
    const ssize_t size = ::read(descriptor, piece.data(), piece.size());
    if (size <= 0) break;
    text.append(piece.data(), static_cast<std::size_t>(size));
  }
  return text;
}

// Returns the first line of output. Standard error is dropped, because rows provoke warnings.
std::string spawn_server(const std::vector<std::string>& words, pid_t& process) {
  std::array<int, 2> ends{};
  process =
      ::pipe(ends.data()) != 0
          ? -1
          : harness::start_program(
                {words[0], words, harness::environment_with({}), {{STDOUT_FILENO, ends[1]}}, "", false});
  if (process < 0) {
    std::cerr << "conformance: cannot start " << words[0] << "\n";
    std::_Exit(2);
  }
  ::close(ends[1]);
  std::string line = read_from(ends[0], true);
  ::close(ends[0]);
  return line;
}

absl::StatusOr<std::vector<Address>> addresses_in(const std::string& url) {
  const std::size_t slashes = url.find("//");
  return parse_addresses(slashes == std::string::npos ? url : url.substr(slashes + 2));
}

}  // namespace

absl::StatusOr<std::unique_ptr<ProgramTarget>> ProgramTarget::start(std::vector<std::string> program,
                                                                    const Row& row) {
  const ClusterSpec& spec = row.cluster;
  add_serve_arguments(spec, program);
  pid_t process = 0;
  const absl::StatusOr<json::object> ready = cluster::parse_object(spawn_server(program, process));
  if (!ready.ok()) {
    int status = 0;
    ::waitpid(process, &status, 0);
    if (WIFEXITED(status) && WEXITSTATUS(status) == 2)
      return absl::UnimplementedError("the program refuses the settings");
    // A row that is not comparable does not fail, so a broken program would pass them all.
    std::cerr << "conformance: " << program[0] << " has ended without a ready line\n";
    std::_Exit(2);
  }
  std::unique_ptr<ProgramTarget> target(
      new ProgramTarget(process, addresses_in(text_at(*ready, "control")).value().front(),
                        addresses_in(text_at(*ready, "kafka")).value()));
  if (std::ranges::find(kRowsWithKeys, row.name) != kRowsWithKeys.end() &&
      absl::StrContains(json::serialize(target->call("GET /v1/warnings").value()),
                        "the WebAssembly module reads no key"))
    return absl::UnimplementedError("the WebAssembly module reads no key store and no key set");
  std::size_t number = 0;
  for (const auto& [name, protocol] : spec.listeners) {
    target->add(kafka::service_of_listener(++number),
                addresses_in(text_at(member(*ready, "listeners"), name)).value());
  }
  if (spec.replicated) return target;
  target->add(Service::pulsar, addresses_in(text_at(*ready, "pulsar")).value());
  target->add(kHttpService, addresses_in(text_at(*ready, "admin")).value());
  return target;
}

ProgramTarget::ProgramTarget(pid_t process, Address control, std::vector<Address> brokers)
    : SocketTarget(std::move(brokers), nullptr), process_(process), control_(std::move(control)) {}

ProgramTarget::~ProgramTarget() {
  ::kill(process_, SIGTERM);
  ::waitpid(process_, nullptr, 0);
}

absl::StatusOr<json::object> ProgramTarget::call(std::string_view route, const json::object& body) const {
  const std::string text = body.empty() ? "" : json::serialize(body);
  const std::string request =
      absl::StrCat(std::string(route), " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n",
                   "Content-Length: ", text.size(), "\r\n\r\n", text);
  const absl::StatusOr<int> socket = harness::connect_socket(control_.host, std::to_string(control_.port), 0);
  const std::string response =
      socket.ok() && harness::send_whole(*socket, request) ? read_from(*socket, false) : "";
  if (socket.ok()) harness::close_socket(*socket);
  const std::size_t head_end = response.find("\r\n\r\n");
  if (head_end == std::string::npos) return absl::UnavailableError("the control API does not respond");
  absl::StatusOr<json::object> fields = cluster::parse_object(response.substr(head_end + 4));
  if (!fields.ok() || !fields->contains("error")) return fields;
  return absl::InternalError(text_at(member(*fields, "error"), "message"));
}

std::int64_t ProgramTarget::now_ms() {
  return to_ms(number_at(call("GET /v1/status").value(), "time_ns"));
}

// Members that are not heard of meanwhile are silent, as against a real broker.
void ProgramTarget::sleep_ms(std::int64_t duration_ms) {
  call("POST /v1/advance", {{"ms", duration_ms}, {"silence_counts", true}}).IgnoreError();
}

absl::Status ProgramTarget::crash_broker(int broker) {
  return call(absl::StrCat("POST /v1/brokers/", broker, "/crash")).status();
}

absl::Status ProgramTarget::restart_broker(int broker) {
  return call(absl::StrCat("POST /v1/brokers/", broker, "/restart")).status();
}

absl::Status ProgramTarget::move_leader(std::string_view topic, std::int32_t partition, int broker) {
  return call("POST /v1/commands/move_leader",
              {{"topic", std::string(topic)}, {"partition", partition}, {"to", broker}})
      .status();
}

std::string ProgramTarget::finding() const {
  const absl::StatusOr<json::object> response = call("GET /v1/finding");
  if (!response.ok()) return std::string(response.status().message());
  const json::value& found = member(*response, "finding");
  return found.is_object() ? json::serialize(found) : "";
}

}  // namespace wt::conformance
