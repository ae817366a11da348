// Loading and dumping a cluster's data.
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/cluster/dump/parser.h"
#include "sim/cluster/dump/steps.h"
#include "sim/controller/acls.h"
#include "tests/catch.h"
#include "tests/unit/cluster/dump_sim.h"

namespace wt::dump_test {
namespace {

using absl::StrCat;
using Catch::Contains;
using test::DumpSim;
using Texts = std::vector<std::string>;

const std::string kHeader = "{\"type\":\"wavetank_dump\",\"format_version\":2}\n";
const std::string kEnd = "{\"type\":\"end\"}\n";

std::string record(std::int64_t offset, const std::string& value, const std::string& more = "") {
  return StrCat(R"({"type":"record","topic":"t","offset":)", offset, R"(,"value":")", value, "\"", more,
                "}\n");
}

cluster::ClusterOptions options_of(bool is_replicated) {
  cluster::ClusterOptions options = DumpSim::default_options();
  options.replicated = is_replicated;
  options.pulsar = !is_replicated;
  return options;
}

std::string warnings_of(DumpSim& sim) {
  std::string text;
  for (const Warning& warning : sim.cluster.kernel().warnings().all()) text += warning.message + "\n";
  return text;
}

std::string in_utf16(const std::string& ascii, bool is_big_endian) {
  std::string bytes = is_big_endian ? "\xFE\xFF" : "\xFF\xFE";
  for (const char letter : ascii)
    bytes += is_big_endian ? std::string{'\0', letter} : std::string{letter, '\0'};
  return bytes;
}

}  // namespace

TEST_CASE("every kind of consumer reads loaded records across gaps of any size, without time passing") {
  const bool is_replicated = GENERATE(false, true);
  DumpSim sim(options_of(is_replicated));
  const TimeNs before_ns = sim.cluster.kernel().now();
  sim.load(R"({"type":"partition","topic":"t","start_offset":5000000000,"end_offset":20000000007})"
           "\n" +
           record(5'000'000'002, "a") + record(5'000'000'009, "b") + record(20'000'000'000, "c") +
           R"({"type":"committed_offset","group":"g","topic":"t","offset":5000000003,"metadata":"m"})");
  CHECK(sim.cluster.kernel().now() == before_ns);
  const cluster::PartitionView view = *sim.cluster.partition("t", 0);
  CHECK(view.log_start == 5'000'000'000);
  CHECK(view.lso == 20'000'000'007);
  CHECK(sim.cluster.group("g")->offsets.at(0).metadata == "m");

  sim.must("write_records", R"("topic":"t","records":[{"value":"d"}])");
  sim.must("add_client",
           R"("name":"kafka","kafka_consumer":{"group":"g","topics":["t"],"isolation":"read_committed"})");
  CHECK(sim.poll("kafka", R"(,"count":3)") == Texts{"5000000009:b", "20000000000:c", "20000000007:d"});
  sim.must("add_client", R"("name":"share","kafka_share_consumer":{"group":"s","topics":["t"]})");
  CHECK(sim.poll("share", R"(,"count":2)") == Texts{"5000000002:a", "5000000009:b"});
  if (!is_replicated) {
    sim.must("add_client", R"("name":"pulsar","pulsar_consumer":{"topic":"t","subscription":"p"})");
    CHECK(sim.poll("pulsar", R"(,"count":4)") == Texts{"a", "b", "c", "d"});
  }
  sim.dump();
  CHECK_THAT(sim.notes, Contains("Share groups are left out"));
  CHECK(sim.finding() == "");
}

TEST_CASE("records that are loaded in transactions lie between aborted copies and markers") {
  DumpSim sim(options_of(GENERATE(false, true)));
  sim.load(R"({"type":"partition","topic":"t","in_transactions":true})"
           "\n" +
           record(0, "a") + record(1, "b") + record(2, "c"));
  sim.must("add_client",
           R"("name":"careful","kafka_consumer":{"group":"g","topics":["t"],"isolation":"read_committed"})");
  sim.must("add_client",
           R"("name":"hasty","kafka_consumer":{"group":"h","topics":["t"],"isolation":"read_uncommitted"})");
  CHECK(sim.poll("careful", R"(,"count":3)") == Texts{"0:a", "5:b", "10:c"});
  CHECK(sim.poll("hasty", R"(,"count":5)") == Texts{"0:a", "3:b", "5:b", "8:c", "10:c"});
  CHECK(sim.cluster.partition("t", 0)->lso == 11);
  CHECK(sim.finding() == "");
}

TEST_CASE("a dump has committed records only, and nothing that is written while it is under way") {
  DumpSim sim;
  sim.create_topic("t");
  const std::string large(900'000, 'x');
  for (int i = 0; i < 6; ++i)
    sim.must("write_records", StrCat(R"("topic":"t","records":[{"value":")", large, "\"}]"));
  sim.must("add_client", R"("name":"p","kafka_producer":{"transactional_id":"p"})");
  for (const char* const fate : {"commit", "abort", "open"}) {
    sim.must("begin_transaction", R"("client":"p")");
    sim.must("send", StrCat(R"("client":"p","topic":"t","value":[")", fate, "\"]"));
    if (fate != std::string("open")) sim.must(StrCat(fate, "_transaction"), R"("client":"p")");
  }
  sim.must("write_records", R"("topic":"t","records":[{"value":"behind"}])");
  const DumpSim::Object first = sim.must("dump");
  sim.must("commit_transaction", R"("client":"p")");
  sim.must("write_records", R"("topic":"t","records":[{"value":"later"}])");
  const std::string rest = sim.dump(StrCat(R"("transfer":)", first.at("transfer").as_int64()));
  CHECK_THAT(sim.notes, Contains("open transactions"));

  DumpSim loaded;
  loaded.load(std::string(cluster::view(first.at("data").as_string())) + rest);
  loaded.must("add_client", R"("name":"c","kafka_consumer":{})");
  loaded.must("seek", R"("client":"c","topic":"t","offset":6)");
  CHECK(loaded.poll("c", R"(,"topic":"t")") == Texts{"6:commit", "11:behind"});
  CHECK(loaded.cluster.partition("t", 0)->lso == 12);
}

TEST_CASE("a file that is refused names its line and changes nothing") {
  const auto [line, reason] = GENERATE(table<std::string, std::string>({
      {R"({"type":"record","topic":"t")", "not valid JSON"},
      {R"({"type":"record","topic":"t")"
       "\n{}",
       "does not end in this line"},
      {R"([1])", "one JSON object"},
      {R"({"topic":"t"})", "neither the field 'type'"},
      {R"({"type":"recrod"})", "There is no type 'recrod'"},
      {R"({"type":"record","topic":"t","vaule":"a"})", "'vaule' is unknown"},
      {R"({"type":"record","topic":"t","offset":7})", "Offsets must ascend"},
      {R"({"type":"record","topic":"t","offset":-1})", "'offset' must be a whole number from 0"},
      {R"({"type":"record","topic":"t","value_json":{}})", "has no subject 't-value'"},
      {R"({"type":"record","topic":"t","value":"1","schema":{}})", "needs the field 'value_json'"},
      {R"({"schema":{},"payload":{"op":"c"}})", "--load TOPIC=FILE"},
      {R"([{"type":"record","topic":"t"})", "The array is cut off"},
      {R"([{"type":"record","topic":"t"} {}])", "lacks a comma"},
      {R"({"type":"record","topic":"t","value_base64":"!"})", "must be in base64"},
      {R"({"type":"record","topic":"t","key":"a","key_base64":"YQ=="})", "exclude each other"},
      {"{\"type\":\"record\",\"topic\":\"t\",\"value\":\"\xE9\"}", "not valid UTF-8"},
      {R"({"type":"record","topic":"__consumer_offsets"})", "is internal"},
      {R"({"type":"record","topic":"a b"})", "a b"},
      {R"({"topic":"t","payload":{"id":1},"value_schema_id":1})", "Run kcat without -s"},
      {R"({"type":"partition","topic":"t","start_offset":8})", "starts after its record"},
      {R"({"type":"partition","topic":"t","end_offset":7})", "must be at least 8"},
      {R"({"type":"topic","topic":"u","configs":{"retention.ms":"soon"}})", "retention.ms"},
      {R"({"type":"config","resource_type":"broker","configs":{"log.retention.ms":"soon"}})",
       "log.retention.ms"},
      {R"({"type":"committed_offset","group":"g","topic":"u","offset":1})",
       "Neither the file nor the cluster"},
      {StrCat(R"({"type":"committed_offset","group":"g","topic":"t","offset":1,"metadata":")",
              std::string(5000, 'm'), "\"}"),
       "offset.metadata.max.bytes"},
      {R"({"type":"acl","resource_type":"Topic","name":"t","principal":"alice","operation":"Read"})",
       "principal"},
      {R"({"type":"acl","resource_type":"Topic","name":"t","principal":"User:a","operation":"Any"})",
       "one of All, Read"},
      {R"({"type":"schema","subject":"s","version":1,"id":1,"schema":"{"})", "schema"},
      {R"({"type":"registry_config","compatibility":"SOME"})", "'compatibility'"},
      {R"({"type":"pulsar_policies","scope":"namespace","name":"acme/shop"})", "tenant"},
      {R"({"type":"pulsar_schema","topic":"t","version":0,"schema_type":"AVRO","schema":"{"})", ""},
      {R"({"type":"pulsar_entry","topic":"t","offset":9,"entry_base64":"AAAA"})", "no Pulsar message"},
      {R"({"type":"subscription","subscription":"s","topic":"t","offset":7,"acknowledged":[[9,8]]})",
       "ascending pairs"},
      {R"({"type":"subscription","subscription":"__compaction","topic":"t","offset":7})", "reserved"},
      {R"({"type":"wavetank_dump","format_version":4,"new":1})", "newer release"},
      {R"({"type":"wavetank_dump","format_version":1})", "cut off"},
      {R"({"type":"end"})", "first line is missing"},
  }));
  CAPTURE(line);
  DumpSim sim;
  const std::string error = sim.load_error(record(7, "a") + "\n" + line + "\n");
  CHECK_THAT(error,
             Catch::StartsWith("line 3: ") && Contains(reason) && Catch::EndsWith("Nothing was loaded."));
  CHECK(sim.dump() == kHeader + kEnd);
}

TEST_CASE("the encoding of a file and the size of its parts do not matter") {
  const std::string clean =
      kHeader + record(1, "a", R"(,"timestamp_ms":5)") + record(4, "b", R"(,"timestamp_ms":6)") + kEnd;
  DumpSim reference;
  reference.load(clean);
  const std::string expected = reference.dump();
  CHECK_THAT(expected, Contains(R"("offset":4,"timestamp_ms":6,"key":null,"value":"b"})"));
  const std::string windows = absl::StrReplaceAll(clean, {{"\n", "\r\n"}});
  for (const std::string& bytes :
       {"\xEF\xBB\xBF" + clean, windows, absl::StrReplaceAll(clean, {{"\n", "\r"}}), in_utf16(windows, false),
        in_utf16(clean, true), "\n" + absl::StrReplaceAll(clean, {{"\n", "\n \t\n\n"}}),
        clean.substr(0, clean.size() - 1)}) {
    DumpSim sim;
    std::string transfer;
    for (std::size_t at = 0; at < bytes.size(); at += 3) {
      const DumpSim::Object response = sim.load(bytes.substr(at, 3), transfer + R"("more":true)");
      transfer = StrCat(R"("transfer":)", response.at("transfer").as_int64(), ",");
    }
    CHECK(sim.cluster.image()->topic("t") == nullptr);
    sim.load("", transfer + R"("more":false)");
    CHECK(sim.dump() == expected);
    CHECK_THAT(sim.load_error("", transfer + R"("more":false)"), Contains("does not wait for a call"));
  }
}

TEST_CASE("the size of a file, of a line and the number of descriptions are limited") {
  const auto error_of = [](const cluster::dump::ParserLimits& limits, const std::string& text) {
    return std::string(message_of(cluster::dump::Parser(0, limits).take(text, true)));
  };
  const std::string line = record(0, "a");
  const auto size = static_cast<std::int64_t>(line.size());
  CHECK(error_of({size, size - 1, 1}, line) == "");
  CHECK(error_of({size - 1, size, 1}, line) ==
        StrCat("it is larger than the limit of ", size - 1, " bytes."));
  CHECK_THAT(error_of({size, size - 2, 1}, line), Contains("line 1: The line is longer than the limit"));
  CHECK_THAT(error_of({1000, 1000, 1}, line + kHeader), Contains("line 2: A file has at most 1 lines"));
  CHECK_THAT(error_of({}, std::string("\x1F\x8B\x08\0", 4)), Contains("it is not UTF-8 text"));
}

TEST_CASE("retention counts from the load, however old the records are") {
  const std::string file = record(0, "a", R"(,"timestamp_ms":1000)") +
                           record(1, "b", R"(,"timestamp_ms":61000)") +
                           record(2, "c", R"(,"timestamp_ms":-1)");
  SECTION("they stay for the retention time") {
    DumpSim sim;
    sim.load(file);
    sim.run(kHour_ns);
    CHECK(sim.cluster.partition("t", 0)->log_start == 0);
    sim.must("set_configs", R"("type":"topic","name":"t","configs":{"retention.ms":"1800000"})");
    sim.run(10 * kMinute_ns);
    CHECK(sim.cluster.partition("t", 0)->log_start == 3);
    CHECK(warnings_of(sim) == "");
  }
  SECTION("the load of an earlier release's recording keeps its meaning") {
    cluster::ClusterOptions options = DumpSim::default_options();
    options.is_recorded_by_0_9 = true;
    DumpSim sim(options);
    sim.load(file);
    sim.run(10 * kMinute_ns);
    CHECK(sim.cluster.partition("t", 0)->log_start == 3);
  }
  SECTION("shifted ones stay") {
    DumpSim sim;
    const std::int64_t now_ms = to_ms(sim.cluster.kernel().now());
    CHECK(sim.load(file, R"("shift_timestamps":true)").at("shifted_ms").as_int64() == now_ms - 61'000);
    sim.run(10 * kMinute_ns);
    const cluster::json::array records = sim.must("read_records", R"("topic":"t")").at("records").as_array();
    REQUIRE(records.size() == 3);
    CHECK(records[0].at("timestamp_ms").as_int64() == now_ms - 60'000);
    CHECK(records[1].at("timestamp_ms").as_int64() == now_ms);
    CHECK(records[2].at("timestamp_ms").as_int64() == -1);
    CHECK(warnings_of(sim) == "");
  }
}

TEST_CASE("after a reset, a file with offsets loads again only in place of its topics") {
  DumpSim sim(options_of(GENERATE(false, true)));
  const std::string file = record(0, "a") + record(1, "b") +
                           R"({"type":"schema","subject":"t-value","version":3,"id":42,"schema":"\"int\""})"
                           "\n"
                           R"({"type":"committed_offset","group":"g","topic":"t","offset":1})";
  sim.load(file);
  const std::string first = sim.dump();
  sim.must("reset");
  CHECK_THAT(sim.load_error(file), Contains("line 1: The partition t-0 has reached the offset 2"));
  sim.load(R"({"type":"record","topic":"t","value":"appended"})");
  CHECK_THAT(sim.dump(), Contains(R"("start_offset":2,"end_offset":3)"));
  sim.load(file, R"("replace":true)");
  sim.run(kSecond_ns);
  CHECK(sim.dump() == first);
  CHECK_THAT(sim.load_error(R"({"type":"schema","subject":"u","version":1,"id":42,"schema":"\"long\""})"),
             Contains("The id 42 belongs to another schema"));
  const DumpSim::Object registered = sim.must(
      "registry_request", R"("method":"POST","path":"/subjects/u/versions","body":{"schema":"\"long\""})");
  CHECK_THAT(cluster::json::serialize(registered), Contains("43"));
}

TEST_CASE("a load is refused for a group or a subscription that is in use") {
  DumpSim sim;
  sim.load(record(0, "a"));
  sim.must("add_client", R"("name":"kafka","kafka_consumer":{"group":"g","topics":["t"]})");
  sim.must("add_client", R"("name":"pulsar","pulsar_consumer":{"topic":"t","subscription":"s"})");
  sim.poll("kafka", R"(,"count":1)");
  CHECK_THAT(
      sim.load_error(record(1, "b") + R"({"type":"committed_offset","group":"g","topic":"t","offset":0})"),
      Contains("line 2: The group has members"));
  CHECK_THAT(
      sim.load_error(record(1, "b") + R"({"type":"subscription","subscription":"s","topic":"t","offset":0})"),
      Contains("line 2: The subscription has consumers"));
  CHECK(sim.cluster.partition("t", 0)->leo == 1);
}

TEST_CASE("lines that the cluster cannot serve are refused or raise a warning") {
  cluster::ClusterOptions options = options_of(true);
  options.registry = false;
  options.brokers = 1;
  DumpSim sim(options);
  CHECK_THAT(sim.load_error(R"({"type":"subscription","subscription":"s","topic":"t","offset":0})"),
             Contains("line 1: This line needs Pulsar, which the replicated log lacks."));
  CHECK_THAT(sim.load_error(R"({"type":"registry_mode","mode":"READONLY"})"), Contains("no schema registry"));
  sim.load(R"({"type":"topic","topic":"t","replication_factor":3})"
           "\n"
           R"({"type":"acl","resource_type":"Topic","name":"t","principal":"User:a","operation":"Read"})");
  CHECK_THAT(warnings_of(sim),
             Contains("replication factor 1 instead of 3") && Contains("ACLs have no effect"));
  const controller::AclQuestion question{"User:a", "127.0.0.1", controller::AclOperation::read,
                                         controller::AclResourceType::topic};
  CHECK(sim.cluster.image()->acls().decide(question, "t") == controller::AclVerdict::allowed);
}

TEST_CASE("faults make a load or a dump fail, unless the dump shuts the cluster down") {
  DumpSim sim(options_of(GENERATE(false, true)));
  sim.load(R"({"type":"topic","topic":"t","replication_factor":1})"
           "\n" +
           record(0, "a"));
  const std::int32_t leader = sim.leader("t");
  sim.must("add_rule", R"("point":"broker.derived.before","action":"hold")");
  const std::string waiting =
      sim.try_command(R"({"do":"load","data":"{\"type\":\"record\",\"topic\":\"t\"}"})");
  sim.must("crash_broker", StrCat(R"("broker":)", leader));
  sim.run(kSecond_ns);
  CHECK_THAT(sim.commands.query(StrCat(R"({"get":"operation","id":)",
                                       cluster::parse_answer(waiting).at("pending").as_int64(), "}")),
             Contains("A broker went down") && Contains("A part of the data may have been loaded."));
  CHECK_THAT(DumpSim::error_in(sim.respond(R"({"do":"dump"})")),
             Contains("t-0 cannot be dumped: it has no leader"));
  CHECK_THAT(sim.dump(R"("shut_down":true)"), Contains(R"("value":"a")"));
  CHECK(!sim.cluster.accepts(leader));
}

TEST_CASE("a dump has both halves of a commit whose second marker is held") {
  DumpSim sim(options_of(GENERATE(false, true)));
  sim.create_topic("debit");
  sim.create_topic("credit");
  sim.must("add_rule", R"("point":"txn.marker.received","topic":"credit","action":"hold")");
  sim.must("add_client", R"("name":"p","kafka_producer":{"transactional_id":"p"})");
  sim.must("begin_transaction", R"("client":"p")");
  sim.must("send", R"("client":"p","topic":"debit","value":["-5"])");
  sim.must("send", R"("client":"p","topic":"credit","value":["+5"])");
  sim.must("commit_transaction", R"("client":"p")");
  CHECK(sim.cluster.partition("credit", 0)->lso == 0);
  CHECK_THAT(sim.dump(), Contains(R"("-5")") && Contains(R"("+5")"));
  CHECK(sim.notes == "[]");
}

TEST_CASE("a record line is stored as write_records stores it") {
  const Texts records = {
      R"("key":"a","value":{"sum":19.90,"id":12345678901234567890123},"headers":{"via":"web","n":1.50,"no":null})",
      R"("value":true)",
      R"("value":[1])",
      R"("key":7,"header_list":[{"name":"h","value_base64":"/w=="}])",
      R"("key":"a","partition":1,"value_json":5)",
      R"("key_json":"6","key_schema":{"subject":"t-value"})",
      R"("key":"c")"};
  const std::string topic = R"({"type":"topic","topic":"t","partitions":3}
      {"type":"schema","subject":"t-value","version":1,"id":4,"schema":"\"int\""})";
  std::string lines;
  std::string list;
  for (const std::string& fields : records) {
    absl::StrAppend(&lines, R"({"type":"record","topic":"t",)", fields, "}\n");
    absl::StrAppend(&list, list.empty() ? "{" : ",{", fields, "}");
  }
  DumpSim written;
  written.load(topic);
  written.must("write_records", StrCat(R"("topic":"t","records":[)", list, "]"));
  DumpSim loaded;
  loaded.load(kHeader + lines + topic + kEnd);
  CHECK(loaded.dump() == written.dump());
  CHECK(warnings_of(loaded) == "");

  DumpSim of_version_1;
  of_version_1.load(R"({"type":"wavetank_dump","format_version":1})" + lines + topic + kEnd);
  CHECK(of_version_1.cluster.partition("t", 0)->leo == 6);
  DumpSim without_header;
  without_header.load(lines + topic);
  CHECK(without_header.cluster.partition("t", 0)->leo < 6);
}

TEST_CASE("the output of kcat, rpk and kaf loads in any layout") {
  const std::string fields = GENERATE(
      R"("ts":1751623200500,"broker":1,"headers":["via","web"],"payload":"{\"id\":7}")",
      R"("timestamp":1751623200500,"headers":[{"key":"via","value":"web"}],"value":"{\"id\":7}")",
      R"("timestamp":"2025-07-04T12:00:00.5+02:00","headers":[{"Key":"dmlh","Value":"d2Vi"}],"payload":{"id":7})");
  const std::string one = StrCat(R"({"topic":"t","partition":0,"key":"a",)", fields, "}");
  const std::string indented = absl::StrReplaceAll(one, {{",", ",\r\n  "}});
  for (const std::string& file :
       {one + one, StrCat(indented, "\n", indented), StrCat("[\n", indented, ",", one, "\n]")}) {
    DumpSim sim;
    sim.load(file);
    CHECK_THAT(sim.dump(),
               Contains(R"("offset":1,"timestamp_ms":1751623200500,"key":"a","value":"{\"id\":7}",)"
                        R"("headers":[{"name":"via","value":"web"}]})"));
    CHECK_THAT(warnings_of(sim), !Contains("ignores"));
  }
}

TEST_CASE("bare values are JSON or lines of text") {
  DumpSim sim;
  sim.load("[{\"type\": \"a b\",\n \"sum\": 1.50}, \"text\", 7\n]", R"("topic":"t")");
  sim.load("1,Ann\n\n}\n", R"("topic":"t")");
  sim.must("add_client", R"("name":"c","kafka_consumer":{})");
  CHECK(sim.poll("c", R"(,"topic":"t")") ==
        Texts{R"(0:{"type":"a b","sum":1.50})", "1:text", "2:7", "3:1,Ann", "4:}"});
}

TEST_CASE("bare values with keys or a comment are refused with the cause") {
  const auto outcome = [](std::string_view text, std::optional<std::string> topic = "t") {
    cluster::dump::Parser parser(0, {}, {.topic = std::move(topic)});
    const Status status = parser.take(text, true);
    return std::string(message_of(status));
  };
  for (const char* const keyed : {"{\"id\":1}\t{\"item\":\"tea\"}\n", "{\"id\":1}\ttea\n", "[1]\t[2]\n",
                                  "{\"id\":1} | {}\n", "k1\t{\"item\":\"tea\"}\n", "null\ttea\n"})
    CHECK_THAT(outcome(keyed), Contains("line 1: ") && Contains("console consumer"));
  for (const char* const commented : {"# orders\n{\"id\":1}\n", "// a\n// b\n[\n1]\n", "/* a\n b */\n[{}]"}) {
    CHECK_THAT(outcome(commented), Contains("line 1: The line looks like a comment"));
    CHECK_THAT(outcome(commented, std::nullopt), Contains("line 1: The file begins with a comment"));
  }
  CHECK_THAT(outcome("k1\ttea\n"), Contains("line 1: The line has a tab"));
  CHECK_THAT(outcome("k1:{\"id\":1}\n"), Contains("line 1: The line has text before a JSON object"));
  CHECK_THAT(outcome("# drinks\ntea\n"), Contains("line 1: The line looks like a comment"));
  CHECK_THAT(outcome("orders\n{\"id\":1}\n"), Contains("line 2: The line looks like JSON"));
  for (const char* const plain :
       {"tea\n[INFO] jam\n", "[\t{},\t{}\t]\t\n", "{} {} {}\n", "{\n\t\"a\":\t1\n}\n\t{}\n"})
    CHECK(outcome(plain).empty());
}

TEST_CASE("bare JSON that has keys or whole records is refused with the cause") {
  const auto outcome = [](std::string_view text) {
    cluster::dump::Parser parser(0, {}, {.topic = "t"});
    const Status status = parser.take(text, true);
    return std::string(message_of(status));
  };
  const std::string pair = "{\"k\":1} {\"id\":1}\n";
  for (const char* const more :
       {"{\"k\":2} {\"id\":2}", "{\"k\":2}{\"k\":2,\"id\":2}", "{\"k\":2} null", "null 7"})
    CHECK_THAT(outcome(pair + more), Contains("line 1: Each line has two values"));
  CHECK_THAT(outcome(pair), Contains("line 1: Each line has two"));
  CHECK_THAT(outcome("{\"id\":1} {\"id\":2}\n{\"id\":3} {\"id\":4}"), Contains("line 1: Each line has two"));
  for (const char* const more : {"{\"id\":2}", "{} {} {} {}", "{}\n{}"}) CHECK(outcome(pair + more).empty());

  const std::string place = R"({"topic":"t","partition":0,"offset":0,)";
  CHECK_THAT(outcome(place + R"("tstype":"create","ts":1,"broker":1,"key":null,"payload":"a"})"),
             Contains("line 1: The object is a whole record, as kcat -J prints it. To load the records"));
  CHECK_THAT(outcome(R"({"type":"wavetank_dump"})"), Contains("line 1: The file is a dump."));
  CHECK_THAT(outcome(place + R"("timestamp":1,"value":"a"})"),
             Contains("line 1: The value looks like a whole record"));
  CHECK(outcome(R"({"topic":"weather","payload":"rain"})").empty());

  CHECK_THAT(outcome("[1,2]\n[3,4]\n"), Contains("line 2: The value is in a second array"));
  CHECK(outcome("[[1,2],\n[3,4]]").empty());
}

TEST_CASE("ignored fields and missing schemas raise warnings, and a registry's list supplies the schemas") {
  const std::string framed = R"({"topic":"t","payload":"\u0000\u0000\u0000\u0000\u0009\u0000")";
  DumpSim lacking;
  lacking.load(framed + R"(,"timestamp":"noon","size":6})");
  CHECK_THAT(warnings_of(lacking),
             Contains("the schema with the id 9") && Contains("fields of the file: size, timestamp."));
  DumpSim sim;
  sim.load(
      R"([{"subject":"t-value","version":2,"id":9,"schema":"[\"E\"]","references":[{"name":"E","subject":"z","version":1}]},
      {"subject":"z","version":1,"id":3,"schemaType":"AVRO","schema":"{\"type\":\"record\",\"name\":\"E\",\"fields\":[]}"}])");
  sim.load(framed + "}");
  CHECK(sim.must("read_records", R"("topic":"t")").at("records").at(0).at("value_json") == "{}");
  CHECK(warnings_of(sim) == "");
}

TEST_CASE("a restart issues no id again, not even one that was issued after the save") {
  const auto use_ids = [](DumpSim& sim, const std::string& name) {
    sim.create_topic(name);
    sim.must("add_client", StrCat(R"("name":")", name, R"(","kafka_producer":{})"));
    sim.must("send", StrCat(R"("client":")", name, R"(","topic":")", name, R"(","value":["v"])"));
    const auto partition = cluster::dump::open_partition(sim.cluster, name, 0);
    Texts ids = {sim.cluster.partition(name, 0)->topic_id, StrCat("ledger ", partition->ordinals().stream)};
    partition->producers().for_each(
        [&ids](std::int64_t id, const auto&) { ids.push_back(StrCat("producer ", id)); });
    return ids;
  };
  DumpSim first;
  const Texts saved = use_ids(first, "saved");
  const std::string file = first.dump(R"("restart":true)");
  const Texts unsaved = use_ids(first, "unsaved");
  DumpSim second;
  CHECK_THAT(second.load_error(absl::StrReplaceAll(file, {{R"("v")", R"("w")"}}), R"("restart":"whole")"),
             Contains("not as the cluster has saved it"));
  const std::string mode = GENERATE("whole", "data");
  second.load(file, StrCat(R"("restart":")", mode, "\""));
  CHECK((second.cluster.partition("saved", 0)->topic_id == saved[0]) == (mode == "whole"));
  const Texts next = use_ids(second, "next");
  REQUIRE(next.size() == 3);
  for (const std::string& id : next) {
    CHECK_THAT(saved, !Catch::VectorContains(id));
    CHECK_THAT(unsaved, !Catch::VectorContains(id));
  }
  CHECK_THAT(second.load_error(file, R"("restart":"whole")"), Contains("has never had a topic"));
}

TEST_CASE("a key ends at the first separator of its line") {
  DumpSim sim;
  const std::string fields = R"("topic":"t","key_separator":"::")";
  CHECK_THAT(sim.load_error("a::b\nc:d\n", fields),
             Contains(R"(line 2: The line lacks the key separator "::")"));
  CHECK_THAT(sim.load_error("a::b", R"("key_separator":"::")"), Contains("needs 'topic'"));
  sim.load("\xEF\xBB\xBF{\"id\":1}::a::b\r\n\n::c\n d ::", fields);
  CHECK_THAT(sim.dump(), Contains(R"("key":"{\"id\":1}","value":"a::b")") &&
                             Contains(R"("key":"","value":"c")") && Contains(R"("key":" d ","value":"")"));
  CHECK(warnings_of(sim).empty());
}

TEST_CASE("a blank line that has the key separator is a record") {
  DumpSim sim;
  CHECK(sim.load("\t\n \t \n \n\n\t\t", R"("topic":"tabs","key_separator":"\t")").at("records") == 3);
  CHECK(sim.load(" \n\t\n", R"("topic":"blanks","key_separator":" ")").at("records") == 1);
  CHECK_THAT(sim.dump(), Contains(R"("key":" ","value":" ")") && Contains(R"("key":"","value":"\t")"));
}

}  // namespace wt::dump_test
