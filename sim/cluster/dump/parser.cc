#include "sim/cluster/dump/parser.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/console_exports.h"
#include "sim/controller/dotted_names.h"
#include "sim/controller/names.h"
#include "sim/formats/text/utf8.h"

namespace wt::cluster::dump {
namespace {

constexpr std::size_t kMostIgnoredFields = 20;
constexpr const char* kBareAdvice = " To load bare values, name their topic, as in --load TOPIC=FILE.";

Status bad_line(const std::string& sentence) {
  return make_status(StatusCode::kInvalidArgument, sentence);
}

std::string size_text(std::int64_t bytes) {
  return bytes >= 1 << 20 ? absl::StrCat(bytes >> 20, " MiB") : absl::StrCat(bytes, " bytes");
}

Status edited_file() {
  return bad_line("The file is not as the cluster has saved it.");
}

StatusOr<std::string> loadable_topic(std::string_view given) {
  std::string topic = controller::kafka_topic_name(given);
  if (!controller::is_internal_topic(topic)) return topic;
  return bad_line("The topic " + topic + " is internal, and only the brokers write it.");
}

bool has_position_of_go_tool(const json::object& fields) {
  return fields.contains("partition") && fields.contains("offset") && fields.contains("timestamp");
}

constexpr const char* kExactAdvice = " Export the records with kcat -J.";

// Most exporters print U+FFFD for bytes that are not UTF-8. Returns a sentence if the record has that.
std::string doubt_about_bytes(const formats::NewRecord& record) {
  const auto is_replaced = [](const std::optional<std::string_view>& bytes) {
    return bytes && bytes->find("\xEF\xBF\xBD") != std::string_view::npos;
  };
  if (!is_replaced(record.key) && !is_replaced(record.value) &&
      std::ranges::none_of(record.headers, is_replaced, [](const auto& header) { return header.second; }))
    return "";
  return absl::StrCat("The record has U+FFFD, which its exporter prints for bytes that are not UTF-8.",
                      kExactAdvice);
}

// rpk and kaf print bytes as Go's strings, which cannot be null. Returns a sentence if that has lost
// something.
std::string interpret_go_strings(const json::object& fields, formats::NewRecord& record) {
  // Where kaf prints an empty string, rpk leaves the field out.
  const bool is_of_kaf = fields.contains("payload") && fields.at("timestamp").is_string();
  if (is_of_kaf && record.key && record.key->empty()) record.key.reset();
  if (!is_of_kaf || !record.value || !record.value->empty()) return doubt_about_bytes(record);
  record.value.reset();
  return absl::StrCat("The payload is empty, which kaf also prints for a tombstone. For that, write null.",
                      kExactAdvice);
}

bool is_kafka_ui_event(std::string_view line) {
  if (!line.starts_with("data:")) return false;
  const auto event = parse_object(line.substr(line.find(':') + 1));
  if (!event.ok() || !event->contains("type")) return false;
  if (event->at("type") == "PHASE") return event->contains("phase");
  return event->contains("message") && !exporter_of(event->at("message")).empty();
}

}  // namespace

Parser::Parser(std::int64_t now_ms, const ParserLimits& limits, const ParserOptions& options)
    : now_ms_(now_ms),
      limits_(limits),
      is_as_recorded_(options.is_as_recorded),
      topic_(options.topic),
      key_separator_(options.key_separator),
      has_topic_(options.has_topic),
      values_(limits.line_bytes,
              options.topic ? JsonSequence::Items::bare_values : JsonSequence::Items::lines) {
  contents_.restart = options.restart;
}

Status Parser::take(std::string_view bytes, bool is_last) {
  taken_bytes_ += static_cast<std::int64_t>(bytes.size());
  // The changes behind a save have records that are gone again, and `serve --data` bounds them.
  if (taken_bytes_ > limits_.file_bytes && !(restores() && is_behind_save()))
    return bad_line("it is larger than the limit of " + size_text(limits_.file_bytes) + ".");
  if (Status taken = take_text(decoder_.decode(bytes, is_last)); !taken.ok()) return taken;
  // A power failure can leave zeros in place of the last changes. The decoder gives nothing behind them.
  if (!decoder_.status().ok() && !(restores() && is_behind_save())) {
    const std::string clause = std::string(message_of(decoder_.status())) + ".";
    return lines_ == 0 ? bad_line(clause) : refuse_line(lines_ + 1, clause);
  }
  return is_last ? finish() : ok_status();
}

// A line ends with LF, CRLF or CR. None of them can be part of a JSON string.
Status Parser::take_text(std::string_view text) {
  std::size_t feed = text.find('\n');
  std::size_t carriage_return = text.find('\r');
  for (std::size_t at = 0; at < text.size();) {
    if (std::exchange(after_return_, false) && text[at] == '\n') ++at;
    if (feed < at) feed = text.find('\n', at);
    if (carriage_return < at) carriage_return = text.find('\r', at);
    const std::size_t end = std::min({feed, carriage_return, text.size()});
    std::string_view line = text.substr(at, end - at);
    if (std::cmp_greater(partial_line_.size() + line.size(), limits_.line_bytes)) {
      return refuse_line(lines_ + 1,
                         "The line is longer than the limit of " + size_text(limits_.line_bytes) + ".");
    }
    if (end == text.size() || !partial_line_.empty()) line = partial_line_.append(line);
    if (end == text.size()) break;
    if (Status taken = take_line(line); !taken.ok()) return taken;
    partial_line_.clear();
    after_return_ = end == carriage_return;
    at = end + 1;
  }
  return ok_status();
}

Status Parser::take_line(std::string_view line) {
  line_number_ = ++lines_;
  if (is_behind_save() && line.starts_with(kStartOfChange)) return take_change(line);
  // Files that were concatenated have a mark at the beginning of each.
  if (line.starts_with(kUtf8Mark)) line.remove_prefix(kUtf8Mark.size());
  const std::size_t first = line.find_first_not_of(" \t");
  const bool is_blank = first == std::string_view::npos;
  if (topic_ && !is_as_recorded_ && !is_json_ && !is_blank && descriptions_ == 0 && !capture_) {
    capture_ = ConsoleCapture::of(line, key_separator_);
    if (capture_) is_export_ = true;
  }
  if (capture_) return line.empty() ? ok_status() : take_captured(line);
  if (key_separator_ && (!is_blank || line.find(*key_separator_) != std::string_view::npos))
    return take_keyed_line(line);
  if (is_blank) return ok_status();
  if (!is_json_) is_json_ = line[first] == '{' || (line[first] == '[' && !begins_with_tag(line));
  if (Status checked = *is_json_ ? ok_status() : check_pulsar_client_line(line, lines_); !checked.ok())
    return checked;
  if (!*is_json_ && is_kafka_ui_event(line))
    return refuse_line(lines_,
                       "The file is an event stream of Kafka UI's REST API. Extract its messages with: "
                       "sed -n 's/^data://p' FILE | jq -c '.message // empty'");
  if (!*is_json_ && !topic_) {
    return refuse_line(lines_, looks_like_comment(line)
                                   ? "The file begins with a comment, and JSON has no comments. Remove it."
                                   : absl::StrCat("The text is not a JSON object or array.", kBareAdvice));
  }
  if (!*is_json_) {
    if (Status checked = bare_lines_.check(line, lines_); !checked.ok()) return checked;
    if (!bare_lines_.doubt().empty() && !is_as_recorded_) return bad_line(bare_lines_.doubt());
    const Status taken = take_bare(line);
    return taken.ok() ? taken : refuse_line(lines_, message_of(taken));
  }
  return values_.take_line(line, lines_,
                           [this](const json::value& value, std::string_view text, std::int64_t number) {
                             line_number_ = number;
                             return take_value(value, text);
                           });
}

Status Parser::take_value(const json::value& value, std::string_view text) {
  if (topic_) {
    if (!is_utf8(text)) return bad_line("The line is not valid UTF-8; save the file as UTF-8.");
    if (!is_export_) is_export_ = !exporter_of(value).empty();
    if (*is_export_) return take_exported(value, text);
    if (Status checked = bare_json_.check(value, line_number_, values_.is_in_array(), values_.arrays());
        !checked.ok())
      return checked;
    if (value.is_null()) return take_bare(std::nullopt);
    return value.is_string() ? take_bare(view(value.get_string())) : take_bare(without_spaces(text));
  }
  if (!value.is_object()) return bad_line(absl::StrCat("Each item must be one JSON object.", kBareAdvice));
  if (const std::string exporter(value.get_object().contains("topic") ? "" : exporter_of(value));
      !exporter.empty())
    return bad_line("An export of " + exporter +
                    " has no topic. Name the topic of its records, as in --load TOPIC=FILE.");
  is_verified_ = false;
  Status taken = take_object(text, value.get_object());
  if (restores()) checksum_ = extend_checksum(extend_checksum(checksum_, text), "\n");
  return taken;
}

Status Parser::refuse_doubt(const std::string& sentence) const {
  return sentence.empty() || is_as_recorded_ ? ok_status() : bad_line(sentence);
}

Status Parser::take_change(std::string_view line) {
  if (restores()) return is_verified_ ? saved_.take_change(lines_, line) : edited_file();
  if (!ends_changes(line)) return ok_status();
  return refuse_line(
      lines_,
      "The file has changes since its last save, which only the cluster that wrote them can read. "
      "Start that with the unedited file as --data and stop it, or dump it while it runs.");
}

Status Parser::take_captured(std::string_view line) {
  Status status = capture_->read(line, lines_, record_);
  record_.topic = *topic_;
  if (status.ok()) status = refuse_doubt(doubt_about_bytes(record_.record));
  if (status.ok()) status = take_record(false);
  return status.ok() ? status : refuse_line(lines_, message_of(status));
}

// As for the console producer, the key ends at the first separator, and nothing is trimmed or unquoted.
Status Parser::take_keyed_line(std::string_view line) {
  const std::size_t end = line.find(*key_separator_);
  if (end == std::string_view::npos)
    return refuse_line(
        lines_, "The line lacks the key separator " + json::serialize(json_view(*key_separator_)) + ".");
  if (line.substr(0, end) == "NO_HEADERS" && !is_as_recorded_)
    return refuse_line(lines_,
                       "The console consumer has printed headers, which the earlier lines do not show. Print "
                       "the offsets too.");
  const Status taken = take_bare(line.substr(end + key_separator_->size()), line.substr(0, end));
  return taken.ok() ? taken : refuse_line(lines_, message_of(taken));
}

Status Parser::take_bare(const std::optional<std::string_view>& value,
                         const std::optional<std::string_view>& key) {
  record_.clear();
  record_.topic = *topic_;
  record_.record.key = key;
  record_.record.value = value;
  return take_record(false);
}

Status Parser::take_exported(const json::value& value, std::string_view text) {
  if (exporter_of(value).empty())
    return bad_line("The file begins with an exported record, and this value is none.");
  StatusOr<json::object> fields = exported_record(value.get_object(), text);
  if (!fields.ok()) return fields.status();
  (*fields)["topic"] = *topic_;
  const std::string own_text = json::serialize(*fields);
  if (Status read = read_record_line(*fields, own_text, record_); !read.ok()) return read;
  for (const std::string_view name : record_.ignored_fields) ignore_field(name);
  const Status exact = refuse_doubt(doubt_about_bytes(record_.record));
  return exact.ok() ? take_record(false) : exact;
}

void Parser::ignore_field(std::string_view name) {
  if (contents_.ignored_fields.size() < kMostIgnoredFields)
    contents_.ignored_fields.emplace(name.substr(0, 40));
}

// Takes an item of a registry's GET /schemas, or the response to GET /subjects/NAME/versions/NUMBER.
Status Parser::take_listed_schema(const json::object& fields) {
  json::object own;
  for (const json::key_value_pair& field : fields) {
    const std::string_view name = key_of(field);
    // The registry derives the same guid from the schema.
    if (field.value().is_null() || name == "guid") continue;
    const std::string_view own_name = name == "schemaType" ? "schema_type"
                                      : name == "ts"       ? "timestamp_ms"
                                                           : name;
    if (commands::type_of<SchemaLine>().field(own_name) == nullptr) {
      ignore_field(name);
    } else {
      own[json_view(own_name)] = field.value();
    }
  }
  return take_description(SchemaLine::kType, own);
}

Status Parser::take_foreign(std::string_view text, const json::object& fields) {
  if (!fields.contains("topic") && fields.contains("subject") && fields.contains("schema"))
    return is_utf8(text) ? take_listed_schema(fields) : bad_line("The schema is not valid UTF-8.");
  const bool is_of_go_tool = has_position_of_go_tool(fields);
  if (is_of_go_tool && fields.contains("payload") && !fields.contains("topic")) {
    return bad_line(absl::StrCat(
        "The record has no field 'topic'. kaf prints that with --output json-each-row.", kRecordForm));
  }
  if (!fields.contains("topic") &&
      (looks_like_record(fields) || (fields.contains("key") && fields.contains("value"))))
    return bad_line(absl::StrCat("The object looks like a record, but has no field 'topic'.", kRecordForm));
  const auto is_of_record = [](const json::key_value_pair& field) {
    const std::string_view name = key_of(field);
    return name == "payload" || name == "offset" || name.starts_with("key") || name.starts_with("value");
  };
  if (!fields.contains("topic") || std::ranges::none_of(fields, is_of_record)) {
    return bad_line(
        absl::StrCat("The object has neither the field 'type' of a dump, nor 'topic' with 'value' or "
                     "'payload' as kcat, rpk and kaf print them.",
                     kBareAdvice));
  }
  if (Status read = read_record_line(fields, text, record_); !read.ok()) return read;
  for (const std::string_view name : record_.ignored_fields) ignore_field(name);
  const Status exact = refuse_doubt(is_of_go_tool ? interpret_go_strings(fields, record_.record) : "");
  return exact.ok() ? take_record(fields.contains("payload")) : exact;
}

Status Parser::take_object(std::string_view text, const json::object& fields) {
  const json::value* const type = fields.if_contains("type");
  if (type == nullptr) return take_foreign(text, fields);
  if (!is_utf8(text)) return bad_line("The line is not valid UTF-8; save the file as UTF-8.");
  if (!type->is_string()) return bad_line("The field 'type' must be a string.");
  if (view(type->get_string()) == kRecordType) {
    const Status read = read_record_line(fields, text, record_);
    return read.ok() ? take_record(true) : read;
  }
  if (view(type->get_string()) == kBatchType && contents_.cluster) {
    if (!restores()) return ok_status();
    return saved_.last_log() != nullptr ? saved_.last_log()->add_batch(fields) : edited_file();
  }
  const std::string name(view(type->get_string()));
  if (restores() && saved_.keep(line_number_, name, fields) && name != ClusterLine::kType) return ok_status();
  // The lines keep copies of JSON values, which must not share the memory of this line.
  json::object own(fields, json::storage_ptr());
  own.erase("type");
  return take_description(name, own);
}

template <class Line>
Status Parser::read_as(const json::object& fields) {
  StatusOr<Line> line = commands::read<Line>(fields);
  return line.ok() ? add(*std::move(line)) : line.status();
}

Status Parser::take_description(std::string_view type, const json::object& fields) {
  using Reader = Status (Parser::*)(const json::object&);
  static constexpr std::pair<std::string_view, Reader> kReaders[] = {
      {HeaderLine::kType, &Parser::take_header},
      {TopicLine::kType, &Parser::read_as<TopicLine>},
      {PartitionLine::kType, &Parser::read_as<PartitionLine>},
      {CommittedOffsetLine::kType, &Parser::read_as<CommittedOffsetLine>},
      {ConfigLine::kType, &Parser::read_as<ConfigLine>},
      {AclLine::kType, &Parser::read_as<AclLine>},
      {SchemaLine::kType, &Parser::read_as<SchemaLine>},
      {RegistryConfigLine::kType, &Parser::read_as<RegistryConfigLine>},
      {RegistryModeLine::kType, &Parser::read_as<RegistryModeLine>},
      {RegistryContextLine::kType, &Parser::read_as<RegistryContextLine>},
      {PulsarPoliciesLine::kType, &Parser::read_as<PulsarPoliciesLine>},
      {PulsarSchemaLine::kType, &Parser::read_as<PulsarSchemaLine>},
      {PulsarEntryLine::kType, &Parser::read_as<PulsarEntryLine>},
      {SubscriptionLine::kType, &Parser::read_as<SubscriptionLine>},
      {ClusterLine::kType, &Parser::read_as<ClusterLine>},
      {TopicIdLine::kType, &Parser::read_as<TopicIdLine>},
      {LogLine::kType, &Parser::read_as<LogLine>},
      {QuotaLine::kType, &Parser::read_as<QuotaLine>},
      {ScramUserLine::kType, &Parser::read_as<ScramUserLine>},
      {EndLine::kType, &Parser::read_as<EndLine>},
  };
  if (type != PulsarEntryLine::kType && ++descriptions_ > limits_.descriptions)
    return bad_line(
        absl::StrCat("A file has at most ", limits_.descriptions, " lines that are not records."));
  for (const auto& [name, reader] : kReaders) {
    if (name == type) return (this->*reader)(fields);
  }
  std::string known(kRecordType);
  for (const auto& reader : kReaders) known.append(", ").append(reader.first);
  return bad_line("There is no type '" + std::string(type.substr(0, 100)) + "'. The types are " + known +
                  "." + kBareAdvice);
}

Status Parser::take_header(const json::object& fields) {
  // A newer header may have fields that this release does not know, so its version is looked at first.
  const json::value* const version = fields.if_contains("format_version");
  if (version != nullptr && version->is_int64() && version->get_int64() > kSavedFormatVersion) {
    return bad_line(absl::StrCat("The dump has format version ", version->get_int64(),
                                 ", so a newer release has written it. This one reads up to version ",
                                 kSavedFormatVersion, "."));
  }
  if (open_header_)
    return bad_line(absl::StrCat("The dump that begins in line ", *open_header_, " has no end."));
  open_header_ = line_number_;
  const StatusOr<HeaderLine> header = commands::read<HeaderLine>(fields);
  if (header.ok()) version_ = header->format_version;
  return header.status();
}

// A dump describes each topic before its contents, so its dotted names are never taken for aliases.
std::string Parser::topic_named(std::string_view given) const {
  const auto exists = [this](const std::string& topic) {
    const auto log = contents_.logs.lower_bound({topic, 0});
    return contents_.topics.contains(topic) || (log != contents_.logs.end() && log->first.first == topic) ||
           (has_topic_ && has_topic_(topic));
  };
  std::string name = controller::kafka_topic_name(given);
  if (name.find('.') == std::string::npos || exists(name)) return name;
  return controller::find_dotted_topic(exists, name).value_or(name);
}

StatusOr<StagedLog*> Parser::log_of(std::string_view topic, std::int32_t partition) {
  if (last_log_ != nullptr && last_name_.second == partition && last_name_.first == topic) return last_log_;
  StatusOr<std::string> name = loadable_topic(topic_named(topic));
  if (!name.ok()) return name.status();
  const auto [log, is_new] = contents_.logs.try_emplace({*std::move(name), partition}, line_number_);
  if (is_new && ++descriptions_ > limits_.descriptions)
    return bad_line(absl::StrCat("A file names at most ", limits_.descriptions, " partitions."));
  last_name_.first = topic;
  last_name_.second = partition;
  last_log_ = &log->second;
  return last_log_;
}

Status Parser::take_record(bool may_be_of_version_1) {
  if (restores()) return saved_.last_log() != nullptr ? saved_.last_log()->add(record_) : edited_file();
  const bool has_key = record_.record.key.has_value();
  // Without a header, records without a key keep their order in one partition.
  const bool is_of_version_1 =
      may_be_of_version_1 && (version_ ? version_ == 1 : !has_key || is_as_recorded_);
  // Records that take turns would scatter a sequence of offsets.
  if (!record_.partition && (is_of_version_1 || (record_.offset && !has_key))) record_.partition = 0;
  // Even a waiting record makes its topic and its partition known.
  const StatusOr<StagedLog*> log = log_of(record_.topic, record_.partition.value_or(0));
  if (!log.ok()) return log.status();
  const bool must_wait = !record_.partition || record_.key_schema || record_.value_schema || is_export();
  if (must_wait || !contents_.waiting.empty()) {
    const std::string topic = topic_named(record_.topic);
    if (must_wait || contents_.waiting.contains(topic)) {
      contents_.waiting[topic].push_back({line_number_, WaitingRecord(record_)});
      return ok_status();
    }
  }
  return (*log)->add(record_, now_ms_);
}

Status Parser::take_saved_parts() {
  if (!is_verified_ || !contents_.cluster) return edited_file();
  for (const auto& [name, part] : saved_.parts()) {
    for (auto [number, fields] : part) {
      const std::string type(view(fields.at("type").get_string()));
      fields.erase("type");
      line_number_ = number;
      if (Status taken = take_description(type, fields); !taken.ok())
        return refuse_line(number, message_of(taken));
    }
  }
  return saved_.finish_logs(contents_);
}

Status Parser::finish() {
  // A crash may have cut the last change anywhere. Nothing of it was acknowledged.
  const bool is_cut_change = is_behind_save() && (partial_line_.starts_with(kStartOfChange) ||
                                                  kStartOfChange.starts_with(partial_line_));
  if (!partial_line_.empty() && !is_cut_change) {
    if (Status taken = take_line(std::exchange(partial_line_, {})); !taken.ok()) return taken;
  }
  if (Status finished = values_.finish(lines_); !finished.ok()) return finished;
  if (Status finished = bare_json_.finish(); !finished.ok()) return finished;
  if (Status sure = refuse_doubt(bare_json_.doubt()); !sure.ok()) return sure;
  if (Status finished = capture_ ? capture_->finish() : ok_status(); !finished.ok()) return finished;
  // A console saves the records as it shows them, which is often with the newest first.
  if (is_export())
    std::ranges::stable_sort(contents_.waiting.begin()->second, {},
                             [](const auto& one) { return one.line.offset; });
  // An export that has failed leaves such a file. Even the dump of an empty cluster has two lines.
  if (descriptions_ == 0) return bad_line("it is empty.");
  if (open_header_) {
    return refuse_line(lines_,
                       R"(The dump is cut off here, because its last line {"type":"end"} is missing.)");
  }
  if (restores()) return take_saved_parts();
  for (auto& [name, log] : contents_.logs) {
    if (contents_.waiting.contains(name.first)) continue;
    if (Status finished = log.finish(); !finished.ok()) return finished;
  }
  return ok_status();
}

template <class Line>
Status Parser::keep(Contents::Lines<Line>& lines, Line line, std::optional<std::int64_t>* first) {
  lines.push_back({line_number_, std::move(line)});
  if (first != nullptr && !*first) *first = line_number_;
  return ok_status();
}

Status Parser::add(const EndLine& line) {
  if (!open_header_) return bad_line("A dump ends here, but its first line is missing.");
  open_header_.reset();
  version_.reset();
  is_verified_ = line.checksum == std::int64_t{checksum_};
  return ok_status();
}

Status Parser::add(ClusterLine line) {
  contents_.cluster = std::move(line);
  return ok_status();
}

Status Parser::add(const TopicIdLine& line) {
  if (!restores()) return ok_status();
  // NOLINTNEXTLINE(cppcoreguidelines-slicing): the id is kept below.
  if (controller::is_internal_topic(line.topic)) contents_.topics[line.topic] = {line_number_, line};
  const std::optional<Uuid> id = Uuid::from_text(line.id);
  if (!id || id->is_zero() || !contents_.topics.contains(line.topic)) return edited_file();
  contents_.topic_ids[line.topic] = *id;
  return ok_status();
}

Status Parser::add(QuotaLine line) {
  return contents_.restart == Restart::none ? ok_status() : keep(contents_.quotas, std::move(line));
}

Status Parser::add(ScramUserLine line) {
  return contents_.restart == Restart::none ? ok_status() : keep(contents_.scram_users, std::move(line));
}

Status Parser::add(const LogLine& line) {
  return restores() ? saved_.begin_log(line_number_, line) : ok_status();
}

Status Parser::add(TopicLine line) {
  const StatusOr<std::string> name = loadable_topic(line.topic);
  if (!name.ok()) return name.status();
  const auto [known, is_new] = contents_.topics.try_emplace(*name);
  if (!is_new) return bad_line(absl::StrCat("Line ", known->second.number, " describes the same topic."));
  known->second = {line_number_, std::move(line)};
  last_log_ = nullptr;  // The last name may now mean this topic.
  return ok_status();
}

// A whole restart takes bounds, committed offsets and subscriptions from the logs instead.
Status Parser::add(PartitionLine line) {
  if (line.terminated.value_or(false) && !contents_.pulsar_line) contents_.pulsar_line = line_number_;
  if (restores()) return ok_status();
  const StatusOr<StagedLog*> log = log_of(line.topic, line.partition);
  return log.ok() ? (*log)->add(Numbered<PartitionLine>{line_number_, std::move(line)}) : log.status();
}

Status Parser::add(CommittedOffsetLine line) {
  if (restores()) return ok_status();
  line.topic = topic_named(line.topic);
  Contents::Lines<CommittedOffsetLine>& lines = contents_.offsets_by_group[line.group];
  return keep(lines, std::move(line));
}

Status Parser::add(ConfigLine line) {
  return keep(contents_.configs, std::move(line));
}

Status Parser::add(AclLine line) {
  return keep(contents_.acls, std::move(line));
}

Status Parser::add(SchemaLine line) {
  return keep(contents_.schemas, std::move(line), &contents_.registry_line);
}

Status Parser::add(RegistryConfigLine line) {
  return keep(contents_.registry_configs, std::move(line), &contents_.registry_line);
}

Status Parser::add(RegistryModeLine line) {
  return keep(contents_.registry_modes, std::move(line), &contents_.registry_line);
}

Status Parser::add(RegistryContextLine line) {
  return keep(contents_.registry_contexts, std::move(line), &contents_.registry_line);
}

Status Parser::add(PulsarPoliciesLine line) {
  return keep(contents_.pulsar_policies, std::move(line), &contents_.pulsar_line);
}

Status Parser::add(PulsarSchemaLine line) {
  const StatusOr<std::string> name = loadable_topic(line.topic);
  if (!name.ok()) return name.status();
  return keep(contents_.pulsar_schemas[*name], std::move(line), &contents_.pulsar_line);
}

Status Parser::add(const PulsarEntryLine& line) {
  if (!contents_.pulsar_line) contents_.pulsar_line = line_number_;
  if (restores()) return saved_.last_log() != nullptr ? saved_.last_log()->add(line) : edited_file();
  const StatusOr<StagedLog*> log = log_of(line.topic, line.partition);
  return log.ok() ? (*log)->add(line) : log.status();
}

Status Parser::add(SubscriptionLine line) {
  if (!contents_.pulsar_line) contents_.pulsar_line = line_number_;
  if (restores()) return ok_status();
  const StatusOr<StagedLog*> log = log_of(line.topic, line.partition);
  return log.ok() ? (*log)->add(Numbered<SubscriptionLine>{line_number_, std::move(line)}) : log.status();
}

}  // namespace wt::cluster::dump
