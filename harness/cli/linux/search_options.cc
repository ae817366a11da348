#include "harness/cli/linux/search_options.h"

#include <absl/strings/numbers.h>

#include <CLI/CLI.hpp>
#include <array>
#include <filesystem>

#include "harness/cli/arguments.h"
#include "harness/cli/linux/explore_arguments.h"
#include "harness/core/journal/text_file.h"
#include "harness/search/known_findings.h"

namespace wt::harness::cli {

void take_shard(const std::string& text, search::Settings& settings) {
  const std::size_t slash = text.find('/');
  if (slash == std::string::npos || !absl::SimpleAtoi(text.substr(0, slash), &settings.shard) ||
      !absl::SimpleAtoi(text.substr(slash + 1), &settings.shards) || settings.shard < 0 ||
      settings.shard >= settings.shards)
    throw CLI::ValidationError("--shard", "'" + text + "' is not a shard such as 0/8 or 7/8");
}

Status take_known(const std::string& file, search::Settings& settings) {
  if (file.empty()) return ok_status();
  StatusOr<search::Summary> earlier = read_summary(file);
  if (!earlier.ok())
    return make_status(StatusCode::kInvalidArgument, "--known: cannot read '" + file + "': " +
                                                         std::string(message_of(earlier.status())) + ".");
  settings.known = std::make_shared<search::KnownFindings>(*std::move(earlier));
  return ok_status();
}

StatusOr<search::Summary> read_summary(const std::string& file) {
  if (!std::filesystem::exists(file)) return make_status(StatusCode::kNotFound, "there is no such file");
  const StatusOr<std::string> text = read_text_file(file);
  return text.ok() ? search::summary_from_json(search::parse_or_null(*text)) : text.status();
}

int exit_code_for(const search::Summary& summary) {
  using enum search::Conclusion;
  switch (search::conclusion_of(summary)) {
    case passed:
      return 0;
    case inconclusive:
      return kExitInconclusive;
    case out_of_time:
      return kExitNeverEnds;
    case unsafe:
      return kExitUnsafe;
    case stuck:
      return kExitStuck;
    case test_fails:
      return kExitMissed;
    case internal_error:
      break;
  }
  return kExitDied;
}

int exit_code_for(const search::SearchError& error) {
  // These are in the order of SearchError::Reason.
  constexpr std::array kCodes = {kExitUsage,     kExitUsage,      kExitFailsWithoutFaults, kExitNeverConnects,
                                 kExitNeverEnds, kExitNoService,  kExitNoCommand,          kExitInconclusive,
                                 kExitDied,      kExitInterrupted};
  return kCodes.at(static_cast<std::size_t>(error.reason));
}

}  // namespace wt::harness::cli
