#include "harness/explore/lineage.h"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/match.h>

#include <algorithm>
#include <utility>

namespace wt::harness::explore {

Words words_of(const WrittenRecord& record) {
  Words words;
  std::string word;
  int depth = 0;
  for (const char c : record.readable_value() + " ") {
    const auto byte = static_cast<unsigned char>(c);
    if (absl::ascii_isalnum(byte) || !absl::ascii_isascii(byte) || c == '-' || c == '_' || c == '.') {
      word += c;
      continue;
    }
    if (!word.empty() && depth > 0) words.listed.insert(word);
    if (!word.empty()) words.all.insert(std::exchange(word, ""));
    depth += c == '[' ? 1 : c == ']' ? -1 : 0;
  }
  return words;
}

Lineage::Lineage(const History& history, const std::set<std::string>& inputs,
                 const std::set<std::string>& internal) {
  const auto mark = [](Marks& marks, const std::string& text, const WrittenRecord& input) {
    const WrittenRecord*& owner = marks.try_emplace(absl::AsciiStrToLower(text), &input).first->second;
    if (owner != &input) owner = nullptr;
  };
  for (const auto* records : {&history.loaded, &history.records}) {
    for (const WrittenRecord& record : *records) {
      if (record.state != WriteState::committed || !inputs.contains(record.at.topic)) continue;
      stages_[record.at] = {&record, &record};
      if (record.key) mark(keys_, *record.key, record);
      for (const std::string& word : words_of(record).all) mark(words_, word, record);
    }
  }
  for (const WrittenRecord& record : history.records) {
    if (internal.contains(record.at.topic)) stages_[record.at] = {&record, source_of(record)};
  }
}

const WrittenRecord* Lineage::source_of(const WrittenRecord& record) const {
  const auto owner = [](const Marks& marks, const std::string& text) {
    const auto found = marks.find(absl::AsciiStrToLower(text));
    return found == marks.end() ? nullptr : found->second;
  };
  if (const WrittenRecord* const input = record.key ? owner(keys_, *record.key) : nullptr) return input;
  std::set<std::string> words = words_of(record).all;
  if (record.key) words.insert(*record.key);
  // A short word, such as a count, is more likely to be equal by chance.
  std::map<const WrittenRecord*, std::size_t> scores;
  for (const std::string& word : words) {
    scores[owner(keys_, word)] += 2 * word.size();
    scores[owner(words_, word)] += word.size();
  }
  scores.erase(nullptr);
  const WrittenRecord* best = nullptr;
  std::size_t highest = 0;
  for (const auto& [input, score] : scores) {
    if (score >= highest) best = score > highest ? input : nullptr;
    highest = std::max(highest, score);
  }
  return best;
}

const WrittenRecord* Lineage::counterpart_of(const WrittenRecord& input) const {
  const WrittenRecord* const alike = source_of(input);
  return alike != nullptr ? alike : input_at(input.at);
}

bool Lineage::carries(const WrittenRecord& record, const WrittenRecord& original) const {
  constexpr std::size_t kUnmistakable_bytes = 8;
  if (record.key && record.key != original.key && keys_.contains(absl::AsciiStrToLower(*record.key)))
    return false;
  if (record.value == original.value) return true;
  if (!record.value || !original.value) return false;
  if (original.value->size() >= kUnmistakable_bytes &&
      absl::StrContains(*record.value, absl::Base64Escape(*original.value)))
    return true;
  const std::set<std::string> wanted = words_of(original).all;
  return !wanted.empty() && std::ranges::includes(words_of(record).all, wanted);
}

Records Lineage::inputs_carried_by(const WrittenRecord& record) const {
  Records inputs;
  for (const auto& [position, stage] : stages_) {
    if (position.topic != record.at.topic && carries(record, *stage.record))
      inputs.push_back(stage.input != nullptr ? stage.input : stage.record);
  }
  const WrittenRecord* const source = source_of(record);
  return std::ranges::count(inputs, source) > 0 ? Records{source} : inputs;
}

const WrittenRecord* Lineage::input_at(const RecordPosition& position) const {
  const auto found = stages_.find(position);
  return found == stages_.end() ? nullptr : found->second.input;
}

}  // namespace wt::harness::explore
