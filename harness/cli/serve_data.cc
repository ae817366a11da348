#include "harness/cli/serve_data.h"

#include <chrono>
#include <cstdio>
#include <filesystem>

#include <array>
#include <fstream>
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/journal/paths.h"
#include "harness/core/runner/session_core.h"
#include "harness/core/text/text.h"
#include "harness/host/system/signals.h"
#include "sim/broker/settings.h"
#include "sim/controller/names.h"
#include "sim/kernel/warnings.h"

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
    if (!topic.entry_format.empty())
      request["properties"].emplace_object()[cluster::json_view(broker::kEntryFormatProperty)] =
          topic.entry_format;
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

// The line of the type `cluster` follows the header.
json::object cluster_line_of(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::array<char, 1024> line{};
  file.getline(line.data(), line.size()).getline(line.data(), line.size());
  json::object fields = cluster::parse_object(line.data()).value_or(json::object());
  return json_access::text_at(fields, "type") == "cluster" ? fields : json::object();
}

// More partitions would send keys elsewhere, so the file's topic stays as it is.
void warn_of_other_shapes(cluster::Cluster& cluster, const std::vector<TopicArgument>& topics) {
  const controller::ImagePtr image = cluster.image();
  for (const TopicArgument& wanted : topics) {
    const controller::TopicState* const topic = image->topic(controller::kafka_topic_name(wanted.name));
    if (topic == nullptr) continue;
    const std::string* const stored = topic->property(broker::kEntryFormatProperty);
    if (const std::string format = stored == nullptr ? "pulsar" : *stored;
        !wanted.entry_format.empty() && wanted.entry_format != format) {
      warn(cluster.kernel(), WarningKind::restart, "data.format." + wanted.name,
           absl::StrCat("--topic has no effect on '", wanted.name,
                        "', which the file of --data has with the entry format ", format, "."));
    }
    const auto factor = std::ssize(topic->partition(0)->replicas);
    if ((wanted.partitions <= 0 || wanted.partitions == topic->partition_count()) &&
        (wanted.replication_factor <= 0 || wanted.replication_factor == factor))
      continue;
    warn(cluster.kernel(), WarningKind::restart, "data.topic." + wanted.name,
         absl::StrCat("--topic has no effect on '", wanted.name,
                      "', which the file of --data has with the partition count ", topic->partition_count(),
                      " and the replication factor ", factor, "."));
  }
}

}  // namespace

TransferProgress progress_of(const std::string& activity) {
  return [activity, told = std::chrono::steady_clock::now()](std::uint64_t bytes) mutable {
    if (const auto now = std::chrono::steady_clock::now(); now - told >= kProgressInterval) {
      told = now;
      std::fprintf(stderr, "wavetank: %s: %llu MiB\n", printable(activity).c_str(),
                   static_cast<unsigned long long>(bytes >> 20));
    }
    return !is_interrupted_by_signal();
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
  StatusOr<std::unique_ptr<OutputFile>> file =
      OutputFile::open(arguments.file, FileKind::dump, Audience::owner);
  // Opening has settled an interrupted save, so the file shows its beginning.
  std::error_code absent;
  const bool has_contents = std::filesystem::file_size(to_path(arguments.file), absent) > 0 && !absent;
  if (has_contents && std::ifstream(to_path(arguments.file)) &&
      kind_of_file(arguments.file) != FileKind::dump) {
    return make_status(StatusCode::kInvalidArgument,
                       "--data: '" + arguments.file +
                           "' is no dump of Wavetank, and a save would replace it. Give it to --load, and "
                           "give --data a new file.");
  }
  if (!file.ok()) return file.status();
  if (!(*file)->is_regular())
    return make_status(StatusCode::kInvalidArgument,
                       "--data: '" + arguments.file + "' is not a regular file.");
  data.file_ = *std::move(file);
  data.journal_ = std::make_unique<DataJournal>(*data.file_);
  data.cluster_line_ = cluster_line_of(arguments.file);
  return data;
}

void ServedData::prepare(SessionOptions& options) const {
  if (options.cluster.cluster_id.empty())
    options.cluster.cluster_id = json_access::text_at(cluster_line_, "cluster_id");
  options.holds_clients = file_ != nullptr || !arguments_.load_files.empty();
}

Status ServedData::restart(const ExecuteCommand& execute) const {
  if (cluster_line_.empty()) return load_into(execute, arguments_.file, {.restart = "data"});
  const json::object whole =
      load_file(arguments_.file, {.restart = "whole"}, execute, progress_of("loading " + arguments_.file));
  if (!whole.contains("error")) return ok_status();
  const std::string message = error_message_in(whole);
  // Only a refusal of the file leaves the cluster as it was.
  const std::string code = json_access::text_at(whole.at("error"), "code");
  if (code != "invalid_argument" && code != "already_exists")
    return make_status(StatusCode::kDataLoss, message);
  Status loaded = load_into(execute, arguments_.file, {.restart = "data"});
  if (!loaded.ok()) return loaded;
  const std::string reason(absl::StripSuffix(
      absl::StripPrefix(message, "Cannot load '" + arguments_.file + "': "), " Nothing was loaded."));
  std::fprintf(stderr,
               "wavetank: warning: %s was edited or does not fit this cluster, so it was loaded without its "
               "ids, group "
               "members, share groups and open transactions. Restart the clients that have stayed up. (%s)\n",
               printable(file_->name()).c_str(), printable(reason).c_str());
  return loaded;
}

Status ServedData::fill(const ExecuteCommand& execute, const PostToCore& post,
                        const std::vector<TopicArgument>& topics) {
  std::error_code absent;
  const std::uintmax_t kept_bytes =
      file_ == nullptr ? 0 : std::filesystem::file_size(to_path(arguments_.file), absent);
  // The kept file has what the first start has loaded and created, and whatever has become of it since.
  const bool is_restart = kept_bytes > 0 && !absent;
  if (journal_ != nullptr) post([&journal = *journal_](SessionCore& core) { journal.attach(core); });
  Status status = is_restart ? restart(execute) : ok_status();
  if (status.ok() && is_restart)
    post([topics](SessionCore& core) { warn_of_other_shapes(core.simulated().cluster(), topics); });
  if (status.ok()) status = create_topics(execute, topics, is_restart);
  for (const std::string& path : arguments_.load_files) {
    if (status.ok() && !is_restart)
      status = load_into(
          execute, path,
          {.shift_timestamps = arguments_.shift_timestamps, .key_separator = arguments_.key_separator});
  }
  if (!status.ok() || file_ == nullptr) return status;
  // This shows that saving works, and tells the next start that this run may have issued ids.
  status = write(execute, false);
  // After a full disk, the second dump goes by another folder.
  if (!status.ok()) status = write(execute, false);
  if (!status.ok()) return make_status(StatusCode::kDataLoss, std::string(message_of(status)));
  periodic_ = std::make_unique<PeriodicSave>(*journal_, post);
  return status;
}

Status ServedData::save(const ExecuteCommand& execute) {
  if (file_ == nullptr) return ok_status();
  periodic_.reset();
  if (has_failed()) return journal_->status();
  const Status saved = write(execute, true);
  // The file has every change, so the next start only takes longer.
  if (!saved.ok() && !has_failed()) {
    std::fprintf(stderr,
                 "wavetank: warning: %s It has all acknowledged data, for --data but not for --load.\n",
                 printable(message_of(saved)).c_str());
  }
  return journal_->status();
}

Status ServedData::write(const ExecuteCommand& execute, bool shuts_down) {
  // A second signal must not cost the data, so it does not cancel.
  const TransferProgress progress = progress_of("saving " + arguments_.file);
  const auto never_cancels = [&progress](std::uint64_t bytes) {
    progress(bytes);
    return true;
  };
  json::object request;
  request["restart"] = true;
  request["shut_down"] = shuts_down;
  const StatusOr<int> descriptor = journal_->begin_save();
  if (!descriptor.ok()) return descriptor.status();
  const json::object last_page = write_dump(*descriptor, file_->name(), request, execute, never_cancels);
  if (shuts_down) print_dump_notes(last_page);
  const std::string message = error_message_in(last_page);
  const Status ended = journal_->end_save(*descriptor, message.empty());
  return message.empty() ? ended : make_status(StatusCode::kDataLoss, message + " The file is unchanged.");
}

}  // namespace wt::harness::cli
