// The session core with a host that has no thread and no socket.

#include "sim/cluster/json_fields.h"
#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/produce.h"
#include "tests/catch.h"
#include "tests/unit/core/runner/memory_host.h"

namespace wt::harness {
namespace {

using Catch::Contains;

CoreOptions one_broker(ClockMode clock) {
  CoreOptions options;
  options.cluster.brokers = 1;
  options.clock = clock;
  return options;
}

cluster::json::object body_of(const HttpResponse& response, int status = 200) {
  INFO(response.body);
  REQUIRE(response.status == status);
  return cluster::parse_answer(response.body);
}

void create_orders(MemoryHost& host) {
  REQUIRE(host.http("POST", "/v1/topics", R"({"name":"orders"})").status == 201);
}

Slice request_bytes(std::int16_t api_key, kafka::Version version, const void* body) {
  kafka::RequestHeader header;
  header.request_api_key = api_key;
  header.request_api_version = version;
  header.client_id = "in-memory";
  return flatten(*kafka::encode_request(*kafka::find_api(api_key), header, body));
}

Slice produce_bytes(MemoryHost& host) {
  formats::BatchBuilder builder;
  formats::NewRecord record;
  record.value = "the first order";
  record.timestamp_ms = to_ms(host.kernel().now());
  builder.add(record);
  kafka::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = 1000;
  auto& topic = request.topic_data.emplace_back();
  topic.name = "orders";
  topic.partition_data.emplace_back().records = SliceList{builder.build()};
  return request_bytes(0, 9, &request);
}

Slice fetch_bytes(std::int32_t max_wait_ms) {
  kafka::FetchRequest request;
  request.max_wait_ms = max_wait_ms;
  request.min_bytes = 1;
  auto& topic = request.topics.emplace_back();
  topic.topic = "orders";
  topic.partitions.emplace_back().partition_max_bytes = 1 << 20;
  return request_bytes(1, 12, &request);
}

// Returns what the connection receives next.
std::string round_trip(MemoryHost& host, ConnectionId connection, Slice request) {
  host.send(connection, EntryKind::bytes, std::move(request));
  host.run_until([&] { return !host.peer(connection).received.empty(); });
  return std::exchange(host.peer(connection).received, {});
}

TEST_CASE("one thread serves a connection, routes, a wait, an advance and the timeline, and records them") {
  CoreOptions options = one_broker(GENERATE(ClockMode::flow, ClockMode::frozen));
  MemoryHost host(options);
  const cluster::json::object addresses = body_of(host.http("GET", "/v1/addresses"));
  CHECK(addresses.at("kafka") == "memory:9000");
  CHECK(addresses.at("pulsar") == "pulsar://memory:9001");
  CHECK(addresses.at("admin") == "http://memory:9002");
  CHECK(addresses.at("registry") == "http://memory:9003");
  create_orders(host);
  CHECK(body_of(host.http("GET", "/v1/overview")).at("events").as_array().size() > 0);

  const MemoryHost::PendingResponse wait = host.begin_http("GET", "/v1/wait?topic=orders&leo=1");
  const ConnectionId client = host.connect(0);
  CHECK_FALSE(wait->has_value());
  round_trip(host, client, produce_bytes(host));
  CHECK(body_of(host.await(wait)).at("reached") == true);
  CHECK_THAT(round_trip(host, client, fetch_bytes(0)), Contains("the first order"));

  const std::int64_t before_ms = to_ms(host.kernel().now());
  CHECK(body_of(host.http("POST", "/v1/advance", R"({"ms":60000})")).at("now_ms") == before_ms + 60'000);
  const std::string timeline = host.http("GET", "/v1/story").body;
  CHECK_THAT(timeline, Contains("orders is created") && Contains("in-memory") && Contains("Produce"));

  host.send(client, EntryKind::half_close);
  host.run_until([&] { return host.peer(client).is_closed; });
  host.check_replay();
}

TEST_CASE("a flowing clock follows the host's wall clock at its rate") {
  CoreOptions options = one_broker(ClockMode::flow);
  options.rate = 10;
  MemoryHost host(options);
  create_orders(host);
  const std::int64_t start_wall_ns = host.wall_ns();
  const TimeNs start_ns = host.kernel().now();
  round_trip(host, host.connect(0), fetch_bytes(5000));
  CHECK(to_ms(host.kernel().now() - start_ns) == 5000);
  CHECK(to_ms(host.wall_ns() - start_wall_ns) == 500);
  host.check_replay();
}

TEST_CASE("with a frozen clock, parked requests and waits end by the host's wall clock") {
  MemoryHost host(one_broker(ClockMode::frozen));
  create_orders(host);
  const std::int64_t start_wall_ns = host.wall_ns();
  const TimeNs start_ns = host.kernel().now();
  round_trip(host, host.connect(0), fetch_bytes(60'000));
  CHECK(to_ms(host.wall_ns() - start_wall_ns) == 100);
  const cluster::json::object late = body_of(host.http("GET", "/v1/wait?topic=orders&leo=1&timeout_ms=700"));
  CHECK(late.at("reached") == false);
  CHECK_THAT(late.at("report").as_string().c_str(), Contains("the clock is frozen"));
  CHECK(to_ms(host.wall_ns() - start_wall_ns) == 800);
  CHECK(host.kernel().now() == start_ns);
  host.check_replay();
}

TEST_CASE("a virtual clock moves on for a second wait after the first has ended") {
  MemoryHost host(one_broker(ClockMode::virtual_time));
  const TimeNs start_ns = host.kernel().now();
  const MemoryHost::PendingResponse first = host.begin_http("GET", "/v1/wait?topic=t&timeout_ms=1000");
  const MemoryHost::PendingResponse second = host.begin_http("GET", "/v1/wait?topic=t&timeout_ms=3000");
  host.await(first);
  CHECK(host.kernel().now() == start_ns + kSecond_ns);
  host.await(second);
  CHECK(host.kernel().now() == start_ns + 3 * kSecond_ns);
  host.check_replay();
}

TEST_CASE("the start advances a frozen clock where links take time") {
  CoreOptions options = one_broker(ClockMode::frozen);
  options.real_delays = true;
  MemoryHost host(options);
  const TimeNs ready_ns = host.kernel().now();
  CHECK(ready_ns > host.kernel().epoch());
  std::string response;
  host.core().execute_at_start(R"({"do":"create_topic","name":"orders"})",
                               [&response](std::string given) { response = std::move(given); });
  host.run_until([&response] { return !response.empty(); });
  CHECK(cluster::parse_answer(response).at("name") == "orders");
  CHECK(host.kernel().now() > ready_ns);
  const HttpResponse late = host.http("POST", "/v1/topics", R"({"name":"invoices"})");
  CHECK(body_of(late, 503).at("error").at("code") == "timed_out");
  host.check_replay();
}

TEST_CASE("a long advance leaves turns for other calls, one of which can end it") {
  MemoryHost host(one_broker(ClockMode::frozen));
  host.set_wall_step(5 * kMillisecond_ns);
  const TimeNs start_ns = host.kernel().now();
  const MemoryHost::PendingResponse advance = host.begin_http("POST", "/v1/advance", R"({"ms":86400000})");
  create_orders(host);
  CHECK_FALSE(advance->has_value());
  const cluster::json::object ended = body_of(host.http("DELETE", "/v1/advance"));
  CHECK(body_of(host.await(advance), 409).at("error").at("code") == "interrupted");
  CHECK(ended.at("now_ms") == to_ms(host.kernel().now()));
  CHECK(host.kernel().now() > start_ns);
  CHECK(host.kernel().now() < start_ns + kDay_ns);
  host.check_replay();
}

TEST_CASE("the host is told to close the port and the connections of a crashed broker") {
  MemoryHost host(one_broker(ClockMode::flow));
  const ConnectionId client = host.connect(0);
  REQUIRE(host.is_listening(0));
  REQUIRE(host.http("POST", "/v1/brokers/1/crash").status == 200);
  CHECK_FALSE(host.is_listening(0));
  CHECK(host.peer(client).is_closed);
  host.send(client, EntryKind::bytes, fetch_bytes(0));  // The runner must not record this.
  REQUIRE(host.http("POST", "/v1/brokers/1/restart").status == 200);
  host.run_until([&host] { return host.is_listening(0); });
  host.check_replay();
}

TEST_CASE("a connection that has used up its output window gets more only after the host unblocks it") {
  MemoryHost host(one_broker(ClockMode::frozen), 1);
  create_orders(host);
  const ConnectionId client = host.connect(0);
  round_trip(host, client, produce_bytes(host));
  REQUIRE(host.peer(client).is_blocked);
  host.send(client, EntryKind::bytes, fetch_bytes(0));
  host.core().runner().turn();
  CHECK(host.peer(client).received.empty());
  host.catch_up(client);
  host.core().runner().turn();
  CHECK_THAT(host.peer(client).received, Contains("the first order"));
  host.check_replay();
}

TEST_CASE("a finding closes ports and connections and ends waits") {
  MemoryHost host(one_broker(ClockMode::frozen));
  const ConnectionId client = host.connect(0);
  const MemoryHost::PendingResponse wait = host.begin_http("GET", "/v1/wait?topic=t");
  host.kernel().report("test.check", "on purpose", 0);
  host.core().runner().turn();
  CHECK(wait->has_value());
  CHECK_FALSE(host.is_listening(0));
  CHECK(host.peer(client).is_closed);
  CHECK(body_of(host.http("POST", "/v1/topics", R"({"name":"t"})"), 409).at("error").at("code") == "finding");
}

TEST_CASE("every call that is under way or comes later gets a response when the run finishes") {
  MemoryHost host(one_broker(ClockMode::frozen));
  host.set_wall_step(5 * kMillisecond_ns);
  std::vector<MemoryHost::PendingResponse> calls = {
      host.begin_http("GET", "/v1/wait?topic=t"),
      host.begin_http("POST", "/v1/advance", R"({"ms":86400000})"),
      host.begin_http("POST", "/v1/advance", R"({"ms":1})")};
  host.core().runner().turn();
  calls.push_back(host.begin_http("POST", "/v1/topics", R"({"name":"queued"})"));
  for (const MemoryHost::PendingResponse& call : calls) CHECK_FALSE(call->has_value());
  host.check_replay();
  calls.push_back(host.begin_http("POST", "/v1/topics", R"({"name":"late"})"));
  for (const MemoryHost::PendingResponse& call : calls) {
    REQUIRE(call->has_value());
    CHECK(body_of(**call, 503).at("error").at("code") == "stopped");
  }
}

}  // namespace
}  // namespace wt::harness
