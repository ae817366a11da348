#include "harness/core/runner/asked_options.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <map>

#include "sim/formats/text/utf8.h"

namespace wt::harness {
namespace {

// A flag and its value, which may be empty.
using ServeOption = std::pair<std::string, std::string>;

std::vector<ServeOption> serve_options_in(const std::vector<std::string>& arguments) {
  std::vector<ServeOption> all;
  for (const std::string& word : arguments) {
    if (word.starts_with("--") || all.empty()) {
      all.emplace_back(ServeOption(absl::StrSplit(word, absl::MaxSplits('=', 1))));
    } else if (all.back().second.empty()) {
      all.back().second = word;
    } else {
      all.emplace_back(ServeOption(all.back().first, word));
    }
  }
  return all;
}

bool fits_topic(const cluster::Cluster& cluster, const std::string& topic) {
  const std::vector<std::string> parts = absl::StrSplit(topic, ':');
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* const state = image == nullptr ? nullptr : image->topic(parts.front());
  int partitions = 0;
  return state == nullptr || parts.size() < 2 || !absl::SimpleAtoi(parts[1], &partitions) ||
         partitions == state->partition_count();
}

// These options may have their values without the cluster having been started with their flags.
bool has_value(const CoreOptions& options, const cluster::Cluster& cluster, const ServeOption& asked) {
  const auto& [flag, value] = asked;
  const cluster::ClusterOptions& own = cluster.options();
  if (double rate = 0; flag == "--rate") return absl::SimpleAtod(value, &rate) && rate == options.rate;
  if (flag == "--strict") return own.strict;
  if (flag == "--set") {
    const ServeOption setting = absl::StrSplit(value, absl::MaxSplits('=', 1));
    const auto found = cluster.broker_file().find(setting.first);
    return found != cluster.broker_file().end() && found->second == setting.second;
  }
  const std::map<std::string, std::string> values = {
      {"--brokers", absl::StrCat(own.brokers)},
      {"--controllers", absl::StrCat(own.controllers)},
      {"--seed", absl::StrCat(own.seed)},
      {"--clock", std::string(clock_mode_name(options.clock))},
      {"--log-kind", own.replicated ? "replicated" : "shared"}};
  return values.contains(flag) && values.at(flag) == value;
}

}  // namespace

Status check_asked_options(const CoreOptions& options, const cluster::Cluster& cluster,
                           const std::vector<std::string>& arguments) {
  const std::vector<ServeOption> own = serve_options_in(options.arguments);
  std::vector<std::string> lacking;
  for (const ServeOption& asked : serve_options_in(arguments)) {
    const auto& [flag, value] = asked;
    if (flag == "--topic" ? fits_topic(cluster, value)
                          : std::ranges::count(own, asked) > 0 || has_value(options, cluster, asked))
      continue;
    // Other values may be secrets.
    const bool is_plain =
        flag == "--topic" || flag == "--brokers" || flag == "--log-kind" || flag == "--clock";
    const std::string shown = flag == "--set" ? value.substr(0, value.find('=')) : (is_plain ? value : "");
    lacking.push_back(shown.empty() ? flag : absl::StrCat(flag, " ", shown));
  }
  if (lacking.empty()) return ok_status();
  return make_status(StatusCode::kInvalidArgument,
                     as_utf8(absl::StrCat("The attached cluster differs from what the test asks for: ",
                                          absl::StrJoin(lacking, ", "),
                                          ". Start it with those options, or leave them out of the test.")));
}

}  // namespace wt::harness
