// Maps the subject of a client's certificate to a principal, as Kafka's ssl.principal.mapping.rules do.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/status.h"

namespace re2 {
class RE2;
}

namespace wt::harness {

class PrincipalRules {
 public:
  // The text lists DEFAULT and RULE:pattern/replacement/[LU], separated by commas. An empty one means
  // DEFAULT.
  static StatusOr<PrincipalRules> parse(std::string_view text);
  // The first rule that matches the whole subject counts. It returns nothing when there is none.
  std::optional<std::string> map(const std::string& subject) const;

 private:
  struct Rule {
    std::shared_ptr<const re2::RE2> pattern;  // It is null for DEFAULT.
    std::string replacement;
    char letter_case = 0;
  };
  std::vector<Rule> rules_;
};

}  // namespace wt::harness
