// The values of an env file: its quotes, comments and placeholders, by the rules of Docker Compose.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/host/config/image_settings.h"

namespace wt::harness {

bool begins_with_quote(std::string_view text);
// Returns the position of the first such sign that no backslash escapes, or npos.
std::size_t find_unescaped(std::string_view text, char sign);
bool is_blank_or_comment(std::string_view text);

struct EnvValue {
  std::string text;
  // A clause such as "has no closing quote", if a part stays as written that Compose would change or refuse.
  // `docker run --env-file` keeps such a part too. The clause quotes no value, which may be a password.
  std::string doubt;
};

class EnvValues {
 public:
  static constexpr std::size_t kMostInserted_bytes = std::size_t{4} << 20U;

  explicit EnvValues(Variables environment) : environment_(std::move(environment)) {}

  // Call it for each line in order, because a placeholder may name an earlier variable. `written` is what
  // follows the equals sign, if the line has one. An error is a clause.
  StatusOr<EnvValue> read(const std::string& name, const std::optional<std::string>& written);

 private:
  const std::string* find(std::string_view name) const;
  void expand(std::string_view text, int depth, EnvValue& out);
  bool resolve(std::string_view placeholder, int depth, EnvValue& out);

  Variables environment_;
  Variables earlier_;
  std::size_t inserted_bytes_ = 0;
};

}  // namespace wt::harness
