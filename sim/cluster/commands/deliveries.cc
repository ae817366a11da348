// The query that says what each reader has received.
#include "sim/cluster/commands/deliveries.h"

#include "absl/strings/escaping.h"
#include "sim/cluster/deliveries/account.h"
#include "sim/cluster/whole_lists.h"
#include "sim/formats/text/utf8.h"

namespace wt::cluster::commands {
namespace {

constexpr const char* kReaderKinds = "One of `group`, `consumer`, `share_group` and `subscription`.";
constexpr const char* kReaderName =
    "The name of the group or subscription, or the client id of a lone consumer.";

struct DeliveriesRequest {
  std::optional<std::string> reader;
  std::optional<std::string> topic;
  bool partial = false;

  void describe(Table& table) {
    table.name("DeliveryFilter");
    table.field("reader", reader, "Only this group, subscription or lone consumer.");
    table.field("topic", topic, "Only this topic.");
    table.field("partial", partial,
                "Whether a list that lacks older entries is returned, instead of an error.");
  }
};

struct DeliveredRange {
  std::int64_t first = 0;
  std::int64_t last = 0;

  void describe(Table& table) {
    table.name("PositionRange");
    table.field("first", first, "The first offset, or for a subscription the first entry.");
    table.field("last", last, "The last one, which belongs to the range.");
  }
};

struct RepeatedRange : DeliveredRange {
  std::int64_t times = 0;

  void describe(Table& table) {
    DeliveredRange::describe(table);
    table.name("RepeatedRange");
    table.field("times", times, "How often each was delivered, which is at least 2.");
  }
};

struct PartitionHolder {
  deliveries::Holder holder;

  void describe(Table& table) {
    table.name("PartitionHolder");
    table.field("name", holder.name, "The client id of the member, or the name of a Pulsar consumer.");
    table.field("last_fetch_ns", holder.last_fetch_ns,
                "The virtual time since 1970 of its last fetch or Pulsar flow, or -1 if none is known.");
  }
};

struct ReaderState {
  std::string kind;
  deliveries::TrackKey key;
  std::int64_t start = -1;
  std::vector<DeliveredRange> delivered;
  std::vector<RepeatedRange> repeated;
  std::vector<DeliveredRange> skipped;
  std::vector<DeliveredRange> unacknowledged;
  std::vector<DeliveredRange> waiting;
  std::vector<PartitionHolder> holders;
  bool is_complete = true;

  void describe(Table& table) {
    table.name("ReaderState");
    table.field("kind", kind, kReaderKinds);
    table.field("reader", key.name, kReaderName);
    table.field("topic", key.topic, "The topic.");
    table.field("partition", key.partition, "The index of the partition.");
    table.field("start", start, "The offset or entry at which it began, or -1 if it has never fetched.");
    const auto ranges = [&table](std::string_view name, const std::vector<DeliveredRange>& list,
                                 std::string_view help) {
      table.field(name, list, help).in_scenarios(name, "PositionRange");
    };
    ranges("delivered", delivered, "What it has received at least once.");
    table.field("repeated", repeated, "What it has received more than once.")
        .in_scenarios("repeated", "RepeatedRange");
    ranges("skipped", skipped,
           "What was stored before its start, or what it has jumped over, and has not received.");
    ranges("unacknowledged", unacknowledged, "What it has received, but neither committed nor acknowledged.");
    ranges("waiting", waiting, "What a group or a lone consumer could fetch next.");
    table.field("holders", holders, "The members or consumers that have the partition now.")
        .in_scenarios("holder", "PartitionHolder");
    table.field("complete", is_complete,
                "It is false if old deliveries were dropped, if groups share a client id, or if the leader, "
                "the group or the subscription cannot be asked. The lists may then lack ranges.");
  }
};

struct SplitKeyState {
  std::string kind;
  deliveries::SplitKey split;
  std::optional<std::string> key{};
  std::optional<std::string> key_base64{};

  void describe(Table& table) {
    table.name("SplitKey");
    table.field("kind", kind, kReaderKinds);
    table.field("reader", split.reader, kReaderName);
    table.field("topic", split.topic, "The topic.");
    table.field("key", key, "The key, if it is UTF-8.");
    table.field("key_base64", key_base64, "Any other key, in base64.");
    table.field("consumers", split.consumers, "The client ids or Pulsar consumers that have received it.");
    table.field("partitions", split.partitions, "The partitions from which it came.");
  }
};

struct DeliveryAccount {
  std::vector<ReaderState> readers;
  std::vector<SplitKeyState> split_keys;
  std::int64_t dropped = 0;

  void describe(Table& table) {
    table.name("DeliveryAccount");
    table
        .field("readers", readers, "One entry for each reader and partition, ordered by topic and partition.")
        .in_scenarios("reader", "ReaderState");
    table
        .field("split_keys", split_keys,
               "For each reader and topic, at most one example of a key that went to several consumers or "
               "partitions.")
        .in_scenarios("split_key", "SplitKey");
    table.field(
        "dropped", dropped,
        "With `partial`, how many entries of any reader were dropped, because at most 10,000 are kept.");
  }
};

std::vector<DeliveredRange> inclusive(const deliveries::Ranges& ranges) {
  std::vector<DeliveredRange> out;
  out.reserve(ranges.size());
  for (const auto& [first, end] : ranges) out.push_back({first, end - 1});
  return out;
}

ReaderState reader_state(deliveries::Reading reading) {
  ReaderState state;
  state.kind = deliveries::name_of(reading.key.kind);
  state.key = std::move(reading.key);
  state.start = reading.start;
  state.delivered = inclusive(reading.delivered);
  for (const auto& [range, times] : reading.repeated)
    state.repeated.push_back({{range.first, range.end - 1}, times});
  state.skipped = inclusive(reading.skipped);
  state.unacknowledged = inclusive(reading.unacknowledged);
  state.waiting = inclusive(reading.waiting);
  for (deliveries::Holder& holder : reading.holders) state.holders.push_back({std::move(holder)});
  state.is_complete = reading.is_complete;
  return state;
}

Result<DeliveryAccount> get_deliveries(const Context& context, const DeliveriesRequest& request) {
  deliveries::Account account =
      deliveries::account_of(context.cluster, {request.reader.value_or(""), request.topic.value_or("")});
  if (account.readings.empty()) {
    Status named = check_topic_name(context.cluster, request.topic.value_or(""));
    named.Update(check_reader_name(context.cluster, request.reader.value_or("")));
    if (!named.ok()) return no_whole_list(named);
  }
  if (account.dropped > 0 && !request.partial)
    return Failure{
        "incomplete",
        "The list of deliveries has reached its limit, and lacks older entries. Reset the cluster earlier."};
  DeliveryAccount out;
  out.dropped = account.dropped;
  for (deliveries::Reading& reading : account.readings)
    out.readers.push_back(reader_state(std::move(reading)));
  for (const deliveries::SplitKey& split : account.split_keys) {
    SplitKeyState state{std::string(deliveries::name_of(split.kind)), split};
    if (is_utf8(split.key)) {
      state.key = split.key;
    } else {
      state.key_base64 = absl::Base64Escape(split.key);
    }
    out.split_keys.push_back(std::move(state));
  }
  return out;
}

}  // namespace

Command deliveries_query() {
  return query<&get_deliveries>(
             "deliveries",
             "Says what each group, consumer and subscription has received of each partition "
             "since the last reset.")
      .with(Trait::needs_leaders)
      .route("GET", "/v1/deliveries")
      .example(R"({"reader":"totals"})");
}

}  // namespace wt::cluster::commands
