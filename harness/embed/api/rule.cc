// Rule and RuleBuilder of the public interface.
#include <cstdio>
#include <exception>
#include <utility>

#include "harness/core/simulation/rule_request.h"
#include "harness/core/text/text.h"
#include "harness/embed/api/cluster_impl.h"
#include "sim/cluster/json_fields.h"

namespace wavetank {
inline namespace v1 {

namespace json = wt::cluster::json;
using detail::ClusterImpl;

namespace {

std::shared_ptr<ClusterImpl> alive(const std::weak_ptr<ClusterImpl>& cluster) {
  std::shared_ptr<ClusterImpl> locked = cluster.lock();
  if (locked == nullptr) throw Error(ErrorCode::stopped, "The cluster of this rule is gone.");
  return locked;
}

json::object on_rule(const char* verb, const char* what, std::uint32_t id) {
  json::object request;
  request[verb] = what;
  request["rule"] = id;
  return request;
}

std::int64_t microseconds(Duration duration) {
  return std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
}

json::string json_text_of(std::string_view from) {
  return json::string(from.data(), from.size());
}

}  // namespace

// --- Rule ---

std::uint64_t Rule::hits() const {
  return alive(cluster_)->ask(on_rule("get", "rule", id_)).at("hits").to_number<std::uint64_t>();
}

std::uint64_t Rule::passes() const {
  return alive(cluster_)->ask(on_rule("get", "rule", id_)).at("passes").to_number<std::uint64_t>();
}

std::uint64_t Rule::holding() const {
  return alive(cluster_)->ask(on_rule("get", "rule", id_)).at("holding").to_number<std::uint64_t>();
}

std::optional<std::uint64_t> Rule::left() const {
  const json::object state = alive(cluster_)->ask(on_rule("get", "rule", id_));
  const json::value* left = state.if_contains("left");
  if (left == nullptr) return std::nullopt;
  return left->to_number<std::uint64_t>();
}

void Rule::release() const {
  alive(cluster_)->tell(on_rule("do", "release_rule", id_));
}

void Rule::release(std::uint64_t count) const {
  if (count == 0) return;
  json::object request = on_rule("do", "release_rule", id_);
  request["count"] = static_cast<std::int64_t>(count);
  alive(cluster_)->tell(request);
}

void Rule::remove() const {
  alive(cluster_)->tell(on_rule("do", "remove_rule", id_));
}

bool Rule::wait(std::uint64_t hits, Duration timeout) const {
  return alive(cluster_)->wait_until([&](const View& view) { return view.hits(*this) >= hits; }, timeout,
                                     true);
}

bool Rule::wait_held(std::uint64_t count, Duration timeout) const {
  const auto holds = [&](const View& view) {
    (void)view.hits(*this);  // It throws for a removed rule, which would never hold anything.
    return view.holding(*this) >= count;
  };
  return alive(cluster_)->wait_until(holds, timeout, true);
}

// --- RuleBuilder ---

struct RuleBuilder::State {
  State(std::weak_ptr<ClusterImpl> of, std::string_view at) : cluster(std::move(of)), point(at) {}
  State(const State&) = delete;
  State& operator=(const State&) = delete;
  ~State() {
    if (has_action || std::uncaught_exceptions() > exceptions_at_start) return;
    try {
      const std::string message =
          "A rule at '" + point + "' has no effect, because it has no action such as crash() or observe().";
      const std::shared_ptr<ClusterImpl> locked = cluster.lock();
      locked ? locked->warn(wt::WarningKind::idle_rule, message, message) : detail::add_test_problem(message);
    } catch (const std::exception&) {
      // Memory is gone, and a destructor cannot report that.
    }
  }

  std::weak_ptr<ClusterImpl> cluster;
  std::string point;
  json::object body;       // as rule_request() takes it
  json::object arguments;  // These belong to the next action alone, because a builder may arm several rules.
  bool has_action = false;
  int exceptions_at_start = std::uncaught_exceptions();
};

RuleBuilder::RuleBuilder(std::weak_ptr<ClusterImpl> cluster, std::string_view point)
    : state_(std::make_unique<State>(std::move(cluster), point)) {
  state_->body["point"] = json_text_of(point);
}
RuleBuilder::RuleBuilder(RuleBuilder&&) noexcept = default;
RuleBuilder& RuleBuilder::operator=(RuleBuilder&&) noexcept = default;
RuleBuilder::~RuleBuilder() = default;

RuleBuilder& RuleBuilder::topic(std::string_view name) {
  state_->body["topic"] = json_text_of(name);
  return *this;
}
RuleBuilder& RuleBuilder::partition(int number) {
  state_->body["partition"] = number;
  return *this;
}
RuleBuilder& RuleBuilder::client_id(std::string_view id) {
  state_->body["client_id"] = json_text_of(id);
  return *this;
}
RuleBuilder& RuleBuilder::group(std::string_view id) {
  state_->body["group"] = json_text_of(id);
  return *this;
}
RuleBuilder& RuleBuilder::transactional_id(std::string_view id) {
  state_->body["transactional_id"] = json_text_of(id);
  return *this;
}
RuleBuilder& RuleBuilder::api(std::string_view name) {
  state_->body["api"] = json_text_of(name);
  return *this;
}
RuleBuilder& RuleBuilder::api(int key) {
  state_->body["api"] = key;
  return *this;
}
RuleBuilder& RuleBuilder::command(std::string_view name) {
  state_->body["command"] = json_text_of(name);
  return *this;
}
RuleBuilder& RuleBuilder::restart() {
  state_->body["restart"] = true;
  return *this;
}
RuleBuilder& RuleBuilder::may_stay_unused() {
  state_->body["may_stay_unused"] = true;
  return *this;
}

RuleBuilder& RuleBuilder::broker(int id) {
  state_->body["broker"] = id;
  return *this;
}
RuleBuilder& RuleBuilder::connection(std::uint64_t id) {
  state_->body["connection"] = id;
  return *this;
}
RuleBuilder& RuleBuilder::times(std::uint64_t count) {
  state_->body["times"] = static_cast<std::int64_t>(count);
  return *this;
}
RuleBuilder& RuleBuilder::skip(std::uint64_t count) {
  state_->body["skip"] = static_cast<std::int64_t>(count);
  return *this;
}
RuleBuilder& RuleBuilder::every(std::uint64_t number) {
  state_->body["every"] = static_cast<std::int64_t>(number);
  return *this;
}
RuleBuilder& RuleBuilder::after(Duration delay) {
  state_->body["delay_us"] = microseconds(delay);
  return *this;
}
RuleBuilder& RuleBuilder::nth(std::uint64_t number) {
  state_->body["nth"] = static_cast<std::int64_t>(number);
  return *this;
}
RuleBuilder& RuleBuilder::probability(double probability) {
  state_->body["probability"] = probability;
  return *this;
}

Rule RuleBuilder::arm(std::string_view action) {
  state_->has_action = true;
  const json::object arguments = std::exchange(state_->arguments, {});
  const std::shared_ptr<ClusterImpl> cluster = alive(state_->cluster);
  json::object body = state_->body;
  if (body.contains("delay_us") && arguments.contains("delay_us"))
    throw Error(ErrorCode::invalid_argument,
                "after() cannot act on a rule with " + std::string(action) + "(), which has its own time.");
  for (const auto& argument : arguments) body[argument.key()] = argument.value();
  if (!body.contains("answers")) body["action"] = json_text_of(action);
  const wt::StatusOr<json::object> request = wt::harness::rule_request(body);
  if (!request.ok()) ClusterImpl::raise(request.status());
  const auto id = cluster->tell(*request).at("rule").to_number<std::uint32_t>();
  cluster->test_end.add_rule(id);
  return Rule(state_->cluster, id);
}

Rule RuleBuilder::observe() {
  return arm("observe");
}
Rule RuleBuilder::crash() {
  return arm("crash");
}
Rule RuleBuilder::crash_leader() {
  return arm("crash_leader");
}
Rule RuleBuilder::crash_broker(int id) {
  state_->arguments["to"] = id;
  return arm("crash_broker");
}
Rule RuleBuilder::pause() {
  return arm("pause");
}
Rule RuleBuilder::move_leader(int to) {
  state_->arguments["to"] = to;
  return arm("move_leader");
}
Rule RuleBuilder::delay(Duration by) {
  state_->arguments["delay_us"] = microseconds(by);
  return arm("delay");
}
Rule RuleBuilder::hold() {
  return arm("hold");
}
Rule RuleBuilder::answer(int error_code) {
  state_->arguments["error"] = error_code;
  return arm("answer");
}
Rule RuleBuilder::answer(std::string_view error_name) {
  state_->arguments["error"] = json_text_of(error_name);
  return arm("answer");
}
Rule RuleBuilder::answer_after(int error_code) {
  state_->arguments["error"] = error_code;
  return arm("answer_after");
}
Rule RuleBuilder::answer_after(std::string_view error_name) {
  state_->arguments["error"] = json_text_of(error_name);
  return arm("answer_after");
}
Rule RuleBuilder::answers(const std::vector<Turn>& turns) {
  json::array list;
  for (const Turn& turn : turns) {
    json::object one;
    one["error"] = json_text_of(turn.error);
    one["delay_ms"] = static_cast<double>(microseconds(turn.delay)) / 1000.0;
    list.emplace_back(std::move(one));
  }
  state_->arguments["answers"] = std::move(list);
  return arm("answer");
}
Rule RuleBuilder::drop_request() {
  return arm("drop_request");
}
Rule RuleBuilder::drop_answer() {
  return arm("drop_answer");
}
Rule RuleBuilder::close() {
  return arm("close");
}
Rule RuleBuilder::throttle(Duration by) {
  state_->arguments["delay_us"] = microseconds(by);
  return arm("throttle");
}
Rule RuleBuilder::corrupt() {
  return arm("corrupt");
}
Rule RuleBuilder::close_after() {
  return arm("close_after");
}
Rule RuleBuilder::refuse() {
  return arm("refuse");
}
Rule RuleBuilder::lose_answer() {
  return arm("lose_answer");
}
Rule RuleBuilder::lose_request() {
  return arm("lose_request");
}
Rule RuleBuilder::expire_member() {
  return arm("expire_member");
}
Rule RuleBuilder::abort_transaction() {
  return arm("abort_transaction");
}
Rule RuleBuilder::kill_client() {
  return arm("kill_client");
}
Rule RuleBuilder::kill_client_after() {
  return arm("kill_client_after");
}
Rule RuleBuilder::pause_client() {
  return arm("pause_client");
}

}  // namespace v1
}  // namespace wavetank
