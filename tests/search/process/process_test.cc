// What sim::Process controls, offers and diagnoses. runtimes.py tests it with the clients of other languages.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

#include "harness/process/shim/processor_facts.h"
#include "tests/search/process/process_helpers.h"
#include "wavetank/rapidcheck.h"

namespace wt::process_test {
namespace {

std::string scratch_file() {
  static const std::string path =
      fs::temp_directory_path() / ("wavetank-process-test-" + std::to_string(::getpid()));
  return path;
}

std::string take_scratch_file() {
  std::string text;
  std::getline(std::ifstream(scratch_file()), text, '\0');
  fs::remove(scratch_file());
  return text;
}

// --- control ---

TEST_CASE("the seed decides random numbers, clocks, ids and the order of threads") {
  const Command command = {kProbe + std::string(GENERATE("", "_static")), "chance"};
  const std::string output = output_of(Once(command));
  CHECK_THAT(output, Contains(" /wavetank/probe 0.00 "));
  CHECK(output_of(Once(command)) == output);
  sim::Campaign other = small_campaign();
  other.cluster.seed = 2;
  CHECK(output_of(Once(command, {}, other)) != output);
  CHECK(output_of(Once({kProbe, "threads"}, {}, other)) != output_of(Once({kProbe, "threads"})));
}

TEST_CASE("the processor's counter follows the virtual clock, also after an exec") {
  CHECK(output_of(Once({kProbe, "exec", kProbe, "counter"})) == "60\n");
}

TEST_CASE("a program finds itself and its libraries, and only the seccomp trap has a loader") {
  const std::string probe = fs::canonical(kProbe + std::string("_origin"));
  CHECK(output_of(Once({probe, "identity"})) == probe + " " + probe + "\n");
  CHECK(output_of(Once({"env", probe, "exec", "/proc/self/exe", "identity"})) == probe + " " + probe + "\n");
  const bool has_loader =
      output_of(Once({"sh", "-c", "grep -q wavetank-loader /proc/self/maps; echo $?"})) == "0\n";
  CHECK(has_loader == (kHasUserDispatch == 0 || std::getenv("WT_TRAP") != nullptr));
}

TEST_CASE("pipes, epoll, timers and signals work in virtual time") {
  require_ok(Once({kProbe, "descriptors"}).result);
}

TEST_CASE("signals interrupt, restart and cancel frequent calls") {
  require_ok(Once({kProbe, "interrupted"}).result);
}

TEST_CASE("a process that runs ahead during a wait does everything at the same time") {
  const std::string fault = GENERATE("crash after Produce", "second instance after Produce");
  std::set<std::vector<std::int64_t>> histories;
  for (const std::string wait : {"settle", "wait", "advance"}) {
    const auto program = [&](sim::Run& run) {
      for (const char* topic : {"orders", "invoices"}) run.cluster().create_topic(topic);
      run.cluster().write("orders", {{"1"}, {"2"}});
      sim::Process billing(run, "billing", {kBilling, "buffer", "correct"});
      if (wait == "settle") sim::Process::settle(run, 30s);
      if (wait == "wait") CHECK(!billing.wait(30s));
      if (wait == "advance") run.cluster().advance(30s);  // No process runs ahead of this call.
      std::vector<std::int64_t> times;
      for (const auto& invoice : run.cluster().records("invoices")) times.push_back(invoice.timestamp_ms);
      CHECK(times.size() >= 2);
      histories.insert(times);
    };
    play(program, {{"billing: " + fault, "", 1}});
  }
  CHECK(histories.size() == 1);
}

TEST_CASE("a program may replace a file and keep its attributes") {
  play([](sim::Run& run) {
    sim::Process process(run, "probe", {"sed", "-i", "s/1/2/", "etc/count"}, {{}, {{"etc/count", "1"}}});
    CHECK(process.wait() == 0);
    CHECK(process.read_file("etc/count") == "2");
    CHECK(!process.read_file("etc"));
  });
}

TEST_CASE("a script may run commands before its exec") {
  sim::ProcessOptions options;
  options.snapshot = GENERATE(true, false);
  options.files["etc/greeting"] = "hello";
  options.environment["WHO"] = "world";
  const char* const script = R"sh(echo "$(cat etc/greeting) $WHO" > made; exec env cat "$PWD/made")sh";
  CHECK(output_of(Once({GENERATE("sh", "bash"), "-c", script}, options)) == "hello world\n");
  play([&](sim::Run& run) {
    sim::Process process(run, "probe", {"sh", "-c", "exec \"$0\"_static threads > log", kProbe}, options);
    CHECK(process.wait() == 0);
    CHECK(process.read_file("log").value_or("").size() == 40);
    CHECK(!process.read_file("missing"));
  });
  CHECK(output_of(Once({kProbe, "exec", "/bin/echo", "replaced"}, options)) == "replaced\n");
}

TEST_CASE("a restarted instance sees the files of the last one, and draws other numbers") {
  play([](sim::Run& run) {
    sim::Process process(run, "probe", python(R"(
import os, random, uuid
again = os.path.exists('drawn')
drawn = {str(random.random()), str(uuid.uuid4())}
if again: print(len(drawn | set(open('drawn').read().split())))
else: open('drawn', 'w').write(' '.join(drawn)); os._exit(3))"));
    CHECK(process.wait() == 0);
    CHECK(process.starts() == 2);
    CHECK(process.output() == "4\n");
  });
}

TEST_CASE("the test can pause, crash and terminate a process") {
  const auto ending = GENERATE(std::pair("graceful", 0), std::pair("plain", 143), std::pair("stubborn", 137));
  play([&](sim::Run& run) {
    sim::Process process(run, "probe", {kProbe, ending.first});
    CHECK(!process.wait(2500ms));
    process.pause();
    run.cluster().advance(5s);
    CHECK(process.output() == "...");
    process.resume();
    CHECK(sim::Process::wait_until(
        run, [&] { return process.output() == "...."; }, 1s));
    process.crash();
    CHECK(!process.wait(2s));
    process.start();
    CHECK(!process.wait(2s));
    process.terminate();
    CHECK(process.wait(29s).has_value() == (ending.second != 137));
    CHECK(process.wait() == ending.second);
    CHECK(process.starts() == 3);
  });
}

// --- the cluster and faults ---

TEST_CASE("a process reaches the registry, the admin API, and Kafka with SASL") {
  const Once http(python(R"(
import os, urllib.request as web
for url in os.environ['SCHEMA_REGISTRY_URL'] + '/config', os.environ['PULSAR_ADMIN_URL'] + '/admin/v2/tenants':
    print(web.urlopen(url).read()))"));
  CHECK_THAT(output_of(http), Contains("BACKWARD") && Contains("public"));
  CHECK_THAT(http.result.report(), Contains("probe runs with PYTHONDONTWRITEBYTECODE=1"));
  sim::Campaign campaign = small_campaign();
  campaign.cluster.security_protocol = wavetank::SecurityProtocol::sasl_plaintext;
  campaign.cluster.sasl_users["billing"] = "secret";
  require_ok(
      campaign.run_with(Billing{{kBilling, "relay", "correct"}, true, {{{"PASSWORD", "secret"}}}}, {}));
  campaign.cluster.security_protocol = wavetank::SecurityProtocol::sasl_ssl;
  check_failure(Once({kProbe, "threads"}, {}, campaign).result, "process.start", "no TLS");
}

TEST_CASE("each fault around an effect has its consequence") {
  const sim::Campaign campaign = small_campaign();
  const Billing billing{{kBilling, "relay", "correct"}, true};
  for (const char* harmless : {"crash before Produce", "crash after OffsetCommit", "SIGTERM after Produce",
                               "slow thread before Produce"})
    require_ok(campaign.run_with(billing, {{std::string("billing: ") + harmless, "", 2}}));
  check_failure(campaign.run_with(billing, {{"billing: crash after Produce", "", 2}}), "order.twice",
                "12234");
  check_failure(campaign.run_with(billing, {{"billing: stall before Produce", "", 2}}), "order.twice",
                "12342");
  check_failure(campaign.run_with(billing, {{"kafka.request.received", "kill_client", 3, "OffsetCommit"}}),
                "order.twice", "12334");
  const auto has_two_members = [&](sim::Run& run) {
    billing(run);
    CHECK(run.cluster().group("billing").members.size() == 2);
  };
  play(has_two_members, {{"billing: second instance after OffsetCommit", "", 4}});
}

TEST_CASE("settle waits for a client that still looks for its coordinator") {
  play(Billing{{kBilling, "relay", "correct"}}, {{"controller.record.append", "crash", 1}});
}

TEST_CASE("a property shrinks to a slow worker and one more fault") {
  const sim::Campaign campaign = small_campaign();
  const Billing billing{{kBilling, "pool", "faulty"}};
  std::vector<sim::Fault> faults = campaign.faults(billing);
  std::erase_if(faults,
                [](const sim::Fault& fault) { return fault.point.find("slow") == std::string::npos; });
  const auto fails = [&](const std::vector<sim::Fault>& list) {
    return !campaign.run_with(billing, list).ok();
  };
  std::uint64_t seed = 0;
  const auto draw = [&] { return sim::fault_lists(faults, 4)(rc::Random(seed), 0); };
  while (!fails(draw().value())) REQUIRE(++seed < 200);
  const std::vector<sim::Fault> shrunk = rc::shrinkable::findLocalMin(draw(), fails).first;
  CHECK(shrunk.size() == 2);
  CHECK(std::ranges::count(shrunk, "billing: slow thread in a job", &sim::Fault::point) == 1);
}

// --- peers ---

TEST_CASE("processes reach each other over links that can fail") {
  const std::string twin = GENERATE("faulty", "correct");
  const auto pays_once = [&twin](sim::Run& run) {
    const char* const script = WT_SOURCES "/python/payments.py";
    sim::ProcessOptions reliable;
    reliable.faults = sim::ProcessFaults::none();
    const sim::Process bank(run, "bank", {WT_PYTHON, "-I", "-S", "-u", script, "bank"}, reliable);
    sim::Process payer(run, "payer", {WT_PYTHON, "-I", "-S", script, twin});
    run.expect(payer.wait() == 0, "exit");
    run.expect(bank.output().find("booked") != std::string::npos, "payment.lost", bank.output());
    run.expect(bank.output().find("booked") == bank.output().rfind("booked"), "payment.twice");
  };
  const sim::Campaign campaign = small_campaign();
  require_ok(campaign.run_with(pays_once, {{"payer: refused connection to port 8080", "", 1},
                                           {"payer: lost connection before write to port 8080", "", 1}}));
  const sim::Result result =
      campaign.run_with(pays_once, {{"payer: lost connection after write to port 8080", "", 1}});
  if (twin == "correct") return require_ok(result);
  check_failure(result, "payment.twice", "");
}

TEST_CASE("virtual time stands still while an outside peer works") {
  wavetank::Cluster outside;
  outside.on("registry.request.received").delay(200ms);
  const std::string url = outside.registry_url();
  const Command ask =
      python("import urllib.request as web; print(web.urlopen('" + url + "/config', timeout=0.05).read())");
  CHECK_THAT(Once(ask).result.report(),
             Contains("where nothing in the simulation listens") && Contains("outside_ports"));
  sim::ProcessOptions options;
  options.outside_ports = {static_cast<std::uint16_t>(std::stoi(url.substr(url.rfind(':') + 1)))};
  options.outside_timeout = 20s;
  const Once once(ask, options);
  CHECK_THAT(output_of(once), Contains("BACKWARD"));
  CHECK_THAT(once.result.report(), Contains("repeat only as far as that peer"));
}

// --- diagnoses ---

TEST_CASE("what the simulation cannot control ends the run by name") {
  check_failure(Once({kProbe, "unknown"}).result, "process.system_call", "kcmp");
  check_failure(Once({kProbe, "segv"}).result, "process.crashed", "SIGSEGV");
  check_failure(Once({"no-such-program"}).result, "process.start", "is not on PATH");
  sim::ProcessOptions impatient;
  impatient.spin_limit = 100ms;
  check_failure(Once({kProbe, "spin"}, impatient).result, "process.stuck", "spin_limit");
  check_failure(Once({"sh", "-c", "mkfifo named; cat named"}).result, "process.system_call", "pipe 'named'");
  check_failure(Once({"sh", "-c", "no-such-program"}).result, "process.start", "no-such-program: not found");
}

TEST_CASE("a script's first line is diagnosed") {
  const auto report_of = [](const std::string& first_line) {
    std::ofstream(scratch_file()) << first_line << "\nexec true\n";
    fs::permissions(scratch_file(), fs::perms::owner_all);
    const Once once({scratch_file()});
    take_scratch_file();
    return once.result.report();
  };
  CHECK_THAT(report_of("#!/bin/sh\r"), Contains("line ends of Windows"));
  CHECK_THAT(report_of("#!/no/such/shell"), Contains("names '/no/such/shell' after #!"));
}

TEST_CASE("a failed exit without a restart is noted, and so is a relative path") {
  const std::string relative = fs::relative(WT_SOURCES "/README.md");
  CHECK_THAT(Once({"cat", relative}).result.report(),
             Contains("exit code 1 in at least one run") && Contains("which has no '" + relative + "'"));
  CHECK_THAT(Once({"cat", WT_SOURCES "/README.md", "nothing"}).result.report(), !Contains("which has no"));
}

TEST_CASE("settle refuses a quiet time that it cannot wait for") {
  play([](sim::Run& run) {
    const sim::Process process(run, "probe", {"true"});
    for (const wavetank::Duration quiet : {wavetank::Duration(-1), wavetank::Duration::max()})
      CHECK_THROWS_WITH(sim::Process::settle(run, quiet), Contains("between zero and a day"));
  });
}

// The query goes to the probe's own socket.
TEST_CASE("a DNS query ends the run with the name") {
  const Once once(python(R"(
import socket
resolver = socket.socket(type=socket.SOCK_DGRAM)
resolver.bind(('127.0.0.1', 53))
resolver.sendto(bytes(12) + b'\2db\7invalid\0', resolver.getsockname()))"));
  check_failure(once.result, "process.address", "'db.invalid'");
}

TEST_CASE("a run that does not repeat says where it differs") {
  check_failure(Once({kProbe, "uncontrolled"}).result, "repeatable", "again: probe#1 | drew");
  sim::Campaign open = small_campaign();
  open.isolated = false;
  const Once outside(python("print(open('" + scratch_file() + "', 'a').tell()); open('" + scratch_file() +
                            "', 'a').write('x')"),
                     {}, open);
  CHECK(take_scratch_file() == "xx");
  check_failure(outside.result, "repeatable", "again: probe#1 | 1");
  CHECK_THAT(outside.result.report(), Contains(scratch_file() + "', which is outside its folder"));
}

TEST_CASE("a campaign changes no real file") {
  CHECK(output_of(Once({"sh", "-c", "echo x >> $0; cat $0", scratch_file()})) == "x\n");
  CHECK(take_scratch_file().empty());
}

TEST_CASE("a later failure of the same check is played again too") {
  const auto program = [](sim::Run& run) {
    const bool first = run.fault("first");
    const bool second = run.fault("second");
    sim::Process process(run, "probe", {"sh", "-c", "exec \"$0\" $MODE", kProbe},
                         {{{"MODE", second ? "uncontrolled" : "threads"}}});
    run.expect(process.wait() == 0 && !first && !second, "struck");
  };
  sim::Campaign campaign = small_campaign();
  campaign.pairs = 0;
  CHECK_THAT(campaign.run(program).report(), Contains("struck in 2") && Contains("repeatable in 1"));
}

TEST_CASE("a service that never starts well is reported with its last output") {
  const auto program = [](sim::Run& run) {
    sim::ProcessOptions options;
    options.restart_delay = 5min;
    const sim::Process process(run, "probe", {"cat", "nothing"}, options);
    sim::Process::settle(run);
  };
  check_failure(small_campaign().run_with(program, {}), "liveness.service", "cat: nothing");
}

TEST_CASE("addresses repeat where the kernel's randomisation cannot be turned off") {
  // Like Docker's, this filter refuses the call. It ends with its thread.
  const auto without_personality = [] {
    sock_filter rules[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_personality, 0, 1),
        BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EPERM), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
    const sock_fprog filter{std::size(rules), rules};
    ::prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L);
    ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter);
    return Once({kProbe, "address"}).result;
  };
  const sim::Result result = std::async(std::launch::async, without_personality).get();
  require_ok(result);
  CHECK_THAT(result.report(), !Contains("random addresses") && !Contains("went another way"));
}

TEST_CASE("invalid options are refused") {
  check_failure(Once(Command()).result, "exception", "must not be empty");
  check_failure(Once({kProbe}, {{}, {{"a/../../b", ""}}}).result, "exception", "inside the folder");
  check_failure(Once({kProbe}, {{{"A=B", ""}}}).result, "exception", "'A=B'");
  check_failure(Once({kProbe}, {{}, {{"a", ""}, {"a/b", ""}}}).result, "exception",
                "both a file and a folder");
  check_failure(Once({"cat -n"}).result, "process.start", "a string of its own");
}

// --- cleaning up ---

TEST_CASE("nothing outlives its campaign, and a neighbour's end does no harm") {
  std::string workspace;
  const std::string message_file = scratch_file();
  bool dies = false;
  const auto program = [&](sim::Run& run) {
    sim::Process process(run, "probe", {kProbe, "stubborn"});
    run.expect(!process.wait(1s), "exit");
    workspace = fs::path(process.folder()).parent_path().parent_path();
    run.expect(processes_in(workspace) == 2, "count");
    if (!dies) return;
    std::ofstream(message_file) << workspace;
    std::raise(SIGKILL);
  };
  {
    const sim::Campaign campaign = small_campaign();
    require_ok(campaign.run_with(program, {}));
    const pid_t child = ::fork();
    dies = child == 0;
    if (dies) std::_Exit(campaign.run_with(program, {}).ok() ? 0 : 1);
    ::waitpid(child, nullptr, 0);
    const std::string killed = take_scratch_file();
    REQUIRE(!killed.empty());
    for (int i = 0; i < 1000 && (fs::exists(killed) || processes_in(killed) > 0); ++i)
      std::this_thread::sleep_for(20ms);
    CHECK(!fs::exists(killed));
    CHECK(processes_in(killed) == 0);
    CHECK(processes_in(workspace) == 1);
    require_ok(campaign.run_with(program, {}));
  }
  CHECK(!fs::exists(workspace));
  CHECK(processes_in(workspace) == 0);
}

// --- debugging ---

TEST_CASE("a failure has its output on the timeline, a recording and the line that repeats it") {
  const Once once({"sh", "-c", "exec cat nothing"}, {}, sim::Campaign());
  check_failure(once.result, "exit", "");
  const sim::Failure& failure = once.result.failures[0];
  CHECK_THAT(failure.timeline, Contains("| cat: nothing") && Contains("ends with exit code 1"));
  CHECK_THAT(failure.repeat, Contains("run_with"));
  CHECK(fs::remove(failure.recording));
}

TEST_CASE("the report of a sanitizer fails the run") {
  const std::string probe = kProbe;
  require_ok(Once({probe + "_address", "threads"}).result);
  check_failure(Once({probe + "_address", "overflow"}).result, "process.sanitizer", "in overflow_heap");
  if (kHasRoomForTsan == 0)
    return check_failure(Once({probe + "_thread", "race"}).result, "process.start", "has ThreadSanitizer");
  require_ok(Once({probe + "_thread", "threads"}).result);
  check_failure(Once({probe + "_thread", "race"}).result, "process.sanitizer", "data race");
}

TEST_CASE("gdb stops in a thread of the same run", "[.gdb]") {
  sim::Campaign campaign = small_campaign();
  campaign.gdb = "probe";
  const std::string gdb =
      "gdb -nx -batch -ex 'tbreak take_turns' -ex continue -ex backtrace -ex continue >" + scratch_file();
  ::setenv("WAVETANK_GDB", gdb.c_str(), 1);
  const Command command = {kProbe + std::string(GENERATE("", "_static")), "chance"};
  CHECK(output_of(Once(command, {}, campaign)) == output_of(Once(command)));
  CHECK_THAT(take_scratch_file(), Contains("#0  take_turns"));
  ::setenv("WAVETANK_GDB", "false", 1);
  check_failure(Once(command, {}, campaign).result, "process.start", "WAVETANK_GDB");
  campaign.gdb = "probe#2";
  CHECK_THROWS_WITH(Once(command, {}, campaign), Contains("no instance"));
}

}  // namespace
}  // namespace wt::process_test
