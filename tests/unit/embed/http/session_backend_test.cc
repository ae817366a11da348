// The control API on a running cluster.
#include "harness/embed/http/session_backend.h"

#include <boost/json.hpp>
#include <future>
#include <thread>

#include "tests/catch.h"

namespace session_backend_test {

using namespace wt;
using namespace wt::harness;

namespace {

namespace json = boost::json;

struct Rig {
  explicit Rig(ClockMode clock = ClockMode::frozen) : session(start(clock)), backend(*session) {}
  static std::unique_ptr<Session> start(ClockMode clock) {
    SessionOptions options;
    options.clock = clock;
    StatusOr<std::unique_ptr<Session>> started = Session::start(std::move(options));
    REQUIRE(started.ok());
    return std::move(*started);
  }
  // The answer's object; the status must be that.
  json::object call(int status, const std::string& method, const std::string& path,
                    const std::string& body = "") {
    const HttpResponse response = serve({method, path, body}, backend);
    INFO(method << " " << path << " " << body << " -> " << response.body);
    CHECK(response.status == status);
    return json::parse(response.body).as_object();
  }
  std::unique_ptr<Session> session;
  SessionBackend backend;
};

}  // namespace

TEST_CASE("a cluster is controlled over HTTP alone") {
  Rig rig;
  CHECK(rig.call(201, "POST", "/v1/topics", R"({"name":"orders","partitions":2})")
            .at("partitions")
            .as_int64() == 2);
  rig.call(409, "POST", "/v1/topics", R"({"name":"orders"})");
  rig.call(422, "POST", "/v1/topics", R"({"name":"orders","partition":2})");
  CHECK(rig.call(200, "GET", "/v1/topics").at("topics").as_array().size() == 1);
  const json::object before = rig.call(200, "GET", "/v1/topics/orders/partitions/1");
  for (const char* field : {"leader", "leader_epoch", "log_start", "leo", "hw", "lso", "isr", "replicas"}) {
    CHECK(before.contains(field));
  }
  const std::int64_t leader = before.at("leader").as_int64();
  const std::string other = leader == 1 ? "2" : "1";
  rig.call(200, "POST", "/v1/topics/orders/partitions/1/move", "{\"to\":" + other + "}");
  CHECK(std::to_string(rig.call(200, "GET", "/v1/topics/orders/partitions/1").at("leader").as_int64()) ==
        other);
  rig.call(200, "PATCH", "/v1/topics/orders/configs", R"({"retention.ms":"1000"})");
  CHECK(rig.call(200, "GET", "/v1/topics/orders").at("configs").at("retention.ms").as_string() == "1000");
  rig.call(200, "PATCH", "/v1/topics/orders/configs", R"({"retention.ms":null})");
  CHECK(rig.call(200, "GET", "/v1/topics/orders").at("configs").as_object().empty());
  rig.call(422, "PATCH", "/v1/topics/orders/configs", R"({"retention.ms":"soon"})");
  rig.call(200, "POST", "/v1/brokers/" + other + "/crash");
  CHECK(rig.call(200, "GET", "/v1/topics/orders/partitions/1").at("leader").as_int64() != std::stoll(other));
  rig.call(200, "POST", "/v1/brokers/" + other + "/restart");
  rig.call(404, "POST", "/v1/brokers/9/crash");
  rig.call(200, "POST", "/v1/controller/crash");
  rig.call(200, "POST", "/v1/controller/restart");
  rig.call(200, "DELETE", "/v1/topics/orders");
  rig.call(404, "GET", "/v1/topics/orders");
}

TEST_CASE("transactions are looked at and aborted over HTTP") {
  Rig rig;
  CHECK(rig.call(200, "GET", "/v1/transactions").at("transactions").as_array().empty());
  rig.call(404, "GET", "/v1/transactions/x");
  rig.call(404, "POST", "/v1/transactions/x/abort");
}

TEST_CASE("time is moved over HTTP") {
  Rig rig;
  const std::int64_t before_ms = to_ms(rig.session->now());
  CHECK(rig.call(200, "POST", "/v1/advance", R"({"ms":900000})").at("now_ms").as_int64() ==
        before_ms + 900'000);
  // What would take for ever is refused at once.
  const json::object typo = rig.call(422, "POST", "/v1/advance", R"({"ms":99999999999999999})");
  CHECK(typo.at("error").at("message").as_string() == "One advance is at most 3650 days.");
  CHECK(rig.call(404, "DELETE", "/v1/advance").at("error").at("code").as_string() == "not_found");
}

TEST_CASE("a long jump holds up no other call, and can be ended by one") {
  Rig rig;
  const TimeNs before_ns = rig.session->now();
  std::thread jumper([&] {
    const HttpResponse response = serve({"POST", "/v1/advance", R"({"ms":315360000000})"}, rig.backend);
    CHECK(response.status == 409);
    CHECK(response.body.find("interrupted") != std::string::npos);
  });
  while (rig.session->now() == before_ns) std::this_thread::yield();
  rig.call(201, "POST", "/v1/topics", R"({"name":"made-on-the-way"})");
  rig.call(200, "GET", "/v1/status");
  CHECK(rig.call(200, "DELETE", "/v1/advance").at("now_ms").as_int64() > to_ms(before_ns));
  jumper.join();
  const TimeNs here_ns = rig.session->now();
  CHECK(here_ns < before_ns + 3650 * kDay_ns);
  CHECK(rig.session->now() == here_ns);
}

TEST_CASE("rules are armed, looked at, waited for and removed over HTTP") {
  Rig rig;
  const json::object made =
      rig.call(201, "POST", "/v1/rules", R"({"point":"controller.record.append","action":"observe"})");
  const std::string path = "/v1/rules/" + std::to_string(made.at("rule").as_int64());
  CHECK_FALSE(rig.call(200, "POST", path + "/wait", R"({"timeout_ms":1})").at("hit").as_bool());
  rig.call(201, "POST", "/v1/topics", R"({"name":"orders"})");
  CHECK(rig.call(200, "POST", path + "/wait", R"({"hits":1})").at("hit").as_bool());
  CHECK(rig.call(200, "GET", path).at("hits").as_int64() >= 1);
  CHECK(rig.call(200, "GET", "/v1/rules").at("rules").as_array().size() == 1);
  rig.call(200, "POST", path + "/release");
  rig.call(200, "DELETE", path);
  rig.call(404, "GET", path);
  rig.call(404, "POST", path + "/wait");
  rig.call(422, "POST", "/v1/rules", R"({"point":"no.such.point","action":"observe"})");
  CHECK(rig.call(200, "GET", "/v1/points").at("points").as_array().size() > 10);
}

TEST_CASE("a call whose answer takes time keeps nobody waiting who could end that") {
  Rig rig;
  rig.call(201, "POST", "/v1/topics", R"({"name":"orders"})");
  rig.call(201, "POST", "/v1/clients", R"({"name":"shop","kafka_producer":{}})");
  rig.call(201, "POST", "/v1/rules", R"({"point":"kafka.produce.appended","action":"hold"})");
  const auto sent = std::make_shared<std::promise<HttpResponse>>();
  std::future<HttpResponse> answer = sent->get_future();
  serve({"POST", "/v1/clients/shop/send", R"({"topic":"orders","value":["a"]})"}, rig.backend,
        [sent](HttpResponse response) { sent->set_value(std::move(response)); });
  CHECK(answer.wait_for(std::chrono::seconds(0)) == std::future_status::timeout);
  rig.call(200, "POST", "/v1/rules/1/release");
  CHECK(answer.get().body == R"({"base_offset":0})");
}

TEST_CASE("a wait for a rule by parameters tells why it took too long") {
  Rig rig;
  rig.call(
      201, "POST", "/v1/rules",
      R"({"point":"kafka.request.received","api":"SyncGroup","group":"g","answers":["NOT_COORDINATOR","close"]})");
  const json::object waited = rig.call(200, "GET", "/v1/rules/1/wait?hits=2&holding=0&timeout_ms=1");
  CHECK_FALSE(waited.at("hit").as_bool());
  CHECK(waited.at("report").as_string().find("never hit") != std::string::npos);
  CHECK(rig.call(200, "GET", "/v1/rules/1").at("left").to_number<int>() == 2);
  rig.call(422, "GET", "/v1/rules/1/wait?hits=two");
  rig.call(422, "GET", "/v1/rules/1/wait?hit=2");
  rig.call(400, "GET", "/v1/rules/1/wait?hits");
  rig.call(400, "GET", "/v1/rules/1?hits=2");
  rig.call(404, "GET", "/v1/rules/9/wait?holding=1&timeout_ms=1");
}

TEST_CASE("links are cut and healed over HTTP") {
  Rig rig(ClockMode::flow);
  rig.call(200, "POST", "/v1/network",
           R"({"action":"block","from":"broker-1","to":"controller","both_ways":true})");
  rig.call(200, "POST", "/v1/network", R"({"action":"heal"})");
  rig.call(200, "POST", "/v1/network",
           R"({"action":"latency","from":"broker-1","to":"controller","base_ms":0.5})");
  rig.call(404, "POST", "/v1/network", R"({"action":"clog","from":"nobody","to":"controller"})");
}

TEST_CASE("after a finding only looking is possible, and it says so") {
  Rig rig;
  const auto violate = [&] { rig.session->simulated().kernel().report("test.check", "on purpose", 0); };
  REQUIRE(rig.session->driver().call(violate).ok());
  CHECK(rig.call(200, "GET", "/v1/finding").at("finding").at("message").as_string() == "on purpose");
  const json::object refused = rig.call(409, "POST", "/v1/topics", R"({"name":"orders"})");
  CHECK(refused.at("error").at("code").as_string() == "finding");
  rig.call(409, "POST", "/v1/advance", R"({"ms":1})");
  CHECK(rig.call(200, "GET", "/v1/status").at("finding").as_bool());
}

TEST_CASE("when the cluster has been stopped every call says so") {
  Rig rig;
  rig.session->stop();
  rig.call(503, "POST", "/v1/topics", R"({"name":"orders"})");
  rig.call(503, "GET", "/v1/topics");
  rig.call(503, "POST", "/v1/advance", R"({"ms":1})");
}

TEST_CASE("the recording is flushed on demand") {
  Rig rig;
  CHECK(rig.call(200, "POST", "/v1/recording/flush").at("path").is_null());
}

TEST_CASE("records are written and read without a client") {
  Rig rig;
  rig.call(404, "POST", "/v1/topics/orders/records", R"({"records":[{"value":"1"}]})");
  rig.call(201, "POST", "/v1/topics", R"({"name":"orders","partitions":2})");
  const json::object written = rig.call(201, "POST", "/v1/topics/orders/records", R"({"records":[
      {"key":"a","value":"1","partition":1},{"value":{"total":3},"partition":1,"headers":{"kind":"new"}},
      {"key":"gone","value":null,"partition":0},{"value_base64":"/wA=","partition":0}]})");
  CHECK(
      json::serialize(written.at("records")) ==
      R"([{"partition":1,"offset":0},{"partition":1,"offset":1},{"partition":0,"offset":0},{"partition":0,"offset":1}])");
  const json::object read = rig.call(200, "GET", "/v1/topics/orders/records");
  const json::array& records = read.at("records").as_array();
  REQUIRE(records.size() == 4);
  CHECK(records[0].at("key") == "gone");
  CHECK(records[0].at("value").is_null());
  CHECK(records[1].at("value_base64") == "/wA=");
  CHECK(records[2].at("value") == "1");
  CHECK(records[3].at("value") == R"({"total":3})");
  CHECK(records[3].at("headers").at("kind") == "new");
  const json::object behind = rig.call(200, "GET", "/v1/topics/orders/records?partition=1&from=1");
  CHECK(behind.at("records").as_array().size() == 1);
  rig.call(404, "GET", "/v1/topics/orders/records?partition=2");
  rig.call(404, "POST", "/v1/topics/orders/records", R"({"records":[{"value":"1","partition":2}]})");
  rig.call(422, "POST", "/v1/topics/orders/records", R"({"records":[]})");
  rig.call(422, "POST", "/v1/topics/orders/records", R"({"records":[{"worth":"1"}]})");
}

TEST_CASE("a compacted topic refuses a record without a key, and says so") {
  Rig rig;
  rig.call(201, "POST", "/v1/topics", R"({"name":"latest","configs":{"cleanup.policy":"compact"}})");
  const json::object refused =
      rig.call(422, "POST", "/v1/topics/latest/records", R"({"records":[{"value":"1"}]})");
  CHECK(refused.at("error").at("message").as_string().find("INVALID_RECORD") != std::string::npos);
}

TEST_CASE("a test waits for a state in one call, also for what is not there yet") {
  Rig rig;
  std::thread writer([&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    serve({"POST", "/v1/topics", R"({"name":"orders"})"}, rig.backend);
    serve({"POST", "/v1/topics/orders/records", R"({"records":[{"value":"1"},{"value":"2"}]})"}, rig.backend);
  });
  const json::object reached = rig.call(200, "GET", "/v1/wait?topic=orders&leo=2&timeout_ms=5000");
  CHECK(reached.at("reached").as_bool());
  CHECK(reached.at("leo").as_int64() == 2);
  writer.join();
  const json::object late = rig.call(200, "GET", "/v1/wait?group=nobody&state=Stable&timeout_ms=10");
  CHECK_FALSE(late.at("reached").as_bool());
  CHECK(late.at("report").as_string().find("There is no group 'nobody'.\n") == 0);
  const json::object more = rig.call(200, "GET", "/v1/wait?topic=orders&leo=3&timeout_ms=10");
  CHECK(more.at("report").as_string().find("orders-0: leader ") == 0);
  CHECK(more.at("report").as_string().find("offsets 0 to 1, LSO 2, HW 2, LEO 2\n") != std::string::npos);
}

TEST_CASE("a group has no lag while a member reads a partition where nothing is committed") {
  Rig rig(ClockMode::flow);
  rig.call(201, "POST", "/v1/topics", R"({"name":"orders","partitions":2})");
  rig.call(201, "POST", "/v1/clients",
           R"({"name":"reader","kafka_consumer":{"group":"totals","topics":["orders"]}})");
  rig.call(201, "POST", "/v1/clients", R"({"name":"shop","kafka_producer":{"transactional_id":"tx"}})");
  rig.call(200, "GET", "/v1/wait?group=totals&state=Stable&members=1");
  rig.call(201, "POST", "/v1/topics/orders/records", R"({"records":[{"value":"1","partition":1}]})");
  rig.call(200, "POST", "/v1/clients/shop/begin_transaction");
  rig.call(200, "POST", "/v1/clients/shop/send_offset",
           R"({"group":"totals","topic":"orders","partition":0,"offset":0})");
  rig.call(200, "POST", "/v1/clients/shop/commit_transaction");
  const json::object early = rig.call(200, "GET", "/v1/wait?group=totals&lag=0&timeout_ms=50");
  CHECK_FALSE(early.at("reached").as_bool());
  CHECK_THAT(std::string(early.at("report").as_string().c_str()),
             Catch::StartsWith("diagnosis:\n  The client reader of the group totals has not got") &&
                 Catch::Contains("\n  The group totals has made no progress in orders-1") &&
                 Catch::Contains(
                     "\ngroup totals: Stable, 1 member, orders-0 at offset 0, orders-1 without a commit\n"));
  rig.call(200, "POST", "/v1/clients/reader/poll");
  rig.call(200, "POST", "/v1/clients/reader/commit");
  CHECK(rig.call(200, "GET", "/v1/wait?group=totals&lag=0").at("reached").as_bool());
}

TEST_CASE("one that waits for a transaction says what can be waited for") {
  Rig rig;
  const json::object late = rig.call(200, "GET", "/v1/wait?transaction=x&state=Ongoing&timeout_ms=0");
  CHECK_FALSE(late.at("reached").as_bool());
  rig.call(422, "GET", "/v1/wait?transaction=x&group=totals");
  const json::object refused = rig.call(422, "GET", "/v1/wait?transaction=x&leo=3");
  CHECK(refused.at("error").at("message").as_string().find("partitions") != std::string::npos);
}

TEST_CASE("an overview has all that stands, and of what happened what is new") {
  Rig rig;
  rig.call(201, "POST", "/v1/topics", R"({"name":"orders","partitions":2})");
  rig.call(201, "POST", "/v1/topics/orders/records", R"({"records":[{"value":"1","partition":1}]})");
  const json::object first = rig.call(200, "GET", "/v1/overview");
  CHECK_FALSE(first.at("cluster_id").as_string().empty());
  CHECK(first.at("cluster_id") == rig.call(200, "GET", "/v1/status").at("cluster_id"));
  CHECK(first.at("brokers").as_array().size() == 3);
  const json::array& columns = first.at("columns").as_array();
  const json::object& orders = first.at("topics").as_array().at(0).as_object();
  const json::array& row = orders.at("partitions").as_array().at(1).as_array();
  REQUIRE(row.size() == columns.size());
  CHECK(columns.at(3) == "leo");
  CHECK(row.at(3).as_int64() == 1);
  const json::array& events = first.at("events").as_array();
  REQUIRE(events.size() >= 2);
  CHECK(events.back().at("what").as_string().find("write 1 to orders") == 0);

  const std::string after = "/v1/overview?after=" + std::to_string(first.at("change").as_int64());
  CHECK(rig.call(200, "GET", after).at("events").as_array().empty());
  rig.call(200, "POST", "/v1/brokers/1/crash");
  const json::array news = rig.call(200, "GET", after).at("events").as_array();
  REQUIRE(news.size() >= 2);
  CHECK(news.at(1).at("who") == "broker 1");
  CHECK(news.at(1).at("what") == "is down");
  CHECK(news.at(1).at("failed").as_bool());
  rig.call(422, "GET", "/v1/overview?before=3");
}

TEST_CASE("the page needs nothing from elsewhere") {
  Rig rig;
  const HttpResponse page = serve({"GET", "/", ""}, rig.backend);
  CHECK(page.is_page);
  CHECK(page.body.find("<!doctype html>") == 0);
  CHECK(page.body.find("{{") == std::string::npos);
  for (const char* outside : {"src=\"http", "href=\"http", "@import", "url(http"})
    CHECK(page.body.find(outside) == std::string::npos);
}

TEST_CASE("the story tells how things stand") {
  Rig rig;
  rig.call(201, "POST", "/v1/topics", R"({"name":"orders"})");
  rig.call(201, "POST", "/v1/rules",
           R"({"point":"kafka.produce.appended","topic":"orders","action":"crash_leader"})");
  rig.call(201, "POST", "/v1/topics", R"({"name":"old_orders"})");
  rig.call(201, "POST", "/v1/topics/old_orders/records", R"({"records":[{"value":"1"}]})");
  const std::string story = serve({"GET", "/v1/story", ""}, rig.backend).body;
  INFO(story);
  CHECK(story.find("controller       orders is created, 1 partition\n") != std::string::npos);
  CHECK(story.find("test             write 1 to old_orders") != std::string::npos);
  CHECK(story.find("kafka.produce.appended of orders: crash_leader, never hit") != std::string::npos);
  CHECK(story.find("orders-0: leader ") != std::string::npos);
}

TEST_CASE("the story names the members of a group as their clients are called") {
  Rig rig(ClockMode::flow);
  rig.call(201, "POST", "/v1/topics", R"({"name":"orders"})");
  rig.call(201, "POST", "/v1/clients",
           R"({"name":"reader","kafka_consumer":{"group":"totals","topics":["orders"]}})");
  rig.call(200, "GET", "/v1/wait?group=totals&state=Stable&members=1");
  rig.call(200, "POST", "/v1/clients/reader/leave");
  rig.call(200, "GET", "/v1/wait?group=totals&members=0");
  const std::string story = serve({"GET", "/v1/story", ""}, rig.backend).body;
  INFO(story);
  CHECK(story.find("group totals     reader joins\n") != std::string::npos);
  CHECK(story.find("group totals     reader leaves\n") != std::string::npos);
}

TEST_CASE("the story tells of a record that was waited for after it was written, and when it goes") {
  Rig rig(ClockMode::flow);
  rig.call(200, "POST", "/v1/requests", R"({"on":true})");
  rig.call(201, "POST", "/v1/topics", R"({"name":"orders","configs":{"retention.ms":"1000"}})");
  rig.call(201, "POST", "/v1/clients", R"({"name":"reader","kafka_consumer":{}})");
  std::thread reader([&] {
    serve({"POST", "/v1/clients/reader/poll", R"({"topic":"orders","count":1,"wait_ms":5000})"}, rig.backend);
  });
  std::this_thread::sleep_for(std::chrono::milliseconds(50));
  rig.call(201, "POST", "/v1/topics/orders/records", R"({"records":[{"value":"1"}]})");
  reader.join();
  rig.call(200, "POST", "/v1/advance", R"({"ms":3600000})");
  const std::string story = serve({"GET", "/v1/story", ""}, rig.backend).body;
  INFO(story);
  const std::size_t written = story.find("write 1 to orders");
  const std::size_t read = story.find("1 record from offset 0");
  REQUIRE(written < read);
  REQUIRE(read < story.size());
  const auto time_at = [&story](std::size_t place) {
    return std::stod(story.substr(story.rfind('\n', place) + 1));
  };
  CHECK(time_at(written) <= time_at(read));
  CHECK(story.find("orders-0 begins at offset 1: retention\n") != std::string::npos);
}

}  // namespace session_backend_test
