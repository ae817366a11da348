#include "sim/registry/json_schema/pattern.h"

#include <re2/re2.h>

#include <cstdint>
#include <string>

namespace wt::registry::json_schema {
namespace {

constexpr std::int64_t kMatchMemory_bytes = 2 * 1024 * 1024;

// ECMAScript writes a code point as \u00e9, where RE2 expects \x{00e9}.
std::string in_re2_syntax(std::string_view pattern) {
  std::string result;
  while (!pattern.empty()) {
    if (pattern.starts_with("\\u") && pattern.size() >= 6) {
      result.append("\\x{").append(pattern.substr(2, 4)).append("}");
      pattern.remove_prefix(6);
    } else {
      const std::string_view next = pattern.substr(0, pattern.front() == '\\' ? 2 : 1);
      result += next;
      pattern.remove_prefix(next.size());
    }
  }
  return result;
}

std::shared_ptr<const RE2> compile_pattern(std::string_view pattern) {
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kMatchMemory_bytes);
  return std::make_shared<const RE2>(in_re2_syntax(pattern), options);
}

}  // namespace

Pattern::Pattern(std::string_view pattern) : regex_(compile_pattern(pattern)) {}

bool Pattern::is_supported() const {
  return regex_->ok();
}

std::size_t Pattern::size() const {
  // An instruction takes eight bytes, and RE2 gives up when its memory is full.
  if (regex_->error_code() == RE2::ErrorPatternTooLarge) return kMatchMemory_bytes / 8;
  return is_supported() ? static_cast<std::size_t>(regex_->ProgramSize()) : 0;
}

bool Pattern::matches(std::string_view text) const {
  return RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), *regex_);
}

}  // namespace wt::registry::json_schema
