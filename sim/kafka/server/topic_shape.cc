#include "sim/kafka/server/topic_shape.h"

namespace wt::kafka {
namespace {

using schema::Elements;
using schema::Entity;
using schema::Field;
using schema::FieldType;
using schema::Table;
using schema::Version;

const Field* partition_number(const Table& table) {
  for (const Field& field : table.all()) {
    if (field.entity == Entity::partition && field.array == nullptr) return &field;
  }
  return nullptr;
}

// Whether the list holds partitions; then `shape` knows it.
void take_partitions(const Field& field, TopicShape& shape) {
  if (field.array == nullptr || shape.partitions != nullptr) return;
  const Field* number = field.type == FieldType::kStruct ? partition_number(*field.element) : nullptr;
  if (number == nullptr && field.entity != Entity::partition) return;
  shape.partitions = &field;
  shape.index = number;
}

}  // namespace

std::optional<TopicShape> topic_shape(const Field& list) {
  if (list.array == nullptr || list.type != FieldType::kStruct) return std::nullopt;
  TopicShape shape;
  for (const Field& field : list.element->all()) {
    if (field.entity == Entity::topic && field.array == nullptr)
      (field.type == FieldType::kUuid ? shape.id : shape.name) = &field;
    take_partitions(field, shape);
  }
  if (shape.name == nullptr && shape.id == nullptr) return std::nullopt;
  return shape;
}

std::string_view topic_name_in(const TopicShape& shape, const void* topic) {
  const void* name = shape.name == nullptr ? nullptr : schema::value_of(*shape.name, topic);
  return name == nullptr ? std::string_view() : std::string_view(schema::as<std::string>(name));
}

Uuid topic_id_in(const TopicShape& shape, const void* topic) {
  return shape.id == nullptr ? Uuid() : schema::as<Uuid>(schema::value_of(*shape.id, topic));
}

std::int32_t partition_in(const TopicShape& shape, const void* partition) {
  const void* number = shape.index == nullptr ? partition : schema::value_of(*shape.index, partition);
  return schema::as<std::int32_t>(number);
}

void copy_element(const Field& field, const void* from, void* to, Version version) {
  switch (field.type) {
    case FieldType::kBool:
      schema::as<bool>(to) = schema::as<bool>(from);
      return;
    case FieldType::kInt8:
      schema::as<std::int8_t>(to) = schema::as<std::int8_t>(from);
      return;
    case FieldType::kInt16:
    case FieldType::kUint16:
      return schema::store_16(to, schema::load_16(from));
    case FieldType::kInt32:
    case FieldType::kUint32:
      schema::as<std::uint32_t>(to) = schema::as<std::uint32_t>(from);
      return;
    case FieldType::kInt64:
    case FieldType::kUint64:
      schema::as<std::int64_t>(to) = schema::as<std::int64_t>(from);
      return;
    case FieldType::kFloat64:
      schema::as<double>(to) = schema::as<double>(from);  // float-ok: a field of the protocol
      return;
    case FieldType::kUuid:
      schema::as<Uuid>(to) = schema::as<Uuid>(from);
      return;
    case FieldType::kString:
      schema::as<std::string>(to) = schema::as<std::string>(from);
      return;
    case FieldType::kBytes:
      schema::as<Slice>(to) = schema::as<Slice>(from);
      return;
    case FieldType::kRecords:
      schema::as<SliceList>(to) = schema::as<SliceList>(from);
      return;
    case FieldType::kStruct:
      return copy_struct(*field.element, from, to, version);
  }
}

void copy_field(const Field& field, const void* from_object, void* to_object, Version version) {
  const void* from = schema::value_of(field, from_object);
  void* to = schema::member_of(field, to_object);
  if (field.optional != nullptr) {
    field.optional->reset(to);
    if (from == nullptr) return;
    to = field.optional->emplace(to);
  }
  if (field.array == nullptr) return copy_element(field, from, to, version);
  const Elements elements = schema::elements_of(field, from);
  field.array->resize(to, 0);
  field.array->resize(to, elements.count);
  const Elements copies = schema::elements_of(field, to);
  for (std::size_t i = 0; i < elements.count; ++i)
    copy_element(field, elements[i], const_cast<void*>(copies[i]), version);
}

void copy_struct(const Table& table, const void* from, void* to, Version version) {
  for (const Field& field : table.all()) {
    if (field.versions.contains(version)) copy_field(field, from, to, version);
  }
  schema::unknown_tags_of(table, to) = schema::unknown_tags_of(table, from);
}

}  // namespace wt::kafka
