#include "harness/check/oracle/record_names.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <tuple>

#include "harness/core/text/text.h"

namespace wt::harness::oracle {
namespace {

constexpr std::size_t kMostShownPart_bytes = 40;

}  // namespace

RecordNames::RecordNames(const std::vector<Parts>& examples) {
  for (const Parts& parts : examples) {
    for (const Part& part : parts) {
      if (!part.text.empty() && part.path != "partition") texts_[part.path].insert(part.text);
    }
  }
}

// A long text is shown from where it leaves the most similar other one.
std::string RecordNames::shown(const Part& part) const {
  constexpr std::size_t kLead_bytes = 12;
  std::size_t common = 0;
  for (const std::string& other :
       texts_.contains(part.path) ? texts_.at(part.path) : std::set<std::string>()) {
    const auto length =
        static_cast<std::size_t>(std::ranges::mismatch(part.text, other).in1 - part.text.begin());
    if (other != part.text) common = std::max(common, length);
  }
  std::size_t from =
      part.text.size() > kMostShownPart_bytes && common > 2 * kLead_bytes ? common - kLead_bytes : 0;
  while (from > 0 && (part.text[from] & 0xC0) == 0x80) --from;
  const std::string text =
      (from > 0 ? "…" : "") + printable(shortened(part.text.substr(from), kMostShownPart_bytes));
  const bool is_bare = part.type != Part::Type::text && part.type != Part::Type::bytes && !text.empty();
  return printable(part.path.substr(part.path.starts_with("value.") ? part.path.find('.') + 1 : 0)) + " " +
         (is_bare ? text : "'" + text + "'");
}

std::string RecordNames::of(const traffic::WrittenRecord& record, std::size_t most_bytes,
                            const std::vector<std::string>& at_issue) const {
  constexpr std::size_t kMostTelling = 2;
  const bool with_headers =
      std::ranges::any_of(at_issue, [](const auto& one) { return is_below(one, "headers"); });
  std::string whole = quote(record, with_headers);
  if (whole.size() <= most_bytes || texts_.empty() || !record.value || !record.value_error.empty())
    return whole;
  Cuts cuts;
  for (const auto& [path, texts] : texts_) add_cut_for(path, cuts);
  Parts parts = cut_parts(leaves_of(record), cuts);
  const auto variety = [this](const Part& part) {
    return texts_.contains(part.path) ? std::ssize(texts_.at(part.path)) : 0;
  };
  std::ptrdiff_t most = 0;
  for (const Part& part : parts) most = std::max(most, variety(part));
  // Copies of a record share its id, which still names it better than a random one does.
  const auto rank = [&variety, most](const Part& part) {
    const std::string path = absl::AsciiStrToLower(part.path);
    const bool is_id = path.ends_with("id") || path.find(".id") != std::string::npos || path == "key";
    return std::tuple(is_id && 2 * variety(part) > most ? -most : -variety(part),
                      part.text.size() > kMostShownPart_bytes / 2, !is_id);
  };
  std::ranges::stable_sort(parts, {}, rank);
  std::vector<std::string> words;
  std::set<std::string> named;
  for (const Part& part : parts) {
    const bool tells = variety(part) > 0 && words.size() < kMostTelling && rank(part) == rank(parts[0]) &&
                       (words.empty() || (part.text != parts[0].text && !std::get<1>(rank(part))));
    if ((tells || (std::ranges::count(at_issue, part.path) > 0 && part.path != "partition")) &&
        named.insert(part.path).second)
      words.push_back(shown(part));
  }
  return words.empty() ? whole : "{" + absl::StrJoin(words, ", ") + ", …}";
}

}  // namespace wt::harness::oracle
