// Partitions over the stream storage: what a new leader knows of a log that it did not write.

#include "tests/catch.h"
#include "tests/unit/broker/leaders.h"

namespace shared_log_test {

using namespace wt;
using namespace wt::broker;

TEST_CASE("a retry is recognised after its first copy was deleted and the leader is another") {
  Leaders log;
  log.lead(0);
  for (std::int32_t sequence = 0; sequence < 3; ++sequence) log.produce(sequence);
  CHECK(log.delete_before(3) == Refusal::none);
  log.lead(1);
  REQUIRE(log.partition->role() == Role::leader);
  CHECK(log.partition->log_start_offset() == 3);
  const ProduceResult again = log.produce(2);
  CHECK(again.duplicate);
  CHECK(again.base_offset == 2);
  CHECK(log.produce(4).refusal == Refusal::out_of_order_sequence);
  CHECK(log.produce(3).base_offset == 3);
  log.lead(2);
  CHECK(log.produce(3).duplicate);
  CHECK(log.partition->log_end_offset() == 4);
  CHECK_FALSE(log.world.kernel.finding());
}

TEST_CASE("a trim that is known to a checkpoint already writes none") {
  Leaders log;
  log.lead(0);
  for (std::int32_t sequence = 0; sequence < 4; ++sequence) log.produce(sequence);
  CHECK(log.checkpoints() == 0);
  CHECK(log.delete_before(1) == Refusal::none);
  CHECK(log.checkpoints() == 1);
  log.lead(1);
  CHECK(log.delete_before(4) == Refusal::none);
  CHECK(log.checkpoints() == 1);
  log.produce(4);
  CHECK(log.delete_before(5) == Refusal::none);
  CHECK(log.checkpoints() == 2);
}

TEST_CASE("a log is not trimmed while nothing can be kept of what goes") {
  Leaders log;
  log.lead(0);
  log.produce(0);
  FaultRule refuse;
  refuse.point = "objects.put";
  refuse.action = FaultAction::refuse;
  const auto rule = log.world.rules.add(refuse);
  REQUIRE(rule.ok());
  CHECK(log.delete_before(1) == Refusal::storage_unknown);
  CHECK(log.partition->log_start_offset() == 0);
  log.world.rules.remove(*rule);
  CHECK(log.delete_before(1) == Refusal::none);
  CHECK(log.partition->log_start_offset() == 1);
}

TEST_CASE("damaged checkpoints do no harm to a whole log, and keep a trimmed one closed") {
  Leaders log;
  log.lead(0);
  for (std::int32_t sequence = 0; sequence < 3; ++sequence) log.produce(sequence);
  log.world.process(0).spawn(log.partition->save_checkpoint(log.partition));
  log.world.kernel.run_ready();
  REQUIRE(log.checkpoints() == 1);
  log.world.objects.damage(log.world.objects.items("c1/k/").at(0).key, 0);
  log.lead(1);
  CHECK(log.partition->role() == Role::leader);
  CHECK(log.produce(2).duplicate);
  log.produce(3);
  CHECK(log.delete_before(2) == Refusal::none);
  for (const auto& item : log.world.objects.items("c1/k/")) log.world.objects.damage(item.key, 1);
  log.lead(2);
  CHECK(log.partition->role() == Role::opening);
  CHECK(log.produce(4).refusal == Refusal::opening);
}

TEST_CASE("a leader that comes while the former one trims finds the checkpoint that was kept first") {
  Leaders log;
  log.lead(0);
  for (std::int32_t sequence = 0; sequence < 3; ++sequence) log.produce(sequence);
  const std::shared_ptr<Partition> former = log.partition;
  const RuleId held = log.world.rule("open.binding.resolved", FaultAction::hold);
  log.follow(1);
  CHECK(*log.world.run(0, former->delete_before(2)) == Refusal::none);
  log.world.rules.release(held);
  log.pass(kSecond_ns);
  CHECK(log.partition->role() == Role::leader);
  CHECK(log.partition->log_start_offset() == 2);
}

TEST_CASE("a former leader's late checkpoint does not take the place of a newer one") {
  stream::World world;
  const stream::StreamPtr former = world.lead(0, 1);
  const auto save = [&](std::int32_t broker, const stream::StreamPtr& stream, std::int64_t offset) {
    SliceList state(1, stream::payload_of(std::to_string(offset)));
    return world.run(broker, stream->save_checkpoint(offset, std::move(state)))->ok();
  };
  for (const char* text : {"a", "b", "c"}) REQUIRE(world.append(0, former, text)->ok());
  const stream::StreamPtr next = world.lead(1, 2);
  REQUIRE(world.append(1, next, "d")->ok());
  CHECK(save(1, next, 4));
  CHECK(save(0, former, 2));
  CHECK(save(0, former, 3));
  const stream::StreamPtr last = world.lead(2, 3);
  const auto newest = world.run(2, last->load_checkpoint());
  REQUIRE(newest->ok());
  CHECK((*newest)->offset == 4);
}

}  // namespace shared_log_test
