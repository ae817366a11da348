#include "harness/timeline/mismatches.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "harness/timeline/log_facts.h"
#include "sim/cluster/commands/record_schema.h"
#include "sim/controller/names.h"
#include "sim/formats/records/record.h"
#include "sim/formats/text/nearest_name.h"
#include "sim/kafka/server/topic_aliases.h"

namespace wt::harness {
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
  NearestName nearest(first->local);
  nearest.offer(second->local);
  return !nearest.hint().empty();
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
    found.add({Trouble::Kind::silent,
               absl::StrCat(waiter.who, " waits on the empty topic ", name, ", while the similar topic ",
                            *similar, " has records."),
               {},
               waiter.since_ns,
               kAdvice});
  }
}

std::string registry_data_for_pulsar(cluster::Cluster& cluster, const broker::Partition& log,
                                     std::int64_t ordinal, const std::string& type) {
  constexpr std::size_t kMostContent_bytes = std::size_t{16} << 20U;
  const std::optional<formats::Entry> entry = cached_entry(log, ordinal, true);
  if (!entry || entry->header.control || entry->header.kind != formats::PayloadKind::kKafkaBatch) return "";
  const auto header = formats::parse_batch_header(entry->payload.bytes());
  if (!header.ok()) return "";
  const auto content = formats::BatchRecords::open(entry->payload, *header, kMostContent_bytes);
  formats::RecordView record;
  if (!content.ok() || !formats::RecordReader(*header, content->bytes()).next(record)) return "";
  // An id in a header leaves the value as Pulsar expects it.
  formats::RecordView bare;
  bare.value = record.value;
  cluster::commands::RecordCodecs codecs(cluster);
  codecs.stop_decoding();
  const auto schema = codecs.decode(log.identity().topic, bare).value.schema;
  if (!schema) return "";
  return absl::StrCat("cannot decode the records of ", log.identity().name(),
                      " with its Pulsar schema of the type ", type, ": they begin with the id ",
                      schema->id.value_or(0), " of the Kafka schema registry, which needs the type EXTERNAL");
}

std::string pulsar_data_for_registry(cluster::Cluster& cluster, const broker::Partition& log,
                                     std::int64_t offset) {
  const std::optional<formats::Entry> entry = cached_entry(log, offset, false);
  if (!entry || entry->header.kind != formats::PayloadKind::kPulsarEntry || !cluster.options().registry)
    return "";
  const std::string subject = log.identity().topic + "-value";
  if (cluster.registry_subjects().latest(subject) == 0) return "";
  const auto written = cluster::commands::RecordCodecs(cluster).schema_of_entry(log.identity().topic, *entry);
  if (written == nullptr || written->schema.registry != "pulsar" || written->schema.type == "EXTERNAL")
    return "";
  return absl::StrCat("has read offset ", offset, " of ", log.identity().name(),
                      ", which a deserializer for the subject ", subject,
                      " cannot decode: it was written with a Pulsar schema of the type ",
                      written->schema.type, ", so it has no schema id");
}

}  // namespace wt::harness
