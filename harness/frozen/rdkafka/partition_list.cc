#include "harness/frozen/rdkafka/partition_list.h"

#include <cstdlib>
#include <cstring>
#include <span>

namespace wt::rdkafka {
namespace {

std::span<rd_kafka_topic_partition_t> elements_of(const rd_kafka_topic_partition_list_t& list) {
  return {list.elems, static_cast<std::size_t>(list.cnt)};
}

void reserve_elements(rd_kafka_topic_partition_list_t& list, int size) {
  if (size <= list.size) return;
  void* const larger = std::realloc(list.elems, static_cast<std::size_t>(size) * sizeof *list.elems);
  if (larger == nullptr) std::abort();
  list.elems = static_cast<rd_kafka_topic_partition_t*>(larger);
  list.size = size;
}

void free_element(rd_kafka_topic_partition_t& element) {
  std::free(element.topic);
  std::free(element.metadata);
}

}  // namespace

PartitionList::PartitionList(const PartitionOffsets& offsets) : rd_kafka_topic_partition_list_t{} {
  for (const PartitionOffset& offset : offsets) {
    rd_kafka_topic_partition_t& element =
        *rd_kafka_topic_partition_list_add(this, offset.id.topic.c_str(), offset.id.number);
    assign_element(element, offset);
    element.opaque = offset.opaque;
  }
}

PartitionList::~PartitionList() {
  for (rd_kafka_topic_partition_t& element : elements_of(*this)) free_element(element);
  std::free(elems);
}

PartitionOffsets offsets_in(const rd_kafka_topic_partition_list_t* list) {
  PartitionOffsets offsets;
  if (list == nullptr) return offsets;
  for (const rd_kafka_topic_partition_t& element : elements_of(*list)) {
    offsets.push_back({{element.topic, element.partition}, element.offset, {}, element.opaque, element.err});
    if (element.metadata != nullptr)
      offsets.back().metadata.emplace(static_cast<const char*>(element.metadata), element.metadata_size);
  }
  return offsets;
}

void assign_element(rd_kafka_topic_partition_t& element, const PartitionOffset& from) {
  element.offset = from.offset;
  element.err = from.error;
  std::free(element.metadata);
  element.metadata = nullptr;
  element.metadata_size = from.metadata ? from.metadata->size() : 0;
  if (element.metadata_size == 0) return;
  element.metadata = std::malloc(element.metadata_size + 1);
  std::memcpy(element.metadata, from.metadata->c_str(), element.metadata_size + 1);
}

PartitionOffset* find_offset(PartitionOffsets& offsets, const std::string& topic, std::int32_t number) {
  for (PartitionOffset& offset : offsets) {
    if (offset.id.number == number && offset.id.topic == topic) return &offset;
  }
  return nullptr;
}

}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

rd_kafka_topic_partition_list_t* rd_kafka_topic_partition_list_new(int size) {
  auto list = std::make_unique<PartitionList>();
  reserve_elements(*list, size);
  return hand_over(std::move(list));
}

void rd_kafka_topic_partition_list_destroy(rd_kafka_topic_partition_list_t* list) {
  delete static_cast<PartitionList*>(list);
}

rd_kafka_topic_partition_list_t* rd_kafka_topic_partition_list_copy(
    const rd_kafka_topic_partition_list_t* list) {
  auto copy = std::make_unique<PartitionList>(offsets_in(list));
  if (list != nullptr) copy->consumer = static_cast<const PartitionList*>(list)->consumer;
  return hand_over(std::move(copy));
}

rd_kafka_topic_partition_t* rd_kafka_topic_partition_list_add(rd_kafka_topic_partition_list_t* list,
                                                              const char* topic, int32_t partition) {
  constexpr int kMinGrowth = 32;
  if (list->cnt == list->size) reserve_elements(*list, list->size + std::max(list->size, kMinGrowth));
  rd_kafka_topic_partition_t& element = list->elems[list->cnt++];
  element = {};
  element.topic = ::strdup(topic);
  element.partition = partition;
  element.offset = RD_KAFKA_OFFSET_INVALID;
  return &element;
}

void rd_kafka_topic_partition_list_add_range(rd_kafka_topic_partition_list_t* list, const char* topic,
                                             int32_t first, int32_t last) {
  for (int32_t partition = first; partition <= last; ++partition)
    rd_kafka_topic_partition_list_add(list, topic, partition);
}

rd_kafka_topic_partition_t* rd_kafka_topic_partition_list_find(const rd_kafka_topic_partition_list_t* list,
                                                               const char* topic, int32_t partition) {
  for (rd_kafka_topic_partition_t& element : elements_of(*list)) {
    if (element.partition == partition && std::strcmp(element.topic, topic) == 0) return &element;
  }
  return nullptr;
}

int rd_kafka_topic_partition_list_del_by_idx(rd_kafka_topic_partition_list_t* list, int index) {
  if (index < 0 || index >= list->cnt) return 0;
  free_element(list->elems[index]);
  std::copy(list->elems + index + 1, list->elems + list->cnt, list->elems + index);
  if (--list->cnt == 0) static_cast<PartitionList*>(list)->consumer.reset();
  return 1;
}

int rd_kafka_topic_partition_list_del(rd_kafka_topic_partition_list_t* list, const char* topic,
                                      int32_t partition) {
  const rd_kafka_topic_partition_t* const found = rd_kafka_topic_partition_list_find(list, topic, partition);
  return found != nullptr &&
         rd_kafka_topic_partition_list_del_by_idx(list, static_cast<int>(found - list->elems));
}

rd_kafka_resp_err_t rd_kafka_topic_partition_list_set_offset(rd_kafka_topic_partition_list_t* list,
                                                             const char* topic, int32_t partition,
                                                             int64_t offset) {
  rd_kafka_topic_partition_t* const element = rd_kafka_topic_partition_list_find(list, topic, partition);
  if (element == nullptr) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  element->offset = offset;
  return kOk;
}

void rd_kafka_topic_partition_list_sort(rd_kafka_topic_partition_list_t* list,
                                        int (*compare)(const void*, const void*, void*), void* opaque) {
  const auto is_before = [&](const rd_kafka_topic_partition_t& a, const rd_kafka_topic_partition_t& b) {
    if (compare != nullptr) return compare(&a, &b, opaque) < 0;
    const int order = std::strcmp(a.topic, b.topic);
    return order != 0 ? order < 0 : a.partition < b.partition;
  };
  std::stable_sort(list->elems, list->elems + list->cnt, is_before);
}

void rd_kafka_topic_partition_destroy(rd_kafka_topic_partition_t* element) {
  free_element(*element);
  std::free(element);
}

// Later headers declare these two. The epoch is kept for the user, but release 2.0.2 sends none.
void rd_kafka_topic_partition_set_leader_epoch(rd_kafka_topic_partition_t* element, int32_t epoch) {
  element->_private = reinterpret_cast<void*>(std::intptr_t{epoch} + 1);
}

int32_t rd_kafka_topic_partition_get_leader_epoch(const rd_kafka_topic_partition_t* element) {
  return static_cast<int32_t>(reinterpret_cast<std::intptr_t>(element->_private) - 1);
}

}  // extern "C"
#pragma GCC visibility pop
