// Programs about transactions: their results, the three classes of errors and the faults at their requests.
#include "tests/parity/programs/clients.h"

namespace parity {
namespace {

Settings transactional() {
  return {{"transactional.id", "billing"}};
}

void begin_with_record(Producer& producer) {
  create_topic("invoices");
  producer.init();
  producer.begin();
  producer.deliver("invoices", "a");
}

void read_order(Consumer& consumer) {
  create_topic("orders");
  write_values("orders", {"order"});
  consumer.subscribe("orders");
  consumer.observe(2);
}

// Runs one transaction with a record and an offset for each API, whose first request meets the fault.
void commit_through(Fault (*arm)(const std::string& api)) {
  create_topic("invoices");
  Consumer consumer("consumer");
  read_order(consumer);
  int offset = 0;
  for (const std::string api :
       {"InitProducerId", "AddPartitionsToTxn", "AddOffsetsToTxn", "TxnOffsetCommit", "EndTxn"}) {
    const Fault fault = arm(api);
    Producer producer(api, {{"transactional.id", api}});
    producer.init();
    producer.begin();
    producer.deliver("invoices", api);
    producer.send_offset(consumer, "orders", ++offset);
    producer.commit();
    fault.print_hits();
    print_topic("invoices");
  }
  consumer.print_committed("orders");
}

}  // namespace

PROGRAM(commit_and_abort) {
  Producer producer("producer", transactional());
  begin_with_record(producer);
  producer.send("invoices", "b");
  producer.commit();
  producer.begin();
  producer.deliver("invoices", "aborted");
  producer.abort();
  producer.begin();
  producer.commit();
  producer.begin();
  producer.deliver("invoices", "open");

  Consumer committed("read_committed", {{"enable.partition.eof", "true"}});
  committed.assign("invoices", 0);
  committed.observe(3);
  committed.print_position("invoices");
  Consumer all("read_uncommitted",
               {{"isolation.level", "read_uncommitted"}, {"enable.partition.eof", "true"}});
  all.assign("invoices", 0);
  all.observe(5);
  producer.commit();
  committed.observe(2);
  committed.print_position("invoices");
}

PROGRAM(abort_purges_the_queue) {
  create_topic("invoices");
  Producer producer("producer", {{"transactional.id", "billing"}, {"linger.ms", "50000"}});
  producer.init();
  producer.begin();
  producer.send("invoices", "never sent");
  producer.abort();
  print_topic("invoices");
}

PROGRAM(transaction_states) {
  create_topic("invoices");
  Producer producer("producer", transactional());
  producer.begin();
  producer.send("invoices", "before init");
  producer.init();
  producer.init();
  producer.send("invoices", "before begin");
  producer.commit();
  producer.abort();
  producer.begin();
  producer.begin();
  producer.commit();
  producer.print_fatal_error();

  Producer greedy("greedy", {{"transactional.id", "other"}, {"transaction.timeout.ms", "1000000"}});
  greedy.init();
  greedy.print_fatal_error();
}

PROGRAM(offsets_in_transactions) {
  Consumer consumer("consumer");
  read_order(consumer);
  Producer producer("producer", transactional());
  begin_with_record(producer);
  producer.send_offset(consumer, "orders", 1);
  producer.abort();
  consumer.print_committed("orders");
  consumer.print_position("orders");
  producer.begin();
  producer.send_offset(consumer, "orders", 1);
  producer.commit();
  consumer.print_committed("orders");
}

PROGRAM(retriable_transaction_error) {
  Producer producer("producer", transactional());
  begin_with_record(producer);
  const Fault held = Fault::before("EndTxn", "hold");
  producer.report("commit_transaction for 1 s", rd_kafka_commit_transaction(producer.handle(), 1000));
  held.await_hit();
  producer.abort();
  held.remove();
  producer.commit();
  print_topic("invoices");
}

PROGRAM(abortable_transaction_error) {
  Producer producer("producer", transactional());
  begin_with_record(producer);
  const Fault fault = Fault::before("Produce", "answer", R"("error":"UNKNOWN_SERVER_ERROR")");
  producer.deliver("invoices", "refused");
  producer.commit();
  producer.send("invoices", "too late");
  producer.abort();
  // The refused record has left a gap in the sequence numbers, which costs one more transaction.
  producer.begin();
  producer.deliver("invoices", "b");
  producer.commit();
  producer.abort();
  producer.begin();
  producer.deliver("invoices", "c");
  producer.commit();
  fault.print_hits();
  print_topic("invoices");
}

PROGRAM(fatal_transaction_error) {
  Producer zombie("zombie", transactional());
  begin_with_record(zombie);
  Producer successor("successor", transactional());
  successor.init();
  zombie.commit();
  zombie.observe(1);
  zombie.abort();
  zombie.send("invoices", "too late");
  zombie.print_fatal_error();
  successor.begin();
  successor.deliver("invoices", "b");
  successor.commit();
  print_topic("invoices");
}

PROGRAM(fenced_at_produce) {
  Producer zombie("zombie", transactional());
  begin_with_record(zombie);
  Producer successor("successor", transactional());
  successor.init();
  zombie.send("invoices", "b");
  zombie.observe(2);
  zombie.commit();
  zombie.abort();
  zombie.print_fatal_error();
  print_topic("invoices");
}

PROGRAM(fence_before_end) {
  Producer producer("producer", transactional());
  begin_with_record(producer);
  const Fault fault = Fault::before("EndTxn", "abort_transaction");
  producer.commit();
  producer.abort();
  producer.print_fatal_error();
  fault.print_hits();
  print_topic("invoices");
}

PROGRAM(evict_before_transactional_commit) {
  Consumer consumer("consumer");
  read_order(consumer);
  Producer producer("producer", transactional());
  begin_with_record(producer);
  const Fault fault = Fault::before("TxnOffsetCommit", "expire_member");
  producer.send_offset(consumer, "orders", 1);
  producer.commit();
  producer.abort();
  fault.print_hits();
  print_topic("invoices");
  print_committed("readers", "orders");
}

PROGRAM(crash_broker_at_end) {
  Producer producer("producer", transactional());
  begin_with_record(producer);
  const Fault fault = Fault::after("EndTxn", "crash");
  producer.commit();
  fault.print_hits();
  print_topic("invoices");
}

PROGRAM(retriable_errors_in_transactions) {
  commit_through([](const std::string& api) {
    return Fault::error(api, api == "InitProducerId" ? "COORDINATOR_LOAD_IN_PROGRESS" : "NOT_COORDINATOR");
  });
}

PROGRAM(lose_responses_in_transactions) {
  commit_through([](const std::string& api) { return Fault::before(api, "close_after"); });
}

}  // namespace parity
