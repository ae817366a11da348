#include "harness/core/diagnosis/mismatches.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "harness/core/diagnosis/log_facts.h"
#include "sim/cluster/commands/record_schema.h"
#include "sim/cluster/topic_names.h"
#include "sim/controller/names.h"
#include "sim/formats/records/record.h"
#include "sim/formats/text/nearest_name.h"
#include "sim/kafka/server/topic_aliases.h"

namespace wt::harness::diagnosis {
namespace {

// Returns nothing unless every log is open.
std::optional<bool> is_empty_topic(cluster::Cluster& cluster, const controller::TopicState& topic) {
  for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
    const broker::Partition* const log = leader_log(cluster, topic, number);
    if (log == nullptr) return std::nullopt;
    if (log->log_end_offset() > log->log_start_offset()) return false;
  }
  return true;
}

std::string digits_in_name(std::string name) {
  std::erase_if(name, [](char letter) { return letter < '0' || letter > '9'; });
  return name;
}

// A word ends at a separator, or where camel case begins the next.
std::vector<std::string> words_in_name(const std::string& name) {
  std::vector<std::string> words(1);
  bool follows_lower = false;
  for (const char letter : name) {
    const auto code = static_cast<unsigned char>(letter);
    const bool separates = letter == '-' || letter == '_' || letter == '.';
    if (separates || (follows_lower && absl::ascii_isupper(code))) words.emplace_back();
    if (!separates) words.back() += absl::ascii_tolower(code);
    follows_lower = absl::ascii_islower(code);
  }
  return words;
}

// Numbered topics and those with a suffix such as -dlq differ on purpose.
bool are_similar_topics(const std::string& one, const std::string& other) {
  if (std::ranges::count(kafka::spellings_of(one), other) +
          std::ranges::count(kafka::spellings_of(other), one) >
      0)
    return true;
  const auto first = controller::parse_topic_name(one);
  const auto second = controller::parse_topic_name(other);
  if (!first || !second || std::abs(std::ssize(first->local) - std::ssize(second->local)) > 1 ||
      digits_in_name(first->local) != digits_in_name(second->local))
    return false;
  // So do siblings such as sales-east and sales-west, which only their common words make look alike.
  std::vector<std::string> words = words_in_name(first->local);
  std::vector<std::string> other_words = words_in_name(second->local);
  if (words == other_words) return true;
  std::erase_if(words, [&other_words](const std::string& word) { return std::erase(other_words, word) > 0; });
  NearestName nearest(absl::StrJoin(words, ""));
  nearest.offer(absl::StrJoin(other_words, ""));
  return !nearest.hint().empty();
}

std::vector<formats::Entry> sample_entries(const broker::Partition& log, std::int64_t from, std::int64_t to,
                                           bool by_ordinal) {
  constexpr int kMostEntries = 100;
  constexpr std::size_t kMostSampled_bytes = std::size_t{1} << 20U;
  from = std::max(from, by_ordinal ? log.ordinals().start : log.log_start_offset());
  std::vector<formats::Entry> entries;
  std::size_t size_bytes = 0;
  for (int count = 0; from < to; ++count) {
    if (count == kMostEntries || size_bytes > kMostSampled_bytes) to = from + 1;
    const std::optional<formats::Entry> entry = cached_entry(log, to - 1, by_ordinal);
    if (!entry) break;
    to = std::min(to - 1, by_ordinal ? entry->header.base_ordinal : entry->header.base_offset);
    size_bytes += entry->payload.size();
    if (!entry->header.control && !log.transactions().is_aborted(entry->header)) entries.push_back(*entry);
  }
  return entries;
}

// Whether one of the entry's first values passes the test.
bool has_value_that(const formats::Entry& entry,
                    absl::FunctionRef<bool(std::span<const std::uint8_t>)> test) {
  constexpr std::size_t kMostContent_bytes = std::size_t{16} << 20U;
  constexpr int kMostRecords = 16;
  const Slice batch = flatten(formats::project_kafka(entry));
  const auto header = formats::parse_batch_header(batch.bytes());
  if (!header.ok()) return false;
  const auto content = formats::BatchRecords::open(batch, *header, kMostContent_bytes);
  if (!content.ok()) return false;
  formats::RecordReader reader(*header, content->bytes());
  formats::RecordView record;
  for (int count = 0; count < kMostRecords && reader.next(record); ++count) {
    if (record.value && test(*record.value)) return true;
  }
  return false;
}

bool is_json_object(std::span<const std::uint8_t> value) {
  return !value.empty() && value.front() == '{' &&
         cluster::parse_object(std::string(value.begin(), value.end())).ok();
}

// Returns the first id of the registry with which a value of the entry begins.
std::optional<std::int32_t> id_before_value(cluster::commands::RecordCodecs& codecs, const std::string& topic,
                                            const formats::Entry& entry) {
  codecs.stop_decoding();
  std::optional<std::int32_t> id;
  has_value_that(entry, [&](std::span<const std::uint8_t> value) {
    formats::RecordView without_headers;
    without_headers.value = value;
    if (const auto schema = codecs.decode(topic, without_headers).value.schema) id = schema->id;
    return id.has_value();
  });
  return id;
}

std::string value_subject_of(cluster::Cluster& cluster, const std::string& topic) {
  const auto& subjects = cluster.registry_subjects();
  const std::string subject = cluster::subject_of_topic(cluster, subjects, topic, "value");
  return subjects.latest(subject) != 0 ? subject : "";
}

}  // namespace

void examine_similar_topics(cluster::Cluster& cluster, const Audience& audience, const Patience& patience,
                            Findings& found) {
  constexpr std::size_t kMostCompared = 100;
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr || audience.waiting.empty()) return;
  std::vector<std::string> unread;
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (unread.size() < kMostCompared && !controller::is_internal_topic(topic.name) &&
        !audience.read.contains(topic.name) && !is_empty_topic(cluster, topic).value_or(true))
      unread.push_back(topic.name);
  });
  for (const auto& [name, waiter] : audience.waiting) {
    const controller::TopicState* const topic = image->topic(name);
    if (topic == nullptr || cluster.kernel().now() - waiter.since_ns < patience.progress_ns ||
        !is_empty_topic(cluster, *topic).value_or(false))
      continue;
    const auto similar = std::ranges::find_if(
        unread, [topic](const std::string& one) { return are_similar_topics(topic->name, one); });
    if (similar == unread.end()) continue;
    found.add(name, {Trouble::Kind::silent,
                     absl::StrCat(waiter.who, " waits on the empty topic ", name,
                                  ", while the similar topic ", *similar, " has records."),
                     {},
                     waiter.since_ns,
                     kAdvice});
  }
}

std::string registry_data_for_pulsar(cluster::Cluster& cluster, const broker::Partition& log,
                                     std::int64_t from, std::int64_t to, const std::string& type) {
  cluster::commands::RecordCodecs codecs(cluster);
  for (const formats::Entry& entry : sample_entries(log, from, to, true)) {
    const auto written = codecs.schema_of_entry(log.identity().topic, entry);
    if (written != nullptr && written->schema.type != "EXTERNAL") continue;
    if (type != "JSON" && has_value_that(entry, is_json_object))
      return absl::StrCat("cannot decode the records of ", log.identity().name(),
                          " with its Pulsar schema of the type ", type, ": they are JSON text");
    if (const std::optional<std::int32_t> id = id_before_value(codecs, log.identity().topic, entry))
      return absl::StrCat("cannot decode the records of ", log.identity().name(),
                          " with its Pulsar schema of the type ", type, ": they begin with the id ", *id,
                          " of the Kafka schema registry, which needs the type EXTERNAL");
  }
  return "";
}

std::string pulsar_data_for_registry(cluster::Cluster& cluster, const broker::Partition& log,
                                     std::int64_t from, std::int64_t to, bool explains_failure) {
  if (!cluster.options().registry || !cluster.options().pulsar) return "";
  const std::string& topic = log.identity().topic;
  const std::string subject = value_subject_of(cluster, topic);
  if (subject.empty() && !explains_failure) return "";
  cluster::commands::RecordCodecs codecs(cluster);
  for (const formats::Entry& entry : sample_entries(log, from, to, false)) {
    const auto written = codecs.schema_of_entry(topic, entry);
    if (written == nullptr) continue;
    const std::string& type = written->schema.type;
    const bool is_external = type == "EXTERNAL" || !written->ids.value.empty();
    // Kafka consumers commonly read all other types without a registry.
    if (!is_external && subject.empty() && type != "AVRO") continue;
    if (is_external && (written->ids.value.empty() || id_before_value(codecs, topic, entry))) continue;
    return absl::StrCat(
        "has read offset ", entry.header.base_offset, " of ", log.identity().name(),
        ", which a deserializer for the ", subject.empty() ? "Kafka schema registry" : "subject " + subject,
        " cannot decode: ",
        is_external ? "its schema id is only in the Pulsar metadata, which Kafka clients do not get"
                    : "it was written with a Pulsar schema of the type " + type + ", so it has no schema id");
  }
  return "";
}

}  // namespace wt::harness::diagnosis
