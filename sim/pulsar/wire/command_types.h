// Which command is which: the number on the wire, its name, its table.
#pragma once

#include <cstdint>

#include "sim/formats/schema/schema.h"

namespace wt::pulsar {

enum class CommandType : std::int32_t {
  connect = 2,
  connected = 3,
  subscribe = 4,
  producer = 5,
  send = 6,
  send_receipt = 7,
  send_error = 8,
  message = 9,
  ack = 10,
  flow = 11,
  unsubscribe = 12,
  success = 13,
  error = 14,
  close_producer = 15,
  close_consumer = 16,
  producer_success = 17,
  ping = 18,
  pong = 19,
  redeliver_unacknowledged_messages = 20,
  partitioned_metadata = 21,
  partitioned_metadata_response = 22,
  lookup = 23,
  lookup_response = 24,
  consumer_stats = 25,
  consumer_stats_response = 26,
  reached_end_of_topic = 27,
  seek = 28,
  get_last_message_id = 29,
  get_last_message_id_response = 30,
  active_consumer_change = 31,
  get_topics_of_namespace = 32,
  get_topics_of_namespace_response = 33,
  get_schema = 34,
  get_schema_response = 35,
  ack_response = 38,
  get_or_create_schema = 39,
  get_or_create_schema_response = 40,
  new_txn = 50,
  new_txn_response = 51,
  add_partition_to_txn = 52,
  add_partition_to_txn_response = 53,
  add_subscription_to_txn = 54,
  add_subscription_to_txn_response = 55,
  end_txn = 56,
  end_txn_response = 57,
  tc_client_connect_request = 62,
  tc_client_connect_response = 63,
  watch_topic_list = 64,
  watch_topic_list_success = 65,
  watch_topic_update = 66,
  watch_topic_list_close = 67,
};

struct CommandInfo {
  CommandType type;
  const char* name;  // as in the protocol's documents: "SEND_RECEIPT"
  const schema::Table* table;
};

// Every command that Wavetank can read or write, ascending.
std::span<const CommandInfo> all_commands();
// Null for numbers that it does not know.
const CommandInfo* find_command(std::int32_t type);

// The number of a command's struct, so that a sender cannot mismatch them.
template <class T>
CommandType type_of_command() {
  for (const CommandInfo& command : all_commands()) {
    if (command.table == &T::kTable) return command.type;
  }
  return CommandType{};
}

}  // namespace wt::pulsar
