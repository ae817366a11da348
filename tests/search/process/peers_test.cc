// sim::Peers. tests/search/explore/test_systems.py has whole searches of services with peers.
#include "wavetank/peers.h"

#include <cstdlib>

#include "tests/search/process/process_helpers.h"

namespace wt::process_test {
namespace {

// It adds a line to its file for each POST, and responds with the number of lines.
sim::Peer counter() {
  return {"counter", python(R"(
import socket
server = socket.create_server(('127.0.0.1', 9000))
print('listening', flush=True)
while True:
    client = server.accept()[0]
    request = client.recv(999)
    if request.startswith(b'POST'): open('calls', 'a').write('call\n')
    if request: client.send(b'HTTP/1.1 200 OK\r\n\r\n%d' % len(open('calls', 'a+').seek(0) or open('calls').readlines()))
    client.close())")};
}

Command http_call(const std::string& method) {
  return python(R"(
import socket, time
began = time.time()
try:
    client = socket.create_connection(('127.0.0.1', 9000))
    client.send(b')" +
                method + R"( / HTTP/1.1\r\n\r\n')
    words = client.makefile().read().split()
    print(words[1], words[-1], round(time.time() - began))
except OSError as error: print(type(error).__name__))");
}

TEST_CASE("a campaign prepares its peers once, and every run starts with that result") {
  sim::Campaign campaign = small_campaign();
  const sim::PeerOptions options{
      .servers = {counter()},
      .prepare = {http_call("POST"),
                  {"sh", "-c",
                   "cd /wavetank/counter; mkdir -p a/b; echo 1 > a/b/c; echo 2 > d; ln -s d e; echo 3 > f; "
                   "head -c 9 /dev/urandom | od > drawn"}}};
  const char* const list = "cd /wavetank/counter; find . -printf '%p %y %m %T@\\n'; cat a/b/c e f drawn";
  const char* const damage =
      "cd /wavetank/counter; rm -r a e; echo > a; mkdir e; echo 4 > d; chmod 0 f; echo > g";
  std::set<std::string> listings;
  for (campaign.cluster.seed = 1; campaign.cluster.seed <= 3; ++campaign.cluster.seed) {
    const auto program = [&](sim::Run& run) {
      sim::Peers peers(run, options);
      listings.insert(peers.check({"sh", "-c", list}));
      CHECK(peers.output("counter") == "listening\n");
      CHECK(peers.check(http_call("POST")) == "200 2 0\n");
      CHECK(peers.check({"sh", "-c", damage}).empty());
    };
    require_ok(campaign.run_with(program, {}));
  }
  REQUIRE(listings.size() == 1);
  CHECK_THAT(*listings.begin(), Contains("\n1\n2\n3\n"));
}

TEST_CASE("a peer is unavailable, late or down, and keeps its data") {
  const auto outcome = [](const std::string& fault, sim::PeerFaults faults = {}) {
    std::string text;
    const auto program = [&](sim::Run& run) {
      sim::Peers peers(run, {.servers = {counter()}, .faults = faults});
      const sim::Process caller(run, "caller", http_call("POST"));
      sim::Process::settle(run);
      text = caller.output() + peers.check(http_call("GET"));
    };
    const sim::Result result =
        small_campaign().run_with(program, {{.point = "caller: " + fault, .is_drawn = true}});
    INFO(result.report());
    CHECK(result.ok());
    return text;
  };
  CHECK(outcome("503 response to POST at port 9000") == "503 close 0\n200 0 0\n");
  CHECK(outcome("late response to POST at port 9000") == "200 1 70\n200 1 0\n");
  CHECK(outcome("peer crash before write to port 9000") == "ConnectionResetError\n200 0 0\n");
  CHECK(outcome("503 response to POST at port 9000", sim::PeerFaults::none()) == "200 1 0\n200 1 0\n");
}

TEST_CASE("a check that fails or hangs, and peers that come late, fail the run") {
  const auto checking = [](const std::string& script) {
    const auto program = [&](sim::Run& run) { (void)sim::Peers(run, {}).check({"sh", "-c", script}); };
    return small_campaign().run_with(program, {});
  };
  check_failure(checking("echo no table >&2; exit 3"), "peers.check", "exit code 3. no table");
  check_failure(checking("sleep 99"), "peers.check", "did not end");
  const auto late = [](sim::Run& run) {
    const sim::Process early(run, "early", {"sleep", "1"});
    const sim::Peers peers(run, {});
  };
  check_failure(small_campaign().run_with(late, {}), "exception", "must precede every Process");
}

// test_systems.py names the service and the schema.
TEST_CASE("a service with PostgreSQL has one trace", "[.trace]") {
  const char* const service = std::getenv("WT_SERVICE");
  const char* const schema = std::getenv("WT_SCHEMA");
  REQUIRE((service != nullptr && schema != nullptr));
  std::set<std::string> traces;
  const auto program = [&](sim::Run& run) {
    for (const char* topic : {"input", "output"}) run.cluster().create_topic(topic);
    run.cluster().write("input", {{"al"}, {"bo"}, {"cy"}});
    sim::Peers peers(run, {.postgres = true, .prepare = {{"psql", "-Xf", schema}}});
    const sim::Process shop(run, "shop", {"sh", "-c", std::string("exec ") + service});
    sim::Process::settle(run);
    const std::string rows =
        peers.check({"psql", "-XAtc", "SELECT *, xmin, pg_current_wal_lsn() FROM orders"});
    CHECK(std::count(rows.begin(), rows.end(), '\n') == 3);
    traces.insert(std::to_string(run.cluster().trace_hash()) + "\n" + rows + shop.output());
  };
  // Each campaign has a database and snapshots of its own.
  for (int campaigns = 0; campaigns < 2; ++campaigns) {
    const sim::Campaign campaign = small_campaign();
    for (int runs = 0; runs < 25; ++runs)
      require_ok(
          campaign.run_with(program, {{"shop: lost connection after COMMIT of INSERT orders", "", 2}}));
  }
  INFO(*traces.begin() + "\n" + *traces.rbegin());
  CHECK(traces.size() == 1);
}

TEST_CASE("a campaign with PostgreSQL finds a service that writes twice", "[.twice]") {
  const char* const service = std::getenv("WT_SERVICE");
  const char* const schema = std::getenv("WT_SCHEMA");
  REQUIRE((service != nullptr && schema != nullptr));
  const auto program = [&](sim::Run& run) {
    for (const char* topic : {"input", "output"}) run.cluster().create_topic(topic);
    run.cluster().write("input", {{"al"}});
    sim::Peers peers(run, {.postgres = true, .prepare = {{"psql", "-Xf", schema}}});
    const sim::Process shop(run, "shop", {"sh", "-c", std::string("exec ") + service});
    sim::Process::settle(run);
    const bool is_stored = peers.check({"psql", "-XAtc", "SELECT item FROM orders"}) == "al\n";
    run.expect(is_stored && !run.cluster().records("output").empty(), "order.announced", "It lacks al.");
  };
  check_failure(small_campaign().run(program), "order.announced", "lacks al");
}

}  // namespace
}  // namespace wt::process_test
