#include "harness/system/data_files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "harness/journal/json_access.h"
#include "harness/journal/text_file.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness {
namespace {

namespace json = cluster::json;

// Other calls are served between two parts.
constexpr std::size_t kLoadPart_bytes = std::size_t{256} << 10;
constexpr const char* kLockSuffix = ".wavetank-lock";
constexpr const char* kNewSuffix = ".wavetank-new";
constexpr int kMostSymbolicLinks = 40;

json::object error_response(const std::string& code, const std::string& message) {
  return cluster::parse_answer(cluster::error_answer(code, as_utf8(message)));
}

json::object response_in(const std::string& text) {
  boost::system::error_code error;
  json::value value = json::parse(text, error);
  if (error || !value.is_object()) return error_response("stopped", "The response is not that of a cluster.");
  return std::move(value.get_object());
}

// Keeps the code of an error response, and says what has failed.
json::object with_context(const std::string& context, const json::object& response) {
  return error_response(json_access::text_at(response.at("error"), "code"),
                        context + error_message_in(response));
}

bool write_whole(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(descriptor, text.data(), text.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

// Renaming onto a symbolic link would replace the link instead of the file that it names.
std::string without_links(std::filesystem::path path) {
  std::error_code no_link;
  for (int depth = 0; depth < kMostSymbolicLinks; ++depth) {
    const std::filesystem::path target = std::filesystem::read_symlink(path, no_link);
    if (no_link) break;
    path = path.parent_path() / target;
  }
  // The process may change its working directory before the file is written.
  const std::filesystem::path absolute = std::filesystem::absolute(path, no_link);
  return no_link ? path : absolute;
}

}  // namespace

std::string error_message_in(const json::object& response) {
  if (!response.contains("error")) return "";
  const std::string message = json_access::text_at(response.at("error"), "message");
  return message.empty() ? "The command has failed." : message;
}

json::object load_file(const std::string& path, const LoadFileOptions& options, const ExecuteCommand& execute,
                       const TransferProgress& progress) {
  const std::string context = "Cannot load '" + path + "': ";
  std::ifstream file;
  if (const Status opened = open_text_file(path, file); !opened.ok()) {
    return error_response(opened.code() == StatusCode::kNotFound ? "not_found" : "invalid_argument",
                          context + std::string(message_of(opened)) + ".");
  }
  std::string part;
  std::string transfer;
  for (std::uint64_t total_bytes = 0;;) {
    part.resize(kLoadPart_bytes);
    file.read(part.data(), kLoadPart_bytes);
    part.resize(static_cast<std::size_t>(file.gcount()));
    if (file.bad())
      return error_response("invalid_argument", context + "reading it failed. Nothing was loaded.");
    const char* const last = file.eof() ? "" : R"(,"more":true)";
    json::object response = response_in(execute(absl::StrCat(
        R"({"do":"load")", transfer, last, options.shift_timestamps ? R"(,"shift_timestamps":true)" : "",
        options.replace ? R"(,"replace":true)" : "", R"(,"data_base64":")", absl::Base64Escape(part),
        "\"}")));
    if (response.contains("error")) return with_context(context, response);
    if (file.eof()) return response;
    transfer = absl::StrCat(R"(,"transfer":)", json_access::number_at(response, "transfer"));
    total_bytes += part.size();
    if (progress != nullptr && !progress(total_bytes))
      return error_response("interrupted", context + "it was interrupted. Nothing was loaded.");
  }
}

json::object write_dump(int descriptor, const std::string& name, const json::object& request,
                        const ExecuteCommand& execute, const TransferProgress& progress) {
  const std::string context = "Cannot dump to " + name + ": ";
  json::object next = request;
  for (std::uint64_t total_bytes = 0;;) {
    next["do"] = "dump";
    json::object page = response_in(execute(json::serialize(next)));
    if (page.contains("error")) return with_context(context, page);
    const json::string* const data = json_access::member(page, "data").if_string();
    if (data == nullptr) return error_response("stopped", context + "The response is not that of a cluster.");
    if (!write_whole(descriptor, cluster::view(*data)))
      return error_response("invalid_argument", context + std::strerror(errno) + ".");
    total_bytes += data->size();
    page.erase("data");
    if (!page.contains("transfer")) return page;
    if (progress != nullptr && !progress(total_bytes))
      return error_response("interrupted", context + "it was interrupted.");
    next.clear();
    next["transfer"] = page.at("transfer");
  }
}

StatusOr<std::unique_ptr<DumpFile>> DumpFile::open(const std::string& path) {
  std::unique_ptr<DumpFile> file(new DumpFile(path));
  if (path.empty()) return file->failure("the name is empty");
  struct stat existing = {};
  if (::stat(path.c_str(), &existing) == 0) {
    if (S_ISDIR(existing.st_mode)) return file->failure("it is a directory");
    if (::access(path.c_str(), W_OK) != 0) return file->failure(std::strerror(errno));
    if (!S_ISREG(existing.st_mode)) return file;
  }
  file->target_ = without_links(path);
  if (Status locked = file->lock(); !locked.ok()) return locked;
  return file;
}

// The file itself cannot hold the lock, because it is replaced. The system releases the lock after a crash.
Status DumpFile::lock() {
  const std::string lock_path = target_ + kLockSuffix;
  while (lock_ < 0) {
    const int descriptor = ::open(lock_path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    if (descriptor < 0) return failure(std::strerror(errno));
    if (::flock(descriptor, LOCK_EX | LOCK_NB) != 0) {
      const int error = errno;
      ::close(descriptor);
      return failure(error == EWOULDBLOCK ? "another cluster is using it" : std::strerror(error));
    }
    // The former holder may have removed the lock file between the two calls above.
    struct stat held = {};
    struct stat named = {};
    if (::fstat(descriptor, &held) == 0 && ::stat(lock_path.c_str(), &named) == 0 &&
        held.st_ino == named.st_ino) {
      lock_ = descriptor;
    } else {
      ::close(descriptor);
    }
  }
  return ok_status();
}

DumpFile::~DumpFile() {
  if (lock_ < 0) return;
  ::unlink((target_ + kLockSuffix).c_str());
  ::close(lock_);
}

Status DumpFile::failure(const std::string& reason) const {
  return make_status(StatusCode::kInvalidArgument, "Cannot dump to '" + path_ + "': " + reason + ".");
}

json::object DumpFile::write(const json::object& request, const ExecuteCommand& execute,
                             const TransferProgress& progress) {
  const std::string written_path = is_regular() ? target_ + kNewSuffix : path_;
  if (is_regular()) ::unlink(written_path.c_str());
  const int descriptor =
      ::open(written_path.c_str(), O_WRONLY | O_CLOEXEC | (is_regular() ? O_CREAT | O_EXCL : 0), 0666);
  if (descriptor < 0)
    return error_response("invalid_argument", std::string(message_of(failure(std::strerror(errno)))));
  // Records may be private, so the new file is never more readable than the one that it replaces.
  struct stat former = {};
  if (is_regular() && ::stat(target_.c_str(), &former) == 0) ::fchmod(descriptor, former.st_mode & 0777);
  json::object response = write_dump(descriptor, "'" + path_ + "'", request, execute, progress);
  if (is_regular() && !response.contains("error")) {
    const Status placed = put_in_place(descriptor, written_path);
    if (!placed.ok()) response = error_response("invalid_argument", std::string(message_of(placed)));
  }
  ::close(descriptor);
  if (is_regular() && response.contains("error")) ::unlink(written_path.c_str());
  return response;
}

Status DumpFile::put_in_place(int descriptor, const std::string& written_path) const {
  if (::fsync(descriptor) != 0 || std::rename(written_path.c_str(), target_.c_str()) != 0)
    return failure(std::strerror(errno));
  // Without this, a power failure could bring the former file back.
  const int directory = ::open(std::filesystem::path(target_).parent_path().c_str(), O_RDONLY | O_CLOEXEC);
  if (directory >= 0) {
    ::fsync(directory);
    ::close(directory);
  }
  return ok_status();
}

}  // namespace wt::harness
