// `wavetank convert`
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "harness/cli/commands.h"
#include "harness/convert/conversion.h"
#include "harness/timeline/text.h"

namespace wt::harness::cli {
namespace {

constexpr std::size_t kLongestConversionLine_bytes = 600;

void tell_of_conversion(const std::string& line) {
  const bool is_cut = line.size() > kLongestConversionLine_bytes;
  std::fprintf(stderr, "%s%s\n", printable(line.substr(0, kLongestConversionLine_bytes)).c_str(),
               is_cut ? "…" : "");
}

int fail_conversion(const std::string& file, std::string_view why, int exit_code = kExitDamaged) {
  tell_of_conversion("wavetank: " + file + ": " + std::string(why));
  return exit_code;
}

bool write_conversion(const convert::Conversion& conversion, const std::string& path) {
  std::string text = scenario::to_text(conversion.scenario);
  for (const std::string& note : conversion.notes) text += "# " + printable(note) + "\n";
  if (!conversion.difference.empty()) text += "# This scenario does not reproduce its recording.\n";
  text = scenario::format_scenario(text).value_or(text);
  if (path.empty()) return std::fputs(text.c_str(), stdout) >= 0 && std::fflush(stdout) == 0;
  std::ofstream file(path, std::ios::binary | std::ios::trunc);
  return static_cast<bool>(file << text << std::flush);
}

}  // namespace

int convert_recording(const ConvertArguments& arguments) {
  if (std::error_code ignored; std::filesystem::equivalent(arguments.file, arguments.out, ignored))
    return fail_conversion(arguments.out, "the scenario would replace its recording", kExitUsage);
  if (arguments.out.ends_with(".wtj"))
    return fail_conversion(arguments.out, "that is the name of a recording, not of a scenario", kExitUsage);
  const StatusOr<JournalReader> journal = JournalReader::open_file(arguments.file);
  if (!journal.ok()) return fail_conversion(arguments.file, message_of(journal.status()));
  StatusOr<convert::Transcript> transcript = convert::transcribe(*journal);
  if (!transcript.ok()) return fail_conversion(arguments.file, message_of(transcript.status()));
  int exit_code = 0;
  if (!transcript->problem.empty()) {
    transcript->notes.insert("Only a part of the recording is converted: " + transcript->problem + ".");
    exit_code = kExitDamaged;
  }
  convert::Conversion conversion = convert::convert(*transcript);
  std::string verdict =
      transcript->problem.empty() ? "reproduces the recording." : "reproduces only a part of the recording.";
  if (!conversion.difference.empty()) {
    verdict = "does not reproduce the recording. " + conversion.difference;
    exit_code = std::max(exit_code, kExitDifference);
    if (!arguments.check.empty()) conversion.notes.insert("The scenario is not shrunk.");
  } else if (!arguments.check.empty()) {
    tell_of_conversion("Shrinking " + counted(std::ssize(conversion.scenario.steps), "step") + "…");
    if (StatusOr<convert::Conversion> small = convert::shrink(*transcript, conversion, arguments.check);
        small.ok()) {
      conversion = *std::move(small);
      verdict = "reproduces the finding. " + conversion.scenario.about;
    } else {
      exit_code =
          fail_conversion(arguments.file, message_of(small.status()), std::max(exit_code, kExitMissed));
    }
  }
  conversion.scenario.name =
      std::filesystem::path(arguments.out.empty() ? arguments.file : arguments.out).stem().string();
  if (!write_conversion(conversion, arguments.out))
    return fail_conversion(arguments.out.empty() ? "standard output" : arguments.out, "it cannot be written");
  for (const std::string& note : conversion.notes) tell_of_conversion("note: " + note);
  tell_of_conversion("The scenario has " + counted(std::ssize(conversion.scenario.steps), "step") + " and " +
                     verdict);
  return exit_code;
}

}  // namespace wt::harness::cli
