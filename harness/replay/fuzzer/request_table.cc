// The requests of a random scenario that no producer or consumer sends by itself.
#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "harness/replay/fuzzer/draft.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::array;
using cluster::json::object;

enum class Addressee : std::uint8_t { any, leader, group, transaction };

struct KafkaRequestRow {
  std::uint64_t weight;
  Needs needs;
  const char* api;
  std::int64_t first_version;
  std::int64_t last_version;
  Addressee to;
  const char* body;
  const char* group = nullptr;  // Without it, that of some client is meant.
};

// A group with members must keep its offsets, so "ledger" and "idle", which have none, get the requests that
// change them.
constexpr auto kKafkaRequestRows = std::to_array<KafkaRequestRow>({
    {24, Needs::nothing, "ListOffsets", 2, 10, Addressee::leader,
     R"({"replicaId":-1,"isolationLevel":$I,"topics":[{"name":"$T","partitions":[)"
     R"({"partitionIndex":$P,"timestamp":$W}]}]})"},
    {12, Needs::nothing, "ListOffsets", 7, 10, Addressee::leader,
     R"({"replicaId":-1,"isolationLevel":$I,"topics":[{"name":"$T","partitions":[)"
     R"({"partitionIndex":$P,"timestamp":$S}]}]})"},
    {6, Needs::nothing, "OffsetForLeaderEpoch", 3, 4, Addressee::leader,
     R"({"replicaId":-1,"topics":[{"topic":"$T","partitions":[{"partition":$P,"leaderEpoch":$N}]}]})"},
    {5, Needs::nothing, "Fetch", 4, 12, Addressee::leader,
     R"({"isolationLevel":$I,"topics":[{"topic":"$T","partitions":[)"
     R"({"partition":$P,"fetchOffset":$N,"partitionMaxBytes":200}]}]})"},
    {4, Needs::nothing, "DescribeProducers", 0, 0, Addressee::leader,
     R"({"topics":[{"name":"$T","partitionIndexes":[$P]}]})"},
    {1, Needs::nothing, "DescribeTopicPartitions", 0, 0, Addressee::any, R"({"topics":[{"name":"$T"}]})"},
    {1, Needs::nothing, "DescribeLogDirs", 1, 4, Addressee::any, R"({"topics":null})"},
    {2, Needs::nothing, "DescribeTransactions", 0, 0, Addressee::transaction,
     R"({"transactionalIds":["$X"]})"},
    {1, Needs::nothing, "ListTransactions", 0, 1, Addressee::any, "{}"},
    {1, Needs::nothing, "ListGroups", 0, 5, Addressee::any, "{}"},
    {1, Needs::nothing, "ListGroups", 5, 5, Addressee::group,
     R"({"statesFilter":["Stable"],"typesFilter":["classic","share"]})"},
    {1, Needs::nothing, "DescribeGroups", 0, 6, Addressee::group, R"({"groups":["$G"]})"},
    {2, Needs::nothing, "ConsumerGroupDescribe", 0, 1, Addressee::group, R"({"groupIds":["$G"]})"},
    {1, Needs::nothing, "StreamsGroupDescribe", 0, 0, Addressee::group, R"({"groupIds":["$G"]})"},
    {1, Needs::nothing, "ShareGroupDescribe", 1, 1, Addressee::group, R"({"groupIds":["$G"]})"},
    {1, Needs::nothing, "DescribeShareGroupOffsets", 0, 1, Addressee::group,
     R"({"groups":[{"groupId":"$G","topics":null}]})"},
    {2, Needs::nothing, "DescribeShareGroupOffsets", 0, 1, Addressee::group,
     R"({"groups":[{"groupId":"$G","topics":null}]})", "idle"},
    {1, Needs::nothing, "OffsetDelete", 0, 0, Addressee::group,
     R"({"groupId":"$G","topics":[{"name":"$T","partitions":[{"partitionIndex":$P}]}]})", "ledger"},
    {1, Needs::nothing, "DeleteGroups", 0, 2, Addressee::group, R"({"groupsNames":["$G"]})", "ledger"},
    {2, Needs::nothing, "AlterShareGroupOffsets", 0, 0, Addressee::group,
     R"({"groupId":"$G","topics":[{"topicName":"$T","partitions":[)"
     R"({"partitionIndex":$P,"startOffset":$N}]}]})",
     "idle"},
    {1, Needs::nothing, "DeleteShareGroupOffsets", 0, 0, Addressee::group,
     R"({"groupId":"$G","topics":[{"topicName":"$T"}]})", "idle"},
});

struct RegistryRequestRow {
  std::uint64_t weight;
  const char* method;
  const char* path;
  Needs needs = Needs::nothing;
};

constexpr auto kRegistryRequestRows = std::to_array<RegistryRequestRow>({
    {12, "POST", "/subjects/$S/versions"},
    {2, "POST", "/subjects/$S"},
    {2, "POST", "/compatibility/subjects/$S/versions"},
    {3, "GET", "/subjects/$S/versions/latest"},
    {2, "GET", "/subjects/$S/versions/$N"},
    {2, "GET", "/schemas/ids/$N"},
    {2, "DELETE", "/subjects/$S/versions/$N"},
    {3, "PUT", "/config/$S"},
});

// Returns the group or the transactional id of some client.
std::string drawn_key(Draft& draft, std::string DrawnClient::*key) {
  std::vector<std::string> keys;
  for (const DrawnClient& client : draft.clients) {
    if (!(client.*key).empty()) keys.push_back(client.*key);
  }
  return keys.empty() ? "ledger" : draft.any(keys);
}

}  // namespace

object draw_kafka_request(Draft& draft) {
  const KafkaRequestRow& row = draft.row_of(kKafkaRequestRows);
  const auto [topic, partition] = draft.place();
  const std::string group = row.group != nullptr ? row.group : drawn_key(draft, &DrawnClient::group);
  const std::string transaction = drawn_key(draft, &DrawnClient::transactional_id);
  object call{{"do", "request"},
              {"api", row.api},
              {"version", draft.between(row.first_version, row.last_version)},
              {"wait_ms", 1'000}};
  call["body"] = absl::StrReplaceAll(row.body, {{"$T", topic},
                                                {"$P", absl::StrCat(partition)},
                                                {"$G", group},
                                                {"$X", transaction},
                                                {"$I", draft.word_of("0 1 1")},
                                                {"$S", draft.word_of("-1 -1 -2 -3")},
                                                {"$N", draft.word_of("0 0 1 1 2 3 5")},
                                                {"$W", absl::StrCat(draft.timestamp_ms())}});
  if (row.to == Addressee::group) call["group"] = group;
  if (row.to == Addressee::transaction) call["transaction"] = transaction;
  if (row.to != Addressee::leader) return call;
  call["topic"] = topic;
  call["partition"] = partition;
  return call;
}

object draw_registry_request(Draft& draft) {
  const RegistryRequestRow& row = draft.row_of(kRegistryRequestRows);
  object call{{"do", "registry_request"}, {"method", row.method}, {"timeout_ms", 300}};
  call["path"] = absl::StrReplaceAll(
      row.path, {{"$S", draft.word_of("orders orders orders bills")}, {"$N", draft.word_of("1 1 2 2 3 4")}});
  object body;
  if (call.at("method") == "POST") body["schema"] = draw_avro_schema(draft);
  if (call.at("method") == "PUT")
    body["compatibility"] =
        draft.word_of("NONE BACKWARD FORWARD FULL BACKWARD_TRANSITIVE FORWARD_TRANSITIVE FULL_TRANSITIVE");
  if (!body.empty()) call["body"] = cluster::json::serialize(body);
  return call;
}

// The schemas are few and alike, so that they recur, and so that each compatibility level accepts other ones.
std::string draw_avro_schema(Draft& draft) {
  array fields;
  for (const auto& [name, types] :
       {std::pair("id", "int int int long"), std::pair("note", "string string bytes int")}) {
    if (draft.one_in(3)) continue;
    const std::string type = draft.word_of(types);
    object field{{"name", name}, {"type", type}};
    if (!draft.one_in(3))
      field["default"] = cluster::json::parse(type == "int" || type == "long" ? "0" : R"("")");
    fields.emplace_back(std::move(field));
  }
  if (draft.one_in(5))
    fields.emplace_back(
        cluster::json::parse(draft.word_of(R"({"name":"paid","type":"boolean","default":false} )"
                                           R"({"name":"paid","type":["null","boolean"],"default":null} )"
                                           R"({"name":"paid","type":["null","int"]})")));
  return cluster::json::serialize(
      object{{"type", "record"}, {"name", "Order"}, {"namespace", "shop"}, {"fields", std::move(fields)}});
}

}  // namespace wt::harness::fuzzer
