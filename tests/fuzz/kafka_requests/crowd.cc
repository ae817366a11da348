#include "tests/fuzz/kafka_requests/crowd.h"

#include <ctime>

#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::test {
namespace {

using namespace kafka;
using schema::Elements;
using schema::Field;
using schema::FieldType;
using schema::Table;

constexpr int kPartitions = 50;
constexpr std::int16_t kHandshakeKey = 17;
constexpr std::int16_t kAuthenticateKey = 36;

// Where in a request the many elements are: the fields that lead there.
using Way = std::vector<const Field*>;

void find_arrays(const Table& table, Version version, Way& way, std::vector<Way>& found) {
  for (const Field& field : table.all()) {
    if (!field.versions.contains(version)) continue;
    way.push_back(&field);
    if (field.array != nullptr) found.push_back(way);
    if (field.type == FieldType::kStruct) find_arrays(*field.element, version, way, found);
    way.pop_back();
  }
}

// Fills a request for one of the things that there are: the topic "t", the group "g", the broker "1".
class Filler {
 public:
  Filler(const Way& crowded, std::size_t elements, bool same, std::int8_t resource_type, Uuid topic_id)
      : crowded_(crowded),
        elements_(elements),
        same_(same),
        resource_type_(resource_type),
        topic_id_(topic_id) {}

  void fill(const Table& table, void* object, Version version, std::size_t depth, std::size_t number) {
    for (const Field& field : table.all()) {
      if (field.versions.contains(version)) fill_field(field, object, version, depth, number);
    }
  }

 private:
  void fill_field(const Field& field, void* object, Version version, std::size_t depth, std::size_t number) {
    void* value = schema::member_of(field, object);
    const bool on_way = depth < crowded_.size() && crowded_[depth] == &field;
    if (field.optional != nullptr) {
      // Nothing often means everything.
      if (!on_way && field.nullable.contains(version)) return field.optional->reset(value);
      value = field.optional->emplace(value);
    }
    const std::size_t next = on_way ? depth + 1 : crowded_.size();
    if (field.array == nullptr) return fill_value(field, value, version, next, number);
    const bool is_crowded = on_way && next == crowded_.size();
    field.array->resize(value, is_crowded ? elements_ : 1);
    const Elements elements = schema::elements_of(field, value);
    for (std::size_t i = 0; i < elements.count; ++i)
      fill_value(field, const_cast<void*>(elements[i]), version, next, is_crowded ? i : number);
  }

  std::string text(const Field& field, std::size_t number) const {
    const std::string_view name = field.name;
    const auto has = [name](std::string_view part) { return name.find(part) != std::string_view::npos; };
    std::string known = "t";
    if (has("group") || has("key")) known = "g";
    if (name == "resource_name" && (resource_type_ == 4 || resource_type_ == 8)) known = "1";
    if (has("member") || has("configuration")) known = "";
    return same_ ? known : known + std::to_string(number);
  }

  void fill_value(const Field& field, void* value, Version version, std::size_t depth, std::size_t number) {
    const std::string_view name = field.name;
    switch (field.type) {
      case FieldType::kString:
        schema::as<std::string>(value) = text(field, number);
        return;
      case FieldType::kUuid:
        schema::as<Uuid>(value) = same_ ? topic_id_ : Uuid::from_halves(1, number);
        return;
      case FieldType::kInt8:
        if (name.find("type") != std::string_view::npos) schema::as<std::int8_t>(value) = resource_type_;
        return;
      case FieldType::kInt32:
        if (name.find("partition") != std::string_view::npos && !same_)
          schema::as<std::int32_t>(value) = static_cast<std::int32_t>(number % kPartitions);
        return;
      case FieldType::kStruct:
        return fill(*field.element, value, version, depth, number);
      default:
        return;
    }
  }

  const Way& crowded_;
  std::size_t elements_;
  bool same_;
  std::int8_t resource_type_;
  Uuid topic_id_;
};

// A cluster in which there is much to tell of each thing.
class World {
 public:
  World() : sim_(options()) {
    sim_.create_topic("t", kPartitions);
    KafkaSim::Connection connection = sim_.connect(1);
    FindCoordinatorRequest coordinator;
    coordinator.coordinator_keys = {"g"};
    sim_.call<FindCoordinatorResponse>(connection, 10, 4, coordinator);
    sim_.run(kSecond_ns);
    OffsetCommitRequest commit;
    commit.group_id = "g";
    auto& topic = commit.topics.emplace_back();
    topic.name = "t";
    for (int i = 0; i < kPartitions; ++i) {
      auto& partition = topic.partitions.emplace_back();
      partition.partition_index = i;
      partition.committed_metadata = std::string(4'000, 'm');
    }
    sim_.call<OffsetCommitResponse>(connection, 8, 8, commit);
    join(connection);
  }

  CrowdResult ask(const ApiSpec& api, Version version, const Way& way, std::size_t elements, bool same,
                  std::int8_t resource_type) {
    CrowdResult result;
    result.request = std::string(api.name) + " v" + std::to_string(version);
    for (const Field* field : way) result.request += std::string(" ") + field->name;
    result.request += (same ? ", the same, type " : ", different, type ") + std::to_string(resource_type);
    schema::AnyMessage request(*api.request);
    const Uuid topic_id = Uuid::from_text(sim_.cluster.partition("t", 0)->topic_id).value_or(Uuid());
    Filler(way, elements, same, resource_type, topic_id).fill(*api.request, request.object(), version, 0, 0);
    KafkaSim::Connection connection = sim_.connect(1);
    if (sim_.send(connection, api, version, request.object()) < 0) return result;
    result.request_bytes = sim_.cluster.streams().external_backlog(connection.id);
    const std::clock_t begin = std::clock();
    const std::optional<Slice> answer = sim_.receive(connection);
    result.seconds = static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC;
    if (answer) result.answer_bytes = answer->size();
    if (!answer && !connection.closed) result.problem = "no answer";
    if (!sim_.finding().empty()) result.problem = "finding " + sim_.finding();
    sim_.cluster.streams().external_reset(connection.id);
    return result;
  }

 private:
  static cluster::ClusterOptions options() {
    cluster::ClusterOptions options;
    options.brokers = 1;
    options.group_configs["offsets.topic.num.partitions"] = 1;
    options.group_configs["group.initial.rebalance.delay.ms"] = 0;
    return options;
  }

  // A member that has much to say of itself.
  void join(KafkaSim::Connection& connection) {
    JoinGroupRequest join;
    join.group_id = "g";
    join.session_timeout_ms = 1'800'000;
    join.rebalance_timeout_ms = 60'000;
    join.protocol_type = "other";
    auto& protocol = join.protocols.emplace_back();
    protocol.name = "p";
    protocol.metadata = Slice::copy_of(std::string(50'000, 'p'));
    const auto joined = sim_.call<JoinGroupResponse>(connection, 11, 2, join);
    SyncGroupRequest sync;
    sync.group_id = "g";
    sync.generation_id = joined->generation_id;
    sync.member_id = joined->member_id;
    auto& assignment = sync.assignments.emplace_back();
    assignment.member_id = joined->member_id;
    assignment.assignment = protocol.metadata;
    sim_.call<SyncGroupResponse>(connection, 14, 2, sync);
  }

  KafkaSim sim_;
};

}  // namespace

std::vector<CrowdResult> crowd(std::size_t elements, std::optional<std::int16_t> only_key) {
  constexpr std::int8_t kResourceTypes[] = {2, 4, 8, 16, 32};
  std::vector<CrowdResult> results;
  std::optional<World> world;
  for (const ApiRange& range : default_profile().apis) {
    const ApiSpec* api = only_key.value_or(range.key) == range.key ? find_api(range.key) : nullptr;
    if (api == nullptr || range.key == kHandshakeKey || range.key == kAuthenticateKey) continue;
    std::vector<Way> ways;
    Way way;
    find_arrays(*api->request, range.versions.last, way, ways);
    for (const Way& crowded : ways) {
      bool has_type = false;
      for (const Field& field : api->request->all())
        has_type = has_type || std::string_view(field.name) == "resources";
      for (const std::int8_t type : kResourceTypes) {
        if (type != kResourceTypes[0] && !has_type) continue;
        for (const bool same : {true, false}) {
          if (!world || (!results.empty() && !results.back().problem.empty())) world.emplace();
          results.push_back(world->ask(*api, range.versions.last, crowded, elements, same, type));
        }
      }
    }
  }
  return results;
}

}  // namespace wt::test
