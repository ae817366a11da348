#include "sim/stream/inspect.h"

#include <algorithm>
#include <utility>

#include "sim/stream/keys.h"
#include "sim/stream/records.h"

namespace wt::stream {
namespace {

Slice value_of(const metadata::MetadataStore& store, const std::string& key) {
  const std::optional<metadata::KeyValue> found = store.find(key);
  return found ? found->value : Slice();
}

// Returns the commit that covers `position`. The index may lack it, so the chain has the last word.
StatusOr<CommitRecord> commit_at(metadata::MetadataStore& store, const StreamKeys& keys,
                                 const StreamHead& head, std::int64_t position) {
  Message<metadata::ListRequest> request({keys.index_prefix(), keys.index(position), 1});
  const StatusOr<BodyPtr> page = store.execute(0, request);
  if (!page.ok()) return page.status();
  const std::vector<metadata::KeyValue>& items =
      message_cast<metadata::ListResponse>(page->get())->value.items;
  const Slice first =
      items.empty() ? value_of(store, keys.commit(head.last_commit, head.last_commit_start)) : items[0].value;
  StatusOr<CommitRecord> commit = decode_commit(first.text());
  while (commit.ok() && commit->start > position)
    commit = decode_commit(value_of(store, keys.commit(commit->previous, commit->previous_start)).text());
  return commit;
}

}  // namespace

// A binding's key and its proof's differ only in their prefixes.
std::optional<PartitionKey> key_of_binding(const std::string& cluster_id, const std::string& key) {
  const std::string prefix = proof_prefix(cluster_id);
  if (key.size() < prefix.size()) return std::nullopt;
  const std::optional<PartitionKey> named = parse_proof_key(cluster_id, prefix + key.substr(prefix.size()));
  return named && binding_key(cluster_id, *named) == key ? named : std::nullopt;
}

StoredStream inspect_stream(const metadata::MetadataStore& store, const std::string& cluster_id,
                            const PartitionKey& key) {
  StoredStream out;
  StatusOr<Binding> binding = decode_binding(value_of(store, binding_key(cluster_id, key)).text());
  if (!binding.ok()) {
    if (store.find(binding_proof_key(cluster_id, key))) out.problem = "the binding of the partition is lost";
    return out;
  }
  const StatusOr<StreamHead> head =
      decode_head(value_of(store, StreamKeys(cluster_id, binding->stream).head()).text());
  out.binding = std::move(*binding);
  if (!head.ok()) {
    out.problem = "the stream has no head";
  } else if (head->key != key) {
    out.problem = "the binding points to the stream of another partition";
  } else {
    out.head = *head;
  }
  return out;
}

std::vector<CommitRecord> inspect_commits(metadata::MetadataStore& store, const std::string& cluster_id,
                                          const StreamHead& head, std::int64_t from, std::int32_t limit) {
  const StreamKeys keys(cluster_id, head.stream);
  std::vector<CommitRecord> commits;
  std::int64_t position = std::max(from, head.dense_start());
  while (position < head.committed_end && commits.size() < static_cast<std::size_t>(limit)) {
    StatusOr<CommitRecord> commit = commit_at(store, keys, head, position);
    if (!commit.ok()) break;
    position = commit->end;
    commits.push_back(std::move(*commit));
  }
  return commits;
}

}  // namespace wt::stream
