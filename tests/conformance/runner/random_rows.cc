#include "tests/conformance/runner/random_rows.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tests/conformance/runner/step_fields.h"

namespace wt::conformance {

namespace {

constexpr std::size_t kMostMoves = 12;

// Below `limit`; the same on every platform, which distributions are not.
std::uint64_t below(std::uint64_t limit, std::mt19937_64& random) {
  return random() % limit;
}

json::value one_of(std::string_view parts, std::mt19937_64& random) {
  const std::vector<std::string> all = absl::StrSplit(absl::string_view(parts.data(), parts.size()), '|');
  const std::string& part = all[below(all.size(), random)];
  const std::vector<std::string> ends = absl::StrSplit(part, "..");
  std::int64_t low = 0;
  std::int64_t high = 0;
  if (ends.size() == 2 && absl::SimpleAtoi(ends[0], &low) && absl::SimpleAtoi(ends[1], &high)) {
    return json::value(low +
                       static_cast<std::int64_t>(below(static_cast<std::uint64_t>(high - low + 1), random)));
  }
  const absl::StatusOr<json::value> value = parse_json(part);
  return value.ok() ? *value : json::value(part);
}

}  // namespace

json::value chosen(const json::value& pattern, std::mt19937_64& random) {
  if (pattern.is_object()) {
    json::object out;
    for (const auto& [key, inner] : pattern.get_object()) out[key] = chosen(inner, random);
    return json::value(std::move(out));
  }
  if (pattern.is_array()) {
    json::array out;
    for (const json::value& inner : pattern.get_array()) out.push_back(chosen(inner, random));
    return json::value(std::move(out));
  }
  if (!pattern.is_string() || !pattern.get_string().starts_with('?')) return pattern;
  return one_of(view(pattern.get_string()).substr(1), random);
}

absl::StatusOr<std::vector<RandomRows>> RandomRows::read(const std::string& folder) {
  const absl::StatusOr<json::object> named = named_steps(folder);
  if (!named.ok()) return named.status();
  std::error_code error;
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder + "/../random", error))
    files.push_back(entry.path().string());
  std::sort(files.begin(), files.end());
  if (files.empty()) return absl::NotFoundError(absl::StrCat("no random rows beside ", folder));
  std::vector<RandomRows> kinds;
  for (const std::string& file : files) {
    absl::StatusOr<RandomRows> kind = read_file(file, *named);
    if (!kind.ok()) return absl::InvalidArgumentError(absl::StrCat(file, ": ", kind.status().message()));
    kinds.push_back(*std::move(kind));
  }
  return kinds;
}

absl::StatusOr<RandomRows> RandomRows::read_file(const std::string& file, const json::object& named) {
  const absl::StatusOr<json::value> content = read_json_file(file);
  if (!content.ok()) return content.status();
  if (!content->is_object()) return absl::InvalidArgumentError("no object");
  const json::object& fields = content->get_object();
  RandomRows rows;
  rows.name_ = std::filesystem::path(file).stem().string();
  rows.of_100_ = static_cast<int>(number(fields, "of_100", 0));
  rows.at_once_ = static_cast<int>(number(fields, "at_once", 1));
  if (const json::value* cluster = field(fields, "cluster")) rows.source_["cluster"] = *cluster;
  absl::StatusOr<ClusterSpec> spec = read_cluster(rows.source_, named);
  if (!spec.ok()) return spec.status();
  rows.cluster_ = *std::move(spec);
  rows.cluster_.pulsar = flag(fields, "pulsar");

  const auto lists = [&](std::string_view name, std::vector<json::array>& out) -> absl::Status {
    const json::value* all = field(fields, name);
    if (all == nullptr) return absl::OkStatus();
    for (const json::value& one : all->is_array() ? all->get_array() : json::array{nullptr}) {
      if (!one.is_array())
        return absl::InvalidArgumentError(absl::StrCat(absl_view(name), " is no list of lists of steps"));
      absl::StatusOr<json::array> steps = whole_steps(one.get_array(), named);
      if (!steps.ok()) return steps.status();
      out.push_back(*std::move(steps));
    }
    return absl::OkStatus();
  };
  absl::Status status = lists("moves", rows.moves_);
  if (status.ok()) status = lists("between", rows.between_);
  if (!status.ok()) return status;
  const json::value* begin = field(fields, "begin");
  if (rows.moves_.empty() || begin == nullptr || !begin->is_array())
    return absl::InvalidArgumentError("no moves, or no list \"begin\"");
  absl::StatusOr<json::array> first = whole_steps(begin->get_array(), named);
  if (!first.ok()) return first.status();
  rows.source_["steps"] = *std::move(first);
  return rows;
}

Row RandomRows::make(std::uint64_t seed) const {
  std::mt19937_64 random(seed);
  Row row;
  row.name = absl::StrCat("random-", name_, "-", seed);
  row.source = json::object{{"name", row.name}, {"about", "made by chance"}};
  for (const auto& [key, value] : source_) row.source[key] = value;
  row.cluster = cluster_;
  const auto add = [&](const json::array& steps) {
    for (const json::value& step : steps) row.steps().push_back(step);
  };
  const auto add_moves = [&] {
    const std::uint64_t count = 1 + below(kMostMoves / (between_.size() + 1), random);
    for (std::uint64_t i = 0; i < count; ++i)
      add(chosen(json::value(moves_[below(moves_.size(), random)]), random).get_array());
  };
  add_moves();
  for (const json::array& steps : between_) {
    add(steps);
    add_moves();
  }
  return row;
}

}  // namespace wt::conformance
