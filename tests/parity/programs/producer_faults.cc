// The faults of `wavetank explore` at a Produce, except for those that signal a process.
#include "tests/parity/programs/clients.h"

namespace parity {
namespace {

// Sends three records in turn, of which the second meets the fault, without and with idempotence.
void send_through(Fault (*arm)(), const Settings& settings = {}) {
  for (const std::string name : {"plain", "idempotent"}) {
    create_topic(name);
    Settings own = settings;
    own.emplace_back("enable.idempotence", name == "plain" ? "false" : "true");
    Producer producer(name, own);
    producer.deliver(name.c_str(), "a");
    const Fault fault = arm();
    producer.deliver(name.c_str(), "b");
    producer.deliver(name.c_str(), "c");
    fault.print_hits();
    producer.print_fatal_error();
    print_topic(name);
    restart_brokers();
    pass_time(200);
  }
}

Fault refusal() {
  return Fault::before("Produce", "answer", R"("error":"UNKNOWN_SERVER_ERROR")");
}

}  // namespace

PROGRAM(refuse_produce) {
  send_through(refusal);
}

PROGRAM(slow_produce) {
  send_through([] { return Fault::after("Produce", "delay", R"("delay_ms":2500)"); });
}

PROGRAM(retriable_error_to_produce) {
  send_through([] { return Fault::error("Produce", "NOT_ENOUGH_REPLICAS"); });
}

PROGRAM(lose_response_to_produce) {
  send_through([] { return Fault::before("Produce", "close_after"); });
}

PROGRAM(disconnect_before_produce) {
  send_through([] { return Fault::before("Produce", "close"); });
}

PROGRAM(crash_broker_at_produce) {
  send_through([] { return Fault::after("Produce", "crash"); });
}

PROGRAM(all_brokers_down) {
  create_topic("orders");
  Producer producer("producer", {{"reconnect.backoff.max.ms", "500"}});
  producer.deliver("orders", "a");
  for (const std::string broker : {"1", "2", "3"}) command("close_port", R"("broker":)" + broker);
  producer.send("orders", "b");
  producer.observe_connection_error(RD_KAFKA_RESP_ERR__TRANSPORT);
  producer.observe_connection_error(RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN);
  for (const std::string broker : {"1", "2", "3"}) command("open_port", R"("broker":)" + broker);
  producer.flush();
  print_topic("orders");
}

PROGRAM(exhausted_retries) {
  send_through(
      [] {
        return Fault(R"("point":"kafka.request.received","api":"Produce","times":3,)"
                     R"("action":"answer","error":"NOT_ENOUGH_REPLICAS")");
      },
      {{"retries", "2"}});
}

PROGRAM(lose_response_without_retries) {
  create_topic("orders");
  Producer producer("producer", {{"retries", "0"}});
  const Fault fault = Fault::before("Produce", "close_after");
  producer.deliver("orders", "a");
  fault.print_hits();
  print_topic("orders");
}

PROGRAM(reordering_by_retries) {
  for (const std::string name : {"plain", "one-in-flight", "idempotent"}) {
    create_topic(name);
    Settings settings;
    if (name == "one-in-flight") settings.emplace_back("max.in.flight", "1");
    if (name == "idempotent") settings.emplace_back("enable.idempotence", "true");
    Producer producer(name, settings);
    producer.deliver(name.c_str(), "a");
    const Fault fault =
        Fault::before("Produce", "answer", R"("delay_ms":1500,"error":"NOT_ENOUGH_REPLICAS")");
    producer.send(name.c_str(), "b");
    fault.await_hit();
    producer.send(name.c_str(), "c");
    producer.flush();
    print_topic(name);
  }
}

PROGRAM(fatal_gap) {
  create_topic("orders");
  Producer producer("producer", {{"enable.idempotence", "true"}, {"enable.gapless.guarantee", "true"}});
  producer.deliver("orders", "a");
  const Fault fault = refusal();
  producer.send("orders", "b");
  producer.observe(2);
  producer.print_fatal_error();
  producer.send("orders", "c");
  fault.print_hits();
}

REPLICATED_PROGRAM(lagging_followers) {
  create_topic("orders");
  Producer hasty("acks=1", {{"acks", "1"}});
  Producer careful("acks=all");
  careful.deliver("orders", "a");
  const Fault lag(R"("point":"replica.fetch","topic":"orders","action":"hold")");
  // A fetch that already waits at the leader would still carry the next record.
  pass_time(1000);
  hasty.deliver("orders", "b");
  careful.send("orders", "c");
  await_log_end("orders", 3);
  careful.observe_silence();
  command("crash_broker", R"("broker":1)");
  await_leader("orders", 1);
  lag.remove();
  careful.observe(1);
  print_topic("orders");
}

REPLICATED_PROGRAM(power_failure) {
  create_topic("orders", 1, R"("replicas":[1])");
  Producer producer("producer");
  producer.deliver("orders", "a");
  command("power_off", R"("broker":1)");
  restart_brokers();
  await_leader("orders");
  producer.deliver("orders", "b");
  print_topic("orders");
}

REPLICATED_PROGRAM(unclean_election) {
  create_topic("orders", 1, R"("replicas":[1,2],"configs":{"unclean.leader.election.enable":"true"})");
  Producer producer("producer");
  producer.deliver("orders", "a");
  command("stop_broker", R"("broker":2)");
  producer.deliver("orders", "b");
  command("crash_broker", R"("broker":1)");
  command("restart_broker", R"("broker":2)");
  say("leader: %d", await_leader("orders", 1));
  producer.deliver("orders", "c");
  print_topic("orders");
}

}  // namespace parity
