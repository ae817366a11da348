#include "harness/replay/convert/survivors.h"

#include <utility>

#include "sim/cluster/transactions.h"
#include "sim/formats/schema/schema_text.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::harness::convert {

json::object raw_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body) {
  return {{"do", "request"},
          {"api", kafka::find_api(seen.api_key)->name},
          {"version", seen.api_version},
          {"broker", seen.broker},
          {"body", schema::to_text(body.table(), body.object(), seen.api_version)}};
}

void Survivors::look_at_cluster() {
  cluster::Cluster& cluster = draft_.cluster();
  for (const std::string& id : cluster::transactional_ids(cluster)) {
    const auto transaction = cluster::find_transaction(cluster, id);
    if (transaction && transaction->state == "Ongoing") open_transactions_.insert(id);
  }
  for (const std::string& id : cluster.groups()) {
    const cluster::GroupView group = cluster.group(id).value_or(cluster::GroupView());
    for (const kafka::MemberView& one : group.members) members_[id].insert(one.member_id);
  }
}

bool Survivors::take_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body) {
  if (draft_.has_restarted() && !std::exchange(has_looked_, true)) look_at_cluster();
  requests_.erase(seen.connection);
  if (body.get<kafka::InitProducerIdRequest>() != nullptr) open_transactions_.erase(seen.transactional_id);
  if (!open_transactions_.contains(seen.transactional_id)) return false;
  // A transaction that has timed out leaves its producer an error, which is converted like any other.
  const auto transaction = cluster::find_transaction(draft_.cluster(), seen.transactional_id);
  if (transaction && transaction->state != "Ongoing") {
    open_transactions_.erase(seen.transactional_id);
    return false;
  }
  json::object call = raw_request(seen, body);
  if (const auto* const commit = body.get<kafka::TxnOffsetCommitRequest>()) {
    // The scenario has other members.
    kafka::TxnOffsetCommitRequest memberless = *commit;
    memberless.generation_id_or_member_epoch = -1;
    memberless.member_id.clear();
    memberless.group_instance_id.reset();
    call["body"] = schema::to_text(body.table(), &memberless, seen.api_version);
    call["group"] = seen.group;
    call.erase("broker");
  } else if (body.get<kafka::ProduceRequest>() == nullptr && body.get<kafka::EndTxnRequest>() == nullptr &&
             body.get<kafka::AddPartitionsToTxnRequest>() == nullptr &&
             body.get<kafka::AddOffsetsToTxnRequest>() == nullptr) {
    return false;
  }
  requests_[seen.connection] = {seen.transactional_id, std::move(call)};
  return true;
}

void Survivors::on_result(const events::KafkaResult& event) {
  const schema::AnyMessage& body = event.reply.body;
  const auto request = requests_.extract(event.request.connection.id);
  if (!request || kafka::first_error(body.table(), body.object()) != kafka::ErrorCode::kNone) return;
  if (!sender_) sender_ = draft_.add_client({std::string(event.request.client_id), "kafka_admin"});
  draft_.add({.client = sender_, .call = request.mapped().second});
  if (body.get<kafka::EndTxnResponse>() != nullptr) open_transactions_.erase(request.mapped().first);
}

void Survivors::see_member(const std::string& group, const std::string& member_id) {
  const auto restored = members_.find(group);
  if (restored == members_.end() || !restored->second.contains(member_id)) return;
  const cluster::GroupView present = draft_.cluster().group(group).value_or(cluster::GroupView());
  for (const kafka::MemberView& one : present.members) {
    if (restored->second.contains(one.member_id))
      draft_.add({.call = {{"do", "expire_member"}, {"group", group}, {"member", one.member_id}},
                  .is_inferred = true});
  }
  members_.erase(restored);
}

}  // namespace wt::harness::convert
