#include "harness/host/system/data_files.h"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/journal/paths.h"
#include "harness/core/journal/text_file.h"
#include "harness/host/system/bare_load_note.h"
#include "harness/host/system/files.h"
#include "harness/host/system/output_file.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness {
namespace {

namespace json = cluster::json;

// Other calls are served between two parts.
constexpr std::size_t kLoadPart_bytes = std::size_t{256} << 10;

json::object file_error(const std::string& code, const std::string& message) {
  return cluster::parse_answer(cluster::error_answer(code, as_utf8(message)));
}

json::object response_in(const std::string& text) {
  boost::system::error_code error;
  json::value value = json::parse(text, error);
  if (error || !value.is_object()) return file_error("stopped", "The response is not that of a cluster.");
  return std::move(value.get_object());
}

// Keeps the code of an error response, and says what has failed.
json::object with_context(const std::string& context, const json::object& response) {
  return file_error(json_access::text_at(response.at("error"), "code"), context + error_message_in(response));
}

}  // namespace

bool is_same_file(const std::string& first, const std::string& second) {
  namespace fs = std::filesystem;
  if (first.empty() || second.empty()) return false;
  std::error_code error;
  if (fs::exists(to_path(first), error))
    return fs::is_regular_file(to_path(first), error) &&
           fs::equivalent(to_path(first), to_path(second), error);
  const auto folder_of = [](const std::string& path) { return to_path(path).parent_path() / "."; };
  return to_path(first).filename() == to_path(second).filename() &&
         fs::equivalent(folder_of(first), folder_of(second), error);
}

std::string error_message_in(const json::object& response) {
  if (!response.contains("error")) return "";
  const std::string message = json_access::text_at(response.at("error"), "message");
  return message.empty() ? "The command has failed." : message;
}

LoadSource load_source_in(const std::string& argument) {
  const std::size_t sign = argument.find('=');
  std::error_code absent;
  if (sign == 0 || sign == std::string::npos || std::filesystem::exists(to_path(argument), absent))
    return {argument, ""};
  return {argument.substr(sign + 1), argument.substr(0, sign)};
}

json::object load_file(const std::string& argument, const LoadFileOptions& options,
                       const ExecuteCommand& execute, const TransferProgress& progress) try {
  const auto [path, topic] = load_source_in(argument);
  const std::string context = "Cannot load '" + path + "': ";
  std::ifstream file;
  if (const Status opened = open_text_file(path, file); !opened.ok()) {
    return file_error(opened.code() == StatusCode::kNotFound ? "not_found" : "invalid_argument",
                      context + std::string(message_of(opened)) + ".");
  }
  const bool has_keys = !topic.empty() && !options.key_separator.empty();
  BareLoadNote note(path, topic, has_keys ? std::optional(options.key_separator) : std::nullopt);
  std::string part;
  // The first part says what the file is, and the others name its transfer.
  std::string transfer = options.restart.empty() ? "" : R"(,"restart":")" + options.restart + "\"";
  if (!topic.empty()) transfer += R"(,"topic":)" + json::serialize(cluster::json_view(as_utf8(topic)));
  if (has_keys)
    transfer += R"(,"key_separator":)" + json::serialize(cluster::json_view(as_utf8(options.key_separator)));
  for (std::uint64_t total_bytes = 0;;) {
    part.resize(kLoadPart_bytes);
    file.read(part.data(), kLoadPart_bytes);
    part.resize(static_cast<std::size_t>(file.gcount()));
    // The secrets of a line are found only if one part has all of it.
    for (char next = 0; !part.ends_with('\n') && part.size() < 2 * kLoadPart_bytes && file.get(next);)
      part += next;
    if (file.bad()) return file_error("invalid_argument", context + "reading it failed. Nothing was loaded.");
    const char* const last = file.eof() ? "" : R"(,"more":true)";
    json::object response = response_in(execute(absl::StrCat(
        R"({"do":"load")", transfer, last, options.shift_timestamps ? R"(,"shift_timestamps":true)" : "",
        options.replace ? R"(,"replace":true)" : "", R"(,"data_base64":")", absl::Base64Escape(part),
        "\"}")));
    if (response.contains("error")) return with_context(context, response);
    note.take(part, file.eof());
    if (file.eof()) {
      note.print(json_access::number_at(response, "records"));
      return response;
    }
    transfer = absl::StrCat(R"(,"transfer":)", json_access::number_at(response, "transfer"));
    total_bytes += part.size();
    if (progress != nullptr && !progress(total_bytes))
      return file_error("interrupted", context + "it was interrupted. Nothing was loaded.");
  }
} catch (const std::bad_alloc&) {
  return file_error("stopped", "Cannot load '" + argument + "': the process has run out of memory.");
}

json::object write_page(int descriptor, const std::string& name, const std::string& response,
                        std::uint64_t& total_bytes) {
  const std::string context = "Cannot dump to " + name + ": ";
  json::object page = response_in(response);
  if (page.contains("error")) return with_context(context, page);
  const json::string* const data = json_access::member(page, "data").if_string();
  if (data == nullptr) return file_error("stopped", context + "The response is not that of a cluster.");
  if (!write_to_file(descriptor, cluster::view(*data)))
    return file_error("invalid_argument", context + std::strerror(errno) + ".");
  total_bytes += data->size();
  page.erase("data");
  return page;
}

json::object write_dump(int descriptor, const std::string& name, const json::object& request,
                        const ExecuteCommand& execute, const TransferProgress& progress) {
  json::object next = request;
  for (std::uint64_t total_bytes = 0;;) {
    next["do"] = "dump";
    json::object page = write_page(descriptor, name, execute(json::serialize(next)), total_bytes);
    if (!page.contains("transfer")) return page;
    if (progress != nullptr && !progress(total_bytes))
      return file_error("interrupted", "Cannot dump to " + name + ": it was interrupted.");
    next.clear();
    next["transfer"] = page.at("transfer");
  }
}

json::object dump_to_file(const std::string& path, const json::object& request, const ExecuteCommand& execute,
                          const TransferProgress& progress) {
  const auto response_of = [](const Status& failed) {
    return file_error("invalid_argument", std::string(message_of(failed)));
  };
  const StatusOr<std::unique_ptr<OutputFile>> file = OutputFile::open(path, FileKind::dump, Audience::owner);
  const StatusOr<int> descriptor = file.ok() ? (*file)->begin() : file.status();
  if (!descriptor.ok()) return response_of(descriptor.status());
  json::object response = write_dump(*descriptor, (*file)->name(), request, execute, progress);
  const Status ended = (*file)->end(*descriptor, !response.contains("error"));
  return ended.ok() ? response : response_of(ended);
}

}  // namespace wt::harness
