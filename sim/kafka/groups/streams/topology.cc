#include "sim/kafka/groups/streams/topology.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/kafka/groups/consumer/metadata_hash.h"
#include "sim/kafka/groups/hash_order.h"

namespace wt::kafka {
namespace {

constexpr std::size_t kMaxSubtopologies = 2'000;
constexpr std::int64_t kMaxTasks = 100'000;
constexpr std::size_t kTopicsInStatus = 3;

using Counts = std::map<std::string, std::int32_t>;

std::string summary_of(const std::vector<std::string>& topics) {
  std::string text;
  for (std::size_t i = 0; i < std::min(topics.size(), kTopicsInStatus); ++i)
    text += (i == 0 ? "" : ", ") + topics[i];
  if (topics.size() > kTopicsInStatus)
    text += " and " + std::to_string(topics.size() - kTopicsInStatus) + " additional topics";
  return text;
}

template <class Item, class Name>
bool has_duplicates(const std::vector<Item>& items, Name name) {
  std::set<std::string_view> seen;
  return !std::ranges::all_of(items, [&](const Item& item) { return seen.insert(item.*name).second; });
}

bool has_valid_indexes(const StreamsSubtopology& subtopology) {
  const auto all_below = [](const std::vector<std::int16_t>& indexes, std::ptrdiff_t size) {
    return std::ranges::all_of(indexes, [size](std::int16_t index) { return index >= 0 && index < size; });
  };
  return std::ranges::all_of(subtopology.copartition_groups, [&](const auto& group) {
    return all_below(group.source_topics, std::ssize(subtopology.source_topics)) &&
           all_below(group.repartition_source_topics, std::ssize(subtopology.repartition_source_topics));
  });
}

// Each step returns false when it has set the result's error or status.
class Configuration {
 public:
  Configuration(const StreamsTopology& topology, const controller::MetadataImage& image)
      : topology_(topology), image_(image) {}

  ConfiguredTopology run() && {
    hash_topics();
    const bool counted =
        check_form() && find_sources() && count_repartition_topics() && copartition() && count_tasks();
    if (counted) find_missing_topics();
    if (!result_.ready()) result_.tasks.clear();
    return std::move(result_);
  }

 private:
  bool invalid(std::string message) {
    result_.error = controller::Error(ErrorCode::kStreamsInvalidTopology, std::move(message));
    return false;
  }
  // Kafka does not check for these mistakes, and reports the exception that they cause.
  bool malformed() {
    result_.error = controller::Error(ErrorCode::kUnknownServerError);
    return false;
  }
  bool wait(StreamsStatusCode code, std::string detail) {
    result_.status = streams_status(code, std::move(detail));
    return false;
  }
  bool unequal(const Counts& counts) {
    std::string list;
    for (const auto& [name, count] : counts)
      list += (list.empty() ? "" : ", ") + name + "=" + std::to_string(count);
    return wait(StreamsStatusCode::incorrectly_partitioned_topics,
                "Following topics do not have the same number of partitions: [{" + list + "}]");
  }

  // A topic that exists has its own count, whatever was worked out for it.
  std::int32_t count_of(const std::string& name) const {
    if (const controller::TopicState* topic = image_.topic(name)) return topic->partition_count();
    const auto decided = result_.partitions.find(name);
    return decided == result_.partitions.end() ? 0 : decided->second;
  }

  void hash_topics() {
    std::set<std::string> names;
    for (const StreamsSubtopology& subtopology : topology_.subtopologies) {
      for (std::string& name : input_topics(subtopology)) names.insert(std::move(name));
      for (const StreamsInternalTopic& topic : subtopology.state_changelog_topics) names.insert(topic.name);
    }
    std::vector<std::uint64_t> hashes;
    for (const std::string& name : names) {
      if (const controller::TopicState* topic = image_.topic(name))
        hashes.push_back(topic_hash(*topic, image_));
    }
    result_.metadata_hash = static_cast<std::int64_t>(group_hash(hashes));
  }

  bool check_form() {
    if (topology_.subtopologies.size() > kMaxSubtopologies)
      return invalid("A topology can have at most " + std::to_string(kMaxSubtopologies) + " subtopologies.");
    const bool well_formed = topology_.epoch >= 0 &&
                             !has_duplicates(topology_.subtopologies, &StreamsSubtopology::subtopology_id) &&
                             std::ranges::all_of(topology_.subtopologies, has_valid_indexes);
    return well_formed || malformed();
  }

  bool find_sources() {
    std::set<std::string> missing;
    for (const StreamsSubtopology& subtopology : topology_.subtopologies) {
      for (const std::string& name : subtopology.source_topics) {
        if (image_.topic(name) == nullptr) missing.insert(name);
      }
    }
    if (missing.empty()) return true;
    return wait(StreamsStatusCode::missing_source_topics,
                "Source topics " + summary_of({missing.begin(), missing.end()}) + " are missing.");
  }

  // Returns the largest count that is known among the inputs.
  std::optional<std::int32_t> widest_input(const StreamsSubtopology& subtopology) const {
    std::optional<std::int32_t> widest;
    const auto consider = [&widest](std::int32_t count) { widest = std::max(widest.value_or(count), count); };
    for (const std::string& name : subtopology.source_topics) consider(count_of(name));
    for (const StreamsInternalTopic& topic : subtopology.repartition_source_topics) {
      const auto decided = result_.partitions.find(topic.name);
      if (decided != result_.partitions.end()) consider(decided->second);
    }
    return widest;
  }

  // A repartition topic without a fixed count is as wide as the widest input of the subtopology that writes
  // it.
  bool count_repartition_topics() {
    for (const StreamsSubtopology& subtopology : topology_.subtopologies) {
      for (const StreamsInternalTopic& topic : subtopology.repartition_source_topics) {
        repartition_topics_.insert(topic.name);
        if (topic.partitions != 0) result_.partitions[topic.name] = fixed_[topic.name] = topic.partitions;
      }
    }
    std::vector<const StreamsSubtopology*> open;
    open.reserve(topology_.subtopologies.size());
    for (const StreamsSubtopology& subtopology : topology_.subtopologies) open.push_back(&subtopology);
    while (!open.empty()) {
      const std::size_t done = std::erase_if(open, [this](const StreamsSubtopology* writer) {
        const std::optional<std::int32_t> count = widest_input(*writer);
        return std::ranges::all_of(writer->repartition_sink_topics, [&](const std::string& sink) {
          if (count) result_.partitions.try_emplace(sink, *count);
          return result_.partitions.contains(sink);
        });
      });
      if (done == 0) {
        return invalid(
            "Failed to compute number of partitions for all repartition topics. There may be loops in the "
            "topology that cannot be resolved.");
      }
    }
    const auto is_counted = [this](const std::string& name) { return result_.partitions.contains(name); };
    return std::ranges::all_of(repartition_topics_, is_counted) ||
           invalid(
               "Failed to compute number of partitions for all repartition topics, because a repartition "
               "source topic is never used as a sink topic.");
  }

  bool copartition() {
    for (const StreamsSubtopology& subtopology : topology_.subtopologies) {
      for (const auto& group : subtopology.copartition_groups) {
        Counts external;
        Counts internal;
        const auto add = [&](const std::string& name) {
          (repartition_topics_.contains(name) ? internal : external)[name] = count_of(name);
        };
        for (const std::int16_t index : group.source_topics)
          add(subtopology.source_topics[static_cast<std::size_t>(index)]);
        for (const std::int16_t index : group.repartition_source_topics)
          add(subtopology.repartition_source_topics[static_cast<std::size_t>(index)].name);
        if (!align(external, internal)) return false;
      }
    }
    return true;
  }

  // Topics that are joined must be equally wide. Only repartition topics without a fixed count can adapt.
  bool align(const Counts& external, const Counts& internal) {
    if (external.empty() && internal.empty()) return true;
    std::int32_t width = 0;
    if (!external.empty()) {
      width = external.begin()->second;
      if (std::ranges::any_of(external, [width](const auto& topic) { return topic.second != width; }))
        return unequal(external);
    } else if (!fixed_.empty()) {
      // Kafka looks at all fixed topics of the topology here, also at those that are not part of the join.
      width = count_of(fixed_.begin()->first);
      if (std::ranges::any_of(fixed_, [&](const auto& topic) { return count_of(topic.first) != width; }))
        return unequal(internal);
    } else {
      for (const auto& [name, count] : internal) width = std::max(width, count);
    }
    for (const auto& [name, count] : internal) {
      if (fixed_.contains(name) && count != width) {
        return wait(StreamsStatusCode::incorrectly_partitioned_topics,
                    "Number of partitions [" + std::to_string(count) + "] of repartition topic [" + name +
                        "] doesn't match number of partitions [" + std::to_string(width) +
                        "] of the source topic.");
      }
      result_.partitions[name] = width;
    }
    return true;
  }

  bool count_tasks() {
    std::int64_t total = 0;
    Counts changelogs;
    for (const StreamsSubtopology& subtopology : topology_.subtopologies) {
      const std::vector<std::string> inputs = input_topics(subtopology);
      if (inputs.empty())
        return invalid("No source topics found for subtopology " + subtopology.subtopology_id);
      SubtopologyTasks& tasks = result_.tasks[subtopology.subtopology_id];
      for (const std::string& name : inputs) tasks.count = std::max(tasks.count, count_of(name));
      tasks.stateful = !subtopology.state_changelog_topics.empty();
      for (const StreamsInternalTopic& topic : subtopology.state_changelog_topics)
        changelogs[topic.name] = tasks.count;
      total += tasks.count;
    }
    for (const auto& [name, count] : changelogs) result_.partitions[name] = count;
    return total <= kMaxTasks ||
           invalid("A topology can have at most " + std::to_string(kMaxTasks) + " tasks.");
  }

  bool find_missing_topics() {
    std::map<std::string, StreamsInternalTopic> wanted;
    for (const StreamsSubtopology& subtopology : topology_.subtopologies) {
      for (const auto* topics :
           {&subtopology.repartition_source_topics, &subtopology.state_changelog_topics}) {
        if (has_duplicates(*topics, &StreamsInternalTopic::name)) return malformed();
        for (StreamsInternalTopic topic : *topics) {
          if (topic.partitions == 0) topic.partitions = result_.partitions.at(topic.name);
          if (topic.partitions < 1 ||
              has_duplicates(topic.topic_configs, &StreamsGroupHeartbeatParts::KeyValue::key))
            return malformed();
          wanted[topic.name] = topic;
        }
      }
    }
    HashOrder names(HashOrder::Table::hash_map);
    for (const auto& [name, topic] : wanted) {
      names.put(name);
      const controller::TopicState* existing = image_.topic(name);
      if (existing == nullptr || existing->partition_count() == topic.partitions) continue;
      return wait(StreamsStatusCode::incorrectly_partitioned_topics,
                  "Existing topic " + name + " has different number of partitions: expected " +
                      std::to_string(topic.partitions) + ", found " +
                      std::to_string(existing->partition_count()));
    }
    std::vector<std::string> missing = names.listed();
    std::erase_if(missing, [this](const std::string& name) { return image_.topic(name) != nullptr; });
    for (const std::string& name : missing) result_.missing.push_back(wanted.at(name));
    return missing.empty() || wait(StreamsStatusCode::missing_internal_topics,
                                   "Internal topics are missing: " + summary_of(missing));
  }

  const StreamsTopology& topology_;
  const controller::MetadataImage& image_;
  std::set<std::string> repartition_topics_;
  Counts fixed_;  // These are the repartition topics whose count the application has chosen.
  ConfiguredTopology result_;
};

}  // namespace

StreamsStatus streams_status(StreamsStatusCode code, std::string detail) {
  StreamsStatus status;
  status.status_code = static_cast<std::int8_t>(code);
  status.status_detail = std::move(detail);
  return status;
}

std::vector<std::string> input_topics(const StreamsSubtopology& subtopology) {
  std::vector<std::string> names = subtopology.source_topics;
  for (const StreamsInternalTopic& topic : subtopology.repartition_source_topics) names.push_back(topic.name);
  return names;
}

ConfiguredTopology configure_topology(const StreamsTopology& topology,
                                      const controller::MetadataImage& image) {
  return Configuration(topology, image).run();
}

}  // namespace wt::kafka
