#include "harness/core/journal/kafka_translator.h"

#include <algorithm>
#include <optional>
#include "sim/kafka/server/listeners.h"

#include "sim/cluster/json_fields.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/records/batch_header.h"
#include "sim/kafka/wire/messages/produce.h"

namespace wt::harness {
namespace {

using schema::FieldType;

constexpr std::size_t kLengthPrefix_bytes = 4;

// Field tables do not say what an id identifies, but the protocol names these fields consistently.
bool is_member_id(const schema::Field& field) {
  return field.type == FieldType::kString && std::string_view(field.name) == "member_id";
}
bool is_producer_id(const schema::Field& field) {
  return field.type == FieldType::kInt64 && std::string_view(field.name).ends_with("producer_id");
}
bool is_topic_id(const schema::Field& field) {
  return field.type == FieldType::kUuid && std::string_view(field.name) == "topic_id";
}
bool is_session_id(const schema::Field& field) {
  return field.type == FieldType::kInt32 && std::string_view(field.name) == "session_id";
}

// The id in a field as text, or nothing if the field holds the protocol's value for "none".
std::string id_text(const schema::Field& field, const void* value) {
  if (is_member_id(field)) return schema::as<std::string>(value);
  if (is_topic_id(field)) return schema::as<Uuid>(value).is_zero() ? "" : schema::as<Uuid>(value).text();
  if (is_producer_id(field) && schema::as<std::int64_t>(value) >= 0)
    return std::to_string(schema::as<std::int64_t>(value));
  if (is_session_id(field) && schema::as<std::int32_t>(value) != 0)
    return std::to_string(schema::as<std::int32_t>(value));
  return "";
}

void store_id(const schema::Field& field, void* value, const std::string& id) {
  if (is_member_id(field)) schema::as<std::string>(value) = id;
  if (is_topic_id(field)) schema::as<Uuid>(value) = Uuid::from_text(id).value_or(Uuid());
  if (is_producer_id(field)) schema::as<std::int64_t>(value) = std::stoll(id);
  if (is_session_id(field)) schema::as<std::int32_t>(value) = std::stoi(id);
}

template <class Kind>
Kind kind_of(const schema::Field& field) {
  if (is_member_id(field)) return Kind::member;
  if (is_producer_id(field)) return Kind::producer;
  return is_topic_id(field) ? Kind::topic : Kind::fetch_session;
}

// Calls `visit` with each struct that a field holds.
template <class Visit>
void for_each_struct(const schema::Field& field, const void* value, const Visit& visit) {
  if (field.array == nullptr) return visit(value);
  const schema::Elements elements = schema::elements_of(field, value);
  for (std::size_t i = 0; i < elements.count; ++i) visit(elements[i]);
}

std::string transactional_id_of(const schema::AnyMessage& request) {
  for (const schema::Field& field : request.table().all()) {
    const void* const value = schema::value_of(field, request.object());
    const bool is_text = value != nullptr && field.type == FieldType::kString && field.array == nullptr;
    if (is_text && std::string_view(field.name).ends_with("transactional_id"))
      return schema::as<std::string>(value);
  }
  return "";
}

// A batch that was corrupt stays corrupt.
Slice with_producer_id(const Slice& batch, formats::BatchHeader header, std::int64_t producer_id) {
  std::vector<std::uint8_t> bytes(batch.data(), batch.data() + batch.size());
  const auto write_header = [&] { std::ranges::copy(formats::batch_header_bytes(header), bytes.begin()); };
  header.producer_id = producer_id;
  write_header();
  header.crc ^= formats::compute_batch_crc(batch.bytes()) ^ formats::compute_batch_crc(bytes);
  write_header();
  return Slice::copy_of(bytes);
}

Slice length_prefix_of(const Slice& frame) {
  ByteWriter out;
  out.u32(static_cast<std::uint32_t>(frame.size()));
  return out.to_slice();
}

}  // namespace

void KafkaTranslator::on_accept(ConnectionId connection, Service service) {
  if (service == Service::kafka || service >= kafka::service_of_listener(1))
    connections_.try_emplace(connection);
}

// --- responses ---

std::string KafkaTranslator::on_output(ConnectionId connection, const SliceList& bytes, bool as_recorded) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return "";
  Connection& state = found->second;
  for (const Slice& slice : bytes) state.responses.feed(slice);
  std::string name;
  while (state.responses.state() == FrameBuffer::State::ready) {
    const Slice frame = state.responses.pop();
    if (frame.size() < sizeof(std::int32_t)) continue;
    const auto request = state.awaited.extract(static_cast<std::int32_t>(load_big_endian<4>(frame.data())));
    if (request.empty()) continue;
    const Awaited& awaited = request.mapped();
    if (name.empty()) name = awaited.api->name;
    const StatusOr<kafka::Response> response = kafka::decode_response(*awaited.api, awaited.version, frame);
    if (response.ok())
      note_assigned(response->body.table(), response->body.object(), awaited.sender, as_recorded, true);
  }
  return name;
}

// Member, producer and session ids are assigned at the top level of a response; deeper down they describe
// other clients. Topic ids are learned wherever they appear.
void KafkaTranslator::note_assigned(const schema::Table& table, const void* object, const Sender& sender,
                                    bool as_recorded, bool top_level) {
  for (const schema::Field& field : table.all()) {
    const void* const value = schema::value_of(field, object);
    if (value == nullptr) continue;
    if (field.type == FieldType::kStruct) {
      for_each_struct(field, value, [&](const void* inner) {
        note_assigned(*field.element, inner, sender, as_recorded, false);
      });
    }
    if (field.array != nullptr || !(top_level || is_topic_id(field))) continue;
    const Id id(kind_of<IdKind>(field), id_text(field, value));
    if (id.second.empty() || paired_.contains(id)) continue;
    if (as_recorded) {
      if (ids_now_.try_emplace(id, id.second).second) paired_.insert(id);
      continue;
    }
    std::deque<Assigned>& unpaired = unpaired_[owner_of(id, sender)];
    if (std::ranges::find(unpaired, id.second, &Assigned::id) == unpaired.end())
      unpaired.push_back({id.second, sender.connection});
  }
}

// --- pairing ---

KafkaTranslator::Id KafkaTranslator::owner_of(const Id& id, const Sender& sender) {
  // A coordinator makes a member id from the client id or instance id and a UUID. That also identifies the
  // other members in the assignment that a group's leader sends.
  constexpr std::size_t kUuid_bytes = 36;
  if (id.first == IdKind::member && id.second.size() > kUuid_bytes)
    return {id.first, "prefix " + id.second.substr(0, id.second.size() - kUuid_bytes)};
  if (id.first == IdKind::member || id.first == IdKind::fetch_session)
    return {id.first, "connection " + std::to_string(sender.connection)};
  if (id.first == IdKind::producer && !sender.transactional_id.empty())
    return {id.first, "transaction " + sender.transactional_id};
  return {id.first, "client " + sender.client_id};
}

std::string KafkaTranslator::translate_id(const Id& recorded, const Sender& sender) {
  if (const auto known = ids_now_.find(recorded); known != ids_now_.end()) return known->second;
  std::string now = recorded.second;
  if (const auto owned = unpaired_.find(owner_of(recorded, sender)); owned != unpaired_.end()) {
    std::deque<Assigned>& unpaired = owned->second;
    std::erase_if(unpaired, [&](const Assigned& one) { return paired_.contains({recorded.first, one.id}); });
    auto chosen = std::ranges::find(unpaired, recorded.second, &Assigned::id);
    // The ids of one client are interchangeable, except those of topics, which stand for different data.
    if (chosen == unpaired.end() && recorded.first == IdKind::topic && unpaired.size() > 1) return now;
    if (chosen == unpaired.end())
      chosen = std::ranges::find(unpaired, sender.connection, &Assigned::connection);
    if (chosen == unpaired.end()) chosen = unpaired.begin();
    if (chosen != unpaired.end()) {
      now = chosen->id;
      unpaired.erase(chosen);
    }
    if (unpaired.empty()) unpaired_.erase(owned);
  }
  if (now != recorded.second) ++translated_ids_;
  ids_now_[recorded] = now;
  paired_.insert({recorded.first, now});
  return now;
}

// --- requests ---

Slice KafkaTranslator::translate(ConnectionId connection, const Slice& bytes) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return bytes;
  Connection& state = found->second;
  // Requests are held back only when they may have to change, and only from their first byte on.
  const bool has_other_ids = translated_ids_ > 0 || !unpaired_.empty();
  const bool holds = !state.held.empty() || (has_other_ids && state.unframed_bytes == 0);
  state.requests.feed(bytes);
  state.unframed_bytes += bytes.size();
  SliceList out;
  while (state.requests.state() == FrameBuffer::State::ready) {
    const Slice frame = state.requests.pop();
    state.unframed_bytes -= kLengthPrefix_bytes + frame.size();
    SliceList request = translate_request(connection, state, frame, holds);
    if (!holds) continue;
    if (request.empty()) request = {length_prefix_of(frame), frame};
    out.insert(out.end(), request.begin(), request.end());
    state.held.clear();
  }
  if (holds && state.unframed_bytes > 0) {
    const std::size_t new_bytes = std::min<std::uint64_t>(state.unframed_bytes, bytes.size());
    state.held.push_back(bytes.from(bytes.size() - new_bytes));
  }
  if (state.requests.state() == FrameBuffer::State::bad_length) {
    // This is not Kafka's protocol, and the broker must see that for itself.
    out.insert(out.end(), state.held.begin(), state.held.end());
    connections_.erase(found);
  }
  return holds ? flatten(out) : bytes;
}

SliceList KafkaTranslator::translate_request(ConnectionId connection, Connection& state, const Slice& frame,
                                             bool may_change) {
  StatusOr<kafka::Request> request = kafka::decode_request(frame);
  if (!request.ok()) return {};
  const Sender sender{connection, request->header.client_id.value_or(""), transactional_id_of(request->body)};
  const auto* const produce = request->body.get<kafka::ProduceRequest>();
  if (produce == nullptr || produce->acks != 0)
    state.awaited[request->header.correlation_id] = {request->api, request->version(), sender};
  // Ids are noted in every request, so that one which a client chose itself is never taken for an assigned
  // one.
  if (!translate_fields(request->body.table(), request->body.object(), sender) || !may_change) return {};
  return kafka::encode_request(*request->api, request->header, request->body.object()).value_or(SliceList());
}

bool KafkaTranslator::translate_fields(const schema::Table& table, void* object, const Sender& sender) {
  bool changed = false;
  for (const schema::Field& field : table.all()) {
    // The walkers of field tables give constant values, but these belong to `object`.
    void* const value = const_cast<void*>(schema::value_of(field, object));
    if (value == nullptr) continue;
    if (field.type == FieldType::kStruct) {
      for_each_struct(field, value, [&](const void* inner) {
        if (translate_fields(*field.element, const_cast<void*>(inner), sender)) changed = true;
      });
    }
    if (field.array != nullptr) continue;
    if (field.type == FieldType::kRecords && translate_batches(schema::as<SliceList>(value), sender))
      changed = true;
    const Id recorded(kind_of<IdKind>(field), id_text(field, value));
    if (recorded.second.empty()) continue;
    const std::string now = translate_id(recorded, sender);
    if (now == recorded.second) continue;
    store_id(field, value, now);
    changed = true;
  }
  return changed;
}

bool KafkaTranslator::translate_batches(SliceList& records, const Sender& sender) {
  const formats::BatchSplit split = formats::split_batches(flatten(records));
  if (split.end != formats::SplitEnd::kClean) return false;
  bool changed = false;
  SliceList batches(split.batches.begin(), split.batches.end());
  for (Slice& batch : batches) {
    const StatusOr<formats::BatchHeader> header = formats::parse_batch_header(batch.bytes());
    if (!header.ok() || !header->has_producer_id()) continue;
    const std::int64_t now =
        std::stoll(translate_id({IdKind::producer, std::to_string(header->producer_id)}, sender));
    if (now == header->producer_id) continue;
    batch = with_producer_id(batch, *header, now);
    changed = true;
  }
  if (changed) records = std::move(batches);
  return changed;
}

// --- control calls ---

std::string KafkaTranslator::translate_call(std::string_view call,
                                            const std::function<ConnectionId(ConnectionId)>& connection_now) {
  StatusOr<cluster::json::object> fields = cluster::parse_object(call);
  if (!fields.ok()) return std::string(call);
  bool changed = false;
  if (auto* const connection = fields->if_contains("connection");
      connection != nullptr && connection->is_int64()) {
    const auto recorded = static_cast<ConnectionId>(connection->get_int64());
    const ConnectionId now = connection_now(recorded);
    changed = now != 0 && now != recorded;
    if (changed) *connection = now;
  }
  if (auto* const member = fields->if_contains("member"); member != nullptr && member->is_string()) {
    const auto known = ids_now_.find({IdKind::member, std::string(cluster::view(member->get_string()))});
    if (known != ids_now_.end() && known->second != known->first.second) {
      *member = known->second.c_str();
      changed = true;
    }
  }
  return changed ? cluster::json::serialize(*fields) : std::string(call);
}

std::string KafkaTranslator::name_of_call(std::string_view call) const {
  const StatusOr<cluster::json::object> fields = cluster::parse_object(call);
  return fields.ok() ? cluster::Fields(*fields).text("do", "") : "";
}

}  // namespace wt::harness
