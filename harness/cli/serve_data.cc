#include "harness/cli/serve_data.h"

#include <signal.h>

#include <chrono>
#include <cstdio>
#include <filesystem>

#include "harness/journal/json_access.h"
#include "harness/timeline/text.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;

constexpr auto kProgressInterval = std::chrono::seconds(2);

Status create_topics(const ExecuteCommand& execute, const std::vector<TopicArgument>& topics,
                     bool may_exist) {
  for (const TopicArgument& topic : topics) {
    json::object request;
    request["do"] = "create_topic";
    request["name"] = topic.name;
    if (topic.partitions > 0) request["partitions"] = topic.partitions;
    if (topic.replication_factor > 0) request["replication_factor"] = topic.replication_factor;
    const std::string answer = execute(json::serialize(request));
    const json::object parsed = cluster::parse_object(answer).value_or(json::object());
    if (parsed.contains("ok")) continue;
    if (may_exist && json_access::text_at(json_access::member(parsed, "error"), "code") == "already_exists")
      continue;
    const std::string message = error_message_in(parsed);
    return make_status(StatusCode::kInvalidArgument, "Cannot create the topic '" + topic.name +
                                                         "': " + (message.empty() ? answer : message));
  }
  return ok_status();
}

Status load_into(const ExecuteCommand& execute, const std::string& path, const LoadFileOptions& options) {
  const std::string message =
      error_message_in(load_file(path, options, execute, progress_of("loading " + path)));
  return message.empty() ? ok_status() : make_status(StatusCode::kDataLoss, message);
}

}  // namespace

TransferProgress progress_of(const std::string& activity) {
  return [activity, told = std::chrono::steady_clock::now()](std::uint64_t bytes) mutable {
    if (const auto now = std::chrono::steady_clock::now(); now - told >= kProgressInterval) {
      told = now;
      std::fprintf(stderr, "wavetank: %s: %llu MiB\n", printable(activity).c_str(),
                   static_cast<unsigned long long>(bytes >> 20));
    }
    sigset_t pending;
    return ::sigpending(&pending) != 0 ||
           (sigismember(&pending, SIGINT) == 0 && sigismember(&pending, SIGTERM) == 0);
  };
}

void print_dump_notes(const json::object& last_page) {
  for (const std::string& note : json_access::texts_at(last_page, "notes"))
    std::fprintf(stderr, "wavetank: note: %s\n", printable(note).c_str());
}

StatusOr<ServedData> ServedData::open(const DataArguments& arguments) {
  ServedData data;
  data.arguments_ = arguments;
  if (arguments.file.empty()) return data;
  StatusOr<std::unique_ptr<DumpFile>> file = DumpFile::open(arguments.file);
  if (!file.ok()) return file.status();
  if (!(*file)->is_regular())
    return make_status(StatusCode::kInvalidArgument,
                       "--data: '" + arguments.file + "' is not a regular file.");
  data.file_ = *std::move(file);
  return data;
}

Status ServedData::fill(const ExecuteCommand& execute, const std::vector<TopicArgument>& topics) const {
  std::error_code absent;
  const std::uintmax_t kept_bytes =
      file_ == nullptr ? 0 : std::filesystem::file_size(arguments_.file, absent);
  // The kept file has what the first start has loaded and created, and whatever has become of it since.
  if (kept_bytes > 0 && !absent) {
    const Status loaded = load_into(execute, arguments_.file, {});
    return loaded.ok() ? create_topics(execute, topics, true) : loaded;
  }
  Status status = create_topics(execute, topics, false);
  for (const std::string& path : arguments_.load_files) {
    if (status.ok()) status = load_into(execute, path, {arguments_.shift_timestamps, false});
  }
  return status;
}

Status ServedData::save(const ExecuteCommand& execute) const {
  if (file_ == nullptr) return ok_status();
  // A second signal must not cost the data, so it does not cancel.
  const TransferProgress progress = progress_of("saving " + arguments_.file);
  const auto never_cancels = [&progress](std::uint64_t bytes) {
    progress(bytes);
    return true;
  };
  json::object request;
  request["shut_down"] = true;
  const json::object last_page = file_->write(request, execute, never_cancels);
  print_dump_notes(last_page);
  const std::string message = error_message_in(last_page);
  return message.empty() ? ok_status()
                         : make_status(StatusCode::kDataLoss, message + " The file is unchanged.");
}

}  // namespace wt::harness::cli
