#include "harness/frozen/rdkafka/connection.h"

#include <limits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/client.h"
#include "sim/formats/byte_reader.h"
#include "sim/kafka/wire/messages/sasl.h"

namespace wt::rdkafka {
namespace {

constexpr std::int64_t kMaxFrame_bytes = std::numeric_limits<std::int32_t>::max();
constexpr DurationNs kRepeatedComplaintInterval_ns = 30 * kSecond_ns;
constexpr const char* kDisconnected = "Disconnected";

}  // namespace

Connection::Connection(rd_kafka_t& client, std::int32_t broker)
    : client_(client), broker_(broker), socket_{client}, frames_(kMaxFrame_bytes) {}

Connection::~Connection() {
  client_.scheduler().close(socket_);
}

bool Connection::prepare() {
  const Settings& settings = client_.settings;
  if (!is_open()) {
    if (broker_ < 0 || !client_.is_due(connect_at_ns_)) return false;
    const bool has_recovered = client_.now() > connect_at_ns_ + settings.max_reconnect_backoff_ns;
    backoff_ns_ = std::min(has_recovered ? settings.reconnect_backoff_ns : 2 * backoff_ns_,
                           settings.max_reconnect_backoff_ns);
    backoff_ns_ = std::max(backoff_ns_, kMillisecond_ns);
    connect_at_ns_ = client_.now() + backoff_ns_;
    const bool is_accepted = client_.scheduler().connect(socket_, broker_);
    if (!is_accepted) fail(RD_KAFKA_RESP_ERR__TRANSPORT, "Connection refused");
    client_.topology.note_reachable(broker_, is_accepted);
    if (!is_accepted) return false;
    if (settings.uses_sasl && client_.scheduler().port().requires_sasl()) authenticate();
  }
  return !is_authenticating_ && pending_.size() < settings.max_in_flight;
}

void Connection::move_to(std::int32_t broker) {
  if (std::exchange(broker_, broker) == broker) return;
  close(RD_KAFKA_RESP_ERR__TRANSPORT);
}

void Connection::transmit(Api api, const void* request, DurationNs timeout_ns, Handler done) {
  kafka::RequestHeader header;
  header.request_api_key = api.key;
  header.request_api_version = api.version;
  header.correlation_id = next_correlation_id_++;
  header.client_id = client_.settings.client_id;
  const absl::StatusOr<SliceList> bytes = kafka::encode_request(*kafka::find_api(api.key), header, request);
  if (!bytes.ok()) {
    return client_.scheduler().port().note_failure(
        "rdkafka.request", absl::StrCat("A request cannot be encoded: ", bytes.status().message()));
  }
  if (done) {
    const TimeNs deadline_ns =
        client_.now() + (timeout_ns > 0 ? timeout_ns : client_.settings.socket_timeout_ns);
    pending_.push_back({api, header.correlation_id, deadline_ns, std::move(done)});
    client_.wake_at(deadline_ns);
  }
  client_.scheduler().write(socket_, flatten(*bytes).text());
}

void Connection::work() {
  while (!socket_.arrivals.empty() && client_.is_due(socket_.arrivals.front().time_ns)) {
    const std::string bytes = std::move(socket_.arrivals.front().bytes);
    socket_.arrivals.pop_front();
    if (bytes.empty()) return fail(RD_KAFKA_RESP_ERR__TRANSPORT, kDisconnected);
    receive(bytes);
  }
  const auto is_late = [this](const Pending& request) { return client_.is_due(request.deadline_ns); };
  if (std::any_of(pending_.begin(), pending_.end(), is_late))
    fail(RD_KAFKA_RESP_ERR__TIMED_OUT, "A request has timed out");
}

// A request whose response a rule has dropped stays pending until its timeout.
void Connection::receive(std::string_view bytes) {
  frames_.feed(Slice::copy_of(bytes));
  while (frames_.state() == FrameBuffer::State::ready) {
    const Slice frame = frames_.pop();
    const std::int32_t correlation_id = ByteReader(frame.bytes()).i32();
    const auto found = std::find_if(
        pending_.begin(), pending_.end(),
        [correlation_id](const Pending& request) { return request.correlation_id == correlation_id; });
    if (found == pending_.end()) continue;
    const Pending request = std::move(*found);
    pending_.erase(found);
    absl::StatusOr<kafka::Response> response =
        kafka::decode_response(*kafka::find_api(request.api.key), request.api.version, frame);
    schema::AnyMessage none;
    request.done(response.ok() ? kOk : RD_KAFKA_RESP_ERR__BAD_MSG, response.ok() ? response->body : none);
  }
}

void Connection::authenticate() {
  is_authenticating_ = true;
  const auto on_verdict = [this](Code code, const kafka::SaslAuthenticateResponse& response) {
    if (code != kOk) return;
    if (response.error_code != ErrorCode::kNone)
      return fail(RD_KAFKA_RESP_ERR__AUTHENTICATION, "The broker has rejected the user or the password");
    is_authenticating_ = false;
  };
  const auto on_handshake = [this, on_verdict](Code code, const kafka::SaslHandshakeResponse& response) {
    if (code != kOk) return;
    if (response.error_code != ErrorCode::kNone)
      return fail(RD_KAFKA_RESP_ERR__AUTHENTICATION, "The broker does not offer the SASL mechanism PLAIN");
    const Settings& settings = client_.settings;
    const kafka::SaslAuthenticateRequest request{
        Slice::copy_of('\0' + settings.user + '\0' + settings.password)};
    send<kafka::SaslAuthenticateResponse>(kSaslAuthenticate, &request, on_verdict);
  };
  const kafka::SaslHandshakeRequest request{"PLAIN"};
  send<kafka::SaslHandshakeResponse>(kSaslHandshake, &request, on_handshake);
}

void Connection::fail(Code code, const char* what) {
  ++failures_;
  const bool is_repeated =
      what == last_complaint_ && client_.now() < last_complaint_ns_ + kRepeatedComplaintInterval_ns;
  if (!is_repeated && (what != kDisconnected || client_.settings.logs_disconnects)) {
    last_complaint_ = what;
    last_complaint_ns_ = client_.now();
    const std::string text = absl::StrCat("broker/", broker_, ": ", what);
    client_.log(kLogError, "FAIL", text);
    client_.report_error(code, text);
  }
  if (is_open()) client_.topology.refresh_soon();
  close(code);
  client_.wake();
}

void Connection::close(Code code) {
  client_.scheduler().close(socket_);
  frames_ = FrameBuffer(kMaxFrame_bytes);
  is_authenticating_ = false;
  schema::AnyMessage none;
  for (const Pending& request : std::exchange(pending_, {})) request.done(code, none);
}

}  // namespace wt::rdkafka
