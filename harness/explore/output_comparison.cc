#include "harness/explore/output_comparison.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <utility>

namespace wt::harness::explore {
namespace {

using Identities = std::vector<std::string>;
using Partition = std::pair<std::string, std::int32_t>;

// --- order ---

// The first occurrences of the identities under each key. A key that spans partitions has no order.
std::map<std::string, Identities> orders_by_key(const Records& records, const RecordIdentity& identity) {
  std::map<std::string, Identities> orders;
  std::map<std::string, std::set<std::int32_t>> partitions;
  std::set<std::string> seen;
  for (const WrittenRecord* record : records) {
    if (record->key && !identity.has_stable_key()) continue;
    const std::string key = record->key.value_or("");
    partitions[key].insert(record->at.partition);
    const auto [first, is_new] = seen.insert(identity.of(*record));
    if (is_new) orders[key].push_back(*first);
  }
  std::erase_if(orders, [&](const auto& order) { return partitions[order.first].size() > 1; });
  return orders;
}

// Returns the first member of the sequence that the order has ahead of an earlier member.
std::optional<std::string> first_out_of_order(const Identities& sequence, const Identities& order) {
  std::map<std::string, std::size_t> ranks;
  for (const std::string& identity : sequence) ranks.emplace(identity, ranks.size());
  std::size_t highest = 0;
  for (const std::string& identity : order) {
    const auto rank = ranks.find(identity);
    if (rank == ranks.end()) continue;
    if (rank->second < highest) return sequence[highest];
    highest = rank->second;
  }
  return std::nullopt;
}

// Traces an output record back to its input partition, by a key or by words that only that partition has.
class Provenance {
 public:
  Provenance(const History& history, const std::set<std::string>& inputs) {
    for (const Delivery& delivery : history.deliveries) {
      if (!inputs.contains(delivery.at.topic)) continue;
      partitions_.emplace(delivery.at.topic, delivery.at.partition);
      unordered_ = unordered_ || history.requests[delivery.request].unordered;
      if (delivery.key) by_key_[*delivery.key].emplace(delivery.at.topic, delivery.at.partition);
    }
    for (const WrittenRecord& record : history.records) {
      if (partitions_.size() < 2 || !inputs.contains(record.at.topic)) continue;
      for (const std::string& word : words_of(record).all)
        by_word_[absl::AsciiStrToLower(word)].emplace(record.at.topic, record.at.partition);
    }
  }

  // Returns nothing when the record's place among the others is not promised.
  std::optional<Partition> source_of(const WrittenRecord& record) const {
    if (unordered_) return std::nullopt;
    if (partitions_.size() < 2) return Partition();
    const auto keyed = record.key ? by_key_.find(*record.key) : by_key_.end();
    if (keyed != by_key_.end() && keyed->second.size() == 1) return *keyed->second.begin();
    std::set<Partition> sources;
    for (const std::string& word : words_of(record).all) {
      const auto found = by_word_.find(absl::AsciiStrToLower(word));
      if (found != by_word_.end() && found->second.size() == 1) sources.insert(*found->second.begin());
    }
    return sources.size() == 1 ? std::optional(*sources.begin()) : std::nullopt;
  }

 private:
  std::set<Partition> partitions_;
  std::map<std::string, std::set<Partition>> by_key_;
  std::map<std::string, std::set<Partition>> by_word_;
  bool unordered_ = false;
};

void learn_orders(const History& history, const Records& first, const Records& second,
                  ExpectedOutput& output) {
  const Provenance provenance(history, output.inputs);
  std::map<std::string, std::pair<Partition, int>> origins;  // the input partition and the writer's pid
  for (const WrittenRecord* record : first) {
    const int writer = record->request ? history.requests[*record->request].pid : 0;
    if (const std::optional<Partition> source = provenance.source_of(*record))
      origins.try_emplace(output.identity.of(*record), *source, writer);
  }
  const std::map<std::string, Identities> others = orders_by_key(second, output.identity);
  for (const auto& [key, order] : orders_by_key(first, output.identity)) {
    const auto other = others.find(key);
    if (other == others.end()) continue;
    if (other->second == order) output.orders[key] = order;
    std::map<std::pair<Partition, int>, Identities> sequences;
    for (const std::string& identity : order) {
      if (origins.contains(identity)) sequences[origins.at(identity)].push_back(identity);
    }
    for (const auto& [origin, sequence] : sequences) {
      if (!first_out_of_order(sequence, other->second)) output.sequences.emplace(key, sequence);
    }
  }
}

// --- grouping ---

void learn_items(const Records& first, const Records& second, ExpectedOutput& output) {
  std::set<std::string> stable;
  for (const WrittenRecord* record : second) stable.merge(words_of(*record).all);
  output.items_are_listed = std::none_of(first.begin(), first.end(), [](const WrittenRecord* record) {
    return words_of(*record).listed.empty();
  });
  std::map<std::string, std::vector<std::size_t>> holders;
  for (std::size_t index = 0; index < first.size(); ++index) {
    const Words words = words_of(*first[index]);
    for (const std::string& word : output.items_are_listed ? words.listed : words.all)
      holders[word].push_back(index);
  }
  std::set<std::size_t> covered;
  for (const auto& [word, indexes] : holders) {
    if (indexes.size() > 1 || !stable.contains(word)) continue;
    output.items[word] = indexes.front();
    covered.insert(indexes.front());
  }
  if (covered.size() < first.size()) output.items.clear();
}

// Returns nothing unless a record holds the items of several expected records, or only some of one's.
std::optional<Difference> compare_items(const ExpectedOutput& expected, const Records& records) {
  std::map<std::size_t, std::size_t> sizes;
  for (const auto& [item, index] : expected.items) ++sizes[index];
  std::map<std::string, std::size_t> absent = expected.items;
  Difference difference;
  bool regrouped = false;
  for (const WrittenRecord* record : records) {
    std::map<std::size_t, std::size_t> held;
    const Words words = words_of(*record);
    for (const std::string& word : expected.items_are_listed ? words.listed : words.all) {
      const auto item = expected.items.find(word);
      if (item == expected.items.end()) continue;
      ++held[item->second];
      if (absent.erase(word) == 0 && difference.extra++ == 0)
        difference.first_extra = "the item '" + word + "'";
    }
    if (held.empty()) difference.unknown.push_back(record);
    regrouped = regrouped || held.size() > 1 ||
                (held.size() == 1 && held.begin()->second < sizes.at(held.begin()->first));
    // Without a list, a record that stands for one input and has lost a word has a wrong value.
    const auto is_part = [&sizes](const auto& one) { return one.second < sizes.at(one.first); };
    if (!expected.items_are_listed && (expected.one_per_input || expected.is_traced) &&
        std::ranges::any_of(held, is_part))
      return std::nullopt;
  }
  // Outside a list, an absent word may be a count or a sum that has changed with the grouping.
  if (!regrouped || (!absent.empty() && !expected.items_are_listed)) return std::nullopt;
  for (const auto& [item, index] : absent) difference.missing.push_back({"the item '" + item + "'"});
  return difference;
}

// How often an aggregation publishes depends on time, so a key that ends with the right record is right.
void drop_superseded(const ExpectedOutput& expected, const Records& records, Difference& difference) {
  std::map<std::string, std::string> last;
  for (const WrittenRecord* record : records) last[record->key.value_or("")] = expected.identity.of(*record);
  const auto ends_right = [&](const WrittenRecord* record) {
    const auto order = record->key ? expected.orders.find(*record->key) : expected.orders.end();
    return order != expected.orders.end() && order->second.back() == last[order->first];
  };
  std::erase_if(difference.unknown, ends_right);
  std::erase_if(difference.missing,
                [&](const MissingRecord& one) { return ends_right(&one.expected->example); });
}

}  // namespace

Records committed_records(const History& history, const std::string& topic) {
  Records records;
  for (const WrittenRecord& record : history.records) {
    if (record.at.topic == topic && record.state == WriteState::committed) records.push_back(&record);
  }
  return records;
}

ExpectedOutput expect_output(const History& first, const History& second, const std::string& topic,
                             std::set<std::string> inputs, const Lineage& lineage) {
  const Records ones = committed_records(first, topic);
  const Records others = committed_records(second, topic);
  ExpectedOutput output;
  output.inputs = std::move(inputs);
  output.identity = RecordIdentity(ones, others);
  for (const WrittenRecord* record : ones) {
    ExpectedRecord& expected = output.records[output.identity.of(*record)];
    const WrittenRecord* const source = ++expected.count == 1 ? lineage.source_of(*record) : nullptr;
    expected.example = *record;
    expected.source = source == nullptr ? std::nullopt : std::optional(*source);
    output.transactional = output.transactional || record->transactional;
    output.idempotent = output.idempotent || record->idempotent;
  }
  output.is_traced =
      std::ranges::all_of(output.records, [](const auto& one) { return one.second.source.has_value(); });
  learn_orders(first, ones, others, output);
  learn_items(ones, others, output);
  return output;
}

Difference compare_output(const ExpectedOutput& expected, const Records& records) {
  if (std::optional<Difference> by_items = compare_items(expected, records)) return *std::move(by_items);
  Difference difference;
  std::map<std::string, std::int64_t> counts;
  for (const WrittenRecord* record : records) {
    const std::string identity = expected.identity.of(*record);
    ++counts[identity];
    if (!expected.records.contains(identity)) difference.unknown.push_back(record);
  }
  for (const auto& [identity, usual] : expected.records) {
    const std::int64_t surplus = counts[identity] - usual.count;
    if (surplus > 0 && difference.extra == 0) difference.first_extra = expected.identity.quote(usual.example);
    difference.extra += std::max<std::int64_t>(0, surplus);
    for (std::int64_t i = surplus; i < 0; ++i)
      difference.missing.push_back({expected.identity.quote(usual.example), &usual});
  }
  if (expected.is_aggregate) drop_superseded(expected, records, difference);
  std::map<std::string, Identities> orders = orders_by_key(records, expected.identity);
  for (const auto& [key, sequence] : expected.sequences) {
    const std::optional<std::string> early = first_out_of_order(sequence, orders[key]);
    if (early && difference.first_early.empty())
      difference.first_early = expected.identity.quote(expected.records.at(*early).example);
  }
  return difference;
}

}  // namespace wt::harness::explore
