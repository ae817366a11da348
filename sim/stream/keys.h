// The keys of the stream storage in the metadata store and the object store.
//
// All begin with the cluster id. Integers are hexadecimal text of fixed width, so that the order of
// keys is the order of numbers:
//
//   <cluster>/a                                      the activation record, written by the controller
//   <cluster>/b/<topic id><partition>                binding
//   <cluster>/o/<topic id><partition>                proof that a binding was made: the stream's id
//   <cluster>/n                                      the next stream id
//   <cluster>/h/<stream>                             head
//   <cluster>/c/<stream>/<start><epoch><sequence>    commit, or intent to commit
//   <cluster>/i/<stream>/<end>                       generation-0 index, by the end of its range
//   <cluster>/p/<stream>/<start><epoch><sequence>    protection of a pending append
//   <cluster>/u/<topic id><partition>/<name>         a durable subscription, written by the layers above
//
// Objects: <cluster>/w/<stream>/<epoch><sequence> (WAL), <cluster>/k/<stream>/<offset>.<checksum>
// (checkpoint), <cluster>/g/<stream>/<epoch><number><part> (compacted copy).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/stream/types.h"

namespace wt::stream {

std::string binding_key(std::string_view cluster_id, const PartitionKey& key);
std::string binding_proof_key(std::string_view cluster_id, const PartitionKey& key);
std::string next_stream_key(std::string_view cluster_id);
// A stream id as the values of those two keep it; 0 for anything else.
StreamId parse_stream_id(std::string_view text) noexcept;
// Of all proofs, and the partition that one of them names.
std::string proof_prefix(std::string_view cluster_id);
std::optional<PartitionKey> parse_proof_key(std::string_view cluster_id, std::string_view key);
// Of the records of a partition's durable subscriptions. Each begins with two 8-byte numbers: the first
// ordinal that is not acknowledged, and an offset that it holds besides, or -1. The rest is the writer's.
std::string cursor_prefix(std::string_view cluster_id, const PartitionKey& key);
// Greater than every key that begins with `prefix`: no key has a byte as large.
std::string end_of(std::string prefix);

class StreamKeys {
 public:
  StreamKeys(std::string_view cluster_id, StreamId stream);

  StreamId stream() const noexcept { return stream_; }
  std::string head() const;
  std::string commit(const AppendAttemptId& attempt, std::int64_t start) const;
  std::string commit_prefix() const { return prefix('c'); }
  // Less than every commit key from `start` on, greater than all before.
  std::string commits_from(std::int64_t start) const { return at_offset('c', start); }
  std::string index(std::int64_t end) const { return at_offset('i', end); }
  std::string index_prefix() const { return prefix('i'); }
  std::string protection(const AppendAttemptId& attempt, std::int64_t start) const;
  std::string protection_prefix() const { return prefix('p'); }
  std::string protections_from(std::int64_t start) const { return at_offset('p', start); }
  std::string wal_object(const AppendAttemptId& attempt) const;
  std::string wal_prefix() const { return prefix('w'); }
  std::string checkpoint_object(std::int64_t offset, std::uint32_t checksum) const;
  std::string checkpoint_prefix() const { return prefix('k'); }

  // Part `part` of a compacted copy; the manifest is the last one.
  std::string compacted_object(const CompactedRef& copy, std::uint32_t part) const;
  std::string compacted_prefix() const { return prefix('g'); }
  // The copies that Pulsar's compaction writes beside the log.
  std::string pulsar_compacted_prefix() const { return prefix('q'); }

  // Reads a commit or protection key back.
  struct AttemptAt {
    AppendAttemptId attempt;
    std::int64_t start = 0;
  };
  std::optional<AttemptAt> parse_attempt(std::string_view key) const;

 private:
  std::string prefix(char kind) const;
  std::string at_offset(char kind, std::int64_t offset) const;

  std::string cluster_;  // with the slash
  StreamId stream_;
};

}  // namespace wt::stream
