#include "harness/check/oracle/promises.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <set>

#include "harness/check/oracle/parts.h"
#include "harness/core/text/glob.h"
#include "sim/formats/text/nearest_name.h"
#include "sim/formats/text/utf8.h"
#include "sim/registry/protobuf/literals.h"
#include "sim/registry/protobuf/tokenizer.h"

namespace wt::harness::oracle {
namespace {

using registry::proto::Tokenizer;

constexpr std::array kPartLists = {std::pair("varies", &Promise::varies), std::pair("id", &Promise::ids),
                                   std::pair("latest", &Promise::latest),
                                   std::pair("failure", &Promise::failures)};
constexpr std::array kPromiseFlags = {
    std::pair("dead_letters", &Promise::dead_letters), std::pair("ignore", &Promise::ignore),
    std::pair("exactly_once", &Promise::exactly_once), std::pair("clean_handover", &Promise::clean_handover)};
constexpr std::array kPromiseWords = {"topic",         "varies", "id",           "latest", "items",
                                      "dead_letters",  "ignore", "exactly_once", "allow",  "failure",
                                      "clean_handover"};

StatusOr<VerdictKind> allowable_verdict(const std::string& name, bool has_topic) {
  using Kind = VerdictKind;
  if (name == "untried" || name == "blind-check")
    return make_status(StatusCode::kInvalidArgument, name + " takes no topic");
  const Kind kind = verdict_from_name(name).value_or(Kind::passed);
  if (std::set{Kind::passed, Kind::allowed, Kind::own_kill, Kind::harmless_commit, Kind::missed,
               Kind::internal_error}
          .contains(kind))
    return make_status(
        StatusCode::kInvalidArgument,
        "'" + registry::proto::escape(name, registry::proto::NonAscii::keep_utf8) +
            "' is none of lost, wrong-value, duplicate, reordered, aborted-read, "
            "foreign-commit, check-differs, stuck, test-fails, redelivered, surfaced, diverted, "
            "forced, not-judged, unexplained, timed-out, not-restarted, untried and blind-check");
  const bool takes_topic = kind == Kind::redelivered || kind == Kind::diverted || kind == Kind::unexplained ||
                           (is_failure(kind) && kind < Kind::check_differs);
  if (has_topic && !takes_topic) return make_status(StatusCode::kInvalidArgument, name + " takes no topic");
  return kind;
}

// The tokenizer knows only the comments of .proto files. Blanks keep the lines and columns.
std::string without_comments(std::string text) {
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (quote != 0) {
      if (text[i] == quote) quote = 0;
      if (text[i] == '\\') ++i;
    } else if (text[i] == '"' || text[i] == '\'') {
      quote = text[i];
    } else if (text[i] == '#') {
      for (; i < text.size() && text[i] != '\n'; ++i) text[i] = ' ';
    }
  }
  return text;
}

// An error is raised before its token is skipped, or on a copy of the tokenizer, so that it has the right
// line.
class PromiseReader {
 public:
  PromiseReader(std::string_view text, Promises& promises) : tokens_(text), promises_(promises) {}

  Status read() {
    if (std::ranges::any_of(kPromiseWords, [this](const char* word) { return tokens_.at(word); }))
      read_promise("");
    while (tokens_.kind() != Tokenizer::Kind::end) {
      if (!tokens_.accept("promise")) tokens_.fail_expecting(R"(promise { topic: "NAME" varies: "PART" })");
      tokens_.accept(":");
      tokens_.expect("{");
      read_promise("}");
      if (!tokens_.accept(",")) tokens_.accept(";");
    }
    return tokens_.status();
  }

 private:
  void fail_at(Tokenizer place, const std::string& problem) {
    place.fail(problem);
    tokens_.fail_with(place.status());
  }

  void read_promise(std::string_view closing) {
    const Tokenizer start = tokens_;
    Promise promise;
    std::vector<std::pair<Tokenizer, std::string>> allowed;
    std::set<std::string> given;
    while (tokens_.continues_until(closing)) {
      const Tokenizer place = tokens_;
      const std::string word = tokens_.identifier("a word such as topic or varies, or '}'");
      if (std::ranges::count(kPromiseWords, word) == 0) return fail_at(place, unknown(word));
      const bool is_repeated = word == "allow" || std::ranges::any_of(kPartLists, [&word](const auto& list) {
                                 return list.first == word;
                               });
      if (!given.insert(word).second && !is_repeated)
        return fail_at(place, word + " is given twice; write a promise for each");
      tokens_.expect(":");
      const bool is_list = is_repeated && tokens_.accept("[");
      do {
        if (word == "allow") {
          const Tokenizer value = tokens_;
          allowed.emplace_back(value, read_verdict());
        } else {
          read_value(word, promise);
        }
      } while (is_list && tokens_.accept(","));
      if (is_list) tokens_.expect("]");
      if (!tokens_.accept(",")) tokens_.accept(";");
    }
    if (given.size() == given.count("topic"))
      return fail_at(start, R"(the promise says nothing; add a word such as varies: "value.id")");
    if (promise.ignore && !given.contains("topic"))
      return fail_at(start, R"(ignore needs a topic; add topic: "NAME")");
    for (const auto& [place, name] : allowed) {
      if (promise.topic == "*" && (name == "untried" || name == "blind-check")) {
        (void)promises_.add_allowed(name);
      } else if (const auto kind = allowable_verdict(name, promise.topic != "*"); kind.ok()) {
        promise.allow.push_back(*kind);
      } else {
        fail_at(place, std::string(message_of(kind.status())));
      }
    }
    if (promise.text() != Promise{promise.topic}.text()) promises_.all.push_back(std::move(promise));
  }

  static std::string unknown(const std::string& word) {
    NearestName nearest(word);
    for (const char* known : kPromiseWords) nearest.offer(known);
    return "'" + word + "' is not a word of a promise." + nearest.hint() +
           " The words are topic, varies, id, latest, items, dead_letters, failure, ignore, exactly_once, "
           "clean_handover and allow";
  }

  // A verdict is a string, or a name as in an enumeration: "wrong-value" or WRONG_VALUE.
  std::string read_verdict() {
    if (tokens_.kind() != Tokenizer::Kind::identifier)
      return tokens_.string_literal(R"(a verdict such as "reordered")");
    std::string name = absl::AsciiStrToLower(tokens_.take());
    while (tokens_.accept("-")) name += "-" + tokens_.take();
    std::ranges::replace(name, '_', '-');
    return name;
  }

  void read_value(const std::string& word, Promise& promise) {
    for (const auto& [name, flag] : kPromiseFlags) {
      if (word != name) continue;
      promise.*flag = tokens_.accept("true");
      if (!(promise.*flag) && !tokens_.accept("false")) tokens_.fail_expecting("true or false");
      return;
    }
    const Tokenizer place = tokens_;
    const std::string text =
        tokens_.string_literal(word == "topic" ? R"(a topic in quotes, such as "invoices")"
                                               : R"(a part in quotes, such as "value.id")");
    if (word == "topic") {
      promise.topic = text;
      if (text.empty()) fail_at(place, R"(the topic is empty; "*" stands for all topics)");
    } else if (word == "failure" && text.find('=') == std::string::npos) {
      fail_at(place, R"(a failure needs a part and its text, such as "value.status=failed")");
    } else if (!is_part_name(word == "failure" ? text.substr(0, text.find('=')) : text)) {
      fail_at(place, R"(this names no part of a record; write it like "key", "partition", "headers.tenant", )"
                     R"("value.lines[].id", "value#2" or "value@3-7")");
    }
    if (word == "items") promise.items = text.ends_with("[]") ? text.substr(0, text.size() - 2) : text;
    for (const auto& [name, list] : kPartLists) {
      if (word == name) (promise.*list).push_back(text);
    }
  }

  Tokenizer tokens_;
  Promises& promises_;
};

}  // namespace

bool Promise::covers(const std::string& name) const {
  return topic == name || matches_glob(topic, name);
}

std::string Promise::text() const {
  std::string line = "promise {";
  const auto add = [&line](const char* word, const std::string& value) {
    absl::StrAppend(&line, " ", word, ": \"",
                    registry::proto::escape(value, registry::proto::NonAscii::keep_utf8), "\"");
  };
  if (topic != "*" || ignore) add("topic", topic);
  if (!items.empty()) add("items", items);
  for (const auto& [word, list] : kPartLists) {
    for (const std::string& part : this->*list) add(word, part);
  }
  for (const auto& [word, flag] : kPromiseFlags) {
    if (this->*flag) absl::StrAppend(&line, " ", word, ": true");
  }
  for (const VerdictKind kind : allow) add("allow", verdict_name(kind));
  return line + " }";
}

Status Promises::add_text(std::string_view text, const std::string& source) {
  if (text.starts_with(kUtf8Mark)) text.remove_prefix(kUtf8Mark.size());
  Promises extended = *this;
  const std::string blanked = without_comments(std::string(text));
  if (const Status read = PromiseReader(blanked, extended).read(); !read.ok()) {
    const bool has_curly_quotes = absl::StrContains(blanked, "“") || absl::StrContains(blanked, "‘");
    return make_status(StatusCode::kInvalidArgument, source + ": " + std::string(message_of(read)) +
                                                         (has_curly_quotes ? " Use straight quotes." : ""));
  }
  *this = std::move(extended);
  return ok_status();
}

Status Promises::add_allowed(const std::string& entry) {
  if (entry == "untried" || entry == "blind-check") {
    (entry == "untried" ? allows_untried : allows_blind_check) = true;
    return ok_status();
  }
  const std::size_t colon = entry.find(':');
  const StatusOr<VerdictKind> kind = allowable_verdict(entry.substr(0, colon), colon != std::string::npos);
  if (!kind.ok()) return kind.status();
  all.push_back({.topic = colon == std::string::npos ? "*" : entry.substr(colon + 1),
                 .allow = {*kind},
                 .option = "--allow"});
  return ok_status();
}

void Promises::add_exactly_once(const std::string& topic) {
  all.push_back({.topic = topic, .exactly_once = true, .option = "--exactly-once"});
}

bool Promises::allows(VerdictKind kind, const std::string& topic) const {
  return std::ranges::any_of(all, [&](const Promise& promise) {
    return std::ranges::count(promise.allow, kind) > 0 && promise.covers(topic);
  });
}

Promise Promises::about(const std::string& topic) const {
  Promise sum{topic};
  for (const Promise& promise : all) {
    if (!promise.covers(topic)) continue;
    for (const auto& [word, list] : kPartLists)
      (sum.*list).insert((sum.*list).end(), (promise.*list).begin(), (promise.*list).end());
    for (const auto& [word, flag] : kPromiseFlags) sum.*flag = sum.*flag || promise.*flag;
    if (sum.items.empty()) sum.items = promise.items;
    sum.allow.insert(sum.allow.end(), promise.allow.begin(), promise.allow.end());
  }
  return sum;
}

}  // namespace wt::harness::oracle
