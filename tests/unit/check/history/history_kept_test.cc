// An excuse for some records of a partition hides no loss of the others.
#include "harness/check/history/history_zombies.h"
#include "tests/catch.h"
#include "tests/unit/check/history/history_builder.h"

namespace wt::clients::history_kept_test {
namespace {

// A committed transaction has its record at offset 5, and a plain record follows.
struct Committed : test::HistoryBuilder {
  Committed() {
    audit.compacted.clear();
    audit.all = "all";
    audit.log_kind = Audit::LogKind::replicated;
    history.clients[kIdempotent].transactional_id = "shop";
    const std::uint32_t number = begin_transaction();
    write("k", "paid", 5).transaction = number;
    end_transaction(number, Fate::done);
    write("k", "later", 7, kPlain);
  }
  std::string kinds_if(bool is_stored, bool is_shown) {
    history.reads.clear();
    if (is_stored) read(kAuditOfAll, 5, "paid");
    if (is_shown) read(kAudit, 5, "paid");
    for (const std::uint32_t reader : {kAuditOfAll, kAudit}) read(reader, 7, "later");
    return kinds();
  }
};

TEST_CASE("a permitted loss excuses no transaction that lies behind it") {
  Committed run;
  run.audit.losses[run.place] = {{1, 3, 3}};
  CHECK(run.kinds_if(true, true).empty());
  CHECK(run.kinds_if(false, false) == "lost");
  CHECK(run.kinds_if(true, false) == "lost");
}

TEST_CASE("a loss that may have taken a marker excuses the transaction's outcome, but not its records") {
  Committed run;
  SECTION("in the partition") {
    run.audit.losses[run.place] = {{6, 7, 7}};
  }
  SECTION("in the coordinator's log") {
    run.audit.coordinator_partitions["__transaction_state"] = 1;
    run.audit.losses[{"__transaction_state", 0}] = {{0, 1, 1}};
  }
  CHECK(run.kinds_if(true, false).empty());
  CHECK(run.kinds_if(false, false) == "lost");
}

TEST_CASE("an epoch that a coordinator has issued twice excuses only the batch that counted as a retry") {
  Committed run;
  const bool has_lost_state = GENERATE(false, true);
  const auto epoch = static_cast<std::int16_t>(GENERATE(2, 3));
  const std::int64_t offset = GENERATE(5, 6, 7);
  run.audit.coordinator_partitions["__transaction_state"] = 1;
  if (has_lost_state) run.audit.losses[{"__transaction_state", 0}] = {{0, 1, 1}};
  const std::uint32_t second = run.begin_transaction();
  run.write("k", "shipped", offset).transaction = second;
  run.end_transaction(second, Fate::done);
  run.history.epochs[1] = {Committed::kIdempotent, 7, 2};
  run.history.epochs[second] = {Committed::kIdempotent, 7, epoch};
  CHECK(run.kinds_if(true, true).empty() == (has_lost_state && epoch == 2 && offset == 5));
}

TEST_CASE("a deleted topic is excused only for what was appended to it") {
  Committed run;
  run.audit.deleted = {"t"};
  run.history.writes.front().is_in_deleted_topic = true;
  CHECK(run.kinds_if(false, false).empty());
  run.history.writes.front().is_in_deleted_topic = false;
  CHECK(run.kinds_if(false, false) == "lost");
}

TEST_CASE("a zombie's record may be missing only where the other producer may have one") {
  Committed run;
  const std::int64_t offset = GENERATE(-1, 4, 5);
  const std::uint32_t other = run.begin_transaction();
  run.write("k", "aborted", offset, Committed::kPlain).transaction = other;
  const std::int64_t other_id = GENERATE(7, 8);
  run.history.epochs[1] = {Committed::kIdempotent, 7, 1, true};
  run.history.epochs[other] = {Committed::kPlain, other_id, 1, false};
  excuse_zombie({"", {1}}, run.history);
  CHECK((run.kinds_if(false, false).find("lost") != std::string::npos) == (offset == 4 || other_id == 8));
}

}  // namespace
}  // namespace wt::clients::history_kept_test
