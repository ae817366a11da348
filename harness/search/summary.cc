#include "harness/search/summary.h"

#include <algorithm>
#include <array>

#include "harness/core/journal/build_info.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::search {
namespace {

// Versions 2 to 4 have added verdicts, which an earlier reader would take for internal errors.
constexpr int kFormat = 4;

Status invalid(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

void add_new(std::vector<std::string>& all, const std::vector<std::string>& more) {
  for (const std::string& line : more) {
    if (std::count(all.begin(), all.end(), line) == 0) all.push_back(line);
  }
}

// Every list of texts, by its name in JSON.
constexpr auto kLineLists = std::to_array<std::pair<const char*, std::vector<std::string> Summary::*>>({
    {"roles", &Summary::roles},
    {"aimed", &Summary::aimed},
    {"masks", &Summary::masks},
    {"promises", &Summary::promises},
    {"uncompared", &Summary::uncompared},
    {"warnings", &Summary::warnings},
    {"limits", &Summary::limits},
    {"absent", &Summary::absent},
    {"unseen", &Summary::unseen},
    {"classes", &Summary::classes},
    {"known", &Summary::known},
    {"gone", &Summary::gone},
    {"logs", &Summary::logs},
    {"doubts", &Summary::doubts},
});

void add_finding(std::vector<Finding>& all, const Finding& finding) {
  const auto same = std::find_if(all.begin(), all.end(), [&](const Finding& other) {
    return have_same_cause(other.example, finding.example);
  });
  if (same == all.end()) return all.push_back(finding);
  std::vector<std::string> faults = same->faults;
  add_new(faults, finding.faults);
  if (!same->confirmed && finding.confirmed) *same = finding;
  same->faults = std::move(faults);
}

}  // namespace

bool counts(const Finding& finding) {
  return finding.confirmed && finding.example.verdict.known_defect.empty();
}

Conclusion conclusion_of(const Summary& summary) {
  std::set<VerdictKind> found;
  bool has_doubt = !summary.doubts.empty();
  for (const Finding& finding : summary.findings) {
    if (counts(finding)) found.insert(finding.example.verdict.kind);
    has_doubt = has_doubt || finding.example.verdict.known_defect.empty();
  }
  if (found.contains(VerdictKind::internal_error)) return Conclusion::internal_error;
  if (found.size() > found.count(VerdictKind::stuck) + found.count(VerdictKind::test_fails))
    return Conclusion::unsafe;
  if (!found.empty()) return found.contains(VerdictKind::stuck) ? Conclusion::stuck : Conclusion::test_fails;
  if (summary.planned > 0 && summary.outcomes.empty()) return Conclusion::out_of_time;
  bool has_survived = summary.planned == 0;
  for (const Outcome& outcome : summary.outcomes) {
    has_doubt = has_doubt || oracle::is_doubt(outcome.verdict.kind);
    has_survived = has_survived || oracle::is_survival(outcome.verdict.kind) || outcome.is_known;
  }
  return has_survived && !has_doubt ? Conclusion::passed : Conclusion::inconclusive;
}

json::object summary_to_json(const Summary& summary) {
  json::object out;
  out["explore_format"] = kFormat;
  out["command"] = as_utf8(summary.command);
  out["language"] = summary.language;
  out["shard"] = summary.shard;
  out["shards"] = summary.shards;
  out["planned"] = summary.planned;
  for (const auto& [name, lines] : kLineLists) out[name] = to_array(summary.*lines);
  out["virtual_time"] = summary.virtual_time;
  if (summary.is_of_tests())
    out["repeat"] = {{"head", as_utf8(summary.repeat_head)}, {"tail", as_utf8(summary.repeat_tail)}};
  json::array runs;
  for (const Outcome& outcome : summary.outcomes) {
    json::object run = outcome_to_json(outcome);
    for (const char* detail : {"timeline", "output", "recording", "log", "proposals"}) run.erase(detail);
    runs.emplace_back(std::move(run));
  }
  out["runs"] = std::move(runs);
  json::array findings;
  for (const Finding& finding : summary.findings) {
    json::object one = outcome_to_json(finding.example);
    one["faults"] = to_array(finding.faults);
    one["others"] = to_array(finding.others);
    one["repeats"] = finding.repeats;
    one["recurrences"] = finding.recurrences;
    one["confirmed"] = finding.confirmed;
    one["page"] = finding.page;
    findings.emplace_back(std::move(one));
  }
  out["findings"] = std::move(findings);
  return out;
}

StatusOr<Summary> summary_from_json(const json::value& value) {
  Summary summary;
  summary.shard = number_at(value, "shard");
  summary.shards = number_at(value, "shards");
  const std::int64_t format = number_at(value, "explore_format");
  if (format > kFormat) return invalid(newer_format_message("exploration result", format, kFormat));
  if (format < 1 || summary.shard < 0 || summary.shard >= summary.shards)
    return invalid("it is not the output of 'wavetank explore --json'");
  summary.command = text_at(value, "command");
  summary.language = text_at(value, "language");
  summary.planned = number_at(value, "planned");
  for (const auto& [name, lines] : kLineLists) summary.*lines = texts_at(value, name);
  summary.virtual_time = flag_at(value, "virtual_time");
  summary.repeat_head = text_at(member(value, "repeat"), "head");
  summary.repeat_tail = text_at(member(value, "repeat"), "tail");
  for (const json::value& run : items(member(value, "runs")))
    summary.outcomes.push_back(outcome_from_json(run));
  for (const json::value& one : items(member(value, "findings"))) {
    summary.findings.push_back({outcome_from_json(one), texts_at(one, "faults"), number_at(one, "repeats"),
                                number_at(one, "recurrences"), flag_at(one, "confirmed"),
                                text_at(one, "page"), texts_at(one, "others")});
  }
  if (summary.is_of_tests()) {
    // The format has the name of a test in place of a topic.
    const auto take_test = [](Verdict& verdict) { verdict.test = std::exchange(verdict.topic, ""); };
    for (Outcome& outcome : summary.outcomes) take_test(outcome.verdict);
    for (Finding& finding : summary.findings) take_test(finding.example.verdict);
  }
  return summary;
}

StatusOr<Summary> merge_summaries(const std::vector<Summary>& parts) {
  if (parts.empty()) return invalid("There is nothing to merge.");
  Summary all;
  all.command = parts[0].command;
  all.language = parts[0].language;
  all.roles = parts[0].roles;
  all.repeat_head = parts[0].repeat_head;
  all.repeat_tail = parts[0].repeat_tail;
  all.virtual_time = parts[0].virtual_time;
  std::set<std::int64_t> seen;
  for (const Summary& part : parts) {
    if (part.aimed != parts[0].aimed) return invalid("The shards differ in --aim.");
    if (part.command != all.command || part.virtual_time != all.virtual_time ||
        part.shards != parts[0].shards)
      return invalid("The files come from different commands or different numbers of shards.");
    if (!seen.insert(part.shard).second)
      return invalid("Shard " + std::to_string(part.shard) + " is given twice.");
    all.planned += part.planned;
    for (const auto& [name, lines] : kLineLists) {
      if (lines != &Summary::roles) add_new(all.*lines, part.*lines);
    }
    all.outcomes.insert(all.outcomes.end(), part.outcomes.begin(), part.outcomes.end());
    for (const Finding& finding : part.findings) add_finding(all.findings, finding);
  }
  for (std::int64_t shard = 0; shard < parts[0].shards; ++shard) {
    if (!seen.contains(shard)) return invalid("Shard " + std::to_string(shard) + " is missing.");
  }
  return all;
}

}  // namespace wt::harness::search
