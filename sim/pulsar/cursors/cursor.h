// The acknowledgements of one subscription, kept durable by one writer.
//
// Acknowledgements count at once for what is delivered next. As in Pulsar, a rate limit decides which of them
// begin a write. The others wait for the next write or for a flush, so a crash can lose them.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/sync.h"
#include "sim/metadata/client.h"
#include "sim/pulsar/cursors/cursor_record.h"

namespace wt::pulsar {

// How often a cursor stores acknowledgements.
struct StoreRate {
  DurationNs interval_ns = 0;  // between two writes on average; 0 stores each acknowledgement
  DurationNs flush_ns = 0;     // The others wait at most so long.
};

// Reads and writes the records. Retries what has had no effect and finds out what a lost answer meant.
class CursorStore {
 public:
  // `counter_key` is that of the counter from which streams and ledgers get their ids.
  CursorStore(Process& process, Calls& calls, const CallOptions& metadata, std::string counter_key = {})
      : process_(process), client_(process, calls, metadata), counter_key_(std::move(counter_key)) {}

  struct Stored {
    std::string key;
    CursorRecord record;
    metadata::Version version = metadata::kAbsent;
  };
  // All records under a prefix, in order of their keys. Never fails: waits for the store.
  Task<std::vector<Stored>> load(std::string prefix);
  // One record; its version is kAbsent when there is none.
  Task<Stored> find(std::string key);

  // The record that each leader of a topic writes first, and who thinks that he has written it last.
  struct Owner {
    std::string key;
    std::int32_t leader_epoch = 0;
  };
  // Its version as long as that is true.
  Task<std::optional<metadata::Version>> confirm(const Owner& owner);

  // The new version. Aborted when the record has another version than expected: somebody else writes it now.
  // InvalidArgument for what the store never takes. With an `owner`, Aborted also when he is none any more.
  Task<StatusOr<metadata::Version>> write(std::string key, Slice value, metadata::Version expected,
                                          const Owner* owner = nullptr);
  Task<Status> erase(std::string key, metadata::Version expected);

  // Returns an id above `last_id` that no other ledger of the cluster has. It waits for the store.
  Task<std::uint64_t> take_ledger_id(std::uint64_t last_id);

  const StoreRate& rate() const noexcept { return rate_; }
  void set_rate(const StoreRate& rate) noexcept { rate_ = rate; }
  // A record holds so many acknowledged ranges.
  std::size_t most_ranges() const noexcept { return most_ranges_; }
  void set_most_ranges(std::size_t count) noexcept { most_ranges_ = count; }

 private:
  Process& process_;
  metadata::MetadataClient client_;
  std::string counter_key_;
  Lane counting_{process_};  // A broker's topics would otherwise all lose the same compare-and-set.
  std::size_t most_ranges_ = kDefaultAckRanges;
  StoreRate rate_;
};

// Held by shared pointers: the task that writes keeps it until it ends.
class Cursor : public std::enable_shared_from_this<Cursor> {
 public:
  // In memory only, as of a reader.
  Cursor(Process& process, AckState acks) : process_(process), changed_(process) { reset(std::move(acks)); }
  // Durable, with what is stored; kAbsent for a new one, which the first save() creates.
  Cursor(Process& process, CursorStore& store, CursorStore::Stored stored, std::int32_t leader_epoch);

  const CursorRecord& record() const noexcept { return record_; }
  const AckState& acks() const noexcept { return record_.acks; }
  AckState& acks() noexcept { return record_.acks; }
  const PendingAcks& pending() const noexcept { return record_.pending; }
  PendingAcks& pending() noexcept { return record_.pending; }
  const std::map<std::string, std::string>& properties() const noexcept { return record_.properties; }
  void set_properties(std::map<std::string, std::string> properties) {
    record_.properties = std::move(properties);
  }
  void set_property(const std::string& key, std::string value) { record_.properties[key] = std::move(value); }
  const std::optional<CopyName>& copy() const noexcept { return record_.copy; }
  void set_copy(const std::optional<CopyName>& copy) { record_.copy = copy; }
  // Somebody did something with the subscription. Kept with the next save().
  void touch();
  std::int64_t last_active_ms() const noexcept { return record_.last_active_ms; }
  bool is_durable() const noexcept { return store_ != nullptr; }

  // Another cursor's record has the same key and is being removed: this one is written when it is gone.
  void follow(std::shared_ptr<Cursor> former) { former_ = std::move(former); }
  // A new record has no version that would keep a former leader from writing it: this does.
  void create_as(CursorStore::Owner owner) { owner_ = std::move(owner); }

  // Replaces the acknowledgements, for a seek or a reset. Nothing else may move the mark back.
  void reset(AckState acks);

  void save();
  // Saves if the rate allows that now, and else later. Returns whether it has saved.
  bool save_at_rate();
  // Leaves a change to the next write or flush.
  void save_later();
  // Saves what was left for later.
  void flush();
  // Writes are numbered, and a change that is made now is durable once this one is.
  std::uint64_t next_write() const noexcept { return wanted_ + 1; }
  bool is_writing() const noexcept { return writing_; }
  // Whether somebody else writes the record, or it is gone.
  bool is_lost() const noexcept { return lost_; }
  ProcessId process_id() const noexcept { return process_.id(); }
  // The cursor must be durable.
  const StoreRate& rate() const noexcept { return store_->rate(); }
  // It is called with the number of each write that has become durable.
  void set_listener(std::function<void(std::uint64_t)> listener) { on_stored_ = std::move(listener); }
  // The mark at which the next owner would go on.
  std::int64_t stored_mark() const noexcept { return stored_mark_; }
  // Whether the record exists, and has the latest reset.
  bool is_placed() const noexcept { return version_ != metadata::kAbsent && written_ >= reset_write_; }
  Task<void> until_idle(TimeNs deadline_ns);
  // Returns when everything that save() was called for is durable: true; or when this broker must not write
  // any more: false.
  Task<bool> saved();
  // Removes the record. False as above, and when somebody else does it already.
  Task<bool> remove();

 private:
  Task<void> write(std::shared_ptr<Cursor> self);
  static Task<void> flush_later(Process& process, std::weak_ptr<Cursor> cursor, DurationNs wait_ns);
  Task<bool> erase();

  Process& process_;
  std::shared_ptr<Cursor> former_;
  std::optional<CursorStore::Owner> owner_;  // until the record is there
  CursorStore* store_ = nullptr;
  std::string key_;
  metadata::Version version_ = metadata::kAbsent;
  CursorRecord record_;
  std::int64_t lowest_mark_ = 0;  // The mark at the last save() or reset().
  std::uint64_t wanted_ = 0;
  std::uint64_t written_ = 0;
  std::uint64_t reset_write_ = 0;
  std::int64_t stored_mark_ = 0;
  TimeNs next_permit_ns_ = 0;
  std::function<void(std::uint64_t)> on_stored_;
  bool is_dirty_ = false;  // It has a change that no write has been asked for.
  bool awaits_flush_ = false;
  bool writing_ = false;
  bool lost_ = false;
  bool removing_ = false;
  bool removed_ = false;
  WaitQueue changed_;
};

}  // namespace wt::pulsar
