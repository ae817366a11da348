// `wavetank dump`

#include <array>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "harness/cli/commands.h"
#include "harness/cli/serve_data.h"
#include "harness/core/text/text.h"
#include "harness/host/system/files.h"
#include "harness/host/system/sockets.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;

// A cluster gives up a command after 30 seconds and then responds.
constexpr int kResponseLimit_ms = 120'000;
constexpr std::size_t kMaxResponse_bytes = std::size_t{1} << 30;

struct ControlAddress {
  std::string host;
  std::string port;
};

std::optional<ControlAddress> control_address(std::string_view url) {
  if (url.starts_with("http://")) url.remove_prefix(std::strlen("http://"));
  if (url.ends_with('/')) url.remove_suffix(1);
  const std::size_t colon = url.rfind(':');
  if (colon == 0 || colon == std::string_view::npos || url.find_first_of("/ \r\n") != std::string_view::npos)
    return std::nullopt;
  const std::string_view port = url.substr(colon + 1);
  if (port.empty() || port.find_first_not_of("0123456789") != std::string_view::npos) return std::nullopt;
  return ControlAddress{std::string(url.substr(0, colon)), std::string(port)};
}

// Returns the body of the response, which ends where the server closes the connection.
StatusOr<std::string> exchange_with(int descriptor, const std::string& request) {
  if (!send_whole(descriptor, request))
    return make_status(StatusCode::kUnavailable, "the request could not be sent");
  std::string response;
  std::array<std::uint8_t, 65'536> buffer{};
  for (std::ptrdiff_t count = 1; count != 0 && response.size() < kMaxResponse_bytes;) {
    count = receive_some(descriptor, buffer);
    if (count < 0) return make_status(StatusCode::kUnavailable, "the connection broke or timed out");
    response.append(reinterpret_cast<const char*>(buffer.data()), static_cast<std::size_t>(count));
  }
  const std::size_t head_end = response.find("\r\n\r\n");
  if (!response.starts_with("HTTP/") || head_end == std::string::npos)
    return make_status(StatusCode::kUnavailable, "it does not speak HTTP");
  response.erase(0, head_end + 4);
  return response;
}

std::string execute_over_http(const ControlAddress& address, const std::string& request) {
  json::object fields = cluster::parse_answer(request);
  const std::string command(cluster::view(fields.at("do").as_string()));
  fields.erase("do");
  const std::string body = json::serialize(fields);
  const std::string host = address.host + ":" + address.port;
  const StatusOr<int> descriptor = connect_socket(address.host, address.port, kResponseLimit_ms);
  StatusOr<std::string> response =
      descriptor.ok()
          ? exchange_with(*descriptor,
                          absl::StrCat("POST /v1/commands/", command, " HTTP/1.1\r\nHost: ", host,
                                       "\r\nConnection: close\r\nContent-Type: application/json\r\n"
                                       "Content-Length: ",
                                       body.size(), "\r\n\r\n", body))
          : descriptor.status();
  if (descriptor.ok()) close_socket(*descriptor);
  if (response.ok()) return *std::move(response);
  return cluster::error_answer("stopped", "There is no control API at " + printable(host) + ": " +
                                              std::string(message_of(response.status())) + ".");
}

int fail_dump(std::string_view sentence, int code) {
  std::fprintf(stderr, "wavetank: %s\n", printable(sentence).c_str());
  return code;
}

}  // namespace

int dump(const DumpArguments& arguments) {
  const char* const of_environment = std::getenv("WAVETANK_CONTROL");
  const std::string url =
      arguments.control.empty() && of_environment != nullptr ? of_environment : arguments.control;
  const std::optional<ControlAddress> address = control_address(url);
  if (!address) {
    return fail_dump(
        (url.empty() ? "" : "'" + url + "' is not the address of a control API. ") +
            "Give the field 'control' of the cluster's first line, such as http://127.0.0.1:8080.",
        kExitUsage);
  }
  json::object request;
  for (const std::string& topic : arguments.topics) {
    if (!request.contains("topics")) request["topics"].emplace_array();
    request["topics"].get_array().emplace_back(as_utf8(topic));
  }
  const ExecuteCommand execute = [&address](const std::string& call) {
    return execute_over_http(*address, call);
  };
  json::object last_page;
  if (arguments.out.empty() || arguments.out == "-") {
    last_page = write_dump(kStandardOutput, "standard output", request, execute, progress_of("dumping"));
  } else {
    last_page = dump_to_file(arguments.out, request, execute, progress_of("dumping"));
  }
  print_dump_notes(last_page);
  const std::string message = error_message_in(last_page);
  return message.empty() ? 0 : fail_dump(message, kExitDamaged);
}

}  // namespace wt::harness::cli
