#include "sim/kafka/server/own_names.h"

#include <functional>

#include "sim/controller/names.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"
#include "sim/kafka/server/topic_shape.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/group_admin.h"

namespace wt::kafka {
namespace {

using schema::Elements;
using schema::Entity;
using schema::Field;
using schema::FieldType;
using schema::Table;

constexpr std::int8_t kTopicResourceType = 2;
// Of a connection; what is longer is no topic's name.
constexpr std::size_t kMostSpoken = 1'000;
constexpr std::size_t kLongestSpoken_bytes = 1'024;

void* inside(const void* value) {
  return const_cast<void*>(value);
}

// Requests and answers about configs name a topic among other resources.
bool is_topic_resource(const Table& table, const void* object) {
  for (const Field& field : table.all()) {
    if (std::string_view(field.name) == "resource_type" && field.type == FieldType::kInt8)
      return schema::as<std::int8_t>(schema::value_of(field, object)) == kTopicResourceType;
  }
  return false;
}

// Every name of a topic in a message.
void rename_topics(const Table& table, void* object, Version version, const Rename& rename) {
  const bool is_resource = is_topic_resource(table, object);
  for (const Field& field : table.all()) {
    const void* value = field.versions.contains(version) ? schema::value_of(field, object) : nullptr;
    const bool is_name =
        field.type == FieldType::kString &&
        (field.entity == Entity::topic || (is_resource && std::string_view(field.name) == "resource_name"));
    if (value == nullptr || (!is_name && field.type != FieldType::kStruct)) continue;
    const auto visit = [&](void* one) {
      if (is_name) return rename(schema::as<std::string>(one));
      rename_topics(*field.element, one, version, rename);
    };
    if (field.array == nullptr) {
      visit(inside(value));
      continue;
    }
    const Elements all = schema::elements_of(field, value);
    for (std::size_t i = 0; i < all.count; ++i) visit(inside(all[i]));
  }
}

// What consumers say of topics in the classic group protocol.
void rename_in_group(AnyMessage& body, const Rename& rename) {
  if (auto* join = body.get<JoinGroupRequest>()) {
    for (auto& protocol : join->protocols) rename_subscription(protocol.metadata, rename);
  } else if (auto* joined = body.get<JoinGroupResponse>()) {
    for (auto& member : joined->members) rename_subscription(member.metadata, rename);
  } else if (auto* sync = body.get<SyncGroupRequest>()) {
    for (auto& member : sync->assignments) rename_assignment(member.assignment, rename);
  } else if (auto* synced = body.get<SyncGroupResponse>()) {
    rename_assignment(synced->assignment, rename);
  } else if (auto* described = body.get<DescribeGroupsResponse>()) {
    for (auto& group : described->groups) {
      for (auto& member : group.members) {
        rename_subscription(member.member_metadata, rename);
        rename_assignment(member.member_assignment, rename);
      }
    }
  }
}

}  // namespace

bool OwnNames::are_used_by(const ConnectionState& client) {
  const SaslSession* session = client.sasl.get();
  // A user with a password is just that.
  if (session == nullptr || session->role() == session->user()) return false;
  const auto name = controller::parse_topic_name(session->user() + "/x");
  return name && name->kafka() != name->local;
}

OwnNames::OwnNames(ConnectionState& client)
    : client_(client), name_space_(controller::full_topic_name(client.sasl->user() + "/x")) {
  name_space_.pop_back();
}

void OwnNames::take(std::string& name) {
  if (name.empty() || controller::is_internal_topic(name)) return;
  if (name.find('/') == std::string::npos) {
    name.insert(0, name_space_);
    client_.spoken_names.erase(name);
    return;
  }
  if (client_.spoken_names.size() < kMostSpoken && name.size() <= kLongestSpoken_bytes)
    client_.spoken_names.insert(name);
  name = controller::kafka_topic_name(name);
}

void OwnNames::give(std::string& name) const {
  if (name.empty() || controller::is_internal_topic(name) || client_.spoken_names.contains(name)) return;
  if (name.starts_with(name_space_)) {
    name.erase(0, name_space_.size());
  } else {
    name = controller::full_topic_name(name);
  }
}

Request OwnNames::in_full(const Request& request) {
  Request renamed;
  renamed.api = request.api;
  renamed.header = request.header;
  renamed.body = AnyMessage(request.body.table());
  copy_struct(request.body.table(), request.body.object(), renamed.body.object(), request.version());
  const Rename rename = [this](std::string& name) { take(name); };
  rename_topics(renamed.body.table(), renamed.body.object(), request.version(), rename);
  rename_in_group(renamed.body, rename);
  return renamed;
}

void OwnNames::make_short(AnyMessage& answer, Version version) const {
  if (!answer) return;
  const Rename rename = [this](std::string& name) { give(name); };
  rename_topics(answer.table(), answer.object(), version, rename);
  rename_in_group(answer, rename);
}

}  // namespace wt::kafka
