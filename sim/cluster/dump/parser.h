// Reads a dump, another tool's output or bare values piece by piece. It needs no cluster and changes none.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <deque>
#include <functional>
#include <set>
#include "sim/cluster/dump/bare_json.h"
#include "sim/cluster/dump/bare_lines.h"
#include "sim/cluster/dump/console_captures.h"
#include "sim/cluster/dump/json_sequence.h"
#include "sim/cluster/dump/lines.h"
#include "sim/cluster/dump/saved_cluster.h"
#include "sim/cluster/dump/staged_log.h"
#include "sim/formats/text/text_decoder.h"
#include "sim/formats/uuid.h"

namespace wt::cluster::dump {

// The files are kept in memory until their last line has been checked.
struct ParserLimits {
  std::int64_t file_bytes = std::int64_t{4} << 30;
  // The largest record takes about half of this, even as JSON.
  std::int64_t line_bytes = std::int64_t{256} << 20;
  // Lines other than records, and the partitions that all lines name, count towards this.
  std::int64_t descriptions = 1'000'000;
};

// What the start of `serve --data` takes from its file. Each kind also avoids the ids of the earlier runs.
enum class Restart : std::uint8_t {
  none,
  data,   // It takes what any load does.
  whole,  // It takes the logs exactly, which needs a file that nobody has changed.
};

struct ParserOptions {
  Restart restart = Restart::none;
  std::optional<std::string>
      topic;  // With it, the file has bare values or a console's export for this topic.
  std::optional<std::string> key_separator{};  // With it, each line has a key and a value for that topic.
  std::function<bool(const std::string&)>
      has_topic{};              // With it, dotted names reach the topics of a cluster.
  bool is_as_recorded = false;  // See ClusterOptions::is_recorded_by_0_9.
};

using PartitionName = std::pair<std::string, std::int32_t>;

// Topics have the names under which Kafka shows them.
struct Contents {
  template <class Line>
  using Lines = std::vector<Numbered<Line>>;

  std::map<std::string, Numbered<TopicLine>> topics;
  std::map<PartitionName, StagedLog> logs;
  Lines<ConfigLine> configs;
  Lines<AclLine> acls;
  std::map<std::string, Lines<CommittedOffsetLine>> offsets_by_group;
  Lines<SchemaLine> schemas;
  Lines<RegistryConfigLine> registry_configs;
  Lines<RegistryModeLine> registry_modes;
  Lines<RegistryContextLine> registry_contexts;
  Lines<PulsarPoliciesLine> pulsar_policies;
  std::map<std::string, Lines<PulsarSchemaLine>> pulsar_schemas;

  // From the first record of a topic that needs the cluster on, all of them wait, so that they keep their
  // order.
  std::map<std::string, std::deque<Numbered<WaitingRecord>>> waiting;
  std::set<std::string> ignored_fields;

  Restart restart = Restart::none;
  std::optional<ClusterLine> cluster;
  Lines<QuotaLine> quotas;
  Lines<ScramUserLine> scram_users;
  // Only a whole restart has these.
  std::map<std::string, Uuid> topic_ids;
  Lines<LogLine> saved_logs;

  // These are the first lines that need a schema registry, or Pulsar.
  std::optional<std::int64_t> registry_line;
  std::optional<std::int64_t> pulsar_line;
};

class Parser {
 public:
  // Records without a timestamp get `now_ms`.
  explicit Parser(std::int64_t now_ms, const ParserLimits& limits = {}, const ParserOptions& options = {});
  Parser(const Parser&) = delete;
  Parser& operator=(const Parser&) = delete;

  // The bytes may be cut anywhere. An error begins with "line 7: ", or is a clause about the whole file. No
  // call may follow an error or the last piece.
  Status take(std::string_view bytes, bool is_last);
  Contents& contents() noexcept { return contents_; }
  // With a topic, the first value decides this. Until then it is false.
  bool is_export() const noexcept { return is_export_.value_or(false); }

 private:
  Status take_text(std::string_view text);
  Status take_line(std::string_view line);
  Status take_value(const json::value& value, std::string_view text);
  Status take_bare(const std::optional<std::string_view>& value,
                   const std::optional<std::string_view>& key = std::nullopt);
  Status take_keyed_line(std::string_view line);
  Status take_exported(const json::value& value, std::string_view text);
  Status take_object(std::string_view text, const json::object& fields);
  Status take_foreign(std::string_view text, const json::object& fields);
  Status take_listed_schema(const json::object& fields);
  Status take_description(std::string_view type, const json::object& fields);
  Status take_header(const json::object& fields);
  // Some records without a partition go to partition 0, if `may_be_of_version_1`.
  Status take_record(bool may_be_of_version_1);
  Status take_captured(std::string_view line);
  Status take_change(std::string_view line);
  Status take_saved_parts();
  // Refuses what has been read in one of two ways, unless the sentence is empty.
  Status refuse_doubt(const std::string& sentence) const;
  void ignore_field(std::string_view name);
  // Whether a save has ended, which changes may follow.
  bool is_behind_save() const noexcept { return contents_.cluster && !open_header_; }
  bool restores() const noexcept { return contents_.restart == Restart::whole; }
  Status finish();
  std::string topic_named(std::string_view given) const;
  StatusOr<StagedLog*> log_of(std::string_view topic, std::int32_t partition);

  template <class Line>
  Status read_as(const json::object& fields);
  Status add(const EndLine& line);
  Status add(TopicLine line);
  Status add(ClusterLine line);
  Status add(const TopicIdLine& line);
  Status add(QuotaLine line);
  Status add(ScramUserLine line);
  Status add(const LogLine& line);
  Status add(PartitionLine line);
  Status add(CommittedOffsetLine line);
  Status add(ConfigLine line);
  Status add(AclLine line);
  Status add(SchemaLine line);
  Status add(RegistryConfigLine line);
  Status add(RegistryModeLine line);
  Status add(RegistryContextLine line);
  Status add(PulsarPoliciesLine line);
  Status add(PulsarSchemaLine line);
  Status add(const PulsarEntryLine& line);
  Status add(SubscriptionLine line);
  template <class Line>
  Status keep(Contents::Lines<Line>& lines, Line line, std::optional<std::int64_t>* first = nullptr);

  std::int64_t now_ms_;
  ParserLimits limits_;
  TextDecoder decoder_;
  std::int64_t taken_bytes_ = 0;
  std::string partial_line_;
  bool after_return_ = false;  // The last line ended with CR, to which an LF may belong.
  std::int64_t lines_ = 0;
  std::int64_t line_number_ = 0;  // The present value begins there.
  std::int64_t descriptions_ = 0;
  std::optional<std::int64_t> open_header_;  // It is the line of a header whose end has not come.

  std::optional<std::int64_t> version_;  // It is that of the open header.
  bool is_as_recorded_;
  std::optional<std::string> topic_;
  std::optional<std::string> key_separator_;
  std::function<bool(const std::string&)> has_topic_;
  std::optional<bool>
      is_json_;  // The first of the bare values decides whether they are JSON or lines of text.
  std::optional<bool> is_export_;
  std::uint32_t checksum_ = 0;
  bool is_verified_ = false;  // The latest value was an end with the right checksum.
  SavedCluster saved_;

  std::optional<ConsoleCapture> capture_;
  BareLines bare_lines_;
  BareJson bare_json_;
  JsonSequence values_;
  RecordLine record_;
  // Most records belong to the partition of the one before.
  PartitionName last_name_;
  StagedLog* last_log_ = nullptr;
  Contents contents_;
};

}  // namespace wt::cluster::dump
