// The faults of `wavetank explore` at a consumer's requests, except for those that signal a process.
#include "tests/parity/programs/clients.h"

namespace parity {
namespace {

// The real client stalls if a request is due for its retry before the coordinator has been found again: each
// new connection then fails that request, which drops the coordinator once more
// (docs/reference/client-defects.md). The lookup may wait behind a Fetch, so these settings make it far
// quicker than the retry.
Settings late_retries() {
  return {{"retry.backoff.ms", "3000"}, {"fetch.wait.max.ms", "100"}};
}

void read_orders(Consumer& consumer) {
  create_topic("orders");
  write_values("orders", {"a", "b"});
  consumer.subscribe("orders");
  consumer.observe(3);
}

// A new group reads one record while its first request of that API meets a fault.
void start_through(const std::string& api, const Fault& fault) {
  Settings settings = api == "OffsetFetch" ? late_retries() : Settings{};
  settings.emplace_back("group.id", api);
  Consumer consumer(api, settings);
  consumer.subscribe("orders");
  consumer.observe(2);
  fault.await_hit();
  fault.print_hits();
}

}  // namespace

PROGRAM(deliver_twice) {
  Consumer consumer("consumer");
  read_orders(consumer);
  const Fault fault = Fault::error("Fetch", "OFFSET_OUT_OF_RANGE");
  consumer.observe(2);
  fault.print_hits();
  consumer.close();
}

PROGRAM(evict_before_commit) {
  Consumer consumer("consumer", {{"heartbeat.interval.ms", "20000"}});
  read_orders(consumer);
  const Fault fault = Fault::before("OffsetCommit", "expire_member");
  consumer.commit();
  print_committed("readers", "orders");
  consumer.observe(4);
  consumer.commit();
  fault.print_hits();
  consumer.close();
}

PROGRAM(evict_between_heartbeats) {
  Consumer consumer("consumer");
  read_orders(consumer);
  command("expire_member", R"("group":"readers","member":"consumer")");
  consumer.observe(4);
  consumer.close();
}

// The held commit also holds the heartbeats behind it, so the member goes on reading after its eviction.
PROGRAM(late_commit_of_replaced_member) {
  Consumer zombie("zombie", {{"heartbeat.interval.ms", "20000"}});
  read_orders(zombie);
  const Fault held = Fault::before("OffsetCommit", "hold");
  zombie.report("commit", rd_kafka_commit(zombie.handle(), nullptr, 1));
  held.await_hit();
  command("expire_member", R"("group":"readers","member":"zombie")");
  write_values("orders", {"c"});
  zombie.observe(1);

  Consumer successor("successor");
  successor.subscribe("orders");
  successor.observe(4);
  successor.commit();
  successor.close();
  held.remove();
  // The real client queues the revocation and then, ahead of it, the commit's result. A poll between the two
  // would swap them.
  rd_kafka_queue_t* const events = rd_kafka_queue_get_consumer(zombie.handle());
  await([events] { return rd_kafka_queue_length(events) >= 2; });
  rd_kafka_queue_destroy(events);
  pass_time(200);
  zombie.observe(3);
  print_committed("readers", "orders");
}

PROGRAM(retriable_error_to_commit) {
  Consumer consumer("consumer", late_retries());
  read_orders(consumer);
  const Fault fault = Fault::error("OffsetCommit", "NOT_COORDINATOR");
  consumer.commit();
  fault.print_hits();
  print_committed("readers", "orders");
}

PROGRAM(lose_response_to_commit) {
  Consumer consumer("consumer", late_retries());
  read_orders(consumer);
  const Fault fault = Fault::before("OffsetCommit", "close_after");
  consumer.commit();
  fault.print_hits();
  print_committed("readers", "orders");
}

PROGRAM(crash_broker_at_commit) {
  Consumer consumer("consumer", late_retries());
  read_orders(consumer);
  const Fault fault = Fault::after("OffsetCommit", "crash");
  consumer.commit();
  fault.print_hits();
  write_values("orders", {"c"});
  consumer.observe(1);
  print_committed("readers", "orders");
}

PROGRAM(retriable_errors_to_consumer) {
  create_topic("orders");
  write_values("orders", {"a"});
  const Settings errors = {{"FindCoordinator", "COORDINATOR_NOT_AVAILABLE"},
                           {"JoinGroup", "NOT_COORDINATOR"},
                           {"SyncGroup", "NOT_COORDINATOR"},
                           {"Heartbeat", "NOT_COORDINATOR"},
                           {"ListOffsets", "NOT_LEADER_OR_FOLLOWER"},
                           {"Fetch", "NOT_LEADER_OR_FOLLOWER"}};
  for (const auto& [api, error] : errors) start_through(api, Fault::error(api, error));
}

PROGRAM(lose_responses_to_consumer) {
  create_topic("orders");
  write_values("orders", {"a"});
  for (const char* api : {"Metadata", "FindCoordinator", "SyncGroup", "OffsetFetch", "ListOffsets", "Fetch"})
    start_through(api, Fault::before(api, "close_after"));
}

// The batch holds b, c and d when the partition is revoked, and is then filled from the start.
PROGRAM(rebalance_during_a_batch) {
  create_topic("orders");
  write_values("orders", {"a", "b", "c", "d"});
  Consumer consumer("reader", {{"heartbeat.interval.ms", "1000"}});
  consumer.subscribe("orders");
  consumer.observe(2);
  const Fault fault = Fault::error("Heartbeat", "REBALANCE_IN_PROGRESS");
  rd_kafka_queue_t* const queue = rd_kafka_queue_get_consumer(consumer.handle());
  std::vector<rd_kafka_message_t*> batch(4);
  batch.resize(static_cast<std::size_t>(
      rd_kafka_consume_batch_queue(queue, kPatience_ms, batch.data(), batch.size())));
  for (rd_kafka_message_t* const message : batch) {
    consumer.print("batch has " + describe_bytes(message->payload, message->len));
    rd_kafka_message_destroy(message);
  }
  rd_kafka_queue_destroy(queue);
  fault.print_hits();
  consumer.close();
}

}  // namespace parity
