// Reads a file of `serve --data` for a restart: the last save, and the changes that follow it (change_log.h).
//
// The lines that describe something belong to parts, such as the registry or one topic. A change replaces
// some lines of a part, so no part is read before the end of the file.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/dump/lines.h"
#include "sim/cluster/dump/saved_log.h"

namespace wt::cluster::dump {

struct Contents;

inline constexpr const char* kClusterPart = "cluster";
inline constexpr const char* kMetadataPart = "metadata";
inline constexpr const char* kRegistryPart = "registry";
// A topic's name follows these two.
inline constexpr const char* kSchemasPart = "schemas ";
inline constexpr const char* kTopicPart = "topic ";

inline constexpr std::string_view kStartOfChange = R"({"type":"change_)";
inline constexpr const char* kAppendChange = "change_append";
inline constexpr const char* kBoundsChange = "change_bounds";
inline constexpr const char* kCursorChange = "change_cursor";
inline constexpr const char* kLinesChange = "change_lines";
inline constexpr const char* kChangesEnd = "change_end";

// Whether the line of a change ends a group. A crash may have cut the last group short.
bool ends_changes(std::string_view line);

class SavedCluster {
 public:
  // Keeps a line of the save that belongs to a part, and returns whether it does.
  bool keep(std::int64_t number, std::string_view type, const json::object& fields);
  // The batches and records of the save belong to the log that has begun last. The errors are sentences.
  Status begin_log(std::int64_t number, const LogLine& line);
  SavedLog* last_log() const noexcept { return last_log_; }
  // The errors of these two name a line.
  Status take_change(std::int64_t number, std::string_view line);
  // The parts must have been read into `contents`.
  Status finish_logs(Contents& contents);

  using Part = std::vector<Numbered<json::object>>;
  const std::map<std::string, Part>& parts() const noexcept { return parts_; }

 private:
  struct Log {
    std::int64_t first_line;
    SavedLog entries;
    std::map<std::string, std::string> cursors;
  };

  Log& log_of(std::int64_t number, const LogLine& line, const std::string& topic_id);
  Status apply_change(std::int64_t number, json::object change);
  Status change_lines(std::int64_t number, const json::object& change);

  std::map<std::string, Part> parts_;
  std::map<std::string, std::string> topic_ids_;              // Those of the save, by name.
  std::map<std::pair<std::string, std::int32_t>, Log> logs_;  // by topic id
  SavedLog* last_log_ = nullptr;
  std::vector<Numbered<std::string>> group_;
  std::uint32_t checksum_ = 0;  // It covers the group.
  bool has_changes_ = false;
  std::optional<std::int64_t> pulsar_line_;
};

}  // namespace wt::cluster::dump
