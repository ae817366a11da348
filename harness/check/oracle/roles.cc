#include "harness/check/oracle/roles.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <limits>
#include <tuple>
#include "harness/core/text/glob.h"

namespace wt::harness::oracle {
namespace {

constexpr std::size_t kNever = std::numeric_limits<std::size_t>::max();

bool matches(const std::string& pattern, const std::string& text) {
  return !text.empty() && (pattern == text || matches_glob(pattern, text));
}

bool matches_any(std::initializer_list<const char*> patterns, const std::string& text) {
  const std::string lower = absl::AsciiStrToLower(text);
  return std::any_of(patterns.begin(), patterns.end(),
                     [&](const char* pattern) { return matches(pattern, lower); });
}

// Only the words of a test runner count here. A service is often started with a path that contains "test".
bool runs_tests(const std::vector<std::string>& arguments) {
  return matches_any(
      {"pytest", "py.test", "unittest", "surefire*", "*junit*", "*testng*", "*gradleworkermain", "jest*",
       "mocha*", "_mocha", "vitest*", "rspec", "*.test", "*.test.*", "*.spec.*"},
      process_name(arguments));
}

bool sounds_like_test(const std::string& name) {
  return matches_any({"test*", "*[-_.]test*", "*check*", "*verif*", "*assert*", "*probe*"}, name);
}

// At which request a process first wrote to each topic and had first received a record from each.
struct Flow {
  std::map<std::string, std::size_t> first_write;
  std::map<std::string, std::size_t> first_read;  // kNever: it reads the topic and has received nothing
  std::size_t first_delivery = kNever;
  std::size_t first_request = kNever;
  TimeNs last_request_ns = 0;

  // Whether the writes to the topic can be a reaction to something that the process has read.
  bool derives(const std::string& topic) const { return first_write.at(topic) >= first_delivery; }
};

// From "processes" on, a pid stands for a main process together with its workers.
class Inference {
 public:
  explicit Inference(const History& history) : history_(history) {
    collect_flows();
    if (find_workers()) collect_flows();
  }

  Roles infer(const RoleOverrides& overrides) {
    const bool declared = std::any_of(history_.processes.begin(), history_.processes.end(),
                                      [](const auto& one) { return one.second.declared_main != 0; });
    roles_.is_declared = declared;
    std::set<int> services;
    for (const auto& [pid, flow] : flows_) {
      if (declared ? is_declared(pid) : is_service_process(pid)) services.insert(pid);
    }
    for (Activity& activity : roles_.activities) {
      activity.service = services.contains(activity.main_pid);
      activity.is_declared = declared && activity.service;
      activity.reacts = activity.writes && flows_.at(activity.main_pid).derives(activity.topic);
      if (activity.service && !declared && !transforms(activity.main_pid))
        roles_.guess = activity.process + " writes nothing in reaction to a record that it reads";
    }
    if (services.empty() && !declared) split_within_processes();
    apply(overrides.target, true);
    apply(overrides.spare, false);
    for (const Activity& activity : roles_.activities) {
      if (activity.service) add_restartable(activity);
    }
    return std::move(roles_);
  }

 private:
  template <class Predicate>
  bool any(const Predicate& predicate) const {
    return std::any_of(roles_.activities.begin(), roles_.activities.end(), predicate);
  }

  const ClientProcess& process(int pid) const {
    static const ClientProcess kUnknown;
    const auto found = history_.processes.find(pid);
    return found == history_.processes.end() ? kUnknown : found->second;
  }

  std::string name_of(int pid) const { return process_name(process(pid).arguments); }
  int main_of(int pid) const { return mains_.contains(pid) ? mains_.at(pid) : pid; }

  bool descends(int pid, int ancestor) const {
    return std::count(process(pid).ancestors.begin(), process(pid).ancestors.end(), ancestor) > 0;
  }

  void collect_flows() {
    flows_.clear();
    seen_.clear();
    roles_.activities.clear();
    for (std::size_t index = 0; index < history_.requests.size(); ++index) add_request(index);
    for (const Delivery& delivery : history_.deliveries) {
      Flow& flow = flows_[main_of(history_.requests[delivery.request].pid)];
      std::size_t& first = flow.first_read.try_emplace(delivery.at.topic, kNever).first->second;
      first = std::min(first, delivery.next_request);
      flow.first_delivery = std::min(flow.first_delivery, delivery.next_request);
    }
    drop_ungrouped_twins();
  }

  void add_request(std::size_t index) {
    const ClientRequest& request = history_.requests[index];
    Flow& flow = flows_[main_of(request.pid)];
    flow.first_request = std::min(flow.first_request, index);
    flow.last_request_ns = request.time_ns;
    // These two tell which group reads a topic even when the group never commits.
    const bool joins = request.api == "SyncGroup" || request.api == "OffsetFetch";
    if (!request.writes() && !request.reads() && !joins) return;
    // A transactional producer commits on behalf of a consumer that has an activity of its own.
    if (request.api == "TxnOffsetCommit") return;
    for (const std::string& topic : request.topics) {
      if (topic.starts_with("__")) continue;
      if (request.writes()) flow.first_write.try_emplace(topic, index);
      if (!request.writes()) flow.first_read.try_emplace(topic, kNever);
      if (!seen_.emplace(request.pid, request.client_id, request.group, topic, request.writes()).second)
        continue;
      roles_.activities.push_back({request.pid, main_of(request.pid), name_of(request.pid), request.client_id,
                                   request.group, request.transactional_id, topic, request.writes()});
      roles_.activities.back().in_pulsar_transaction = request.in_pulsar_transaction;
    }
  }

  // A Fetch names no group, so a member of a group has shown up twice.
  void drop_ungrouped_twins() {
    const std::vector<Activity> all = roles_.activities;
    std::erase_if(roles_.activities, [&all](const Activity& one) {
      return !one.writes && one.group.empty() &&
             std::any_of(all.begin(), all.end(), [&one](const Activity& other) {
               return !other.group.empty() && std::tie(other.pid, other.client_id, other.topic) ==
                                                  std::tie(one.pid, one.client_id, one.topic);
             });
    });
  }

  // --- workers ---

  bool is_known_test(int pid) const {
    // A forked process has only inherited the command line of the test runner.
    return !history_.processes.contains(pid) || process(pid).is_host ||
           (process(pid).origin == 0 && runs_tests(process(pid).arguments));
  }

  // A test also starts clients, but it feeds them or reads what they write. A main process does neither.
  bool may_have_workers(int pid) const {
    if (is_known_test(pid) || sounds_like_test(name_of(pid))) return false;
    const auto flow = flows_.find(pid);
    if (flow == flows_.end()) return true;
    return !flow->second.first_read.empty() && !feeds(pid) && !any([&](const Activity& other) {
      return other.writes && descends(other.pid, pid) && flow->second.first_read.contains(other.topic);
    });
  }

  // Returns whether any client belongs to another process.
  bool find_workers() {
    for (const auto& [pid, client] : history_.processes) {
      int main = pid;
      for (const int ancestor : client.ancestors) {
        if (!flows_.contains(ancestor) && ancestor != process(main).origin) continue;
        if (!may_have_workers(ancestor)) break;
        main = ancestor;
      }
      if (client.declared_main != 0) main = client.declared_main;
      if (main != pid && !client.is_host) mains_[pid] = main;
    }
    return !mains_.empty();
  }

  // --- processes ---

  bool is_declared(int pid) const {
    return pid != 0 && std::any_of(history_.processes.begin(), history_.processes.end(),
                                   [pid](const auto& one) { return one.second.declared_main == pid; });
  }

  // Killing such a process would kill the test.
  bool must_survive(int pid) const {
    return is_known_test(pid) || std::any_of(flows_.begin(), flows_.end(),
                                             [&](const auto& other) { return descends(other.first, pid); });
  }

  std::string obstacle_to_kills(int pid) const {
    if (any([pid](const Activity& one) { return one.main_pid == pid && !one.service; }) ||
        (!is_declared(pid) && must_survive(pid)))
      return "it is not a separate process that the test has started";
    if (is_declared(pid)) return "";
    if (process(pid).origin != 0) return "the test has forked it, so it has no command line of its own";
    const bool driven_by_input = !flows_.at(pid).first_read.empty() && (!feeds(pid) || transforms(pid));
    const bool listens =
        any([&](const Activity& one) { return one.main_pid == pid && process(one.pid).listens; });
    return !driven_by_input && listens ? "it listens on a port, where a kill may break a call of the test"
                                       : "";
  }

  void add_restartable(const Activity& activity) {
    if (const std::string obstacle = obstacle_to_kills(activity.main_pid); !obstacle.empty()) {
      roles_.unkillable.emplace(activity.process, obstacle);
      return;
    }
    const std::vector<int>& ancestors = process(activity.pid).ancestors;
    const auto main = std::find(ancestors.begin(), ancestors.end(), activity.main_pid);
    roles_.restartable[activity.pid] =
        main == ancestors.end() ? 0 : static_cast<int>(main - ancestors.begin()) + 1;
    if (!is_declared(activity.main_pid))
      roles_.guessed_commands.insert(absl::StrJoin(process(activity.main_pid).arguments, " "));
  }

  // It writes something before it has read anything, and a client reads what it wrote.
  bool feeds(int pid) const {
    const Flow& flow = flows_.at(pid);
    return std::any_of(flow.first_write.begin(), flow.first_write.end(), [&](const auto& write) {
      return !flow.derives(write.first) &&
             any([&](const Activity& other) { return !other.writes && other.topic == write.first; });
    });
  }

  // It writes in reaction to what it reads from somebody else.
  bool transforms(int pid) const {
    const Flow& flow = flows_.at(pid);
    const bool reacts = std::any_of(flow.first_write.begin(), flow.first_write.end(),
                                    [&](const auto& write) { return flow.derives(write.first); });
    if (!reacts || !feeds(pid)) return reacts;
    // A service may announce itself before it consumes. A test has started all that it reads later.
    return std::any_of(flow.first_read.begin(), flow.first_read.end(), [&](const auto& read) {
      return std::any_of(flows_.begin(), flows_.end(), [&](const auto& other) {
        return other.first != pid && other.second.first_write.contains(read.first) &&
               must_survive(other.first) && !other.second.derives(read.first);
      });
    });
  }

  bool is_test_process(int pid) const {
    const Flow& flow = flows_.at(pid);
    return must_survive(pid) ||
           (!transforms(pid) && feeds(pid) && !flow.first_read.empty() && !started_by_client(pid));
  }

  bool started_by_client(int pid) const {
    const std::vector<int>& ancestors = process(pid).ancestors;
    return std::any_of(ancestors.begin(), ancestors.end(),
                       [this](int ancestor) { return flows_.contains(ancestor); });
  }

  bool is_service_process(int pid) const {
    const Flow& flow = flows_.at(pid);
    if (is_test_process(pid) || (flow.first_read.empty() && flow.first_write.empty())) return false;
    if (transforms(pid)) return true;
    // It only reads or only writes, like a sink, a source, or a tool that the test has started.
    const std::string name = name_of(pid);
    if ((process(pid).origin == 0 && sounds_like_test(name)) ||
        matches_any({"kcat", "kafkacat", "*console*", "*pulsarclienttool"}, name))
      return false;
    const bool reads = !flow.first_read.empty();
    bool test_is_client = false;
    for (const auto& [other, its_flow] : flows_) {
      if (other == pid) continue;
      test_is_client = test_is_client || (is_test_process(other) && other != 0);
      const bool reads_mine =
          std::any_of(its_flow.first_read.begin(), its_flow.first_read.end(),
                      [&](const auto& read) { return flow.first_write.contains(read.first); });
      if (!reads && reads_mine && !is_test_process(other) && transforms(other)) return false;
    }
    if (test_is_client) return true;
    // Among the tools of a script, the service is the one that keeps running while the others come and go.
    constexpr DurationNs kPollGap_ns = kSecond_ns;
    return std::all_of(flows_.begin(), flows_.end(), [&](const auto& other) {
      if (other.first == pid || other.first == 0 || sounds_like_test(name_of(other.first))) return true;
      return !transforms(other.first) &&
             flow.last_request_ns + (reads ? kPollGap_ns : 0) >= other.second.last_request_ns &&
             (reads || flow.first_request < other.second.first_request);
    });
  }

  // --- a service inside the test's process ---

  void split_within_processes() {
    std::set<std::string> outputs;
    for (const auto& [pid, flow] : flows_) {
      for (const auto& [topic, index] : flow.first_write) {
        // What a process reads before it first writes there is input too, as with a retry topic.
        const auto read = flow.first_read.find(topic);
        if (flow.derives(topic) && (read == flow.first_read.end() || read->second > index))
          outputs.insert(topic);
      }
    }
    for (const auto& [pid, flow] : flows_) {
      std::erase_if(outputs, [&its = flow](const std::string& topic) {
        return its.first_write.contains(topic) && !its.derives(topic);
      });
    }
    drop_further_inputs(outputs);
    if (outputs.empty()) return split_single_stage();
    roles_.guess = "the service seems to run inside the test's process";
    const auto reads_input = [&](const Activity& one) { return !one.writes && !outputs.contains(one.topic); };
    for (Activity& activity : roles_.activities) {
      // A stream processor reads its intermediate topics in the same group as its input.
      const bool in_service_group = !activity.group.empty() && any([&](const Activity& other) {
        return reads_input(other) && other.group == activity.group;
      });
      activity.service =
          activity.writes ? outputs.contains(activity.topic) : reads_input(activity) || in_service_group;
    }
    spare_clients_named_test();
  }

  // A client that has fed one topic may feed the next only after the service has begun to read.
  void drop_further_inputs(std::set<std::string>& outputs) const {
    std::set<std::string> of_others;
    for (const Activity& writer : roles_.activities) {
      const bool is_feeder = any([&](const Activity& other) {
        return other.writes && !other.reacts && other.client_id == writer.client_id;
      });
      if (writer.writes && !is_feeder && outputs.contains(writer.topic)) of_others.insert(writer.topic);
    }
    if (!of_others.empty()) outputs = std::move(of_others);
  }

  void spare_clients_named_test() {
    if (!any([](const Activity& one) { return one.service && !sounds_like_test(one.client_id); })) return;
    for (Activity& activity : roles_.activities) activity.service &= !sounds_like_test(activity.client_id);
  }

  // One client writes a topic and another reads it: either a source or a sink is under test.
  void split_single_stage() {
    const auto sounds = [this](bool writes, const std::string Activity::*name) {
      return any([=](const Activity& one) { return one.writes == writes && sounds_like_test(one.*name); });
    };
    const bool by_client = sounds(true, &Activity::client_id) != sounds(false, &Activity::client_id);
    const auto named = [&](bool writes) {
      return sounds(writes, by_client ? &Activity::client_id : &Activity::process);
    };
    const bool has_writer = any([](const Activity& one) { return one.writes; });
    const bool has_reader = any([](const Activity& one) { return !one.writes; });
    const bool commits = std::any_of(history_.requests.begin(), history_.requests.end(),
                                     [](const ClientRequest& request) { return request.commits(); });
    bool reader_is_service = !has_writer || (has_reader && commits);
    if (has_writer && has_reader && named(true) != named(false)) reader_is_service = named(true);
    if (has_writer && has_reader) roles_.guess = "the writer or the reader may be the service";
    for (Activity& activity : roles_.activities) activity.service = activity.writes != reader_is_service;
    spare_clients_named_test();
  }

  void apply(const std::vector<std::string>& patterns, bool service) {
    for (const std::string& pattern : patterns) {
      for (Activity& activity : roles_.activities) {
        const std::string access = (activity.writes ? "write:" : "read:") + activity.topic;
        for (const std::string& name :
             {activity.client_id, activity.process, activity.group, activity.transactional_id, access}) {
          if (!matches(pattern, name)) continue;
          activity.service = service;
          roles_.matched_overrides.insert(pattern);
          roles_.guess.clear();
        }
      }
    }
  }

  const History& history_;
  Roles roles_;
  std::map<int, int> mains_;  // the main process of each worker
  std::map<int, Flow> flows_;
  std::set<std::tuple<int, std::string, std::string, std::string, bool>> seen_;
};

}  // namespace

Roles infer_roles(const History& history, const RoleOverrides& overrides) {
  return Inference(history).infer(overrides);
}

std::vector<std::string> describe_roles(const Roles& roles) {
  std::map<std::string, std::vector<std::string>> clients;
  for (const Activity& activity : roles.activities) {
    std::string client = activity.service ? "service   " : "test      ";
    if (!activity.process.empty()) client += activity.process + ", ";
    client += activity.client_id.empty() ? "unnamed client" : "client " + activity.client_id;
    std::string access = (activity.writes ? "writes " : "reads ") + activity.topic;
    if (!activity.group.empty()) access += " as " + activity.group;
    std::vector<std::string>& all = clients[client];
    if (std::count(all.begin(), all.end(), access) == 0) all.push_back(access);
  }
  std::vector<std::string> lines;
  lines.reserve(clients.size());
  for (const auto& [client, accesses] : clients)
    lines.push_back(client + ": " + absl::StrJoin(accesses, ", "));
  return lines;
}

std::string process_name(const std::vector<std::string>& arguments) {
  const auto base = [](const std::string& path) { return path.substr(path.rfind('/') + 1); };
  if (arguments.empty()) return "";
  std::string program = base(arguments[0]);
  if (!matches_any({"python*", "pypy*", "node", "java", "ruby", "dotnet", "bun"}, program)) return program;
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    const std::string& argument = arguments[i];
    if (argument == "-c" || argument == "-e") break;
    if (matches_any({"-cp", "-classpath", "--class-path", "--module-path", "--add-opens", "--add-modules",
                     "-r", "--require", "--import", "--loader", "-w", "-x"},
                    argument)) {
      ++i;  // The next argument is the option's value.
    } else if (!argument.starts_with('-') && !argument.starts_with('@')) {
      return base(argument);
    }
  }
  return program;
}

}  // namespace wt::harness::oracle
