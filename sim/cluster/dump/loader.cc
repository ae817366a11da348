#include "sim/cluster/dump/loader.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/broker/events.h"
#include "sim/broker/settings.h"
#include "sim/cluster/dump/log_loading.h"
#include "sim/cluster/dump/metadata.h"
#include "sim/cluster/dump/pulsar_lines.h"
#include "sim/cluster/dump/registry_lines.h"
#include "sim/cluster/dump/restart.h"
#include "sim/cluster/dump/seeds.h"
#include "sim/cluster/dump/steps.h"
#include "sim/cluster/replication.h"
#include "sim/controller/events.h"
#include "sim/controller/names.h"
#include "sim/kafka/groups/offsets.h"
#include "sim/kafka/groups/options.h"
#include "sim/kernel/warnings.h"
#include "sim/registry/subjects.h"

namespace wt::cluster::dump {
namespace {

using OffsetLines = std::span<const Numbered<CommittedOffsetLine>>;

// More partitions at once could look like a livelock to the kernel.
constexpr std::size_t kLogsAtOnce = 256;
// Even with the longest metadata that brokers take by default, so many commits fit into one batch.
constexpr std::size_t kOffsetsAtOnce = 200;
constexpr kafka::CommitForm kAdministratorsCommit{9};

kafka::OffsetCommitRequest commit_request(const controller::MetadataImage& image, OffsetLines lines) {
  kafka::OffsetCommitRequest request;
  request.group_id = lines.front().line.group;
  for (const auto& [number, line] : lines) {
    auto& topic = request.topics.emplace_back();
    topic.name = line.topic;
    if (const controller::TopicState* const state = image.topic(line.topic)) topic.topic_id = state->topic_id;
    topic.partitions.push_back({line.partition, line.offset, -1, line.metadata.value_or("")});
  }
  return request;
}

// Adds the records of the commit, unless the group refuses it.
Status plan_commit(kafka::GroupShard& shard, const kafka::OffsetCommitRequest& request, OffsetLines lines,
                   std::vector<kafka::GroupRecord>& records) {
  kafka::OffsetCommitResponse response;
  const ErrorCode code = kafka::commit_offsets(shard, request, kAdministratorsCommit, response, records);
  if (code == ErrorCode::kUnknownMemberId)
    return refuse_line(lines.front().number, "The group has members. Close its consumers before the load.");
  if (code != ErrorCode::kNone)
    return refuse_line(lines.front().number,
                       "The group takes no offsets: " + std::string(error_name(code)) + ".");
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (response.topics[i].partitions.front().error_code != ErrorCode::kNone)
      return refuse_line(lines[i].number, "The field 'metadata' is longer than offset.metadata.max.bytes.");
  }
  return ok_status();
}

Task<Status> commit_lines(kafka::GroupCoordinator& coordinator, controller::ImagePtr image,
                          OffsetLines lines) {
  const kafka::OffsetCommitRequest request = commit_request(*image, lines);
  kafka::GroupCall call;
  call.group = request.group_id;
  call.records_of = kafka::RecordsOf::caller;
  Status planned;
  const kafka::GroupOperation operation = [&](kafka::GroupShard& shard, kafka::Ticket ticket,
                                              kafka::Outcome& outcome) {
    planned = plan_commit(shard, request, lines, outcome.records);
    outcome.answer(ticket, kafka::OffsetCommitResponse());
  };
  const kafka::GroupAnswer answer = co_await coordinator.run(call, operation);
  if (answer.ok()) co_return planned;
  co_return refuse_line(lines.front().number,
                        "The offsets cannot be committed now: " + std::string(error_name(answer.code)) + ".",
                        StatusCode::kUnavailable);
}

// The steps point back to it without owning it, whereas its tasks own it.
class Loader : public std::enable_shared_from_this<Loader> {
 public:
  Loader(Cluster& cluster, Contents contents, const LoadOptions& options)
      : cluster_(cluster), contents_(std::move(contents)), options_(options), steps_(cluster) {}

  void run(std::function<void(const StatusOr<LoadCounts>&)> done) {
    steps_.add("a running controller and broker", [this] { return check(); });
    const std::shared_ptr<Loader> self = shared_from_this();
    Steps::run(std::shared_ptr<Steps>(self, &steps_), [self, done = std::move(done)](const Status& status) {
      if (status.ok()) return done(self->counts_);
      const char* const effect =
          self->has_begun_ ? " A part of the data may have been loaded." : " Nothing was loaded.";
      const std::string_view message = message_of(status);
      const StatusCode code = self->has_begun_ && self->restarts() ? StatusCode::kAborted : status.code();
      done(make_status(code, std::string(message) + (message.ends_with('.') ? "" : ".") + effect));
    });
  }

 private:
  bool restarts() const { return contents_.restart != Restart::none; }

  broker::Broker* any_broker() const {
    for (const std::int32_t id : cluster_.image()->active_brokers()) {
      if (cluster_.status(id) == BrokerStatus::running) return cluster_.broker(id);
    }
    return nullptr;
  }

  // Returns -1 while no broker serves the group.
  std::int32_t coordinator_of(const std::string& group) const {
    for (const std::int32_t id : cluster_.broker_ids()) {
      if (cluster_.status(id) != BrokerStatus::running) continue;
      ErrorCode code = ErrorCode::kNone;
      const auto shard = cluster_.group_coordinator(id)->shard_of(group, code);
      if (shard != nullptr && shard->state() == kafka::GroupShard::State::ready) return id;
    }
    return -1;
  }

  bool check() {
    if (cluster_.controller() == nullptr || !cluster_.controller()->active() || any_broker() == nullptr)
      return false;
    const Status status = make_plans();
    steps_.fail(status);
    if (status.ok()) add_steps();
    return true;
  }

  Status make_plans() {
    if (contents_.pulsar_line && !cluster_.options().pulsar) {
      return refuse_line(*contents_.pulsar_line,
                         cluster_.options().replicated
                             ? "This line needs Pulsar, which the replicated log lacks."
                             : "This line needs Pulsar, which is off in this cluster.");
    }
    if (Status possible = restarts() ? check_restart(cluster_, contents_) : ok_status(); !possible.ok())
      return possible;
    StatusOr<MetadataPlan> metadata = plan_metadata(cluster_, contents_, options_.replaces);
    if (!metadata.ok()) return metadata.status();
    metadata_ = *std::move(metadata);
    registry::Subjects subjects;
    StatusOr<std::vector<registry::Change>> registry = plan_registry(cluster_, contents_, subjects);
    if (!registry.ok()) return registry.status();
    registry_ = *std::move(registry);
    StatusOr<std::vector<PulsarSchemas>> schemas =
        plan_pulsar_schemas(cluster_, contents_, metadata_.created);
    if (!schemas.ok()) return schemas.status();
    pulsar_schemas_ = *std::move(schemas);

    Status status = place_waiting_records(cluster_, *metadata_.image, subjects, contents_);
    for (const auto& [name, log] : contents_.logs) {
      status.Update(check_log(cluster_, name, log, metadata_.created.contains(name.first)));
      counts_.records += log.record_count();
      counts_.subscriptions += std::ssize(log.subscriptions());
    }
    for (const auto& [group, lines] : contents_.offsets_by_group) {
      counts_.committed_offsets += std::ssize(lines);
      for (const auto& [number, line] : lines) {
        if (metadata_.image->partition(line.topic, line.partition) == nullptr)
          status.Update(refuse_line(number, "Neither the file nor the cluster has this partition."));
      }
    }
    counts_.topics = std::ssize(metadata_.topics);
    counts_.acls = std::ssize(contents_.acls);
    counts_.schemas = std::ssize(contents_.schemas);
    for (const auto& [topic, lines] : contents_.pulsar_schemas) counts_.schemas += std::ssize(lines);
    if (status.ok() && options_.shifts_timestamps) status = shift_timestamps();
    if (status.ok()) status = warn_of_contents(cluster_, subjects, contents_);
    return status.ok() ? warn_of_retention() : status;
  }

  Status shift_timestamps() {
    std::optional<StagedLog::Times> all;
    for (const auto& [name, log] : contents_.logs) {
      if (!log.times()) continue;
      const StagedLog::Times known = all.value_or(*log.times());
      all = StagedLog::Times{std::min(known.oldest_ms, log.times()->oldest_ms),
                             std::max(known.newest_ms, log.times()->newest_ms)};
    }
    if (!all) return ok_status();
    counts_.shifted_ms = to_ms(cluster_.kernel().now()) - all->newest_ms;
    if (all->oldest_ms + counts_.shifted_ms < 0) {
      return make_status(StatusCode::kInvalidArgument,
                         "The timestamps cannot be shifted, because the oldest would lie before 1970.");
    }
    for (auto& [name, log] : contents_.logs) log.shift_timestamps(counts_.shifted_ms);
    return ok_status();
  }

  Status warn_of_retention() {
    const std::int64_t now_ms = to_ms(cluster_.kernel().now());
    std::set<std::string> too_old;
    std::set<std::string> too_large;
    for (const auto& [name, log] : contents_.logs) {
      broker::SegmentLimits limits =
          broker::partition_settings(*metadata_.image, *metadata_.image->topic(name.first),
                                     controller::kNoBroker)
              .segments;
      broker::limit_kept(cluster_.options().kept_bytes, limits);
      if (!limits.deletable) continue;
      // Any other load counts retention from now.
      if (contents_.restart == Restart::whole && limits.retention_ms >= 0 && log.times() &&
          now_ms - log.times()->oldest_ms > limits.retention_ms)
        too_old.insert(name.first);
      if (limits.retention_bytes >= 0 && log.size_bytes() > limits.retention_bytes)
        too_large.insert(name.first);
    }
    const auto warn_about = [this](const char* name, const std::set<std::string>& topics,
                                   const char* reason) {
      if (topics.empty()) return ok_status();
      const std::string others =
          topics.size() > 1 ? absl::StrCat(" and of ", topics.size() - 1, " more") : "";
      const std::string sentence = absl::StrCat("Retention can delete loaded records of the topic '",
                                                *topics.begin(), "'", others, ", because ", reason);
      return warn_or_refuse(cluster_.kernel(), restarts() ? WarningKind::restart : WarningKind::partial_load,
                            name, sentence);
    };
    Status status =
        warn_about("load.retention.ms", too_old, "they are older than retention.ms. Set that to -1.");
    status.Update(
        warn_about("load.retention.bytes", too_large, "they exceed retention.bytes or --keep-bytes."));
    return status;
  }

  void add_steps() {
    // Even the check of a commit may create a topic, which must not get an id of the earlier run.
    if (restarts()) begin_restart(cluster_, any_broker()->id(), contents_, *metadata_.image);
    for_each_commit([this](OffsetLines lines) { return check_commit(lines); });
    steps_.add({}, [this] { return has_begun_ = true; });
    for (const MetadataChange& change : metadata_.changes)
      steps_.add("the controller", [this, &change] { return start_change(change); });
    steps_.add({}, [this] {
      known_offset_ = cluster_.image()->end_offset();
      for (const registry::Change& change : registry_) report_loaded(change);
      apply_to_registry(cluster_, registry_);
      for (const PulsarSchemas& schemas : pulsar_schemas_) {
        observe(cluster_.kernel(), {Intervention::Kind::change_schemas, schemas.topic});
        store_pulsar_schemas(cluster_, schemas);
      }
      return true;
    });
    for (auto first = contents_.logs.begin(); first != contents_.logs.end();) {
      auto end = first;
      for (std::size_t count = 0; count < kLogsAtOnce && end != contents_.logs.end(); ++count) ++end;
      steps_.add("the leaders of the loaded partitions",
                 [this, first, end] { return start_logs(first, end); });
      first = end;
    }
    for_each_commit([this](OffsetLines lines) { return start_commit(lines); });
    if (cluster_.replication() != nullptr) steps_.add({}, [this] { return flush_logs(); });
    if (!restarts()) return;
    steps_.add({}, [this] { return mark_restored_logs(); });
    last_change_ = end_of_restart(contents_);
    steps_.add("the controller", [this] { return start_change(last_change_); });
    steps_.add("the leaders of the loaded partitions", [this] { return cluster_.settled(); });
  }

  void report_loaded(const registry::Change& change) {
    if (const auto* const version = std::get_if<registry::VersionChange>(&change))
      observe(cluster_.kernel(), {.kind = Intervention::Kind::load_registry, .name = version->subject});
    if (std::holds_alternative<registry::ConfigChange>(change) ||
        std::holds_alternative<registry::ModeChange>(change))
      observe(cluster_.kernel(), {Intervention::Kind::load_registry});
  }

  // Clients that have stayed up may repeat what these logs end with.
  bool mark_restored_logs() {
    Kernel& kernel = cluster_.kernel();
    for (const auto& [name, log] : contents_.logs) {
      const auto partition = open_partition(cluster_, name.first, name.second);
      if (partition == nullptr || controller::is_internal_topic(name.first)) continue;
      for (const std::int32_t id : cluster_.broker_ids()) {
        const broker::Broker* const broker = cluster_.broker(id);
        if (const auto replica =
                broker == nullptr ? nullptr : broker->find(name.first, name.second).partition)
          replica->set_snapshot({.end = partition->log_end_offset()});
      }
      const std::uint64_t topic = hash_text(name.first);
      kernel.record(0, "load.restored"_label, topic, static_cast<std::uint64_t>(name.second),
                    static_cast<std::uint64_t>(partition->log_end_offset()));
      observe(kernel, events::LogRestored{*partition});
    }
    return true;
  }

  // Loaded data stands for what was there before the test, so a power failure must not take it.
  bool flush_logs() {
    const controller::ImagePtr image = cluster_.image();
    for (const std::int32_t id : cluster_.broker_ids()) {
      for (const auto& [key, log] : cluster_.replication()->disk(id).logs) {
        const auto& [topic_id, index] = key;
        const controller::TopicState* const topic = image->topic(topic_id);
        if (topic == nullptr) continue;
        const bool has_commits = topic->name == kafka::kOffsetsTopic && !contents_.offsets_by_group.empty();
        if (has_commits || contents_.logs.contains({topic->name, index})) log->flush();
      }
    }
    return true;
  }

  void for_each_commit(const std::function<bool(OffsetLines)>& attempt) {
    for (const auto& [group, all] : contents_.offsets_by_group) {
      for (std::size_t first = 0; first < all.size(); first += kOffsetsAtOnce) {
        const OffsetLines lines =
            OffsetLines(all).subspan(first, std::min(kOffsetsAtOnce, all.size() - first));
        steps_.add("the group coordinators", [attempt, lines] { return attempt(lines); });
      }
    }
  }

  bool check_commit(OffsetLines lines) {
    const std::string& group = lines.front().line.group;
    const std::int32_t id = coordinator_of(group);
    if (id < 0) {
      if (const broker::Broker* const broker = any_broker())
        cluster_.group_coordinator(broker->id())->create_topic();
      return false;
    }
    ErrorCode code = ErrorCode::kNone;
    std::vector<kafka::GroupRecord> unused;
    steps_.fail(plan_commit(*cluster_.group_coordinator(id)->shard_of(group, code),
                            commit_request(*metadata_.image, lines), lines, unused));
    return true;
  }

  bool start_change(const MetadataChange& change) {
    broker::Broker* const broker = any_broker();
    if (broker == nullptr) return false;
    if (const auto* const deletion = std::get_if<controller::DeleteTopics>(&change.request))
      observe(cluster_.kernel(), events::TopicDeletion{*deletion});
    steps_.start(broker->process(),
                 [self = shared_from_this(), broker, &change] { return send_change(*broker, change); });
    return true;
  }

  // A leader must know the configs that the load has set, or it would apply the former ones.
  bool start_logs(std::map<PartitionName, StagedLog>::iterator first,
                  std::map<PartitionName, StagedLog>::iterator end) {
    std::vector<broker::Broker*> leaders;
    for (auto log = first; log != end; ++log) {
      const auto partition = open_partition(cluster_, log->first.first, log->first.second);
      if (partition == nullptr) return false;
      leaders.push_back(cluster_.broker(partition->identity().broker));
      if (leaders.back()->image().end_offset() < known_offset_) return false;
    }
    auto leader = leaders.begin();
    for (auto log = first; log != end; ++log, ++leader) {
      steps_.start((*leader)->process(), [self = shared_from_this(), log] {
        return load_log(self->cluster_, log->first, log->second);
      });
    }
    return true;
  }

  bool start_commit(OffsetLines lines) {
    const std::int32_t id = coordinator_of(lines.front().line.group);
    if (id < 0 || cluster_.broker(id)->image().end_offset() < known_offset_) return false;
    for (const auto& [number, line] : lines)
      observe(cluster_.kernel(),
              {Intervention::Kind::set_offset, line.topic, line.partition, line.offset, line.group});
    steps_.start(cluster_.broker(id)->process(), [self = shared_from_this(), id, lines] {
      return commit_lines(*self->cluster_.group_coordinator(id), self->cluster_.image(), lines);
    });
    return true;
  }

  Cluster& cluster_;
  Contents contents_;
  LoadOptions options_;
  Steps steps_;
  MetadataPlan metadata_;
  MetadataChange last_change_;
  std::vector<registry::Change> registry_;
  std::vector<PulsarSchemas> pulsar_schemas_;
  controller::MetadataOffset known_offset_ = 0;
  bool has_begun_ = false;
  LoadCounts counts_;
};

}  // namespace

void load(Cluster& cluster, Contents contents, const LoadOptions& options,
          std::function<void(const StatusOr<LoadCounts>&)> done) {
  std::make_shared<Loader>(cluster, std::move(contents), options)->run(std::move(done));
}

}  // namespace wt::cluster::dump
