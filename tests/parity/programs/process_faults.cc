// The faults of `wavetank explore` that kill or pause the service, which is then started again.
#include "tests/parity/programs/clients.h"

namespace parity {
namespace {

void create_topics() {
  create_topic("orders");
  create_topic("invoices");
  write_values("orders", {"first", "second"});
}

// Like explore, this spares the successor the wait for the session's timeout.
void run_successor(const char* service) {
  command("expire_member", R"("group":"readers","member":"input")");
  run_service(service);
}

void print_results() {
  print_topic("invoices");
  print_committed("readers", "orders");
}

void kill_and_restart(const char* service, const char* api, const char* action, const char* members = "") {
  create_topics();
  const Fault fault = Fault::before(api, action, members);
  run_service(service);
  fault.print_hits();
  run_successor(service);
  print_results();
}

void pause_and_replace(const char* service, const char* api) {
  create_topics();
  const Fault pause = Fault::before(api, "pause_client");
  const auto await_zombie = start_service(service);
  pause.await_hit();
  run_successor(service);
  pause.print_hits();
  pause.remove();
  await_zombie();
  print_results();
}

}  // namespace

// Each service handles one record. The records that wait behind it would race with a commit's callback, so
// the services do not poll again.
SERVICE(committing_service) {
  Consumer input("input");
  Producer output("output");
  input.subscribe("orders");
  input.observe(2);
  output.deliver("invoices", "invoice");
  input.report("commit", rd_kafka_commit(input.handle(), nullptr, 0));
}

SERVICE(automatically_committing_service) {
  Consumer input("input", {{"enable.auto.commit", "true"}, {"auto.commit.interval.ms", "500"}});
  Producer output("output");
  input.subscribe("orders");
  input.observe(2);
  output.deliver("invoices", "invoice");
}

SERVICE(transactional_service) {
  Producer output("output", {{"transactional.id", "billing"}});
  output.init();
  Consumer input("input");
  input.subscribe("orders");
  input.observe(2);
  const List position = list_of("orders");
  rd_kafka_position(input.handle(), position.get());
  output.begin();
  output.deliver("invoices", "invoice");
  if (!output.send_offset(input, "orders", position->elems[0].offset)) return;
  output.commit();
  // This waits for the transaction's marker, before which the group's offset is the old one.
  input.print_committed("orders");
}

PROGRAM(kill_before_produce) {
  kill_and_restart("committing_service", "Produce", "kill_client");
}

PROGRAM(kill_after_produce) {
  kill_and_restart("committing_service", "Produce", "kill_client_after");
}

PROGRAM(kill_before_commit) {
  kill_and_restart("committing_service", "OffsetCommit", "kill_client");
}

PROGRAM(kill_after_commit) {
  kill_and_restart("committing_service", "OffsetCommit", "kill_client_after");
}

PROGRAM(stall_and_kill_at_produce) {
  kill_and_restart("automatically_committing_service", "Produce", "kill_client", R"("delay_ms":3000)");
}

PROGRAM(kill_before_end) {
  kill_and_restart("transactional_service", "EndTxn", "kill_client");
}

PROGRAM(kill_after_end) {
  kill_and_restart("transactional_service", "EndTxn", "kill_client_after");
}

PROGRAM(zombie_at_commit) {
  pause_and_replace("committing_service", "OffsetCommit");
}

PROGRAM(zombie_at_transactional_commit) {
  pause_and_replace("transactional_service", "TxnOffsetCommit");
}

}  // namespace parity
