#include "harness/replay/convert/links.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/check/oracle/parts.h"

namespace wt::harness::convert {
namespace {

using NamedParts = std::map<std::string, std::string>;
using PartPair = std::pair<std::string, std::string>;  // of the input and of the output

// Texts of different lengths agree at one of their ends, so a piece is counted from both.
void add_pieces(const std::string& name, const std::vector<std::string>& pieces, NamedParts& parts) {
  constexpr std::size_t kMostPieces = 32;
  for (std::size_t i = 0; i < std::min(pieces.size(), kMostPieces); ++i) {
    parts.emplace(absl::StrCat("word ", i + 1, " of ", name), pieces[i]);
    parts.emplace(absl::StrCat("word ", i + 1, " from the end of ", name), pieces[pieces.size() - 1 - i]);
  }
}

std::vector<std::string> letters_and_digits(std::string text) {
  constexpr unsigned char kFirstNotAscii = 128;
  std::ranges::replace_if(
      text, [](unsigned char letter) { return letter < kFirstNotAscii && !absl::ascii_isalnum(letter); },
      ' ');
  return absl::StrSplit(text, ' ', absl::SkipEmpty());
}

// The oracle's parts, and in texts its words, both whole ("eu-2") and in pieces ("order-7" and "invoice-7").
NamedParts named_parts_of(const traffic::WrittenRecord& record) {
  NamedParts parts;
  for (const oracle::Part& leaf : oracle::leaves_of(record)) {
    if (leaf.path == "partition" || leaf.type == oracle::Part::Type::nothing) continue;
    const bool is_binary = leaf.type == oracle::Part::Type::bytes;
    const std::string text = is_binary ? leaf.text : absl::AsciiStrToLower(leaf.text);
    if (!parts.emplace(leaf.path, text).second || leaf.type != oracle::Part::Type::text) continue;
    const std::vector<std::string_view> cut = oracle::words_of(text);
    std::vector<std::string> words;
    for (std::size_t i = 0; i < cut.size(); i += 2) {
      if (!cut[i].empty()) words.emplace_back(cut[i]);
    }
    if (words.size() > 1) add_pieces(leaf.path, words, parts);
    const std::vector<std::string> pieces = letters_and_digits(text);
    if (pieces != words) add_pieces("the letters and digits of " + leaf.path, pieces, parts);
  }
  return parts;
}

// For each text, the inputs that it identifies and the parts in which they have it.
using Identifiers = std::multimap<std::string, std::pair<std::string, std::size_t>>;

Identifiers identifiers_of(const RecordList& inputs) {
  std::map<std::string, std::map<std::string, std::size_t>> by_part;
  std::set<std::string> repeating;
  for (std::size_t input = 0; input < inputs.size(); ++input) {
    for (const auto& [part, text] : named_parts_of(*inputs[input])) {
      if (!by_part[part].emplace(text, input).second) repeating.insert(part);
    }
  }
  Identifiers identifiers;
  for (const auto& [part, texts] : by_part) {
    if (repeating.contains(part) || texts.size() < inputs.size()) continue;
    for (const auto& [text, input] : texts) identifiers.emplace(text, std::pair(part, input));
  }
  return identifiers;
}

std::size_t linked_inputs(const std::map<std::size_t, std::size_t>& input_of) {
  std::set<std::size_t> inputs;
  for (const auto& [output, input] : input_of) inputs.insert(input);
  return inputs.size();
}

}  // namespace

Links find_links(const RecordList& inputs, const RecordList& outputs) {
  const Identifiers identifiers = identifiers_of(inputs);
  if (identifiers.empty()) return {.doubt = "no field or word tells the inputs apart"};
  std::map<PartPair, std::map<std::size_t, std::size_t>> candidates;
  for (std::size_t output = 0; output < outputs.size(); ++output) {
    for (const auto& [part, text] : named_parts_of(*outputs[output])) {
      const auto [first, last] = identifiers.equal_range(text);
      for (auto match = first; match != last; ++match)
        candidates[{match->second.first, part}][output] = match->second.second;
    }
  }
  // A small number, such as a count, equals some id by chance. It fits few inputs, and those many times.
  Links best{.doubt = "no field or word of the outputs identifies their inputs"};
  std::size_t most = 0;
  for (auto& [parts, input_of] : candidates) {
    const std::size_t linked = linked_inputs(input_of);
    const bool is_plausible = 2 * input_of.size() > outputs.size() &&
                              (2 * linked >= inputs.size() || 2 * linked >= input_of.size());
    if (!is_plausible || linked < most) continue;
    const std::string names = parts.first + " and " + parts.second;
    if (linked > most) {
      best = {std::move(input_of), names, ""};
      most = linked;
    } else if (input_of != best.input_of && best.doubt.empty()) {
      best.doubt = "they can be linked by " + best.parts + ", or otherwise by " + names;
    }
  }
  if (!best.doubt.empty()) best.input_of.clear();
  return best;
}

}  // namespace wt::harness::convert
