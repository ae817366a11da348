#include "harness/replay/convert/loads.h"

#include <absl/strings/str_split.h>

#include <algorithm>

#include "harness/replay/convert/draft.h"

namespace wt::harness::convert {
namespace {

// The records of one command form one batch, whose size a broker limits.
constexpr std::size_t kLargestExpandedLoad_bytes = std::size_t{64} << 10;

using TopicCalls = std::map<std::string, json::object>;  // The `create_topic` of each topic.

class LoadExpander {
 public:
  LoadExpander(const Action& load, const TopicCalls& topics, std::int64_t brokers)
      : load_(load), topics_(topics), brokers_(brokers) {}

  // Returns nothing if the load must stay.
  std::list<Action> expand() {
    const std::string data = json_access::bytes_at(load_.call, "data").value_or("");
    if (data.size() > kLargestExpandedLoad_bytes || !data.starts_with(R"({"type":"wavetank_dump")"))
      return {};
    for (const char* const field : {"more", "transfer", "replace", "topic", "restart"}) {
      if (load_.call.contains(field)) return {};
    }
    const std::vector<std::string> lines = absl::StrSplit(data, '\n', absl::SkipEmpty());
    for (const std::string& line : lines) {
      StatusOr<json::object> fields = cluster::parse_object(line);
      if (!fields.ok() || !take(*std::move(fields))) return {};
    }
    for (const auto& [place, end] : declared_ends_) {
      if (ends_[place] != end) return {};
    }
    for (const auto& [topic, records] : records_)
      add({{"do", "write_records"}, {"topic", topic}, {"records", records}});
    return std::move(commands_);
  }

 private:
  void add(const json::object& call) {
    commands_.push_back({.call = call,
                         .records = records_in(call, text_at(call, "topic")),
                         .begin_ns = load_.begin_ns,
                         .end_ns = load_.end_ns});
  }
  bool take(json::object line) {
    const std::string type = text_at(line, "type");
    const Place place(text_at(line, "topic"), number_at<std::int32_t>(line, "partition"));
    line.erase("type");
    line.erase("topic");
    if (type == "topic") return take_topic(place.first, std::move(line));
    if (type == "record") return take_record(place, std::move(line));
    if (type != "partition") return type == "wavetank_dump" || type == "end";
    declared_ends_[place] = number_at(line, "end_offset");
    return number_at(line, "start_offset") == 0 && !line.contains("terminated");
  }
  bool take_topic(const std::string& name, json::object line) {
    if (line.contains("properties") || line.contains("configs")) return false;
    declared_topics_.insert(name);
    if (const auto known = topics_.find(name); known != topics_.end())
      return std::max<std::int64_t>(number_at(known->second, "partitions"), 1) >=
             number_at(line, "partitions");
    // The dump may stem from a cluster with more brokers.
    if (number_at(line, "replication_factor") > brokers_) return false;
    line["do"] = "create_topic";
    line["name"] = name;
    add(line);
    return true;
  }
  bool take_record(const Place& place, json::object line) {
    if (!declared_topics_.contains(place.first) || line.contains("timestamp_type")) return false;
    if (number_at(line, "offset", -1) != ends_[place]++) return false;
    line.erase("offset");
    if (member(line, "headers").is_array()) {
      json::array headers = line.at("headers").get_array();
      const auto has_name = [](const json::value& header) { return member(header, "name").is_string(); };
      if (!std::ranges::all_of(headers, has_name)) return false;
      line.erase("headers");
      line["header_list"] = std::move(headers);
    }
    if (json_access::flag_at(load_.call, "shift_timestamps")) line.erase("timestamp_ms");
    records_[place.first].emplace_back(std::move(line));
    return true;
  }

  const Action& load_;
  const TopicCalls& topics_;
  std::int64_t brokers_;
  std::set<std::string> declared_topics_;
  std::map<Place, std::int64_t> declared_ends_;
  std::map<Place, std::int64_t> ends_;
  std::map<std::string, json::array> records_;  // By topic.
  std::list<Action> commands_;
};

}  // namespace

void expand_loads(std::list<Action>& actions, std::int64_t brokers) {
  TopicCalls topics;
  for (auto at = actions.begin(); at != actions.end(); ++at) {
    if (!at->error.empty()) continue;
    if (text_at(at->call, "do") == "load") {
      std::list<Action> commands = LoadExpander(*at, topics, brokers).expand();
      // The topics are unknown after a load that stays.
      if (commands.empty() || at->is_background) return;
      for (Action& command : commands) command.sequence = at->sequence;
      actions.splice(std::next(at), commands);
      at = actions.erase(at);
    }
    const std::string word = text_at(at->call, "do");
    if (word == "create_topic") topics[text_at(at->call, "name")] = at->call;
    if (word == "delete_topic") topics.erase(text_at(at->call, "name"));
  }
}

}  // namespace wt::harness::convert
