#include "harness/check/oracle/standing_harm.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/check/oracle/anomalies.h"
#include "harness/check/oracle/expected_output.h"
#include "harness/check/oracle/inputs.h"
#include "harness/core/text/text.h"

namespace wt::harness::oracle {
namespace {

struct Harm {
  std::string topic;
  std::string sentence;
};

// A Kafka consumer may hold its commit back for a batch or a window that more input would complete, so that
// is only a warning.
void find_unacknowledged(const History& idle, Baseline& baseline, std::vector<Harm>& found) {
  for (const auto& [topic, input] : read_inputs(idle, baseline.roles)) {
    if (input.open == 0 || input.received == 0 || baseline.is_written_idly(topic)) continue;
    const bool must_acknowledge =
        std::ranges::any_of(idle.requests, [&, &name = topic](const ClientRequest& one) {
          if (std::ranges::count(one.topics, name) == 0 || !baseline.roles.resembles_service(idle, one, name))
            return false;
          const auto backlog = idle.backlogs.find({name, one.group});
          return one.shares() || (one.api == "SUBSCRIBE" && !one.is_reader &&
                                  backlog != idle.backlogs.end() && backlog->second > 0);
        });
    if (must_acknowledge) {
      found.push_back(
          {topic, "Without faults, the service leaves messages of " + topic + " unacknowledged for good."});
    } else if (input.commits && !input.is_pulsar) {
      baseline.warnings.push_back("Without faults, the service leaves " +
                                  counted(static_cast<std::int64_t>(input.open), "record") + " of " + topic +
                                  " uncommitted, which each restart repeats.");
    }
  }
}

// A short word, such as a count, can equal one of an input by chance.
constexpr std::size_t kShortestTelling_bytes = 3;

std::set<std::string> long_words_in(const std::string& text) {
  const std::vector<std::string_view> all = words_of(text);
  std::set<std::string> words;
  for (std::size_t index = 0; index < all.size(); index += 2) {
    if (all[index].size() >= kShortestTelling_bytes) words.emplace(all[index]);
  }
  return words;
}

std::string key_and_value(const WrittenRecord& record) {
  return record.key.value_or("") + " " + record.readable_value();
}

std::size_t count_quoted_inputs(const Writes& run, const WrittenRecord& output) {
  const std::string text = output.readable_value();
  std::size_t count = 0;
  for (const auto& [topic, records] : run.by_test) {
    for (const WrittenRecord* input : records) {
      const std::string value = input->readable_value();
      if (value.size() >= kShortestTelling_bytes && text.find(value) != std::string::npos) ++count;
    }
  }
  return count;
}

// Different inputs may have equal outputs, but no more of them than there are inputs with their text.
void find_promised_copies(const Baseline& baseline, std::vector<Harm>& found) {
  if (std::ranges::none_of(baseline.promises.all, &Promise::exactly_once)) return;
  const Writes& run = baseline.writes->runs.front();
  std::vector<std::string> inputs;
  for (const auto& [topic, records] : run.by_test) {
    for (const WrittenRecord* record : records) inputs.push_back(key_and_value(*record));
  }
  for (const RunEvent& event :
       run.history->events ? std::span(*run.history->events) : std::span<const RunEvent>()) {
    if (event.kind == RunEvent::Kind::call) inputs.push_back(event.data);
  }
  std::map<std::string, std::size_t> inputs_with;
  for (const std::string& input : inputs) {
    for (const std::string& word : long_words_in(input)) ++inputs_with[word];
  }
  for (const auto& [topic, output] : baseline.outputs) {
    if (!output->masks().promise().exactly_once || baseline.promises.allows(VerdictKind::duplicate, topic))
      continue;
    std::map<std::string, std::size_t> counts;
    for (const Row& row : output->masks().rows(run.of_service(topic), run)) {
      if (output->is_periodic(row) || ++counts[row.form] == 1) continue;
      const std::size_t quoted = count_quoted_inputs(run, *row.record);
      std::size_t sources = quoted > 0 ? quoted : inputs.size();
      for (const std::string& word : long_words_in(key_and_value(*row.record))) {
        if (inputs_with.contains(word)) sources = std::min(sources, inputs_with.at(word));
      }
      if (counts[row.form] <= sources) continue;
      found.push_back(
          {topic, "Without faults, " + topic + " has " + quote(*row.record) +
                      " more often than its input explains, although it is promised exactly once."});
      break;
    }
  }
}

// Only the order in which all runs agree is compared, so no fault would show this.
void warn_of_shuffled_keys(Baseline& baseline) {
  std::map<std::string, std::set<std::pair<std::string, std::int32_t>>> sources;
  for (const auto& [topic, records] : baseline.writes->runs.front().by_test) {
    for (const WrittenRecord* record : records) {
      if (record->key) sources[*record->key].emplace(topic, record->at.partition);
    }
  }
  for (const auto& [topic, output] : baseline.outputs) {
    if (baseline.promises.allows(VerdictKind::reordered, topic) || !output->masks().promise().latest.empty())
      continue;
    std::map<std::string, std::set<std::vector<std::string>>> orders;
    for (const Writes& run : baseline.writes->runs) {
      std::map<std::string, std::vector<std::string>> forms;
      for (const Row& row : output->masks().rows(run.of_service(topic), run)) {
        const std::optional<std::string>& key = row.record->key;
        if (key && sources[*key].size() == 1 && !output->is_periodic(row)) forms[*key].push_back(row.form);
      }
      for (auto& [key, order] : forms) orders[key].insert(std::move(order));
    }
    const auto shuffled = std::ranges::find_if(orders, [](const auto& one) { return one.second.size() > 1; });
    if (shuffled != orders.end())
      baseline.warnings.push_back("Without faults, the records with the key '" + printable(shuffled->first) +
                                  "' reach " + topic +
                                  " in varying order, although their input has one order.");
  }
}

void find_refused(const History& idle, const Roles& roles, std::vector<Harm>& found) {
  Sides sides(roles, idle);
  std::map<std::pair<std::string, std::string>, std::string>
      errors;  // by API and topic; empty after a success
  for (const ClientRequest& request : idle.requests) {
    if (!request.handled || (!request.writes() && !request.commits())) continue;
    for (const std::string& topic : request.topics) {
      if (!sides.is_service(request, topic)) continue;
      std::string& error = errors.try_emplace({request.api, topic}, request.error).first->second;
      if (request.error.empty()) error.clear();
    }
  }
  for (const auto& [site, error] : errors) {
    if (!error.empty())
      found.push_back({site.second, absl::StrCat("Without faults, every ", site.first, " for ", site.second,
                                                 " gets ", error, ".")});
  }
  for (const auto& [api, version] : idle.unsupported_versions) {
    const ClientRequest refused{.api = api};
    if ((refused.writes() || refused.reads()) &&
        std::ranges::count(idle.requests, api, &ClientRequest::api) == 0)
      found.push_back({"", absl::StrCat("Without faults, the brokers refuse every ", api,
                                        ", because they do not support its version ", version,
                                        ". Set the Kafka version in the client, or upgrade it.")});
  }
}

}  // namespace

void add_standing_harm(Baseline& baseline) {
  if (!baseline.runs->idle) return;
  const History& idle = baseline.runs->idle->history;
  std::vector<Harm> found;
  find_unacknowledged(idle, baseline, found);
  find_refused(idle, baseline.roles, found);
  find_promised_copies(baseline, found);
  if (baseline.has_order) warn_of_shuffled_keys(baseline);
  if (const std::optional<Anomaly> read = find_aborted_read(idle, baseline.roles, true);
      read && !baseline.promises.allows(VerdictKind::aborted_read, read->topic))
    found.push_back({read->topic, "Without faults, " + read->what});
  for (const auto& [topic, sentence] : found) {
    if (baseline.promises.allows(VerdictKind::unexplained, topic)) {
      baseline.warnings.push_back(sentence);
      continue;
    }
    const Promise promise{.topic = topic.empty() ? "*" : topic, .allow = {VerdictKind::unexplained}};
    baseline.doubts.push_back({.kind = Doubt::Kind::harm,
                               .topic = topic,
                               .sentence = sentence,
                               .proposal = Proposal{"If that is intended", promise}});
  }
}

}  // namespace wt::harness::oracle
