#include "harness/timeline/trouble.h"

#include <array>

#include "absl/strings/str_cat.h"

namespace wt::harness {

std::string rough_duration(DurationNs duration_ns) {
  const std::int64_t ms = duration_ns / kMillisecond_ns;
  const std::int64_t whole_s = ms / 1000;
  if (whole_s < 20) return absl::StrCat(whole_s, ".", ms / 100 % 10, " s");
  if (whole_s < 600) return absl::StrCat(whole_s, " s");
  return whole_s < 36'000 ? absl::StrCat(whole_s / 60, " min") : absl::StrCat(whole_s / 3600, " h");
}

std::string diagnosis_text(const std::vector<Trouble>& troubles) {
  std::string text = troubles.empty() ? "" : "diagnosis:\n";
  for (const Trouble& trouble : troubles) absl::StrAppend(&text, "  ", trouble.text, "\n");
  return text;
}

cluster::json::array describe_troubles(const std::vector<Trouble>& troubles) {
  constexpr std::array kNames = {"lost", "leader", "lso", "fenced", "group", "subscription"};
  static_assert(kNames.size() == static_cast<std::size_t>(Trouble::Kind::subscription) + 1);
  cluster::json::array out;
  for (const Trouble& trouble : troubles) {
    cluster::json::object item;
    item["kind"] = kNames[static_cast<std::size_t>(trouble.kind)];
    item["text"] = trouble.text;
    cluster::json::array& partitions = item["partitions"].emplace_array();
    for (const std::string& name : trouble.partitions) partitions.emplace_back(name);
    out.emplace_back(std::move(item));
  }
  return out;
}

}  // namespace wt::harness
