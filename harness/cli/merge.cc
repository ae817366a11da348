// `wavetank fuzz --merge`: one answer from those of many machines.
#include <absl/strings/str_replace.h>

#include <algorithm>
#include <compare>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <set>

#include "harness/cli/commands.h"
#include "harness/cli/fuzz_format.h"
#include "harness/core/journal/build_info.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/journal/paths.h"
#include "harness/core/journal/text_file.h"
#include "harness/core/text/text.h"
#include "harness/host/system/file_names.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness::cli {
using json_access::number_at;
using json_access::optional_number;
using json_access::text_at;

namespace {

namespace json = cluster::json;

// Of the last line of a part.
bool has_counts(const json::object& answer) {
  constexpr const char* kCounts[] = {"runs", "planned", "first", "shards", "shard"};
  return std::all_of(std::begin(kCounts), std::end(kCounts), [&answer](const char* field) {
    const json::value* const found = answer.if_contains(field);
    return found != nullptr && optional_number<std::uint64_t>(*found);
  });
}

// A summary of an earlier release has none of these counts.
bool are_gaps_possible(const json::object& summary) {
  const auto is_possible = [runs = number_at<std::uint64_t>(summary, "runs")](const json::value& count) {
    const std::optional<std::uint64_t> number = optional_number<std::uint64_t>(count);
    return number && *number <= runs;
  };
  const auto are_possible = [&](const char* field) {
    const json::value* const counts = summary.if_contains(field);
    return counts == nullptr ||
           (counts->is_object() && std::ranges::all_of(counts->as_object(), [&](const auto& one) {
              return is_possible(one.value());
            }));
  };
  return are_possible("gaps") && are_possible("coincidences") && are_possible("takeovers") &&
         (!summary.contains("gaps") || is_possible(json_access::member(summary, "judged_in_part")));
}

const std::map<std::string, int>& exit_codes() {
  static const std::map<std::string, int> kCodes = {{"missed", kExitMissed},
                                                    {"unsafe", kExitUnsafe},
                                                    {"stuck", kExitStuck},
                                                    {"not repeatable", kExitDifference},
                                                    {"died", kExitDied}};
  return kCodes;
}

int exit_code_of(const std::string& kind) {
  const auto code = exit_codes().find(kind);
  return code == exit_codes().end() ? kExitMissed : code->second;
}

// Where a summary or a finding begins in a line, judging by its first field. That tells a result which was
// cut off from a foreign line.
std::size_t start_of_result(std::string_view line) {
  std::size_t start = line.find(R"({"runs":)");
  for (const auto& known : exit_codes())
    start = std::min(start, line.find(R"({"kind":")" + known.first + "\""));
  return start;
}

// Its scenario file, or what finds it again where that has gone with its machine.
std::string way_back(const json::object& finding) {
  const std::string file = text_at(finding, "file");
  const std::string again = text_at(finding, "again");
  return again.empty() || std::filesystem::exists(to_path(file)) ? file : again;
}

// A part of a search. Where a machine was lost it has been played more than once.
struct Part {
  bool sweep;
  bool replicated;
  std::uint64_t first;
  std::uint64_t shards;
  std::uint64_t shard;
  std::uint64_t planned;
  auto operator<=>(const Part&) const = default;
};

std::string name_of(const Part& part) {
  return "part " + std::to_string(part.shard) + "/" + std::to_string(part.shards) + " from " +
         std::to_string(part.first) + " on" + (part.replicated ? " of the replicated log" : "");
}

// How many runs the whole search can have, by what was planned for its parts.
struct Size {
  std::uint64_t least = 0;
  std::uint64_t most = std::numeric_limits<std::uint64_t>::max();

  void fit(const Part& part) {
    most = std::min(most, part.planned * part.shards + part.shard);
    if (part.planned > 0) least = std::max(least, (part.planned - 1) * part.shards + part.shard + 1);
  }
};

// The probes that no part has reached. They are unknown unless all parts report on the same ones.
class MergedProbes {
 public:
  void add(const json::object& summary) {
    const json::value* const listed = summary.if_contains("unreached_probes");
    if (listed == nullptr || !listed->is_array()) {
      agree_ = false;
      return;
    }
    std::set<std::string> names;
    for (const json::value& name : listed->as_array()) {
      if (name.is_string()) names.emplace(cluster::view(name.as_string()));
    }
    const auto count = static_cast<std::size_t>(number_at<std::uint64_t>(summary, "probes"));
    agree_ = agree_ && count == count_.value_or(count) && names.size() == listed->as_array().size() &&
             names.size() <= count;
    if (!count_) unreached_.assign(names.begin(), names.end());
    std::erase_if(unreached_, [&names](const std::string& name) { return !names.contains(name); });
    count_ = count;
  }

  bool are_reported() const noexcept { return count_.has_value(); }
  bool are_known() const noexcept { return count_ && agree_; }
  std::size_t count() const { return count_.value_or(0); }
  const std::vector<std::string>& unreached() const noexcept { return unreached_; }

 private:
  std::optional<std::size_t> count_;
  std::vector<std::string> unreached_;
  bool agree_ = true;
};

struct MergedGaps {
  std::uint64_t judged_in_part = 0;
  std::map<std::string, std::uint64_t> runs_by_gap;
  std::uint64_t uncounted_runs = 0;  // Their parts come from a release that did not count.
};

class Merger {
 public:
  // Takes the results in one file. Returns what is wrong with it, or nothing.
  std::string take(const std::string& path) {
    std::ifstream input;
    if (const Status opened = open_text_file(path, input); !opened.ok()) return cannot_read(path, opened);
    if (const Status size = check_text_size(path); !size.ok()) return cannot_read(path, size);
    TextReader reader(input, kMostTextFile_bytes);
    std::string problem;
    bool ended = false;
    for (std::string line; reader.next_line(line);) {
      const std::string wrong = take_line(line, ended);
      if (problem.empty() && !wrong.empty())
        problem = path + ":" + std::to_string(reader.line_number()) + ": " + wrong;
    }
    if (!reader.status().ok()) return cannot_read(path, reader.status());
    if (!problem.empty() || ended) return problem;
    return "'" + path +
           "' does not end with the summary line of 'fuzz --json'; the run may have been cut short";
  }

  // The versions of the program that made the parts, as far as the parts name them.
  const std::set<std::string>& versions() const noexcept { return versions_; }

  // What nobody has played, in words; empty when that is nothing.
  std::vector<std::string> missing() const {
    std::vector<std::string> out;
    std::map<Part, std::set<std::uint64_t>> there;  // shards, by what is the same in all of a search
    std::map<Part, Size> sizes;                     // … of the same searches
    std::map<bool, std::uint64_t> nexts;            // for each log kind, the seed that no part has reached
    for (const auto& [part, runs] : runs_) {
      if (runs < part.planned) {
        out.push_back(std::to_string(part.planned - runs) + " of the " + std::to_string(part.planned) +
                      " runs of " + name_of(part));
      }
      const Part search{part.sweep, part.replicated, part.first, part.shards, 0, 0};
      there[search].insert(part.shard);
      if (part.shards > 1) sizes[search].fit(part);
      if (part.sweep || part.shards > 1) continue;
      std::uint64_t& next = nexts[part.replicated];
      if (next > 0 && part.first > next)
        out.push_back("seeds " + std::to_string(next) + " to " + std::to_string(part.first - 1));
      next = std::max(next, part.first + part.planned);
    }
    for (const auto& [search, shards] : there) {
      for (std::uint64_t shard = 0; shard < search.shards; ++shard) {
        if (!shards.contains(shard))
          out.push_back(name_of({search.sweep, search.replicated, search.first, search.shards, shard, 0}));
      }
    }
    for (const auto& [search, size] : sizes) {
      if (size.least > size.most)
        out.push_back("parts of one search: those from " + std::to_string(search.first) +
                      " on were planned for different numbers of runs");
    }
    return out;
  }

  const std::map<std::string, json::object>& findings() const noexcept { return findings_; }
  const MergedProbes& probes() const noexcept { return probes_; }
  std::size_t parts() const noexcept { return runs_.size(); }
  std::uint64_t runs() const {
    std::uint64_t sum = 0;
    for (const auto& [part, runs] : runs_) sum += runs;
    return sum;
  }
  // Adds up the counts in an object of each summary.
  std::map<std::string, std::uint64_t> sums_of(const char* field) const {
    std::map<std::string, std::uint64_t> sums;
    for (const auto& [part, summary] : summaries_) {
      if (!summary.contains(field)) continue;
      for (const auto& one : summary.at(field).as_object())
        sums[std::string(one.key())] += optional_number<std::uint64_t>(one.value()).value_or(0);
    }
    return sums;
  }
  MergedGaps gaps() const {
    MergedGaps merged{.runs_by_gap = sums_of("gaps")};
    for (const auto& [part, summary] : summaries_) {
      if (summary.contains("gaps")) {
        merged.judged_in_part += number_at<std::uint64_t>(summary, "judged_in_part");
      } else {
        merged.uncounted_runs += runs_.at(part);
      }
    }
    return merged;
  }

 private:
  static std::string cannot_read(const std::string& path, const Status& why) {
    return "cannot read '" + path + "': " + std::string(message_of(why));
  }

  // Returns what is wrong with a line of a result, or nothing. `ended` says whether the latest one was a
  // summary.
  std::string take_line(std::string_view line, bool& ended) {
    // The log of a container has other programs' lines as well, and may name the container before each line.
    const std::size_t start = line.find('{');
    if (start == std::string_view::npos) return "";
    // Parsing is slow, and every result has one of these fields.
    const auto has = [line](std::string_view field) { return line.find(field) != std::string_view::npos; };
    if (!has(R"("runs")") && !has(R"("kind")") && !has(R"("format_version")")) return "";
    StatusOr<json::object> result = parse_json_line(line.substr(start));
    if (!result.ok()) {
      const std::size_t own_start = start_of_result(line);
      if (own_start == std::string_view::npos) return "";
      result = parse_json_line(line.substr(own_start));
      if (!result.ok()) return std::string(message_of(result.status()));
    }
    if (const std::uint64_t format = number_at<std::uint64_t>(*result, "format_version");
        format > kFuzzFormat) {
      return newer_format_message("fuzzing result", static_cast<std::int64_t>(format), kFuzzFormat,
                                  text_at(*result, "version"));
    }
    if (result->contains("planned") && result->contains("runs")) {
      if (!has_counts(*result)) return "The summary line has a count that is missing or not a whole number.";
      if (!are_gaps_possible(*result))
        return "The summary line has an impossible count of partly judged runs, coincidences or takeovers.";
      add_part(*result);
      ended = true;
    } else if (!text_at(*result, "kind").empty() && !text_at(*result, "check").empty()) {
      add_finding(std::move(*result));
      ended = false;
    }
    return "";
  }

  // Of a part that was played more than once the longest answer counts.
  void add_part(const json::object& answer) {
    const json::value* const sweep = answer.if_contains("sweep");
    const Part part{sweep != nullptr && *sweep == true,        text_at(answer, "log_kind") == "replicated",
                    number_at<std::uint64_t>(answer, "first"), number_at<std::uint64_t>(answer, "shards"),
                    number_at<std::uint64_t>(answer, "shard"), number_at<std::uint64_t>(answer, "planned")};
    if (answer.contains("version")) versions_.insert(text_at(answer, "version"));
    probes_.add(answer);
    std::uint64_t& runs = runs_[part];
    if (number_at<std::uint64_t>(answer, "runs") < runs) return;
    runs = number_at<std::uint64_t>(answer, "runs");
    summaries_[part] = answer;
  }

  // Of each kind the shortest story counts.
  void add_finding(json::object finding) {
    const std::string kind = text_at(finding, "kind") + " " + text_at(finding, "check");
    std::map<std::string, std::uint64_t>& times = times_[kind];
    // Files from before 0.8.0 call an occurrence a pass, and a repeated part must still count once.
    std::uint64_t& here =
        times[absl::StrReplaceAll(text_at(finding, "first"), {{", pass ", ", occurrence "}})];
    here = std::max(here, number_at<std::uint64_t>(finding, "times"));
    json::object& shortest = findings_.try_emplace(kind, finding).first->second;
    if (number_at<std::uint64_t>(finding, "steps") < number_at<std::uint64_t>(shortest, "steps"))
      shortest = std::move(finding);
    std::uint64_t sum = 0;
    for (const auto& [first, count] : times) sum += count;
    shortest["times"] = sum;
  }

  std::map<Part, std::uint64_t> runs_;
  std::map<Part, json::object> summaries_;
  std::set<std::string> versions_;
  MergedProbes probes_;
  std::map<std::string, json::object> findings_;
  // How often each kind was found, by the first run that did: it belongs to one part.
  std::map<std::string, std::map<std::string, std::uint64_t>> times_;
};

}  // namespace

int merge_parts(const FuzzArguments& arguments) {
  Merger merger;
  int code = 0;
  for (const std::string& path : expand_wildcards(arguments.merged)) {
    const std::string problem = merger.take(path);
    if (problem.empty()) continue;
    std::fprintf(stderr, "wavetank: %s\n", printable(problem).c_str());
    code = kExitDamaged;
  }
  if (merger.versions().size() > 1) {
    std::fprintf(
        stderr,
        "wavetank: warning: the parts come from different versions, such as %s and %s, in which a seed "
        "can stand for different scenarios\n",
        printable(*merger.versions().begin()).c_str(), printable(*merger.versions().rbegin()).c_str());
  }
  for (const auto& [kind, finding] : merger.findings()) {
    code = std::max(code, exit_code_of(text_at(finding, "kind")));
    if (arguments.json) {
      std::printf("%s\n", json::serialize(finding).c_str());
      continue;
    }
    const std::string title = text_at(finding, "check") + " (" + text_at(finding, "kind") + "), in " +
                              std::to_string(number_at<std::uint64_t>(finding, "times")) +
                              " runs, first with: " + text_at(finding, "first");
    std::printf("FOUND  %s\n  %s\n  %s\n", printable(title).c_str(),
                printable_lines(text_at(finding, "problem")).c_str(), printable(way_back(finding)).c_str());
  }
  const std::vector<std::string> missing = merger.missing();
  const MergedGaps gaps = merger.gaps();
  const std::map<std::string, std::uint64_t> coincidences = merger.sums_of("coincidences");
  const std::map<std::string, std::uint64_t> takeovers = merger.sums_of("takeovers");
  const MergedProbes& probes = merger.probes();
  const bool has_probes = probes.are_known() && merger.versions().size() <= 1;
  if (!has_probes && probes.are_reported())
    std::fputs("wavetank: warning: the probes are left out, because the parts may not have the same ones\n",
               stderr);
  if (arguments.json) {
    json::object out;
    out["runs"] = merger.runs();
    out["kinds"] = merger.findings().size();
    out["missing"] = json::array(missing.begin(), missing.end());
    out["judged_in_part"] = gaps.judged_in_part;
    out["gaps"] = json::object(gaps.runs_by_gap.begin(), gaps.runs_by_gap.end());
    out["coincidences"] = json::object(coincidences.begin(), coincidences.end());
    out["takeovers"] = json::object(takeovers.begin(), takeovers.end());
    if (gaps.uncounted_runs > 0) out["uncounted_runs"] = gaps.uncounted_runs;
    if (has_probes) {
      out["probes"] = probes.count();
      out["unreached_probes"] = json::array(probes.unreached().begin(), probes.unreached().end());
    }
    out["format_version"] = kFuzzFormat;
    std::printf("%s\n", json::serialize(out).c_str());
  } else {
    std::printf("%llu runs in %zu parts; %zu kinds of failures\n",
                static_cast<unsigned long long>(merger.runs()), merger.parts(), merger.findings().size());
    print_gaps(gaps.judged_in_part, merger.runs(), gaps.runs_by_gap);
    if (gaps.uncounted_runs > 0)
      std::printf("For %s, the results do not say how much was judged.\n",
                  counted(static_cast<std::int64_t>(gaps.uncounted_runs), "run").c_str());
    for (const std::string& part : missing) std::printf("MISSING  %s\n", part.c_str());
    if (has_probes) print_probes(probes.count(), probes.unreached());
    print_pairs(coincidences.size(), takeovers.size());
  }
  return missing.empty() ? code : std::max(code, kExitDamaged);
}

}  // namespace wt::harness::cli
