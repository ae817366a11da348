#include "sim/pulsar/cursors/cursor.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/kernel/probe.h"

namespace wt::pulsar {
namespace {

constexpr DurationNs kCursorRetry_ns = 50 * kMillisecond_ns;
constexpr std::int32_t kPage = 1000;

CursorStore::Stored stored_of(const std::string& key, const Slice& value, metadata::Version version) {
  StatusOr<CursorRecord> record = CursorRecord::decode(value);
  WT_INVARIANT(record.ok(), "pulsar.cursor.record", "a subscription's record cannot be read: " + key);
  return {key, std::move(*record), version};
}

}  // namespace

Task<std::vector<CursorStore::Stored>> CursorStore::load(std::string prefix) {
  std::vector<Stored> all;
  std::string after;
  for (;;) {
    StatusOr<metadata::ListResponse> page = co_await client_.list(prefix, after, kPage);
    if (!page.ok()) {
      co_await process_.back_off(kCursorRetry_ns);
      continue;
    }
    for (const metadata::KeyValue& item : page->items)
      all.push_back(stored_of(item.key, item.value, item.version));
    if (!page->more) co_return all;
    after = page->items.back().key;
  }
}

Task<CursorStore::Stored> CursorStore::find(std::string key) {
  for (;;) {
    const StatusOr<metadata::GetResponse> there = co_await client_.get(key);
    if (there.ok()) co_return stored_of(key, there->value, there->version);
    if (there.status().code() == StatusCode::kNotFound) break;
    co_await process_.back_off(kCursorRetry_ns);
  }
  Stored absent;
  absent.key = key;
  co_return absent;
}

Task<std::optional<metadata::Version>> CursorStore::confirm(const Owner& owner) {
  const Stored own = co_await find(owner.key);
  if (own.version == metadata::kAbsent || own.record.leader_epoch != owner.leader_epoch)
    co_return std::nullopt;
  co_return own.version;
}

Task<StatusOr<metadata::Version>> CursorStore::write(std::string key, Slice value, metadata::Version expected,
                                                     const Owner* owner) {
  for (;;) {
    metadata::Operations operations;
    if (owner != nullptr) {
      const std::optional<metadata::Version> owned = co_await confirm(*owner);
      if (!owned) co_return make_status(StatusCode::kAborted, "the topic has another owner");
      operations.push_back(metadata::Operation::check(owner->key, *owned));
    }
    operations.push_back(metadata::Operation::put(key, value, expected));
    StatusOr<metadata::WriteResponse> written = co_await client_.multi(std::move(operations));
    if (written.ok()) co_return written->version;
    if (written.status().code() == StatusCode::kInvalidArgument) co_return written.status();
    if (written.status().code() == StatusCode::kAborted) {
      // Maybe by an earlier try of this very write, whose answer was lost: no two writes have the same bytes.
      StatusOr<metadata::GetResponse> there = co_await client_.get(key);
      if (there.ok() && there->value == value) co_return there->version;
      const bool absent = there.status().code() == StatusCode::kNotFound;
      if (absent && owner != nullptr) continue;  // the owner's record was written, perhaps by himself
      if (there.ok() || absent) co_return written.status();
    }
    co_await process_.back_off(kCursorRetry_ns);
  }
}

Task<Status> CursorStore::erase(std::string key, metadata::Version expected) {
  for (;;) {
    StatusOr<metadata::WriteResponse> erased = co_await client_.erase(key, expected);
    if (erased.ok()) co_return ok_status();
    if (erased.status().code() == StatusCode::kAborted) {
      StatusOr<metadata::GetResponse> there = co_await client_.get(key);
      if (there.status().code() == StatusCode::kNotFound) co_return ok_status();
      if (there.ok()) co_return erased.status();
    }
    co_await process_.back_off(kCursorRetry_ns);
  }
}

Cursor::Cursor(Process& process, CursorStore& store, CursorStore::Stored stored, std::int32_t leader_epoch)
    : process_(process),
      store_(&store),
      key_(std::move(stored.key)),
      version_(stored.version),
      record_(std::move(stored.record)),
      lowest_mark_(record_.acks.mark()),
      changed_(process) {
  record_.leader_epoch = leader_epoch;
}

void Cursor::touch() {
  record_.last_active_ms = to_ms(process_.now());
}

void Cursor::reset(AckState acks) {
  record_.acks = std::move(acks);
  lowest_mark_ = record_.acks.mark();
}

void Cursor::save() {
  const std::int64_t mark = record_.acks.mark();
  WT_INVARIANT(mark >= lowest_mark_, "pulsar.cursor.monotonic",
               absl::StrCat("the cursor '", key_, "' moved back from ", lowest_mark_, " to ", mark,
                            " without a seek or a reset"));
  lowest_mark_ = mark;
  ++wanted_;
  if (store_ == nullptr) written_ = wanted_;
  if (store_ == nullptr || writing_ || lost_) return;
  writing_ = true;
  process_.spawn(write(shared_from_this()));
}

Task<void> Cursor::write([[maybe_unused]] std::shared_ptr<Cursor> self) {
  if (former_ != nullptr) {
    while (!former_->removed_) co_await former_->changed_.wait();
    former_ = nullptr;
  }
  while (written_ != wanted_ && !lost_) {
    const std::uint64_t now = wanted_;
    record_.write = now;
    const CursorStore::Owner* const owner = owner_ ? &*owner_ : nullptr;
    const Slice value = record_.encode(store_->most_ranges());
    StatusOr<metadata::Version> version = co_await store_->write(key_, value, version_, owner);
    owner_.reset();
    if (version.ok()) {
      version_ = *version;
      written_ = now;
    } else {
      WT_PROBE(true, "pulsar.cursor.fenced");
      process_.trace("pulsar.cursor.lost"_label, hash_text(key_));
      lost_ = true;
    }
    changed_.notify_all();
  }
  writing_ = false;
  changed_.notify_all();
}

Task<bool> Cursor::saved() {
  const std::uint64_t target = wanted_;
  while (written_ < target && !lost_) co_await changed_.wait();
  co_return written_ >= target;
}

Task<bool> Cursor::remove() {
  if (std::exchange(removing_, true)) {
    while (!removed_) co_await changed_.wait();
    co_return false;
  }
  const bool erased = co_await erase();
  removed_ = true;
  changed_.notify_all();
  co_return erased;
}

Task<bool> Cursor::erase() {
  if (store_ == nullptr) co_return true;
  while (writing_) co_await changed_.wait();
  if (lost_) co_return false;
  lost_ = true;  // nothing may write it again
  const Status erased = co_await store_->erase(key_, version_);
  co_return erased.ok();
}

}  // namespace wt::pulsar
