#include "sim/kafka/security/sasl_session.h"

#include <algorithm>

#include "sim/kafka/wire/api.h"
#include "sim/kernel/finding.h"

namespace wt::kafka {
namespace {

constexpr std::int16_t kSaslHandshakeKey = 17;
constexpr std::int16_t kSaslAuthenticateKey = 36;
// Between two times that a client begins anew.
constexpr DurationNs kLeastAgain_ns = kSecond_ns;

// A client reauthenticates by its own clock, so this pause must also end while the cluster's is frozen.
Task<void> keep_for_pause(Process* process, std::shared_ptr<const bool> flag) {
  co_await process->sleep(kLeastAgain_ns, TimerKind::park);
  flag.reset();
}

}  // namespace

bool SaslSession::begins_again(Process& process) {
  if (expires_ns_ == kNever_ns || !too_soon_.expired()) return false;
  auto flag = std::make_shared<const bool>(true);
  too_soon_ = flag;
  process.spawn(keep_for_pause(&process, std::move(flag)));
  return true;
}

SaslSession::Admission SaslSession::admit(std::int16_t api_key, Process& process) {
  switch (state_) {
    case State::versions_or_handshake:
      if (api_key == kApiVersionsKey || api_key == kSaslHandshakeKey) return Admission::pass;
      break;
    case State::handshake:
      if (api_key == kSaslHandshakeKey) return Admission::pass;
      break;
    case State::messages:
      return api_key == kSaslAuthenticateKey ? Admission::pass : Admission::wrong_state;
    case State::bare_messages:
    case State::other_mechanism:
      break;
    case State::complete:
      if (api_key == kSaslHandshakeKey && begins_again(process)) {
        again_ = true;
        state_ = State::handshake;
        return Admission::pass;
      }
      return is_valid(process.now()) ? Admission::pass : Admission::expired;
  }
  return Admission::unauthenticated;
}

void SaslSession::versions_told() noexcept {
  if (state_ == State::versions_or_handshake) state_ = State::handshake;
}

bool SaslSession::offers(sasl::Mechanism mechanism) const {
  const auto& offered = settings_.mechanisms;
  return std::find(offered.begin(), offered.end(), mechanism) != offered.end();
}

void SaslSession::begin(sasl::Mechanism mechanism, bool bare, std::string nonce) {
  WT_INVARIANT(awaits_handshake(), "kafka.sasl.state", "a handshake begins where none is awaited");
  if (again_ && mechanism != mechanism_) {
    state_ = State::other_mechanism;
    return;
  }
  mechanism_ = mechanism;
  exchange_ = sasl::begin_exchange(mechanism, std::move(nonce));
  state_ = bare ? State::bare_messages : State::messages;
}

sasl::Step SaslSession::evaluate(std::string_view message, const sasl::Users& users) {
  WT_INVARIANT(exchange_ != nullptr, "kafka.sasl.state", "a message comes before its mechanism");
  sasl::Step step = exchange_->evaluate(message, users);
  if (step.kind != sasl::Step::Kind::complete) return step;
  if (again_ && exchange_->role() != role_) {
    return {sasl::Step::Kind::failed,
            {},
            "Cannot change principals during re-authentication from User." + role_ + ": User." +
                exchange_->role()};
  }
  return step;
}

std::int64_t SaslSession::finish(TimeNs now_ns) {
  user_ = exchange_->user();
  role_ = exchange_->role();
  const std::optional<std::int64_t> credential_end_ms = exchange_->expires_ms();
  exchange_.reset();
  state_ = State::complete;
  expires_ns_ = settings_.max_reauth_ns > 0 ? saturating_add(now_ns, settings_.max_reauth_ns) : kNever_ns;
  if (credential_end_ms) expires_ns_ = std::min(expires_ns_, from_ms(*credential_end_ms));
  if (settings_.max_reauth_ns <= 0 && !credential_end_ms) return 0;
  // A lifetime of 0 would mean that the session never ends.
  return std::max<std::int64_t>(1, (expires_ns_ - now_ns) / kMillisecond_ns);
}

std::string SaslSession::failure_text() const {
  return std::string("Authentication failed during ") + (again_ ? "re-authentication" : "authentication") +
         " due to invalid credentials with SASL mechanism " + std::string(sasl::mechanism_name(mechanism_));
}

}  // namespace wt::kafka
