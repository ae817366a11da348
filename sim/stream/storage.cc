#include "sim/stream/storage.h"

#include <utility>

#include "sim/faults/points.h"
#include "sim/kernel/probe.h"
#include "sim/stream/collect.h"
#include "sim/stream/profiles.h"
#include "sim/stream/records.h"
#include "sim/stream/reserving.h"
#include "sim/stream/stream.h"

namespace wt::stream {
namespace {

constexpr std::int32_t kTries = 8;

CallOptions base_options(const StorageOptions& options, NodeId to) {
  CallOptions base;
  base.from = options.node;
  base.to = to;
  base.timeout_ns = options.call_timeout_ns;
  base.broker = options.broker_id;
  return base;
}

// Stream id, binding, proof and head come into being in one write, so that of several brokers exactly one
// creates and the others find.
metadata::Operations creation(const StorageOptions& options, const OpenRequest& request, StreamId id,
                              metadata::Version counter_version) {
  const PartitionKey& key = request.key;
  Binding binding;
  binding.stream = id;
  binding.profile = request.profile.value_or(options.default_profile);
  binding.activation = options.activation;
  StreamHead head;
  head.stream = id;
  head.key = key;
  head.profile = binding.profile;
  head.lifecycle = Lifecycle::kActive;
  const std::string& cluster = options.cluster_id;
  metadata::Operations operations;
  operations.reserve(4);
  operations.push_back(metadata::Operation::put(next_stream_key(cluster),
                                                Slice::copy_of(std::to_string(id + 1)), counter_version));
  operations.push_back(
      metadata::Operation::put(binding_key(cluster, key), encode_binding(binding), metadata::kAbsent));
  operations.push_back(metadata::Operation::put(binding_proof_key(cluster, key),
                                                Slice::copy_of(std::to_string(id)), metadata::kAbsent));
  operations.push_back(
      metadata::Operation::put(StreamKeys(cluster, id).head(), encode_head(head), metadata::kAbsent));
  return operations;
}

}  // namespace

void reserve_stream(metadata::MetadataStore& store, const StorageOptions& options, const OpenRequest& request,
                    StreamId id) {
  for (const metadata::Operation& operation : creation(options, request, id, metadata::kAbsent))
    store.overwrite(operation.key, operation.value);
}

Status StreamStorage::validate(const StorageOptions& options) {
  const auto wrong = [](std::string_view sentence) {
    return make_status(StatusCode::kInvalidArgument, sentence);
  };
  if (options.cluster_id.empty()) return wrong("the cluster id is empty");
  if (options.cluster_id.find('/') != std::string::npos) return wrong("a cluster id has no slash");
  if (options.node == 0) return wrong("the broker has no node");
  if (options.metadata == 0) return wrong("there is no metadata store");
  if (options.objects == 0) return wrong("there is no object store, which every object profile needs");
  if (uses_ledgers(options.default_profile) && options.ledgers.bookies == 0)
    return wrong("a ledger profile needs a ledger service, and there is none");
  if (options.call_timeout_ns <= 0) return wrong("the timeout of calls must be positive");
  if (options.limits.session_ttl_ns <= 0) return wrong("the time to live of a session must be positive");
  if (options.limits.recovery_backoff_ns <= 0) return wrong("the back-off of a recovery must be positive");
  return ok_status();
}

StreamStorage::StreamStorage(Process& process, Calls& calls, FaultRules& rules, const StorageOptions& options)
    : process_(process), calls_(calls), rules_(rules), options_(options) {
  const Status valid = validate(options);
  WT_INVARIANT(valid.ok(), "stream.options", std::string(message_of(valid)));
}

metadata::MetadataClient StreamStorage::metadata_for(const OpenRequest& request) const {
  metadata::MetadataClient client(process_, calls_, base_options(options_, options_.metadata));
  client.set_about(request.topic, request.key.partition);
  return client;
}

objects::ObjectClient StreamStorage::objects_for(const OpenRequest& request) const {
  objects::ObjectClient client(process_, calls_, base_options(options_, options_.objects));
  client.set_about(request.topic, request.key.partition);
  return client;
}

std::shared_ptr<ledgers::LedgerClient> StreamStorage::ledgers_for(const OpenRequest& request,
                                                                  StreamId stream) const {
  CallOptions base = base_options(options_, 0);
  base.topic = request.topic;
  base.partition = request.key.partition;
  return std::make_shared<ledgers::LedgerClient>(process_, calls_, base, options_.ledgers, stream);
}

FaultRules::PointAwaiter StreamStorage::at(const FaultPoint& point, const OpenRequest& request) const {
  FaultSite here(point);
  here.broker = options_.broker_id;
  here.topic = request.topic;
  here.partition = request.key.partition;
  return rules_.at(process_, here);
}

StreamPtr StreamStorage::make_stream(const OpenRequest& request, const Found& found) const {
  StreamContext context;
  context.process = &process_;
  context.rules = &rules_;
  context.cluster_id = options_.cluster_id;
  context.broker_id = options_.broker_id;
  context.topic = request.topic;
  context.key = request.key;
  context.limits = options_.limits;
  if (uses_ledgers(found.binding.profile)) {
    context.ledgers = ledgers_for(request, found.binding.stream);
  } else {
    context.rows = options_.rows;
  }
  context.node = options_.node;
  context.metadata = options_.metadata;
  context.objects = options_.objects;
  return std::make_shared<Stream>(context, metadata_for(request), objects_for(request), found.binding,
                                  found.version);
}

Task<StatusOr<StreamStorage::Found>> StreamStorage::find_binding(const OpenRequest& request) {
  metadata::MetadataClient metadata = metadata_for(request);
  StatusOr<metadata::GetResponse> stored =
      co_await metadata.get(binding_key(options_.cluster_id, request.key));
  if (!stored.ok()) co_return stored.status();
  StatusOr<Binding> binding = decode_binding(stored->value.text());
  if (!binding.ok()) co_return binding.status();
  Found found;
  found.binding = std::move(*binding);
  found.version = stored->version;
  co_return found;
}

Task<StatusOr<StreamStorage::Found>> StreamStorage::find_or_create(const OpenRequest& request) {
  metadata::MetadataClient metadata = metadata_for(request);
  Status last = make_status(StatusCode::kUnavailable, "the binding changes too fast");
  metadata::Version proof_version = metadata::kAbsent;
  for (std::int32_t tries = 0; tries < kTries; ++tries) {
    StatusOr<Found> found = co_await find_binding(request);
    WT_PROBE(found.ok() && proof_version != metadata::kAbsent, "stream.created_between_reads");
    if (found.ok()) co_return found;
    last = found.status();
    if (last.code() == StatusCode::kDeadlineExceeded) continue;
    if (last.code() != StatusCode::kNotFound) co_return last;

    // A binding that was made and is gone must not turn into an empty stream.
    StatusOr<metadata::GetResponse> proof =
        co_await metadata.get(binding_proof_key(options_.cluster_id, request.key));
    if (proof.ok()) {
      // Another broker may have created both between the two reads, so the binding is read once more.
      const bool was_there_before = std::exchange(proof_version, proof->version) == proof->version;
      if (was_there_before)
        co_return make_status(StatusCode::kDataLoss, "the binding of the partition is lost");
      last = ok_status();
      continue;
    }
    last = proof.status();
    if (last.code() == StatusCode::kDeadlineExceeded) continue;
    if (last.code() != StatusCode::kNotFound) co_return last;
    StatusOr<metadata::GetResponse> counter = co_await metadata.get(next_stream_key(options_.cluster_id));
    if (!counter.ok()) {
      last = counter.status();
      if (last.code() == StatusCode::kDeadlineExceeded) continue;
      if (last.code() != StatusCode::kNotFound) co_return last;
    }
    metadata::Version counter_version = metadata::kAbsent;
    std::uint32_t id = 1;
    if (counter.ok()) {
      counter_version = counter->version;
      id = parse_stream_id(counter->value.text());
      WT_INVARIANT(id != 0, "stream.id.counter", "the counter of stream ids is damaged");
    }
    StatusOr<metadata::WriteResponse> created =
        co_await metadata.multi(creation(options_, request, id, counter_version));
    last = created.status();
    if (created.ok()) process_.trace("stream.created"_label, id, request.key.topic.low());
    const bool again =
        created.ok() || last.code() == StatusCode::kAborted || last.code() == StatusCode::kDeadlineExceeded;
    if (!again) co_return last;
  }
  // The last attempt may have made it, but nobody has read it yet.
  if (last.ok()) last = make_status(StatusCode::kUnavailable, "the binding is new; look again");
  co_return last;
}

Task<StatusOr<StreamPtr>> StreamStorage::open(const OpenRequest& request) {
  StatusOr<Found> found = co_await find_or_create(request);
  if (!found.ok()) co_return found.status();
  if (uses_ledgers(found->binding.profile) && options_.ledgers.bookies == 0)
    co_return make_status(StatusCode::kUnimplemented, "a ledger profile needs a ledger service");
  if (request.profile && *request.profile != found->binding.profile)
    co_return make_status(StatusCode::kDataLoss, "the binding has another storage profile than the topic");
  const StreamId id = found->binding.stream;
  process_.trace("open.binding.resolved"_label, id);
  co_await at("open.binding.resolved"_point, request);
  StreamPtr stream = make_stream(request, *found);
  Status step = co_await stream->acquire(request.authority);
  if (!step.ok()) co_return step;
  process_.trace("open.session.acquired"_label, id, stream->session().epoch, request.authority);
  co_await at("open.session.acquired"_point, request);
  // Taking the session has read the head and fixed it; only this session moves it from now on.
  process_.trace("open.head.read"_label, id, stream->committed_end(), stream->trim_offset());
  stream->cache_.clear(stream->committed_end());
  step = co_await stream->settle_pending();
  if (!step.ok()) co_return step;
  co_await at("open.head.read"_point, request);
  if (found->binding.profile == Profile::kBookkeeperWalSyncObject) {
    // The retry of an append that was left unfinished is acknowledged as a duplicate, so its copy must exist.
    step = co_await stream->offload(nullptr);
    if (!step.ok()) co_return step;
  }
  if (found->binding.profile == Profile::kBookkeeperWalAsyncObject) stream->offload_soon();
  // What an earlier session has trimmed may still be there.
  stream->collect_soon();
  co_return stream;
}

}  // namespace wt::stream
