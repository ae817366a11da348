#include "harness/process/readers/sql_text.h"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/core/text/text.h"
#include "sim/kernel/hash.h"

namespace wt::harness::process {
namespace {

// The rest of a longer statement is more rows of the same.
constexpr std::size_t kMostSqlTokens = 2000;
constexpr std::size_t kBriefValue_bytes = 26;

struct SqlToken {
  enum class Kind : std::uint8_t { space, word, quoted_name, value, placeholder, sign };
  Kind kind = Kind::space;
  std::string_view text{};
  std::string upper{};  // of a word
  bool follows_space = false;
  int depth = 0;  // A bracket counts as outside of itself.

  bool is_name() const { return kind == Kind::word || kind == Kind::quoted_name; }
  bool is_value() const { return kind == Kind::value || kind == Kind::placeholder; }
  // Each of `words` stands between spaces.
  bool is_in(std::string_view words) const {
    return kind == Kind::word && words.find(" " + upper + " ") != std::string_view::npos;
  }
};
using SqlTokens = std::span<const SqlToken>;

bool is_sql_digit(char letter) {
  return letter >= '0' && letter <= '9';
}

std::size_t end_of_word(std::string_view text, std::size_t at) {
  const auto belongs = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '_' || c >= 0x80; };
  while (at < text.size() && belongs(static_cast<unsigned char>(text[at]))) ++at;
  return at;
}

std::size_t end_behind(std::string_view text, std::string_view mark, std::size_t from) {
  const std::size_t found = text.find(mark, from);
  return found == std::string_view::npos ? text.size() : found + mark.size();
}

std::size_t end_of_quoted(std::string_view text, std::size_t open, bool has_escapes) {
  for (std::size_t at = open + 1; at < text.size(); ++at) {
    const bool is_doubled = text[at] == text[open] && text.substr(at + 1).starts_with(text[open]);
    if (text[at] == text[open] && !is_doubled) return at + 1;
    if (is_doubled || (has_escapes && text[at] == '\\')) ++at;
  }
  return text.size();
}

// Returns the kind and the length of the first token. A comment counts as space.
std::pair<SqlToken::Kind, std::size_t> first_sql_token(std::string_view text, SqlDialect dialect) {
  using enum SqlToken::Kind;
  const bool is_mysql = dialect == SqlDialect::mysql;
  const char first = text.front();
  if (absl::ascii_isspace(static_cast<unsigned char>(first))) return {space, 1};
  if (text.starts_with("--") || (is_mysql && first == '#')) return {space, end_behind(text, "\n", 0)};
  if (text.starts_with("/*")) return {space, end_behind(text, "*/", 2)};
  if (first == '\'' || (is_mysql && first == '"')) return {value, end_of_quoted(text, 0, is_mysql)};
  if (text.starts_with("E'") || text.starts_with("e'")) return {value, end_of_quoted(text, 1, true)};
  if (first == '"' || first == '`') return {quoted_name, end_of_quoted(text, 0, false)};
  if (is_mysql && first == '?') return {placeholder, 1};
  if (!is_mysql && first == '$' && text.size() > 1) {
    const std::size_t end = end_of_word(text, 1);
    if (is_sql_digit(text[1])) return {placeholder, end};
    if (text.substr(end).starts_with('$')) return {value, end_behind(text, text.substr(0, end + 1), end + 1)};
  }
  const std::size_t end = end_of_word(text, 0);
  if (end == 0) return {sign, 1};
  return {is_sql_digit(first) ? value : word, end};
}

std::vector<SqlToken> take_statement(std::string_view& text, SqlDialect dialect) {
  std::vector<SqlToken> tokens;
  bool follows_space = false;
  for (int depth = 0; !text.empty();) {
    const auto [kind, length] = first_sql_token(text, dialect);
    SqlToken token{kind, text.substr(0, length)};
    text.remove_prefix(length);
    token.follows_space = std::exchange(follows_space, kind == SqlToken::Kind::space);
    if (token.text == ")" && depth > 0) --depth;
    token.depth = token.text == "(" ? depth++ : depth;
    if (token.text == ";" && depth == 0) break;
    if (kind == SqlToken::Kind::word) token.upper = absl::AsciiStrToUpper(std::string(token.text));
    if (!follows_space && tokens.size() < kMostSqlTokens) tokens.push_back(std::move(token));
  }
  return tokens;
}

// Returns the first name without its schema, or nothing.
std::string object_at(SqlTokens tokens) {
  constexpr std::string_view kModifiers =
      " INTO ONLY IGNORE LOW_PRIORITY HIGH_PRIORITY DELAYED TABLE TABLES INDEX UNIQUE TEMP TEMPORARY IF NOT "
      "EXISTS"
      " OR REPLACE MATERIALIZED VIEW CONCURRENTLY ";
  while (!tokens.empty() && tokens[0].is_in(kModifiers)) tokens = tokens.subspan(1);
  while (tokens.size() > 2 && tokens[1].text == ".") tokens = tokens.subspan(2);
  if (tokens.empty() || !tokens[0].is_name()) return "";
  if (tokens[0].kind == SqlToken::Kind::word) return absl::AsciiStrToLower(tokens[0].upper);
  return std::string(tokens[0].text.substr(1, tokens[0].text.size() - 2));
}

// Returns the table behind the outermost FROM, or else the first function.
std::string source_of(SqlTokens tokens) {
  std::string table;
  std::string function;
  int depth = INT32_MAX;
  for (std::size_t at = 1; at + 1 < tokens.size(); ++at) {
    if (tokens[at].upper == "FROM" && tokens[at].depth < depth && tokens[at + 1].is_name()) {
      const bool is_call = at + 2 < tokens.size() && tokens[at + 2].text == "(";
      table = object_at(tokens.subspan(at + 1)) + (is_call ? "()" : "");
      depth = tokens[at].depth;
    }
    if (function.empty() && tokens[at].is_name() && tokens[at + 1].text == "(")
      function = object_at(tokens.subspan(at, 1)) + "()";
  }
  return table.empty() ? function : table;
}

// Returns the verb and the object.
std::pair<std::string, std::string> statement_name(SqlTokens tokens) {
  while (tokens.size() > 1 && tokens[0].text == "(") tokens = tokens.subspan(1);
  if (tokens[0].kind != SqlToken::Kind::word) return {"SQL", ""};
  const std::string& verb = tokens[0].upper;
  for (std::size_t at = 1; verb == "WITH" && at < tokens.size(); ++at) {
    if (tokens[at].is_in(" INSERT UPDATE DELETE MERGE ") && tokens[at - 1].kind == SqlToken::Kind::sign)
      return statement_name(tokens.subspan(at));
  }
  if (verb == "SELECT" || verb == "WITH") return {"SELECT", source_of(tokens)};
  if (verb == "DELETE")
    return {verb, tokens.size() > 1 && tokens[1].upper == "FROM" ? object_at(tokens.subspan(2))
                                                                 : source_of(tokens)};
  if (verb == "END") return {"COMMIT", ""};
  if (verb == "START") return {"BEGIN", ""};
  const bool has_object = tokens[0].is_in(
      " INSERT REPLACE MERGE UPDATE CALL EXECUTE COPY TRUNCATE LOCK NOTIFY CREATE ALTER DROP REFRESH ");
  return {verb, has_object ? object_at(tokens.subspan(1)) : ""};
}

// Neither the number of rows or list items counts, nor the digits of generated names.
std::uint64_t form_of_statement(SqlTokens tokens) {
  std::uint64_t form = 0;
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    const SqlToken& token = tokens[at];
    if (token.upper == "VALUES") break;
    if (!token.is_name() || token.is_in(" NULL TRUE FALSE ") || (at > 0 && tokens[at - 1].text == ":"))
      continue;
    std::string word = token.upper.empty() ? std::string(token.text) : token.upper;
    std::erase_if(word, is_sql_digit);
    form = fold64(form, hash_text(word));
    if (token.is_in(" SAVEPOINT DEALLOCATE RELEASE ROLLBACK ")) break;
  }
  return form;
}

// Returns the indexes of a long list of columns, which would crowd the table and the values out of a line.
std::pair<std::size_t, std::size_t> long_column_list(SqlTokens tokens) {
  constexpr std::size_t kMostShown = 2;
  const auto index_of = [&tokens](std::string_view text) {
    const auto found = std::ranges::find_if(tokens, [text](const SqlToken& token) {
      return token.depth == 0 && (token.upper == text || token.text == text);
    });
    return static_cast<std::size_t>(found - tokens.begin());
  };
  std::pair<std::size_t, std::size_t> list;
  if (tokens[0].upper == "SELECT" && index_of(",") < index_of("FROM")) list = {1, index_of("FROM")};
  if (tokens[0].upper == "INSERT" && index_of("(") < index_of("VALUES"))
    list = {index_of("(") + 1, index_of(")")};
  return list.second < tokens.size() && list.second > list.first + kMostShown ? list : decltype(list)();
}

bool may_hold_login(SqlTokens tokens) {
  return !tokens[0].is_in(" SELECT WITH INSERT REPLACE MERGE UPDATE DELETE CALL EXECUTE NOTIFY ") ||
         std::ranges::any_of(tokens,
                             [](const SqlToken& one) { return one.is_name() && mentions_secret(one.text); });
}

RunEvent event_of_statement(SqlTokens tokens, std::span<const std::string> values) {
  RunEvent event{.form = form_of_statement(tokens)};
  const auto [verb, object] = statement_name(tokens);
  event.set_name(verb, object);
  const bool hides_values = may_hold_login(tokens);
  const auto [columns_begin, columns_end] = long_column_list(tokens);
  std::size_t number = 0;
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    const SqlToken& token = tokens[at];
    std::string text(token.text);
    if (token.kind == SqlToken::Kind::placeholder) {
      if (std::size_t given = 0; absl::SimpleAtoi(text.substr(1), &given)) number = given - 1;
      if (number < values.size()) text = values[number];
      ++number;
    }
    if (token.is_value()) event.data += text + " ";
    if (token.is_value() && (hides_values || mentions_secret(text))) text = "?";
    const std::string space = token.follows_space && at > 0 ? " " : "";
    event.text += space + text;
    if (token.is_value() && text.size() > kBriefValue_bytes)
      text = shortened(text, kBriefValue_bytes / 2) + (text.ends_with('\'') ? "'" : "");
    if (at == columns_begin && at < columns_end) event.brief += space + "…";
    if (at < columns_begin || at >= columns_end) event.brief += space + text;
  }
  return event;
}

}  // namespace

std::vector<RunEvent> read_sql(std::string_view text, SqlDialect dialect,
                               std::span<const std::string> values) {
  std::vector<RunEvent> events;
  while (!text.empty()) {
    const std::vector<SqlToken> tokens = take_statement(text, dialect);
    if (!tokens.empty()) events.push_back(event_of_statement(tokens, values));
  }
  return events;
}

bool selects_own_function(std::string_view query) {
  constexpr std::string_view kHarmless =
      " SELECT DISTINCT ON AS IN AND OR NOT WHEN THEN ELSE EXISTS ANY ALL ARRAY ROW OVER FILTER CAST COUNT "
      "SUM MIN MAX AVG COALESCE NULLIF IFNULL IF GREATEST LEAST ABS ROUND FLOOR CEIL LOWER UPPER LENGTH TRIM "
      "CONCAT SUBSTRING REPLACE EXTRACT NOW DATE_TRUNC TO_CHAR ENCODE MD5 RANK ROW_NUMBER NUMERIC VARCHAR "
      "FORMAT_TYPE ";
  const std::vector<SqlToken> tokens = take_statement(query, SqlDialect::postgres);
  for (std::size_t at = 0; at + 1 < tokens.size() && tokens[at].upper != "FROM"; ++at) {
    const std::string& word = tokens[at].upper;
    const bool is_built_in = tokens[at].is_in(kHarmless) || word.ends_with("_AGG") ||
                             word.starts_with("PG_") || word.find("JSON") != std::string::npos;
    if (tokens[at].is_name() && tokens[at + 1].text == "(" && !is_built_in) return true;
  }
  return false;
}

bool mentions_secret(std::string_view text) {
  constexpr std::array kWords = {"passw",      "pwd",     "secret", "token",
                                 "credential", "api_key", "apikey", "crypt"};
  const std::string lower = absl::AsciiStrToLower(std::string(text));
  const bool has_user_in_url = lower.find('@', lower.find("://")) != std::string::npos;
  return has_user_in_url || std::ranges::any_of(kWords, [&lower](const char* word) {
           return lower.find(word) != std::string::npos;
         });
}

}  // namespace wt::harness::process
