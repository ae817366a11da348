// The program as a user's script sees it: its first line, its exit codes, its files.
#include <arpa/inet.h>
#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <absl/strings/str_cat.h>
#include <boost/json.hpp>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>
#include <thread>

#include "harness/cli/arguments.h"
#include "harness/cli/demo_client.h"
#include "harness/core/journal/reader.h"
#include "harness/core/journal/writer.h"
#include "harness/host/system/file_sink.h"
#include "sim/kernel/status.h"
#include "tests/catch.h"
#include "tests/unit/cli/child.h"

namespace program_test {

using namespace wt;
using namespace wt::harness::cli;
using wt::harness::kExitDamaged;
using wt::harness::kExitDifference;
using wt::harness::kExitMissed;
using wt::harness::kExitUsage;

namespace {

namespace json = boost::json;

std::string scratch(const std::string& name) {
  return absl::StrCat(WT_BUILD_DIR "/unit_cli.", ::getpid(), ".", name);
}

std::string file_text(const std::string& path) {
  std::ifstream file(path);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

// Serves, produces three records, ends; gives the path of the recording.
std::string recorded_run(int signal) {
  std::string recording = scratch("wtj");
  const std::string ready = scratch("ready");
  Child serve({"serve", "--topic", "orders:2", "--record", recording, "--ready-file", ready, "--seed", "7"});
  const std::string line = serve.line();
  const json::value first = json::parse(line);
  CHECK(file_text(ready) == line + "\n");
  CHECK(first.at("seed").as_int64() == 7);
  CHECK(first.at("recording").as_string() == recording);
  CHECK(first.at("brokers").as_array().size() == 3);
  CHECK(first.at("brokers").at(0).at("id").as_int64() == 1);
  CHECK(std::string(first.at("control").as_string().c_str()).find("http://127.0.0.1:") == 0);
  DemoClient client(first.at("kafka").as_string().c_str(), "test");
  const auto produced = client.produce("orders", 1, {"a", "b", "c"});
  REQUIRE(produced.ok());
  CHECK(produced->base_offset == 0);
  serve.signal(signal);
  CHECK(serve.wait() == 0);
  std::remove(ready.c_str());
  return recording;
}

}  // namespace

TEST_CASE("serve tells its addresses in one line, ends on SIGTERM and SIGINT, and its recording replays") {
  const std::string recording = recorded_run(GENERATE(SIGTERM, SIGINT));
  Child replay({"replay", recording, "--json"});
  const json::value result = json::parse(replay.line());
  CHECK(replay.wait() == 0);
  CHECK(result.at("equal").as_bool());
  CHECK(result.at("events").as_int64() > 50);
  Child plain({"replay", recording});
  CHECK(plain.line() == result.at("hash").as_string());
  Child inspect({"inspect", recording});
  CHECK(inspect.rest().find(R"("do":"create_topic")") != std::string::npos);
  CHECK(inspect.wait() == 0);
  std::remove(recording.c_str());
}

// The recording without its last piece of bytes from a client.
void lose_an_input(const std::string& path) {
  StatusOr<harness::JournalReader> reader = harness::JournalReader::open_file(path);
  REQUIRE(reader.ok());
  std::vector<harness::Entry> entries;
  harness::Entry entry;
  std::size_t last_bytes = 0;
  while (reader->next(entry)) {
    if (entry.kind == harness::EntryKind::bytes) last_bytes = entries.size();
    entries.push_back(entry);
  }
  auto sink = harness::FileSink::create(path);
  REQUIRE(sink.ok());
  harness::JournalWriter writer(std::move(*sink), harness::kDefaultJournalLimit_bytes);
  writer.start(reader->head());
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (i != last_bytes) writer.append(entries[i]);
  }
  writer.flush();
}

TEST_CASE("a recording of which the replay differs is exit code 3") {
  const std::string recording = recorded_run(SIGTERM);
  lose_an_input(recording);
  Child replay({"replay", recording, "--json"});
  const json::value result = json::parse(replay.line());
  CHECK(replay.wait() == kExitDifference);
  CHECK_FALSE(result.at("equal").as_bool());
  CHECK(result.at("difference").as_string().size() > 10);
  std::remove(recording.c_str());
}

TEST_CASE("a recording that is cut off, damaged or not there is exit code 4") {
  const std::string recording = recorded_run(SIGTERM);
  const std::string whole = file_text(recording);
  {
    std::ofstream(recording) << whole.substr(0, whole.size() - 10);
    Child replay({"replay", recording});
    CHECK(replay.wait() == kExitDamaged);
  }
  {
    std::ofstream(recording) << "this is no recording";
    Child replay({"replay", recording});
    CHECK(replay.wait() == kExitDamaged);
  }
  {
    Child replay({"replay", recording + ".missing"});
    CHECK(replay.wait() == kExitDamaged);
  }
  std::remove(recording.c_str());
}

TEST_CASE("when a recording cannot be written the run goes on, and the recording is said to be partial") {
  const bool from_the_start = GENERATE(true, false);
  const std::string recording = from_the_start ? "/dev/full" : scratch("wtj");
  const std::string errors = scratch("err");
  {
    Child serve({"serve", "--topic", "orders", "--record", recording}, errors,
                from_the_start ? RLIM_INFINITY : 64 * 1024);
    const json::value first = json::parse(serve.line());
    DemoClient client(first.at("kafka").as_string().c_str(), "test");
    for (int i = 0; i < 10; ++i) {
      const auto produced = client.produce("orders", 0, {std::string(10'000, 'x')});
      REQUIRE(produced.ok());
      CHECK(produced->base_offset == i);
    }
    serve.signal(SIGTERM);
    CHECK(serve.wait() == 0);
  }
  const std::string said = file_text(errors);
  INFO(said);
  CHECK(said.find("the recording is partial: cannot write " + recording + ": ") != std::string::npos);
  CHECK(said.find(from_the_start ? "No space left" : "File too large") != std::string::npos);
  CHECK(said.find("partial") == said.rfind("partial"));  // once
  if (!from_the_start) {
    Child replay({"replay", recording, "--json"});
    const json::value result = json::parse(replay.line());
    CHECK(replay.wait() == kExitDamaged);
    CHECK(result.at("equal").as_bool());
    CHECK_FALSE(result.at("complete").as_bool());
    std::remove(recording.c_str());
  }
  std::remove(errors.c_str());
}

// One request to the control API, and all that comes back.
std::string ask_control(const std::string& url, const std::string& text,
                        const std::function<void()>& meanwhile) {
  const std::string port = url.substr(url.rfind(':') + 1);
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in peer{};
  peer.sin_family = AF_INET;
  peer.sin_port = htons(static_cast<std::uint16_t>(std::stoi(port)));
  inet_pton(AF_INET, "127.0.0.1", &peer.sin_addr);
  const timeval limit{20, 0};
  ::setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  REQUIRE(::connect(socket, reinterpret_cast<sockaddr*>(&peer), sizeof peer) == 0);
  REQUIRE(::send(socket, text.data(), text.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(text.size()));
  meanwhile();
  std::string all;
  char piece[4096];
  for (ssize_t got; (got = ::recv(socket, piece, sizeof piece, 0)) > 0;)
    all.append(piece, static_cast<std::size_t>(got));
  ::close(socket);
  return all;
}

TEST_CASE("SIGTERM ends calls that wait, with an answer, and completes the recording", "[merge]") {
  const std::string recording = scratch("wtj");
  Child serve({"serve", "--record", recording, "--clock", "frozen"});
  const json::value first = json::parse(serve.line());
  const std::string url = first.at("control").as_string().c_str();
  const std::string rule = R"({"point":"kafka.request.received","action":"observe"})";
  const std::string head = " HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: ";
  ask_control(url, "POST /v1/rules" + head + std::to_string(rule.size()) + "\r\n\r\n" + rule, [] {});
  const std::string body = R"({"timeout_ms":60000})";
  const std::string answer =
      ask_control(url, "POST /v1/rules/1/wait" + head + std::to_string(body.size()) + "\r\n\r\n" + body, [&] {
        std::this_thread::sleep_for(std::chrono::milliseconds(1000));
        serve.signal(SIGTERM);
      });
  INFO(answer);
  CHECK(answer.find("HTTP/1.1 503") == 0);
  CHECK(answer.find("stopped") != std::string::npos);
  CHECK(serve.wait() == 0);
  Child replay({"replay", recording});
  CHECK(replay.wait() == 0);
  std::remove(recording.c_str());
}

TEST_CASE("SIGTERM ends a jump over a long time, and its recording is complete", "[merge]") {
  const std::string recording = scratch("wtj");
  Child serve({"serve", "--record", recording});
  const json::value first = json::parse(serve.line());
  const std::string body = R"({"ms":31536000000})";
  const std::string answer =
      ask_control(first.at("control").as_string().c_str(),
                  "POST /v1/advance HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: " +
                      std::to_string(body.size()) + "\r\n\r\n" + body,
                  [&] {
                    std::this_thread::sleep_for(std::chrono::milliseconds(500));
                    serve.signal(SIGTERM);
                  });
  INFO(answer);
  CHECK(answer.find("HTTP/1.1 503") == 0);
  CHECK(serve.wait() == 0);
  Child inspect({"inspect", recording});
  CHECK(inspect.rest().find("advance") != std::string::npos);
  CHECK(inspect.wait() == 0);
  Child replay({"replay", recording});
  CHECK(replay.wait() == 0);
  std::remove(recording.c_str());
}

TEST_CASE("a port that is taken is said, with exit code 1") {
  Child first({"serve", "--brokers", "1"});
  const json::value line = json::parse(first.line());
  const std::string address = line.at("kafka").as_string().c_str();
  Child second({"serve", "--brokers", "1", "--port", address.substr(address.find(':') + 1)});
  CHECK(second.line().empty());
  CHECK(second.wait() == 1);
}

TEST_CASE("options that the cluster refuses are exit code 2") {
  Child serve({"serve", "--brokers", "1", "--topic", "orders:1:3"});
  CHECK(serve.wait() == 2);
  Child usage({"serve", "--brokers", "0"});
  CHECK(usage.wait() == 2);
}

TEST_CASE("what happened is told of a recording, as text and as a page that needs nothing else") {
  const std::string recording = recorded_run(SIGTERM);
  Child told({"inspect", recording, "--story"});
  const std::string story = told.rest();
  INFO(story);
  CHECK(told.wait() == 0);
  CHECK(story.find("Produce orders-1, 3 records at broker ") != std::string::npos);
  CHECK(story.find(": offsets 0 to 2\n") != std::string::npos);

  const std::string page = scratch("html");
  Child report({"report", recording, "-o", page});
  CHECK(report.line().find(page + ": ") == 0);
  CHECK(report.wait() == 0);
  const std::string text = file_text(page);
  CHECK(text.find("<!doctype html>") == 0);
  CHECK(text.find("</html>") != std::string::npos);
  CHECK(text.find("{{") == std::string::npos);
  CHECK(text.find("src=\"") == std::string::npos);
  std::remove(page.c_str());

  std::ofstream(recording) << "this is no recording";
  Child damaged({"report", recording});
  CHECK(damaged.wait() == kExitDamaged);
  std::remove(recording.c_str());
}

TEST_CASE("serve --follow tells what happens, to the end, and the run stays the same") {
  const std::string recording = scratch("wtj");
  const std::string errors = scratch("err");
  {
    Child serve({"serve", "--follow", "--topic", "orders", "--record", recording}, errors);
    const json::value first = json::parse(serve.line());
    DemoClient client(first.at("kafka").as_string().c_str(), "checkout");
    REQUIRE(client.produce("orders", 0, {"a", "b"}).ok());
    serve.signal(SIGTERM);
    CHECK(serve.wait() == 0);
  }
  const std::string said = file_text(errors);
  INFO(said);
  CHECK(said.find("orders is created, 1 partition\n") != std::string::npos);
  CHECK(said.find("checkout         Produce orders-0, 2 records at broker ") != std::string::npos);
  CHECK(said.find(": offsets 0 to 1\n") != std::string::npos);
  Child replay({"replay", recording});
  CHECK(replay.wait() == 0);
  std::remove(recording.c_str());
  std::remove(errors.c_str());
}

TEST_CASE("the demonstration keeps its promises") {
  Child demo({"demo", "--once"});
  const std::string story = demo.rest();
  INFO(story);
  CHECK(demo.wait() == 0);
  CHECK(story.find("FAILED:") == std::string::npos);
  for (const char* part :
       {"LSO 0", "is dead", "PRODUCER_FENCED", "read_committed consumer gets \"coffee\"\n",
        "a Pulsar consumer gets \"parcel\"\n", "events are identical", "All checks passed."})
    CHECK(story.find(part) != std::string::npos);
  CHECK(std::ranges::count(story, '\n') <= 27);
}

TEST_CASE("the version") {
  Child version({"version"});
  CHECK(version.line().find("wavetank ") == 0);
  CHECK(version.wait() == 0);
}

TEST_CASE("topics can be made at the start although the clock is frozen and links take time") {
  Child serve(
      {"serve", "--clock", "frozen", "--real-delays", "--topic", "a", "--set", "log.retention.ms=1000"});
  CHECK(json::parse(serve.line()).at("brokers").as_array().size() == 3);
  serve.signal(SIGTERM);
  CHECK(serve.wait() == 0);
}

TEST_CASE("many clients of one broker leave the others and the control API their descriptors") {
  rlimit limit{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &limit) == 0);
  const rlimit low{160, limit.rlim_max};
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &low) == 0);
  Child serve({"serve", "--no-record"});
  const json::value first = json::parse(serve.line());
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &limit) == 0);
  const auto address = [&](std::size_t broker) {
    return std::string(first.at("brokers").at(broker).at("address").as_string().c_str());
  };
  std::vector<std::unique_ptr<KafkaSocket>> clients;
  for (int i = 0; i < 300; ++i) {
    auto client = KafkaSocket::connect(address(0), 5'000);
    if (client.ok()) clients.push_back(std::move(*client));
  }
  DemoClient other(address(1), "test");
  CHECK(other.init_producer().ok());
  serve.signal(SIGTERM);
  CHECK(serve.wait() == 0);
}

TEST_CASE("serve ends when the process that started it is killed") {
  int ends[2];
  REQUIRE(::pipe(ends) == 0);
  const pid_t parent = ::fork();
  REQUIRE(parent >= 0);
  if (parent == 0) {
    if (::fork() == 0) {
      ::dup2(ends[1], 1);
      ::execl(kProgram.c_str(), "wavetank", "serve", "--no-record", "--exit-with-parent", nullptr);
      ::_exit(127);
    }
    ::pause();
  }
  ::close(ends[1]);
  char byte = 0;
  while (::read(ends[0], &byte, 1) == 1 && byte != '\n') {
  }
  REQUIRE(byte == '\n');  // it serves
  ::kill(parent, SIGKILL);
  ::waitpid(parent, nullptr, 0);
  pollfd end{ends[0], POLLIN, 0};
  CHECK(::poll(&end, 1, 20'000) == 1);  // its output ends
  CHECK(::read(ends[0], &byte, 1) == 0);
  ::close(ends[0]);
}

TEST_CASE("serve ends when the process that started it is gone before the ready line") {
  int unread[2];
  REQUIRE(::pipe(unread) == 0);
  ::close(unread[0]);
  const pid_t server = ::fork();
  REQUIRE(server >= 0);
  if (server == 0) {
    ::dup2(unread[1], 1);
    ::execl(kProgram.c_str(), "wavetank", "serve", "--no-record", "--exit-with-parent", nullptr);
    ::_exit(127);
  }
  ::close(unread[1]);
  int status = 0;
  int waited_ms = 0;
  for (; ::waitpid(server, &status, WNOHANG) == 0; waited_ms += 10) {
    if (waited_ms == 20'000) ::kill(server, SIGKILL);
    ::usleep(10'000);
  }
  CHECK((WIFEXITED(status) && WEXITSTATUS(status) == kExitDamaged));
}

#if WT_HAS_LINUX_FEATURES && !defined(WT_SANITIZED)
TEST_CASE("run reserves memory for small objects unless its address space is limited") {
  // The program has begun when it opens its file, which is a named pipe.
  const auto reserves = [](const std::string& limit_kib) {
    const std::string script = "cd $(mktemp -d) && mkfifo file && ulimit -v " + limit_kib + " || exit 9; " +
                               kProgram +
                               " run file >/dev/null 2>&1 & exec 3>file; rm -r $PWD;"
                               " exit $(awk '/^VmSize/ { print ($2 > 256 * 1024) }' /proc/$!/status)";
    return WEXITSTATUS(std::system(script.c_str()));
  };
  CHECK(reserves("unlimited") == 1);
  CHECK(reserves("1000000") == 0);
}
#endif

TEST_CASE("clients are told the address that is advertised") {
  Child serve({"serve", "--brokers", "2", "--advertise", "kafka.test:19000"});
  const json::value first = json::parse(serve.line());
  CHECK(first.at("kafka").as_string() == "kafka.test:19000,kafka.test:19001");
  CHECK(std::string(first.at("control").as_string().c_str()).find("http://kafka.test:") == 0);
  for (const char* wrong : {"kafka.test:0", "kafka.test:65535", ":9092", "kafka.test:x", "http://h:1"}) {
    Child refused({"serve", "--brokers", "2", "--advertise", wrong});
    CHECK(refused.wait() == 2);
  }
  Child untold({"serve", "--listen", "0.0.0.0"});
  CHECK(untold.wait() == 2);
}

TEST_CASE("what a client does wrong, or cannot have yet, is said on standard error") {
  const std::string errors = scratch("errors");
  Child serve({"serve", "--brokers", "1"}, errors);
  const json::value first = json::parse(serve.line());
  const auto peer = KafkaSocket::connect(first.at("kafka").as_string().c_str(), 5'000);
  REQUIRE(peer.ok());
  CHECK_FALSE((*peer)->exchange({Slice::copy_of("GET / HTTP/1.1\r\n\r\n")}).ok());
  serve.signal(SIGTERM);
  serve.wait();
  CHECK(file_text(errors).find("a client speaks HTTP to the Kafka listener of broker 1") !=
        std::string::npos);
  Child refused({"serve", "--topic", "a b"}, errors);
  CHECK(refused.wait() == 2);
  CHECK(file_text(errors).find("Cannot create the topic 'a b': ") != std::string::npos);
  CHECK(file_text(errors).find('{') == std::string::npos);
  std::remove(errors.c_str());
}

TEST_CASE("serve runs a command that finds the cluster in its environment, and ends as it does") {
  const std::string errors = scratch("errors");
  Child suite({"serve", "--brokers", "1", "--", "sh", "-c",
               "echo $KAFKA_BOOTSTRAP_SERVERS; echo $WAVETANK_CONTROL; ls /proc/self/fd | wc -l; exit 7"});
  const std::string bootstrap = suite.line();
  CHECK(KafkaSocket::connect(bootstrap, 5'000).ok());
  CHECK(suite.line().starts_with("http://127.0.0.1:"));
  CHECK(std::stoi(suite.line()) <= 4);  // standard streams and the folder: no socket of the cluster
  CHECK(suite.wait() == 7);
  Child missing({"serve", "--", "no-such-command"}, errors);
  CHECK(missing.wait() == 127);
  CHECK(file_text(errors).find("Cannot run 'no-such-command'") != std::string::npos);
  Child nothing({"serve", "--"});
  CHECK(nothing.wait() == 2);
  Child killed({"serve", "--", "sh", "-c", "echo here; kill -9 $$"});
  CHECK(killed.line() == "here");
  CHECK(killed.wait() == 128 + SIGKILL);
  std::remove(errors.c_str());
}

TEST_CASE("a signal to serve ends the command as well, and what that has started") {
  const bool at_terminal = ::isatty(STDIN_FILENO) != 0;  // then Ctrl-C does it
  for (const char* command : {"echo $$; exec sleep 600", "sleep 600 & echo $!; wait"}) {
    Child suite({"serve", "--", "sh", "-c", command});
    const int process = std::stoi(suite.line());
    suite.signal(SIGTERM);
    CHECK(suite.wait() == 128 + SIGTERM);
    // Nobody may have asked yet for the end of one whose parent is gone.
    bool runs = true;
    for (int i = 0; i < (at_terminal ? 50 : 3000) && runs; ++i, ::usleep(20'000)) {
      std::ifstream status(absl::StrCat("/proc/", process, "/stat"));
      const std::string text{std::istreambuf_iterator<char>(status), {}};
      runs = !text.empty() && text.find(") Z ") == std::string::npos;
    }
    CHECK((!runs || at_terminal));
    if (runs) ::kill(process, SIGKILL);
  }
}

namespace {

// A scenario file, and a folder for what is found with it.
class Workload {
 public:
  explicit Workload(const std::string& text) { std::ofstream(path) << text; }
  ~Workload() {
    std::remove(path.c_str());
    std::filesystem::remove_all(found);
  }
  Workload(const Workload&) = delete;
  Workload& operator=(const Workload&) = delete;
  // Names of what was found, in order.
  std::vector<std::string> files() const {
    std::vector<std::string> out;
    if (!std::filesystem::exists(found)) return out;
    for (const auto& entry : std::filesystem::directory_iterator(found))
      if (entry.path().extension() == ".textproto") out.push_back(entry.path().filename().string());
    std::sort(out.begin(), out.end());
    return out;
  }

  const std::string path = scratch("textproto");
  const std::string found = scratch("found");
};

// Good as long as the leader lives and no answer is lost.
std::string fragile(int records) {
  return "step { create_topic { name: \"orders\" partitions: 1 } }\n"
         "step { add_client { name: \"shop\" kafka_producer { idempotent: false } } }\n"
         "step { run_program { client: \"shop\" rounds: " +
         std::to_string(records) +
         " operation { send { topic: \"orders\" value: \"%\" } } } }\n"
         "step { partition { topic: \"orders\" } expect { leo: " +
         std::to_string(records) + " leader_epoch: 0 } }\n";
}

// Under sanitizers, a sweep takes many seconds to list its faults, so only its progress shows how far it is.
bool await_first_failure(const std::string& errors) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(5);
  while (std::chrono::steady_clock::now() < deadline) {
    const std::string text = file_text(errors);
    const std::size_t count_end = text.rfind(" kinds of failures");
    if (count_end != std::string::npos && !text.substr(0, count_end).ends_with(" 0")) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  return false;
}

}  // namespace

TEST_CASE("what parts of a search find is made small and written under the numbers of its runs", "[merge]") {
  Workload workload(fragile(1));
  std::size_t findings = 0;
  for (const std::string part : {"0", "1"}) {
    Child search({"fuzz", "--sweep", "--passes", "1", "--workload", workload.path, "--out", workload.found,
                  "--shard", part + "/2", "--json"});
    for (std::string line = search.line(); line.find("\"planned\"") == std::string::npos;
         line = search.line()) {
      const json::value found = json::parse(line);
      CHECK(found.at("shrinking_runs").as_int64() > 0);
      const std::string file = found.at("file").as_string().c_str();
      CHECK(std::stoul(file.substr(file.rfind('-') + 1)) % 2 == std::stoul(part));
      const std::string recording = found.at("recording").as_string().c_str();
      CHECK(Child({"replay", recording}).wait() == 0);
      // Its command finds the same run again.
      std::filesystem::remove(file);
      const std::string again = found.at("again").as_string().c_str();
      const std::string options = " --shrink 0 --out " + workload.found + " >/dev/null 2>&1";
      CHECK(std::system((kProgram + again.substr(again.find(' ')) + options).c_str()) > 0);
      CHECK(std::filesystem::exists(file));
      ++findings;
    }
    CHECK(search.wait() > 0);
  }
  CHECK(findings > 1);
  CHECK(workload.files().size() == findings);
}

TEST_CASE("the recording of every story replays", "[merge]") {
  const std::string recording = scratch("story.wtj");
  for (const auto& file : std::filesystem::directory_iterator(WT_SOURCE_DIR "/scenarios")) {
    if (file.path().extension() != ".textproto") continue;
    INFO(file.path());
    CHECK(Child({"run", "--record", recording, file.path()}).wait() == 0);
    CHECK(Child({"replay", recording}).wait() == 0);
  }
  CHECK(Child({"run", "--record", recording, WT_SOURCE_DIR "/scenarios"}).wait() == kExitUsage);
  std::remove(recording.c_str());
}

TEST_CASE("a signal ends a search, and what was found until then is told", "[merge]") {
  const int signal = GENERATE(SIGINT, SIGTERM);
  Workload workload(fragile(200));
  const std::string errors = scratch("progress");
  Child search({"fuzz", "--sweep", "--passes", "1000", "--shrink", "1", "--jobs", "1", "--workload",
                workload.path, "--out", workload.found, "--json"},
               errors);
  REQUIRE(await_first_failure(errors));
  std::remove(errors.c_str());
  search.signal(signal);
  std::string last;
  for (std::string line = search.line(); !line.empty(); line = search.line()) last = line;
  const json::value end = json::parse(last);
  CHECK(end.at("runs").as_int64() < end.at("planned").as_int64());
  CHECK(end.at("kinds").as_int64() > 0);
  const int code = search.wait();
  CHECK(code > 0);
  CHECK((code == 128 + SIGTERM) == (signal == SIGTERM));
  CHECK(workload.files().size() == static_cast<std::size_t>(end.at("kinds").as_int64()));
}

TEST_CASE("a workload that fails without any fault is told as it fails, and no fault is tried") {
  Workload workload(
      "step { create_topic { name: \"orders\" partitions: 1 } }\n"
      "step { add_client { name: \"shop\" kafka_producer {} } }\n"
      "step { send { client: \"shop\" topic: \"orders\" value: \"a\" } }\n"
      "step { partition { topic: \"orders\" } expect { leo: 2 } }\n");
  const std::string errors = scratch("err");
  Child search({"fuzz", "--sweep", "--workload", workload.path, "--out", workload.found, "--json"}, errors);
  const json::value found = json::parse(search.line());
  CHECK(found.at("problem").as_string() == "leo is 1 instead of 2");
  CHECK(found.at("steps").as_int64() == 4);
  CHECK(json::parse(search.line()).at("planned").as_int64() == 1);
  CHECK(search.wait() == kExitMissed);
  CHECK(file_text(errors).find("fails without any fault, so none is tried: leo is 1") != std::string::npos);
  CHECK(file_text(errors).find("never passes") == std::string::npos);
  std::remove(errors.c_str());
}

TEST_CASE("a search ends in time, also in the middle of a run", "[merge]") {
  Workload workload(
      "step { create_topic { name: \"orders\" partitions: 1 } }\n"
      "step { add_client { name: \"shop\" kafka_producer {} } }\n"
      "step { run_program { client: \"shop\" rounds: 1000000 every_ms: 1\n"
      "  operation { send { topic: \"orders\" value: \"%\" } } } within_ms: 2000000000 }\n");
  const bool by_signal = GENERATE(false, true);
  const auto began = std::chrono::steady_clock::now();
  Child search({"fuzz", "--sweep", "--workload", workload.path, "--time", by_signal ? "600" : "1"});
  std::this_thread::sleep_for(std::chrono::seconds(1));
  if (by_signal) search.signal(SIGINT);
  CHECK(search.wait() == kExitDamaged);  // it has searched nothing
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(30));
}

TEST_CASE("a file without a step does not pass") {
  const Workload empty("");
  CHECK(Child({"run", empty.path}).wait() == kExitDamaged);
}

TEST_CASE("the exit code of many stories is the highest of theirs, and each has its JSON object") {
  Workload damaged("step { explode {} }");
  const std::string missed = scratch("missed.textproto");
  std::ofstream(missed) << "step { crash_broker { broker: 9 } }";
  Child run({"run", "--json", missed, damaged.path});
  CHECK(json::parse(run.line()).at("exit_code").as_int64() == 1);
  const json::value object = json::parse(run.line());
  CHECK(object.at("exit_code").as_int64() == 4);
  CHECK(object.at("line").as_int64() == 1);
  CHECK(run.wait() == 4);
  std::remove(missed.c_str());
}

TEST_CASE("what cannot be written is an error, and the old text stays") {
  const std::string text = "step{advance{ms:1}}";
  Workload story(text);
  const auto code_of = [&](const std::string& command) {
    return WEXITSTATUS(std::system((command + " 2>/dev/null").c_str()));
  };
  CHECK(code_of(kProgram + " run " + story.path + " >/dev/full") == 4);
  // No file may grow: what a full disk does.
  CHECK(code_of("trap '' XFSZ; ulimit -f 0; " + kProgram + " fmt " + story.path) == 4);
  CHECK(file_text(story.path) == text);
  CHECK(code_of(kProgram + " fmt " + story.path) == 0);
  CHECK(file_text(story.path) == "step { advance { ms: 1 } }\n");
}

}  // namespace program_test
