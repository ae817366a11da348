// Deleting a stream for good.
#include <utility>
#include <vector>

#include "sim/metadata/client.h"
#include "sim/objects/client.h"
#include "sim/stream/collect.h"
#include "sim/stream/keys.h"
#include "sim/stream/profiles.h"
#include "sim/stream/records.h"
#include "sim/stream/storage.h"

namespace wt::stream {

Task<Status> StreamStorage::remove(const OpenRequest& request) {
  metadata::MetadataClient metadata = metadata_for(request);
  objects::ObjectClient objects = objects_for(request);
  const std::string& cluster = options_.cluster_id;
  // The proof goes last, together with the binding: until then this can be done again.
  StatusOr<metadata::GetResponse> proof = co_await metadata.get(binding_proof_key(cluster, request.key));
  if (!proof.ok()) {
    if (proof.status().code() == StatusCode::kNotFound) co_return ok_status();
    co_return proof.status();
  }
  const StreamId id = parse_stream_id(proof->value.text());
  const StreamKeys keys(cluster, id);
  // Without a head nothing can be committed, and nobody writes records that would stay.
  metadata::Operations fence;
  fence.push_back(metadata::Operation::erase(keys.head(), metadata::kAny));
  StatusOr<Found> found = co_await find_binding(request);
  const StatusCode code = found.status().code();
  if (code == StatusCode::kUnavailable || code == StatusCode::kDeadlineExceeded) co_return found.status();
  const bool is_bound = found.ok() && found->binding.stream == id;
  if (is_bound) {
    found->binding.lifecycle = Lifecycle::kDeleting;
    fence.push_back(metadata::Operation::put(binding_key(cluster, request.key),
                                             encode_binding(found->binding), metadata::kPresent));
  }
  StatusOr<metadata::WriteResponse> fenced = co_await metadata.multi(std::move(fence));
  if (!fenced.ok()) co_return fenced.status();
  process_.trace("stream.deleting"_label, id);
  const std::vector<std::string> records = {keys.commit_prefix(), keys.index_prefix(),
                                            keys.protection_prefix(), cursor_prefix(cluster, request.key)};
  for (const std::string& prefix : records) {
    Status erased = co_await erase_all(process_, metadata, prefix, end_of(prefix));
    if (!erased.ok()) co_return erased;
  }
  const std::vector<std::string> payloads = {keys.wal_prefix(), keys.checkpoint_prefix(),
                                             keys.compacted_prefix(), keys.pulsar_compacted_prefix()};
  for (const std::string& prefix : payloads) {
    Status erased = co_await erase_all(process_, objects, prefix, end_of(prefix));
    if (!erased.ok()) co_return erased;
  }
  if (options_.ledgers.bookies > 0 && (!is_bound || uses_ledgers(found->binding.profile))) {
    const std::shared_ptr<ledgers::LedgerClient> bookies = ledgers_for(request, id);
    Status erased = co_await erase_all(process_, *bookies, keys.wal_prefix(), end_of(keys.wal_prefix()));
    if (!erased.ok()) co_return erased;
  }
  metadata::Operations last;
  last.push_back(metadata::Operation::erase(binding_key(cluster, request.key), metadata::kAny));
  last.push_back(metadata::Operation::erase(binding_proof_key(cluster, request.key), metadata::kAny));
  StatusOr<metadata::WriteResponse> forgotten = co_await metadata.multi(std::move(last));
  if (forgotten.ok()) process_.trace("stream.deleted"_label, id);
  co_return forgotten.status();
}

}  // namespace wt::stream
