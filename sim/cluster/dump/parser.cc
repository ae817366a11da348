#include "sim/cluster/dump/parser.h"

#include <algorithm>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "sim/controller/names.h"
#include "sim/formats/text/utf8.h"

namespace wt::cluster::dump {
namespace {

// An ordinary line is parsed without an allocation.
constexpr std::size_t kJsonMemory_bytes = std::size_t{64} << 10;

Status bad_line(const std::string& sentence) {
  return make_status(StatusCode::kInvalidArgument, sentence);
}

std::string size_text(std::int64_t bytes) {
  return bytes >= 1 << 20 ? absl::StrCat(bytes >> 20, " MiB") : absl::StrCat(bytes, " bytes");
}

// kcat writes binary keys and values into its strings as they are.
json::parse_options with_any_bytes() {
  json::parse_options options;
  options.allow_invalid_utf8 = true;
  return options;
}

// Most lines are ASCII, which this finds out eight bytes at a time.
bool is_valid_text(std::string_view line) {
  constexpr std::uint64_t kHighBits = 0x8080808080808080;
  for (std::uint64_t word = 0; line.size() >= sizeof word; line.remove_prefix(sizeof word)) {
    std::memcpy(&word, line.data(), sizeof word);
    if ((word & kHighBits) != 0) break;
  }
  return is_utf8(line);
}

StatusOr<std::string> loadable_topic(std::string_view given) {
  std::string topic = controller::kafka_topic_name(given);
  if (!controller::is_internal_topic(topic)) return topic;
  return bad_line("The topic " + topic + " is internal, and only the brokers write it.");
}

}  // namespace

Parser::Parser(std::int64_t now_ms, const ParserLimits& limits)
    : now_ms_(now_ms), limits_(limits), json_({}, with_any_bytes()), json_memory_(kJsonMemory_bytes) {}

Status Parser::take(std::string_view bytes, bool is_last) {
  taken_bytes_ += static_cast<std::int64_t>(bytes.size());
  if (taken_bytes_ > limits_.file_bytes)
    return bad_line("it is larger than the limit of " + size_text(limits_.file_bytes) + ".");
  if (Status taken = take_text(decoder_.decode(bytes, is_last)); !taken.ok()) return taken;
  if (!decoder_.status().ok()) {
    const std::string clause = std::string(message_of(decoder_.status())) + ".";
    return line_number_ == 0 ? bad_line(clause) : refuse_line(line_number_ + 1, clause);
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
      return refuse_line(line_number_ + 1,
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
  ++line_number_;
  // Files that were concatenated have a mark at the beginning of each.
  if (line.starts_with(kUtf8Mark)) line.remove_prefix(kUtf8Mark.size());
  if (line.find_first_not_of(" \t") == std::string_view::npos) return ok_status();
  json::monotonic_resource memory(json_memory_.data(), json_memory_.size());
  json_.reset(&memory);
  boost::system::error_code error;
  const std::size_t parsed_bytes = json_.write(line.data(), line.size(), error);
  json::value value = error ? json::value() : json_.release();
  json_.reset();
  if (error) {
    return refuse_line(line_number_,
                       absl::StrCat("The line is not valid JSON at byte ", parsed_bytes + 1, ": ",
                                    error.message(), ". Each line must be one JSON object."));
  }
  const Status taken = value.is_object() ? take_object(line, value.get_object())
                                         : bad_line("Each line must be one JSON object.");
  return taken.ok() ? taken : refuse_line(line_number_, message_of(taken));
}

Status Parser::take_object(std::string_view line, json::object& fields) {
  const json::value* const type = fields.if_contains("type");
  if (type == nullptr) {
    if (!fields.contains("payload"))
      return bad_line("The line has neither the field 'type' of a dump nor the field 'payload' of kcat -J.");
    const Status read = read_kcat_line(fields, record_);
    return read.ok() ? take_record() : read;
  }
  if (!is_valid_text(line)) return bad_line("The line is not valid UTF-8; save the file as UTF-8.");
  if (!type->is_string()) return bad_line("The field 'type' must be a string.");
  if (view(type->get_string()) == kRecordType) {
    const Status read = read_record_line(fields, record_);
    return read.ok() ? take_record() : read;
  }
  const std::string name(view(type->get_string()));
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
                  ".");
}

Status Parser::take_header(const json::object& fields) {
  // A newer header may have fields that this release does not know, so its version is looked at first.
  const json::value* const version = fields.if_contains("format_version");
  if (version != nullptr && version->is_int64() && version->get_int64() > kFormatVersion) {
    return bad_line(absl::StrCat("The dump has format version ", version->get_int64(),
                                 ", so a newer release has written it. This one reads up to version ",
                                 kFormatVersion, "."));
  }
  if (open_header_)
    return bad_line(absl::StrCat("The dump that begins in line ", *open_header_, " has no end."));
  open_header_ = line_number_;
  return commands::read<HeaderLine>(fields).status();
}

StatusOr<StagedLog*> Parser::log_of(std::string_view topic, std::int32_t partition) {
  if (last_log_ != nullptr && last_name_.second == partition && last_name_.first == topic) return last_log_;
  StatusOr<std::string> name = loadable_topic(topic);
  if (!name.ok()) return name.status();
  const auto [log, is_new] = contents_.logs.try_emplace({*std::move(name), partition}, line_number_);
  if (is_new && ++descriptions_ > limits_.descriptions)
    return bad_line(absl::StrCat("A file names at most ", limits_.descriptions, " partitions."));
  last_name_.first = topic;
  last_name_.second = partition;
  last_log_ = &log->second;
  return last_log_;
}

Status Parser::take_record() {
  const StatusOr<StagedLog*> log = log_of(record_.topic, record_.partition);
  return log.ok() ? (*log)->add(record_, now_ms_) : log.status();
}

Status Parser::finish() {
  if (!partial_line_.empty()) {
    if (Status taken = take_line(std::exchange(partial_line_, {})); !taken.ok()) return taken;
  }
  // An export that has failed leaves such a file. Even the dump of an empty cluster has two lines.
  if (descriptions_ == 0) return bad_line("it is empty.");
  if (open_header_) {
    return refuse_line(line_number_,
                       R"(The dump is cut off here, because its last line {"type":"end"} is missing.)");
  }
  for (auto& [name, log] : contents_.logs) {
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

Status Parser::add(const EndLine&) {
  if (!open_header_) return bad_line("A dump ends here, but its first line is missing.");
  open_header_.reset();
  return ok_status();
}

Status Parser::add(TopicLine line) {
  const StatusOr<std::string> name = loadable_topic(line.topic);
  if (!name.ok()) return name.status();
  const auto [known, is_new] = contents_.topics.try_emplace(*name);
  if (!is_new) return bad_line(absl::StrCat("Line ", known->second.number, " describes the same topic."));
  known->second = {line_number_, std::move(line)};
  return ok_status();
}

Status Parser::add(PartitionLine line) {
  const StatusOr<StagedLog*> log = log_of(line.topic, line.partition);
  if (line.terminated.value_or(false) && !contents_.pulsar_line) contents_.pulsar_line = line_number_;
  return log.ok() ? (*log)->add(Numbered<PartitionLine>{line_number_, std::move(line)}) : log.status();
}

Status Parser::add(CommittedOffsetLine line) {
  line.topic = controller::kafka_topic_name(line.topic);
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
  const StatusOr<StagedLog*> log = log_of(line.topic, line.partition);
  if (!contents_.pulsar_line) contents_.pulsar_line = line_number_;
  return log.ok() ? (*log)->add(line) : log.status();
}

Status Parser::add(SubscriptionLine line) {
  const StatusOr<StagedLog*> log = log_of(line.topic, line.partition);
  if (!contents_.pulsar_line) contents_.pulsar_line = line_number_;
  return log.ok() ? (*log)->add(Numbered<SubscriptionLine>{line_number_, std::move(line)}) : log.status();
}

}  // namespace wt::cluster::dump
