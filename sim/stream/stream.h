// One stream, opened by one broker process: append, recovery, read, trim, compaction, and freeing what was
// let go.
//
// Committed is what the stream's head record in the metadata store says, and nothing else: not a durable
// object, not an index. Appends of one stream run one after the other (the lane); the lane is local and no
// fence. The fence is the session in the head record: every change of the head is a compare-and-set on a
// version that a newer session has moved on.
//
// With zero service latency and no fault rules an append or read takes no kernel event.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/faults/rules.h"
#include "sim/kernel/process.h"
#include "sim/kernel/queue.h"
#include "sim/kernel/sync.h"
#include "sim/kernel/task.h"
#include "sim/metadata/client.h"
#include "sim/objects/client.h"
#include "sim/stream/compacted.h"
#include "sim/stream/keys.h"
#include "sim/stream/storage.h"
#include "sim/stream/tail_cache.h"
#include "sim/stream/types.h"
#include "sim/stream/wal_object.h"

namespace wt::stream {

struct StreamContext {
  Process* process = nullptr;
  FaultRules* rules = nullptr;
  std::string cluster_id;
  std::int32_t broker_id = -1;
  std::string topic;  // name, for fault rules and the trace
  PartitionKey key;
  StreamLimits limits;
  // Where the fast way is taken; null: never.
  CommitRows* rows = nullptr;
  NodeId node = 0;      // of the broker
  NodeId metadata = 0;  // of the stores
  NodeId objects = 0;
  std::shared_ptr<ledgers::LedgerClient> ledgers;  // It is null under a profile without bookies.
};

using EntryVisitor = std::function<Status(const formats::Entry&)>;

class Stream : public std::enable_shared_from_this<Stream> {
 public:
  // Made by StreamStorage::open.
  Stream(const StreamContext& context, metadata::MetadataClient metadata, objects::ObjectClient objects,
         const Binding& binding, metadata::Version binding_version);
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  // --- what is known locally; the head record decides ---
  StreamId id() const noexcept { return head_.stream; }
  const StreamHead& head() const noexcept { return head_; }
  std::int64_t committed_end() const noexcept { return head_.committed_end; }
  std::int64_t ordinal_end() const noexcept { return head_.ordinal_end; }
  std::int64_t trim_offset() const noexcept { return head_.trim_offset; }
  std::int64_t trim_ordinal() const noexcept { return head_.trim_ordinal; }
  const Binding& binding() const noexcept { return binding_; }
  // The session held by this object; epoch 0 before it has one.
  const Session& session() const noexcept { return session_; }
  // Holds a session that nobody is known to have pre-empted, and was not stopped.
  bool writable() const noexcept { return session_.epoch != 0 && !fenced_ && !stopped_; }
  bool fenced() const noexcept { return fenced_; }
  // While an attempt is uncertain: appends wait.
  bool suspended() const noexcept { return uncertain_ != nullptr; }

  // --- append ---
  // One atomic append of at least one entry; base offsets of the given headers are ignored and
  // assigned. `expected_start` that is not the committed end when the lane is entered is refused
  // before any byte is written. The entries' checksums must be right: header.crc for a Pulsar entry,
  // the batch's own for a Kafka batch; reads verify them.
  // When the result is kMayHaveCommitted a recovery has started; await resolve(result.attempt).
  Task<AppendResult> append(std::vector<formats::Entry> entries, std::int64_t expected_start = kAnyStart);
  // Whether nothing can come between the steps of an append that begins now: no rule, no latency, no other
  // append, no other session.
  bool is_clear() const;
  // Then the same append in this call. The entries are given their places.
  AppendResult append_now(std::span<formats::Entry> entries);
  // The final result of an attempt of this object that was uncertain or incomplete. Waits as long as it
  // takes; NotFound in the status for an attempt that is not known here (any more).
  Task<AppendResult> resolve(AppendAttemptId attempt);
  // Leadership is lost: nothing new is admitted, waiting appends fail. What is under way ends against the
  // head as always; what is uncertain is left to the next session, and resolve() says so.
  void stop();

  // --- read ---
  // Answers from the snapshot of head(). Errors: Unavailable and DeadlineExceeded (a service; try
  // again), DataLoss (bytes that fail their checksum).
  Task<StatusOr<ReadResult>> read(const ReadRequest& request);
  // The same without a coroutine, when the answer is in memory; false, and `result` untouched, when not.
  bool read_cached(const ReadRequest& request, ReadResult& result) const;
  // Visits all entries that are there and end behind `from_offset`, in order, up to the committed end at
  // the time of the call; for rebuilding derived state. Ends early with the first error of `visit`,
  // which must stay valid until the end (name it before `co_await`).
  Task<Status> scan(std::int64_t from_offset, const EntryVisitor& visit);
  // Reads the head record again.
  Task<Status> refresh();

  // --- trim, seal, checkpoints ---
  // Moves the start of the stream; idempotent, never backwards. OutOfRange behind the committed end. The
  // offset may lie inside an entry: Kafka exposes the rest of it, and Pulsar the whole. What lies before is
  // freed afterwards, in the background, by this session or a later one.
  Task<Status> trim(std::int64_t new_start);
  // No appends any more; reads go on.
  Task<Status> seal();
  bool is_sealed() const noexcept { return head_.lifecycle == Lifecycle::kSealed; }
  // Where the first entry begins that a durable subscription has not acknowledged; the end without one.
  Task<StatusOr<std::int64_t>> held_from();
  // Keeps a state of the layer above that covers everything below `offset`, and notes it in the binding,
  // where it speeds up the next start. The two newest are kept.
  Task<Status> save_checkpoint(std::int64_t offset, SliceList state);
  // The newest usable checkpoint: neither ahead of the head nor before the start, of this stream, with the
  // right checksum. NotFound when there is none.
  struct Checkpoint {
    std::int64_t offset = 0;
    Slice state;
  };
  Task<StatusOr<Checkpoint>> load_checkpoint();

  // --- compaction (compacted.cc) ---
  // Begins a copy of the stream up to some offset with fewer entries. Those that were begun before and not
  // put in place are freed.
  Task<StatusOr<CompactedCopy>> begin_copy();
  // Its next entries: in the order of their offsets and ordinals, with gaps wherever something has gone.
  Task<Status> write_copy(CompactedCopy& copy, const std::vector<formats::Entry>& entries);
  // From now on the copy is read in place of everything below its end, which is where its last entry ends.
  // `state` is kept with it. FailedPrecondition: somebody else holds the stream, or it is compacted beyond
  // that.
  Task<Status> activate_copy(CompactedCopy& copy, Slice state);
  // What was kept with the copy that is read; there must be one.
  Task<StatusOr<Slice>> load_compacted_state();

  // For tests and inspection.
  std::size_t cached_entries() const noexcept { return cache_.size(); }
  void drop_cache() { cache_.clear(head_.committed_end); }

 private:
  friend class StreamStorage;
  struct Attempt;
  class Runner;

  using HeadChange = std::function<bool(StreamHead&)>;  // false: nothing to do

  // stream.cc
  FaultSite site(const FaultPoint& point) const;
  FaultRules::PointAwaiter at(const FaultPoint& point) const;
  void adopt(const StreamHead& head, metadata::Version version);
  Task<Status> change_head(const HeadChange& change);
  // open.cc
  Task<Status> acquire(std::int64_t authority);
  Task<Status> settle_pending();
  // append.cc
  Status check_admission(std::span<const formats::Entry> entries) const;
  void assign(CommitRecord& commit, std::span<formats::Entry> entries);
  void prepare(Attempt& attempt);
  std::string object_of(const CommitRecord& commit) const;
  StreamHead head_after(const CommitRecord& commit) const;
  AppendResult result_of(const CommitRecord& commit, AppendOutcome outcome, Status status) const;
  AppendResult refused(const CommitRecord& commit, Status status);
  Task<Status> write_durable(Attempt& attempt);
  Task<Status> write_wal(Attempt& attempt);
  Task<Status> write_intent(Attempt& attempt);
  Task<AppendResult> publish(Attempt& attempt, Runner& runner);
  void committed(const CommitRecord& commit, std::span<const formats::Entry> entries);
  Task<Status> write_index(const CommitRecord& commit, Slice bytes, std::uint64_t mark = 0);
  // recovery.cc
  void suspend(std::shared_ptr<Attempt> attempt);
  void unsuspend();
  void complete_later(std::shared_ptr<Attempt> attempt);
  void finish(Attempt& attempt, AppendOutcome outcome, Status status);
  static Task<void> recover(std::shared_ptr<Stream> stream, std::shared_ptr<Attempt> attempt);
  static Task<void> complete(std::shared_ptr<Stream> stream, std::shared_ptr<Attempt> attempt);
  Task<StatusOr<bool>> resolve_once(Attempt& attempt);
  Task<StatusOr<bool>> search_chain(Attempt& attempt);
  Task<StatusOr<CommitRecord>> load_commit(AppendAttemptId attempt, std::int64_t start);
  // read.cc
  Task<StatusOr<ReadResult>> read_stored(const ReadRequest& request);
  // compacted.cc
  using EntrySink = std::function<bool(const formats::Entry&)>;  // false: enough
  // Shows what the compacted copy has from a position on.
  Task<Status> read_compacted(std::int64_t from, Coordinate coordinate, const EntrySink& take);
  Task<Status> put_copy(const CompactedCopy& copy, std::uint32_t part, const Slice& bytes);
  using ManifestPtr = std::shared_ptr<const CompactedManifest>;
  using PartPtr = std::shared_ptr<const std::vector<formats::Entry>>;
  Task<StatusOr<ManifestPtr>> load_manifest();
  Task<StatusOr<PartPtr>> load_part(const CompactedRef& copy, const ManifestPtr& manifest,
                                    std::size_t number);
  void forget_copy();
  // index.cc
  Task<StatusOr<std::vector<CommitRecord>>> load_index(std::int64_t from, std::int64_t end,
                                                       std::int32_t most);
  Task<StatusOr<std::vector<CommitRecord>>> repair_gap(std::int64_t from, AppendAttemptId last,
                                                       std::int64_t last_start);
  Task<StatusOr<std::vector<formats::Entry>>> load_entries(const CommitRecord& commit);
  Task<StatusOr<CommitRecord>> commit_of_ordinal(std::int64_t ordinal);
  // trim.cc
  Task<StatusOr<std::int64_t>> ordinal_at(std::int64_t offset);
  Task<void> free_checkpoints();
  // collect.cc
  Task<void> retire(AppendAttemptId attempt, std::int64_t start);
  void collect_soon();
  static Task<void> collect(std::shared_ptr<Stream> stream);
  Task<Status> free_some();
  Task<Status> free_released();
  Task<Status> free_attempt(AppendAttemptId attempt, std::int64_t start);
  Task<Status> free_dense(std::int64_t kept_from);
  Task<Status> free_compacted(const CompactedRef& copy, std::int64_t trim_offset);
  // offload.cc
  Task<StatusOr<objects::GetResponse>> read_ledger(const CommitRecord& commit);
  Task<Status> offload(const Attempt* latest);
  Task<Status> copy_entry(const CommitRecord& commit, const SliceList& bytes);
  void offload_soon();
  static Task<void> keep_offloading(std::shared_ptr<Stream> stream);
  Task<Status> free_with_ledgers();
  Task<Status> free_ledgers(std::int64_t kept_from);

  Process& process() const noexcept { return *context_.process; }
  // Whether rows may be written and read in place of the stores.
  bool has_rows() const;
  bool has_garbage() const noexcept {
    return !late_retirements_.empty() || freed_below_ < head_.trim_offset || freed_for_ != head_.compacted ||
           (context_.ledgers != nullptr &&
            (!unsettled_from_.empty() ||
             ledgers_freed_below_ < std::max(head_.offloaded_end, head_.dense_start())));
  }

  StreamContext context_;
  metadata::MetadataClient metadata_;
  objects::ObjectClient objects_;
  StreamKeys keys_;
  Binding binding_;
  metadata::Version binding_version_ = 0;

  StreamHead head_;
  metadata::Version head_version_ = 0;
  Session session_;
  bool fenced_ = false;
  bool copy_in_doubt_ = false;  // the stored head may name, or come to name, a newer copy than `head_`
  bool stopped_ = false;
  std::uint64_t next_sequence_ = 1;
  Lane lane_;
  std::size_t waiting_appends_ = 0;

  std::shared_ptr<Attempt> uncertain_;
  Lane::Guard suspended_lane_;
  std::map<AppendAttemptId, std::shared_ptr<Attempt>> unresolved_;  // uncertain or incomplete
  Queue<AppendResult> resolved_;                                    // the last ones, for late resolve()
  ByteWriter scratch_;
  WaitQueue resolutions_;
  TailCache cache_;

  // The compacted copy that was read last, and the last part of it.
  std::uint32_t next_copy_ = 1;
  CompactedRef manifest_of_;
  ManifestPtr manifest_;
  std::size_t part_number_ = 0;
  PartPtr part_;

  // What is left to free (collect.cc).
  bool collecting_ = false;
  std::int64_t freed_below_ = 0;                         // by this object
  CompactedRef freed_for_;                               // what it took the place of, by this object
  std::vector<StreamKeys::AttemptAt> late_retirements_;  // aborted, and still there
  std::size_t saves_under_way_ = 0;                      // checkpoints without a binding

  // These belong to the ledger profiles (offload.cc).
  bool offloading_ = false;
  std::int64_t ledgers_freed_below_ = 0;
  std::string unsettled_from_;  // Earlier sessions may have left uncommitted entries from this key on.
};

}  // namespace wt::stream
