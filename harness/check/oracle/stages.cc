#include "harness/check/oracle/stages.h"

#include "harness/check/oracle/roles.h"

namespace wt::harness::oracle {

// Only what a process has received before a topic's first record counts, so a saga's replies make no cycle.
Stages::Stages(const traffic::History& history) {
  std::map<int, std::set<std::string>> received;
  auto delivery = history.deliveries.begin();
  for (std::size_t index = 0; index < history.requests.size(); ++index) {
    for (; delivery != history.deliveries.end() && delivery->next_request <= index; ++delivery)
      received[history.requests[delivery->request].pid].insert(delivery->at.topic);
    const traffic::ClientRequest& request = history.requests[index];
    const auto process = history.processes.find(request.pid);
    if (!request.writes() || process == history.processes.end()) continue;
    for (const std::string& topic : request.topics) {
      if (writers_.contains(topic)) continue;
      writers_[topic] = process_name(process->second.arguments);
      std::set<std::string> sources = received[request.pid];
      for (const std::string& source : received[request.pid]) sources.merge(std::set(sources_[source]));
      sources_[topic] = std::move(sources);
    }
  }
}

bool Stages::leads_to(const std::string& from, const std::string& to) const {
  return sources_.contains(to) && sources_.at(to).contains(from);
}

std::size_t Stages::depth_of(const std::string& topic) const {
  return sources_.contains(topic) ? sources_.at(topic).size() : 0;
}

std::string Stages::writer_of(const std::string& topic) const {
  return writers_.contains(topic) ? writers_.at(topic) : "the source";
}

}  // namespace wt::harness::oracle
