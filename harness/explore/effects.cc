#include "harness/explore/effects.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

#include <algorithm>
#include <array>

namespace wt::harness::explore {
namespace {

class Accounting {
 public:
  Accounting(const Baseline& baseline, const History& history)
      : baseline_(baseline),
        history_(history),
        lineage_(history, baseline.first_inputs, baseline.internal_inputs) {
    for (const auto& [topic, expected] : baseline.outputs)
      differences_[topic] = compare_output(expected, committed_records(history, topic));
    for (const WrittenRecord& record : history.records) {
      if (record.state == WriteState::committed && is_new_destination(record.at.topic))
        differences_[record.at.topic].unknown.push_back(&record);
    }
    find_dead_letters();
    find_redeliveries();
  }

  Effects settle(const std::optional<CheckOutput>& check) {
    Effects effects;
    for (const auto& [topic, expected] : baseline_.outputs) {
      Difference& difference = differences_.at(topic);
      TopicEffects& account = effects.topics[topic];
      account.copies = difference.extra;
      account.first_copy = difference.first_extra;
      if (expected.is_detour) difference = {};
      // A record that takes a detour is overtaken by design.
      if (!has_detour(expected)) account.first_early = difference.first_early;
      place_missing(topic, expected, account);
    }
    for (const auto& [topic, difference] : differences_) place_unknown(topic, effects.topics[topic]);
    if (check && baseline_.check) effects.check_diverted_to = destination_of_lines(*check);
    return effects;
  }

 private:
  struct DeadLetter {
    const WrittenRecord* record = nullptr;
    Records inputs;
    bool is_explained = false;
  };

  // A retry topic that is empty without faults is no destination, because the service reads it.
  bool is_new_destination(const std::string& topic) const {
    if (topic.starts_with("__") || (baseline_.inputs.contains(topic) && !names_dead_letters(topic)))
      return false;
    const auto usual = baseline_.record_counts.find(topic);
    return usual == baseline_.record_counts.end() ? !baseline_.has_unmatched_topic : usual->second == 0;
  }

  bool has_detour(const ExpectedOutput& expected) const {
    return std::ranges::any_of(expected.upstream, [this](const std::string& topic) {
      const auto output = baseline_.outputs.find(topic);
      if (output != baseline_.outputs.end()) return output->second.is_detour && !output->second.one_per_input;
      return baseline_.internal_inputs.contains(topic) && !committed_records(history_, topic).empty();
    });
  }

  // In an ordinary output, the copy of an input is a wrong decision, such as a rejection for an approval.
  void find_dead_letters() {
    for (const auto& [topic, difference] : differences_) {
      if (baseline_.outputs.contains(topic) && !names_dead_letters(topic)) continue;
      for (const WrittenRecord* record : difference.unknown) {
        DeadLetter& letter = dead_letters_.emplace_back();
        letter.record = record;
        letter.inputs = lineage_.inputs_carried_by(*record);
        letter.is_explained = !letter.inputs.empty();
      }
    }
  }

  void find_redeliveries() {
    std::set<RecordPosition> seen;
    for (const Delivery& delivery : history_.deliveries) {
      const ClientRequest& request = history_.requests[delivery.request];
      if (!baseline_.roles.resembles_service(request, delivery.at.topic)) continue;
      // Pulsar delivers entries, whose numbers do not tell the messages in them.
      const WrittenRecord* const input = request.pulsar ? nullptr : lineage_.input_at(delivery.at);
      if (!seen.insert(delivery.at).second) redelivered_.insert(input);
    }
  }

  const WrittenRecord* input_of(const MissingRecord& missing) const {
    const bool is_known = missing.expected != nullptr && missing.expected->source;
    return is_known ? lineage_.counterpart_of(*missing.expected->source) : nullptr;
  }

  // `served` has the inputs with an effect in the topic, or with a dead letter in its place.
  const DeadLetter* claim_dead_letter(const std::string& topic, const MissingRecord& missing,
                                      std::set<const WrittenRecord*>& served) {
    const WrittenRecord* const input = input_of(missing);
    const RecordIdentity& identity = baseline_.outputs.at(topic).identity;
    for (DeadLetter& letter : dead_letters_) {
      if (letter.record->at.topic == topic) continue;
      for (const WrittenRecord* carried : letter.inputs) {
        if (input != nullptr ? carried != input : !served.insert(carried).second) continue;
        letter.inputs = {carried};
        return &letter;
      }
      if (missing.expected == nullptr) continue;
      const WrittenRecord& example = missing.expected->example;
      const bool is_output_itself =
          lineage_.carries(*letter.record, example) ||
          (identity.has_stable_value() && identity.of(*letter.record) == identity.of(example));
      if (!is_output_itself || !served.insert(letter.record).second) continue;
      letter.is_explained = true;
      if (input != nullptr) letter.inputs = {input};
      return &letter;
    }
    return nullptr;
  }

  void place_missing(const std::string& topic, const ExpectedOutput& expected, TopicEffects& account) {
    Difference& difference = differences_.at(topic);
    if (difference.missing.empty()) return;
    std::set<const WrittenRecord*> served;
    for (const WrittenRecord* record : committed_records(history_, topic))
      served.insert(lineage_.source_of(*record));
    std::multimap<const WrittenRecord*, const WrittenRecord*> substitutes;
    for (const WrittenRecord* record : difference.unknown)
      substitutes.emplace(expected.is_traced ? lineage_.source_of(*record) : nullptr, record);
    for (const MissingRecord& missing : difference.missing) {
      const auto [substitute, end] =
          substitutes.equal_range(expected.is_traced ? input_of(missing) : nullptr);
      if (substitute != end) {
        account.wrong.push_back(expected.identity.quote(*substitute->second) + " in place of " +
                                missing.quote);
        std::erase(difference.unknown, substitute->second);
        substitutes.erase(substitute);
      } else if (const DeadLetter* const letter = claim_dead_letter(topic, missing, served)) {
        account.diverted.push_back(missing.quote + ", which went to " + letter->record->at.topic);
      } else {
        account.missing.push_back(missing.quote);
      }
    }
  }

  // A send that has timed out may have arrived, so its dead letter can be a second copy of an output.
  bool is_dead_letter(const WrittenRecord* record) const {
    const auto letter = std::ranges::find(dead_letters_, record, &DeadLetter::record);
    if (letter == dead_letters_.end()) return false;
    return letter->is_explained || std::ranges::any_of(history_.records, [&](const WrittenRecord& other) {
             return other.at.topic != record->at.topic && baseline_.outputs.contains(other.at.topic) &&
                    lineage_.carries(*record, other);
           });
  }

  void place_unknown(const std::string& topic, TopicEffects& account) const {
    const auto output = baseline_.outputs.find(topic);
    for (const WrittenRecord* record : differences_.at(topic).unknown) {
      if (is_dead_letter(record)) continue;
      const bool is_output = output != baseline_.outputs.end();
      const WrittenRecord* const source = lineage_.source_of(*record);
      const bool is_traced = is_output ? output->second.is_traced : source != nullptr;
      // The last record of an aggregate's key is its result, however the service came to write it.
      const bool repeats =
          !(is_output && output->second.is_aggregate) &&
          (is_traced ? source != nullptr && (redelivered_.contains(source) || redelivered_.contains(nullptr))
                     : account.repeated.size() < redelivered_.size());
      (repeats ? account.repeated : account.wrong)
          .push_back(RecordIdentity({record}, {record}).quote(*record));
    }
  }

  std::string destination_of_lines(const CheckOutput& check) const {
    std::string destination;
    for (const std::string& difference : differing_lines(*baseline_.check, check)) {
      WrittenRecord line;
      line.value = difference.substr(2);
      const auto letter =
          std::ranges::find_if(dead_letters_, [input = lineage_.source_of(line)](const DeadLetter& one) {
            return std::ranges::count(one.inputs, input) > 0;
          });
      if (!difference.starts_with('-') || difference.starts_with("- (and ") || letter == dead_letters_.end())
        return "";
      destination = letter->record->at.topic;
    }
    return destination;
  }

  const Baseline& baseline_;
  const History& history_;
  const Lineage lineage_;
  std::map<std::string, Difference> differences_;
  std::vector<DeadLetter> dead_letters_;
  std::multiset<const WrittenRecord*> redelivered_;  // It has null for an input that is not known.
};

}  // namespace

Effects follow_inputs(const Baseline& baseline, const History& history,
                      const std::optional<CheckOutput>& check) {
  return Accounting(baseline, history).settle(check);
}

bool names_dead_letters(const std::string& topic) {
  return std::ranges::any_of(
      std::array{"dead", "dlq", "dlt"},
      [lower = absl::AsciiStrToLower(topic)](const char* word) { return absl::StrContains(lower, word); });
}

}  // namespace wt::harness::explore
