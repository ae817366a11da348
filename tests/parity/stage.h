// What a parity program can do besides calling librdkafka: print, prepare the cluster and inject faults.
// The program cannot tell through these functions which of the two libraries it was linked with.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace parity {

enum class Kind { shared_log, replicated_log, service };

struct Program {
  const char* name;
  Kind kind;
  void (*run)();
};
bool add_program(const Program& program);

#define PARITY_DEFINE(name, kind)                                                          \
  static void name();                                                                      \
  [[maybe_unused]] static const bool name##_added = add_program({#name, (kind), &(name)}); \
  static void name()
#define PROGRAM(name) PARITY_DEFINE(name, Kind::shared_log)
#define REPLICATED_PROGRAM(name) PARITY_DEFINE(name, Kind::replicated_log)
// A service runs where a rule can kill it. Of the functions below it may only call say() and bootstrap().
#define SERVICE(name) PARITY_DEFINE(name, Kind::service)

// What should succeed gets so much time that a busy machine does not change the output.
constexpr int kPatience_ms = 30'000;
constexpr int kStep_ms = 50;

// Prints one line of the output that is compared.
__attribute__((format(printf, 1, 2))) void say(const char* format, ...);
std::string bootstrap();
void pass_time(int duration_ms);
// Lets time pass until the condition holds, and throws if it never does.
void await(const std::function<bool()>& condition);
// Returns a function that waits for the service's end and prints whether it was killed.
std::function<void()> start_service(const std::string& name);
void run_service(const std::string& name);

// Executes a control command with the given JSON members, and throws if it is rejected.
void command(const std::string& name, const std::string& members);
// Broker 1 leads all partitions, and brokers 2 and 3 follow, unless `members` says otherwise.
void create_topic(const std::string& name, int partitions = 1,
                  const std::string& members = R"("replicas":[1,2,3])");
void write_values(const std::string& topic, const std::vector<std::string>& values, int partition = 0);
// Waits until partition 0 has a leader other than `former`, and returns it.
int await_leader(const std::string& topic, int former = -1);
void await_log_end(const std::string& topic, int offset);
void restart_brokers();

// These read the cluster's own state, not that of a client.
void print_topic(const std::string& topic);
int committed_offset(const std::string& group, const std::string& topic);
void print_committed(const std::string& group, const std::string& topic);

// A fault rule.
class Fault {
 public:
  // Acts once on a request of that API, before it is handled.
  static Fault before(const std::string& api, const std::string& action, const std::string& members = "");
  // Acts once on a request of that API, after it has been handled.
  static Fault after(const std::string& api, const std::string& action, const std::string& members = "");
  // Responds to one request with an error, after the delay that `wavetank explore` uses.
  static Fault error(const std::string& api, const std::string& name);
  explicit Fault(const std::string& members);

  void await_hit() const;
  void remove() const;
  // A program whose fault never fired would compare nothing, so each prints this.
  void print_hits() const;

 private:
  int hits() const;
  std::string selector_;
};

}  // namespace parity
