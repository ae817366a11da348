// State that the Kafka front end of one broker keeps: profile, fetch sessions, refusals.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kafka/handlers/fetch_session.h"
#include "sim/kafka/profiles/release_profile.h"
#include "sim/kafka/security/sasl_session.h"
#include "sim/kafka/server/controls.h"
#include "sim/kafka/server/loggers.h"
#include "sim/kafka/server/telemetry_hub.h"
#include "sim/kernel/process.h"
#include "sim/network/byte_stream.h"

namespace wt::kafka {

struct ListenerSettings {
  std::string name = "PLAINTEXT";
  std::string protocol = "PLAINTEXT";
  std::optional<SaslSettings> sasl;
};

struct AuthorizerSettings {
  std::set<std::string, std::less<>> super_users;
  bool allow_without_acls = false;  // allow.everyone.if.no.acl.found
};

// A rate is measured over this many samples of this length.
struct QuotaWindows {
  std::int64_t count = 0;
  std::int64_t length_ms = 0;
};

// The cluster sets the members that are broker configs.
struct ServiceOptions {
  std::int32_t node_id = -1;
  const ReleaseProfile* profile = &default_profile();
  // Tell clients only of APIs that have a handler, instead of the profile's whole list.
  bool advertise_only_implemented = false;
  // Somebody takes the metrics of clients, and so clients are asked for them.
  bool telemetry_receiver = false;
  std::size_t fetch_max_bytes = 0;  // fetch.max.bytes of the broker
  FetchSessionOptions fetch_sessions;
  bool auto_create_topics = false;              // auto.create.topics.enable
  std::int32_t num_partitions = 0;              // of topics created without a count
  std::int16_t default_replication_factor = 0;  // -1: min(3, brokers)
  Controls* controls = nullptr;                 // of the cluster; outlives the broker
  std::vector<ListenerSettings> listeners = {ListenerSettings()};
  std::optional<AuthorizerSettings> authorizer;  // nothing: there are no ACLs
  QuotaWindows byte_quota_windows;
  QuotaWindows mutation_quota_windows;
};

class GroupCoordinator;
class ShareLeader;
class TransactionCoordinator;

class KafkaService : public ProcessPart {
 public:
  KafkaService(Process& process, const ServiceOptions& options)
      : process_(process), options_(options), fetch_sessions_(options.fetch_sessions) {}

  const ServiceOptions& options() const noexcept { return options_; }
  const ReleaseProfile& profile() const noexcept { return *options_.profile; }
  // What ApiVersions lists.
  ApiKeySet advertised_keys() const;
  Controls* controls() const noexcept { return options_.controls; }
  // Whether requests of that API and version are taken.
  bool takes(std::int16_t key, Version version) const;
  FetchSessions& fetch_sessions() noexcept { return fetch_sessions_; }
  TelemetryHub& telemetry() noexcept { return telemetry_; }
  const TelemetryHub& telemetry() const noexcept { return telemetry_; }
  Loggers& loggers() noexcept { return loggers_; }
  // Given once, before the first request.
  void set_groups(GroupCoordinator& groups) noexcept { groups_ = &groups; }
  GroupCoordinator& groups() noexcept { return *groups_; }
  void set_transactions(TransactionCoordinator& transactions) noexcept { transactions_ = &transactions; }
  TransactionCoordinator& transactions() noexcept { return *transactions_; }

  void set_shares(ShareLeader& shares) noexcept { shares_ = &shares; }
  ShareLeader& shares() noexcept { return *shares_; }

  void log_refusal(std::string_view why, ConnectionId connection, std::int64_t detail);
  // The latest ones of the whole cluster, oldest first.
  const std::deque<RefusedRequest>& refusals() const noexcept { return options_.controls->refusals.latest; }

  // Topics that are being created because somebody asked for them. False when this one is, or too many are.
  bool begin_creation(const std::string& topic);
  void end_creation(const std::string& topic) { in_creation_.erase(topic); }

 private:
  Process& process_;
  ServiceOptions options_;
  FetchSessions fetch_sessions_;
  TelemetryHub telemetry_;
  Loggers loggers_;
  GroupCoordinator* groups_ = nullptr;
  TransactionCoordinator* transactions_ = nullptr;
  ShareLeader* shares_ = nullptr;
  std::set<std::string> in_creation_;
};

}  // namespace wt::kafka
