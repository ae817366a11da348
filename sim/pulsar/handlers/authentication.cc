// Connection: establishes the client's role, and asks for a new token when its token has expired.
#include <algorithm>
#include <utility>

#include "sim/formats/schema/protobuf.h"
#include "sim/formats/token/token.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/handlers/connection.h"
#include "sim/pulsar/topics/addresses.h"
#include "sim/pulsar/wire/commands_auth.h"

namespace wt::pulsar {
namespace {

// A token that holds longer is never checked again, so that no sum of times can overflow.
constexpr std::int64_t kLatestExpiry_s = 7'000'000'000;

std::optional<TimeNs> expiry_of(std::string_view token, std::string_view key) {
  if (token.starts_with(kTokenPrefix)) token.remove_prefix(kTokenPrefix.size());
  StatusOr<json_text::Object> claims = claims_of_token(token, key);
  if (!claims.ok()) return std::nullopt;
  const std::optional<std::int64_t> expiry_s = json_text::to_number((*claims)["exp"]);
  if (!expiry_s || *expiry_s < 0 || *expiry_s > kLatestExpiry_s) return std::nullopt;
  return *expiry_s * kSecond_ns;
}

DurationNs refresh_period_ns(const BrokerSettings& settings) {
  return settings.number("authenticationRefreshCheckSeconds") * kSecond_ns;
}

}  // namespace

StatusOr<std::string> Connection::role_of(std::string_view method, std::string_view shown) const {
  const broker::Access& access = server_.broker().access();
  if (method == "basic") return access.role_of_user(shown);
  if (method == "tls" && access.takes_certificates)
    return broker::Access::role_of_certificate(certificate_subject(server_.topics(), stream_.id()));
  if (shown.empty() && !access.anonymous_role.empty()) return access.anonymous_role;
  return access.role_of(shown, process_.now());
}

StatusOr<std::string> Connection::original_role_of(const CommandConnect& command) const {
  const broker::Access& access = server_.broker().access();
  const std::string& method = command.original_auth_method;
  if (method == "basic") return access.role_of_user(command.original_auth_data);
  if (method == "token") return access.role_of(command.original_auth_data, process_.now());
  if (!access.anonymous_role.empty()) return access.anonymous_role;
  return make_status(StatusCode::kUnauthenticated, "Failed to authenticate");
}

// A real broker checks once a period. Only the first check after the expiry has an effect.
void Connection::arm_token_check(std::string_view token) {
  process_.cancel(token_check_);
  const broker::Access& access = server_.broker().access();
  const DurationNs period_ns = refresh_period_ns(server_.topics().settings());
  if (access.key.empty() || period_ns <= 0) return;
  const std::optional<TimeNs> expiry_ns = expiry_of(token, access.key);
  if (!expiry_ns) return;
  const TimeNs expired_ns = std::max(*expiry_ns, process_.now());
  const TimeNs due_ns = saturating_add(expired_ns, period_ns - (expired_ns - connected_ns_) % period_ns);
  token_check_ = process_.schedule_at(due_ns, TimerKind::protocol, &Connection::token_check_event, this);
}

void Connection::token_check_event(void* connection, std::uint64_t) {
  auto& self = *static_cast<Connection*>(connection);
  self.token_check_ = {};
  self.process_.trace("pulsar.token.expired"_label, self.stream_.id());
  trace_closing(self.process_, "", "the Pulsar token of the role " + self.role_ + " has expired");
  if (!self.supports_auth_refresh_ || std::exchange(self.challenged_, true)) {
    self.stream_.reset();
    return;
  }
  CommandAuth challenge;
  challenge.data = AuthData{"token", Slice::copy_of("PulsarAuthRefresh")};
  challenge.protocol_version = self.protocol_version_;
  SliceList frame;
  append_frame(frame, kAuthChallenge, CommandAuth::kTable, &challenge);
  self.send(std::move(frame));
  const TimeNs due_ns =
      saturating_add(self.process_.now(), refresh_period_ns(self.server_.topics().settings()));
  self.token_check_ =
      self.process_.schedule_at(due_ns, TimerKind::silence, &Connection::token_check_event, connection);
}

bool Connection::on_auth_response(const Frame& frame) {
  const StatusOr<CommandAuth> command = protobuf::decode<CommandAuth>(frame.command);
  if (!command.ok() || !command->data) return false;
  const std::string_view token = command->data->auth_data.text();
  const StatusOr<std::string> role = role_of(command->data->auth_method_name, token);
  if (!role.ok()) {
    answer_error(kNoRequest, {ServerError::authentication, std::string(message_of(role.status()))});
    return false;
  }
  // The producers and consumers of the connection were authorized for the first role.
  if (*role != (checks_original_ ? original_role_ : role_)) return false;
  challenged_ = false;
  arm_token_check(token);
  return true;
}

}  // namespace wt::pulsar
