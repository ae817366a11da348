// The simulation must behave like Linux, leave a correct program's result alone, and stay within its limits.
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <sstream>

#include "tests/search/process/process_helpers.h"

namespace wt::process_test {
namespace {

constexpr const char* kLinuxProbe = WT_SERVICES "/process_linux_probe";

// Runs a script in a folder of its own.
std::string output_on_linux(const std::string& script) {
  const std::string whole =
      "folder=$(mktemp -d) && cd $folder && { " + script + "; } < /dev/null; rm -r $folder";
  const std::unique_ptr<FILE, int (*)(FILE*)> pipe(::popen(whole.c_str(), "r"), ::pclose);
  std::string text;
  for (int letter = 0; (letter = std::fgetc(pipe.get())) != EOF;) text += static_cast<char>(letter);
  return text;
}

// Returns the different outputs under so many seeds.
std::set<std::string> outputs_of(const Command& command, std::uint64_t seeds) {
  std::set<std::string> outputs;
  sim::Campaign campaign = small_campaign();
  for (campaign.cluster.seed = 1; campaign.cluster.seed <= seeds; ++campaign.cluster.seed)
    outputs.insert(output_of(Once(command, {}, campaign)));
  return outputs;
}

TEST_CASE("each probe of system calls sees what it sees on Linux") {
  const std::string probe = "'" + std::string(kLinuxProbe) + "' ";
  std::istringstream names(output_on_linux(probe));
  int probes = 0;
  for (std::string name; names >> name; ++probes) {
    INFO(name);
    CHECK(output_of(Once({kLinuxProbe, name})) == output_on_linux(probe + name));
  }
  CHECK(probes > 10);
}

TEST_CASE("the seed splits what is larger than a segment") {
  const char* const script = R"(
import socket
server = socket.create_server(('127.0.0.1', 0))
near = socket.create_connection(server.getsockname())
far = server.accept()[0]
for size in 536, 537:
    near.sendall(bytes(size))
    first = len(far.recv(size))
    print(first == size, end=' ')
    if first < size: far.recv(size))";
  CHECK(outputs_of(python(script), 10) == std::set<std::string>{"True False ", "True True "});
}

TEST_CASE("a process that reads the clock before its snapshot is not as old as the machine") {
  const char* const script = R"(
import os
uptime = float(open('/proc/uptime').read().split()[0])
began = int(open('/proc/self/stat').read().split()[21]) / os.sysconf('SC_CLK_TCK')
print(0 <= uptime - began < 5))";
  CHECK(output_of(Once(python(script))) == "True\n");
}

TEST_CASE("a folder is listed in alphabetical order") {
  CHECK(output_of(Once({"sh", "-c", "touch m z a q c; ls -U"})) == "a\nc\nm\nq\nz\n");
}

TEST_CASE("a call that Linux may lack is named in a note") {
  CHECK_THAT(Once({kProbe, "io_setup"}).result.report(), Contains("io_setup, which the simulation lacks"));
}

// --- the date ---

sim::Campaign campaign_at(std::chrono::system_clock::time_point date) {
  sim::Campaign campaign = small_campaign();
  campaign.date = std::chrono::ceil<std::chrono::seconds>(date);
  return campaign;
}

// Near the real date, the times that the kernel gives to files look like virtual ones.
TEST_CASE("the clock and the times of files follow the campaign's date") {
  const std::chrono::seconds distance(GENERATE(-86'400, -30, 0, 30, 3650 * 86'400));
  const sim::Campaign campaign = campaign_at(std::chrono::system_clock::now() + distance);
  const auto began = std::chrono::floor<std::chrono::seconds>(campaign.date).time_since_epoch().count();
  const char* const script =
      R"(date +%s; echo > old; sleep 60; echo > new; cat old > /dev/null; stat -c '%X %Y %Z' old new)";
  std::istringstream times(output_of(Once({"sh", "-c", script}, {}, campaign)));
  std::vector<std::int64_t> ages;
  for (std::int64_t time = 0; times >> time;) ages.push_back(time - began);
  CHECK(ages == std::vector<std::int64_t>{0, 0, 0, 0, 60, 60, 60});
}

TEST_CASE("a new certificate is valid at today's date", "[.openssl]") {
  sim::ProcessOptions options;
  options.files["new.pem"] = output_on_linux(
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost "
      "-keyout key.pem 2> /dev/null");
  const Command verify = {"openssl", "verify", "-CAfile", "new.pem", "new.pem"};
  CHECK_THAT(Once(verify, options).output, Contains("not yet valid"));
  CHECK(output_of(Once(verify, options, campaign_at(std::chrono::system_clock::now()))) == "new.pem: OK\n");
}

// --- correct programs ---

TEST_CASE("reading the clock is cheap, and computing is not idle") {
  CHECK(output_of(Once(python(R"(
import time
began = time.time()
for _ in range(1000000): time.time()
print(time.time() - began < 0.1))"))) == "True\n");
  play([](sim::Run& run) {
    const sim::Process process(run, "probe", {kProbe, "computes"});
    sim::Process::settle(run, 3s);
    CHECK(process.output() == "done\n");
  });
}

TEST_CASE("a restarted instance has read the clock and its id anew") {
  play([](sim::Run& run) {
    sim::Process process(run, "probe", python(R"(
import os, time
pid, began, steady = os.getpid(), time.time(), time.monotonic()
seen = os.listdir()
open(str(pid), 'w')
print(time.time() - began < 0.2, time.monotonic() - steady < 0.2, pid == os.getpid(), str(pid) not in seen, flush=True)
time.sleep(30)
os._exit(len(seen) < 2))"));
    CHECK(process.wait() == 0);
    CHECK(process.output() == "True True True True\nTrue True True True\nTrue True True True\n");
  });
}

TEST_CASE("Python's generator follows the run's seed, unless the program has seeded it") {
  const std::string draw = "; time.sleep(1); print(random.random())";
  CHECK(outputs_of(python("import random, time" + draw), 2).size() == 2);
  CHECK(outputs_of(python("import random, time; random.random()" + draw), 2).size() == 2);
  CHECK(outputs_of(python("import random, time; random.randbytes(10000)" + draw), 2).size() == 2);
  CHECK(outputs_of(python("import random, time; random.seed(42)" + draw), 2) ==
        std::set<std::string>{"0.6394267984578837\n"});
}

TEST_CASE("the hash seeds of a library in Rust do not end Python's snapshot") {
  const std::string seeds = "import os; os.getrandom(16, 4); os.getrandom(0); seed = os.getrandom(64); ";
  CHECK(outputs_of(python(seeds + "print(seed.hex())"), 2).size() == 1);
  CHECK(outputs_of(python(seeds + "print(os.urandom(64).hex())"), 2).size() == 2);
}

TEST_CASE("the watchdog leaves the signal stacks of threads alone") {
  sim::ProcessOptions options;
  options.spin_limit = 40ms;
  for (int round = 0; round < 3; ++round) require_ok(Once({kProbe, "signal_stacks"}, options).result);
}

// --- locks. languages.py has those of Rust, Go and Java. ---

TEST_CASE("an update between two locked sections is lost") {
  const Command command = GENERATE(Command{WT_SERVICES "/process_lost_update", "mutex"},
                                   Command{WT_SERVICES "/process_lost_update", "rwlock"},
                                   Command{WT_SERVICES "/process_lost_update", "spinlock"},
                                   Command{WT_SERVICES "/process_lost_update_static"},
                                   Command{WT_PYTHON, "-I", "-S", WT_SOURCES "/locks/lost_update.py"});
  CHECK(std::stoi(output_of(Once(command))) < 150);
}

// --- limits ---

TEST_CASE("a run that passes a limit fails by name") {
  sim::ProcessOptions options;
  options.memory_limit_bytes = options.file_limit_bytes = 32 << 20;
  const std::string hog = "import time\nblock = b'x' * (64 << 20)\nwhile True: time.time()";
  check_failure(Once(python(hog), options).result, "process.limit", "32 MiB of memory");
  check_failure(Once({"sh", "-c", "\"$0\" -c \"$1\"; true", WT_PYTHON, hog}, options).result, "process.limit",
                "32 MiB of memory");
  check_failure(
      Once({"sh", "-c", "for i in $(seq 99); do head -c 1M /dev/zero > $TMPDIR/$i; done"}, options).result,
      "process.limit", "files larger than 32 MiB");
  options.real_time_limit = 300ms;
  check_failure(Once(python("import os\nwhile True: sum(range(99999)); os.getpid()"), options).result,
                "process.limit", "300 ms of real time");
}

TEST_CASE("a run that a limit of the machine ends is not blamed for ending at another step") {
  // Each play has another number of turns before the limit is seen.
  const Command hog = python(
      "import time\ntime.sleep(1)\nblock = b'x' * (64 << 20)\nwhile True: print(1); time.sleep(0.0001)");
  sim::ProcessOptions memory;
  memory.memory_limit_bytes = 32 << 20;
  check_failure(Once(hog, memory).result, "process.limit", "32 MiB of memory");
  sim::ProcessOptions time;
  time.real_time_limit = 300ms;
  check_failure(Once(hog, time).result, "process.limit", "300 ms of real time");
}

TEST_CASE("a limit of the machine fails a run although only its second play passes it") {
  int plays = 0;
  const auto program = [&](sim::Run& run) {
    sim::ProcessOptions options;
    options.memory_limit_bytes = 32 << 20;
    options.restarts = false;
    const char* const code = ++plays == 2 ? "block = b'x' * (64 << 20)\nwhile True: print(1)" : "pass";
    sim::Process process(run, "probe", python(code), options);
    run.expect(process.wait() == 0, "exit");
  };
  check_failure(small_campaign().run_with(program, {}), "process.limit", "32 MiB of memory");
}

TEST_CASE("an instance with too many threads, processes or descriptors fails by name") {
  const auto result_of = [](const std::string& step) {
    return Once(python("import _thread, os, time\nfor _ in range(1100): " + step)).result;
  };
  check_failure(result_of("_thread.start_new_thread(time.sleep, (99,))"), "process.limit", "1024 threads");
  check_failure(result_of("os.open('/dev/null', 0)"), "process.limit", "1000 descriptors");
  check_failure(Once({"sh", "-c", "for i in $(seq 300); do sleep 99 & done; wait"}).result, "process.limit",
                "256 processes");
}

TEST_CASE("a kill from outside is no ordinary restart") {
  const auto program = [](sim::Run& run) {
    sim::Process process(run, "probe", {kProbe, "stubborn"});
    CHECK(!process.wait(1s));
    for (const pid_t pid : pids_in(process.folder())) ::kill(pid, SIGKILL);
    (void)process.wait(5s);
  };
  check_failure(small_campaign().run_with(program, {}), "process.limit",
                "SIGKILL from outside the simulation");
}

}  // namespace
}  // namespace wt::process_test
