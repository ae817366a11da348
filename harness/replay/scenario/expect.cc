#include "harness/replay/scenario/expect.h"

#include "absl/strings/escaping.h"

namespace wt::harness::scenario {
namespace {

using cluster::json::array;
using cluster::json::object;
using cluster::json::value;

std::string differing(const std::string& name, const value& found, const value& wanted) {
  return name + " is " + cluster::json::serialize(found) + " instead of " + cluster::json::serialize(wanted);
}

std::string compare_objects(const std::string& path, const object& found, const object& wanted);

std::string compare(const std::string& name, const value& found, const value& wanted) {
  // Whether an object that may be null is there is expected as true or false.
  if (wanted.is_bool() && (found.is_null() || found.is_object()))
    return compare(name, !found.is_null(), wanted);
  if (found.is_array() && wanted.is_int64()) {
    const auto size = static_cast<std::int64_t>(found.get_array().size());
    return size == wanted.get_int64() ? "" : differing("the number of " + name, size, wanted);
  }
  if (found.is_array() && wanted.is_array()) {
    const array& there = found.get_array();
    const array& expected = wanted.get_array();
    if (there.size() != expected.size()) return differing(name, found, wanted);
    for (std::size_t i = 0; i < there.size(); ++i) {
      std::string problem = compare(name + "[" + std::to_string(i) + "]", there[i], expected[i]);
      if (!problem.empty()) return problem;
    }
    return "";
  }
  if (found.is_object() && wanted.is_object())
    return compare_objects(name + ".", found.get_object(), wanted.get_object());
  return found == wanted ? "" : differing(name, found, wanted);
}

std::string compare_objects(const std::string& path, const object& found, const object& wanted) {
  for (const auto& field : wanted) {
    const std::string name(field.key().data(), field.key().size());
    const value* const there = found.if_contains(field.key());
    // A response has bytes that are not UTF-8 in a field of their own, and a scenario file has them in place.
    if (const value* const encoded = found.if_contains(name + "_base64");
        there == nullptr && encoded != nullptr && field.value().is_string()) {
      const std::string bytes =
          absl::Base64Escape({field.value().get_string().data(), field.value().get_string().size()});
      if (*encoded != bytes.c_str()) return differing(path + name + "_base64", *encoded, bytes.c_str());
      continue;
    }
    if (there == nullptr) return "the result has no field '" + path + name + "'";
    std::string problem = compare(path + name, *there, field.value());
    if (!problem.empty()) return problem;
  }
  return "";
}

}  // namespace

std::string difference(const object& answer, const object& expected) {
  const value* const error = answer.if_contains("error");
  const value* const wanted = expected.if_contains("error");
  if (error != nullptr && error->is_object()) {
    const object& told = error->get_object();
    const std::string code(cluster::view(told.at("code").as_string()));
    if (wanted == nullptr) return code + ": " + std::string(cluster::view(told.at("message").as_string()));
    return wanted->as_string() == code.c_str() ? "" : differing("the error", told.at("code"), *wanted);
  }
  if (wanted != nullptr)
    return "it went well instead of being refused as " + cluster::json::serialize(*wanted);
  if (!expected.contains("response")) return compare_objects("", answer, expected);
  // A scenario file holds the expected response as JSON text, which its parser has checked.
  object parsed = expected;
  parsed["response"] = cluster::json::parse(expected.at("response").as_string());
  return compare_objects("", answer, parsed);
}

}  // namespace wt::harness::scenario
