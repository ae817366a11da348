#include "harness/test_command/test_peers.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <poll.h>
#include <re2/re2.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <functional>

#include "harness/core/text/text.h"
#include "harness/host/system/environment.h"
#include "harness/host/system/files.h"
#include "harness/host/system/linux/descriptor.h"
#include "harness/host/system/posix/spawn.h"
#include "harness/process/supervisor/postgres.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/shared_lines.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

constexpr int kPeerPatience_ms = 60'000;

int port_in(const std::string& text) {
  int port = 0;
  return absl::SimpleAtoi(text, &port) && port > 0 && port <= UINT16_MAX ? port : 0;
}

std::string without_url_escapes(std::string text) {
  for (std::size_t at = text.find('%'); at != std::string::npos; at = text.find('%', at + 1))
    text.replace(at, 3, 1, static_cast<char>(std::stoi(text.substr(at + 1, 2), nullptr, 16)));
  return text;
}

process::Postgres postgres_of(const TestRun& run) {
  const std::string url = run.postgres.value_or("");
  process::Variables variables = parse_postgres_url(url.empty() ? environment_variable("DATABASE_URL") : url)
                                     .value_or(process::Variables());
  for (const char* name : {"PATH", "PGUSER", "PGPASSWORD", "PGPORT", "PGDATABASE"})
    variables.try_emplace(name, environment_variable(name));
  try {
    process::Postgres postgres(variables);
    if (const int port = port_in(variables["PGPORT"])) postgres.set_port(port);
    return postgres;
  } catch (const process::Problem& problem) {
    throw process::Problem{problem.check, "needs PostgreSQL, which " + problem.what};
  }
}

// The user's own URLs keep their values, and may then lead past the server.
void warn_of_other_databases(const TestRun& run) {
  const process::Variables server = postgres_of(run).client_variables();
  for (const char* name : {"DATABASE_URL", "SPRING_DATASOURCE_URL"}) {
    const std::optional<process::Variables> parts = parse_postgres_url(environment_variable(name));
    const auto differs = [&server](const auto& part) {
      return part.first != "PGPASSWORD" && server.at(part.first) != part.second;
    };
    if (!parts || std::ranges::any_of(*parts, differs))
      tell_user(absl::StrCat("warning: Your ", name,
                             " keeps its value, which has another host, port, user or "
                             "database than the server of --postgres. Unset it to use that server."));
  }
}

struct PeerProcess {
  std::string name;
  std::vector<std::string> command;
  std::string log;
  std::function<bool()> is_ready;
  pid_t pid = 0;

  void start(const std::string& folder) {
    const Descriptor output(open_file(log, O_WRONLY | O_CREAT | O_APPEND));
    pid = start_program({command.front(),
                         command,
                         environment_with({absl::StrCat("TMPDIR=", process::kScratchPath)}),
                         {{1, output.get()}, {2, output.get()}},
                         folder});
  }

  std::string last_words() const {
    constexpr std::size_t kMax_bytes = 1500;
    std::string text = read_to_end(open_to_read(log));
    text.erase(text.find_last_not_of('\n') + 1);
    return text.empty() ? ""
                        : " It last printed:\n" +
                              printable_lines(text.substr(text.size() - std::min(text.size(), kMax_bytes)));
  }
};

// Returns a sentence if the peer does not come up. One that goes into the background ends just after it
// listens.
std::string await_peer(const PeerProcess& peer) {
  constexpr int kLook_ms = 50;
  int looks_when_ready = 0;
  for (int waited_ms = 0; waited_ms < kPeerPatience_ms; waited_ms += kLook_ms) {
    ::poll(nullptr, 0, kLook_ms);
    if (peer.pid < 0) return peer.name + " cannot be started.";
    if (int status = 0; ::waitpid(peer.pid, &status, WNOHANG) == peer.pid)
      return absl::StrCat(peer.name, " has ended with ", process::describe_status(status),
                          status == 0 ? ". It must stay in the foreground." : ".");
    if (peer.is_ready() && ++looks_when_ready == 3) return "";
  }
  return peer.name + " listens on no port a minute after its start.";
}

[[noreturn]] void keep_peers(std::vector<PeerProcess>& peers, const std::string& folder, int ready_pipe) {
  for (PeerProcess& peer : peers) {
    std::ignore = ::access(WT_TEST_PEER_PATH, F_OK);
    peer.start(folder);
    if (const std::string problem = await_peer(peer); !problem.empty()) {
      tell_user(problem + peer.last_words());
      ::_exit(1);
    }
  }
  std::ignore = ::write(ready_pipe, "", 1);
  int status = 0;
  for (pid_t ended = 0; (ended = ::wait(&status)) > 0;) {
    PeerProcess& peer = *std::ranges::find(peers, ended, &PeerProcess::pid);
    process::SharedLines(absl::StrCat(WT_RUN_FOLDER, kPeerWarnings))
        .add(absl::StrCat(peer.name, " has ended with ", process::describe_status(status), " during the run",
                          status == 0 ? "." : ", and restarts after a second."));
    if (status == 0) continue;
    ::sleep(1);
    peer.start(folder);
  }
  ::_exit(0);
}

}  // namespace

std::optional<process::Variables> parse_postgres_url(const std::string& url) {
  static const std::string kWord = R"(((?:[^%:@/?\s]|%[2-9a-fA-F][[:xdigit:]])*))";
  static const RE2 kUrl("(?:jdbc:)?postgres(?:ql)?(?:[+][[:word:]]+)?://(?:" + kWord + "(?::" + kWord +
                        R"()?@)?(?:127\.0\.0\.1|\[::1\]|[[:alpha:]][\w-]*)?(?::(\d+))?(?:/)" + kWord +
                        R"()?(?:\?\S*)?|)");
  process::Variables parts;
  if (!RE2::FullMatch(url, kUrl, &parts["PGUSER"], &parts["PGPASSWORD"], &parts["PGPORT"],
                      &parts["PGDATABASE"]))
    return std::nullopt;
  RE2::PartialMatch(url, R"([?&]user=((?:[^%&]|%[2-9a-fA-F][[:xdigit:]])+))", &parts["PGUSER"]);
  std::erase_if(parts, [](const auto& part) { return part.second.empty(); });
  if (parts.contains("PGPORT") && port_in(parts["PGPORT"]) == 0) return std::nullopt;
  for (auto& part : parts) part.second = without_url_escapes(part.second);
  return parts;
}

// initdb runs in a simulation too, so its result repeats, and root can run it. Its files precede the runs.
int prepare_database(const TestRun& run) {
  warn_of_other_databases(run);
  TestRun own;
  own.command = postgres_of(run).offline_preparation();
  own.date_ns = std::max(run.date_ns - 10 * kMinute_ns, kSecond_ns);
  own.files = FileMode::isolated;
  own.folder = run.folder.parent_path() / "initdb";
  std::filesystem::create_directory(own.folder);
  const int code = run_in_simulation(own);
  if (ending_signal() != 0) return code;
  if (code != 0)
    throw process::Problem{"process.start", "cannot run, because PostgreSQL has not created its database."};
  const std::string made = own.private_files().string() + WT_RUN_FOLDER;
  process::Postgres::write_settings(made);
  std::filesystem::rename(made + "/" + process::Postgres::kName, run.prepared_database());
  return 0;
}

// The user's own DATABASE_URL may name a driver, so it stays. So does the driver in the URL of --postgres.
void add_database(const TestRun& run, const std::string& simulation, process::Variables& variables) {
  std::filesystem::copy(run.prepared_database(), simulation + "/" + process::Postgres::kName,
                        std::filesystem::copy_options::recursive);
  process::Variables server = postgres_of(run).client_variables();
  if (std::string driver; RE2::PartialMatch(run.postgres.value_or(""), R"(^\w+(\+\w+):)", &driver))
    server["DATABASE_URL"].insert(server["DATABASE_URL"].find(':'), driver);
  for (const auto& [name, value] : server) {
    if (name.starts_with("PG") || variables[name].empty()) variables[name] = value;
  }
}

bool start_peers(const TestRun& run, const std::string& folder) {
  std::vector<PeerProcess> peers;
  if (run.postgres)
    peers.push_back({"PostgreSQL", postgres_of(run).server("127.0.0.1,::1"), WT_RUN_FOLDER "/postgres.log",
                     [] { return process::Postgres::is_ready(WT_RUN_FOLDER); }});
  for (std::size_t i = 0; i < run.peers.size(); ++i) {
    peers.push_back({"The peer '" + printable(run.peers[i]) + "'",
                     {"/bin/sh", "-c", run.peers[i]},
                     absl::StrCat(WT_RUN_FOLDER "/peer-", i + 1, ".log"),
                     [] { return ::access(WT_TEST_LISTENER_PATH, F_OK) == 0; }});
  }
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) process::throw_system_problem("creating a pipe", errno);
  // Their keeper is an orphan, because the command may wait for all its children.
  const pid_t child = ::fork();
  if (child == 0 && ::fork() == 0 && ::setsid() > 0) keep_peers(peers, folder, ends[1]);
  if (child == 0) ::_exit(0);
  await_child(child);
  ::close(ends[1]);
  // A wait without a timeout would count towards --wait-limit.
  pollfd ready{ends[0], POLLIN, 0};
  while (::poll(&ready, 1, kPeerPatience_ms) == 0) {
  }
  char byte = 0;
  return ::read(ends[0], &byte, 1) == 1;
}

}  // namespace wt::harness::launch
