#include "harness/cli/linux/search_options.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <filesystem>

#include "harness/cli/arguments.h"
#include "harness/cli/linux/explore_arguments.h"
#include "harness/core/journal/text_file.h"
#include "harness/search/known_findings.h"

namespace wt::harness::cli {
namespace {

// An editor may have spread a result over many lines.
StatusOr<cluster::json::value> parse_result(std::string_view text) {
  cluster::json::stream_parser parser;
  boost::system::error_code error;
  const std::string_view parsed = text.substr(0, parser.write(text.data(), text.size(), error));
  if (!error) parser.finish(error);
  if (!error) return parser.release();
  return make_status(StatusCode::kInvalidArgument,
                     absl::StrCat("it is not valid JSON at line ", std::ranges::count(parsed, '\n') + 1,
                                  ", column ", parsed.size() - parsed.rfind('\n'), ": ", error.message()));
}

}  // namespace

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
  if (!text.ok()) return text.status();
  const StatusOr<cluster::json::value> result = parse_result(*text);
  return result.ok() ? search::summary_from_json(*result) : result.status();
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
  constexpr std::array kCodes = {kExitUsage,      kExitFailsWithoutFaults, kExitNeverEnds,
                                 kExitNoService,  kExitInconclusive,       kExitDied,
                                 kExitInterrupted};
  return kCodes.at(static_cast<std::size_t>(error.reason));
}

}  // namespace wt::harness::cli
