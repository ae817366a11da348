#include "harness/replay/convert/assigned_ids.h"

#include <algorithm>
#include <array>

namespace wt::harness::convert {
namespace {

struct IdField {
  std::string_view field;
  std::string_view kind;
  bool is_pulsar = false;
};

// Epochs and generations count up from a known start, and a reader compares them, so they stay numbers.
constexpr auto kIdFields = std::to_array<IdField>({
    {"memberId", "member"},
    {"member", "member"},
    {"producerId", "producer"},
    {"v3AndBelowProducerId", "producer"},
    {"topicId", "topic"},
    {"ledgerId", "ledger", true},
    {"txnidLeastBits", "transaction", true},
    {"producerName", "name", true},
});

const IdField* id_field(std::string_view name, bool is_pulsar) {
  const auto* const found = std::ranges::find_if(
      kIdFields, [&](const IdField& one) { return one.field == name && one.is_pulsar == is_pulsar; });
  return found == kIdFields.end() ? nullptr : &*found;
}

// Each Pulsar coordinator counts its transactions by itself.
std::string identity_of(const IdField& id, const json::object& fields) {
  const std::string scope = id.kind == "transaction" ? json::serialize(member(fields, "txnidMostBits")) : "";
  return std::string(id.kind) + scope + " " + json::serialize(member(fields, id.field));
}

bool is_assigned(const json::value& value) {
  return value.is_string() ? !value.get_string().empty() : value.is_int64() && value.get_int64() >= 0;
}

std::string name_for(std::string owner, std::string_view kind) {
  std::erase_if(owner, [](char letter) { return letter == '}' || letter == '"' || letter == '\\'; });
  return owner + "." + std::string(kind);
}

}  // namespace

void AssignedIds::offer(const json::object& response, bool is_pulsar, const std::string& client,
                        const StepRef& step) {
  offer_at("/response/", response, is_pulsar, client, step);
}

// Lists are not searched, because the order of their items may depend on the ids.
void AssignedIds::offer_at(const std::string& pointer, const json::object& fields, bool is_pulsar,
                           const std::string& client, const StepRef& step) {
  for (const auto& field : fields) {
    const std::string name(cluster::key_of(field));
    if (field.value().is_object())
      offer_at(pointer + name + "/", field.value().get_object(), is_pulsar, client, step);
    const IdField* const id = id_field(name, is_pulsar);
    if (id != nullptr && is_assigned(field.value()))
      sources_.try_emplace(identity_of(*id, fields),
                           Source{step, pointer + name, name_for(client, id->kind)});
  }
}

void AssignedIds::offer_topic(const std::string& topic, const std::string& id, const StepRef& step) {
  sources_.try_emplace(identity_of(*id_field("topicId", false), {{"topicId", id}}),
                       Source{step, "/topic_id", name_for(topic, "id")});
}

void AssignedIds::name_ids(json::object& fields, bool is_pulsar) {
  for (auto& field : fields) {
    json::value& value = field.value();
    if (value.is_object()) name_ids(value.get_object(), is_pulsar);
    if (json::array* const list = value.if_array()) {
      for (json::value& item : *list) {
        if (item.is_object()) name_ids(item.get_object(), is_pulsar);
      }
    }
    const IdField* const id = id_field(cluster::key_of(field), is_pulsar);
    const auto known = id == nullptr ? sources_.end() : sources_.find(identity_of(*id, fields));
    if (known == sources_.end()) continue;
    Source& source = known->second;
    if (source.name.empty()) {
      source.name = names_.take(source.stem);
      source.step->save[source.name] = source.pointer;
    }
    value = "${" + source.name + "}";
  }
}

}  // namespace wt::harness::convert
