#include "sim/registry/values/walk.h"

#include <algorithm>
#include <utility>

#include "sim/formats/text/utf8.h"

namespace wt::registry {
namespace {

constexpr std::size_t kMinDecoding_bytes = std::size_t{64} << 10;
constexpr std::size_t kMaxExpansion = 1024;
constexpr std::size_t kMaxExcerpt_bytes = 60;

std::string short_form(std::string_view text) {
  return as_utf8(std::string(text.substr(0, kMaxExcerpt_bytes))) +
         (text.size() > kMaxExcerpt_bytes ? "..." : "");
}

std::string description_of(const JsonValue& value) {
  if (value.is_array()) return "an array";
  if (value.is_object()) return "an object";
  return value.is_string() ? quoted_excerpt(value.text()) : short_form(print_json(value));
}

}  // namespace

std::size_t decoding_limit_bytes(std::size_t data_bytes) {
  return std::min(kMaxValue_bytes,
                  kMinDecoding_bytes + std::min(data_bytes, kMaxValue_bytes / kMaxExpansion) * kMaxExpansion);
}

ValueWalk::Step::Step(ValueWalk& walk, std::variant<std::string_view, std::size_t> name_or_index)
    : walk_(walk) {
  if (walk.path_.size() == kMaxValueDepth) {
    walk.status_.Update(
        make_status(StatusCode::kResourceExhausted,
                    "The value is nested more than " + std::to_string(kMaxValueDepth) + " levels deep."));
  }
  walk.path_.push_back(name_or_index);
}

void ValueWalk::set_error(StatusCode code, const std::string& problem) {
  if (!ok()) return;
  std::string message = "At $";
  for (const auto& step : path_) {
    const auto* const name = std::get_if<std::string_view>(&step);
    message +=
        name != nullptr ? "." + short_form(*name) : "[" + std::to_string(std::get<std::size_t>(step)) + "]";
  }
  message += ", " + problem + ".";
  // Alternatives can fail again and again, so their messages count as work.
  spent_bytes_ += message.size();
  status_ = make_status(code, message);
}

void ValueWalk::fail(const std::string& problem) {
  set_error(StatusCode::kInvalidArgument, problem);
}

void ValueWalk::reject(const JsonValue& value, const std::string& wanted) {
  fail(description_of(value) + " is not " + wanted);
}

void ValueWalk::give_up(const std::string& problem) {
  set_error(StatusCode::kResourceExhausted, problem);
}

void ValueWalk::recover() {
  if (status_.code() == StatusCode::kInvalidArgument) status_ = ok_status();
}

bool ValueWalk::spend(std::size_t bytes) {
  if (!ok()) return false;
  spent_bytes_ += std::min(bytes, limit_bytes_ + 1);
  if (spent_bytes_ > limit_bytes_)
    give_up("the conversion exceeds its limit of " + std::to_string(limit_bytes_) + " bytes");
  return ok();
}

void ValueWalk::put(std::string_view bytes) {
  if (spend(bytes.size())) output_ += bytes;
}

void ValueWalk::put_string(std::string_view text) {
  // A text beyond the limit is not worth its copy.
  if (text.size() > limit_bytes_) spend(text.size());
  if (ok() && !is_utf8(text)) fail("the string is not UTF-8");
  if (ok()) put(quote_json(text));
}

void ValueWalk::begin_item() {
  if (!output_.ends_with('[') && !output_.ends_with('{')) put(",");
}

void ValueWalk::begin_member(std::string_view name) {
  begin_item();
  put_string(name);
  put(":");
}

StatusOr<std::string> ValueWalk::result() && {
  if (!ok()) return status_;
  return std::move(output_);
}

std::string quoted_excerpt(std::string_view text) {
  return quote_json(short_form(text));
}

}  // namespace wt::registry
