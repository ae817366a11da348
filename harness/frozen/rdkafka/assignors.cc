#include "harness/frozen/rdkafka/assignors.h"

#include <tuple>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"

namespace wt::rdkafka {
namespace {

constexpr std::int16_t kVersionWithOwnedPartitions = 1;
constexpr std::int32_t kNullBytes = -1;

void put_name(ByteWriter& writer, const std::string& name) {
  writer.i16(static_cast<std::int16_t>(name.size()));
  writer.text(name);
}

std::string take_name(ByteReader& reader) {
  return std::string(reader.take_text(reader.u16()));
}

void put_partitions(ByteWriter& writer, const PartitionSet& partitions) {
  std::map<std::string, std::vector<std::int32_t>> by_topic;
  for (const PartitionId& id : partitions) by_topic[id.topic].push_back(id.number);
  writer.u32(static_cast<std::uint32_t>(by_topic.size()));
  for (const auto& [topic, numbers] : by_topic) {
    put_name(writer, topic);
    writer.u32(static_cast<std::uint32_t>(numbers.size()));
    for (const std::int32_t number : numbers) writer.i32(number);
  }
}

PartitionSet take_partitions(ByteReader& reader) {
  PartitionSet partitions;
  for (std::uint32_t topics = reader.u32(); topics > 0 && reader.ok(); --topics) {
    const std::string topic = take_name(reader);
    for (std::uint32_t left = reader.u32(); left > 0 && reader.ok(); --left)
      partitions.insert({topic, reader.i32()});
  }
  return partitions;
}

std::vector<Member*> subscribers_of(const std::string& topic, std::vector<Member>& members) {
  std::vector<Member*> subscribers;
  for (Member& member : members) {
    if (member.topics.contains(topic)) subscribers.push_back(&member);
  }
  return subscribers;
}

void assign_ranges(const PartitionCounts& topics, std::vector<Member>& members) {
  for (const auto& [topic, count] : topics) {
    const std::vector<Member*> subscribers = subscribers_of(topic, members);
    const auto size = static_cast<std::int32_t>(subscribers.size());
    std::int32_t next = 0;
    std::int32_t place = 0;
    for (Member* member : subscribers) {
      const std::int32_t end = next + count / size + (place++ < count % size ? 1 : 0);
      while (next < end) member->assigned.insert({topic, next++});
    }
  }
}

void assign_in_turn(const PartitionCounts& topics, std::vector<Member>& members) {
  std::size_t turn = 0;
  for (const auto& [topic, count] : topics) {
    if (subscribers_of(topic, members).empty()) continue;
    for (std::int32_t number = 0; number < count; ++number) {
      while (!members[turn % members.size()].topics.contains(topic)) ++turn;
      members[turn++ % members.size()].assigned.insert({topic, number});
    }
  }
}

Member* least_loaded(const std::string& topic, std::vector<Member>& members) {
  Member* least = nullptr;
  for (Member* member : subscribers_of(topic, members)) {
    if (least == nullptr || member->assigned.size() < least->assigned.size()) least = member;
  }
  return least;
}

bool move_one_partition(std::vector<Member>& members) {
  for (Member& member : members) {
    for (const PartitionId& id : member.assigned) {
      Member& least = *least_loaded(id.topic, members);
      if (least.assigned.size() + 1 >= member.assigned.size()) continue;
      least.assigned.insert(member.assigned.extract(id));
      return true;
    }
  }
  return false;
}

void assign_sticky(const PartitionCounts& topics, std::vector<Member>& members) {
  std::map<PartitionId, Member*> owners;
  for (Member& member : members) {
    for (const PartitionId& id : member.owned) owners.try_emplace(id, &member);
  }
  std::vector<PartitionId> free;
  for (const auto& [topic, count] : topics) {
    for (std::int32_t number = 0; number < count; ++number) {
      const auto owner = owners.find({topic, number});
      if (owner != owners.end() && owner->second->topics.contains(topic)) {
        owner->second->assigned.insert(owner->first);
      } else {
        free.push_back({topic, number});
      }
    }
  }
  for (const PartitionId& id : free) {
    if (Member* const member = least_loaded(id.topic, members)) member->assigned.insert(id);
  }
  while (move_one_partition(members)) {
  }
  for (Member& member : members)
    std::erase_if(member.assigned,
                  [&](const PartitionId& id) { return owners.contains(id) && owners[id] != &member; });
}

}  // namespace

Slice encode_subscription(const Member& member) {
  ByteWriter writer;
  writer.i16(kVersionWithOwnedPartitions);
  writer.u32(static_cast<std::uint32_t>(member.topics.size()));
  for (const std::string& topic : member.topics) put_name(writer, topic);
  writer.i32(kNullBytes);
  put_partitions(writer, member.owned);
  return writer.to_slice();
}

void decode_subscription(const Slice& bytes, Member& member) {
  ByteReader reader(bytes.bytes());
  const std::int16_t version = reader.i16();
  for (std::uint32_t left = reader.u32(); left > 0 && reader.ok(); --left)
    member.topics.insert(take_name(reader));
  reader.take(static_cast<std::size_t>(std::max(reader.i32(), 0)));
  if (version >= kVersionWithOwnedPartitions) member.owned = take_partitions(reader);
}

Slice encode_assignment(const PartitionSet& partitions) {
  ByteWriter writer;
  writer.i16(0);
  put_partitions(writer, partitions);
  writer.i32(kNullBytes);
  return writer.to_slice();
}

PartitionSet decode_assignment(const Slice& bytes) {
  ByteReader reader(bytes.bytes());
  reader.i16();
  return take_partitions(reader);
}

void run_assignor(std::string_view name, const PartitionCounts& topics, std::vector<Member>& members) {
  std::stable_sort(members.begin(), members.end(), [](const Member& a, const Member& b) {
    return std::tie(a.instance_id, a.id) < std::tie(b.instance_id, b.id);
  });
  if (name == kCooperativeAssignor) return assign_sticky(topics, members);
  if (name == "roundrobin") return assign_in_turn(topics, members);
  assign_ranges(topics, members);
}

}  // namespace wt::rdkafka
