#include "harness/core/secrets/filter.h"

#include <algorithm>

#include "harness/core/secrets/http_filter.h"
#include "harness/core/secrets/messages.h"
#include "sim/cluster/security_tokens.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/formats/byte_reader.h"
#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/sasl.h"
#include "sim/pulsar/policies/listeners.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::harness::secrets {
namespace {

constexpr std::size_t kLength_bytes = 4;

// Cuts a connection into frames, and decides by the start of each whether it has to be read.
class FrameFilter : public ConnectionFilter {
 public:
  FrameFilter(std::size_t start_bytes, std::int64_t max_bytes)
      : start_bytes_(start_bytes), max_bytes_(max_bytes) {}

  void take(const Slice& bytes, std::vector<Slice>& passed) final {
    std::size_t begin = 0;  // of the bytes that pass as they are
    std::size_t at = 0;
    const auto pass_until = [&](std::size_t end) {
      if (begin < end) passed.push_back(end - begin == bytes.size() ? bytes : bytes.sub(begin, end - begin));
    };
    while (at < bytes.size()) {
      if (left_bytes_ == 0 && held_.empty()) begin_frame(bytes.text().substr(at));
      const std::size_t wanted = left_bytes_ > 0 ? left_bytes_ : 1;
      const std::size_t count = std::min(wanted, bytes.size() - at);
      if (left_bytes_ == 0 || treatment_ != Treatment::pass) {
        pass_until(at);
        take_apart(bytes.text().substr(at, count), passed);
        begin = at + count;
      } else {
        left_bytes_ -= count;
      }
      at += count;
    }
    pass_until(at);
  }

 protected:
  enum class Treatment : std::uint8_t { pass, read, blank };

  // `start` has the first bytes behind the length, or the whole of a shorter frame.
  virtual Treatment treatment_of(std::string_view start, std::int64_t size_bytes) = 0;
  virtual std::optional<Slice> replace(const Slice& frame) = 0;

 private:
  // Leaves `left_bytes_` at 0 while too few bytes have come to decide.
  void begin_frame(std::string_view bytes) {
    if (bytes.size() < kLength_bytes) return;
    const std::uint32_t size_bytes =
        ByteReader({reinterpret_cast<const std::uint8_t*>(bytes.data()), kLength_bytes}).u32();
    // A broker refuses this length, which is the start of another protocol, and reads nothing behind it.
    const bool is_foreign = size_bytes > max_bytes_;
    const std::string_view start =
        bytes.substr(kLength_bytes, std::min<std::size_t>(start_bytes_, size_bytes));
    if (!is_foreign && start.size() < std::min<std::size_t>(start_bytes_, size_bytes)) return;
    treatment_ = is_foreign ? Treatment::blank : treatment_of(start, size_bytes);
    left_bytes_ = is_foreign ? SIZE_MAX : kLength_bytes + size_bytes;
    kept_bytes_ = kLength_bytes;
  }

  void take_apart(std::string_view bytes, std::vector<Slice>& passed) {
    held_ += bytes;
    if (left_bytes_ == 0) {
      begin_frame(held_);
      if (left_bytes_ == 0) return;
      left_bytes_ -= held_.size();
    } else {
      left_bytes_ -= bytes.size();
    }
    if (treatment_ == Treatment::read && left_bytes_ > 0) return;
    if (treatment_ == Treatment::blank) {
      const std::size_t kept = std::min(kept_bytes_, held_.size());
      std::fill(held_.begin() + static_cast<std::ptrdiff_t>(kept), held_.end(), kUnreadable);
      kept_bytes_ -= kept;
    }
    const Slice whole = Slice::copy_of(std::exchange(held_, {}));
    passed.push_back(treatment_ == Treatment::read ? replace(whole.from(kLength_bytes)).value_or(whole)
                                                   : whole);
  }

  const std::size_t start_bytes_;
  const std::int64_t max_bytes_;
  Treatment treatment_ = Treatment::pass;
  std::size_t left_bytes_ = 0;  // of the present frame, with its length
  std::size_t kept_bytes_ = 0;  // of a blanked frame
  std::string held_;
};

class KafkaFilter final : public FrameFilter {
 public:
  KafkaFilter(const Logins& logins, std::int64_t max_bytes, std::int64_t max_login_bytes)
      : FrameFilter(kKeyAndVersion_bytes, max_bytes), logins_(logins), max_login_bytes_(max_login_bytes) {}

 private:
  static constexpr std::size_t kKeyAndVersion_bytes = 4;
  static constexpr std::int16_t kSaslHandshakeKey = 17;
  static constexpr std::int16_t kSaslAuthenticateKey = 36;

  Treatment treatment_of(std::string_view start, std::int64_t size_bytes) override {
    ByteReader in({reinterpret_cast<const std::uint8_t*>(start.data()), start.size()});
    const std::int16_t api_key = in.i16();
    const bool is_old_handshake = api_key == kSaslHandshakeKey && in.i16() == 0;
    follows_handshake_ = std::exchange(is_old_handshake_, is_old_handshake);
    if (std::exchange(may_be_bare_, may_be_bare_ || is_old_handshake)) return Treatment::read;
    // Its stand-in would be short enough for the broker, which must refuse it.
    if (api_key == kSaslAuthenticateKey && size_bytes > max_login_bytes_) return Treatment::blank;
    return kafka_request_has_secrets(api_key) ? Treatment::read : Treatment::pass;
  }

  // After a handshake of version 0, SASL's messages come without a request around them. A request has more
  // zeros than any of them, in its API key, its version and the length of its client id alone.
  std::optional<Slice> replace(const Slice& frame) override {
    constexpr std::ptrdiff_t kZerosOfPlain = 2;
    const std::ptrdiff_t zeros = std::ranges::count(frame.text(), '\0');
    const bool is_bare = may_be_bare_ && (zeros <= kZerosOfPlain || frame.text().starts_with("n,") ||
                                          (follows_handshake_ && !kafka::decode_request(frame).ok()));
    if (!is_bare) return in_kafka_request(logins_, frame);
    if (std::ssize(frame.text()) > max_login_bytes_) return as_frame(std::string(frame.size(), kUnreadable));
    return as_frame(logins_.sasl_message(frame.text()));
  }

  const Logins& logins_;
  const std::int64_t max_login_bytes_;
  bool may_be_bare_ = false;
  bool is_old_handshake_ = false;
  bool follows_handshake_ = false;
};

class PulsarFilter final : public FrameFilter {
 public:
  PulsarFilter(const Logins& logins, std::int64_t max_bytes)
      : FrameFilter(kTypeEnd, max_bytes), logins_(logins) {}

 private:
  // The command's size comes first. Every client then writes the key of the type, and the type.
  static constexpr std::size_t kTypeEnd = 6;
  static constexpr char kTypeKey = 0x08;

  Treatment treatment_of(std::string_view start, std::int64_t /*size_bytes*/) override {
    // A command can name its type twice, which would take a stand-in past this look.
    const bool is_plain =
        !logins_.admit_anybody() && start.size() == kTypeEnd && start[kTypeEnd - 2] == kTypeKey;
    return is_plain && !pulsar_command_has_secrets(start.back()) ? Treatment::pass : Treatment::read;
  }

  std::optional<Slice> replace(const Slice& frame) override { return in_pulsar_command(logins_, frame); }

  const Logins& logins_;
};

std::int64_t max_login_bytes_of(const cluster::ClusterOptions& options) {
  const config::Map configs(options.static_configs.begin(), options.static_configs.end());
  return config::Resolver(configs).get(config::broker::kSaslServerMaxReceiveSize);
}

}  // namespace

Filter::Filter(const cluster::ClusterOptions& given, const cluster::ClusterOptions& simulated)
    : logins_(given, simulated),
      max_kafka_bytes_(simulated.max_request_bytes),
      max_login_bytes_(max_login_bytes_of(simulated)),
      max_pulsar_bytes_(simulated.max_pulsar_message_bytes + pulsar::kFrameHeadroom_bytes),
      issues_tokens_(cluster::has_token_endpoint(simulated.security)) {}

void Filter::open(ConnectionId connection, Service service) {
  std::unique_ptr<ConnectionFilter>& filter = connections_[connection];
  if (pulsar::is_web_service(service)) {
    filter = make_http_filter(logins_);
  } else if (pulsar::is_binary_service(service)) {
    filter = std::make_unique<PulsarFilter>(logins_, max_pulsar_bytes_);
  } else {
    filter = std::make_unique<KafkaFilter>(logins_, std::max(max_kafka_bytes_, max_login_bytes_),
                                           max_login_bytes_);
  }
}

std::vector<Slice>& Filter::take(ConnectionId connection, const Slice& bytes) {
  passed_.clear();
  if (const auto filter = connections_.find(connection); filter != connections_.end())
    filter->second->take(bytes, passed_);
  return passed_;
}

void Filter::respond(ConnectionId connection, SliceList& bytes) {
  if (!issues_tokens_) return;
  if (const auto filter = connections_.find(connection); filter != connections_.end())
    filter->second->respond(bytes);
}

}  // namespace wt::harness::secrets
