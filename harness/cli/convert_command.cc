// `wavetank convert`
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "harness/check/traffic/history_reader.h"
#include "harness/cli/commands.h"
#include "harness/cli/serve_messages.h"
#include "harness/core/journal/paths.h"
#include "harness/core/text/text.h"
#include "harness/host/system/files.h"
#include "harness/host/system/output_file.h"
#include "harness/replay/convert/fallback.h"

namespace wt::harness::cli {
namespace {

void tell_of_conversion(const std::string& line) {
  std::fprintf(stderr, "%s\n", printable(line).c_str());
}

int fail_conversion(const std::string& file, std::string_view why, int exit_code = kExitDamaged) {
  tell_of_conversion("wavetank: " + file + ": " + std::string(why));
  return exit_code;
}

Status write_conversion(const convert::Conversion& conversion, const std::vector<std::string>& missing,
                        const std::string& path) {
  std::string text = scenario::to_text(conversion.scenario);
  for (const std::string& note : conversion.notes) text += "# " + printable(note) + "\n";
  if (!missing.empty())
    text += conversion.difference.empty()
                ? "# This scenario reproduces its recording only in part. It lacks this:\n"
                : "# This scenario lacks this:\n";
  for (const std::string& trouble : missing) text += "# " + printable(trouble) + "\n";
  if (!conversion.difference.empty()) text += "# This scenario does not reproduce its recording.\n";
  text = scenario::format_scenario(text).value_or(text);
  if (!path.empty()) return write_output(path, FileKind::scenario, Audience::owner, text);
  if (write_to_file(kStandardOutput, text)) return ok_status();
  return make_status(StatusCode::kUnavailable,
                     std::string("Cannot write standard output: ") + std::strerror(errno) + ".");
}

void print_conversion_json(const convert::Reproduction& result, bool reproduces, int exit_code) {
  const auto list_of = [](const auto& sentences) {
    cluster::json::array list;
    for (const std::string& sentence : sentences) list.emplace_back(printable(sentence));
    return list;
  };
  cluster::json::object out;
  out["exit_code"] = exit_code;
  out["reproduces"] = reproduces;
  out["notes"] = list_of(result.conversion.notes);
  out["missing"] = list_of(result.missing);
  std::puts(cluster::json::serialize(out).c_str());
}

}  // namespace

int convert_recording(const ConvertArguments& arguments) {
  if (std::error_code ignored;
      std::filesystem::equivalent(to_path(arguments.file), to_path(arguments.out), ignored))
    return fail_conversion(arguments.out, "the scenario would replace its recording", kExitUsage);
  if (arguments.out.ends_with(".wtj"))
    return fail_conversion(arguments.out, "that is the name of a recording, not of a scenario", kExitUsage);
  if (!arguments.matches.empty() && !arguments.check.starts_with("lost") &&
      !arguments.check.starts_with("duplicate"))
    return fail_conversion(arguments.file, "--match needs --shrink lost or --shrink duplicate", kExitUsage);
  const StatusOr<JournalReader> journal = JournalReader::open_file(arguments.file);
  if (!journal.ok()) return fail_conversion(arguments.file, message_of(journal.status()));
  StatusOr<convert::Transcript> transcript = convert::transcribe(*journal);
  if (!transcript.ok()) return fail_conversion(arguments.file, message_of(transcript.status()));
  int exit_code = 0;
  if (!transcript->problem.empty()) {
    transcript->notes.insert("Only a part of the recording is converted: " + transcript->problem + ".");
    exit_code = kExitDamaged;
  }
  convert::Reproduction result{convert::convert(*transcript)};
  convert::Conversion& conversion = result.conversion;
  std::string verdict =
      transcript->problem.empty() ? "reproduces the recording." : "reproduces only a part of the recording.";
  if (!arguments.check.empty() && !conversion.difference.empty()) {
    const std::string note =
        "The scenario is not shrunk, because simulated clients do not repeat the recording.";
    conversion.notes.insert(note);
    transcript->notes.insert(note);
    exit_code = std::max(exit_code, kExitDifference);
  } else if (!arguments.check.empty()) {
    tell_of_conversion("Shrinking " + counted(std::ssize(conversion.scenario.steps), "step") + "…");
    const StatusOr<traffic::History> history = traffic::read_history(*journal);
    if (!history.ok()) return fail_conversion(arguments.file, message_of(history.status()));
    if (StatusOr<convert::Conversion> small =
            convert::shrink(*transcript, *history, conversion, arguments.check, arguments.matches);
        small.ok()) {
      conversion = *std::move(small);
      verdict = "reproduces the finding. " + conversion.scenario.about;
    } else {
      exit_code =
          fail_conversion(arguments.file, message_of(small.status()), std::max(exit_code, kExitMissed));
    }
  }
  if (conversion.scenario.about.empty())
    result = convert::best_reproduction(conversion, *transcript, *journal);
  const std::vector<std::string>& missing = result.missing;
  if (result.dropped_faults > 0)
    conversion.difference =
        "It has the final state, but lacks " + counted(result.dropped_faults, "fault") + " that fired.";
  if (!conversion.difference.empty()) {
    verdict = "does not reproduce the recording. " + conversion.difference;
  } else if (const std::int64_t problems = std::ssize(missing) + result.missing_flows; problems > 0) {
    verdict = "reproduces the recording only in part: it has the final state, but lacks " +
              counted(problems, "problem") + " of the diagnosis.";
  } else if (result.other_incidents > 0) {
    verdict = "reproduces the recording only in part: it has the final state, but differs in " +
              counted(result.other_incidents, "incident") + ".";
  } else if (result.needs_no_fault) {
    verdict = "reproduces the recording only in part: no step fails without its faults.";
  }
  if (!conversion.difference.empty() && result.dropped_faults == 0)
    exit_code = std::max(exit_code, kExitDifference);
  const bool reproduces = conversion.difference.empty() && missing.empty() && result.missing_flows == 0 &&
                          result.other_incidents == 0 && !result.needs_no_fault;
  if (exit_code == 0 && !reproduces) exit_code = kExitDifference;
  conversion.scenario.name = to_path(arguments.out.empty() ? arguments.file : arguments.out).stem().string();
  if (const Status written = write_conversion(conversion, missing, arguments.out); !written.ok())
    return complain(printable(message_of(written)), kExitDamaged);
  for (const std::string& note : conversion.notes) tell_of_conversion("note: " + note);
  for (const std::string& trouble : missing) tell_of_conversion("missing: " + trouble);
  tell_of_conversion("The scenario has " + counted(std::ssize(conversion.scenario.steps), "step") + " and " +
                     verdict);
  if (arguments.json) print_conversion_json(result, reproduces, exit_code);
  return exit_code;
}

}  // namespace wt::harness::cli
