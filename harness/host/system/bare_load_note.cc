#include "harness/host/system/bare_load_note.h"

#include <cstdio>
#include <mutex>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "harness/core/text/text.h"

namespace wt::harness {

BareLoadNote::BareLoadNote(std::string path, std::string topic,
                           const std::optional<std::string>& key_separator)
    : path_(std::move(path)), topic_(std::move(topic)), has_keys_(key_separator.has_value()) {
  if (!topic_.empty())
    parser_.emplace(0, cluster::dump::ParserLimits(),
                    cluster::dump::ParserOptions{.topic = topic_, .key_separator = key_separator});
}

void BareLoadNote::take(std::string_view part, bool is_last) {
  constexpr std::size_t kMostShown_bytes = 120;
  if (!parser_) return;
  if (!parser_->take(part, is_last).ok() || parser_->is_export()) return parser_.reset();
  const auto& waiting = parser_->contents().waiting;
  if (waiting.empty()) return;
  const std::optional<std::string>& value = waiting.begin()->second.front().line.value;
  first_ = value ? "'" + shortened(*value, kMostShown_bytes) + "'" : "a tombstone";
  if (const std::optional<std::string>& key = waiting.begin()->second.front().line.key)
    first_ += ", with the key '" + shortened(*key, kMostShown_bytes) + "'";
  parser_.reset();
}

void BareLoadNote::print(std::int64_t count) const {
  constexpr std::size_t kMostRemembered = 100;
  if (first_.empty()) return;
  const std::string note = absl::StrCat(
      path_, " gives ", topic_, " ", counted(count, "value"), has_keys_ ? "" : " without keys",
      ". The first is ", first_, ".",
      absl::EndsWithIgnoreCase(path_, ".csv") ? " Each line of a CSV is one value, even its heading." : "");
  static std::mutex mutex;
  static auto* const kPrinted = new std::set<std::string>();
  const std::scoped_lock lock(mutex);
  if (kPrinted->size() == kMostRemembered) kPrinted->clear();
  if (kPrinted->insert(note).second) std::fprintf(stderr, "wavetank: note: %s\n", printable(note).c_str());
}

}  // namespace wt::harness
