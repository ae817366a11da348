#include "tests/conformance/runner/run_row.h"

#include "absl/strings/str_cat.h"
#include "sim/kafka/server/listeners.h"
#include "tests/conformance/runner/cluster_steps.h"
#include "tests/conformance/runner/defaults.h"
#include "tests/conformance/runner/exchange.h"
#include "tests/conformance/runner/group_log.h"
#include "tests/conformance/runner/permissions.h"
#include "tests/conformance/runner/records.h"
#include "tests/conformance/runner/share_session.h"
#include "tests/conformance/runner/step_fields.h"
#include "tests/conformance/runner/variables.h"

namespace wt::conformance {

namespace {

constexpr std::string_view kListenerOfUsers = "TOKENS";

// {"topics[0].errorCode": 0}, or {"brokers#": 2} for a length.
bool holds(const json::value& condition, const json::value& answer) {
  if (!condition.is_object()) return false;
  for (const auto& [key, wanted] : condition.get_object()) {
    std::string_view path(key.data(), key.size());
    const bool is_length = path.ends_with("#");
    if (is_length) path.remove_suffix(1);
    const json::value* found = find(answer, path);
    if (found == nullptr) return false;
    if (is_length) {
      if (!found->is_array() || json::value(static_cast<std::int64_t>(found->get_array().size())) != wanted)
        return false;
    } else if (*found != code_of(wanted)) {
      return false;
    }
  }
  return true;
}

class RowRun {
 public:
  RowRun(Row& row, Target& target, const RunOptions& options)
      : row_(row),
        target_(target),
        options_(options),
        variables_(options.run, target.now_ms()),
        exchange_(target, variables_.row_time_ms()),
        cluster_(exchange_, variables_) {
    variables_.keep_constants_of(row.source);
  }

  RowResult run() {
    for (step_ = 0; step_ < row_.steps().size(); ++step_) {
      json::object& source = row_.steps()[step_].as_object();
      const absl::Status status = run_step(source);
      if (status.ok()) continue;
      if (absl::IsUnimplemented(status)) {
        result_.outcome = Outcome::kNotComparable;
        result_.reason = absl::StrCat("step ", step_, ": ", status.message());
      } else {
        differ({"", "(the step can be carried out)", std::string(status.message())});
      }
      break;
    }
    return std::move(result_);
  }

 private:
  void differ(Difference difference) {
    difference.path.insert(0, path_prefix_);
    result_.outcome = Outcome::kDiffers;
    result_.differences.push_back({step_, std::move(difference)});
  }

  absl::Status run_step(json::object& source) {
    // The expectation is filled in later: it may name what this step saves.
    json::object request_part = source;
    request_part.erase("expect");
    request_part.erase("withheld");
    const std::string connection(text(source, "connection", "c1"));
    variables_.set("connection", json::value(connection), "");
    share_sessions_[connection].define(variables_);
    const absl::StatusOr<json::value> filled = variables_.fill_in(json::value(request_part));
    if (!filled.ok()) return filled.status();
    const json::object& step = filled->get_object();
    if (field(step, "needs") != nullptr) return permissions_step(step, source);
    if (field(step, "api") != nullptr && field(step, "do") == nullptr) return request_step(step, source);
    const std::string_view what = text(step, "do");
    if (what == "connect") return connect_step(step);
    if (what == "receive") return receive_step(step, source);
    if (what == "send_bytes") return bytes_step(step, source);
    if (what == "create_topic") return cluster_.create_topic(step);
    if (what == "wait_leader") return cluster_.wait_leader(step);
    if (what == "coordinator") return coordinator_step(step);
    if (what == "group_log" || what == "transaction_log") return log_step(what, step, source);
    if (what == "sleep_ms") {
      target_.sleep_ms(number(step, "ms", 0));
      return absl::OkStatus();
    }
    const auto broker = static_cast<int>(number(step, "broker", 0));
    if (what == "crash_broker") return target_.crash_broker(broker);
    if (what == "stop_broker") return target_.stop_broker(broker);
    if (what == "restart_broker") return target_.restart_broker(broker);
    if (what == "move_leader") {
      return target_.move_leader(text(step, "topic"), static_cast<std::int32_t>(number(step, "partition", 0)),
                                 static_cast<int>(number(step, "to", 0)));
    }
    return absl::InvalidArgumentError(absl::StrCat("unknown step ", absl_view(what)));
  }

  // Later steps go to the coordinator unless they name a broker.
  absl::Status coordinator_step(const json::object& step) {
    const absl::StatusOr<int> found = field(step, "transaction") == nullptr
                                          ? cluster_.find_coordinator(text(step, "group"))
                                          : cluster_.find_transaction_coordinator(text(step, "transaction"));
    if (!found.ok()) return found.status();
    default_broker_ = *found;
    variables_.set("coordinator", json::value(*found), "");
    if (field(step, "as") != nullptr) variables_.set(std::string(text(step, "as")), json::value(*found), "");
    const int other = *found % target_.broker_count() + 1;
    variables_.set("other", json::value(other), "");
    variables_.set("third", json::value(other % target_.broker_count() + 1), "");
    return absl::OkStatus();
  }

  absl::Status log_step(std::string_view what, const json::object& step, json::object& source) {
    absl::StatusOr<json::value> log =
        what == "group_log" ? read_group_log(exchange_, default_broker_, text(step, "group"))
                            : read_transaction_log(exchange_, default_broker_, text(step, "transaction"));
    if (!log.ok()) return log.status();
    return judge(step, source, {Reply::Kind::kFrame, in_row_order(*log, "group_log"), "group_log"});
  }

  absl::StatusOr<ConnectionId> connection_of(const json::object& step) {
    ConnectionId id{std::string(text(step, "connection", "c1"))};
    if (const auto known = described_.find(id.name); known != described_.end()) id = known->second;
    id.broker = default_broker_;
    const json::value* broker = field(step, "broker");
    if (broker == nullptr) return id;
    if (broker->is_int64()) {
      id.broker = static_cast<int>(broker->get_int64());
      return id;
    }
    return absl::InvalidArgumentError("broker is no number");
  }

  // Says how later steps make a connection. With `user`, it is made at once.
  absl::Status connect_step(const json::object& step) {
    ConnectionId id{std::string(text(step, "connection", "c1")), default_broker_};
    id.source_address = text(step, "from");
    id.subject = text(step, "subject");
    const std::string_view user = text(step, "user");
    if (const std::string name(text(step, "listener", user.empty() ? "" : kListenerOfUsers)); !name.empty()) {
      const auto& listeners = row_.cluster.listeners;
      const auto listener = listeners.find(name);
      if (listener == listeners.end())
        return absl::InvalidArgumentError(absl::StrCat("the cluster has no listener ", name));
      const auto before = static_cast<std::size_t>(std::distance(listeners.begin(), listener));
      id.service = kafka::service_of_listener(before + 1);
      id.uses_tls = listener->second.ends_with("SSL");
    }
    described_[id.name] = id;
    return user.empty() ? absl::OkStatus() : log_in(exchange_, id, user);
  }

  // ---- one request for each principal of permissions.h ----

  absl::Status permissions_step(const json::object& step, json::object& source) {
    const absl::StatusOr<std::vector<Principal>> principals =
        principals_for(step.at("needs"), absl::StrCat(options_.run, "-", step_));
    if (!principals.ok()) return principals.status();
    absl::Status status = grant(exchange_, *principals);
    json::object refused = step;
    refused.erase("until");
    refused.erase("save");
    for (std::size_t i = 0; status.ok() && i + 1 < principals->size(); ++i) {
      const std::string lacking(i == 0 ? "everything" : view(source.at("needs").at(i - 1).as_string()));
      status = withhold(lacking, (*principals)[i].user, refused, source);
    }
    return status.ok() ? request_as(principals->back().user, step, source) : status;
  }

  absl::Status withhold(const std::string& lacking, const std::string& user, const json::object& step,
                        json::object& source) {
    json::value& withheld = source["withheld"];
    if (!withheld.is_object()) withheld.emplace_object();
    json::object expectation;
    if (const json::value* known = field(withheld.get_object(), lacking))
      expectation[*known == "closed" ? "expect_close" : "expect"] = *known;
    path_prefix_ = absl::StrCat("without ", lacking, ": ");
    absl::Status status = request_as(user, step, expectation);
    path_prefix_.clear();
    if (expectation.contains("expect_close")) withheld.get_object()[lacking] = "closed";
    if (expectation.contains("expect")) withheld.get_object()[lacking] = expectation.at("expect");
    return status;
  }

  absl::Status request_as(const std::string& user, json::object step, json::object& source) {
    step["connection"] = user;
    step["user"] = user;
    const absl::Status connected = connect_step(step);
    return connected.ok() ? request_step(step, source) : connected;
  }

  // ---- one request, one answer ----

  static RequestStep request_of(const json::object& step) {
    RequestStep request{text(step, "api"), static_cast<std::int16_t>(number(step, "version", 0))};
    if (const json::value* fields = field(step, "request")) request.fields = *fields;
    if (const json::value* id = field(step, "client_id")) {
      request.client_id = id->is_string() ? std::optional<std::string>(view(id->get_string())) : std::nullopt;
    }
    return request;
  }

  absl::Status request_step(const json::object& step, json::object& source) {
    if (options_.tidy && field(source, "request") != nullptr)
      source["request"] = without_defaults(request_of(source));
    const absl::StatusOr<ConnectionId> connection = connection_of(step);
    if (!connection.ok()) return connection.status();
    const json::value* until = field(step, "until");
    const std::int64_t give_up_ms = target_.now_ms() + kSettleWait_ms;
    while (true) {
      absl::Status sent = exchange_.send(request_of(step), *connection);
      if (!sent.ok()) return sent;
      if (flag(step, "send_only")) {
        if (flag(step, "no_answer")) exchange_.expect_nothing(*connection);
        target_.await_reading(*connection);
        return absl::OkStatus();
      }
      absl::StatusOr<Answer> answer = exchange_.receive(*connection, wait_of(step));
      if (!answer.ok()) return answer.status();
      drop_incidental_parts(request_of(step).fields, *answer);
      const bool is_settled = until == nullptr || answer->kind != Reply::Kind::kFrame ||
                              holds(*until, answer->message) || target_.now_ms() > give_up_ms;
      share_sessions_[connection->name].observe(request_of(step).fields, *answer);
      if (is_settled) return judge(step, source, *answer);
      target_.sleep_ms(kPollEvery_ms);
    }
  }

  static std::int64_t wait_of(const json::object& step) {
    const std::int64_t silence_ms = number(step, "expect_no_answer_ms", -1);
    return silence_ms >= 0 ? silence_ms : number(step, "timeout_ms", kAnswerWait_ms);
  }

  absl::Status receive_step(const json::object& step, json::object& source) {
    const absl::StatusOr<ConnectionId> connection = connection_of(step);
    if (!connection.ok()) return connection.status();
    const absl::StatusOr<Answer> answer = exchange_.receive(*connection, wait_of(step));
    if (!answer.ok()) return answer.status();
    return judge(step, source, *answer);
  }

  // Raw bytes; the answer, if one is wanted, is read as "receive" says.
  absl::Status bytes_step(const json::object& step, json::object& source) {
    const absl::StatusOr<ConnectionId> connection = connection_of(step);
    if (!connection.ok()) return connection.status();
    const auto bytes = from_hex(text(step, "bytes"));
    if (!bytes.ok()) return bytes.status();
    absl::Status sent = target_.send(*connection, {Slice::copy_of(*bytes)});
    if (!sent.ok()) return sent;
    const std::int64_t silence_ms = number(step, "expect_no_answer_ms", -1);
    const json::value* receive = field(step, "receive");
    if (receive == nullptr && silence_ms < 0 && !flag(step, "expect_close")) {
      target_.await_reading(*connection);
      return absl::OkStatus();
    }
    const Reply reply = target_.receive(*connection, silence_ms >= 0 ? silence_ms : kAnswerWait_ms);
    Answer answer{reply.kind, nullptr, ""};
    if (reply.kind == Reply::Kind::kFrame) {
      if (receive == nullptr || !receive->is_object()) {
        answer.message = json::value(json::string(to_hex(reply.frame.bytes())));
      } else {
        absl::StatusOr<Answer> read = Exchange::read(
            text(receive->get_object(), "api"),
            static_cast<std::int16_t>(number(receive->get_object(), "version", 0)), reply.frame);
        if (!read.ok()) return read.status();
        answer = *std::move(read);
      }
    }
    return judge(step, source, answer);
  }

  // ---- what came against what was expected ----

  absl::Status judge(const json::object& step, json::object& source, const Answer& full) {
    Answer answer = full;
    if (const json::value* only = field(step, "only")) keep_only(*only, answer.message);
    absl::Status saved = save(step, answer);
    if (options_.record) record(step, source, answer);
    if (answer.kind != Reply::Kind::kFrame) {
      const bool is_closed = answer.kind == Reply::Kind::kClosed;
      const bool was_wanted = is_closed
                                  ? flag(step, "expect_close") || field(source, "expect_close") != nullptr
                                  : field(step, "expect_no_answer_ms") != nullptr;
      if (!was_wanted) differ({"", expectation_text(step), is_closed ? "(closed)" : "(no answer)"});
      return absl::OkStatus();
    }
    const json::value* expected = field(source, "expect");
    if (expected == nullptr) {
      if (flag(step, "expect_close") || field(step, "expect_no_answer_ms") != nullptr) {
        differ({"", expectation_text(step), json::serialize(answer.message)});
      } else {
        result_.outcome = Outcome::kNotComparable;
        result_.reason = absl::StrCat("step ", step_, " has no expectation: record it");
      }
      return saved;
    }
    const json::value whole = with_defaults(*expected, answer);
    if (options_.tidy) source["expect"] = without_defaults(whole, answer);
    const absl::StatusOr<json::value> filled = variables_.fill_in(whole);
    if (!filled.ok()) {
      differ({"", json::serialize(*expected), json::serialize(answer.message)});
      return saved.ok() ? filled.status() : saved;
    }
    for (Difference& difference : compare(*filled, answer.message, target_.broker_count()))
      differ(std::move(difference));
    return saved;
  }

  static std::string expectation_text(const json::object& step) {
    if (flag(step, "expect_close")) return "(closed)";
    return field(step, "expect_no_answer_ms") != nullptr ? "(no answer)" : "(an answer)";
  }

  // {"groups": "x"}: of that list, what has x in one of its texts.
  static void keep_only(const json::value& only, json::value& answer) {
    if (!only.is_object() || !answer.is_object()) return;
    for (const auto& [path, wanted] : only.get_object()) {
      json::value* list = answer.get_object().if_contains(path);
      if (list == nullptr || !list->is_array() || !wanted.is_string()) continue;
      json::array kept;
      for (const json::value& entry : list->get_array()) {
        if (json::serialize(entry).find(view(wanted.get_string())) != std::string::npos)
          kept.push_back(entry);
      }
      *list = std::move(kept);
    }
  }

  void record(const json::object& step, json::object& source, const Answer& answer) {
    // A partial expectation was written by hand, because the rest is no matter of the row.
    const json::value* old = field(source, "expect");
    if (old != nullptr && old->is_object() && old->get_object().contains("$partial")) return;
    source.erase("expect");
    if (answer.kind == Reply::Kind::kClosed) source["expect_close"] = true;
    if (answer.kind != Reply::Kind::kFrame) return;
    source.erase("expect_close");
    source.erase("expect_no_answer_ms");
    source["expect"] = without_defaults(variables_.generalise(answer.message, saved_paths(step)), answer);
  }

  // Where this step found what it saved.
  static std::map<std::string, std::string> saved_paths(const json::object& step) {
    std::map<std::string, std::string> out;
    const json::value* saves = field(step, "save");
    if (saves == nullptr || !saves->is_object()) return out;
    for (const auto& [name, path] : saves->get_object()) {
      if (path.is_string()) out.emplace(view(path.get_string()), std::string(name));
    }
    return out;
  }

  absl::Status save(const json::object& step, const Answer& answer) {
    if (answer.kind != Reply::Kind::kFrame) return absl::OkStatus();
    for (const auto& [where, name] : saved_paths(step)) {
      const json::value* found = find(answer.message, where);
      if (found == nullptr) return absl::NotFoundError(absl::StrCat("the answer has no ", where, " to save"));
      variables_.set(name, *found, where.substr(where.rfind('.') + 1));
    }
    return absl::OkStatus();
  }

  Row& row_;
  Target& target_;
  const RunOptions& options_;
  Variables variables_;
  Exchange exchange_;
  ClusterSteps cluster_;
  RowResult result_;
  std::size_t step_ = 0;
  int default_broker_ = 1;
  std::string path_prefix_;  // It names the withheld permission in the differences that are found meanwhile.
  std::map<std::string, ConnectionId> described_;  // by the connection's name, as are the sessions
  std::map<std::string, ShareSessionView> share_sessions_;
};

}  // namespace

std::string StepDifference::path() const {
  return absl::StrCat("[", step, "]", difference.path.empty() ? "" : ".", difference.path);
}

RowResult run_row(Row& row, Target& target, const RunOptions& options) {
  target.close_all();
  RowRun run(row, target, options);
  return run.run();
}

}  // namespace wt::conformance
