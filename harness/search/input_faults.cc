#include "harness/search/input_faults.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "harness/search/virtual_runner.h"

namespace wt::harness::search {
namespace {

struct ReadRecord {
  const WrittenRecord* record;
  TimeNs time_ns;
};

bool is_read_only_by(const History& history, const std::string& topic,
                     const std::function<bool(const ClientRequest&)>& is_reader) {
  return std::ranges::all_of(history.deliveries, [&](const Delivery& one) {
    return one.at.topic != topic || is_reader(history.requests[one.request]);
  });
}

// A Pulsar delivery names an entry, which does not tell the records in it.
std::vector<ReadRecord> records_of_pulsar(const History& history, const std::string& topic) {
  std::map<std::int32_t, TimeNs> first_times_ns;
  for (const Delivery& delivery : history.deliveries) {
    if (delivery.at.topic == topic) first_times_ns.try_emplace(delivery.at.partition, delivery.time_ns);
  }
  std::vector<ReadRecord> records;
  for (const WrittenRecord& record : history.loaded) {
    if (record.at.topic == topic && first_times_ns.contains(record.at.partition))
      records.push_back({&record, first_times_ns[record.at.partition]});
  }
  std::ranges::stable_sort(records, {}, &ReadRecord::time_ns);
  return records;
}

// A loaded position, such as a committed offset, would point to another record among the transactions.
bool can_be_transactional(const Baseline& baseline, const std::string& topic) {
  const History& history = baseline.first();
  std::map<std::int32_t, std::int64_t> first_offsets;
  for (const Delivery& delivery : history.deliveries) {
    if (delivery.at.topic == topic) first_offsets.try_emplace(delivery.at.partition, delivery.at.offset);
  }
  return std::ranges::all_of(first_offsets, [](const auto& one) { return one.second == 0; }) &&
         flowing_topics(baseline).contains(topic) &&
         is_read_only_by(history, topic, [](const ClientRequest& one) {
           return one.api == "Fetch" && !one.read_uncommitted;
         });
}

// Returns the records that a fault of this kind can strike, in the order of their first deliveries. Only a
// later record shows that a service has got past an unreadable one. Only the last one can move without a
// reordering.
std::vector<ReadRecord> struck_records(const Baseline& baseline, Kind kind, const std::string& topic) {
  const History& history = baseline.first();
  std::map<RecordPosition, const WrittenRecord*> unread;
  for (const WrittenRecord& record : history.loaded) {
    if (record.at.topic == topic) unread[record.at] = &record;
  }
  std::vector<ReadRecord> records;
  for (const Delivery& delivery : history.deliveries) {
    const auto record =
        history.requests[delivery.request].api == "Fetch" ? unread.find(delivery.at) : unread.end();
    if (record == unread.end()) continue;
    records.push_back({record->second, delivery.time_ns});
    unread.erase(record);
  }
  const bool is_for_pulsar = is_read_only_by(history, topic, &ClientRequest::pulsar);
  if (is_for_pulsar) records = records_of_pulsar(history, topic);
  std::map<std::int32_t, std::int64_t> last_offsets;
  for (const ReadRecord& one : records) last_offsets[one.record->at.partition] = one.record->at.offset;
  // A Pulsar topic with one partition may be of the kind that cannot grow.
  if (kind == Kind::added_partition && is_for_pulsar && last_offsets.upper_bound(0) == last_offsets.end())
    return {};
  if (kind == Kind::unreadable_record)
    std::erase_if(records, [&last_offsets](const ReadRecord& one) {
      return one.record->at.offset == last_offsets[one.record->at.partition];
    });
  if (kind == Kind::added_partition && !records.empty()) return {records.back()};
  return records;
}

}  // namespace

void add_input_steps(const VirtualBaseline& baseline, bool has_input_file, const Settings& settings,
                     Catalogue& catalogue) {
  for (const Kind kind : {Kind::repeated_record, Kind::unreadable_record, Kind::added_partition}) {
    catalogue.obstacles[kind] =
        kind == Kind::unreadable_record ? "no consumer reads two loaded records from one partition"
        : kind == Kind::added_partition ? "no consumer reads a loaded topic that can grow"
                                        : "no consumer reads a loaded record";
    for (const std::string& topic : has_input_file ? streamed_topics(baseline) : std::set<std::string>()) {
      Step step{faults::input_fault(kind, topic)};
      for (const ReadRecord& one : struck_records(baseline, kind, topic))
        step.occurrences.push_back({one.time_ns});
      if (step.occurrences.empty()) continue;
      if (!settings.has_input_faults) step.occurrences.clear();
      catalogue.steps.push_back(std::move(step));
    }
  }
  for (const std::string& topic : has_input_file ? streamed_topics(baseline) : std::set<std::string>()) {
    const std::vector<ReadRecord> records = struck_records(baseline, Kind::unreadable_record, topic);
    // The offsets of a transactional log follow from all its records, so these cannot come in stages.
    if (!records.empty() && !baseline.late_topics.contains(topic) && can_be_transactional(baseline, topic))
      catalogue.steps.push_back(
          {faults::input_fault(Kind::transactional_input, topic), {{records.front().time_ns}}});
  }
}

std::vector<InputChange> input_changes(const Baseline& baseline, const Trial& trial) {
  std::vector<InputChange> changes;
  for (const Fault& fault : trial.faults) {
    if (fault.subject() != faults::Subject::input) continue;
    const std::vector<ReadRecord> records = struck_records(baseline, fault.kind, fault.site.topic);
    if (fault.nth <= records.size())
      changes.push_back({fault, *records[fault.nth - 1].record,
                         is_read_only_by(baseline.first(), fault.site.topic, &ClientRequest::pulsar)});
  }
  return changes;
}

void take_copies_for_redeliveries(const Baseline& baseline, History& history) {
  std::set<RecordPosition> usual;
  for (const WrittenRecord& record : baseline.first().loaded) usual.insert(record.at);
  std::map<RecordPosition, RecordPosition> originals;
  for (const WrittenRecord& copy : history.loaded) {
    if (usual.contains(copy.at)) continue;
    for (const WrittenRecord& record : baseline.first().loaded) {
      if (record.at.topic == copy.at.topic && record.at.partition == copy.at.partition &&
          record.key == copy.key && record.value == copy.value)
        originals[copy.at] = record.at;
    }
  }
  std::erase_if(history.loaded,
                [&originals](const WrittenRecord& one) { return originals.contains(one.at); });
  std::set<RecordPosition> entries;
  for (const Delivery& delivery : baseline.first().deliveries) entries.insert(delivery.at);
  for (Delivery& delivery : history.deliveries) {
    RecordPosition& at = delivery.at;
    if (!history.requests[delivery.request].pulsar) {
      if (originals.contains(at)) at = originals.at(at);
      continue;
    }
    // Nothing tells which entry has the original, so the first one of its partition stands for it.
    const RecordPosition start{at.topic, at.partition, 0};
    const auto is_of_partition = [&at](const RecordPosition& one) {
      return one.topic == at.topic && one.partition == at.partition;
    };
    const auto copy = originals.lower_bound(start);
    const auto first = entries.lower_bound(start);
    if (!entries.contains(at) && copy != originals.end() && is_of_partition(copy->first) &&
        first != entries.end() && is_of_partition(*first))
      at = *first;
  }
}

void drop_aborted_deliveries(History& history) {
  std::set<std::string> topics;
  std::set<RecordPosition> stored;
  for (const WrittenRecord& record : history.loaded) topics.insert(record.at.topic);
  for (const auto* records : {&history.loaded, &history.records}) {
    for (const WrittenRecord& record : *records) stored.insert(record.at);
  }
  std::erase_if(history.deliveries, [&](const Delivery& one) {
    return history.requests[one.request].api == "Fetch" && topics.contains(one.at.topic) &&
           !stored.contains(one.at);
  });
}

}  // namespace wt::harness::search
