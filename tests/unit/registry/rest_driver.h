// Drives the registry's REST API without a simulation. A map of keys stands in for the metadata store.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/formats/http/http.h"
#include "sim/registry/errors.h"
#include "sim/registry/json/value.h"
#include "sim/registry/rest/rest.h"

namespace wt::registry::test {

struct Reply {
  http::Response response;

  // Returns the error code, or the HTTP status if there is none.
  std::int64_t code() const { return number("error_code").value_or(response.status); }
  std::int64_t id() const { return number("id").value_or(-1); }
  std::int64_t version() const { return number("version").value_or(-1); }
  const std::string& body() const { return response.body; }

  // Returns a member of the body: a string without its quotes, and anything else as JSON.
  std::string field(std::string_view name) const {
    const StatusOr<JsonValue> object = parse_json(response.body, {.max_size_bytes = response.body.size()});
    const JsonValue* value = object.ok() ? object->find(name) : nullptr;
    if (value == nullptr) return "";
    return value->is_string() ? value->text() : print_json(*value);
  }

 private:
  std::optional<std::int64_t> number(std::string_view name) const {
    const std::string text = field(name);
    if (text.empty()) return std::nullopt;
    return std::stoll(text);
  }
};

// Returns the bytes of a request. `line` is like "GET /subjects", and each header ends with "\r\n".
inline std::string request_bytes(const std::string& line, const std::string& body,
                                 const std::string& headers = "") {
  return line + " HTTP/1.1\r\n" + headers + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
         body;
}

// Returns the body of a request that carries a schema. `more` has further members, each after a comma.
inline std::string with_schema(std::string_view schema, const std::string& more = "") {
  return R"({"schema":)" + quote_json(schema) + more + "}";
}

// Returns an Avro record. `fields` is the contents of its array of fields.
inline std::string avro_record(const std::string& fields, const std::string& name = "R") {
  return R"({"type":"record","name":")" + name + R"(","fields":[)" + fields + "]}";
}

class RestDriver {
 public:
  Reply send(const std::string& line, const std::string& body = "", const std::string& headers = "") {
    http::RequestReader reader;
    if (reader.feed(request_bytes(line, body, headers)) != http::RequestReader::State::ready)
      return {error_response(400, "The request is not HTTP.")};
    return {respond_to(reader.pop())};
  }

  Reply add(const std::string& subject, std::string_view schema, const std::string& more = "") {
    return send("POST /subjects/" + subject + "/versions", with_schema(schema, more));
  }

  http::Response respond_to(const http::Request& request) {
    const StatusOr<RestCall> call = route_request(request);
    if (!call.ok()) return rejection(call.status());
    const StatusOr<Outcome> outcome = handle(subjects_, *call, {.cluster_id = "test", .now_ms = 1000});
    if (!outcome.ok()) return rejection(outcome.status());
    for (const Change& change : outcome->changes) {
      subjects_.apply(change);
      records_.erase(key_of(change));
      if (std::optional<std::string> value = value_of(change)) records_[key_of(change)] = std::move(*value);
    }
    return response_of(*outcome, call->media_type);
  }

  // Forgets everything except the stored records, as a restart does. Returns false if one cannot be read.
  bool restart() {
    subjects_ = Subjects();
    for (const auto& [key, value] : records_) {
      const std::optional<Change> change = change_from(key, value);
      if (!change) return false;
      subjects_.apply(*change);
    }
    return true;
  }

  const Subjects& subjects() const { return subjects_; }
  const std::map<std::string, std::string>& records() const { return records_; }

 private:
  static http::Response rejection(const Status& error) {
    return error_response(static_cast<std::int32_t>(error_of(error)), message_of(error));
  }

  Subjects subjects_;
  std::map<std::string, std::string> records_;
};

}  // namespace wt::registry::test
