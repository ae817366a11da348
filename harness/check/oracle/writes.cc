#include "harness/check/oracle/writes.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/check/oracle/parts.h"

namespace wt::harness::oracle {
namespace {

using WordPlace = DrawnWords::value_type;

// A short word may occur in an output by chance, and several records may share a time.
std::map<WordPlace, std::string> distinctive_words(const Writes& writes) {
  constexpr std::size_t kShortest_bytes = 8;
  std::map<WordPlace, std::string> words;
  for (const auto& [topic, records] : writes.by_test) {
    // A broker crash can make the test's producer write a record twice.
    std::set<std::pair<std::optional<std::string>, std::optional<std::string>>> seen;
    for (const WrittenRecord* record : records) {
      if (!seen.emplace(record->key, record->value).second) continue;
      std::size_t index = 0;
      for (const Part& leaf : leaves_of(*record)) {
        for (const std::string_view word : words_of(leaf.text)) {
          ++index;
          if (word.size() >= kShortest_bytes && !seconds_into_run(word, *writes.history))
            words[{topic, seen.size(), index}] = word;
        }
      }
    }
  }
  return words;
}

}  // namespace

std::vector<RecordPosition> order_of_input(const History& history, const Roles& roles) {
  Sides sides(roles, history);
  std::vector<RecordPosition> order;
  for (const Delivery& delivery : history.deliveries) {
    if (sides.is_service(history.requests[delivery.request], delivery.at.topic))
      order.push_back({delivery.at.topic, delivery.at.partition});
  }
  order.erase(std::unique(order.begin(), order.end()), order.end());
  return order;
}

Writes::Writes(const History& run, const Roles& roles) : history(&run) {
  Sides sides(roles, run);
  // A Pulsar message does not name its SEND.
  std::set<std::string> sent_to;
  for (const ClientRequest& request : run.requests) {
    if (request.pulsar && request.writes() && !request.topics.empty() &&
        sides.of(request, request.topics.front()) != Side::test)
      sent_to.insert(request.topics.front());
  }
  for (const WrittenRecord& record : run.loaded) by_test[record.at.topic].push_back(&record);
  for (const WrittenRecord& record : run.records) {
    const std::string& topic = record.at.topic;
    if (record.state != WriteState::committed || topic.starts_with("__")) continue;
    const bool is_output = record.request ? sides.of(run.requests[*record.request], topic) != Side::test
                                          : sent_to.contains(topic);
    (is_output ? by_service : by_test)[topic].push_back(&record);
  }
}

const Records& Writes::of_service(const std::string& topic) const {
  static const Records kNone;
  const auto found = by_service.find(topic);
  return found == by_service.end() ? kNone : found->second;
}

std::size_t Writes::count_of_test(const std::string& topic) const {
  return by_test.contains(topic) ? by_test.at(topic).size() : 0;
}

void Writes::name(const DrawnWords& drawn) {
  if (drawn.empty()) return;
  for (const auto& [place, word] : distinctive_words(*this)) {
    const auto& [topic, record, index] = place;
    if (drawn.contains(place))
      names.try_emplace(word, absl::StrCat("input-", topic, "-", record, "-", index));
  }
}

BaselineWrites::BaselineWrites(const std::vector<const History*>& histories, std::size_t variant_count,
                               bool has_idle_run, const Roles& roles)
    : variants(variant_count), ends_with_idle_run(has_idle_run) {
  for (const History* history : histories) runs.emplace_back(*history, roles);
  const std::map<WordPlace, std::string> usual = distinctive_words(runs.front());
  std::map<std::vector<RecordPosition>, std::vector<std::size_t>> by_order;
  for (std::size_t i = 0; i < variants; ++i) {
    comparable.push_back(i);
    by_order[order_of_input(*histories[i], roles)].push_back(i);
    if (i == 0) continue;
    for (const auto& [place, word] : distinctive_words(runs[i])) {
      if (usual.contains(place) && usual.at(place) != word) drawn.insert(place);
    }
  }
  for (Writes& run : runs) run.name(drawn);
  for (const auto& [order, alike] : by_order) {
    if (alike.size() < std::min<std::size_t>(2, variants)) continue;
    comparable = alike;
    have_one_order = true;
  }
}

}  // namespace wt::harness::oracle
