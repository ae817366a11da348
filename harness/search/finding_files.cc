#include "harness/search/finding_files.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>

#include <filesystem>
#include <utility>

#include "harness/core/report/run_report.h"
#include "harness/core/text/text.h"
#include "harness/host/system/output_file.h"
#include "harness/search/run_folder.h"
#include "harness/search/timeline_views.h"
#include "sim/kernel/hash.h"

namespace wt::harness::search {
namespace {

bool write_into_folder(const std::string& path, const std::string& text) {
  std::error_code ignored;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  const FileKind kind = path.ends_with(".wtj") ? FileKind::recording : FileKind::other;
  const Status written = write_output(path, kind, Audience::owner, text);
  if (!written.ok()) std::fprintf(stderr, "wavetank: %s\n", printable(message_of(written)).c_str());
  return written.ok();
}

std::string log_path_of(const std::string& fault, const Settings& settings) {
  constexpr std::size_t kMostName_bytes = 120;
  std::string name;
  for (const char letter : fault) {
    const bool is_plain = absl::ascii_isalnum(static_cast<unsigned char>(letter)) || letter == '_';
    if (is_plain || !name.ends_with('-')) name += is_plain ? letter : '-';
  }
  if (name.size() > kMostName_bytes)
    name = absl::StrCat(name.substr(0, kMostName_bytes), absl::Hex(hash_text(fault)));
  return settings.out + "/" + name + ".log";
}

void keep_finding(Finding& finding, const std::string& stem, const Settings& settings,
                  const ReportOptions& page_options, Summary& summary) {
  const auto keep = [&](const char* suffix, const std::string& text) {
    const bool is_kept = write_into_folder(stem + suffix, text);
    if (!is_kept) summary.unwritten.push_back(stem + suffix);
    return is_kept ? stem + suffix : "";
  };
  Outcome& example = finding.example;
  json::object page;
  if (!example.log.empty()) {
    const json::value views = parse_or_null(read_file(example.log));
    if (member(views, "page").is_object()) page = member(views, "page").as_object();
    example.log = keep(".log", text_at(views, "log"));
  }
  if (!example.recording.empty()) example.recording = keep(".wtj", read_file(example.recording));
  if (example.recording.empty() || settings.front_end != FrontEnd::command) return;
  page["verdict"] = oracle::verdict_name(example.verdict.kind);
  page["sentence"] = printable_lines(example.verdict.sentence);
  page["differences"] = to_array(example.differences);
  page["writes"] = to_array(changed_writes(example));
  page["fault"] = printable(example.fault);
  const StatusOr<RunReport> report = report_run(example.recording, page_options);
  if (report.ok()) finding.page = keep(".html", with_finding(report->text, json::serialize(page)));
  if (!report.ok()) summary.unwritten.push_back(stem + ".html");
}

}  // namespace

void write_run_files(const Job& job, const Played& played, const Baseline* baseline, const Settings& settings,
                     const std::string& stem, Outcome& outcome) {
  const bool fails = oracle::is_failure(outcome.verdict.kind);
  const bool is_asked_for = !settings.only.empty() && job.purpose == Job::Purpose::trial;
  if (!fails && !is_asked_for) return;
  const Deviation deviation =
      played.history ? deviation_of(*played.history, baseline, outcome.verdict) : Deviation();
  const std::string log =
      absl::StrCat("# ", printable(job.trial.name()), ", seed ", job.trial.seed, "\n# ",
                   oracle::verdict_name(outcome.verdict.kind), outcome.verdict.sentence.empty() ? "" : ": ",
                   printable(outcome.verdict.sentence), "\n",
                   played.history ? log_of(deviation.run) : printable_lines(played.output),
                   printable_lines(played.stacks));
  if (is_asked_for) {
    write_into_folder(log_path_of(job.trial.name(), settings), log);
    if (played.history) write_into_folder(log_path_of("without faults", settings), log_of(deviation.usual));
  }
  if (!fails) return;
  if (!played.recording.empty() && write_file(stem + ".wtj", played.recording))
    outcome.recording = stem + ".wtj";
  if (write_file(stem + ".json",
                 json::serialize(json::object{{"log", log}, {"page", page_data_of(deviation)}})))
    outcome.log = stem + ".json";
}

void keep_files(Summary& summary, const Settings& settings, const std::string& usual_recording) {
  const ReportOptions page_options{.usual_run = [&usual_recording] { return usual_recording; }};
  std::map<VerdictKind, int> numbers;
  for (Finding& finding : summary.findings) {
    const VerdictKind kind = finding.example.verdict.kind;
    std::string stem = settings.out + "/" + oracle::verdict_name(kind);
    if (summary.shards > 1) absl::StrAppend(&stem, "-shard", summary.shard);
    if (const int number = ++numbers[kind]; number > 1) absl::StrAppend(&stem, "-", number);
    keep_finding(finding, stem, settings, page_options, summary);
  }
  for (const Outcome& outcome : summary.outcomes) {
    const auto is_example = [&outcome](const Finding& one) { return one.example.fault == outcome.fault; };
    if (settings.only.empty() || !summary.virtual_time || std::ranges::any_of(summary.findings, is_example))
      continue;
    const std::string path = log_path_of(outcome.fault, settings);
    std::error_code ignored;
    (std::filesystem::exists(path, ignored) ? summary.logs : summary.unwritten).push_back(path);
  }
}

}  // namespace wt::harness::search
