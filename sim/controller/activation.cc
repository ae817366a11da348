#include "sim/controller/activation.h"

#include <algorithm>
#include <utility>

#include "sim/controller/controller.h"
#include "sim/faults/points.h"
#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/metadata/messages.h"

namespace wt::controller {
namespace {

constexpr DurationNs kRetry_ns = 50 * kMillisecond_ns;

// The capabilities that most of the brokers have are the norm, so that a report names the odd one.
const BrokerProfile* common_capabilities(const MetadataImage& image, const std::set<BrokerId>& brokers) {
  const BrokerProfile* common = nullptr;
  std::ptrdiff_t most = 0;
  for (const BrokerId id : brokers) {
    const BrokerProfile& own = *image.broker(id)->profile;
    const std::ptrdiff_t count = std::count_if(
        brokers.begin(), brokers.end(), [&](BrokerId other) { return *image.broker(other)->profile == own; });
    if (count <= most) continue;
    most = count;
    common = &own;
  }
  return common;
}

std::set<BrokerId> registered_live(const Controller& controller) {
  std::set<BrokerId> live = controller.live();
  std::erase_if(live, [&controller](BrokerId id) { return controller.image()->broker(id) == nullptr; });
  return live;
}

}  // namespace

std::string activation_key(std::string_view cluster_id) {
  return std::string(cluster_id) + "/a";
}

Slice encode_activation(const Activation& record) {
  ByteWriter out(256);
  out.u8(record.active ? 1 : 0);
  out.u16(static_cast<std::uint16_t>(record.capabilities.size()));
  for (const auto& [field, value] : record.capabilities) {
    out.u16(static_cast<std::uint16_t>(field.size()));
    out.text(field);
    out.u16(static_cast<std::uint16_t>(value.size()));
    out.text(value);
  }
  out.u16(static_cast<std::uint16_t>(record.broker_epochs.size()));
  for (const auto& [broker, epoch] : record.broker_epochs) {
    out.varint(broker);
    out.varlong(epoch);
  }
  out.varlong(record.proof_offset);
  out.u64(record.proof_digest);
  return out.to_slice();
}

StatusOr<Activation> decode_activation(std::string_view bytes) {
  ByteReader in(std::span(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()));
  Activation record;
  record.active = in.u8() != 0;
  for (std::size_t left = in.u16(); left > 0 && in.ok(); --left) {
    const std::string field(in.take_text(in.u16()));
    record.capabilities[field] = std::string(in.take_text(in.u16()));
  }
  for (std::size_t left = in.u16(); left > 0 && in.ok(); --left) {
    const BrokerId broker = in.varint();
    record.broker_epochs[broker] = in.varlong();
  }
  record.proof_offset = in.varlong();
  record.proof_digest = in.u64();
  if (!in.ok() || in.remaining() != 0) return make_status(StatusCode::kDataLoss, "damaged activation record");
  return record;
}

std::string capability_digest(const BrokerProfile& capabilities) {
  const std::uint64_t digest = profile_digest(capabilities);
  std::string text;
  for (int shift = 60; shift >= 0; shift -= 4) text += "0123456789abcdef"[digest >> shift & 15];
  return text;
}

std::string capability_differences(const BrokerProfile& found, const BrokerProfile& expected) {
  const auto value_of = [](const BrokerProfile& capabilities, const std::string& field) {
    const auto value = capabilities.find(field);
    return value == capabilities.end() ? "absent" : "'" + value->second + "'";
  };
  BrokerProfile fields = found;
  fields.insert(expected.begin(), expected.end());
  std::string text;
  for (const auto& [field, value] : fields) {
    if (value_of(found, field) == value_of(expected, field)) continue;
    text += (text.empty() ? "" : "; ") + field + " is " + value_of(found, field) + ", expected " +
            value_of(expected, field);
  }
  return text;
}

Activator::Activator(Process& process, Calls& calls, FaultRules& rules, const Controller& controller,
                     stream::StorageOptions storage, std::function<std::size_t()> expected,
                     DurationNs patience_ns)
    : process_(process),
      calls_(calls),
      rules_(rules),
      controller_(controller),
      storage_(std::move(storage)),
      expected_(std::move(expected)),
      patience_ns_(patience_ns),
      joined_ns_(process.now()),
      changed_(process) {}

void Activator::start() {
  process_.spawn(run());
}

void Activator::members_changed() {
  const std::size_t count = controller_.live().size();
  if (count > std::exchange(live_count_, count)) joined_ns_ = process_.now();
  changed_.notify_all();
}

bool Activator::is_patient() const {
  return process_.now() - joined_ns_ < patience_ns_;
}

bool Activator::take_call(CallId id, const MessageBody& request) {
  const auto* call = message_cast<AwaitActivation>(&request);
  if (call == nullptr) return false;
  if (active_) {
    release(id);
  } else {
    waiting_[call->value.broker] = id;
    // Waiting brokers ask again regularly, so the end of the wait needs no timer.
    if (!is_patient()) changed_.notify_all();
  }
  return true;
}

void Activator::release(CallId id) {
  BodyPtr response = std::make_unique<Message<AwaitActivation::Response>>(AwaitActivation::Response());
  calls_.reply(storage_.node, id, std::move(response));
}

std::string Activator::obstacle() const {
  if (!controller_.active()) return "The controller is reading its log.";
  const ImagePtr image = controller_.image();
  const std::set<BrokerId> live = registered_live(controller_);
  const BrokerProfile* const common = common_capabilities(*image, live);
  std::string text;
  for (const BrokerId id : live) {
    const std::string differences = capability_differences(*image->broker(id)->profile, *common);
    if (differences.empty()) continue;
    text += (text.empty() ? "Broker " : " Broker ") + std::to_string(id) + " differs: " + differences + ".";
  }
  const std::size_t needed = std::max<std::size_t>(1, is_patient() ? expected_() : 0);
  if (!text.empty() || live.size() >= needed) return text;
  return std::to_string(live.size()) + " of " + std::to_string(needed) + " brokers have registered.";
}

// There must be no obstacle.
Activation Activator::snapshot() const {
  const ImagePtr image = controller_.image();
  Activation record;
  record.proof_offset = image->end_offset();
  std::uint64_t digest = hash_text(storage_.cluster_id);
  for (const auto& [name, level] : image->features())
    digest = fold64(fold64(digest, hash_text(name)), static_cast<std::uint64_t>(level));
  for (const BrokerId id : registered_live(controller_)) {
    const BrokerState& broker = *image->broker(id);
    record.capabilities = *broker.profile;
    record.broker_epochs[id] = broker.broker_epoch;
    digest = fold64(digest, static_cast<std::uint64_t>(id));
    digest = fold64(digest, static_cast<std::uint64_t>(broker.broker_epoch));
    digest = fold64(digest, profile_digest(*broker.profile));
  }
  record.proof_digest = digest;
  return record;
}

bool Activator::proof_holds(const Activation& record) const {
  return obstacle().empty() && snapshot().proof_digest == record.proof_digest;
}

CallOptions Activator::call_at(const FaultPoint& point) const {
  CallOptions call;
  call.from = storage_.node;
  call.to = storage_.metadata;
  call.timeout_ns = storage_.call_timeout_ns;
  call.point = &point;
  return call;
}

Task<StatusOr<std::int64_t>> Activator::write(const Activation& record, std::int64_t version) {
  metadata::WriteRequest request;
  request.operations.push_back(
      metadata::Operation::put(activation_key(storage_.cluster_id), encode_activation(record), version));
  const CallOptions call = call_at("controller.activation.write"_point);
  auto message = std::make_unique<Message<metadata::WriteRequest>>(std::move(request));
  auto written = co_await typed_call(calls_, process_, call, std::move(message));
  if (!written.ok()) co_return written.status();
  co_return written->version;
}

// Each try begins by reading the record, which also resolves a lost response. Aborted means that the proof or
// the record has changed, so that the next try can begin at once.
Task<Status> Activator::try_to_activate() {
  metadata::GetRequest request;
  request.key = activation_key(storage_.cluster_id);
  const CallOptions call = call_at("controller.activation.read"_point);
  auto message = std::make_unique<Message<metadata::GetRequest>>(std::move(request));
  auto stored = co_await typed_call(calls_, process_, call, std::move(message));
  metadata::Version version = metadata::kAbsent;
  if (stored.ok()) {
    const StatusOr<Activation> found = decode_activation(stored->value.text());
    if (!found.ok() || found->active) co_return found.status();
    version = stored->version;
  } else if (stored.status().code() != StatusCode::kNotFound) {
    co_return stored.status();
  }
  while (!obstacle().empty()) co_await changed_.wait();
  Activation record = snapshot();
  const FaultSite taken("controller.activation.snapshot"_point);
  co_await rules_.at(process_, taken);
  if (!proof_holds(record)) co_return make_status(StatusCode::kAborted, "the snapshot is out of date");
  const StatusOr<std::int64_t> prepared = co_await write(record, version);
  if (!prepared.ok()) co_return prepared.status();
  process_.trace("activation.prepared"_label, record.proof_offset, record.proof_digest);
  const FaultSite after_prepared("activation.prepared"_point);
  co_await rules_.at(process_, after_prepared);
  if (!proof_holds(record)) co_return make_status(StatusCode::kAborted, "the proof no longer holds");
  record.active = true;
  const StatusOr<std::int64_t> activated = co_await write(record, *prepared);
  if (!activated.ok()) co_return activated.status();
  process_.trace("activation.active"_label, record.proof_offset, record.proof_digest);
  const FaultSite after_active("activation.active"_point);
  co_await rules_.at(process_, after_active);
  co_return ok_status();
}

Task<void> Activator::run() {
  for (;;) {
    const Status tried = co_await try_to_activate();
    if (tried.ok()) break;
    if (tried.code() != StatusCode::kAborted) co_await process_.back_off(kRetry_ns);
  }
  active_ = true;
  for (const auto& [broker, call] : waiting_) release(call);
  waiting_.clear();
}

}  // namespace wt::controller
