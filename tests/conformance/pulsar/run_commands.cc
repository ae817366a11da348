#include "tests/conformance/pulsar/run_commands.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/network/http_server.h"
#include "tests/conformance/pulsar/clients.h"
#include "tests/conformance/runner/step_fields.h"
#include "tests/conformance/runner/variables.h"

namespace wt::conformance {
namespace {

constexpr std::int64_t kCommandWait_ms = 10'000;
// How long nothing comes when nothing more will come. Whoever records wants to be sure; what comes later than
// expected is seen by the next step on the connection.
constexpr std::int64_t kSilence_ms = 20;
constexpr std::int64_t kLongSilence_ms = 1'500;
constexpr std::int64_t kSimulatedSilence_ms = 200;
constexpr std::int64_t kRetry_ms = 100;
constexpr int kRetries = 10;
constexpr std::int64_t kLongestSilence_ms = 3'000;  // where nobody knows yet whether anything comes

// What differs from broker to broker, and from day to day.
bool is_volatile(std::string_view field) {
  for (const char* name :
       {"server_version", "brokerServiceUrl", "topics_hash", "address", "connectedSince"}) {
    if (field == name) return true;
  }
  return false;
}

// Keeps the members with these names, at any depth, and the objects that lead to them. "name#" is the length
// of a list.
json::value only(const json::value& value, const json::array& names) {
  json::object out;
  if (!value.is_object()) return out;
  for (const auto& [key, inner] : value.get_object()) {
    if (std::find(names.begin(), names.end(), json::value(key)) != names.end()) {
      out[key] = inner;
    } else if (const std::string length = std::string(key) + "#"; inner.is_array()) {
      if (std::find(names.begin(), names.end(), json::value(length)) != names.end())
        out[length] = inner.get_array().size();
    } else if (json::value kept = only(inner, names); !kept.get_object().empty()) {
      out[key] = std::move(kept);
    }
  }
  return out;
}

// Returns the status of an HTTP response, and the body of a successful one. Lists are sorted.
json::value status_and_body(const std::string& response, const json::value* names) {
  constexpr std::size_t kStatusAt = 9;
  const std::size_t end = response.find("\r\n\r\n");
  if (end == std::string::npos || end < kStatusAt) return "closed";
  json::object out{{"status", response.substr(kStatusAt, 3)}};
  absl::StatusOr<json::value> body = parse_json(response.substr(end + 4));
  if (response[kStatusAt] != '2' || !body.ok()) return out;
  if (json::array* list = body->if_array()) {
    std::stable_sort(list->begin(), list->end(), [](const json::value& a, const json::value& b) {
      return json::serialize(a) < json::serialize(b);
    });
  }
  out["body"] = names == nullptr ? *body : only(*body, names->as_array());
  return out;
}

void leave_out(json::array& responses, const char* name) {
  for (json::value& response : responses) {
    if (!response.is_object() || response.get_object().empty()) continue;
    if (json::object* fields = response.get_object().begin()->value().if_object()) fields->erase(name);
  }
}

class CommandsRun {
 public:
  CommandsRun(Row& row, Target& target, const RunOptions& options)
      : row_(row),
        target_(target),
        clients_(target),
        options_(options),
        variables_(options.run, target.now_ms()),
        text_of_row_(json::serialize(row.source)) {}

  RowResult run() {
    for (step_ = 0; step_ < row_.steps().size(); ++step_) {
      const absl::Status status = run_step(row_.steps()[step_].as_object());
      // In a random row, whatever follows a difference is its consequence.
      if (is_random_ && !result_.differences.empty()) return std::move(result_);
      if (status.ok()) continue;
      differ({"", "(the step can be carried out)", std::string(status.message())});
      return std::move(result_);
    }
    const json::object rest = clients_.rest();
    if (!rest.empty()) differ({"", "(nothing more)", json::serialize(rest)});
    return std::move(result_);
  }

 private:
  void differ(Difference difference) {
    result_.outcome = Outcome::kDiffers;
    result_.differences.push_back({step_, std::move(difference)});
  }

  absl::Status run_step(json::object& source) {
    json::object request = source;
    request.erase("expect");
    const absl::StatusOr<json::value> filled = variables_.fill_in(json::value(request));
    if (!filled.ok()) return filled.status();
    const json::object& step = filled->get_object();
    if (field(step, "admin") != nullptr) return administrate(step);
    if (field(step, "ask") != nullptr) return ask(step, source);
    if (field(step, "sleep_ms") != nullptr) {
      target_.sleep_ms(number(step, "sleep_ms", 0));
      return absl::OkStatus();
    }
    const std::string connection(text(step, "on", "c1"));
    const absl::Status sent = clients_.send(connection, step);
    if (!sent.ok()) return sent;
    return judge(connection, source);
  }

  // {"admin": "PUT persistent/public/default/t-${run}", "body": …}: what Pulsar's administrators do.
  absl::Status administrate(const json::object& step) {
    const std::string_view request = text(step, "admin");
    const absl::StatusOr<std::string> answer = exchange(request, step);
    if (!answer.ok()) return answer.status();
    if (answer->starts_with("HTTP/1.1 20")) return absl::OkStatus();
    return absl::InternalError(absl::StrCat(absl_view(request), ": ", *answer));
  }

  // The same request with a response that is compared. A GET is repeated for a moment while it differs,
  // because a real broker applies policies and acknowledgements in the background.
  absl::Status ask(const json::object& step, json::object& source) {
    const std::string_view request = text(step, "ask");
    for (int tries = request.starts_with("GET") ? kRetries : 1;; target_.sleep_ms(kRetry_ms)) {
      const absl::StatusOr<std::string> response = exchange(request, step);
      if (!response.ok()) return response.status();
      const json::value got = json::array{status_and_body(*response, field(step, "only"))};
      if (options_.record) source["expect"] = variables_.generalise(got);
      const absl::StatusOr<json::value> expected = variables_.fill_in(source["expect"]);
      if (!expected.ok()) return expected.status();
      std::vector<Difference> found = compare(*expected, got, 1);
      if (!found.empty() && --tries > 0) continue;
      for (Difference& difference : found) differ(std::move(difference));
      return absl::OkStatus();
    }
  }

  absl::StatusOr<std::string> exchange(std::string_view request, const json::object& step) {
    const std::size_t space = request.find(' ');
    const json::value* body = field(step, "body");
    const std::string content = body == nullptr ? "" : json::serialize(*body);
    const std::string bytes =
        absl::StrCat(absl_view(request.substr(0, space)), " /admin/v2/", absl_view(request.substr(space + 1)),
                     " HTTP/1.1\r\nHost: broker\r\nConnection: close\r\nContent-Type: "
                     "application/json\r\nContent-Length: ",
                     content.size(), "\r\n\r\n", content);
    const ConnectionId id{"admin", 1, kHttpService};
    const absl::Status sent = target_.send(id, {Slice::copy_of(bytes)});
    if (!sent.ok()) return sent;
    return std::string(target_.receive(id, kCommandWait_ms).frame.text());
  }

  // At least `count` answers, and whatever comes until nothing does for a while.
  json::array take_answers(const std::string& connection, std::size_t count, std::int64_t silence_ms) {
    json::array answers;
    while (auto answer = clients_.next(connection, answers.size() < count ? kCommandWait_ms : silence_ms)) {
      answers.push_back(*std::move(answer));
      silence_ms = std::min(silence_ms, kLongSilence_ms);
    }
    return answers;
  }

  std::int64_t silence_ms(const json::value* expected) const {
    if (!options_.record) return kSilence_ms;
    if (is_random_) return kSimulatedSilence_ms;
    return expected == nullptr ? kLongestSilence_ms : kLongSilence_ms;
  }

  absl::Status judge(const std::string& connection, json::object& source) {
    const json::value* expected = field(source, "expect");
    const std::size_t count = expected == nullptr ? 0 : expected->as_array().size();
    // An intended difference may add a response, which must count for this step on a slow machine too.
    json::value answers = take_answers(connection, count, number(source, "silence_ms", silence_ms(expected)));
    name_ledgers(answers);
    for (json::value& answer : answers.get_array()) name_transactions(answer);
    // After an unload a real broker begins a new ledger, so the ids of later messages cannot be compared.
    if (flag(source, "without_ids")) leave_out(answers.get_array(), "message_id");
    if (const json::value* name = field(source, "without"))
      leave_out(answers.get_array(), name->as_string().c_str());
    if (options_.record) source["expect"] = variables_.generalise(opened(answers));
    if (field(source, "expect") == nullptr) source["expect"] = json::array();
    const absl::StatusOr<json::value> filled = variables_.fill_in(source["expect"]);
    if (!filled.ok()) return filled.status();
    for (Difference& difference : compare(*filled, answers, 1)) differ(std::move(difference));
    return absl::OkStatus();
  }

  // The first ledger that the row sees is ${ledger}, the next one ${ledger2}.
  void name_ledgers(const json::value& value) {
    if (value.is_array()) {
      for (const json::value& inner : value.get_array()) name_ledgers(inner);
    }
    if (!value.is_object()) return;
    for (const auto& [key, inner] : value.get_object()) {
      const bool is_ledger = key == "ledgerId" && inner.as_int64() > 0 && inner.as_int64() < INT64_MAX;
      if (is_ledger && ledgers_.insert(inner.get_int64()).second) {
        const std::string number = ledgers_.size() == 1 ? "" : std::to_string(ledgers_.size());
        variables_.set("ledger" + number, inner, "ledgerId");
      }
      name_ledgers(inner);
    }
  }

  // The first transaction that the row opens is ${txn1}. Responses say "txn1" instead of its number, and the
  // wording of a conflict, which names positions, is left out.
  void name_transactions(json::value& answer) {
    if (!answer.is_object() || answer.get_object().empty()) return;
    const std::string command(answer.get_object().begin()->key());
    json::object* fields = answer.get_object().begin()->value().if_object();
    if (fields == nullptr) return;
    if (text(*fields, "error", "") == "TransactionConflict") fields->erase("message");
    if (command.ends_with("TxnResponse") && fields->contains("txnid_least_bits")) {
      const std::int64_t sequence = number(*fields, "txnid_least_bits", 0);
      if (command == "newTxnResponse" && !fields->contains("error")) {
        const std::string name = "txn" + std::to_string(transactions_.size() + 1);
        transactions_[sequence] = name;
        variables_.set(name, json::value(sequence), "txnid_least_bits");
      }
      const auto known = transactions_.find(sequence);
      if (known != transactions_.end()) (*fields)["txnid_least_bits"] = known->second;
    }
    if (!fields->contains("message") || !fields->at("message").is_string()) return;
    std::string message(text(*fields, "message"));
    for (const auto& [sequence, name] : transactions_)
      absl::StrReplaceAll({{absl::StrCat("(0,", sequence, ")"), name}}, &message);
    (*fields)["message"] = message;
  }

  // As an expectation that holds in the next run, and of another broker.
  json::value opened(const json::value& value, std::string_view field = "") const {
    if (value.is_array()) {
      json::array out;
      for (const json::value& inner : value.get_array()) out.push_back(opened(inner, field));
      return out;
    }
    if (value.is_object()) {
      json::object out;
      for (const auto& [key, inner] : value.get_object()) out[key] = opened(inner, {key.data(), key.size()});
      return out;
    }
    if (value.is_double()) return "$any";  // rates
    if (!value.is_string() || value.get_string().empty()) return value;
    const bool is_name = field == "producer_name" || field == "consumerName";
    const bool is_given = text_of_row_.find(json::serialize(value)) != std::string::npos;
    // That of the broker, in a sentence.
    const bool has_address = view(value.get_string()).find("127.0.0.1:") != std::string_view::npos;
    return is_volatile(field) || has_address || (is_name && !is_given) ? json::value("$string") : value;
  }

  Row& row_;
  Target& target_;
  Clients clients_;
  const RunOptions& options_;
  Variables variables_;
  std::string text_of_row_;
  std::set<std::int64_t> ledgers_;
  std::map<std::int64_t, std::string> transactions_;
  RowResult result_;
  std::size_t step_ = 0;
  const bool is_random_ = row_.name.starts_with("random-");
};

}  // namespace

RowResult run_commands(Row& row, Target& target, const RunOptions& options) {
  target.close_all();
  return CommandsRun(row, target, options).run();
}

}  // namespace wt::conformance
