#include "harness/cli/launch/staged_input.h"

#include <absl/strings/str_split.h>
#include <algorithm>
#include <array>
#include <map>

#include "harness/cli/launch/input_changes.h"
#include "harness/search/virtual_runner.h"

namespace wt::harness::launch {
namespace {

using Partition = std::pair<std::string, std::int32_t>;
using Schedule = search::Script::Schedule;
// The records of the partitions that arrive in stages, in the order of those.
using Streams = std::map<std::size_t, std::vector<const DumpLine*>>;

constexpr const char* kEndLine = "{\"type\":\"end\"}\n";
constexpr std::size_t kMostStages = 12;
constexpr std::size_t kLateStages = 4;
constexpr std::size_t kMostFlowingStages = 24;

struct ReadPartition {
  std::size_t order = 0;
  std::int64_t first_offset = 0;
};

std::map<Partition, ReadPartition> flowing_partitions(const search::Baseline& baseline) {
  const std::set<std::string> topics = search::flowing_topics(baseline);
  std::map<Partition, ReadPartition> partitions;
  for (const search::Delivery& delivery : baseline.first().deliveries) {
    if (topics.contains(delivery.at.topic))
      partitions.try_emplace({delivery.at.topic, delivery.at.partition},
                             ReadPartition{partitions.size(), delivery.at.offset});
  }
  return partitions;
}

void add_scheduled(const Streams& streams, const search::Script& script, std::vector<Stage>& stages) {
  std::size_t count = 0;
  for (const auto& [order, lines] : streams) count += lines.size();
  std::size_t index = 0;
  for (std::size_t stream = 0; const auto& [order, lines] : streams) {
    for (std::size_t place = 0; const DumpLine* line : lines) {
      std::size_t stage = script.late_topics.empty() ? 0 : 1;
      if (script.schedule == Schedule::usual)
        stage += place++ * std::min(kLateStages, lines.size()) / lines.size();
      if (script.schedule == Schedule::reversed)
        stage += stream * std::min(kMostStages, streams.size()) / streams.size();
      if (script.schedule == Schedule::paced) stage += index++ * std::min(kMostStages, count) / count;
      stages.resize(std::max(stages.size(), stage + 1));
      stages[stage].dump += line->text();
    }
    ++stream;
  }
}

// The partitions of a topic take turns, and the topics keep their order.
void add_flowing(const Streams& streams, std::vector<Stage>& stages) {
  const std::size_t turns =
      std::max<std::size_t>(1, kMostFlowingStages / std::max<std::size_t>(1, streams.size()));
  std::map<std::string, std::size_t> topic_orders;
  std::map<std::array<std::size_t, 3>, Stage> ordered;
  for (const auto& [order, lines] : streams) {
    const std::size_t topic_order = topic_orders.try_emplace(lines.front()->at.topic, order).first->second;
    for (std::size_t place = 0; const DumpLine* line : lines) {
      const std::size_t turn = place++ * std::min(turns, lines.size()) / lines.size();
      ordered.try_emplace({topic_order, turn, order}, Stage{.first = line->at}).first->second.dump +=
          line->text();
    }
  }
  for (auto& [place, stage] : ordered) stages.push_back(std::move(stage));
}

}  // namespace

StagedInput staged_input(const std::string& dump, const search::Script& script,
                         const std::vector<search::InputChange>& changes) {
  const bool flows = script.trial.has_flowing_input;
  std::map<Partition, ReadPartition> partitions = script.schedule == Schedule::usual && !flows
                                                      ? std::map<Partition, ReadPartition>()
                                                      : flowing_partitions(*script.baseline);
  ChangedInput input = changed_input(dump, script, changes);
  std::string header;
  std::string held;

  std::vector<Stage> stages(1);
  Streams streams;
  for (DumpLine& line : input.lines) {
    if (script.late_topics.contains(line.at.topic))
      partitions.try_emplace({line.at.topic, line.at.partition}, ReadPartition{partitions.size(), 0});
    const auto read = partitions.find({line.at.topic, line.at.partition});
    const auto first_held = script.held.find({line.at.topic, line.at.partition});
    const bool is_cut = first_held != script.held.end();
    if (line.type == "wavetank_dump") {
      header = line.text();
    } else if (line.is_record() && is_cut && line.at.offset >= first_held->second) {
      held += line.text();
    } else if (line.is_record() && read != partitions.end() && line.at.offset >= read->second.first_offset) {
      streams[script.schedule == Schedule::reversed ? SIZE_MAX - read->second.order : read->second.order]
          .push_back(&line);
    } else if (line.type != "end") {
      if (line.type == "partition" && (read != partitions.end() || is_cut || script.has_single_entries))
        line.fields.erase("end_offset");
      stages[0].dump += line.text();
    }
  }
  flows ? add_flowing(streams, stages) : add_scheduled(streams, script, stages);
  stages.back().dump += input.copies;
  if (!input.later_copies.empty()) stages.push_back({input.later_copies});
  const auto framed = [&header](const std::string& lines) { return header + lines + kEndLine; };
  for (Stage& stage : stages) stage.dump = framed(stage.dump);
  return {std::move(stages), input.new_partitions.empty() ? "" : framed(input.new_partitions),
          held.empty() ? "" : framed(held)};
}

std::vector<std::string> split_at_records(const std::string& dump) {
  const std::string header = dump.substr(0, dump.find('\n') + 1);
  std::vector<std::string> parts(1);
  for (const std::string& line : std::vector<std::string>(absl::StrSplit(dump, '\n', absl::SkipEmpty()))) {
    parts.back() += line + "\n";
    if (search::text_at(search::parse_or_null(line), "type") != "record") continue;
    parts.back() += kEndLine;
    parts.push_back(header);
  }
  return parts;
}

}  // namespace wt::harness::launch
