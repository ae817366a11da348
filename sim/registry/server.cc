#include "sim/registry/server.h"

#include <utility>

#include "sim/faults/points.h"
#include "sim/formats/text/base64.h"
#include "sim/formats/text/utf8.h"
#include "sim/formats/token/token.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/refusals.h"
#include "sim/registry/errors.h"
#include "sim/registry/events.h"
#include "sim/registry/lookup_miss.h"

namespace wt::registry {
namespace {

using ChangeKind = events::RegistryChange::Kind;

// A write is aborted only when the fence of an earlier load arrives late.
constexpr int kWriteAttempts = 3;
constexpr std::size_t kTracedMessage_bytes = 400;

CallOptions as_registry(CallOptions options) {
  options.broker = kFaultActor;
  return options;
}

Status store_failure(const Status& status) {
  if (status.code() == StatusCode::kDeadlineExceeded) {
    return failure(Error::store_timed_out,
                   "The metadata store did not respond in time. A change may or may not have taken effect.");
  }
  return failure(Error::store_failed, "The metadata store failed: " + std::string(message_of(status)) + ".");
}

// A rule for several points may carry an error code of another protocol.
Status injected_failure(std::int32_t code) {
  const bool valid = (code >= 400 && code <= 599) || (code >= 40'000 && code <= 59'999);
  return failure(valid ? static_cast<Error>(code) : Error::store_failed, "A fault rule injected this error.");
}

http::Response withheld() {
  http::Response response;
  response.status = kWithheldResponse;
  return response;
}

std::string shortened(std::string_view message) {
  if (message.size() <= kTracedMessage_bytes) return as_utf8(std::string(message));
  return as_utf8(std::string(message.substr(0, kTracedMessage_bytes))) + "...";
}

constexpr std::string_view kRegistryCall = "a request to the schema registry";

std::string registry_subject(const std::string& subject) {
  return subject.empty() ? "" : "about subject " + shortened(subject);
}

void trace_rejection(Process& process, int status, std::int32_t code, const std::string& subject,
                     std::string_view message) {
  // Serializers look a schema up before they register it, and ask for settings that are mostly not there.
  constexpr std::int32_t kLastMissingSchema = 40403;
  if (status == 404 && (code == 404 || code > kLastMissingSchema)) return;
  Persistence persistence = status >= 500 ? Persistence::transient : Persistence::permanent;
  if (status == 404) persistence = Persistence::standing;
  trace_refusal(process, {"", kRegistryCall, registry_subject(subject)},
                {"error " + std::to_string(code), persistence, shortened(message)});
}

// Returns the settings besides the compatibility level, for the timeline.
std::string other_settings(const Config& config) {
  std::string text;
  const auto add = [&text](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  if (config.normalize) add(*config.normalize ? "normalize true" : "normalize false");
  if (config.validate_new_schemas)
    add(*config.validate_new_schemas ? "validate new schemas true" : "validate new schemas false");
  if (config.alias) add("alias " + *config.alias);
  if (config.compatibility_group) add("compatibility group " + *config.compatibility_group);
  if (config.default_metadata) add("default metadata");
  if (config.override_metadata) add("override metadata");
  return text;
}

}  // namespace

Server::Server(Process& process, Calls& calls, FaultRules& rules, const CallOptions& metadata,
               std::string cluster_id)
    : process_(process),
      rules_(rules),
      cluster_id_(std::move(cluster_id)),
      store_(process, calls, as_registry(metadata)),
      writer_(process) {}

Task<std::optional<http::Response>> Server::answer(const http::Request& request) {
  const StatusOr<RestCall> call = route_request(request);
  const std::string subject = call.ok() ? call->subject : std::string();
  const std::string_view media_type = call.ok() ? call->media_type : kMediaType;
  const FaultDecision received = co_await reach("registry.request.received"_point, subject);
  if (received.is(FaultAction::close)) co_return std::nullopt;
  if (received.is(FaultAction::drop_request)) co_return withheld();
  if (received.is(FaultAction::answer))
    co_return reject(injected_failure(received.error_code), subject, media_type);
  if (!call.ok()) co_return reject(call.status(), subject, media_type);

  Kernel& kernel = process_.kernel();
  const std::uint64_t observed = kernel.observers().new_call();
  observe(kernel, events::RegistryRequest{observed, request, subject});
  const StatusOr<Outcome> outcome = co_await execute(*call);
  if (kernel.observers().want<events::SchemaResponse>()) {
    const http::Response response =
        outcome.ok() ? response_of(*outcome, media_type)
                     : error_response(static_cast<std::int32_t>(error_of(outcome.status())),
                                      message_of(outcome.status()));
    observe(kernel, events::SchemaResponse{observed, response});
  }
  if (!outcome.ok()) co_return reject(outcome.status(), subject, media_type);
  trace(*outcome, subject);
  trace_served(process_, {"", kRegistryCall, registry_subject(subject)});
  if (!outcome->changes.empty()) {
    const FaultDecision written = co_await reach("registry.written"_point, subject);
    if (written.is(FaultAction::close_after)) co_return std::nullopt;
    if (written.is(FaultAction::drop_answer)) co_return withheld();
    if (written.is(FaultAction::answer_after))
      co_return reject(injected_failure(written.error_code), subject, media_type);
  }
  co_return response_of(*outcome, media_type);
}

Task<StatusOr<Outcome>> Server::execute(const RestCall& call) {
  // A read does not wait for a write that is under way.
  Lane::Guard guard;
  if (call.may_write() || !store_.loaded()) guard = co_await writer_.acquire();
  for (int attempt = 1;; ++attempt) {
    if (!store_.loaded()) {
      const Status loaded = co_await store_.load();
      if (!loaded.ok()) co_return store_failure(loaded);
    }
    Environment environment;
    environment.cluster_id = cluster_id_;
    environment.now_ms = process_.now() / kMillisecond_ns;
    StatusOr<Outcome> outcome = handle(store_.subjects(), call, environment);
    if (!outcome.ok() || outcome->changes.empty()) co_return outcome;
    const Status written = co_await store_.write(outcome->changes);
    if (written.ok()) co_return outcome;
    if (written.code() != StatusCode::kAborted || attempt == kWriteAttempts) co_return store_failure(written);
  }
}

Task<FaultDecision> Server::reach(const FaultPoint& point, const std::string& subject) {
  FaultSite site(point);
  site.broker = kFaultActor;
  site.topic = subject;
  FaultDecision decision = co_await rules_.at(process_, site);
  co_return decision;
}

http::Response Server::reject(const Status& error, const std::string& subject, std::string_view media_type) {
  const auto code = static_cast<std::int32_t>(error_of(error));
  http::Response response = error_response(code, message_of(error), media_type);
  trace_rejection(process_, response.status, code, subject, reason_of(error));
  // Serializers probe for subjects and configurations all the time, so a 404 is not worth an event.
  if (response.status != 404) {
    const TraceValue name = hash_text(shortened(subject));
    const TraceValue message = hash_text(shortened(message_of(error)));
    process_.trace("registry.rejected"_label, name, code, message);
    observe(process_, events::RegistryChange{.kind = ChangeKind::rejected,
                                             .subject = shortened(subject),
                                             .error_code = code,
                                             .value = shortened(message_of(error))});
  }
  return response;
}

void Server::trace(const Outcome& outcome, const std::string& subject) {
  for (const Change& change : outcome.changes) {
    if (const auto* version = std::get_if<VersionChange>(&change)) {
      const TraceValue name = hash_text(version->subject);
      if (version->value && !version->value->deleted) {
        process_.trace("registry.registered"_label, name, version->version, version->value->id);
        observe(process_, events::RegistryChange{.kind = ChangeKind::registered,
                                                 .subject = version->subject,
                                                 .version = version->version,
                                                 .schema_id = version->value->id});
      } else {
        process_.trace("registry.deleted"_label, name, version->version, !version->value);
        observe(process_, events::RegistryChange{
                              .kind = version->value ? ChangeKind::soft_deleted : ChangeKind::hard_deleted,
                              .subject = version->subject,
                              .version = version->version});
      }
    } else if (const auto* config = std::get_if<ConfigChange>(&change)) {
      const bool has_level = config->value && config->value->level;
      const std::string level(has_level ? level_name(*config->value->level) : "");
      const std::string others = config->value ? other_settings(*config->value) : "";
      process_.trace("registry.configured"_label, hash_text(config->scope), hash_text(level),
                     hash_text(others));
      observe(process_, events::RegistryChange{.kind = ChangeKind::configured,
                                               .subject = config->scope,
                                               .value = level,
                                               .other_settings = others});
    } else if (const auto* mode = std::get_if<ModeChange>(&change)) {
      const std::string name(mode->value ? mode_name(*mode->value) : "");
      process_.trace("registry.mode"_label, hash_text(mode->scope), hash_text(name));
      observe(process_,
              events::RegistryChange{.kind = ChangeKind::mode_set, .subject = mode->scope, .value = name});
    }
  }
  for (const Ignored& ignored : outcome.ignored) {
    const TraceValue scope = hash_text(subject);
    const TraceValue name = hash_text(ignored.name);
    process_.trace("registry.ignored"_label, scope, name);
    observe(process_,
            events::RegistryChange{.kind = ChangeKind::ignored, .subject = subject, .value = ignored.name});
    warn(process_.kernel(), WarningKind::ignored_setting, "registry." + ignored.name,
         "The schema registry's " + std::string(ignored.kind) + " '" + ignored.name + "' has no effect.");
  }
}

Authenticator::Authenticator(Process& process, broker::Access access, HttpHandler& next)
    : process_(process), access_(std::move(access)), next_(next) {}

Task<std::optional<http::Response>> Authenticator::answer(const http::Request& request) {
  if (admits(request)) {
    std::optional<http::Response> response = co_await next_.answer(request);
    co_return response;
  }
  constexpr std::string_view kMessage =
      "The request needs a user's name and password (Basic) or a token (Bearer).";
  const auto code = static_cast<std::int32_t>(Error::unauthorized);
  const TraceValue no_subject = hash_text("");
  const TraceValue message = hash_text(kMessage);
  process_.trace("registry.rejected"_label, no_subject, code, message);
  observe(process_,
          events::RegistryChange{.kind = ChangeKind::rejected, .error_code = code, .value = kMessage});
  http::Response refusal = error_response(code, kMessage);
  trace_rejection(process_, refusal.status, code, "", kMessage);
  refusal.headers["WWW-Authenticate"] = "Basic realm=\"Schema Registry\"";
  co_return refusal;
}

bool Authenticator::admits(const http::Request& request) const {
  if (access_.users.empty() && access_.key.empty()) return true;
  const std::string* header = request.header("authorization");
  if (header == nullptr) return false;
  const auto is_token = [this](std::string_view token) {
    return !access_.key.empty() && access_.role_of(token, process_.now()).ok();
  };
  const std::string credentials = header->substr(header->find(' ') + 1);
  if (header->starts_with("Bearer ")) return is_token(credentials);
  const auto decoded = base64_decode(credentials, Base64Alphabet::kStandard);
  if (!header->starts_with("Basic ") || !decoded) return false;
  const std::string pair(decoded->begin(), decoded->end());
  const std::size_t colon = pair.find(':');
  if (colon == std::string::npos) return false;
  const std::string password = pair.substr(colon + 1);
  const auto user = access_.users.find(pair.substr(0, colon));
  // As with SASL PLAIN, the password may be a token.
  return (user != access_.users.end() && user->second == password) ||
         (password.starts_with(kTokenPrefix) && is_token(password));
}

}  // namespace wt::registry
