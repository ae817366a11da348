// Programs about the group consumer, on a healthy cluster.
#include "tests/parity/programs/clients.h"

namespace parity {
namespace {

void create_orders() {
  create_topic("orders");
  write_values("orders", {"a", "b", "c"});
}

void store(Consumer& consumer, int partition, std::int64_t offset) {
  const List offsets = list_of("orders", partition, offset);
  const rd_kafka_resp_err_t code = rd_kafka_offsets_store(consumer.handle(), offsets.get());
  consumer.report("offsets_store " + describe(offsets.get()), code);
}

void seek(Consumer& consumer, int partition, std::int64_t offset) {
  const List target = list_of("orders", partition, offset);
  rd_kafka_error_t* const error = rd_kafka_seek_partitions(consumer.handle(), target.get(), kPatience_ms);
  consumer.report("seek " + describe(target.get()), error);
}

}  // namespace

PROGRAM(subscribe_and_close) {
  create_orders();
  Consumer consumer("consumer", {{"enable.partition.eof", "true"}});
  consumer.print_assignment();
  consumer.subscribe("orders");
  consumer.observe(5);
  consumer.print_assignment();
  consumer.print_position("orders");
  rd_kafka_topic_partition_list_t* topics = nullptr;
  rd_kafka_subscription(consumer.handle(), &topics);
  say("subscription: %s", describe(List(topics).get()).c_str());
  consumer.report("unsubscribe", rd_kafka_unsubscribe(consumer.handle()));
  consumer.observe(1);
  consumer.subscribe("orders");
  consumer.observe(5);
  consumer.close();
  print_committed("readers", "orders");
}

PROGRAM(missing_topic_and_pattern) {
  create_orders();
  Consumer lonely("lonely", {{"group.id", "others"}});
  lonely.subscribe("missing");
  lonely.observe(1);
  Consumer consumer("consumer");
  consumer.subscribe("^ord.*");
  consumer.observe(4);
  consumer.close();
}

PROGRAM(start_offsets) {
  create_orders();
  for (const std::string policy : {"earliest", "latest", "error"}) {
    for (const std::int64_t offset : {std::int64_t{RD_KAFKA_OFFSET_STORED}, std::int64_t{99}}) {
      Consumer consumer(policy, {{"auto.offset.reset", policy}, {"enable.partition.eof", "true"}});
      consumer.assign("orders", offset);
      consumer.observe(1);
    }
  }
  for (const std::int64_t offset :
       {RD_KAFKA_OFFSET_BEGINNING, RD_KAFKA_OFFSET_END, RD_KAFKA_OFFSET_TAIL(1)}) {
    Consumer consumer("consumer", {{"enable.partition.eof", "true"}});
    consumer.assign("orders", offset);
    consumer.observe(1);
  }
}

PROGRAM(synchronous_commits) {
  create_orders();
  {
    Consumer consumer("first");
    consumer.print_committed("orders");
    consumer.commit();
    consumer.subscribe("orders");
    consumer.observe(4);
    consumer.commit();
    consumer.commit();
    const List offsets = list_of("orders", 0, 1);
    offsets->elems[0].metadata = rd_kafka_mem_calloc(nullptr, 1, 1);
    *static_cast<char*>(offsets->elems[0].metadata) = 'm';
    offsets->elems[0].metadata_size = 1;
    consumer.report("commit of offset 1", rd_kafka_commit(consumer.handle(), offsets.get(), 0));
    consumer.observe(1);
    consumer.print_committed("orders");
    consumer.report("commit to a missing topic",
                    rd_kafka_commit(consumer.handle(), list_of("missing", 0, 1).get(), 0));
    consumer.observe(1);
    consumer.close();
  }
  Consumer consumer("second");
  consumer.subscribe("orders");
  consumer.observe(2);
  rd_kafka_message_t* const message = rd_kafka_consumer_poll(consumer.handle(), kPatience_ms);
  if (message == nullptr) return say("no message came");
  consumer.report("commit_message", rd_kafka_commit_message(consumer.handle(), message, 0));
  rd_kafka_message_destroy(message);
  consumer.observe(1);
  consumer.close();
}

PROGRAM(asynchronous_commits) {
  create_orders();
  Consumer consumer("consumer");
  consumer.subscribe("orders");
  consumer.observe(4);
  const Fault held = Fault::before("OffsetCommit", "hold");
  consumer.report("commit of offset 1", rd_kafka_commit(consumer.handle(), list_of("orders", 0, 1).get(), 1));
  consumer.report("commit", rd_kafka_commit(consumer.handle(), nullptr, 1));
  held.await_hit();
  consumer.observe_silence();
  print_committed("readers", "orders");
  held.remove();
  consumer.observe(2);
  print_committed("readers", "orders");
  consumer.report("commit of nothing new", rd_kafka_commit(consumer.handle(), nullptr, 1));
  consumer.observe(1);
  consumer.close();
}

PROGRAM(automatic_commits) {
  create_orders();
  Consumer consumer("consumer", {{"enable.auto.commit", "true"}, {"auto.commit.interval.ms", "500"}});
  consumer.subscribe("orders");
  consumer.observe(2);
  // Only the record that the program has received counts, and the commit needs no poll.
  await([] { return committed_offset("readers", "orders") >= 0; });
  pass_time(1000);
  print_committed("readers", "orders");
}

PROGRAM(automatic_commit_at_close) {
  create_orders();
  Consumer consumer("consumer", {{"enable.auto.commit", "true"}, {"auto.commit.interval.ms", "600000"}});
  consumer.subscribe("orders");
  consumer.observe(3);
  print_committed("readers", "orders");
  consumer.close();
  print_committed("readers", "orders");
}

PROGRAM(offset_store) {
  create_orders();
  Consumer automatic("automatic");
  store(automatic, 0, 1);

  Consumer consumer("manual", {{"enable.auto.offset.store", "false"}});
  store(consumer, 0, 1);
  consumer.subscribe("orders");
  consumer.observe(4);
  consumer.commit();
  store(consumer, 0, 2);
  store(consumer, 4, 2);
  consumer.commit();
  store(consumer, 0, 1);
  consumer.commit();
  consumer.print_position("orders");
  consumer.close();
  print_committed("readers", "orders");
}

PROGRAM(seeking) {
  create_orders();
  Consumer consumer("consumer");
  seek(consumer, 0, 1);
  consumer.subscribe("orders");
  consumer.observe(4);
  seek(consumer, 0, 1);
  consumer.print_position("orders");
  consumer.observe(1);
  consumer.print_position("orders");
  seek(consumer, 0, RD_KAFKA_OFFSET_BEGINNING);
  consumer.observe(3);
  seek(consumer, 4, 0);
  consumer.close();
}

PROGRAM(commit_after_seek) {
  create_orders();
  Consumer consumer("consumer");
  consumer.subscribe("orders");
  consumer.observe(4);
  seek(consumer, 0, 0);
  consumer.report("commit", rd_kafka_commit(consumer.handle(), nullptr, 0));
  print_committed("readers", "orders");
}

PROGRAM(pausing) {
  create_orders();
  Consumer consumer("consumer");
  consumer.subscribe("orders");
  consumer.observe(2);
  const List partitions = list_of("orders");
  rd_kafka_topic_partition_list_add(partitions.get(), "missing", 0);
  consumer.report("pause", rd_kafka_pause_partitions(consumer.handle(), partitions.get()));
  say("%s", describe(partitions.get()).c_str());
  write_values("orders", {"d"});
  consumer.observe_silence();
  consumer.print_position("orders");
  consumer.report("resume", rd_kafka_resume_partitions(consumer.handle(), partitions.get()));
  consumer.observe(3);
  consumer.close();
}

PROGRAM(eager_rebalance) {
  create_topic("orders", 3);
  for (const std::string strategy : {"range", "roundrobin"}) {
    const Settings settings = {{"partition.assignment.strategy", strategy}, {"group.id", strategy}};
    Consumer first("first", settings);
    first.subscribe("orders");
    first.observe(1);
    Consumer second("second", settings);
    second.subscribe("orders");
    first.observe(2);
    second.observe(1);
    second.close();
    first.observe(2);
    first.close();
  }
}

PROGRAM(cooperative_rebalance) {
  create_topic("orders", 2);
  const Settings settings = {{"partition.assignment.strategy", "cooperative-sticky"}};
  Consumer first("first", settings);
  first.subscribe("orders");
  first.observe(1);
  first.report("assign", rd_kafka_assign(first.handle(), list_of("orders").get()));
  Consumer second("second", settings);
  second.subscribe("orders");
  second.observe(1);
  first.observe(3);
  second.observe(1);
  second.close();
  first.observe(1);
  first.close();
}

PROGRAM(poll_interval_exceeded) {
  create_orders();
  Consumer consumer("consumer", {{"session.timeout.ms", "4000"}, {"max.poll.interval.ms", "4000"}});
  consumer.subscribe("orders");
  consumer.observe(4);
  const Fault left = Fault::after("LeaveGroup", "observe");
  left.await_hit();
  consumer.observe(6);
  consumer.close();
}

}  // namespace parity
