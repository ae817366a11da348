// Lends the runner's codec to compare.py, so that sequences write their messages as the cases do.
//
// Each line of input gets one line of JSON in return. Frames are hexadecimal, and a failure is {"failure"}.
//   {"api", "version", "client_id", "request"}   returns {"frame"}, which begins with its length.
//   {"api", "version", "frame"}                  returns {"response"}. This frame has no length.
#include <exception>
#include <iostream>
#include <string>

#include "sim/kafka/wire/error_code.h"
#include "tests/conformance/runner/message.h"
#include "tests/conformance/runner/records.h"

namespace wt::conformance {
namespace {

void name_errors(json::value& value) {
  if (value.is_array()) {
    for (json::value& element : value.get_array()) name_errors(element);
  } else if (value.is_object()) {
    for (auto& [key, field] : value.get_object()) {
      if (key == "errorCode" || key.ends_with("ErrorCode")) {
        field = std::string(kafka::error_name(static_cast<kafka::ErrorCode>(field.as_int64())));
      } else {
        name_errors(field);
      }
    }
  }
}

json::object translate(const json::object& input) {
  const kafka::ApiSpec* const api = api_by_name(view(input.at("api").as_string())).value();
  const auto version = static_cast<std::int16_t>(input.at("version").as_int64());
  if (const json::value* const request = input.if_contains("request")) {
    const RequestText header{
        .api = api, .version = version, .client_id = std::string(view(input.at("client_id").as_string()))};
    return {{"frame", to_hex(flatten(encode_request_text(header, *request, 0).value()).bytes())}};
  }
  const Slice frame = Slice::copy_of(from_hex(view(input.at("frame").as_string())).value());
  json::value response = decode_answer(*api, version, frame).value();
  name_errors(response);
  return {{"response", std::move(response)}};
}

}  // namespace
}  // namespace wt::conformance

int main() {
  namespace json = boost::json;
  for (std::string line; std::getline(std::cin, line);) {
    json::object output;
    try {
      output = wt::conformance::translate(json::parse(line).as_object());
    } catch (const std::exception& failure) {
      output["failure"] = failure.what();
    }
    std::cout << json::serialize(output) << '\n' << std::flush;
  }
}
