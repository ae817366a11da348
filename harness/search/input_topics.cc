#include "harness/search/input_topics.h"

#include <algorithm>
#include <map>

namespace wt::harness::search {

std::set<std::string> topics_with_loaded_deliveries(const History& history) {
  std::set<RecordPosition> loaded;
  for (const WrittenRecord& record : history.loaded) loaded.insert(record.at);
  std::set<std::string> topics;
  for (const Delivery& delivery : history.deliveries) {
    if (loaded.contains(delivery.at)) topics.insert(delivery.at.topic);
  }
  return topics;
}

std::set<std::string> skipped_topics(const History& history) {
  std::set<std::string> topics;
  for (const ClientRequest& request : history.requests) {
    if (request.api == "SUBSCRIBE" || request.shares() ||
        (request.api == "ListOffsets" && !request.wants_earliest))
      topics.insert(request.topics.begin(), request.topics.end());
  }
  for (const std::string& topic : topics_with_loaded_deliveries(history)) topics.erase(topic);
  return topics;
}

std::set<std::string> streamed_topics(const Baseline& baseline) {
  std::set<std::string> streams;
  std::set<std::string> all;
  for (const auto& [topic, input] : baseline.inputs) {
    if (input.is_read_in_group || input.is_committed) streams.insert(topic);
    all.insert(topic);
  }
  return streams.empty() ? all : streams;
}

std::set<std::string> flowing_topics(const Baseline& baseline) {
  const History& history = baseline.first();
  std::map<std::string, std::size_t> first_requests;
  std::map<std::string, int> readers;
  std::set<std::string> subscribed;
  for (std::size_t index = 0; index < history.requests.size(); ++index) {
    const ClientRequest& request = history.requests[index];
    if (request.api == "Metadata" || request.writes()) continue;
    for (const std::string& topic : request.topics) {
      first_requests.try_emplace(topic, index);
      readers.try_emplace(topic, request.pid);
      if (request.shares() || (request.api == "SUBSCRIBE" && !request.is_reader)) subscribed.insert(topic);
    }
  }
  std::map<std::string, std::size_t> last_deliveries;
  for (const Delivery& delivery : history.deliveries)
    last_deliveries[delivery.at.topic] = delivery.next_request;
  const std::set<std::string> streams = streamed_topics(baseline);
  const auto is_in_group = [&](const std::string& topic) {
    return baseline.inputs.at(topic).is_read_in_group || subscribed.contains(topic);
  };
  std::set<std::string> flowing;
  for (const std::string& topic : streams) {
    const auto depends_on_it = [&](const std::string& other) {
      if (other == topic || readers[other] != readers[topic] || !is_in_group(other)) return false;
      return !is_in_group(topic) ||
             (last_deliveries.contains(topic) && !baseline.inputs.at(other).is_internal &&
              last_deliveries[topic] <= first_requests[other]);
    };
    if (std::ranges::none_of(streams, depends_on_it)) flowing.insert(topic);
  }
  return flowing;
}

std::size_t count_inputs(const Baseline& baseline) {
  const auto is_work = [](const RunEvent& one) { return one.kind == RunEvent::Kind::call && one.writes; };
  const auto& events = baseline.first().events;
  auto count = static_cast<std::size_t>(events ? std::ranges::count_if(*events, is_work) : 0);
  for (const std::string& topic : flowing_topics(baseline))
    count = std::max(count, baseline.inputs.at(topic).given);
  return count;
}

}  // namespace wt::harness::search
