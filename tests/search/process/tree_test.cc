// Services that are trees of processes. linux_test.cc compares their system calls with those of Linux.
#include "tests/search/process/process_helpers.h"

namespace wt::process_test {
namespace {

Command shell(const std::string& script) {
  return {"sh", "-c", script, kProbe};
}

TEST_CASE("a shell has pipes, jobs, traps and timeouts in virtual time") {
  const char* const script = R"sh(
seq 20000 | gzip | gunzip | tail -n 1
yes | head -n 1
for i in 3 1 2; do (sleep "${i}00"; echo "job $i" >> jobs) & done; wait; cat jobs
timeout 50 sleep 1000; echo "timeout $?"
bash -c 'trap "echo trapped; exit 3" TERM; (sleep 1; kill $$) & while :; do sleep 0.3; done'; echo "trap $?"
bash -c 'cat <(echo substituted) - <<< here'
echo 'echo "$0"' > plain; chmod +x plain; ./plain
printf '#!/bin/sh\necho "$0"' > marked; chmod +x marked; "$PWD/marked"
date +%M)sh";
  CHECK(output_of(Once(shell(script))) ==
        "20000\ny\njob 1\njob 2\njob 3\ntimeout 124\ntrapped\ntrap 3\nsubstituted\nhere\n./plain\n"
        "/wavetank/probe/marked\n05\n");
}

TEST_CASE("the seed decides the order of processes") {
  const Command command =
      shell("for name in a b c; do (for i in 1 2 3 4 5 6; do echo $name; done) & done; sleep 1");
  const Command after_snapshot = shell("sleep 0; " + command[2]);
  sim::Campaign other = small_campaign();
  other.cluster.seed = 2;
  CHECK(output_of(Once(command)) == output_of(Once(command)));
  CHECK(output_of(Once(after_snapshot)) != output_of(Once(after_snapshot, {}, other)));
}

TEST_CASE("Python's subprocess and multiprocessing work") {
  sim::ProcessOptions options;
  options.files["main.py"] = R"(
import multiprocessing, os, subprocess
def add(total):
    for _ in range(50):
        with total.get_lock():
            value = total.value
            os.sched_yield()
            total.value = value + 1
if __name__ == '__main__':
    print(subprocess.run('echo out; exit 7', shell=True, capture_output=True).returncode)
    for method in 'fork', 'spawn', 'forkserver':
        context = multiprocessing.get_context(method)
        total = context.Value('i', 0)
        workers = [context.Process(target=add, args=[total]) for _ in range(2)]
        for worker in workers: worker.start()
        for worker in workers: worker.join()
        print(total.value))";
  CHECK(output_of(Once({WT_PYTHON, "-I", "-S", "main.py"}, options)) == "7\n100\n100\n100\n");
}

TEST_CASE("a service behind a launcher has its faults") {
  const Billing billing{{"sh", "-c", "\"$0\" relay correct | cat; exit 1", kBilling}, true};
  require_ok(small_campaign().run_with(billing, {{"billing: crash before Produce", "", 2}}));
  check_failure(small_campaign().run_with(billing, {{"billing: crash after Produce", "", 2}}), "order.twice",
                "12234");
}

TEST_CASE("the processes of a launcher come from its snapshot, and one of them may be lost") {
  const std::string program =
      std::string(WT_PYTHON) + " -ISc 'import os, time; print(os.getpid() - os.getppid()); ";
  const Command draw = shell(program + "print(hash(\"a\"), os.urandom(4).hex())' | cat; echo end");
  sim::Campaign other = small_campaign();
  other.cluster.seed = 2;
  const std::string first = output_of(Once(draw));
  const std::string second = output_of(Once(draw, {}, other));
  CHECK(first.ends_with("\nend\n"));
  CHECK(first.substr(0, first.find(' ')) == second.substr(0, second.find(' ')));
  CHECK(first != second);
  const std::string overflow =
      "time.sleep(1); os.execv(os.sys.argv[1], [\"probe\", \"recursion\"])' \"$0\"; true";
  check_failure(Once(shell(program + overflow)).result, "process.crashed", "ended with SIGSEGV");
}

TEST_CASE("a fault kills one worker, and its instance goes on") {
  const auto when = GENERATE(std::pair("before", "ac"), std::pair("after", "abc"));
  const auto program = [&when](sim::Run& run) {
    sim::Process process(run, "pool", python(R"(
import os
for letter in b'a', b'b', b'c':
    if os.fork() == 0:
        os.write(os.open('ledger', os.O_WRONLY | os.O_CREAT | os.O_APPEND), letter)
        os._exit(0)
    print(os.wait()[1], end=' '))"));
    CHECK(process.wait() == 0);
    CHECK(process.output() == "0 9 0 ");
    CHECK(process.read_file("ledger") == when.second);
  };
  play(program, {{std::string("pool: worker killed ") + when.first + " write to ledger", "", 2}});
}

TEST_CASE("a child's crash or sanitizer report fails the run, although its parent goes on") {
  check_failure(Once(shell("\"$0\" segv; true")).result, "process.crashed",
                "child process, process_probe, that ended with SIGSEGV");
  check_failure(Once(shell("\"$0\"_address overflow; true")).result, "process.sanitizer", "in overflow_heap");
  check_failure(Once(shell("\"$0\" recursion; true")).result, "process.crashed", "ended with SIGSEGV");
  require_ok(Once(shell("sleep 9 & kill -SEGV $!; wait; true")).result);
}

TEST_CASE("no process of a tree outlives its instance") {
  const bool crashes = GENERATE(true, false);
  play([crashes](sim::Run& run) {
    sim::ProcessOptions options;
    options.restarts = false;
    sim::Process process(run, "probe", shell("(setsid sleep 999 &); sh -c 'sleep 999 & wait' & sleep 5"),
                         options);
    CHECK(!process.wait(1s));
    CHECK(processes_in(process.folder()) == 5);
    if (crashes) process.crash();
    CHECK(process.wait() == (crashes ? 137 : 0));
    CHECK(processes_in(process.folder()) == 0);
  });
}

TEST_CASE("a Unix socket connects two services") {
  play([](sim::Run& run) {
    const sim::Process server(run, "server", python(R"(
import socket
listener = socket.socket(socket.AF_UNIX)
listener.bind('door'); listener.listen()
while True:
    with listener.accept()[0] as guest: guest.sendall(guest.recv(9).upper()))"));
    sim::Process client(run, "client", python(R"(
import socket, time
time.sleep(1)
link = socket.socket(socket.AF_UNIX)
link.connect('../server/door'); link.send(b'hello'); print(link.recv(9)))"));
    CHECK(client.wait() == 0);
    CHECK(client.output() == "b'HELLO'\n");
  });
}

TEST_CASE("npm starts a service", "[.npm]") {
  sim::ProcessOptions options;
  options.environment = {{"npm_config_offline", "true"},
                         {"npm_config_update_notifier", "false"},
                         {"npm_config_cache", "/wavetank/.tmp/npm"}};
  options.files["package.json"] = R"({"scripts": {"start": "node main.js"}})";
  options.files["main.js"] = R"(
const cluster = require('cluster'), net = require('net');
if (cluster.isWorker) net.createServer(link => link.end('from a worker')).listen(8000, '127.0.0.1');
else cluster.fork().on('listening', () => net.connect(8000, '127.0.0.1').on('data', text => {
  console.log(text.toString(), Object.keys(require('os').networkInterfaces()));
  cluster.disconnect();
})))";
  CHECK_THAT(output_of(Once({"npm", "start"}, options)), Contains("from a worker [ 'lo' ]"));
}

TEST_CASE("Node's ticks of a millisecond thin out while it is idle, and delay other timers only a little",
          "[.npm]") {
  const char* const script = R"(
let ticks = 0;
const ticker = setInterval(() => ++ticks, 1), began = Date.now();
const late = ms => new Promise(done => setTimeout(() => done(Date.now() - began - ms), ms));
Promise.all([late(10), late(160), late(3000)]).then(all => {
  clearInterval(ticker);
  console.log(ticks > 150 && ticks < 600, all[0] <= 2, all[1] <= 12, all[2] <= 21, ticks, all);
}))";
  CHECK_THAT(output_of(Once({"node", "-e", script})), Contains("true true true true"));
}

TEST_CASE("PostgreSQL is created, serves another service and recovers from a crash", "[.postgres]") {
  const char* const server = R"(
export PGDATA="$TMPDIR/data"
[ -d "$PGDATA" ] || initdb -N -A trust -U app --no-locale --wal-segsize=1 > /dev/null
rm -f "$PGDATA/postmaster.pid"
exec postgres -k "$TMPDIR" -c shared_buffers=8MB)";
  std::set<std::string> outputs;
  play([&](sim::Run& run) {
    sim::Process postgres(run, "postgres", shell(server));
    const auto ask = [&](const std::string& host, const std::string& query) {
      REQUIRE(!postgres.wait(5s));
      sim::Process psql(run, "psql", {"psql", "-XAtq", "-h", host, "-U", "app", "-c", query, "postgres"});
      CHECK(psql.wait() == 0);
      return psql.output();
    };
    const std::string row =
        ask("127.0.0.1", "SELECT gen_random_uuid(), now()::date INTO t; SELECT *, pg_sleep(300) FROM t");
    CHECK_THAT(row, Contains("|2020-01-01|"));
    postgres.crash();
    CHECK(ask("/wavetank/.tmp", "SELECT *, '' FROM t") == row);
    CHECK_THAT(postgres.output(), Contains("automatic recovery in progress"));
    outputs.insert(row + postgres.output());
  });
  CHECK(outputs.size() == 1);
}

}  // namespace
}  // namespace wt::process_test
