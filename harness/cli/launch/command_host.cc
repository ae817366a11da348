#include "harness/cli/launch/command_host.h"

#include <cstdio>

#include "harness/search/command_output.h"

namespace wt::harness::launch {

CommandHost::~CommandHost() {
  if (!setup_.skips) return;
  tell_of_clocks();
  std::fflush(stdout);
  std::fprintf(
      stderr, "wavetank: %s\n",
      skip::skipped_text(clock_log_.skipped_ns(), settings_.elapsed_ns(), clock_log_.culprit()).c_str());
}

void CommandHost::tell_of_clocks() {
  if (!setup_.skips) return;
  for (const std::string& warning : clock_log_.read_news())
    settings_.tell("wavetank: warning: " + warning + "\n", false);
}

std::optional<search::SearchError> CommandHost::object_to(const search::RealRun& run,
                                                          const search::RunEnd& end) const {
  using How = search::RunEnd::How;
  using Reason = search::SearchError::Reason;
  constexpr std::size_t kLines = 25;
  if (end.how == How::interrupted) return {{Reason::internal, "The process of a run was killed."}};
  if (end.how == How::no_cluster) return {{Reason::internal, end.message}};
  if (end.how == How::no_command) return {{Reason::no_command, end.message}};
  const bool connected = search::has_clients(run.folder);
  const std::string unconnected =
      connected ? ""
                : " It never connected to the cluster. Its clients must use KAFKA_BOOTSTRAP_SERVERS or "
                  "PULSAR_SERVICE_URL, or a fixture of this Wavetank release.";
  const std::string output =
      search::quoted_lines(" Its last output:", search::read_file(run.folder + "/output"), kLines) +
      search::quoted_lines(
          "\nThe last output of the service:", search::read_file(run.folder + "/service-output"), kLines);
  if (end.how == How::timed_out && search::file_exists(run.folder + "/service-failed"))
    return {
        {Reason::never_ends, "The service fails without faults, and the command has not ended." + output}};
  if (end.how == How::timed_out) {
    return {
        {Reason::never_ends, "The command did not end within " + std::to_string(end.took_ns / kSecond_ns) +
                                 " s. It must be a test that ends by itself; --timeout gives it more time." +
                                 unconnected + output}};
  }
  if (end.exit_code != 0) {
    const std::string hint =
        settings_.jobs > 1 ? " If runs cannot share its ports or files, leave out --jobs."
        : run.number > 1   ? " It passed the first time, so it is flaky or leaves state behind."
                           : "";
    return {{Reason::fails_without_faults, "The command fails without faults, with exit code " +
                                               std::to_string(end.exit_code) + "." + hint + unconnected +
                                               output}};
  }
  if (connected) return std::nullopt;
  return {{Reason::never_connects,
           "The command passed." + unconnected +
               " Check also that the test is not skipped or cached (go test needs -count=1)." + output}};
}

}  // namespace wt::harness::launch
