#include "harness/check/oracle/topic_names.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <utility>

#include "sim/faults/rules.h"

namespace wt::harness::oracle {
namespace {

// The topics that clients read or write, in the order of their first use.
std::vector<std::string> topics_in(const History& history) {
  std::vector<std::string> topics;
  std::set<std::string> seen;
  for (const ClientRequest& request : history.requests) {
    for (const std::string& topic : request.topics) {
      if ((request.writes() || request.reads()) && seen.insert(topic).second) topics.push_back(topic);
    }
  }
  return topics;
}

// Random parts may begin or end alike by chance, so the pattern keeps only whole words.
std::string pattern_of(const std::string& one, const std::string& other) {
  const auto in_word = [](char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)); };
  std::string prefix(one.begin(), std::mismatch(one.begin(), one.end(), other.begin(), other.end()).first);
  while (!prefix.empty() && in_word(prefix.back())) prefix.pop_back();
  std::string suffix(std::mismatch(one.rbegin(), one.rend(), other.rbegin(), other.rend()).first.base(),
                     one.end());
  while (!suffix.empty() && in_word(suffix.front())) suffix.erase(0, 1);
  return prefix + "*" + suffix;
}

}  // namespace

void learn_topic_names(const History& first, const History& second, Baseline& baseline) {
  const std::vector<std::string> ones = topics_in(first);
  const std::vector<std::string> others = topics_in(second);
  for (const std::string& topic : ones) {
    if (std::ranges::count(others, topic) > 0 || second.topics.contains(topic))
      baseline.fixed_topics.insert(topic);
  }
  for (const std::string& topic : ones) {
    if (baseline.fixed_topics.contains(topic)) continue;
    std::string best;
    for (const std::string& other : others) {
      const std::string pattern = pattern_of(topic, other);
      if (!baseline.fixed_topics.contains(other) && pattern.size() > best.size()) best = pattern;
    }
    const auto selects = [&best](const std::string& name) { return topic_matches(best, name); };
    if (!best.empty() && std::ranges::count_if(ones, selects) == 1) {
      baseline.topic_patterns.push_back(best);
    } else {
      baseline.has_unmatched_topic = true;
      baseline.uncompared.insert(topic);
      baseline.uncompared_lines.push_back(topic +
                                          ": it has no recognisable counterpart in the second run; give it a "
                                          "fixed prefix or suffix of its own");
    }
  }
  for (const std::string& topic : first.topics) {
    if (second.topics.contains(topic)) baseline.fixed_topics.insert(topic);
  }
}

void generalize_topics(const Baseline& baseline, History& history) {
  if (baseline.topic_patterns.empty()) return;
  const auto generalize = [&baseline](std::string& topic) {
    if (baseline.fixed_topics.contains(topic) || topic.starts_with("__")) return;
    const auto found = std::ranges::find_if(baseline.topic_patterns, [&topic](const std::string& pattern) {
      return topic_matches(pattern, topic);
    });
    if (found != baseline.topic_patterns.end()) topic = *found;
  };
  const auto general = [&generalize](std::string topic) {
    generalize(topic);
    return topic;
  };
  for (ClientRequest& request : history.requests) {
    std::ranges::for_each(request.topics, generalize);
    for (auto& [topic, partition] : request.partitions) generalize(topic);
  }
  for (auto* records : {&history.records, &history.loaded, &history.hit_records}) {
    for (WrittenRecord& record : *records) generalize(record.at.topic);
  }
  for (Delivery& delivery : history.deliveries) generalize(delivery.at.topic);
  for (OffsetCommit& commit : history.commits) generalize(commit.at.topic);
  for (traffic::FetchAtEnd& fetch : history.fetches_at_end) generalize(fetch.at.topic);
  for (traffic::LogLoss& loss : history.losses) generalize(loss.topic);
  for (auto* topics : {&history.blocked_topics, &history.compacted_topics}) {
    for (const std::string& topic : std::exchange(*topics, {})) topics->insert(general(topic));
  }
  for (const auto& [topic, replication] : std::exchange(history.replication, {}))
    history.replication[general(topic)] = replication;
  for (const auto& [subscription, backlog] : std::exchange(history.backlogs, {}))
    history.backlogs[{general(subscription.first), subscription.second}] = backlog;
  for (auto& [group, positions] : history.unfinished_shares) {
    for (const RecordPosition& at : std::exchange(positions, {}))
      positions.insert({general(at.topic), at.partition, at.offset});
  }
}

}  // namespace wt::harness::oracle
