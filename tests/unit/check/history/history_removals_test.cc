// Each excuse for a skipped or missing record is tested from both sides.
#include <algorithm>
#include <initializer_list>

#include "tests/catch.h"
#include "tests/unit/check/history/history_builder.h"

namespace wt::clients {
namespace {

using LogKind = Audit::LogKind;

struct CompactedLog : test::HistoryBuilder {
  explicit CompactedLog(LogKind kind = LogKind::unknown) { audit.log_kind = kind; }

  // The client reads the acknowledged records at these offsets.
  void reads(std::uint32_t client, std::initializer_list<std::int64_t> offsets) {
    for (const std::int64_t offset : offsets)
      read(client, offset, std::ranges::find(history.writes, offset, &History::Write::offset)->value);
  }
  // Returns the write at offset 1, which lies between two records that nothing replaces.
  History::Write& surround(const std::optional<std::string>& key, const std::string& value) {
    write("x", "x1", 0);
    write(key, value, 1);
    write("y", "y1", 2);
    return history.writes[1];
  }
  void keep_tombstones() {
    audit.cleaners["t"].delete_retention_ms = 1000;
    audit.times.note(0, 0);
    audit.times.note(1, 999);
  }
};

TEST_CASE("a reader may skip a record only after its successor has been sent") {
  const bool is_sent_before = GENERATE(true, false);
  const bool is_in_final_log = GENERATE(true, false);
  const LogKind kind = GENERATE(LogKind::unknown, LogKind::replicated, LogKind::shared);
  CAPTURE(is_sent_before, is_in_final_log, kind);
  CompactedLog log(kind);
  log.surround("k", "k1");
  if (is_sent_before) log.write("k", "k2", 3);
  log.reads(log.kMember, {0, 2});
  if (!is_sent_before) log.write("k", "k2", 3);
  log.reads(log.kMember, {3});
  log.reads(log.kAudit, {0});
  if (is_in_final_log) log.reads(log.kAudit, {1});
  log.reads(log.kAudit, {2, 3});
  log.audit.drained["g"][log.place] = 4;
  // The shared log has one copy, so what it has in the end it has always had.
  const bool is_excused = is_sent_before && !(is_in_final_log && kind == LogKind::shared);
  CHECK(log.kinds() == (is_excused ? "" : "skipped unseen"));
}

TEST_CASE("a group has passed a record once it commits an offset behind it") {
  CompactedLog log;
  log.write("k", "k1", 0);
  const History::Moment before_successor = ++log.history.last;
  log.write("k", "k2", 1);
  log.reads(log.kMember, {1});
  log.reads(log.kAudit, {1});
  log.audit.drained["g"][log.place] = 2;
  log.history.commits.push_back(
      {log.kMember, log.place, 0, Fate::done, false, before_successor, before_successor});
  CHECK(log.kinds().empty());
  log.history.commits.back().offset = 1;
  CHECK(log.kinds() == "unseen");
}

TEST_CASE("a transactional record replaces another only after its commit has been requested") {
  CompactedLog log;
  log.surround("k", "k1");
  const std::uint32_t transaction = log.begin_transaction();
  log.write("k", "k2", 3).transaction = transaction;
  const bool is_committed_before = GENERATE(true, false);
  if (is_committed_before) log.end_transaction(transaction, Fate::done);
  log.reads(log.kMember, {0, 2});
  if (!is_committed_before) log.end_transaction(transaction, Fate::done);
  log.reads(log.kAudit, {0, 2, 3});
  CHECK(log.kinds() == (is_committed_before ? "" : "skipped"));
}

TEST_CASE("nothing is removed before the topic becomes compacted") {
  CompactedLog log(LogKind::replicated);
  log.surround("k", "k1");
  log.write("k", "k2", 3);
  log.audit.cleaners["t"].idle_until = log.history.last;
  log.reads(log.kMember, {0, 2});
  const History::Moment after_skip = log.history.last;
  log.reads(log.kAudit, {0, 2, 3});
  CHECK(log.kinds().empty());
  log.audit.cleaners["t"].idle_until = after_skip;
  CHECK(log.kinds() == "skipped");
}

TEST_CASE("a record without a key may be gone, but only from a compacted topic") {
  CompactedLog log;
  log.surround(std::nullopt, "a");
  log.reads(log.kMember, {0, 2});
  log.reads(log.kAudit, {0, 2});
  CHECK(log.kinds().empty());
  log.audit.compacted.clear();
  CHECK(log.kinds() == "lost");
}

TEST_CASE("a reader of all records may skip only those of a transaction that may have been aborted") {
  CompactedLog log(LogKind::replicated);
  log.audit.all = "all";
  const std::uint32_t transaction = log.begin_transaction();
  log.surround("k", "k1").transaction = transaction;
  const bool commits = GENERATE(true, false);
  log.end_transaction(transaction, commits ? Fate::done : Fate::refused);
  log.reads(log.kReader, {0, 2});
  log.reads(log.kAuditOfAll, {0, 1, 2});
  log.reads(log.kAudit, {0});
  if (commits) log.reads(log.kAudit, {1});
  log.reads(log.kAudit, {2});
  CHECK(log.kinds() == (commits ? "skipped" : ""));
}

TEST_CASE("a tombstone may be missing only if it can have expired with all earlier records of its key") {
  CompactedLog log(LogKind::shared);
  log.write("k", "k1", 0);
  log.write("k", "", 1);
  log.write("j", "", 2);
  CHECK(log.kinds().empty());
  SECTION("the run is too short") {
    log.keep_tombstones();
  }
  SECTION("the deleted key is back") {
    log.reads(log.kAudit, {0});
  }
  SECTION("the topic is not compacted") {
    log.audit.compacted.clear();
    log.reads(log.kAudit, {0});
  }
  CHECK(log.kinds() == "lost");
}

TEST_CASE("a tombstone in the final log may be skipped only if another replica can have expired it") {
  CompactedLog log(LogKind::replicated);
  log.surround("k", "");
  log.write("j", "", 3);
  log.reads(log.kMember, {0, 2, 3});
  log.reads(log.kAudit, {0, 1, 2, 3});
  CHECK(log.kinds().empty());
  SECTION("the run is too short") {
    log.keep_tombstones();
  }
  SECTION("there is one copy") {
    log.audit.log_kind = LogKind::shared;
  }
  SECTION("nothing is known of the cluster") {
    log.audit.log_kind = LogKind::unknown;
  }
  CHECK(log.kinds() == "skipped");
}

TEST_CASE("a tombstone expires by its own age at the read, however long the run is") {
  CompactedLog log(LogKind::replicated);
  const std::int64_t age_ms = GENERATE(999, 1000);
  log.audit.cleaners["t"].delete_retention_ms = 1;
  log.audit.times.note(0, 0);
  log.audit.times.note(0, 50'000);
  log.surround("k", "");
  log.reads(log.kMember, {0, 2});
  log.audit.times.note(log.history.last, 50'000 + age_ms);
  log.audit.cleaners["t"].earlier_ms[++log.history.last] = 1000;
  log.reads(log.kAudit, {0, 1, 2});
  log.audit.times.note(log.history.last, 900'000);
  CHECK(log.kinds() == (age_ms < 1000 ? "skipped" : ""));
}

TEST_CASE("a send without a response may have replaced a record, unless the final log shows otherwise") {
  CompactedLog log;
  log.write("k", "k1", 0);
  log.write("k", "k2", -1);
  CHECK(log.kinds().empty());
  SECTION("it has another key") {
    log.history.writes[1].key = "j";
  }
  SECTION("it was rejected") {
    log.history.writes[1].fate = Fate::refused;
  }
  SECTION("it lies before the record") {
    log.history.writes[0].offset = 1;
    log.history.writes[1].begun = 0;
    log.read(log.kAudit, 0, "k2");
  }
  SECTION("a judge has read to the very end") {
    log.audit.log_kind = LogKind::replicated;
    log.audit.incomplete = {log.place};
    CHECK(log.kinds().empty());
    log.audit.incomplete.clear();
  }
  CHECK(log.kinds() == "lost");
}

TEST_CASE("a send that is in no log excuses no skip") {
  CompactedLog log;
  log.surround("k", "k1");
  log.write("k", "k2", -1);
  log.reads(log.kMember, {0, 2});
  SECTION("the record is the last of its key") {
    log.reads(log.kAudit, {0, 1, 2});
    CHECK(log.kinds() == "skipped");
  }
  SECTION("a later record may have replaced the send only if there was room for it") {
    const std::int64_t last = GENERATE(3, 4);
    log.write("k", "k3", last);
    log.reads(log.kAudit, {0, 2, last});
    CHECK(log.kinds() == (last == 3 ? "skipped" : ""));
  }
}

TEST_CASE("a record that only a reader has confirmed must stay in a compacted log too") {
  CompactedLog log;
  log.write("k", "k1", -1);
  log.read(log.kMember, 0, "k1");
  CHECK(log.kinds() == "lost");
  log.write("k", "k2", 1);
  log.reads(log.kAudit, {1});
  CHECK(log.kinds().empty());
}

TEST_CASE("an unseen copy may have replaced a record only if there was room for it") {
  const std::uint32_t producer = GENERATE(CompactedLog::kPlain, CompactedLog::kIdempotent);
  const std::int64_t last = GENERATE(3, 4);
  CompactedLog log;
  log.surround("k", "k1").client = producer;
  log.reads(log.kMember, {0, 2});
  log.write("k", "k2", last);
  log.reads(log.kAudit, {0, 2, last});
  CHECK(log.kinds() == (producer == log.kPlain && last == 4 ? "" : "skipped"));
}

TEST_CASE("Wavetank's cleaner lets a Pulsar message replace a record of its key, and never removes it") {
  CompactedLog log(LogKind::shared);
  log.write("k", "k1", 0);
  log.write("k", "k2", 1);
  log.reads(log.kAudit, {1});
  CHECK(log.kinds().empty());
  SECTION("the later one is Pulsar's") {
    log.history.writes[1].client = log.kPulsar;
    CHECK(log.kinds().empty());
    log.history.writes[1].key = "other";
    CHECK(log.kinds() == "lost");
  }
  SECTION("the earlier one is Pulsar's") {
    log.history.writes[0].client = log.kPulsar;
    CHECK(log.kinds() == "lost");
  }
}

TEST_CASE("retention excuses a message without an offset only if it can lie below the log start") {
  CompactedLog log(LogKind::shared);
  log.audit.compacted.clear();
  log.write("x", "x1", 0);
  log.write("k", "k1", -1, log.kPulsar).fate = Fate::done;
  log.audit.log_starts[log.place] = 2;
  CHECK(log.kinds().empty());
  log.audit.log_starts[log.place] = 1;
  CHECK(log.kinds() == "lost");
}

TEST_CASE("retention excuses a skip unless the record is read afterwards") {
  CompactedLog log;
  log.audit.compacted.clear();
  log.surround("k", "k1");
  log.audit.log_starts[log.place] = 2;
  const bool is_read_later = GENERATE(true, false);
  if (!is_read_later) log.reads(log.kAudit, {0, 1, 2});
  log.reads(log.kMember, {0, 2});
  if (is_read_later) log.reads(log.kAudit, {0, 1, 2});
  CHECK(log.kinds() == (is_read_later ? "skipped" : ""));
}

}  // namespace
}  // namespace wt::clients
