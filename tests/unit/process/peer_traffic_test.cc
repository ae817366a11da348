// What the bytes between a service and its peer say about polls and commits.
#include <filesystem>
#include <fstream>

#include "harness/host/system/scratch.h"
#include "harness/process/readers/sql_text.h"
#include "harness/process/supervisor/exchanges.h"
#include "harness/process/supervisor/postgres.h"
#include "harness/process/supervisor/problem.h"
#include "sim/kernel/random.h"
#include "tests/catch.h"

namespace wt::harness::process::peer_traffic_test {
namespace {

using namespace std::string_literals;

std::string message(char type, const std::string& body) {
  return std::string{type, '\0', '\0', '\0', static_cast<char>(body.size() + 4)} + body;
}
std::string query(const std::string& text) {
  return message('Q', text + '\0');
}
std::string done(const std::string& tag, const char* status = "I") {
  return message('C', tag + '\0') + message('Z', status);
}

PeerTap logged_in() {
  PeerTap tap;
  tap.on_request("\0\0\0\x08\x04\xd2\x16\x2f"s);
  CHECK(!tap.on_response("N"));
  CHECK(!tap.on_request("\0\0\0\x09\0\3\0\0\0"s).begins_exchange);
  tap.note_file_change();
  CHECK(tap.on_response(message('R', "\0\0\0\0"s) + message('Z', "I")));
  CHECK(tap.access() == Access::login);
  return tap;
}

std::uint64_t shape_of(PeerTap& tap, const std::string& request, const std::string& response) {
  CHECK(tap.on_request(request).begins_exchange);
  CHECK(tap.on_response(response));
  return tap.shape();
}

TEST_CASE("A statement to PostgreSQL writes if its tag or a file says so") {
  PeerTap tap = logged_in();
  for (const auto& [tag, access] :
       {std::pair("SELECT 3", Access::read), std::pair("UPDATE 0", Access::read),
        std::pair("UPDATE 10", Access::write), std::pair("INSERT 0 0", Access::read),
        std::pair("INSERT 0 1", Access::write), std::pair("CALL", Access::write)}) {
    shape_of(tap, query("x"), done(tag));
    CHECK(tap.access() == access);
  }
  tap.on_request(query("SELECT book()"));
  tap.note_file_change();
  tap.on_response(done("SELECT 1"));
  CHECK(tap.access() == Access::write);
}

PeerStep step_of(PeerTap& tap, const std::string& request, const std::string& response) {
  PeerStep step = tap.on_request(request).begun.steps.at(0);
  tap.on_response(response);
  return step;
}

TEST_CASE("A rollback to a savepoint undoes only the writes behind it") {
  PeerTap tap = logged_in();
  step_of(tap, query("BEGIN"), done("BEGIN", "T"));
  const PeerStep kept = step_of(tap, query("INSERT INTO a VALUES (1)"), done("INSERT 0 1", "T"));
  step_of(tap, query("SAVEPOINT \"s1\""), done("SAVEPOINT", "T"));
  const PeerStep undone = step_of(tap, query("INSERT INTO b VALUES (1)"), done("INSERT 0 1", "T"));
  step_of(tap, query("SAVEPOINT s2"), done("SAVEPOINT", "T"));
  step_of(tap, query("ROLLBACK TO SAVEPOINT S1"), done("ROLLBACK", "T"));
  step_of(tap, query("COMMIT"), done("COMMIT"));
  CHECK(kept->effects == 1);
  CHECK(undone->effects == 0);
}

TEST_CASE("A statement that returns rows may write") {
  PeerTap tap = logged_in();
  CHECK(step_of(tap, query("SELECT book(i) FROM d"), done("SELECT 1"))->writes);
  CHECK_FALSE(step_of(tap, query("SELECT count(*), max(i) FROM d"), done("SELECT 1"))->writes);
  const PeerStep suspended =
      step_of(tap,
              message('P', "\0INSERT INTO a VALUES ($1) RETURNING id\0"s) +
                  message('B', "\0\0\0\0\0\1\0\0\0\2\xff\xfb"s) + message('E', "\0"s) + message('S', ""),
              message('s', "") + message('Z', "I"));
  CHECK(suspended->effects == 1);
  CHECK(suspended->text == "INSERT INTO a VALUES (-5) RETURNING id");
  PeerTap redis;
  CHECK_FALSE(step_of(redis, "*2\r\n$16\r\nZREVRANGEBYSCORE\r\n$1\r\nk\r\n", "*0\r\n")->writes);
}

TEST_CASE("A poll keeps its shape while it finds nothing") {
  PeerTap database = logged_in();
  const std::uint64_t idle = shape_of(database, query("SELECT due < 17"), done("SELECT 0"));
  CHECK(shape_of(database, query("SELECT due < 180"), done("SELECT 0")) == idle);
  CHECK(shape_of(database, query("SELECT due < 181"), done("SELECT 1")) != idle);
  PeerTap http;
  const std::string empty = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nDate: ";
  const std::uint64_t nothing =
      shape_of(http, "GET /?t=1 HTTP/1.1\r\nId: a\r\n\r\n", empty + "Mon\r\n\r\n[]");
  CHECK(shape_of(http, "GET /?t=2 HTTP/1.1\r\nId: b\r\n\r\n", empty + "Tue\r\n\r\n") == nothing);
  PeerTap redis;
  const std::uint64_t first = shape_of(redis, "INCR n\r\n", ":1\r\n");
  CHECK(shape_of(redis, "INCR n\r\n", ":2\r\n") != first);
}

// The response comes byte by byte.
PeerTap::Batch ask(PeerTap& tap, const std::string& request, const std::string& response) {
  PeerTap::Batch batch = tap.on_request(request).completed;
  int ends = 0;
  for (const char byte : response) ends += tap.on_response({&byte, 1}) ? 1 : 0;
  CHECK(ends == 1);
  return batch;
}

TEST_CASE("A statement is named by its verb and its table") {
  const auto [text, name] = GENERATE(table<std::string, std::string>(
      {{"/* a=';' */ insert into shop.\"Orders\" (a) values ('it''s; over')", "INSERT Orders"},
       {"-- note\nUPDATE ONLY Stock SET n = $x$;$x$", "UPDATE stock"},
       {"DELETE FROM outbox WHERE id IN (SELECT id FROM done)", "DELETE outbox"},
       {"SELECT extract(day FROM at) FROM orders FOR UPDATE", "SELECT orders"},
       {"WITH due AS (SELECT 1 FROM a FOR UPDATE) UPDATE jobs SET n = 1", "UPDATE jobs"},
       {"SELECT book(7)", "SELECT book()"},
       {"CREATE TABLE IF NOT EXISTS seen (a int)", "CREATE seen"},
       {"END TRANSACTION;", "COMMIT"}}));
  const std::vector<RunEvent> statements = read_sql(text, SqlDialect::postgres);
  REQUIRE(statements.size() == 1);
  CHECK(statements[0].name == name);
}

TEST_CASE("Statements that differ only in their values have one form") {
  const auto form = [](const char* text) { return read_sql(text, SqlDialect::mysql).at(0).form; };
  CHECK(form("UPDATE a SET b = 'x\\'y' WHERE c IN (1, 2)") ==
        form("update a set b = NULL where c in (?) /* id */"));
  CHECK(form("UPDATE a SET b = 1") != form("UPDATE a SET c = 1"));
}

TEST_CASE("No step shows a login") {
  PeerTap database = logged_in();
  PeerTap redis;
  PeerTap http;
  const std::vector<std::pair<PeerTap*, std::string>> requests = {
      {&database, query("ALTER ROLE shop PASSWORD 'hunter'")},
      {&database, query("UPDATE users SET password = 'hunter'")},
      {&database, query("SELECT dblink('postgres://shop:hunter@db')")},
      {&redis, "*2\r\n$4\r\nauth\r\n$6\r\nhunter\r\n*2\r\n$3\r\nACL\r\n$6\r\nhunter\r\n"},
      {&http,
       "POST http://shop:hunter@bank/pay?key=hunter HTTP/1.1\r\nA: hunter\r\nContent-Length: "
       "6\r\n\r\nhunter"}};
  for (const auto& [tap, request] : requests) {
    const std::vector<PeerStep> steps = tap->on_request(request).begun.steps;
    REQUIRE(steps.size() == 1);
    CHECK_THAT(steps[0]->name + steps[0]->text + steps[0]->brief, !Catch::Contains("hunter"));
  }
}

TEST_CASE("PostgreSQL's response says whether a prepared statement has written or committed") {
  PeerTap tap = logged_in();
  const auto execution = [](const std::string& bind) {
    return message('B', '\0' + bind) + message('E', "\0"s) + message('S', "");
  };
  const std::string preparations =
      message('P', "c\0/* x */ commit;\0"s) + message('P', "d\0DELETE FROM a WHERE b = $1\0"s);
  CHECK(ask(tap, preparations + message('S', ""), message('Z', "I")).steps.empty());
  const bool writes = GENERATE(false, true);
  const bool commits = GENERATE(false, true);
  ask(tap, query("BEGIN"), done("BEGIN", "T"));
  const PeerStep removal =
      ask(tap, execution("d\0\0\0\0\1\0\0\0\3tea"s), done(writes ? "DELETE 1" : "DELETE 0", "T")).steps.at(0);
  CHECK(removal->text == "DELETE FROM a WHERE b = 'tea'");
  CHECK((removal->writes == writes && removal->is_in_transaction && !removal->commits));
  const PeerTap::Request end = tap.on_request(execution("c\0"s));
  CHECK_FALSE(end.begins_transaction);
  CHECK(end.begun.names.at(0) == (writes ? "COMMIT of DELETE a" : "COMMIT"));
  CHECK(tap.on_response(done(commits ? "COMMIT" : "ROLLBACK")));
  CHECK(end.begun.steps.at(0)->commits == commits);
  CHECK(removal->effects == (writes && commits ? 1 : 0));
  CHECK(ask(tap, query("INSERT INTO a VALUES (1)"), done("INSERT 0 1")).steps.at(0)->commits);
}

TEST_CASE("MySQL's response says whether a prepared statement has written or committed") {
  const auto packet = [](char sequence, const std::string& body) {
    return std::string{static_cast<char>(body.size()), 0, 0, sequence} + body;
  };
  const auto ok = [&](char rows, char status) { return packet(1, {0, rows, 0, status, 0, 0, 0}); };
  const bool has_eof = GENERATE(false, true);
  const std::string eof = has_eof ? packet(3, "\xFE\0\0\1\0"s) : "";
  PeerTap tap;
  tap.on_response(packet(0, "\n8.4\0"s + std::string(13, 'x') + "\xFF\xFF---\xFF\xFF"));
  CHECK(ask(tap, packet(1, has_eof ? "\0\2\0\0root"s : "\0\2\0\1root"s), ok(0, 2)).steps.empty());
  CHECK(tap.access() == Access::login);
  ask(tap, packet(0, "\x16INSERT INTO `a` VALUES (?)"),
      packet(1, "\0\7\0\0\0\0\0\1\0"s) + packet(2, "\3def") + eof);
  const PeerStep insert = ask(tap, packet(0, "\x17\7\0\0\0\0\1\0\0\0\0\1\1\0\xFE"s), ok(1, 1)).steps.at(0);
  CHECK(insert->text == "INSERT INTO `a` VALUES (-2)");
  CHECK((insert->writes && !insert->commits));
  const std::string rows =
      packet(1, "\1") + packet(2, "\3def") + eof + packet(4, "\0"s) + packet(5, "\xFE\0\0\1\0"s);
  const PeerStep select = ask(tap, packet(0, "\3SELECT b FROM a"), rows).steps.at(0);
  CHECK((select->result == "1 row" && !select->writes));
  const PeerTap::Batch end = ask(tap, packet(0, "\3COMMIT;"), ok(0, 0));
  CHECK(end.names.at(0) == "COMMIT of INSERT a");
  CHECK((end.steps.at(0)->commits && insert->effects == 1));
}

TEST_CASE("A Redis command is named by its key without ids") {
  PeerTap tap;
  const std::string set = "*3\r\n$3\r\nset\r\n$7\r\nseen:17\r\n$2\r\n\r\n\r\n";
  CHECK(!ask(tap, set, "$-1\r\n").steps.at(0)->writes);
  const PeerTap::Batch batch =
      ask(tap, "*1\r\n$5\r\nMULTI\r\n" + set + "*1\r\n$4\r\nEXEC\r\n", "+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n");
  CHECK(batch.names.at(0) == "SET seen:#");
  CHECK((batch.steps.at(1)->effects == 1 && batch.steps.at(2)->commits));
}

TEST_CASE("An HTTP request in several writes is one step") {
  PeerTap tap;
  const PeerTap::Request head = tap.on_request("POST /v2/charge/17 HTTP/1.1\r\nContent-Length: 16\r\n\r\n");
  CHECK((head.begun.names.at(0) == "POST /v2/charge/#" && head.completed.steps.empty()));
  CHECK(!tap.on_response("HTTP/1.1 100 Continue\r\n\r\n"));
  CHECK(ask(tap, "GET / HTTP/1.1\r\n", "HTTP/1.1 204 Done\r\n\r\n").steps == head.begun.steps);
  CHECK(head.begun.steps.at(0)->result == "204");
}

TEST_CASE("The statements of a poll are work in a transaction that writes") {
  PeerTap tap = logged_in();
  Exchanges exchanges;
  const auto exchange = [&](std::size_t previous, const char* text, const char* tag) {
    shape_of(tap, query(text), done(tag, "T"));
    const std::size_t number = exchanges.begin(previous);
    exchanges.update(number, tap);
    return number;
  };
  const std::size_t polling = exchange(0, "BEGIN", "BEGIN");
  exchanges.note_poll(tap.shape(), kSecond_ns);
  const std::size_t working = exchange(0, "BEGIN", "BEGIN");
  exchange(working, "INSERT", "INSERT 0 1");
  CHECK(exchanges.purpose_of(polling) == faults::Purpose::poll);
  CHECK(exchanges.purpose_of(working) == faults::Purpose::work);
}

TEST_CASE("No bytes make the tap of a peer throw, or end an exchange twice") {
  const std::string valid = query("COMMIT") + done("INSERT 0 1") + "GET / HTTP/1.1\r\ncontent-length:";
  RandomStream random(1);
  for (int round = 0; round < 300; ++round) {
    PeerTap tap = round % 2 == 0 ? logged_in() : PeerTap();
    for (bool is_open = false; random.below(20) != 0;) {
      std::string bytes = valid.substr(random.below(valid.size()), 1 + random.below(valid.size()));
      bytes[random.below(bytes.size())] = static_cast<char>(random.below(256));
      if (random.below(2) == 0) {
        REQUIRE(tap.on_request(bytes).begins_exchange == !std::exchange(is_open, true));
      } else if (tap.on_response(bytes)) {
        REQUIRE(std::exchange(is_open, false));
      }
    }
  }
}

TEST_CASE("The newest installed PostgreSQL is found, or the message says how to install one") {
  const Scratch root;
  try {
    const Postgres absent({}, root.path());
    FAIL("It has found " + absent.programs());
  } catch (const Problem& problem) {
    CHECK_THAT(problem.what, Catch::Contains("apt install postgresql"));
  }
  for (const char* folder : {"/usr/lib/postgresql/9.6/bin", "/usr/pgsql-16/bin", "/own"}) {
    std::filesystem::create_directories(root.path() + folder);
    for (const char* program : {"/initdb", "/postgres"})
      std::filesystem::create_symlink(root.path() + folder + "/program", root.path() + folder + program);
    std::ofstream(root.path() + folder + "/program").put('\n');
    std::filesystem::permissions(root.path() + folder + "/program", std::filesystem::perms::owner_all);
  }
  CHECK(Postgres({}, root.path()).programs() == root.path() + "/usr/pgsql-16/bin");
  const Postgres own({{"PATH", root.path() + "/own"}, {"PGUSER", "a@b"}}, root.path());
  CHECK(own.programs() == root.path() + "/own");
  CHECK(own.client_variables().at("DATABASE_URL") == "postgresql://a%40b:postgres@127.0.0.1:5432/postgres");
}

}  // namespace
}  // namespace wt::harness::process::peer_traffic_test
