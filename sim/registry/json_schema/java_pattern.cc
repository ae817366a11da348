#include "sim/registry/json_schema/java_pattern.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/formats/text/utf8.h"

namespace wt::registry::json_schema {
namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr std::string_view kHexDigits = "0123456789abcdefABCDEF";
constexpr std::int32_t kLastCodePoint = 0x10FFFF;
// An escape such as \d has this value, because it stands for no single character.
constexpr std::int32_t kNoCharacter = -1;
// Each name has a space on both sides.
constexpr std::string_view kProperties =
    " C Cc Cf Cn Co Cs L L1 LC LD Ll Lm Lo Lt Lu M Mc Me Mn N Nd Nl No P Pc Pd Pe Pf Pi Po Ps S Sc Sk Sm So Z"
    " Zl Zp Zs all ASCII Alnum Alpha Blank Cntrl Digit Graph Lower Print Punct Space Upper XDigit ";
constexpr std::string_view kPropertyKeys = " sc script blk block gc general_category ";

bool has(std::string_view letters, char letter) {
  return letters.find(letter) != std::string_view::npos;
}

bool lists(std::string_view list, const std::string& name) {
  return !has(name, ' ') && list.find(" " + name + " ") != std::string_view::npos;
}

bool is_property(std::string_view name) {
  if (has(name, '='))
    return lists(kPropertyKeys, absl::AsciiStrToLower(std::string(name.substr(0, name.find('=')))));
  return name.starts_with("Is") || name.starts_with("In") || name.starts_with("java") ||
         lists(kProperties, std::string(name));
}

std::optional<std::int32_t> number_of(std::string_view digits, int base) {
  std::int32_t number = 0;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), number, base).ec != std::errc())
    return std::nullopt;
  return number;
}

// Replaces each quotation from \Q to \E with the characters that it stands for.
std::string without_quotations(std::string_view pattern) {
  std::string result;
  while (!pattern.empty()) {
    if (!pattern.starts_with("\\Q")) {
      const std::string_view next = pattern.substr(0, pattern.front() == '\\' ? 2 : 1);
      result += next;
      pattern.remove_prefix(next.size());
      continue;
    }
    const std::size_t end = std::min(pattern.find("\\E", 2), pattern.size());
    for (const char letter : pattern.substr(2, end - 2)) {
      if (absl::ascii_ispunct(static_cast<unsigned char>(letter))) result += '\\';
      result += letter;
    }
    pattern.remove_prefix(std::min(end + 2, pattern.size()));
  }
  return result;
}

// A mistake drops the rest of the text, which ends every loop.
class PatternChecker {
 public:
  explicit PatternChecker(std::string_view pattern) : rest_(pattern) {}

  std::string_view check() {
    while (!rest_.empty()) {
      if (read_atom()) read_quantifier();
    }
    if (open_groups_ > 0) fail("a group is not closed");
    return mistake_;
  }

 private:
  std::int32_t fail(std::string_view mistake) {
    if (mistake_.empty()) mistake_ = mistake;
    rest_ = {};
    return kNoCharacter;
  }

  bool accept(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }

  bool accept_one_of(std::string_view letters) {
    if (rest_.empty() || !has(letters, rest_.front())) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string_view take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view take_all_of(std::string_view letters, std::size_t most = std::string_view::npos) {
    return take(std::min(rest_.substr(0, most).find_first_not_of(letters), most));
  }

  std::string_view take_until(std::string_view closing) {
    const std::string_view taken = take(rest_.find(closing));
    if (!accept(closing)) fail("a name is not closed");
    return taken;
  }

  std::int32_t take_character() {
    if (rest_.empty()) return fail("it ends too early");
    const std::string_view bytes = take(std::max<std::size_t>(utf8_length(rest_), 1));
    std::uint32_t value = static_cast<unsigned char>(bytes.front());
    if (bytes.size() > 1) value &= 0x7FU >> bytes.size();
    for (const char byte : bytes.substr(1)) value = value << 6U | (static_cast<unsigned char>(byte) & 0x3FU);
    return static_cast<std::int32_t>(value);
  }

  // Returns whether a quantifier may follow. Java lets one in braces repeat the empty text.
  bool read_atom() {
    if (accept("|")) return false;
    if (accept("(")) {
      read_group_start();
      return false;
    }
    if (accept(")")) {
      if (--open_groups_ < 0) fail("a ')' closes no group");
    } else if (accept("[")) {
      read_class();
    } else if (accept("\\")) {
      if (!read_assertion_or_backreference()) read_escape();
    } else if (accept_one_of("*+?")) {
      fail("a quantifier has nothing to repeat");
    } else if (!rest_.starts_with('{')) {
      take_character();
    }
    return true;
  }

  void read_quantifier() {
    if (accept("{")) {
      const std::optional<std::int32_t> least = number_of(take_all_of(kDigits), 10);
      const bool has_most = accept(",") && !rest_.starts_with('}');
      const std::optional<std::int32_t> most = has_most ? number_of(take_all_of(kDigits), 10) : least;
      if (!least || !most || *most < *least || !accept("}"))
        fail("a '{' must be escaped, or begin a repetition such as {2,5}");
    } else if (!accept_one_of("*+?")) {
      return;
    }
    accept_one_of("?+");
  }

  void read_group_start() {
    ++open_groups_;
    if (!accept("?") || accept_one_of(":=!>") || accept("<=") || accept("<!")) return;
    if (accept("<")) {
      const std::string_view name = take_until(">");
      const auto is_alphanumeric = [](char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)); };
      if (name.empty() || has(kDigits, name.front()) ||
          !std::all_of(name.begin(), name.end(), is_alphanumeric))
        fail("the name of a group must be an ASCII letter followed by letters and digits");
      if (!group_names_.insert(name).second) fail("two groups have one name");
      return;
    }
    constexpr std::string_view kFlags = "cdimsuxU";
    const std::string_view set = take_all_of(kFlags);
    if (accept("-")) take_all_of(kFlags);
    if (accept(")")) {
      --open_groups_;
    } else if (!accept(":")) {
      fail("a group begins with an unknown flag");
    }
    // These two flags change the syntax of what follows.
    if (has(set, 'x') || has(set, 'U')) {
      rest_ = {};
      open_groups_ = 0;
    }
  }

  // A '[' inside a class opens another one, and a ']' closes a class only after its first member.
  void read_class() {
    accept("^");
    bool has_member = false;
    for (int depth = 1; depth > 0;) {
      if (rest_.empty()) {
        fail("a character class is not closed, perhaps because a '[' inside it is not escaped");
        return;
      }
      if (accept("[")) {
        ++depth;
        accept("^");
        has_member = false;
      } else if (has_member && accept("]")) {
        --depth;
      } else if (!accept("&&")) {
        read_range();
        has_member = true;
      }
    }
  }

  void read_range() {
    constexpr std::int32_t kVerticalTab = 11;
    const auto read_end = [this](bool is_in_range) {
      if (is_in_range && accept("\\v")) return kVerticalTab;
      return accept("\\") ? read_escape() : take_character();
    };
    const std::int32_t first = read_end(rest_.starts_with("\\v-"));
    if (first == kNoCharacter || rest_.starts_with("-]") || rest_.starts_with("-[") || !accept("-")) return;
    if (read_end(true) < first) fail("a range must end with a character that is not before its first");
  }

  // These escapes are not allowed in a class.
  bool read_assertion_or_backreference() {
    if (!accept("k<")) return accept("b{g}") || accept_one_of("123456789AbBGRXzZ");
    if (!group_names_.contains(take_until(">"))) fail("a backreference names no earlier group");
    return true;
  }

  // Returns the character for which the escape after a backslash stands.
  std::int32_t read_escape() {
    constexpr std::string_view kControlLetters = "aefnrt";
    constexpr std::string_view kControlCharacters = "\a\x1B\f\n\r\t";
    if (rest_.empty() || !absl::ascii_isalnum(static_cast<unsigned char>(rest_.front())))
      return take_character();
    const char letter = take(1).front();
    if (has(kControlLetters, letter)) return kControlCharacters[kControlLetters.find(letter)];
    if (has("dDhHsSvVwW", letter)) return kNoCharacter;
    if (letter == 'p' || letter == 'P')
      return is_property(accept("{") ? take_until("}") : take(1)) ? kNoCharacter
                                                                  : fail("a property is unknown");
    if (letter == 'c') return take_character() ^ 0x40;
    if (letter == 'u') return read_utf16();
    if (letter == 'x') return accept("{") ? read_code_point() : read_hex(2);
    if (letter == '0') {
      const std::size_t most = !rest_.empty() && rest_.front() <= '3' ? 3 : 2;
      const std::optional<std::int32_t> value = number_of(take_all_of("01234567", most), 8);
      return value ? *value : fail("an octal escape needs a digit after its 0");
    }
    if (letter != 'N' || !accept("{")) return fail("an escape is unknown, or not allowed in a class");
    take_until("}");
    return rest_.starts_with('-') ? 0 : kLastCodePoint;  // Any range with a named character passes.
  }

  std::int32_t read_hex(std::size_t count) {
    const std::string_view digits = take_all_of(kHexDigits, count);
    return digits.size() == count ? number_of(digits, 16).value_or(0)
                                  : fail("an escape lacks hexadecimal digits");
  }

  std::int32_t read_code_point() {
    const std::optional<std::int32_t> value = number_of(take_all_of(kHexDigits), 16);
    return value && *value <= kLastCodePoint && accept("}") ? *value : fail("an escape names no code point");
  }

  // Two escapes that form a surrogate pair are one character.
  std::int32_t read_utf16() {
    const std::int32_t high = read_hex(4);
    const std::string_view after_high = rest_;
    if (high < 0xD800 || high > 0xDBFF || !accept("\\u")) return high;
    const std::int32_t low = read_hex(4);
    if (low >= 0xDC00 && low <= 0xDFFF) return 0x10000 + (high - 0xD800) * 0x400 + (low - 0xDC00);
    if (mistake_.empty()) rest_ = after_high;
    return high;
  }

  std::string_view rest_;
  int open_groups_ = 0;
  std::set<std::string_view> group_names_;
  std::string_view mistake_;
};

}  // namespace

std::string_view mistake_in_java_pattern(std::string_view pattern) {
  const std::string unquoted = without_quotations(pattern);
  return PatternChecker(unquoted).check();
}

}  // namespace wt::registry::json_schema
