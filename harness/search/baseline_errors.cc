#include "harness/search/baseline_errors.h"

#include <absl/strings/str_join.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/core/text/text.h"
#include "harness/host/system/output_file.h"
#include "harness/search/assessment.h"
#include "harness/search/command_output.h"
#include "harness/search/run_folder.h"

namespace wt::harness::search {
namespace {

SearchError failure_without_faults(SearchError::Reason reason, const std::string& sentence,
                                   const Played& played, const Settings& settings) {
  constexpr std::size_t kLines = 12;
  if (played.remarks.cut == process::Cut::deadline) reason = SearchError::Reason::never_ends;
  // The failure of a process may quote its last lines itself.
  const std::vector<std::string> last = last_lines(played.output, 1);
  const bool is_quoted = played.failure == "process.crashed" || played.failure == "process.sanitizer" ||
                         (!last.empty() && played.failure_text.ends_with(last.front()));
  std::string text = sentence + (is_quoted ? "" : quoted_lines("\nThe last output:", played.output, kLines));
  if (settings.out.empty() || last_lines(played.output, kLines + 1).size() <= kLines) return {reason, text};
  std::error_code ignored;
  std::filesystem::create_directories(settings.out, ignored);
  const std::string path = settings.out + "/without-faults.log";
  const Status written = write_output(path, FileKind::other, Audience::owner, played.output);
  return {reason,
          text + "\n" +
              (written.ok() ? "The whole output is in " + path + "." : std::string(message_of(written)))};
}

}  // namespace

std::optional<SearchError> object_to_run(const Played& played, const Settings& settings) {
  if (settings.is_interrupted()) return SearchError{SearchError::Reason::interrupted, "Interrupted."};
  const std::string problem = played.history ? played.history->problem : "It has no process.";
  if (played.failure.empty() && problem.empty()) return std::nullopt;
  if (played.remarks.cut == process::Cut::deadline && settings.is_time_over())
    return SearchError{SearchError::Reason::never_ends,
                       kNoTimeForFaults + (" Raise " + settings.option("time") + ".")};
  const std::string advice =
      played.remarks.cut == process::Cut::deadline ? " --timeout gives it longer." : "";
  const std::string heading = settings.front_end == FrontEnd::command
                                  ? "A run without faults fails in virtual time: "
                                  : "The program fails without faults, as " + played.failure + ". ";
  std::string notes;
  for (const std::string& note :
       played.failure == "liveness.service" ? played.remarks.notes : std::set<std::string>())
    notes += "\n" + note;
  return failure_without_faults(
      SearchError::Reason::fails_without_faults,
      heading + (played.failure.empty() ? problem : played.failure_text) + advice + notes, played, settings);
}

std::optional<SearchError> object_to_test(const Played& played, const Settings& settings) {
  if (!played.test || !played.test->failed()) return std::nullopt;
  std::string sentence = played.test->exit_code ? "The test fails without faults, with exit code " +
                                                      std::to_string(*played.test->exit_code) + "."
                                                : "The test does not end within ten minutes of virtual time.";
  for (const std::string& note : played.remarks.notes) sentence += "\n" + note;
  if (settings.front_end == FrontEnd::command) sentence += "\nIf it has begun too early, see --ready.";
  return failure_without_faults(
      played.test->exit_code ? SearchError::Reason::fails_without_faults : SearchError::Reason::never_ends,
      sentence, played, settings);
}

// A service without work has often been given its input under another topic's name.
SearchError idle_service_error(const Played& played, const Settings& settings) {
  std::set<std::string> topics;
  for (const ClientRequest& request : played.history->requests)
    topics.insert(request.topics.begin(), request.topics.end());
  std::string sentence = "In virtual time the service has neither received nor written a record.";
  const bool has_connected = std::ranges::any_of(
      played.history->requests, [](const ClientRequest& request) { return request.pid != 0; });
  if (played.history->has_change(ProcessChange::Kind::exited))
    sentence += " Its command has ended, and must stay in the foreground.";
  if (!has_connected) sentence += " It has never connected to KAFKA_BOOTSTRAP_SERVERS or PULSAR_SERVICE_URL.";
  if (!played.test && settings.front_end == FrontEnd::command)
    sentence +=
        " Only the cluster's data is its input there, as from --load. For calls or other input, see --test.";
  if (played.test && played.test->calls.empty()) sentence += " The test has made no call to it.";
  if (!topics.empty())
    sentence += " The service has asked for '" + printable(absl::StrJoin(topics, "', '")) +
                "'. Check that the input has records under that name.";
  for (const std::string& note :
       played.test || !has_connected ? played.remarks.notes : std::set<std::string>())
    sentence += "\n" + note;
  return failure_without_faults(SearchError::Reason::no_service, sentence, played, settings);
}

}  // namespace wt::harness::search
