#include "harness/search/test_input.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <sstream>

namespace wt::harness::search {
namespace {

std::size_t committed_count(const History& history, const std::string& topic) {
  return static_cast<std::size_t>(
      std::ranges::count_if(history.records, [&topic](const WrittenRecord& record) {
        return record.at.topic == topic && record.state == WriteState::committed;
      }));
}

StatusOr<std::string> input_of_test(const std::string& dump, const History& history,
                                    const oracle::Roles& roles) {
  std::set<std::string> of_service;
  std::set<std::string> of_test;
  std::set<std::string> read_from_start;
  for (const ClientRequest& request : history.requests) {
    const bool by_service = roles.is_service(request);
    if (request.writes())
      (by_service ? of_service : of_test).insert(request.topics.begin(), request.topics.end());
    if (request.wants_earliest && by_service)
      read_from_start.insert(request.topics.begin(), request.topics.end());
  }
  std::set<RecordPosition> outputs;
  for (const WrittenRecord& record : history.records) {
    const std::string& topic = record.at.topic;
    if (!record.request && of_service.contains(topic) && of_test.contains(topic))
      return make_status(StatusCode::kInvalidArgument,
                         "Both the test and the service write the Pulsar topic " + topic +
                             ", so its input cannot be told apart. Give it with --load.");
    if (record.request && roles.is_service(history.requests[*record.request])) outputs.insert(record.at);
  }
  std::string input;
  std::istringstream lines(dump);
  for (std::string text; std::getline(lines, text);) {
    json::value line = parse_or_null(text);
    const std::string type = text_at(line, "type");
    const RecordPosition at{text_at(line, "topic"), static_cast<std::int32_t>(number_at(line, "partition")),
                            number_at(line, "offset")};
    if (of_service.contains(at.topic) &&
        (type == "partition" || type == "pulsar_entry" || (type == "record" && outputs.contains(at))))
      continue;
    if (type == "committed_offset" && read_from_start.contains(at.topic)) continue;
    // A consumer that starts at the end would miss input that is there before it.
    if (type == "committed_offset" || type == "subscription") {
      line.as_object()["offset"] = 0;
      line.as_object().erase("acknowledged");
    }
    input += (type == "end" ? R"({"type":"end"})" : json::serialize(line)) + "\n";
  }
  return input;
}

// A dump has only committed records, so no run would show what the service does with the others.
void doubt_missing_aborts(const TestInput& input, const Baseline& baseline, Summary& summary) {
  for (const auto& [topic, by_pulsar] : input.visible_aborts) {
    const auto gets_them = [&, &name = topic, of_pulsar = by_pulsar](const ClientRequest& one) {
      return one.reads() && one.pulsar != of_pulsar && std::ranges::count(one.topics, name) > 0 &&
             baseline.roles.is_service(one);
    };
    if (std::ranges::none_of(baseline.first().requests, gets_them) ||
        baseline.promises.allows(VerdictKind::aborted_read, topic))
      continue;
    summary.doubts.push_back(absl::StrCat(
        "The test has aborted a ", by_pulsar ? "Pulsar" : "Kafka", " transaction in ", topic,
        ", whose records the runs lack. With interop=kop, the service's ", by_pulsar ? "Kafka" : "Pulsar",
        " consumer would get them. Run the test with --test, or add --allow aborted-read:", topic, "."));
  }
}

}  // namespace

std::optional<SearchError> take_test_input(const RealTimeRunner& runner, TestInput& input) {
  const std::string folder = cluster_folder(runner.first_folder(), runner.clusters().back());
  const StatusOr<History> history = history_of_cluster(runner.first_folder(), runner.clusters().back());
  if (!history.ok() || !file_exists(folder + "/dump.jsonl"))
    return SearchError{SearchError::Reason::internal,
                       "The test's cluster could not be dumped. " + read_file(folder + "/dumped")};
  const oracle::Roles roles = input.had_services ? oracle::infer_roles(*history) : oracle::Roles();
  const StatusOr<std::string> text = input_of_test(read_file(folder + "/dump.jsonl"), *history, roles);
  if (!text.ok()) return SearchError{SearchError::Reason::usage, std::string(message_of(text.status()))};
  write_file(input.path, *text);
  for (const oracle::Activity& activity : roles.activities) {
    if (activity.service && activity.writes)
      input.counts[activity.topic] = committed_count(*history, activity.topic);
  }
  input.visible_aborts = history->visible_aborts;
  input.has_own_cluster = runner.clusters().back() != 0;
  return std::nullopt;
}

void describe_test_input(const TestInput& input, const Baseline& baseline, Summary& summary) {
  if (input.path.empty()) return;
  summary.roles.emplace_back("test      It ran once, in real time, and its assertions have seen no fault.");
  doubt_missing_aborts(input, baseline, summary);
  if (input.had_services)
    summary.warnings.emplace_back(
        "The services ran once outside the simulation, where their changes were real.");
  if (input.has_own_cluster)
    summary.warnings.emplace_back(
        "The runs get the data of the test's own cluster, but not its options. See --brokers, --log-kind and "
        "--set.");
  for (const auto& [topic, count] : input.counts) {
    if (const std::size_t written = committed_count(baseline.first(), topic); written != count)
      summary.warnings.push_back(absl::StrCat(topic, " has ", count, " records after the test and ", written,
                                              " in virtual time, where all input is there from the start."));
  }
}

}  // namespace wt::harness::search
