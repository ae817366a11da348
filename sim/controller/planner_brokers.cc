// Brokers: registration, heartbeats, fencing.
#include "sim/controller/configs.h"
#include "sim/controller/elections.h"
#include "sim/controller/plans.h"

namespace wt::controller {
namespace {

bool same_registration(const BrokerState& broker, const RegisterBroker& request) {
  return broker.incarnation == request.incarnation && *broker.endpoints == *request.endpoints &&
         broker.rack == request.rack && *broker.features == *request.features &&
         *broker.profile == *request.profile;
}

Error stale_epoch(BrokerId broker, std::int64_t broker_epoch) {
  return Error(ErrorCode::kStaleBrokerEpoch, "Broker " + std::to_string(broker) +
                                                 " is not registered with broker epoch " +
                                                 std::to_string(broker_epoch));
}

bool knows_epoch(const Planner& planner, BrokerId broker, std::int64_t broker_epoch) {
  const BrokerState* state = planner.image().broker(broker);
  return state != nullptr && state->broker_epoch == broker_epoch;
}

bool leads_anything(const Planner& planner, BrokerId broker) {
  bool leads = false;
  planner.image().for_each_topic([&](const TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number)
      leads = leads || topic.partition(number)->leader == broker;
  });
  return leads;
}

void unfence(Planner& planner, const BrokerState& broker) {
  const BrokerId id = broker.broker;  // what is emitted may change the image that it is part of
  planner.emit(UnfenceBrokerRecord{id, broker.broker_epoch});
  if (planner.options().replicated) {
    elect_missing_leaders(planner);
  } else {
    join_isrs(planner, id);
  }
}

void start_shutdown(Planner& planner, const BrokerState& broker) {
  const BrokerId id = broker.broker;
  planner.emit(ShutdownBrokerRecord{id, broker.broker_epoch});
  leave_isrs(planner, id);
}

}  // namespace

RegisterBroker::Response plan(Planner& planner, const RegisterBroker& request, bool has_session,
                              bool declared_dead) {
  RegisterBroker::Response response;
  if (request.cluster_id != planner.options().cluster_id) {
    response.error =
        Error(ErrorCode::kInconsistentClusterId, "Expected cluster ID " + planner.options().cluster_id +
                                                     ", but got cluster ID " + request.cluster_id);
    return response;
  }
  const BrokerState* existing = planner.image().broker(request.broker);
  if (existing == nullptr && request.is_renewal) {
    response.error =
        Error(ErrorCode::kBrokerIdNotRegistered, "The broker was unregistered and must be restarted.");
    return response;
  }
  if (existing != nullptr) {
    const bool other_process = existing->incarnation != request.incarnation;
    if (has_session && other_process && !existing->shutting_down) {
      response.error =
          Error(ErrorCode::kDuplicateBrokerRegistration,
                "Another broker is registered with that broker id. If the broker was recently restarted this "
                "should self-resolve once the heartbeat manager expires the broker's session.");
      return response;
    }
    // Sent again because the answer was lost or a controller has started: the registration stands.
    if (same_registration(*existing, request) && !declared_dead) {
      response.broker_epoch = existing->broker_epoch;
      return response;
    }
    const bool may_have_lost_data = other_process && request.previous_broker_epoch != existing->broker_epoch;
    fence(planner, request.broker);
    if (planner.options().replicated && may_have_lost_data) distrust(planner, request.broker);
  } else if (planner.options().replicated) {
    // A broker that was unregistered can still be in an ELR, or be the last member of an ISR.
    distrust(planner, request.broker);
  }
  RegisterBrokerRecord record;
  record.broker = request.broker;
  record.incarnation = request.incarnation;
  record.broker_epoch = planner.image().end_offset();
  record.endpoints = request.endpoints;
  record.rack = request.rack;
  record.features = request.features;
  record.profile = request.profile;
  response.broker_epoch = record.broker_epoch;
  planner.emit(std::move(record));
  return response;
}

BrokerHeartbeat::Response plan(Planner& planner, const BrokerHeartbeat& request, bool declared_dead) {
  BrokerHeartbeat::Response response;
  if (declared_dead || !knows_epoch(planner, request.broker, request.broker_epoch)) {
    response.error = stale_epoch(request.broker, request.broker_epoch);
    return response;
  }
  const BrokerState& broker = *planner.image().broker(request.broker);
  response.is_caught_up = request.metadata_offset > broker.broker_epoch;
  if (request.want_shut_down) {
    if (broker.active()) start_shutdown(planner, broker);
    response.should_shut_down = !leads_anything(planner, request.broker);
  } else if (request.want_fence) {
    fence(planner, request.broker);
  } else if (broker.fenced && response.is_caught_up) {
    unfence(planner, broker);
  }
  response.is_fenced = planner.image().broker(request.broker)->fenced;
  return response;
}

void fence(Planner& planner, BrokerId broker) {
  const BrokerState* state = planner.image().broker(broker);
  if (state == nullptr || state->fenced) return;
  planner.emit(FenceBrokerRecord{broker, state->broker_epoch});
  leave_isrs(planner, broker);
}

UnregisterBroker::Response plan(Planner& planner, const UnregisterBroker& request) {
  UnregisterBroker::Response response;
  const BrokerState* broker = planner.image().broker(request.broker);
  if (broker == nullptr) {
    response.error = Error(ErrorCode::kBrokerIdNotRegistered,
                           "Broker ID " + std::to_string(request.broker) + " is not currently registered");
    return response;
  }
  const std::int64_t broker_epoch = broker->broker_epoch;
  // As in Kafka, the broker leaves its ELRs, but may enter others as it leaves their ISRs.
  if (planner.options().replicated) leave_elrs(planner, request.broker);
  fence(planner, request.broker);
  planner.emit(UnregisterBrokerRecord{request.broker, broker_epoch});
  response.end_offset = planner.image().end_offset();
  return response;
}

AllocateProducerIds::Response plan(Planner& planner, const AllocateProducerIds& request) {
  AllocateProducerIds::Response response;
  if (!knows_epoch(planner, request.broker, request.broker_epoch)) {
    response.error = stale_epoch(request.broker, request.broker_epoch);
    return response;
  }
  response.first_producer_id = planner.image().next_producer_id();
  response.count = planner.options().producer_id_block;
  const std::int64_t next = response.first_producer_id + planner.options().producer_id_block;
  planner.emit(ProducerIdsRecord{request.broker, request.broker_epoch, next});
  return response;
}

void bootstrap(Planner& planner) {
  for (const auto& [name, level] : planner.options().features) planner.emit(FeatureLevelRecord{name, level});
  for (const auto& [key, value] : planner.options().broker_default_configs)
    planner.emit(ConfigRecord{ConfigResourceType::broker, "", key, value});
  for (const ConfigRecord& line : static_config_records(planner.options())) planner.emit(line);
  for (const UserScramRecord& user : planner.options().scram_users) planner.emit(user);
}

}  // namespace wt::controller
