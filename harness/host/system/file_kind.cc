#include "harness/host/system/file_kind.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "harness/core/journal/paths.h"
#include "harness/core/journal/writer.h"
#include "sim/cluster/dump/parser.h"

namespace wt::harness {
namespace {

// It holds the first record of an export, also one of Kafka's largest default size in JSON.
constexpr std::uintmax_t kTelling_bytes = std::uintmax_t{8} << 20;

bool has_dump_header(std::string_view text) {
  const std::string_view first_object = text.substr(0, text.find('}'));
  return absl::StartsWith(absl::StripLeadingAsciiWhitespace(absl::string_view(text.data(), text.size())),
                          "{") &&
         first_object.find(R"("wavetank_dump")") != std::string_view::npos;
}

// A later line may be damaged, so the parser's verdict does not count.
bool has_loadable_data(const std::string& beginning, bool is_whole) {
  cluster::dump::Parser alone(0, {}, {.topic = std::nullopt, .is_as_recorded = true});
  alone.take(beginning, is_whole).IgnoreError();
  const cluster::dump::Contents& read = alone.contents();
  if (!read.logs.empty() || !read.waiting.empty() || !read.topics.empty() || !read.schemas.empty())
    return true;
  // Only the first of these reads a damaged export, and only the second the console consumer's output.
  return std::ranges::any_of(std::array{true, false}, [&](bool is_lenient) {
    cluster::dump::Parser for_topic(0, {}, {.topic = "any", .is_as_recorded = is_lenient});
    for_topic.take(beginning, is_whole).IgnoreError();
    return for_topic.is_export();
  });
}

bool has_scenario_step(const std::string& text) {
  const std::vector<absl::string_view> lines = absl::StrSplit(text, absl::ByAnyChar("\r\n"));
  return std::ranges::any_of(lines, [](absl::string_view line) {
    if (!absl::ConsumePrefix(&line, "step")) return false;
    absl::ConsumePrefix(&line, ":");
    return absl::StartsWith(absl::StripLeadingAsciiWhitespace(line), "{");
  });
}

}  // namespace

FileKind kind_of_file(const std::string& path) {
  std::error_code no_regular_file;
  const std::uintmax_t size_bytes = std::filesystem::file_size(to_path(path), no_regular_file);
  if (no_regular_file || size_bytes == 0) return FileKind::other;
  std::string beginning(static_cast<std::size_t>(std::min(size_bytes, kTelling_bytes)), '\0');
  std::ifstream file(to_path(path), std::ios::binary);
  file.read(beginning.data(), std::ssize(beginning));
  beginning.resize(static_cast<std::size_t>(file.gcount()));
  if (beginning.starts_with(kJournalMagic.substr(0, kJournalMagic.size() - 1))) return FileKind::recording;
  const bool is_whole = beginning.size() == size_bytes;
  const std::string text(TextDecoder().decode(beginning, is_whole));
  if (has_dump_header(text)) return FileKind::dump;
  if (path.ends_with(".textproto") || has_scenario_step(text)) return FileKind::scenario;
  // A shell's 2>&1 puts kcat's messages before its records.
  const std::size_t records_at = text.starts_with("% ") ? text.find("\n{") + 1 : 0;
  return has_loadable_data(text.substr(records_at), is_whole) ? FileKind::exported : FileKind::other;
}

Status check_replacement(const std::string& path, FileKind kind) {
  constexpr std::array kNames = {"", "a dump", "an export of records", "a recording", "a scenario"};
  const FileKind former = kind_of_file(path);
  if (former == FileKind::other || former == kind) return ok_status();
  return make_status(StatusCode::kInvalidArgument,
                     absl::StrCat("it is ", kNames.at(static_cast<std::size_t>(former)),
                                  ", which would be lost; choose another name, or remove that file"));
}

}  // namespace wt::harness
