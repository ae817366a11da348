#include "sim/cluster/dump/saved_cluster.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/parser.h"

namespace wt::cluster::dump {
namespace {

Status damaged_change() {
  return make_status(StatusCode::kInvalidArgument, "This change is not as the cluster has written it.");
}

std::string text_in_line(const json::object& fields, const char* name) {
  const json::value* const value = fields.if_contains(name);
  return value != nullptr && value->is_string() ? std::string(view(value->get_string())) : "";
}

std::int64_t number_in_line(const json::object& fields, const char* name) {
  const json::value* const value = fields.if_contains(name);
  return value != nullptr && value->is_int64() ? value->get_int64() : -1;
}

std::optional<std::string> part_of_line(std::string_view type, const json::object& fields) {
  const auto is_any_of = [type](std::initializer_list<std::string_view> types) {
    return std::ranges::find(types, type) != types.end();
  };
  if (type == ClusterLine::kType) return kClusterPart;
  if (type == PulsarSchemaLine::kType) return kSchemasPart + text_in_line(fields, "topic");
  if (is_any_of({TopicLine::kType, TopicIdLine::kType})) return kTopicPart + text_in_line(fields, "topic");
  if (is_any_of({ConfigLine::kType, PulsarPoliciesLine::kType, AclLine::kType, QuotaLine::kType,
                 ScramUserLine::kType}))
    return kMetadataPart;
  if (is_any_of({SchemaLine::kType, RegistryConfigLine::kType, RegistryModeLine::kType,
                 RegistryContextLine::kType}))
    return kRegistryPart;
  return std::nullopt;
}

}  // namespace

bool ends_changes(std::string_view line) {
  return line.substr(line.find(':') + 2).starts_with(kChangesEnd);
}

bool SavedCluster::keep(std::int64_t number, std::string_view type, const json::object& fields) {
  const std::optional<std::string> part = part_of_line(type, fields);
  if (!part) return false;
  parts_[*part].push_back({number, json::object(fields, json::storage_ptr())});
  if (type == TopicIdLine::kType) topic_ids_[text_in_line(fields, "topic")] = text_in_line(fields, "id");
  return true;
}

SavedCluster::Log& SavedCluster::log_of(std::int64_t number, const LogLine& line,
                                        const std::string& topic_id) {
  auto log = logs_.find({topic_id, line.partition});
  if (log == logs_.end())
    log = logs_.try_emplace({topic_id, line.partition}, Log{number, SavedLog(line), entries_of(line.cursors)})
              .first;
  return log->second;
}

Status SavedCluster::begin_log(std::int64_t number, const LogLine& line) {
  const auto id = topic_ids_.find(line.topic);
  if (id == topic_ids_.end() || !line.end_offset || logs_.contains({id->second, line.partition}))
    return make_status(StatusCode::kInvalidArgument, "The log does not fit the rest of the file.");
  last_log_ = &log_of(number, line, id->second).entries;
  return ok_status();
}

Status SavedCluster::take_change(std::int64_t number, std::string_view line) {
  if (!ends_changes(line)) {
    checksum_ = extend_checksum(extend_checksum(checksum_, line), "\n");
    group_.push_back({number, std::string(line)});
    return ok_status();
  }
  if (number_in_line(parse_object(line).value_or(json::object()), "checksum") != std::exchange(checksum_, 0))
    return refuse_line(number, "The changes that end here are not as the cluster has written them.");
  has_changes_ = true;
  for (const auto& [own_number, text] : std::exchange(group_, {})) {
    boost::system::error_code error;
    json::value change = json::parse(text, error);
    const Status applied =
        error ? damaged_change() : apply_change(own_number, std::move(change.get_object()));
    if (!applied.ok()) return refuse_line(own_number, message_of(applied));
  }
  return ok_status();
}

Status SavedCluster::apply_change(std::int64_t number, json::object change) {
  const std::string type = text_in_line(change, "type");
  if (type == kLinesChange) return change_lines(number, change);
  const std::int64_t partition = number_in_line(change, "partition");
  if (partition < 0 || partition >= kMaxPartitions) return damaged_change();
  LogLine empty;
  empty.partition = static_cast<std::int32_t>(partition);
  empty.end_offset = 0;
  Log& log = log_of(number, empty, text_in_line(change, "topic"));
  if (!pulsar_line_ && (type == kCursorChange || change.contains("pulsar"))) pulsar_line_ = number;
  if (type == kAppendChange) return log.entries.append(change);
  if (type == kCursorChange) {
    log.cursors.erase(text_in_line(change, "name"));
    if (change.contains("cursor")) log.cursors[text_in_line(change, "name")] = text_in_line(change, "cursor");
    return ok_status();
  }
  change.erase("type");
  const StatusOr<LogLine> bounds = commands::read<LogLine>(change);
  return type == kBoundsChange && bounds.ok() ? log.entries.change_bounds(*bounds) : damaged_change();
}

Status SavedCluster::change_lines(std::int64_t number, const json::object& change) {
  Part& part = parts_[text_in_line(change, "part")];
  const std::int64_t at = number_in_line(change, "at");
  const std::int64_t removes = number_in_line(change, "removes");
  const json::value* const lines = change.if_contains("lines");
  if (at < 0 || removes < 0 || removes > std::ssize(part) - at || lines == nullptr || !lines->is_array())
    return damaged_change();
  Part added;
  for (const json::value& line : lines->get_array()) {
    if (!line.is_object() || !part_of_line(text_in_line(line.get_object(), "type"), line.get_object()))
      return damaged_change();
    added.push_back({number, line.get_object()});
  }
  part.insert(part.erase(part.begin() + at, part.begin() + at + removes), added.begin(), added.end());
  return ok_status();
}

Status SavedCluster::finish_logs(Contents& contents) {
  if (!contents.pulsar_line) contents.pulsar_line = pulsar_line_;
  ClusterLine& cluster = *contents.cluster;
  if (has_changes_) cluster.shut_down = false;
  std::map<std::string, std::string> names;
  for (const auto& [name, id] : contents.topic_ids) names[id.text()] = name;
  for (auto& [place, log] : logs_) {
    LogLine& line = log.entries.line();
    if (has_changes_)
      cluster.next_ledger_id = std::max(cluster.next_ledger_id, line.ledger_id.value_or(0) + 1);
    const auto name = names.find(place.first);
    if (name == names.end()) continue;  // The topic has been deleted since.
    line.topic = name->second;
    line.cursors = settings_of(log.cursors);
    StatusOr<std::vector<formats::Entry>> entries = log.entries.finish();
    StagedLog& staged = contents.logs.try_emplace({line.topic, line.partition}, log.first_line).first->second;
    const PartitionLine& bounds = line;
    const Status status =
        entries.ok() ? staged.restore({log.first_line, bounds}, *std::move(entries)) : entries.status();
    if (!status.ok()) return refuse_line(log.first_line, message_of(status));
    contents.saved_logs.push_back({log.first_line, std::move(line)});
  }
  return ok_status();
}

}  // namespace wt::cluster::dump
