#include "tests/parity/stage.h"

#include <cstdarg>
#include <cstdio>
#include <stdexcept>

#include "tests/parity/runner.h"

namespace parity {
namespace {

std::vector<Program>& programs() {
  static std::vector<Program> all;
  return all;
}

std::string execute(const std::string& name, const std::string& members) {
  std::string response = cluster().execute(R"({"do":")" + name + "\"," + members + "}");
  if (response.starts_with(R"({"error")")) throw std::runtime_error(name + " failed: " + response);
  return response;
}

int number_in(const std::string& response, const std::string& member) {
  const std::string label = '"' + member + "\":";
  const std::size_t found = response.find(label);
  if (found == std::string::npos) throw std::runtime_error("There is no " + member + " in " + response);
  return std::stoi(response.substr(found + label.size()));
}

Fault once_at(const std::string& point, const std::string& api, const std::string& action,
              const std::string& members) {
  return Fault(R"("once":true,"point":")" + point + R"(","api":")" + api + R"(","action":")" + action + '"' +
               (members.empty() ? "" : "," + members));
}

}  // namespace

bool add_program(const Program& program) {
  programs().push_back(program);
  return true;
}

const Program& find_program(const std::string& name) {
  for (const Program& program : programs()) {
    if (name == program.name) return program;
  }
  throw std::runtime_error("There is no program " + name + "; --list shows the names.");
}

wavetank::Options options_for(const Program& program) {
  wavetank::Options options;
  if (program.kind == Kind::replicated_log) options.log_kind = wavetank::LogKind::replicated;
  options.auto_create_topics = false;
  options.cluster_id = "cGFyaXR5LWNsdXN0ZXItMQ";
  options.broker_configs = {{"group.initial.rebalance.delay.ms", "0"},
                            {"group.min.session.timeout.ms", "1000"},
                            {"offsets.topic.num.partitions", "1"},
                            {"transaction.state.log.num.partitions", "1"}};
  return options;
}

int run_main(int argc, char** argv) {
  if (argc != 2) {
    std::fprintf(stderr, "Usage: %s PROGRAM | --list\n", argv[0]);
    return 2;
  }
  if (std::string(argv[1]) == "--list") {
    for (const Program& program : programs()) {
      if (program.kind != Kind::service) say("%s", program.name);
    }
    return 0;
  }
  try {
    run_program(find_program(argv[1]));
    return 0;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 1;
  }
}

void say(const char* format, ...) {
  std::va_list arguments;
  va_start(arguments, format);
  std::vprintf(format, arguments);
  va_end(arguments);
  std::putchar('\n');
  // A service shares the output with its program, and may be killed at any time.
  std::fflush(stdout);
}

void await(const std::function<bool()>& condition) {
  for (int waited_ms = 0; !condition(); waited_ms += kStep_ms) {
    if (waited_ms >= kPatience_ms) throw std::runtime_error("A wait timed out.\n" + cluster().timeline());
    pass_time(kStep_ms);
  }
}

std::function<void()> start_service(const std::string& name) {
  return [name, ends_by_kill = launch(find_program(name))] {
    const bool killed = ends_by_kill();
    say("%s %s", name.c_str(), killed ? "was killed" : "has ended");
    // The last request of a killed service may still be on its way to the log.
    if (killed) pass_time(200);
  };
}

void run_service(const std::string& name) {
  start_service(name)();
}

void command(const std::string& name, const std::string& members) {
  execute(name, members);
}

void create_topic(const std::string& name, int partitions, const std::string& members) {
  command("create_topic",
          R"("name":")" + name + R"(","partitions":)" + std::to_string(partitions) + "," + members);
  await_leader(name);
}

void write_values(const std::string& topic, const std::vector<std::string>& values, int partition) {
  std::vector<wavetank::TopicRecord> records(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) {
    records[i].value = values[i];
    records[i].partition = partition;
  }
  cluster().write(topic, records);
}

int await_leader(const std::string& topic, int former) {
  wavetank::Partition state;
  await([&] {
    state = cluster().partition(topic, 0);
    return state.writable && state.leader != former;
  });
  return state.leader;
}

void await_log_end(const std::string& topic, int offset) {
  await([&] { return cluster().partition(topic, 0).leo >= offset; });
}

void restart_brokers() {
  for (const int broker : cluster().brokers()) {
    if (cluster().broker_status(broker) == wavetank::BrokerStatus::down) cluster().restart(broker);
  }
}

void print_topic(const std::string& topic) {
  await([&] {
    const wavetank::Partition state = cluster().partition(topic, 0);
    return state.writable && state.lso == state.leo;
  });
  std::string line = "topic " + topic + ":";
  for (const wavetank::TopicRecord& record : cluster().records(topic))
    line += " " + record.value.value_or("null") + "@" + std::to_string(record.offset);
  say("%s", line.c_str());
}

int committed_offset(const std::string& group, const std::string& topic) {
  return static_cast<int>(cluster().group(group).offset(topic, 0));
}

void print_committed(const std::string& group, const std::string& topic) {
  say("group %s has offset %d of %s", group.c_str(), committed_offset(group, topic), topic.c_str());
}

Fault Fault::before(const std::string& api, const std::string& action, const std::string& members) {
  return once_at("kafka.request.received", api, action, members);
}

Fault Fault::after(const std::string& api, const std::string& action, const std::string& members) {
  return once_at("kafka.request.answered", api, action, members);
}

Fault Fault::error(const std::string& api, const std::string& name) {
  return before(api, "answer", R"("delay_ms":200,"error":")" + name + '"');
}

Fault::Fault(const std::string& members)
    : selector_(R"("rule":)" + std::to_string(number_in(execute("add_rule", members), "rule"))) {}

int Fault::hits() const {
  return number_in(cluster().query(R"({"get":"rule",)" + selector_ + "}"), "hits");
}

void Fault::await_hit() const {
  await([this] { return hits() > 0; });
}

void Fault::remove() const {
  command("remove_rule", selector_);
}

void Fault::print_hits() const {
  say("fault hits: %d", hits());
}

}  // namespace parity
