// `wavetank replay`, `wavetank inspect` and `wavetank report`
#include <cstdio>

#include "harness/cli/commands.h"
#include "harness/core/report/run_report.h"
#include "harness/core/simulation/replay_session.h"
#include "harness/core/text/text.h"
#include "harness/core/timeline/delivery_lines.h"
#include "harness/host/system/data_files.h"
#include "harness/host/system/output_file.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;

void print(const std::string& text) {
  std::printf("%s\n", text.c_str());
}

int damaged(const ReplayArguments& arguments, const std::string& sentence) {
  if (arguments.json) {
    json::object out;
    out["equal"] = false;
    out["error"] = sentence;
    print(json::serialize(out));
  }
  std::fprintf(stderr, "wavetank: %s\n", sentence.c_str());
  return kExitDamaged;
}

std::string hash_text_of(std::uint64_t hash) {
  char text[17];
  std::snprintf(text, sizeof text, "%016llx", static_cast<unsigned long long>(hash));
  return text;
}

double seconds_since(TimeNs start_ns, TimeNs time_ns) {
  return static_cast<double>(time_ns - start_ns) / static_cast<double>(kSecond_ns);
}

json::object describe(const ResponseSummary& summary, TimeNs start_ns) {
  json::array listed;
  for (const ResponseDifference& one : summary.listed)
    listed.push_back(json::object{{"ms", to_ms(one.time_ns - start_ns)}, {"text", one.text}});
  json::object out;
  out["same"] = summary.same;
  out["retimed"] = summary.retimed;
  out["same_size"] = summary.same_size;
  out["different"] = summary.different;
  out["translated_ids"] = summary.translated_ids;
  out["undelivered_inputs"] = summary.undelivered_inputs;
  out["differences"] = std::move(listed);
  return out;
}

void print_json(const ReplayResult& result, TimeNs start_ns) {
  json::object out;
  out["hash"] = hash_text_of(result.trace_hash);
  out["events"] = result.steps;
  out["entries"] = result.entries;
  out["equal"] = result.equal;
  out["exact"] = result.exact;
  out["complete"] = result.complete;
  if (result.difference) out["difference"] = result.difference->text;
  if (!result.finding.empty()) out["finding"] = result.finding;
  if (!result.made_by.empty()) {
    out["made_by"] = result.made_by;
    out["responses"] = describe(result.responses, start_ns);
  }
  print(as_utf8(json::serialize(out)));
}

void print_text(const ReplayResult& result, TimeNs start_ns) {
  const std::string counts = std::to_string(result.steps) + " events, " + std::to_string(result.entries) +
                             " entries of the recording";
  if (result.made_by.empty() && result.difference) {
    print("different at entry " + std::to_string(result.difference->sequence) + ": " +
          result.difference->text);
    return;
  }
  print(hash_text_of(result.trace_hash));
  print((result.exact ? "equal: " : result.equal ? "equal responses: " : "different: ") + counts);
  if (!result.made_by.empty()) print(printable(other_release_notice(result)));
  const ResponseSummary& summary = result.responses;
  for (const ResponseDifference& one : summary.listed)
    std::printf("%10.3f  %s\n", seconds_since(start_ns, one.time_ns), printable(one.text).c_str());
  if (summary.different > summary.listed.size())
    print("… and " + std::to_string(summary.different - summary.listed.size()) + " more");
  if (!result.finding.empty()) print("the run ended with a violated invariant: " + printable(result.finding));
}

int say_result(const ReplayArguments& arguments, const ReplayResult& result, TimeNs start_ns) {
  if (arguments.json) {
    print_json(result, start_ns);
  } else {
    print_text(result, start_ns);
  }
  if (!result.equal && result.made_by.empty()) {
    std::fprintf(stderr, "wavetank: the replay differs; the cause lies in the events %llu to %llu\n",
                 static_cast<unsigned long long>(result.difference->from_step),
                 static_cast<unsigned long long>(result.difference->to_step));
  }
  if (!result.equal) return kExitDifference;
  if (!result.complete) {
    std::fprintf(stderr, "wavetank: the recording is partial (%s); all that is in it came out again\n",
                 result.problem.c_str());
    return kExitDamaged;
  }
  return 0;
}

int unreadable(const std::string& file, const Status& why) {
  std::fprintf(stderr, "wavetank: Cannot read '%s': %s\n", file.c_str(),
               std::string(message_of(why)).c_str());
  return kExitDamaged;
}

// Follows the output of whatever could be shown.
int say_problem(const RunReport& shown) {
  for (const std::string& notice : shown.notices) std::fprintf(stderr, "wavetank: %s\n", notice.c_str());
  if (shown.problem.empty()) return 0;
  std::fprintf(stderr, "wavetank: not to the end of the run: %s\n", shown.problem.c_str());
  return kExitDamaged;
}

int tell_story(const std::string& file) {
  const StatusOr<RunReport> told = report_run(file, ReportOptions::Form::text);
  if (!told.ok()) return unreadable(file, told.status());
  std::fputs(told->text.c_str(), stdout);
  std::fflush(stdout);
  // Scripts search and count the lines of standard output, so that has only events.
  std::fputs((told->diagnosis + deliveries_text(told->deliveries)).c_str(), stderr);
  return say_problem(*told);
}

int print_storage(const std::string& file) {
  StatusOr<JournalReader> journal = JournalReader::open_file(file);
  if (!journal.ok()) return unreadable(file, journal.status());
  const StatusOr<cluster::ClusterOptions> options = recorded_options(journal->head());
  if (!options.ok()) return unreadable(file, options.status());
  SimulatedCluster simulated(*options);
  const ReplayResult result = replay_on(simulated, std::move(*journal));
  print(simulated.query(R"({"get":"storage"})"));
  simulated.cluster().image()->for_each_topic([&simulated](const controller::TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      json::object line{{"topic", topic.name}, {"partition", number}};
      json::object question = line;
      question["get"] = "partition_storage";
      line["storage"] = cluster::parse_answer(simulated.query(json::serialize(question)));
      print(json::serialize(line));
    }
  });
  if (result.equal && result.complete) return 0;
  std::fprintf(stderr, "wavetank: the %s, so the storage may differ from that of the recorded run\n",
               result.equal ? "recording is partial" : "replay differs");
  return result.equal ? kExitDamaged : kExitDifference;
}

}  // namespace

int report(const ReportArguments& arguments) {
  const std::string path = arguments.out.empty() ? arguments.file + ".html" : arguments.out;
  if (is_same_file(arguments.file, path)) {
    std::fprintf(stderr, "wavetank: The report would overwrite the recording '%s'.\n", path.c_str());
    return kExitUsage;
  }
  const StatusOr<RunReport> page = report_run(arguments.file);
  if (!page.ok()) return unreadable(arguments.file, page.status());
  if (const Status written = write_output(path, FileKind::other, Audience::owner, page->text);
      !written.ok()) {
    std::fprintf(stderr, "wavetank: %s\n", printable(message_of(written)).c_str());
    return 1;
  }
  print(path + ": " + std::to_string(page->events) + " events");
  return say_problem(*page);
}

int replay(const ReplayArguments& arguments) {
  StatusOr<JournalReader> journal = JournalReader::open_file(arguments.file);
  if (!journal.ok())
    return damaged(arguments, "Cannot replay '" + arguments.file +
                                  "': " + std::string(message_of(journal.status())) + ".");
  const TimeNs start_ns = journal->head().epoch_ns;
  const StatusOr<ReplayResult> result = replay_session(std::move(*journal));
  if (!result.ok())
    return damaged(arguments,
                   "Cannot replay '" + arguments.file + "': " + std::string(message_of(result.status())));
  return say_result(arguments, *result, start_ns);
}

int inspect(const InspectArguments& arguments) {
  if (arguments.story) return tell_story(arguments.file);
  if (arguments.storage) return print_storage(arguments.file);
  StatusOr<JournalReader> journal = JournalReader::open_file(arguments.file);
  if (!journal.ok()) {
    std::fprintf(stderr, "wavetank: Cannot read '%s': %s.\n", arguments.file.c_str(),
                 std::string(message_of(journal.status())).c_str());
    return kExitDamaged;
  }
  const JournalHead head = journal->head();
  print("code " + head.code_version + ", " + head.compiler + ", " + head.library_versions);
  print("format " + std::to_string(head.format));
  print("clock " + std::string(clock_mode_name(head.clock)) + ", seed " + std::to_string(head.seed));
  print("options " + head.options_json);
  for (const ListenerAddress& listener : head.listeners) {
    print("listener " + listener.name + " at " + listener.host + ":" + std::to_string(listener.port));
  }
  Entry entry;
  for (std::uint64_t count = 0; journal->next(entry); ++count) {
    if (arguments.most != 0 && count >= arguments.most) return 0;
    print(printable(to_text(entry, head.epoch_ns)));
  }
  if (journal->complete()) return 0;
  std::fprintf(stderr, "wavetank: the recording is partial: %s\n", journal->problem().c_str());
  return kExitDamaged;
}

}  // namespace wt::harness::cli
