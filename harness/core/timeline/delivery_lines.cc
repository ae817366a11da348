#include "harness/core/timeline/delivery_lines.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "harness/core/simulation/judge_clients.h"
#include "harness/core/text/text.h"
#include "sim/cluster/deliveries/account.h"
#include "sim/controller/names.h"

namespace wt::harness {
namespace {

namespace account = cluster::deliveries;

// If not all lines fit, those with an earlier one of these stay.
enum class News : std::uint8_t { idle_holder, repeated, skipped, split_key, unacknowledged };

struct DeliveryLine {
  std::string reader;
  News news = News::unacknowledged;
  std::function<std::string()> text;  // It is made only for the few lines that are shown.
  std::size_t place = 0;              // in the order of topics and partitions
  std::size_t turn = 0;               // among the lines of its reader with that news
};

std::string reader_text(account::ReaderKind kind, const std::string& name) {
  constexpr std::size_t kLongestName_bytes = 100;
  const std::string word(kind == account::ReaderKind::share_group ? "share group" : account::name_of(kind));
  return absl::StrCat(word, " ", name.empty() ? "without a name" : shortened(name, kLongestName_bytes));
}

// "a", "a and b", "a, b, c and 2 more"
std::string few_of(std::vector<std::string> items) {
  constexpr std::size_t kMostNamed = 3;
  if (items.size() > kMostNamed + 1) {
    const std::size_t left = items.size() - kMostNamed;
    items.resize(kMostNamed);
    items.push_back(absl::StrCat(left, " more"));
  }
  if (items.size() < 2) return absl::StrJoin(items, "");
  return absl::StrCat(absl::StrJoin(items.begin(), items.end() - 1, ", "), " and ", items.back());
}

std::string positions_text(const account::Reading& reading, const account::Ranges& ranges) {
  const bool is_one = ranges.size() == 1 && ranges.front().end - ranges.front().first == 1;
  const char* noun = is_one ? "offset " : "offsets ";
  if (reading.key.kind == account::ReaderKind::subscription) noun = is_one ? "entry " : "entries ";
  std::vector<std::string> items;
  items.reserve(ranges.size());
  for (const auto& [first, end] : ranges)
    items.push_back(end - first == 1 ? absl::StrCat(first) : absl::StrCat(first, " to ", end - 1));
  return noun + few_of(std::move(items));
}

// "offsets 4 to 6 came 7 times and offset 2 twice"
std::string repeats_text(const account::Reading& reading) {
  std::map<std::int64_t, account::Ranges, std::greater<>> by_times;
  std::int64_t surplus = 0;
  for (const auto& [range, times] : reading.repeated) {
    by_times[times].push_back(range);
    surplus += (range.end - range.first) * (times - 1);
  }
  std::vector<std::string> items;
  items.reserve(by_times.size());
  for (const auto& [times, ranges] : by_times) {
    items.push_back(absl::StrCat(positions_text(reading, ranges), items.empty() ? " came " : " ",
                                 times == 2 ? "twice" : absl::StrCat(times, " times")));
  }
  std::string text = few_of(std::move(items));
  if (reading.repeated_messages > surplus)
    absl::StrAppend(&text, ", in batches that have repeated ", counted(reading.repeated_messages, "message"));
  return text;
}

std::string holders_text(const account::Reading& reading, const Kernel& kernel) {
  std::vector<std::string> items;
  items.reserve(reading.holders.size());
  const char* const without_fetch = reading.is_complete ? "no fetch" : "no known fetch";
  for (const auto& [name, fetch_ns] : reading.holders) {
    items.push_back(absl::StrCat(
        name.empty() ? "a consumer without a name" : name, " (",
        fetch_ns < 0 ? without_fetch : "last fetch at " + seconds_text(fetch_ns - kernel.epoch()) + " s",
        ")"));
  }
  return "held by " + few_of(std::move(items));
}

// A healthy member asks again within a fraction of this.
bool has_idle_holder(const account::Reading& reading, TimeNs now_ns) {
  constexpr DurationNs kLongestPause_ns = kSecond_ns;
  const bool has_work = !reading.waiting.empty() || !reading.unacknowledged.empty();
  return reading.key.kind == account::ReaderKind::group && has_work && !reading.holders.empty() &&
         std::ranges::all_of(reading.holders, [now_ns](const account::Holder& one) {
           return one.last_fetch_ns < 0 || now_ns - one.last_fetch_ns > kLongestPause_ns;
         });
}

std::optional<News> news_of(const account::Reading& reading, TimeNs now_ns) {
  if (has_idle_holder(reading, now_ns)) return News::idle_holder;
  if (!reading.repeated.empty()) return News::repeated;
  if (!reading.skipped.empty()) return News::skipped;
  if (!reading.unacknowledged.empty()) return News::unacknowledged;
  return std::nullopt;
}

std::string reading_text(const account::Reading& reading, const Kernel& kernel) {
  std::vector<std::string> facts;
  const auto add = [&](const char* label, const account::Ranges& ranges) {
    if (!ranges.empty()) facts.push_back(label + positions_text(reading, ranges));
  };
  if (!reading.skipped.empty() && reading.skipped.front().first < reading.start)
    add("began at ", {{reading.start, reading.start + 1}});
  add(reading.may_list_aborted ? "received the committed records among " : "received ", reading.delivered);
  if (reading.delivered.empty()) facts.emplace_back("received nothing");
  if (!reading.repeated.empty()) facts.push_back(repeats_text(reading));
  add("skipped ", reading.skipped);
  add(reading.key.kind == account::ReaderKind::group ? "has not committed " : "has not acknowledged ",
      reading.unacknowledged);
  add("has yet to fetch ", reading.waiting);
  if (!reading.holders.empty()) facts.push_back(holders_text(reading, kernel));
  if (!reading.is_complete) facts.emplace_back("incomplete");
  return absl::StrCat(reading.key.topic, "-", reading.key.partition, ": ", absl::StrJoin(facts, "; "));
}

std::string split_text(const account::SplitKey& split) {
  constexpr std::size_t kLongestKey_bytes = 40;
  std::string text =
      absl::StrCat(split.topic, ": the key \"", shortened(printable(split.key), kLongestKey_bytes), "\"");
  if (split.partitions.size() > 1) {
    std::vector<std::string> numbers;
    numbers.reserve(split.partitions.size());
    for (const std::int32_t partition : split.partitions) numbers.push_back(absl::StrCat(partition));
    absl::StrAppend(&text, " came from the partitions ", few_of(std::move(numbers)));
    if (split.consumers.size() > 1) text += ", and";
  }
  if (split.consumers.size() > 1) absl::StrAppend(&text, " went to the consumers ", few_of(split.consumers));
  return text;
}

// One reader with many partitions must not displace the others, so they take turns.
std::vector<std::string> most_telling(std::vector<DeliveryLine> lines) {
  constexpr std::size_t kMostLines = 10;
  for (std::size_t i = 0; i < lines.size(); ++i) lines[i].place = i;
  std::ranges::stable_sort(lines, {}, &DeliveryLine::news);
  std::map<std::pair<std::string, News>, std::size_t> turns;
  for (DeliveryLine& line : lines) line.turn = turns[{line.reader, line.news}]++;
  std::ranges::stable_sort(lines, {}, &DeliveryLine::turn);
  const std::size_t left_out = lines.size() > kMostLines ? lines.size() - kMostLines + 1 : 0;
  lines.resize(lines.size() - left_out);
  std::ranges::sort(lines, {}, [](const DeliveryLine& line) { return std::tie(line.reader, line.place); });
  std::vector<std::string> texts;
  texts.reserve(lines.size() + 1);
  for (const DeliveryLine& line : lines)
    texts.push_back(printable(absl::StrCat(line.reader, ", ", line.text())));
  if (left_out > 0)
    texts.push_back(absl::StrCat("… and ", left_out, " more, which the query 'deliveries' lists"));
  return texts;
}

}  // namespace

std::vector<std::string> delivery_lines(cluster::Cluster& cluster) {
  const account::Account all = account::account_of(cluster);
  const auto is_users = [](const std::string& reader, const std::string& topic) {
    return reader != kAllReader && reader != kCommittedReader && !controller::is_internal_topic(topic);
  };
  std::vector<DeliveryLine> lines;
  for (const account::Reading& reading : all.readings) {
    const std::optional<News> news = news_of(reading, cluster.kernel().now());
    if (news && is_users(reading.key.name, reading.key.topic))
      lines.push_back({reader_text(reading.key.kind, reading.key.name), *news,
                       [&] { return reading_text(reading, cluster.kernel()); }});
  }
  for (const account::SplitKey& split : all.split_keys) {
    if (is_users(split.reader, split.topic))
      lines.push_back(
          {reader_text(split.kind, split.reader), News::split_key, [&] { return split_text(split); }});
  }
  return most_telling(std::move(lines));
}

std::string deliveries_text(const std::vector<std::string>& lines) {
  return lines.empty() ? "" : absl::StrCat("deliveries:\n  ", absl::StrJoin(lines, "\n  "), "\n");
}

}  // namespace wt::harness
