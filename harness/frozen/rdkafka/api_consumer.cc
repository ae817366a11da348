// The C API of consumers in groups: subscriptions, assignments, positions and commits.
#include <cstring>

#include "harness/frozen/rdkafka/fetcher.h"
#include "harness/frozen/rdkafka/group.h"
#include "harness/frozen/rdkafka/polling.h"
#include "harness/frozen/rdkafka/transactions.h"

namespace wt::rdkafka {
namespace {

template <class Body>
Code call_group(const char* function, CallKind kind, Client* client, const Body& body) {
  return call_for_code(function, kind, client, [&]() -> Code {
    return client->group == nullptr ? RD_KAFKA_RESP_ERR__UNKNOWN_GROUP : body(*client->group);
  });
}

rd_kafka_error_t* change_incrementally(const char* function, Client* client, Group::Change change,
                                       const rd_kafka_topic_partition_list_t* partitions) {
  return call_for_error(function, CallKind::other, client, [&]() -> Failure {
    if (partitions == nullptr) return {RD_KAFKA_RESP_ERR__INVALID_ARG};
    if (client->group == nullptr) return {RD_KAFKA_RESP_ERR__UNKNOWN_GROUP};
    return client->group->change_assignment(change, offsets_in(partitions));
  });
}

// Sets the error of each element to what `action` returns for its cursor.
template <class Action>
void for_each_cursor(Client& client, rd_kafka_topic_partition_list_t& list, const Action& action) {
  for (rd_kafka_topic_partition_t& element : std::span(list.elems, static_cast<std::size_t>(list.cnt))) {
    Cursor* const cursor =
        client.fetcher == nullptr ? nullptr : client.fetcher->find_cursor({element.topic, element.partition});
    element.err = cursor == nullptr ? RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION : action(*cursor, element);
  }
}

// Release 2.0.2 does this in the lists of an assignment, a pause, a resumption and of stored offsets.
void refer_to_partitions(const Client& client, rd_kafka_topic_partition_list_t& list) {
  const auto is_known = [](const rd_kafka_topic_partition_t& element) {
    return element.err != RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  };
  if (std::any_of(list.elems, list.elems + list.cnt, is_known))
    static_cast<PartitionList&>(list).consumer = client.referring_lists;
}

Code set_paused(const char* function, Client* client, rd_kafka_topic_partition_list_t* partitions,
                bool is_paused) {
  return call_for_code(function, CallKind::other, client, [&] {
    if (client->fetcher == nullptr) wt_rdkafka_unimplemented("the pausing of a producer's partitions");
    for_each_cursor(*client, *partitions, [&](Cursor& cursor, const rd_kafka_topic_partition_t&) {
      client->fetcher->set_paused(cursor, is_paused);
      return kOk;
    });
    refer_to_partitions(*client, *partitions);
    return kOk;
  });
}

std::optional<PartitionOffsets> given_offsets(const rd_kafka_topic_partition_list_t* list) {
  return list == nullptr ? std::nullopt : std::optional(offsets_in(list));
}

// Returns the commit once it has its result, unless it is asynchronous.
std::shared_ptr<Commit> run_commit(Client& client, Commit wanted, bool is_asynchronous) {
  std::shared_ptr<Commit> commit = client.group->commits().submit(std::move(wanted));
  client.work_now();
  if (!is_asynchronous) client.scheduler().wait([&] { return commit->result.has_value(); }, kNever_ns);
  return commit;
}

Code commit_offsets(Client& client, std::optional<PartitionOffsets> offsets, bool is_asynchronous) {
  if (client.group->is_closed()) return RD_KAFKA_RESP_ERR__DESTROY;
  const std::shared_ptr<Commit> commit = run_commit(client, {std::move(offsets)}, is_asynchronous);
  return is_asynchronous ? kOk : commit->result.value_or(RD_KAFKA_RESP_ERR__TIMED_OUT);
}

Code store_offset(const char* function, Topic* topic, std::int32_t partition, std::int64_t offset) {
  return call_for_code(function, CallKind::effect, client_of(topic), [&] {
    Fetcher* const fetcher = topic->client->fetcher.get();
    if (fetcher == nullptr || partition < 0) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    return fetcher->store(fetcher->cursor({topic->name, partition}), offset + 1);
  });
}

}  // namespace
}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

rd_kafka_resp_err_t rd_kafka_subscribe(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* list) {
  return call_group(__func__, CallKind::other, client, [&](Group& group) {
    std::vector<std::string> topics;
    for (PartitionOffset& element : offsets_in(list)) {
      if (!is_valid_subscription(element.id.topic) ||
          std::count(topics.begin(), topics.end(), element.id.topic) > 0)
        return RD_KAFKA_RESP_ERR__INVALID_ARG;
      topics.push_back(std::move(element.id.topic));
    }
    return topics.empty() ? RD_KAFKA_RESP_ERR__INVALID_ARG : group.subscribe(std::move(topics));
  });
}

rd_kafka_resp_err_t rd_kafka_unsubscribe(rd_kafka_t* client) {
  return call_group(__func__, CallKind::other, client, [](Group& group) { return group.subscribe({}); });
}

rd_kafka_resp_err_t rd_kafka_subscription(rd_kafka_t* client, rd_kafka_topic_partition_list_t** topics) {
  return call_group(__func__, CallKind::query, client, [&](const Group& group) {
    *topics = rd_kafka_topic_partition_list_new(0);
    for (const std::string& topic : group.subscription())
      rd_kafka_topic_partition_list_add(*topics, topic.c_str(), RD_KAFKA_PARTITION_UA);
    return kOk;
  });
}

rd_kafka_resp_err_t rd_kafka_poll_set_consumer(rd_kafka_t* client) {
  return call_group(__func__, CallKind::query, client, [&](const Group&) {
    client->main_queue->forward_to(client->consumer_queue);
    return kOk;
  });
}

rd_kafka_message_t* rd_kafka_consumer_poll(rd_kafka_t* client, int timeout_ms) {
  return call_or<rd_kafka_message_t*>(
      nullptr, __func__, CallKind::poll, client, [&]() -> rd_kafka_message_t* {
        if (client->group != nullptr)
          return poll_message(*client, *client->consumer_queue, client->deadline_after(timeout_ms));
        auto error = std::make_unique<Message>(nullptr, 0);
        error->err = RD_KAFKA_RESP_ERR__UNKNOWN_GROUP;
        return hand_over(std::move(error));
      });
}

rd_kafka_resp_err_t rd_kafka_consumer_close(rd_kafka_t* client) {
  return call_for_code(__func__, CallKind::other, client, [&] { return close_consumer(*client); });
}

int rd_kafka_consumer_closed(rd_kafka_t* client) {
  return call_or(1, __func__, CallKind::query, client,
                 [&] { return client->group != nullptr && client->group->is_closed() ? 1 : 0; });
}

// --- assignments ---

rd_kafka_resp_err_t rd_kafka_assign(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* partitions) {
  return call_group(__func__, CallKind::other, client, [&](Group& group) {
    const Group::Change change = partitions == nullptr ? Group::Change::clear : Group::Change::replace;
    return group.change_assignment(change, offsets_in(partitions)).code;
  });
}

rd_kafka_error_t* rd_kafka_incremental_assign(rd_kafka_t* client,
                                              const rd_kafka_topic_partition_list_t* partitions) {
  return change_incrementally(__func__, client, Group::Change::add, partitions);
}

rd_kafka_error_t* rd_kafka_incremental_unassign(rd_kafka_t* client,
                                                const rd_kafka_topic_partition_list_t* partitions) {
  return change_incrementally(__func__, client, Group::Change::remove, partitions);
}

rd_kafka_resp_err_t rd_kafka_assignment(rd_kafka_t* client, rd_kafka_topic_partition_list_t** partitions) {
  return call_group(__func__, CallKind::query, client, [&](const Group& group) {
    *partitions = rd_kafka_topic_partition_list_new(0);
    for (const auto& [id, offset] : group.assignment())
      rd_kafka_topic_partition_list_add(*partitions, id.topic.c_str(), id.number)->offset = offset;
    refer_to_partitions(*client, **partitions);
    return kOk;
  });
}

int rd_kafka_assignment_lost(rd_kafka_t* client) {
  return call_or(0, __func__, CallKind::query, client,
                 [&] { return client->group != nullptr && client->group->is_assignment_lost() ? 1 : 0; });
}

const char* rd_kafka_rebalance_protocol(rd_kafka_t* client) {
  return call_or<const char*>("NONE", __func__, CallKind::query, client, [&]() -> const char* {
    if (client->group == nullptr) return nullptr;
    if (client->group->protocol() == Group::Protocol::none) return "NONE";
    return client->group->protocol() == Group::Protocol::eager ? "EAGER" : "COOPERATIVE";
  });
}

char* rd_kafka_memberid(const rd_kafka_t* client) {
  return call_or<char*>(nullptr, __func__, CallKind::query, client, [&] {
    return client->group == nullptr ? nullptr : ::strdup(client->group->member_id().c_str());
  });
}

// --- positions ---

rd_kafka_resp_err_t rd_kafka_position(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions) {
  return call_for_code(__func__, CallKind::query, client, [&] {
    for (rd_kafka_topic_partition_t& element :
         std::span(partitions->elems, static_cast<std::size_t>(partitions->cnt))) {
      const bool has_cursor = client->fetcher != nullptr && element.partition >= 0;
      element.offset = has_cursor ? client->fetcher->cursor({element.topic, element.partition}).position
                                  : RD_KAFKA_OFFSET_INVALID;
      element.err = has_cursor ? kOk : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    }
    return kOk;
  });
}

rd_kafka_resp_err_t rd_kafka_seek(rd_kafka_topic_t* topic, int32_t partition, int64_t offset,
                                  int timeout_ms) {
  return call_for_code(__func__, CallKind::other, client_of(topic), [&] {
    Fetcher* const fetcher = topic->client->fetcher.get();
    if (fetcher == nullptr || partition < 0) return RD_KAFKA_RESP_ERR__INVALID_ARG;
    const Code code = fetcher->seek(fetcher->cursor({topic->name, partition}), offset);
    return timeout_ms == 0 ? kOk : code;
  });
}

rd_kafka_error_t* rd_kafka_seek_partitions(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions,
                                           int timeout_ms) {
  return call_for_error(__func__, CallKind::other, client, [&]() -> Failure {
    if (client->fetcher == nullptr || partitions == nullptr || partitions->cnt == 0)
      return {RD_KAFKA_RESP_ERR__INVALID_ARG, "A seek needs a consumer and at least one partition"};
    for_each_cursor(*client, *partitions, [&](Cursor& cursor, const rd_kafka_topic_partition_t& element) {
      const Code code = client->fetcher->seek(cursor, element.offset);
      return timeout_ms == 0 ? RD_KAFKA_RESP_ERR__IN_PROGRESS : code;
    });
    return {};
  });
}

rd_kafka_resp_err_t rd_kafka_pause_partitions(rd_kafka_t* client,
                                              rd_kafka_topic_partition_list_t* partitions) {
  return set_paused(__func__, client, partitions, true);
}

rd_kafka_resp_err_t rd_kafka_resume_partitions(rd_kafka_t* client,
                                               rd_kafka_topic_partition_list_t* partitions) {
  return set_paused(__func__, client, partitions, false);
}

// --- stored and committed offsets ---

rd_kafka_resp_err_t rd_kafka_offset_store(rd_kafka_topic_t* topic, int32_t partition, int64_t offset) {
  return store_offset(__func__, topic, partition, offset);
}

// Later headers declare it.
rd_kafka_error_t* rd_kafka_offset_store_message(rd_kafka_message_t* message) {
  if (message->err != kOk) return to_error({RD_KAFKA_RESP_ERR__INVALID_ARG, "The message is an error"});
  return to_error({store_offset(__func__, message->rkt, message->partition, message->offset)});
}

rd_kafka_resp_err_t rd_kafka_offsets_store(rd_kafka_t* client, rd_kafka_topic_partition_list_t* offsets) {
  return call_for_code(__func__, CallKind::effect, client, [&] {
    if (client->settings.consumer.stores_automatically) return RD_KAFKA_RESP_ERR__INVALID_ARG;
    bool has_stored = offsets->cnt == 0;
    for_each_cursor(*client, *offsets, [&](Cursor& cursor, const rd_kafka_topic_partition_t& element) {
      const Code code = client->fetcher->store(cursor, element.offset);
      has_stored = has_stored || code == kOk;
      return code;
    });
    refer_to_partitions(*client, *offsets);
    return has_stored ? kOk : offsets->elems[offsets->cnt - 1].err;
  });
}

rd_kafka_resp_err_t rd_kafka_commit(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* offsets,
                                    int async) {
  return call_group(__func__, CallKind::write, client, [&](const Group&) {
    return commit_offsets(*client, given_offsets(offsets), async != 0);
  });
}

rd_kafka_resp_err_t rd_kafka_commit_message(rd_kafka_t* client, const rd_kafka_message_t* message,
                                            int async) {
  if (message->err != kOk) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  return call_group(__func__, CallKind::write, client, [&](const Group&) {
    const PartitionOffset next{{message->rkt->name, message->partition}, message->offset + 1};
    return commit_offsets(*client, PartitionOffsets{next}, async != 0);
  });
}

rd_kafka_resp_err_t rd_kafka_commit_queue(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* offsets,
                                          rd_kafka_queue_t* queue, CommitCallback callback, void* opaque) {
  return call_group(__func__, CallKind::write, client, [&](const Group& group) {
    if (group.is_closed()) return RD_KAFKA_RESP_ERR__DESTROY;
    std::shared_ptr<Commit> commit = run_commit(
        *client, {given_offsets(offsets), false, queue != nullptr ? queue->queue : nullptr, callback, opaque},
        queue != nullptr);
    if (queue != nullptr) return kOk;
    const Code code = commit->result.value_or(RD_KAFKA_RESP_ERR__TIMED_OUT);
    const std::unique_ptr<PartitionList> list(
        commit->offsets ? hand_over(std::make_unique<PartitionList>(*commit->offsets)) : nullptr);
    commit.reset();  // The service may crash in the callback.
    if (callback != nullptr) callback(client, code, list.get(), opaque);
    return code;
  });
}

rd_kafka_resp_err_t rd_kafka_committed(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions,
                                       int timeout_ms) {
  if (partitions == nullptr) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  return call_group(__func__, CallKind::other, client, [&](Group& group) {
    PartitionOffsets offsets = offsets_in(partitions);
    const Code code = group.commits().fetch(offsets, client->deadline_after(timeout_ms));
    for (std::size_t i = 0; i < offsets.size(); ++i)
      assign_element(partitions->elems[i], code == kOk ? offsets[i] : PartitionOffset());
    return code;
  });
}

// --- what a transaction needs to know of the group ---

rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata_new_with_genid(const char* group_id,
                                                                                    int32_t generation,
                                                                                    const char* member_id,
                                                                                    const char* instance_id) {
  auto metadata = std::make_unique<rd_kafka_consumer_group_metadata_s>();
  metadata->group_id = group_id;
  metadata->generation = generation;
  metadata->member_id = member_id;
  if (instance_id != nullptr) metadata->instance_id = instance_id;
  return hand_over(std::move(metadata));
}

rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata_new(const char* group_id) {
  return rd_kafka_consumer_group_metadata_new_with_genid(group_id, -1, "", nullptr);
}

rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata(rd_kafka_t* client) {
  rd_kafka_consumer_group_metadata_t* metadata = nullptr;
  call_group(__func__, CallKind::query, client, [&](const Group& group) {
    const ConsumerSettings& settings = client->settings.consumer;
    metadata = rd_kafka_consumer_group_metadata_new_with_genid(
        settings.group_id.c_str(), group.generation(), group.member_id().c_str(),
        settings.instance_id ? settings.instance_id->c_str() : nullptr);
    return kOk;
  });
  return metadata;
}

void rd_kafka_consumer_group_metadata_destroy(rd_kafka_consumer_group_metadata_t* metadata) {
  delete metadata;
}

}  // extern "C"
#pragma GCC visibility pop
